/**
 * Reads the signs in a page's text that affect whether it is a guide, such as a draft's title or a generator's
 * signature. `findGuides` passes these "marks" to `classifyPage`. They have nothing to do with the marks in a hub's
 * log.
 *
 * This parses no Markdown, because it runs for every page of a project.
 */

import { blankFencedCode } from '../../base/code-fence';
import { decodeLeniently } from '../../base/decode';
import { looksEnglish } from '../../base/looks-english';
import { getParent } from '../../base/parent-folder';
import { toLf } from '../../model/context-files/fields';
import { splitPageByLines } from '../../stored-forms/front-matter-lines';
import { getName } from '../records/paths';
import { hasMark, listPossibleFields } from '../records/private-pages';
import { splitPage } from '../records/read-front-matter';
import { hasDraftName, isDraftTitle } from './draft-marks';

type FolderReason = 'generated' | 'data';

export interface PageMarks {
  /** Whether its front matter keeps it off its site, or its title or name calls it a draft. Only a mirror asks. */
  readonly isUnpublished: () => boolean;
  readonly isIncidentReport: boolean;
  readonly isEnglish: boolean;
  /**
   * Set if the page is generated or is mostly data, and most pages in its folder are too. A few such pages, such as a
   * command reference, are useful.
   */
  readonly folderReason: FolderReason | undefined;
}

const LANGUAGE_SAMPLE_LENGTH = 2 * 1024;
const MIN_FOLDER_PAGES = 10;
const MIN_DATA_FIELDS = 6;
/** A generator signs a page at its top or its bottom. */
const SIGNATURE_LENGTH = 300;
const SIGNATURE = /\b(?:auto[- ]?generated|automatically generated|generated (?:by|from|with|using)|do not edit)\b/i;

const INCIDENT_TITLE = /\b(?:incident|post-? ?mortem|outage)\b/i;
const INCIDENT_SECTIONS = [/timeline/i, /root cause|what went wrong|contributing factors|impact|detection/i];

/** Matches `# Title`, AsciiDoc's `= Title`, and an underlined title. */
const HEADINGS = /^[#=]+ .*|^.+(?=\n[-=~^]{3,}$)/gm;
/** How far into a page its title is looked for. Badges and a logo may come first. */
const MAX_TITLE_OFFSET = 8 * 1024;
const MAX_TITLE_LENGTH = 300;

function isDraft(page: string, statedTitle: string | undefined, body: string): boolean {
  const opening = body.slice(0, MAX_TITLE_OFFSET);
  const [heading = ''] = /draft/i.test(opening) ? (blankFencedCode(opening).match(HEADINGS) ?? []) : [];
  // Below a stated title, a lower heading names only a section.
  const isSection = statedTitle !== undefined && /^(?:##|==)/.test(heading);
  const titles = [statedTitle ?? '', isSection ? '' : heading.replace(/^[#=]+ /, '')];
  return hasDraftName(page) || titles.some((title) => isDraftTitle(title.slice(0, MAX_TITLE_LENGTH).trim()));
}

function isIncidentReport(title: string | undefined, body: string): boolean {
  const headings = body.match(HEADINGS) ?? [];
  if (INCIDENT_TITLE.test(title ?? headings[0] ?? '')) return true;
  return INCIDENT_SECTIONS.every((section) => headings.some((heading) => section.test(heading)));
}

/** Whether any way of parsing the page shows that it is private or a draft. */
function isUnpublished(page: string, text: string): boolean {
  const possibleFields = listPossibleFields(page, text);
  if (hasMark(possibleFields, 'private') || hasMark(possibleFields, 'draft')) return true;
  if (possibleFields.some(([name, value]) => /^status$/i.test(name) && /^draft$/i.test(value))) return true;
  return [splitPageByLines(text), splitPage(text)].some(({ fields, body }) => isDraft(page, fields.get('title'), body));
}

function readMarks(page: string, bytes: Uint8Array): PageMarks {
  const text = toLf(decodeLeniently(bytes));
  // This uses the simple parser on purpose. A better one could publish a page that has been left out so far.
  const { fields, body } = splitPageByLines(text);
  const edges = [text.slice(0, SIGNATURE_LENGTH), body.slice(0, SIGNATURE_LENGTH), body.slice(-SIGNATURE_LENGTH)];
  const isGenerated = edges.some((edge) => SIGNATURE.test(edge));
  const isData = fields.size >= MIN_DATA_FIELDS && 2 * body.length < text.length;
  let folderReason: 'generated' | 'data' | undefined;
  if (isGenerated) folderReason = 'generated';
  else if (isData) folderReason = 'data';
  return {
    isUnpublished: () => isUnpublished(page, text),
    isIncidentReport: isIncidentReport(fields.get('title'), body),
    isEnglish: looksEnglish(blankFencedCode(body.slice(0, LANGUAGE_SAMPLE_LENGTH))),
    folderReason: /^readme\./i.test(getName(page)) ? undefined : folderReason,
  };
}

/** @param files the pages that can be read, each with its bytes */
export function readPageMarks(files: Iterable<readonly [string, Uint8Array]>): ReadonlyMap<string, PageMarks> {
  const pages = Array.from(files, ([page, bytes]) => [page, readMarks(page, bytes)] as const);
  const marksByPage = new Map(pages);
  // A page keeps its `folderReason` only if enough of its siblings have one too.
  for (const siblings of Map.groupBy(pages, ([page]) => getParent(page)).values()) {
    const withReason = siblings.filter(([, { folderReason }]) => folderReason !== undefined);
    if (withReason.length >= MIN_FOLDER_PAGES && 2 * withReason.length > siblings.length) continue;
    for (const [page, marks] of withReason) marksByPage.set(page, { ...marks, folderReason: undefined });
  }
  return marksByPage;
}
