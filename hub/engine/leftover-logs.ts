/** Erases text in the files that a hub on PostgreSQL still has from its time as a single hub. */

import path from 'node:path';
import { getErrorMessage } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { nodeDisk } from '../data-dir/disk';
import { eraseInOldLogs, listErasedNames } from '../store/log-copies';
import { type LogLine, parseMark } from '../store/log-reader';
import type { LogEngine } from './log-engine';

type Warn = (message: string) => void;

async function eraseInFiles(dataDir: string, markLines: readonly LogLine[], warn: Warn): Promise<void> {
  const erased = listErasedNames(markLines.map(parseMark));
  if (erased.length === 0) return;
  const names = (await nodeDisk.list(dataDir)).filter((name) => name.startsWith('entries.jsonl'));
  const otherFiles = names.map((name) => path.join(dataDir, name));
  await eraseInOldLogs({ disk: nodeDisk, dataDir, otherFiles, warn }, erased);
}

/**
 * Applies every erasure so far, including those that other hubs made while this one was stopped, and then each new one.
 * @returns the engine, which now confirms a mark only once the files are clean
 */
export async function eraseInLeftoverLogs(engine: LogEngine, dataDir: string, warn: Warn): Promise<LogEngine> {
  const queue = new SerialQueue();
  const erase = (markLines: readonly LogLine[]): Promise<void> =>
    queue
      .run(() => eraseInFiles(dataDir, markLines, warn))
      .catch((error: unknown) =>
        warn(`An old log in ${dataDir} may still have erased text: ${getErrorMessage(error)}`),
      );

  engine.onCommit((lines) => {
    const markLines = lines.filter(({ type }) => type === 'mark');
    if (markLines.length > 0) void erase(markLines);
  });
  await erase(await engine.marks());

  const propose: LogEngine['propose'] = (command) => {
    if (command.kind !== 'mark') return engine.propose(command);
    return engine.propose(command).finally(() => queue.settled());
  };
  return { ...engine, propose };
}
