/**
 * Makes a step's edit to the project's files, unless the item's text has changed since the step was planned.
 *
 * `Checkout.apply` calls this for each step, before anything is sent.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import { getLineNumberAt } from '../../base/blocks';
import { HubError, onHubError } from '../../base/errors';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { rethrowFileError } from '../../machine/files/file-errors';
import { toRelativePath } from '../../machine/files/relative-path';
import { detectLineEnding } from '../../model/context-files/insert';
import { removeEntry } from '../../model/context-files/remove-entry';
import { replaceEntry } from '../../model/context-files/replace-entry';
import { updateEntry } from '../../model/context-files/update-entry';
import { getRuleKey, isRuleEntryId } from '../../model/entry/rule-id';
import { addEntry } from '../project/context-file';
import { type EntryInFile, getLocalId, updateLocalEntry } from '../project/local-entries';
import type { ItemLocation } from '../share-states/project-item';
import type { FileEdit, Step, StepResult } from './change';
import type { RuleChange } from './change-rules';
import type { LoadedProject } from './loaded-project';

export const createChangedError = (subject: string): HubError =>
  new HubError('locked', `${subject} was changed in the meantime, so ctx left it as it is. Try again.`);

/** Finds the step's entry, and throws unless it still has the text that it had when the step was planned. */
function selectUnchanged(entries: readonly EntryInFile[], { id, location }: Step): EntryInFile {
  const match = entries.find(
    ({ id: entryId, entry: { span }, source }) =>
      entryId === id && source.text.slice(span.start, span.end) === location?.text,
  );
  if (match === undefined) throw createChangedError(location?.file ?? `Entry ${id}`);
  return match;
}

/**
 * Checks that an ID belongs to only one entry, in a file without a merge conflict.
 * @throws HubError `bad_data` if it is unclear which text the user means
 */
export async function assertUnambiguous(loaded: LoadedProject, id: string): Promise<void> {
  const matches = (await loaded.readEntries()).filter((entry) => entry.id === id);
  const { file } = matches.find(({ source }) => source.document.conflicts.length > 0) ?? {};
  if (file !== undefined) throw new HubError('bad_data', `${file} has a merge conflict. Resolve it first.`);
  if (matches.length < 2) return;
  const places = matches.map(({ location }) => `${location.file}:${location.line}`);
  throw new HubError('bad_data', `${places.join(' and ')} have the same ID. Remove the copy in your editor first.`);
}

async function editRule(
  { paths, options }: LoadedProject,
  { file, text }: ItemLocation,
  edit: FileEdit,
): Promise<void> {
  const { checkRuleText } = await import('./rule-files');
  const { locateRule } = await import('../share-states/rule-versions');
  const relativePath = toRelativePath(paths.root, file);
  const warnings = edit.kind === 'replace' ? checkRuleText(relativePath, edit.text) : [];
  if (!fs.existsSync(file) || locateRule(paths.root, relativePath).text !== text) throw createChangedError(file);
  if (edit.kind !== 'replace') return fsp.unlink(file).catch(rethrowFileError('delete', file));
  // Write to the link's target, because projects use symbolic links to share a rule between agents.
  await writeFileAtomic(fs.realpathSync(file), edit.text.replaceAll('\n', detectLineEnding(text)));
  for (const warning of warnings) options.onNotice?.(warning);
}

/**
 * Writes a step's edit to the entry's or rule's file.
 * @throws HubError `invalid` if the new text is invalid, or `locked` if the item has changed
 */
export async function editFiles(loaded: LoadedProject, step: Step): Promise<StepResult> {
  const { paths, options } = loaded;
  const { edit, location } = step;
  const writeOptions = options.signal === undefined ? {} : { signal: options.signal };

  if (edit?.kind === 'add') {
    const added = await addEntry(paths, edit.input, writeOptions);
    return { ...step, title: added.entry.title, added: { ...added, notes: edit.notes }, isChanged: added.added };
  }
  // `writeRecords` has written all of the plan's records together.
  if (edit?.kind === 'record') return { ...step, isChanged: edit.text !== edit.previousText };
  if (edit === undefined || location === undefined) return { ...step, isChanged: false };

  if (isRuleEntryId(step.id)) {
    await editRule(loaded, location, edit);
    const { changeRules } = await import('./change-rules');
    const change: RuleChange =
      edit.kind === 'delete' ? { kind: 'forget', rule: getRuleKey(step.id) } : { kind: 'index' };
    const ruleUpdate = await changeRules(loaded, change).catch(
      onHubError(({ message }) => ({ files: [], warnings: [message] })),
    );
    return { ...step, isChanged: true, ruleUpdate };
  }

  return editEntry(loaded, step, edit, location);
}

/** Deletes, replaces or updates an entry in its file. */
async function editEntry(
  { paths, project, options }: LoadedProject,
  step: Step,
  edit: Exclude<FileEdit, { kind: 'add' | 'record' }>,
  location: ItemLocation,
): Promise<StepResult> {
  const writeOptions = options.signal === undefined ? {} : { signal: options.signal };
  // An update can move the entry within its file, and can change an ID that is derived from the heading.
  let saved = { id: step.id, location };
  const { changed } = await updateLocalEntry(paths, step.type, { project, ...writeOptions }, (entries) => {
    const match = selectUnchanged(entries, step);
    if (edit.kind === 'delete') return { ...match, newText: removeEntry(match.source, match.entry) };
    if (edit.kind === 'replace')
      return { ...match, newText: replaceEntry(match.source, match.entry, match.id, edit.text) };

    const { entry, source } = updateEntry(match, edit);
    const { start, end } = entry.span;
    const place = {
      file: match.source.file,
      line: getLineNumberAt(source.text, start),
      text: source.text.slice(start, end),
    };
    saved = { id: getLocalId(entry, project), location: place };
    return { ...match, newText: source.text };
  });
  return { ...step, ...saved, isChanged: changed };
}
