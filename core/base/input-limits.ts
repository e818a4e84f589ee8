/** How much a command reads from a file or a pipe that the user gives it. */

import { HubError } from './errors';
import { MAX_CONTENT_BYTES, MAX_FRAME_BYTES, MAX_OUTBOX_BYTES, MAX_REPLY_LENGTH } from './limits';

const MIB = 1024 * 1024;

export interface InputLimit {
  /** Reading stops after this many bytes. */
  readonly maxBytes: number;
  /** The limit that the user has to meet, if it isn't `maxBytes`. */
  readonly description?: string;
  readonly advice: string;
}

/** For a token, an invitation or a URL. */
export const SHORT_INPUT: InputLimit = { maxBytes: MIB, advice: 'Check that it is the right input.' };

/** UTF-16, CRLF and JSON escapes make an input several times as large as the entry's content. */
export const ENTRY_INPUT: InputLimit = {
  maxBytes: MAX_FRAME_BYTES,
  description: `${MAX_CONTENT_BYTES} bytes, the limit for an entry`,
  advice: 'Shorten it or share a link instead.',
};

export const REPLY_INPUT: InputLimit = {
  maxBytes: MIB,
  description: `${MAX_REPLY_LENGTH} characters, the limit for a reply`,
  advice: 'Shorten it.',
};

export const ANSWERS_INPUT: InputLimit = { maxBytes: 16 * MIB, advice: 'Add the questions in parts.' };

/** Such a file may be a whole outbox. */
export const ENTRY_LINES_INPUT: InputLimit = { maxBytes: MAX_OUTBOX_BYTES, advice: 'Share its lines in parts.' };

/** An agent sends a hook the user's whole prompt. */
export const HOOK_INPUT: InputLimit = { maxBytes: 32 * MIB, advice: 'The hook did nothing.' };

/** GitHub describes a repository in about 6 kB, and UTF-16 doubles that. */
export const REPOSITORIES_INPUT: InputLimit = { maxBytes: 32 * MIB, advice: 'Link its repositories in parts.' };

export function createTooLargeError(subject: string, { maxBytes, description, advice }: InputLimit): HubError {
  const limitText = description ?? `${maxBytes / MIB} MiB, which is the limit`;
  return new HubError('too_large', `${subject} is larger than ${limitText}.`, { advice });
}
