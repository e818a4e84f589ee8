/** Stores whether this user lets a hub see their queries. The CLI and the editor share it. */

import fsp from 'node:fs/promises';
import path from 'node:path';
import { tryParseJson } from '../../base/try-parse-json';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { createPrivateDir, ctxHome, type Env, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { readRegularFile } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import { identifyHub } from '../../model/protocol/token';
import type { Connection } from './connection-file';

/** The command that changes each answer. A yes to one purpose never applies to another. */
export const CONSENT_COMMANDS = {
  'semantic-search': 'ctx connection semantic-search',
  'guide-search': 'ctx connection guide-search',
  'agent-guide-search': 'ctx connection guide-search --agents',
} as const;

export type QueryPurpose = keyof typeof CONSENT_COMMANDS;

function getConsentPath(env: Env, { hub_id, trust, hub_addr }: Connection, purpose: QueryPurpose): string {
  const hash = sha256Hex(`${hub_id} ${identifyHub(trust, hub_addr)}`);
  return ctxHome(env, purpose, `${hash.slice(0, 16)}.json`);
}

/** @returns undefined if the user hasn't decided. A file that can't be understood means no. */
export async function readConsent(
  env: Env,
  connection: Connection,
  purpose: QueryPurpose,
): Promise<boolean | undefined> {
  const file = await readRegularFile(getConsentPath(env, connection, purpose)).catch(() => ({ bytes: '' }));
  return file && (tryParseJson(String(file.bytes)) as { allowed?: unknown } | null | undefined)?.allowed === true;
}

export async function saveConsent(
  env: Env,
  connection: Connection,
  purpose: QueryPurpose,
  allowed: boolean,
): Promise<void> {
  const file = getConsentPath(env, connection, purpose);
  await createPrivateDir(path.dirname(file));
  await writeFileAtomic(file, `${JSON.stringify({ format: 1, allowed })}\n`, { mode: PRIVATE_FILE_MODE });
}

/**
 * Deletes the answer. Use this for a hub on this machine, so that the user is asked if the hub ever moves to another.
 */
export const forgetConsent = (env: Env, connection: Connection, purpose: QueryPurpose): Promise<void> =>
  fsp.rm(getConsentPath(env, connection, purpose), { force: true });

export const explainConsent = ({ hub_addr }: Connection, purpose: QueryPurpose): string =>
  `The hub at ${hub_addr} can also ` +
  (purpose === 'semantic-search'
    ? 'find entries that say the same in other words. '
    : "search other projects' guides. ") +
  "To do that, it must receive what you search for. It doesn't store or log queries.";
