/** Builds the edit that adds a `ctx-ignore` comment for a violation. */

import { Position, Range, TextEdit } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { opensFrontMatter } from '../../../core/model/context-files/front-matter';
import { refersToRule, type Rule } from '../../../core/rules/formats/model';
import { findIgnoreComments } from '../../../core/rules/ignore-comments';
import { type CommentSyntax, findCommentSyntax } from './comment-syntax';
import { getLineText } from './positions';

/** Matches a line that works only as the first line of its file, such as `#!/bin/sh`, `<?xml` or `# syntax=`. */
const PROLOG = /^\uFEFF?(?:#!|<\?|#\s*syntax=)/;

/** Makes a reason safe to put in a comment: it can't end the comment early, or continue it on the next line. */
function toCommentText(reason: string, [open]: CommentSyntax): string {
  // Put a space inside anything that could close a comment, such as `-->`, `#}` or `%>`.
  const line = reason.replaceAll(/\s+/g, ' ').replaceAll(/\*(?=\/)|[#-](?=\})|[%?-](?=>)/g, '$& ');
  // An XML comment can't contain `--`.
  const text = (open === '<!--' ? line.replaceAll(/-(?=-)/g, '- ') : line).trim();
  // A backslash at the end would continue the comment on the next line.
  return text.endsWith('\\') ? `${text}.` : text;
}

function formatComment(syntax: CommentSyntax, rule: Rule, reason: string): string {
  const [open, close] = syntax;
  const comment = `${open} ctx-ignore ${rule.id}: ${toCommentText(reason, syntax)}`;
  return close === undefined ? comment : `${comment} ${close}`;
}

/**
 * Finds the offset at which an ignore comment's reason ends, or its colon if it has no reason.
 * @param comment its `end` is the end of its rule names
 */
function findReasonEnd(lineText: string, comment: { readonly end: number; readonly reason: string }): number {
  const { end, reason } = comment;
  if (reason !== '') return lineText.indexOf(reason, end) + reason.length;
  const colon = /^[ \t]*: ?/.exec(lineText.slice(end))?.[0] ?? '';
  return end + colon.length;
}

/**
 * Adds the rule and the reason to an ignore comment that is alone on this line, if there is one. An ignore comment must
 * be directly above its code, so a second comment would push the first one out of range.
 */
function extendComment(document: TextDocument, line: number, rule: Rule, reason: string): TextEdit | undefined {
  const text = line < 0 ? '' : getLineText(document, line);
  const comments = findIgnoreComments([text]);
  const [firstComment] = comments;
  if (firstComment === undefined) return undefined;
  // A letter or digit before the comment is code, except for `REM`, which starts a comment in a batch file.
  const followsCode = /[\p{L}\p{N}]/u.test(text.slice(0, firstComment.start).replace('REM', ''));
  if (followsCode) return undefined;

  const addedRuleName = comments.some((comment) => refersToRule(comment.rule, rule)) ? '' : `, ${rule.id}`;
  // Replace everything from the end of the comment's rule names to the end of its reason.
  const end = findReasonEnd(text, firstComment);
  const reasons = [firstComment.reason, reason].filter((part) => part !== '').join('; ');
  return TextEdit.replace(Range.create(line, firstComment.end, line, end), `${addedRuleName}: ${reasons}`);
}

/**
 * Builds the edit that inserts an ignore comment above a line. A comment for the whole file goes at the top, or at the
 * end if the file has front matter.
 * @param line the zero-based line of the match, or undefined for a `require` pattern, which applies to the whole file
 * @param reason empty if the user will type it in the file. The comment has no effect until then.
 * @returns undefined if a comment can't go there
 */
export function createIgnoreEdit(
  document: TextDocument,
  rule: Rule,
  line: number | undefined,
  reason: string,
): TextEdit | undefined {
  // Choose the line that the comment goes above. Nothing can go above a prolog.
  const firstLine = getLineText(document, 0);
  const hasFrontMatter = opensFrontMatter(firstLine);
  const topLine = PROLOG.test(firstLine) ? 1 : 0;
  const targetLine = line ?? (hasFrontMatter ? document.lineCount : topLine);
  const syntax = findCommentSyntax(document, targetLine);
  if (syntax === undefined || (line === 0 && PROLOG.test(firstLine))) return undefined;

  const comment = formatComment(syntax, rule, reason);
  const newline = /\r?\n/.exec(document.getText())?.[0] ?? '\n';
  if (targetLine >= document.lineCount) {
    const text = document.getText();
    return TextEdit.insert(document.positionAt(text.length), (text.endsWith('\n') ? '' : newline) + comment + newline);
  }

  // If the line above ends with a backslash, a comment line would cut that statement in two, except in a Dockerfile. So
  // put the comment at the end of the line, unless the statement continues or the line already has an ignore comment.
  const text = getLineText(document, targetLine);
  const isDockerfile = /dockerfile|containerfile/i.test(document.languageId + (document.uri.split('/').at(-1) ?? ''));
  const isContinuedLine = targetLine > 0 && getLineText(document, targetLine - 1).endsWith('\\');
  if (isContinuedLine && !isDockerfile) {
    const hasNoRoom = text.endsWith('\\') || findIgnoreComments([text]).length > 0;
    return hasNoRoom ? undefined : TextEdit.insert(Position.create(targetLine, text.length), ` ${comment}`);
  }

  // Otherwise, extend the ignore comment above the line, or insert a new one. A byte order mark has to stay first.
  const extendingEdit =
    line === undefined ? undefined : extendComment(document, line - 1, rule, toCommentText(reason, syntax));
  const indent = /^[ \t]*/.exec(text)?.[0] ?? '';
  const start = Position.create(targetLine, text.startsWith('\uFEFF') ? 1 : 0);
  return extendingEdit ?? TextEdit.insert(start, indent + comment + newline);
}
