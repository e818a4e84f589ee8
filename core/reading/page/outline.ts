/** Collects a page's headings, and builds its outline. */

import GithubSlugger from 'github-slugger';
import { replaceSymbols } from '../../model/entry/text-symbols';
import { element, type PageNode, toAnchorId } from './tree';

interface Heading {
  /** The number of sections around it. Unlike the number of `#` signs, it skips no level. */
  readonly level: number;
  readonly id: string;
  readonly text: string;
}

const MIN_OUTLINE_ITEMS = 3;
/** The class of an item, by how far it is indented. */
const ITEM_KINDS = [undefined, 'minor', 'least'];

const buildOutlineItem = (id: string, text: string, kind?: string): PageNode =>
  element('li', { class: kind }, element('a', { href: `#${id}`, 'data-anchor': id }, text));

export class Outline {
  private readonly headings: Heading[] = [];
  private readonly openDepths: number[] = [];
  /** Authors write their links for GitHub's anchors. */
  private readonly slugger = new GithubSlugger();

  add(depth: number, text: string): Heading {
    while ((this.openDepths.at(-1) ?? -1) >= depth) this.openDepths.pop();
    const heading = { level: this.openDepths.length, id: toAnchorId(this.slugger.slug(text)), text };
    this.openDepths.push(depth);
    if (text !== '') this.headings.push(heading);
    return heading;
  }

  /** Lists two levels of headings, or three if the first has few. */
  buildItems(): PageNode[] {
    const { headings } = this;
    const mainLevel = [0, 1].find(
      (limit) => headings.filter(({ level }) => level <= limit).length >= MIN_OUTLINE_ITEMS,
    );
    if (mainLevel === undefined) return [];
    // A single heading above all others repeats the title.
    const isTitle = mainLevel === 1 && headings.findLastIndex(({ level }) => level === 0) === 0;
    const topLevel = isTitle ? 1 : 0;
    return headings
      .slice(topLevel)
      .filter(({ level }) => level <= mainLevel + 1)
      .map(({ level, id, text }) => buildOutlineItem(id, replaceSymbols(text), ITEM_KINDS[level - topLevel]));
  }
}
