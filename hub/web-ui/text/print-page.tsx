/** Prints a page tree with Preact. Raw HTML is never inserted. */

import { type ComponentChildren, h } from 'preact';
import { ANCHOR_PREFIX, type PageNode } from '../../../core/reading/page/tree';
import { Link } from '../common/components';
import { CopySectionButton } from '../common/copy-link';
import { SectionLink } from '../common/text-anchors';
import { colorCode } from './code-colors';
import { Diagram } from './diagram';
import { PageImage } from './page-image';

/** @param page the path of the page's URL */
export function printPage(root: PageNode, page: string): ComponentChildren {
  let diagramCount = 0;
  const print = (node: PageNode): ComponentChildren => {
    if (typeof node === 'string') return node;
    if ('code' in node)
      return node.language === 'mermaid'
        ? h(Diagram, { source: node.code, index: diagramCount++ })
        : h('pre', { tabIndex: 0 }, <code>{colorCode(node.code, node.language)}</code>);
    if (!('tag' in node)) return node.flatMap(print);

    const { href, ...attributes } = node.attributes;
    const children = print(node.children);
    const { id, src } = attributes;
    if (typeof src === 'string') return h(PageImage, { ...attributes, src, key: src });
    if (/^h\d$/.test(node.tag) && typeof id === 'string')
      return (
        <div class="heading">
          {h(node.tag, attributes, children)}
          <CopySectionButton section={id.slice(ANCHOR_PREFIX.length)} />
        </div>
      );

    if (typeof href !== 'string') return h(node.tag, attributes, children);
    if (href.startsWith('#'))
      return h(SectionLink, { ...attributes, page, section: href.slice(`#${ANCHOR_PREFIX}`.length) }, children);
    if (href.startsWith('/')) return h(Link, { ...attributes, href }, children);
    return h('a', { ...attributes, href, target: '_blank', rel: 'noopener noreferrer' }, children);
  };
  return print(root);
}
