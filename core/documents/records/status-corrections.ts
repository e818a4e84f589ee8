/**
 * Corrects the text of a record's status before `readStatus` reads it. `clarifyStatus` removes misleading words, and
 * `findHeadNotice` finds a notice outside the status, such as "This ADR is superseded by ADR 12."
 *
 * These steps are separate because version 0.8.0 lacked them, and `read-file.ts` also needs the status as that version
 * read it (see `DecisionRecord.formerReadings`).
 */

import { getRecordHead, isStatusMenu } from '../../model/fields/record-head';

/** Matches "Extended by ADR 92, which adds notes. Superseded by ADR 93", whose second sentence is about ADR 92. */
const REPLACED_EXTENSION =
  /^(\W{0,4}(?:extended|amended|refined|clarified) by [^]{1,300}?,\s(?:which|that)\s[^]{1,400}?\.)\s(?:super[sc]eded|replaced)\sby\s[^]*/i;
const RETIRED = 'super[sc]eded|deprecated|obsolete|withdrawn|rejected';
const MONTH = String.raw`(?:jan|feb|ma[ry]|apr|ju[nl]|aug|sep|oct|nov|dec)[a-z]{0,6}\.? \d+`;
/** Matches the first word of "Rejected April 2022". Without a comma after it, it would be taken for an adjective. */
const WORD_BEFORE_MONTH = new RegExp(String.raw`^(\W{0,9}(?:${RETIRED}|proposed|draft)[*_]{0,2})(?= ${MONTH})`, 'gim');
/** Matches a heading such as "## Deprecated because we moved to Kafka". */
const HEADING_WITH_REASON = new RegExp(
  String.raw`^#{1,6} \W{0,9}(${RETIRED})[ ,:(–—-]{1,3}(?:because|since|due to|as the|${MONTH})\b`,
  'im',
);
/** Matches "This ADR is superseded by ADR 12." It must end there, because further words might limit the claim. */
const SENTENCE_WITH_SUCCESSOR =
  /^[>*_ ]{0,9}this (?:adr|rfc|decision|record|choice|design|proposal) (?:is|was|has been) (?:now )?(?:super[sc]eded|replaced) by(?: (?:the )?(?:decision|record))?:? (\[[^[\]\n]{1,200}\]\([^()\s]{1,300}\)|(?:adr|rfc)[- ]?\d+)(?:[*_]{0,2}\.[*_ ]{0,4}$|[*_ ]{0,4}$(?!\n[> ]*[a-z(]))/im;
const REINSTATEMENT = /\b(?:reinstated|restored|revived|re-?accepted|(?:accepted|in force) again)\b/i;

/** Adds the comma in "Rejected, April 2022", and drops lists of choices and sentences that are about an extension. */
export const clarifyStatus = (statusText: string): string =>
  statusText
    .replaceAll(WORD_BEFORE_MONTH, '$1,')
    .split('\n')
    .filter((line) => !isStatusMenu(line))
    .join('\n')
    .split('\n\n')
    .map((paragraph) => paragraph.replace(REPLACED_EXTENSION, '$1'))
    .join('\n\n');

/** Returns a notice at the top of a record, in the words of a status. */
export function findHeadNotice(document: string): string | undefined {
  const head = getRecordHead(document);
  if (REINSTATEMENT.test(head)) return undefined;
  const [, successor] = SENTENCE_WITH_SUCCESSOR.exec(head) ?? [];
  const [, word] = HEADING_WITH_REASON.exec(head) ?? [];
  return successor === undefined ? word : `Superseded by ${successor}`;
}
