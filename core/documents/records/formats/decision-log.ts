/** Parses a decision log: one file with many decisions, as sections, table rows or dated list items. */

import { scanBlocks } from '../../../base/blocks';
import { findDate, type FoundDate } from '../../../model/context-files/dates';
import { findContentEnd } from '../../../model/context-files/entry-bounds';
import { isAboutFile } from '../../../model/context-files/outline';
import {
  convertRecordToDecision,
  isTemplate,
  countStandardFields,
  splitRecord,
  type RecordParts,
} from './decision-record';
import { findParallelSections, groupDecisionParts, findDecisionSections } from './decision-sections';
import { isStandardFieldName, classifyFieldName } from './field-names';
import { LINK_TO_FILE, addDecisionHeadings } from './inferred-headings';
import { findLabeledParts } from './labels';
import type { ParsedEntries, ParsedEntry, SkippedText } from './parsed-entries';
import { type Section, buildSectionTree } from './section-tree';
import { isDecisionsTitle, isLogTitle } from './source-locations';
import { isLogTable, readLogTable, findTables } from './tables';
import { isOnlyNumber, extractLeadingPhrase, removeTitleNumber } from './titles';

/** Matches a numbering prefix such as `D-001 — `, `ADR 97: ` or `[DEC-12] `. */
const NUMBER_PREFIX = /^\[?([A-Z][A-Za-z]{0,11})[-_ #]?(\d{1,5})\]?(?:[ \t]*[.:)–—-]+[ \t]*|[ \t]+)(?=\S)/;

/** Matches a numbered or dated title such as `26. Redis` or `2024-03-04 Redis`. */
const NUMBERED_TITLE = /^\W*\d+(?:[.):-]|\W+\p{L})/u;

/** Parses decisions written as list items, such as `- Use Redis, because …`. */
function readListDecisions(text: string) {
  const entries: ParsedEntry[] = [];
  let remainingText = '';
  let offset = 0;
  const blocks = scanBlocks(text);
  for (const item of blocks) {
    if (item.kind !== 'item' || item.depth > 0) continue;
    const itemText = text.slice(item.contentStart, item.end).trim();
    const decision = itemText.replaceAll(/^ {1,4}/gm, '');
    const title = extractLeadingPhrase(decision);
    if (title === undefined || LINK_TO_FILE.test(decision)) continue;

    remainingText += text.slice(offset, item.start);
    offset = item.end;
    entries.push({
      type: 'decision',
      key: title,
      title,
      excerpt: decision,
      fields: omitRepeatedTitle({ decision }, title),
    });
  }

  return {
    entries,
    rest: (remainingText + text.slice(offset)).trim(),
    startsWithParagraph: blocks[0]?.kind === 'paragraph',
  };
}

/** Omits the decision field if it only repeats the title. */
function omitRepeatedTitle(
  { decision = '', ...otherFields }: ParsedEntry['fields'],
  title: string,
): ParsedEntry['fields'] {
  return decision === '' || decision.replace(/[.:]$/, '') === title ? otherFields : { ...otherFields, decision };
}

/** Moves a prefix such as `D-001` from the title to the key, if it has several digits or others share its label. */
function removeNumberPrefixes(entries: readonly ParsedEntry[]): readonly ParsedEntry[] {
  const entriesByLabel = Map.groupBy(entries, ({ title }) => NUMBER_PREFIX.exec(title)?.[1]);
  return entries.map((entry) => {
    const [prefix = '', label, digits = ''] = NUMBER_PREFIX.exec(entry.title) ?? [];
    if (label === undefined || ((entriesByLabel.get(label)?.length ?? 0) < 2 && digits.length < 2)) return entry;
    return { ...entry, key: `${label}-${digits}`, title: entry.title.slice(prefix.length) };
  });
}

/** `2024-03-04: Use UTC` and `Use UTC (2024-03-04)` become `Use UTC`. */
function removeDate(title: string): string {
  const date = findDate(title);
  if (date === undefined || !title.includes(date.text)) return title;
  const [textBefore = '', textAfter = ''] = title.split(date.text, 2);
  // Remove the separator along with the date.
  const [trimmedPrefix = ''] = /^.*[^\s([–—:-]/su.exec(textBefore) ?? [];
  const undatedTitle = `${trimmedPrefix} ${textAfter.replace(/^[\s)\]–—:-]+/, '')}`.trim();
  return /\p{L}/u.test(undatedTitle) ? undatedTitle : title;
}

/** Extracts labeled parts from a "Decision" section, where decision logs often use labels instead of subheadings. */
function expandLabeledParts(record: RecordParts): RecordParts {
  const parts = record.parts.flatMap((part) => {
    if (classifyFieldName(part.name) !== 'decision') return [part];
    const { parts: labeledParts, remainingText } = findLabeledParts(part.text);
    if (!labeledParts.some(({ name }) => isStandardFieldName(name))) return [part];
    return [{ name: part.name, text: remainingText }, ...labeledParts];
  });
  return { ...record, parts };
}

/** Walks a log's sections, and collects the decisions in them and the text that belongs to no decision. */
class DecisionLogReader {
  readonly entries: ParsedEntry[] = [];
  readonly skippedTexts: SkippedText[] = [];
  /** The file's top-level section, if there is exactly one. That section's heading is the file's title. */
  private titleSection: Section | undefined;

  /**
   * @param isNamedAsLog whether the file identifies itself as a decision log. Then a section can be a decision even
   * without labeled parts.
   */
  constructor(
    private readonly decisionSections: ReadonlySet<Section>,
    private readonly isNamedAsLog: boolean,
  ) {}

  /**
   * Reads a section recursively.
   * @param inheritedDate the date from a parent heading
   * @param hasDecisionSibling whether a sibling section is a decision
   */
  readSection(section: Section, inheritedDate?: FoundDate, hasDecisionSibling = false): void {
    const { title, text, sections } = section;
    if (title === '' && sections.length === 1) [this.titleSection] = sections;
    const date = findDate(title) ?? inheritedDate;
    if (this.decisionSections.has(section)) return this.addDecision(section, date);
    const rest = isAboutFile(title) ? text.trim() : this.readText(section, date, hasDecisionSibling);
    if (rest !== '') {
      this.skippedTexts.push({
        description: title === '' ? 'the text at the top of the file' : `the text below "${title}"`,
        text: rest,
      });
    }
    const hasDecisionChild = sections.some((subsection) => this.decisionSections.has(subsection));
    for (const subsection of sections) this.readSection(subsection, date, hasDecisionChild);
  }

  /**
   * Reads the decisions in a section's text, excluding its subsections.
   * @returns the remaining text
   */
  private readText(section: Section, date: FoundDate | undefined, hasDecisionSibling: boolean): string {
    const { title, text, sections } = section;
    const { tables, remainingText } = findTables(text);
    const logTables = tables.filter(isLogTable);
    for (const { entries, skippedTexts } of logTables.map(readLogTable)) {
      this.entries.push(...entries);
      this.skippedTexts.push(...skippedTexts);
    }
    if (logTables.length < tables.length) return text.trim();
    if (!this.isNamedAsLog || sections.length > 0 || remainingText === '') return remainingText;

    const isMeantAsDecision =
      this.decisionSections.size === 0 ||
      findDate(title) !== undefined ||
      (hasDecisionSibling && !isStandardFieldName(title));
    const decisionItems = readListDecisions(remainingText);
    // An unnumbered heading above a list is usually a topic, not a decision.
    const isSingleDecision =
      decisionItems.entries.length === 0 ||
      (section !== this.titleSection && (NUMBERED_TITLE.test(title) || decisionItems.startsWithParagraph));
    if (title !== '' && !isLogTitle(title) && isMeantAsDecision && isSingleDecision && logTables.length === 0) {
      this.addDecision(section, date);
      return '';
    }

    this.entries.push(...decisionItems.entries.map((entry) => ({ ...entry, date })));
    return decisionItems.rest;
  }

  private addDecision({ title: heading, fullText }: Section, inheritedDate: FoundDate | undefined): void {
    const excerpt = fullText.slice(0, findContentEnd(fullText, 0, fullText.length));
    const record = expandLabeledParts(splitRecord(excerpt));
    if (isTemplate('', record)) {
      this.skippedTexts.push({ description: `the template "${heading}"`, text: fullText });
      return;
    }
    const decision = { ...convertRecordToDecision(record, []), excerpt };
    const date = decision.date ?? inheritedDate;
    if (heading === '') {
      const title = extractLeadingPhrase(decision.fields['decision'] ?? '') ?? decision.title;
      this.entries.push({ ...decision, key: title, title, fields: omitRepeatedTitle(decision.fields, title), date });
    } else {
      const title = isOnlyNumber(heading) ? decision.title : removeDate(heading);
      const body = decision.body?.replace(/[.:]$/, '') === title ? undefined : decision.body;
      this.entries.push({ ...decision, key: heading, title, body, date });
    }
  }
}

/**
 * Parses a decision log.
 * @param isNamedAsLog whether the file is named like a decision log, such as `DECISIONS.md`
 * @param isNumbered whether the file name starts with a number, as in `0001-title.md`, which means that the file has
 * a single decision
 */
export function readDecisionLog(text: string, isNamedAsLog: boolean, isNumbered = false): ParsedEntries | undefined {
  const hasStandardFields = countStandardFields(splitRecord(text)) > 0;
  const mayBeSingleRecord = hasStandardFields && (!isNamedAsLog || isNumbered);
  const root = groupDecisionParts(buildSectionTree(mayBeSingleRecord ? text : addDecisionHeadings(text)));
  const decisionSections = findDecisionSections(root);
  if (decisionSections.length === 0 && hasStandardFields) return undefined;

  const needsFallback = decisionSections.length === 0 && isNamedAsLog;
  const sections = needsFallback ? findParallelSections(root) : decisionSections;
  const reader = new DecisionLogReader(new Set(sections), isNamedAsLog);
  reader.readSection(root);
  const entries = removeNumberPrefixes(reader.entries).map((entry) => ({
    ...entry,
    title: removeTitleNumber(entry.title),
  }));
  return entries.length === 0 ? undefined : { entries, skippedTexts: reader.skippedTexts };
}

const findDecisionChapter = ({ sections }: Section): Section | undefined => {
  for (const subsection of sections) {
    const chapter =
      isDecisionsTitle(subsection.title) && subsection.sections.length > 0
        ? subsection
        : findDecisionChapter(subsection);
    if (chapter !== undefined) return chapter;
  }
  return undefined;
};

/** Parses the decisions chapter of a longer document, such as chapter 9 of arc42. */
export function readDecisionChapter(text: string): ParsedEntries | undefined {
  const chapter = findDecisionChapter(buildSectionTree(text));
  const chapterLog = chapter && readDecisionLog(chapter.fullText, true);
  if (chapterLog === undefined) return undefined;
  const otherChapters = text.replace(chapter?.fullText ?? '', () => '').trim();
  if (otherChapters === '') return chapterLog;

  const skippedText = { description: 'the other chapters', text: otherChapters };
  return { ...chapterLog, skippedTexts: [...chapterLog.skippedTexts, skippedText] };
}
