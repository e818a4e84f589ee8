/** Decides when a question has waited long enough. Agents run commands in pseudo-terminals, where nobody answers. */

import { MINUTE_MS } from '../../base/units';

/** A person who has started to type may stop to think. */
const TYPIST_TIMEOUT_MS = 10 * MINUTE_MS;
/** One character may be an accident. */
const MIN_TYPED_CHARACTERS = 2;

/** If the input ends before a question has put the terminal in raw mode, the end arrives as this character. */
const EARLY_END_OF_INPUT = '\0';

export class AnswerTimer {
  private timer: NodeJS.Timeout | undefined;
  private typedCount = 0;

  /**
   * @param timeoutMs how long to wait for a key until a user starts typing
   * @param giveUp receives the note to print after the question
   */
  constructor(
    private readonly timeoutMs: number,
    private readonly giveUp: (note: string) => void,
  ) {}

  start(): void {
    this.stop();
    const timeoutMs = this.typedCount < MIN_TYPED_CHARACTERS ? this.timeoutMs : TYPIST_TIMEOUT_MS;
    this.timer = setTimeout(() => this.giveUp(`(no answer after ${timeoutMs / 1_000} seconds)`), timeoutMs);
  }

  stop(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
  }

  /**
   * @param text undefined for an escape sequence, such as an arrow key
   * @param line the answer so far
   */
  noteKey(text: string | undefined, line: string): void {
    if (/[^\s\p{Cc}]/u.test(text ?? '')) this.typedCount++;
    if (text === EARLY_END_OF_INPUT && line === '') this.giveUp('(no answer, because the input has ended)');
    else if (this.timer !== undefined) this.start();
  }
}
