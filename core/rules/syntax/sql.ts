/**
 * The comments and strings of each SQL dialect, for the language table. The dialects disagree on where those end, and a
 * file's name doesn't say which one it uses.
 */

import {
  BACKTICK_NAME,
  close,
  enter,
  ESCAPE,
  ignore,
  LINE_END,
  lineComment,
  NESTED_STAR_COMMENT,
  STAR_COMMENT,
  string,
  type SyntaxToken,
  tagged,
} from './tokens';

const COMMON = [
  // MySQL runs the text in `/*! … */`, and reads `5--1` as a subtraction. `{# … #}` is a comment in a dbt template.
  ignore(/\/\*M?!|--(?<=[\w)]--)(?=\d)/),
  enter(/\{#/, 'code', close(/#\}/)),
  lineComment(/--/),
  BACKTICK_NAME,
];
const STANDARD_QUOTES = [
  string(/\b[Ee]'/, /'/, ESCAPE, ignore(/''/)),
  string(/'/, /'/),
  enter(/"/, 'code', close(/"/)),
];
const BACKSLASH_QUOTES = [string(/'/, /'/, ESCAPE), enter(/"/, 'code', ESCAPE, close(/"/))];
const BRACKETED_NAME = ignore(/\[(?<![\w)\]]\[)\w[^\n[\]]{0,128}\]/);
/** A `#` comment. PostgreSQL's `#>` and SQL Server's `#temp` aren't one, so the strings beside them are still found. */
const HASH_COMMENT = lineComment(/#(?:(?=\s)|(?<=(?:^|[,;])[ \t]{0,99}#))/);

/** The text between dollar quotes is usually a function's body, so it is read as code. */
const DOLLAR_QUOTE = /\$(?:[A-Za-z_]\w{0,62})?\$/;
/** Ends a comment or string that is still open at the next dollar quote, so that it can't run past the body. */
const BEFORE_DOLLAR_QUOTE: SyntaxToken = { ...close(new RegExp(`(?=${DOLLAR_QUOTE.source})`)), isCutoff: true };
const DOLLAR_QUOTED_BODY = tagged(
  'code',
  DOLLAR_QUOTE,
  DOLLAR_QUOTE,
  /\w+/,
  enter(/--/, 'comment', BEFORE_DOLLAR_QUOTE, LINE_END),
  enter(/\/\*/, 'comment', BEFORE_DOLLAR_QUOTE, close(/\*\//)),
  string(/\b[Ee]'/, /'/, ESCAPE, ignore(/''/), BEFORE_DOLLAR_QUOTE),
  string(/'/, /'/, BEFORE_DOLLAR_QUOTE),
);

const ORACLE_QUOTES = [
  string(/\b[Nn]?[Qq]'\[/, /\]'/),
  string(/\b[Nn]?[Qq]'\{/, /\}'/),
  string(/\b[Nn]?[Qq]'\(/, /\)'/),
  string(/\b[Nn]?[Qq]'</, />'/),
  tagged('string', /\b[Nn]?[Qq]'[^\s']/, /[^\s']'/, /[^'](?='?$)/),
];

/** Also covers SQLite. */
export const STANDARD_SQL = [...COMMON, STAR_COMMENT, BRACKETED_NAME, ...STANDARD_QUOTES];

export const SQL_DIALECTS = Object.values({
  postgres: [
    ...COMMON,
    NESTED_STAR_COMMENT,
    DOLLAR_QUOTED_BODY,
    enter(/\b(?:FROM|from) (?:stdin|STDIN)\b/, 'code', close(/^\\\.|(?![^])/)),
    enter(/^\\/, 'code', LINE_END),
    ...STANDARD_QUOTES,
  ],
  sqlServer: [...COMMON, NESTED_STAR_COMMENT, BRACKETED_NAME, ...STANDARD_QUOTES],
  oracle: [
    ...COMMON,
    STAR_COMMENT,
    enter(/^(?:REM|rem|PROMPT|prompt) /, 'code', LINE_END),
    ...ORACLE_QUOTES,
    ...STANDARD_QUOTES,
  ],
  mysql: [...COMMON, STAR_COMMENT, HASH_COMMENT, ...BACKSLASH_QUOTES],
  bigQuery: [
    ...COMMON,
    STAR_COMMENT,
    HASH_COMMENT,
    string(/'{3}/, /'{3}/, ESCAPE),
    enter(/"""/, 'code', ESCAPE, close(/"""/)),
    ...BACKSLASH_QUOTES,
  ],
  snowflake: [...COMMON, STAR_COMMENT, lineComment(/\/\//), DOLLAR_QUOTED_BODY, ...BACKSLASH_QUOTES],
});
