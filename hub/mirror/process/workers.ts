/** Runs calls in worker threads. A worker waits briefly for another call, because loading the parsers is slow. */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { getErrorMessage, HubError } from '../../../core/base/errors';
import { getErrno } from '../../../core/machine/files/file-errors';
import { MAX_HEAP_MIB } from '../limits';
import type { Call, CallOutcome } from '../messages';

const IDLE_MS = 3_000;

const idleWorkers = new Map<Worker, NodeJS.Timeout>();

export const toFailure = (error: unknown): CallOutcome => ({
  failure:
    error instanceof HubError
      ? { code: error.code, problem: error.problem, advice: error.advice }
      : { code: 'io_failed', problem: `The pass failed: ${getErrorMessage(error)}.` },
});

function endIdleTime(worker: Worker): void {
  clearTimeout(idleWorkers.get(worker));
  idleWorkers.delete(worker);
}

async function stopWorker(worker: Worker): Promise<void> {
  endIdleTime(worker);
  await worker.terminate();
}

function takeWorker(): Worker {
  const [idleWorker] = idleWorkers.keys();
  if (idleWorker !== undefined) {
    endIdleTime(idleWorker);
    return idleWorker;
  }
  const worker = new Worker(__filename, { resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MIB } });
  return worker.on('error', () => endIdleTime(worker));
}

export async function runInWorker(call: Call, signal: AbortSignal): Promise<CallOutcome> {
  const worker = takeWorker();
  try {
    worker.postMessage(call);
    const [outcome] = (await once(worker, 'message', { signal })) as [CallOutcome];
    idleWorkers.set(
      worker,
      setTimeout(() => void stopWorker(worker), IDLE_MS),
    );
    return outcome;
  } catch (error) {
    await stopWorker(worker);
    return getErrno(error) === 'ERR_WORKER_OUT_OF_MEMORY'
      ? { failure: { code: 'too_large', problem: `Reading the repository takes more than ${MAX_HEAP_MIB} MiB.` } }
      : toFailure(error);
  }
}
