/**
 * Tells the hub which rules a working copy follows, after a command has changed them. That report is an "adoption
 * entry". `share-states/adoption-changes.ts` decides which ones to send.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { raceAbort, withTimeout } from '../../machine/deadline';
import { withSalt } from '../../model/entry/salts';
import { repositoryClientName } from '../../model/protocol/roles';
import { checkForSecrets } from '../../model/protocol/secret-scanner';
import { classifyResults } from '../../model/sync/outbox-batches';
import { RULES_CONFIG_FILE } from '../../rules/formats/model';
import { Outbox } from '../outbox/outbox';
import { readRuleLog } from '../rules/rule-log';
import { planAdoption } from '../share-states/adoption-changes';
import { readConnection } from '../state/connection-file';
import { ensureHubFolder } from '../state/hub-folder';
import { openProjectSession } from '../transport/address-failover';
import { withSession } from '../transport/hub-session';
import type { FetchContext } from './hub-source';

/** Short, because the user is waiting for a local command. */
const CONNECT_TIMEOUT_MS = 2_000;

async function sendReport({ paths, env, signal }: FetchContext): Promise<readonly string[]> {
  // Without this file, the project has never followed a source: unfollowing leaves the file in place.
  if (!fs.existsSync(path.join(paths.root, RULES_CONFIG_FILE))) return [];
  const connection = await readConnection(paths, env);
  if (connection === undefined) return [];

  const isRepository = connection.client === repositoryClientName(connection.project);
  return withSession(openProjectSession({ paths, env }, connection, CONNECT_TIMEOUT_MS, signal), async (session) => {
    signal.addEventListener('abort', () => session.terminate(), { once: true });
    const log = await readRuleLog(session, connection.project);
    const salts = withSalt(connection.salts, session.hello.salt) ?? [];
    const { entries, notices } = await planAdoption({ root: paths.root, isRepository, isMerged: false, salts }, log);

    // Bypass the outbox: by the time a queued report is sent, a teammate may have sent a newer one.
    for (const entry of entries) {
      checkForSecrets(entry);
      const { sharedResults, rejectedResults, nextStep } = classifyResults([entry], await session.publish([entry]));
      const error = rejectedResults[0]?.error ?? nextStep;
      if (error instanceof HubError) throw error;

      // The ledger lets "ctx retract" find the entry by its number.
      const sentVersions = sharedResults.map(({ sequence }) => ({ ...entry, sequence }));
      await new Outbox(ensureHubFolder(paths, env)).recordSeen(sentVersions);
    }
    return notices;
  });
}

/**
 * Publishes the project's adoption entries, if this working copy is the one that reports for the project. Call this
 * outside the rules lock. A failure isn't thrown, because the local change has succeeded.
 * @returns notices for the user
 */
export function reportAdoption(context: FetchContext): Promise<readonly string[]> {
  const createTimeoutError = (): HubError => new HubError('timeout', "The hub didn't respond in time.");
  const explainError = ({ code, problem }: HubError): string[] =>
    // Readers and read-only tokens can follow rules, but aren't expected to publish.
    code === 'forbidden' ? [] : [`Rule adoption wasn't reported. ${problem} To try again, run "ctx rules update".`];
  return withTimeout(2 * REQUEST_TIMEOUT_MS, createTimeoutError, context.signal, (signal) =>
    raceAbort(signal, sendReport({ ...context, signal })),
  ).catch(onHubError(explainError));
}
