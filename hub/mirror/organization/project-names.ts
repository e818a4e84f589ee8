/**
 * Tracks the project names while `plan.ts` plans an organization's mirrors, so that no two repositories get the same
 * one. A repository's default name is the last part of its path: `docs` for `data/docs`.
 */

import path from 'node:path';
import { SerialQueue } from '../../../core/base/serial-queue';
import { toProjectName } from '../../../core/model/entry/entry';
import type { Newcomer } from '../choose-project';
import type { Repository } from './host-client';

const getDefaultName = ({ name }: Repository): string => toProjectName(path.posix.basename(name));

export class ProjectNames {
  /** The projects that the plan adds. */
  readonly planned = new Set<string>();
  private readonly namesakes: ReadonlyMap<string, readonly Repository[]>;
  private readonly queues = new Map<string, SerialQueue>();

  /**
   * @param mirrored the projects that the repositories already have
   * @param orphans the mirrors that may be taken over from another node
   */
  constructor(
    private readonly organizationUrl: string,
    repositories: readonly Repository[],
    private readonly mirrored: ReadonlySet<string>,
    private readonly orphans: ReadonlySet<string>,
  ) {
    this.namesakes = Map.groupBy(repositories, getDefaultName);
  }

  /** Repositories with the same name take turns, so that timing doesn't decide which one gets it. */
  enqueue<T>(repository: Repository, work: () => Promise<T>): Promise<T> {
    const name = getDefaultName(repository);
    const queue = this.queues.get(name) ?? new SerialQueue();
    this.queues.set(name, queue);
    return queue.run(work);
  }

  /** Finds a project with this repository's name whose mirror may be taken over, because its node seems to be gone. */
  findOrphan(repository: Repository): string | undefined {
    return [this.findFallback(repository), getDefaultName(repository)].find(
      (name) => name !== undefined && this.orphans.has(name) && !this.planned.has(name),
    );
  }

  getChoices(repository: Repository): Pick<Newcomer, 'fallbackName' | 'isReserved' | 'isPlanned'> {
    return {
      fallbackName: this.findFallback(repository),
      isReserved: (name) => this.namesakes.has(name) || this.mirrored.has(name),
      isPlanned: (name) => this.planned.has(name),
    };
  }

  /** Returns `data-docs` for `data/docs`, if another repository is called `docs` too. */
  private findFallback(repository: Repository): string | undefined {
    if (this.namesakes.get(getDefaultName(repository))?.length === 1) return undefined;
    const { name } = repository;
    const fullName = name.includes('/') ? name : `${path.posix.basename(this.organizationUrl)}/${name}`;
    const fallback = toProjectName(fullName.replaceAll('/', '-'));
    return this.namesakes.has(fallback) ? undefined : fallback;
  }
}
