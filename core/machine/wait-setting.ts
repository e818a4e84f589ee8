/** The setting with which a user whose hub is far away lets commands wait longer for it. */

import type { Env } from './files/platform';

const WAIT_VARIABLE = 'CTX_WAIT_SECONDS';
const MAX_SECONDS = 60;

/** @returns undefined unless the setting is valid */
export function readWaitSetting(env: Env): number | undefined {
  const seconds = Number(/^\s*(\d+(?:[.,]\d+)?) ?s?\s*$/.exec(env[WAIT_VARIABLE] ?? '')?.[1]?.replace(',', '.'));
  return seconds >= 1 && seconds <= MAX_SECONDS ? Math.round(seconds * 1_000) : undefined;
}

/** Returns how long to wait for the hub. The setting only raises that time. */
export const getWaitMs = (env: Env, defaultMs: number): number => Math.max(defaultMs, readWaitSetting(env) ?? 0);

export const omitWaitSetting = (env: Env): Env => ({ ...env, [WAIT_VARIABLE]: undefined });

export function describeInvalidWait(env: Env): string | undefined {
  if (!env[WAIT_VARIABLE] || readWaitSetting(env) !== undefined) return undefined;
  return `Ignored ${WAIT_VARIABLE}. It must be a number of seconds from 1 to ${MAX_SECONDS}.`;
}

export const WAIT_ADVICE = `To wait longer, set ${WAIT_VARIABLE}.`;
