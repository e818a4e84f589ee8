/** Collects a text's headings, footnotes and diagrams while it is rendered, in the order in which they appear. */
import type { Token } from 'marked';
import type { FootnoteToken } from '../../core/entry/page-tokens';
import { toSlug } from './text-anchors';

export interface Heading {
  /** The number of sections around it. Unlike the number of `#` signs, it skips no level. */
  readonly level: number;
  readonly section: string;
  readonly text: string;
}

export class TextStructure {
  readonly headings: Heading[] = [];
  private readonly openDepths: number[] = [];
  private readonly slugCounts = new Map<string, number>();
  private readonly footnotes = new Map<string, FootnoteToken>();
  private readonly footnoteNumbers = new Map<FootnoteToken, number>();
  private diagramCount = 0;

  constructor(tokens: readonly Token[]) {
    for (const footnote of tokens.filter(({ type }) => type === 'footnote') as FootnoteToken[])
      if (!this.footnotes.has(footnote.label)) this.footnotes.set(footnote.label, footnote);
  }

  addHeading(depth: number, text: string): Heading {
    while ((this.openDepths.at(-1) ?? 0) >= Math.max(1, depth)) this.openDepths.pop();
    const slug = toSlug(text);
    const count = this.slugCounts.get(slug) ?? 0;
    this.slugCounts.set(slug, count + 1);
    const heading = { level: this.openDepths.length, section: count === 0 ? slug : `${slug}-${count}`, text };
    this.openDepths.push(depth);
    this.headings.push(heading);
    return heading;
  }

  /** @returns the diagram's position */
  addDiagram(): number {
    return this.diagramCount++;
  }

  /** Whether a definition is listed at the end. A nested one isn't, nor is a second one with the same label. */
  hasFootnote(token: Token): boolean {
    return this.footnotes.get((token as FootnoteToken).label) === token;
  }

  /** @returns undefined if no footnote has the label */
  addFootnoteUse(label: string): { readonly number: number; readonly isFirst: boolean } | undefined {
    const footnote = this.footnotes.get(label);
    if (footnote === undefined) return undefined;
    const known = this.footnoteNumbers.get(footnote);
    const number = known ?? this.footnoteNumbers.size + 1;
    this.footnoteNumbers.set(footnote, number);
    return { number, isFirst: known === undefined };
  }

  /** Lists the footnotes by number. Those that the text doesn't use come last. */
  listFootnotes(): { readonly token: FootnoteToken; readonly isUsed: boolean }[] {
    const usedCount = this.footnoteNumbers.size;
    for (const label of this.footnotes.keys()) this.addFootnoteUse(label);
    return Array.from(this.footnoteNumbers, ([token, number]) => ({ token, isUsed: number <= usedCount }));
  }
}
