/**
 * Finds text in a `.context` file that was meant to be an entry but doesn't parse as one, and suggests a fix. No I/O.
 */
import type { EntryType } from '../entry/entry';
import type { MarkdownBlock, HeadingBlock } from './blocks';
import type { ContextDocument, Problem, ProblemCode, Span } from './model';
import {
  findSectionEnds,
  findFirstIndexFrom,
  headingText,
  isAboutFile,
  isIndexSection,
  isInside,
  type Outline,
} from './outline';
import { hasHeadingEntries } from './parse';

export const WELL_FORMED: Readonly<Record<EntryType, string>> = {
  decision: '"## [YYYY-MM-DD] Title"',
  learning: '"## [YYYY-MM-DD] Title"',
  convention: '"- text", and indent any details below it',
  task: '"- [ ] text", or "- [x] text" for a completed task',
};

export const createProblem = (code: ProblemCode, message: string, { start, end }: Span): Problem => ({
  code,
  message,
  span: { start, end },
});

const HIDDEN_ENTRY = /^#{1,6}[ \t]+\[\d{4}-\d\d?-\d\d?[^\]\n]*\][ \t]+\S.*$/m;

/**
 * Finds entries inside comments. Early versions of the original ctx tool wrote entries inside the file template's
 * comment.
 */
function inComments(text: string, { opaque }: Outline): Problem[] {
  return opaque.flatMap((block) => {
    if (block.kind !== 'html' || !block.comment || !block.closed) return [];
    const found = HIDDEN_ENTRY.exec(text.slice(block.start, block.end));
    if (found === null) return [];
    const start = block.start + found.index;
    const message = 'This entry is inside a comment, so it is ignored. Move it below the closing "-->".';
    return [createProblem('not-read', message, { start, end: start + found[0].length })];
  });
}

/** Matches malformed tasks: `[ ] text`, `- [] text`, `☐ text`, `TODO: text`. */
const ALMOST_TASK = /^(?:[-*+][ \t]+)?(?:\[[ \txX-]?\](?!\()|[☐☑☒✅✔]|TODO:)[ \t]*\S/mu;

/** Finds headings such as `[soon] Title` that were probably meant to be entries. */
function almostHeadings({ entries }: ContextDocument, text: string, { headings, managed }: Outline): Problem[] {
  const known = [entries.map(({ span }) => span), managed];
  return headings
    .filter((each) => headingText(text, each).startsWith('[') && !known.some((spans) => isInside(each.start, spans)))
    .map((each) => createProblem('malformed-heading', `This heading has no date. Use ${WELL_FORMED.decision}.`, each));
}

/** A run of adjacent blocks in one section that aren't part of any entry. */
interface Loose {
  readonly heading: HeadingBlock | undefined;
  readonly first: MarkdownBlock;
  /** The end of the last block. */
  end: number;
  /** The entry or heading that follows, if any. */
  next: MarkdownBlock | undefined;
}

function looseTexts({ type, entries }: ContextDocument, text: string, { blocks, managed }: Outline): readonly Loose[] {
  const spans = entries.map(({ span }) => span);
  const found: Loose[] = [];
  let heading: HeadingBlock | undefined;
  let open: Loose | undefined;
  for (const block of blocks) {
    const isHidden = block.kind === 'html' || (block.kind === 'code' && !block.closed);
    if (block.depth > 0 || isHidden || isInside(block.start, managed)) continue;
    const said = text.slice(block.start, block.end);
    // Check the Unicode pattern last, because it is slow to compile.
    if (!/[a-z\d]/i.test(said) && (/^[\0-\x7F]*$/.test(said) || !/[\p{L}\p{N}]/u.test(said))) continue;
    const isHeading = block.kind === 'heading' && !block.setext;
    // A list below a paragraph is part of an explanation. Any other list in the task file is assumed to contain tasks.
    const isApart = type === 'task' && open?.first.kind === 'item' && block.kind !== 'item';
    if (isHeading || isInside(block.start, spans)) {
      if (open !== undefined) open.next = block;
      open = undefined;
      if (isHeading) heading = block;
    } else if (open === undefined || isApart) {
      open = { heading, first: block, end: block.end, next: undefined };
      found.push(open);
    } else open.end = block.end;
  }
  return found.filter((each) => {
    const title = each.heading === undefined ? '' : headingText(text, each.heading);
    return !isIndexSection(title) && (type === 'convention' || !isAboutFile(title));
  });
}

/** Whether a paragraph introduces a list of rules, such as `These rules hold everywhere:`. */
export const introducesRules = (text: string): boolean =>
  /conventi|konvention|convenzion|conven[cç]|rule|regel|règle|regla|regra|regol|guideline|richtlini|standard|how we|規約|ルール|规范|约定/iu.test(
    text,
  );

/** Whether text was probably meant as an entry rather than an introduction. */
function isMeant({ heading, first, end, next }: Loose, { type, entries }: ContextDocument, text: string): boolean {
  const isList = first.kind === 'item' || text.startsWith('|', first.start);
  const isTop = heading === undefined || heading.level === 1;
  if (isList || (entries.length === 0 && !isTop)) return true;
  if (type !== 'convention') return type === 'task' ? ALMOST_TASK.test(text.slice(first.start, end)) : !isTop;
  if (first.kind !== 'paragraph' || first.end !== end || end - first.start > 500) return true;
  const said = text.slice(first.start, end);
  return next?.kind === 'heading' ? !isTop : !/[:\uFF1A][*_]{0,3}$/.test(said) && !introducesRules(said);
}

function unread(document: ContextDocument, text: string, outline: Outline): Problem[] {
  const { type, entries } = document;
  const { headings } = outline;
  const spans = entries.map(({ span }) => span);
  const ends = findSectionEnds(headings, text.length);
  return looseTexts(document, text, outline).flatMap((loose): Problem[] => {
    if (!isMeant(loose, document, text)) return [];
    const { heading, first, end } = loose;
    if (!hasHeadingEntries(type) || heading === undefined || heading.level === 1) {
      const message = `This text is ignored because it is not formatted as a ${type}. Use ${WELL_FORMED[type]}.`;
      return [createProblem('not-read', message, { start: first.start, end })];
    }
    // Skip a section that contains entries, because its other text is only an introduction to them.
    const sectionEnd = ends[findFirstIndexFrom(headings, heading.start)] ?? text.length;
    const hasEntry = (spans[findFirstIndexFrom(spans, heading.start)]?.start ?? Infinity) < sectionEnd;
    if (hasEntry || /^(?:\[|group:)/i.test(headingText(text, heading))) return [];
    const message = `This section is ignored because its heading is not in the expected format. Use ${WELL_FORMED[type]}.`;
    return [createProblem('not-read', message, heading)];
  });
}

const COLOR = '\u001b[';
const COLORED = 'This file contains terminal color codes, so its headings are not recognized. Save it as plain text.';

export function findUnparsedText(document: ContextDocument, text: string, outline: Outline): Problem[] {
  const start = text.indexOf(COLOR);
  // Report only the terminal color codes, because they are the cause of all the other problems in the file.
  if (start !== -1) return [createProblem('not-read', COLORED, { start, end: start + COLOR.length })];
  const almost = hasHeadingEntries(document.type) ? almostHeadings(document, text, outline) : [];
  return [...inComments(text, outline), ...almost, ...unread(document, text, outline)];
}
