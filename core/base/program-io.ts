/** A program that a process, a test or another bundle can run: arguments in, exit code out. */

export interface ProgramIo {
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /** Reads standard input to its end, as UTF-8 text. With a deadline, returns what has arrived by then. */
  readonly readStdin: (deadlineMs?: number) => Promise<string>;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  readonly stdinIsTty: boolean;
  readonly stdoutIsTty: boolean;
  readonly stderrIsTty: boolean;
  /** Aborted on SIGINT and SIGTERM, so that the program can finish its work. */
  readonly signal: AbortSignal;
}

/** @returns the exit code; never throws for operating faults. */
export type Program = (argv: readonly string[], io: ProgramIo) => Promise<number>;

/** What pure code needs from the outside world, as the smallest possible function types. */
export interface Clock {
  /** Wall clock, ms since 1970 UTC. Only for timestamps, never for measuring how long something took. */
  readonly now: () => number;
  /** Monotonic, ms from an arbitrary start. */
  readonly monotonic: () => number;
}

/** Uniform in [0, 1). */
export type Random = () => number;

/** A duration for people to read. */
export function formatSeconds(ms: number): string {
  return ms < 1_000 ? `${Math.max(0, Math.round(ms))} ms` : `${Math.round(ms / 100) / 10} s`;
}
