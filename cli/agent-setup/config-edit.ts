/** Adds our text to a user's file, and removes it. Texts have one character per byte, so that any encoding stays. */
import { isDeepStrictEqual } from 'node:util';
import { HubError } from '../../core/base/errors';

export interface ConfigEdit {
  /** Inserts our text once. @param text `undefined` = no such file @throws HubError `bad_data` if that is not safe */
  readonly put: (text: string | undefined) => string | undefined;
  /** Returns what `put` got, unless our text was changed; `undefined` if there is no other. @throws HubError */
  readonly take: (text: string) => string | undefined;
  /** Why our text may not work in this file, although it can be edited. */
  readonly doubt?: (text: string) => string | undefined;
}

/** A step of a path in JSON: any element of a list. */
export const ANY_ELEMENT = Symbol('element');
export type JsonPathStep = string | typeof ANY_ELEMENT;

/** A value that we put into a file of configuration. */
export interface ConfigValue {
  /** The path from the root to the value. */
  readonly path: readonly JsonPathStep[];
  readonly value: object;
  /** What an earlier version wrote there. */
  readonly earlier?: object;
}

export const detectEol = (text: string): string => (text.includes('\r\n') ? '\r\n' : '\n');

/** The error for a file whose content only a person can judge. */
export const failManualEdit = (what: string): HubError => new HubError('bad_data', what);

/** Whether it runs the same as our value. People add members, and change time limits. */
export const isOurs = (found: unknown, ours: object): boolean =>
  ['command', 'args'].every((key) => isDeepStrictEqual(Reflect.get(Object(found), key), Reflect.get(ours, key)));

/** Appends lines after an empty line. The result ends with a newline only if the text does: see {@link removeBlock}. */
export function appendBlock(text: string | undefined, lines: readonly string[]): string {
  const eol = detectEol(text ?? '');
  const block = lines.join(eol);
  if (text === undefined) return block + eol;
  if (text === '') return block;
  return text.endsWith('\n') ? text + eol + block + eol : text + eol + eol + block;
}

/** Removes the block, and the line breaks that {@link appendBlock} added. @returns `undefined` if nothing is left */
export function removeBlock(text: string, start: number, end: number): string | undefined {
  const eol = detectEol(text.slice(start, end));
  const ended = text.startsWith(eol, end);
  let before = text.slice(0, start);
  const after = text.slice(ended ? end + eol.length : end);
  if (ended && before === '' && after === '') return undefined;
  for (let breaks = ended ? 1 : 2; breaks > 0 && before.endsWith(eol); breaks--) before = before.slice(0, -eol.length);
  return before + after;
}
