/**
 * Keeps the guides that readers get (pages such as a README) in step with the mirrors' settings, the results of their
 * passes, and the "holds". A hold keeps a guide from readers, because an operator has hidden or redacted it, or because
 * an entry that came from the same file is withheld.
 *
 * Adding a guide needs a plan from the mirror's clone (see `apply`). Taking one away doesn't wait for such a plan.
 */

import { getErrorMessage } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import type { GuideView } from '../../core/documents/guides/guide';
import { entryKey, isNoteKind, type StoredEntry } from '../../core/model/entry/entry';
import { getSourcePath } from '../../core/model/fields/parse';
import { GUIDE_HOLDS } from '../data-dir/guide-holds';
import type { MirrorSettings, StoredMirror } from '../data-dir/mirror-list';
import type { GuideStore } from '../guides/guide-store';
import type { HubContext } from '../server/common/hub-context';
import {
  addHolds,
  ALL_GUIDES,
  applyGuideMark,
  type GuideHold,
  type GuideMark,
  type HoldDetails,
} from '../state/guide-holds';
import type { SharedPass } from '../state/records';
import { type LogLine, parseMark } from '../store/log-reader';
import type { KeptLines } from '../withholding/kept-lines';
import { mergeWithheld } from '../withholding/merge-withheld';
import { isActiveHold, isHeldChapter } from '../withholding/published-pages';
import { rememberGuide } from './guide-lines';
import type { GuideRequest, GuideUpdate } from './messages';
import { type CloneReader, PublishedImages } from './published-images';
import { loadOnce } from './sharing/load-once';
import type { SharedState } from './sharing/shared-state';
import { StoredList } from './sharing/stored-list';

/** What the node that runs a mirror tells the other nodes about its guides. */
type GuideSource = Omit<SharedPass, 'has_findings'>;

export class PublishedGuides {
  readonly holds: StoredList<GuideHold>;
  readonly images: PublishedImages;
  private hasLoadedHolds = false;
  private hasFailedToLoad = false;
  /** The projects whose guides the store may have. */
  private projects: ReadonlySet<string> = new Set();
  /** A counter for each project. See `getRevision`. */
  private readonly revisions = new Map<string, number>();
  /**
   * The commit that each project's guides were last read from, or none if they were removed since. It is missing until
   * a pass on this node has dealt with them.
   */
  readonly sources = new Map<string, GuideSource>();
  /** The commit that each project's index was last built from in this process. */
  readonly indexedCommits = new Map<string, string>();
  /** Runs the reactions to new log lines and holds, one at a time. */
  private readonly logEvents = new SerialQueue();

  /** @throws HubError if the holds can't be read, in which case nothing is published */
  readonly load = loadOnce(async () => {
    await this.holds.load().catch((error: unknown) => {
      this.hasFailedToLoad = true;
      throw error;
    });
    this.hub.withheldRecorder.recordHolds(this.holds.all);
    // Drop the indexes, because another node may have published later commits meanwhile. One without `keptLines` stays,
    // because the mirror's next pass recovers those lines from it (see `recoverKeptLines`).
    const rebuilt = this.sharing.isShared ? this.listMirrors().filter(({ keptLines }) => keptLines !== undefined) : [];
    for (const { project } of rebuilt) await this.discard(project).catch(this.onError);
    this.hasLoadedHolds = true;
    await this.selectProjects();
    // An entry or a guide may have been marked while this process was stopped.
    for (const project of this.projects) await this.enforce(project);
  });

  constructor(
    private readonly hub: Pick<HubContext, 'engine' | 'hiddenEntries' | 'withheldRecorder'>,
    private readonly store: GuideStore,
    private readonly listMirrors: () => readonly StoredMirror[],
    { getPath, readBlob }: CloneReader,
    private readonly sharing: SharedState,
    private readonly onOutdated: (project: string) => void,
    private readonly onError: (error: unknown) => void,
  ) {
    this.holds = new StoredList(GUIDE_HOLDS, sharing, (changed) => this.applyHolds(changed));
    this.images = new PublishedImages(hub, {
      readBlob,
      findClone(project) {
        const mirror = listMirrors().find((candidate) => candidate.project === project);
        return mirror?.images === true && store.isPublished(project) ? getPath(mirror) : undefined;
      },
      listActiveHolds: (project) => this.listActiveHolds(project),
    });
    hub.engine.onCommit((lines) => {
      if (this.projects.size === 0) return;
      for (const line of lines) this.follow(line);
    });
  }

  /** Stops serving, and deletes, the guides of every mirror that may not publish them now. */
  async selectProjects(): Promise<void> {
    // The mirrors are loaded before the holds. Going on in between would select no project, and delete every index.
    if (!this.hasLoadedHolds && !this.hasFailedToLoad) return;

    const hiddenProjects = this.holds.all.filter(({ path }) => path === ALL_GUIDES).map(({ project }) => project);
    const stopped = new Set([...this.hub.engine.clients.listArchivedProjects(), ...hiddenProjects]);
    const mayPublish = ({ project, guides, paused, member }: StoredMirror): boolean => {
      // Without a token, a repository that has turned private looks missing, so any pause stops the guides.
      const isPaused = paused || member?.pause !== undefined;
      return guides === true && !isPaused && !stopped.has(project);
    };
    const mirrors = this.hasLoadedHolds ? this.listMirrors().filter(mayPublish) : [];

    const previous = this.projects;
    this.projects = new Set(mirrors.map(({ project }) => project));
    for (const project of previous) if (!this.projects.has(project)) this.outdate(project);
    const selecting = this.store.setProjects(mirrors);
    this.images.prune();
    await selecting.catch(this.onError);
  }

  /**
   * Returns a number that changes whenever a plan of the project's guides becomes outdated. If a guide is hidden while
   * a pass is planning, for example, `apply` sees the new number and drops the plan, which would publish the guide
   * again.
   */
  getRevision(project: string): number {
    return this.revisions.get(project) ?? 0;
  }

  /** @returns undefined if the project has no index */
  async listPaths(project: string): Promise<readonly string[] | undefined> {
    const indexed = await this.store.describe(project);
    return indexed && [...indexed.hashes.keys()];
  }

  /** @returns undefined if readers don't have it */
  async read(project: string, path: string): Promise<GuideView | undefined> {
    if (!this.projects.has(project)) return undefined;
    return (await this.store.worker.call('read', project, path)) ?? undefined;
  }

  async lacksIndex({ project, guides }: MirrorSettings): Promise<boolean> {
    if (guides === true && !this.hasLoadedHolds) return true;
    return this.projects.has(project) && (await this.store.describe(project)) === undefined;
  }

  /** Lists a project's holds. One for an entry's source file is included only while that entry is withheld. */
  listHolds(project: string): readonly GuideHold[] {
    return this.holds.all.filter((hold) => hold.project === project && this.isInEffect(hold));
  }

  /** Like `listHolds`, but without the redactions that an operator has released. */
  listActiveHolds(project: string): readonly GuideHold[] {
    const { allowed = [] } = this.listMirrors().find((mirror) => mirror.project === project) ?? {};
    return this.listHolds(project).filter((hold) => isActiveHold(hold, allowed));
  }

  /** Gathers what the mirror process needs to plan a project's guides. */
  async prepare(project: string, keptLines: KeptLines | undefined, hasImages: boolean): Promise<GuideRequest> {
    const loadError = await this.load().then(() => undefined, getErrorMessage);
    await this.settled();
    const holds = this.listHolds(project);
    const isHidden = holds.some(({ path }) => path === ALL_GUIDES);
    const indexed = await this.store.describe(project);
    return {
      holds,
      keptLines,
      indexFile: this.store.getFile(project),
      hashes: indexed?.hashes ?? new Map(),
      chapters: indexed?.chapters ?? [],
      refusal: isHidden ? `The project is hidden. To undo that: ctx hub unhide --project ${project}` : loadError,
      images: hasImages ? this.images.prepare(project) : undefined,
    };
  }

  /**
   * Stores a pass's changes to a project's guides and images.
   * @returns false if the update was planned before the present revision, and so wasn't applied
   */
  async apply(project: string, update: GuideUpdate, revision: number, signal: AbortSignal): Promise<boolean> {
    const { changed, removed, sources, chapters, waiting, isFirst } = update;
    await this.storeHolds(sources);
    signal.throwIfAborted();
    if (revision !== this.getRevision(project)) return false;

    this.store.setWaiting(project, waiting);
    this.images.set(project, update.images);
    if (isFirst || chapters !== undefined || changed.length + removed.length > 0)
      await this.store.apply(project, { changed, removed, chapters });
    await this.images.remember(project);
    return true;
  }

  /** Takes all of a project's guides away until its next successful pass. */
  async clear(project: string): Promise<void> {
    this.outdate(project);
    this.sources.set(project, {});
    this.images.set(project);
    if ((await this.listPaths(project)) !== undefined) await this.takeDownAll(project);
  }

  /** Removes all of a project's guides, but leaves an empty index, so that searches don't report it as missing. */
  async takeDownAll(project: string): Promise<void> {
    this.store.setWaiting(project, []);
    this.images.set(project);
    const removed = await this.listPaths(project);
    if (removed?.length !== 0) await this.store.apply(project, { changed: [], removed: removed ?? [] });
  }

  /** Deletes the index, so that searches say that they couldn't search the project. */
  discard(project: string): Promise<void> {
    this.images.set(project);
    return this.store.discard(project);
  }

  async mark(mark: GuideMark, details?: HoldDetails): Promise<void> {
    await this.load();
    await this.holds.update((holds) => applyGuideMark(holds, mark, details));
  }

  /** Copies a project's holds to the paths that their files have after the mirror's folder has changed. */
  async copyHolds(previous: MirrorSettings, settings: MirrorSettings): Promise<void> {
    if (previous.folder === settings.folder) return;
    await this.load();
    if (!this.holds.all.some(({ project }) => project === settings.project)) return;
    await this.holds.update((holds) => mergeWithheld({ mirrors: [previous], holds }, { mirrors: [settings] }).holds);
  }

  /** Resolves when the log's lines so far have taken effect. */
  settled(): Promise<void> {
    return this.logEvents.settled();
  }

  /** Applies the holds that an operator has added or removed, on any node. */
  private async applyHolds(changed: readonly GuideHold[]): Promise<void> {
    this.hub.withheldRecorder.recordHolds(this.holds.all);
    if (!this.hasLoadedHolds) return;
    const holds = changed.filter((hold) => this.isInEffect(hold));
    const projects = new Set(holds.map(({ project }) => project));
    if (projects.size === 0) return;

    for (const hold of holds) this.rememberMissingLines(hold);
    for (const { project, entry } of holds) if (entry === undefined) this.outdate(project);
    await Promise.all([this.selectProjects(), ...[...projects].map((project) => this.enforce(project))]);
    for (const project of projects) this.onOutdated(project);
  }

  /**
   * Adds a guide's lines to a hold that lacks them. The node that took the operator's command may have had no index to
   * read them from, so the node that runs the mirror does it.
   */
  private rememberMissingLines(hold: GuideHold): void {
    const { project, path, cause, lines, hasErasedLines } = hold;
    const hasLineHashes = lines !== undefined || hasErasedLines !== undefined;
    if (cause === 'source' || path === ALL_GUIDES || hasLineHashes) return;

    const mirror = this.listMirrors().find((candidate) => candidate.project === project);
    const isActive = (): boolean => this.listActiveHolds(project).includes(hold);
    const isRunHere = this.sharing.isShared && mirror !== undefined && this.sharing.isRunHere(mirror);
    if (!isRunHere || !isActive()) return;

    // Start reading now, because the caller is about to take the guide out of the index.
    const reading = this.read(project, path).catch(this.onError);
    const remember = async (): Promise<void> => {
      const guide = await reading;
      if (guide === undefined || !isActive()) return;
      const mark = { project, path, mark: cause };
      const { details } = await rememberGuide(this.hub.engine, mark, guide, this.listHolds(project));
      // An operator may have unhidden it meanwhile.
      await this.holds.update((holds) => holds.map((other) => (other === hold ? { ...hold, ...details } : other)));
    };
    this.logEvents.run(remember).catch(this.onError);
  }

  /**
   * A pass stores a hold for every entry that came from a guide's file. It applies only while that entry is withheld.
   */
  private isInEffect({ project, entry }: GuideHold): boolean {
    return entry === undefined || this.hub.hiddenEntries.keys.has(entryKey({ origin: project, id: entry }));
  }

  /** Makes `apply` drop any plan that is being made now. See `getRevision`. */
  private outdate(project: string): void {
    this.revisions.set(project, this.getRevision(project) + 1);
  }

  /**
   * Takes the guides that are held back out of the index.
   * @param withheldIds the versions that readers have just lost. Their chapters go too, until a pass finds that their
   * record is still published.
   */
  private async enforce(project: string, withheldIds: readonly string[] = []): Promise<void> {
    const paths = this.listActiveHolds(project).map(({ path }) => path);
    const ids = new Set(withheldIds);
    if (paths.length + ids.size > 0)
      await this.store.takeDown(project, paths, ({ recordIds }) => isHeldChapter(recordIds, ids));
    await this.images.remember(project);
  }

  /** Adds holds to the stored list, unless it has them all. */
  private async storeHolds(added: readonly GuideHold[]): Promise<void> {
    if (added.length > 0 && addHolds(this.holds.all, added).length > this.holds.all.length)
      await this.holds.update((holds) => addHolds(holds, added));
  }

  /** Reacts to a new line of the log at once, because an entry can be shared and retracted between two passes. */
  private follow(line: LogLine): void {
    const mark = line.type === 'mark' ? parseMark(line) : undefined;
    const { origin: project } = mark ?? line;
    if (!this.projects.has(project)) return;
    if (mark === undefined) {
      this.followEntry(project, line);
      return;
    }

    // Notes don't change what readers get. Any other mark redacts, hides or unhides entries.
    if (isNoteKind(mark.kind)) return;
    const withheldIds = mark.kind === 'shown' ? [] : mark.ids;
    this.outdate(project);
    this.logEvents.run(() => this.enforce(project, withheldIds)).catch(this.onError);
    this.onOutdated(project);
  }

  /** If a new entry names a published guide as its source, stores a hold that applies once the entry is withheld. */
  private followEntry(project: string, line: LogLine): void {
    const { id, content } = JSON.parse(Buffer.from(line.bytes).toString()) as StoredEntry;
    const path = getSourcePath(content);
    if (path === undefined) return;

    const storeIfGuide = async (): Promise<void> => {
      const guidePaths = await this.listPaths(project);
      if (guidePaths?.includes(path) === true) await this.storeHolds([{ project, path, cause: 'source', entry: id }]);
    };
    this.logEvents.run(storeIfGuide).catch(this.onError);
  }
}
