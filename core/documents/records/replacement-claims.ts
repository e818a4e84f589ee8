/**
 * Finds what a decision record says about the records that it replaces, or that replace it.
 *
 * A claim has four parts, as in "This ADR was | superseded | in part by | ADR 12": the start of a sentence, a `VERB`,
 * a `GAP`, and a list of references. `findClaims` looks for the verbs, and `readClaims` checks what surrounds each.
 */

import { blankFencedCode } from '../../base/code-fence';
import { isPlaceholder } from '../../model/context-files/fields';
import { isPartialReplacement } from '../../model/fields/partial-replacement';
import { LEAD_IN, LIMITING_WORDS } from '../../model/fields/replacement-limits';
import type { ParsedEntry } from './formats/parsed-entries';
import type { LinkResolver } from './formats/rewrite-links';
import { readReferences, type RecordReference } from './record-references';

export interface ReplacementClaim {
  /** Whether the references name this record's successors or its predecessors. */
  readonly direction: 'successor' | 'predecessor';
  /** Whether only a part of the older record is affected, so that it stays current. */
  readonly isPartial: boolean;
  /**
   * Where the claim is: in the status, in metadata such as a field or a notice below the title, or in prose, which may
   * be about something else.
   */
  readonly place: 'status' | 'metadata' | 'prose';
  /** The field that has the claim, or `undefined` for the text above the fields. */
  readonly field: string | undefined;
  /** The claim from its verb to its last reference, without the field's name. Empty if the text must be left as is. */
  readonly text: string;
  readonly references: readonly RecordReference[];
}

const REPLACED = String.raw`super[sc]ee?ded|replaced|obsoleted|abgel[öo]e?st|remplac[ée]e?(?= par)|remplacée?|re?emplazad[oa]|su[b]?stitu[ií]d[oa]|sostituit[oa]|vervangen|zastąpion[aey]|ersetzt(?= (?:durch|von))`;
/** These words name a successor only with a preposition. */
const RETIRED = 'deprecated|retired|obsolete|withdrawn|succeeded';
const REPLACES =
  'super[sc]ee?des|replaces|obsoletes|ersetzt|remplace|reemplaza(?: a)?|sustituye(?: a)?|substitui|sostituisce|vervangt|zastępuje';
/** Matches a line such as `Supersedes ADR 7` or `- **Replaces:** ADR 7`, but not "Ersetzt durch ADR 7". */
export const SUPERSEDES_LINE = new RegExp(
  String.raw`^[^\p{L}\d\n]{0,8}(?:${REPLACES})(?!\p{L}| (?:durch|von|par) )`,
  'iu',
);
const AMENDED = 'amended|extended|refined|clarified';
/** Matches the verb of a claim. The four groups say which of the lists above it is from. */
const VERB = new RegExp(
  String.raw`(?<![\p{L}\p{N}])(?:(${REPLACED})|(${RETIRED})|(${AMENDED})|(${REPLACES}))(?!\p{L})`,
  'giu',
);
const DATE = String.raw`(?:(?:on|am|in|as of) )?(?:\d{1,4}[-./]\d\d?[-./]\d{1,4}|(?:\d\d? )?\p{L}{3,9}\.? (?:\d\d?, )?\d{4}(?= by ))`;
const PUNCTUATION = String.raw`[ \t*_:,.;()|–—-]{0,9}`;
const IN_PART = '(?:in[ -]part|part(?:ial)?ly|partial)';
const PREPOSITION = String.raw`by|with|in favou?r of|see|durch|von|siehe|par|por|pel[ao]|da(?:ll')?|door|przez`;
/** Matches the words between a verb and its first reference. */
const GAP = new RegExp(
  String.raw`^(?:${PUNCTUATION}(${IN_PART}))?(?:${PUNCTUATION}${DATE})?(?:${PUNCTUATION}(?:(${PREPOSITION})(?!\p{L})|(→|=?>)))?(?:[ \t*_:(|–—-]{0,9})(?:\n{1,2}[ \t>]{0,9}(?:[-*+] )?)?`,
  'iu',
);

const SUBJECT = String.raw`(?:this|it|diese[rs]?|cette|cet|est[ae])(?: (?:adr|rfc|(?:architectur(?:e|al) )?decision(?: record)?|record|document|proposal|one|entscheidung|décision|decisión))?`;
const HELPING_WORDS =
  '(?:(?:is|was|has|been|now|later|since|subsequently|then|also|hereby|therefore|fully|completely|entirely|formally|effectively|wurde|ist) ){0,4}';
const PARTLY = '(?:part(?:ial)?ly|in part,?|teilweise|partiellement|parcialmente)[ -]';
/** Matches the start of a sentence whose subject is the record, up to the verb. */
const SENTENCE_START = new RegExp(
  String.raw`(?:^[^\p{L}]*(?:(?:note|update|warning|status)[^\p{L}]+)?|[.!;]\s+)(${SUBJECT} )?${HELPING_WORDS}(${PARTLY})?$`,
  'iu',
);
/** Like `SENTENCE_START`, but for a status, where a claim may also follow a comma, a date or an "and". */
const CLAUSE_START = new RegExp(
  String.raw`(?:^[^\p{L}]*|(?:[.,;:(|→>~–—]| -|\d[-./]\d\d?[-./]\d{1,4}| and| but)[^\p{L}\p{N}]{0,9})(${SUBJECT} )?${HELPING_WORDS}(${PARTLY})?$`,
  'iu',
);
/** Matches the start of "section 3 of ADR 94" or "the login parts of ADR 94". */
const PART_OF = /^(?:§|(?:section|some|most)\b|[a-z ]{0,80}\b(?:parts?|sections?|portions?) of )/i;
/** Matches "the ADR 94 retry limits", which names only a part of that record. */
const PART_NAMED_AFTER =
  /^the \p{L}+[- ]\d+ (?!(?:decision|record|and|as|because|by|entirely|from|in|on|since|that|which|with)\b)\p{Ll}/u;
/** Matches what follows the reference in "ADR 94 - retry limits only". */
const ONLY_A_PART = /^[*_]* [–—-] [^,;()]{1,80} only[*_]*(?: \(|[.;]|$)/;
/** Matches the start of "the decision in ADR 94 to retry". That record may have other decisions too. */
const DECISION_IN = /^[a-z ]{1,50} in /i;
/** Matches a value that names no record, such as "none", "n/a" or a `{placeholder}`. */
const NOTHING = /^\W*(?:$|(?:none|nothing|no|n\/a|na|null|false|tbd|keine?|this|it)\b|\{)/i;
/** Fields in which MADR and its relatives list related records. */
const LINKS_FIELD = /^(?:links?|related.*|relations?(?:hips?)?|references|see also|meta ?data)$/;
const MAX_LOOKBEHIND = 120;
const MAX_LOOKAHEAD = 2_000;

/** `superseded-by` and `supersededby` become `superseded by`. */
const toWords = (field: string): string =>
  field
    .toLowerCase()
    .replaceAll('-', ' ')
    .replace(/(?<=ed)by$/, ' by');

/** Whether a field's name is the start of a claim, as `superseded-by` and `replaces` are. */
function isClaimField(field: string): boolean {
  const [match] = toWords(field).matchAll(VERB);
  if (match === undefined || !CLAUSE_START.test(toWords(field).slice(0, match.index))) return false;
  const rest = toWords(field).slice(match.index + match[0].length);
  return new RegExp(`^(?: ${IN_PART})?(?: (?:${PREPOSITION}))?(?:: | ${LEAD_IN})$`).test(`${rest}: `);
}

interface ClaimSource {
  readonly place: ReplacementClaim['place'];
  readonly field: string | undefined;
  /** The field's name, if it is a part of the claim. */
  readonly label: string;
  readonly text: string;
}

/** Matches the words before a claim that no longer applies: `was: `, or the `~~` that starts struck text. */
const OUTDATED_START = /\bwas: *$|~~[^~]*$/;

/** Matches a text whose last line is a list item, and captures the item's indentation. */
const LIST_ITEM_START = /(?:^|\n)([ \t]*)[-*+] [^\n]*$/;

/**
 * Reads the claim around one match of `VERB`.
 * @returns nothing if it isn't a claim, and two claims if some of its references are partial and others aren't
 */
function readClaims(
  { place, field, label, text }: ClaimSource,
  match: RegExpExecArray,
  links: LinkResolver,
): readonly ReplacementClaim[] {
  const { 0: verb, 2: retired, 3: amended, 4: replaces, index } = match;

  // 1. The words before the verb must make this record its subject, and must not mark the claim as outdated.
  const before = text.slice(Math.max(0, index - MAX_LOOKBEHIND), index);
  const lineStart = before.slice(before.lastIndexOf('\n') + 1).replaceAll(/[*_]/g, '');
  const isLabeled = index < label.length;
  const start = (place === 'status' ? CLAUSE_START : SENTENCE_START).exec(lineStart);
  const isOutdated = OUTDATED_START.test(lineStart.replaceAll(/~~[^~]*~~/g, ''));
  if (start === null || isOutdated) return [];
  const [, subject, partly] = start;
  // A wrapped line may start in the middle of a sentence about something else.
  const isWrapped = /[\p{L},]\n[ \t>]*$/u.test(before) && /^\p{Ll}/u.test(verb);
  if (place !== 'status' && isWrapped) return [];

  // 2. The words after it must fit the verb: "deprecated" needs a preposition, and "replaces" takes none.
  // In `[Superseded by ADR 92](0092-queue.md)`, the whole claim is the link.
  const isInLink = before.endsWith('[') && /^[^[\]\n]*\]\(/.test(text.slice(index, index + MAX_LOOKAHEAD));
  const after = text.slice(index + verb.length, index + MAX_LOOKAHEAD);
  const [gap = '', inPart, word, arrow] = GAP.exec(after) ?? [];
  const hasPreposition = word !== undefined || arrow !== undefined;
  const needsPreposition = retired !== undefined || amended !== undefined;
  if (needsPreposition && !hasPreposition) return [];
  if (replaces !== undefined && hasPreposition) return [];

  // 3. At least one reference must follow.
  const isExplicit = isLabeled || place === 'status';
  const listStart = isInLink ? index - 1 : index + verb.length + gap.length;
  const [, indent] = (isLabeled ? null : LIST_ITEM_START.exec(before)) ?? [];
  // A claim in a list item ends with that item.
  const itemEnd = indent === undefined ? /$/ : new RegExp(String.raw`\n[ \t]{0,${indent.length}}[-*+] `);
  const [rest = ''] = text.slice(listStart, index + MAX_LOOKAHEAD).split(itemEnd, 1);
  const [restOfLine = ''] = rest.split('\n', 1);
  // "Superseded" and "Deprecated, see below" name no record.
  const expectsReference = isExplicit && (replaces !== undefined || (hasPreposition && !/^s/i.test(word ?? '')));
  const { references, end } = readReferences(rest, links, { isExplicit, allowsTitle: expectsReference });
  if (references.length === 0 || (references[0]?.isText === true && (NOTHING.test(rest) || isPlaceholder(restOfLine))))
    return [];

  // 4. Decide whether the whole record is replaced, or only a part of it.
  const [remainder = ''] = rest.slice(end).split(/\n|\.\s/, 1);
  const isLimit = (words: string): boolean =>
    isPartialReplacement(`superseded by it${words}`) || (replaces !== undefined && LIMITING_WORDS.test(words));
  const isAllPartial =
    [partly, inPart, amended].some((words) => words !== undefined) ||
    ((references.at(-1)?.remark ?? '') === '' && isLimit(remainder)) ||
    (references[0]?.isText !== true && DECISION_IN.test(rest) && /\p{L}/u.test(remainder)) ||
    (replaces !== undefined && (PART_OF.test(rest) || PART_NAMED_AFTER.test(rest) || ONLY_A_PART.test(remainder)));

  // A limit in parentheses concerns only the reference before it.
  return [...Map.groupBy(references, ({ remark = '' }) => isAllPartial || isLimit(remark))].map(
    ([isPartial, group]) => ({
      direction: replaces === undefined ? 'successor' : 'predecessor',
      isPartial,
      place: place === 'prose' && subject !== undefined ? 'metadata' : place,
      field,
      // A list that is only partly linked stays whole.
      text:
        group.length < references.length
          ? ''
          : links.rewrite(text.slice(Math.max(Math.min(index, listStart), label.length), listStart + end)),
      references: group,
    }),
  );
}

/** Finds an item such as "The login parts of ADR 94" in a list of replaced records. */
function findReplacedParts({ place, field, text }: ClaimSource, links: LinkResolver): readonly ReplacementClaim[] {
  if (place === 'prose') return [];
  return [...text.matchAll(/\b(?:parts?|sections?|portions?) of /gi)].map(({ 0: words, index }) => {
    const rest = text.slice(index + words.length, index + MAX_LOOKAHEAD);
    const { references } = readReferences(rest, links, { isExplicit: false, allowsTitle: false });
    return { direction: 'predecessor', isPartial: true, place, field, text: words, references: references.slice(0, 1) };
  });
}

function toClaimSource(field: string, value: string): ClaimSource {
  if (!isClaimField(field)) {
    if (field === 'status') return { place: 'status', field, label: '', text: value };
    return { place: LINKS_FIELD.test(field) ? 'metadata' : 'prose', field, label: '', text: value };
  }
  const label = `${toWords(field)}: `;
  return { place: 'metadata', field, label, text: label + value };
}

/** Matches a remark at the end of a title, as in `Use SOAP (superseded by ADR 12)`, and captures its text. */
const TITLE_REMARK = /[([]([^([]*)[)\]]$/;

/** @param entry a record whose links haven't been rewritten yet */
export function findClaims(
  { title, fields, body = '' }: Pick<ParsedEntry, 'title' | 'fields' | 'body'>,
  links: LinkResolver,
): readonly ReplacementClaim[] {
  const passages = Object.entries(fields).map(([field, value]) => toClaimSource(field, value));
  // Without sections, the text above the fields is the whole record.
  const [introduction = ''] = body.split(/^#+ /m, 1);
  passages.push(
    { place: 'metadata', field: undefined, label: '', text: introduction },
    { place: 'prose', field: undefined, label: '', text: body.slice(introduction.length) },
    { place: 'prose', field: undefined, label: '', text: TITLE_REMARK.exec(title)?.[1] ?? '' },
  );
  // The status comes first, because its successor is preferred.
  return passages
    .toSorted((a, b) => Number(b.place === 'status') - Number(a.place === 'status'))
    .flatMap((passage) => {
      if (passage.text.search(VERB) === -1) return [];
      const text = blankFencedCode(passage.text);
      const claims = [...text.matchAll(VERB)].flatMap((match) => readClaims({ ...passage, text }, match, links));
      return [...claims, ...findReplacedParts({ ...passage, text }, links)];
    });
}
