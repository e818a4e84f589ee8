/**
 * A challenge proves when a sign-in began. If the client chose that time, it could prepare a nonce for next month, and
 * then enroll a machine with a refreshed ID token.
 */

import { createHmac, timingSafeEqual } from 'node:crypto';
import { SIGN_IN_WINDOW_MS } from '../state/identities';

/** @param hubKey the private hub key, which all nodes share */
export function createChallenge(hubKey: string, time: Date): string {
  const signature = createHmac('sha256', hubKey).update(`ctx-sign-in-challenge.v1\n${time.getTime()}`);
  return `${time.getTime()}.${signature.digest('base64url')}`;
}

export function isRecentChallenge(challenge: string, hubKey: string, now: Date): boolean {
  const createdAt = new Date(Number(challenge.split('.')[0]));
  const actual = Buffer.from(challenge);
  const expected = Buffer.from(createChallenge(hubKey, createdAt));
  const isAuthentic = actual.length === expected.length && timingSafeEqual(actual, expected);
  return isAuthentic && now.getTime() - createdAt.getTime() <= SIGN_IN_WINDOW_MS;
}
