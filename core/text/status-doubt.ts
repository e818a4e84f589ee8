/**
 * Compares a record's words with the stage that it was given. Readers do this themselves, because released clients
 * reject a record with an unknown field. No I/O.
 */
import { lazy } from '../base/lazy';
import { REPLACED } from './partial-replacement';
import { splitSentences, toPlainText } from './plain';
import type { RecordContent } from './record-content';
import { getRecordHead, isStatusMenu } from './record-head';

const REJECTED =
  'rejected|declined|withdrawn|abandoned|abgelehnt|verworfen|rejetée?|rechazad[oa]|rejeitad[oa]|rifiutat[oa]|afgewezen|odrzucon[aey]|отклон[её]н[ао]?|却下|拒绝|반려';
const RETIRED = `(?:${REPLACED}|${REJECTED}|retired|outdated|reverted|no longer (?:valid|appl|relevant|current|in (?:force|effect|use))|veraltet|廃止|废弃|폐기)`;
const SELF = String.raw`this (?:\w+ )?(?:adr|rfc|decision|record|document|proposal|choice|design|approach|one)\b`;

const getPatterns = lazy(() => ({
  word: new RegExp(`${RETIRED}|(?:super[sc]edes|replaces) this`, 'i'),
  rejection: new RegExp(`^(?:${REJECTED})`, 'i'),
  successorLine: new RegExp(
    String.raw`^[^a-z\n]{0,9}(?:${SELF}[a-z ]{1,20})?${REPLACED}[-_ ]by\W{1,9}\S{0,9} ?\d`,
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
}));

const EMPTY_CLAIM =
  /(?:ed|wn)(?:[-_ ]?(?:by|on|at|date|reason))?(?: ?[:·]|(?<=by)$)\W*(?:$|(?:none|no|not|nothing|n\/a|null|false|tbd)\b|(?:adr-)?(?:xx|nn))/i;
const OTHER_SUBJECT =
  /^\W*(?:super[sc]edes|replaces|amends|extends|relate[sd]|see also|title|tags|if|when|once)\b|\bby this\b/i;

/** Lists the sentences of each paragraph, heading, list item, table row and label. */
const listSentences = (markdown: string): readonly string[] =>
  markdown
    .replaceAll(/^(?:> ?)+(?:\[!\w+\])?/gm, '')
    .replaceAll(/^#.*|^[-=]{3,}$/gm, '\n$&\n')
    .split(/\n(?=\n| {0,8}(?:[-*+] |\||---|\**[\w -]{1,30}\**:))/)
    .filter((block) => getPatterns().word.test(block) && !isStatusMenu(block.trim()))
    .flatMap((block) => splitSentences(toPlainText(block)));

/** Finds the sentence in which a record's head or status says that it is superseded, rejected or deprecated. */
export function findRetiringSentence({ document }: RecordContent): string | undefined {
  const { word, aboutItself } = getPatterns();
  const head = getRecordHead(document);
  if (!word.test(head)) return undefined;
  return listSentences(head).find(
    (sentence) => aboutItself.test(sentence) && !EMPTY_CLAIM.test(sentence) && !OTHER_SUBJECT.test(sentence),
  );
}

/** Whether a record says that it is retired. Some name their successor only among the links at the end. */
export const statesRetirement = (record: RecordContent): boolean =>
  findRetiringSentence(record) !== undefined || getPatterns().successorLine.test(record.document);

/** Returns the team's word for a proposal that was turned down, such as `rejected`. */
export const findRejection = ({ fields }: RecordContent): string | undefined =>
  getPatterns()
    .rejection.exec(fields.get('Status') ?? '')?.[0]
    .toLowerCase();
