/**
 * Finds the markup above a record's first section that a new record can copy from its "neighbors", the folder's latest
 * records: a logo, a navigation bar or a website's component. A piece of HTML would render wrongly, so a "block", which
 * is a run of lines between the title and the fields, is copied whole or left out.
 */

import { findDate } from '../../../model/context-files/dates';
import { classifyFieldName } from '../formats/field-names';
import { findEmbeddedStatus } from '../formats/labels';
import { findStatusImage } from '../own-status';
import type { Line, Outline, Span } from './outline';
import { findHabit, isUsual, type RecordStyle } from './style';

export interface MarkupBlock extends Span {
  /** As written, with its comments. Empty if the block is left out. */
  readonly text: string;
}

/** Matches a line that starts with a tag or an image. */
const MARKUP_LINE = /^\s*(?:<\/?[a-z][\w.-]*(?:[\s/>]|$)|\[?!\[)/i;
/** Matches a line that is complete by itself. */
const SITE_LINE = new RegExp(
  `^(?:${[
    // `<Banner />` or `<Banner></Banner>`
    String.raw`<[A-Z][a-z].*(?:\/>|><\/\w+>)`,
    // `import Banner from './banner'`
    'import .* from .*',
    // `{{< toc >}}` or `{% include toc.html %}`
    String.raw`\{[{%].*[%}]\}`,
    // `[All decisions](../README.md)`
    String.raw`\[[^[\]]+\]\((?:\.{1,2}\/)*(?:README|[Rr]eadme|index)\.\w+\)`,
  ].join('|')})$`,
);

/** Whether a line is a website's markup that the neighbors usually have above their first section. */
export const isSharedSiteLine = ({ text }: Line, { neighbors }: RecordStyle): boolean =>
  SITE_LINE.test(text.trim()) &&
  isUsual(neighbors, ({ header }) => header.some((line) => line.text.trim() === text.trim())) === true;

const isMarkup = ({ text }: Line): boolean => MARKUP_LINE.test(text) && !SITE_LINE.test(text.trim());
const getHeaderText = ({ text, header }: Outline): string => text.slice(header[0]?.start ?? 0, header.at(-1)?.end ?? 0);
const squeeze = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

function findLicenseComment(outline: Outline): string | undefined {
  const [comment = ''] = /<!--[^]*?-->/.exec(getHeaderText(outline)) ?? [];
  return /SPDX-|copyright|licen[cs]ed? /i.test(comment) ? comment.replaceAll('\r', '') : undefined;
}

/**
 * Returns the license comment that most neighbors have, whatever its year. Comments that name each author differ, so
 * none of them is chosen.
 */
export function findSharedLicense({ neighbors }: RecordStyle): string | undefined {
  const readWithoutYear = (outline: Outline): string | undefined =>
    findLicenseComment(outline)?.replaceAll(/\d{4}/g, '');
  const usual = findHabit(neighbors.map(readWithoutYear));
  const newest = neighbors.find((neighbor) => readWithoutYear(neighbor) === usual);
  return newest && findLicenseComment(newest);
}

/** Whether every element that a text opens is closed in it, and no other. */
function isBalanced(html: string): boolean {
  const tags = html.replaceAll(/<!--[^]*?-->/g, '').match(/<\/?[a-z][\w.-]*(?:\s[^<>]*)?>/gi) ?? [];
  const paired = tags.filter((tag) => !/^<(?:img|br|hr|source|link|meta|input)\b|\/>$/i.test(tag));
  return paired.filter((tag) => tag.startsWith('</')).length * 2 === paired.length;
}

/** Splits the header at its title and its fields. A label that ctx doesn't know may be only a text within HTML. */
function listRuns({ text, header, title, fields }: Outline): Line[][] {
  const runs: Line[][] = [[]];
  for (const line of header) {
    const run = runs.at(-1) ?? [];
    const field = fields.find((candidate) => candidate.line.start === line.start);
    const isInHtml = field !== undefined && !isBalanced(text.slice(run[0]?.start ?? line.start, line.start));
    const isField = field !== undefined && (!isInHtml || classifyFieldName(field.name) !== undefined);
    const isTitle = title !== undefined && line.end > title.heading.start && line.start < title.heading.end;
    if (isTitle || isField) runs.push([]);
    else run.push(line);
  }
  return runs;
}

/** Returns the lines of a run that belong to its markup. Above the title, all do. Below it, prose may surround it. */
function findBlock(run: readonly Line[], { text, title }: Outline): MarkupBlock | undefined {
  if (!run.some(isMarkup)) return undefined;
  const isBlank = ({ start, end }: Line): boolean => text.slice(start, end).trim() === '';
  const isAboveTitle = (run[0]?.start ?? 0) < (title?.heading.start ?? 0);
  const isEdge = (line: Line): boolean => (isAboveTitle ? !isBlank(line) : isMarkup(line));

  // Extend the block to whole paragraphs.
  let first = run.findIndex(isEdge);
  let last = run.findLastIndex(isEdge);
  while (
    run
      .slice(0, first)
      .slice(-1)
      .some((line) => !isBlank(line))
  )
    first--;
  while (run.slice(last + 1, last + 2).some((line) => !isBlank(line))) last++;

  const start = run[first]?.start ?? 0;
  const end = run[last]?.end ?? 0;
  return { start, end, text: text.slice(start, end) };
}

/** Whether markup states a date or a status, which isn't the new record's even if all neighbors agree on it. */
const statesFacts = (markup: string): boolean =>
  (findEmbeddedStatus(markup) ??
    findStatusImage(markup) ??
    findDate(markup.replaceAll(/<[^<>]*>|\]\([^()]*\)/g, ' '))) !== undefined;

/** Lists the blocks of markup in the model's header, each with the text that a new record gets in its place. */
export function listMarkupBlocks({ model, neighbors }: RecordStyle): MarkupBlock[] {
  const license = findLicenseComment(model) ?? '';
  const blocks: MarkupBlock[] = [];
  for (const run of listRuns(model)) {
    const block = findBlock(run, model);
    // `findSharedLicense` writes the license.
    if (block !== undefined) blocks.push({ ...block, text: block.text.replace(license, '').trim() });
  }

  const canCopy = ({ text }: MarkupBlock): boolean =>
    !statesFacts(text) &&
    isUsual(neighbors, (neighbor) => squeeze(getHeaderText(neighbor)).includes(squeeze(text))) === true;
  // An element may start in one block and end in another, such as a `<div>` around the title.
  const halves = blocks.filter(({ text }) => !isBalanced(text));
  const isCopied = (block: MarkupBlock): boolean => (halves.includes(block) ? halves : [block]).every(canCopy);
  return blocks.map((block) => (isCopied(block) ? block : { ...block, text: '' }));
}
