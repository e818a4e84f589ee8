/**
 * Summarizes a decision record by picking the sentence or two in which it says what was decided.
 *
 * `summarize` tries the likely sections in turn. `listSentences` turns a section into plain sentences, without
 * boilerplate and without the options that were rejected.
 *
 * The result of `summarize` is stored in a record's entry, and hashed. If it changed, a retracted record would look
 * like new text, and could be shared again. To change what readers see, change `extractSummary`.
 */

import { scanBlocks } from '../../base/blocks';
import { isPlaceholder } from '../../model/context-files/fields';
import { capitalize } from '../../model/fields/labels';
import { splitSentences } from '../../model/fields/plain';
import type { RecordParts } from './formats/decision-record';
import { classifyFieldName, isSummaryHeading, normalizeFieldName } from './formats/field-names';
import { toPlainText } from './plain-text';

const ENOUGH_WORDS = 18;
const MAX_WORDS = 50;
/** A single sentence is cut only beyond this length. */
const MAX_LENGTH = 480;
const MAX_SCANNED_LENGTH = 8_000;

/** Matches the headings and labels above text that isn't the decision. */
const OTHER_TOPIC =
  /\b(?:rejected|discarded|not chosen|alternatives?|options|considered|pros|cons|drivers|criteria|non.goals|contents|consequences|status)\b|^option\b/i;
const CHOSEN = /(?<!not )\b(?:chosen|selected|accepted|adopted)\b/i;
/** Matches a sentence that reports a decision: "We chose Redis", "It was decided …" or "Chosen option: …". */
const DECIDES =
  /^chosen \w+|\b(?:we|team)(?:'ve|’ve| have| has| therefore| ultimately)* (?:decided?|chose|choose|chosen|agreed?|selected|opted|settled|propose)\b(?! not| against)|\b(?:decision (?:is|was)(?: made)? to|(?:was|been|is) (?:decided|chosen|selected)|this \w+ proposes)\b/i;
/** Matches a weaker sign of a decision: "We will …" or "We use …". */
const INTENDS = /\bwe(?: will| shall|['’]ll| are going to| use| adopt)\b/i;
/** Matches a sentence about an option that wasn't chosen: "Kafka was ruled out" or "We also considered Kafka". */
const REJECTS =
  /^(?:rejected|alternatives?|(?:good|bad|neutral), because)\b|\b(?:was|were|is|are|we) (?:also |first )?(?:rejected|discarded|ruled out|not chosen)\b|\bwe (?:also |first |have )?(?:considered|evaluated|looked at)\b/i;
/** Matches words that say nothing in a summary, such as MADR's "because comes out best (see below)". */
const EMPTY_REASON = /,? because (?:it )?comes out best(?: \(see [^()]{1,60}\))?(?=\.|$)| \(see (?:below|above)\)/gi;
/** Matches a sentence that introduces a list or an example, as "We will do the following:" does. */
const POINTS_AHEAD = /[:：]$|\b(?:as follows|the following(?: \w+){0,3}|below)\.?$/i;
/** Matches metadata, cross-references and a site's markup, such as "Date: …", "See …" or `:::note`. */
export const BOILERPLATE =
  /^(?:(?:status|date|authors?|deciders|tags|technical story|note)\b.{0,3}:|(?:see|related to)\b|https?:\S+$|(?:accepted|approved|proposed|implemented)(?: (?:and|on|by|in) .{0,30})?\W{0,3}$|the key ?words\b|\[!|:::|\{[{%:]|import .* from )/i;

/** Chinese and Japanese have no spaces, so three of their characters count as a word. */
const countWords = (text: string): number => text.split(' ').length + (text.match(/[\u3040-\u9FFF]/g)?.length ?? 0) / 3;
const endSentence = (text: string): string =>
  /[.!?。…]["”)]?$/.test(text) ? text : `${text.replace(/ ?[,;:：]$/, '')}.`;

interface SectionBlock {
  readonly kind: 'paragraph' | 'item' | 'heading' | 'other';
  readonly text: string;
}

/** Matches a paragraph that is really a table or a link definition, such as `[docs]: https://…`. */
const TABLE_OR_DEFINITION = /^\||-\s?\|\s?:?-|^\[[^[\]]+\]: /;
const CHECKBOX = /^\[[ x]\] /i;
/** Matches a bold first line without punctuation, such as `**Use Redis**`, if the next line starts with a capital. */
const BOLD_FIRST_LINE = /^(\*\*[^*\n]+[^*\n.:])\*\* *\n(?= *\p{Lu})/u;

/** Lists a section's paragraphs and top-level items, without the subsections about other options. */
function listSectionBlocks(section: string): readonly SectionBlock[] {
  const source = section.slice(0, MAX_SCANNED_LENGTH).replaceAll(/^ {0,3}> ?/gm, '');
  const blocks: SectionBlock[] = [];
  // The level of the heading whose subsection is being skipped, or `Infinity` while none is.
  let skippedLevel = Infinity;
  for (const block of scanBlocks(source)) {
    if (block.kind === 'heading' && block.level <= skippedLevel) {
      const heading = toPlainText(source.slice(block.textStart, block.textEnd));
      skippedLevel = OTHER_TOPIC.test(heading) && !CHOSEN.test(heading) ? block.level : Infinity;
    }
    if (skippedLevel !== Infinity || block.kind === 'item' || block.depth > 1) continue;

    const text = source.slice(block.start, block.end);
    if (block.kind !== 'paragraph' || TABLE_OR_DEFINITION.test(text)) {
      if (block.depth === 0) blocks.push({ kind: block.kind === 'heading' ? 'heading' : 'other', text: '' });
      continue;
    }

    // A bold line serves as a heading. Without a period, it would run into the sentence on the next line.
    const punctuated = text.replace(CHECKBOX, '').replace(BOLD_FIRST_LINE, '$1**. ');
    blocks.push({
      kind: block.depth > 0 ? 'item' : 'paragraph',
      text: toPlainText(punctuated).replaceAll(EMPTY_REASON, ''),
    });
  }
  return blocks;
}

/** Takes the first text, and then more until there are `enoughWords`, or the next would exceed `maxWords`. */
function takeWords(texts: readonly string[], maxWords: number, enoughWords = maxWords): readonly string[] {
  let count = 0;
  return texts.filter((text, index) => {
    const isNeeded = count < enoughWords;
    count += countWords(text);
    return index === 0 || (isNeeded && count <= maxWords);
  });
}

/** Matches a sentence that makes no sense without what follows it, such as "The steps are" or "See the list below". */
const UNFINISHED_STATEMENT =
  /\b(?:following|below|here)\b|\b(?:is|are|be|to|will|that|of|as|by|with|like|looks?|because|includes?)$/i;

/** Matches the end of a sentence that introduces a list, such as ", as follows:". */
const LEAD_IN_END = /,?(?: (?:as follows|like (?:this|so)|for example|as (?:\w+ )?below))? ?[:：.]?$/i;
const PREPOSITIONS = ['with', 'for', 'in', 'using', 'by', 'according to', 'based on'];
const POINTING_WORDS = ['the following', 'these', 'this'];
/** Matches a last phrase that points to other text, such as " with the following settings". */
const POINTING_PHRASE = new RegExp(
  String.raw`,? (?:${PREPOSITIONS.join('|')}) (?:${POINTING_WORDS.join('|')})(?: \S+){0,4}$`,
  'i',
);
/** Matches a sentence that breaks off, such as "We will" or "We chose Redis because". */
const BREAKS_OFF = /\b(?:because|will|to|that|are|is)$/;

/** Completes "We will:" with the list below it. Without a list, keeps what the sentence says by itself. */
function completeLeadIn(leadIn: string, items: readonly string[]): string {
  const start = leadIn.replace(LEAD_IN_END, '');
  if (items.length > 0) {
    const clauses = items.map((item) => (splitSentences(item)[0] ?? '').replace(/ ?[.,;:。]$/, ''));
    const taken = takeWords(clauses, MAX_WORDS - countWords(start));
    const omitted = taken.length < items.length ? ` (and ${items.length - taken.length} more)` : '';
    return `${start}: ${taken.join('; ')}${omitted}`;
  }

  const statement = start.replace(POINTING_PHRASE, '');
  const isFragment = countWords(statement) < 4 || UNFINISHED_STATEMENT.test(statement);
  return isFragment ? '' : statement;
}

function isWorthQuoting(sentence: string): boolean {
  if (isPlaceholder(sentence) || BOILERPLATE.test(sentence) || sentence.endsWith('?')) return false;
  return DECIDES.test(sentence) || !REJECTS.test(sentence);
}

/** Lists the sentences of a section that could be part of a summary. A list is joined to the sentence before it. */
function listSentences(section: string): readonly string[] {
  const sectionBlocks = listSectionBlocks(section);
  const sentences: string[] = [];
  for (let index = 0; index < sectionBlocks.length; index++) {
    const { kind, text = '' } = sectionBlocks[index] ?? {};
    // Without its heading, a subsection's text could pass for more of the decision.
    if (kind === 'heading' && sentences.some((sentence) => DECIDES.test(sentence))) break;

    const blockSentences = [...splitSentences(text)];
    const last = blockSentences.at(-1) ?? '';
    const isLeadIn = POINTS_AHEAD.test(last) || BREAKS_OFF.test(last);
    if (isLeadIn) {
      // Consume the list items that follow the paragraph.
      const items: string[] = [];
      while (kind === 'paragraph' && sectionBlocks[index + 1]?.kind === 'item') {
        index++;
        items.push(sectionBlocks[index]?.text ?? '');
      }

      const isOtherTopic = OTHER_TOPIC.test(last) && !DECIDES.test(last) && !INTENDS.test(last);
      const keptItems = items.filter((item) => item !== '' && !REJECTS.test(item));
      blockSentences[blockSentences.length - 1] = isOtherTopic ? '' : completeLeadIn(last, keptItems);
    }
    sentences.push(...blockSentences);
  }

  return sentences.filter(isWorthQuoting).map((text) => endSentence(text.trim()));
}

/** The words that are ignored when a sentence is compared with the title. */
const FILLER = new Set(
  'we will shall have decided to use using the a an for of in as our chosen option is be'.split(' '),
);
const listWords = (text: string): readonly string[] =>
  normalizeFieldName(text)
    .split(' ')
    .filter((word) => !FILLER.has(word));

/** Cuts a text that is too long, at a late comma or semicolon if it has one, and otherwise at a space. */
function shorten(text: string): string {
  if (text.length <= MAX_LENGTH) return text;
  const start = text.slice(0, MAX_LENGTH).toWellFormed();
  const upToLateComma = /^.{200,}(?=[,;] )/.exec(start)?.[0];
  return `${upToLateComma ?? start.replace(/ \S*$/, '')}…`;
}

/** Matches "decision outcome", "conclusion" or "chosen option", but not "decision drivers". */
const DECISION_SECTION =
  /^(?:decisions?(?! (?:drivers?|makers?|date|criteria|log|record|owners?|status|matrix|factors|context|history))(?: .*)?|conclusions?|recommendations?|(?:chosen|selected|preferred|recommended) \w+)$/;
/** Matches "proposal", "proposed solution" or "detailed design". */
const PROPOSAL_SECTION = /^(?:proposals?|(?:proposed|suggested) \w+|solution|(?:detailed )?design|approach)$/;

const isProposalHeading = (name: string): boolean => PROPOSAL_SECTION.test(normalizeFieldName(name));

/** Whether a heading introduces what was decided, as opposed to what an RFC proposes. */
function isDecisionHeading(name: string): boolean {
  const namesDecision = classifyFieldName(name) === 'decision' || DECISION_SECTION.test(normalizeFieldName(name));
  return namesDecision && !isProposalHeading(name);
}

/** Whether a heading introduces an overview of the whole record, such as "Summary", but not "Introduction". */
function isOverviewHeading(name: string): boolean {
  if (isSummaryHeading(name) && !/intro/i.test(name)) return true;
  return /^(?:description|executive summary)$/i.test(name);
}

/** Lists the sentences in the first few sections with a wanted heading. */
function readSections({ parts }: RecordParts, isWanted: (name: string) => boolean): readonly string[] {
  const sections = parts.filter(({ name }) => isWanted(name)).slice(0, 5);
  return sections.flatMap(({ name, text }) => {
    // A heading such as "Decision: Use Redis" has some of the text.
    const textInHeading = /: (.+)/.exec(name)?.[1] ?? '';
    return listSentences(`${textInHeading}\n\n${text}`);
  });
}

/** Drops the sentences before the first that matches, or all of them if none does. */
function startAtMatch(sentences: readonly string[], pattern: RegExp): readonly string[] {
  const index = sentences.findIndex((sentence) => pattern.test(sentence));
  return index === -1 ? [] : sentences.slice(index);
}

function readDecision(record: RecordParts): readonly string[] {
  const standard = readSections(record, (name) => isDecisionHeading(name) && classifyFieldName(name) === 'decision');
  return standard.length > 0 ? standard : readSections(record, isDecisionHeading);
}

/** Yields the passages in which the author has summed the record up, best first. */
function* listStatedPassages(record: RecordParts, decision: readonly string[]): Generator<readonly string[]> {
  // The decision section, from a sentence such as "We chose …" on, and then from its start
  const startsWithIntent = INTENDS.test(decision[0] ?? '');
  if (!startsWithIntent) yield startAtMatch(decision.slice(0, 8), DECIDES);
  yield decision;

  // The rationale, if the decision only repeats the title
  if (decision.length > 0) yield readSections(record, (name) => classifyFieldName(name) === 'rationale');

  yield readSections(record, isOverviewHeading);
}

/** Yields the passages that could serve as the summary, best first. Each is read only when it is asked for. */
function* listPassages(record: RecordParts): Generator<readonly string[]> {
  const decision = readDecision(record);
  yield* listStatedPassages(record, decision);
  yield readSections(record, isProposalHeading);

  // "We chose …" and then "We will …", in any section
  const opening = listSentences(record.body);
  const anywhere = [...opening, ...readSections(record, (name) => !OTHER_TOPIC.test(name))];
  yield startAtMatch(anywhere, DECIDES);
  yield startAtMatch(anywhere, INTENDS);

  // If the record states no decision, its problem is the best description.
  if (decision.length === 0) {
    const problem = readSections(record, (name) => isSummaryHeading(name) || classifyFieldName(name) === 'context');
    yield [...opening.filter((text) => countWords(text) > 3), ...problem];
  }
}

function takeFirstPassage(title: string, passages: Iterable<readonly string[]>): string {
  const titleWords = new Set(listWords(title));
  const addsToTitle = (sentence: string): boolean => listWords(sentence).some((word) => !titleWords.has(word));

  for (const passage of passages) {
    const sentences = passage.slice(0, 12).filter(addsToTitle);
    if (sentences.length === 0) continue;
    const summary = shorten(takeWords(sentences, MAX_WORDS, ENOUGH_WORDS).join(' '));
    return summary.replace(/^(?:we|the|use|to|an?) /, capitalize);
  }
  return '';
}

/** Returns a sentence or two that say what was decided, or '' if the record says no more than its title. */
export const summarize = (title: string, record: RecordParts): string => takeFirstPassage(title, listPassages(record));

/** Like {@link summarize}, but reads only a decision or summary section, and never guesses. */
export const readStatedSummary = (title: string, record: RecordParts): string =>
  takeFirstPassage(title, listStatedPassages(record, readDecision(record)));

/** Whether a record has a decision or summary section. */
export const hasStatedSummary = ({ parts }: RecordParts): boolean =>
  parts.some(
    ({ name }) => classifyFieldName(name) === 'decision' || isDecisionHeading(name) || isOverviewHeading(name),
  );
