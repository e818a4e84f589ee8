/** Asks questions on standard error, so that standard output contains only data. */

import { EventEmitter, once } from 'node:events';
import type readline from 'node:readline';
import { AnswerTimer } from './answer-timer';

const KEY_TIMEOUT_MS = 30_000;

/** Makes the terminal mark pasted text, so that its line breaks don't answer the following questions. */
const ENABLE_BRACKETED_PASTE = '\u001b[?2004h';
const DISABLE_BRACKETED_PASTE = '\u001b[?2004l';

export class Prompter {
  private input: readline.Interface | undefined;
  /** Includes lines that were typed ahead of their question. */
  private readonly answers: string[] = [];
  private readonly events = new EventEmitter();
  private readonly timer: AnswerTimer;
  private hasEnded = false;
  /** Whether a question ended because nobody seems to be there. */
  hasGivenUp = false;

  constructor(
    private readonly signal: AbortSignal,
    keyTimeoutMs = KEY_TIMEOUT_MS,
  ) {
    this.timer = new AnswerTimer(keyTimeoutMs, (note) => this.giveUp(note));
  }

  /**
   * @returns the answer, or undefined if the input has ended or nobody is there
   * @throws the signal's reason if it is aborted
   */
  async ask(question: string): Promise<string | undefined> {
    if (this.hasEnded) return this.answers.shift();
    this.input ??= await this.open();
    const { input } = this;
    this.timer.start();
    input.setPrompt(question);
    input.prompt(true);
    try {
      if (this.answers.length > 0) process.stderr.write('\n');
      else await once(this.events, 'change', { signal: this.signal }).catch(() => undefined);
      if (this.signal.aborted) process.stderr.write('\n');
      this.signal.throwIfAborted();
      return this.answers.shift();
    } finally {
      this.timer.stop();
      // Readline would repeat the question if a key is pressed before the next one.
      input.setPrompt('');
    }
  }

  /** @param isDefault the answer that Enter gives. No answer at all always means no. */
  async confirm(question: string, isDefault = false): Promise<boolean> {
    const answer = await this.ask(`${question} ${isDefault ? '[Y/n]' : '[y/N]'} `).finally(() => this.close());
    return answer === '' ? isDefault : /^y\w*$/i.test(answer ?? '');
  }

  /** Gives the terminal back. A later question takes it again. */
  close(): void {
    const { input } = this;
    this.input = undefined;
    input?.close();
  }

  private giveUp(note: string): void {
    this.hasGivenUp = true;
    if (this.answers.length === 0) process.stderr.write(note);
    this.input?.close();
  }

  private async open(): Promise<readline.Interface> {
    const { stdin, stderr, env } = process;
    const input = (await import('node:readline')).createInterface({ input: stdin, output: stderr, historySize: 0 });
    const usesBracketedPaste = input.terminal && env['TERM'] !== 'dumb';

    let isPasting = false;
    let lines: string[] = [];
    const onKey = (text: string | undefined, key?: readline.Key): void => {
      this.timer.noteKey(text, input.line);
      if (key?.name === 'paste-start' || key?.name === 'paste-end') isPasting = key.name === 'paste-start';
    };
    stdin.on('keypress', onKey);
    if (usesBracketedPaste) stderr.write(ENABLE_BRACKETED_PASTE);

    input.on('line', (line) => {
      lines.push(line);
      if (isPasting) return;
      this.answers.push(lines.join('\n').trim());
      lines = [];
      this.events.emit('change');
    });
    // In raw mode, the terminal doesn't send SIGINT for Ctrl-C, so send the signal ourselves.
    input.on('SIGINT', () => process.kill(process.pid, 'SIGINT'));

    input.once('close', () => {
      stdin.off('keypress', onKey);
      if (usesBracketedPaste) stderr.write(DISABLE_BRACKETED_PASTE);
      if (this.input !== input) return;
      this.hasEnded = true;
      stderr.write('\n');
      this.events.emit('change');
    });
    return input;
  }
}
