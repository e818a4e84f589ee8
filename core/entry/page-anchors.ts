/** Heading anchors and footnote numbers, for an entry's page in the editor and the web UI. No I/O. */
import type { Token } from 'marked';
import type { FootnoteToken } from './page-tokens';

/** The prefix keeps an author's anchor from taking the place of one of the page's own. */
export const toAnchorId = (name: string): string => `text-${name.toLowerCase().replace(/^user-content-/, '')}`;

/** Gives a page's headings the slugs that GitHub gives them, because authors write their links for those. */
export class HeadingSlugs {
  private readonly counts = new Map<string, number>();

  /** @param heading as plain text */
  add(heading: string): string {
    const slug = heading
      .trim()
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{M}\p{N} _-]/gu, '')
      .replaceAll(' ', '-');
    const count = this.counts.get(slug) ?? 0;
    this.counts.set(slug, count + 1);
    return count === 0 ? slug : `${slug}-${count}`;
  }
}

/** Numbers a page's footnotes in the order of their first use. */
export class Footnotes {
  private readonly definitions = new Map<string, FootnoteToken>();
  private readonly numbers = new Map<FootnoteToken, number>();

  constructor(tokens: readonly Token[]) {
    for (const footnote of tokens.filter(({ type }) => type === 'footnote') as FootnoteToken[])
      if (!this.definitions.has(footnote.label)) this.definitions.set(footnote.label, footnote);
  }

  /** The number of each footnote that has been used so far. */
  get used(): ReadonlyMap<FootnoteToken, number> {
    return this.numbers;
  }

  /** Whether a definition is listed at the end. A nested one isn't, nor is a second one with the same label. */
  has(token: Token): boolean {
    return this.definitions.get((token as FootnoteToken).label) === token;
  }

  /** @returns undefined if no footnote has the label */
  addUse(label: string): { readonly number: number; readonly isFirst: boolean } | undefined {
    const footnote = this.definitions.get(label);
    if (footnote === undefined) return undefined;
    const known = this.numbers.get(footnote);
    const number = known ?? this.numbers.size + 1;
    this.numbers.set(footnote, number);
    return { number, isFirst: known === undefined };
  }

  listUnused(): FootnoteToken[] {
    return [...this.definitions.values()].filter((footnote) => !this.numbers.has(footnote));
  }
}
