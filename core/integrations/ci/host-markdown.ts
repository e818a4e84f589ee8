/** Keeps untrusted text from acting on GitHub or GitLab when it appears in a comment or a description. */

import { toSingleLine } from '../../model/entry/untrusted-text';
import { measureBacktickRun } from '../../rules/base/inline-markdown';

const MAX_QUOTE_LENGTH = 200;
const MAX_LIST_ITEMS = 25;

/** Puts text in a code span on one line, where it can't be a link, HTML, a mention or a quick action. */
export function quoteForHost(text: string): string {
  const line = toSingleLine(text, MAX_QUOTE_LENGTH) || ' ';
  const delimiter = '`'.repeat(measureBacktickRun(line) + 1);
  return delimiter + (line.includes('`') ? ` ${line} ` : line) + delimiter;
}

/** The `@` of `@name`. */
const MENTION_START = /@(?=\w)/g;
/** Captures a word such as `Fixes` or `closed:`, and matches the spaces after it. */
const CLOSING_KEYWORD = /((?:clos|fix|resolv|implement)[a-z]{0,3}:?) +/gi;
/** The opening bracket of `[skip ci]`, `[ci skip]` or `[no ci]`. */
const SKIP_CI_START = /\[(?=skip[ -](?:ci|actions)\]|(?:ci|actions)[ -]skip\]|no ci\])/gi;

/**
 * Defuses text that acts even inside a code span, because some programs don't parse Markdown: bots search for their
 * `@name`, and closing keywords such as "fixes #1" are matched in descriptions and in the commit messages made from
 * them. The text looks the same afterward.
 */
export const defuseForHost = (markdown: string): string =>
  markdown
    .replaceAll(MENTION_START, '@\u200B')
    .replaceAll(CLOSING_KEYWORD, '$1\u00A0')
    .replaceAll(SKIP_CI_START, '[\u200B');

/** Formats a list that is short enough to read, and to fit in a comment. */
export function formatHostList(items: readonly string[], limit = MAX_LIST_ITEMS): string {
  const overflowItems = items.length > limit ? [`${items.length - limit} more: see the job's log`] : [];
  return [...items.slice(0, limit), ...overflowItems].map((item) => `- ${item}`).join('\n');
}
