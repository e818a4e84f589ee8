/** Lets a project take back its own entries on the hub, and flag those of others. */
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
import { withSession } from '../transport/hub-session';
import { openProjectSession } from '../transport/address-failover';
import { Outbox } from '../publish/outbox';
import { eraseRetracted, findRemainingCopies } from '../cache/erase-retracted';
import type { ShareOptions } from '../publish/share';
import { readVersions } from '../publish/entry-versions';

type MarkOptions = Omit<ShareOptions, 'onNotice'>;

async function ask(projectDir: string, order: MarkRequest, options: MarkOptions): Promise<MarkReport> {
  const { env, deadlineMs = REQUEST_TIMEOUT_MS, signal } = options;
  const paths = projectPaths(projectDir);
  const connection = await requireConnection(paths, env);
  return withSession(openProjectSession({ paths, env }, connection, deadlineMs, signal), (session) =>
    session.mark({ ...order, of: { origin: connection.project, ...order.of } }),
  );
}

/** Flags an entry for everybody who may read it. @param reason one line, for people; may be empty */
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
  // Others read the newest version, and the file may still have the id of the first.
  const versions = origin === project ? (await readVersions(ensureHubFolder(paths, options.env))).get(id) : undefined;
  const newest = versions?.findLast(({ sequence }) => sequence !== undefined);
  await ask(projectDir, { mark: flag, reason, of: { origin, type, id: newest?.id ?? id } }, options).catch(
    onHubError((cause) => {
      // An earlier hub lists the marks that it knows.
      if (!cause.message.includes('mark: Invalid option')) throw cause;
      throw new HubError('invalid', 'This hub is too old to take a flag back. Its operator can upgrade it.', { cause });
    }),
  );
}

const SENDING_MS = 10_000;

/**
 * Takes back the text in all versions that the same person shared; the local file stays. The same call again is safe.
 * @returns also whether it `waited`, in the outbox or refused by the hub, and will not be sent, the `copies` in other entries, and the `files` that still hold the text
 */
export async function retractEntry(projectDir: string, id: string, options: MarkOptions) {
  const outbox = new Outbox(ensureHubFolder(projectPaths(projectDir), options.env));
  const alone = { deadlineMs: SENDING_MS, what: 'the outbox' };
  const waited = await withLock(outbox.folder.drainLock, alone, () => outbox.withhold(id));
  try {
    const report = await ask(projectDir, { mark: 'redacted', reason: '', of: { id } }, options);
    const ids = report.entries.map((entry) => entry.id);
    await outbox.forget(ids);
    const files = await eraseLocally(outbox.folder, options.env, ids);
    return { ...report, waited, files, copies: await findQuotingEntries(projectDir, id, options.env, report.copies) };
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    // The hub never had it.
    if (error.code === 'invalid' && (waited || (await outbox.rejected()).some(({ entry }) => entry.id === id))) {
      await outbox.forget([id]);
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
    // The title of an entry that was never shared can still be in one that was.
    const copies = error.code === 'invalid' ? await findQuotingEntries(projectDir, id, options.env) : [];
    if (copies.length > 0)
      throw new HubError(error.code, `${error.message}\n${describeQuotingEntries(copies).trimEnd()}`, { cause: error });
    if (!waited) throw error;
    const done = 'The version that waited here will not be sent. Older ones may be on the hub';
    const why = error.codeInfo.retry ? `${error.fact} Run this again when it answers.` : error.message;
    throw new HubError(error.code, `${done}: ${why}`, { cause: error });
  }
}

/** Erases the retracted versions from this machine. @returns the paths that may still hold their text */
async function eraseLocally(folder: HubFolder, env: MarkOptions['env'], ids: readonly string[]): Promise<string[]> {
  const connection = await requireConnection(folder.project, env);
  const retraction = { origin: connection.project, ids, at: new Date().toISOString() };
  const failures = await eraseRetracted(env, connection, [retraction]);
  return [...new Set([...failures.map(({ path }) => path), ...(await findRemainingCopies(folder, env, retraction))])];
}

/** The copies that remain after a text was taken back. Every command that takes back a text prints this. */
export const REMAINING_COPIES_NOTICE = `Change the secret first, if it was one: somebody may have read it.
Not reached:
  .context files and their git history, journals, notes of AI agents, readers that never connect again
  backups of the hub: ctx hub redact PROJECT/ID --in DIR
  folders "before-…" in a hub's data directory, which a restore or recovery left: delete them
  PostgreSQL: old versions of rows until "vacuum full", its write-ahead log and backups, files from before "ctx hub move"
More: docs/secret-shared.md
`;
