/** Parses a decision log: one file with many decisions, as sections, table rows or dated list items. No I/O. */
import { scanBlocks } from '../markdown/blocks';
import { findDate, type FoundDate } from '../markdown/dates';
import { isAboutFile } from '../markdown/outline';
import { findContentEnd } from '../markdown/parse';
import { groupBy } from '../base/group-by';
import { isStandardFieldName, classifyFieldName } from './field-names';
import type { ParsedEntries, ParsedEntry, SkippedText } from './parsed-entries';
import { findLabeledParts } from './labels';
import { findParallelSections, groupDecisionParts, findDecisionSections } from './decision-sections';
import { LINK_TO_FILE, withDecisionHeadings } from './inferred-headings';
import { isDecisionsTitle, isLogTitle } from './source-locations';
import { recordToDecision, isTemplate, countStandardFields, splitRecord, type RecordParts } from './decision-record';
import { type Section, buildSectionTree } from './section-tree';
import { isLogTable, readLogTable, findTables } from './tables';
import { isOnlyNumber, extractLead, withoutNumber } from './titles';

/** Matches a numbering prefix such as `D-001 — `, `ADR 7: ` or `[DEC-12] `. */
const LABEL = /^\[?([A-Z][A-Za-z]{0,11})[-_ #]?(\d{1,5})\]?(?:[ \t]*[.:)–—-]+[ \t]*|[ \t]+)(?=\S)/;

/** Matches a numbered or dated title such as `26. Redis` or `2024-03-04 Redis`. */
const COUNTED = /^\W*\d+(?:[.):-]|\W+\p{L})/u;

/** Parses decisions written as list items, such as `- Use Redis, because …`. */
function itemsOf(text: string) {
  const entries: ParsedEntry[] = [];
  let rest = '';
  let at = 0;
  const blocks = scanBlocks(text);
  for (const item of blocks) {
    if (item.kind !== 'item' || item.depth > 0) continue;
    const written = text.slice(item.contentStart, item.end).trim();
    const decision = written.replaceAll(/^ {1,4}/gm, '');
    const title = extractLead(decision);
    if (title === undefined || LINK_TO_FILE.test(decision)) continue;
    rest += text.slice(at, item.start);
    at = item.end;
    entries.push({ type: 'decision', key: title, title, fields: withoutTitle({ decision }, title) });
  }
  return { entries, rest: (rest + text.slice(at)).trim(), isBelowText: blocks[0]?.kind === 'paragraph' };
}

/** Omits the decision field if it only repeats the title. */
function withoutTitle({ decision = '', ...others }: ParsedEntry['fields'], title: string): ParsedEntry['fields'] {
  return decision === '' || decision.replace(/[.:]$/, '') === title ? others : { ...others, decision };
}

/** Strips numbering prefixes such as `D-001` and `D-002` if every title has one. */
function withoutLabels(entries: readonly ParsedEntry[]): readonly ParsedEntry[] {
  const labels = groupBy(entries, ({ title }) => LABEL.exec(title)?.[1]);
  return entries.map((entry) => {
    const [whole = '', label, number = ''] = LABEL.exec(entry.title) ?? [];
    if (label === undefined || ((labels.get(label)?.length ?? 0) < 2 && number.length < 2)) return entry;
    return { ...entry, key: `${label}-${number}`, title: entry.title.slice(whole.length) };
  });
}

/** `2024-03-04: Use UTC` and `Use UTC (2024-03-04)` become `Use UTC`. */
function withoutDate(title: string): string {
  const date = findDate(title);
  if (date === undefined || !title.includes(date.text)) return title;
  const [before = '', after = ''] = title.split(date.text, 2);
  // Remove the separator along with the date.
  const [start = ''] = /^.*[^\s([–—:-]/su.exec(before) ?? [];
  const bare = `${start} ${after.replace(/^[\s)\]–—:-]+/, '')}`.trim();
  return /\p{L}/u.test(bare) ? bare : title;
}

/** Extracts labeled parts from a "Decision" section, where decision logs often use labels instead of subheadings. */
function withLabels(record: RecordParts): RecordParts {
  const parts = record.parts.flatMap((part) => {
    const { values, rest } =
      classifyFieldName(part.name) === 'decision' ? findLabeledParts(part.text) : { values: [], rest: '' };
    return values.some(({ name }) => isStandardFieldName(name)) ? [{ name: part.name, text: rest }, ...values] : [part];
  });
  return { ...record, parts };
}

class LogReader {
  readonly entries: ParsedEntry[] = [];
  readonly left: SkippedText[] = [];
  /** The file's top-level section, if there is exactly one. That section's heading is the file's title. */
  private only: Section | undefined;

  /**
   * @param isNamed whether the file identifies itself as a decision log, in which case unlabeled sections also count
   * as decisions
   */
  constructor(
    private readonly units: ReadonlySet<Section>,
    private readonly isNamed: boolean,
  ) {}

  /**
   * Reads a section recursively.
   * @param above the date from a parent heading
   * @param isBeside whether a sibling section is a decision
   */
  read(section: Section, above?: FoundDate, isBeside = false): void {
    const { title, text, sections } = section;
    if (title === '' && sections.length === 1) [this.only] = sections;
    const date = findDate(title) ?? above;
    if (this.units.has(section)) return this.take(section, date);
    const rest = isAboutFile(title) ? text.trim() : this.readText(section, date, isBeside);
    if (rest !== '') {
      this.left.push({
        what: title === '' ? 'the text at the top of the file' : `the text below "${title}"`,
        text: rest,
      });
    }
    const hasUnit = sections.some((each) => this.units.has(each));
    for (const each of sections) this.read(each, date, hasUnit);
  }

  /** Reads the decisions in a section's text, excluding its subsections. @returns the remaining text */
  private readText(section: Section, date: FoundDate | undefined, isBeside: boolean): string {
    const { title, text, sections } = section;
    const { tables, rest } = findTables(text);
    const logs = tables.filter(isLogTable);
    for (const { entries, left } of logs.map(readLogTable)) {
      this.entries.push(...entries);
      this.left.push(...left);
    }
    if (logs.length < tables.length) return text.trim();
    if (!this.isNamed || sections.length > 0 || rest === '') return rest;
    const isMeant = this.units.size === 0 || findDate(title) !== undefined || (isBeside && !isStandardFieldName(title));
    const items = itemsOf(rest);
    // An unnumbered heading above a list is usually a topic, not a decision.
    const isWhole = items.entries.length === 0 || (section !== this.only && (COUNTED.test(title) || items.isBelowText));
    if (title !== '' && !isLogTitle(title) && isMeant && isWhole && logs.length === 0) {
      this.take(section, date);
      return '';
    }
    this.entries.push(...items.entries.map((entry) => ({ ...entry, date })));
    return items.rest;
  }

  private take({ title: heading, whole }: Section, above: FoundDate | undefined): void {
    const record = withLabels(splitRecord(whole.slice(0, findContentEnd(whole, 0, whole.length))));
    if (isTemplate('', record)) {
      this.left.push({ what: `the template "${heading}"`, text: whole });
      return;
    }
    const found = recordToDecision(record, []);
    const date = found.date ?? above;
    if (heading === '') {
      const title = extractLead(found.fields['decision'] ?? '') ?? found.title;
      this.entries.push({ ...found, key: title, title, fields: withoutTitle(found.fields, title), date });
    } else {
      const title = isOnlyNumber(heading) ? found.title : withoutDate(heading);
      const body = found.body?.replace(/[.:]$/, '') === title ? undefined : found.body;
      this.entries.push({ ...found, key: heading, title, body, date });
    }
  }
}

/**
 * Parses a decision log.
 * @param isNamed whether the file is named like a decision log, such as `DECISIONS.md`
 * @param isNumbered whether the file name starts with a number, as in `0001-title.md`, which means that the file holds
 * a single decision
 */
export function readDecisionLog(text: string, isNamed: boolean, isNumbered = false): ParsedEntries | undefined {
  const hasParts = countStandardFields(splitRecord(text)) > 0;
  const root = groupDecisionParts(
    buildSectionTree(hasParts && (!isNamed || isNumbered) ? text : withDecisionHeadings(text)),
  );
  const known = findDecisionSections(root);
  if (known.length === 0 && hasParts) return undefined;
  const reader = new LogReader(new Set(known.length === 0 && isNamed ? findParallelSections(root) : known), isNamed);
  reader.read(root);
  const entries = withoutLabels(reader.entries).map((entry) => ({ ...entry, title: withoutNumber(entry.title) }));
  return entries.length === 0 ? undefined : { entries, left: reader.left };
}

const chapterIn = ({ sections }: Section): Section | undefined => {
  for (const each of sections) {
    const found = isDecisionsTitle(each.title) && each.sections.length > 0 ? each : chapterIn(each);
    if (found !== undefined) return found;
  }
  return undefined;
};

/** Parses the decisions chapter of a longer document, such as chapter 9 of arc42. */
export function readDecisionChapter(text: string): ParsedEntries | undefined {
  const chapter = chapterIn(buildSectionTree(text));
  const log = chapter && readDecisionLog(chapter.whole, true);
  if (log === undefined) return undefined;
  const others = text.replace(chapter?.whole ?? '', () => '').trim();
  return others === '' ? log : { ...log, left: [...log.left, { what: 'the other chapters', text: others }] };
}
