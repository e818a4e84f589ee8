/**
 * A strict parser for untrusted JSON (docs/reference/protocol/wire.md#wire). The parser limits depth and size, and
 * rejects duplicate keys, dangerous keys and lone surrogates. `JSON.parse` has no such restrictions, so the text is
 * first checked in a linear scan.
 */

import { HubError } from '../../base/errors';
import { tryParseJson } from '../../base/try-parse-json';
import { BACKSLASH, COMMA, QUOTE } from './log-line';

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
const DANGEROUS_KEYS = new Set(['__proto__', 'constructor', 'prototype']);

function rejectJson(reason: string): never {
  throw new HubError('invalid', `Invalid JSON message: ${reason}.`);
}

/**
 * Returns the index of a string's closing quote.
 * @param start the index after the opening quote
 */
function findClosingQuote(text: string, start: number): number {
  let offset = text.indexOf('"', start);
  while (offset !== -1) {
    let backslashCount = 0;
    while (offset - 1 - backslashCount >= start && text.charCodeAt(offset - 1 - backslashCount) === BACKSLASH)
      backslashCount++;
    if (backslashCount % 2 === 0) return offset;
    offset = text.indexOf('"', offset + 1);
  }
  return rejectJson('a string is unterminated');
}

function decodeKey(rawKey: string): string {
  if (!rawKey.includes('\\')) return rawKey;
  return (tryParseJson(`"${rawKey}"`) as string | undefined) ?? rejectJson('a key is malformed');
}

function addKey(keys: Set<string> | undefined, rawKey: string): void {
  const key = decodeKey(rawKey);
  if (keys === undefined) return rejectJson('a key appears outside an object');
  if (DANGEROUS_KEYS.has(key)) return rejectJson(`the key ${key} is not allowed`);
  if (keys.has(key)) return rejectJson('a key appears twice in one object');
  keys.add(key);
  if (keys.size > MAX_JSON_KEYS) return rejectJson(`an object has more than ${MAX_JSON_KEYS} keys`);
}

/** Enforces the limits. The scan may miss syntax errors, which `JSON.parse` catches afterward. */
function enforceLimits(text: string): void {
  /** One element per open bracket: the keys seen so far for an object, or `undefined` for an array. */
  const openContainers: (Set<string> | undefined)[] = [];
  let valueCount = 0;
  /** The position of the last string, which is a key if a colon follows. */
  let stringStart = -1;
  let stringEnd = -1;

  for (let offset = 0; offset < text.length; offset++) {
    switch (text.charCodeAt(offset)) {
      case QUOTE:
        stringStart = offset + 1;
        stringEnd = findClosingQuote(text, stringStart);
        offset = stringEnd;
        break;
      case COLON:
        if (stringStart === -1) return rejectJson('a colon has no key before it');
        addKey(openContainers.at(-1), text.slice(stringStart, stringEnd));
        stringStart = -1;
        break;
      case OPEN_BRACE:
      case OPEN_BRACKET:
        if (openContainers.length === MAX_JSON_DEPTH) rejectJson(`it is nested deeper than ${MAX_JSON_DEPTH} levels`);
        openContainers.push(text.charCodeAt(offset) === OPEN_BRACE ? new Set() : undefined);
        valueCount++;
        break;
      case CLOSE_BRACE:
      case CLOSE_BRACKET:
        openContainers.pop();
        break;
      case COMMA:
        if (++valueCount > MAX_JSON_VALUES) rejectJson(`it has more than ${MAX_JSON_VALUES} values`);
        break;
      default:
    }
  }
}

/** Rejects lone surrogates. Called for every field, like a reviver. */
function assertWellFormed(key: string, value: unknown): void {
  if (!key.isWellFormed() || (typeof value === 'string' && !value.isWellFormed()))
    rejectJson('a string contains a lone surrogate');
}

/** Matches an escaped surrogate. In well-formed text, only an escape sequence can produce a lone surrogate. */
const SURROGATE_ESCAPE = /\\u[dD][89a-fA-F]/;

/**
 * Parses untrusted JSON.
 * @throws HubError `invalid`, stating the violated rule without echoing the input
 */
export function parseStrictJson(text: string): unknown {
  enforceLimits(text);
  const value = tryParseJson(text);
  if (value === undefined) rejectJson('it cannot be parsed');
  if (SURROGATE_ESCAPE.test(text) || !text.isWellFormed()) JSON.parse(text, assertWellFormed);
  return value;
}
