/** Reads the links that only a site generator or a wiki understands. The web UI uses this file too. */

import { blankFencedCode } from '../../base/code-fence';

/** Matches `[[Setup]]`, `[[Setup#Tools]]` and `[[Setup|how to start]]`. A table escapes the bar. */
export const WIKI_LINK = String.raw`\[\[([^[\]|\\\n]{1,300})(?:\\?\|([^[\]\n]{1,300}))?\]\](?![([])`;

/** Matches MyST's links to a page, `` {doc}`/setup` `` and `` {doc}`how to start <setup>` ``. */
export const DOC_ROLE = String.raw`\{doc\}\x60(?:([^\x60<>]{1,200})\s<([^\x60<>\s]{1,300})>|([^\x60<>\s]{1,300}))\x60`;

/**
 * The template tags that stand for a link's destination. Each is matched in full, so that no other text can hide in it.
 */
const TEMPLATES = [
  // Jekyll and Eleventy: `{% link docs/setup.md %}` and `{{ '/setup' | relative_url }}`
  String.raw`\{%-? ?(?:link|page) ["']?([^\s"'{}]{1,300}) ?["']? ?-?%\}`,
  String.raw`\{\{ ?["']([^\s"'{}]{1,300})["'] ?\| ?(?:(?:relative_|absolute_)?url|prepend: ?site\.baseurl) ?\}\}`,
  // Hugo: `{{< ref "setup.md" >}}`
  String.raw`\{\{[<%] ?(?:rel)?ref "?([^\s"{}]{1,300})"? ?[>%]\}\}`,
];
/** Matches a variable for the site's address, such as `{{ site.baseurl }}`. */
const SITE_ROOT = String.raw`\{\{ ?(?:site\.(?:base_?)?url|base_?url) ?\}\}`;
/** Matches a code span, which is skipped, or the start of a destination and the templates that follow it. */
const TEMPLATE_LINK = new RegExp(
  String.raw`\x60[^\x60\n]*\x60|(\]\(|\]: |href=["'])(?:(?:${SITE_ROOT}){1,2}/?|(?=\{))(?:${TEMPLATES.join('|')})?`,
  'g',
);

/**
 * Turns a destination such as `{% link docs/setup.md %}` into its path. Code stays as it is, and so do line numbers.
 */
export function expandTemplateLinks(markdown: string): string {
  if (!/\{[{%]/.test(markdown)) return markdown;
  const prose = blankFencedCode(markdown);
  const expand = (match: string, start?: string, tag?: string, filtered?: string, ref?: string, offset = 0): string => {
    const isInCodeBlock = prose[offset] === ' ';
    if (start === undefined || match === start || isInCodeBlock) return match;

    // Hugo's paths may be relative to the page. The others start at the site's root.
    if (ref !== undefined) return start + ref;
    const path = tag ?? filtered ?? '';
    return `${start}/${path.replace(/^\//, '')}`;
  };
  return markdown.replaceAll(TEMPLATE_LINK, expand);
}

export function decodeHref(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // A percent sign that isn't an escape.
  }
}

/** A wiki link has no destination, so its page and heading, in brackets, stand for one. */
export const toWikiHref = (target: string): string => `[[${target.trim()}]]`;

export interface LinkParts {
  readonly file: string;
  /** An anchor or a heading's words, or ''. */
  readonly heading: string;
  readonly isWikiLink: boolean;
}

/** Splits `setup.md#tools` or `[[Setup#Tools]]` into the file and the heading. */
export function splitHref(href: string): LinkParts {
  const [, target] = /^\[\[(.*)\]\]$/.exec(href) ?? [];
  const [file = '', ...headings] = (target ?? href).split('#');
  return {
    file: target === undefined ? decodeHref(file.replace(/\?.*/, '')) : file.trim(),
    heading: decodeHref(headings.at(-1) ?? ''),
    isWikiLink: target !== undefined,
  };
}
