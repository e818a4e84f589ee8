/**
 * Loads what a `Catalog` reads from: the project's files, their share states, and the cache of entries that were
 * received from the hub. Each is loaded once, when a query first needs it. The query functions in this folder take a
 * `CatalogSource`, and most get at the entries through its `read` method.
 */

import fs from 'node:fs';
import type { AskGit } from '../../base/ask-git';
import { onHubError, type HubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { EntryReader, type CheckoutFacts } from '../../machine/cache-db/entry-reader';
import { type CacheView, createExportLineLookup } from '../../machine/cache-db/queries';
import type { Sqlite } from '../../machine/database/sqlite';
import { type Env, userHome } from '../../machine/files/platform';
import { askAfresh } from '../../machine/git/answers';
import { entryKey, type StoredEntry } from '../../model/entry/entry';
import { ENTRY_TYPES, mapEntryTypes } from '../../model/entry/entry-types';
import { getRuleEntryId } from '../../model/entry/rule-id';
import { describeVersion } from '../../model/lifecycle/lifecycle';
import type { EntryQuery } from '../../reading/view/entry-query';
import {
  type ShareFacts,
  type EntryView,
  type FileEntry,
  buildEntryView,
  toFileVersion,
} from '../../reading/view/entry-view';
import { getExportPath } from '../cache/markdown-export';
import { findProjectCache, buildCacheView, createUnsubscribedCache } from '../cache/project-cache';
import { findGuideDays } from '../guides/guide-days';
import { loadGuideIndex } from '../guides/guide-index';
import type { ProgressListener } from '../guides/indexed-guide';
import { LocalIndex } from '../local-index/local-index';
import { RecordIndex } from '../local-index/record-index';
import { getDefaultProjectName, type ProjectPaths } from '../project/project-directory';
import { findRepository } from '../records/find-project';
import { checkRecords, type RecordSet } from '../records/load-records';
import { isReadOnlyProject } from '../setup/reader-project';
import { findHubFolder, ensureHubFolder, type HubFolder } from '../state/hub-folder';
import { readComparedStates, type ComparedStates, createCheckoutEntries } from './checkout-entries';
import { CheckoutGuides } from './checkout-guides';
import { addRecords, type CheckoutFiles } from './checkout-records';
import { loadRuleEntries, type RuleMode, findUnlistedRules } from './rule-entries';
import { createSnapshot, type Snapshot, type SnapshotQuery } from './snapshot';

export interface CatalogOptions {
  readonly paths: ProjectPaths;
  /** The project's name on the hub. */
  readonly project: string;
  readonly env: Env;
  /**
   * The project whose cache is read, if that is another. A project that isn't connected can read the hub through the
   * user's read-only project. See `resolveReaderProject`.
   */
  readonly reader?: ProjectPaths | undefined;
  /** Receives warnings about the project's files and its cache, each of them once. */
  readonly onWarning?: ((message: string) => void) | undefined;
  readonly onProgress?: ProgressListener | undefined;
  /**
   * The user's working directory. A typed path of a decision record may start there. If several records have the typed
   * number, the one nearest to it is meant.
   */
  readonly cwd?: string | undefined;
  /** The project's records, if the caller has just checked them. */
  readonly records?: RecordSet | undefined;
  /** Shares Git's answers with the rest of a command. */
  readonly askGit?: AskGit | undefined;
  /** Reads only the entries that are for the user, but that the subscription leaves out. */
  readonly readsUnsubscribed?: boolean | undefined;
  /** Looks up the line of each received entry in the export, which is slow. */
  readonly needsLineNumbers?: boolean | undefined;
}

export class CatalogSource {
  private readonly warnings = new Set<string>();
  /** Set once a query has had to do without the cache. */
  cacheError: HubError | undefined;
  private ruleStates: ReadonlyMap<string, ShareFacts> | undefined;

  constructor(readonly options: CatalogOptions) {}

  get reader(): ProjectPaths {
    return this.options.reader ?? this.options.paths;
  }

  readonly loadIndex = lazy(() => LocalIndex.load(this.options.paths, this.options.project, this.options.env));

  readonly loadRules = lazy(() => loadRuleEntries(this.options.paths.root, this.options.project));

  /**
   * @returns undefined if the project isn't connected
   * @throws HubError if the connection is unusable
   */
  readonly findCache = lazy(async () => {
    const { env, readsUnsubscribed } = this.options;
    const cache = await findProjectCache(this.reader, env, this.warn);
    return cache !== undefined && readsUnsubscribed === true ? createUnsubscribedCache(env, cache.connection) : cache;
  });

  readonly checkRecords = lazy(async () => {
    const { paths, env, records } = this.options;
    return isReadOnlyProject(paths, env) ? undefined : (records ?? checkRecords(paths, env));
  });

  /**
   * Loads the checkout's guides. A user who has only joined a hub may be in a repository that has guides but isn't a
   * project, so that is used if there is no project.
   */
  readonly loadGuides = lazy(async () => {
    const { paths, project, env, cwd, onProgress } = this.options;
    const records = await this.checkRecords();
    let checkout = records ? paths : undefined;
    if (!records && cwd !== undefined) checkout = findRepository(cwd, userHome(env));
    if (checkout === undefined) return undefined;

    const recordSet = records ?? (await checkRecords(checkout, env));
    const index = await loadGuideIndex(checkout, env, recordSet, onProgress);
    index.warnings.forEach(this.warn);
    const days = await findGuideDays(
      checkout,
      env,
      index.guides.map((guide) => guide.path),
    );
    const name = project || getDefaultProjectName(checkout.root);
    return new CheckoutGuides(name, checkout.root, index, days, recordSet.recordFiles.taken);
  });

  private readonly loadFiles = lazy(async () => {
    const { paths, env, project } = this.options;
    const index = await this.loadIndex();
    const records = await this.checkRecords();
    const recordIndex = records && (await RecordIndex.load(paths, env, records));
    const cache = recordIndex && (await this.findCache().catch(onHubError(() => undefined)));
    const files: CheckoutFiles = recordIndex
      ? await addRecords(this.options, index, recordIndex.entries, cache)
      : index;

    // Comparing can write to `.context/hub`, and nothing was shared from a repository without that folder.
    const folder = fs.existsSync(paths.contextDir) ? this.findFolder() : undefined;
    const states = await readComparedStates(folder, project, files);
    return { files, states, indexes: recordIndex ? [index, recordIndex] : [index] };
  });

  findFolder(): HubFolder | undefined {
    const { paths, env, askGit = askAfresh } = this.options;
    const folder = findHubFolder(paths, env);
    return folder && { ...folder, askGit };
  }

  private readonly loadCacheView = lazy(async () => {
    const cache = await this.findCache();
    if (cache === undefined) return undefined;
    const { paths, project, env, askGit = askAfresh } = this.options;
    const folder = { ...ensureHubFolder(this.reader, env), askGit };
    const hasSameIndex = this.reader.root === paths.root && cache.connection.project === project;
    return buildCacheView(folder, cache.connection, cache.entries, 0, true, hasSameIndex ? this.loadIndex : undefined);
  });

  readonly warn = (message: string): void => {
    if (!this.warnings.has(message)) this.options.onWarning?.(message);
    this.warnings.add(message);
  };

  /**
   * Runs a query on the files and the cache. If the cache is unusable, it warns and uses only the files.
   * @throws HubError if the project's files can't be read
   */
  async read<T>(query: SnapshotQuery, work: (snapshot: Snapshot) => T): Promise<T> {
    const { source, types = ENTRY_TYPES } = query;
    const { project } = this.options;
    const { files, states, indexes } = await this.loadFiles();
    if (source !== 'hub') (await this.loadIndex()).listWarnings(types).forEach(this.warn);
    const readsRecords = source === undefined || (source === 'local' && query.includesRecords === true);
    if (readsRecords && types.includes('decision')) (await this.checkRecords())?.warnings.forEach(this.warn);

    const run = (sql?: Sqlite, cacheView: CacheView = { localSequences: [], types: [] }) => {
      const checkout = this.describeCheckout(files, states);
      const entryReader = new EntryReader(sql, { checkout, locate: this.createLocator(sql, cacheView) });
      const parts = { project, files, indexes, states, sql, cacheView, entryReader };
      return { result: work(createSnapshot(query, parts)) };
    };
    const runOnCache = async () => {
      const cache = await this.findCache();
      const view = await this.loadCacheView();
      return cache?.entries.read((sql) => run(sql, view));
    };
    const runOnFiles = onHubError((error) => {
      this.cacheError = error;
      this.warn(error.message);
      return run();
    });

    const { result } = (await runOnCache().catch(runOnFiles)) ?? run();
    for (const index of indexes) await index.save();
    return result;
  }

  /**
   * Runs a query on all that the hub has, including the project's own entries. It never runs Git.
   * @returns undefined if nothing was received
   * @throws HubError if the connection or the cache is unusable
   */
  async readShared<T>(work: (sql: Sqlite, entryReader: EntryReader) => T): Promise<T | undefined> {
    const cache = await this.findCache();
    // A file that can't be read must not hide what others have shared.
    const index = cache && (await this.loadIndex().catch(onHubError(() => undefined)));
    const checkout = index && this.describeCheckout(index, undefined);
    return cache?.entries.read((sql) => work(sql, new EntryReader(sql, { checkout })));
  }

  /**
   * Like {@link readShared}, for a list that is usually empty. The project's files are loaded only if it may not be.
   */
  async listShared<T>(mayHaveAny: (sql: Sqlite) => boolean, list: (entryReader: EntryReader) => T[]): Promise<T[]> {
    const cache = await this.findCache();
    if ((await cache?.entries.read(mayHaveAny)) !== true) return [];
    return (await this.readShared((_, entryReader) => list(entryReader))) ?? [];
  }

  /**
   * Repeats a query if its result has one of the project's own rules, now with their share states. The rule engine is
   * slow to load, and most results have no such rule.
   */
  async withRuleStates<T>(run: () => Promise<T>, listEntries: (result: T) => readonly EntryView[]): Promise<T> {
    const { project } = this.options;
    const result = await run();
    const isOwnRule = ({ kind, origin = project }: EntryView): boolean => kind === 'rule' && origin === project;
    const needsStates = this.ruleStates === undefined && listEntries(result).some(isOwnRule);
    const folder = needsStates ? this.findFolder() : undefined;
    if (folder === undefined) return result;

    const { readRuleStates } = await import('../share-states/rule-states');
    // Unreadable files are reported when the user checks or shares a rule.
    const { items = [] } = (await readRuleStates(folder).catch(onHubError(() => undefined))) ?? {};
    this.ruleStates = new Map(items.map((item) => [item.id, item]));
    return run();
  }

  /** Returns a function that adds the project's rules to a query's entries. See {@link RuleMode} for which ones. */
  async loadRuleMerger({ source }: EntryQuery, mode: RuleMode = 'shared') {
    const rules = mode === 'shared' ? undefined : await this.loadRules();
    return (entries: readonly EntryView[]): readonly EntryView[] => {
      if (rules === undefined) return entries;
      const addedRules = mode === 'in effect' ? rules.entries : findUnlistedRules(entries, rules);
      const isCopy = (entry: EntryView): boolean =>
        entry.source === 'hub' && entry.kind === 'rule' && rules.isCopy(entry);
      const ruleViews = this.describeRules(
        addedRules.filter(({ origin }) => source !== 'local' || origin === undefined),
      );
      const keptEntries = mode === 'in effect' ? entries.filter((entry) => !isCopy(entry)) : entries;
      return [...ruleViews, ...keptEntries];
    };
  }

  /**
   * Describes the rules in effect. One of the project's own has its share state once {@link withRuleStates} has loaded
   * that.
   */
  describeRules(rules: readonly FileEntry[]): EntryView[] {
    return rules.map((file) => {
      const { id, origin } = file;
      const share = origin === undefined ? this.ruleStates?.get(id) : undefined;
      return buildEntryView({
        file,
        lifecycle: describeVersion(toFileVersion(file, origin ?? this.options.project)),
        // A rule in its file is shown with its name, so leave out the versions, which would give it a number.
        share: share && { ...share, versions: [] },
        name: origin === undefined ? undefined : entryKey({ origin, id }),
      });
    });
  }

  private describeCheckout(files: CheckoutFiles, states: ComparedStates | undefined): CheckoutFacts {
    const { project } = this.options;
    return {
      ...createCheckoutEntries(files, project),
      project,
      getVersionShare: (id) => this.ruleStates?.get(getRuleEntryId(id) ?? id) ?? states?.missing.get(id),
    };
  }

  private createLocator(sql: Sqlite | undefined, view: CacheView) {
    const exportPaths = mapEntryTypes((type) => getExportPath(this.reader, type));
    const getLine = sql && this.options.needsLineNumbers === true ? createExportLineLookup(sql, view) : () => 0;
    return (entry: StoredEntry) => ({ file: exportPaths[entry.type], line: getLine(entry) });
  }
}
