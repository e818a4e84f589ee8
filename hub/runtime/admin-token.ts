/**
 * Manages `admin.token`, which is created on first start. The file has the token in plain text so that the operator
 * can read it. The hub itself needs only the token's digest.
 */

import fs from 'node:fs';
import { HubError } from '../../core/base/errors';
import { getErrno } from '../../core/machine/files/file-errors';
import { sha256Hex } from '../../core/machine/files/sha256';
import { mintToken } from '../../core/machine/mint-token';
import { parseToken, splitTrust, type Trust, withTrust } from '../../core/model/protocol/token';
import { dataFiles } from '../data-dir/data-directory';
import { readSecret, writeSecret } from '../network/tls-certificate';
import type { StoredToken } from '../server/common/authenticator';

/** How often to check whether another process has replaced the admin token. */
const CHECK_INTERVAL_MS = 500;

export const adminTokenPath = (folder: string): string => dataFiles(folder).adminToken;

function parseStoredToken(text: string): StoredToken | undefined {
  const token = parseToken(splitTrust(text.trim()).token);
  return token?.kind === 'adm' ? { id: token.id, digest: sha256Hex(token.secret) } : undefined;
}

export async function createAdminToken(folder: string, trust: Trust) {
  const { id, digest, text } = mintToken('adm');
  const tokenText = withTrust(text(), trust);
  await writeSecret(adminTokenPath(folder), `${tokenText}\n`);
  return { storedToken: { id, digest }, tokenText };
}

/**
 * Loads or creates the admin token.
 * @returns the token text, but only if the token was just created, so that it is shown only once
 * @throws HubError `config`
 */
export async function openAdminToken(folder: string, trust: Trust) {
  const file = adminTokenPath(folder);
  const newTokenText = withTrust(mintToken('adm').text(), trust);
  const text = (await readSecret(file, () => `${newTokenText}\n`)).trim();
  const storedToken = parseStoredToken(text);
  if (storedToken === undefined) {
    const message = `${file} does not contain a valid admin token. Delete the file and start the hub to create a new token.`;
    throw new HubError('config', message);
  }
  const currentText = withTrust(splitTrust(text).token, trust);
  if (text !== currentText) await writeSecret(file, `${currentText}\n`);
  return { storedToken, tokenText: text === newTokenText ? newTokenText : undefined };
}

/**
 * Watches for changes to the admin token, because any process that shares the directory can replace it.
 * @returns a function that stops watching
 */
export function watchAdminToken(folder: string, onReplaced: (adminToken: StoredToken) => void): () => void {
  const file = adminTokenPath(folder);
  const reloadToken = (): void => {
    try {
      const storedToken = parseStoredToken(fs.readFileSync(file, 'utf8'));
      if (storedToken !== undefined) onReplaced(storedToken);
    } catch (error) {
      // If the file is missing, the old token stays valid until the next start creates a new one.
      if (getErrno(error) === undefined) throw error;
    }
  };
  // Poll, because network drives don't emit change events.
  fs.watchFile(file, { persistent: false, interval: CHECK_INTERVAL_MS }, reloadToken);
  return () => fs.unwatchFile(file, reloadToken);
}
