/** Removes what a site generator runs or hides, so that readers get only what its site shows. Runs in linear time. */

import { removeComments } from '../../model/context-files/comments';

/** An end tag is made uniform first, because its spacing varies. */
const LIQUID_END = '{% endcomment %}';
const SHORTCODE_END = '{{< /comment >}}';

const COMMENTS: readonly (readonly [start: RegExp, end: string])[] = [
  // Liquid, as in Jekyll and Eleventy
  [/\{%-? {0,9}comment {0,9}-?%\}/, LIQUID_END],
  [/\{%-? {0,9}#/, '%}'],
  // Hugo
  [/\{\{-? {0,9}\/\*/, '*/}}'],
  [/\{\{[<%] {0,9}comment {0,9}[>%]\}\}/, SHORTCODE_END],
  // Jinja and Nunjucks. Without the space, it is a heading's ID.
  [/\{#-?(?=\s)/, '#}'],
  // Docusaurus reads every Markdown file as MDX.
  [/(?<!\{)\{\/\*/, '*/}'],
  // Kramdown
  [/\{::comment\}/, '{:/}'],
  // Obsidian
  [/(?<=^|\s)%%(?![{%])/, '%%'],
  // MyST
  [/^% .*/, ''],
];

const COMMENT_START = new RegExp(COMMENTS.map(([start]) => `(${start.source})`).join('|'), 'gm');

const unifyEndTags = (text: string): string =>
  text
    .replaceAll(/\{%-? {0,9}endcomment {0,9}-?%\}/g, LIQUID_END)
    .replaceAll(/\{\{[<%] {0,9}\/comment {0,9}[>%]\}\}/g, SHORTCODE_END)
    .replaceAll(/\*\/ {0,9}-?\}\}/g, '*/}}')
    .replaceAll('{:/comment}', '{:/}');

export function removeSiteComments(markdown: string): string {
  if (markdown.search(COMMENT_START) === -1) return markdown;
  const text = unifyEndTags(markdown);
  const starts = [...text.matchAll(COMMENT_START)];
  const ends = new Map(
    starts.map((match) => [match[0], COMMENTS.find((_, index) => match[index + 1] !== undefined)?.[1]]),
  );
  const result = removeComments(text, starts, (start) => ends.get(start) ?? '');
  // A page that only documents these tags keeps their spelling.
  return result === text ? markdown : result;
}

/**
 * Returns what a tag's code prints.
 * @param before the text from the previous tag's code to this tag
 * @param isNested whether the previous tag is still open, as in `<%# <%= note %> %>`
 */
export type TagPrinter = (code: string, before: string, isNested: boolean) => string;

/** Removes Embedded Ruby, which also runs inside code blocks. */
export function removeErb(text: string, print: TagPrinter): string {
  const [first = '', ...tags] = text.split('<%');
  const parts = tags.map((tag, index) => {
    const end = tag.indexOf('%>');
    // `<%%` is how ERB writes a literal `<%`.
    if (tag.startsWith('%')) return `<${tag}`;
    if (end === -1) return `<%${tag}`;
    const previous = tags[index - 1];
    const isNested = previous !== undefined && !previous.startsWith('%') && !previous.includes('%>');
    return print(tag.slice(0, end), previous ?? `\n${first}`, isNested) + tag.slice(end + '%>'.length);
  });
  // A heading that is now empty had only a tag, which repeated the title from the front matter.
  return (first + parts.join('')).replace(/^# *$/m, '');
}
