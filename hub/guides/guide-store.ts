/**
 * Stores the guides that mirrors publish, as this node serves them. Each project has one file, which can be rebuilt at
 * any time, and so is outside the log, backups and snapshots. The store doesn't decide what is published. The mirrors
 * remember which projects publish guides, and what an operator has hidden or redacted. See ADR-9.
 */

import fs from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { ignoreMissing } from '../data-dir/disk';
import type { ClientDirectory } from '../state/client-directory';
import { IndexWorker } from '../worker/worker-client';
import type { Chapter } from './guide-file';
import type { GuideChanges, GuideIndex, IndexedProject } from './guide-index';

export const getGuideFolder = (dataDir: string): string => path.join(dataDir, 'guides');

export class GuideStore {
  /** Starts on first use, so a hub without guides never has this thread. */
  readonly worker: IndexWorker<GuideIndex>;
  /** Called when a mirror starts or stops publishing guides. */
  onChange: ((project: string, publisher: string) => void) | undefined;
  /** Called when a project's file may have been written or deleted. */
  onWrite: ((project: string, hasRemoved: boolean) => void) | undefined;
  /** Called before a project's file is deleted only to be built again. */
  onDiscard: ((project: string) => void) | undefined;
  private readonly folder: string;
  private publishers: ReadonlyMap<string, string> = new Map();
  private readonly queues = new Map<string, SerialQueue>();
  /** The projects for which {@link describe} last found an index. Their mirrors send only what has changed since. */
  private readonly indexedProjects = new Set<string>();

  /** The guides that are held back for an operator, as of each project's last pass. */
  private readonly waitingPaths = new Map<string, Set<string>>();

  /** The removals in progress, which readers wait for. */
  private readonly removals = new Set<Promise<unknown>>();

  constructor(
    dataDir: string,
    private readonly clients: Pick<ClientDirectory, 'findMirror'>,
    onCrash: (error: unknown) => void,
  ) {
    this.folder = getGuideFolder(dataDir);
    this.worker = new IndexWorker({ kind: 'guides', path: this.folder }, onCrash);
  }

  /**
   * Sets the mirrors whose guides this node publishes. All other guides are no longer served when this returns, and are
   * deleted when it resolves. Call it at startup, because nothing is served before that, and after every change. Leave
   * out a project that is hidden (`hide --project`), archived or private.
   */
  async setProjects(mirrors: readonly { readonly project: string; readonly publisher: string }[]): Promise<void> {
    const previous = this.publishers;
    this.publishers = new Map(mirrors.map(({ project, publisher }) => [project, publisher]));
    for (const [project, publisher] of new Map([...previous, ...this.publishers]))
      if (previous.get(project) !== this.publishers.get(project)) this.onChange?.(project, publisher);
    const removeOthers = (projects: readonly string[]): Promise<unknown> =>
      Promise.all(
        projects
          .filter((name) => !this.publishers.has(name))
          .map((name) => this.enqueue(name, () => this.remove(name))),
      );
    await removeOthers([...previous.keys()]);
    await removeOthers((await ignoreMissing(fs.readdir(this.folder))) ?? []);
  }

  /**
   * Whether this node serves the project's guides. That ends when any node archives, removes or replaces its mirror.
   */
  isPublished(project: string): boolean {
    const mirror = this.clients.findMirror(project);
    return mirror !== undefined && mirror.id === this.publishers.get(project) && mirror.archived_at === undefined;
  }

  getFile(project: string): string {
    return path.join(this.folder, project);
  }

  setWaiting(project: string, paths: readonly string[]): void {
    this.waitingPaths.set(project, new Set(paths));
  }

  isWaiting(project: string, guidePath: string): boolean {
    return this.waitingPaths.get(project)?.has(guidePath) === true;
  }

  /**
   * Says what is stored for a project. It is cheap enough for every check of a repository.
   * @returns undefined if the index is missing or corrupt, so that all guides must be applied again
   */
  describe(project: string): Promise<IndexedProject | undefined> {
    return this.enqueue(project, async () => {
      const indexed = this.publishers.has(project) ? await this.worker.call('describe', project) : undefined;
      if (indexed === undefined) this.indexedProjects.delete(project);
      else this.indexedProjects.add(project);
      return indexed;
    });
  }

  /**
   * Applies the changes since {@link describe}, and indexes only the changed guides. Call it even if a project has no
   * guides, or searches report that they couldn't search it. It does nothing for a project that {@link setProjects}
   * left out.
   * @throws HubError `io_failed`, after which the project has no index
   */
  apply(project: string, changes: GuideChanges): Promise<void> {
    return this.enqueue(project, async () => {
      if (!this.publishers.has(project)) return;
      if (this.indexedProjects.has(project) && (await this.worker.call('describe', project)) === undefined)
        throw new HubError('io_failed', `The index of ${project}'s guides was lost. The next pass rebuilds it.`);
      await this.write(project, changes);
    });
  }

  /**
   * Deletes guides without a pass. A later {@link apply} can add them again, so filter the changes
   * of a pass that is under way just before applying them.
   * @param isHeld selects the chapters that must go too
   */
  takeDown(project: string, paths: readonly string[], isHeld: (chapter: Chapter) => boolean): Promise<void> {
    const removal = this.enqueue(project, async () => {
      if (!this.publishers.has(project)) return;
      for (const guidePath of paths) this.waitingPaths.get(project)?.delete(guidePath);
      const indexed = await this.worker.call('describe', project);
      // A corrupt file may still have the text.
      if (indexed === undefined) return this.remove(project);
      const chapters = indexed.chapters.filter(isHeld);
      const removed = [...paths, ...chapters.map((chapter) => chapter.path)].filter((file) => indexed.hashes.has(file));
      if (removed.length > 0) await this.write(project, { changed: [], removed });
    });
    this.removals.add(removal);
    return removal.finally(() => this.removals.delete(removal));
  }

  /** Deletes a project's index. Searches then report that they couldn't search the project. */
  discard(project: string): Promise<void> {
    return this.enqueue(project, async () => {
      this.indexedProjects.delete(project);
      this.onDiscard?.(project);
      await this.deleteFile(project);
    });
  }

  /** Resolves when the guides that have been removed so far are gone. */
  async awaitRemovals(): Promise<void> {
    if (this.removals.size > 0) await Promise.allSettled(this.removals);
  }

  close(): Promise<void> {
    return this.worker.close();
  }

  private write(project: string, changes: GuideChanges): Promise<void> {
    return this.worker
      .call('apply', project, changes)
      .finally(() => this.onWrite?.(project, changes.removed.length > 0));
  }

  private async remove(project: string): Promise<void> {
    await this.deleteFile(project);
    this.onWrite?.(project, true);
  }

  private deleteFile(project: string): Promise<void> {
    this.waitingPaths.delete(project);
    if (this.worker.isRunning) return this.worker.call('remove', project);
    return fs.rm(this.getFile(project), { force: true, recursive: true });
  }

  private enqueue<T>(project: string, job: () => Promise<T>): Promise<T> {
    const queue = this.queues.get(project) ?? new SerialQueue();
    this.queues.set(project, queue);
    return queue.run(job);
  }
}
