/**
 * Finds words in an ADR that cast doubt on its stage. For example, its status may be "Accepted", while its first
 * paragraph says "This decision was superseded by ADR 12". Whoever shows the ADR works this out. It can't be sent as a
 * field, because that would change the text of every such ADR that a hub has.
 */

import { lazy } from '../../base/lazy';
import { getField } from './parse';
import { REPLACED } from './partial-replacement';
import { splitSentences, toPlainText } from './plain';
import { parseRecordContent, type RecordContent } from './record-content';
import { getRecordHead, getRecordStart, getRecordSummary, listOpeningParagraphs } from './record-head';
import { isStatusMenu, removeStatusMenus } from './status-menu';
import { buildPhrasePattern, foldText, POSTPONED_WORDS, POSTPONED_WORDS_CJK } from './status-words';

const REJECTED =
  'rejected|declined|withdrawn|abandoned|abgelehnt|verworfen|rejetée?|rechazad[oa]|rejeitad[oa]|rifiutat[oa]|afgewezen|odrzucon[aey]|отклон[её]н[ао]?|却下|拒绝|반려';
const RETIRED = `(?:${REPLACED}|${REJECTED}|retired|outdated|reverted|no longer (?:valid|appl|relevant|current|in (?:force|effect|use))|veraltet|廃止|废弃|폐기)`;
const SELF = String.raw`this (?:\w+ )?(?:adr|rfc|decision|record|document|proposal|choice|design|approach|one)\b`;
const HERE = String.raw`(?:here|below|in this \w+)`;
/** Unlike "this approach", these can't mean something that the record only describes. */
const WHOLE_RECORD = String.raw`(?:this (?:adr|rfc|[a-z]ep|decision|record|document|proposal)|the (?:approach|design|solution|plan|proposal|decision) (?:(?:described|proposed|outlined)(?: ${HERE})?|${HERE}))`;
const HAS_BEEN = String.raw`(?:is|was|ha(?:s|ve) (?:\w+ )??been)(?<!not been|never been) (?:(?!not|never)\w+ ){0,2}`;
const REFERENCE = String.raw`(?:the )?(?:adr|rfc|[a-z]ep|decision)?[- #]?\d`;

/** A record's name, or a relative link to a numbered file. */
const OTHER_RECORD = String.raw`(?:\[?\b(?:adr|rfc)[- #]?\d|\[[^[\]\n]{1,200}\]\([^():\s]{0,200}\d\d)`;

const getPatterns = lazy(() => ({
  word: new RegExp(`${RETIRED}|(?:super[sc]edes|replaces) this`, 'i'),
  /** Matches a line such as "Superseded by ADR 12". */
  successorLine: new RegExp(
    String.raw`^[^a-z\n]{0,9}(?:${SELF}[a-z ]{1,20})?${REPLACED}[-_ ]by(?:\W{1,9}\S{0,9} ?\d|[ :*_]{1,9}\[[^[\]\n]{1,200}\]\()`,
    'im',
  ),
  /** The record is the subject, or the sentence has none. */
  aboutItself: new RegExp(
    [
      String.raw`(?:^[^a-z]*|[:·] |\b(?:accepted|approved)\b[^a-z/]+(?:(?:but|and) )?)(?:(?:now|later|since|then|in part|\w+ly)[-_ ]){0,2}${RETIRED}(?! (?!by|in|on|as|with|for|because|due|since|and|durch|par|por|\w+ \d)[a-z])`,
      String.raw`(?:${SELF}[^.;:]{0,60}|\bthis|^it) (?:is|are|was|were|be|been) (?:(?!not|never)\w+ ){0,2}${RETIRED}`,
      String.raw`(?:super[sc]edes|replaces) ${SELF}`,
      String.raw`^(?:status|accepted)\b.{0,120}(?<!not) ${REPLACED} by`,
    ].join('|'),
    'i',
  ),
  /** Stricter than `aboutItself`, for a section, where most sentences are about the record's topic. */
  notice: new RegExp(
    [
      String.raw`^[^a-z]*(?:\w+: )?${WHOLE_RECORD} ${HAS_BEEN}${RETIRED}`,
      String.raw`^[^a-z]*(?:\w+: )?${REPLACED} by ${REFERENCE}`,
    ].join('|'),
    'i',
  ),
  otherRecord: new RegExp(OTHER_RECORD, 'i'),
  /** Matches "… has since been superseded by ", with any subject, because a summary is about the record itself. */
  summary: new RegExp(
    String.raw`\b(?:${HAS_BEEN}|(?:now|later|since) )${REPLACED} (?:by|with|in favou?r of) (?:the )?(?:(?:decision|approach|one) in )?$`,
    'i',
  ),
  /**
   * Matches a sentence that may first say what the record is about: "This ADR describes the old queue, which was
   * superseded". A number in between means that the subject has changed to another record.
   */
  introduction: new RegExp(
    [
      String.raw`^[^a-z]*(?:\w+: )?(?:${SELF} ${HAS_BEEN}${RETIRED}|super[sc]eded by )`,
      String.raw`^[^a-z]*${SELF}\D{1,300} (?:it|which|that|and|but) ${HAS_BEEN}(?:super[sc]eded|${REPLACED} (?:by|with|in favou?r of) ${REFERENCE})`,
      String.raw`^[^a-z]*${SELF} (?:describe|propose|document|outline)[sd] (?:an?|the|our) (?:now[- ])?${RETIRED} (?:approach|way|design|plan)\b`,
    ].join('|'),
    'i',
  ),
}));

/** Matches a template's field that was left empty, such as "Superseded by: N/A". */
const EMPTY_CLAIM =
  /(?:ed|wn)(?:[-_ ]?(?:by|on|at|date|reason))?(?: ?[:·]|(?<=by)$)\W*(?:$|(?:none|no|not|nothing|n\/a|null|false|tbd)\b|(?:adr-)?(?:xx|nn))/i;
/** Matches a sentence that retires something else, or that is only a condition, such as "If this is rejected". */
const OTHER_SUBJECT =
  /^\W*(?:super[sc]edes|replaces|amends|extends|relate[sd]|see also|title|tags|if|when|once)\b|\bby this\b/i;

/** Lists the sentences of each paragraph, heading, list item, table row and label. */
const listSentences = (markdown: string): readonly string[] =>
  markdown
    .replaceAll(/^(?:> ?)+(?:\[!\w+\])?/gm, '')
    .replaceAll(/^#.*|^[-=]{3,}$/gm, '\n$&\n')
    .split(/\n(?=\n| {0,8}(?:[-*+] |\||---|\**[\w -]{1,30}\**:))/)
    .filter((block) => getPatterns().word.test(block))
    .flatMap((block) => splitSentences(toPlainText(block)));

/** Rules out a sentence that has a word such as "superseded", but doesn't say that this record is. */
const isClaimAboutRecord = (sentence: string): boolean => !EMPTY_CLAIM.test(sentence) && !OTHER_SUBJECT.test(sentence);

/** Matches a status that a template offers beside the obsolete ones, in the languages that `RETIRED` has most of. */
const USUAL_CHOICE = /\b(?:proposed|draft|accepted|approved|active)\b|vorgeschlagen|propos[éto]|propuest|proponowan/i;

/** Finds a claim that passes a test, outside a template's choices. Those are slow to find, so they are ruled out last. */
function findClaim(markdown: string, test: (sentence: string, index: number) => boolean): string | undefined {
  const find = (text: string): string | undefined =>
    listSentences(text).find((sentence, index) => test(sentence, index) && isClaimAboutRecord(sentence));
  const claim = find(markdown);
  return claim !== undefined && USUAL_CHOICE.test(markdown) ? find(removeStatusMenus(markdown)) : claim;
}

/** Finds the sentence in which a summary says that the first record it mentions is a successor. */
function findSuccessorInSummary(document: string): string | undefined {
  const text = getRecordSummary(document).replaceAll(/(?<=\S)\n(?=\S)/g, ' ');
  const { otherRecord, summary } = getPatterns();
  const start = text.search(otherRecord);
  if (start === -1 || !summary.test(text.slice(0, start))) return undefined;
  const index = listSentences(text.slice(0, start)).length - 1;
  return listSentences(text)
    .slice(index, index + 1)
    .find(isClaimAboutRecord);
}

/** Finds the sentence in which a record's head, status or opening says that it is superseded, rejected or deprecated. */
export function findRetiringSentence({ document }: RecordContent): string | undefined {
  const { word, aboutItself, notice, introduction } = getPatterns();
  // Try the head first, then the first sentence of the introduction, then each section's opening, and last the summary.
  const head = getRecordHead(document);
  const isAboutItself = (sentence: string): boolean =>
    [aboutItself, notice, introduction].some((pattern) => pattern.test(sentence));
  const inHead = word.test(head) ? findClaim(head, isAboutItself) : undefined;
  if (inHead !== undefined || !word.test(getRecordStart(document))) return inHead;

  const paragraphs = listOpeningParagraphs(document);
  const first = findClaim(paragraphs[0] ?? '', (sentence, index) => index === 0 && introduction.test(sentence));
  if (first !== undefined) return first;
  for (const paragraph of paragraphs) {
    const opening = findClaim(paragraph, (sentence) => notice.test(sentence));
    if (opening !== undefined) return opening;
  }
  return findSuccessorInSummary(document);
}

/** Whether a record says that it is retired. Some name their successor only among the links at the end. */
export const statesRetirement = (record: RecordContent): boolean =>
  findRetiringSentence(record) !== undefined || getPatterns().successorLine.test(record.document);

const REJECTION = new RegExp(`^(?:${REJECTED})`, 'i');

/** Returns the team's word for a proposal that was turned down, such as `rejected`. */
export const findRejection = (content: string): string | undefined =>
  REJECTION.exec(getField(content, 'status') ?? '')?.[0].toLowerCase();

/** Matches a clause that is a status, unlike "Deferred jobs are out of scope". */
const getPostponement = lazy(
  () =>
    new RegExp(
      String.raw`(?:^|[,;:.(|→–—-]|\b(?:is|was|been|but|and))\P{L}{0,9}${buildPhrasePattern(POSTPONED_WORDS)}(?! (?!(?:until|till|to|for|by|in|on|as|since|because|due|pending|\w+ly|bis|jusqu|hasta)\b)\p{L}|\p{L})|${POSTPONED_WORDS_CJK.replaceAll(' ', '|')}`,
      'mu',
    ),
);

/** Whether the team has put a proposal aside on purpose. Its status may be only the first word of what the record says. */
export function isPostponed(content: string): boolean {
  const record = parseRecordContent(content);
  const lines = [getField(content, 'status') ?? '', ...getRecordHead(record?.document ?? '').split('\n')];
  return lines.some((line) => getPostponement().test(foldText(line)) && !isStatusMenu(line));
}
