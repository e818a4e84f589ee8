/** Numbers a page's footnotes in the order of their first use. */

import type { Token } from 'marked';
import type { FootnoteToken } from '../lexer/base/tokens';
import { element, type PageNode, toAnchorId } from './tree';

export class Footnotes {
  private readonly definitions = new Map<string, FootnoteToken>();
  private readonly numbers = new Map<FootnoteToken, number>();

  constructor(tokens: readonly Token[]) {
    for (const footnote of tokens.filter(({ type }) => type === 'footnote') as FootnoteToken[])
      if (!this.definitions.has(footnote.label)) this.definitions.set(footnote.label, footnote);
  }

  /** Whether a definition is listed at the end. A nested one isn't, nor is a second one with the same label. */
  has(token: FootnoteToken): boolean {
    return this.definitions.get(token.label) === token;
  }

  buildUse({ label, raw }: FootnoteToken, isInLink: boolean): PageNode {
    const footnote = this.definitions.get(label);
    if (footnote === undefined) return raw;
    const number = this.numbers.get(footnote) ?? this.numbers.size + 1;
    const id = !this.numbers.has(footnote) && toAnchorId(`fnref-${number}`);
    this.numbers.set(footnote, number);
    const link = { href: `#${toAnchorId(`fn-${number}`)}`, 'aria-label': `Footnote ${number}` };
    return element('sup', { id }, isInLink ? `${number}` : element('a', link, `${number}`));
  }

  /** Builds the list at the page's end. A footnote that nothing refers to comes last, because agents read it too. */
  buildList(build: (tokens: readonly Token[]) => PageNode): PageNode {
    // The map grows while it is read, if a footnote uses another.
    const items = Array.from(this.numbers, ([footnote, number]) => {
      const { tokens = [] } = footnote;
      const link = { href: `#${toAnchorId(`fnref-${number}`)}`, 'aria-label': 'Back to the text' };
      return element('li', { id: toAnchorId(`fn-${number}`) }, build(tokens), ' ', element('a', link, '↩\uFE0E'));
    });
    const unused = [...this.definitions.values()].filter((footnote) => !this.numbers.has(footnote));
    for (const { tokens = [] } of unused) items.push(element('li', {}, build(tokens)));
    return items.length === 0 ? [] : element('ol', { class: 'footnotes', 'aria-label': 'Footnotes' }, items);
  }
}
