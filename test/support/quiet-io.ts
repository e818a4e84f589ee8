import type { ProgramIo } from '../../core/base/program-io';

/** A `ProgramIo` that has no input and discards all output. */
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
