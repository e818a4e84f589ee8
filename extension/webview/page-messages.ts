/** The messages between the extension and the script of its pages. */

import type { Stance } from '../../core/model/entry/entry';
import type { ArticleData, CardButton, CardData, PageText } from '../../core/reading/page/page-data';
import type { PageNode } from '../../core/reading/page/tree';

/** The page of an entry, a rule or a guide. */
interface ArticlePage {
  readonly kind: 'article';
  readonly article: ArticleData;
  /** Where to open. Without an anchor, that is what the page has marked. */
  readonly place?: { readonly request: string; readonly anchor: string | undefined } | undefined;
}

export interface CardGroup {
  /** Tells the extension which project a button of the group means. */
  readonly key: string;
  readonly kind: 'for-you' | 'project' | 'start';
  readonly heading?:
    | { readonly title: string; readonly detail?: string; readonly button?: CardButton | undefined }
    | undefined;
  readonly cards: readonly { readonly key: string; readonly card: CardData; readonly isUnread: boolean }[];
  readonly more?: { readonly button?: CardButton; readonly text: PageNode } | undefined;
}

/** What's New. */
export interface InboxPage {
  readonly kind: 'inbox';
  readonly title: string;
  readonly summary: string;
  readonly canUndo: boolean;
  readonly buttons: readonly CardButton[];
  readonly groups: readonly CardGroup[];
  readonly empty?:
    | { readonly title: string; readonly lines: readonly PageNode[]; readonly isDone: boolean }
    | undefined;
  /** What the page needs to come back after a reload. VS Code stores it, so it has no text of an entry. */
  readonly state?: object;
  /** Changes when the page starts over with other entries. */
  readonly listKey?: string;
}

/** Asks the user to confirm what it shows, or to choose among its offers. */
export interface QuestionPage {
  readonly kind: 'question';
  readonly button: string;
  readonly backButton?: string | undefined;
  readonly question: string;
  readonly article: ArticleData;
  readonly offers?: readonly {
    readonly name: string;
    readonly title: PageNode;
    readonly count: string;
    readonly text: PageText;
  }[];
}

export type ShownPage = ArticlePage | InboxPage | QuestionPage | { readonly kind: 'message'; readonly text: string };

export type ConversationRequest =
  | { readonly kind: 'loadDraft'; readonly draft: string }
  | { readonly kind: 'saveDraft'; readonly draft: string; readonly text: string }
  | { readonly kind: 'send'; readonly draft: string; readonly text: string; readonly stance?: Stance | undefined }
  | { readonly kind: 'erase'; readonly sequence: number }
  | { readonly kind: 'listUsers' | 'showAll' | 'markDone' };

/** `key` is that of the button's card or group. */
export interface InboxRequest {
  readonly kind: 'inbox';
  readonly action: string;
  readonly key: string;
}

/** `chosen` has the positions of the offers that are checked. */
export type Answer = { readonly kind: 'confirm'; readonly chosen: readonly number[] } | { readonly kind: 'back' };

export type PageRequest = ConversationRequest | InboxRequest | Answer;

export type MessageFromPage =
  | { readonly kind: 'ready' | 'focused' }
  | { readonly kind: 'follow'; readonly href: string }
  | { readonly kind: 'request'; readonly id: number; readonly request: PageRequest };

export type MessageToPage =
  | { readonly kind: 'draw'; readonly page: ShownPage }
  | { readonly kind: 'response'; readonly id: number; readonly value?: unknown; readonly problem?: string }
  | { readonly kind: 'focus'; readonly isObjection: boolean }
  | { readonly kind: 'confirm' };
