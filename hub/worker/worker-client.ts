/** Runs an index in a worker thread, so that searches don't block the hub. */

import fs from 'node:fs';
import path from 'node:path';
import { Worker } from 'node:worker_threads';
import { HubError } from '../../core/base/errors';
import { toRestartError } from '../../core/machine/files/installed-files';

/** Which index a thread runs, and its file or folder. */
export interface WorkerTarget {
  readonly kind: 'entries' | 'guides';
  readonly path: string;
}

type Methods<Index> = Record<keyof Index, (...args: never[]) => unknown>;

export interface WorkerRequest {
  readonly callId: number;
  readonly kind: string;
  readonly args: readonly unknown[];
}

export interface WorkerResponse {
  readonly callId: number;
  readonly result?: unknown;
  readonly error?: Pick<HubError, 'code' | 'message'>;
}

interface PendingCall {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: HubError) => void;
}

const STOPPING_ERROR = new HubError('going_away', 'The hub is stopping. Try again in a moment.');

export class IndexWorker<Index extends Methods<Index>> {
  private worker: Worker | undefined;
  private isClosed = false;
  private callCount = 0;
  private readonly pendingCalls = new Map<number, PendingCall>();

  /** @param onCrash called when the worker dies. The next call starts a new worker. */
  constructor(
    private readonly target: WorkerTarget,
    private readonly onCrash: (error: unknown) => void,
  ) {}

  get isRunning(): boolean {
    return this.worker !== undefined;
  }

  /**
   * Calls an index method in the worker. Buffers are transferred, not copied.
   * @throws HubError
   */
  call<K extends keyof Index & string>(kind: K, ...args: Parameters<Index[K]>): Promise<Awaited<ReturnType<Index[K]>>> {
    // A worker started during shutdown would keep the process alive.
    if (this.isClosed) return Promise.reject(STOPPING_ERROR);

    this.worker ??= this.start();
    const { worker } = this;
    const callId = ++this.callCount;
    const buffers = (args as readonly unknown[])
      .filter((arg) => arg instanceof Uint8Array)
      .map(({ buffer }) => buffer as ArrayBuffer);

    return new Promise<unknown>((resolve, reject) => {
      this.pendingCalls.set(callId, { resolve, reject });
      worker.postMessage({ callId, kind, args } satisfies WorkerRequest, buffers);
    }) as Promise<Awaited<ReturnType<Index[K]>>>;
  }

  /** Stops the worker. The next call restarts it. */
  async stop(): Promise<void> {
    const { worker } = this;
    this.worker = undefined;
    this.rejectPendingCalls(STOPPING_ERROR);
    await worker?.terminate();
  }

  close(): Promise<void> {
    this.isClosed = true;
    return this.stop();
  }

  private rejectPendingCalls(error: HubError): void {
    for (const { reject } of this.pendingCalls.values()) reject(error);
    this.pendingCalls.clear();
  }

  private start(): Worker {
    // Remove any stale lock. Only this worker uses the file, and a crashed worker may have left a lock that contains
    // this process's ID.
    fs.rmSync(`${this.target.path}-lock`, { force: true });
    const worker = new Worker(path.join(__dirname, 'page-index.js'), {
      workerData: this.target,
      resourceLimits: { maxYoungGenerationSizeMb: 2 },
    });

    worker.on('message', ({ callId, result, error }: WorkerResponse) => {
      const pendingCall = this.pendingCalls.get(callId);
      this.pendingCalls.delete(callId);
      if (error === undefined) pendingCall?.resolve(result);
      else pendingCall?.reject(new HubError(error.code, error.message));
    });
    worker.on('error', (error) => {
      this.worker = undefined;
      this.onCrash(error);
      const restartError = toRestartError(error);
      const detail = restartError === undefined ? '' : ` The hub reports: ${restartError.message}`;
      this.rejectPendingCalls(new HubError('internal', `The search failed.${detail}`));
    });
    return worker;
  }
}
