/**
 * The entry point of the mirror process, which is bundled as `mirror.js`. Its main thread only waits for Git. A
 * repository's files are parsed in a worker thread, which has a memory limit and can be stopped alone.
 *
 * To follow a pass, start at `planFromClone` in `read-clone.ts`. Every file here keeps these invariants:
 *
 * 1. A pass only plans. It reads the clone and a copy of the project's log, and the hub stores what it returns.
 *    It writes only a disposable cache, `ctx-origins.json`, into the clone (`origins.ts`).
 * 2. The tip wins over the hub's versions, whatever their times. Only an upgrade makes a text wait (`upgrade.ts`).
 * 3. Git still has what the hub has retracted, redacted or hidden, so a pass would publish it again unless it is held
 *    back. New text is checked for that, and for secrets: entries, records and rules in `find-hold.ts`, guides in
 *    `hold-guide.ts`, and images in `plan-images.ts`.
 * 4. Withheld text can't return by another route: under a new name (`find-hold.ts`), as a guide (`guide-sources.ts`,
 *    `record-guard.ts`), or as the chapter of a deleted record (`deleted-records.ts`).
 * 5. An operator releases a key, and nothing with another key. For an entry, a record or a rule, the key names the whole
 *    text, so any edit needs a new release. For a guide or an image, it names what was found.
 * 6. The hub has only hashes of erased text, and a hash matches only the layout that it was made from. So the
 *    `former-*.ts` files and `legacy-layout.ts` must keep giving the results of the released versions.
 * 7. Unreadable isn't deleted. If an entry may only be out of the pass's reach, it isn't retired (`doubts.ts`).
 * 8. A repository is untrusted. Nothing is checked out, no link is followed, and files have size limits (`clone.ts`,
 *    `tip-files.ts`).
 */

import { isMainThread, parentPort } from 'node:worker_threads';
import { readBlob } from '../../../core/machine/git/committed-tree';
import { MAX_IMAGE_BYTES } from '../../../core/model/protocol/images';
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
  if (call.name === 'fetch') return toOutcome(fetchBranch(call.request, signal));
  return runInWorker(call, signal);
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
