/** The sanitized form of an entry's text, which `core/reading/components` prints. */

/** A string is always text. Tags and attribute names come only from lists and literals in our code. */
export type PageNode = string | PageElement | CodeBlock | readonly PageNode[];

type Attributes = Readonly<Record<string, string | number | boolean | undefined>>;

export interface PageElement {
  readonly tag: string;
  readonly attributes: Attributes;
  readonly children: readonly PageNode[];
}

export interface CodeBlock {
  readonly code: string;
  /** Untrusted text, in lowercase. */
  readonly language: string;
}

/** Leaves out an attribute that is `false` or `undefined`. */
export const element = (tag: string, attributes: Attributes, ...children: PageNode[]): PageElement => ({
  tag,
  attributes: Object.fromEntries(
    Object.entries(attributes).filter(([, value]) => value !== undefined && value !== false),
  ),
  children,
});

/** Keeps an author's anchor from taking the place of one of the page's own. */
export const ANCHOR_PREFIX = 'text-';

export const toAnchorId = (name: string): string => ANCHOR_PREFIX + name.toLowerCase().replace(/^user-content-/, '');
