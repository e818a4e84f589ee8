/** Saves an edited copy of one of a project's own entries or rules. */
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { toRelativePath } from '../../machine/files/relative-path';
import { detectLineEnding } from '../../markdown/insert';
import { replaceEntry } from '../../markdown/replace-entry';
import { checkRuleExamples } from '../../rules/rule-examples';
import { parseRuleFolders } from '../../rules/formats/rule-folder';
import { updateLocalEntry } from '../project/local-entries';
import type { HubFolder } from '../state/hub-folder';
import { assertRuleUnchanged, type LocalItem, selectUnchangedEntry } from './local-item';

/** @returns the rule's warnings @throws HubError `invalid` */
function checkRuleText(file: string, text: string): string[] {
  const { rules, problems } = parseRuleFolders([
    { file, pathInFolder: path.basename(file), read: () => Buffer.from(text) },
  ]);
  const allProblems = [...problems, ...rules.flatMap(checkRuleExamples)];
  const listMessages = (severity: string): string[] =>
    allProblems
      .filter((problem) => problem.severity === severity)
      .map(({ line, message }) => `Line ${line}: ${message}`);
  const errors = listMessages('error');
  if (errors.length > 0 || rules.length === 0)
    throw new HubError('invalid', errors.join('\n') || 'The rule has no text.');
  return listMessages('warning');
}

/**
 * Validates the text, and writes it in place of the item's.
 * @param text has LF line endings
 * @returns warnings about the text
 * @throws HubError `invalid`, or `locked` if the item has changed since it was read
 */
export async function saveLocalItem(
  folder: HubFolder,
  project: string,
  item: LocalItem,
  text: string,
): Promise<readonly string[]> {
  if (item.kind === 'rule') {
    const warnings = checkRuleText(toRelativePath(folder.project.root, item.file), text);
    await assertRuleUnchanged(folder, item);
    // Projects use links to share a rule between agents.
    await writeFileAtomic(fs.realpathSync(item.file), text.replaceAll('\n', detectLineEnding(item.text)));
    return warnings;
  }
  await updateLocalEntry(folder.project, item.kind, { project }, (entries) => {
    const match = selectUnchangedEntry(entries, item);
    return { ...match, newText: replaceEntry(match.source, match.entry, match.id, text) };
  });
  return [];
}
