/** What commands and agents do with the hub. This code is loaded only for projects that are connected. */
import { EventEmitter, once } from 'node:events';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import { flagEntry } from '../../core/client/retract/flag-and-retract';
import { projectPaths } from '../../core/client/project/project-directory';
import { shareEntry } from '../../core/client/publish/share';
import { SyncClient } from '../../core/client/cache/sync-client';
import { resolveCurrentVersion } from '../../core/client/changes/version-base';
import type { EntryName, FlagChange, PublishedEntry } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { asHubError } from '../../core/machine/files/file-errors';
import { showProgress } from '../../core/machine/terminal/process-io';
import { type ProgramIo, formatSeconds } from '../../core/base/program-io';
import type { SyncSnapshot } from '../../core/sync/sync-state';
import { createNoticePrinter } from './output';

/**
 * Shares an entry that is already written to the local file. Prints nothing; see `reportShares`.
 * @param before its text before the edit that is being shared
 */
export async function shareAddedEntry(projectDir: string, entry: PublishedEntry, io: ProgramIo, before?: string) {
  // The entry may already be in the file, and may have changed since it was shared.
  const version = await resolveCurrentVersion(ensureHubFolder(projectPaths(projectDir), io.env), entry, { before });
  return shareEntry(projectDir, version, { env: io.env, signal: io.signal, onNotice: createNoticePrinter(io) });
}

/** Flags an entry. The project receives the flag, so that its lists show it at once. @throws HubError see `flagEntry` */
export async function flagSharedEntry(
  projectDir: string,
  entry: EntryName,
  flag: FlagChange,
  reason: string,
  io: ProgramIo,
): Promise<void> {
  await flagEntry(projectDir, entry, flag, reason, io);
  await trySync(projectDir, io);
}

/** The longest pause that a command accepts when the hub asks it to slow down. Nobody waits at a terminal for hours. */
const MAX_PAUSE_MS = 60_000;

export const isShortPause = ({ code, retryAfterMs = 0 }: HubError): boolean =>
  code === 'rate_limited' && retryAfterMs <= MAX_PAUSE_MS;

/** Whether everything was sent that can be sent now. A hub that refuses writes may do so for a long time. */
const isSent = ({ outbox, outboxError }: SyncSnapshot): boolean =>
  outbox === 0 || (outboxError !== undefined && !isShortPause(outboxError));

type Quiet = Pick<ProgramIo, 'env' | 'stderr'>;

/**
 * Runs a client until it is up to date.
 * @param onProgress given by a command that only wants to answer: it leaves a hub that does not say goodbye
 * @param isReader whether to leave the outbox alone
 */
export async function syncOnce(
  projectDir: string,
  io: Quiet & Pick<ProgramIo, 'stderrIsTty'>,
  signal: AbortSignal,
  onProgress?: (now: SyncSnapshot) => void,
  isReader = false,
) {
  const isBrief = onProgress !== undefined;
  let received = 0;
  let shared = 0;
  let client: SyncClient | undefined;
  const progress = showProgress(io, 'Receiving');
  const log = (message: string): void => {
    progress.end();
    io.stderr(`${message}\n`);
  };
  try {
    const snapshot = await new Promise<SyncSnapshot>((resolve, reject) => {
      client = new SyncClient({
        projectDir,
        env: io.env,
        isBrief,
        isReader,
        log,
        onEntries: (entries) => (received += entries.length),
        onShared: (outcome) => (shared += outcome.shared.length),
        onChange: (now) => {
          onProgress?.(now);
          progress.update(now.cursor?.sequence ?? 0, now.head?.sequence ?? 0);
          if (now.phase === 'live' && (isReader || isSent(now))) resolve(now);
          if (now.phase === 'waiting' || now.phase === 'stopped')
            reject(now.lastError ?? new HubError('unreachable', 'The hub cannot be reached.'));
        },
      });
      const interrupted = new HubError('going_away', 'Interrupted.');
      const stop = (): void => reject(signal.reason instanceof HubError ? signal.reason : interrupted);
      signal.addEventListener('abort', stop, { once: true });
      client.start();
    });
    return { received, shared, snapshot };
  } finally {
    progress.end();
    await client?.close(isBrief ? 0 : undefined);
  }
}

/** A hub that answers may have much to send. */
const REPLAY_MS = 60_000;
const BUSY = 4;

/**
 * For a command that also works with what is known here.
 * @param patienceMs how long the hub may be silent. A busy one gets a few times as long for everything.
 * @param isReader whether to leave the outbox alone
 * @returns how the session ended, or what went wrong
 */
export async function trySync(
  projectDir: string,
  { env, stderr }: Quiet,
  timeoutMs = REPLAY_MS,
  isReader = false,
): Promise<{ readonly snapshot?: SyncSnapshot; readonly why?: string }> {
  const late = new AbortController();
  let why = `The hub did not answer within ${formatSeconds(timeoutMs)}.`;
  const stop = (): void => late.abort(new HubError('timeout', why));
  const all = setTimeout(stop, BUSY * timeoutMs);
  const silence = setTimeout(stop, timeoutMs);
  const onProgress = ({ cursor, head }: SyncSnapshot): void => {
    silence.refresh();
    if (cursor !== undefined && head !== undefined && cursor.sequence < head.sequence)
      why = `Only the oldest were read so far: #${cursor.sequence} of #${head.sequence}. To read all: ctx sync.`;
  };
  try {
    return await syncOnce(projectDir, { env, stderr, stderrIsTty: false }, late.signal, onProgress, isReader);
  } catch (reason) {
    return { why: asHubError(reason).message };
  } finally {
    clearTimeout(all);
    clearTimeout(silence);
  }
}

/** A session that nobody needs would count against the hub's limit. */
const IDLE_MS = 60_000;

/** For a process that answers many questions. @returns waits until everything is here, and tells whether it is */
export function followHub(projectDir: string, { env, stderr }: Quiet): (deadlineMs: number) => Promise<boolean> {
  let client: SyncClient | undefined;
  let idle: NodeJS.Timeout | undefined;
  const hub = new EventEmitter().setMaxListeners(0);
  // After a hub has kept somebody waiting, nobody waits for it again until it has answered.
  let isAway = false;
  const isLive = (): boolean => client?.snapshot().phase === 'live';
  const begin = (): SyncClient => {
    const log = (message: string): void => stderr(`${message}\n`);
    const onChange = ({ phase }: SyncSnapshot): void => {
      if (phase === 'live') isAway = false;
      if (phase === 'live' || phase === 'waiting' || phase === 'stopped') hub.emit('settled');
    };
    const begun = new SyncClient({ projectDir, env, log, onChange, onEntries: () => undefined });
    begun.start();
    return begun;
  };
  return async (deadlineMs) => {
    clearTimeout(idle);
    client ??= begin();
    idle = setTimeout(() => {
      void client?.close();
      client = undefined;
    }, IDLE_MS).unref();
    if (!isLive() && !isAway) {
      await once(hub, 'settled', { signal: AbortSignal.timeout(deadlineMs) }).catch(() => undefined);
    }
    isAway = !isLive();
    return !isAway;
  };
}
