/** Keeps the list of this process's mirrors, and runs each one's passes on its own timer. */
import fsp from 'node:fs/promises';
import path from 'node:path';
import type { Logger } from 'pino';
import { getErrorMessage, HubError } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { MirrorInfo } from '../../core/protocol/mirror';
import { nodeDisk } from '../data-dir/disk';
import {
  type MirrorSettings,
  pauseMirror,
  readMirrorList,
  type StoredMirror,
  writeMirrorList,
} from '../data-dir/mirror-list';
import { describeMirror } from '../state/mirrors';
import { CHECK_INTERVAL_MS, MAX_MIRRORS } from './limits';
import type { CallFailure, HeldEntry } from './messages';
import { MirrorProcess } from './mirror-process';
import { type MirrorPreview, previewMirror, type PreviewRequest } from './preview';
import { ProjectLines } from './project-lines';
import { findBaseline, type PassContext, type PassResult, runPass } from './run-pass';

/** After a failure, a mirror rests this many times as long as it took, so that a huge repository isn't always loading. */
const REST_FACTOR = 4;
/** Spreads the mirrors' checks after a start. */
const START_GAP_MS = 250;

/** How long a preview's clone waits for the mirror to be added. */
const PREVIEW_KEPT_MS = 10 * 60_000;

export interface MirrorStatus extends MirrorInfo {
  /** `elsewhere` if the project is mirrored, but not by this process. */
  readonly state: 'ok' | 'starting' | 'failing' | 'paused' | 'elsewhere';
  readonly settings?: MirrorSettings | undefined;
  readonly failure?: CallFailure | undefined;
  readonly lastPass?: PassResult | undefined;
}

/** What a mirror has done since the hub started. It is replaced when the mirror's settings are. */
interface Activity {
  readonly stopping: AbortController;
  timer?: NodeJS.Timeout;
  lastPass?: PassResult | undefined;
  /** Whether the next pass is needed even if nothing seems to have changed. */
  isOutdated?: boolean;
  succeededAt?: string;
  failure?: CallFailure | undefined;
}

const PAUSED: CallFailure = {
  code: 'config',
  problem: 'The mirror is paused, because the hub was restored from a backup.',
  advice: 'Repeat any redactions made after the backup, then run: ctx hub mirror --resume',
};

export const toHubError = (error: unknown): HubError =>
  error instanceof HubError ? error : new HubError('io_failed', `${getErrorMessage(error)}.`, { cause: error });

export class MirrorService {
  private mirrors: readonly StoredMirror[] = [];
  private readonly activities = new Map<string, Activity>();
  /** Whatever uses a clone waits in its queue. */
  private readonly cloneQueues = new Map<string, SerialQueue>();
  private readonly listWrites = new SerialQueue();
  private readonly closing = new AbortController();
  private readonly context: PassContext;
  private readonly clonesDir: string;
  private loading: Promise<void> | undefined;

  constructor(
    hub: PassContext['hub'],
    private readonly dataDir: string,
    private readonly log: Logger,
  ) {
    this.clonesDir = path.join(dataDir, 'mirrors');
    this.context = {
      hub,
      process: new MirrorProcess((output) => log.error({ output }, 'the mirror process failed')),
      lines: new ProjectLines(hub.engine, hub.hiddenEntries.sequences),
      getClone: ({ url, folder }) => path.join(this.clonesDir, sha256Hex(`${url}\n${folder}`).slice(0, 16)),
    };
  }

  start(): void {
    this.load().catch((error: unknown) => this.log.error(toHubError(error).message));
  }

  /** The last passes of this process's mirrors. */
  listPasses(): readonly PassResult[] {
    return [...this.activities.values()].flatMap(({ lastPass }) => lastPass ?? []);
  }

  async list(): Promise<readonly MirrorStatus[]> {
    await this.load();
    const records = this.context.hub.engine.clients.listMirrors();
    const infos = new Map(records.map((record) => [record.project, describeMirror(record, Date.now())]));
    const statuses = new Map(
      [...infos].map(([name, info]): [string, MirrorStatus] => [name, { ...info, state: 'elsewhere' }]),
    );
    for (const mirror of this.mirrors.filter((candidate) => candidate.paused || this.isPublisher(candidate))) {
      const { project, url, branch, folder, records: recordPaths, paused } = mirror;
      const info = infos.get(project) ?? { project, branch, stale: true };
      const { lastPass, failure, succeededAt = info.checked_at } = this.activities.get(project) ?? {};
      statuses.set(project, {
        ...info,
        state: paused ? 'paused' : failure ? 'failing' : lastPass ? 'ok' : 'starting',
        checked_at: succeededAt,
        settings: { project, url, branch, folder, records: recordPaths },
        failure: paused ? PAUSED : failure,
        lastPass,
      });
    }
    return [...statuses.values()].sort((a, b) => (a.project < b.project ? -1 : 1));
  }

  async preview(request: PreviewRequest): Promise<MirrorPreview> {
    await this.load();
    const existing = this.findByClone(request, request.project);
    const discardLater = (): void => void this.discard(request).catch(() => undefined); // The next start deletes it.
    try {
      const preview = await this.withClone(request, () =>
        previewMirror(this.context, request, existing, this.closing.signal),
      );
      setTimeout(discardLater, PREVIEW_KEPT_MS).unref();
      return preview;
    } catch (error) {
      await this.discard(request);
      throw error;
    }
  }

  /** Adds a mirror or replaces the project's present one, and runs its first pass. */
  async add(settings: MirrorSettings): Promise<readonly MirrorStatus[]> {
    await this.load();
    const { project, branch, folder, repository } = settings;
    const { engine, mirrorAdmin } = this.context.hub;
    const previous = await this.listWrites.run(async () => {
      const allowed = this.findByClone(settings, project)?.allowed ?? [];
      const others = this.mirrors.filter((mirror) => mirror.project !== project);
      if (others.length >= MAX_MIRRORS)
        throw new HubError('too_large', `A hub can run at most ${MAX_MIRRORS} mirrors.`);
      const replaced = this.find(project);
      const source = { project, branch, ...(repository && { repository }), ...(folder && { folder }) };
      const { client_id: publisher } = await mirrorAdmin.set(source);
      await this.save([...others, { ...settings, publisher, position: engine.head(), allowed, paused: false }]);
      this.stopActivity(project);
      this.activities.set(project, { stopping: new AbortController() });
      return replaced;
    });
    if (previous !== undefined) await this.discard(previous);
    return this.update([project]);
  }

  /** Runs a pass of these mirrors, or of all. A pass that is under way may have missed the latest commit. */
  async update(projects?: readonly string[]): Promise<readonly MirrorStatus[]> {
    await this.load();
    const isSelected = ({ project }: { readonly project: string }): boolean => projects?.includes(project) !== false;
    const earlierPasses = new Set(this.listPasses());
    await Promise.all(this.mirrors.filter(isSelected).map(({ project }) => this.runAndReschedule(project)));
    // An earlier pass has published nothing for this update.
    return (await this.list()).filter(isSelected).map(({ lastPass, ...status }) => ({
      ...status,
      lastPass: lastPass && earlierPasses.has(lastPass) ? { ...lastPass, publishedIds: [], retired: [] } : lastPass,
    }));
  }

  /** Releases a text that a pass has held back, and publishes it. */
  async allow(project: string, { id, key }: Pick<HeldEntry, 'id' | 'key'>): Promise<readonly MirrorStatus[]> {
    await this.load();
    await this.change(project, (mirror) => ({ ...mirror, allowed: [...mirror.allowed, key] }));
    this.context.hub.audit.note('mirror_allow', { by: 'control', project, entry_id: id });
    const activity = this.activities.get(project);
    if (activity !== undefined) activity.isOutdated = true;
    return this.update([project]);
  }

  /** @returns whether the project was mirrored */
  async remove(project: string): Promise<boolean> {
    await this.load();
    const { removed } = await this.context.hub.mirrorAdmin.remove(project);
    const mirror = this.find(project);
    if (mirror === undefined) return removed;
    await this.forget(mirror);
    await this.discard(mirror);
    return true;
  }

  /** Deletes a clone, unless a mirror uses it. */
  async discard(source: Pick<MirrorSettings, 'url' | 'folder'>): Promise<void> {
    await this.load();
    const clone = this.context.getClone(source);
    const isUsed = (): boolean => this.mirrors.some((mirror) => this.context.getClone(mirror) === clone);
    if (!isUsed()) await this.withClone(source, async () => (isUsed() ? undefined : removeFolder(clone)));
    const isIdle = [...this.cloneQueues.values()].every(({ size }) => size === 0);
    if (this.mirrors.length === 0 && isIdle) await this.context.process.stop();
  }

  async close(): Promise<void> {
    this.closing.abort(new HubError('going_away', 'The hub is stopping.'));
    for (const project of this.activities.keys()) this.stopActivity(project);
    await this.context.process.stop();
    await Promise.all([...this.cloneQueues.values(), this.listWrites].map((queue) => queue.settled()));
  }

  /** Tries again after a failure, so that an operator can repair the list without a restart. */
  private load(): Promise<void> {
    const readList = async (): Promise<void> => {
      this.mirrors = await readMirrorList(nodeDisk, this.dataDir);
      // A preview that was never answered leaves its clone behind.
      const clones = new Set(this.mirrors.map(this.context.getClone));
      for (const name of await fsp.readdir(this.clonesDir).catch(() => []))
        if (!clones.has(path.join(this.clonesDir, name))) await removeFolder(path.join(this.clonesDir, name));
      for (const [index, { project }] of this.mirrors.entries()) {
        this.activities.set(project, { stopping: new AbortController() });
        this.schedule(project, index * START_GAP_MS);
      }
    };
    return (this.loading ??= readList().catch((error: unknown) => {
      this.loading = undefined;
      throw error;
    }));
  }

  private find(project: string): StoredMirror | undefined {
    return this.mirrors.find((mirror) => mirror.project === project);
  }

  /** @throws HubError if the address and folder are mirrored as another project */
  private findByClone({ url, folder }: PreviewRequest, project: string | undefined): StoredMirror | undefined {
    const existing = this.mirrors.find((mirror) => mirror.url === url && mirror.folder === folder);
    if (existing === undefined || existing.project === (project ?? existing.project)) return existing;
    throw new HubError('config', `This repository is already mirrored as ${existing.project}.`, {
      advice: `To change its project, first run: ctx hub mirror --remove ${existing.project}`,
    });
  }

  private isPublisher({ project, publisher }: StoredMirror): boolean {
    return this.context.hub.mirrorAdmin.findPublisher(project, publisher) !== undefined;
  }

  private async save(mirrors: readonly StoredMirror[]): Promise<void> {
    await writeMirrorList(nodeDisk, this.dataDir, mirrors);
    this.mirrors = mirrors;
  }

  private change(project: string, update: (mirror: StoredMirror) => StoredMirror): Promise<void> {
    return this.listWrites.run(() =>
      this.save(this.mirrors.map((mirror) => (mirror.project === project ? update(mirror) : mirror))),
    );
  }

  private forget({ project, publisher }: StoredMirror): Promise<void> {
    return this.listWrites.run(async () => {
      if (this.find(project)?.publisher !== publisher) return;
      this.stopActivity(project);
      await this.save(this.mirrors.filter((mirror) => mirror.project !== project));
    });
  }

  private stopActivity(project: string): void {
    const activity = this.activities.get(project);
    this.activities.delete(project);
    clearTimeout(activity?.timer);
    activity?.stopping.abort(new HubError('going_away', 'The mirror has stopped.'));
  }

  private withClone<T>(source: Pick<MirrorSettings, 'url' | 'folder'>, work: () => Promise<T>): Promise<T> {
    const clone = this.context.getClone(source);
    const queue = this.cloneQueues.get(clone) ?? new SerialQueue();
    this.cloneQueues.set(clone, queue);
    return queue.run(work);
  }

  private schedule(project: string, delayMs: number): void {
    const activity = this.activities.get(project);
    if (activity === undefined || this.closing.signal.aborted) return;
    clearTimeout(activity.timer);
    activity.timer = setTimeout(() => void this.runAndReschedule(project), delayMs).unref();
  }

  /** Never rejects, because no mirror may harm the hub. */
  private async runAndReschedule(project: string): Promise<void> {
    const [source, activity] = [this.find(project), this.activities.get(project)];
    if (source === undefined || activity === undefined) return;
    clearTimeout(activity.timer);
    await this.withClone(source, async () => {
      const startedAtMs = performance.now();
      const error = await this.run(project, activity).then(() => undefined, toHubError);
      if (activity.stopping.signal.aborted) return;
      if (error !== undefined) await this.recordFailure(project, activity, error);
      const elapsedMs = performance.now() - startedAtMs;
      const restMs = error === undefined ? 0 : (error.retryAfterMs ?? REST_FACTOR * elapsedMs);
      this.schedule(project, Math.max(CHECK_INTERVAL_MS, restMs));
    });
  }

  private async recordFailure(project: string, activity: Activity, { code, problem, advice }: HubError): Promise<void> {
    if (activity.failure?.problem !== problem) this.log.warn({ project }, `mirror failed: ${problem}`);
    activity.failure = { code, problem, advice };
    // A pass may have published only a part.
    activity.isOutdated = true;
    // If the hub can't write, the mirror becomes stale through its silence.
    await this.context.hub.mirrorAdmin.report({ project, ok: false }).catch(() => undefined);
  }

  private async run(project: string, activity: Activity): Promise<void> {
    const { engine, mirrorAdmin } = this.context.hub;
    const { signal } = activity.stopping;
    await engine.catchUp();
    const mirror = this.find(project);
    if (mirror === undefined || signal.aborted) return;
    if (!mirror.paused && !(await engine.hasCursor(mirror.position))) await this.change(project, pauseMirror);
    if (this.find(project)?.paused === true) {
      if (this.isPublisher(mirror)) await mirrorAdmin.report({ project, ok: false });
      return;
    }
    if (!this.isPublisher(mirror)) {
      this.log.warn({ project }, 'mirror stopped, because it was removed or replaced on another node');
      await this.forget(mirror);
      return removeFolder(this.context.getClone(mirror));
    }
    const previous = activity.isOutdated === true ? undefined : activity.lastPass;
    activity.isOutdated = false;
    const baseline = findBaseline(this.context, mirror);
    const pass = await runPass(this.context, { ...mirror, baseline }, previous, signal);
    if (pass !== previous) {
      // A reread may have replaced the mirror during the pass.
      await this.change(project, (stored) => ({
        ...stored,
        position: engine.head(),
        ...(stored.publisher === mirror.publisher && { baseline: pass.baseline }),
      }));
      const { commit, publishedIds, retired, held, problems } = pass;
      const counts = { published: publishedIds.length, retired: retired.length, held: held.length };
      if (commit !== previous?.commit || counts.published + counts.retired > 0)
        this.log.info({ project, commit, ...counts, problems: problems.length }, 'mirror updated');
    }
    await mirrorAdmin.report({ project, ok: true, commit: pass.commit });
    Object.assign(activity, { lastPass: pass, failure: undefined, succeededAt: new Date().toISOString() });
  }
}

const removeFolder = (folder: string): Promise<void> => fsp.rm(folder, { recursive: true, force: true, maxRetries: 3 });
