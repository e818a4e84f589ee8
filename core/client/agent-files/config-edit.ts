/**
 * Shared helpers for adding ctx configuration to a user's file and removing it. Strings have one character per byte,
 * which preserves the file's encoding.
 */

import { isDeepStrictEqual } from 'node:util';
import { HubError } from '../../base/errors';

export interface ConfigEdit {
  /**
   * Inserts our configuration (idempotent).
   * @param text `undefined` if the file doesn't exist
   * @throws HubError `bad_data` if the edit is unsafe
   */
  readonly insert: (text: string | undefined) => string | undefined;
  /**
   * Reverses `insert`, unless the user has changed our configuration.
   * @returns `undefined` if the file contained nothing but our configuration
   * @throws HubError
   */
  readonly remove: (text: string) => string | undefined;
  /** Returns a warning if the file is editable but our configuration may not take effect. */
  readonly getWarning?: (text: string) => string | undefined;
  /** Whether the file has our configuration in a form that `insert` would upgrade. */
  readonly isOutdated?: (text: string) => boolean;
}

/** A JSON path segment that matches any array element. */
export const ANY_ELEMENT = Symbol('element');
export type JsonPathStep = string | typeof ANY_ELEMENT;

/** A value to insert into a configuration file. */
export interface ConfigValue {
  /** The path from the root to the value. */
  readonly path: readonly JsonPathStep[];
  /** A server, a hook, or a string in a list of approvals. */
  readonly value: object | string;
  /** The values that previous versions wrote at this path. */
  readonly legacyValues?: readonly object[];
  /** Whether all fields must match, rather than only the command. */
  readonly isExact?: boolean;
}

export const detectEol = (text: string): string => (text.includes('\r\n') ? '\r\n' : '\n');

/** Creates the error for a file that the user must fix manually. */
export const createManualEditError = (problem: string): HubError => new HubError('bad_data', problem);

/**
 * Whether `existingValue` runs the same command as our value. Ignores other fields, such as timeouts, which users may
 * edit.
 */
export function isOurValue(existingValue: unknown, ourValue: ConfigValue['value']): boolean {
  if (typeof ourValue === 'string') return existingValue === ourValue;
  return ['command', 'args'].every((key) =>
    isDeepStrictEqual(Reflect.get(Object(existingValue), key), Reflect.get(ourValue, key)),
  );
}

/**
 * Creates an edit for a file that contains nothing but our text. If the user changes the file, it is left alone.
 * @param content `undefined` to do nothing
 * @param legacyContents the texts of previous versions, which are replaced
 */
export function createWholeFileEdit(content: string | undefined, legacyContents: readonly string[] = []): ConfigEdit {
  const isOutdated = (text: string): boolean => legacyContents.includes(text.replaceAll('\r\n', '\n'));
  return {
    insert: (text) => (text === undefined || isOutdated(text) ? content : text),
    remove: (text) => (text.replaceAll('\r\n', '\n') === content || isOutdated(text) ? undefined : text),
    isOutdated,
  };
}

/** Turns an edit into one that removes our configuration when installing, too. */
export const asRemovalEdit = (edit: ConfigEdit): ConfigEdit => ({
  ...edit,
  insert: (text) => (text === undefined ? undefined : edit.remove(text)),
  isOutdated: (text) => edit.remove(text) !== text,
});

/**
 * Appends a blank line followed by `lines`. Adds a trailing newline only if `text` has one, so that {@link removeBlock}
 * can restore the original text.
 */
export function appendBlock(text: string | undefined, lines: readonly string[]): string {
  const eol = detectEol(text ?? '');
  const block = lines.join(eol);
  if (text === undefined) return block + eol;
  if (text === '') return block;
  return text.endsWith('\n') ? text + eol + block + eol : text + eol + eol + block;
}

/**
 * Removes a block and the line breaks that {@link appendBlock} added.
 * @returns `undefined` if nothing remains
 */
export function removeBlock(text: string, start: number, end: number): string | undefined {
  const eol = detectEol(text.slice(start, end));
  const endsWithEol = text.startsWith(eol, end);
  let textBefore = text.slice(0, start);
  const textAfter = text.slice(endsWithEol ? end + eol.length : end);
  if (endsWithEol && textBefore === '' && textAfter === '') return undefined;

  const addedBreaks = endsWithEol ? 1 : 2;
  for (let removed = 0; removed < addedBreaks && textBefore.endsWith(eol); removed++) {
    textBefore = textBefore.slice(0, -eol.length);
  }
  return textBefore + textAfter;
}
