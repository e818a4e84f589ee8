/** Shows how far a hub has come with the model for semantic search. */

import { setTimeout as delay } from 'node:timers/promises';
import type { ProgramIo } from '../../core/base/program-io';
import { findLocalHub, readLocalStatus } from '../../core/machine/local-hub/control-client';
import { showProgress } from '../../core/machine/terminal/process-io';
import type { SemanticStatus } from '../../core/model/protocol/responses';
import type { ModelSource } from '../semantic/model-files';

const POLL_MS = 200;

export function describeSemanticStatus({ state, percent = 0, pending = 0 }: SemanticStatus): string {
  if (state === 'downloading') return `semantic, downloading the model (${percent}%)`;
  if (state === 'loading') return 'semantic, loading the model';
  return state === 'indexing' ? `semantic, indexing (${pending} to go)` : `semantic, ${state}`;
}

/** Tells an operator who is about to publish guides that a model would find them better, unless the hub has one. */
export async function suggestSemanticSearch(dataDir: string, io: ProgramIo): Promise<void> {
  const hub = await findLocalHub(dataDir);
  if (hub.kind !== 'running' || (await readLocalStatus(hub.file)).semantic_search !== undefined) return;
  io.stderr('To find guides by meaning too, and not only by their words, start the hub with --semantic-search.\n');
}

/** @returns how the wait ended */
async function pollModel(
  dataDir: string,
  signal: AbortSignal,
  progress: ReturnType<typeof showProgress>,
): Promise<string> {
  while (!signal.aborted) {
    const hub = await findLocalHub(dataDir);
    if (hub.kind !== 'running') return 'warning: the hub has stopped responding.';
    const { semantic_search: status, troubles = [] } = await readLocalStatus(hub.file);
    if (status === undefined) return 'warning: the running hub has no semantic search. Stop it first: ctx hub stop';
    const { state, percent = 100, pending = 0 } = status;
    if (state === 'ready') return 'semantic search is ready.';
    if (state === 'indexing') return `semantic search is on, and is indexing in the background (${pending} to go).`;
    const alert = troubles.find(({ name }) => name === 'semantic_search');
    if (alert !== undefined) return `warning: ${alert.what} ${alert.next}`;
    if (state === 'downloading') progress.update(percent, 100);
    else progress.end();
    await delay(POLL_MS);
  }
  return 'the hub continues in the background. To see its progress: ctx hub status';
}

/** Waits until a background hub has loaded its model, or has failed to. The hub serves requests in the meantime. */
export async function waitForModel(dataDir: string, { canDownload }: ModelSource, io: ProgramIo): Promise<void> {
  const progress = showProgress(io, 'Downloading the model');
  const downloadNote = canDownload ? ' The first start downloads a model.' : '';
  io.stderr(`ctx: preparing semantic search.${downloadNote}\n`);
  const outcome = await pollModel(dataDir, io.signal, progress).finally(() => progress.end());
  io.stderr(`ctx: ${outcome}\n`);
}
