/** Parses Markdown with a third-party CommonMark parser, as an independent reference. */

import { fromMarkdown } from 'mdast-util-from-markdown';

export interface MarkdownNode {
  readonly type: string;
  readonly value?: string;
  readonly url?: string;
  readonly depth?: number;
  readonly children?: readonly MarkdownNode[];
}

/** Returns the top-level blocks. */
export const blocksOf = (markdown: string): readonly MarkdownNode[] =>
  (fromMarkdown(markdown) as unknown as MarkdownNode).children ?? [];

export const textOf = (node: MarkdownNode): string => node.value ?? (node.children ?? []).map(textOf).join('');

/** Returns the types of a node and all its descendants. */
export const typesIn = (node: MarkdownNode): readonly string[] => [
  node.type,
  ...(node.children ?? []).flatMap(typesIn),
];

/** Returns all nodes of a type, in document order. */
export function nodesOf(markdown: string, type: string): readonly MarkdownNode[] {
  const within = (node: MarkdownNode): readonly MarkdownNode[] => [
    ...(node.type === type ? [node] : []),
    ...(node.children ?? []).flatMap(within),
  ];
  return blocksOf(markdown).flatMap(within);
}
