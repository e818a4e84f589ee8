/**
 * The entry point for the index worker thread. This file is bundled separately as `page-index.js`, without the rest of
 * the hub, to keep the thread's memory use low.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { HubError } from '../../core/base/errors';
import { EntryIndex } from './entry-index';
import type { WorkerResponse, WorkerRequest } from './worker-client';

const index = new EntryIndex(workerData as string) as unknown as Readonly<
  Record<WorkerRequest['kind'], (...args: readonly unknown[]) => Promise<unknown>>
>;

async function answerTo({ kind, given }: WorkerRequest): Promise<Omit<WorkerResponse, 'number'>> {
  try {
    return { answer: await index[kind](...given) };
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    return { refusal: { code: error.code, message: error.message } };
  }
}

parentPort?.on('message', (message: WorkerRequest) => {
  void answerTo(message).then((answer) => {
    parentPort?.postMessage({ number: message.number, ...answer } satisfies WorkerResponse);
  });
});
