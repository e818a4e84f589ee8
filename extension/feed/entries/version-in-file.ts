/** Shows how a file would look with another version of one of its entries. This module has no side effects. */

import { renderIdComment } from '../../../core/model/context-files/comments';
import { splitContent } from '../../../core/model/context-files/entry-input';
import { applySplice, detectLineEnding } from '../../../core/model/context-files/insert';
import { getBodyIndent } from '../../../core/model/context-files/metadata-fields';
import type { ContextEntry } from '../../../core/model/context-files/model';
import { hasHeadingEntries } from '../../../core/model/context-files/parse';
import { parseRecordContent } from '../../../core/model/fields/record-content';

/** Keeps what isn't shared, such as the date, the ID and the tags, so that only the texts differ. */
export function putVersionInFile(fileText: string, entry: ContextEntry, content: string): string {
  const { type, id, span, titleSpan } = entry;
  const { title, body } = splitContent(content);

  // In a list item, this span also has the tags and the ID.
  const oldTitleText = fileText.slice(titleSpan.start, titleSpan.end);
  const titleText =
    oldTitleText.includes(entry.title) || title === entry.title
      ? oldTitleText.replace(entry.title, () => title)
      : title;
  const [restOfLine = ''] = fileText.slice(titleSpan.end, span.end).split(/[\r\n]/, 1);

  const paragraphs = [fileText.slice(span.start, titleSpan.start) + titleText + restOfLine];
  if (hasHeadingEntries(type) && id !== undefined) paragraphs.push(renderIdComment(id));
  if (body !== undefined) paragraphs.push(body.replaceAll(/^(?=.)/gm, getBodyIndent(type, fileText, entry)));
  return applySplice(fileText, { span, text: paragraphs.join('\n\n').replaceAll('\n', detectLineEnding(fileText)) });
}

/**
 * Lays a shared record out like its file, so that a diff shows what its author changed.
 * @returns undefined for any other entry
 */
export function toRecordFile(content: string, fileText = ''): string | undefined {
  const { title = '', document } = parseRecordContent(content) ?? {};
  if (document === undefined) return undefined;
  const [frontMatter = ''] = /^---\n[^]*?\n---\n+/.exec(document) ?? [];
  const heading = fileText.split(/\r?\n/).find((line) => line.startsWith('#') && line.endsWith(title)) ?? `# ${title}`;
  return `${frontMatter}${heading}\n\n${document.slice(frontMatter.length).trim()}\n`;
}
