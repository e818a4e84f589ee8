/** Retracts a project's own entries from the hub, and flags entries as outdated or wrong. */
import type { EntryName, FlagChange } from '../../entry/entry';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { checkReason } from '../../protocol/secret-scanner';
import type { MarkRequest } from '../../protocol/requests';
import type { MarkReport } from '../../protocol/responses';
import { withLock } from '../../machine/files/file-lock';
import { type HubFolder, ensureHubFolder } from '../state/hub-folder';
import { projectPaths } from '../project/project-directory';
import { requireConnection } from '../state/connection-file';
import { describeQuotingEntries, findQuotingEntries } from './find-quoting-entries';
import { type RestoredEntry, restoreSuperseded } from './restore-superseded';
import { withSession } from '../transport/hub-session';
import { openProjectSession } from '../transport/address-failover';
import { Outbox } from '../outbox/outbox';
import { eraseRetracted, findRemainingCopies } from '../cache/erase-retracted';
import type { ShareOptions } from '../publish/share';
import { readVersions } from '../outbox/entry-versions';

type MarkOptions = Omit<ShareOptions, 'onNotice'>;

async function sendMark(projectDir: string, request: MarkRequest, options: MarkOptions): Promise<MarkReport> {
  const { env, timeoutMs = REQUEST_TIMEOUT_MS, signal } = options;
  const paths = projectPaths(projectDir);
  const connection = await requireConnection(paths, env);
  return withSession(openProjectSession({ paths, env }, connection, timeoutMs, signal), (session) =>
    session.mark({ ...request, of: { origin: connection.project, ...request.of } }),
  );
}

/**
 * Sets or clears an entry's flag, which is visible to all readers.
 * @param reason a one-line explanation, which may be empty
 */
export async function flagEntry(
  projectDir: string,
  { origin, type, id }: EntryName,
  flag: FlagChange,
  reason: string,
  options: MarkOptions,
): Promise<void> {
  checkReason(reason);
  const paths = projectPaths(projectDir);
  const { project } = await requireConnection(paths, options.env);
  // Readers see the newest version, but the file may still have the first version's ID.
  const versions = origin === project ? (await readVersions(ensureHubFolder(paths, options.env))).get(id) : undefined;
  const newestVersion = versions?.findLast(({ sequence }) => sequence !== undefined);
  await sendMark(projectDir, { mark: flag, reason, of: { origin, type, id: newestVersion?.id ?? id } }, options).catch(
    onHubError((cause) => {
      // An older hub rejects unknown marks with this validation message.
      if (!cause.message.includes('mark: Invalid option')) throw cause;
      throw new HubError('invalid', 'This hub is too old to clear flags. Ask its operator to upgrade it.', { cause });
    }),
  );
}

const SEND_LOCK_TIMEOUT_MS = 10_000;

/**
 * Retracts all versions of an entry that this user shared. The operation is idempotent. The entry stays in its local
 * file, and any entries that it superseded become current again.
 * @returns the hub's report, plus `waited` (whether a queued or rejected version was dropped), `copies` (entries that
 * quote it), `files` (paths that still contain the text) and `restored` (entries that are current again)
 */
export async function retractEntry(projectDir: string, id: string, options: MarkOptions) {
  const folder = ensureHubFolder(projectPaths(projectDir), options.env);
  const ids = [id, ...((await readVersions(folder)).get(id) ?? []).map((version) => version.id)];
  const report = await retractVersions(projectDir, id, options);
  // Readers still have the entry if another user shared a version of it.
  if (report.others.length > 0) return { ...report, restored: [] };
  // An unreadable .context file must not make a completed retraction look like a failure.
  const restoredEntries = await restoreSuperseded(folder, ids, options).catch(
    onHubError((): readonly RestoredEntry[] => []),
  );
  return { ...report, restored: restoredEntries };
}

async function retractVersions(projectDir: string, id: string, options: MarkOptions) {
  const outbox = new Outbox(ensureHubFolder(projectPaths(projectDir), options.env));
  const lockOptions = { timeoutMs: SEND_LOCK_TIMEOUT_MS, resourceName: 'the outbox' };
  const wasQueued = await withLock(outbox.folder.sendLock, lockOptions, () => outbox.removeQueuedVersions(id));
  try {
    const report = await sendMark(projectDir, { mark: 'redacted', reason: '', of: { id } }, options);
    const ids = report.entries.map((entry) => entry.id);
    await outbox.eraseText(ids);
    const files = await eraseLocally(outbox.folder, options.env, ids);
    return {
      ...report,
      waited: wasQueued,
      files,
      copies: await findQuotingEntries(projectDir, id, options.env, report.copies),
    };
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    // The entry never reached the hub.
    if (error.code === 'invalid' && (wasQueued || (await outbox.listRejected()).some(({ entry }) => entry.id === id))) {
      await outbox.eraseText([id]);
      const { project: origin } = await requireConnection(outbox.folder.project, options.env);
      const files = await findRemainingCopies(outbox.folder, options.env, { origin, ids: [id] });
      return {
        count: 0,
        entries: [],
        others: [],
        waited: true,
        files,
        copies: await findQuotingEntries(projectDir, id, options.env),
      };
    }
    // Even if this entry was never shared, a shared entry may quote its title.
    const copies = error.code === 'invalid' ? await findQuotingEntries(projectDir, id, options.env) : [];
    if (copies.length > 0)
      throw new HubError(error.code, `${error.message}\n${describeQuotingEntries(copies).trimEnd()}`, { cause: error });
    if (!wasQueued) throw error;
    const partialResultMessage = 'The queued version will not be sent, but older versions may still be on the hub';
    const explanation = error.codeInfo.retry ? `${error.problem} Try again when the hub is reachable.` : error.message;
    throw new HubError(error.code, `${partialResultMessage}: ${explanation}`, { cause: error });
  }
}

/** Erases the retracted versions from this machine. @returns the paths that may still hold their text */
async function eraseLocally(folder: HubFolder, env: MarkOptions['env'], ids: readonly string[]): Promise<string[]> {
  const connection = await requireConnection(folder.project, env);
  const retraction = { origin: connection.project, ids, at: new Date().toISOString() };
  const failures = await eraseRetracted(env, connection, [retraction]);
  return [...new Set([...failures.map(({ path }) => path), ...(await findRemainingCopies(folder, env, retraction))])];
}

/**
 * A notice listing the copies that a retraction or redaction can't erase. Every command that retracts or redacts an
 * entry prints this notice.
 */
export const REMAINING_COPIES_NOTICE = `If the text contained a secret, rotate it first: it may already have been read.
Copies may remain in:
  - .context files, Git history, journals and AI agent notes
  - Machines that haven't synced yet
  - Hub backups. An operator can run: ctx hub redact <project>/<id> --in <backup>
  - The hub's "before-…" folders, after a restore or recovery
  - PostgreSQL's write-ahead log, backups and old rows (until VACUUM FULL)
  - Files left by "ctx hub move"
To remove them, see "Removing a leaked secret" in the manual (docs/secret-shared.md).
`;
