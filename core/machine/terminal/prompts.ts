/** Decides whether a command may ask questions or open an editor. */

import fs from 'node:fs';
import type { ProgramIo } from '../../base/program-io';
import type { JsonFlag } from '../command-line/program';
import { isInBackground, isWindows } from '../files/platform';
import { Prompter } from './prompter';

export interface InputFlags extends JsonFlag {
  /** False with `--no-input`. */
  readonly input?: boolean;
}

/** The keyboard of this process's terminal, wherever standard input comes from. */
const KEYBOARD_DEVICE = isWindows ? String.raw`\\.\CONIN$` : '/dev/tty';

/** Whether a person may be watching: prompts aren't turned off, this isn't CI, and standard error is a terminal. */
function isWatched({ input }: InputFlags, { env, stderrIsTty }: ProgramIo): boolean {
  const isCi = !/^(?:|0|false)$/i.test(env['CI'] ?? '');
  // The system would suspend a background job that reads from the terminal.
  return input !== false && !isCi && stderrIsTty && !isInBackground();
}

/** Whether a person may be at the terminal, and can answer on standard input. */
export const isAttended = (flags: InputFlags, io: ProgramIo): boolean => io.stdinIsTty && isWatched(flags, io);

/**
 * Opens the terminal for a program that needs the keyboard, even if standard input is a pipe or a file.
 * @returns `inherit` if standard input is the terminal, a descriptor to close, or undefined if nobody can type
 */
export function openKeyboard(flags: InputFlags, io: ProgramIo): 'inherit' | number | undefined {
  if (!isWatched(flags, io)) return undefined;
  if (io.stdinIsTty) return 'inherit';
  try {
    return fs.openSync(KEYBOARD_DEVICE, 'r+');
  } catch {
    return undefined; // The process has no controlling terminal.
  }
}

/** Releases the result of {@link openKeyboard}. */
export function closeKeyboard(keyboard: ReturnType<typeof openKeyboard>): void {
  if (typeof keyboard === 'number') fs.closeSync(keyboard);
}

/** Whether a person may be at the terminal, and can type in an editor. */
export function hasKeyboard(flags: InputFlags, io: ProgramIo): boolean {
  const keyboard = openKeyboard(flags, io);
  closeKeyboard(keyboard);
  return keyboard !== undefined;
}

/** @returns undefined if the command must not prompt */
export const createPrompter = (flags: InputFlags, io: ProgramIo): Prompter | undefined =>
  flags.json !== true && isAttended(flags, io) ? new Prompter(io.signal) : undefined;
