/** Finds link and footnote definitions, such as `[spec]: https://…`, and the references to them. */

import type { MarkdownBlock } from '../../base/blocks';
import { findCodeSpans } from '../fields/code-spans';
import type { Span } from '../fields/fields';
import { isInside } from './outline';

export interface LinkDefinition extends Span {
  /** Normalized, so that it can be compared with the label of a reference. */
  readonly label: string;
}

export interface LinkReference extends LinkDefinition {
  /** Whether it is only `[label]`, which may also be ordinary text in brackets. */
  readonly isShortcut: boolean;
}

const normalizeLabel = (label: string): string => label.trim().replaceAll(/\s+/g, ' ').toLowerCase();

export const isFootnote = ({ label }: LinkDefinition): boolean => label.startsWith('^');

const LINE_BREAK = String.raw`[ \t]*(?:\r\n?|\n)[ \t]*`;
const LINK_TITLE = String.raw`(?:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|\([^()]*\))`;
/**
 * Matches `[spec]: https://example.com "Title"`, and captures the label. The URL and the title may each start a new
 * line.
 */
const LINK_DEFINITION = new RegExp(
  String.raw`\[(?!\^)((?:[^[\]\\]|\\.){1,999})\]:(?:${LINE_BREAK}|[ \t]*)(?:<[^<>\r\n]*>|[^\s<]\S*)` +
    String.raw`(?:(?:${LINE_BREAK}|[ \t]+)${LINK_TITLE})?[ \t]*(?=[\r\n]|$)`,
  'y',
);
/** Matches `[^1]: Some text` with its further lines, up to the next definition. It captures `^1`. */
const FOOTNOTE_DEFINITION = /\[(\^[^\s[\]]{1,999})\]:(?:[^\r\n]|(?:\r\n|\r(?!\n)|\n)(?![ \t]*\[[^[\]\r\n]+\]:))*/y;

/**
 * Returns the text of a paragraph or heading. Headings are included, because a `---` directly below a definition turns
 * it into one, although it is meant as a separator.
 */
function getProse(block: MarkdownBlock): Span | undefined {
  if (block.kind === 'heading') return { start: block.textStart, end: block.textEnd };
  return block.kind === 'paragraph' ? block : undefined;
}

function startsLine(text: string, offset: number): boolean {
  let start = offset;
  while (start > 0 && ' \t'.includes(text.charAt(start - 1))) start--;
  return start === 0 || '\r\n\uFEFF'.includes(text.charAt(start - 1));
}

/** @returns the definitions in file order */
export function findLinkDefinitions(text: string, blocks: readonly MarkdownBlock[]): readonly LinkDefinition[] {
  const definitions: LinkDefinition[] = [];
  if (!text.includes(']:')) return definitions;
  for (const [index, block] of blocks.entries()) {
    const prose = getProse(block);
    if (prose === undefined || text.charAt(prose.start) !== '[' || !startsLine(text, prose.start)) continue;

    const paragraph = text.slice(prose.start, prose.end);
    for (let offset = 0; offset < paragraph.length;) {
      const pattern = paragraph.startsWith('[^', offset) ? FOOTNOTE_DEFINITION : LINK_DEFINITION;
      pattern.lastIndex = offset;
      const [definition, label = ''] = pattern.exec(paragraph) ?? [];
      if (definition === undefined || label.trim() === '') break;
      const start = prose.start + offset;
      offset += definition.length;

      // A footnote's other paragraphs are indented, which looks like code.
      const nextBlock = pattern === FOOTNOTE_DEFINITION && offset === paragraph.length ? blocks[index + 1] : undefined;
      const isContinued = nextBlock?.kind === 'code' && !nextBlock.isFenced && nextBlock.depth === block.depth;
      definitions.push({
        label: normalizeLabel(label),
        start,
        end: isContinued ? nextBlock.end : prose.start + offset,
      });
      while (/\s/.test(paragraph.charAt(offset))) offset++;
    }
  }
  return definitions;
}

/** The lookbehind skips escaped brackets. Otherwise, each one in a long run would start a search of its own. */
const LABEL_AND_COLON = /(?<!\\)\[((?:[^[\]\\]|\\.){1,1000})\]:/g;

/** Lists the labels that a text may define, without parsing it. Some may only be in code, or in a sentence. */
export function listPossibleLabels(text: string): ReadonlySet<string> {
  const matches = text.includes(']:') ? [...text.matchAll(LABEL_AND_COLON)] : [];
  return new Set(matches.map(([, label = '']) => normalizeLabel(label)));
}

/**
 * Matches `[label]`, `[text][label]` and `[text](`. It captures the text in each pair of brackets, and the parenthesis.
 * Escapes and inline comments are matched too, so that the brackets in them are skipped.
 */
const REFERENCE = /\\.|<!--[^]*?(?:-->|$)|\[((?:[^[\]\\]|\\.){1,999})\](?:\[((?:[^[\]\\]|\\.){0,999})\]|(\())?/g;
/** Matches the text between a list marker and a checkbox. */
const BEFORE_CHECKBOX = /[-*+.)] $/;

/** @returns the references outside code and comments, in file order */
export function findLinkReferences(
  text: string,
  blocks: readonly MarkdownBlock[],
  definitions: readonly LinkDefinition[],
): readonly LinkReference[] {
  const references: LinkReference[] = [];
  const definitionStarts = new Set(definitions.map(({ start }) => start));
  const linkDefinitions = definitions.filter((definition) => !isFootnote(definition));
  for (const block of blocks) {
    const prose = getProse(block);
    if (prose === undefined) continue;
    const paragraph = text.slice(prose.start, prose.end);
    if (!paragraph.includes('[')) continue;

    const codeSpans = findCodeSpans(paragraph);
    const maskedText = paragraph.replaceAll(/[[\]<]/g, (character, index: number) =>
      isInside(index, codeSpans) ? '`' : character,
    );
    for (const { 0: match, 1: first, 2: second, 3: parenthesis, index } of maskedText.matchAll(REFERENCE)) {
      const start = prose.start + index;
      if (first === undefined || definitionStarts.has(start) || isInside(start, linkDefinitions)) continue;
      const isCheckbox = index === 0 && first.length === 1 && BEFORE_CHECKBOX.test(text.slice(start - 2, start));
      if (isCheckbox || (parenthesis !== undefined && !first.startsWith('^'))) continue;

      const addReference = (labelStart: number, { length }: string, isShortcut: boolean): void => {
        const label = normalizeLabel(paragraph.slice(labelStart, labelStart + length));
        references.push({ label, start, end: start + match.length, isShortcut });
      };
      // `[^1][^2]` is two footnotes, and `[text][label]` is one link.
      const hasLabel = second !== undefined && second !== '';
      if (!hasLabel || first.startsWith('^') || second.startsWith('^'))
        addReference(index + 1, first, second === undefined && !first.startsWith('^'));
      if (hasLabel) addReference(index + first.length + 3, second, false);
    }
  }
  return references;
}
