/**
 * The entry point for the index worker threads. This file is bundled separately as `page-index.js`, without the rest of
 * the hub, to keep the thread's memory use low.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { HubError } from '../../core/base/errors';
import { GuideIndex } from '../guides/guide-index';
import type { WorkerResponse, WorkerRequest, WorkerTarget } from '../worker/worker-client';
import { EntryIndex } from './entry-index';

const target = workerData as WorkerTarget;
const index = (target.kind === 'guides'
  ? new GuideIndex(target.path)
  : new EntryIndex(target.path)) as unknown as Readonly<
  Record<WorkerRequest['kind'], (...args: readonly unknown[]) => Promise<unknown>>
>;

async function handleRequest({ kind, args }: WorkerRequest): Promise<Omit<WorkerResponse, 'callId'>> {
  try {
    return { result: await index[kind]?.(...args) };
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    return { error: { code: error.code, message: error.message } };
  }
}

parentPort?.on('message', (message: WorkerRequest) => {
  void handleRequest(message).then((response) => {
    parentPort?.postMessage({ callId: message.callId, ...response } satisfies WorkerResponse);
  });
});
