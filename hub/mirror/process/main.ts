/**
 * The entry point of the mirror process, which is bundled as `mirror.js`. Its main thread only waits for Git. A
 * repository's files are parsed in a worker thread, which has a memory limit and can be stopped alone.
 */
import { once } from 'node:events';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { getErrorMessage, HubError } from '../../../core/base/errors';
import { getErrno } from '../../../core/machine/files/file-errors';
import { MAX_HEAP_MIB } from '../limits';
import type { Call, CallOutcome, HubMessage, ProcessMessage } from '../messages';
import { checkBranch, fetchBranch } from './clone';

const toFailure = (error: unknown): CallOutcome => ({
  failure:
    error instanceof HubError
      ? { code: error.code, problem: error.problem, advice: error.advice }
      : { code: 'io_failed', problem: `The pass failed: ${getErrorMessage(error)}.` },
});

const toOutcome = (work: Promise<unknown>): Promise<CallOutcome> => work.then((result) => ({ result }), toFailure);

async function runInWorker(call: Call, signal: AbortSignal): Promise<CallOutcome> {
  const worker = new Worker(__filename, { workerData: call, resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MIB } });
  try {
    const [outcome] = (await once(worker, 'message', { signal })) as [CallOutcome];
    return outcome;
  } catch (error) {
    return getErrno(error) === 'ERR_WORKER_OUT_OF_MEMORY'
      ? { failure: { code: 'too_large', problem: `Reading the repository takes more than ${MAX_HEAP_MIB} MiB.` } }
      : toFailure(error);
  } finally {
    await worker.terminate();
  }
}

function runCall(call: Call, signal: AbortSignal): Promise<CallOutcome> {
  if (call.name === 'check') return toOutcome(checkBranch(call.request, signal));
  return call.name === 'fetch' ? toOutcome(fetchBranch(call.request, signal)) : runInWorker(call, signal);
}

function serveHub(): void {
  const runningCalls = new Map<number, AbortController>();
  process.on('message', ({ callId, call }: HubMessage) => {
    if (call === undefined) return runningCalls.get(callId)?.abort();
    const controller = new AbortController();
    runningCalls.set(callId, controller);
    return void runCall(call, controller.signal).then((outcome) => {
      runningCalls.delete(callId);
      // Sending fails only if the hub is gone.
      process.send?.({ ...outcome, callId } satisfies ProcessMessage, () => undefined);
    });
  });
  // Git runs in its own session, so nothing else would stop it, even if the hub was killed.
  const stop = (): void => {
    for (const controller of runningCalls.values()) controller.abort();
    process.exit();
  };
  for (const event of ['disconnect', 'SIGINT', 'SIGTERM', 'SIGHUP']) process.on(event, stop);
}

async function readClone(call: Call): Promise<unknown> {
  // The main thread stays small without the parsers.
  const { inspectProject, planFromClone } = await import('./read-clone');
  if (call.name === 'inspect') return inspectProject(call.request);
  return call.name === 'plan' ? planFromClone(call.request) : undefined;
}

if (isMainThread) serveHub();
else void toOutcome(readClone(workerData as Call)).then((outcome) => parentPort?.postMessage(outcome));
