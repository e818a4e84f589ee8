/**
 * Helpers that fill a hub's data files through a real hub, read or corrupt those files, and run offline commands on
 * them.
 */

import fs from 'node:fs';
import path from 'node:path';
import { openSession, type HubSession } from '../../core/client/transport/hub-session';
import type { PublishedEntry, StoredEntry } from '../../core/model/entry/entry';
import { nodeDisk } from '../../hub/data-dir/disk';
import { openFileEngine } from '../../hub/engine/file-engine';
import { faultyDisk } from '../integration/conformance/engine/faulty-disk';
import { entry, publish } from './entries';
import { registerClient, startHub, type HubProcess, type HubProcessOptions } from './hub-process';
import { start, tempDir, userEnv, type Finished } from './processes';
import { runCommand } from './run-command';

export const published = (id: string, content = `Title of ${id}`): PublishedEntry => ({
  id,
  type: 'decision',
  content,
  timestamp: '2026-01-31T09:30:00Z',
});

export const logFile = (dataDir: string): string => path.join(dataDir, 'entries.jsonl');

export function logText(dataDir: string): string[] {
  return fs.readFileSync(logFile(dataDir), 'utf8').split('\n').slice(0, -1);
}

export function logEntries(dataDir: string): StoredEntry[] {
  return logText(dataDir).map((line) => JSON.parse(line) as StoredEntry);
}

/** Overwrites the log with the given lines. */
export function saveLog(dataDir: string, lines: readonly string[]): void {
  fs.writeFileSync(logFile(dataDir), lines.map((line) => `${line}\n`).join(''));
}

/** Returns an unused backup path inside an existing folder. */
export const backupTarget = (): string => path.join(tempDir('ctx-backup'), 'copy');

export interface OpenHub {
  readonly hub: HubProcess;
  readonly token: string;
  readonly session: HubSession;
}

/** Starts a hub on the data directory and opens a session for a registered client. */
export async function openHub(project: string, dataDir?: string): Promise<OpenHub> {
  const hub = await startHub(dataDir === undefined ? {} : { dataDir });
  const { token } = await registerClient(hub, project);
  return { hub, token, session: await openSession({ address: hub.address, token }) };
}

export function readJson(file: string): Record<string, unknown> {
  return JSON.parse(fs.readFileSync(file, 'utf8')) as Record<string, unknown>;
}

/** Runs `ctx hub …` on the data directory and waits for it to exit. */
export function hubCommand(dataDir: string, ...args: readonly string[]): Promise<Finished> {
  const home = path.dirname(dataDir);
  return runCommand(['hub', ...args, '--data-dir', dataDir], { cwd: home, env: userEnv(home) });
}

/** Starts a hub in a backup or another copy of a data directory, and lets its users in. */
export async function startInCopy(options: HubProcessOptions & { readonly dataDir: string }): Promise<HubProcess> {
  const { code, stderr } = await hubCommand(options.dataDir, 'confirm-access');
  if (code !== 0) throw new Error(stderr);
  return startHub(options);
}

/** Runs a hub that is expected to refuse to start. */
export function refusedStart(dataDir: string): Promise<Finished> {
  return endedStart(dataDir, ['--port', '0']);
}

/**
 * Runs a hub that is expected to fail during startup. If the hub starts anyway, it is stopped once its output matches
 * `done`.
 */
export async function endedStart(
  dataDir: string,
  args: readonly string[],
  done = /^ctx hub listening on|Waiting for/m,
  wrap: readonly string[] = [],
): Promise<Finished> {
  const home = path.dirname(dataDir);
  const running = start(['hub', 'start', '--data-dir', dataDir, ...args], { cwd: home, env: userEnv(home), wrap });
  const isOver = await Promise.race([
    running.finished.then(() => true),
    running.says(done, 30_000).then(
      () => false,
      () => false,
    ),
  ]);
  if (!isOver) running.process.kill('SIGKILL');
  return running.finished;
}

/** Publishes entries one at a time, waiting for each acknowledgment. */
export async function publishEach(hub: HubProcess, token: string, entries: readonly PublishedEntry[]): Promise<void> {
  const session = await openSession({ address: hub.address, token });
  try {
    for (const entry of entries) {
      const [result] = await session.publish([entry]);
      if (result === undefined || 'error' in result)
        throw new Error(`${entry.id} was refused: ${JSON.stringify(result)}`);
    }
  } finally {
    await session.close();
  }
}

/** Creates a data directory by storing entries `e-1` … `e-<count>` and then stopping or killing the storage engine. */
export async function filledData(count: number, end: 'stop' | 'kill9' = 'stop'): Promise<string> {
  const folder = path.join(tempDir('ctx-data'), 'data');
  const { disk, closeFiles } = faultyDisk(nodeDisk);
  const engine = await openFileEngine({ folder, disk, warn: () => undefined, scheduler: () => () => undefined });
  for (let i = 1; i <= count; i++) await engine.propose(publish(entry(`e-${i}`)));
  await (end === 'stop' ? engine.close() : closeFiles());
  return folder;
}

/** Returns the content of every file in a folder, so that a test can check that nothing changed. */
export function snapshot(folder: string): Record<string, string> {
  const names = fs.readdirSync(folder).filter((name) => fs.statSync(path.join(folder, name)).isFile());
  return Object.fromEntries(names.sort().map((name) => [name, fs.readFileSync(path.join(folder, name), 'base64')]));
}
