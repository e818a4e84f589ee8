/** The context passed to every command: I/O, the version and the exit code. */

import type { Program, ProgramIo } from '../../../core/base/program-io';
import { requireProject, type ProjectPaths } from '../../../core/client/project/project-directory';
import { userHome } from '../../../core/machine/files/platform';

export interface CommandContext {
  readonly io: ProgramIo;
  /** The version of ctx. */
  readonly version: string;
  /** Lets a command exit with a nonzero code without throwing. */
  readonly exit: { code: number };
  /** Runs another command. */
  readonly run: Program;
}

/** See {@link requireProject}. */
export const requireCurrentProject = ({ io }: Pick<CommandContext, 'io'>, needsHub?: boolean): ProjectPaths =>
  requireProject(io.cwd, userHome(io.env), needsHub);
