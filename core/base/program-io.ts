/** The interface for running a command-line program from a process, a test or another bundle. */

import type { AskGit } from './ask-git';
import type { InputLimit } from './input-limits';

export interface ProgramIo {
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /** Reads all of stdin. Throws `bad_data` unless it is text, and `too_large` as soon as it exceeds its limit. */
  readonly readStdin: (options?: StdinOptions) => Promise<string>;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  readonly stdinIsTty: boolean;
  /** Whether standard input comes from a shell's `|` or `<`. */
  readonly stdinIsRedirected?: boolean;
  readonly stdoutIsTty: boolean;
  /** The terminal's width, if standard output is one. */
  readonly stdoutColumns?: number | undefined;
  readonly stdoutRows?: number | undefined;
  readonly stderrIsTty: boolean;
  /** A signal that is aborted on SIGINT or SIGTERM, so that the program can shut down cleanly. */
  readonly signal: AbortSignal;
  /** Set for a command that keeps Git's first answers until it ends. */
  readonly askGit?: AskGit | undefined;
}

export interface StdinOptions {
  /** The default suits a token or a URL. */
  readonly limit?: InputLimit;
  readonly wait?: StdinWait;
}

/** When to stop reading from a caller that may leave stdin open. */
interface StdinWait {
  /** The maximum time without new input. */
  readonly idleMs: number;
  readonly isComplete: (text: string) => boolean;
}

/** Runs a program and returns its exit code. Never throws for operational errors. */
export type Program = (argv: readonly string[], io: ProgramIo) => Promise<number>;

/** An injectable time source, so that pure code doesn't read the system clock. */
export interface Clock {
  /** Wall-clock time in ms since the Unix epoch. Use it for timestamps only, never for durations. */
  readonly now: () => number;
  /** Monotonic time in ms since an arbitrary origin. */
  readonly monotonic: () => number;
}

/** Returns a uniformly distributed number in [0, 1). */
export type Random = () => number;

/** Formats a duration for display. */
export function formatSeconds(ms: number): string {
  return ms < 1_000 ? `${Math.max(0, Math.round(ms))} ms` : `${Math.round(ms / 100) / 10} s`;
}
