/**
 * Finds where an ADR replaces only a part of another, as in "Supersedes ADR 94, but only for uploads", and inserts "(in
 * part)". The code that reads statuses and claims then has only that one form to recognize. A claim is a phrase that
 * says which record replaces which, such as "Supersedes ADR 94" or "Replaced by ADR 96".
 */

import { lazy } from '../../base/lazy';
import { IN_PART, REPLACED } from './partial-replacement';

const MAX_SCANNED_LENGTH = 600;
const LINK = String.raw`\[[^[\]]{1,300}\]\([^()\s]{0,300}\)`;
const NUMBER = String.raw`(?:[a-z]{2,8}[-_ ]){0,2}#?\d{1,5}(?![\w-]|\.\d)(?:\]\([^()\s]{0,300}\))?`;
const REFERENCE = String.raw`((?:(?:adr|rfc)[- ]?)?${LINK}|[\w./-]{1,200}\.md\b|${NUMBER})(?:[*_]{0,2}\s{1,9}\(([^()]{1,200})\))?`;
const RECORD_NOUN = '(?:decision record|decision|record|proposal|adr|rfc)s?';
const COLON = String.raw`[*_]{0,2}:[*_]{0,2}\s{1,9}(?:[-*+] )?`;
const RECORDED_IN = ' (?:(?:made|taken|recorded|described|documented) )?in ';
const BEFORE_LABEL = String.raw` (?=[[(]?(?:adr|rfc)[- #]?\d)`;
/** Matches the words before a claim's first reference, such as "the earlier decision: " or "the decision made in ". */
export const LEAD_IN = `(?:(?:the|our) )?(?:(?:earlier|previous|prior|original|following|new|newer|old) )?(?:${RECORD_NOUN}(?:${COLON}|${RECORDED_IN}|${BEFORE_LABEL}))?`;
const PART_NAME = String.raw`(?:§|(?:option|alternative|section|part|point|clause|item|step|phase|rule|decision|requirement)s? #?(?:\d{1,2}|[a-z]\d{0,2})\b)`;
const PREPOSITION = '(?:for|in|on|where|when|as|with|regarding|concerning|insofar)';

/** Matches words after a replaced record that limit it, as in "ADR 94 §2", "ADR 94's retry rule" and "ADR 94 for uploads". */
export const LIMITING_WORDS =
  /^[*_]*(?:['’]s\b|[ ,(]{1,3}(?:§|(?:sections?|parts?|points?|clauses?|only|except|regarding|concerning|where|insofar|as far as|with (?:respect|regard)|in (?:respect|so far)|for(?! (?:the (?:following )?)?reasons?| good)|on (?:the|how|what))\b))/i;

/**
 * The patterns, each with an example:
 * - `claim`: "Supersedes ADR 94 and ADR 95", or "Replaced by ADR 96"
 * - `limitBefore`: "partially", before a claim
 * - `limit`: ", but only for uploads", after a claim
 * - `partName`: ", section 2", after a claim
 * - `partInLink`: "[ADR 94, section 2](…)"
 */
const getPatterns = lazy(() => ({
  claim: new RegExp(
    String.raw`\b(?:(super[sc]ee?des|replaces|obsoletes)|${REPLACED}[-_ ]?(?:by|durch|par|por|door))([*_:|\s]{1,12}(?:[-+] )?${LEAD_IN})(?=\S)((?:${REFERENCE}(?:,? and |, )?){1,20})(?<!, | and )`,
    'gi',
  ),
  reference: new RegExp(REFERENCE, 'gi'),
  limitBefore: new RegExp(String.raw`${IN_PART}[*_]{0,2}\s+[>*_\s]{0,9}$`, 'i'),
  limit: new RegExp(
    String.raw`^[ ,;:(–—-]*(?:but )?(?:${IN_PART}\b(?! because| due)|except\b|only (?:${PREPOSITION}|its|${IN_PART})\b|(?:${PREPOSITION}|the|its|${PART_NAME}) [^,;:.()]{0,80} only(?: ?[,;:.()|–—]|$))`,
    'i',
  ),
  partName: new RegExp(String.raw`^[ ,:(–—-]*(?:only )?${PART_NAME}`, 'i'),
  partInLink: new RegExp(String.raw`^\[[^\d\]]{0,9}\d+[ ,]+${PART_NAME}`, 'i'),
}));

/** Matches a remark that the other parts of the older record are still in force. */
const REST_APPLIES =
  /\b(?:the (?:rest|remainder)|everything else|(?:all|its) other \w+|otherwise)\b[^.;]{0,60} (?:still (?:appl|stand|hold)|stands?\b|(?:remains?|stays?|(?:is|are) still) (?:valid|accepted|current|in (?:force|effect))\b)/i;
/** "For reference only" says why an obsolete record is still there, and limits nothing. */
const FOR_HISTORY_ONLY = / only(?<=\bfor (?:reference|history|historical \w+|posterity|the record) only)\b/gi;
/** A paragraph also ends at a list item, a heading, a table row, a label or another relation. */
const PARAGRAPH_END =
  /\n[ \t>]*(?:\n|$|[-*+] |\d+[.)] |[#|]|\**[\w -]{1,30}\**:)|\b(?:super[sc]edes|replaces|amends|extends)\b/i;

/** Returns the first paragraph of a text as one line, without markup. */
function toLine(text: string): string {
  const [paragraph = ''] = text.split(PARAGRAPH_END, 1);
  return paragraph
    .replaceAll(/\]\([^()\s]*\)|[[*_`]/g, '')
    .replaceAll(/\s[\s>]*/g, ' ')
    .trimEnd();
}

/**
 * Whether the words after a reference limit the replacement to a part of the record.
 * @param isAfterOlderRecord whether the reference is to the replaced record. In "Superseded by ADR 96, section 2", it
 * is to the successor, and "section 2" limits nothing.
 */
function isLimit(words: string, isAfterOlderRecord: boolean): boolean {
  const { limit, partName } = getPatterns();
  return (
    REST_APPLIES.test(words) ||
    limit.test(words) ||
    (isAfterOlderRecord && (partName.test(words) || LIMITING_WORDS.test(words)))
  );
}

/** Adds "(in part)" to each of a claim's references that is limited. */
function addInPart({ 0: claim, 1: activeVerb, 2: gap = '', 3: list = '', index, input }: RegExpExecArray): string {
  const { reference, limitBefore, partInLink } = getPatterns();
  const isAfterOlderRecord = activeVerb !== undefined;
  const end = index + claim.length;
  const isAllLimited =
    limitBefore.test(input.slice(Math.max(0, index - 30), index)) ||
    isLimit(toLine(input.slice(end, end + MAX_SCANNED_LENGTH)), isAfterOlderRecord);
  const rewrittenList = list.replaceAll(reference, (text, name: string, remark: string | undefined) => {
    // A limit in parentheses concerns only the reference before it.
    const isLimited =
      isAllLimited ||
      (isAfterOlderRecord && partInLink.test(name)) ||
      isLimit(toLine(` ${remark ?? ''}`), isAfterOlderRecord);
    return isLimited ? `${name} (in part)` : text;
  });
  if (rewrittenList === list) return claim;
  // A status is read line by line, so "Superseded by" and a reference on the next line are joined.
  const joinedGap = isAfterOlderRecord || /[-+]/.test(gap) ? gap : gap.replaceAll(/\s+/g, ' ');
  return claim.slice(0, -gap.length - list.length) + joinedGap + rewrittenList;
}

/**
 * Rewrites "Supersedes ADR 94, but only for uploads" as "Supersedes ADR 94 (in part), but only for uploads".
 * @returns a text to read statuses and claims from, which is never shown
 */
export function markReplacementLimits(markdown: string): string {
  const text = markdown.replaceAll(FOR_HISTORY_ONLY, '');
  let result = '';
  let offset = 0;
  for (const match of text.matchAll(getPatterns().claim)) {
    result += text.slice(offset, match.index) + addInPart(match);
    offset = match.index + match[0].length;
  }
  return result + text.slice(offset);
}
