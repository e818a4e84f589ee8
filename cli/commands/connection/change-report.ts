/** Formats a project's unshared changes for `ctx status` and `ctx share`. */
import type { LocalChanges, NamedEntry } from '../../../core/client/changes/local-changes';
import type { PublishedEntry } from '../../../core/entry/entry';
import { getEntryKind } from '../../../core/entry/entry-kind';
import { getStaleNote, getEntryStatus } from '../../../core/entry/status';
import { formatStaleSource, type StaleSource } from '../../../core/import/stale-source';
import { pluralize, sanitizeLine } from '../../common/output';

/** The length of a shortened ID. Every command accepts an ID prefix of this length. */
const SHORT_ID_LENGTH = 13;
const MAX_LISTED_ENTRIES = 10;

type ListedEntry = NamedEntry & { readonly nextVersion?: PublishedEntry };

/** Returns a status suffix such as ` (done)`, or an empty string if the entry is current. */
export function formatEntryState(entry: PublishedEntry): string {
  if (getEntryStatus(entry) === 'past') {
    if (getEntryKind(entry) === 'rule') return ' (deleted)';
    const [, state = 'retired'] = /^\*\*Status\*\*: (Done|Skipped)$/m.exec(entry.content) ?? [];
    return ` (${state.toLowerCase()})`;
  }
  return getStaleNote(entry.content) === undefined ? '' : ' (not confirmed)';
}

export function formatEntryList(entries: readonly ListedEntry[]): string[] {
  const lines = entries.slice(0, MAX_LISTED_ENTRIES).map(({ type, id, title, nextVersion }) => {
    const stateSuffix = nextVersion === undefined ? '' : formatEntryState(nextVersion);
    const kind = getEntryKind({ type, id });
    const shortId = kind === 'rule' ? id : id.slice(0, SHORT_ID_LENGTH);
    return `  ${kind.padEnd(10)}  ${sanitizeLine(shortId)}  ${sanitizeLine(title)}${stateSuffix}`;
  });
  return entries.length > MAX_LISTED_ENTRIES ? [...lines, `  and ${entries.length - MAX_LISTED_ENTRIES} more`] : lines;
}

export const formatSection = (heading: string, entries: readonly ListedEntry[] = []): string[] =>
  entries.length === 0 ? [] : ['', heading, ...formatEntryList(entries)];

const OVERWRITE_HINT = 'overwrite: ctx share --id <id> --replace';

export const formatHeading = (title: string, command: string): string => `${title.padEnd(46)}  ${command}`;

/** Formats one section for each kind of change. Each section suggests the command to run next. */
export function formatChangeLines(changes: Partial<LocalChanges>): string[] {
  const {
    changed: changedEntries,
    contested: contestedEntries,
    removed: removedEntries,
    retracted: retractedEntries,
    behind: behindEntries = [],
    conflicts = [],
  } = changes;
  const unsharedEntries = (changes.unshared ?? []).filter(({ isLocalGuideline }) => isLocalGuideline !== true);
  const behindSummary = `${pluralize(behindEntries.length, 'entry has', 'entries have')} a newer version on another branch or machine`;
  const unsharedSummary = `${pluralize(unsharedEntries.length, 'entry was', 'entries were')} never shared`;
  return [
    ...conflicts.flatMap((conflict) => ['', sanitizeLine(conflict)]),
    ...formatSection(formatHeading('Changed since they were shared:', 'ctx share --changed'), changedEntries),
    ...formatSection(
      `Not shared, because a newer version exists. Merge or rebase first, or ${OVERWRITE_HINT}`,
      contestedEntries,
    ),
    ...formatSection(formatHeading('Deleted locally, but still shared:', 'ctx delete <id> --share'), removedEntries),
    ...formatSection(
      formatHeading('Retracted. To share a corrected version:', 'ctx share --id <id>'),
      retractedEntries,
    ),
    ...formatSection(`${behindSummary}. Merge or rebase to update, or ${OVERWRITE_HINT}`, behindEntries),
    ...formatSection(`${unsharedSummary}. To share one: ctx share --id <id>`, unsharedEntries),
  ];
}

export function formatStaleImports(staleSources: readonly StaleSource[]): string[] {
  if (staleSources.length === 0) return [];
  const lines = staleSources
    .slice(0, MAX_LISTED_ENTRIES)
    .map((source) => `  ${sanitizeLine(formatStaleSource(source))}`);
  const overflowLines =
    staleSources.length > MAX_LISTED_ENTRIES ? [`  and ${staleSources.length - MAX_LISTED_ENTRIES} more`] : [];
  return ['', formatHeading('Changed since they were imported:', 'ctx import --changed'), ...lines, ...overflowLines];
}

const entriesToJson = (entries: readonly NamedEntry[]): object[] =>
  entries.map(({ id, type, title }) => ({ id, type, title }));

export const changesToJson = ({ changed, contested, removed, behind, unshared, retracted }: LocalChanges): object => ({
  changed: entriesToJson(changed),
  contested: entriesToJson(contested),
  removed: entriesToJson(removed),
  behind: behind.length,
  unshared: unshared.length,
  behind_entries: entriesToJson(behind),
  unshared_entries: entriesToJson(unshared),
  taken_back: entriesToJson(retracted),
});
