/** Converts the positions that rule checks report to the editor's positions. */

import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Location, Range } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { RuleIgnore, RuleViolation } from '../../../core/rules/check';

/** Returns a zero-based line's text, without its line break. */
export const getLineText = (document: TextDocument, line: number): string =>
  document.getText(Range.create(line, 0, line + 1, 0)).replace(/\r?\n$|\r$/, '');

/** Returns the range of a zero-based line without its indentation. */
export function getLineRange(document: TextDocument, line: number): Range {
  const text = getLineText(document, line);
  return Range.create(line, Math.max(0, text.search(/\S/)), line, text.length);
}

/** Returns a function that gives a finding's range. A check's columns don't count the byte order mark. */
export function createFindingLocator(document: TextDocument): (finding: RuleViolation | RuleIgnore) => Range {
  const bomLength = document.getText().startsWith('\uFEFF') ? 1 : 0;
  return ({ detail, line, column, endColumn }) => {
    if (detail !== undefined) return getLineRange(document, 0);
    const columnOffset = (line === 1 ? bomLength : 0) - 1;
    return Range.create(line - 1, column + columnOffset, line - 1, endColumn + columnOffset);
  };
}

/**
 * @param file a project-relative path
 * @param line one-based
 */
export const toFileLocation = (root: string, file: string, line = 1): Location => ({
  uri: pathToFileURL(path.join(root, file)).href,
  range: Range.create(line - 1, 0, line - 1, 0),
});
