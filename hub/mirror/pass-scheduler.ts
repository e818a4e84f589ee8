/**
 * Runs the passes (updates) of the mirrors that this node runs, each on its own timer. It reports each outcome to the
 * client table, from which readers and other nodes learn whether a mirror is up to date.
 */

import type { Logger } from 'pino';
import { HubError } from '../../core/base/errors';
import { HOUR_MS } from '../../core/base/units';
import type { ReaderNote } from '../../core/model/protocol/mirror';
import { pauseMirror, type StoredMirror } from '../data-dir/mirror-list';
import { describeMirror, hasSameNotes, hasSameSharing } from '../state/mirrors';
import type { SharedPass } from '../state/records';
import { removeClone } from './clones';
import { CHECK_INTERVAL_MS, getQuietIntervalMs } from './limits';
import type { CallFailure, PassReport } from './messages';
import {
  changeMirror,
  findMirror,
  isArchived,
  isPublisher,
  type PassContext,
  setPublisher,
  toCallFailure,
  toHubError,
} from './pass-context';
import { findBaseline, findTip, type PassResult, runPass } from './run-pass';

/** After a failure, a mirror rests this many times as long as it took, so a huge repository isn't always loading. */
const REST_FACTOR = 4;

/** What a mirror has done since the hub started. It is replaced when the mirror's settings are. */
interface Activity {
  readonly stopping: AbortController;
  timer?: NodeJS.Timeout;
  lastPass?: PassResult | undefined;
  /** Whether the next pass is needed even if nothing seems to have changed. */
  isOutdated?: boolean;
  succeededAt?: string;
  failure?: CallFailure | undefined;
  /** The host's default branch, if the mirror may have been meant to follow it. */
  otherDefaultBranch?: string | undefined;
  /** When the host was last asked for its default branch. */
  askedAtMs: number;
  /** When a pass last found a new commit. */
  changedAtMs: number;
  /** Whether a success waits for the next batch of reports. */
  isUnreported?: boolean;
  /** Whether a write with an unknown outcome may still take effect. See `renewEpoch`. */
  hasLostWrite?: boolean;
  /** The settings that the last pass started with, from `formatSettings`. */
  settings?: string;
}

/** Serializes the settings whose change needs a new pass. It leaves out what a pass itself changes. */
const formatSettings = ({
  url,
  folder,
  records,
  guides,
  allGuides,
  addedGuides,
  images,
  allImages,
  allowed,
  paused,
  member,
}: StoredMirror): string =>
  JSON.stringify([url, folder, records, guides, allGuides, addedGuides, images, allImages, allowed, paused, member]);

function hasFindings({ held, problems, leftOut, waiting }: PassReport): boolean {
  return held.length + problems.length + leftOut.length + waiting.length > 0;
}

export class PassScheduler {
  private readonly activities = new Map<string, Activity>();
  private readonly reportTimer = setInterval(() => void this.reportSuccesses(), CHECK_INTERVAL_MS).unref();
  private isClosed = false;

  constructor(
    private readonly context: PassContext,
    private readonly log: Logger,
  ) {}

  readonly find = (project: string): Readonly<Activity> | undefined => this.activities.get(project);

  /** The last passes of this process's mirrors. */
  listPasses(): readonly PassResult[] {
    return [...this.activities.values()].map(({ lastPass }) => lastPass).filter((pass) => pass !== undefined);
  }

  /** Starts a mirror afresh. */
  start(project: string, delayMs = CHECK_INTERVAL_MS): void {
    this.stop(project);
    this.activities.set(project, { stopping: new AbortController(), askedAtMs: -Infinity, changedAtMs: -Infinity });
    this.schedule(project, delayMs);
  }

  /** Starts the mirrors that have moved to this node, stops those that have left, and reruns those that changed. */
  reconcile(): void {
    const mirrorsRunHere = this.context.mirrors.all.filter((mirror) => this.context.sharing.isRunHere(mirror));
    const projects = new Set(mirrorsRunHere.map(({ project }) => project));
    for (const project of this.activities.keys()) if (!projects.has(project)) this.stop(project);
    for (const mirror of mirrorsRunHere) {
      const { project } = mirror;
      const activity = this.activities.get(project);
      if (activity === undefined) this.start(project, 0);
      else if (activity.settings !== undefined && activity.settings !== formatSettings(mirror))
        this.schedule(project, 0);
    }
  }

  stop(project: string): void {
    const activity = this.activities.get(project);
    this.activities.delete(project);
    // Another node may take down or update the guides before this one runs the mirror again.
    this.context.guides.sources.delete(project);
    clearTimeout(activity?.timer);
    activity?.stopping.abort(new HubError('going_away', 'The mirror has stopped.'));
  }

  close(): void {
    this.isClosed = true;
    clearInterval(this.reportTimer);
    for (const project of this.activities.keys()) this.stop(project);
  }

  markOutdated(project: string): void {
    const activity = this.activities.get(project);
    if (activity !== undefined) activity.isOutdated = true;
  }

  /** Removes a mirror from the list, unless it has been replaced. */
  forget({ project, publisher }: StoredMirror): Promise<void> {
    return this.context.mirrors.update((mirrors) => {
      if (findMirror(this.context, project)?.publisher !== publisher) return mirrors;
      this.stop(project);
      return mirrors.filter((mirror) => mirror.project !== project);
    });
  }

  /**
   * Runs a pass, and schedules the next one. Never rejects, because no mirror may harm the hub.
   * @param isRequested whether an operator is waiting for it
   */
  async runNow(project: string, isRequested = true): Promise<void> {
    const source = findMirror(this.context, project);
    const activity = this.activities.get(project);
    if (source === undefined || activity === undefined) return;

    clearTimeout(activity.timer);
    await this.context.clones.use(source, async () => {
      const startedAtMs = performance.now();
      if (isRequested) activity.askedAtMs = -Infinity;
      const error = await this.run(project, activity).then(() => undefined, toHubError);
      if (activity.stopping.signal.aborted) return;
      if (error !== undefined) await this.handleFailure(project, activity, error);

      const nowMs = performance.now();
      const restMs = error === undefined ? 0 : (error.retryAfterMs ?? REST_FACTOR * (nowMs - startedAtMs));
      const isQuiet = nowMs - activity.changedAtMs > HOUR_MS;
      const intervalMs = isQuiet ? getQuietIntervalMs(this.context.mirrors.all.length) : CHECK_INTERVAL_MS;
      this.schedule(project, Math.max(intervalMs, restMs));
    });
  }

  private schedule(project: string, delayMs: number): void {
    const activity = this.activities.get(project);
    if (activity === undefined || this.isClosed) return;
    clearTimeout(activity.timer);
    activity.timer = setTimeout(() => void this.runNow(project, false), delayMs).unref();
  }

  /** Runs a pass, unless the mirror is paused, archived, replaced, or now run by another node. */
  private async run(project: string, activity: Activity): Promise<void> {
    const { context } = this;
    const { engine } = context.hub;
    await engine.catchUp();
    await context.sync();

    if (activity.hasLostWrite === true) await this.renewEpoch(project, activity);
    const mirror = findMirror(context, project);
    if (mirror === undefined || !context.sharing.isRunHere(mirror) || activity.stopping.signal.aborted) return;
    if (activity.settings !== formatSettings(mirror)) activity.isOutdated = true;
    activity.settings = formatSettings(mirror);
    if (!mirror.paused && !(await engine.hasCursor(mirror.position))) await changeMirror(context, project, pauseMirror);

    if (!isPublisher(context, mirror)) {
      if (findMirror(context, project)?.paused === true) return;
      // The node that has replaced it is about to share its settings.
      if (context.sharing.isShared && engine.clients.findMirror(project) !== undefined) return;
      this.log.warn({ project }, 'mirror stopped, because it was removed or replaced on another node');
      await this.forget(mirror);
    } else if (!isArchived(context, project)) {
      const isPaused = findMirror(context, project)?.paused === true || mirror.member?.pause !== undefined;
      return isPaused ? this.report(mirror, { ok: false }) : this.publish(mirror, activity);
    }

    if (mirror.guides === true) await context.guides.selectProjects();
    return removeClone(context.clones.getPath(mirror));
  }

  private async publish(mirror: StoredMirror, activity: Activity): Promise<void> {
    const { context } = this;
    const { project } = mirror;
    const { signal } = activity.stopping;

    // Asking for the default branch also lists all of the repository's pull requests, so it is done only once an hour.
    const asksForDefault = performance.now() - activity.askedAtMs >= HOUR_MS;
    const tip = await findTip(context, mirror, asksForDefault, signal);
    if (asksForDefault && tip.branch === mirror.branch) activity.askedAtMs = performance.now();
    if (asksForDefault) activity.otherDefaultBranch = tip.otherDefaultBranch;

    const { lastPass } = activity;
    const previous = activity.isOutdated === true ? undefined : lastPass;
    activity.isOutdated = false;
    const pass = await runPass(context, { ...mirror, baseline: findBaseline(context, mirror) }, tip, previous, signal);
    if (pass !== previous) await this.savePass(mirror, pass, previous);
    if (tip.branch !== mirror.branch) await this.switchBranch(mirror, tip.branch);
    if (lastPass !== undefined && pass.commit !== lastPass.commit) activity.changedAtMs = performance.now();

    // If the report would say nothing new, it waits for the next batch. See `reportSuccesses`.
    const lastReport = context.hub.engine.clients.findMirror(project);
    const { commit, readerNotes } = pass;
    activity.isUnreported =
      lastReport?.last_pass?.commit === commit &&
      hasSameNotes(lastReport, readerNotes) &&
      hasSameSharing(lastReport, this.describeSharing(mirror, pass)) &&
      !describeMirror(lastReport, Date.now()).stale;
    // A new branch has a new publisher.
    const reported = tip.branch === mirror.branch ? mirror : (findMirror(context, project) ?? mirror);
    if (!activity.isUnreported) await this.report(reported, { ok: true, commit, held: readerNotes }, pass);
    Object.assign(activity, { lastPass: pass, failure: undefined, succeededAt: new Date().toISOString() });
  }

  private async savePass(mirror: StoredMirror, pass: PassResult, previous: PassResult | undefined): Promise<void> {
    const { project } = mirror;
    // A reread may have replaced the mirror during the pass.
    await changeMirror(this.context, project, (stored) => ({
      ...stored,
      position: this.context.hub.engine.head(),
      ...(stored.publisher === mirror.publisher && {
        baseline: pass.baseline,
        templateLines: pass.templateLines,
        isResending: undefined,
      }),
    }));
    const { commit, publishedIds, retired, held, problems } = pass;
    const counts = { published: publishedIds.length, retired: retired.length, held: held.length };
    if (commit !== previous?.commit || counts.published + counts.retired > 0)
      this.log.info({ project, commit, ...counts, problems: problems.length }, 'mirror updated');
  }

  /** Moves a mirror to another branch. That takes a new publisher, from which readers and other nodes learn it. */
  private switchBranch(mirror: StoredMirror, branch: string): Promise<void> {
    const { context } = this;
    const { project } = mirror;
    return context.mirrors.update(async (mirrors) => {
      const previous = mirrors.find((stored) => stored.project === project);
      if (previous === undefined || !isPublisher(context, mirror) || isArchived(context, project)) return mirrors;
      const switched = await setPublisher(context, { ...previous, branch });
      this.log.info({ project, branch }, "mirror follows the repository's new default branch");
      return mirrors.map((stored) => (stored === previous ? switched : stored));
    });
  }

  private async handleFailure(project: string, activity: Activity, error: HubError): Promise<void> {
    if (activity.failure?.problem !== error.problem) this.log.warn({ project }, `mirror failed: ${error.problem}`);
    // A pass may have published only a part.
    Object.assign(activity, { failure: toCallFailure(error), isOutdated: true, isUnreported: false });
    if (error.code === 'no_leader' && error.outcome === 'unknown') activity.hasLostWrite = true;
    // If the hub can't write, the mirror becomes stale through its silence.
    const mirror = findMirror(this.context, project);
    if (mirror !== undefined) await this.report(mirror, { ok: false }).catch(() => undefined);
  }

  /**
   * Gives the mirror a new publisher ID (its "epoch"), so that a write whose outcome is unknown can no longer take
   * effect.
   */
  private async renewEpoch(project: string, activity: Activity): Promise<void> {
    const { context } = this;
    const mirror = findMirror(context, project);
    if (
      mirror !== undefined &&
      context.sharing.isShared &&
      context.sharing.isRunHere(mirror) &&
      isPublisher(context, mirror)
    )
      await context.hub.mirrorAdmin.claim(project, mirror.publisher).then(context.sync);
    activity.hasLostWrite = false;
  }

  private async report(
    mirror: StoredMirror,
    outcome: { readonly ok: boolean; readonly commit?: string; readonly held?: readonly ReaderNote[] },
    pass = this.activities.get(mirror.project)?.lastPass,
  ): Promise<void> {
    const { project, publisher } = mirror;
    if (!this.context.sharing.isRunHere(mirror)) return;
    await this.context.hub.mirrorAdmin.report({
      project,
      publisher,
      ...outcome,
      shared: this.describeSharing(mirror, pass),
    });
  }

  /** Describes a pass for the other nodes. Until its own first pass, a runner repeats what was reported last. */
  private describeSharing({ project, guides }: StoredMirror, pass: PassReport | undefined): SharedPass | undefined {
    const { context } = this;
    if (!context.sharing.isShared) return undefined;
    const reported = context.hub.engine.clients.findMirror(project)?.last_pass?.shared;
    const source = guides === true ? (context.guides.sources.get(project) ?? reported) : undefined;
    return {
      guide_commit: source?.guide_commit,
      exclusions_intact: source?.exclusions_intact,
      has_findings: pass === undefined ? reported?.has_findings : hasFindings(pass) || undefined,
    };
  }

  /** Sends the waiting reports at once, so that they share one write. Each write replaces the whole client table. */
  private async reportSuccesses(): Promise<void> {
    const reports: Promise<void>[] = [];
    for (const [project, activity] of [...this.activities]) {
      const mirror = activity.isUnreported === true ? findMirror(this.context, project) : undefined;
      activity.isUnreported = false;
      if (mirror !== undefined) reports.push(this.report(mirror, { ok: true }));
    }
    await Promise.allSettled(reports);
  }
}
