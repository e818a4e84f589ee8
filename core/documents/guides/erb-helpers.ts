/**
 * Turns the ERB tags of a Middleman site into Markdown, without running Ruby. `<%= warning_text "Back up first" %>`
 * becomes a warning with that text. Only the strings that known helpers get are printed. Other code stays unpublished.
 */

import { lazy } from '../../base/lazy';
import { splitPage } from '../../model/context-files/read-front-matter';
import { renderLabel } from '../../model/fields/labels';
import { writeImage, writeLink, writeQuote } from '../records/formats/markdown-writer';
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
  const text = token.slice(/^%[qQ]?.|^./.exec(token)?.[0].length, -1);
  if (/^(?:'|%q)/.test(token)) return text.replaceAll(/\\(['\\])/g, '$1');
  return removeInterpolations(text).replaceAll(/\\([^])/g, (_escape, sign: string) => (/[nt]/.test(sign) ? ' ' : sign));
}

/** Joins strings that are added up or stand side by side. */
function toArgument(tokens: readonly string[]): Argument {
  const name = /^(\w+):$|^:(\w+) ?=>$/
    .exec(tokens[0] ?? '')
    ?.slice(1)
    .join('');
  const parts = tokens.slice(name === undefined ? 0 : 1).filter((token) => !JOINING_TOKEN.test(token));
  if (!WHOLE_STRING.test(parts[0] ?? '')) return { name, text: undefined };

  const otherIndex = parts.findIndex((token) => !WHOLE_STRING.test(token));
  const strings = otherIndex === -1 ? parts : parts.slice(0, otherIndex);
  const text = strings.map(readString).join('') + (otherIndex === -1 ? '' : '…');
  // A single word that Ruby compares or converts is data, and no part of a sentence.
  if (/^[.=!]/.test(parts[otherIndex] ?? '') && !/\s/.test(text)) return { name, text: undefined };
  return { name, text: text.replaceAll(/\s+/g, ' ').trim() };
}

/** Splits a call's code into its arguments, up to any `if`, `unless` or `do`. The fields of a hash count too. */
function parseArguments(code: string): Argument[] {
  const [, start, , rest, text] = HEREDOC.exec(code) ?? [];
  const inlined = text === undefined ? code : `${start}${JSON.stringify(text)}${rest}`;
  const groups: string[][] = [[]];
  for (const [token] of inlined.matchAll(TOKEN)) {
    if (/^(?:if|unless|do)$/.test(token)) break;
    if (token === ',' || token === '{') groups.push([]);
    else if (!/^[#()}]/.test(token)) groups.at(-1)?.push(token);
  }
  return groups.filter((tokens) => tokens.length > 0).map(toArgument);
}

/** The helpers and partials of the GOV.UK tech docs template and its components, and the usual names of a site's own. */
const ALERTS: readonly (readonly [name: RegExp, alert: string])[] = [
  [/^(?:warning|alert)$/, 'Warning'],
  [/^(?:danger|caution)$/, 'Caution'],
  [/^important$/, 'Important'],
  [/^(?:tip|hint)$/, 'Tip'],
  [/^(?:inset|note|notice|info|information|callout|notification)$/, 'Note'],
];
/** Matches what surrounds the kind in a helper's name: `govuk_warning_text` and `partials/_warning` give `warning`. */
const AFFIX = /^.*\/_?|^govuk_|[-_](?:text|box|banner|callout|message)$/g;
const PARTIAL_HELPER = /^(?:partial|render|GovukPublishingComponents\.render)$/;
const TEXT_NAME = /^(?:text|content|message|body|title|description)$/;

/** Writes a callout as a quote if its tag starts a line, and otherwise as a label within the sentence. */
function writeAlert(alert: string, text: string, before: string): string {
  const lineStart = before.lastIndexOf('\n') + 1;
  const indent = before.slice(lineStart);
  if (lineStart === 0 || /\S/.test(indent)) return `${renderLabel(alert)} ${text}`;
  return `${writeQuote(`[!${alert.toUpperCase()}]\n${text}`).replace('\n', `\n${indent}`)}\n`;
}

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
      return first === undefined || second === undefined ? (first ?? '') : writeLink(first, second);
    case 'mail_to':
      return first === undefined ? (second ?? '') : writeLink(second ?? first, `mailto:${first}`);
    case 'image_tag':
      return first === undefined ? '' : writeImage(args.find(({ name }) => name === 'alt')?.text ?? '', first);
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
const PAGE_FIELD = /^current_(?:page|resource)\.data\.(title|description)$/;

const OPENS_BLOCK = /^(?:if|unless|case|while|until|for|begin)\b|\bdo(?: ?\|[^|]{0,200}\|)?$/;

/** Creates a function that gets each tag's code in turn, and tells whether `if false` or `=begin` has turned it off. */
function createOffTest(): (code: string) => boolean {
  let isInComment = false;
  /** How many blocks are open from the `if false` on, or 0 outside of one. */
  let depth = 0;
  return (code) => {
    const statement = code.replaceAll(/^-|-$/g, '').trim();
    if (/\n=(?:begin|end)\b/.test(code)) isInComment = !/\n=end\b/.test(code);
    else if (isInComment) return true;
    else if (depth === 0) depth = /^(?:if false|unless true)$/.test(statement) ? 1 : 0;
    else if (/^end\b/.test(statement) || (depth === 1 && /^els(?:e|if)\b/.test(statement))) depth--;
    else if (OPENS_BLOCK.test(statement) && !/^#|\bend$/.test(statement)) depth++;
    return isInComment || depth > 0;
  };
}

/** Creates the function that `removeErb` needs for a page. */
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
    if (/\n#* *$/.test(before.slice(-9)) || printedFields.has(field)) return '';
    printedFields.add(field);
    return getFields().get(field) ?? '';
  };
}
