/**
 * Handles `publish` requests. Scans the entries for secrets, stamps them, proposes them as one batch and returns a
 * result for each entry.
 */

import { HubError, toWireCode } from '../../core/base/errors';
import { isAdoptionEntry } from '../../core/entry/adoption-id';
import type { PublishedEntry } from '../../core/entry/entry';
import { ACCEPT_TOOL, isMergeTool } from '../../core/entry/stage';
import { encodeJsonString } from '../../core/protocol/log-line';
import { type PublishResult, toWireError } from '../../core/protocol/responses';
import { checkForSecrets, type FoundSecret } from '../../core/protocol/secret-scanner';
import type { LogEngine } from '../engine/log-engine';
import { proposeEntries } from '../engine/propose-entries';
import type { AcceptedEntry, EntryResult } from '../state/commands';
import { parseLineTail } from '../store/log-reader';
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

/** Whether a version exists only to make a draft count. */
const isPromotion = ({ meta }: PublishedEntry): boolean => isMergeTool(meta?.tool) || meta?.tool === ACCEPT_TOOL;

/** Whether the hub must mark this version if a person sends it to a mirrored project. */
const lacksMark = (entry: PublishedEntry): boolean => entry.meta?.draft === undefined && !isAdoptionEntry(entry);

/**
 * Marks a person's version in a mirrored project as a draft. The node that accepts the version does this, so that
 * replaying a command never depends on the client table.
 */
function markAsDraft(entry: PublishedEntry, project: string, storedIds: ReadonlySet<string>): PublishedEntry {
  if (!lacksMark(entry)) return entry;
  // As a draft, a promotion would make released clients send another one after every sync.
  if (isPromotion(entry) && !storedIds.has(entry.id)) {
    const message = `${project} is mirrored, so a draft counts once it is merged, and the hub publishes it then.`;
    // Released clients forget a rejection with this code once they have received the repository's version.
    throw new HubError('id_conflict', message);
  }
  return { ...entry, meta: { ...entry.meta, draft: '' } };
}

/** Tells the sender which versions the hub has marked. A duplicate stays as it was first stored. */
async function withMark(engine: LogEngine, origin: string, result: PublishResult): Promise<PublishResult> {
  if ('error' in result) return result;
  const line = result.duplicate ? await engine.find({ origin, id: result.id }) : undefined;
  return { ...result, draft: line === undefined ? '' : parseLineTail(line).meta?.draft };
}

interface PublishOptions {
  /** The rejections of the entries that must wait for an operator. */
  readonly holds?: ReadonlyMap<PublishedEntry, HubError> | undefined;
  /** A mirror's, if another node could take it over. */
  readonly epoch?: string | undefined;
}

/**
 * Publishes a batch.
 * @throws HubError if the whole batch fails: `disk_full`, `store_failed`, `no_leader`, …
 */
export async function handlePublish(
  { engine, hiddenEntries, audit }: HubContext,
  identity: ClientIdentity,
  entries: readonly PublishedEntry[],
  { holds, epoch }: PublishOptions = {},
): Promise<readonly PublishResult[]> {
  const allowedSecrets = new Map<string, FoundSecret>();
  const { project, client, id: client_id } = identity;
  const isMirrored = identity.credential !== 'repository' && engine.clients.findMirror(project) !== undefined;
  const followsRedacted = ({ supersedes }: PublishedEntry): boolean =>
    supersedes !== undefined && hiddenEntries.isRedacted({ origin: project, id: supersedes });
  // Skip the promotion and retraction checks for a version that the hub already has, such as one resent after a restore.
  const storedIds = new Set<string>();
  for (const { id } of entries.filter((entry) => (isMirrored && isPromotion(entry)) || followsRedacted(entry)))
    if ((await engine.find({ origin: project, id })) !== undefined) storedIds.add(id);
  const stamp = (entry: PublishedEntry): AcceptedEntry => {
    const hold = holds?.get(entry);
    if (hold !== undefined) throw hold;
    const secret = checkForSecrets(entry);
    if (secret !== undefined) allowedSecrets.set(entry.id, secret);
    const stampedEntry = stampEntry(isMirrored ? markAsDraft(entry, project, storedIds) : entry, identity);
    if (!storedIds.has(entry.id)) hiddenEntries.checkVersion(stampedEntry);
    return stampedEntry;
  };
  const entryResults = await proposeEntries(engine, entries, stamp, epoch);
  const results = entryResults.map(toPublishResult);
  for (const result of results) {
    const secret = allowedSecrets.get(result.id);
    if (secret === undefined || 'error' in result || result.duplicate) continue;
    const { kind, line } = secret;
    audit.note('secret_allowed', { client_id, project, client, entry_id: result.id, secret: kind, line });
  }
  if (!isMirrored) return results;
  const markedIds = new Set(entries.filter(lacksMark).map(({ id }) => id));
  const markedResults: PublishResult[] = [];
  for (const result of results)
    markedResults.push(markedIds.has(result.id) ? await withMark(engine, project, result) : result);
  return markedResults;
}
