/**
 * Finds the parts of a decision record that are about the record itself, such as its status or a notice at its top.
 * There, a word such as "deprecated" describes the record. Further down, it may describe a library or an option.
 */

import { blankFencedCode } from '../../base/code-fence';
import { startsOption } from './option-statuses';

const MAX_PART_LENGTH = 3_000;
/** Matches `## Status` or `## Current state: Accepted`. */
const STATUS_HEADING =
  /^#{1,6} [^a-z\n]{0,9}(?:(?:current|decision) )?(?:status|state|statut|estado|stato)[^\w\n]{0,4}(?::.*)?$/im;
/** Matches a heading that is about the record itself, such as `## Note`, `## Authors` or `## Superseded by ADR 7`. */
const PREFACE_HEADING =
  /^#{1,6} \W{0,9}(?:(?:notes?|notice|warning|update|important|metadata|date|authors?|deciders|rejected|deprecated|obsolete)(?:[^a-z]*$|[:,]| [(–—-]| (?:by|in|on|as|because|due|since|\w+ \d{4})\b)|super[sc]e|withdrawn|deprecation not|this \w+ (?:is|was|has)\b)/i;

/** Returns as much of a text as is searched for notices. */
export const getRecordStart = (text: string): string => text.slice(0, MAX_PART_LENGTH);

/** Returns the start of a text, up to the first heading that is neither a status nor a notice. */
function takeLeadingSections(text: string): string {
  const start = getRecordStart(text);
  for (const { 0: line, 1: underlined, index } of start.matchAll(/^#{1,6} .*|^(\w[^:\n]{0,80})\n[-=]{3,}$/gm)) {
    const heading = underlined === undefined ? line : `# ${underlined}`;
    if (!STATUS_HEADING.test(heading) && !PREFACE_HEADING.test(heading)) return blankFencedCode(start.slice(0, index));
  }
  return blankFencedCode(start);
}

const getFirstLevel = (text: string): number => /^#{1,6}(?= )/m.exec(text)?.[0].length ?? 0;

/** Returns the text above the first ordinary section, and the status section wherever it is. */
export function getRecordHead(document: string): string {
  const head = takeLeadingSections(document);
  // This runs for every row of a list, so the rest is parsed only if it may have the status.
  if (STATUS_HEADING.test(head) || !STATUS_HEADING.test(document)) return head;

  const prose = blankFencedCode(document);
  const statusStart = prose.search(STATUS_HEADING);
  if (statusStart === -1) return head;
  const status = takeLeadingSections(prose.slice(statusStart));

  // A status in a subsection belongs to one of the options, and not to the record.
  const isSubsection = getFirstLevel(status) > Math.max(2, getFirstLevel(prose));
  return isSubsection ? head : `${head}\n\n${status}`;
}

const NAVIGATION_HEADING = /^#+ \W*(?:(?:table of )?contents|toc|change ?log)\W*$/i;

/** Lists the first paragraph of each section near the start of a record, up to the options that it compares. */
export function listOpeningParagraphs(document: string): string[] {
  const sections = blankFencedCode(getRecordStart(document))
    .replaceAll(/^(\w[^:\n]{0,80})\n[-=]{3,}$/gm, '## $1')
    .split(/^(?=#{1,6} )/m);
  const paragraphs: string[] = [];
  for (const section of sections) {
    const [, heading = '', text = ''] = /^(#{1,6} .*)([^]*)/.exec(section) ?? [];
    if (startsOption(heading)) break;
    if (text.trim() === '' || STATUS_HEADING.test(heading) || NAVIGATION_HEADING.test(heading)) continue;
    const [firstParagraph = ''] = text.trim().split('\n\n', 1);
    paragraphs.push(firstParagraph);
  }
  return paragraphs;
}

/** Returns the text below a heading such as "Summary" near the start of a record, or an empty string. */
export const getRecordSummary = (document: string): string =>
  blankFencedCode(getRecordStart(document))
    .split(/^#{1,6} \W{0,9}(?:summary|abstract|tl;?dr)\W{0,9}$/im, 2)[1]
    ?.split(/^#{1,6} /m, 1)[0] ?? '';
