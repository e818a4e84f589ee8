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

/** The `name` in `name: value` or `name = value`, at the start of a line or a list item. */
const CONFIG_KEY = String.raw`(?<key>(?<=^[ \t-]{0,60})\w[\w./-]{0,100}(?=:(?!\S)| ?=))`;
/** The `"name"` in `"name": value`. */
const JSON_KEY = String.raw`(?<key>"[^"\n]{0,100}"(?= ?:))`;
const SQL_COMMENT = '(?<comment>--.*)';
/** `<!-- comment -->`, which may be unclosed. */
const XML_COMMENT = '(?<comment><!--[^]*?(?:-->|(?![^])))';
/** The `name` in `<name>` or `</name>`. */
const XML_TAG_NAME = String.raw`(?<key>(?<=</?)[\w:.-]+)`;
const ADDED_LINE = String.raw`(?<added>^\+.*)`;
const REMOVED_LINE = '(?<removed>^-.*)';

interface Family {
  /** Matches the names of its languages. */
  readonly languages: RegExp;
  readonly tokenPattern: RegExp;
}

/** @param tokens each is a named group, whose name becomes the token's CSS class, such as `code-comment` */
function createFamily(languages: RegExp, tokens: readonly string[], { ignoresCase = false } = {}): Family {
  return { languages, tokenPattern: new RegExp(tokens.join('|'), ignoresCase ? 'gim' : 'gm') };
}

const FAMILIES: readonly Family[] = [
  createFamily(/^(?:ya?ml|toml|ini|properties)$/, [HASH_COMMENT, CONFIG_KEY, STRING, LITERAL]),
  createFamily(/^json[5c]?$/, [SLASH_COMMENT, JSON_KEY, STRING, LITERAL]),
  createFamily(/^(?:(?:ba|z)?sh|shell|dockerfile|hcl|terraform)$/, [HASH_COMMENT, STRING]),
  createFamily(/^(?:py|python|ruby|rb)$/, [HASH_COMMENT, STRING, CODE_KEYWORDS, LITERAL]),
  createFamily(
    /^(?:go|golang|java|kotlin|scala|[jt]sx?|(?:java|type)script|c|cpp|cs|csharp|rust|swift|php|proto(?:buf)?)$/,
    [SLASH_COMMENT, STRING, CODE_KEYWORDS, LITERAL],
  ),
  createFamily(/^sql$/, [SQL_COMMENT, STRING, SQL_KEYWORDS, LITERAL], { ignoresCase: true }),
  createFamily(/^(?:xml|html)$/, [XML_COMMENT, XML_TAG_NAME, STRING]),
  createFamily(/^(?:diff|patch)$/, [ADDED_LINE, REMOVED_LINE]),
];

export function colorCode(code: string, language: string): ComponentChildren {
  const family = FAMILIES.find(({ languages }) => languages.test(language));
  if (family === undefined) return [code];

  const children: ComponentChildren[] = [];
  let offset = 0;
  for (const match of code.matchAll(family.tokenPattern)) {
    const [text] = match;
    const { index, groups = {} } = match;
    const kind = Object.keys(groups).find((name) => groups[name] !== undefined);
    children.push(code.slice(offset, index), <span class={`code-${kind ?? ''}`}>{text}</span>);
    offset = index + text.length;
  }
  return [...children, code.slice(offset)];
}
