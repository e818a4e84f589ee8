/** `admin.token`: created at the first start, in plain text for the operator. The hub itself needs only its digest. */
import fs from 'node:fs';
import { HubError } from '../../core/base/errors';
import { getErrno } from '../../core/machine/files/file-errors';
import { sha256Hex } from '../../core/machine/files/sha256';
import { parseToken, splitTrust, type Trust, withTrust } from '../../core/protocol/token';
import { readSecret, writeSecret } from '../network/tls-certificate';
import { dataFiles } from '../data-dir/data-directory';
import { type StoredToken, mintToken } from '../server/authenticator';

/** How soon a hub uses a token that another process made. */
const CHECK_INTERVAL_MS = 500;

export const adminTokenPath = (folder: string): string => dataFiles(folder).adminToken;

function keptToken(text: string): StoredToken | undefined {
  const token = parseToken(splitTrust(text.trim()).token);
  return token?.kind === 'adm' ? { id: token.id, digest: sha256Hex(token.secret) } : undefined;
}

export async function createAdminToken(folder: string, trust: Trust) {
  const { id, digest, text } = mintToken('adm');
  const made = withTrust(text(), trust);
  await writeSecret(adminTokenPath(folder), `${made}\n`);
  return { kept: { id, digest }, made };
}

/** @returns also the token if it was created just now: it is shown once @throws HubError `config` */
export async function openAdminToken(folder: string, trust: Trust) {
  const file = adminTokenPath(folder);
  const fresh = withTrust(mintToken('adm').text(), trust);
  const text = (await readSecret(file, () => `${fresh}\n`)).trim();
  const kept = keptToken(text);
  if (kept === undefined) {
    const what = `${file} does not contain an admin token. Remove it: the next start creates a new one.`;
    throw new HubError('config', what);
  }
  const current = withTrust(splitTrust(text).token, trust);
  if (text !== current) await writeSecret(file, `${current}\n`);
  return { kept, made: text === fresh ? fresh : undefined };
}

/** Any process that shares the folder may replace the token. @returns a function that ends the watch */
export function watchAdminToken(folder: string, replaced: (admin: StoredToken) => void): () => void {
  const file = adminTokenPath(folder);
  const check = (): void => {
    try {
      const kept = keptToken(fs.readFileSync(file, 'utf8'));
      if (kept !== undefined) replaced(kept);
    } catch (error) {
      // If the file is missing, the old token stays valid until the next start creates a new one.
      if (getErrno(error) === undefined) throw error;
    }
  };
  // Polls, because the folder may be on a network drive, which reports no changes.
  fs.watchFile(file, { persistent: false, interval: CHECK_INTERVAL_MS }, check);
  return () => fs.unwatchFile(file, check);
}
