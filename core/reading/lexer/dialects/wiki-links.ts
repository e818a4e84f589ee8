/** The links and embedded images of wikis and Obsidian: `[[Setup|how to start]]` and `![[flow.png]]`. */

import { toWikiHref, WIKI_LINK } from '../../../model/context-files/site-links';
import type { Dialect, Rule } from '../base/dialect';
import type { WikiLinkToken } from '../base/tokens';

const IMAGE_FILE = /\.(?:png|jpe?g|gif|svg|webp)(?:#|$)/i;

const link: Rule = {
  pattern: new RegExp(`^!?${WIKI_LINK}`),
  read([raw, target = '', label], lexer) {
    // `[[1]]` may be a reference in brackets, and `[[ -f x ]]` and `[[1, 2]]` are code.
    if (target.toLowerCase() in lexer.tokens.links || /^ .* $|^[\d.]+,|^["':]/.test(target)) return undefined;
    if (raw.startsWith('!') && IMAGE_FILE.test(target))
      return { type: 'image', raw, href: target, text: label?.replace(/^[\dx]+$/, '') ?? '' };
    const text = label ?? target.replace(/^#/, '').replaceAll('#', ' › ');
    return { type: 'wikiLink', raw, href: toWikiHref(target), text } satisfies WikiLinkToken;
  },
};

export const wikiLinks: Dialect = { inlines: [link] };
