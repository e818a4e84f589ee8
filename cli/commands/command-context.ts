/** What every command gets: the outside world, and a way to set the exit code. */
import { userHome } from '../../core/machine/files/platform';
import { requireProject, type ProjectPaths } from '../../core/client/project/project-directory';
import type { Program, ProgramIo } from '../../core/base/program-io';

export interface CommandContext {
  readonly io: ProgramIo;
  /** The version of this program. */
  readonly version: string;
  /** Set by commands that succeed, but have to report more than 0. */
  readonly exit: { code: number };
  /** Runs another command. */
  readonly run: Program;
}

export const requireCurrentProject = ({ io }: Pick<CommandContext, 'io'>): ProjectPaths =>
  requireProject(io.cwd, userHome(io.env));
