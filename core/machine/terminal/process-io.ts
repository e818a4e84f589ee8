/** Implements {@link ProgramIo} for the current process, along with progress output and prompts. */

import fs from 'node:fs';
import type readline from 'node:readline';
import { addAbortSignal, Writable } from 'node:stream';
import { requireText } from '../../base/decode';
import { HubError } from '../../base/errors';
import { createTooLargeError, SHORT_INPUT } from '../../base/input-limits';
import type { ProgramIo, StdinOptions } from '../../base/program-io';
import { toFileError, withFileErrors } from '../files/file-errors';
import { limitChunks, STDIN_NAME } from '../files/read-input';
import { AnswerTimer } from './answer-timer';
import { exitWhenSafe } from './exit-guard';

/** Testing a longer input after every chunk would take quadratic time, so it is read until it ends or is idle. */
const MAX_TESTED_BYTES = 1024 * 1024;

/** @param signal set if the command handles signals itself, so that Ctrl-C wouldn't end it */
async function readStdin(options: StdinOptions, signal: AbortSignal | undefined): Promise<string> {
  const { limit = SHORT_INPUT, wait: waitOptions } = options;
  const chunks: Buffer[] = [];
  let byteCount = 0;
  const { stdin } = process;
  if (signal !== undefined) addAbortSignal(signal, stdin);
  const getText = (): string => Buffer.concat(chunks).toString('utf8');

  let timer: NodeJS.Timeout | undefined;
  if (waitOptions !== undefined) {
    timer = setTimeout(() => {
      // On a busy machine the timer can fire while input is waiting, so poll for input once more before giving up.
      const chunkCount = chunks.length;
      setImmediate(() => chunks.length === chunkCount && stdin.destroy());
    }, waitOptions.idleMs);
  }

  try {
    for await (const chunk of limitChunks(stdin, STDIN_NAME, limit)) {
      chunks.push(chunk);
      byteCount += chunk.length;
      timer?.refresh();
      // A full buffer means that more input follows, so skip the test.
      const mayBeComplete = chunk.length < stdin.readableHighWaterMark && byteCount <= MAX_TESTED_BYTES;
      if (mayBeComplete && waitOptions?.isComplete(getText()) === true) break;
    }
  } catch (error) {
    if (error instanceof HubError || !stdin.destroyed || waitOptions === undefined) throw error;
  } finally {
    clearTimeout(timer);
  }

  // A caller that leaves the input open may have stopped in the middle of a character.
  return waitOptions === undefined ? requireText(Buffer.concat(chunks), STDIN_NAME) : getText();
}

function isStdinRedirected(): boolean {
  try {
    const stats = fs.fstatSync(0);
    return stats.isFIFO() || (stats.isFile() && stats.size > 0);
  } catch {
    // A Windows program without a console has no standard input.
    return false;
  }
}

/** Exits when stdout fails. A closed pipe (`ctx list | head`) isn't an error, but a full disk is. */
function exitOnOutputError(error: NodeJS.ErrnoException): void {
  // Keep the finished command's exit code, so that `ctx check | head` still fails if the check failed.
  if (error.code === 'EPIPE') return exitWhenSafe();
  const failure = toFileError(error, 'write to', 'standard output');
  process.stderr.write(`ctx: ${failure.message}\n`);
  exitWhenSafe(failure.codeInfo.exit);
}

/**
 * Installs signal handlers on demand. A command that doesn't call this function is terminated immediately by a signal.
 */
function createInterruptSignal(): AbortSignal {
  const controller = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => controller.abort(signal));
  return controller.signal;
}

export function createProcessIo(): ProgramIo {
  process.stdout.on('error', exitOnOutputError);
  let signal: AbortSignal | undefined;
  return {
    stdout: (text) => void process.stdout.write(text),
    stderr: (text) => void process.stderr.write(text),
    readStdin: (options = {}) => readStdin(options, signal),
    env: process.env,
    get cwd() {
      return withFileErrors('read', 'the current folder', () => process.cwd());
    },
    // Use getters, because creating the standard streams up front would slow down startup.
    get stdinIsTty() {
      return process.stdin.isTTY;
    },
    get stdinIsRedirected() {
      return isStdinRedirected();
    },
    get stdoutIsTty() {
      return process.stdout.isTTY;
    },
    get stdoutRows() {
      return process.stdout.rows;
    },
    get stdoutColumns() {
      return process.stdout.columns;
    },
    get stderrIsTty() {
      return process.stderr.isTTY;
    },
    get signal() {
      signal ??= createInterruptSignal();
      return signal;
    },
  };
}

/**
 * Shows progress on a single line and clears the line at the end.
 */
export interface ProgressReporter {
  readonly update: (doneCount: number, total: number) => void;
  readonly end: () => void;
}

const UPDATE_INTERVAL_MS = 100;
const INITIAL_DELAY_MS = 500;

/** @param logIntervalMs how often to print a line if standard error isn't a terminal. By default, none is printed. */
export function showProgress(
  io: Pick<ProgramIo, 'stderr' | 'stderrIsTty'>,
  label: string,
  logIntervalMs = Infinity,
): ProgressReporter {
  const startMs = performance.now();
  const intervalMs = io.stderrIsTty ? UPDATE_INTERVAL_MS : logIntervalMs;
  let lastUpdateMs = io.stderrIsTty ? startMs + INITIAL_DELAY_MS - UPDATE_INTERVAL_MS : startMs;
  let isShown = false;
  return {
    update: (doneCount, total) => {
      const now = performance.now();
      if (now - lastUpdateMs < intervalMs || total === 0) return;
      lastUpdateMs = now;
      isShown = io.stderrIsTty;
      const text = `${label}: ${Math.floor((100 * doneCount) / total)} %`;
      io.stderr(isShown ? `\r${text}\u001b[K` : `${text}\n`);
    },
    end: () => {
      if (isShown) io.stderr('\r\u001b[K');
    },
  };
}

/** Leaves time to read the list that comes before a question, or to look up a token. */
const KEY_TIMEOUT_MS = 90_000;

/**
 * Asks a single question whose default is no.
 * @param skipFlag the option with which the command doesn't ask
 * @throws HubError `usage` if nobody answers, so that a script or an agent doesn't take that for success
 */
export async function promptConfirm(question: string, signal: AbortSignal, skipFlag = '--yes'): Promise<boolean> {
  const prompter = new (await import('./prompter')).Prompter(signal, KEY_TIMEOUT_MS);
  const answer = await prompter.ask(question).finally(() => prompter.close());
  if (answer === undefined && prompter.hasGivenUp)
    throw new HubError('usage', 'Nothing was changed.', { advice: `To skip the question, add ${skipFlag}.` });
  return /^y/i.test(answer ?? '');
}

/**
 * Prompts for a line of input without echoing it.
 * @returns undefined if nobody answers
 * @throws the signal's reason if aborted
 */
export async function promptSecret(question: string, signal: AbortSignal): Promise<string | undefined> {
  const mutedOutput = new Writable({ write: (_chunk, _encoding, callback) => callback() });
  const prompt = (await import('node:readline')).createInterface({
    input: process.stdin,
    output: mutedOutput,
    terminal: true,
  });
  // In raw mode, the terminal doesn't send SIGINT for Ctrl-C, so send the signal ourselves.
  prompt.once('SIGINT', () => process.kill(process.pid, 'SIGINT'));

  const noAnswer = Promise.withResolvers<{ readonly note: string }>();
  const timer = new AnswerTimer(KEY_TIMEOUT_MS, (note) => noAnswer.resolve({ note }));
  const onKey = (text: string | undefined): void => timer.noteKey(text, prompt.line);
  process.stdin.on('keypress', onKey);
  timer.start();

  process.stderr.write(question);
  try {
    const result = await Promise.race([readLine(prompt, '', signal), noAnswer.promise]);
    if (typeof result === 'string') return result;
    process.stderr.write(result.note);
    return undefined;
  } finally {
    timer.stop();
    process.stdin.off('keypress', onKey);
    prompt.close();
    process.stderr.write('\n');
  }
}

/** Reads one line. Returns an empty string at the end of the input. */
async function readLine(prompt: readline.Interface, question: string, signal: AbortSignal): Promise<string> {
  try {
    return await new Promise<string>((resolve, reject) => {
      prompt.question(question, { signal }, resolve);
      signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
      prompt.once('close', () => resolve(''));
    });
  } finally {
    prompt.close();
  }
}

/**
 * Yields the lines of standard input until it ends or the signal is aborted.
 * @throws HubError `too_large`
 */
export async function* readInputLines(signal: AbortSignal): AsyncGenerator<string> {
  const { isatty } = await import('node:tty');
  // Edit the line here, because a terminal's own editor cuts off long lines: at 1,024 characters on macOS.
  const options = { input: process.stdin, output: process.stderr, terminal: isatty(0), prompt: '' };
  const lines = (await import('node:readline')).createInterface({ ...options, signal });
  lines.once('SIGINT', () => process.kill(process.pid, 'SIGINT'));
  let byteCount = 0;
  process.stdin.on('data', (chunk: Buffer) => {
    byteCount += chunk.length;
    if (byteCount > SHORT_INPUT.maxBytes) process.stdin.destroy(createTooLargeError(STDIN_NAME, SHORT_INPUT));
  });
  try {
    if (!signal.aborted) yield* lines;
  } finally {
    lines.close();
    // An open pipe would keep the process alive.
    process.stdin.destroy();
  }
}
