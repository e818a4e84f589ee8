/** Converts instruction files (AGENTS.md, CLAUDE.md, Cursor rules and others) to conventions. */

import { type MarkdownBlock, type ItemBlock, scanBlocks } from '../../base/blocks';
import { isScopeField } from '../../documents/records/formats/front-matter-fields';
import { isTableDelimiterRow, type LabeledPart } from '../../documents/records/formats/labels';
import type { ParsedEntries, ParsedEntry, SkippedText } from '../../documents/records/formats/parsed-entries';
import { splitTextLines, type Section, buildSectionTree } from '../../documents/records/formats/section-tree';
import { getRulesScope, isGuide, isRuleFile } from '../../documents/records/formats/source-locations';
import { extractLeadingPhrase } from '../../documents/records/formats/titles';
import { splitContent } from '../../model/context-files/entry-input';
import { applySplices } from '../../model/context-files/insert';
import type { Splice } from '../../model/context-files/model';
import { isIndexSection } from '../../model/context-files/outline';
import { parseContext } from '../../model/context-files/parse';
import { introducesRules } from '../../model/context-files/unparsed-text';
import { splitGlobList, splitSpacedGlobs } from '../../rules/patterns/globs';

const MAX_RULE_LENGTH = 300;

/**
 * Whether lines are separate rules rather than wrapped prose. The lines count as rules if they all end with sentence
 * punctuation, or if they all start with a capital letter and none ends with such punctuation.
 */
function areSeparateRules(lines: readonly string[]): boolean {
  const sentenceCount = lines.filter((line) => /[.!\u3002]\W{0,3}$/.test(line)).length;
  return (
    sentenceCount === lines.length || (sentenceCount === 0 && lines.every((line) => /^[\p{Lu}\p{Lo}`"]/u.test(line)))
  );
}

/** A paragraph together with any code, table or steps below it. */
interface ParagraphGroup {
  /** Empty if the text doesn't start with a paragraph. */
  readonly paragraph: string;
  readonly fullText: string;
}

/**
 * Converts short paragraphs or lines to a list of rules. Returns `undefined` for explanatory prose, which shouldn't be
 * split.
 */
function convertToRuleList(passages: readonly ParagraphGroup[]): string | undefined {
  const [firstPassage] = passages;
  if (firstPassage === undefined || passages.some(({ paragraph, fullText }) => paragraph !== fullText))
    return undefined;
  const lines = firstPassage.fullText.split('\n');
  const rules = passages.length === 1 && areSeparateRules(lines) ? lines : passages.map(({ fullText }) => fullText);
  if (rules.length < 2 || rules.some((rule) => rule.length > MAX_RULE_LENGTH || /[:|]\s*$/.test(rule)))
    return undefined;
  return rules.map((rule) => `- ${rule.trim().replaceAll('\n', '\n  ')}\n`).join('');
}

/** Matches `@docs/rules.md` on its own line, but not a Java annotation such as `@Data`. */
const FILE_INCLUDE = /^@(?=\S*[./])\S+[ \t]*$/;

/** Matches a short line that acts as a list's heading: `Naming Conventions`, `**Naming**`, `Naming:`. */
const LIST_HEADING = /^(?:\*\*|__)?(\p{L}[^\n.!?]{1,60}?):?(?:\*\*|__)?:?$/u;

/** Matches headings whose numbered items are sequential steps and must stay together. */
const STEPS_HEADING =
  /how to|step|order|priorit|precedence|process|procedure|workflow|checklist|install|set.?up|start|deploy|releas|ablauf|schritt|reihenfolge|étape|paso|passo|stappen|kroki|手順|流程|步骤|顺序/iu;

/** Matches headings or lead-ins that introduce independent rules, even when the list is numbered. */
const RULES_HEADING = /gotcha|pitfall|mistake|avoid|princip|prinzip|fehler|fallstrick/i;

const LEAD_IN_END = /[:\uFF1A][*_]{0,3}\s*$/;

/** Whether text only introduces rules, like `Follow these rules:`, without stating any. */
const isIntroduction = (text: string): boolean => introducesRules(text) && !/[.!?][*_)"']*\s|\u3002/.test(text);

/**
 * Decides whether a list's items are rules of their own. If so, returns the text to put before each: `Never: ` below
 * the line "Never:", or an empty string. Returns `undefined` if the list must stay with the text above it, as steps and
 * lists of single words must.
 * @param headingPath the parent headings
 */
function findItemPrefix(
  items: readonly string[],
  isNumbered: boolean,
  textAbove: string,
  headingPath: string,
): string | undefined {
  const hasLeadIn = LEAD_IN_END.test(textAbove);
  const contextText = hasLeadIn ? `${headingPath} ${textAbove}` : headingPath;
  const announcesRules = (): boolean => introducesRules(contextText) || RULES_HEADING.test(contextText);
  const areSteps = isNumbered && (STEPS_HEADING.test(contextText) || (hasLeadIn && !announcesRules()));
  if (areSteps) return undefined;

  // A single word can't stand alone as a rule. Chinese and Japanese don't use spaces, so count characters in those
  // languages.
  const areItemsSentences = items.every((item) => /\S\s+\S|\p{Lo}{4}/u.test(item));
  if (!areItemsSentences && (isNumbered || textAbove !== '')) return undefined;

  if (!hasLeadIn || isIntroduction(textAbove)) return '';
  const [, leadIn] = LIST_HEADING.exec(textAbove) ?? [];
  return leadIn && `${leadIn}: `;
}

const isItem = (block: MarkdownBlock | undefined): block is ItemBlock => block?.kind === 'item' && block.depth === 0;

/**
 * Returns the outermost Markdown blocks in groups. The items of a list form one group, and any other block is alone.
 */
function groupBlocks(text: string): readonly (readonly [MarkdownBlock, ...MarkdownBlock[]])[] {
  const groups: [MarkdownBlock, ...MarkdownBlock[]][] = [];
  let end = 0;
  for (const block of scanBlocks(text)) {
    if (block.start < end || block.kind === 'rule') continue;
    ({ end } = block);
    const lastGroup = groups.at(-1);
    if (lastGroup !== undefined && isItem(block) && isItem(lastGroup[0])) lastGroup.push(block);
    else groups.push([block]);
  }
  return groups;
}

/**
 * Extracts lists whose items are self-contained rules. A lead-in such as `Never:` is prepended to each item, and a line
 * that only announces the rules is returned as the introduction.
 */
function extractRuleLists(text: string, headingPath: string) {
  const passages: { readonly paragraph: string; readonly start: number; end: number }[] = [];
  let listText = '';
  let introduction = '';
  let isPassageOpen = false;

  for (const group of groupBlocks(text)) {
    const [firstBlock] = group;
    const items = group.filter(isItem);
    const start = text.lastIndexOf('\n', firstBlock.start) + 1;
    // At this point, the only headings left are paragraphs that are directly followed by a horizontal rule.
    const end = firstBlock.kind === 'heading' ? firstBlock.textEnd : (group.at(-1) ?? firstBlock).end;
    const isProse = (firstBlock.kind === 'paragraph' || firstBlock.kind === 'heading') && firstBlock.depth === 0;
    const isParagraph = isProse && !isTableDelimiterRow(text.slice(start, end).split('\n', 2)[1] ?? '');

    const openPassage = isPassageOpen ? passages.at(-1) : undefined;
    // A paragraph can be a list's lead-in only if no code, table or steps are attached to it. Otherwise, "…" tells
    // `findItemPrefix` that there is text above the list, but no lead-in.
    const isPlainParagraph = openPassage?.paragraph.length === (openPassage?.end ?? 0) - (openPassage?.start ?? 0);
    let textAbove = '';
    if (openPassage !== undefined) textAbove = isPlainParagraph ? openPassage.paragraph : '…';

    const itemTexts = items.map((item) => text.slice(item.contentStart, item.end).replace(/^\[[ xX]\][ \t]+/, ''));
    const itemPrefix = items[0] && findItemPrefix(itemTexts, items[0].isOrdered, textAbove, headingPath);
    // The group is a list of rules, or starts a new passage, or continues the open passage.
    if (itemPrefix !== undefined) {
      for (const [index, item] of items.entries()) {
        const markerWidth = item.contentStart - item.start;
        const marker = item.isOrdered
          ? '-'.padEnd(Math.min(5, markerWidth))
          : text.slice(item.start, item.contentStart);
        listText += `${marker}${itemPrefix}${itemTexts[index] ?? ''}\n`;
      }
      if (LEAD_IN_END.test(textAbove)) passages.pop();
      if (LEAD_IN_END.test(textAbove) && itemPrefix === '') introduction += `${textAbove}\n\n`;
      isPassageOpen = false;
    } else if (openPassage === undefined || isParagraph) {
      passages.push({ paragraph: isParagraph ? text.slice(start, end) : '', start, end });
      isPassageOpen = true;
    } else openPassage.end = end;
  }

  const fullPassages = passages.map((passage) => ({
    paragraph: passage.paragraph,
    fullText: text.slice(passage.start, passage.end),
  }));
  return { listText, passages: fullPassages, introduction: introduction.trim() };
}

/** Turns each short line above a list into a heading, for a text that has no headings. */
function inferHeadings(text: string): string {
  const blocks = scanBlocks(text).filter(({ depth }) => depth === 0);
  const splices: Splice[] = [];
  for (const [index, { kind, start, end }] of blocks.entries()) {
    const isAboveList = kind === 'paragraph' && blocks[index + 1]?.kind === 'item';
    if (!isAboveList) continue;
    const title = LIST_HEADING.exec(text.slice(start, end))?.[1];
    if (title !== undefined) splices.push({ span: { start, end }, text: `## ${title}\n\n` });
  }
  return applySplices(text, splices);
}

/** Builds the "Applies to" line that is appended to each rule. */
function formatScopeLine(settings: readonly LabeledPart[], folder: string | undefined): string | undefined {
  const globs = settings
    .filter(isScopeField)
    .flatMap(({ text }) => splitGlobList(text))
    .flatMap(splitSpacedGlobs)
    .filter((glob) => !['', '*', '**', '**/*'].includes(glob))
    .map((glob) => (folder === undefined ? glob : `${folder}/${glob}`));
  if (globs.length === 0 && folder !== undefined) globs.push(`${folder}/**`);
  return globs.length === 0 ? undefined : `Applies to: ${globs.map((glob) => `\`${glob}\``).join(', ')}`;
}

/** Matches short headings such as `Build` or `Code style`, which are too vague to use as an entry title. */
const TOPIC_HEADING = /^\S+(?:\s+\S+){0,2}$/;

const CONTENTS_LINK = /^(?:[-*+]|\d+[.)])\s+\[[^\]]*\]\(#[^)]*\)$/;

/** Whether text is a table of contents: a list of links to sections in the same file. */
const isTableOfContents = (text: string): boolean =>
  text.split('\n').every((line) => line.trim() === '' || CONTENTS_LINK.test(line.trim()));

function nameSection(title: string, parentTitle: string | undefined, isRepeatedTitle: boolean): string | undefined {
  if (title === '') return parentTitle;
  if (isRepeatedTitle && parentTitle !== undefined) return `${parentTitle}: ${title}`;
  return isIndexSection(title) ? `${title} rules` : title;
}

/**
 * Parses an instruction file into conventions. It reads the text above the first section, and then each section with
 * `addRules`. Empty sections, introductions and tables of contents are reported as skipped.
 * @param text with LF line endings, and without front matter or comments
 * @param fileName the fallback title
 */
export function readGuidelines(
  text: string,
  settings: readonly LabeledPart[],
  file: string,
  fileName: string,
): ParsedEntries {
  const entries: ParsedEntry[] = [];
  const skippedTexts: SkippedText[] = [];
  const seenTitles = new Set<string>();
  const scopeLine = formatScopeLine(settings, getRulesScope(file));

  const addEntry = (key: string, entry: Pick<ParsedEntry, 'id' | 'title' | 'body' | 'section' | 'headings'>): void => {
    const title = entry.title === '' ? (extractLeadingPhrase(entry.body ?? '') ?? fileName) : entry.title;
    // A title taken from the body stays in the body, unless the body contains nothing else.
    const bodyText = entry.body?.replace(/[.:]$/, '') === title ? undefined : entry.body;
    const bodyWithScope = [bodyText, scopeLine].filter((part) => part !== undefined).join('\n\n');
    const body = bodyWithScope === '' ? undefined : bodyWithScope;
    entries.push({ ...entry, type: 'convention', key, fields: {}, title, body });
  };

  /**
   * Turns each list item and short paragraph into a rule.
   * @param parentTitles the titles of the enclosing sections
   */
  const addRules = (
    sectionText: string,
    title: string,
    parentTitles: readonly string[] = [],
    isRepeatedTitle = false,
  ): void => {
    if (sectionText === '') return;
    const parentTitle = parentTitles.at(-1);
    if (isTableOfContents(sectionText)) {
      skippedTexts.push({ description: 'the table of contents', text: sectionText });
      return;
    }

    const { listText, passages, introduction } = extractRuleLists(sectionText, `${parentTitle ?? ''} ${title}`);
    if (introduction !== '') skippedTexts.push({ description: 'the introduction to a list', text: introduction });
    const ruleListText = convertToRuleList(passages);
    // Prose that can't be split into rules becomes one entry. A vague heading gets the start of the text added to it.
    if (ruleListText === undefined && passages[0] !== undefined) {
      const [{ paragraph }] = passages;
      const fullText = passages.map((passage) => passage.fullText).join('\n\n');
      const paragraphLine = paragraph.replaceAll(/\s+/g, ' ').trim();
      const isShortRule = paragraph !== '' && paragraph.length <= MAX_RULE_LENGTH && !LEAD_IN_END.test(paragraph);
      let summary: string | undefined;
      if (TOPIC_HEADING.test(title)) summary = isShortRule ? paragraphLine : extractLeadingPhrase(paragraphLine);
      const remainingText =
        isShortRule && summary !== undefined ? fullText.slice(paragraph.length).replace(/^\s*\n/, '') : fullText;
      const entryTitle = summary === undefined ? title : `${title}: ${summary}`;
      addEntry(title, {
        title: entryTitle,
        body: remainingText === '' ? undefined : remainingText,
        section: parentTitle,
        headings: parentTitles,
      });
    }

    // Some section names are reserved in CONVENTIONS.md.
    const section = nameSection(title, parentTitle, isRepeatedTitle);
    for (const { ownContent, id } of parseContext('convention', `${ruleListText ?? ''}${listText}`).entries) {
      const { title: itemTitle, body } = splitContent(ownContent);
      addEntry(`${title}\n${itemTitle}`, {
        id,
        title: itemTitle,
        body,
        section,
        headings: title === '' ? parentTitles : [...parentTitles, title],
      });
    }
  };

  const readSection = ({ title, text: rawText, sections }: Section, parentTitles: readonly string[] = []): void => {
    const sectionText = rawText.trim();
    if (sectionText === '' && sections.length === 0)
      skippedTexts.push({ description: 'an empty section', text: title });
    addRules(sectionText, title, parentTitles, seenTitles.has(title));
    seenTitles.add(title);
    for (const subsection of sections) readSection(subsection, title === '' ? parentTitles : [...parentTitles, title]);
  };

  // Start by removing the lines that only include other files.
  const lines = splitTextLines(text).map(({ text: line, isCode }) => {
    if (isCode || !FILE_INCLUDE.test(line)) return line;
    skippedTexts.push({ description: `the reference to ${line.slice(1).trim()}`, text: line });
    return '';
  });
  const textWithoutIncludes = lines.join('\n');

  // Split the text into sections. If it has no headings, the short lines above its lists are used as headings.
  const originalTree = buildSectionTree(textWithoutIncludes);
  const textWithHeadings =
    originalTree.sections.length === 0 ? inferHeadings(textWithoutIncludes) : textWithoutIncludes;
  const root = textWithHeadings === textWithoutIncludes ? originalTree : buildSectionTree(textWithHeadings);

  const [firstSection] = root.sections;
  // A sole top-level heading is the file's title, and the text below it is the introduction.
  const titleSection =
    root.sections.length === 1 && firstSection !== undefined && firstSection.sections.length > 0
      ? firstSection
      : undefined;
  for (const { title, text: rawText } of titleSection === undefined ? [root] : [root, titleSection]) {
    const sectionText = rawText.trim();
    // Rule files are written only for agents, so their opening text is treated as rules rather than an introduction.
    if (isRuleFile(file) || root.sections.length === 0) {
      addRules(sectionText, title);
      continue;
    }
    const { listText, passages, introduction } = extractRuleLists(sectionText, title);
    // In a file such as `CONVENTIONS.md`, several leading paragraphs are rules rather than an introduction.
    const isRuleText = passages.length === 0 || (isGuide(file) && convertToRuleList(passages) !== undefined);
    addRules(isRuleText ? sectionText : listText, title);
    const skippedText = [introduction, ...passages.map(({ fullText }) => fullText)].join('\n\n').trim();
    if (!isRuleText) skippedTexts.push({ description: 'the text above the first section', text: skippedText });
  }

  for (const subsection of (titleSection ?? root).sections) readSection(subsection);
  return { entries, skippedTexts };
}
