/**
 * Handles `publish` requests. Scans the entries for secrets, stamps them, passes them through the log's entrance
 * and returns a result for each entry.
 */

import { HubError, toWireCode } from '../../../core/base/errors';
import type { SerialQueue } from '../../../core/base/serial-queue';
import { isAdoptionEntry } from '../../../core/model/entry/adoption-id';
import type { PublishedEntry } from '../../../core/model/entry/entry';
import { isRuleVersion } from '../../../core/model/entry/rule-id';
import { ACCEPT_TOOL, isMergeTool } from '../../../core/model/entry/stage';
import { encodeJsonString } from '../../../core/model/protocol/log-line';
import { canRead } from '../../../core/model/protocol/read-access';
import { type PublishResult, toWireError } from '../../../core/model/protocol/responses';
import { checkForSecrets, type FoundSecret } from '../../../core/model/protocol/secret-scanner';
import { type Admission, admitVersions, storeVersions } from '../../engine/entrance';
import type { AcceptedEntry, EntryResult } from '../../state/commands';
import { parseLineTail } from '../../store/log-reader';
import type { ClientIdentity } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';
import { findJobHolds, isFromJob, type JobVerdicts } from './job-holds';

type PublishOptions =
  /** The session's queue keeps a request that needs no lookups from overtaking one that does. */
  | { readonly sender: 'session'; readonly queue: SerialQueue }
  /** A mirror has asked the gate already. It has an epoch if another node could take it over. */
  | { readonly sender: 'mirror'; readonly epoch: string | undefined };

/**
 * Publishes a batch.
 * @throws HubError if the whole batch fails: `disk_full`, `store_failed`, `no_leader`, …
 */
export const handlePublish = (
  context: HubContext,
  identity: ClientIdentity,
  entries: readonly PublishedEntry[],
  options: PublishOptions,
): Promise<readonly PublishResult[]> => new BatchPublisher(context, identity, options).publish(entries);

class BatchPublisher {
  /** Whether the project is mirrored and the sender isn't its repository. Such a sender's versions become drafts. */
  private readonly isMirrored: boolean;
  /** The promotions that the hub already has. For example, a client resends versions after a restore. */
  private readonly storedIds = new Set<string>();
  /** The secrets that the sender has chosen to share, by entry ID. */
  private readonly allowedSecrets = new Map<string, FoundSecret>();

  constructor(
    private readonly context: HubContext,
    private readonly identity: ClientIdentity,
    private readonly options: PublishOptions,
  ) {
    const { credential, project } = identity;
    this.isMirrored = credential !== 'repository' && context.engine.clients.findMirror(project) !== undefined;
  }

  async publish(entries: readonly PublishedEntry[]): Promise<readonly PublishResult[]> {
    const { options } = this;
    const admission = await (options.sender === 'session'
      ? options.queue.run(() => this.admit(entries))
      : this.admit(entries, options.epoch));
    const entryResults = await storeVersions(this.context.engine, admission);
    const results = entryResults.map((result) => this.addWithheldMark(toPublishResult(result)));
    this.auditAllowedSecrets(results);
    if (!this.isMirrored) return results;
    return this.addDraftMarks(entries, results);
  }

  private async admit(entries: readonly PublishedEntry[], epoch?: string): Promise<Admission> {
    const { context, identity } = this;
    const promotions = this.isMirrored ? entries.filter(isPromotion) : [];
    for (const { id } of promotions) {
      const storedLine = await context.engine.find({ origin: identity.project, id });
      if (storedLine !== undefined) this.storedIds.add(id);
    }

    const jobEntries = this.options.sender === 'session' ? entries.filter((entry) => isFromJob(identity, entry)) : [];
    const verdicts = jobEntries.length > 0 ? await findJobHolds(context, identity.project, jobEntries) : undefined;
    return admitVersions(context, entries, {
      stamp: (entry) => this.checkAndStamp(entry, verdicts?.holds.get(entry)),
      hasPassedGate: (version) => isFromJob(identity, version),
      mayRepeatText: (version) => this.mayRepeatText(version, verdicts),
      mayRead: (version) => canRead(context.auth.getReadFilter(identity), version),
      epoch,
    });
  }

  private mayRepeatText(version: AcceptedEntry, verdicts: JobVerdicts | undefined): boolean {
    if (this.options.sender === 'mirror' || verdicts?.releasedIds.has(version.id) === true) return true;
    // Only the gate judges a merged rule. Otherwise, any writer could block one by sharing and retracting its text.
    return this.identity.credential === 'repository' && isRuleVersion(version);
  }

  /** @throws HubError that rejects only this entry */
  private checkAndStamp(entry: PublishedEntry, hold: HubError | undefined): AcceptedEntry {
    if (hold !== undefined) throw hold;
    const allowedSecret = checkForSecrets(entry);
    if (allowedSecret !== undefined) this.allowedSecrets.set(entry.id, allowedSecret);
    const version = this.isMirrored ? markAsDraft(entry, this.identity.project, this.storedIds) : entry;
    return stampEntry(version, this.identity);
  }

  /** Tells the sender that readers don't get a version. Otherwise, sharing it again would seem to bring it back. */
  private addWithheldMark(result: PublishResult): PublishResult {
    const { hiddenEntries } = this.context;
    const version = { origin: this.identity.project, id: result.id };
    if ('error' in result || !hiddenEntries.isWithheld(version)) return result;
    return { ...result, withheld: hiddenEntries.isRedacted(version) ? 'redacted' : 'hidden' };
  }

  /** Writes an audit record for each newly stored entry that contains a secret. */
  private auditAllowedSecrets(results: readonly PublishResult[]): void {
    const { audit } = this.context;
    const { id, project, client } = this.identity;
    for (const result of results) {
      const secret = this.allowedSecrets.get(result.id);
      if (secret === undefined) continue;
      if ('error' in result || result.duplicate) continue;
      const { kind, line } = secret;
      audit.note('secret_allowed', { client_id: id, project, client, entry_id: result.id, secret: kind, line });
    }
  }

  /** Tells the sender which versions the hub has marked as drafts. */
  private async addDraftMarks(
    entries: readonly PublishedEntry[],
    results: readonly PublishResult[],
  ): Promise<readonly PublishResult[]> {
    const markedEntries = entries.filter(lacksMark);
    const markedIds = new Set(markedEntries.map(({ id }) => id));
    const markedResults: PublishResult[] = [];
    for (const result of results) {
      const markedResult = markedIds.has(result.id) ? await this.addDraftMark(result) : result;
      markedResults.push(markedResult);
    }
    return markedResults;
  }

  private async addDraftMark(result: PublishResult): Promise<PublishResult> {
    if ('error' in result) return result;
    if (!result.duplicate) return { ...result, draft: '' };
    // A duplicate stays as it was first stored, so report the stored version's mark.
    const storedLine = await this.context.engine.find({ origin: this.identity.project, id: result.id });
    if (storedLine === undefined) return { ...result, draft: '' };
    const { meta } = parseLineTail(storedLine);
    return { ...result, draft: meta?.draft };
  }
}

/** Sets the entry's `origin` and `client` from the sender's token. */
function stampEntry(entry: PublishedEntry, identity: ClientIdentity): AcceptedEntry {
  if (entry.origin !== undefined && entry.origin !== identity.project) {
    throw new HubError(
      'origin_mismatch',
      `The entry's origin does not match this token's project ("${identity.project}"). Omit "origin".`,
    );
  }
  const { id, type, timestamp, meta, supersedes } = entry;
  const { project: origin, client } = identity;
  const content = encodeJsonString(entry.content);
  let stampedEntry: AcceptedEntry = { id, type, content, timestamp, origin, client };
  // Spread only for a field that is present, because a spread takes longer than the rest of this function.
  if (meta) stampedEntry = { ...stampedEntry, meta };
  if (supersedes !== undefined) stampedEntry = { ...stampedEntry, supersedes };
  return stampedEntry;
}

function toPublishResult(result: EntryResult): PublishResult {
  const { id } = result;
  if (result.kind === 'refused') {
    const wireCode = toWireCode(result.error.code);
    return { id, error: toWireError(result.error, wireCode) };
  }
  return { id, sequence: result.sequence, duplicate: result.kind === 'duplicate' };
}

/** Whether a version exists only to make a draft current, after a merge or an acceptance. */
const isPromotion = ({ meta }: PublishedEntry): boolean => isMergeTool(meta?.tool) || meta?.tool === ACCEPT_TOOL;

/** Whether the hub must mark this version as a draft if a person sends it to a mirrored project. */
const lacksMark = (entry: PublishedEntry): boolean => entry.meta?.draft === undefined && !isAdoptionEntry(entry);

/**
 * Marks a person's version in a mirrored project as a draft. The node that accepts the version does this, so that
 * replaying a command never depends on the client table.
 */
function markAsDraft(entry: PublishedEntry, project: string, storedIds: ReadonlySet<string>): PublishedEntry {
  if (!lacksMark(entry)) return entry;
  // Reject a promotion. If it were stored as a draft, a client could send another one after every sync.
  if (isPromotion(entry) && !storedIds.has(entry.id)) {
    const message = `${project} is mirrored, so a draft becomes current only when it is merged, and the hub publishes it then.`;
    // Clients forget a rejection with this code once they have received the repository's version.
    throw new HubError('id_conflict', message);
  }
  return { ...entry, meta: { ...entry.meta, draft: '' } };
}
