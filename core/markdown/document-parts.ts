/** Takes a document or an entry apart into its title, its ID and its body. Texts have LF line endings. */

import type { HeadingBlock, MarkdownBlock } from '../base/blocks';
import { BACKTICK_FENCE } from '../base/code-fence';
import { HubError } from '../base/errors';
import { normalizeContent } from '../entry/entry';
import { renderField } from '../text/labels';
import { findHeadingId, findIdLine, renderIdComment } from './comments';
import { removeHeadingDate } from './entry-headings';
import { splitFrontMatter } from './front-matter';
import { listHeadings } from './nest-body';
import { buildOutline, getHeadingText } from './outline';
import { escapeTitle } from './render';

export interface DocumentParts {
  /** Undefined if the title comes from the front matter. */
  readonly heading?: HeadingBlock | undefined;
  /** As it is written in a `#` heading. */
  readonly title: string;
  /** From an ID comment in the heading, or directly below it. */
  readonly id?: string | undefined;
  readonly body: string;
}

export interface EntryParts extends DocumentParts {
  readonly heading: HeadingBlock;
  /** The heading's marker and date. */
  readonly prefix: string;
  /** From the title to the end of the heading, or of the ID comment below it. */
  readonly suffix: string;
  /** The line breaks above the body. */
  readonly gap: string;
}

export const joinParagraphs = (...paragraphs: readonly string[]): string => paragraphs.filter(Boolean).join('\n\n');

function readSetting(frontMatter: string, name: string): string {
  const [, value = ''] = new RegExp(String.raw`^${name}[ \t]*[:=](.*)`, 'im').exec(frontMatter) ?? [];
  return value.trim().replace(/^(["'])(.*)\1$|^[>|][+-]?$/, '$2');
}

/**
 * An entry has no front matter, so it becomes an appendix: a code block, and a field for the status, which readers use.
 * @returns the text below the front matter, its title and the appendix
 */
export function unwrapFrontMatter(text: string): Readonly<Record<'markdown' | 'title' | 'appendix', string>> {
  const parts = splitFrontMatter(text);
  const firstLine = parts?.frontMatter.split('\n').find((line) => line.trim() !== '' && !line.startsWith('#'));
  // A text can also start with a rule.
  if (parts === undefined || !/^[\w-]+[ \t]*[:=]/.test(firstLine ?? ''))
    return { markdown: text, title: '', appendix: '' };
  const { frontMatter, isToml, body } = parts;
  const fence = (frontMatter.match(/`{3,}/g) ?? []).reduce(
    (longest, run) => (run.length < longest.length ? longest : `${run}\``),
    BACKTICK_FENCE,
  );
  const code = `${fence}${isToml ? 'toml' : 'yaml'}\n${frontMatter}\n${fence}`;
  const status = readSetting(frontMatter, 'status');
  return {
    markdown: normalizeContent(body),
    title: readSetting(frontMatter, 'title'),
    appendix: joinParagraphs(code, status && renderField('status', status)),
  };
}

/** Finds the heading's title and the ID comment that belongs to it, and where both end. */
function readHead(text: string, heading: HeadingBlock, blocks: readonly MarkdownBlock[]) {
  const { id, span = { start: heading.textEnd, end: heading.end } } = findHeadingId(text, heading, blocks) ?? {};
  const title = getHeadingText(text, heading).slice(0, span.start - heading.textStart);
  return { title: title.trimEnd(), id, end: Math.max(heading.end, span.end) };
}

/**
 * Comments above the title, such as a linter's settings, move below it.
 * @returns undefined if the text has no heading at its start, and no title in its front matter
 */
export function splitDocument(text: string): DocumentParts | undefined {
  const { markdown, title: settingTitle, appendix } = unwrapFrontMatter(text);
  const outline = buildOutline(markdown);
  const { blocks } = outline;
  const index = blocks.findIndex((block) => block.kind !== 'html' || !block.isComment || block.depth > 0);
  const heading = listHeadings(markdown, outline).find((other) => other === blocks[index]);
  if (heading === undefined || (heading.level > 1 && settingTitle !== '')) {
    const body = joinParagraphs(markdown, appendix);
    return appendix === '' ? undefined : { title: escapeTitle(settingTitle), body };
  }
  const { title, id, end } = readHead(markdown, heading, blocks);
  const comments = markdown.slice(0, heading.start).trim();
  const body = joinParagraphs(comments, normalizeContent(markdown.slice(end)), appendix);
  return { heading, title: heading.isSetext ? escapeTitle(title) : title, id, body };
}

/**
 * @param text a decision or learning as it is in its file
 * @throws HubError `invalid` if it doesn't start with a heading
 */
export function splitEntry(text: string): EntryParts {
  const { blocks, headings } = buildOutline(text);
  const [heading] = headings;
  if (heading === undefined || heading !== blocks[0]) throw new HubError('invalid', 'The entry has no heading.');
  const head = readHead(text, heading, blocks);
  const title = removeHeadingDate(head.title);
  const titleEnd = heading.textStart + head.title.length;
  const rest = text.slice(head.end);
  const body = normalizeContent(rest);
  const gap = body === '' ? '\n\n' : rest.slice(0, rest.trimEnd().length - body.length);
  const prefix = text.slice(0, titleEnd - title.length);
  const parts = { heading, prefix, title, suffix: text.slice(titleEnd, head.end), id: head.id, gap, body };
  const lowerId = head.id === undefined ? findIdLine(text, blocks) : undefined;
  if (lowerId === undefined) return parts;
  // An ID comment further down has no place in the edited text, so an edit moves it below the heading.
  const above = normalizeContent(text.slice(head.end, lowerId.span.start));
  const below = normalizeContent(text.slice(lowerId.span.end));
  const suffix = `${parts.suffix}\n\n${renderIdComment(lowerId.id)}`;
  return { ...parts, suffix, id: lowerId.id, body: joinParagraphs(above, below) };
}
