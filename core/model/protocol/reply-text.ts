/** Checks a reply's text. The client does so before it sends one, and the hub before it stores one. */

import { removeColorCodes } from '../../base/color-codes';
import { HubError } from '../../base/errors';
import { checkContent, normalizeContent, type Stance } from '../entry/entry';
import { describeLongReply } from '../entry/notes';
import { findSecret } from './secret-scanner';

/**
 * @returns the text as it is stored
 * @throws HubError `invalid` or `secret_found`
 */
export function parseReplyText(input: string, stance?: Stance): string {
  const content = normalizeContent(removeColorCodes(input));
  // The first of several lines keeps its indentation, which may be that of code.
  const text = content.includes('\n') ? content : content.trim();
  if (text === '' && stance !== undefined) return stance;
  if (text === '') throw new HubError('invalid', 'The reply is empty. Nothing was sent.');
  const excess = describeLongReply(text);
  if (excess !== undefined)
    throw new HubError('invalid', `${excess} Nothing was sent.`, { advice: 'Shorten it, or link to a longer text.' });
  checkContent(text);

  const secret = findSecret(text);
  if (secret === undefined) return text;
  const problem = `The reply contains what looks like ${secret.kind}, which other users would see. Nothing was sent.`;
  throw new HubError('secret_found', problem, { advice: 'Remove it and try again.' });
}
