/**
 * Adds, lists, updates and removes the hub's mirrors.
 *
 * A mirror publishes one branch of a repository as a project. A "pass" reads the branch's tip and publishes what has
 * changed. In a cluster, one node is the mirror's "runner" (`passes`), the others only index its guides (`follower`),
 * and one of them takes over if the runner falls silent (`takeover`).
 */

import path from 'node:path';
import type { Logger } from 'pino';
import { HubError, onHubError } from '../../core/base/errors';
import { hideLogins } from '../../core/machine/git/remote-url';
import type { MirrorInfo } from '../../core/model/protocol/mirror';
import {
  hasLimitedGuides,
  hasLimitedImages,
  type Membership,
  MIRROR_LIST,
  type MirrorSettings,
  pauseMirror,
  type StoredMirror,
} from '../data-dir/mirror-list';
import type { Organization } from '../data-dir/organization-list';
import { pauseChats } from '../engine/chat-store';
import type { GuideStore } from '../guides/guide-store';
import type { GuideHold } from '../state/guide-holds';
import { describeMirror } from '../state/mirrors';
import { inheritWithheld } from '../withholding/merge-withheld';
import type { Newcomer } from './choose-project';
import { Clones, type CloneSource, removeClone } from './clones';
import { Follower } from './follower';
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
import { PendingMirrors } from './pending-mirrors';
import { type MirrorPreview, previewMirror, type PreviewRequest } from './preview';
import { PublishedGuides } from './published-guides';
import type { CloneReader } from './published-images';
import type { PassResult } from './run-pass';
import { loadOnce } from './sharing/load-once';
import { createReachWarner } from './sharing/reach';
import { RestoreWatch } from './sharing/restore-watch';
import type { SharedState } from './sharing/shared-state';
import { ListReplication } from './sharing/sharing';
import { type RunnerNode, SilentNodes } from './sharing/silent-nodes';
import { StoredList } from './sharing/stored-list';
import { Takeover } from './takeover';

/** Spreads the mirrors' checks after a start. */
const START_GAP_MS = 250;
/** How long a preview's clone waits for the mirror to be added. */
const PREVIEW_KEPT_MS = 30 * 60_000;
const NODE_CHECK_MS = 5_000;

export interface MirrorStatus extends MirrorInfo {
  /** `elsewhere` if the project is mirrored by a node that hasn't shared the mirror's settings. */
  readonly state: 'ok' | 'starting' | 'failing' | 'paused' | 'archived' | 'elsewhere';
  readonly settings?: MirrorSettings | undefined;
  readonly failure?: CallFailure | undefined;
  readonly lastPass?: PassResult | undefined;
  /** The host's default branch, if the mirror may have been meant to follow it. */
  readonly otherDefaultBranch?: string | undefined;
  /** The node that runs it, if that is another one. */
  readonly node?: RunnerNode | undefined;
  /** Says which nodes couldn't serve its guides or take over. */
  readonly reachWarning?: string | undefined;
}

const withoutChanges = (pass: PassResult): PassResult => ({
  ...pass,
  publishedIds: [],
  retired: [],
  drafted: [],
  ...(pass.guides && { guides: { ...pass.guides, indexedCount: 0 } }),
});

const describeClaimFailure = ({ code, problem, advice }: HubError): CallFailure => ({
  code,
  problem: `This node couldn't update it, so it stays on its node. ${problem}`,
  advice,
});

function toRunState(isFailing: boolean, hasSucceeded: boolean): 'failing' | 'ok' | 'starting' {
  if (isFailing) return 'failing';
  return hasSucceeded ? 'ok' : 'starting';
}

export class MirrorService {
  readonly context: PassContext;
  readonly passes: PassScheduler;
  readonly follower: Follower;
  readonly sharing: ListReplication;
  readonly nodes: SilentNodes;
  private readonly takeover: Takeover;
  private readonly closing = new AbortController();
  private nodeTimer: NodeJS.Timeout | undefined;
  private isStarted = false;
  private archivedProjects: readonly string[] = [];

  private readonly loadLists = loadOnce(async () => {
    await this.context.mirrors.load();
    await this.context.pending.load();
    await this.context.guides.load().catch((error: unknown) => this.logError(error));
  });

  private readonly startOnce = loadOnce(async () => {
    const { mirrors, clones, sharing } = this.context;
    await this.loadLists();
    if (sharing.nodeId === undefined) await this.finishPending();
    // A preview that was never answered leaves its clone behind.
    await clones.removeAllExcept(mirrors.all);
    const mirrorsRunHere = mirrors.all.filter((mirror) => sharing.isRunHere(mirror));
    for (const [index, { project }] of mirrorsRunHere.entries()) this.passes.start(project, index * START_GAP_MS);
    this.isStarted = true;

    // Only a hub with several nodes has other runners to follow and watch.
    if (sharing.nodeId === undefined || this.closing.signal.aborted) return;
    this.follower.start();
    this.nodeTimer = setInterval(() => this.checkNodes(), NODE_CHECK_MS).unref();
  });

  /** Catches up with what other nodes have changed, if there is a leader. Every command calls this first. */
  readonly load = async (): Promise<void> => {
    await this.startOnce();
    const { engine } = this.context.hub;
    if (engine.nodeId === undefined) return this.finishPending();
    if (engine.status().mayBeBehind === true) return;
    await engine
      .catchUp()
      .then(this.context.sync)
      .then(() => this.finishPending())
      .catch(onHubError(() => undefined));
  };

  constructor(
    hub: PassContext['hub'],
    private readonly organizations: OrganizationAccess & { readonly list: StoredList<Organization> },
    guideStore: GuideStore,
    state: SharedState,
    private readonly log: Logger,
  ) {
    const onError = (error: unknown): void => this.logError(error);
    const mirrors = new StoredList(MIRROR_LIST, state, (changed) => this.applyChanges(changed));
    const onOutdated = (project: string): void => this.outdate(project);
    const clones = new Clones(path.join(state.dataDir, 'mirrors'));
    const cloneReader: CloneReader = {
      getPath: clones.getPath,
      readBlob: (clone, blob) => this.context.process.call('blob', { clone, blob }, this.closing.signal),
    };
    const guides = new PublishedGuides(hub, guideStore, () => mirrors.all, cloneReader, state, onOutdated, onError);
    const restoreWatch = new RestoreWatch(state, () => this.pauseAll());
    const lists = [mirrors, organizations.list, guides.holds];
    this.sharing = new ListReplication(state, lists, restoreWatch, onError);
    this.context = {
      hub,
      organizations,
      process: new MirrorProcess((output) => log.error({ output }, 'the mirror process failed')),
      clones,
      mirrors,
      pending: new PendingMirrors(state.dataDir),
      guides,
      sharing: state,
      sync: () => this.sharing.sync(),
    };
    this.passes = new PassScheduler(this.context, log);
    this.follower = new Follower(this.context, log);
    this.nodes = new SilentNodes(hub.engine);
    this.takeover = new Takeover(this.context, this.nodes, log, this.closing.signal);
    if (state.nodeId !== undefined) hub.engine.onClients(() => this.followClientTable());
  }

  /**
   * Loads the mirrors and holds. Call this before the hub takes requests, or one of them could get a guide that was
   * hidden while this node was stopped. A failure to load them is ignored here, and {@link start} reports it.
   */
  async prepare(): Promise<void> {
    await this.sharing.prepare();
    await this.loadLists().catch(() => undefined);
  }

  start(): void {
    this.sharing.loaded.then(this.startOnce).catch((error: unknown) => this.logError(error));
  }

  /** Leaves out the mirrors that were removed, or replaced on another node. */
  listPublishing(): readonly StoredMirror[] {
    return this.context.mirrors.all.filter((mirror) => isPublisher(this.context, mirror));
  }

  /** Whether this node runs the project's mirror. */
  isRunHere(project: string): boolean {
    const mirror = findMirror(this.context, project);
    return mirror === undefined || this.context.sharing.isRunHere(mirror);
  }

  /** @throws HubError if this node doesn't know its holds yet */
  listGuideHolds(project: string): readonly GuideHold[] {
    const { sharing, guides } = this.context;
    if (sharing.isShared && !sharing.isLoaded)
      throw new HubError('no_leader', "This node hasn't loaded its mirrors yet. Try again.");
    return guides.listHolds(project);
  }

  /** The last pass of the runner, or this node's reading of the same commit. */
  findPass(project: string): PassResult | undefined {
    const localActivity = this.passes.find(project);
    return localActivity === undefined ? this.follower.find(project)?.lastRead?.pass : localActivity.lastPass;
  }

  /** Runs a pass, or else reads the runner's commit again. Never rejects. */
  refresh(project: string): Promise<void> {
    return this.isRunHere(project) ? this.passes.runNow(project, false) : this.follower.runNow(project);
  }

  async list(): Promise<readonly MirrorStatus[]> {
    await this.load();
    const storedInfos = this.context.hub.engine.clients.listMirrors();
    const infos = new Map(storedInfos.map((stored) => [stored.project, describeMirror(stored, Date.now())]));

    // Describe the mirrors whose settings this node has.
    const statuses = new Map<string, MirrorStatus>();
    const warnAboutReach = createReachWarner(this.context.hub.engine);
    for (const mirror of this.context.mirrors.all) {
      if (!mirror.paused && !isPublisher(this.context, mirror)) continue;
      const status = this.describe(mirror, infos.get(mirror.project));
      const isShared = this.context.sharing.isShared && !['archived', 'paused'].includes(status.state);
      statuses.set(mirror.project, {
        ...status,
        reachWarning: isShared ? warnAboutReach(mirror.project, mirror.runner) : undefined,
      });
    }

    // The others are known only from the client table.
    for (const [project, info] of infos) {
      if (statuses.has(project)) continue;
      statuses.set(project, info.archived ? { ...info, state: 'archived' } : this.describeElsewhere(info));
    }

    return [...statuses.values()].sort((a, b) => (a.project < b.project ? -1 : 1));
  }

  /**
   * Reports what mirroring a repository would publish, without storing a mirror.
   * @param newcomer is given if an organization adds the mirror
   */
  async preview(typed: PreviewRequest, newcomer?: Newcomer): Promise<MirrorPreview> {
    await this.load();
    await this.context.hub.engine.catchUp();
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
    } finally {
      // The preview shares the mirror's clone. It may have fetched a commit that is force-pushed away before the next
      // check, which would then see no change.
      if (existing !== undefined) {
        this.passes.markOutdated(existing.project);
        this.follower.onOtherFetch(existing.project);
      }
    }
  }

  /** Adds a mirror or replaces the project's present one, and runs its first pass. */
  async add(settings: MirrorSettings): Promise<readonly MirrorStatus[]> {
    await this.load();
    const { context } = this;
    const { project } = settings;

    let previous: StoredMirror | undefined;
    await context.mirrors.update(async (mirrors) => {
      const { allowed = [], keptLines, agreedGuides } = this.findExisting(settings, project) ?? {};
      const others = mirrors.filter((mirror) => mirror.project !== project);
      if (others.length >= MAX_MIRRORS)
        throw new HubError('too_large', `A hub can run at most ${MAX_MIRRORS} mirrors.`);

      previous = findMirror(context, project);
      if (previous !== undefined) await context.guides.copyHolds(previous, settings);
      const position = context.hub.engine.head();
      const runner = context.sharing.nodeId;
      const inherited = { ...inheritWithheld(previous, settings), allowed, keptLines, agreedGuides };
      const isResending = previous?.paused === true ? true : previous?.isResending;
      const mirror = await setPublisher(context, { ...inherited, position, paused: false, isResending, runner });
      this.passes.start(project);
      return [...others, mirror];
    });

    this.auditGuideChange(previous, settings);
    if (previous !== undefined) await this.discard(previous);
    return this.update([project]);
  }

  /**
   * Stores what an organization has learned about a mirror's repository, such as a new address. It stays the same
   * mirror.
   */
  async relink(project: string, url: string, member: Membership): Promise<void> {
    const previous = findMirror(this.context, project);
    if (previous === undefined) return;
    await changeMirror(this.context, project, (mirror) => ({ ...mirror, url, member }));
    if (this.isRunHere(project)) this.passes.start(project);
    await this.discard(previous);
  }

  /**
   * Runs a new pass of these mirrors, or of all, since a running one may have missed the latest commit. It takes
   * over those that run on other nodes.
   * @param earlierPasses the passes whose changes the result leaves out
   */
  async update(
    projects?: readonly string[],
    earlierPasses = new Set(this.passes.listPasses()),
  ): Promise<readonly MirrorStatus[]> {
    await this.load();
    const isSelected = ({ project }: { readonly project: string }): boolean =>
      projects === undefined || projects.includes(project);

    const claimFailures = new Map<string, CallFailure>();
    const run = async (mirror: StoredMirror): Promise<void> => {
      const { project } = mirror;
      const onFailure = (error: unknown): unknown =>
        claimFailures.set(project, describeClaimFailure(toHubError(error)));
      if (this.takeover.isClaimable(mirror)) await this.takeover.claim(mirror).catch(onFailure);
      await this.passes.runNow(project);
    };
    await Promise.all(this.context.mirrors.all.filter(isSelected).map(run));

    return (await this.list()).filter(isSelected).map(({ lastPass, ...status }) => ({
      ...status,
      failure: claimFailures.get(status.project) ?? status.failure,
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
    // Once the guides were off, the operator has to agree to images and added pages again.
    const change = { guides, allGuides, ...(guides !== true && { images: undefined, addedGuides: undefined }) };
    const previous = new Map(projects.map((project) => [project, findMirror(this.context, project)]));
    await this.context.mirrors.update((all) =>
      all.map((mirror) => (projects.includes(mirror.project) ? { ...mirror, ...change } : mirror)),
    );
    for (const project of projects) {
      this.context.hub.audit.note('mirror_guides', { by: 'control', project, guides: guides === true ? 'on' : 'off' });
      if (guides !== true) this.auditAddedGuides(project, previous.get(project), []);
      this.passes.markOutdated(project);
    }
  }

  /** Changes whether these mirrors publish images, without a pass. */
  async setImages(projects: readonly string[], images: boolean | undefined, allImages?: boolean): Promise<void> {
    await this.load();
    const isAffected = ({ project, guides }: StoredMirror): boolean => projects.includes(project) && guides === true;
    await this.context.mirrors.update((all) =>
      all.map((mirror) => (isAffected(mirror) ? { ...mirror, images, allImages } : mirror)),
    );
    for (const project of projects) this.applyImageChange(project, images);
  }

  /** @returns whether the project is mirrored */
  async archive(project: string): Promise<boolean> {
    await this.load();
    const { archived } = await this.context.hub.mirrorAdmin.archive(project);
    if (!archived || findMirror(this.context, project) === undefined || !this.isRunHere(project)) return archived;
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
    await this.startOnce();
    const { clones, mirrors, process } = this.context;
    await this.removeUnusedClone(source);
    if (mirrors.all.length === 0 && clones.isIdle) await process.stop();
  }

  async close(): Promise<void> {
    const { clones, mirrors, process } = this.context;
    this.closing.abort(new HubError('going_away', 'The hub is stopping.'));
    clearInterval(this.nodeTimer);
    this.passes.close();
    this.follower.close();
    await process.stop();
    await this.sharing.close();
    await Promise.all([clones.settled(), mirrors.settled(), this.context.guides.settled()]);
  }

  /**
   * Finishes adding the mirrors that a crash or a failed write has interrupted. Adding takes two writes: the project's
   * publisher in the client table, and then the mirror in the list. A pending mirror that got its publisher is stored
   * now, and the others are dropped. Never rejects.
   */
  private async finishPending(): Promise<void> {
    const { context } = this;
    const finish = async (mirror: StoredMirror): Promise<void> => {
      const { project, publisher } = mirror;
      const isStored = (): boolean => findMirror(context, project)?.publisher === publisher;
      // This waits for an update that is still adding the mirror.
      if (!isStored()) await context.mirrors.settled();
      if (!isStored() && isPublisher(context, mirror)) {
        await context.mirrors.update((mirrors) => {
          if (isStored() || !isPublisher(context, mirror)) return mirrors;
          this.auditGuideChange(findMirror(context, project), mirror);
          this.passes.start(project);
          return [...mirrors.filter((other) => other.project !== project), mirror];
        });
      }
      await context.pending.remove(mirror);
    };
    for (const mirror of context.pending.all) await finish(mirror).catch((error: unknown) => this.logError(error));
  }

  private async pauseAll(): Promise<void> {
    await this.context.mirrors.update((all) => all.map(pauseMirror));
    await this.organizations.list.update((all) => all.map((organization) => ({ ...organization, paused: true })));
    await pauseChats(this.context.hub.engine);
    this.log.warn('mirrors and chats paused, because the database was restored to an older state');
  }

  /** Writes changes to the settings for guides and images to the audit log. */
  private auditGuideChange(previous: MirrorSettings | undefined, settings: MirrorSettings): void {
    const { project, guides = false } = settings;
    // With a limited consent, a mirror publishes fewer pages, so widening it is logged as turning guides on.
    const isWidened = previous !== undefined && hasLimitedGuides(previous) && !hasLimitedGuides(settings);
    const hadGuides = previous?.guides === true;
    if (guides !== hadGuides || isWidened)
      this.context.hub.audit.note('mirror_guides', { by: 'control', project, guides: guides ? 'on' : 'off' });
    this.auditAddedGuides(project, previous, settings.addedGuides ?? []);
    const hadImages = previous?.images === true;
    const gainsImages = previous !== undefined && hasLimitedImages(previous) && !hasLimitedImages(settings);
    if ((settings.images === true) !== hadImages || gainsImages) this.applyImageChange(project, settings.images);
  }

  private auditAddedGuides(project: string, previous: MirrorSettings | undefined, paths: readonly string[]): void {
    const added = paths.join(', ');
    if (added !== (previous?.addedGuides?.join(', ') ?? ''))
      this.context.hub.audit.note('mirror_added_guides', { by: 'control', project, added });
  }

  /** Writes the change to the audit log, and makes sure that the next pass isn't skipped. */
  private applyImageChange(project: string, images: boolean | undefined): void {
    this.context.hub.audit.note('mirror_images', { by: 'control', project, images: images === true ? 'on' : 'off' });
    this.passes.markOutdated(project);
  }

  /** Follows a change to the list, which another node may have made. */
  private async applyChanges(changed: readonly StoredMirror[]): Promise<void> {
    const selecting = this.context.guides.selectProjects();
    if (this.isStarted && this.context.sharing.nodeId !== undefined && !this.closing.signal.aborted) {
      this.passes.reconcile();
      this.follower.reconcile();
      // The next start deletes a clone that is left.
      for (const mirror of changed) this.removeUnusedClone(mirror).catch(() => undefined);
    }
    await selecting;
  }

  /** Follows the other nodes' passes, and their archiving. */
  private followClientTable(): void {
    if (!this.isStarted || this.closing.signal.aborted) return;
    this.follower.reconcile();

    const archived = this.context.hub.engine.clients.listArchivedProjects();
    if (archived === this.archivedProjects) return;
    this.archivedProjects = archived;
    void this.context.guides.selectProjects();

    // Delete this node's clones of the archived mirrors that other nodes run.
    for (const mirror of this.context.mirrors.all) {
      if (!archived.includes(mirror.project) || this.context.sharing.isRunHere(mirror)) continue;
      this.context.clones.use(mirror, removeClone).catch(() => undefined);
    }
  }

  /**
   * Makes the follower read a project's guides again, after something was hidden, redacted or unhidden. The node that
   * runs the mirror needs no such call, because it notices the change at its next check.
   */
  private outdate(project: string): void {
    if (!this.isRunHere(project)) this.follower.reconcile();
  }

  /** Watches the other runners, and takes over the mirrors of any that has fallen silent. */
  private checkNodes(): void {
    if (this.context.pending.all.length > 0) this.load().catch((error: unknown) => this.logError(error));

    const items = [...this.context.mirrors.all, ...this.organizations.list.all];
    const runners = items.map(({ runner }) => runner).filter((runner) => runner !== undefined);
    this.nodes.observe(runners.filter((runner) => runner !== this.context.sharing.nodeId));
    this.takeover.claimOrphans();
    void this.follower.reportReach();
  }

  private async removeUnusedClone(source: CloneSource): Promise<void> {
    const { clones, mirrors } = this.context;
    const isUsed = (): boolean => mirrors.all.some(({ url, folder }) => url === source.url && folder === source.folder);
    // Check again once it is this call's turn to use the clone, because a mirror may have been added meanwhile.
    if (!isUsed()) await clones.use(source, async (clone) => (isUsed() ? undefined : removeClone(clone)));
  }

  private logError(error: unknown): void {
    this.log.error(toHubError(error).message);
  }

  /** Describes a mirror whose settings this node doesn't have. It is stale if no other node can be running it. */
  private describeElsewhere(info: MirrorInfo): MirrorStatus {
    const { sharing } = this.context;
    const isLost = !sharing.isShared || info.checked_at === undefined;
    return { ...info, state: 'elsewhere', stale: info.stale || isLost };
  }

  private describe(mirror: StoredMirror, storedInfo: MirrorInfo | undefined): MirrorStatus {
    const { project, url, branch, followsDefault, folder, records, member } = mirror;
    const { guides, allGuides, addedGuides, images, allImages } = mirror;
    const info = storedInfo ?? { project, branch, stale: true };
    const settings = {
      project,
      url,
      branch,
      followsDefault,
      folder,
      records,
      member,
      guides,
      allGuides,
      addedGuides,
      images,
      allImages,
    };
    if (info.archived) return { ...info, state: 'archived', settings };

    const { lastPass, failure, otherDefaultBranch, succeededAt = info.checked_at } = this.passes.find(project) ?? {};
    const pause = describePause(mirror);
    if (pause === undefined && !this.context.sharing.isRunHere(mirror)) {
      const node = this.nodes.describe(mirror.runner);
      const remoteState = toRunState(info.stale, info.commit !== undefined);
      return { ...info, state: remoteState, settings, lastPass: this.findPass(project), node };
    }

    const state = pause ? 'paused' : toRunState(Boolean(failure), Boolean(lastPass));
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
    if (project === undefined || existing.project === project) return existing;
    throw new HubError('config', `This repository is already mirrored as ${existing.project}.`, {
      advice: `To change its project, first run: ctx hub mirror --remove ${existing.project}`,
    });
  }
}
