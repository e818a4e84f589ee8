/**
 * Makes this node the "runner" of a mirror, which is the one node that publishes it. That happens when the present
 * runner has been silent for too long, or when an operator asks this node to update the mirror.
 */

import type { Logger } from 'pino';
import type { StoredMirror } from '../data-dir/mirror-list';
import { CHECK_INTERVAL_MS } from './limits';
import { getRemote, isArchived, isPublisher, type PassContext, toHubError } from './pass-context';
import type { SilentNodes } from './sharing/silent-nodes';

export class Takeover {
  /** When a takeover of each project's mirror may be tried again. `Infinity` while an attempt is running. */
  private readonly retryTimes = new Map<string, number>();

  constructor(
    private readonly context: PassContext,
    private readonly nodes: SilentNodes,
    private readonly log: Logger,
    private readonly signal: AbortSignal,
  ) {}

  /** Whether another node runs the mirror, and this one may replace it. */
  isClaimable(mirror: StoredMirror): boolean {
    const { context } = this;
    if (context.sharing.isRunHere(mirror) || mirror.paused || mirror.member?.pause !== undefined) return false;
    const { last_pass } = context.hub.engine.clients.findMirror(mirror.project) ?? {};
    // Otherwise, its runner still has changes in its own files. See `upgrade/share-lists.ts`.
    const isUpToDate = last_pass === undefined || last_pass.shared !== undefined;
    return isUpToDate && isPublisher(context, mirror) && !isArchived(context, mirror.project);
  }

  /** @throws HubError if this node can't fetch the repository, or another one was quicker */
  async claim(mirror: StoredMirror): Promise<void> {
    const { context, signal } = this;
    const { project, publisher, branch, followsDefault } = mirror;
    const request = {
      ...(await getRemote(context, mirror)),
      clone: context.clones.getPath(mirror),
      branch: followsDefault === true ? undefined : branch,
    };
    await context.process.call('check', request, signal);
    await context.hub.mirrorAdmin.claim(project, publisher);
    await context.sync();
    this.log.info({ project }, 'took over a mirror from another node');
  }

  /** Takes over the mirrors whose runner is gone. Call this every few seconds. */
  claimOrphans(): void {
    for (const mirror of this.context.mirrors.all) {
      const { project, runner } = mirror;
      if (!this.nodes.isGone(runner) || !this.isClaimable(mirror)) continue;
      if (performance.now() < (this.retryTimes.get(project) ?? 0)) continue;
      const isFirst = !this.retryTimes.has(project);
      this.retryTimes.set(project, Infinity);
      this.claim(mirror).then(
        () => this.retryTimes.delete(project),
        (error: unknown) => {
          const { code, problem } = toHubError(error);
          if (isFirst && code !== 'id_conflict') this.log.warn({ project }, `cannot take over a mirror: ${problem}`);
          this.retryTimes.set(project, performance.now() + CHECK_INTERVAL_MS);
        },
      );
    }
  }
}
