/**
 * Answers calls to the entry index. This is the entry point of the `page-index.js` bundle, which has nothing else of the
 * hub, so that the thread needs little memory.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { HubError } from '../../core/base/errors';
import { EntryIndex } from './entry-index';
import type { FromThread, ToThread } from './worker-client';

const index = new EntryIndex(workerData as string) as unknown as Readonly<
  Record<ToThread['kind'], (...given: readonly unknown[]) => Promise<unknown>>
>;

async function answerTo({ kind, given }: ToThread): Promise<Omit<FromThread, 'number'>> {
  try {
    return { answer: await index[kind](...given) };
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    return { refusal: { code: error.code, message: error.message } };
  }
}

parentPort?.on('message', (message: ToThread) => {
  void answerTo(message).then((answer) => {
    parentPort?.postMessage({ number: message.number, ...answer } satisfies FromThread);
  });
});
