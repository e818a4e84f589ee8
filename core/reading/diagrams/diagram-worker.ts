/** Sends diagrams to the worker one at a time, and stops the worker if one takes too long. */

import type { DiagramRequest, DiagramResult, WorkerMessage } from './diagram-messages';
import { DIAGRAM_TIMEOUT_MS } from './limits';

const NOT_LOADED = 'The diagram renderer didn’t load. Reload the page to try again.';

export class DiagramWorker {
  private worker: Worker | undefined;
  private queue: Promise<unknown> = Promise.resolve();

  constructor(private readonly startWorker: () => Worker) {}

  /** @returns undefined if the request was aborted before its turn */
  render(request: DiagramRequest, signal: AbortSignal): Promise<DiagramResult | undefined> {
    const result = this.queue.then(() =>
      signal.aborted ? undefined : this.send(request).catch(() => ({ reason: NOT_LOADED })),
    );
    this.queue = result;
    return result;
  }

  private send(request: DiagramRequest): Promise<DiagramResult> {
    return new Promise((resolve) => {
      const isReady = this.worker !== undefined;
      this.worker ??= this.startWorker();
      const { worker } = this;
      let timer: ReturnType<typeof setTimeout> | undefined;
      const finish = (result: DiagramResult): void => {
        clearTimeout(timer);
        resolve(result);
      };
      const stop = (reason: string): void => {
        worker.terminate();
        this.worker = undefined;
        finish({ reason });
      };
      const post = (): void => {
        timer = setTimeout(stop, DIAGRAM_TIMEOUT_MS, `It took more than ${DIAGRAM_TIMEOUT_MS / 1000} seconds.`);
        worker.postMessage(request);
      };
      worker.onerror = () => stop(NOT_LOADED);
      worker.onmessage = ({ data }: MessageEvent<WorkerMessage>) => (data === 'ready' ? post() : finish(data));
      if (isReady) post();
    });
  }
}
