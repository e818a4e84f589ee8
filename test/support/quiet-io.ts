import type { ProgramIo } from '../../core/base/program-io';

/** Without input or output. */
export const QUIET_IO: ProgramIo = {
  stdout: () => undefined,
  stderr: () => undefined,
  readStdin: () => Promise.resolve(''),
  env: {},
  cwd: '/',
  stdinIsTty: false,
  stdoutIsTty: false,
  stderrIsTty: false,
  signal: new AbortController().signal,
};
