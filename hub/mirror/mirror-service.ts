/** Adds, lists, updates and removes this process's mirrors. */
import path from 'node:path';
import type { Logger } from 'pino';
import { HubError } from '../../core/base/errors';
import { hideLogins } from '../../core/git/remote-url';
import type { MirrorInfo } from '../../core/protocol/mirror';
import { nodeDisk } from '../data-dir/disk';
import {
  hasFormerGuides,
  type Membership,
  type MirrorSettings,
  readMirrorList,
  type StoredMirror,
  writeMirrorList,
} from '../data-dir/mirror-list';
import { describeMirror } from '../state/mirrors';
import type { Newcomer } from './choose-project';
import { Clones, type CloneSource, removeClone } from './clones';
import { MAX_MIRRORS } from './limits';
import type { CallFailure, HeldEntry } from './messages';
import { MirrorProcess } from './mirror-process';
import {
  changeMirror,
  findMirror,
  isPublisher,
  type OrganizationAccess,
  type PassContext,
  setPublisher,
  toHubError,
} from './pass-context';
import { PassScheduler } from './pass-scheduler';
import { describePause } from './pauses';
import { type MirrorPreview, previewMirror, type PreviewRequest } from './preview';
import type { PassResult } from './run-pass';
import { loadOnce, StoredList } from './stored-list';
import type { GuideStore } from '../guides/guide-store';
import { PublishedGuides } from './published-guides';

/** Spreads the mirrors' checks after a start. */
const START_GAP_MS = 250;
/** How long a preview's clone waits for the mirror to be added. */
const PREVIEW_KEPT_MS = 30 * 60_000;

export interface MirrorStatus extends MirrorInfo {
  /** `elsewhere` if the project is mirrored, but not by this process. */
  readonly state: 'ok' | 'starting' | 'failing' | 'paused' | 'archived' | 'elsewhere';
  readonly settings?: MirrorSettings | undefined;
  readonly failure?: CallFailure | undefined;
  readonly lastPass?: PassResult | undefined;
  /** The host's default branch, if the mirror may have been meant to follow it. */
  readonly otherDefaultBranch?: string | undefined;
}

const withoutChanges = (pass: PassResult): PassResult => ({
  ...pass,
  publishedIds: [],
  retired: [],
  ...(pass.guides && { guides: { ...pass.guides, indexedCount: 0 } }),
});

export class MirrorService {
  readonly context: PassContext;
  readonly passes: PassScheduler;
  private readonly closing = new AbortController();

  private readonly loadLists = loadOnce(async () => {
    await this.context.mirrors.load();
    await this.context.guides.load().catch((error: unknown) => this.logError(error));
  });

  readonly load = loadOnce(async () => {
    const { mirrors, clones } = this.context;
    await this.loadLists();
    // A preview that was never answered leaves its clone behind.
    await clones.removeAllExcept(mirrors.all);
    for (const [index, { project }] of mirrors.all.entries()) this.passes.start(project, index * START_GAP_MS);
  });

  constructor(
    hub: PassContext['hub'],
    organizations: OrganizationAccess,
    guideStore: GuideStore,
    dataDir: string,
    private readonly log: Logger,
  ) {
    this.context = {
      hub,
      organizations,
      process: new MirrorProcess((output) => log.error({ output }, 'the mirror process failed')),
      clones: new Clones(path.join(dataDir, 'mirrors')),
      mirrors: new StoredList(
        () => readMirrorList(nodeDisk, dataDir),
        (mirrors) => writeMirrorList(nodeDisk, dataDir, mirrors),
        () => this.context.guides.selectProjects(),
      ),
      guides: new PublishedGuides(
        hub,
        guideStore,
        () => this.context.mirrors.all,
        dataDir,
        (error) => this.logError(error),
      ),
    };
    this.passes = new PassScheduler(this.context, log);
  }

  /** Call this before the hub takes requests, so that none finds a guide that must go. {@link start} reports a failure. */
  prepare(): Promise<void> {
    return this.loadLists().catch(() => undefined);
  }

  start(): void {
    this.load().catch((error: unknown) => this.logError(error));
  }

  async list(): Promise<readonly MirrorStatus[]> {
    await this.load();
    const records = this.context.hub.engine.clients.listMirrors();
    const infos = new Map(records.map((record) => [record.project, describeMirror(record, Date.now())]));
    const statuses = new Map(
      [...infos].map(([name, info]): [string, MirrorStatus] => [
        name,
        { ...info, state: info.archived ? 'archived' : 'elsewhere' },
      ]),
    );
    for (const mirror of this.context.mirrors.all) {
      if (mirror.paused || isPublisher(this.context, mirror))
        statuses.set(mirror.project, this.describe(mirror, infos.get(mirror.project)));
    }
    return [...statuses.values()].sort((a, b) => (a.project < b.project ? -1 : 1));
  }

  /** @param newcomer is given if an organization adds the mirror */
  async preview(typed: PreviewRequest, newcomer?: Newcomer): Promise<MirrorPreview> {
    await this.load();
    const request = { ...typed, url: this.context.organizations.findMember(typed.url)?.url ?? typed.url };
    const existing = this.findExisting(request, request.project);
    const discardLater = (): void => void this.discard(request).catch(() => undefined); // The next start deletes it.
    try {
      const preview = await this.context.clones.use(request, () =>
        previewMirror(this.context, request, { existing, newcomer }, this.closing.signal),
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
    const { context } = this;
    const { project } = settings;
    let previous: StoredMirror | undefined;
    await context.mirrors.update(async (mirrors) => {
      const allowed = this.findExisting(settings, project)?.allowed ?? [];
      const others = mirrors.filter((mirror) => mirror.project !== project);
      if (others.length >= MAX_MIRRORS)
        throw new HubError('too_large', `A hub can run at most ${MAX_MIRRORS} mirrors.`);
      previous = findMirror(context, project);
      if (previous !== undefined) await context.guides.copyHolds(project, previous.folder, settings.folder);
      const publisher = await setPublisher(context, settings);
      this.passes.start(project);
      return [...others, { ...settings, publisher, position: context.hub.engine.head(), allowed, paused: false }];
    });
    const isWidened = previous !== undefined && hasFormerGuides(previous) && !hasFormerGuides(settings);
    if ((settings.guides === true) !== (previous?.guides === true) || isWidened)
      context.hub.audit.note('mirror_guides', {
        by: 'control',
        project,
        guides: settings.guides === true ? 'on' : 'off',
      });
    if (previous !== undefined) await this.discard(previous);
    return this.update([project]);
  }

  /** Records what an organization has learned about a mirror's repository. It stays the same mirror. */
  async relink(project: string, url: string, member: Membership): Promise<void> {
    const previous = findMirror(this.context, project);
    if (previous === undefined) return;
    await changeMirror(this.context, project, (mirror) => ({ ...mirror, url, member }));
    this.passes.start(project);
    await this.discard(previous);
  }

  /**
   * Runs a pass of these mirrors, or of all. A pass that is under way may have missed the latest commit.
   * @param earlierPasses those whose changes the result leaves out
   */
  async update(
    projects?: readonly string[],
    earlierPasses = new Set(this.passes.listPasses()),
  ): Promise<readonly MirrorStatus[]> {
    await this.load();
    const isSelected = ({ project }: { readonly project: string }): boolean => projects?.includes(project) !== false;
    await Promise.all(this.context.mirrors.all.filter(isSelected).map(({ project }) => this.passes.runNow(project)));
    return (await this.list()).filter(isSelected).map(({ lastPass, ...status }) => ({
      ...status,
      lastPass: lastPass && earlierPasses.has(lastPass) ? withoutChanges(lastPass) : lastPass,
    }));
  }

  /** Releases a text that a pass has held back, and publishes it. */
  async allow(project: string, { id, key }: Pick<HeldEntry, 'id' | 'key'>): Promise<readonly MirrorStatus[]> {
    await this.load();
    await changeMirror(this.context, project, (mirror) => ({
      ...mirror,
      allowed: [...new Set([...mirror.allowed, ...key.split(' ')])],
    }));
    this.context.hub.audit.note('mirror_allow', { by: 'control', project, entry_id: id });
    this.passes.markOutdated(project);
    return this.update([project]);
  }

  /** Changes whether these mirrors publish guides, without a pass. */
  async setGuides(projects: readonly string[], guides: boolean | undefined, allGuides?: boolean): Promise<void> {
    await this.load();
    await this.context.mirrors.update((all) =>
      all.map((mirror) => (projects.includes(mirror.project) ? { ...mirror, guides, allGuides } : mirror)),
    );
    for (const project of projects) {
      this.context.hub.audit.note('mirror_guides', { by: 'control', project, guides: guides === true ? 'on' : 'off' });
      this.passes.markOutdated(project);
    }
  }

  /** @returns whether the project is mirrored */
  async archive(project: string): Promise<boolean> {
    await this.load();
    const { archived } = await this.context.hub.mirrorAdmin.archive(project);
    if (!archived || findMirror(this.context, project) === undefined) return archived;
    // This ends a pass that is under way. The next one only deletes the clone.
    this.passes.start(project);
    await this.passes.runNow(project);
    return true;
  }

  /** @returns whether the project was mirrored */
  async remove(project: string): Promise<boolean> {
    await this.load();
    const { removed } = await this.context.hub.mirrorAdmin.remove(project);
    const mirror = findMirror(this.context, project);
    if (mirror === undefined) return removed;
    await this.passes.forget(mirror);
    await this.discard(mirror);
    return true;
  }

  /** Deletes a clone, unless a mirror uses it. */
  async discard(source: CloneSource): Promise<void> {
    await this.load();
    const { clones, mirrors, process } = this.context;
    const isUsed = (): boolean => mirrors.all.some(({ url, folder }) => url === source.url && folder === source.folder);
    if (!isUsed()) await clones.use(source, async (clone) => (isUsed() ? undefined : removeClone(clone)));
    if (mirrors.all.length === 0 && clones.isIdle) await process.stop();
  }

  async close(): Promise<void> {
    const { clones, mirrors, process } = this.context;
    this.closing.abort(new HubError('going_away', 'The hub is stopping.'));
    this.passes.close();
    await process.stop();
    await Promise.all([clones.settled(), mirrors.settled(), this.context.guides.settled()]);
  }

  private logError(error: unknown): void {
    this.log.error(toHubError(error).message);
  }

  private describe(mirror: StoredMirror, knownInfo: MirrorInfo | undefined): MirrorStatus {
    const { project, url, branch, followsDefault, folder, records, member, guides, allGuides } = mirror;
    const info = knownInfo ?? { project, branch, stale: true };
    const settings = { project, url, branch, followsDefault, folder, records, member, guides, allGuides };
    if (info.archived) return { ...info, state: 'archived', settings };
    const { lastPass, failure, otherDefaultBranch, succeededAt = info.checked_at } = this.passes.find(project) ?? {};
    const pause = describePause(mirror);
    const state = pause ? 'paused' : failure ? 'failing' : lastPass ? 'ok' : 'starting';
    return {
      ...info,
      state,
      checked_at: succeededAt,
      settings,
      failure: pause ?? failure,
      lastPass,
      otherDefaultBranch,
    };
  }

  /**
   * Finds the mirror whose options stay in effect: that of the same address and folder, or the project's before a move.
   * @throws HubError if the address and folder are mirrored as another project
   */
  private findExisting({ url, folder }: CloneSource, project: string | undefined): StoredMirror | undefined {
    const candidates = this.context.mirrors.all.filter((mirror) => mirror.folder === folder);
    const existing = candidates.find((mirror) => hideLogins(mirror.url) === hideLogins(url));
    if (existing === undefined) return candidates.find((mirror) => mirror.project === project);
    if (existing.project === (project ?? existing.project)) return existing;
    throw new HubError('config', `This repository is already mirrored as ${existing.project}.`, {
      advice: `To change its project, first run: ctx hub mirror --remove ${existing.project}`,
    });
  }
}
