/** Reads instructions for people and agents (AGENTS.md, CLAUDE.md, rules of Cursor and others) as conventions. Pure. */
import { type MarkdownBlock, type ItemBlock, scanBlocks } from '../markdown/blocks';
import { parseContent } from '../markdown/draft';
import { applySplices } from '../markdown/insert';
import { introducesRules } from '../markdown/unparsed-text';
import { isIndexSection } from '../markdown/outline';
import { parseContext } from '../markdown/parse';
import type { ParsedEntries, ParsedEntry, SkippedText } from './parsed-entries';
import { isTableRule, type LabeledPart } from './labels';
import { getRulesScope, isGuide, isRuleFile } from './source-locations';
import { splitTextLines, type Section, buildSectionTree } from './section-tree';
import { extractLead } from './titles';

const MAX_RULE = 300;

/** Whether each line is a sentence, or none is and all begin with a capital: then nobody has wrapped a text. */
function areRules(lines: readonly string[]): boolean {
  const ended = lines.filter((line) => /[.!\u3002]\W{0,3}$/.test(line)).length;
  return ended === lines.length || (ended === 0 && lines.every((line) => /^[\p{Lu}\p{Lo}`"]/u.test(line)));
}

/** A paragraph with the code, table or steps below it. */
interface Said {
  /** Empty if the text begins with something else. */
  readonly paragraph: string;
  readonly whole: string;
}

/** Rules that are short paragraphs or lines become a list. Other texts explain something, and stay whole. */
function asList(texts: readonly Said[]): string | undefined {
  const [first] = texts;
  if (first === undefined || texts.some(({ paragraph, whole }) => paragraph !== whole)) return undefined;
  const lines = first.whole.split('\n');
  const rules = texts.length === 1 && areRules(lines) ? lines : texts.map(({ whole }) => whole);
  if (rules.length < 2 || rules.some((rule) => rule.length > MAX_RULE || /[:|]\s*$/.test(rule))) return undefined;
  return rules.map((rule) => `- ${rule.trim().replaceAll('\n', '\n  ')}\n`).join('');
}

/** `@docs/rules.md` in a line of its own includes another file. `@Data` is Java. */
const INCLUDE = /^@(?=\S*[./])\S+[ \t]*$/;

/** A short line above a list is its heading: `Naming Conventions`, `**Naming**`, `Naming:`. */
const LEAD = /^(?:\*\*|__)?(\p{L}[^\n.!?]{1,60}?):?(?:\*\*|__)?:?$/u;

/** Below such a heading, numbered items only make sense one after the other. */
const STEPS =
  /how to|step|order|priorit|precedence|process|procedure|workflow|checklist|install|set.?up|start|deploy|releas|ablauf|schritt|reihenfolge|étape|paso|passo|stappen|kroki|手順|流程|步骤|顺序/iu;

/** Below such a heading or line, each of them is a rule all the same. */
const RULES = /gotcha|pitfall|mistake|avoid|princip|prinzip|fehler|fallstrick/i;

const LEADS = /[:\uFF1A][*_]{0,3}\s*$/;

/** `Follow these rules:`, and no text that says some of them. */
const isIntroduction = (text: string): boolean => introducesRules(text) && !/[.!?][*_)"']*\s|\u3002/.test(text);

/** What to write before each item; nothing if the list belongs to the text above. @param theme the headings above */
function leadInto(items: readonly string[], isNumbered: boolean, above: string, theme: string): string | undefined {
  const isLed = LEADS.test(above);
  const about = isLed ? `${theme} ${above}` : theme;
  if (isNumbered && (STEPS.test(about) || (isLed && !introducesRules(about) && !RULES.test(about)))) return undefined;
  // One word says nothing by itself. Chinese and Japanese have no spaces.
  const isSaid = items.every((item) => /\S\s+\S|\p{Lo}{4}/u.test(item));
  if (!isSaid && (isNumbered || above !== '')) return undefined;
  if (!isLed || isIntroduction(above)) return '';
  const [, lead] = LEAD.exec(above) ?? [];
  return lead && `${lead}: `;
}

const isItem = (block: MarkdownBlock | undefined): block is ItemBlock => block?.kind === 'item' && block.depth === 0;

/** The blocks of a text, with the items of a list together. */
function groupsOf(text: string): readonly (readonly [MarkdownBlock, ...MarkdownBlock[]])[] {
  const groups: [MarkdownBlock, ...MarkdownBlock[]][] = [];
  let end = 0;
  for (const block of scanBlocks(text)) {
    if (block.start < end || block.kind === 'rule') continue;
    ({ end } = block);
    const last = groups.at(-1);
    if (last !== undefined && isItem(block) && isItem(last[0])) last.push(block);
    else groups.push([block]);
  }
  return groups;
}

/**
 * Takes out lists whose items say something by themselves. What leads into a list belongs to its items: `Never:`. What
 * only says that rules follow is the introduction.
 */
function listApart(text: string, theme: string) {
  const texts: { readonly paragraph: string; readonly start: number; end: number }[] = [];
  let list = '';
  let introduction = '';
  let isOpen = false;
  for (const group of groupsOf(text)) {
    const [first] = group;
    const items = group.filter(isItem);
    const start = text.lastIndexOf('\n', first.start) + 1;
    // Here, only a rule directly below a paragraph makes a heading.
    const end = first.kind === 'heading' ? first.textEnd : (group.at(-1) ?? first).end;
    const isText = (first.kind === 'paragraph' || first.kind === 'heading') && first.depth === 0;
    const isParagraph = isText && !isTableRule(text.slice(start, end).split('\n', 2)[1] ?? '');
    const last = isOpen ? texts.at(-1) : undefined;
    // Only a paragraph with nothing below it can lead into a list.
    const isBare = last?.paragraph.length === (last?.end ?? 0) - (last?.start ?? 0);
    const above = last === undefined ? '' : isBare ? last.paragraph : '…';
    const said = items.map((item) => text.slice(item.contentStart, item.end).replace(/^\[[ xX]\][ \t]+/, ''));
    const lead = items[0] && leadInto(said, items[0].ordered, above, theme);
    if (lead !== undefined) {
      for (const [at, item] of items.entries()) {
        const width = item.contentStart - item.start;
        const marker = item.ordered ? '-'.padEnd(Math.min(5, width)) : text.slice(item.start, item.contentStart);
        list += `${marker}${lead}${said[at] ?? ''}\n`;
      }
      if (LEADS.test(above)) texts.pop();
      if (LEADS.test(above) && lead === '') introduction += `${above}\n\n`;
      isOpen = false;
    } else if (last === undefined || isParagraph) {
      texts.push({ paragraph: isParagraph ? text.slice(start, end) : '', start, end });
      isOpen = true;
    } else last.end = end;
  }
  const wholes = texts.map((each) => ({ paragraph: each.paragraph, whole: text.slice(each.start, each.end) }));
  return { list, texts: wholes, introduction: introduction.trim() };
}

/** Gives a text without headings those that its author meant. */
function withHeadings(text: string): string {
  const blocks = scanBlocks(text).filter(({ depth }) => depth === 0);
  const splices = blocks.flatMap(({ kind, start, end }, index) => {
    const isAbove = kind === 'paragraph' && blocks[index + 1]?.kind === 'item';
    const [, title] = (isAbove ? LEAD.exec(text.slice(start, end)) : undefined) ?? [];
    return title === undefined ? [] : [{ span: { start, end }, text: `## ${title}\n\n` }];
  });
  return applySplices(text, splices);
}

/** Whether a setting says which files the rules are for. */
export const isScope = ({ name }: LabeledPart): boolean =>
  /^(?:globs?|apply_?to|paths?|file_?match_?pattern)$/i.test(name);

/** `src/*.{ts,tsx}, *.md`: commas in braces separate nothing. */
const patternsIn = (text: string): readonly string[] => text.match(/(?:[^,{}]|\{(?:[^{}]|\{[^{}]*\})*\})+/g) ?? [];

/** Which files the rules are for, as a line below each rule. */
function scopeOf(settings: readonly LabeledPart[], folder: string | undefined): string | undefined {
  const patterns = settings
    .filter(isScope)
    .flatMap(({ text }) => patternsIn(text))
    .map((pattern) => pattern.trim())
    .filter((pattern) => !['', '*', '**', '**/*'].includes(pattern))
    .map((pattern) => (folder === undefined ? pattern : `${folder}/${pattern}`));
  if (patterns.length === 0 && folder !== undefined) patterns.push(`${folder}/**`);
  return patterns.length === 0 ? undefined : `Applies to: ${patterns.map((pattern) => `\`${pattern}\``).join(', ')}`;
}

/** `Build`, `Code style`: alone, it says nothing to somebody who reads the rule elsewhere. */
const THEME = /^\S+(?:\s+\S+){0,2}$/;

const LINK = /^(?:[-*+]|\d+[.)])\s+\[[^\]]*\]\(#[^)]*\)$/;

/** A list of links to the sections of the same file. */
const isContents = (text: string): boolean =>
  text.split('\n').every((line) => line.trim() === '' || LINK.test(line.trim()));

/**
 * @param text with LF line ends, without front matter and comments
 * @param fileName the title of a text that has none
 */
export function readGuidelines(
  text: string,
  settings: readonly LabeledPart[],
  file: string,
  fileName: string,
): ParsedEntries {
  const entries: ParsedEntry[] = [];
  const left: SkippedText[] = [];
  const titles = new Set<string>();
  const scope = scopeOf(settings, getRulesScope(file));

  const add = (key: string, entry: Pick<ParsedEntry, 'id' | 'title' | 'body' | 'section'>): void => {
    const title = entry.title === '' ? (extractLead(entry.body ?? '') ?? fileName) : entry.title;
    // A title that was found in the text stays there too, unless it is all.
    const said = entry.body?.replace(/[.:]$/, '') === title ? undefined : entry.body;
    const body = [said, scope].filter((part) => part !== undefined).join('\n\n') || undefined;
    entries.push({ ...entry, type: 'convention', key, fields: {}, title, body });
  };

  /** Each item of a list is a rule, and each short paragraph. @param parent the title of the section above */
  const take = (said: string, title: string, parent?: string, isRepeated = false): void => {
    if (said === '') return;
    if (isContents(said)) {
      left.push({ what: 'its table of contents', text: said });
      return;
    }
    const { list, texts, introduction } = listApart(said, `${parent ?? ''} ${title}`);
    if (introduction !== '') left.push({ what: 'the introduction to a list', text: introduction });
    const rules = asList(texts);
    if (rules === undefined && texts[0] !== undefined) {
      const [{ paragraph }] = texts;
      const whole = texts.map((each) => each.whole).join('\n\n');
      const line = paragraph.replaceAll(/\s+/g, ' ').trim();
      const isRule = paragraph !== '' && paragraph.length <= MAX_RULE && !LEADS.test(paragraph);
      const told = THEME.test(title) ? (isRule ? line : extractLead(line)) : undefined;
      const more = isRule && told !== undefined ? whole.slice(paragraph.length).replace(/^\s*\n/, '') : whole;
      const named = told === undefined ? title : `${title}: ${told}`;
      add(title, { title: named, body: more === '' ? undefined : more, section: parent });
    }
    // Some names are taken in our file.
    const name = isIndexSection(title) ? `${title} rules` : title;
    const section = title === '' ? parent : isRepeated && parent !== undefined ? `${parent}: ${title}` : name;
    for (const { content, id } of parseContext('convention', `${rules ?? ''}${list}`).entries) {
      const { title: item, body } = parseContent('convention', content);
      add(`${title}\n${item}`, { id, title: item, body, section });
    }
  };

  const read = ({ title, text: own, sections }: Section, parent?: string): void => {
    const said = own.trim();
    if (said === '' && sections.length === 0) left.push({ what: 'an empty section', text: title });
    take(said, title, parent, titles.has(title));
    titles.add(title);
    for (const each of sections) read(each, title === '' ? parent : title);
  };

  const lines = splitTextLines(text).map(({ text: line, isCode }) => {
    if (isCode || !INCLUDE.test(line)) return line;
    left.push({ what: `the reference to ${line.slice(1).trim()}`, text: line });
    return '';
  });
  const clean = lines.join('\n');
  const plain = buildSectionTree(clean);
  const headed = plain.sections.length === 0 ? withHeadings(clean) : clean;
  const root = headed === clean ? plain : buildSectionTree(headed);
  const [first] = root.sections;
  // The only heading of the highest level is the file's title, and the text below it an introduction.
  const titled = root.sections.length === 1 && first !== undefined && first.sections.length > 0 ? first : undefined;
  for (const { title, text: own } of titled === undefined ? [root] : [root, titled]) {
    const said = own.trim();
    // A rule file addresses only agents, so it has no introduction.
    if (isRuleFile(file) || root.sections.length === 0) {
      take(said, title);
      continue;
    }
    const { list, texts, introduction } = listApart(said, title);
    // In a file with the name of rules, such as `CONVENTIONS.md`, several paragraphs are no introduction.
    const isRule = texts.length === 0 || (isGuide(file) && asList(texts) !== undefined);
    take(isRule ? said : list, title);
    const rest = [introduction, ...texts.map(({ whole }) => whole)].join('\n\n').trim();
    if (!isRule) left.push({ what: 'the text above its first section', text: rest });
  }
  for (const each of (titled ?? root).sections) read(each);
  return { entries, left };
}
