/** Asks for the text of a flag or an answer, and sends it. */

import { getErrorMessage, HubError } from '../../../core/base/errors';
import { MAX_REASON_LENGTH } from '../../../core/base/limits';
import { findSecret } from '../../../core/model/protocol/secret-scanner';
import { askText, type PromptOptions } from '../../common/text-prompt';
import { showWarning } from '../../common/vscode-helpers';

interface NoteRequest extends Pick<PromptOptions, 'title' | 'prompt' | 'saved' | 'listNames'> {
  /** @throws HubError if the hub hasn't stored the text */
  readonly send: (text: string) => Promise<unknown>;
  readonly onSent: (text: string) => unknown;
}

function findProblem(text: string): string | undefined {
  if (text.length > MAX_REASON_LENGTH)
    return `A note can have ${MAX_REASON_LENGTH.toLocaleString('en-US')} characters. Remove ${text.length - MAX_REASON_LENGTH}.`;
  const secret = findSecret(text);
  return secret && `This looks like ${secret.kind}, which other users would see. Remove it.`;
}

export function describeUnsentNote(error: unknown, noun: 'note' | 'reply'): string {
  const isOffline = error instanceof HubError && error.code === 'unreachable';
  if (isOffline) return `The hub is offline, so your ${noun} wasn't sent. Your text is kept.`;
  // The error comes last, because it may end with a command.
  return `Your text is kept. ${getErrorMessage(error)}`;
}

/** Nothing is queued, so the text stays in the prompt until the hub has it. */
export async function askAndSendNote(request: NoteRequest): Promise<void> {
  const { title, prompt, saved, listNames } = request;
  const answer = await askText({
    title,
    prompt,
    saved,
    listNames,
    placeholder: 'Note (optional)',
    validate: findProblem,
  });
  if (answer === undefined) return;

  try {
    await request.send(answer.text);
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    const retry = { title: 'Try Again', run: () => askAndSendNote(request) };
    return void showWarning(describeUnsentNote(error, 'note'), retry);
  }
  saved.value = '';
  await request.onSent(answer.text);
}
