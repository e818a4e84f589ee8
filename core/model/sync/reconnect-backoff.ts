/** Exponential backoff with full jitter, so that many clients do not reconnect at the same moment. */

import type { Random } from '../../base/program-io';

const FIRST_BACKOFF_MS = 500;
const MAX_BACKOFF_MS = 30_000;
/** A session that lasts this long resets the backoff. */
export const HEALTHY_AFTER_MS = 10_000;

/** Returns the maximum delay after this many consecutive failures, counting from 0. */
export const getMaxBackoffMs = (failureCount: number): number =>
  Math.min(MAX_BACKOFF_MS, FIRST_BACKOFF_MS * 2 ** Math.min(failureCount, 16));

/** Returns a random delay between 0 and the bound. */
export const pickBackoffMs = (failureCount: number, random: Random): number =>
  Math.floor(random() * getMaxBackoffMs(failureCount));
