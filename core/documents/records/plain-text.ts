/**
 * Reduces Markdown to the words of a record's title, status or summary: `**Use** [UTC](utc.md)` becomes `Use UTC`. The
 * result is stored, so any change gives mirrored records new versions. For display, use `core/model/fields/plain.ts`.
 */

const CODE_OR_ESCAPE = /(`[^`\n]{1,300}`|\\[!-/:-@[-`{-~])/;
const ENTITIES: Readonly<Record<string, string>> = {
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  nbsp: ' ',
  mdash: '—',
  ndash: '–',
};

const DOUBLE_TICK_CODE = /``([^`]{1,300})``/g;
/** Matches `![alt](logo.png)` and `[^1]`. */
const IMAGE_OR_FOOTNOTE = /!\[[^[\]]{0,300}\]\([^()]{0,500}\)|(?<!`)\[\^\w{1,20}\]/g;
/** Matches `[label](target)` and `[label][reference]`, and captures the label. */
const LINK =
  /(?<!\\)\[((?:[^[\]]|\[[^[\]]{0,99}\]){1,300})\](?:\((?:[^()]|\([^()]{0,99}\)){0,500}\)|\[[^[\]]{0,99}\])/g;
/** Matches a formatting tag such as `<em>`, and the asterisks of bold text, but not those in a glob. */
const TAG_OR_BOLD_ASTERISKS =
  /<\/?(?:a|b|i|u|p|em|strong|span|font|div|img|sup|mark|code)(?: [^<>]{0,300})?>|(?<!\/)\*{2,3}(?!\/)/g;
/** Matches `*text*`, `_text_` and `__text__`, but not `snake_case_name` or `__init__.py`. */
const EMPHASIS = /(?<![\p{L}\p{N}_*/])(\*|__?)(?! )([^*_]{0,300}[^*_ ])\1(?![\p{L}\p{N}_]|\.\w)/gu;

const removeFormatting = (prose: string): string =>
  prose
    .replaceAll(TAG_OR_BOLD_ASTERISKS, '')
    .replaceAll(/<br ?\/?>/gi, ' ')
    .replaceAll(EMPHASIS, '$2')
    .replaceAll(/&(amp|lt|gt|quot|nbsp|[mn]dash);/g, (entity, name: string) => ENTITIES[name] ?? entity);

/** Removes links, emphasis, tags and escapes, and joins the lines. Code spans stay. */
export function toPlainText(markdown: string): string {
  const line = markdown
    .replaceAll(/\s+/g, ' ')
    .replaceAll(DOUBLE_TICK_CODE, '`$1`')
    .replaceAll(IMAGE_OR_FOOTNOTE, '')
    .replaceAll(LINK, '$1');

  // Splitting puts the code spans and escapes at the odd indexes.
  const parts = line.split(CODE_OR_ESCAPE);
  return parts
    .map((part, index) => (index % 2 === 1 ? part.replace(/^\\/, '') : removeFormatting(part)))
    .join('')
    .trim();
}
