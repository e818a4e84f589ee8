/** Lets a command ask Git each question only once. */

import type { ProgramIo } from '../../core/base/program-io';
import { rememberAnswers } from '../../core/machine/git/answers';

/**
 * Returns streams that keep Git's first answers until the command ends. Don't use them in a command that runs until it
 * is stopped, or that waits for the user before it decides what to share, because the user may switch branches.
 */
export function withGitMemory(io: ProgramIo): ProgramIo {
  // Copy the getters instead of their values, because reading some of them slows down startup.
  return Object.defineProperties({ askGit: rememberAnswers() }, Object.getOwnPropertyDescriptors(io)) as ProgramIo;
}
