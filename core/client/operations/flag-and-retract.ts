/**
 * Retracts a project's own entries from the hub, and flags entries as outdated or wrong.
 *
 * Both ask the hub to append a "mark", which is a log line that changes the state of other entries. `Checkout.retract`
 * and `Checkout.flag` call this.
 */

import { HubError, onHubError } from '../../base/errors';
import { MAX_REASON_LENGTH, REQUEST_TIMEOUT_MS } from '../../base/limits';
import { withLock } from '../../machine/files/file-lock';
import type { Env } from '../../machine/files/platform';
import { entryKey, type EntryName, type FlagChange, normalizeContent } from '../../model/entry/entry';
import type { MarkRequest } from '../../model/protocol/requests';
import type { MarkReport } from '../../model/protocol/responses';
import { checkReason } from '../../model/protocol/secret-scanner';
import { eraseRetracted, findRemainingCopies } from '../cache/erase-retracted';
import { readVersions } from '../outbox/entry-versions';
import { Outbox } from '../outbox/outbox';
import { isRetracted } from '../outbox/share-ledger';
import { projectPaths } from '../project/project-directory';
import { requireConnection } from '../state/connection-file';
import { type HubFolder, ensureHubFolder } from '../state/hub-folder';
import { openProjectSession } from '../transport/address-failover';
import { withSession } from '../transport/hub-session';
import { describeQuotingEntries, findQuotingEntries } from './find-quoting-entries';
import { sendNote } from './send-note';

interface MarkOptions {
  readonly env: Env;
  readonly signal?: AbortSignal | undefined;
}

async function sendMark(projectDir: string, request: MarkRequest, options: MarkOptions): Promise<MarkReport> {
  const { env, signal } = options;
  const paths = projectPaths(projectDir);
  const connection = await requireConnection(paths, env);
  return withSession(openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal), (session) =>
    session.mark({ ...request, of: { origin: connection.project, ...request.of } }),
  );
}

/**
 * Sets or clears an entry's flag, which is visible to all readers.
 * @param reason a note, which may be empty
 */
export async function flagEntry(
  projectDir: string,
  { origin, type, id, first_id: firstId = id }: EntryName & { readonly first_id?: string | undefined },
  flag: FlagChange,
  reason: string,
  options: MarkOptions,
): Promise<void> {
  if (reason.length > MAX_REASON_LENGTH) {
    const problem = `The note has ${reason.length} characters, and the limit is ${MAX_REASON_LENGTH}. Nothing was sent.`;
    throw new HubError('invalid', problem, { advice: 'Shorten it, or link to a longer text.' });
  }
  checkReason(reason);

  const paths = projectPaths(projectDir);
  const { project } = await requireConnection(paths, options.env);
  // Readers see the newest version, but the file may still have the first version's ID.
  const versions = origin === project ? (await readVersions(ensureHubFolder(paths, options.env))).get(id) : undefined;
  const newestVersion = versions?.findLast(({ sequence, redacted }) => sequence !== undefined && redacted !== true);
  const version = { origin, type, id: newestVersion?.id ?? id };
  const firstKey = entryKey({ origin, id: firstId });
  const note = { kind: flag, entry: entryKey(version), firstKey, text: normalizeContent(reason) };
  await sendNote({ ...options, paths }, note, (session, note_id) =>
    session.mark({ mark: flag, reason, of: version, note_id }),
  );
}

function mergeReports(first: MarkReport, second: MarkReport): MarkReport {
  const erasedNumbers = new Set(second.entries.map(({ sequence }) => String(sequence)));
  const repeats = [...(first.repeats ?? []), ...(second.repeats ?? [])].filter(({ name }) => !erasedNumbers.has(name));
  const notes = (first.notes ?? 0) + (second.notes ?? 0);
  return {
    ...first,
    ...second,
    count: first.count + second.count,
    entries: [...first.entries, ...second.entries],
    others: [...first.others, ...second.others],
    copies: [...(first.copies ?? []), ...(second.copies ?? [])],
    repeats: [...new Map(repeats.map((repeat) => [repeat.name, repeat])).values()],
    ...(notes > 0 && { notes }),
  };
}

/**
 * If the hub has lost a version, it can't tell that those before and after it are one entry. This folder can, so it also
 * names each version that it has sent, and that the hub's report lacks.
 */
async function retractAllParts(projectDir: string, folder: HubFolder, id: string, options: MarkOptions) {
  const retract = (versionId: string): Promise<MarkReport> =>
    sendMark(projectDir, { mark: 'redacted', reason: '', of: { id: versionId } }, options);
  const versions = (await readVersions(folder)).get(id) ?? [];
  let report = await retract(id);

  for (const version of versions) {
    const isReported = (entry: Pick<EntryName, 'id'>): boolean =>
      [...report.entries, ...report.others].some((other) => other.id === entry.id);
    // A long list is cut short, and then it doesn't show what is missing.
    if (report.entries.length < report.count) break;
    if (version.entry === undefined || isRetracted(version) || isReported(version)) continue;

    const part = await retract(version.id).catch(
      onHubError((error) => {
        if (error.subcode !== 'unknown_entry' && error.code !== 'forbidden') throw error;
      }),
    );
    if (part === undefined || part.entries.some(isReported)) continue;
    report = mergeReports(report, part);
  }
  return report;
}

const SEND_LOCK_TIMEOUT_MS = 10_000;

/**
 * Retracts all versions of an entry that this user shared. The operation is idempotent. The entry stays in its file.
 * @returns the hub's report, plus `waited` (whether a queued or rejected version was dropped), `copies` (entries that
 * quote it) and `files` (paths that still contain the text)
 */
export async function retractVersions(projectDir: string, id: string, options: MarkOptions) {
  const outbox = new Outbox(ensureHubFolder(projectPaths(projectDir), options.env));
  const lockOptions = { timeoutMs: SEND_LOCK_TIMEOUT_MS, resourceName: 'the outbox' };
  const wasQueued = await withLock(outbox.folder.sendLock, lockOptions, () => outbox.removeQueuedVersions(id));

  try {
    const report = await retractAllParts(projectDir, outbox.folder, id, options);
    const ids = report.entries.map((entry) => entry.id);
    await outbox.eraseText(ids);
    const files = await eraseLocally(outbox.folder, options.env, ids);
    return {
      ...report,
      repeats: report.repeats,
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
        repeats: undefined,
        notes: undefined,
        remaining_notes: undefined,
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

/**
 * Erases the retracted versions from this machine.
 * @returns the paths that may still contain their text
 */
async function eraseLocally(folder: HubFolder, env: MarkOptions['env'], ids: readonly string[]): Promise<string[]> {
  const connection = await requireConnection(folder.project, env);
  const retraction = { origin: connection.project, ids, at: new Date().toISOString() };
  const failures = await eraseRetracted(env, connection, [retraction]);
  return [...new Set([...failures.map(({ path }) => path), ...(await findRemainingCopies(folder, env, retraction))])];
}
