/** Exponential backoff with full jitter, so that many clients do not reconnect at the same moment. */
import type { Random } from '../base/program-io';

const FIRST_BACKOFF_MS = 500;
const MAX_BACKOFF_MS = 30_000;
/** After a session of this length, the backoff starts again from the first wait. */
export const HEALTHY_AFTER_MS = 10_000;

/** Upper bound of the wait after `failures` failures in a row (0 = the first). */
export const backoffBoundMs = (failures: number): number =>
  Math.min(MAX_BACKOFF_MS, FIRST_BACKOFF_MS * 2 ** Math.min(failures, 16));

/** Uniform between 0 and that bound. */
export const backoffMs = (failures: number, random: Random): number => Math.floor(random() * backoffBoundMs(failures));
