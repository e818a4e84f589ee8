/** Reads one file with many decisions: below headings of any level, in tables, in dated lists. Pure. */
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

/** `D-001 — `, `ADR 7: `, `[DEC-12] ` */
const LABEL = /^\[?([A-Z][A-Za-z]{0,11})[-_ #]?(\d{1,5})\]?(?:[ \t]*[.:)–—-]+[ \t]*|[ \t]+)(?=\S)/;

/** `26. Redis`, `2024-03-04 Redis` */
const COUNTED = /^\W*\d+(?:[.):-]|\W+\p{L})/u;

/** `- Use Redis, because …` */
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

/** A decision that is only its title needs no field. */
function withoutTitle({ decision = '', ...others }: ParsedEntry['fields'], title: string): ParsedEntry['fields'] {
  return decision === '' || decision.replace(/[.:]$/, '') === title ? others : { ...others, decision };
}

/** Takes the labels away that all titles have: `D-001`, `D-002`. */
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
  // What stands between the date and the title goes with the date.
  const [start = ''] = /^.*[^\s([–—:-]/su.exec(before) ?? [];
  const bare = `${start} ${after.replace(/^[\s)\]–—:-]+/, '')}`.trim();
  return /\p{L}/u.test(bare) ? bare : title;
}

/** Below the heading "Decision" of a log, the other parts often have only labels. */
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
  /** The only section of the highest level: its title is that of the file. */
  private only: Section | undefined;

  /** @param isNamed whether the file says that it contains decisions: then sections without labels are decisions too */
  constructor(
    private readonly units: ReadonlySet<Section>,
    private readonly isNamed: boolean,
  ) {}

  /** @param above the day in a heading above @param isBeside whether a section beside it is a decision */
  read(section: Section, above?: FoundDate, isBeside = false): void {
    const { title, text, sections } = section;
    if (title === '' && sections.length === 1) [this.only] = sections;
    const date = findDate(title) ?? above;
    if (this.units.has(section)) return this.take(section, date);
    const rest = isAboutFile(title) ? text.trim() : this.readText(section, date, isBeside);
    if (rest !== '') {
      this.left.push({ what: title === '' ? 'the text at its top' : `the text below "${title}"`, text: rest });
    }
    const hasUnit = sections.some((each) => this.units.has(each));
    for (const each of sections) this.read(each, date, hasUnit);
  }

  /** @returns what is no decision */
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
    // Above a list, a title without a number is often that of a theme.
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

/** @param isNamed whether the file's name says that it contains decisions @param isNumbered or that it is one */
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

/** Reads the chapter about decisions in a longer text, such as chapter 9 of arc42. */
export function readDecisionChapter(text: string): ParsedEntries | undefined {
  const chapter = chapterIn(buildSectionTree(text));
  const log = chapter && readDecisionLog(chapter.whole, true);
  if (log === undefined) return undefined;
  const others = text.replace(chapter?.whole ?? '', () => '').trim();
  return others === '' ? log : { ...log, left: [...log.left, { what: 'the other chapters', text: others }] };
}
