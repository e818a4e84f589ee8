/**
 * Finds `ctx-ignore <rule>: <reason>` comments. Any comment syntax works, because ctx doesn't parse the source
 * language.
 */

import { toRuleName } from './formats/model';

export interface IgnoreComment {
  /** A rule ID, or a rule name without its source. A comment that lists several rules produces one object per rule. */
  readonly rule: string;
  /** The reason, or an empty string if there is none. A comment without a reason has no effect. */
  readonly reason: string;
  readonly line: number;
  /** The zero-based range of the marker and the rule names in the line. */
  readonly start: number;
  readonly end: number;
  /** Whether the line has code as well as the comment. */
  readonly isBesideCode: boolean;
}

export const IGNORE_MARKER = /ctx-ignore/i;

/**
 * Matches `ctx-ignore no-any, platform/no-eval: reason`. It captures up to 20 rule names, and the text after the colon.
 */
const IGNORE_COMMENT =
  /^ctx-ignore[ \t]+([\p{L}\p{N}][\p{L}\p{M}\p{N}._/-]*(?:, ?[\p{L}\p{N}][\p{L}\p{M}\p{N}._/-]*){0,19})(?:[ \t]*:(.*))?/isu;
const COMMENT_END = /\*\/|-->|--\}\}|#\}|%>/;

export function findIgnoreComments(lines: readonly string[]): IgnoreComment[] {
  const comments: IgnoreComment[] = [];
  for (const [index, lineText] of lines.entries()) {
    const start = lineText.search(IGNORE_MARKER);
    if (start === -1) continue;
    const [, ruleList, textAfterNames = ''] = IGNORE_COMMENT.exec(lineText.slice(start)) ?? [];
    if (ruleList === undefined) continue;

    const [reasonText = ''] = textAfterNames.split(COMMENT_END, 1);
    const reason = reasonText.trim();
    // `REM` starts a comment in a batch file, so it isn't code.
    const textAroundComment =
      lineText.slice(0, start).replace(/\brem\b/i, '') + textAfterNames.slice(reasonText.length);
    const isBesideCode = /[\p{L}\p{N}]/u.test(textAroundComment);

    const end = lineText.indexOf(ruleList, start + IGNORE_MARKER.source.length) + ruleList.length;
    const ruleReferences = ruleList.split(',').map((id) => id.split('/').map(toRuleName).join('/'));
    for (const rule of ruleReferences) comments.push({ rule, reason, line: index + 1, start, end, isBesideCode });
  }
  return comments;
}
