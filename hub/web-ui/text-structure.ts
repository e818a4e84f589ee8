/** Collects a text's headings, footnotes and diagrams while it is rendered, in the order in which they appear. */
import type { Token } from 'marked';
import { Footnotes, HeadingSlugs } from '../../core/entry/page-anchors';
import type { FootnoteToken } from '../../core/entry/page-tokens';

export interface Heading {
  /** The number of sections around it. Unlike the number of `#` signs, it skips no level. */
  readonly level: number;
  readonly section: string;
  readonly text: string;
}

export class TextStructure {
  readonly headings: Heading[] = [];
  readonly footnotes: Footnotes;
  private readonly openDepths: number[] = [];
  private readonly slugs = new HeadingSlugs();
  private diagramCount = 0;

  constructor(tokens: readonly Token[]) {
    this.footnotes = new Footnotes(tokens);
  }

  addHeading(depth: number, text: string): Heading {
    while ((this.openDepths.at(-1) ?? 0) >= Math.max(1, depth)) this.openDepths.pop();
    const heading = { level: this.openDepths.length, section: this.slugs.add(text), text };
    this.openDepths.push(depth);
    this.headings.push(heading);
    return heading;
  }

  /** @returns the diagram's position */
  addDiagram(): number {
    return this.diagramCount++;
  }

  /** Lists the footnotes by number. Those that the text doesn't use come last. */
  listFootnotes(): { readonly token: FootnoteToken; readonly isUsed: boolean }[] {
    const usedCount = this.footnotes.used.size;
    for (const { label } of this.footnotes.listUnused()) this.footnotes.addUse(label);
    return Array.from(this.footnotes.used, ([token, number]) => ({ token, isUsed: number <= usedCount }));
  }
}
