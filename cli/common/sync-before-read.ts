/** Before an answer, reads what is new from the hub and sends what waits. A silent hub delays nobody for a while. */
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import { resolveReaderProject } from '../../core/client/query/reader-project';
import { type Connection, readConnection } from '../../core/client/state/connection-file';
import { findHubFolder, ensureHubFolder } from '../../core/client/state/hub-folder';
import { loadLastSync } from '../../core/client/cache/not-modified-check';
import { Outbox } from '../../core/client/publish/outbox';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import {
  LIVE_MARKER_INTERVAL_MS,
  liveMarkerPath,
  readSyncProgress,
  cacheFilePath,
} from '../../core/client/cache/project-cache';
import { onHubError } from '../../core/base/errors';
import { escapeLine } from '../../core/entry/untrusted-text';
import { type Env, PRIVATE_FILE_MODE } from '../../core/machine/files/platform';
import type { ProgramIo } from '../../core/base/program-io';
import { createNoticePrinter } from './output';

/** For a person, or an agent that has asked. */
const TIMEOUT_MS = 1_000;
/** After a hub has kept somebody waiting. */
const AWAY_MS = 30_000;

type Io = Pick<ProgramIo, 'env' | 'stderr'>;

/** Says how old the received entries are. */
export function describeCacheAge(receivedAt: string | undefined): string {
  return receivedAt === undefined
    ? 'No entries of other projects were received yet: these are only those of this project.'
    : `Other projects' entries are those received by ${receivedAt.slice(0, 16).replace('T', ' ')} UTC.`;
}

function isRecent(file: string, withinMs: number): boolean {
  const { mtimeMs = 0 } = fs.statSync(file, { throwIfNoEntry: false }) ?? {};
  return Date.now() - mtimeMs < withinMs;
}

/** Whether another process, such as an editor, has received everything, and nothing waits to be sent. */
async function isLive(paths: ProjectPaths, env: Env, connection: Connection): Promise<boolean> {
  const isHeard = isRecent(liveMarkerPath(env, connection), 2 * LIVE_MARKER_INTERVAL_MS);
  if (!isHeard || !fs.existsSync(cacheFilePath(env, connection))) return false;
  return (await new Outbox(ensureHubFolder(paths, env)).count().catch(() => 1)) === 0;
}

/** If the hub cannot be reached, a warning says how old the entries are. @returns the project whose entries to read */
export async function syncBeforeRead(project: ProjectPaths, io: Io, deadlineMs = TIMEOUT_MS): Promise<ProjectPaths> {
  const paths = await resolveReaderProject(project, io.env);
  // Reading the entries reports what is wrong with the connection.
  const connection = await readConnection(paths, io.env).catch(() => undefined);
  if (connection === undefined || (await isLive(paths, io.env, connection))) return paths;
  const file = `${cacheFilePath(io.env, connection)}-away`;
  let why = isRecent(file, AWAY_MS) ? fs.readFileSync(file, 'utf8') : undefined;
  if (why === undefined) {
    // Its errors are ignored, because the session reports them.
    const last = await loadLastSync(ensureHubFolder(paths, io.env), io.env, connection, createNoticePrinter(io)).catch(
      () => undefined,
    );
    if (await last?.isEnough(deadlineMs / 4).catch(() => false)) return paths;
    const began = performance.now();
    const end = await (await import('./hub-operations')).trySync(paths.root, io, deadlineMs);
    const tookMs = performance.now() - began;
    await last?.keep(end.snapshot, tookMs).catch(() => undefined);
    ({ why } = end);
    if (why === undefined) return paths;
    // A refusal that comes at once delays nobody.
    if (tookMs >= deadlineMs) await fsp.writeFile(file, why, { mode: PRIVATE_FILE_MODE }).catch(() => undefined);
  }
  const reading = await readSyncProgress(paths, io.env).catch(onHubError(() => undefined));
  io.stderr(`ctx: warning: ${escapeLine(`${describeCacheAge(reading?.at)} ${why}`)}\n`);
  return paths;
}

/** For a process that answers many questions. @returns whether everything that the hub has is here */
export function createBackgroundSync(io: Io): (paths: ProjectPaths) => Promise<boolean> {
  const followed = new Map<string, (deadlineMs: number) => Promise<boolean>>();
  return async (paths) => {
    const file = findHubFolder(paths, io.env)?.connection.file;
    if (file === undefined || !fs.existsSync(file)) return false;
    const { followHub } = await import('./hub-operations');
    const follow = followed.get(paths.root) ?? followHub(paths.root, io);
    followed.set(paths.root, follow);
    return follow(TIMEOUT_MS);
  };
}
