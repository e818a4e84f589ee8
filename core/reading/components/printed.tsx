/** Prints a page tree. Raw HTML is never inserted. */

import { type ComponentChildren, h, type JSX } from 'preact';
import { useContext, useMemo } from 'preact/hooks';
import type { PageNode } from '../page/tree';
import { colorCode } from './code-colors';
import { Diagram } from './diagram';
import { Host } from './page-host';
import { PageImage } from './page-image';

/** A browser takes many seconds to wrap a word of 50,000 letters, unless it is told where it may. */
function allowBreaks(text: string): ComponentChildren {
  if (text.length <= 1000) return text;
  return text.match(/[^]{1,1000}/gu)?.flatMap((part) => (/[ \n]/.test(part) ? [part] : [part, h('wbr', {})]));
}

export function Printed({ node: root }: { readonly node: PageNode | undefined }): JSX.Element {
  const { Link, Heading, diagrams } = useContext(Host);
  let diagramCount = 0;
  const print = (node: PageNode): ComponentChildren => {
    if (typeof node === 'string') return allowBreaks(node);
    if ('code' in node)
      return node.language === 'mermaid' && diagrams !== undefined
        ? h(Diagram, { ...diagrams, source: node.code, index: diagramCount++ })
        : h('pre', { tabIndex: 0 }, <code>{colorCode(node.code, node.language)}</code>);
    if (!('tag' in node)) return node.flatMap(print);

    const { tag, attributes } = node;
    const { href, src } = attributes;
    const children = print(node.children);
    if (typeof src === 'string') return h(PageImage, { ...attributes, src, key: src });
    if (Heading !== undefined && /^h\d$/.test(tag)) return h(Heading, { ...attributes, tag }, children);
    if (typeof href !== 'string') return h(tag, attributes, children);
    return h(Link, { ...attributes, href }, children);
  };
  // A long text needn't be compared again whenever something around it changes.
  return useMemo(() => <>{print(root ?? [])}</>, [root, Link, Heading, diagrams]);
}
