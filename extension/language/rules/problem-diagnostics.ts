/** Turns the problems in a rule file or `rules.yml` into diagnostics. */

import { type Diagnostic, Range } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import type { RuleProblem } from '../../../core/rules/formats/model';
import { DIAGNOSTIC_SOURCE } from './editor-protocol';
import { getLineRange, getLineText } from './positions';
import { DIAGNOSTIC_SEVERITIES } from './violation-diagnostics';

/** The length to which messages shorten a pattern, glob or example. */
const QUOTED_LENGTH = 60;
const MAX_SETTING_LINES = 250;
const MAX_SETTING_LINE_LENGTH = 2000;

/** Splits a line of YAML into single-quoted strings, double-quoted strings, and the text between them. */
const YAML_TOKEN = /'(?:[^']|'')*'?|"(?:[^"\\]|\\.?)*"?|[^'"]+/gy;
/** Matches a line that ends a setting's value: the next top-level key, such as `globs:`, or `---`. */
const SETTING_END = /^(?:---|\w+:)/;

/** Lists the YAML values in a line, each as it is written and as it is read. */
function listValues(line: string): { readonly written: string; readonly value: string }[] {
  const unquote = (written: string): string =>
    written.startsWith("'")
      ? written.slice(1, -1).replaceAll("''", "'")
      : written.slice(1, -1).replaceAll('\\\\', '\\');
  const tokens = line.match(YAML_TOKEN) ?? [];
  const quotedTokens = tokens.filter((token) => /^['"]/.test(token));
  const unquotedText = line.replace(/^\s*(?:- |\w+:)/, '').trim();
  return [
    ...quotedTokens.map((written) => ({ written, value: unquote(written) })),
    ...[unquotedText, ...unquotedText.split(/[,[\]]/)].map((text) => ({ written: text.trim(), value: text })),
  ].filter(({ written }) => written !== '');
}

/**
 * Finds the range to underline for a problem. That is the value that the message quotes, if one of the setting's lines
 * has it, or else the setting's first line.
 */
function locateProblem(document: TextDocument, { line: lineNumber, message, exampleList }: RuleProblem): Range {
  const firstLine = Math.min(lineNumber, document.lineCount) - 1;
  // For a problem with an example, search only from its `pass:` or `fail:` key on, because both lists can have the same
  // text.
  let isInList = exampleList === undefined;
  for (let line = firstLine; line < Math.min(document.lineCount, firstLine + MAX_SETTING_LINES); line++) {
    const text = getLineText(document, line).slice(0, MAX_SETTING_LINE_LENGTH);
    if (line > firstLine && SETTING_END.test(text)) break;
    const keyIndex = exampleList === undefined ? -1 : text.toLowerCase().indexOf(`${exampleList}:`);
    isInList ||= keyIndex !== -1;
    const start = Math.max(0, keyIndex);
    const quotedValue = listValues(text.slice(start)).find(({ value }) =>
      message.includes(`"${toSingleLine(value, QUOTED_LENGTH)}"`),
    );
    if (!isInList || quotedValue === undefined) continue;
    const character = text.lastIndexOf(quotedValue.written);
    return Range.create(line, character, line, character + quotedValue.written.length);
  }
  return getLineRange(document, firstLine);
}

export const getProblemDiagnostics = (document: TextDocument, problems: readonly RuleProblem[]): Diagnostic[] =>
  problems.map((problem) => ({
    range: locateProblem(document, problem),
    severity: DIAGNOSTIC_SEVERITIES[problem.severity],
    source: DIAGNOSTIC_SOURCE,
    message: problem.message,
  }));
