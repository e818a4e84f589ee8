/** Asks for the text of a reply, a flag or an answer, and sends it. */

import { HubError } from '../../core/base/errors';
import { MAX_REASON_LENGTH } from '../../core/base/limits';
import { findSecret } from '../../core/model/protocol/secret-scanner';
import { askText, type PromptOptions } from '../common/text-prompt';
import { showWarning } from '../common/vscode-helpers';

interface NoteRequest extends Pick<PromptOptions, 'title' | 'prompt' | 'saved' | 'listNames'> {
  /** A reply needs a text, and a note doesn't. */
  readonly noun: 'note' | 'reply';
  /** @throws HubError if the hub hasn't stored the text */
  readonly send: (text: string) => Promise<unknown>;
  readonly onSent: (text: string) => unknown;
}

function findProblem(text: string, noun: NoteRequest['noun']): string | undefined {
  if (text === '' && noun === 'reply') return 'Write a reply, or press Escape to cancel.';
  if (text.length > MAX_REASON_LENGTH)
    return `A ${noun} can have ${MAX_REASON_LENGTH.toLocaleString('en-US')} characters. Remove ${text.length - MAX_REASON_LENGTH}.`;
  const secret = findSecret(text);
  return secret && `This looks like ${secret.kind}, which other users would see. Remove it.`;
}

/** Nothing is queued, so the text stays in the prompt until the hub has it. */
export async function askAndSendNote(request: NoteRequest): Promise<void> {
  const { title, prompt, saved, listNames, noun } = request;
  const placeholder = noun === 'reply' ? 'Your reply' : 'Note (optional)';
  const validate = (text: string): string | undefined => findProblem(text, noun);
  const answer = await askText({ title, prompt, saved, listNames, placeholder, validate });
  if (answer === undefined) return;

  try {
    await request.send(answer.text);
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    const isOffline = error.code === 'unreachable';
    const problem = isOffline ? `The hub is offline, so your ${noun} wasn't sent.` : error.message;
    const retry = { title: 'Try Again', run: () => askAndSendNote(request) };
    return void showWarning(`${problem} Your text is kept.`, retry);
  }
  saved.value = '';
  await request.onSent(answer.text);
}
