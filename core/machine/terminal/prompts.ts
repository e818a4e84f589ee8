/** Decides whether a command may ask questions. */

import type { ProgramIo } from '../../base/program-io';
import type { JsonFlag } from '../../command-line/program';
import { isInBackground } from '../files/platform';
import { Prompter } from './prompter';

export interface InputFlags extends JsonFlag {
  /** False with `--no-input`. */
  readonly input?: boolean;
}

/** Whether a person may be at the terminal. */
export function isAttended({ input }: InputFlags, { env, stdinIsTty, stderrIsTty }: ProgramIo): boolean {
  const isCi = !/^(?:|0|false)$/i.test(env['CI'] ?? '');
  // The system would suspend a background job that reads from the terminal.
  return input !== false && !isCi && stdinIsTty && stderrIsTty && !isInBackground();
}

/** @returns undefined if the command must not prompt */
export const createPrompter = (flags: InputFlags, io: ProgramIo): Prompter | undefined =>
  flags.json !== true && isAttended(flags, io) ? new Prompter(io.signal) : undefined;
