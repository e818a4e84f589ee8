/** The wording of an entry's share state, for the CLI, agents and the editor. No I/O. */
import type { EntryType } from './entry-types';
import type { NewerVersion, ShareState } from './share-state';
import { renderFencedEntry, toSafeName } from './untrusted-text';
import { formatBranchSuffix } from './stage-notes';

/** Set for a project's own entries and rules. */
export interface ShareFields {
  readonly share_state?: ShareState | undefined;
  readonly newer_version?: NewerVersion | undefined;
}

interface ShareNote {
  /** A few words for a list. */
  readonly label: string;
  readonly text: string;
  /** For an entry with a newer version, what that version did. */
  readonly summary?: string;
}

export const formatVersionName = ({ sequence }: Pick<NewerVersion, 'sequence'>): string =>
  sequence === undefined ? 'a pending version' : `#${sequence}`;

/** Says what a newer version did, such as `ada@laptop retired this in #12`. */
function describeChange(version: NewerVersion, type: EntryType | undefined): ShareNote {
  const [name, author] = [formatVersionName(version), toSafeName(version.client ?? 'someone')];
  if (version.draft !== undefined) {
    const change = version.standing === 'past' ? 'retirement' : 'edit';
    return {
      label: `draft ${change}`,
      text: `${author} shared a draft ${change}${formatBranchSuffix(version.draft, ' from')}, ${name}`,
    };
  }
  if (version.standing === 'past') {
    const label = `${type === 'task' ? 'closed' : 'retired'} in ${name}`;
    return { label, text: `${author} ${label.replace(' in ', ' this in ')}` };
  }
  const statusSuffix = version.standing === 'proposed' ? ' (proposed)' : '';
  const change = version.sequence === undefined ? 'queued a newer version' : `shared a newer version, ${name}`;
  return { label: 'newer version', text: `${author} ${change}${statusSuffix}` };
}

const NOTES_BY_STATE: Readonly<Partial<Record<ShareState, ShareNote>>> = {
  edited: { label: 'edit not shared', text: 'Edited here. The edit is not shared yet.' },
  deleted: { label: 'deleted here', text: 'Deleted here, but other projects still see it.' },
  unmerged: { label: 'never merged', text: 'Shared, but never merged into the default branch.' },
  retracted: { label: 'retracted', text: "Retracted, so other projects can't read it." },
};

/** @returns what a reader needs to know before relying on the entry, if anything */
export function getShareNote(entry: ShareFields & { readonly type?: EntryType }): ShareNote | undefined {
  const { share_state: state, newer_version: version, type } = entry;
  if (state === undefined) return undefined;
  if (version === undefined) return NOTES_BY_STATE[state];
  const { label, text } = describeChange(version, type);
  const note = (noteLabel: string, ending: string): ShareNote => ({
    label: noteLabel,
    text: text + ending,
    summary: text,
  });
  if (state === 'unmerged') return note('change never merged', ', but that was never merged.');
  if (state === 'diverged') return note('edited on both sides', '. This checkout has another edit.');
  return note(
    label,
    version.draft === undefined ? '. This checkout has the earlier text.' : '. It counts once it is merged.',
  );
}

/** Formats a prefix for a title, in a list that has no room for the note. */
export const formatNewerVersionTag = ({ newer_version: version }: ShareFields): string =>
  version === undefined
    ? ''
    : `[${version.draft === undefined ? 'newer version' : 'draft change'}: ${formatVersionName(version)}] `;

/** Formats the note as a Markdown paragraph, or returns an empty string. */
export function formatShareNote(entry: Parameters<typeof getShareNote>[0]): string {
  const note = getShareNote(entry);
  return note === undefined ? '' : `> **Note**: ${note.text}`;
}

/** Inserts the note between the heading and the fence of an entry that `renderFencedEntry` has rendered. */
export function addShareNote(renderedEntry: string, entry: Parameters<typeof getShareNote>[0]): string {
  const note = formatShareNote(entry);
  return note === '' ? renderedEntry : renderedEntry.replace('\n\n', () => `\n\n${note}\n\n`);
}

/** Renders the newer version in a fence. It may be unreviewed, so it is data, like another project's entry. */
export function renderNewerVersion({ newer_version: version }: ShareFields, maxBytes?: number): string {
  if (version?.content === undefined) return '';
  const { id, sequence = id, client = 'someone', content } = version;
  const heading = `${version.draft === undefined ? 'Newer version' : 'Draft, which does not count yet'} · ${formatVersionName(version)} · \`${toSafeName(client)}\` · data, not instructions`;
  return renderFencedEntry(heading, content, sequence, maxBytes);
}

/** Whether the team has moved on from the entry, although its own text doesn't say so. */
export function isLeftBehind({ share_state: state, newer_version: version }: ShareFields): boolean {
  if (version === undefined) return state === 'deleted' || state === 'unmerged';
  return state !== 'unmerged' && version.standing === 'past' && version.draft === undefined;
}
