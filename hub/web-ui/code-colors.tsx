/** Colors the comments, strings, keys and keywords of a code block. One pattern serves each family of languages. */

import type { ComponentChildren } from 'preact';

/** A quoted string. The length limit bounds the time that a line full of unclosed quotes can take. */
const STRING = String.raw`(?<string>"(?:[^"\\\n]|\\.){0,300}"|(?<!\w)'(?:[^'\\\n]|\\.){0,300}')`;
/** `# comment`, at the start of a line or after a space. */
const HASH_COMMENT = String.raw`(?<comment>(?<!\S)#.*)`;
/** A line comment (but not the slashes in `https://`), or a block comment, which may be unclosed. */
const SLASH_COMMENT = String.raw`(?<comment>(?<![:\w])//.*|/\*[^]*?(?:\*/|(?![^])))`;
/** `true`, `null` or a number such as `1.5`, unless it is part of a longer name or a path. */
const LITERAL = String.raw`(?<literal>(?<![\w./-])(?:true|false|null|nil|None|True|False|\d[\d.]{0,30})(?![\w./-]))`;

const keywords = (words: string): string =>
  String.raw`(?<keyword>(?<![\w./-])(?:${words.replaceAll(/\s+/g, '|')})(?![\w-]))`;

const CODE_KEYWORDS = keywords(
  `abstract as async await break case catch class const continue def default defer elif else enum export extends final
  finally fn for from func function if impl implements import in interface let message new package private protected pub
  public raise range repeated return rpc static struct switch throw throws try type use val var void while with yield`,
);
const SQL_KEYWORDS = keywords(
  `add alter and as by cascade constraint create default delete exists foreign from group having in index inner insert into
  is join key left limit not on or order primary references returning select set table union unique update values where with`,
);

/**
 * For each family of languages: a pattern for their names, and one for their tokens. The token pattern joins the listed
 * parts. Each part is a named group, and that name becomes the token's CSS class, such as `code-comment`.
 */
const FAMILIES: readonly (readonly [languages: RegExp, pattern: RegExp])[] = (
  [
    [
      /^(?:ya?ml|toml|ini|properties)$/,
      HASH_COMMENT,
      String.raw`(?<key>(?<=^[ \t-]{0,60})\w[\w./-]{0,100}(?=:(?!\S)| ?=))`,
      STRING,
      LITERAL,
    ],
    [/^json[5c]?$/, SLASH_COMMENT, String.raw`(?<key>"[^"\n]{0,100}"(?= ?:))`, STRING, LITERAL],
    [/^(?:(?:ba|z)?sh|shell|dockerfile|hcl|terraform)$/, HASH_COMMENT, STRING],
    [/^(?:py|python|ruby|rb)$/, HASH_COMMENT, STRING, CODE_KEYWORDS, LITERAL],
    [
      /^(?:go|golang|java|kotlin|scala|[jt]sx?|(?:java|type)script|c|cpp|cs|csharp|rust|swift|php|proto(?:buf)?)$/,
      SLASH_COMMENT,
      STRING,
      CODE_KEYWORDS,
      LITERAL,
    ],
    [/^sql$/, '(?<comment>--.*)', STRING, SQL_KEYWORDS, LITERAL],
    [/^(?:xml|html)$/, '(?<comment><!--[^]*?(?:-->|(?![^])))', String.raw`(?<key>(?<=</?)[\w:.-]+)`, STRING],
    [/^(?:diff|patch)$/, String.raw`(?<added>^\+.*)`, '(?<removed>^-.*)'],
  ] as const
).map(([languages, ...parts]) => [languages, new RegExp(parts.join('|'), languages.test('sql') ? 'gim' : 'gm')]);

export function colorCode(code: string, language: string): ComponentChildren {
  const [, pattern] = FAMILIES.find(([languages]) => languages.test(language)) ?? [];
  const children: ComponentChildren[] = [];
  let offset = 0;
  for (const { 0: text, index, groups = {} } of pattern === undefined ? [] : code.matchAll(pattern)) {
    const kind = Object.keys(groups).find((name) => groups[name] !== undefined);
    children.push(code.slice(offset, index), <span class={`code-${kind ?? ''}`}>{text}</span>);
    offset = index + text.length;
  }
  return [...children, code.slice(offset)];
}
