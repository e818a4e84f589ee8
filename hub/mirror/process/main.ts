/**
 * The entry point of the mirror process, which is bundled as `mirror.js`. Its main thread only waits for Git. A
 * repository's files are parsed in a worker thread, which has a memory limit and can be stopped alone.
 *
 * A "pass" is one round of mirroring: it compares the tip (the newest commit of the mirrored branch) with what the hub
 * has, and works out what to publish and what to retire. To follow one, start at `planFromClone` in `read-clone.ts`.
 * Every file here keeps these invariants:
 *
 * 1. A pass only plans. It reads the clone and a copy of the project's log, and the hub stores what it returns.
 *    It writes only a disposable cache, `ctx-origins.json`, into the clone (`origins.ts`).
 * 2. The tip's text replaces the hub's, even if the hub's is newer. The exception is a record that the hub has
 *    as fields: readers keep it until its file changes, or an operator asks for a reread (`legacy-entries.ts`).
 * 3. Git still has what the hub has retracted, redacted or hidden, so a pass would publish it again unless it is held
 *    back. The gate (`hub/withholding/gate.ts`) decides that. `find-hold.ts` asks it about entries, records and rules,
 *    `hold-guide.ts` about guides, and `plan-images.ts` about images.
 * 4. Withheld text can't return by another route, because the gate is told of former names (`find-hold.ts`), of a
 *    guide's source (`guide-sources.ts`), and of a record's chapters (`record-guard.ts`, `deleted-records.ts`).
 * 5. Whatever is held back has a key, which is a fingerprint. `ctx hub mirror --allow <id>` releases only what has that
 *    key. For an entry, a record or a rule, the key covers the whole text, so any edit needs a new release. For a guide
 *    or an image, it covers only what was found, such as a suspected secret.
 * 6. The hub has only hashes of erased text, and a hash matches only if the text is laid out as it was then. So the
 *    output of the readers in `hub/stored-forms` and `core/stored-forms` must never change.
 * 7. An entry is retired only if it was really deleted. If the pass may just have failed to find or read its file, the
 *    entry stays (`doubts.ts`).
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
    // A message without a call cancels the running call with that ID.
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
