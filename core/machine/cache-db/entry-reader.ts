/**
 * Turns stored versions into the entry views that lists, searches and pages show. It gathers the facts that
 * `buildEntryView` needs, such as an entry's other versions and its flag, from a client's cache or the hub's index.
 */

import { lazy } from '../../base/lazy';
import { type StoredEntry, entryKey } from '../../model/entry/entry';
import type { HeldFiles, HeldState } from '../../model/entry/held-files';
import {
  buildConversation,
  type Conversation,
  MAX_SHOWN_NOTES,
  NO_CONVERSATION,
  type Note,
} from '../../model/entry/notes';
import { isOpenProposal } from '../../model/entry/stage';
import type { Tally } from '../../model/entry/tally';
import {
  type Lifecycle,
  type Version,
  type Versions,
  describeVersion,
  isDraft,
  type VersionName,
} from '../../model/lifecycle/lifecycle';
import { type NoteAnswer, NoteThread } from '../../model/lifecycle/note-thread';
import { findReplacedReferences } from '../../model/lifecycle/references';
import { buildVersionHistory, type VersionHistory } from '../../model/lifecycle/version-history';
import type { EntryFlags } from '../../model/sync/entry-flags';
import { countVoices } from '../../reading/view/count-stances';
import {
  type ReplyFacts,
  type ShareFacts,
  type FileEntry,
  type ReceivedView,
  buildEntryView,
  type EntryView,
  listNumberedVersions,
  toFileVersion,
  type FlaggedView,
  type VersionFacts,
} from '../../reading/view/entry-view';
import type { Sqlite } from '../database/sqlite';
import { selectSyncProgress } from './entry-cache';
import { createPrematurityTest, selectFlags } from './flag-queries';
import { selectFlaggedBy, selectNotes } from './note-table';
import type { CachedEntry } from './queries';
import { hasRepliesAfter, hasStances, ReplyQueries } from './reply-queries';
import { type CheckoutEntries, CachedVersions } from './version-source';

/** What a checkout adds to the cache. */
export interface CheckoutFacts extends CheckoutEntries {
  /** The project's name on the hub. */
  readonly project: string;
  /** Finds the state of a shared entry or rule that is read from the cache, because no entry file has it. */
  readonly getVersionShare: (id: string) => ShareFacts | undefined;
}

interface ReaderOptions {
  readonly canRead?: ((entry: StoredEntry) => boolean) | undefined;
  readonly checkout?: CheckoutFacts | undefined;
  /** The hub knows these itself. A cache has those that the hub last reported. */
  readonly archivedProjects?: readonly string[] | undefined;
  /** The files that a mirror couldn't publish. Like `archivedProjects`, only the hub passes these. */
  readonly heldFiles?: HeldFiles | undefined;
  /** Finds an entry's place in the export. */
  readonly locate?: ((entry: StoredEntry) => Pick<FileEntry, 'file' | 'line'>) | undefined;
}

/** Everything that is known about the versions of one entry. */
export interface EntryHistory extends Pick<Lifecycle, 'shown' | 'versions'> {
  readonly entry: ReceivedView;
  readonly newest: StoredEntry;
  readonly changes: VersionHistory;
  /**
   * The version that readers are shown of the first entry in the `Replaces` field, even if the replacement hasn't taken
   * effect.
   */
  readonly predecessor: Version | undefined;
}

export interface FlagAnswer extends NoteAnswer {
  /** The entry's newest version. */
  readonly entry: ReceivedView;
}

const NO_IDS: ReadonlySet<unknown> = new Set();

/**
 * Describes entries with their stage, flag and history. Use an instance for one transaction only. It loads just what
 * the requested entries need.
 */
export class EntryReader {
  /** The shared versions, as readers in other projects get them. */
  readonly shared: CachedVersions;
  /** The same, except that the checkout's files take the place of their shared versions. */
  readonly inCheckout: CachedVersions;
  readonly getFlags = lazy((): EntryFlags => (this.sql === undefined ? {} : selectFlags(this.sql)));
  readonly getArchivedProjects = lazy(
    (): ReadonlySet<string> => new Set(this.options.archivedProjects ?? this.readSyncProgress()?.archived),
  );
  readonly getHeldFiles = lazy((): HeldFiles => this.options.heldFiles ?? this.readSyncProgress()?.held ?? {});
  private readonly hasReplies = lazy((): boolean => this.sql !== undefined && hasRepliesAfter(this.sql, 0));
  private readonly hasStances = lazy((): boolean => this.sql !== undefined && hasStances(this.sql));

  /** @param sql undefined if the project has no cache */
  constructor(
    private readonly sql: Sqlite | undefined,
    private readonly options: ReaderOptions = {},
  ) {
    const { canRead, checkout } = options;
    this.shared = new CachedVersions(sql, { canRead, nowMs: Date.now() });
    this.inCheckout = checkout === undefined ? this.shared : this.shared.withCheckout(checkout);
  }

  /** @param ambiguousIds the IDs that several projects use */
  describe(row: CachedEntry, ambiguousIds = NO_IDS, facts?: Pick<VersionFacts, 'inCheckout' | 'share'>): ReceivedView {
    const { entry: version } = row;
    const { checkout, locate } = this.options;
    const isInFiles = facts !== undefined || checkout?.find(version) !== undefined;
    const lifecycle = this.findLifecycle(row, isInFiles ? this.shared : this.inCheckout);

    // The newest version may be a draft of another type, to which a flag never moves. It then gets the flag of the
    // version that readers are shown.
    const flags = this.getFlags();
    let flag = flags[entryKey(version)];
    if (row.newestId === undefined) flag ??= flags[entryKey(lifecycle.shown)];

    return buildEntryView({
      version,
      lifecycle,
      predecessors: this.shared.lifecycles.listPredecessors(lifecycle),
      flag,
      replies: this.describeReplies(() => this.shared.loadVersions(row)),
      share: version.origin === checkout?.project ? checkout.getVersionShare(version.id) : undefined,
      name: ambiguousIds.has(version.id) ? entryKey(version) : undefined,
      location: locate?.(version),
      isProjectArchived: this.getArchivedProjects().has(version.origin),
      held: lifecycle.versions.at(-1)?.id === version.id ? this.findHeldState(lifecycle) : undefined,
      ...facts,
    });
  }

  /** Like {@link describe}. An operator can open a hidden version, which isn't in the index. */
  describeVersion(entry: StoredEntry): ReceivedView {
    return this.describe(this.findRow(entry));
  }

  /** Describes entries by their newest version. */
  describeNewest(entries: readonly Versions[]): ReceivedView[] {
    const views: ReceivedView[] = [];
    for (const versions of entries) {
      const row = this.shared.findRow(versions.at(-1) ?? versions[0]);
      if (row !== undefined) views.push(this.describe(row));
    }
    return views;
  }

  /** Describes entries from a checkout's files, each with what the cache knows about its shared versions. */
  describeFiles(entries: readonly { file: FileEntry; share: ShareFacts }[], ambiguousIds = NO_IDS): EntryView[] {
    const origin = this.options.checkout?.project ?? '';
    const numberedVersions = entries.map(({ share }) => listNumberedVersions(share.versions));
    const firstVersions = numberedVersions.map((versions) => versions.find(({ redacted }) => redacted !== true));
    const firstSequences = firstVersions.filter((first) => first !== undefined).map(({ sequence }) => sequence);
    // Load the shared versions by number, but match them by ID. After a restore, a number may belong to another entry.
    const loaded = this.shared.loadBySequence(firstSequences);
    const versionsByKey = new Map(loaded.map((versions) => [entryKey(versions[0]), versions]));

    return entries.map(({ file, share }, index) => {
      const name = { origin, id: file.id };
      const first = { origin, id: firstVersions[index]?.id ?? '' };
      const mayHaveHiddenFirst = (numberedVersions[index]?.length ?? 0) > 1;
      const sharedVersions =
        versionsByKey.get(entryKey(first)) ?? (mayHaveHiddenFirst ? this.shared.findVersions(first) : undefined);
      const shared = sharedVersions && this.shared.lifecycles.describe(sharedVersions);
      const newestId = numberedVersions[index]?.at(-1)?.id ?? '';
      return buildEntryView({
        file,
        lifecycle: this.inCheckout.lifecycles.find(name) ?? describeVersion(toFileVersion(file, origin)),
        shared,
        held: shared === undefined ? this.getHeldFiles()[entryKey(name)] : this.findHeldState(shared),
        flag: this.getFlags()[entryKey({ origin, id: newestId })],
        replies: this.describeReplies(() => sharedVersions),
        share,
        name: ambiguousIds.has(file.id) ? entryKey(name) : undefined,
        isProjectArchived: this.getArchivedProjects().has(origin),
      });
    });
  }

  /** @param name any of the entry's versions */
  readHistory(name: VersionName): EntryHistory | undefined {
    const { lifecycles } = this.shared;
    const lifecycle = lifecycles.find(name);
    const row = lifecycle && this.shared.findRow(lifecycle.versions.at(-1) ?? name);
    if (lifecycle === undefined || row === undefined) return undefined;

    const { shown, versions } = lifecycle;
    const [replaced] = findReplacedReferences(shown.content);
    return {
      entry: this.describe(row),
      newest: row.entry,
      shown,
      versions,
      changes: buildVersionHistory(lifecycles, lifecycle),
      predecessor: replaced && lifecycles.find({ origin: replaced.origin ?? name.origin, id: replaced.id })?.shown,
    };
  }

  /** Like the `changes` of {@link readHistory}, but also for a hidden version. */
  listChanges(entry: StoredEntry): VersionHistory {
    return buildVersionHistory(this.shared.lifecycles, this.findLifecycle(this.findRow(entry), this.shared));
  }

  /**
   * Lists the entries that have a flag, including obsolete ones.
   * @param origin limits them to one project
   * @param isWanted saves describing the others
   */
  listFlagged(origin?: string, isWanted: (versions: Versions) => boolean = () => true): FlaggedView[] {
    const entries = new Set<Versions>();
    for (const key of Object.keys(this.getFlags())) {
      const [project = '', id = ''] = key.split('/');
      if (origin !== undefined && project !== origin) continue;
      const versions = this.shared.findVersions({ origin: project, id });
      if (versions !== undefined && isWanted(versions)) entries.add(versions);
    }
    return this.describeNewest([...entries]).filter((entry): entry is FlaggedView => entry.flag !== undefined);
  }

  /**
   * Lists an entry's flags and answers, oldest first.
   * @param name any of the entry's versions
   */
  listNotes(name: VersionName): Note[] {
    const versions = this.shared.findVersions(name);
    if (versions === undefined) return [];
    const notes = this.loadThread(versions).list();

    // Until its first sync, an upgraded cache may have a flag without its note. See `SyncProgress.lacksNotes`.
    const flag = this.getFlags()[entryKey(versions.at(-1) ?? name)];
    if (flag === undefined) return notes;
    const isFlagListed = notes.some(({ isOpen, client }) => isOpen && client === flag.client);
    if (isFlagListed) return notes;
    // Such a flag has no stored position or time.
    return [...notes, { sequence: 0, kind: flag.kind, client: flag.client, at: '', text: flag.reason, isOpen: true }];
  }

  /**
   * Loads an entry's replies, flags and answers.
   * @param name any of the entry's versions
   */
  loadConversation(name: VersionName, limit = MAX_SHOWN_NOTES): Conversation {
    const versions = this.shared.findVersions(name);
    if (versions === undefined) return NO_CONVERSATION;
    const replies = this.getReplyQueries()?.listNewest(versions, limit) ?? NO_CONVERSATION.replies;
    return buildConversation(this.listNotes(name), replies, limit);
  }

  /**
   * Counts who agrees with a text, and who objects.
   * @param content by default, the entry's newest
   */
  countVoices(name: VersionName, content: string | undefined): Tally | undefined {
    const versions = this.shared.findVersions(name);
    const replies = versions && this.getReplyQueries()?.listStances(versions);
    return replies && countVoices(replies, versions, [content ?? versions.at(-1)?.content ?? '']);
  }

  /** Lists what other users did about a person's flags, newest first. */
  listFlagAnswers(client: string): FlagAnswer[] {
    const names = this.sql === undefined ? [] : selectFlaggedBy(this.sql, client);
    const answers: FlagAnswer[] = [];
    for (const versions of new Set(names.map((name) => this.shared.findVersions(name)))) {
      if (versions === undefined) continue;
      const answer = this.loadThread(versions).findAnswer(client);
      if (answer === undefined) continue;
      for (const entry of this.describeNewest([versions])) answers.push({ ...answer, entry });
    }
    return answers.sort((a, b) => b.sequence - a.sequence);
  }

  /**
   * Loads an entry's flags and answers. Only those on versions of the entry's current type are included, because a
   * version of another type may have other readers.
   */
  private loadThread(versions: Versions): NoteThread<Version> {
    const [{ origin }] = versions;
    const notes = this.sql === undefined ? [] : selectNotes(this.sql, origin, this.shared.listIds(versions));
    const types = [versions.at(-1)?.type, versions.findLast((version) => !isDraft(version))?.type];
    const readableNotes = notes.filter(({ type }) => types.includes(type));
    return new NoteThread(versions, readableNotes, createPrematurityTest(this.shared));
  }

  /**
   * Finds why a mirror couldn't publish the entry's file. Ignores reports on versions before the one that readers get.
   */
  private findHeldState({ versions, shown }: Lifecycle): HeldState | undefined {
    const held = this.getHeldFiles();
    const heldVersion = versions.find((version) => version.sequence >= shown.sequence && entryKey(version) in held);
    return heldVersion && held[entryKey(heldVersion)];
  }

  private getReplyQueries(): ReplyQueries | undefined {
    return this.sql !== undefined && this.hasReplies() ? new ReplyQueries(this.sql, this.shared) : undefined;
  }

  /** Loads the versions only if the cache has any replies. */
  private describeReplies(loadVersions: () => Versions | undefined): ReplyFacts | undefined {
    const queries = this.getReplyQueries();
    const versions = queries && loadVersions();
    const count = versions && queries.count(versions);
    if (queries === undefined || versions === undefined || !count) return undefined;

    const isProposal = isOpenProposal(this.shared.lifecycles.describe(versions).fields);
    const lastAt = isProposal ? queries.findLastTime(versions) : undefined;
    return { count, versions, lastAt, stances: this.hasStances() ? queries.listStances(versions) : [] };
  }

  private readSyncProgress() {
    return this.sql && selectSyncProgress(this.sql);
  }

  private findRow(entry: StoredEntry): CachedEntry {
    const row = this.shared.findRow(entry);
    return { newestId: undefined, declaredStage: undefined, ...row, entry };
  }

  private findLifecycle(row: CachedEntry, source: CachedVersions): Lifecycle {
    const versions = source.loadVersions(row);
    const includesRow = versions?.some(({ id }) => id === row.entry.id) === true;
    return includesRow ? source.lifecycles.describe(versions) : describeVersion(row.entry);
  }
}
