/**
 * Plans accepting, retiring and replacing ADRs, which changes only their status lines. The planners in
 * `plan-accept.ts`, `plan-update.ts` and `plan-record.ts` call this.
 *
 * "Record" always means an ADR here. A record's `key` tells it apart from others in the same file, and is empty if the
 * record is the whole file.
 */

import path from 'node:path';
import { HubError } from '../../base/errors';
import { shellQuote } from '../../base/shell-quote';
import { type DecisionRecord, getRecordStage } from '../../documents/records/record';
import { SUPERSEDES_LINE } from '../../documents/records/replacement-claims';
import { addOutcome } from '../../documents/records/writing/add-outcome';
import {
  editStatus,
  hasUnfilledStatus,
  type Mention,
  removeSupersedes,
} from '../../documents/records/writing/edit-status';
import { parseName } from '../../documents/records/writing/file-name';
import { escapeInline, type Outline, outlineRecord } from '../../documents/records/writing/outline';
import { locateStatuses } from '../../documents/records/writing/status-style';
import { describeEnglishStatus } from '../../documents/records/writing/status-wording';
import { toRelativePath } from '../../machine/files/relative-path';
import { findConflictMarkerLine } from '../../model/context-files/conflict-markers';
import { getDeclaredStage } from '../../model/entry/status';
import type { DeclaredStage } from '../../model/fields/status';
import type { StatusKind } from '../../model/fields/status-kinds';
import type { EntryReference } from '../../model/lifecycle/references';
import { listNeighbors, splitRecordPath } from '../records/numbering';
import type { ProjectItem } from '../share-states/project-item';
import type { RecordEdit, Step, Verdict } from './change';
import type { LoadedProject } from './loaded-project';
import { formatPath, isMarkdown, previewRecords, readRecordText } from './record-files';
import { readNeighbors } from './record-neighbors';
import { deferRetirement, planPartialChange, toStep } from './share-rules';

/** A decision that a record's status refers to. */
export interface Target {
  readonly title: string;
  /** Undefined for another project's decision. */
  readonly id?: string | undefined;
  readonly path?: string | undefined;
  readonly label?: string | undefined;
}

export interface StatusChange {
  readonly record: DecisionRecord;
  readonly kind: StatusKind;
  readonly successor?: Target | undefined;
  readonly reason?: string | undefined;
  /** One line, which is added to the end of the record. */
  readonly outcome?: string | undefined;
  /** Set if only the outcome is added. */
  readonly keepsStatus?: boolean | undefined;
}

/**
 * Describes a record as the target of a link. The link's text is the record's heading, as in adr-tools, without
 * Markdown's backslash escapes.
 */
export const toTarget = ({ path: file, key, label, title }: DecisionRecord, id: string, text: string): Target => ({
  id,
  label,
  path: file,
  title: (key === '' ? outlineRecord(text).title?.name.replaceAll(/\\(?=\W)/g, '') : undefined) ?? title,
});

export async function findTarget(loaded: LoadedProject, { origin, id, title }: EntryReference): Promise<Target> {
  if (origin !== undefined) return { title: `${origin}/${id}` };
  const item = await loaded.findItem(id);
  const record = (await loaded.readRecords()).find(id);
  if (record !== undefined) return toTarget(record, item?.id ?? id, (item?.record && item.location?.text) ?? '');
  return {
    id,
    title: item?.title ?? title ?? id,
    path: item?.location && toRelativePath(loaded.paths.root, item.location.file),
  };
}

/**
 * Formats a reference to a decision, both as a relative Markdown link and for a place without links.
 * @param from the record that mentions it
 */
export function toMention({ title, path: file, label }: Target, from: string): Mention {
  if (file === undefined) return { markdown: escapeInline(title), plain: title };
  // Percent-encode the characters that would end or change a Markdown link, so a space becomes `%20`.
  const url = path.posix
    .relative(path.posix.dirname(from), file)
    .replaceAll(/[ ()<>#?%]/g, (character) => `%${character.charCodeAt(0).toString(16)}`);
  const markdown = `[${escapeInline(title)}](${url})`;
  const [folder, name] = splitRecordPath(file);
  const { digits } = parseName(name);

  // In the same folder, the label is enough. It gets the file name's digits: "ADR-7" -> "ADR-0007".
  if (label && digits && folder === splitRecordPath(from)[0])
    return { markdown, plain: label.replace(/(?<=-)\d+$/, digits) };
  return { markdown, plain: markdown };
}

const createStatusError = (record: DecisionRecord, problem: string, advice = 'Edit its status yourself.'): HubError =>
  new HubError('bad_data', `${formatPath(record.path)} ${problem}, so nothing was changed.`, { advice });

function readOutlinesBeside(root: string, records: readonly DecisionRecord[], record: DecisionRecord): Outline[] {
  const wholeFileRecords = records.filter(({ key }) => key === '');
  return readNeighbors(root, listNeighbors(wholeFileRecords, splitRecordPath(record.path)[0]));
}

/** Turns `draft: true` off in a record's front matter, because it would keep the record a proposal. */
const clearDraftMark = (text: string): string =>
  text.replace(/^\uFEFF?(---|\+\+\+)[^]*?\n\1/, (frontMatter) =>
    frontMatter.replace(/^(draft[ \t]*[:=][ \t]*["']?)(?:true|yes|y|on|1)\b/im, '$1false'),
  );

function toEdit(
  root: string,
  records: readonly DecisionRecord[],
  { record, kind, successor, reason, outcome, keepsStatus }: StatusChange,
): RecordEdit {
  if (!isMarkdown(record.path)) throw createStatusError(record, "isn't Markdown, the only format that ctx writes");
  if (record.key !== '') throw createStatusError(record, 'holds several ADRs');
  const previousText = readRecordText(root, record.path);
  if (findConflictMarkerLine(previousText) !== undefined)
    throw createStatusError(record, 'has a merge conflict', 'Resolve it first.');

  const mention = successor && toMention(successor, record.path);
  const baseText = mention === undefined ? previousText : removeSupersedes(previousText, mention);
  const status = { kind, successor: mention, reason: reason && escapeInline(reason.trim().replaceAll(/\s+/g, ' ')) };
  const undraftedText = kind === 'accepted' ? clearDraftMark(baseText) : baseText;
  const neighbors = readOutlinesBeside(root, records, record);
  const editedText = keepsStatus === true ? previousText : editStatus(undraftedText, status, neighbors);
  if (editedText === undefined) {
    const advice = 'Edit its status yourself, or shorten it to one word, such as "Accepted".';
    throw createStatusError(record, 'has no status that ctx can change safely', advice);
  }

  const text = outcome === undefined ? editedText : addOutcome(editedText, outcome);
  if (text === undefined)
    throw createStatusError(record, 'ends in a code block or a comment', 'Close it, or write the outcome yourself.');
  return { kind: 'record', path: record.path, text, previousText };
}

/** Plans sending a record's new status, if the record was shared. */
export async function planStatusShare(loaded: LoadedProject, item: ProjectItem, after: DecisionRecord): Promise<Step> {
  const items = await loaded.readRecords();
  const { id, content = '' } = item;
  if (item.record === undefined)
    return {
      ...toStep(item),
      held: `${formatPath(after.path)} has an imported copy. To update that too: ctx import --changed`,
    };
  if (items.isConverted(after))
    return { ...toStep(item), held: `Readers get the change to ${formatPath(after.path)} once it is merged.` };
  return planPartialChange(loaded, {
    item: { ...item, content },
    after: { id, content: items.getContent(after) },
    fields: ['status'],
  });
}

const findSameRecord = (
  records: readonly DecisionRecord[],
  { path: file, key }: DecisionRecord,
): DecisionRecord | undefined => records.find((candidate) => candidate.path === file && candidate.key === key);

/**
 * Whether a superseded record's file may stay unchanged. In a team that writes no statuses, the successor's
 * "Supersedes" line is enough. A file with front matter has a place for a status, so it is always marked.
 */
function mayStayUnmarked(root: string, { record, kind, reason }: StatusChange): boolean {
  if (kind !== 'superseded' || record.status !== undefined || reason) return false;
  if (!isMarkdown(record.path) || record.key !== '') return true;
  const outline = outlineRecord(readRecordText(root, record.path));
  return outline.frontMatter === undefined && locateStatuses(outline).length === 0;
}

/** Whether the successor's own text already makes the record read as replaced. */
const isClaimed = (records: readonly DecisionRecord[], { record, successor }: StatusChange): boolean =>
  findSameRecord(records, record)?.replacedBy.some((location) => location.path === successor?.path) === true;

/** Returns a target's label, or else its path, if no other record has that. Commands refuse an ambiguous name. */
function findUniqueName(records: readonly DecisionRecord[], target: Target | undefined): string | undefined {
  for (const field of ['label', 'path'] as const) {
    const name = target?.[field];
    const namesakes = records.filter((record) => record[field] === name);
    if (name !== undefined && namesakes.length === 1) return name;
  }
  return undefined;
}

const hasIntendedStage = (record: DecisionRecord | undefined, kind: StatusKind): record is DecisionRecord =>
  record !== undefined && getRecordStage(record) === (kind === 'accepted' ? 'current' : 'obsolete');

/** Explains why a record wouldn't read as a change means it to. The reason is to blame if it would without that. */
async function explainMisreading(loaded: LoadedProject, change: StatusChange): Promise<HubError> {
  const { record, kind, reason } = change;
  if (reason) {
    const { records } = await loaded.readRecordCollection();
    const edit = toEdit(loaded.paths.root, records, { ...change, reason: undefined });
    if (hasIntendedStage(findSameRecord(await previewRecords(loaded, [edit]), record), kind)) {
      const problem = `wouldn't read as ${kind} with this reason, which looks like a change of status`;
      return createStatusError(record, problem, 'Reword the reason.');
    }
  }
  return createStatusError(record, `wouldn't read as ${kind}, because another line or ADR contradicts that`);
}

/**
 * Plans the status edits, and checks them by parsing the records as they would be afterward.
 * @param addition the new record, if the same plan writes one
 * @throws HubError `bad_data` unless readers would understand each change as it is meant
 */
export async function planStatusChanges(
  loaded: LoadedProject,
  changes: readonly StatusChange[],
  addition?: RecordEdit,
): Promise<Step[]> {
  if (changes.length === 0) return [];
  const { root } = loaded.paths;
  const items = await loaded.readRecords();
  const edits = new Map<StatusChange, RecordEdit>();
  const previewEdits = (needed: readonly StatusChange[]): Promise<readonly DecisionRecord[]> => {
    for (const change of needed) edits.set(change, toEdit(root, items.collection.records, change));
    const allEdits = [...edits.values()];
    if (addition !== undefined) allEdits.push(addition);
    return previewRecords(loaded, allEdits);
  };

  // Edit the files that must change first. Edit the others only if the successor's text doesn't already retire them.
  const optionalChanges = changes.filter((change) => mayStayUnmarked(root, change));
  let preview = await previewEdits(changes.filter((change) => !optionalChanges.includes(change)));
  const unclaimedChanges = optionalChanges.filter((change) => !isClaimed(preview, change));
  if (unclaimedChanges.length > 0) preview = await previewEdits(unclaimedChanges);

  const steps: Step[] = [];
  for (const change of changes) {
    const { record, kind, successor } = change;
    const after = findSameRecord(preview, record);
    if (!hasIntendedStage(after, kind)) throw await explainMisreading(loaded, change);

    const item = await loaded.requireItem(items.getId(record));
    const awaitedId = successor?.id;
    const isWaiting =
      awaitedId !== undefined &&
      item.record !== undefined &&
      item.versions.length > 0 &&
      !(await loaded.findItem(awaitedId))?.versions.length;
    const step = isWaiting
      ? deferRetirement(item, findUniqueName(preview, successor) ?? awaitedId)
      : await planStatusShare(loaded, item, after);

    const edit = edits.get(change);
    if (edit === undefined) {
      steps.push({ ...step, awaitedId, contents: { before: '', after: '' } });
      continue;
    }
    const location = { file: path.join(root, record.path), line: 1, text: edit.text.replace(/^\uFEFF/, '') };
    const contents = { before: edit.previousText ?? '', after: edit.text };
    const notice = describeEnglishStatus(kind, readOutlinesBeside(root, items.collection.records, record));
    steps.push({
      ...step,
      edit,
      location,
      awaitedId,
      contents,
      notice,
      ...(kind === 'rejected' && { isRejection: true }),
    });
  }
  return steps;
}

/** Throws if the record already names another successor. */
export function assertReplaceable(record: DecisionRecord, successor: Target): void {
  const other = record.replacedBy.find((location) => location.path !== successor.path);
  if (other !== undefined)
    throw createStatusError(record, `is already replaced by ${formatPath(other.path)}`, 'Replace that ADR instead.');
}

/** Throws if the successor is itself replaced by this record. In such a circle, none of the records would apply. */
async function assertNotPredecessor(loaded: LoadedProject, record: DecisionRecord, { id }: Target): Promise<void> {
  const items = await loaded.readRecords();
  const successor = id === undefined ? undefined : items.find(id);
  if (successor === undefined) return;
  const laterIds = new Set([items.getId(successor)]);
  // The loop also visits the IDs that it adds.
  for (const laterId of laterIds)
    for (const next of items.find(laterId)?.replacedBy ?? []) laterIds.add(items.getId(next));
  if (!laterIds.has(items.getId(record))) return;
  const advice = `To go back to it: ctx accept ${shellQuote(formatPath(successor.path))}`;
  throw createStatusError(successor, `is itself replaced by ${formatPath(record.path)}`, advice);
}

export async function planRecordRetirement(
  loaded: LoadedProject,
  item: ProjectItem,
  record: DecisionRecord,
  { by, reason }: Verdict & { kind: 'retire' },
): Promise<Step> {
  const successor = by && (await findTarget(loaded, by));
  if (successor?.id === item.id) throw new HubError('bad_data', 'An entry cannot replace itself.');
  if (successor !== undefined) {
    assertReplaceable(record, successor);
    await assertNotPredecessor(loaded, record, successor);
  }

  const status = getRecordStage(record);
  const changes: StatusChange[] = [];
  if (successor !== undefined) changes.push({ record, kind: 'superseded', successor, reason });
  else if (status === 'proposed') changes.push({ record, kind: 'rejected', successor, reason });
  else if (status !== 'obsolete') changes.push({ record, kind: 'deprecated', successor, reason });

  const [step] = await planStatusChanges(loaded, changes);
  return (
    step ?? {
      ...toStep(item),
      contents: { before: '', after: '' },
      held: `${formatPath(record.path)} was already retired, and is unchanged.`,
    }
  );
}

/** Accepts a proposal and retires its predecessors, or restores a record and retires its successors. */
export async function planRecordAcceptance(
  loaded: LoadedProject,
  { id }: ProjectItem,
  record: DecisionRecord,
  status: DeclaredStage,
  outcome: string | undefined,
): Promise<Step[]> {
  const items = await loaded.readRecords();
  const find = (locations: DecisionRecord['replaces']): DecisionRecord[] =>
    locations.map((location) => items.find(items.getId(location))).filter((found) => found !== undefined);
  const rivals = new Set(status === 'current' ? [] : find([...record.replaces, ...record.replacedBy]));
  // Add the later successors too. The loop also visits the records that it adds.
  for (const rival of rivals) for (const next of find(rival.replacedBy)) if (next !== record) rivals.add(next);

  const successor = await findTarget(loaded, { id });
  const retirements = [...rivals]
    .filter((rival) => getRecordStage(rival) !== 'obsolete')
    .map((rival): StatusChange => ({ record: rival, kind: 'superseded', successor }));
  // A status that was never filled in counts as current, but accepting the record is how to settle it.
  const isSettled =
    status === 'current' && (record.key !== '' || !hasUnfilledStatus(readRecordText(loaded.paths.root, record.path)));
  if (isSettled && outcome === undefined) return [];
  return planStatusChanges(loaded, [{ record, kind: 'accepted', outcome, keepsStatus: isSettled }, ...retirements]);
}

/** Lists the current entries in `.context` that a record says it supersedes. */
export async function listReplacedEntryIds(loaded: LoadedProject, record: DecisionRecord): Promise<string[]> {
  // Lines such as "Supersedes [Use Redis](…)" or "- **Supersedes:** …".
  const claims = record.document
    .split('\n')
    .filter((line) => SUPERSEDES_LINE.test(line))
    .join('\n');

  const ids: string[] = [];
  for (const { id, file, entry } of await loaded.readEntries()) {
    const { markdown } = toMention({ title: entry.title, path: toRelativePath(loaded.paths.root, file) }, record.path);
    // The link may also be in a quoted string, where its quotes and backslashes are escaped.
    const isNamed = [markdown, JSON.stringify(markdown).slice(1, -1)].some((text) => claims.includes(text));
    if (isNamed && getDeclaredStage(entry) === 'current') ids.push(id);
  }
  return ids;
}
