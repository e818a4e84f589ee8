/**
 * The entry point of the model process, which is bundled as `model.js`. The process does one thing at a time: it
 * answers the hub's requests, and indexes entries and guides whenever there are none.
 */

import { EventEmitter, once } from 'node:events';
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { HubError } from '../../core/base/errors';
import type { StoredEntry } from '../../core/model/entry/entry';
import { createEmbedder, type Embed } from './embedder';
import { GuideVectors } from './guide-vectors';
import { loadModelFiles } from './model-files';
import type { ModelMessage, ModelOptions, ModelRequest, ModelResult, ModelState } from './model-messages';
import { TextVectors } from './text-vectors';
import { VectorFile } from './vector-file';
import { VectorIndex } from './vector-index';
import { quantize, type StoredVector } from './vectors';

const FIRST_RETRY_MS = 5_000;
const MAX_RETRY_MS = 30 * 60_000;
const VECTORS_PER_SAVE = 100;

const options = JSON.parse(process.argv[2] ?? '') as ModelOptions;
const events = new EventEmitter();
const requests: ModelRequest[] = [];
let embed: Embed | undefined;
let lastState = '';

const send = (message: ModelMessage): void => void process.send?.(message);

function report(state: ModelState): void {
  if (JSON.stringify(state) !== lastState) send({ kind: 'state', state });
  lastState = JSON.stringify(state);
}

/**
 * Loads the model, and retries until that works. Meanwhile, the process still erases the vectors of redacted entries.
 */
async function loadModel(): Promise<void> {
  for (let retryMs = FIRST_RETRY_MS; embed === undefined; retryMs = Math.min(2 * retryMs, MAX_RETRY_MS)) {
    try {
      const files = await loadModelFiles(options, (fraction) => {
        // A retry that gets nowhere must not clear the alert.
        if (fraction > 0 || lastState === '') report({ state: 'downloading', percent: Math.floor(100 * fraction) });
      });
      report({ state: 'loading' });
      embed = await createEmbedder(files);
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      report({ state: 'failed', problem: error.problem, advice: error.advice });
      await delay(retryMs);
    }
  }
  events.emit('work');
}

const parseLines = (lines: Uint8Array): readonly StoredEntry[] =>
  Buffer.from(lines)
    .toString('utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as StoredEntry);

async function serve(): Promise<never> {
  const file = new VectorFile(options.vectorFile, (text) => send({ kind: 'warning', text }));
  const vectors = new TextVectors(await file.load());
  const entries = new VectorIndex(vectors);
  const guides = new GuideVectors(options.guideFolder, vectors);
  const unsaved = new Map<string, StoredVector>();
  let hasWholeLog = false;
  let hasPruned = false;
  /** Whether an entry was redacted, or a guide was changed or removed, since the last pruning. */
  let hasLostText = false;

  /**
   * Erases the vectors that nothing uses. That is needed after a text is lost, and once after startup, because an entry
   * or a guide may have been redacted while this process wasn't running.
   */
  const pruneIfNeeded = async (): Promise<void> => {
    const isFirstDue = !hasPruned && !guides.isWaiting;
    if (!isFirstDue && !hasLostText) return;
    hasPruned = true;
    hasLostText = false;
    const unusedHashes = vectors.keepOnly(new Set([...entries.listHashes(), ...guides.listHashes()]));
    for (const hash of unusedHashes) unsaved.delete(hash);
    await file.erase(unusedHashes);
  };

  const addLines = async (lines: Uint8Array, isLast: boolean): Promise<void> => {
    const hasRedaction = entries.addLines(parseLines(lines));
    if (hasRedaction && hasWholeLog) hasLostText = true;
    if (!isLast) return;
    await pruneIfNeeded();
    if (!hasWholeLog) void loadModel();
    hasWholeLog = true;
  };

  const handle = async (request: ModelRequest): Promise<ModelResult> => {
    switch (request.kind) {
      case 'query':
        return embed
          ? { entries: entries.findSimilar(await embed(request.text), request.reader, request.filters) }
          : {};
      case 'guide query':
        return embed ? { pages: guides.findSimilar(await embed(request.text), request.query) } : {};
      case 'guides':
        if (request.isRebuilding) guides.awaitUpdate(request.project);
        else if (guides.update(request.project)) hasLostText = true;
        return {};
      case 'lines':
        await addLines(request.lines, request.isLast);
        return {};
    }
  };

  /** Computes one vector, and returns whether more texts are waiting. */
  const indexNext = async (): Promise<boolean> => {
    if (embed === undefined) return false;
    const pending = vectors.takePending();
    if (pending !== undefined) {
      const vector = quantize(await embed(pending.text));
      vectors.set(pending.hash, vector);
      unsaved.set(pending.hash, vector);
    }
    if (unsaved.size >= VECTORS_PER_SAVE || vectors.pendingCount === 0) {
      await file.save(unsaved);
      unsaved.clear();
    }
    report({ state: 'ready', pending: vectors.pendingCount });
    return vectors.pendingCount > 0;
  };

  for (;;) {
    const request = requests.shift();
    const hadModel = embed !== undefined;
    if (request !== undefined) send({ kind: 'result', callId: request.callId, result: await handle(request) });
    else if (await indexNext()) await nextTurn();
    // Sleep, unless a request has arrived or the model has loaded in the meantime.
    else if (requests.length === 0 && hadModel === (embed !== undefined)) await once(events, 'work');
  }
}

process.on('message', (request: ModelRequest) => {
  requests.push(request);
  events.emit('work');
});
// The hub may have been killed.
process.on('disconnect', () => process.exit());
// Ctrl-C reaches the whole process group. The hub ends this process when it has stopped.
process.on('SIGINT', () => undefined);
void serve();
