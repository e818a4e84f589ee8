/** Loads what a catalog reads from: the project's files, their share states and the cache. Each is loaded once. */
import { onHubError } from '../../base/errors';
import { groupBy } from '../../base/group-by';
import { lazy } from '../../base/lazy';
import { entryKey, type StoredEntry } from '../../entry/entry';
import { ENTRY_TYPES, mapEntryTypes } from '../../entry/entry-types';
import { getRuleEntryId } from '../../entry/rule-id';
import { describeVersion } from '../../lifecycle/lifecycle';
import { isRemoval } from '../../lifecycle/verdicts';
import { EntryReader, type CheckoutFacts } from '../../machine/cache-db/entry-reader';
import {
  type CacheView,
  type CachedEntry,
  createExportLineLookup,
  selectAmbiguousIds,
} from '../../machine/cache-db/queries';
import type { Sqlite } from '../../machine/database/sqlite';
import type { Env } from '../../machine/files/platform';
import type { EntryQuery } from '../../view/entry-query';
import {
  type ShareFacts,
  type EntryView,
  type ReceivedView,
  type FileEntry,
  buildEntryView,
  toFileVersion,
} from '../../view/entry-view';
import { getExportPath } from '../cache/markdown-export';
import { findProjectCache, buildCacheView } from '../cache/project-cache';
import { type IndexedEntry, toFileEntry } from '../local-index/indexed-entry';
import { LocalIndex } from '../local-index/local-index';
import type { ProjectPaths } from '../project/project-directory';
import { findHubFolder, ensureHubFolder } from '../state/hub-folder';
import { readComparedStates, type ComparedStates, createCheckoutEntries, getFileShare } from './checkout-entries';
import { loadRuleEntries, type RuleMode, findUnlistedRules } from './rule-entries';

export interface CatalogOptions {
  readonly paths: ProjectPaths;
  /** The project's name on the hub. */
  readonly project: string;
  readonly env: Env;
  /** The project whose cache is read, if that is another. See `resolveReaderProject`. */
  readonly reader?: ProjectPaths | undefined;
  /** Receives warnings about the project's files and its cache, each of them once. */
  readonly onWarning?: ((message: string) => void) | undefined;
  /** Looks up the line of each received entry in the export, which is slow. */
  readonly needsLineNumbers?: boolean | undefined;
}

/** What one query works with, during one transaction. */
export interface Snapshot {
  /** Undefined if nothing was received, or the cache is unusable. */
  readonly sql: Sqlite | undefined;
  /** Selects the cached entries that aren't read from the project's files. */
  readonly view: CacheView;
  readonly index: LocalIndex;
  /** The local entries that the query may return. */
  readonly localEntries: readonly IndexedEntry[];
  readonly reader: EntryReader;
  readonly getShare: (entry: IndexedEntry) => ShareFacts;
  readonly describeLocal: (entries: readonly IndexedEntry[]) => EntryView[];
  readonly describeReceived: (rows: readonly CachedEntry[]) => ReceivedView[];
}

/**
 * Drops duplicate entries that come from a fork. Compares both ID and text, because IDs are unique only within a
 * project. Rules are kept, because their IDs come from their names, and each project's rule has its own followers.
 */
function dropForkCopies(entries: readonly ReceivedView[]): ReceivedView[] {
  const currentEntries = entries.filter(({ superseded_by }) => superseded_by === undefined);
  const entriesById = groupBy(currentEntries, ({ id }) => id);
  const findFirstCopy = ({ id, content }: EntryView) =>
    entriesById.get(id)?.find((candidate) => candidate.content === content);
  return entries.filter(
    (entry) => entry.superseded_by !== undefined || entry.kind === 'rule' || findFirstCopy(entry) === entry,
  );
}

export class CatalogSource {
  private readonly warnings = new Set<string>();
  private ruleStates: ReadonlyMap<string, ShareFacts> | undefined;

  constructor(readonly options: CatalogOptions) {}

  get reader(): ProjectPaths {
    return this.options.reader ?? this.options.paths;
  }

  readonly loadIndex = lazy(() => LocalIndex.load(this.options.paths, this.options.project, this.options.env));

  readonly loadRules = lazy(() => loadRuleEntries(this.options.paths.root, this.options.project));

  /** @returns undefined if the project isn't connected @throws HubError if the connection is unusable */
  readonly findCache = lazy(() => findProjectCache(this.reader, this.options.env, this.warn));

  private readonly loadStates = lazy(async () => {
    const { paths, env, project } = this.options;
    return readComparedStates(findHubFolder(paths, env), project, await this.loadIndex());
  });

  private readonly loadCacheView = lazy(async () => {
    const cache = await this.findCache();
    const folder = cache && ensureHubFolder(this.reader, this.options.env);
    return folder && buildCacheView(folder, cache.connection, cache.entries, 0, true);
  });

  readonly warn = (message: string): void => {
    if (!this.warnings.has(message)) this.options.onWarning?.(message);
    this.warnings.add(message);
  };

  /**
   * Runs a query on the files and the cache. If the cache is unusable, it warns and uses only the files.
   * @throws HubError if the project's files can't be read
   */
  async read<T>(query: Pick<EntryQuery, 'source' | 'types'>, work: (snapshot: Snapshot) => T): Promise<T> {
    const [index, states] = [await this.loadIndex(), await this.loadStates()];
    if (query.source !== 'hub') index.listWarnings(query.types ?? ENTRY_TYPES).forEach(this.warn);
    const run = (sql?: Sqlite, view: CacheView = { localSequences: [], types: [] }) => ({
      result: work(this.createSnapshot(query, index, states, sql, view)),
    });
    const runOnCache = async () => {
      const [cache, view] = [await this.findCache(), await this.loadCacheView()];
      return cache?.entries.read((sql) => run(sql, view));
    };
    const runOnFiles = onHubError(({ message }) => {
      this.warn(message);
      return run();
    });
    const { result } = (await runOnCache().catch(runOnFiles)) ?? run();
    await index.save();
    return result;
  }

  /**
   * Runs a query on all that the hub has, including the project's own entries. It never runs Git.
   * @returns undefined if nothing was received
   * @throws HubError if the connection or the cache is unusable
   */
  async readShared<T>(work: (sql: Sqlite, reader: EntryReader) => T): Promise<T | undefined> {
    const cache = await this.findCache();
    // A file that can't be read must not hide what others have shared.
    const index = cache && (await this.loadIndex().catch(onHubError(() => undefined)));
    const checkout = index && this.describeCheckout(index, undefined);
    return cache?.entries.read((sql) => work(sql, new EntryReader(sql, { checkout })));
  }

  /**
   * Repeats a query if its result has one of the project's own rules, now with their share states. The rule engine is
   * slow to load, and most results have no such rule.
   */
  async withRuleStates<T>(run: () => Promise<T>, listEntries: (result: T) => readonly EntryView[]): Promise<T> {
    const { paths, env, project } = this.options;
    const result = await run();
    const isOwnRule = ({ kind, origin = project }: EntryView): boolean => kind === 'rule' && origin === project;
    const needsStates = this.ruleStates === undefined && listEntries(result).some(isOwnRule);
    const folder = needsStates ? findHubFolder(paths, env) : undefined;
    if (folder === undefined) return result;
    const { readRuleStates } = await import('../share-states/rule-states');
    // Unreadable files are reported when the user checks or shares a rule.
    const { items = [] } = (await readRuleStates(folder).catch(onHubError(() => undefined))) ?? {};
    this.ruleStates = new Map(items.map((item) => [item.id, item]));
    return run();
  }

  /** Returns a function that adds the rules in effect to a query's entries, as the mode asks. */
  async loadRuleMerger({ source }: EntryQuery, mode: RuleMode = 'shared') {
    const rules = mode === 'shared' ? undefined : await this.loadRules();
    return (entries: readonly EntryView[]): readonly EntryView[] => {
      if (rules === undefined) return entries;
      const addedRules = mode === 'in effect' ? rules.entries : findUnlistedRules(entries, rules);
      const isCopy = (entry: EntryView): boolean =>
        entry.source === 'hub' && entry.kind === 'rule' && rules.isCopy(entry);
      return [
        ...this.describeRules(addedRules.filter(({ origin }) => source !== 'local' || origin === undefined)),
        ...(mode === 'in effect' ? entries.filter((entry) => !isCopy(entry)) : entries),
      ];
    };
  }

  /** Describes the rules in effect. One of the project's own has its share state once {@link withRuleStates} has loaded that. */
  describeRules(rules: readonly FileEntry[]): EntryView[] {
    return rules.map((file) => {
      const { id, origin } = file;
      const share = origin === undefined ? this.ruleStates?.get(id) : undefined;
      return buildEntryView({
        file,
        lifecycle: describeVersion(toFileVersion(file, origin ?? this.options.project)),
        // A rule in its file is known by its name, and not by a number.
        share: share && { ...share, versions: [] },
        name: origin === undefined ? undefined : entryKey({ origin, id }),
      });
    });
  }

  private describeCheckout(index: LocalIndex, states: ComparedStates | undefined): CheckoutFacts {
    const { project } = this.options;
    return {
      ...createCheckoutEntries(index, project),
      project,
      getVersionShare: (id) => this.ruleStates?.get(getRuleEntryId(id) ?? id) ?? states?.missing.get(id),
    };
  }

  private createLocator(sql: Sqlite | undefined, view: CacheView) {
    const exportPaths = mapEntryTypes((type) => getExportPath(this.reader, type));
    const getLine = sql && this.options.needsLineNumbers === true ? createExportLineLookup(sql, view) : () => 0;
    return (entry: StoredEntry) => ({ file: exportPaths[entry.type], line: getLine(entry) });
  }

  private createSnapshot(
    { source, types = ENTRY_TYPES }: Pick<EntryQuery, 'source' | 'types'>,
    index: LocalIndex,
    states: ComparedStates | undefined,
    sql: Sqlite | undefined,
    cacheView: CacheView,
  ): Snapshot {
    // An entry that no file has is read from the cache, like another project's.
    const unfiledSequences = new Set(source === undefined ? cacheView.unfiledSequences : []);
    const missingVersions = [...(states?.missing.values() ?? [])].flatMap(({ versions }) => versions);
    const missingSequences = new Set(missingVersions.map(({ sequence }) => sequence));
    const isInFiles = (sequence: number): boolean => !unfiledSequences.has(sequence) && !missingSequences.has(sequence);
    // An entry that was deleted before it was ever committed has no file either.
    const wasDeleted = ({ entry }: CachedEntry): boolean =>
      unfiledSequences.has(entry.sequence) && isRemoval(entry.content);
    const checkout = this.describeCheckout(index, states);
    const reader = new EntryReader(sql, { checkout, locate: this.createLocator(sql, cacheView) });
    const getShare = (entry: IndexedEntry): ShareFacts => getFileShare(entry, index, states);
    const findAmbiguousIds = (local: readonly IndexedEntry[], received: readonly StoredEntry[]) =>
      sql && selectAmbiguousIds(sql, cacheView, local, received);
    return {
      ...{ sql, index, reader, getShare },
      view: {
        localSequences: cacheView.localSequences.filter(isInFiles),
        localRuleSequences: cacheView.localRuleSequences ?? [],
        types: cacheView.types.filter((type) => types.includes(type)),
      },
      localEntries: source === 'hub' ? [] : index.entries.filter(({ type }) => types.includes(type)),
      describeLocal: (entries) =>
        reader.describeFiles(
          entries.map((entry) => ({ file: toFileEntry(entry), share: getShare(entry) })),
          findAmbiguousIds(entries, []),
        ),
      describeReceived(allRows) {
        const rows = allRows.filter((row) => !wasDeleted(row));
        const ambiguousIds = findAmbiguousIds(
          [],
          rows.map(({ entry }) => entry),
        );
        return dropForkCopies(rows.map((row) => reader.describe(row, ambiguousIds)));
      },
    };
  }
}
