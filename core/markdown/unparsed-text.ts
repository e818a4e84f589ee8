/** Finds text in a `.context` file that was meant as an entry, but is none, and says what to write. Pure. */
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
  convention: '"- text", and indent what belongs to it',
  task: '"- [ ] text", or "- [x] text" if it is done',
};

export const createProblem = (code: ProblemCode, message: string, { start, end }: Span): Problem => ({
  code,
  message,
  span: { start, end },
});

const HIDDEN_ENTRY = /^#{1,6}[ \t]+\[\d{4}-\d\d?-\d\d?[^\]\n]*\][ \t]+\S.*$/m;

/** Early versions of the original ctx wrote entries below a template in a comment. */
function inComments(text: string, { opaque }: Outline): Problem[] {
  return opaque.flatMap((block) => {
    if (block.kind !== 'html' || !block.comment || !block.closed) return [];
    const found = HIDDEN_ENTRY.exec(text.slice(block.start, block.end));
    if (found === null) return [];
    const start = block.start + found.index;
    const message =
      'This entry is inside a comment, so nobody sees it. Move it below the comment, which ends with "-->".';
    return [createProblem('not-read', message, { start, end: start + found[0].length })];
  });
}

/** `[ ] text`, `- [] text`, `☐ text`, `TODO: text` */
const ALMOST_TASK = /^(?:[-*+][ \t]+)?(?:\[[ \txX-]?\](?!\()|[☐☑☒✅✔]|TODO:)[ \t]*\S/mu;

/** `[soon] Title` was meant to be an entry. */
function almostHeadings({ entries }: ContextDocument, text: string, { headings, managed }: Outline): Problem[] {
  const known = [entries.map(({ span }) => span), managed];
  return headings
    .filter((each) => headingText(text, each).startsWith('[') && !known.some((spans) => isInside(each.start, spans)))
    .map((each) =>
      createProblem('malformed-heading', `This heading has no date. Write ${WELL_FORMED.decision}.`, each),
    );
}

/** Neighbouring blocks of one section that belong to no entry. */
interface Loose {
  readonly heading: HeadingBlock | undefined;
  readonly first: MarkdownBlock;
  /** Of the last one. */
  end: number;
  /** What follows it: an entry, a heading, or nothing. */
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
    // The last pattern is slow to make.
    if (!/[a-z\d]/i.test(said) && (/^[\0-\x7F]*$/.test(said) || !/[\p{L}\p{N}]/u.test(said))) continue;
    const isHeading = block.kind === 'heading' && !block.setext;
    // A list below a paragraph explains something. Other lists beside tasks are tasks.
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

/** Whether a paragraph says that rules follow: `These rules hold everywhere:`. */
export const introducesRules = (text: string): boolean =>
  /conventi|konvention|convenzion|conven[cç]|rule|regel|règle|regla|regra|regol|guideline|richtlini|standard|how we|規約|ルール|规范|约定/iu.test(
    text,
  );

/** Whether somebody meant it as an entry, and it is no introduction. */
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
      const message = `This is no ${type}, so nobody reads it. Write ${WELL_FORMED[type]}.`;
      return [createProblem('not-read', message, { start: first.start, end })];
    }
    // Text above dated sections belongs to none of them.
    const sectionEnd = ends[findFirstIndexFrom(headings, heading.start)] ?? text.length;
    const hasEntry = (spans[findFirstIndexFrom(spans, heading.start)]?.start ?? Infinity) < sectionEnd;
    if (hasEntry || /^(?:\[|group:)/i.test(headingText(text, heading))) return [];
    const message = `Nobody reads this section, because its heading has another form. Write ${WELL_FORMED[type]}.`;
    return [createProblem('not-read', message, heading)];
  });
}

const COLOUR = '\u001b[';
const COLOURED = 'This has the colours of a terminal in it, so headings are not found. Save it as plain text.';

export function findUnparsedText(document: ContextDocument, text: string, outline: Outline): Problem[] {
  const start = text.indexOf(COLOUR);
  // They are the cause of all others.
  if (start !== -1) return [createProblem('not-read', COLOURED, { start, end: start + COLOUR.length })];
  const almost = hasHeadingEntries(document.type) ? almostHeadings(document, text, outline) : [];
  return [...inComments(text, outline), ...almost, ...unread(document, text, outline)];
}
