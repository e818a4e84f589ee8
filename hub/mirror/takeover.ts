/** Moves a mirror to this node: when its runner's node is gone, or when an operator needs a pass here. */

import type { Logger } from 'pino';
import type { StoredMirror } from '../data-dir/mirror-list';
import { CHECK_INTERVAL_MS } from './limits';
import { getRemote, isArchived, isPublisher, type PassContext, toHubError } from './pass-context';
import type { SilentNodes } from './sharing/silent-nodes';

export class Takeover {
  /** When each mirror whose runner is gone may be tried again. */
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
    // Otherwise, an older version has run it since, and only its node knows what was changed.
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

  /** Call this every few seconds. */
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
