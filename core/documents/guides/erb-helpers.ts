/**
 * Turns the Embedded Ruby (ERB) tags in a documentation page into Markdown, without running Ruby. Sites built with
 * Middleman have such tags. For example, `<%= warning_text "Back up first" %>` becomes a warning with that text.
 *
 * Only the string arguments of known helpers are printed. Other code stays unpublished.
 */

import { lazy } from '../../base/lazy';
import { renderLabel } from '../../model/fields/labels';
import { writeImage, writeLink, writeQuote } from '../records/formats/markdown-writer';
import { splitPage } from '../records/read-front-matter';
import type { TagPrinter } from './site-code';

/** An argument's text, or undefined if it is anything other than strings. */
interface Argument {
  readonly name: string | undefined;
  readonly text: string | undefined;
}

const MAX_CODE_LENGTH = 8 * 1024;

const QUOTED_STRING = /"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*'/;
/** Ruby also has `%(text)`, `%q{text}` and `%Q[text]`. */
const PERCENT_STRING = /%[qQ]?(?:\((?:[^()]|\([^()]*\))*\)|\{[^{}]*\}|\[[^[\]]*\])/;
const STRING = `${QUOTED_STRING.source}|${PERCENT_STRING.source}`;
/** These methods leave a string's words as they are. */
const PLAIN_METHOD = String.raw`\.(?:html_safe|strip|squish)\b`;
const JOINING_TOKEN = new RegExp(String.raw`^(?:[+\\]|${PLAIN_METHOD})$`);
/** Matches one token of Ruby. A quote that is never closed takes the rest of the code, which keeps the time linear. */
const TOKEN = new RegExp(String.raw`${STRING}|["'][^]*|#.*|\w{1,40}:(?!:)|:\w+ ?=>|${PLAIN_METHOD}|[\w:.]+|\S`, 'g');
const WHOLE_STRING = new RegExp(`^(?:${STRING})$`);
/** Matches a call with `<<~TEXT`, and captures the code before it, its name, the rest of that line, and the text. */
const HEREDOC = /^([^<]{0,200})<<[-~]?["']?([A-Z_]{1,30})\b["']?(.*)\n([^]*)\n[ \t]*\2\b/;

/** Replaces each `#{code}` in a string with an ellipsis. */
const removeInterpolations = (text: string): string => text.replaceAll(/#\{(?:[^{}]|\{[^{}]*\})*\}/g, '…');

/** Removes a string's quotes, and resolves its escapes. */
function readString(token: string): string {
  const [openingQuote = ''] = /^%[qQ]?.|^./.exec(token) ?? [];
  const text = token.slice(openingQuote.length, -1);
  const isSingleQuoted = /^(?:'|%q)/.test(token);
  if (isSingleQuoted) return text.replaceAll(/\\(['\\])/g, '$1');
  return removeInterpolations(text).replaceAll(/\\([^])/g, (_escape, sign: string) => (/[nt]/.test(sign) ? ' ' : sign));
}

/** Matches the name of an argument, as `text:` or `:text =>`. */
const ARGUMENT_NAME = /^(\w+):$|^:(\w+) ?=>$/;

/** Reads one argument. Its strings are joined, and code after them becomes an ellipsis: `"a" + "b" + c` is `ab…`. */
function toArgument(tokens: readonly string[]): Argument {
  const [, colonName, arrowName] = ARGUMENT_NAME.exec(tokens[0] ?? '') ?? [];
  const name = colonName ?? arrowName;
  const valueTokens = name === undefined ? tokens : tokens.slice(1);
  const parts = valueTokens.filter((token) => !JOINING_TOKEN.test(token));
  if (!WHOLE_STRING.test(parts[0] ?? '')) return { name, text: undefined };

  const codeIndex = parts.findIndex((token) => !WHOLE_STRING.test(token));
  const hasCode = codeIndex !== -1;
  const strings = hasCode ? parts.slice(0, codeIndex) : parts;
  const text = strings.map(readString).join('') + (hasCode ? '…' : '');

  // A single word that Ruby compares or converts, as in `"prod" == env`, is data and no part of a sentence.
  const isComparedOrConverted = /^[.=!]/.test(parts[codeIndex] ?? '');
  if (isComparedOrConverted && !/\s/.test(text)) return { name, text: undefined };
  return { name, text: text.replaceAll(/\s+/g, ' ').trim() };
}

/** Splits a call's code into its arguments, up to any `if`, `unless` or `do`. A hash's fields are arguments too. */
function parseArguments(code: string): Argument[] {
  // Rewrite a heredoc as an ordinary string.
  const [, codeBefore, , codeAfter, heredocText] = HEREDOC.exec(code) ?? [];
  const inlined = heredocText === undefined ? code : `${codeBefore}${JSON.stringify(heredocText)}${codeAfter}`;

  // Collect each argument's tokens, without comments and brackets.
  const groups: string[][] = [[]];
  for (const [token] of inlined.matchAll(TOKEN)) {
    if (/^(?:if|unless|do)$/.test(token)) break;
    if (token === ',' || token === '{') groups.push([]);
    else if (!/^[#()}]/.test(token)) groups.at(-1)?.push(token);
  }
  return groups.filter((tokens) => tokens.length > 0).map(toArgument);
}

/**
 * The helpers and partials of the GOV.UK tech docs template and its components, and the usual names of a site's own.
 */
const ALERTS: readonly (readonly [name: RegExp, alert: string])[] = [
  [/^(?:warning|alert)$/, 'Warning'],
  [/^(?:danger|caution)$/, 'Caution'],
  [/^important$/, 'Important'],
  [/^(?:tip|hint)$/, 'Tip'],
  [/^(?:inset|note|notice|info|information|callout|notification)$/, 'Note'],
];
/** Matches what surrounds the kind in a helper's name: `govuk_warning_text` and `partials/_warning` give `warning`. */
const AFFIX = /^.*\/_?|^govuk_|[-_](?:text|box|banner|callout|message)$/g;
/** Matches the helpers that insert a partial, which is a shared snippet. Their first argument names it. */
const PARTIAL_HELPER = /^(?:partial|render|GovukPublishingComponents\.render)$/;
/** Matches the names of the arguments with a callout's text. */
const TEXT_NAME = /^(?:text|content|message|body|title|description)$/;

/** Writes a callout as a quote if its tag starts a line, and otherwise as a label within the sentence. */
function writeAlert(alert: string, text: string, before: string): string {
  const lineStart = before.lastIndexOf('\n') + 1;
  const indent = before.slice(lineStart);
  const startsLine = lineStart > 0 && !/\S/.test(indent);
  if (!startsLine) return `${renderLabel(alert)} ${text}`;
  return `${writeQuote(`[!${alert.toUpperCase()}]\n${text}`).replace('\n', `\n${indent}`)}\n`;
}

/** Returns the Markdown for a call of a helper, or '' if the helper is unknown. */
function printCall(helper: string, args: readonly Argument[], before: string): string {
  const [first, second] = args.filter(({ name }) => name === undefined).map(({ text }) => text);
  const isPartial = PARTIAL_HELPER.test(helper);
  const kind = (isPartial ? (first ?? '') : helper).replaceAll(AFFIX, '');
  const [, alert] = ALERTS.find(([name]) => name.test(kind)) ?? [];
  if (alert !== undefined) {
    const named = args.filter(({ name = '' }) => TEXT_NAME.test(name)).map(({ text }) => text);
    const parts = isPartial ? named : [first, ...named];
    const text = parts.filter(Boolean).join(' ');
    return text === '' ? '' : writeAlert(alert, text, before);
  }

  switch (kind) {
    case 'link_to':
      // `link_to text, url`
      if (first === undefined) return '';
      return second === undefined ? first : writeLink(first, second);
    case 'mail_to':
      // `mail_to address, text`
      if (first === undefined) return second ?? '';
      return writeLink(second ?? first, `mailto:${first}`);
    case 'image_tag': {
      if (first === undefined) return '';
      const alt = args.find(({ name }) => name === 'alt');
      return writeImage(alt?.text ?? '', first);
    }
    case 'content_tag':
      return second ?? '';
    case '':
    case 'h':
    case 'raw':
    case 'markdown':
    case 'simple_format':
      return isPartial ? '' : (first ?? '');
    default:
      return '';
  }
}

/** A call that is turned off, or a link whose text follows in a block. */
const PRINTS_NOTHING = /\b(?:if false|unless true)[\s-]*$|^=\s*link_to\b.*\bdo[ -]*$/;
/** Matches code that prints a field of the page's front matter, such as `current_page.data.title`. */
const PAGE_FIELD = /^current_(?:page|resource)\.data\.(title|description)$/;

/** Matches a statement that a later `end` closes, such as `if draft` or `items.each do |item|`. */
const OPENS_BLOCK = /^(?:if|unless|case|while|until|for|begin)\b|\bdo(?: ?\|[^|]{0,200}\|)?$/;
/** Matches a comment, or a block that ends in the same tag. Neither leaves a block open. */
const COMMENT_OR_ONE_LINER = /^#|\bend$/;

/** Creates a function that gets each tag's code in turn, and tells whether `if false` or `=begin` has turned it off. */
function createOffTest(): (code: string) => boolean {
  let isInComment = false;
  /** How many blocks are open from the `if false` on, or 0 outside of one. */
  let depth = 0;
  return (code) => {
    // Ruby's block comments run from `=begin` to `=end`.
    if (/\n=(?:begin|end)\b/.test(code)) {
      isInComment = !/\n=end\b/.test(code);
      return isInComment || depth > 0;
    }
    if (isInComment) return true;

    const statement = code.replaceAll(/^-|-$/g, '').trim();
    if (depth === 0) {
      if (/^(?:if false|unless true)$/.test(statement)) depth = 1;
      return depth > 0;
    }

    // Inside `if false`, count the nested blocks to find its own `end` or `else`.
    const isOutermostElse = depth === 1 && /^els(?:e|if)\b/.test(statement);
    if (/^end\b/.test(statement) || isOutermostElse) depth--;
    else if (OPENS_BLOCK.test(statement) && !COMMENT_OR_ONE_LINER.test(statement)) depth++;
    return depth > 0;
  };
}

/** Creates the function that `removeErb` calls for each tag of a page, to get the Markdown that replaces the tag. */
export function createHelperPrinter(page: string): TagPrinter {
  const getFields = lazy(() => splitPage(page).fields);
  const printedFields = new Set<string>();
  const isOff = createOffTest();
  return (code, before, isNested) => {
    if (isNested || isOff(code)) return '';
    if (!code.startsWith('=') || code.length > MAX_CODE_LENGTH || PRINTS_NOTHING.test(code)) return '';

    const call = code.replaceAll(/^=+|[-=]$/g, '').trim();
    const [, field] = PAGE_FIELD.exec(call) ?? [];
    if (field === undefined) {
      const [helper = ''] = /^[\w.]*/.exec(call) ?? [];
      return printCall(helper, parseArguments(call.slice(helper.length)), before);
    }

    // A guide starts with its title and description anyway, so they are printed only inside a sentence, and only once.
    const startsLineOrHeading = /\n#* *$/.test(before.slice(-9));
    if (startsLineOrHeading || printedFields.has(field)) return '';
    printedFields.add(field);
    return getFields().get(field) ?? '';
  };
}
