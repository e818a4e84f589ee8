/**
 * The cards under "For you" on the What's New page. Unlike the page's other cards, they come and go at once, because
 * the tree and the status bar show the same list. This module does not import `vscode`.
 */

import { isDeepStrictEqual } from 'node:util';
import type { CardData } from '../../../core/reading/page/page-data';
import type { ForYouRow } from '../feed-view';

/** How many cards are added at a time. Each one has to be rendered before the page appears. */
export const FOR_YOU_PAGE_SIZE = 20;

interface ForYouCard {
  readonly key: string;
  readonly row: ForYouRow;
  readonly card: CardData;
  readonly isUnread: boolean;
}

export interface ForYouView {
  readonly cards: readonly Omit<ForYouCard, 'row'>[];
  /** How many more follow the cards. */
  readonly restCount: number;
}

function getKey(row: ForYouRow): string {
  switch (row.kind) {
    case 'entry':
      return `for you ${row.key}`;
    case 'document':
      return `document ${row.file}`;
    case 'unshared':
      return `unshared ${row.source} ${row.entry.id} ${row.entry.draft?.branch ?? ''}${row.hide?.at ?? ''}`;
    case 'summary':
      return `summary ${row.state}`;
  }
}

export class ForYouList {
  cards: readonly ForYouCard[] = [];
  restCount = 0;
  private limit = FOR_YOU_PAGE_SIZE;

  constructor(private readonly render: (row: ForYouRow) => Promise<CardData>) {}

  /** @param rendersAll renders the cards whose rows haven't changed too, because a row lacks its entry's notes */
  async update(rows: readonly ForYouRow[], rendersAll: boolean): Promise<void> {
    const toCard = async (row: ForYouRow): Promise<ForYouCard> => {
      const key = getKey(row);
      const existing = this.find(key);
      if (!rendersAll && existing !== undefined && isDeepStrictEqual(existing.row, row)) return existing;
      return { key, row, card: await this.render(row), isUnread: row.kind === 'entry' && row.unread };
    };
    this.cards = await Promise.all(rows.slice(0, this.limit).map(toCard));
    this.restCount = rows.length - this.cards.length;
  }

  find(key: string): ForYouCard | undefined {
    return this.cards.find((card) => card.key === key);
  }

  /** Takes effect with the next update. */
  addPage(): void {
    this.limit += FOR_YOU_PAGE_SIZE;
  }
}
