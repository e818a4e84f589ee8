/** How each language writes comments and strings. To add a language, add a row to `LANGUAGES`. */

import { SQL_DIALECTS, STANDARD_SQL } from './sql';
import {
  BACKTICK_NAME,
  balanced,
  blockComment,
  bracedCode,
  close,
  enter,
  ESCAPE,
  hereDocument,
  ignore,
  LINE_END,
  lineComment,
  type Mode,
  NESTED_STAR_COMMENT,
  parenthesizedCode,
  STAR_COMMENT,
  string,
  tagged,
  type SyntaxToken,
  VARIABLE,
} from './tokens';

export interface Language {
  readonly name: string;
  /** Extensions with their dot, and whole file names, in lowercase and separated by spaces. */
  readonly files: string;
  readonly tokens: readonly SyntaxToken[];
  /** The tokens at the top level of a file that only embeds code, such as an HTML page. */
  readonly outerTokens?: readonly SyntaxToken[];
  /** Other ways to read the same files. Text is a comment or a string only if all plausible readings agree. */
  readonly dialects?: readonly (readonly SyntaxToken[])[];
  /** Matches the tags of template engines, which run even inside the file's comments and strings. */
  readonly templateTag?: RegExp;
}

const SLASH_COMMENT = lineComment(/\/\//);
const HASH_COMMENT = lineComment(/#/);
/** A `#` that starts a word, as in a shell script. The one in `a#b` doesn't start a comment. */
const WORD_HASH_COMMENT = lineComment(/#(?<![^\s;&|(]#)/);
const MARKUP_COMMENT = blockComment(/<!--/, /-->/);
const C_COMMENTS = [SLASH_COMMENT, STAR_COMMENT];
const NESTED_COMMENTS = [SLASH_COMMENT, NESTED_STAR_COMMENT];
/** Covers Jinja, Django, Go, Handlebars, Liquid, Twig, ERB, EJS, JSP and PHP. */
const TEMPLATE_TAG = /\{\{[^]{0,300}?\}\}|\{%[^]{0,300}?%\}|<%[^]{0,300}?%>|<\?[^]{0,300}?\?>/;

const DOUBLE_QUOTED_STRING = string(/"/, /"/, ESCAPE, LINE_END);
const SINGLE_QUOTED_STRING = string(/'/, /'/, ESCAPE, LINE_END);
const QUOTED_STRINGS = [DOUBLE_QUOTED_STRING, SINGLE_QUOTED_STRING];
/**
 * A literal such as `'a'`. It is matched whole, because a lone quote starts a lifetime in Rust and separates digits in
 * C++.
 */
const CHARACTER_LITERAL: SyntaxToken = {
  pattern: /(?:\bb)?'(?:[^'\\\n]|\\[^\n][\w{}]{0,10}|[\ud800-\udbff].)'/,
  kind: 'string',
};
const DOLLAR_BRACES = bracedCode(/\$\{/);
const DOLLAR_INTERPOLATIONS = [DOLLAR_BRACES, VARIABLE];
const HERE_DOCUMENT_END = /^[ \t]*[\w-]+(?=\r?$)/;

/** A slash starts a regular expression where a value can start, and is a division anywhere else. */
const defineRegexLiteral = (start: RegExp, ...innerTokens: SyntaxToken[]): SyntaxToken =>
  string(
    start,
    /\/[a-z]*/,
    ESCAPE,
    ...innerTokens,
    enter(/\[/, 'string', ESCAPE, ...innerTokens, close(/\]/), LINE_END),
    LINE_END,
  );

const TYPESCRIPT = [
  ...C_COMMENTS,
  lineComment(/(?<![^])#!/),
  ...QUOTED_STRINGS,
  string(/`/, /`/, ESCAPE, DOLLAR_BRACES),
  defineRegexLiteral(
    /\/(?:(?<=(?:[(,=:[&|?{;]|=>|(?<!\+)\+|(?<![\w)\]])!|\b(?:return|case|typeof|of|await|yield|else|default))[ \t]*\/)|(?<=^[ \t]*\/)(?! ))/,
  ),
  // After a bracket, this is a division or a regular expression. Neither opens a comment or a string.
  ignore(/\/(?<=[)}] \/)(?! )(?:\\.|\[[^\]\n]{0,99}\]|[^\n/[\\]){1,99}\//),
];

/** JSX text is neither a comment nor a string, whatever quotes and slashes it contains. */
function createJsxElement(): SyntaxToken {
  const childTokens = [bracedCode(/\{/), close(/<\/[\w\s.:$-]*>/)];
  const attributeTokens: SyntaxToken[] = [
    { pattern: /\/>/, leave: 2 },
    close(/>/),
    { pattern: /</, enter: [balanced({ kind: 'code', tokens: [ignore(/=>/), ...QUOTED_STRINGS] }, /</, />/)] },
    bracedCode(/\{/),
    string(/"/, /"/),
    string(/'/, /'/),
    ...C_COMMENTS,
  ];

  const modes: Mode[] = [
    { kind: 'code', tokens: childTokens },
    { kind: 'code', tokens: attributeTokens },
  ];
  childTokens.push({ pattern: /</, enter: modes });

  // The last lookahead excludes type parameters: `<T,>`, `<T extends U>` and `<T>(`.
  const start =
    /<(?<=(?:^|[(,=:[&|?{]|=>|\b(?:return|default|yield))[ \t]*<)(?=[A-Za-z_>])(?!\w+(?:,| extends | = |>\())/;
  return { pattern: start, enter: modes };
}

const JAVASCRIPT = [...TYPESCRIPT, createJsxElement()];

/** In a format specification such as `{count:#x}`, a hash doesn't start a comment. */
const FORMAT_FIELD = [ignore(/\{\{/), bracedCode(/\{/, ignore(/#/))];
const PYTHON_FORMAT = [ignore(/\\N\{|\\[^{]/), ...FORMAT_FIELD];

const PYTHON = [
  HASH_COMMENT,
  ...['"""', "'''", '"', "'"].flatMap((quote) => {
    const end = new RegExp(quote);
    const lineEndTokens = quote.length === 1 ? [LINE_END] : [];
    return [
      string(new RegExp(`\\b(?:[rR]?[fFtT]|[fFtT][rR])${quote}`), end, ...PYTHON_FORMAT, ...lineEndTokens),
      string(new RegExp(`(?:\\b[rRbBuU]{1,2})?${quote}`), end, ESCAPE, ...lineEndTokens),
    ];
  }),
];

const C = [
  ...C_COMMENTS,
  tagged('string', /\b(?:u8|[uUL])?R"[^\s()\\"]{0,16}\(/, /\)[^\s()\\"]{0,16}"/, /(?<=[")])[^()"]{0,16}(?=[("])/),
  string(/(?:\b(?:u8|[uUL]))?"/, /"/, ESCAPE, LINE_END),
  CHARACTER_LITERAL,
];

const CSHARP = [
  ...C_COMMENTS,
  tagged('string', /\$"{3,9}/, /"{3,9}/, /"+/, bracedCode(/\{/)),
  tagged('string', /\$\$"{3,9}/, /"{3,9}/, /"+/, bracedCode(/\{(?=\{(?!\{))/)),
  tagged('string', /"{3,9}/, /"{3,9}/, /"+/),
  string(/\$@"|@\$"/, /"/, ignore(/""/), ...FORMAT_FIELD),
  string(/@"/, /"/, ignore(/""/)),
  string(/\$"/, /"/, ESCAPE, ...FORMAT_FIELD, LINE_END),
  DOUBLE_QUOTED_STRING,
  CHARACTER_LITERAL,
];

/** Quotes just before the closing delimiter belong to the string. */
const TRIPLE_QUOTE_END = /"""(?!")/;

const KOTLIN = [
  ...NESTED_COMMENTS,
  string(/"""/, TRIPLE_QUOTE_END, ...DOLLAR_INTERPOLATIONS),
  string(/"/, /"/, ESCAPE, ...DOLLAR_INTERPOLATIONS, LINE_END),
  CHARACTER_LITERAL,
  BACKTICK_NAME,
];

const SCALA = [
  ...NESTED_COMMENTS,
  string(/\b\w+"""/, TRIPLE_QUOTE_END, ignore(/\$\$/), ...DOLLAR_INTERPOLATIONS),
  string(/\b\w+"/, /"/, ESCAPE, ignore(/\$[$"]/), ...DOLLAR_INTERPOLATIONS, LINE_END),
  string(/"""/, TRIPLE_QUOTE_END),
  DOUBLE_QUOTED_STRING,
  CHARACTER_LITERAL,
  BACKTICK_NAME,
];

const SWIFT = [
  ...NESTED_COMMENTS,
  tagged('string', /#{1,9}"/, /"#{1,9}/, /#+/, parenthesizedCode(/\\#{1,9}\(/)),
  string(/"""/, /"""/, parenthesizedCode(/\\\(/), ESCAPE),
  string(/"/, /"/, parenthesizedCode(/\\\(/), ESCAPE, LINE_END),
];

const DART = [
  ...NESTED_COMMENTS,
  ...['"""', "'''", '"', "'"].flatMap((quote) => {
    const end = new RegExp(quote);
    const lineEndTokens = quote.length === 1 ? [LINE_END] : [];
    return [
      string(new RegExp(`\\br${quote}`), end, ...lineEndTokens),
      string(end, end, ESCAPE, ...DOLLAR_INTERPOLATIONS, ...lineEndTokens),
    ];
  }),
];

const GROOVY = [
  ...C_COMMENTS,
  string(/"""/, /"""/, ESCAPE, ...DOLLAR_INTERPOLATIONS),
  string(/'''/, /'''/, ESCAPE),
  string(/"/, /"/, ESCAPE, ...DOLLAR_INTERPOLATIONS, LINE_END),
  SINGLE_QUOTED_STRING,
  defineRegexLiteral(/\/(?<=[(,=~] ?\/)/, ...DOLLAR_INTERPOLATIONS),
];

const RUST = [
  ...NESTED_COMMENTS,
  tagged('string', /\b[bc]?r#{1,255}"/, /"#{1,255}/, /#+/),
  string(/\b[bc]?r"/, /"/),
  string(/(?:\b[bc])?"/, /"/, ESCAPE),
  CHARACTER_LITERAL,
];

const RUBY_INTERPOLATION = bracedCode(/#\{/);

/** `%w[…]` and its relatives. The lowercase forms, except `%r` and `%x`, don't interpolate. */
const RUBY_PERCENT_LITERALS = ['()', '[]', '{}', '<>', '||', '!!', '//'].flatMap(
  ([openingDelimiter = '', closingDelimiter = '']) => {
    const createLiteral = (prefix: string, tokens: SyntaxToken[]): SyntaxToken => {
      const pattern = new RegExp(`%(?<![\\w)\\]]%)${prefix}\\${openingDelimiter}`);
      const closingPattern = new RegExp(`\\${closingDelimiter}`);
      if (openingDelimiter === closingDelimiter) return string(pattern, closingPattern, ...tokens);
      return {
        pattern,
        enter: [balanced({ kind: 'string', tokens }, new RegExp(`\\${openingDelimiter}`), closingPattern)],
      };
    };
    return [createLiteral('[qwi]', [ESCAPE]), createLiteral('[QWIrx]?', [ESCAPE, RUBY_INTERPOLATION])];
  },
);

const RUBY = [
  HASH_COMMENT,
  blockComment(/^=begin\b/, /^=end\b/),
  enter(/^__END__$/, 'code', close(/(?![^])/)),
  // These only look like delimiters: the variable `$'`, the character `?"`, the method in `def /` and the symbol `:/`.
  ignore(/\$['"`/]|\?(?<![^\s(]\?)['"#](?![\w'"])|\bdef [`/%]|:[/%`]/),
  string(/"/, /"/, ESCAPE, RUBY_INTERPOLATION),
  string(/`/, /`/, ESCAPE, RUBY_INTERPOLATION),
  string(/'/, /'/, ESCAPE),
  hereDocument(/<<[~-]?'\w{1,99}'/, /^[ \t]*\w+(?=\r?$)/),
  hereDocument(
    /<<(?:[~-]?"\w{1,99}"|[~-]\w{1,99}|[A-Z]\w{0,99})/,
    /^[ \t]*\w+(?=\r?$)/,
    ignore(/\\./),
    RUBY_INTERPOLATION,
  ),
  // After a space and before another character, a slash starts a method's argument, as in `match /x/`.
  defineRegexLiteral(/\/(?:(?<=(?:^|[(,=[&|?{;~!]|=>)[ \t]*\/)|(?<= \/)(?![\s=]))/, RUBY_INTERPOLATION),
  ...RUBY_PERCENT_LITERALS,
];

const PHP_INTERPOLATIONS: SyntaxToken[] = [
  bracedCode(/\{(?=\$)/),
  { pattern: /\$[A-Za-z_]\w*(?:->\w+)?/, kind: 'code' },
];

const PHP = [
  // Text outside the PHP tags is output, not code.
  enter(/\?>|(?<![^])(?!<\?(?!xml))/, 'code', close(/<\?(?!xml)/)),
  BACKTICK_NAME,
  enter(/\/\/|#(?!\[)/, 'comment', close(/(?=\?>)/), LINE_END),
  STAR_COMMENT,
  string(/"/, /"/, ESCAPE, ...PHP_INTERPOLATIONS),
  string(/'/, /'/, ESCAPE),
  hereDocument(/<<< ?'\w{1,99}'/, /^[ \t]*\w+/),
  hereDocument(/<<< ?"?\w{1,99}"?/, /^[ \t]*\w+/, ignore(/\\./), ...PHP_INTERPOLATIONS),
];

const LUA = [
  tagged('comment', /--\[={0,99}\[/, /\]={0,99}(?=\])/, /=+/),
  lineComment(/--/),
  tagged('string', /\[={0,99}\[/, /\]={0,99}(?=\])/, /=+/),
  ...QUOTED_STRINGS,
];

/** A hash inside `${name#prefix}` doesn't start a comment. */
const SHELL_EXPANSIONS: SyntaxToken[] = [
  parenthesizedCode(/\$\(/),
  bracedCode(/\$\{/, ignore(/#/)),
  { pattern: /\$(?:[A-Za-z_]\w*|[\d$])/, kind: 'code' },
  { pattern: /`/, enter: [{ kind: 'code', tokens: [close(/`/)], isExpression: true }] },
];

const SHELL = [
  ESCAPE,
  WORD_HASH_COMMENT,
  ignore(/<<</),
  enter(/\(\(/, 'code', close(/\)\)/), LINE_END),
  string(/\$'/, /'/, ESCAPE),
  string(/'/, /'/),
  string(/"/, /"/, ESCAPE, ...SHELL_EXPANSIONS),
  bracedCode(/\$\{/, ignore(/#/)),
  hereDocument(/<<-? ?(?:'\w[\w-]{0,99}'|"\w[\w-]{0,99}"|\\\w{1,99})/, HERE_DOCUMENT_END),
  hereDocument(/<<-? ?[A-Za-z_][\w-]{0,99}/, HERE_DOCUMENT_END, ignore(/\\./), ...SHELL_EXPANSIONS),
];

const DOCKERFILE = [
  lineComment(/^[ \t]*#/),
  string(/"/, /"/, ESCAPE, ...SHELL_EXPANSIONS, LINE_END),
  SINGLE_QUOTED_STRING,
];

/** Make expands its variables and functions in any quotes. */
const MAKEFILE = [
  WORD_HASH_COMMENT,
  ...[/"/, /'/].map((quote) => string(quote, quote, ESCAPE, parenthesizedCode(/\$\(/), DOLLAR_BRACES, LINE_END)),
];

const HCL_INTERPOLATIONS = [ignore(/\$\$\{|%%\{/), bracedCode(/[$%]\{/)];

const HCL = [
  ...C_COMMENTS,
  HASH_COMMENT,
  string(/"/, /"/, ESCAPE, ...HCL_INTERPOLATIONS, LINE_END),
  hereDocument(/<<-?\w[\w-]{0,99}/, HERE_DOCUMENT_END, ...HCL_INTERPOLATIONS),
];

const YAML_COMMENT = lineComment(/#(?<!\S#)/);
/** An expression for Ansible, Helm or GitHub Actions. */
const YAML_EXPRESSION: SyntaxToken = { pattern: /\$?\{\{[^\n{}]{0,300}\}\}/, kind: 'code' };
const defineYamlStrings = (precedingPattern: string): SyntaxToken[] => [
  string(new RegExp(`"(?<=${precedingPattern}")`), /"/, ESCAPE, YAML_EXPRESSION),
  string(new RegExp(`'(?<=${precedingPattern}')`), /'/, ignore(/''/), YAML_EXPRESSION),
];
/** A quote or bracket is special only at the start of a value, which can have an anchor or a tag. */
const YAML_VALUE_START = String.raw`(?:^[ ?-]*|:[ \t]+)(?:[&!][\w!.-]* +)?`;
const YAML_FLOW = balanced(
  { kind: 'code', tokens: [YAML_COMMENT, ...defineYamlStrings(String.raw`(?:^|[[{,:]|![\w!]+) *`)] },
  /[[{]/,
  /[\]}]/,
);

/** A block scalar is often a script, so it counts as code. It ends where the indentation returns to its key's. */
const YAML_BLOCK: SyntaxToken = {
  ...enter(/[|>](?<=(?:[:-]|[&!][\w!.-]+) +[|>])[\d+-]{0,2}(?=[ \t]*(?:#|$))/, 'code', {
    ...close(/\n *(?=\S)/),
    closes: (text, indentation) => text.length - 1 <= indentation.length,
  }),
  getTag: ({ input, index }) => {
    const line = input.slice(input.lastIndexOf('\n', index) + 1, index);
    return (line.includes(':') ? /^[ -]*/ : /^ */).exec(line)?.[0] ?? '';
  },
};

const YAML: SyntaxToken[] = [
  YAML_COMMENT,
  ...defineYamlStrings(YAML_VALUE_START),
  { pattern: new RegExp(`[[{](?<=${YAML_VALUE_START}[[{])`), enter: [YAML_FLOW] },
  YAML_BLOCK,
];

const TOML = [
  HASH_COMMENT,
  string(/"""/, TRIPLE_QUOTE_END, ESCAPE),
  string(/'''/, /'''(?!')/),
  DOUBLE_QUOTED_STRING,
  string(/'/, /'/, LINE_END),
];

const CSS = [STAR_COMMENT, ESCAPE, ...QUOTED_STRINGS, enter(/url\((?! *['"])/, 'code', close(/\)/), LINE_END)];

const SCSS = [
  SLASH_COMMENT,
  ...[/"/, /'/].map((quote) => string(quote, quote, ESCAPE, bracedCode(/[#@]\{/), LINE_END)),
  ...CSS,
];

const CDATA = enter(/<!\[CDATA\[/, 'code', close(/\]\]>/));
const SCRIPT_END = close(/<\/(?:script|SCRIPT)\b/);

const HTML: SyntaxToken[] = [
  // An empty comment, a conditional comment and an attribute's value don't open a comment.
  ignore(/<!---?>|<!--\[if\b|="[^\n"]{0,300}"|='[^\n']{0,300}'/),
  MARKUP_COMMENT,
  enter(/<script\b[^<>]{0,300}\btype=["']?text\/(?!javascript|babel)/, 'code', SCRIPT_END),
  {
    pattern: /<script\b/,
    enter: [
      {
        kind: 'code',
        tokens: [SCRIPT_END, enter(/\/\//, 'comment', close(/(?=<\/script)/), LINE_END)],
        isExpression: true,
      },
      { kind: 'code', tokens: [{ pattern: /\/>/, leave: 2 }, close(/>/)] },
    ],
  },
  enter(/<style\b/, 'code', close(/<\/style>/), ...CSS),
];

/**
 * In Markdown, code blocks and code spans are treated as strings, because they quote text that isn't the file's own
 * prose.
 */
const MARKDOWN: SyntaxToken[] = [
  MARKUP_COMMENT,
  ignore(/\\./),
  {
    ...enter(/^[ \t>]*(?:[-*+] |\d{1,9}\. )?(?:`{3,99}(?![^`\n]*`)|~{3,99})/, 'string', {
      ...close(/^[ \t>]*(?:`{3,99}|~{3,99})(?=[ \t]*$)/),
      closes: (text, fence) => text.includes(fence),
    }),
    getTag: ([text]) => /[`~]+/.exec(text)?.[0] ?? '',
  },
  { pattern: /(?<!`)(?:`[^`\n]+(?:\n[^`\n]+)?`|``(?:`?[^`\n]){1,500}``)(?!`)/, kind: 'string' },
  enter(/(?<![^])---$/, 'code', close(/^---$/)),
];

export const LANGUAGES: readonly Language[] = [
  { name: 'C', files: '.c .h', tokens: C },
  { name: 'C#', files: '.cs .csx', tokens: CSHARP },
  { name: 'C++', files: '.cc .cpp .cxx .hh .hpp .hxx .cu .cuh', tokens: C },
  { name: 'CSS', files: '.css', tokens: CSS },
  { name: 'Dart', files: '.dart', tokens: DART },
  { name: 'Dockerfile', files: 'dockerfile containerfile .dockerfile', tokens: DOCKERFILE },
  { name: 'Go', files: '.go', tokens: [...C_COMMENTS, DOUBLE_QUOTED_STRING, string(/`/, /`/), CHARACTER_LITERAL] },
  { name: 'Groovy', files: '.groovy .gradle jenkinsfile', tokens: GROOVY },
  { name: 'HCL', files: '.hcl .tf .tfvars', tokens: HCL },
  { name: 'HTML', files: '.html .htm', tokens: TYPESCRIPT, outerTokens: HTML, templateTag: TEMPLATE_TAG },
  { name: 'HTML', files: '.vue .svelte', tokens: TYPESCRIPT, outerTokens: HTML },
  {
    name: 'Java',
    files: '.java',
    tokens: [...C_COMMENTS, string(/"""/, /"""/, ESCAPE), DOUBLE_QUOTED_STRING, CHARACTER_LITERAL],
  },
  { name: 'JavaScript', files: '.js .jsx .mjs .cjs', tokens: JAVASCRIPT },
  { name: 'JSON', files: '.json .jsonc .json5', tokens: [...C_COMMENTS, ...QUOTED_STRINGS] },
  { name: 'Kotlin', files: '.kt .kts', tokens: KOTLIN },
  { name: 'Lua', files: '.lua', tokens: LUA },
  { name: 'Makefile', files: 'makefile gnumakefile .mk', tokens: MAKEFILE },
  { name: 'Markdown', files: '.md .mdx .mdc .markdown', tokens: MARKDOWN },
  { name: 'Objective-C', files: '.m .mm', tokens: C },
  { name: 'PHP', files: '.php', tokens: PHP },
  { name: 'Protocol Buffers', files: '.proto', tokens: [...C_COMMENTS, ...QUOTED_STRINGS] },
  { name: 'Python', files: '.py .pyi .bzl', tokens: PYTHON },
  { name: 'Ruby', files: '.rb .rake .gemspec gemfile rakefile', tokens: RUBY },
  { name: 'Rust', files: '.rs', tokens: RUST },
  { name: 'Scala', files: '.scala .sbt', tokens: SCALA },
  { name: 'SCSS', files: '.scss .less', tokens: SCSS },
  { name: 'Shell', files: '.sh .bash .zsh', tokens: SHELL },
  { name: 'SQL', files: '.sql', tokens: STANDARD_SQL, dialects: SQL_DIALECTS, templateTag: TEMPLATE_TAG },
  { name: 'Swift', files: '.swift', tokens: SWIFT },
  { name: 'TOML', files: '.toml', tokens: TOML },
  { name: 'TSX', files: '.tsx', tokens: JAVASCRIPT },
  { name: 'TypeScript', files: '.ts .mts .cts', tokens: TYPESCRIPT },
  { name: 'XML', files: '.xml .svg .csproj', tokens: [MARKUP_COMMENT, CDATA], templateTag: TEMPLATE_TAG },
  { name: 'YAML', files: '.yml .yaml', tokens: YAML },
];
