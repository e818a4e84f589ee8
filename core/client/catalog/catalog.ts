/**
 * The one way to read entries, for the CLI, agents and the editor. `Checkout` is its counterpart for writing.
 *
 *     const catalog = new Catalog({ paths, project, env });
 *     const { entries } = await catalog.list({ kind: 'decision', stage: 'current' });
 *
 * A catalog reads the project's files once, so open a new one for each command or request. It never syncs.
 */

import { compareNaturally } from '../../base/compare-naturally';
import { HubError, onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { type GuideView, parseGuideReference } from '../../documents/guides/guide';
import { isPage } from '../../documents/guides/page-names';
import { selectSyncProgress, type SyncProgress } from '../../machine/cache-db/entry-cache';
import { EntryReader, type EntryHistory, type FlagAnswer } from '../../machine/cache-db/entry-reader';
import { selectEntryUpTo, selectNumberedVersion } from '../../machine/cache-db/feed-queries';
import {
  type ForYou,
  type ForYouQuery,
  listOpenFlags,
  mayHaveForYou,
  mayHaveOpenFlags,
  type OpenFlag,
  type MentionedEntry,
  type RepliedEntry,
  selectForYou,
  type Answer,
  type DecidedProposal,
} from '../../machine/cache-db/for-you';
import { type Backlog, type ImportOrder, selectImported } from '../../machine/cache-db/import-queries';
import { selectNote, selectNotedBy } from '../../machine/cache-db/note-table';
import { type ProjectTotals, selectProjectTotals, selectEntryCounts } from '../../machine/cache-db/project-totals';
import { selectEntriesSince, type CachedEntry } from '../../machine/cache-db/queries';
import { selectReply } from '../../machine/cache-db/reply-table';
import { preloadDatabase } from '../../machine/database/database';
import type { Sqlite } from '../../machine/database/sqlite';
import type { Env } from '../../machine/files/platform';
import { findShortIds } from '../../machine/lookup/agent-ids';
import { type LookupPolicy, type FoundEntry, lookUpEntries } from '../../machine/lookup/find-entry';
import { isDerivedId } from '../../model/context-files/model';
import { type StoredEntry, entryKey } from '../../model/entry/entry';
import { ENTRY_TYPES, type EntryType } from '../../model/entry/entry-types';
import { type Conversation, getReplyText, NO_CONVERSATION, type Note } from '../../model/entry/notes';
import type { ArrivedEntry } from '../../model/entry/read-mark';
import { isOpenProposal, type RelatedEntry } from '../../model/entry/stage';
import { isDocument } from '../../model/entry/stage-notes';
import type { Tally } from '../../model/entry/tally';
import { addAwaited } from '../../model/lifecycle/asked-users';
import type { Recipient } from '../../model/lifecycle/audience';
import type { VersionName, Lifecycle } from '../../model/lifecycle/lifecycle';
import { findNewsInEffect } from '../../model/lifecycle/news';
import { type EntryReference, findUntitledReferences, insertReferenceTitles } from '../../model/lifecycle/references';
import { HELD_GUIDE_NOTICE } from '../../model/protocol/guide-search';
import type { Cursor } from '../../model/protocol/log-line';
import type { SearchAnswer } from '../../reading/search/answer';
import { isGuideHit, listEntryHits } from '../../reading/search/guide-hits';
import type { Query } from '../../reading/search/query';
import type { Hit } from '../../reading/search/rank';
import { describeUnknownProject } from '../../reading/search/unknown-project';
import type { EntryQuery, MixedQuery } from '../../reading/view/entry-query';
import { type EntryView, type FileEntry, getFirstVersionName, type ReceivedView } from '../../reading/view/entry-view';
import { KNOWN_USERS } from '../cache/mention-state';
import { createProjectCache, hasNarrowSubscription } from '../cache/project-cache';
import type { ProgressListener } from '../guides/indexed-guide';
import { toFileEntry } from '../local-index/indexed-entry';
import type { ProjectPaths } from '../project/project-directory';
import { findStaleCopies } from '../project/stale-copies';
import { readShareStates, type ShareStates } from '../share-states/indexed-states';
import { listProjectNames } from '../state/connected-projects';
import type { Connection } from '../state/connection-file';
import { type AnswerOptions, answerQuery } from './answer-query';
import { CatalogSource, type CatalogOptions } from './catalog-source';
import type { CheckoutGuides } from './checkout-guides';
import { type SearchOptions, searchEntries, type Candidates, findCandidates } from './entry-search';
import { type FeedQuery, type Feed, scanFeed, listStoredSequences, loadFeed, loadSharedEntries } from './feed';
import { markForgotten } from './forgotten-proposals';
import { listMirroredGuides, readHubGuide } from './hub-guides';
import { type Listing, sortInFileOrder, listEntries } from './list-entries';
import { loadByReferences, toEntrySource } from './lookup-source';
import { type ProjectContents, loadProjectContents, type Category } from './project-contents';
import type { QueryAccess } from './query-access';
import { listSharedRecordPaths, RecordNames } from './record-names';
import { loadRelatedEntries, type RelatedEntries } from './related-entries';
import type { RuleMode } from './rule-entries';
import { listPipedIds, listShortIds, withOwnUsableLabel, withUsableLabel, withUsableLabels } from './short-ids';
import { listSequences } from './snapshot';

export type { OpenFlag };

/** Keeps one view of each version, in the order in which the versions first appear. */
const dropRepeats = (entries: readonly ReceivedView[]): ReceivedView[] => [
  ...new Map(entries.map((entry) => [entry.sequence, entry])).values(),
];

/** Counts the open flags of another of the user's projects, whose folder may be gone. */
export async function countOpenFlags(connection: Connection, env: Env): Promise<number> {
  const { entries } = createProjectCache(env, connection, () => undefined);
  const { project, client } = connection;
  const flags = await entries.read((sql) => listOpenFlags(new EntryReader(sql), project, { client, projects: [] }));
  return flags?.length ?? 0;
}

export class Catalog {
  private readonly source: CatalogSource;
  private readonly getRecordNames = lazy(() => new RecordNames(this.source));

  constructor(readonly options: CatalogOptions) {
    this.source = new CatalogSource(options);
  }

  get paths(): ProjectPaths {
    return this.options.paths;
  }

  get project(): string {
    return this.options.project;
  }

  /** The project whose cache is read. */
  get reader(): ProjectPaths {
    return this.source.reader;
  }

  /** Set if a query has had to do without the cache, so that its result may lack entries. */
  get cacheError(): HubError | undefined {
    return this.source.cacheError;
  }

  /** Reports a problem, unless this catalog has already reported it. */
  readonly warn = (message: string): void => this.source.warn(message);

  /**
   * Warns about folders that may contain decision records, but were left out. Only a full list or an empty result needs
   * that.
   */
  async warnAboutDoubts({ source, types = ENTRY_TYPES, project }: EntryQuery = {}): Promise<void> {
    const isUnfiltered = source === undefined && project === undefined;
    if (!isUnfiltered || !types.includes('decision')) return;
    const checkedRecords = await this.source.checkRecords();
    checkedRecords?.doubts.forEach(this.warn);
  }

  async list(query: EntryQuery = {}, rules?: RuleMode): Promise<Listing> {
    await this.warnAboutDoubts(query);
    return this.source.withRuleStates(
      () => listEntries(this.source, query, rules),
      ({ entries }) => entries,
    );
  }

  /**
   * Searches only entries.
   * @returns the best match first
   * @throws HubError if nothing matches and the cache is unusable
   */
  async search(text: Query, query: EntryQuery = {}, options: SearchOptions = {}): Promise<readonly Hit<EntryView>[]> {
    return (await this.runSearch(query, () => searchEntries(this.source, text, query, options))).entries;
  }

  /**
   * Like {@link search}, for a question that a person or an agent asks. It also finds guides, and favors this project.
   */
  answer(text: Query, query: MixedQuery = {}, options: AnswerOptions = {}): Promise<SearchAnswer<EntryView>> {
    return this.runSearch(query, () => answerQuery(this.source, text, query, options));
  }

  private async runSearch(
    query: EntryQuery,
    search: () => Promise<SearchAnswer<EntryView>>,
  ): Promise<SearchAnswer<EntryView>> {
    const listEntriesOf = ({ results, entries }: SearchAnswer<EntryView>): EntryView[] =>
      [...listEntryHits<EntryView>(results), ...entries].map(({ entry }) => entry);
    const answer = await this.source.withRuleStates(search, listEntriesOf);
    if (answer.entries.length === 0) await this.warnAboutDoubts(query);

    const addChangedSource = await this.checkSources(listEntriesOf(answer));
    return {
      ...answer,
      results: answer.results.map((hit) => (isGuideHit(hit) ? hit : { ...hit, entry: addChangedSource(hit.entry) })),
      entries: answer.entries.map((hit) => ({ ...hit, entry: addChangedSource(hit.entry) })),
    };
  }

  /**
   * Finds a guide by a reference such as `shop/docs/jobs.md:41`. A guide is a page such as a README.
   * @param getAccess called if the checkout has no such guide, to find out whether the hub may be asked
   * @throws HubError if that guide was left out, or the hub couldn't be asked
   */
  async getGuide(reference: string, getAccess: () => Promise<QueryAccess | undefined>): Promise<GuideView | undefined> {
    const { name } = parseGuideReference(reference);
    if (!isPage(name)) return undefined;
    const localGuide = (await this.source.loadGuides())?.find(name, this.options.cwd);
    if (localGuide !== undefined || !name.includes('/')) return localGuide;

    const access = await getAccess();
    if (access === undefined) return undefined;
    const explain = onHubError(({ code, message }): never => {
      const explanation = message === HELD_GUIDE_NOTICE ? message : `No entry or local guide has this name. ${message}`;
      throw new HubError(code, explanation);
    });
    return readHubGuide(access, name).catch(explain);
  }

  /** Chooses the IDs that an agent's search results get. */
  findShortIds(entries: readonly EntryView[]): Promise<ReadonlyMap<EntryView, string>> {
    return findShortIds(toEntrySource(this.source), entries);
  }

  /** @returns undefined outside a repository */
  loadGuides(): Promise<CheckoutGuides | undefined> {
    return this.source.loadGuides();
  }

  /** Chooses the shortest identifier of each entry, for a person to read and type. */
  listShortIds(entries: readonly EntryView[]): Promise<string[]> {
    return listShortIds(this.project, entries, (prefixes) => this.findAll(prefixes), this.getRecordNames());
  }

  /** Like {@link listShortIds}, for one entry. */
  async getShortId(entry: EntryView): Promise<string> {
    const [shortId = entry.id] = await this.listShortIds([entry]);
    return shortId;
  }

  /** Whether a label such as `ADR-41` opens this project's entry with that number or ID, when it is typed. */
  isUsableLabel(label: string, numberOrId: number | string): Promise<boolean> {
    const check = this.getRecordNames().opens({ project: this.project, label, numberOrId });
    // An unreadable file must not fail a command that only wants a name, because the number works too.
    return check.catch(onHubError(() => false));
  }

  /** Lists the paths of this project's ADRs on the hub. An unusable cache has none, so that ADRs work without it. */
  listSharedRecordPaths(): Promise<string[]> {
    return listSharedRecordPaths(this.source).catch(onHubError(() => []));
  }

  /** Prepares an entry for people, so that each name of its replacement, or of what it replaces, opens that entry. */
  withUsableLabels<E extends EntryView>(entry: E): Promise<E> {
    return withUsableLabels(entry, this.project, this.getRecordNames());
  }

  /** Like {@link withUsableLabels}, but checks the entry's own label too, for a view that shows it with the title. */
  async withUsableNames<E extends EntryView>(entry: E): Promise<E> {
    const check = async (): Promise<E> =>
      withOwnUsableLabel(await this.withUsableLabels(entry), this.project, this.getRecordNames());
    // An unreadable file must not hide an entry.
    return check().catch(onHubError(() => ({ ...entry, label: undefined })));
  }

  /** Like {@link withUsableLabels}, for the relatives in a history. */
  withUsableRelatives<R extends RelatedEntry>(relatives: readonly R[]): Promise<R[]> {
    return Promise.all(relatives.map((relative) => withUsableLabel(relative, this.project, this.getRecordNames())));
  }

  /** Like {@link listShortIds}, for a script, which gets whole IDs. */
  listPipedIds(entries: readonly EntryView[]): string[] {
    return listPipedIds(this.project, entries);
  }

  /** Finds the entries that a new one may duplicate or contradict, the most similar first. */
  async findSimilar(entry: Pick<EntryView, 'id' | 'title' | 'content'>): Promise<EntryView[]> {
    return (await import('./similar-entries')).findSimilarEntries((topic, query) => this.search(topic, query), entry);
  }

  /**
   * @param owner the project of the entry that has the references
   * @returns a function that finds the newest version of a referenced entry
   */
  async loadReferenced(
    references: readonly EntryReference[],
    owner: string,
  ): Promise<(reference: EntryReference) => EntryView | undefined> {
    const toKey = ({ origin = owner, id }: EntryReference): string => entryKey({ origin, id });
    const keys = [...new Set(references.map(toKey))];
    const results = await this.get(keys, { requiresFullId: true }).catch(onHubError(() => [], 'usage'));
    return (reference) => results[keys.indexOf(toKey(reference))]?.entry;
  }

  /**
   * Inserts a title before each resolvable reference. The result is for display only: never save or share it.
   * @param usesNumbers also puts a shared entry's number in place of its ID, and leaves out a hash that names
   *   nothing here, for a person to read
   */
  async resolveTitles<E extends EntryView>(entries: readonly E[], usesNumbers = false): Promise<E[]> {
    const titledEntries: E[] = [];
    for (const entry of entries) {
      const { content, origin = this.project } = entry;
      const references = findUntitledReferences(content);
      const findEntry = await this.loadReferenced(references, origin);
      const namedTargets = references
        .flatMap((reference) => findEntry(reference) ?? [])
        .filter((target) => isDocument(target) || (usesNumbers && target.number !== undefined));
      const names = namedTargets.length === 0 ? [] : await this.listShortIds(namedTargets);
      const titledContent = insertReferenceTitles(content, (reference) => {
        const target = findEntry(reference);
        if (target === undefined) return usesNumbers && isDerivedId(reference.id) ? 'unavailable' : undefined;
        return { title: target.title, name: names[namedTargets.indexOf(target)] };
      });
      titledEntries.push({ ...entry, content: titledContent });
    }
    return titledEntries;
  }

  /** Counts this checkout's guides. */
  async countGuides(): Promise<number> {
    return (await this.source.loadGuides())?.paths.length ?? 0;
  }

  /** Loads what a search would rank, for a caller that ranks in its own way. */
  findCandidates(texts: readonly [Query, ...Query[]], query: EntryQuery, rules?: RuleMode): Promise<Candidates> {
    return findCandidates(this.source, texts, query, { rules });
  }

  /**
   * Finds entries by any identifier that ctx prints, in all projects.
   * @returns a result for each identifier
   * @throws HubError `usage` if several entries match one
   */
  async get(identifiers: readonly string[], policy: LookupPolicy = {}): Promise<(FoundEntry | undefined)[]> {
    const listEntriesOf = (results: readonly (FoundEntry | undefined)[]): EntryView[] =>
      results.filter((result) => result !== undefined).map(({ entry }) => entry);
    const results = await this.source.withRuleStates(
      () => lookUpEntries(toEntrySource(this.source), identifiers, policy),
      listEntriesOf,
    );
    if (results.includes(undefined)) await this.warnAboutDoubts();

    const addChangedSource = await this.checkSources(listEntriesOf(results));
    return Promise.all(
      results.map(async (result) => {
        if (result === undefined) return undefined;
        return { ...result, entry: await this.addAwaited(await this.markForgotten(addChangedSource(result.entry))) };
      }),
    );
  }

  /** Adds the users who have yet to answer to a shared proposal's tally, as `get` does. */
  async addAwaited<E extends EntryView>(entry: E): Promise<E> {
    if (!isOpenProposal(entry) || entry.number === undefined) return entry;
    const cache = await this.source.findCache().catch(onHubError(() => undefined));
    const users = cache && (await KNOWN_USERS.read(this.options.env, cache.connection));
    return addAwaited(entry, entry.origin ?? this.project, users ?? undefined);
  }

  /** See {@link EntryReader.countVoices}. */
  countVoices(name: VersionName, content: string | undefined): Promise<Tally | undefined> {
    return this.source.readShared((_, entryReader) => entryReader.countVoices(name, content));
  }

  /** Sets `forgotten` on an old proposal that many accepted ADRs have followed, as `get` does. */
  markForgotten<E extends EntryView>(entry: E): Promise<E> {
    return markForgotten(this.source, this.paths.root, entry);
  }

  /**
   * Compares imported entries with their sources, as `search` and `get` do. This reads each source, so pass only the
   * entries that will be shown.
   * @returns a function that sets `changed_source` on an entry that is behind
   */
  async checkSources(entries: readonly Pick<EntryView, 'id' | 'origin' | 'isRecord'>[]) {
    const localEntries = entries.filter(({ origin, isRecord }) => origin === undefined && isRecord !== true);
    const localIds = localEntries.map(({ id }) => id);
    const changedSources = await findStaleCopies(this.paths, localIds);
    return <E extends Pick<EntryView, 'id' | 'origin'>>(entry: E): E => {
      if (entry.origin !== undefined || !changedSources.has(entry.id)) return entry;
      return { ...entry, changed_source: changedSources.get(entry.id) };
    };
  }

  /** Finds every entry and version that a number, an ID or the start of an ID could mean. */
  async findAll(references: readonly string[]): Promise<readonly EntryView[]> {
    return references.length === 0 ? [] : loadByReferences(this.source, references);
  }

  /** Lists what the checkout has: the entries in `.context` and its records, whether or not those were shared. */
  listOwn(types?: readonly EntryType[]): Promise<EntryView[]> {
    return this.source.read({ types }, ({ localEntries, describeLocal }) =>
      describeLocal(sortInFileOrder(localEntries, this.paths)),
    );
  }

  /**
   * Lists the sequence numbers of the hub's versions of the checkout's records ("twins"). A query for received entries
   * returns those too.
   */
  listTwinSequences(): Promise<ReadonlySet<number | undefined>> {
    return this.source.read({ source: 'hub' }, ({ files }) => new Set(listSequences(files.duplicates)));
  }

  /**
   * Lists the project's decision records by folder and number, each only once, even if the hub or `.context` has it
   * too.
   */
  async listRecords(): Promise<EntryView[]> {
    const { entries } = await this.list({
      project: this.project,
      types: ['decision'],
      includesOlder: true,
      includesDormant: true,
    });
    // An entry is "dormant" if, for example, its only draft was withdrawn. Withdrawing leaves the record's file in the
    // checkout, so a dormant entry is still listed if it is one of the checkout's records.
    return entries
      .filter(({ path }) => path !== undefined)
      .filter(({ dormant, isRecord }) => dormant !== true || isRecord === true)
      .sort((a, b) => compareNaturally(a.path ?? '', b.path ?? ''));
  }

  /** Finds an entry's chain of replacements, what it mentions, and what mentions it. */
  findRelated(entry: EntryView): Promise<RelatedEntries> {
    return loadRelatedEntries(this.source, entry);
  }

  /** Lists the entries in `.context` as their files have them. It reads neither Git nor the cache. */
  async listFiles(): Promise<FileEntry[]> {
    return sortInFileOrder((await this.source.loadIndex()).entries, this.paths).map(toFileEntry);
  }

  /** Lists how each entry in the files, and each that is missing from them, relates to its shared versions. */
  async listShareStates(): Promise<ShareStates> {
    const folder = this.source.findFolder();
    if (folder === undefined) return { settledEntries: [], items: [] };
    const { entries } = await this.source.loadIndex();
    return readShareStates(folder, this.project, sortInFileOrder(entries, this.paths));
  }

  /*
   * The following methods read all that the hub has, including the project's own entries, since a teammate's entry is
   * still news after `git pull`. They throw a HubError if the connection or the cache is unusable.
   */

  /**
   * @param name any of the entry's versions
   * @returns undefined if this machine has none of them
   */
  async history(name: VersionName): Promise<EntryHistory | undefined> {
    const history = await this.source.readShared((_, entryReader) => entryReader.readHistory(name));
    return history ?? (await this.openUnsubscribed())?.history(name);
  }

  feed(query: FeedQuery): Promise<Feed> {
    return loadFeed(this.source, query);
  }

  /** Like {@link feed}, but without loading the entries, which is enough to count them. */
  scanFeed(query: FeedQuery): Promise<Feed<ArrivedEntry>> {
    return scanFeed(this.source, query);
  }

  /** Loads entries by the sequence number of their newest version, in the given order. */
  getShared(sequences: readonly number[]): Promise<ReceivedView[]> {
    return loadSharedEntries(this.source, sequences);
  }

  /** Lists those of the given versions that haven't been retracted or hidden. */
  listStoredSequences(sequences: readonly number[]): Promise<number[]> {
    return listStoredSequences(this.source, sequences);
  }

  /** Loads the first entries of some imports. A `Backlog` summarizes what one project has imported on one day. */
  async getImported(imports: readonly Backlog[], order: ImportOrder, limit: number): Promise<ReceivedView[]> {
    if (imports.length === 0 || limit === 0) return [];
    const sequences = await this.source.readShared((sql) => selectImported(sql, imports, order, limit));
    return this.getShared(sequences ?? []);
  }

  /** Loads the entries of some imports that were written last, newest first. Leaves out what the feed lists itself. */
  async getBacklogEntries(imports: readonly Backlog[], limit: number): Promise<ReceivedView[]> {
    const entries = await this.getImported(imports, 'written', limit);
    return entries.filter(({ news, kind, dormant }) => news === undefined && kind !== 'rule' && dormant !== true);
  }

  /** Finds the version with a sequence number, as it was sent. */
  getVersion(sequence: number): Promise<StoredEntry | undefined> {
    return this.source.readShared((sql) => selectNumberedVersion(sql, sequence));
  }

  /**
   * Lists the entries that have a flag, or that another entry has replaced.
   * @param project limits them to one project
   */
  async listReported(project?: string): Promise<ReceivedView[]> {
    const listAll = (_: Sqlite, entryReader: EntryReader): ReceivedView[] => [
      ...entryReader.listFlagged(project),
      ...entryReader.describeNewest(entryReader.shared.listClaimed(project === undefined ? undefined : [project])),
    ];
    const entries = (await this.source.readShared(listAll)) ?? [];
    return dropRepeats(entries);
  }

  /**
   * Lists the flags that the project has yet to answer, newest first. Outside a project, those on the user's entries.
   */
  async listOpenFlags(): Promise<OpenFlag[]> {
    const cache = await this.source.findCache();
    if (cache === undefined) return [];
    const { project, client } = cache.connection;
    return this.source.listShared(
      (sql) => mayHaveOpenFlags(sql, project),
      (entryReader) => listOpenFlags(entryReader, project, { client, projects: [] }),
    );
  }

  /**
   * Loads an entry's replies, flags and answers. If the cache is unusable, it only warns.
   * @param limit how many of the newest to load, if not the usual number
   */
  async loadConversation(entry: EntryView, limit?: number): Promise<Conversation> {
    const name = getFirstVersionName(entry, this.project);
    if (name === undefined) return NO_CONVERSATION;
    const readConversation = async (): Promise<Conversation | undefined> => {
      const cache = await this.source.findCache();
      const conversation = await cache?.entries.read((sql) => new EntryReader(sql).loadConversation(name, limit));
      if (conversation !== undefined && conversation.notes.length > 0) return conversation;
      return (await this.openUnsubscribed())?.loadConversation(entry, limit);
    };
    const warn = onHubError(({ message }) => {
      this.warn(message);
      return undefined;
    });
    return (await readConversation().catch(warn)) ?? NO_CONVERSATION;
  }

  /** Finds a reply, a flag or an answer by its number. */
  async findNote(sequence: number): Promise<Omit<Note, 'isOpen'> | undefined> {
    return (await this.source.findCache())?.entries.read((sql) => {
      const reply = selectReply(sql, sequence);
      if (reply === undefined) return selectNote(sql, sequence);
      return { ...reply, kind: 'reply' as const, text: getReplyText(reply.text, reply.stance) };
    });
  }

  /** Runs {@link selectForYou} on this catalog's entries. `loadForYou` adds those that the subscription leaves out. */
  async selectForYou(recipient: Omit<Recipient, 'projects'>, query: ForYouQuery): Promise<ForYou | undefined> {
    const cache = await this.source.findCache();
    if ((await cache?.entries.read((sql) => mayHaveForYou(sql, recipient, query))) !== true) return undefined;

    const { project = '', hub_id: hubId = '' } = cache?.connection ?? {};
    const projects = [project, ...(await listProjectNames(this.options.env, hubId))];
    return this.source.readShared((sql, entryReader) =>
      selectForYou(sql, entryReader, { ...recipient, projects }, query),
    );
  }

  /**
   * Opens the entries that are for the user, but that the project's subscription leaves out, as they were last fetched.
   * @returns undefined if the subscription leaves nothing out
   */
  async openUnsubscribed(): Promise<Catalog | undefined> {
    const cache = await this.source.findCache();
    if (cache === undefined || !hasNarrowSubscription(cache.connection)) return undefined;
    return new Catalog({ ...this.options, readsUnsubscribed: true });
  }

  /** Lists the entries on which the user has a note that they could erase, by the keys of their newest versions. */
  async listNotedKeys(): Promise<ReadonlySet<string>> {
    const cache = await this.source.findCache();
    const names = await cache?.entries.read((sql) => selectNotedBy(sql, cache.connection.client));
    return new Set(names?.map(entryKey));
  }

  /** Lists the project's entries whose newest version is a draft. */
  async listDrafts(): Promise<ReceivedView[]> {
    const drafts = await this.source.readShared((_, entryReader) =>
      entryReader.describeNewest(entryReader.shared.listDrafts(this.project)),
    );
    return drafts ?? [];
  }

  /** Lists the projects that have shared anything, the most recently active first. */
  async listProjects(): Promise<ProjectTotals[]> {
    return (await this.source.readShared(selectProjectTotals)) ?? [];
  }

  /** Groups a project's entries by kind and stage, without loading most of them. */
  listContents(project: string): Promise<ProjectContents> {
    return loadProjectContents(this.source, project);
  }

  /** Counts each project's entries and rules. */
  async countEntries(): Promise<ReadonlyMap<string, number>> {
    const cache = await this.source.findCache();
    return (await cache?.entries.read(selectEntryCounts)) ?? new Map();
  }

  /** @returns undefined if nothing has been received yet */
  async readSummary(): Promise<CacheSummary | undefined> {
    const cache = await this.source.findCache();
    return cache?.entries.read((sql) => ({
      connection: cache.connection,
      progress: selectSyncProgress(sql),
      lastSequence: selectEntryUpTo(sql, Number.MAX_SAFE_INTEGER)?.sequence ?? 0,
    }));
  }

  /**
   * Lists other projects' entries after a position, from each project in turn, for an agent's new session.
   * @returns them, and the cache's position. Unlike the methods above, it only warns about an unusable cache.
   */
  listNews(after: Cursor | undefined, types: readonly EntryType[], limit: number) {
    return this.source.read({ source: 'hub', types }, ({ sql, view, entryReader }) => {
      const rows = sql === undefined ? [] : selectEntriesSince(sql, view, after, limit);
      const { lifecycles } = entryReader.shared;
      const isNew = (lifecycle: Lifecycle, row?: CachedEntry): boolean => {
        const newsSequence = findNewsInEffect(lifecycle);
        if (newsSequence === undefined) return false;
        return newsSequence === row?.entry.sequence || newsSequence > (after?.sequence ?? 0);
      };
      const isNewlyReplaced = (lifecycle: Lifecycle): boolean =>
        lifecycle.news?.successor !== undefined && types.includes(lifecycle.shown.type) && isNew(lifecycle);

      const entries = [];
      for (const row of rows) {
        const lifecycle = lifecycles.find(row.entry);
        if (lifecycle === undefined || !isNew(lifecycle, row)) continue;
        // An entry can be replaced without getting a new version, and so without a row. Find it through its successor.
        const replaced = lifecycles.listPredecessors(lifecycle).filter(isNewlyReplaced);
        entries.push(
          entryReader.describe(row),
          ...entryReader.describeNewest(replaced.map(({ versions }) => versions)),
        );
      }

      return { entries: dropRepeats(entries), head: sql && selectSyncProgress(sql)?.cursor };
    });
  }
}

export interface CacheSummary {
  readonly connection: Connection;
  readonly progress: SyncProgress | undefined;
  /** The sequence number of the last entry. */
  readonly lastSequence: number;
}

/** Returns a warning if a filter names neither this project nor one that has entries or guides. */
export async function checkProjectName(catalog: Catalog, name: string): Promise<string | undefined> {
  const counts = await catalog.countEntries().catch(onHubError(() => undefined));
  const names = [catalog.project, ...(counts?.keys() ?? [])];
  if (names.includes(name)) return undefined;
  const guides = await listMirroredGuides(catalog.reader, catalog.options.env);
  return describeUnknownProject(name, [...names, ...(guides?.counts.keys() ?? [])]);
}

/** A long-running process calls this while it is idle, so that its first query is quick. */
export const preloadCatalog = preloadDatabase;

export type {
  AnswerOptions,
  Backlog,
  Category,
  DecidedProposal,
  EntryHistory,
  Feed,
  FlagAnswer,
  Answer,
  Listing,
  MentionedEntry,
  ProgressListener,
  ProjectTotals,
  RelatedEntries,
  RepliedEntry,
  RuleMode,
};
