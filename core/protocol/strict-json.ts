/**
 * A strict parser for untrusted JSON (PROTOCOL.md, section "Wire"). The parser limits depth and size, and rejects
 * duplicate keys, dangerous keys and lone surrogates. `JSON.parse` has no such restrictions, so the text is first
 * checked in a linear scan.
 */
import { BACKSLASH, COMMA, QUOTE } from './log-line';
import { HubError } from '../base/errors';
import { tryParseJson } from '../base/try-parse-json';

const MAX_JSON_DEPTH = 8;
/** The maximum number of keys per object. */
const MAX_JSON_KEYS = 64;
/** The maximum number of values per document. */
export const MAX_JSON_VALUES = 8192;

const COLON = 0x3a;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** Keys that could cause prototype pollution when a value is copied. */
const DANGEROUS = new Set(['__proto__', 'constructor', 'prototype']);

function refuse(why: string): never {
  throw new HubError('invalid', `Invalid JSON message: ${why}.`);
}

/** Returns the index of a string's closing quote. @param from the index after the opening quote */
function endOfString(text: string, from: number): number {
  let at = text.indexOf('"', from);
  while (at !== -1) {
    let slashes = 0;
    while (at - 1 - slashes >= from && text.charCodeAt(at - 1 - slashes) === BACKSLASH) slashes++;
    if (slashes % 2 === 0) return at;
    at = text.indexOf('"', at + 1);
  }
  return refuse('a string is unterminated');
}

function keyText(raw: string): string {
  if (!raw.includes('\\')) return raw;
  return (tryParseJson(`"${raw}"`) as string | undefined) ?? refuse('a key is malformed');
}

function addKey(keys: Set<string> | undefined, raw: string): void {
  const key = keyText(raw);
  if (keys === undefined) return refuse('a key appears outside an object');
  if (DANGEROUS.has(key)) return refuse(`the key ${key} is not allowed`);
  if (keys.has(key)) return refuse('a key appears twice in one object');
  keys.add(key);
  if (keys.size > MAX_JSON_KEYS) return refuse(`an object has more than ${MAX_JSON_KEYS} keys`);
}

/** Enforces the limits. The scan may miss syntax errors, which `JSON.parse` catches afterward. */
function scan(text: string): void {
  /** One element per open bracket: the keys seen so far for an object, or `undefined` for an array. */
  const open: (Set<string> | undefined)[] = [];
  let values = 0;
  /** The position of the last string, which is a key if a colon follows. */
  let stringStart = -1;
  let stringEnd = -1;
  for (let at = 0; at < text.length; at++) {
    switch (text.charCodeAt(at)) {
      case QUOTE:
        stringStart = at + 1;
        stringEnd = endOfString(text, stringStart);
        at = stringEnd;
        break;
      case COLON:
        if (stringStart === -1) return refuse('a colon has no key before it');
        addKey(open.at(-1), text.slice(stringStart, stringEnd));
        stringStart = -1;
        break;
      case OPEN_BRACE:
      case OPEN_BRACKET:
        if (open.length === MAX_JSON_DEPTH) refuse(`it is nested deeper than ${MAX_JSON_DEPTH} levels`);
        open.push(text.charCodeAt(at) === OPEN_BRACE ? new Set() : undefined);
        values++;
        break;
      case CLOSE_BRACE:
      case CLOSE_BRACKET:
        open.pop();
        break;
      case COMMA:
        if (++values > MAX_JSON_VALUES) refuse(`it has more than ${MAX_JSON_VALUES} values`);
        break;
      default:
    }
  }
}

/** Rejects lone surrogates. Called for every field, like a reviver. */
function requireUnicode(key: string, value: unknown): void {
  if (!key.isWellFormed() || (typeof value === 'string' && !value.isWellFormed()))
    refuse('a string contains a lone surrogate');
}

/** Matches an escaped surrogate. In well-formed text, only an escape sequence can produce a lone surrogate. */
const SURROGATE_ESCAPE = /\\u[dD][89a-fA-F]/;

/** Parses untrusted JSON. @throws HubError `invalid`, stating the violated rule without echoing the input */
export function parseStrictJson(text: string): unknown {
  scan(text);
  const value = tryParseJson(text);
  if (value === undefined) refuse('it cannot be parsed');
  if (SURROGATE_ESCAPE.test(text) || !text.isWellFormed()) JSON.parse(text, requireUnicode);
  return value;
}
