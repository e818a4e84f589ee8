/** Adds selected code to a new entry, along with its language, path and lines. This module has no side effects. */

import { findConflicts } from '../../core/model/context-files/conflict-markers';
import { toLf } from '../../core/model/context-files/fields';
import { addMetadataFields } from '../../core/model/context-files/metadata-fields';
import type { EntryInput } from '../../core/model/context-files/model';
import { hasHeadingEntries } from '../../core/model/context-files/parse';
import { wrapInFence } from '../../core/model/entry/untrusted-text';
import { renderLabel } from '../../core/model/fields/labels';

interface SelectedText {
  readonly text: string;
  /** The 1-based line on which the text starts. */
  readonly line: number;
}

export interface CodeSelection {
  /** The editor's language ID, such as `typescriptreact`. */
  readonly language: string;
  /** The path relative to the project, with `/` separators. Absent if the text isn't from a file in the project. */
  readonly file: string | undefined;
  /** One part for each cursor, in document order. */
  readonly parts: readonly SelectedText[];
}

/** Language IDs that Markdown renderers know by another name. */
const FENCE_LANGUAGES: Readonly<Record<string, string>> = {
  dockercompose: 'yaml',
  javascriptreact: 'jsx',
  plaintext: 'text',
  shellscript: 'sh',
  typescriptreact: 'tsx',
};

/** Matches a language ID that can follow a code fence as it is, such as `python` or `c++`. */
const PLAIN_LANGUAGE_ID = /^[\w+#-]+$/;

const toFenceLanguage = (id: string): string => FENCE_LANGUAGES[id] ?? (PLAIN_LANGUAGE_ID.test(id) ? id : 'text');

/** Removes the indentation that all lines have in common. */
function dedent(lines: readonly string[]): readonly string[] {
  const nonBlankLines = lines.filter((line) => line.trim() !== '');
  const indents = nonBlankLines.map((line) => /^[ \t]*/.exec(line)?.[0] ?? '');
  let commonIndent = indents[0] ?? '';
  for (const indent of indents) {
    while (!indent.startsWith(commonIndent)) commonIndent = commonIndent.slice(0, -1);
  }
  return lines.map((line) => (line.trim() === '' ? '' : line.slice(commonIndent.length)));
}

/** Leaves out the blank lines around the text. */
function trimPart({ text, line }: SelectedText): { readonly lines: readonly string[]; readonly rangeLabel: string } {
  const allLines = toLf(text).trimEnd().split('\n');
  const blankLineCount = allLines.findIndex((content) => content.trim() !== '');
  const firstLine = line + blankLineCount;
  const lastLine = line + allLines.length - 1;
  const rangeLabel = firstLine === lastLine ? `line ${firstLine}` : `lines ${firstLine}–${lastLine}`;
  return { lines: allLines.slice(blankLineCount), rangeLabel };
}

/** Names the selection for a prompt, such as `src/retry.ts, lines 6–9`. */
export function describeCodeSelection({ file, parts }: CodeSelection): string {
  const [first, second] = parts;
  const place = first !== undefined && second === undefined ? trimPart(first).rangeLabel : `${parts.length} selections`;
  return file === undefined ? place : `${file}, ${place}`;
}

function renderPart(part: SelectedText, fileSpan: string | undefined, language: string): string {
  const { lines, rangeLabel } = trimPart(part);
  const fencedCode = wrapInFence(dedent(lines).join('\n'), toFenceLanguage(language));
  // The code may contain conflict markers, such as `<<<<<<<`. At the start of a line, they would make the whole
  // `.context` file look unmerged and block sharing from it. So indent such a block by two spaces, which Markdown
  // ignores.
  const block = findConflicts(fencedCode).length === 0 ? fencedCode : fencedCode.replaceAll(/^(?=.)/gm, '  ');
  const place = fileSpan === undefined ? rangeLabel : `${fileSpan}, ${rangeLabel}`;
  return `${place}\n\n${block}`;
}

/** Adds `**About**` and `**Code**`. The code gets a field of its own so that it isn't taken for the answer to a prompt. */
export function addCodeSelection(input: EntryInput, { language, file, parts }: CodeSelection): EntryInput {
  // A code span keeps a name such as `__init__.py` from being formatted.
  const fileSpan = file === undefined ? undefined : `\`${file.replaceAll(/[`\p{Cc}]/gu, '?')}\``;
  const code = parts.map((part) => renderPart(part, fileSpan, language)).join('\n\n');
  const linkedInput = addMetadataFields(input, { about: fileSpan ?? '' });
  if (hasHeadingEntries(input.type)) return { ...linkedInput, fields: { ...linkedInput.fields, code } };

  const codeField = `${renderLabel('code')} ${code}`;
  const body = linkedInput.body === undefined ? codeField : `${linkedInput.body}\n\n${codeField}`;
  return { ...linkedInput, body };
}
