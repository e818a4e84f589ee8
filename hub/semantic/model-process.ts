/** One run of the model process. It works at a low priority, and neither its crash nor its backlog affects the hub. */

import { type ChildProcess, spawn } from 'node:child_process';
import os from 'node:os';
import path from 'node:path';
import { getErrorMessage, HubError } from '../../core/base/errors';
import { findNodeProgram } from '../worker/node-program';
import type { ModelCall, ModelMessage, ModelOptions, ModelRequest, ModelResult, ModelState } from './model-messages';

/** A process that takes this long to answer is hung. Loading the model takes seconds, or more on a busy machine. */
const HUNG_AFTER_MS = 5 * 60_000;
const MAX_ERROR_LENGTH = 2_000;

interface ModelListener {
  readonly onState: (state: ModelState) => void;
  readonly onWarning: (text: string) => void;
}

function spawnModel(options: ModelOptions): ChildProcess {
  const node = findNodeProgram();
  try {
    return spawn(node, [path.join(__dirname, 'model.js'), JSON.stringify(options)], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      serialization: 'advanced',
      windowsHide: true,
    });
  } catch (error) {
    // Node emits only some errors as events. It throws the others, such as a lack of memory.
    throw new HubError('io_failed', `The model process can't be started (${getErrorMessage(error)}).`);
  }
}

export class ModelProcess {
  private readonly child: ChildProcess;
  private readonly pendingCalls = new Map<number, (result: ModelResult | HubError) => void>();
  private callCount = 0;
  private hasExited = false;
  /** Resolves to how the process ended, and the end of its error output. */
  readonly exited: Promise<{ readonly reason: string; readonly output: string }>;

  /** @throws HubError if the process can't be started */
  constructor(options: ModelOptions, { onState, onWarning }: ModelListener) {
    const child = spawnModel(options);
    this.child = child;

    // Lower the priority only once the model has loaded. On a busy machine, loading would otherwise take minutes.
    const lowerPriorityWhenReady = (message: ModelMessage): void => {
      if (message.kind !== 'state' || message.state.state !== 'ready' || child.pid === undefined) return;
      child.off('message', lowerPriorityWhenReady);
      try {
        os.setPriority(child.pid, Math.max(os.getPriority(), os.constants.priority.PRIORITY_BELOW_NORMAL));
      } catch {
        onWarning("The model process's priority can't be lowered.");
      }
    };
    child.on('message', lowerPriorityWhenReady);

    let output = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(-MAX_ERROR_LENGTH)));
    child.on('message', (message: ModelMessage) => {
      if (message.kind === 'state') onState(message.state);
      else if (message.kind === 'warning') onWarning(message.text);
      else this.pendingCalls.get(message.callId)?.(message.result);
    });

    this.exited = new Promise((resolve) => {
      const finish = (reason: string): void => {
        this.hasExited = true;
        for (const settle of this.pendingCalls.values()) settle(createStoppedError());
        resolve({ reason, output });
      };
      child.on('error', (error) => finish(error.message));
      child.once('close', (code, signal) => finish(signal ?? `exit code ${code ?? '?'}`));
    });
  }

  get pendingCount(): number {
    return this.pendingCalls.size;
  }

  /** @throws HubError `going_away` if the process ends first */
  call(call: ModelCall): Promise<ModelResult> {
    if (this.hasExited || !this.child.connected) return Promise.reject(createStoppedError());
    const callId = ++this.callCount;
    const watchdog = setTimeout(() => this.kill(), HUNG_AFTER_MS).unref();
    return new Promise((resolve, reject) => {
      this.pendingCalls.set(callId, (result) => {
        clearTimeout(watchdog);
        this.pendingCalls.delete(callId);
        if (result instanceof HubError) reject(result);
        else resolve(result);
      });
      // Sending fails only if the process is ending, which rejects the call.
      this.child.send({ ...call, callId } satisfies ModelRequest, () => undefined);
    });
  }

  /** Kills the process. That loses at most the vectors that weren't saved yet. */
  kill(): void {
    this.child.kill('SIGKILL');
  }
}

const createStoppedError = (): HubError => new HubError('going_away', "The hub's model process has stopped.");
