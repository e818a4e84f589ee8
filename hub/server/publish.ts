/**
 * Handles `publish` requests. Scans the entries for secrets, stamps them, proposes them as one batch and returns a
 * result for each entry.
 */
import type { PublishedEntry } from '../../core/entry/entry';
import { HubError, toWireCode } from '../../core/base/errors';
import { encodeJsonString } from '../../core/protocol/log-line';
import { checkForSecrets, type FoundSecret } from '../../core/protocol/secret-scanner';
import { type PublishResult, toWireError } from '../../core/protocol/responses';
import { proposeEntries } from '../engine/propose-entries';
import type { AcceptedEntry, EntryResult } from '../state/commands';
import type { ClientIdentity } from './authenticator';
import type { HubContext } from './hub-context';

function stampEntry(entry: PublishedEntry, identity: ClientIdentity): AcceptedEntry {
  if (entry.origin !== undefined && entry.origin !== identity.project) {
    throw new HubError(
      'origin_mismatch',
      `The entry's origin does not match this token's project ("${identity.project}"). Omit "origin".`,
    );
  }
  const { id, type, timestamp, meta, supersedes } = entry;
  const { project: origin, client } = identity;
  const stampedEntry = { id, type, content: encodeJsonString(entry.content), timestamp, origin, client };
  // Avoid spread syntax, which would take longer than the rest of this function.
  if (meta === undefined && supersedes === undefined) return stampedEntry;
  return { ...stampedEntry, ...(meta && { meta }), ...(supersedes !== undefined && { supersedes }) };
}

function toPublishResult(result: EntryResult): PublishResult {
  const { id } = result;
  if (result.kind === 'refused') return { id, error: toWireError(result.error, toWireCode(result.error.code)) };
  return { id, sequence: result.sequence, duplicate: result.kind === 'duplicate' };
}

/** Publishes a batch. @throws HubError if the whole batch fails: `disk_full`, `store_failed`, `no_leader`, … */
export async function handlePublish(
  { engine, hiddenEntries, audit }: HubContext,
  identity: ClientIdentity,
  entries: readonly PublishedEntry[],
): Promise<readonly PublishResult[]> {
  const allowedSecrets = new Map<string, FoundSecret>();
  const entryResults = await proposeEntries(engine, entries, (entry) => {
    const secret = checkForSecrets(entry);
    if (secret !== undefined) allowedSecrets.set(entry.id, secret);
    const stampedEntry = stampEntry(entry, identity);
    hiddenEntries.checkVersion(stampedEntry);
    return stampedEntry;
  });
  const results = entryResults.map(toPublishResult);
  const { project, client, id: client_id } = identity;
  for (const result of results) {
    const secret = allowedSecrets.get(result.id);
    if (secret === undefined || 'error' in result || result.duplicate) continue;
    const { kind, line } = secret;
    audit.note('secret_allowed', { client_id, project, client, entry_id: result.id, secret: kind, line });
  }
  return results;
}
