/** Keeps the text of a flag, an answer or a reply that couldn't be sent, because none of them is queued. */

import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { shellQuote } from '../../core/base/shell-quote';
import { sanitizeLine } from './output';

/**
 * Rethrows an error. If trying again could help, adds the command to run.
 * @param subject what isn't queued, such as "Replies"
 */
export function explainUnsentNote(cause: HubError, subject: string, words: readonly string[]): never {
  if (!cause.codeInfo.retry) throw cause;
  const quotedWords = words.filter((word) => word !== '').map(shellQuote);
  const advice = `${subject} aren't queued. When the hub is reachable, run: ${sanitizeLine(quotedWords.join(' '))}`;
  throw new HubError(cause.code, `${cause.message}\n${advice}`, { cause });
}

/**
 * Holds back the warnings of a lookup. If the hub is unreachable, the lookup warns with the same message as the error
 * that follows. So its warnings are printed only if the note is sent, or if the lookup itself fails.
 */
export async function lookUpQuietly<T>(io: ProgramIo, lookUp: (io: ProgramIo) => Promise<T>) {
  const warnings: string[] = [];
  const printWarnings = (): void => warnings.forEach((text) => io.stderr(text));
  try {
    const result = await lookUp({ ...io, stderr: (text: string) => void warnings.push(text) });
    return { result, hasWarnings: warnings.length > 0, printWarnings };
  } catch (error) {
    printWarnings();
    throw error;
  }
}
