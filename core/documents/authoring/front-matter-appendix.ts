/**
 * Moves a document's front matter to its end when the document becomes an entry, because an entry can't have front
 * matter. The result is the "appendix": a code block with the settings, and a `**Status**` field if they had a status.
 */

import { LEADING_COMMENTS, splitFrontMatter } from '../../model/context-files/front-matter';
import { type EntryType, normalizeContent } from '../../model/entry/entry';
import { renderField } from '../../model/fields/labels';
import type { LabeledPart } from '../records/formats/labels';
import { writeCode } from '../records/formats/markdown-writer';
import { splitSettings } from '../records/read-file';
import { splitPage } from '../records/read-front-matter';
import { isStatusName } from '../records/writing/status-style';
import { joinParagraphs } from './entry-parts';
import { isIncidentState } from './learning-status';

export interface UnwrappedText {
  /** The text without its front matter. */
  readonly markdown: string;
  readonly settings: readonly LabeledPart[];
  /** Empty if there is no front matter. */
  readonly appendix: string;
}

/** Splits off front matter. It tries the parser for ADRs, which repairs YAML, and then the one that knows JSON. */
function readSettings(text: string): ReturnType<typeof splitSettings> {
  const record = splitSettings(text);
  if (record.text !== text) return record;
  const { fields, body } = splitPage(text);
  return { settings: Array.from(fields, ([name, value]) => ({ name, text: value })), text: body };
}

/** Removes a setting that has a line to itself. A comment on that line stays. */
function removeSetting(frontMatter: string, { name, text }: LabeledPart, delimiter: string): string {
  const lines = frontMatter.split('\n');
  const index = lines.findIndex((line) => line.startsWith(name));
  const line = lines[index] ?? '';
  const [setting] = splitSettings(`${delimiter}\n${line}\n${delimiter}\n`).settings;
  if (setting?.text !== text) return frontMatter;

  const comment = /(?<=\s)#\s.*/.exec(line)?.[0];
  if (comment === undefined || text.includes(comment)) lines.splice(index, 1);
  else lines[index] = comment;
  return lines.join('\n');
}

function getLanguage(source: string): string {
  if (source.startsWith('+++')) return 'toml';
  return source.startsWith('{') ? 'json' : 'yaml';
}

/** @param source the front matter with its delimiters */
function renderAppendix(type: EntryType, source: string, settings: readonly LabeledPart[]): string {
  const code = splitFrontMatter(source)?.frontMatter ?? source;
  const language = getLanguage(source);
  const status = settings.find(({ name }) => (type === 'decision' ? isStatusName(name) : /^status$/i.test(name)));
  if (status === undefined || isIncidentState(type, status.text)) return writeCode([code], language);
  // The status moves, because an edit of a copy in the code block would have no effect.
  const otherCode = removeSetting(code, status, language === 'toml' ? '+++' : '---');
  return joinParagraphs(writeCode([otherCode], language), renderField('status', status.text.trim()));
}

/** @param text has LF line endings */
export function unwrapFrontMatter(type: EntryType, text: string): UnwrappedText {
  const [comments = ''] = LEADING_COMMENTS.exec(text) ?? [];
  const rest = text.slice(comments.length).trimStart();
  const { settings, text: body } = readSettings(rest);
  if (body === rest) return { markdown: text, settings: [], appendix: '' };

  const source = rest.slice(0, rest.length - body.length).trimEnd();
  const markdown = joinParagraphs(comments.trim(), normalizeContent(body));
  return { markdown, settings, appendix: renderAppendix(type, source, settings) };
}
