/** Drafts an exception in `rules.yml`, for editors that can't ask for its reason. */

import { CreateFile, Range, TextDocumentEdit, TextEdit, type WorkspaceEdit } from 'vscode-languageserver';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { parseRulesConfig } from '../../../core/rules/formats/config';
import { editRulesConfig } from '../../../core/rules/formats/edit-config';
import { RULES_CONFIG_FILE } from '../../../core/rules/formats/model';
import { toFileLocation } from './positions';
import type { WatchedProject } from './watched-projects';

/** A placeholder for the reason while the edit is built, because an exception without a reason is invalid. */
const REASON_PLACEHOLDER = 'ctx-reason-placeholder';

export interface ExceptionScope {
  readonly rule: string;
  /** Empty for the whole project. */
  readonly paths: readonly string[];
}

/** Returns a glob that matches only this file: `src/[id].ts` -> `/src/\[id\].ts`. */
export const toExactGlob = (file: string): string => `/${file.replaceAll(/[*?[\]{},!]/g, '\\$&')}`;

/**
 * Builds an edit that adds an exception with an empty reason. The rule stays on until the user types one and saves.
 * @param openConfig `rules.yml`, if the editor has it open
 * @returns undefined if `rules.yml` is invalid
 */
export function prepareException(
  project: WatchedProject,
  openConfig: TextDocument | undefined,
  scope: ExceptionScope,
): { readonly edit: WorkspaceEdit; readonly line: number } | undefined {
  const uri = openConfig?.uri ?? toFileLocation(project.root, RULES_CONFIG_FILE).uri;
  const oldConfig = openConfig ?? TextDocument.create(uri, 'yaml', 0, project.configText ?? '');
  const isUnreadable =
    project.rules.problems.some(({ file }) => file === RULES_CONFIG_FILE) && oldConfig.getText() === '';
  if (isUnreadable || parseRulesConfig(oldConfig.getText()).problems.length > 0) return undefined;

  const exception = { rule: scope.rule, reason: REASON_PLACEHOLDER, paths: scope.paths };
  const newText = editRulesConfig(oldConfig.getText(), { list: 'exceptions', remove: [], add: exception });
  const index = newText.lastIndexOf(REASON_PLACEHOLDER);
  const fullRange = Range.create(oldConfig.positionAt(0), oldConfig.positionAt(oldConfig.getText().length));
  const edits = [
    TextEdit.replace(fullRange, newText.slice(0, index) + newText.slice(index + REASON_PLACEHOLDER.length)),
  ];

  const createFile = CreateFile.create(uri, { ignoreIfExists: true });
  const exists = openConfig !== undefined || project.configText !== undefined;
  return {
    edit: exists
      ? { changes: { [uri]: edits } }
      : { documentChanges: [createFile, TextDocumentEdit.create({ uri, version: null }, edits)] },
    line: newText.slice(0, index).split('\n').length,
  };
}
