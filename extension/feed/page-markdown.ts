/** Lays out an entry's page: its byline, stage, text and history. This module has no side effects. */
import { pluralize } from '../../core/base/units';
import { getTitle, type StoredEntry } from '../../core/entry/entry';
import { type EntryKind, getEntryKind, getKindInfo } from '../../core/entry/entry-kind';
import { getDisplayedBody } from '../../core/entry/entry-tokens';
import { type EntryReports, type EntryWarning, getWarnings } from '../../core/entry/entry-warnings';
import { getShareNote, type ShareFields } from '../../core/entry/share-notes';
import { getStage, type RelatedEntry, type Stage } from '../../core/entry/stage';
import { getStageNotes, listCredits } from '../../core/entry/stage-notes';
import { escapeInvisible, escapeLine } from '../../core/entry/untrusted-text';
import { capitalize } from '../../core/markdown/fields';
import { describeVersionChange, type VersionChange, type VersionHistory } from '../../core/lifecycle/version-history';
import {
  type EntryLinks,
  escapeMarkdown,
  NO_LINKS,
  renderTitleLink,
  sanitizeInlineMarkdown,
  sanitizeMarkdown,
  toCodeSpan,
  toLink,
} from './entry-markdown';

/** The parts that a hover leaves out. */
export interface PageExtras {
  readonly notice?: string | undefined;
  readonly actions?: readonly (readonly [title: string, href: string])[];
  /** `getHref` leads to what a version has changed, or without an ID, to the list of all versions. */
  readonly history?: (VersionHistory & { readonly getHref: (versionId: string) => string }) | undefined;
}

type ShownEntry = Pick<StoredEntry, 'type' | 'origin' | 'content'> &
  EntryReports &
  ShareFields & { readonly kind?: EntryKind };

const MAX_LISTED_VERSIONS = 10;

/** What a banner says unless a note says more. */
const STAGE_TEXTS: Readonly<Record<Exclude<Stage, 'current'>, string>> = {
  draft: 'It counts once it is merged.',
  proposed: "It doesn't apply until it is accepted.",
  obsolete: 'It no longer applies.',
};

/** A warning is shown if the author's clock was ahead of the hub's clock by more than this threshold. */
const SKEW_THRESHOLD_MS = 5 * 60_000;

type SharedVersion = Pick<StoredEntry, 'id' | 'client' | 'sequence' | 'timestamp' | 'received_at'>;

function describeClockSkew(entry: SharedVersion): string {
  const aheadMs = Date.parse(entry.timestamp) - Date.parse(entry.received_at);
  // An entry can be shared long after it was written, so only a timestamp in the future indicates clock skew.
  if (!(aheadMs > SKEW_THRESHOLD_MS)) return '';
  return ` The author's clock was ${Math.round(aheadMs / 60_000)} minutes ahead of the hub's.`;
}

export function formatDay(timestamp: string): string {
  const time = new Date(timestamp);
  if (Number.isNaN(time.getTime())) return 'no date';
  return time.toLocaleDateString('en-US', { dateStyle: 'medium', timeZone: 'UTC' });
}

const renderRelated = (related: RelatedEntry, links: EntryLinks): string =>
  renderTitleLink({ ...related, origin: related.project }, links);

const renderWarning = ({ text, replacement }: EntryWarning, links: EntryLinks): string =>
  escapeMarkdown(text) + (replacement === undefined ? '' : `: ${renderRelated(replacement, links)}`);

const quote = (paragraphs: readonly string[]): string => paragraphs.map((text) => `> ${text}`).join('\n>\n');

/** Renders a banner for any stage but current, then how the files differ, and then what others have reported. */
function renderBanners(entry: ShownEntry, links: EntryLinks, notice: string | undefined): string[] {
  const [stage, notes, branchUrl] = [getStage(entry), getStageNotes(entry), entry.draft?.url];
  const stageLines = [
    ...(stage === 'proposed' || (stage !== 'current' && notes.length === 0) ? [STAGE_TEXTS[stage]] : []),
    ...notes.map((note) => renderWarning(note, links)),
    ...(branchUrl === undefined
      ? []
      : [`${toLink('Open the branch', branchUrl, branchUrl)} on ${toCodeSpan(new URL(branchUrl).host)}`]),
  ];
  const { flag, replaced_for } = entry;
  const shareLines = [getShareNote(entry)?.text ?? [], notice ?? []].flat().map(escapeMarkdown);
  const heading = stage === 'current' ? notes[0]?.label : stage;
  return [
    ...(heading === undefined ? [] : [quote([`### ⚠ ${capitalize(heading)}`, ...stageLines])]),
    ...(shareLines.length === 0 ? [] : [quote([shareLines.join(' ')])]),
    ...getWarnings({ flag, replaced_for }).map((warning) => quote([`⚠ ${renderWarning(warning, links)}`])),
  ];
}

/** A single version that nothing has replaced needs no history, because the footer says it all. */
function renderHistory({ history }: PageExtras, links: EntryLinks): string[] {
  if (history === undefined) return [];
  const { versions, replaces, replaced_by: replacements, getHref } = history;
  if (versions.length + replaces.length + replacements.length < 2) return [];
  const renderVersion = (version: VersionChange): string => {
    const { id, received_at: receivedAt, added, removed } = version;
    const hasChange = version !== versions[0] && added.length + removed.length > 0;
    const text = `${formatDay(receivedAt)}: ${escapeMarkdown(describeVersionChange(version))}`;
    return hasChange ? `${text} · [Show change](${getHref(id)} "Show change")` : text;
  };
  const lines = [
    ...replacements.map((related) => `Replaced by ${renderRelated(related, links)}`),
    ...versions.slice(-MAX_LISTED_VERSIONS).toReversed().map(renderVersion),
    ...(versions.length > MAX_LISTED_VERSIONS
      ? [`[Show all ${pluralize(versions.length, 'version')}](${getHref('')} "Show History")`]
      : []),
    ...replaces.map((related) => `Replaces ${renderRelated(related, links)}`),
  ];
  return ['### History', lines.map((line) => `- ${line}`).join('\n')];
}

/**
 * Renders an entry with a header and footer.
 * @param metadata shown above the text
 * @param note shown below the text
 */
export function renderEntryMarkdown(
  entry: ShownEntry,
  metadata: readonly string[],
  note: string,
  links = NO_LINKS,
  extras: PageExtras = {},
): string {
  const { type, kind = type, origin, content } = entry;
  const title = getTitle(content);
  const body = sanitizeMarkdown(escapeInvisible(getDisplayedBody(content, title)), links);
  const parts = [
    [`${getKindInfo(kind).name} from **${escapeMarkdown(escapeLine(origin))}**`, ...metadata].join(' · '),
    `# ${sanitizeInlineMarkdown(escapeLine(title))}`,
    ...renderBanners(entry, links, extras.notice),
    (extras.actions ?? []).map(([label, href]) => `[${label}](${href} "${label}")`).join(' · '),
    // The title is already underlined.
    ...(body === '' ? [] : [body, '---']),
    ...renderHistory(extras, links),
    note,
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** Renders a received entry, always identifying the project and client that shared it. */
export function renderEntryDocument(
  entry: ShownEntry & SharedVersion,
  links?: EntryLinks,
  { isOwn = false, ...extras }: PageExtras & { readonly isOwn?: boolean } = {},
): string {
  const { client, timestamp, received_at: receivedAt, sequence, number = sequence, author, imported, edited } = entry;
  const source = `From ${isOwn ? 'this' : 'another'} project · #${number} · ${number === sequence ? 'Shared' : 'Last shared'} by ${escapeMarkdown(escapeLine(client))} on ${formatDay(receivedAt)}.`;
  return renderEntryMarkdown(
    { ...entry, kind: getEntryKind(entry) },
    [
      ...listCredits({ author, imported }).map(escapeMarkdown),
      formatDay(timestamp),
      ...listCredits({ edited }, new Date()).map(escapeMarkdown),
    ],
    source + describeClockSkew(entry),
    links,
    extras,
  );
}
