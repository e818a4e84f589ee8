/** Adds an exception to `rules.yml`, either on disk or as an edit for the user to complete. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { CreateFile, Range, TextDocumentEdit, TextEdit, type WorkspaceEdit } from 'vscode-languageserver';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { HubError } from '../../../core/base/errors';
import { parseRulesConfig } from '../../../core/rules/config';
import { editRulesConfig } from '../../../core/rules/edit-config';
import { RULES_CONFIG_FILE } from '../../../core/rules/model';
import { toFileLocation } from './positions';
import type { WatchedProject } from './watched-projects';

const TIMEOUT_MS = 60_000;
/** Stands in for the reason while the edit is built, because an exception without a reason is invalid. */
const REASON_PLACEHOLDER = 'ctx-reason-placeholder';

export interface ExceptionScope {
  readonly rule: string;
  /** Empty for the whole project. */
  readonly paths: readonly string[];
}

export const toExactGlob = (file: string): string => `/${file.replaceAll(/[*?[\]{},!]/g, '\\$&')}`;

/**
 * Runs the bundled `ctx rules off`, which also updates the files that are generated from `rules.yml`.
 * @returns the command's warnings
 */
export function runRulesOff(root: string, { rule, paths }: ExceptionScope, reason: string): Promise<string> {
  const args = ['rules', 'off', ...paths.map((glob) => `--path=${glob}`), '--', rule, reason];
  const options = { cwd: root, timeout: TIMEOUT_MS, windowsHide: true };
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [path.join(__dirname, 'ctx.js'), ...args], options, (error, _stdout, stderr) => {
      const message = stderr.replaceAll(/^ctx: /gm, '').trim();
      if (error === null) resolve(message);
      else reject(new HubError('io_failed', `Couldn't turn off ${rule}. ${message || error.message}`));
    });
  });
}

/**
 * Builds an edit that adds an exception with an empty reason. The rule stays on until the user types one and saves.
 * @param openConfig `rules.yml`, if the editor has it open
 * @returns undefined if `rules.yml` is invalid
 */
export function draftException(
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
