/** Decides whether a command may ask questions. */
import type { ProgramIo } from '../../core/base/program-io';
import { isInBackground } from '../../core/machine/files/platform';
import { Prompter } from '../../core/machine/terminal/prompter';
import type { JsonFlag } from './output';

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
