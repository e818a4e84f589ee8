/** Manages the folder with the mirrors' private Git clones. Only one job at a time may use each clone. */

import fsp from 'node:fs/promises';
import path from 'node:path';
import { SerialQueue } from '../../core/base/serial-queue';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { MirrorSettings } from '../data-dir/mirror-list';

export type CloneSource = Pick<MirrorSettings, 'url' | 'folder'>;

export const removeClone = (clone: string): Promise<void> =>
  fsp.rm(clone, { recursive: true, force: true, maxRetries: 3 });

export class Clones {
  private readonly queues = new Map<string, SerialQueue>();

  constructor(private readonly folder: string) {}

  get isIdle(): boolean {
    return this.queues.size === 0;
  }

  readonly getPath = ({ url, folder }: CloneSource): string =>
    path.join(this.folder, sha256Hex(`${url}\n${folder}`).slice(0, 16));

  /** Runs `work` with a clone's folder, once all earlier work on that clone has finished. */
  async use<T>(source: CloneSource, work: (clone: string) => Promise<T>): Promise<T> {
    const clone = this.getPath(source);
    const queue = this.queues.get(clone) ?? new SerialQueue();
    this.queues.set(clone, queue);
    try {
      return await queue.run(() => work(clone));
    } finally {
      if (queue.size === 0) this.queues.delete(clone);
    }
  }

  async removeAllExcept(sources: readonly CloneSource[]): Promise<void> {
    const kept = new Set(sources.map(this.getPath));
    for (const name of await fsp.readdir(this.folder).catch(() => []))
      if (!kept.has(path.join(this.folder, name))) await removeClone(path.join(this.folder, name));
  }

  async settled(): Promise<void> {
    await Promise.all([...this.queues.values()].map((queue) => queue.settled()));
  }
}
