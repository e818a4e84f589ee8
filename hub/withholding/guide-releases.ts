/**
 * Builds the "release keys" for guides. When an operator releases a guide that was held back, the mirror adds a key for
 * each reason to its `allowed` list. A later pass builds the key of each reason that it finds, and ignores the reason
 * if that key is in the list.
 *
 * A key is a hash, so the list doesn't contain the secret. Some keys include the times of the guide's redactions, so
 * that another redaction cancels the release.
 */

import { sha256Hex } from '../../core/machine/files/sha256';
import type { GuideHold } from '../state/guide-holds';
import type { Finding } from './scan-text';

export const toReleaseKey = (path: string, text: string): string => sha256Hex(`guide ${path}\n${text}`).slice(0, 32);

export const formatRedactionTimes = (redactions: readonly GuideHold[]): string => redactions.map(({ at }) => at).join();

/** Returns the key that releases one possible secret or withheld line in a guide, until the guide is redacted. */
export const toFindingKey = (
  path: string,
  redactions: readonly GuideHold[],
  { cause, text }: Pick<Finding, 'cause' | 'text'>,
): string =>
  toReleaseKey(path, `\0${cause === 'secret' ? 'secret' : 'line'} ${formatRedactionTimes(redactions)}\n${text}`);

/** Returns the key that releases a redacted guide's path, until it is redacted again. Its lines need separate keys. */
export const toPathReleaseKey = ({ path, at = '' }: GuideHold): string => toReleaseKey(path, `\0redacted ${at}`);
