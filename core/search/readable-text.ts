/** Removes the markup from a passage that plain Markdown doesn't have: HTML, images and site generators' tags. No I/O. */

import { toPlainLine } from '../text/plain';

/** Any other name in angle brackets is more likely a placeholder, as in `<your token>`. */
const HTML_ELEMENTS =
  `a abbr aside b blockquote br center code dd del details div dl dt em figcaption figure font h[1-6] hr i
  iframe img ins kbd li mark ol p picture pre s samp section small source span strong sub summary sup table tbody td tfoot th
  thead tr tt u ul var video`.replaceAll(/\s+/g, '|');

const MARKUP = new RegExp(
  [
    // A code span is captured, so that it stays.
    String.raw`((?<!\x60)\x60[^\x60]{1,400}\x60(?!\x60))`,
    String.raw`</?(?:${HTML_ELEMENTS})(?: ?/|\s+[\w-]+=[^<>]{0,2000}| open)?>`,
    // MDX components
    String.raw`</[A-Z]\w*>|<[A-Z][a-z]\w*(?: ?/|\s+[\w-]+=[^<>]{0,2000})>`,
    // Images, and badges that are links
    String.raw`\[!\[[^[\]]*\](?:\([^()]*\)|\[[^[\]]*\])\](?:\([^()]*\)|\[[^[\]]*\])|!\[[^[\]]*\](?:\([^()]*\)|\[[^[\]]*\])`,
    // A MyST target
    String.raw`^\([\w/:.-]{1,100}\)=`,
    // A MyST role's name, and a link's attributes
    String.raw`\{[a-z-]{2,20}\}(?=\x60)|(?<=\))\{:? ?[a-z-]{1,20}=[^{}]{0,200}\}`,
    // Liquid tags, Hugo shortcodes, attributes such as {#id}, and footnote marks
    String.raw`\{%[^{}]{0,400}%\}|\{\{[<%][^{}]{0,400}[>%]\}\}|\{ ?(?:: ?)?[.#][a-z][\w .#-]{0,100}\}|\[\^\w{1,20}\]`,
  ].join('|'),
  'g',
);

const ENTITIES: Readonly<Record<string, string>> = {
  amp: '&',
  apos: "'",
  gt: '>',
  lt: '<',
  mdash: '—',
  nbsp: ' ',
  ndash: '–',
  quot: '"',
  rarr: '→',
};

export const decodeEntities = (text: string): string =>
  text.replaceAll(/&(?:([a-z]{2,5})|#(\d{2,4}));/g, (entity, name?: string, code?: string) =>
    name === undefined ? String.fromCodePoint(Number(code)) : (ENTITIES[name] ?? entity),
  );

/** Converts a paragraph, a heading or a table's cell to one line of plain text. */
export function toReadableLine(markdown: string): string {
  const text = markdown.replaceAll(
    MARKUP,
    (markup, code?: string) => code ?? (/^<(?:br|\/?[pl]i?)\b/.test(markup) ? ' ' : ''),
  );
  return decodeEntities(toPlainLine(text));
}

/** Creates a function that removes the brackets of a link such as `[the manual]`, whose address stands elsewhere on the page. */
export function createShortcutRemover(page: string): (markdown: string) => string {
  const labels = new Set(
    Array.from(page.matchAll(/^ {0,3}\[([^[\]\n]+)\]: /gm), ([, label = '']) => label.toLowerCase()),
  );
  return (markdown) =>
    markdown.replaceAll(/(?<![\w\]])\[([^[\]]+)\](?![([])/g, (link, label: string) =>
      labels.has(label.toLowerCase()) ? label : link,
    );
}

/** Removes the markers around a note, such as `> [!NOTE]`, `:::tip` and `!!! warning "Title"`, and keeps its kind. */
export const removeNoteMarkers = (markdown: string): string =>
  markdown
    .replace(/^\[!([A-Z])([A-Z]{2,9})\]/i, (_, first: string, rest: string) => `${first}${rest.toLowerCase()}:`)
    .replace(/^(?:!!!|\?\?\?\+?) +(\w+)(?: +"([^"\n]*)")?/, (_, kind: string, title = kind) => `${title}:`)
    .replaceAll(/^[ \t]*:{3,}(?:\w+|\{\w+\})?/gm, '');

/** Converts a block of HTML to paragraphs. Scripts, styles and drawings have no text to read. */
export const splitHtml = (html: string): string[] =>
  /^<(?:script|style|svg)\b|^<(?:div|pre) [^<>]*\bmermaid\b/i.test(html)
    ? []
    : html
        .replaceAll(/<\/?(?:a|b|code|em|i|kbd|strong)(?: [^<>]*)?>/gi, '')
        .split(/<\/(?:p|li|tr|h\d|summary|div)>/i)
        .map((part) => part.replaceAll(/<\/t[dh]>\s*(?=<t[dh])/gi, ' | ').replaceAll(/<[^<>]*>/g, ' '));

const DIAGRAM_LANGUAGE =
  /^[\s{.]*(?:mermaid|plantuml|puml|uml|c4\w*|structurizr|dot|graphviz|d2|ditaa|nomnoml|(?:block|seq|act|nw)diag|kroki)\b/i;
const DIAGRAM_START = /^\s*(?:@startuml|sequenceDiagram|(?:graph|flowchart) (?:T[BD]|LR)|digraph\b)/;

/** @param language what follows the opening fence */
export const isDiagram = (language: string, code: string): boolean =>
  DIAGRAM_LANGUAGE.test(language) || DIAGRAM_START.test(code.slice(0, 200));
