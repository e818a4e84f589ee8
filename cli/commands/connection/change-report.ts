/** Formats the share states that need attention, for `ctx status` and `ctx share`. */

import { shellCommand } from '../../../core/base/shell-quote';
import type { Catalog } from '../../../core/client/catalog/catalog';
import type { OwnDraft } from '../../../core/client/operations/checkout';
import { describeOversharedEntry } from '../../../core/client/share-states/overshared-text';
import {
  describePrivateItems,
  getComparedText,
  needsUserAction,
  type ProjectItem,
} from '../../../core/client/share-states/project-item';
import { isCorrectedAfterRetraction, type ProjectStates } from '../../../core/client/share-states/project-states';
import { removeStaleWarning } from '../../../core/client/share-states/version-base';
import { formatStaleSource, type StaleSource } from '../../../core/integrations/import/stale-source';
import { isDerivedId, isRevisionId } from '../../../core/model/context-files/model';
import { describeLeftOutSections, formatSectionAdvice } from '../../../core/model/context-files/section-notes';
import type { PublishedEntry } from '../../../core/model/entry/entry';
import { getEntryKind } from '../../../core/model/entry/entry-kind';
import { formatEntryName } from '../../../core/model/entry/entry-name';
import { getIdTime } from '../../../core/model/entry/entry-time';
import { getShareNote } from '../../../core/model/entry/share-notes';
import type { RevertedText } from '../../../core/model/entry/share-state';
import { getFirstNumber, getItemArgument, isOwnRetraction } from '../../../core/model/entry/shared-versions';
import { formatBranchSuffix, formatDraftState } from '../../../core/model/entry/stage-notes';
import { findFinishedState, getDeclaredStage, isSuperseded } from '../../../core/model/entry/status';
import type { Wording } from '../../../core/model/entry/wording';
import { getStaleNote } from '../../../core/model/fields/parse';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { findRejection } from '../../../core/model/fields/status-doubt';
import { hideSecretTitle } from '../../../core/model/protocol/secret-scanner';
import { toNewerVersionJson } from '../../../core/reading/view/entry-json';
import { pluralize, sanitizeLine, sanitizeTitle } from '../../common/output';
import { formatUnmergedAnswers, formatWithdrawAnswer, looksAbandoned } from '../../common/unmerged-answers';

/** The length of a generated ID's prefix, which every command accepts. IDs that people choose often start alike. */
const SHORT_ID_LENGTH = 13;
const MAX_LISTED_ENTRIES = 10;

type ListedEntry = Pick<ProjectItem, 'id' | 'type' | 'record' | 'hasAmbiguousLabel'> & {
  /** Left out of a row that is about a retraction. */
  readonly title: string | undefined;
  /** Shown in place of the ID. By default, it is that of the first of the versions. */
  readonly number?: number | undefined;
  readonly versions?: ProjectItem['versions'];
  /** If it is an ADR's, the label is shown in place of the number. */
  readonly content?: string | undefined;
  /** Shown in place of the content's label, for an ADR that was renumbered since. */
  readonly newLabel?: string | undefined;
  /** Follows the title. */
  readonly suffix?: string;
  /** Lines below the title. */
  readonly details?: readonly string[];
};

/** Returns a status suffix such as ` (done)`, or an empty string if the entry is current. */
export function formatEntryState(
  entry: Pick<PublishedEntry, 'id' | 'type' | 'content'> & Pick<ProjectItem, 'declaredStage'>,
  wording: Wording,
): string {
  if (getDeclaredStage(entry) === 'obsolete') {
    if (getEntryKind(entry) === 'rule') return ' (deleted)';
    const retirement = findRejection(entry.content) === undefined ? 'retired' : 'rejected';
    const ending = isSuperseded(entry.content) ? wording.replacementVerb : retirement;
    return ` (${findFinishedState(entry.content)?.toLowerCase() ?? ending})`;
  }
  return getStaleNote(entry.content) === undefined ? '' : ' (not confirmed)';
}

/** Lists an entry with the status that sharing would give it. */
export const toEditRow = (
  { id, type, title, content, versions, declaredStage, record, hasAmbiguousLabel }: ProjectItem,
  wording: Wording,
): ListedEntry => ({
  id,
  record,
  hasAmbiguousLabel,
  versions,
  type,
  title,
  content,
  // A status is slow to work out, and only the first rows are shown.
  get suffix(): string {
    return content === undefined ? ' (deleted)' : formatEntryState({ id, type, content, declaredStage }, wording);
  },
});

/** Names an entry by its ADR label, its number, its ADR's path or its ID, whichever it has first. */
function formatRowName(entry: ListedEntry): string {
  const { id, content = '', versions = [], number = getFirstNumber(versions) } = entry;
  const name =
    entry.hasAmbiguousLabel === true
      ? formatEntryName({ label: entry.newLabel, number }, entry.record?.path)
      : formatEntryName({ label: parseRecordContent(content)?.label, number });
  if (name !== '') return name.padEnd(SHORT_ID_LENGTH);
  const isGenerated = isDerivedId(id) || isRevisionId(id) || getIdTime(id) !== undefined;
  return isGenerated ? id.slice(0, SHORT_ID_LENGTH) : id;
}

function formatEntryRow(entry: ListedEntry): string[] {
  const { type, id, title, suffix = '', details = [] } = entry;
  const kind = getEntryKind({ type, id });
  const name = kind === 'rule' ? id : formatRowName(entry);
  const row = `  ${kind.padEnd(10)}  ${sanitizeLine(name)}`;
  return [
    title === undefined ? row.trimEnd() : `${row}  ${sanitizeTitle(title)}${suffix}`,
    ...details.map((detail) => `    ${detail}`),
  ];
}

export function formatEntryList(entries: readonly ListedEntry[]): string[] {
  const lines = entries.slice(0, MAX_LISTED_ENTRIES).flatMap(formatEntryRow);
  return entries.length > MAX_LISTED_ENTRIES ? [...lines, `  and ${entries.length - MAX_LISTED_ENTRIES} more`] : lines;
}

export const formatSection = (heading: string, entries: readonly ListedEntry[] = []): string[] =>
  entries.length === 0 ? [] : ['', heading, ...formatEntryList(entries)];

export const formatHeading = (title: string, command: string): string => `${title.padEnd(46)}  ${command}`;

/** Names the only entry of a section, so that the command can be pasted as it is. */
const formatId = ([item, otherItem]: readonly ProjectItem[], wording: Wording): string =>
  item === undefined || otherItem !== undefined ? '<id>' : getItemArgument(item, wording);

function withNewerVersion(item: ProjectItem, wording: Wording): ListedEntry {
  const { type, state, newerVersion } = item;
  const note = getShareNote({ type, share_state: state, newer_version: newerVersion }, wording);
  if (newerVersion === undefined || note?.summary === undefined) return item;
  const readHint = newerVersion.sequence === undefined ? '' : ` To read it: ctx show ${newerVersion.sequence}`;
  return { ...item, details: [`${note.summary}.${readHint}`] };
}

const toRetractedRow = (entry: ListedEntry, wording: Wording): ListedEntry =>
  wording.showsRetractedTitles ? entry : { ...entry, title: undefined };

function withRestoreAdvice(item: ProjectItem, wording: Wording): ListedEntry {
  const { details = [] } = withNewerVersion(item, wording);
  const advice = 'Put that version back in the file, and commit it. If the old text has a secret, rotate the secret.';
  return toRetractedRow({ ...item, details: [...details, advice] }, wording);
}

/** An ADR's ID is only a hash of its path, so people get the path of one that has a file to itself. */
function withAwaitedAdvice(item: ProjectItem, wording: Wording): ListedEntry {
  const [successor] = item.record?.replacedBy ?? [];
  const name = wording.suggestsNumbers && successor?.key === '' ? successor.path : item.awaitedId;
  return { ...item, details: [sanitizeLine(shellCommand`ctx share --id ${name ?? ''}`)] };
}

function withLeftOutSections(item: ProjectItem): ListedEntry | [] {
  const { title, leftOutSections: sections } = item;
  if (sections === undefined) return [];
  return {
    ...item,
    details: [describeLeftOutSections(title, sections), formatSectionAdvice(sections)].map((line) =>
      sanitizeLine(line),
    ),
  };
}

function withUnmergedAdvice(item: ProjectItem, wording: Wording): ListedEntry {
  const { details = [] } = withNewerVersion(item, wording);
  const entry = { id: item.id, number: getFirstNumber(item.versions), isInFile: item.content !== undefined };
  const answers = formatUnmergedAnswers(entry, wording);
  const warnings = item.hasUnsharedEdit ? ['"ctx share --changed" also undoes it.'] : [];
  return { ...item, details: [...details, ...answers, ...warnings] };
}

/**
 * Whether the hub's newer version only adds a warning about deleted code. The after-merge job shares such a warning
 * without committing it.
 */
const lacksOnlyWarning = (item: ProjectItem): boolean =>
  removeStaleWarning(item.newerVersion?.content ?? '') === getComparedText(item);

/**
 * Formats one section for each state. Each section suggests the command to run next.
 * @param isCurrent false if the hub may have entries that this machine hasn't received
 */
export function formatChangeLines(
  {
    items,
    conflicts,
    overshared = [],
    blockedItems = [],
  }: Pick<ProjectStates, 'items' | 'conflicts'> & Partial<ProjectStates>,
  wording: Wording,
  isCurrent = true,
): string[] {
  const select = (state: ProjectItem['state']): ProjectItem[] =>
    items.filter((item) => item.state === state && needsUserAction(item));

  const incomplete = items.filter(({ leftOutSections }) => leftOutSections !== undefined);
  const edits = items.filter(
    ({ hasUnsharedEdit, state }) => hasUnsharedEdit && !['unmerged', 'shared'].includes(state),
  );
  // In a mirrored project, `--changed` would also send the edits that wait for their merge, and aren't listed here.
  const editCommand =
    edits[0]?.isMirrored === true ? `ctx share --id ${formatId(edits, wording)}` : 'ctx share --changed';
  const diverged = select('diverged');
  const awaitingSuccessor = items.filter(
    ({ awaitedId, newerVersion }) => awaitedId !== undefined && newerVersion === undefined,
  );
  const deleted = select('deleted').filter(({ hasUnsharedEdit }) => !hasUnsharedEdit);
  const neverShared = select('local').filter(({ isLocalGuideline }) => isLocalGuideline !== true);

  const corrected = items.filter(isCorrectedAfterRetraction);
  const correctedAfterOwnRetraction = corrected.filter(({ versions }) => isOwnRetraction(versions));
  const correctedAfterOtherRetraction = corrected.filter(({ versions }) => !isOwnRetraction(versions));

  const unconfirmed = select('behind').filter(lacksOnlyWarning);
  const selectBehind = (revertedTo: RevertedText | undefined): ProjectItem[] =>
    select('behind').filter((item) => !lacksOnlyWarning(item) && item.newerVersion?.revertedTo === revertedTo);
  const behind = selectBehind(undefined);
  const reverted = selectBehind('earlier');
  const merged = behind.filter(({ newerVersion }) => newerVersion?.merged === true);
  const unmergedYet = behind.filter(({ newerVersion }) => newerVersion?.merged !== true);

  const countNewer = ({ length }: readonly unknown[]): string =>
    `${pluralize(length, 'entry has', 'entries have')} a newer version`;
  return [
    ...[...conflicts, ...describePrivateItems(blockedItems)].flatMap((message) => ['', sanitizeLine(message)]),
    ...overshared.flatMap((entry) => ['', sanitizeLine(describeOversharedEntry(entry))]),
    ...formatSection(
      'Retracted text is back in your files, and in Git once committed. Readers keep the corrected version.',
      selectBehind('retracted').map((item) => withRestoreAdvice(item, wording)),
    ),
    ...formatSection(
      `Readers don't get the sections below these entries. To join them, run in a terminal: ctx share --id ${formatId(incomplete, wording)}`,
      incomplete.flatMap(withLeftOutSections),
    ),
    ...formatSection(
      formatHeading('Changed since they were shared:', editCommand),
      edits.map((item) => toEditRow(item, wording)),
    ),
    ...formatSection(
      'Replaced here, but still current for readers. To share both, share the replacement:',
      awaitingSuccessor.map((item) => withAwaitedAdvice(item, wording)),
    ),
    ...formatSection(
      `Not shared, because a newer version exists. Merge or rebase first, or overwrite: ctx share --id ${formatId(diverged, wording)} --replace`,
      diverged.map((item) => withNewerVersion(item, wording)),
    ),
    ...formatSection(
      formatHeading('Deleted locally, but still shared:', `ctx delete ${formatId(deleted, wording)} --share`),
      deleted,
    ),
    ...formatSection(
      "Shared, but never merged into the default branch, as of this clone's last fetch:",
      select('unmerged').map((item) => withUnmergedAdvice(item, wording)),
    ),
    ...formatSection(
      formatHeading(
        'Retracted. To share a corrected version:',
        `ctx share --id ${formatId(correctedAfterOwnRetraction, wording)}`,
      ),
      correctedAfterOwnRetraction.map((item) => toRetractedRow(item, wording)),
    ),
    ...formatSection(
      `Retracted. If your text is safe to share: ctx share --id ${formatId(correctedAfterOtherRetraction, wording)} --replace`,
      correctedAfterOtherRetraction.map((item) => toRetractedRow(item, wording)),
    ),
    ...formatSection(
      `Reverted in Git, but readers still have the newer version. To share your text: ctx share --id ${formatId(reverted, wording)} --replace`,
      reverted.map((item) => withNewerVersion(item, wording)),
    ),
    ...formatSection(formatHeading('Marked as not confirmed for readers:', 'ctx review'), unconfirmed),
    ...formatSection(
      `${countNewer(merged)} on the default branch. Run "git pull" there, or merge that branch into yours.`,
      merged.map((item) => withNewerVersion(item, wording)),
    ),
    ...formatSection(
      `${countNewer(unmergedYet)} on another branch or machine. Your files get it through Git, once it is merged.`,
      unmergedYet.map((item) => withNewerVersion(item, wording)),
    ),
    ...formatSection(
      `${pluralize(neverShared.length, 'entry was', 'entries were')} never shared${isCurrent ? '' : ', as of the last sync'}. To share one: ctx share --id <id>`,
      neverShared.map((item) => toEditRow(item, wording)),
    ),
  ];
}

type ListedDraft = OwnDraft & Pick<ListedEntry, 'hasAmbiguousLabel' | 'newLabel'>;

/**
 * Marks the drafts whose ADR label doesn't open them. Another branch may have taken the same number, or the file may
 * have a new one.
 */
export async function checkDraftLabels(
  drafts: readonly OwnDraft[],
  items: readonly ProjectItem[],
  catalog: Catalog,
): Promise<ListedDraft[]> {
  const listedDrafts: ListedDraft[] = [];
  for (const draft of drafts) {
    const label = parseRecordContent(draft.content)?.label;
    const hasAmbiguousLabel = label !== undefined && !(await catalog.isUsableLabel(label, draft.number));
    const fileLabel = items.find(({ versions }) => getFirstNumber(versions) === draft.number)?.record?.label;
    const isRenumbered =
      fileLabel !== undefined && fileLabel !== label && (await catalog.isUsableLabel(fileLabel, draft.number));
    listedDrafts.push({ ...draft, hasAmbiguousLabel, newLabel: isRenumbered ? fileLabel : undefined });
  }
  return listedDrafts;
}

function getDraftGroup(draft: OwnDraft) {
  if (looksAbandoned(draft)) return 'stale';
  if (draft.isReworded) return 'reworded';
  return draft.withdrawn === undefined ? 'open' : 'withdrawn';
}

function toDraftRow(draft: ListedDraft, wording: Wording): ListedEntry {
  const state = formatDraftState(draft);
  const branchSuffix = sanitizeLine(formatBranchSuffix(draft.branch, ', on'));
  return { ...draft, suffix: formatEntryState(draft, wording) + branchSuffix + (state === '' ? '' : ` (${state})`) };
}

export function formatDrafts(drafts: readonly ListedDraft[], wording: Wording): string[] {
  const groups = Map.groupBy(drafts, getDraftGroup);
  const listRows = (group: ReturnType<typeof getDraftGroup>): ListedEntry[] | undefined =>
    groups.get(group)?.map((draft) => toDraftRow(draft, wording));
  const staleRows = groups
    .get('stale')
    ?.map((draft) => ({ ...toDraftRow(draft, wording), details: [formatWithdrawAnswer(draft)] }));

  return [
    ...formatSection(wording.openDraftsHeading, listRows('open')),
    ...formatSection('Your drafts that look abandoned in this clone:', staleRows),
    ...formatSection(wording.withdrawnDraftsHeading, listRows('withdrawn')),
    ...formatSection(
      'Merged with other wording. To share that, pull the default branch, and there run: ctx share --changed',
      listRows('reworded'),
    ),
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

const toNames = (items: readonly ProjectItem[]): object[] =>
  items.map(({ id, type, title }) => ({ id, type, title: hideSecretTitle(title) }));

/**
 * Builds the released `changes` field, which groups entries by what `ctx share --changed` does with them.
 * @param sentItems the entries that the command sends
 */
export function changesToJson(
  items: readonly ProjectItem[],
  sentItems: readonly ProjectItem[] = items.filter(
    ({ hasUnsharedEdit, leftOutSections }) => hasUnsharedEdit && leftOutSections === undefined,
  ),
): object {
  const otherItems = items.filter(({ hasUnsharedEdit }) => !hasUnsharedEdit);
  const behind = otherItems.filter(({ state, newerVersion }) => newerVersion !== undefined && state !== 'diverged');
  const unshared = otherItems.filter(({ versions }) => versions.length === 0);
  return {
    changed: toNames(sentItems),
    contested: toNames(otherItems.filter(({ state }) => state === 'diverged')),
    removed: toNames(otherItems.filter(({ state }) => state === 'deleted')),
    behind: behind.length,
    unshared: unshared.length,
    behind_entries: toNames(behind),
    unshared_entries: toNames(unshared),
    taken_back: toNames(otherItems.filter(isCorrectedAfterRetraction)),
  };
}

export function leftOutSectionsToJson({ items }: ProjectStates): object[] {
  const rows: object[] = [];
  for (const { id, type, title, leftOutSections: sections } of items) {
    if (sections === undefined) continue;
    rows.push({ id, type, title, sections: sections.titles, file: sections.file, line: sections.line });
  }
  return rows;
}

/** Lists every entry and rule that isn't simply shared. */
export const statesToJson = ({ items, blockedItems }: ProjectStates): object[] =>
  [...items, ...blockedItems]
    .filter(({ state }) => state !== 'shared')
    .map(({ id, type, title, state, newerVersion }) => ({
      id,
      type,
      title,
      share_state: state,
      newer_version: toNewerVersionJson(newerVersion),
    }));
