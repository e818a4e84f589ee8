/**
 * Follows the mirrors that other nodes run. The node that runs a mirror is its "runner". A follower indexes the guides
 * at the commit that the runner has published, so that every node serves the same pages. It publishes nothing, and asks
 * the code host only when that commit changes, or while its clone has later ones.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import { HubError, onHubError } from '../../core/base/errors';
import { HOUR_MS } from '../../core/base/units';
import type { StoredMirror } from '../data-dir/mirror-list';
import { removeClone } from './clones';
import { CHECK_INTERVAL_MS } from './limits';
import type { CallFailure } from './messages';
import {
  findMirror,
  getRemote,
  isArchived,
  isPublisher,
  type PassContext,
  retryWithNewClone,
  toCallFailure,
  toHubError,
} from './pass-context';
import { isCurrentPass, isDecidedForOtherCommit, type PassResult, planClone } from './run-pass';
import { reportUnreachable } from './sharing/reach';

interface ReadTask {
  readonly kind: 'read';
  readonly commit: string;
  readonly areExclusionsIntact?: true | undefined;
}

/**
 * What this node has to do for a mirror:
 * - `wait` for the runner's first pass;
 * - `probe` whether it can reach the repository, since there is nothing to read;
 * - `clear` the guides, because the runner has published none;
 * - `discard` its own index, because the runner hasn't shared what is held back;
 * - `read` a commit.
 */
type Task = { readonly kind: 'probe' | 'wait' | 'clear' | 'discard' } | ReadTask;

/** What a check of a mirror was based on. If any of it changes (see `hasSameSettings`), it is checked again. */
interface Attempt {
  readonly mirror: StoredMirror;
  /** The task as JSON, for comparing. */
  readonly task: string;
  readonly guideRevision: number;
}

/** This node's state for one mirror that it follows. */
interface Following {
  readonly stopping: AbortController;
  attempted?: Attempt;

  /** The last read of a commit. `isStillCurrent` says whether it still applies. */
  lastRead?: CompletedRead | undefined;
  /** The address and branch that this node has reached. */
  reached?: string;
  /**
   * Whether the clone has commits that the runner hasn't published. If a force-push removes them, the runner never
   * notices, so this node must keep fetching and pruning by itself.
   */
  hasUnpublished?: boolean;

  failure?: CallFailure | undefined;
  retryDelayMs: number;
  retryAtMs: number;
}

interface CompletedRead {
  readonly pass: PassResult;
  /** The settings that the read started with. They may have changed while it ran. */
  readonly settings: StoredMirror;
  /** Whether the read added no guides, because the runner's decisions were about another commit. */
  readonly isPartial: boolean | undefined;
}

/**
 * Compares two mirrors' settings, and ignores their commit. The runner stores a new commit before it reports that
 * commit, and only the report calls for a new read.
 */
const hasSameSettings = (a: StoredMirror, b: StoredMirror): boolean =>
  a === b || isDeepStrictEqual({ ...a, guideCommit: b.guideCommit, position: b.position }, b);

const getAddress = ({ url, branch }: StoredMirror): string => `${url} ${branch}`;

/** @param lastDelayMs 0 if the last attempt succeeded */
function getNextRetryDelayMs(lastDelayMs: number): number {
  const delayMs = lastDelayMs === 0 ? CHECK_INTERVAL_MS / 2 : 2 * lastDelayMs;
  return Math.min(HOUR_MS, delayMs);
}

export class Follower {
  private readonly followings = new Map<string, Following>();
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(
    private readonly context: PassContext,
    private readonly log: Logger,
  ) {}

  readonly find = (project: string): Readonly<Following> | undefined => this.followings.get(project);

  start(): void {
    // The log and the index can change what a pass finds, and failures need another attempt.
    this.timer ??= setInterval(() => {
      for (const [project, { retryAtMs }] of this.followings)
        if (performance.now() >= retryAtMs) void this.runNow(project);
    }, CHECK_INTERVAL_MS).unref();
    this.reconcile();
  }

  close(): void {
    this.isClosed = true;
    clearInterval(this.timer);
    for (const project of this.followings.keys()) this.stop(project);
  }

  /** Acts on whatever has changed in the mirrors' settings or last passes. */
  reconcile(): void {
    if (this.timer === undefined || this.isClosed) return;

    const { context } = this;
    const mirrors = context.mirrors.all.filter((mirror) => this.isFollowed(mirror));
    const projects = new Set(mirrors.map(({ project }) => project));
    for (const project of this.followings.keys()) if (!projects.has(project)) this.stop(project);

    for (const mirror of mirrors) {
      const { project } = mirror;
      const following = this.followings.get(project) ?? {
        stopping: new AbortController(),
        retryDelayMs: 0,
        retryAtMs: 0,
      };
      this.followings.set(project, following);

      const attempt = {
        mirror,
        task: JSON.stringify(this.findTask(mirror)),
        guideRevision: context.guides.getRevision(project),
      };
      const { attempted } = following;
      const isSameTask = attempted?.task === attempt.task && hasSameSettings(attempted.mirror, mirror);
      following.attempted = attempt;

      if (isSameTask && attempted.guideRevision === attempt.guideRevision) continue;
      if (!isSameTask) following.lastRead = undefined;
      void this.runNow(project);
    }
  }

  /** Does the mirror's present task, and saves the outcome. Never rejects. */
  async runNow(project: string): Promise<void> {
    const source = findMirror(this.context, project);
    const following = this.followings.get(project);
    if (source === undefined || following === undefined) return;
    const { signal } = following.stopping;
    await this.context.clones.use(source, async (clone) => {
      const mirror = findMirror(this.context, project);
      if (mirror === undefined || signal.aborted) return;
      const error = await this.run(mirror, following, clone).then(() => undefined, toHubError);
      if (!following.stopping.signal.aborted) await this.saveOutcome(project, following, error);
    });
  }

  /** Call this if something else has fetched into the mirror's clone. */
  onOtherFetch(project: string): void {
    const following = this.followings.get(project);
    if (following !== undefined) following.hasUnpublished = true;
  }

  /** Shares which repositories this node can't fetch. A failure only delays a warning. */
  async reportReach(): Promise<void> {
    const failing = [...this.followings].filter(([, { failure }]) => failure !== undefined);
    const projects = failing.map(([project]) => project);
    await reportUnreachable(this.context.hub.engine, projects).catch(() => undefined);
  }

  private isFollowed(mirror: StoredMirror): boolean {
    const { context } = this;
    if (context.sharing.isRunHere(mirror) || mirror.paused || mirror.member?.pause !== undefined) return false;
    return isPublisher(context, mirror) && !isArchived(context, mirror.project);
  }

  private stop(project: string): void {
    this.followings.get(project)?.stopping.abort(new HubError('going_away', 'The mirror is no longer followed.'));
    this.followings.delete(project);
  }

  private findTask({ project, guides }: StoredMirror): Task {
    const { last_pass } = this.context.hub.engine.clients.findMirror(project) ?? {};
    if (last_pass === undefined) return { kind: 'wait' };
    const { shared, commit } = last_pass;
    // The last pass doesn't say what is held back: its runner hadn't shared its settings yet.
    if (shared === undefined) return { kind: 'discard' };
    if (guides === true) {
      if (shared.guide_commit === undefined) return { kind: 'clear' };
      return { kind: 'read', commit: shared.guide_commit, areExclusionsIntact: shared.exclusions_intact };
    }
    // An operator may ask this node what is held back.
    return shared.has_findings === true && commit !== undefined ? { kind: 'read', commit } : { kind: 'probe' };
  }

  private async run(mirror: StoredMirror, following: Following, clone: string): Promise<void> {
    const task = this.findTask(mirror);
    if (task.kind === 'read') {
      await this.read(mirror, task, following, clone);
      following.reached = getAddress(mirror);
      return;
    }

    following.lastRead = undefined;
    if (task.kind === 'wait') return;

    const { guides } = this.context;
    if (task.kind === 'discard') await guides.discard(mirror.project);
    if (task.kind === 'clear') await guides.takeDownAll(mirror.project);
    // Nothing fetches into the clone now, so it would keep commits that a force-push removes.
    await removeClone(clone);
    if (task.kind === 'probe') await this.probe(mirror, following, clone);
  }

  /** Checks that this node can reach the repository, unless it already has. */
  private async probe(mirror: StoredMirror, following: Following, clone: string): Promise<void> {
    if (following.reached === getAddress(mirror)) return;

    const { context } = this;
    const request = { ...(await getRemote(context, mirror)), clone, branch: mirror.branch };
    await context.process.call('check', request, following.stopping.signal);
    following.reached = getAddress(mirror);
  }

  /** Whether reading this commit again would give the same guides as the last read. */
  private async isStillCurrent(
    lastRead: CompletedRead | undefined,
    mirror: StoredMirror,
    commit: string,
  ): Promise<boolean> {
    const canAddGuidesNow = lastRead?.isPartial === true && !isDecidedForOtherCommit(mirror, commit);
    const hasNewSettings = lastRead !== undefined && !hasSameSettings(lastRead.settings, mirror);
    if (canAddGuidesNow || hasNewSettings) return false;
    return isCurrentPass(this.context, mirror, commit, lastRead?.pass);
  }

  private async read(mirror: StoredMirror, task: ReadTask, following: Following, clone: string): Promise<void> {
    const { context } = this;
    const { commit } = task;
    const { signal } = following.stopping;

    const fetchCommit = async (): Promise<void> => {
      const request = { ...(await getRemote(context, mirror)), clone, branch: mirror.branch, commit, isExact: true };
      const { hasUnpublished = false } = await context.process.call('fetch', request, signal);
      following.hasUnpublished = hasUnpublished;
    };
    const prune = (): Promise<void> => context.process.call('prune', { clone }, signal);

    if (await this.isStillCurrent(following.lastRead, mirror, commit)) {
      // The guides are current, so a failure only means another attempt at the next check.
      if (following.hasUnpublished === true)
        await fetchCommit()
          .then(prune)
          .catch(onHubError(() => undefined));
      return;
    }

    await retryWithNewClone(clone, async () => {
      await fetchCommit();
      const settings = { ...mirror, guideCommit: commit, pinnedPaths: await this.findPinnedPaths(mirror, task) };
      const { report, applied, isPartial } = await planClone(context, settings, commit, signal, false).finally(prune);
      if (applied instanceof HubError) throw applied;
      following.lastRead = { pass: { ...report, publishedIds: [], retired: [] }, settings: mirror, isPartial };
    });
  }

  /**
   * Returns the only paths that may be published, or undefined for no limit. New pages are added only if the runner has
   * reported that `excludeGuides` is intact at this commit, because its settings may be for another one.
   */
  private async findPinnedPaths(mirror: StoredMirror, task: ReadTask): Promise<readonly string[] | undefined> {
    if (task.areExclusionsIntact === true) return undefined;
    return mirror.pinnedPaths ?? (await this.context.guides.listPaths(mirror.project)) ?? [];
  }

  /** Saves an attempt's outcome. A failure doubles the wait before the next one, and discards the project's guides. */
  private async saveOutcome(project: string, following: Following, error: HubError | undefined): Promise<void> {
    // Without a leader, nothing says whether the commit is still the right one, and the repository isn't the problem.
    if (error?.code === 'no_leader') return;
    if (error !== undefined && error.problem !== following.failure?.problem)
      this.log.warn({ project }, `cannot follow another node's mirror: ${error.problem}`);
    following.failure = error && toCallFailure(error);
    following.retryDelayMs = error === undefined ? 0 : getNextRetryDelayMs(following.retryDelayMs);
    following.retryAtMs = performance.now() + following.retryDelayMs;
    if (error === undefined) return;
    // The commit that this node can't get may have deleted a guide.
    following.lastRead = undefined;
    await this.context.guides.discard(project).catch(() => undefined);
  }
}
