/**
 * Classifies an entry as current, proposed or obsolete from its own text: a decision's status, a field such as
 * `**Superseded by**: 12`, a marker in the title, or a notice below the title. All code that lists or ranks entries
 * uses this module. Two indexes store the result, so after changing it, increase `CACHE_VERSION` in schema.ts and
 * `FORMAT` in index-folder.ts.
 */

import { blankFencedCode } from '../../base/code-fence';
import { lazy } from '../../base/lazy';
import type { Field } from './fields';
import { buildLabelPattern } from './labels';
import { isAmendment, isPartialReplacement, markPartialReplacement } from './partial-replacement';
import { markReplacementLimits } from './replacement-limits';
import * as words from './status-words';
import { buildPatternsByLetter, buildPhrasePattern, foldText } from './status-words';

/** What a status means. An entry's stage also depends on its other versions and on Git, so it can be a draft. */
export type DeclaredStage = 'current' | 'proposed' | 'obsolete';

const PROPOSED_WORDS = [words.POSTPONED_WORDS, ...Object.values(words.PROPOSED_WORDS)].join('\n');
const CURRENT_WORDS = Object.values(words.CURRENT_WORDS).join('\n');

const buildWordPattern = (phrases: string): string => `${buildPhrasePattern(phrases)}(?![a-z'])`;
/** The lookahead ensures that a status word describes the entry itself, rather than modifying a following noun. */
const buildStatusPattern = (phrases: string): string =>
  String.raw`${buildWordPattern(phrases)}(?= *$| +(?:[\d#]|(?!only)[a-z]+ly(?![a-z])|${buildWordPattern(words.TRAILING_WORDS)}))`;

type ClausePattern = Pick<RegExp, 'test'>;

/**
 * Matches clauses that start with one of the phrases, and then have the pattern. A pattern with all status words takes
 * milliseconds to compile, and most clauses have none. So a clause is first compared with only the phrases that have
 * its first letter.
 */
function matchAfterPhrase(phrases: string, buildPattern: () => string): ClausePattern {
  const getStartsByLetter = lazy(() => {
    const sources = buildPatternsByLetter(phrases);
    return new Map([...sources].map(([letter, source]) => [letter, lazy(() => new RegExp(`^${source}(?![a-z'])`))]));
  });
  const getPattern = lazy(() => new RegExp(`^${buildPattern()}`));
  const startsWithPhrase = (clause: string): boolean => {
    const getStart = getStartsByLetter().get(clause.charAt(0));
    return getStart?.().test(clause) === true;
  };
  return { test: (clause) => startsWithPhrase(clause) && getPattern().test(clause) };
}

const matchPhrase = (phrases: string): ClausePattern => matchAfterPhrase(phrases, () => '');
const matchStatus = (phrases: string): ClausePattern => matchAfterPhrase(phrases, () => buildStatusPattern(phrases));
const matchNegatedStatus = (phrases: string): ClausePattern =>
  matchAfterPhrase(
    words.NEGATION_WORDS,
    () => `${buildWordPattern(words.NEGATION_WORDS)} *${buildStatusPattern(phrases)}`,
  );

const LATIN_PATTERNS: readonly (readonly [ClausePattern, DeclaredStage])[] = [
  [matchPhrase(words.NOT_YET_WORDS), 'proposed'],
  [matchPhrase(words.NO_LONGER_WORDS), 'obsolete'],
  [matchNegatedStatus(CURRENT_WORDS), 'obsolete'],
  [matchNegatedStatus(words.OBSOLETE_WORDS), 'current'],
  [matchStatus(words.OBSOLETE_WORDS), 'obsolete'],
  [matchStatus(PROPOSED_WORDS), 'proposed'],
  [matchStatus(CURRENT_WORDS), 'current'],
  // German and Dutch put the participle last: "durch 12 ersetzt".
  [
    matchAfterPhrase('durch, von, door', () => `[a-z]+ [^,]{1,60} ${buildWordPattern(words.OBSOLETE_WORDS)} *$`),
    'obsolete',
  ],
  [
    matchAfterPhrase(
      'no longer',
      () => `no longer (?:${buildWordPattern(CURRENT_WORDS)}|appl|hold|exist|do(?:es|ne)? (?:this|it)|the case)`,
    ),
    'obsolete',
  ],
  [
    /^(?:we|this|it|not|do|gilt|geldt|wird|wordt).* (?:any ?more|any longer|nicht (?:mehr|langer)|niet (?:meer|langer))$/u,
    'obsolete',
  ],
  [/^(?:see|use) (?:adr|rfc)?[- #]*\d+ instead/, 'obsolete'],
  [/^.{1,40} (?:supersedes|replaces|obsoletes) (?:this|it)(?![a-z])/, 'obsolete'],
];
const getLeadingWordPattern = lazy(() => new RegExp(`^(?:${buildWordPattern(words.LEADING_WORDS)}|l'|[\\d.]+(?= )) *`));

/** Looks for a status at the start of a clause, dropping filler words one by one: "this was rejected" -> "rejected". */
function classifyLatinClause(clause: string): DeclaredStage | undefined {
  for (let remainingText = clause; remainingText !== '';) {
    const match = LATIN_PATTERNS.find(([pattern]) => pattern.test(remainingText));
    if (match !== undefined) return match[1];
    const shortenedText = remainingText.replace(getLeadingWordPattern(), '');
    if (shortenedText === remainingText) return undefined;
    remainingText = shortenedText;
  }
  return undefined;
}

/** Matches an optional subject such as "this decision", which precedes the status in Japanese and Chinese. */
const CJK_SUBJECT = '(?:(?:この|本|当|该|該|此|这|這)[^はが已被由 ]{1,6}(?:は|が)?)?';
const CJK_AGENT = String.raw`(?:(?:[^をは]*(?:により|によって|にて|で|に|へ|から))|(?:已?(?:被|由|经|經)[^的]*?))?`;
const CJK_TIME_ADVERB =
  '(?:現在は?|既に|すでに|今は|もう|のち|後に|その後|已经|已經|现已|現已|目前|正在|后|後|已|现|現|暂时|暂|暫)?';
const CJK_VERB_ENDING = String.raw`(?:済み?|とする|とした|(?:さ|ら|え)?れ(?:た|ました|ています|ている)|え(?:た|ました)|しました|した|です|中|了|(?:为|為|至|成) ?\S+)?`;
const buildCjkPattern = (phrases: string): RegExp =>
  new RegExp(
    `^${CJK_SUBJECT} *${CJK_AGENT} *${CJK_TIME_ADVERB} *(?:${phrases.trim().split(/\s+/).join('|')}) *${CJK_VERB_ENDING}$`,
    'u',
  );

const getCjkPatterns = lazy((): readonly (readonly [RegExp, DeclaredStage])[] => [
  [buildCjkPattern(words.PROPOSED_WORDS_CJK), 'proposed'],
  [buildCjkPattern(words.OBSOLETE_WORDS_CJK), 'obsolete'],
  // If the verb has no object, it is read as passive, as in "replaced by 12".
  [/^(?:已|[^被由]*[被由].*)?(?:取代|替代|替换|替換|代替|覆盖)(?:了|(?:为|為) ?\S+)?$/u, 'obsolete'],
  [buildCjkPattern(words.CURRENT_WORDS_CJK), 'current'],
]);

const CJK_CHARACTER = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}]/u;

function classifyClause(clause: string): DeclaredStage | undefined {
  const [trimmedClause = ''] = /[\p{L}\p{N}](?:.*[\p{L}\p{N}])?/su.exec(clause) ?? [];
  return CJK_CHARACTER.test(trimmedClause)
    ? getCjkPatterns().find(([pattern]) => pattern.test(trimmedClause))?.[1]
    : classifyLatinClause(trimmedClause);
}

const ARROW = /[→⇒➡]|[-=]>/u;
/**
 * Matches punctuation that ends a clause, or a dash between spaces. Punctuation before a digit, as in "1.2", ends none.
 */
const CLAUSE_SEPARATOR = /[,;:.!?()[\]{}|/–—。、,;:()【】](?=\D|$)|\s-{1,3}\s/u;

/**
 * Matches titles about removing something. Below a title such as "Drop Node 16", the text "End of life" describes Node
 * 16, not the decision.
 */
const REMOVAL_TITLE =
  /^\W*(?:drop|remove|retire|replace|delete|stop|disable|deprecate|abandon|avoid|migrate|move|upgrade|phase out|get rid)(?!\p{L})/u;

/** Here and below, the text is lowercased, because `\p{L}` takes several times as long to compile with the `i` flag. */
const isRemovalTitle = (title: string): boolean => REMOVAL_TITLE.test(title.toLowerCase());

/**
 * Classifies the text between two arrows, as in "Proposed → Accepted". The last status word wins, except that
 * "proposed" never overrides another status.
 */
function classifyArrowPart(text: string): DeclaredStage | undefined {
  for (const part of text.split(/[::](?=\s)/)) {
    const statuses = part
      .split(CLAUSE_SEPARATOR)
      .map((clause) => classifyClause(clause))
      .filter((status) => status !== undefined);
    // Any text after a colon is the reason for the status.
    if (statuses.length > 0) return statuses.findLast((status) => status !== 'proposed') ?? statuses.at(-1);
    if (isRemovalTitle(part)) return undefined;
  }
  return undefined;
}

/**
 * Matches "2024-03-01" or "1.3.2024", with a word such as "on" before it. The groups are the year, month and day of the
 * first form, and then the day, month and year of the second.
 */
const DATE =
  /(?:(?<!\p{L})(?:on|am|vom|le|el|em|il|op|dnia|per) )?(?:(\d{4})[-‑/.年](\d{1,2})[-‑/.月](\d{1,2})日?|(\d{1,2})[./-](\d{1,2})[./-](\d{4}))/u;

/** Reads one line of a status history, such as "2024-03-01 Accepted". Returns an empty list if it states no status. */
function parseStatusStep(line: string) {
  const [, year, month = '', dayOfMonth = '', leadingDay = '', middleMonth = '', trailingYear = ''] =
    DATE.exec(line) ?? [];
  const dateParts = year === undefined ? [trailingYear, middleMonth, leadingDay] : [year, month, dayOfMonth];
  const day = dateParts.map((part) => part.padStart(2, '0')).join('');
  const arrowParts = line.replace(new RegExp(DATE, 'gu'), ' ').split(ARROW);
  const statuses = arrowParts.map(classifyArrowPart);
  const status = statuses.findLast((partStatus) => partStatus !== undefined);
  // An unfilled template lists every possible status.
  const isTemplate = arrowParts.length === 1 && /[|/].*[|/]/.test(line) && !/\d/.test(line);
  const listedStatuses = isTemplate ? new Set(line.split(/[|/]/).map(classifyClause)) : undefined;
  return status === undefined || (listedStatuses?.has('proposed') === true && listedStatuses.has('obsolete'))
    ? []
    : [{ day, status }];
}

const EMOJI_PATTERNS: readonly (readonly [RegExp, DeclaredStage])[] = [
  [/[❌🚫⛔🗑🪦☠✖🔴👎]/u, 'obsolete'],
  [/[🚧📝🤔💬⏳⌛🟡✏🗳❓]/u, 'proposed'],
];

/** The `day` that {@link parseStatusStep} gives a line without a date. */
const NO_DAY = '000000';
const MAX_SCAN_LENGTH = 2_000;
const MAX_CACHE_SIZE = 1_000;

/** Memoizes a classifier. Statuses and field names repeat often and are reread on every search. */
function memoize<T>(classify: (text: string) => T): (text: string) => T {
  const cache = new Map<string, { readonly result: T }>();
  return (text) => {
    const cacheEntry = cache.get(text) ?? { result: classify(text) };
    if (cache.size >= MAX_CACHE_SIZE) cache.clear();
    cache.set(text, cacheEntry);
    return cacheEntry.result;
  };
}

const classifyWords = memoize((text) =>
  text === '' ? undefined : classifyClause(markPartialReplacement(foldText(text))),
);
const readStatusCached = memoize(readStatus);

/**
 * Classifies free-form status text, such as a dated list.
 * @returns `undefined` if no status word is recognized
 */
export const classifyStatusText = (statusText: string): DeclaredStage | undefined =>
  readStatusCached(statusText.slice(0, MAX_SCAN_LENGTH));

/** Matches `~~Accepted~~` or `<del>Accepted</del>`. */
const STRIKETHROUGH = /~~([^~]+)~~|<(?:del|s|strike)>([^<]+)<\/(?:del|s|strike)>/g;
/** Matches an image such as `![](https://img.shields.io/badge/status-accepted-green)`, and captures "accepted". */
const BADGE = /!\[[^[\]]*\]\([^()\s]*\/badge\/\w+-([\w%]+)-[^()]*\)/g;

/** Matches a link definition, and a table row that names no successor, such as `| Superseded by | N/A |`. */
const UNRELATED_LINE = /^\[[^[\]\n]+\]: .*|^\|?[^|\n]{1,40} by[ *:]{0,9}\| *(?:(?:n\/a|none|[-–—]) *)?(?:\| *)?$/gim;

/** Matches the end of a line that stops in the middle of a sentence, whatever the next line starts with. */
const UNFINISHED_LINE =
  /\p{L} (?:is|are|was|were|be|been|being|not|(?<!for )now|the|an?|of|that|which|ist|wird|wurde)$/u;
/** Lines that an editor wrapped are at least this long. */
const MIN_WRAPPED_LENGTH = 50;

/** Joins the lines of a wrapped sentence, so that a word isn't taken for a status because it starts a line. */
export const unwrapLines = (text: string): string =>
  text.replaceAll(/^(.+)\n(?=[ \t>]*([\p{L}*_`]\S))/gmu, (match, line: string, nextStart: string) => {
    const isWrapped = line.length >= MIN_WRAPPED_LENGTH && /[\p{L},`]$/u.test(line) && /^\p{Ll}/u.test(nextStart);
    // A line such as "Accepted on Monday …" is a step in a status history, and the next line is another step.
    const isStep =
      /^\P{L}*\p{L}+ (?:on|by|in) /u.test(line) && classifyWords(line.split(' ', 2).join(' ')) !== undefined;
    return UNFINISHED_LINE.test(line) || (isWrapped && !isStep) ? `${line} ` : match;
  });

/** Matches an aside, as in "Replaces the old export (deprecated)" and "The old export, now obsolete, is removed". */
const ASIDE = /(?<=[^\s,] )\([^()]{1,200}\)|, [^,.;]{1,80},(?= (?:is|are|was|were|ha[sd]|have|will|\w+s) )/g;
/** Matches a sentence in which this record replaces something else, as in "The old sheet is superseded by this export". */
const REPLACED_BY_THIS = /^(?!this |it )[a-z]+ .* by this(?: [a-z]+){0,2}$/;

/** Removes the words that describe something other than the record from the sentences that follow its status. */
function removeRemarks(lines: readonly string[]): readonly string[] {
  let hasStatus = false;
  const cleanSentence = (sentence: string): string => {
    const [firstClause = ''] = sentence.split(CLAUSE_SEPARATOR, 1);
    const isStatus = classifyClause(firstClause) !== undefined;
    const isRemark =
      hasStatus && !isStatus && /\p{L} \S/u.test(firstClause) && !/^(?:this|it|update) /.test(firstClause);
    hasStatus ||= isStatus;
    if (!isRemark) return sentence;
    if (REPLACED_BY_THIS.test(sentence)) return '';
    return sentence.replaceAll(ASIDE, (aside) => (/\b(?:this|it)\b/.test(aside) ? aside : ' '));
  };
  return lines.map((line) =>
    line
      .split(/(?<=\p{L}{2})\.(?: |$)/u)
      .map(cleanSentence)
      .join('. '),
  );
}

const getEnglishCurrentWords = lazy(() => new Set(words.CURRENT_WORDS['en']?.trim().split(/[,\n]\s*/)));

/**
 * Classifies a status text in these steps:
 * 1. If all of it is struck through, it means the opposite: "~~Accepted~~" is obsolete.
 * 2. If a checkbox is ticked, only the ticked items are read.
 * 3. Each line is classified. If all of those with a status have dates, the latest wins. Otherwise, obsolete wins over
 * current, and current over proposed.
 * 4. Without a status word, an amendment, a struck-through "Accepted" or an emoji decides.
 */
function readStatus(statusText: string): DeclaredStage | undefined {
  // Fast path for a status such as "Accepted" or "Implemented". The patterns for all status words are slow to compile.
  if (getEnglishCurrentWords().has(statusText.toLowerCase())) return 'current';

  const textWithoutBadges = statusText.replaceAll(BADGE, (_, badgeText: string) => badgeText.replaceAll('%20', ' '));
  const visibleText = textWithoutBadges.replaceAll(/<!--[\s\S]*?(?:-->|$)/g, ' ').replaceAll(UNRELATED_LINE, '');
  const unstruckText = visibleText.replaceAll(STRIKETHROUGH, ' ');
  if (unstruckText !== visibleText && !/[\p{L}\p{N}]/u.test(unstruckText))
    return classifyClause(foldText(visibleText)) === 'obsolete' ? 'current' : 'obsolete';

  const selectedText = /\[x\]/i.test(unstruckText)
    ? [...unstruckText.matchAll(/\[x\]([^[\n]*)/gi)].map(([, text = '']) => text).join('\n')
    : unstruckText;
  const plainText = unwrapLines(selectedText)
    .replaceAll(/\]\([^()\s]*\)/g, ']')
    .replaceAll(/(?<=\p{L} ?)[[(](?=\d)/gu, '$& ')
    .replaceAll(/^[ \t]*>+|[*_`]+|&\w+;/gm, ' ');
  const lines = foldText(plainText)
    .split(/[\n;;]|<br ?\/? ?/)
    .map((line) => line.replaceAll(/(?<=\p{L})[-_]+(?=\p{L})|\s+/gu, ' ').trim())
    .map(markPartialReplacement);

  const statusSteps = removeRemarks(lines).flatMap(parseStatusStep);
  const areAllDated = statusSteps.length > 1 && statusSteps.every(({ day }) => day !== NO_DAY);
  const orderedSteps = areAllDated ? statusSteps.toSorted((a, b) => a.day.localeCompare(b.day)) : statusSteps;
  const statuses = orderedSteps.map((step) => step.status);
  if (areAllDated) return statuses.at(-1);

  const stated = (['obsolete', 'current', 'proposed'] as const).find((candidate) => statuses.includes(candidate));
  if (stated !== undefined) return stated;
  if (lines.some(isAmendment)) return 'current';

  const isCurrentStatusStruck = [...visibleText.matchAll(STRIKETHROUGH)].some(
    ([, markdownText, htmlText]) => classifyWords(markdownText ?? htmlText ?? '') === 'current',
  );
  if (isCurrentStatusStruck) return 'obsolete';
  const [, emojiStatus] = EMOJI_PATTERNS.find(([pattern]) => pattern.test(visibleText)) ?? [];
  return emojiStatus;
}

/**
 * Matches the names of fields that point to a replacement entry. Excludes "Rejected because" and "Dropped", which
 * describe rejected alternatives.
 */
const SUCCESSOR_FIELD_NAME =
  / (?:by|durch|par|por|pel[ao]|da|door|przez)$|^(?:deprecated|obsolete|superseded|retired|withdrawn|veraltet)$/i;
const EMPTY_VALUE = /^(?:no|none|false|na|never|nein|non|nie|nee|notyet)?$/i;

const namesSuccessor = (value: string): boolean =>
  !EMPTY_VALUE.test(value.replaceAll(/\W/g, '')) &&
  ![`superseded ${value}`, `superseded by ${value}`].some((text) =>
    isPartialReplacement(text.slice(0, MAX_SCAN_LENGTH)),
  );

/** Matches the title of a heading above a status's history, such as "Status history" or "Changelog". */
export const HISTORY_TITLE = /^(?:status|(?:status )?history|changelog):?$/i;

/** A status ends at the next heading, unless that continues its history. A heading that comes first is the status. */
function getTextBeforeHeading(text: string): string {
  const headings = [...text.slice(0, MAX_SCAN_LENGTH).matchAll(/\n {0,3}#{1,6}[ \t](.*)/g)];
  const end = headings.find(([, title = '']) => !HISTORY_TITLE.test(title.trim()))?.index;
  return end === undefined ? text : text.slice(0, end).trim();
}

/**
 * Matches a line that starts with a bold label, even `**Contexte :**`, which isn't a field. Such a line is never a
 * notice, and it ends a status.
 */
const BOLD_LEAD_IN = /^\*\*[^*\n]+(?:\*\*:|:\*\*)/;
const NEXT_LEAD_IN = new RegExp(`\n${buildLabelPattern('[^*\n]{2,40}')}`);

/** Returns a field's value without its code blocks, which are only examples, unless the field has nothing else. */
function getProse(text: string, { valueStart, span }: Field): string {
  const [field = ''] = blankFencedCode(text.slice(span.start, span.end)).split(NEXT_LEAD_IN, 1);
  return field.slice(valueStart - span.start).trim() || text.slice(valueStart, span.start + field.length).trim();
}

/**
 * Adds "(in part)" after a successor that replaces only a part. The patterns for that are slow to compile, so they run
 * only if the status may name a successor, as "Superseded by ADR 7" does.
 */
const addReplacementLimits = (status: string): string =>
  /\d|\]\(/.test(status) && / (?:by|durch|par|por|door)\b(?! \()/i.test(status)
    ? markReplacementLimits(status)
    : status;

export const classifyField = (text: string, field: Field): DeclaredStage | undefined =>
  classifyStatusText(addReplacementLimits(getTextBeforeHeading(getProse(text, field))));

const isSuccessorField = (text: string, field: Field): boolean =>
  SUCCESSOR_FIELD_NAME.test(field.name) &&
  classifyWords(field.name) === 'obsolete' &&
  namesSuccessor(getProse(text, field).split('\n', 1)[0] ?? '');

/** Matches rules such as "We do not use it any more", which shouldn't be mistaken for obsolescence notices. */
const RULE_PHRASE = /^\W*(?:we|wir|do|don['’]t|use|see|not|no|nicht|kein\p{L}*)(?!\p{L})|: (?:an?|the) /u;
const BRACKET_MARKERS = [/^\W{0,9}[[(【]([^\])】]{2,60})[\])】]/u, /[[(【]([^[(【\])】]{2,60})[\])】]\W{0,9}$/u];
const COLON_MARKER = /^\W{0,9}([^::]{3,30})[::] /u;
const MAX_TITLE_LENGTH = 500;
const MAX_NOTICE_LENGTH = 100;

/** Classifies title markers: `[Superseded] Use moment.js`, `Deprecated: …`, `… (obsolete)`, `~~Use moment.js~~`. */
function classifyTitle(title: string): DeclaredStage | undefined {
  if (title.length > MAX_TITLE_LENGTH) return undefined;
  if (/^\W*~~[^~]+~~\W*$/u.test(title)) return 'obsolete';
  const markerPatterns = RULE_PHRASE.test(title.toLowerCase()) ? BRACKET_MARKERS : [...BRACKET_MARKERS, COLON_MARKER];
  const statuses = markerPatterns.map((pattern) => classifyWords(pattern.exec(title)?.[1] ?? ''));
  return statuses.find((status) => status !== undefined && status !== 'current');
}

const NOTICE_LABEL =
  /^\W*(?:(?:note|notice|update|warning|hinweis|achtung|nota|remarque|attention|aviso|opmerking|uwaga|注意|備考|注)[:: *]+)?/iu;

/** Matches words that describe technologies rather than decisions, such as "End of life" below "Drop Node 16". */
const TECHNOLOGY_STATUS = /^\W*(?:end of life|eol|un(?:used|supported|maintained)|discontinued|legacy|dead)(?!\p{L})/u;
const DECISION_STATUS = /^\W*(?:super|reject|replaced by|withdrawn|overruled|revoked)/iu;

/** Whether the line directly below the title is an obsolescence notice, such as `> **Superseded** by 12`. */
function isObsoleteNotice(line: string, title: string): boolean {
  if (
    BOLD_LEAD_IN.test(line) ||
    TECHNOLOGY_STATUS.test(line.toLowerCase()) ||
    (isRemovalTitle(title) && !DECISION_STATUS.test(line))
  )
    return false;
  // Long unformatted lines are body text, not notices. Skipping those lines eliminates most of the CPU cost.
  if ((line.length > MAX_NOTICE_LENGTH && /^[\p{L}\p{N}`]/u.test(line)) || RULE_PHRASE.test(line.toLowerCase()))
    return false;
  const [firstClause = ''] = line
    .slice(0, MAX_TITLE_LENGTH)
    .replaceAll(/[*_`]+/g, '')
    .replace(NOTICE_LABEL, '')
    .split(CLAUSE_SEPARATOR, 1);
  return classifyClause(foldText(firstClause)) === 'obsolete' && !isPartialReplacement(line.slice(0, MAX_TITLE_LENGTH));
}

/**
 * Classifies a whole entry. It is obsolete if a successor field, its status, its title or a notice below the title says
 * so. Otherwise, its status decides, and then its title.
 */
export function classifyEntry(
  content: string,
  fields: readonly Field[],
  statusField: Field | undefined,
): DeclaredStage {
  if (fields.some((field) => isSuccessorField(content, field))) return 'obsolete';
  const [, title = '', firstBodyLine] = /^([^\n]*)\s*([^\n]+)?/.exec(content) ?? [];
  const fieldStatus = statusField && classifyField(content, statusField);
  const markerStatus = fieldStatus === 'obsolete' ? fieldStatus : classifyTitle(title);
  if (markerStatus === 'obsolete') return 'obsolete';
  if (firstBodyLine !== undefined && isObsoleteNotice(firstBodyLine, title)) return 'obsolete';
  return fieldStatus ?? markerStatus ?? 'current';
}
