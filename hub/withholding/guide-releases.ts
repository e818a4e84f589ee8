/** The keys by which a mirror remembers what an operator has released in a guide. */

import { sha256Hex } from '../../core/machine/files/sha256';
import type { GuideHold } from '../state/guide-holds';
import type { Finding } from './find-holds';

export const toReleaseKey = (path: string, text: string): string => sha256Hex(`guide ${path}\n${text}`).slice(0, 32);

export const formatRedactionTimes = (redactions: readonly GuideHold[]): string => redactions.map(({ at }) => at).join();

/** Releases one finding, until the guide is redacted. */
export const toFindingKey = (
  path: string,
  redactions: readonly GuideHold[],
  { cause, text }: Pick<Finding, 'cause' | 'text'>,
): string =>
  toReleaseKey(path, `\0${cause === 'secret' ? 'secret' : 'line'} ${formatRedactionTimes(redactions)}\n${text}`);

/** Releases a redacted guide's path, until it is redacted again. Its lines need keys of their own. */
export const toPathReleaseKey = ({ path, at = '' }: GuideHold): string => toReleaseKey(path, `\0redacted ${at}`);

export const isReleasedHold = (hold: GuideHold, allowed: readonly string[]): boolean =>
  hold.cause === 'redacted' && allowed.includes(toPathReleaseKey(hold));
