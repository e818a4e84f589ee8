/** Derives each project's salt (`core/model/entry/salts.ts`) from the hub key, so every node and backup has the same. */

import { createHmac, createPrivateKey } from 'node:crypto';

/** @param hubKey in PEM format */
export function createSaltSource(hubKey: string): (project: string) => string {
  const keyBytes = createPrivateKey(hubKey).export({ type: 'pkcs8', format: 'der' });
  return (project) => createHmac('sha256', keyBytes).update(`ctx-salt.v1\n${project}`).digest('base64url').slice(0, 22);
}
