/**
 * Plans a new ADR (a "record"), and the status changes of the decisions that it replaces (its "targets"). The new file
 * copies the style of its "neighbors", the ADRs that are already in its folder or series.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { type DecisionRecord, getRecordStage } from '../../documents/records/record';
import { chooseSeries, type Series } from '../../documents/records/series';
import { getStem, nameRecord } from '../../documents/records/writing/file-name';
import { listEmptyFields, listEmptySections } from '../../documents/records/writing/outline';
import { describeEnglishWords, renderRecord, type NewRecord } from '../../documents/records/writing/template';
import { isWholeDocument, removeNumber } from '../../documents/records/writing/whole-document';
import { listDirectory } from '../../machine/files/regular-file';
import { toRelativePath } from '../../machine/files/relative-path';
import { readAuthorName } from '../../machine/git/config';
import { formatLocalDate, formatLocalDay } from '../../model/context-files/entry-input';
import { isRuleEntryId } from '../../model/entry/rule-id';
import type { HeaderFieldName } from '../../model/fields/field-table';
import { classifyStatusText } from '../../model/fields/status';
import { findSecret } from '../../model/protocol/secret-scanner';
import { getRecordName, listNeighbors, listTakenNames, listTitleNumbers } from '../records/numbering';
import type { Change, EntryUpdate, Plan, Policy, RecordEdit, Step } from './change';
import { fitFields } from './fit-fields';
import type { LoadedProject } from './loaded-project';
import {
  assertReplaceable,
  findTarget,
  planStatusChanges,
  type StatusChange,
  type Target,
  toMention,
  toTarget,
} from './plan-record-status';
import { planUpdates } from './plan-update';
import { formatPath, isMarkdown, previewRecords, readRecordText, resolveInside } from './record-files';
import { readRecordInput, retitleDocument } from './record-input';
import { findTemplateZero, readNeighbors, readTemplate } from './record-neighbors';

type Addition = Change<'add record'>;

/**
 * Lists the records whose style a new one follows. A new folder, such as one for a topic or a year, uses the rest of
 * its series.
 */
function findNeighbors(records: readonly DecisionRecord[], series: Series<DecisionRecord> | undefined, folder: string) {
  const inFolder = listNeighbors(series?.records ?? records, folder);
  if (inFolder.length > 0) return inFolder;
  return listNeighbors(series?.records ?? [], '.');
}

/** Names and renders the new record's file, following the folder's template and neighboring records. */
async function buildFile(
  loaded: LoadedProject,
  { entry }: Addition,
  input: ReturnType<typeof readRecordInput>,
  folder: string,
  targets: readonly Target[],
): Promise<{ readonly edit: RecordEdit; readonly notes: readonly string[] }> {
  const { root } = loaded.paths;
  const now = new Date();
  const collection = await loaded.readRecordCollection();
  const records = collection.records.filter(({ key }) => key === '');
  const targetFiles = targets.map((target) => target.path).filter((file) => file !== undefined);
  const series = chooseSeries(records, folder, targetFiles);
  const neighbors = findNeighbors(records, series, folder);
  const outlines = readNeighbors(root, neighbors);

  const title = input.isDocument ? removeNumber(input.title, outlines) : input.title;
  const templateZero = neighbors.length > 0 ? undefined : findTemplateZero(collection, folder);
  const sharedPaths = await loaded.getCatalog().listSharedRecordPaths();
  const { name, digits, numbered } = nameRecord(
    // A file's name outlasts a corrected title, and is in every message about the file.
    findSecret(title) === undefined ? title : 'untitled',
    formatLocalDate(now),
    (templateZero ? [templateZero] : neighbors).map(getRecordName),
    await listTakenNames({ root, folder, series, sharedPaths, onNotice: loaded.options.onNotice }),
  );
  const file = path.posix.join(folder, name);
  if (fs.existsSync(resolveInside(root, file)))
    throw new HubError(
      'cannot_create',
      `${formatPath(file)} already exists, so nothing was changed. Choose another title.`,
    );

  const isTitleGiven = entry.source?.hasTitle !== true && entry.source?.isTitleFromName !== true;
  const retitled = input.isDocument && isTitleGiven ? retitleDocument(input.body, title, outlines) : undefined;
  const headerFields = {
    about: entry.about ?? [],
    replaces: targets.map((target) => toMention(target, file)),
  } satisfies Pick<NewRecord, HeaderFieldName>;
  const record = {
    ...input,
    ...headerFields,
    title,
    body: retitled?.text ?? input.body,
    digits: digits ?? listTitleNumbers(1, series)[0]?.toString(),
    stem: getStem(name),
    day: formatLocalDay(now),
    author: await readAuthorName(root, loaded.askGit),
  };
  const template =
    readTemplate(root, folder, series?.home) ?? (templateZero && readRecordText(root, templateZero.path));
  const text = renderRecord(record, template, outlines);

  const notes = [...describeOtherFormat(neighbors), ...describeEnglishWords(record, text, outlines)];
  if (retitled !== undefined)
    notes.push(`The given title replaced the document's own, "${formatPath(retitled.oldTitle)}".`);
  return {
    edit: { kind: 'record', path: file, text, numbered: numbered && path.posix.join(folder, numbered) },
    notes,
  };
}

/** Plans marking the replaced decisions as superseded, whether they are ADRs or entries in `.context`. */
async function planRetirements(
  loaded: LoadedProject,
  targets: readonly Target[],
  successor: Target & { id: string },
  edit: RecordEdit,
  policy: Policy,
): Promise<Step[]> {
  const items = await loaded.readRecords();
  const changes: StatusChange[] = [];
  const updates: EntryUpdate[] = [];
  for (const { id, path: file } of targets) {
    const record = id === undefined ? undefined : items.find(id);
    if (record !== undefined) {
      assertReplaceable(record, successor);
      changes.push({ record, kind: 'superseded', successor });
    } else if (id !== undefined && file !== undefined && !isRuleEntryId(id))
      updates.push({ id, verdict: { kind: 'retire', by: { id: successor.id, title: successor.title } } });
  }
  return [
    ...(await planStatusChanges(loaded, changes, edit)),
    ...(await planUpdates(loaded, { updates }, policy)).steps,
  ];
}

/** Says what is left for the user to do. */
function listFollowUps(
  root: string,
  { entry, isUnfinished }: Addition,
  folder: string,
  targets: readonly Target[],
  text: string,
): string[] {
  const empty = isUnfinished ? [] : listEmptySections(text);
  const emptyFields = isUnfinished || isWholeDocument(entry.source) ? [] : listEmptyFields(text);
  const index = listDirectory(path.join(root, folder)).find((name) =>
    /^(?:readme|index|toc|summary)\.\w+$/i.test(name),
  );
  const unmarked = targets.filter(({ id = '', path: file }) => file === undefined || isRuleEntryId(id));

  const notes: string[] = [];
  if (empty.length > 0) notes.push(`Fill in or remove the empty sections: ${formatPath(empty.join(', '))}.`);
  if (emptyFields.length > 0) notes.push(`Fill in or remove the empty fields: ${formatPath(emptyFields.join(', '))}.`);
  if (index !== undefined)
    notes.push(`If ${formatPath(path.posix.join(folder, index))} lists the ADRs, add this one. ctx doesn't edit it.`);
  for (const { title } of unmarked)
    notes.push(`"${formatPath(title)}" can't be marked in this checkout, so it stays current until it is retired.`);
  return notes;
}

/** Explains why a replaced ADR's file stays unchanged. Returns no message if the step edits it. */
function describeUnmarked({ id, edit }: Step, targets: readonly Target[]): string[] {
  if (edit !== undefined) return [];
  const { label, path: file } = targets.find((target) => target.id === id) ?? {};
  const name = label ?? file;
  return name === undefined ? [] : [`${formatPath(name)} is now replaced. It has no status, so its file is unchanged.`];
}

function describeOtherFormat([latest]: readonly DecisionRecord[]): string[] {
  if (latest === undefined || isMarkdown(latest.path)) return [];
  const extension = formatPath(path.extname(latest.path));
  return [`The latest ADR is a ${extension} file, but ctx writes only Markdown. Convert this one.`];
}

/** @throws HubError if anything is unclear. Nothing is written then. */
export async function planRecord(loaded: LoadedProject, givenChange: Addition, policy: Policy): Promise<Plan> {
  const fitted = fitFields(givenChange.entry, 'adr');
  const change = { ...givenChange, entry: fitted.entry };
  const { root } = loaded.paths;
  const items = await loaded.readRecords();
  const folder = toRelativePath(root, resolveInside(root, change.folder)) || '.';
  const allTargets = await Promise.all((change.entry.replaces ?? []).map((reference) => findTarget(loaded, reference)));
  const targets = [...new Map(allTargets.map((target) => [target.id ?? target.title, target])).values()];

  const input = readRecordInput(change);
  const { edit, notes: fileNotes } = await buildFile(loaded, change, input, folder, targets);
  const record = (await previewRecords(loaded, [edit])).find((candidate) => candidate.path === edit.path);
  if (record === undefined)
    throw new HubError('bad_data', `ctx wouldn't read ${formatPath(edit.path)} as an ADR, so nothing was changed.`, {
      advice: 'Choose another title, or name the folder under "records" in .context/project.yml.',
    });

  const id = items.getId(record);
  const file = path.join(root, edit.path);
  const { title, label } = record;
  const isRetiredByAccident =
    !input.isDocument &&
    getRecordStage(record) === 'obsolete' &&
    classifyStatusText(input.fields['status'] ?? '') !== 'obsolete';
  if (isRetiredByAccident)
    throw new HubError('invalid', 'The title or text would mark the new ADR itself as retired. Reword it.');

  // A proposal replaces nothing until it is accepted.
  const isCurrent = getRecordStage(record) === 'current';
  const retirements = isCurrent
    ? await planRetirements(loaded, targets, { ...toTarget(record, id, edit.text), id }, edit, policy)
    : [];

  const notes = [
    ...retirements
      .filter((step) => items.find(step.id) !== undefined)
      .flatMap((step) => describeUnmarked(step, targets)),
    ...listFollowUps(root, change, folder, targets, edit.text),
    ...fitted.notes,
    ...fileNotes,
  ];
  const added = {
    id,
    file,
    line: 1,
    added: true,
    entry: { title, content: items.getContent(record) },
    record: { label, path: edit.path },
    notes,
  };
  return { steps: [{ id, type: 'decision', title, edit, added }, ...retirements] };
}
