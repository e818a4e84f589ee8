/** What the components in `core/reading/components` print. It is plain data, so the editor can send it to a webview. */

import type { Stance } from '../../model/entry/entry';
import { element, type PageNode } from './tree';

export interface PageStatus {
  readonly label: string;
  readonly tone: 'current' | 'uncertain' | 'obsolete';
  readonly tooltip?: string;
}

/** What is said about an entry above its text, on its page or its card. */
export interface PageHeader {
  readonly title: PageNode;
  readonly status?: PageStatus | undefined;
  /** The parts of the line below the title. */
  readonly facts: readonly PageNode[];
  /** Says that the entry no longer applies. It stays in view, because a reader may be anywhere when that happens. */
  readonly caveat?: PageNode | undefined;
  readonly notices: readonly PageNode[];
}

export interface PageText {
  readonly isDocument: boolean;
  /** List items. A short text has none. */
  readonly outline: readonly PageNode[];
  readonly body: PageNode;
}

/** A list below the conversation, such as the entry's history. */
export interface PageSection {
  readonly title: string;
  readonly items: readonly PageNode[];
  /** The text of a link to the section, for the top of the page. */
  readonly shortcut?: string | undefined;
}

/** The page of an entry, a rule or a guide. */
export interface ArticleData extends PageHeader {
  /** What a long text has decided. */
  readonly lead?: string | undefined;
  /** Links to what the reader can do. */
  readonly actions?: readonly PageNode[];
  readonly text: PageText;
  readonly conversation?: ConversationData | undefined;
  readonly sections?: readonly PageSection[];
}

/** A reply, a flag or an answer. */
export interface RemarkData {
  readonly sequence: number;
  readonly noun: string;
  /** Who did what. */
  readonly summary: string;
  readonly at: string;
  readonly text: PageNode | undefined;
  readonly isOpenFlag: boolean;
  readonly canErase: boolean;
  /** Whether it has a question that waits for the reader. */
  readonly isAsking: boolean;
  /** Whether the page was opened to show it. */
  readonly isMarked: boolean;
}

export interface ConversationData {
  /** Names the reader's draft. It stays the same when the entry is edited. */
  readonly key: string;
  readonly heading: string;
  readonly remarks: readonly RemarkData[];
  /** The number of earlier notes. */
  readonly omitted: number;
  readonly replyCount: number | undefined;
  /** Says who has agreed, who objects and who is awaited. */
  readonly tally?: string | undefined;
  /** What a reply can say about the entry, besides its text. */
  readonly stances: readonly Stance[];
  /** Says who has mentioned the reader in the entry's own text, if that question waits. */
  readonly question?: string | undefined;
  /** Takes the place of the reply box. */
  readonly noReplyReason?: PageNode | undefined;
}

export interface CardButton {
  readonly title: string;
  /** Tells the host what to do. */
  readonly action: string;
  /** Its name for a screen reader, if the title isn't enough. */
  readonly label?: string | undefined;
  readonly shortcut?: string | undefined;
  /** Set if a card that was read doesn't have it. */
  readonly needsUnread?: boolean;
}

/** An entry in the inbox. */
export interface CardData extends PageHeader {
  /** Without it, the title is a button with the action `open`. */
  readonly href?: string;
  /** Why it is for the reader, such as a mention. */
  readonly reason?: { readonly kind: string; readonly text: string } | undefined;
  /** The question, unless it is among the remarks. */
  readonly quote?: PageNode | undefined;
  readonly remarks?: readonly RemarkData[];
  readonly omittedRemarks?: number;
  readonly body?: PageNode;
  /** The first is the suggested next step. */
  readonly steps?: readonly CardButton[];
  readonly tools: readonly CardButton[];
}

export const buildHref = (href: string, label: PageNode, title?: string): PageNode =>
  element('a', { href, title }, label);

export const joinFacts = (facts: readonly PageNode[]): PageNode =>
  facts.map((fact, index) => (index === 0 ? fact : [' · ', fact]));

/** A text's layout puts the name beside what follows it. */
export const buildField = (name: string, value: PageNode): PageNode => [
  element('h2', { class: 'field' }, name),
  element('div', {}, value),
];
