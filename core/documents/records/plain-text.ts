/**
 * Reduces Markdown to the words of a record's title, status or summary.
 * The result is stored, so any change gives mirrored records new versions. For display, use `core/model/fields/plain.ts`.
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

/** Removes links, emphasis, tags and escapes, and joins the lines. Code spans stay. */
export const toPlainText = (markdown: string): string =>
  markdown
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/``([^`]{1,300})``/g, '`$1`')
    .replaceAll(/!\[[^[\]]{0,300}\]\([^()]{0,500}\)|(?<!`)\[\^\w{1,20}\]/g, '')
    .replaceAll(
      /(?<!\\)\[((?:[^[\]]|\[[^[\]]{0,99}\]){1,300})\](?:\((?:[^()]|\([^()]{0,99}\)){0,500}\)|\[[^[\]]{0,99}\])/g,
      '$1',
    )
    .split(CODE_OR_ESCAPE)
    .map((part, index) =>
      index % 2 === 1
        ? part.replace(/^\\/, '')
        : part
            .replaceAll(
              /<\/?(?:a|b|i|u|p|em|strong|span|font|div|img|sup|mark|code)(?: [^<>]{0,300})?>|(?<!\/)\*{2,3}(?!\/)/g,
              '',
            )
            .replaceAll(/<br ?\/?>/gi, ' ')
            .replaceAll(/(?<![\p{L}\p{N}_*/])(\*|__?)(?! )([^*_]{0,300}[^*_ ])\1(?![\p{L}\p{N}_]|\.\w)/gu, '$2')
            .replaceAll(/&(amp|lt|gt|quot|nbsp|[mn]dash);/g, (entity, name: string) => ENTITIES[name] ?? entity),
    )
    .join('')
    .trim();
