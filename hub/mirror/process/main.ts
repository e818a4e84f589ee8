/**
 * The entry point of the mirror process, which is bundled as `mirror.js`. Its main thread only waits for Git. A
 * repository's files are parsed in a worker thread, which has a memory limit and can be stopped alone.
 */

import { isMainThread, parentPort } from 'node:worker_threads';
import { readBlob } from '../../../core/git/committed-tree';
import { MAX_IMAGE_BYTES } from '../../../core/protocol/images';
import type { Call, CallOutcome, HubMessage, ProcessMessage } from '../messages';
import { checkBranch, fetchBranch, peekAtBranch, pruneClone } from './clone';
import { gitProcesses } from './git';
import { runInWorker, toFailure } from './workers';

const toOutcome = (work: Promise<unknown>): Promise<CallOutcome> => work.then((result) => ({ result }), toFailure);

function runCall(call: Call, signal: AbortSignal): Promise<CallOutcome> {
  if (call.name === 'check') return toOutcome(checkBranch(call.request, signal));
  if (call.name === 'peek') return toOutcome(peekAtBranch(call.request, signal));
  if (call.name === 'blob') return toOutcome(readBlob(call.request.clone, call.request.blob, MAX_IMAGE_BYTES));
  if (call.name === 'prune') return toOutcome(pruneClone(call.request, signal));
  return call.name === 'fetch' ? toOutcome(fetchBranch(call.request, signal)) : runInWorker(call, signal);
}

/** Sending fails only if the hub is gone. */
const send = (message: ProcessMessage): void => void process.send?.(message, () => undefined);

function serveHub(): void {
  const runningCalls = new Map<number, AbortController>();
  gitProcesses.on('change', (gitPids) => send({ gitPids }));
  process.on('message', ({ callId, call }: HubMessage) => {
    if (call === undefined) return runningCalls.get(callId)?.abort();
    const controller = new AbortController();
    runningCalls.set(callId, controller);
    return void runCall(call, controller.signal).then((outcome) => {
      runningCalls.delete(callId);
      send({ ...outcome, callId });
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
  if (call.name === 'survey') return (await import('./survey')).surveyTip(call.request);
  const { inspectProject, planFromClone } = await import('./read-clone');
  if (call.name === 'inspect') return inspectProject(call.request);
  return call.name === 'plan' ? planFromClone(call.request) : undefined;
}

if (isMainThread) serveHub();
else
  parentPort?.on(
    'message',
    (call: Call) => void toOutcome(readClone(call)).then((outcome) => parentPort?.postMessage(outcome)),
  );
