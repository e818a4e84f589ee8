/** Finds the advice for a command line that ctx doesn't support. */

import { type Guess, GUESSES } from './guess-table';

const UNKNOWN_COMMAND = /unknown command|too many arguments/;
const FILLED_PLACEHOLDER = /<(?:id|rule|source|user)>/g;
/** A word that can be pasted into a shell as it is. */
const PLAIN_WORD = /^\w[\w./:@-]{0,79}$/;

/** Returns a row's advice, with the user's words filled in, if its pattern matches the command line and the error. */
function applyGuess([pattern, advice, error]: Guess, args: readonly string[], message: string): string | undefined {
  const patternWords = pattern.split(' ');
  const optionPattern = patternWords.at(-1)?.startsWith('-') === true ? patternWords.pop() : undefined;
  const rejectedOption = /unknown option '([^'=]+)/.exec(message)?.[1] ?? '';
  const optionIndex = args.findIndex((arg) => arg.startsWith('-'));
  const words = optionIndex === -1 ? args : args.slice(0, optionIndex);

  const matchesWord = (alternatives: string, index: number): boolean =>
    alternatives === '*' ? index < words.length : alternatives.split('|').includes(words[index]?.toLowerCase() ?? '');
  if (!patternWords.every(matchesWord)) return undefined;
  // An option without a command is one of ctx itself.
  if (patternWords.length === 0 && words.length > 0) return undefined;

  // `ctx rules` takes an unknown command for a path, and rejects that command's options first.
  const isUnknownCommand = UNKNOWN_COMMAND.test(message) || (words[0] === 'rules' && rejectedOption !== '');
  let isExpectedError = isUnknownCommand;
  if (optionPattern !== undefined) isExpectedError = optionPattern.split('|').includes(rejectedOption);
  else if (error !== undefined) isExpectedError = error.test(message);
  if (!isExpectedError) return undefined;

  const getWord = (index: number, fallback: string): string =>
    PLAIN_WORD.test(words[index] ?? '') ? (words[index] ?? '') : fallback;
  // After a known command, the next word may be a title or a path.
  const fillsPlaceholders =
    optionPattern === undefined || !['add', 'check', 'share', 'publish'].includes(words[0] ?? '');
  return advice
    .replaceAll(FILLED_PLACEHOLDER, (name) => (fillsPlaceholders ? getWord(patternWords.length, name) : name))
    .replaceAll(/\$(\d)/g, (_, position: string) => getWord(Number(position) - 1, '<id>'));
}

/**
 * @param args everything after `ctx`
 * @param message the error that the command line caused
 */
export function findGuessAdvice(args: readonly string[], message: string): string | undefined {
  for (const guess of GUESSES) {
    const advice = applyGuess(guess, args, message);
    if (advice !== undefined) return advice;
  }
  return undefined;
}
