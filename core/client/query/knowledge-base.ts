/** Lets a long-running process, such as an editor or the MCP server, query a project's entries. */
import { ENTRY_TYPES } from '../../entry/entry';
import { onHubError } from '../../base/errors';
import { findUntitledReferences } from '../../review/references';
import type { SearchFilter, Hit, Query } from '../../search/search';
import { type Env, userHome } from '../../machine/files/platform';
import { describeMissingConnection, requireReadableProject, resolveReaderProject } from './reader-project';
import { readProjectName } from '../state/connection-file';
import { checkProjectFilter, searchEntries, type SearchScope } from './entry-search';
import { loadEntriesWithReplacements, type ProjectEntry } from './load-entries';
import { findProject, type ProjectPaths, requireProject } from '../project/project-directory';
import { resolveTitles } from './reference-titles';
import { addRuleShareFields } from './share-fields';
import { readSyncProgress } from '../cache/project-cache';
import { lookUpEntries, parseIdentifier } from './find-entry';

export interface CacheFreshness {
  readonly isCurrent: boolean;
  /** Why the last attempt to sync failed. */
  readonly failure?: string | undefined;
}

interface KnowledgeOptions {
  /** Any folder inside the project. Individual requests can specify a different folder. */
  readonly cwd: string;
  readonly env: Env;
  /** Receives warnings about the project's files. Each warning is reported only once. */
  readonly onWarning: (message: string) => void;
  /** Syncs with the hub before each query. */
  readonly sync?: ((reader: ProjectPaths) => Promise<CacheFreshness>) | undefined;
}

export class KnowledgeBase {
  private readonly reportedWarnings = new Set<string>();
  /** When each folder was last known to be up to date, if the hub was reachable. */
  private readonly syncTimes = new Map<string, string | undefined>();
  private readonly syncFailures = new Map<string, string | undefined>();

  constructor(private readonly options: KnowledgeOptions) {}

  get isInProject(): boolean {
    return findProject(this.options.cwd, userHome(this.options.env)) !== undefined;
  }

  /**
   * Returns the project to write to.
   * @param directory the project's folder, needed if this process was started outside a project
   */
  requireWritableProject(directory = this.options.cwd): ProjectPaths {
    return requireProject(directory, userHome(this.options.env));
  }

  /** Returns the project to read from. Unlike {@link requireWritableProject}, this also works for a user who has only joined a hub. */
  async resolveReadableProject(
    directory = this.options.cwd,
  ): Promise<{ readonly paths: ProjectPaths; readonly project: string }> {
    const paths = await requireReadableProject(directory, this.options.env);
    return { paths, project: await readProjectName(paths, this.options.env, this.warnOnce) };
  }

  async search(
    query: Query,
    filter: SearchFilter,
    directory?: string,
    adjustCandidates?: SearchScope['adjustCandidates'],
    meaning?: SearchScope['meaning'],
  ): Promise<readonly Hit<ProjectEntry>[]> {
    const { paths, scope } = await this.syncAndResolveScope(directory);
    const isLocalOnly = filter.project === scope.project;
    const effectiveFilter = isLocalOnly ? { ...filter, project: undefined } : filter;
    return searchEntries(
      paths,
      query,
      { includesLocal: true, includesReceived: !isLocalOnly, adjustCandidates, meaning, ...scope },
      effectiveFilter,
    );
  }

  /** See {@link checkProjectFilter}. */
  async checkProjectFilter(name: string, directory?: string): Promise<string | undefined> {
    const { scope } = await this.syncAndResolveScope(directory);
    return checkProjectFilter(name, scope.reader, scope);
  }

  /** Loads all entries except archived ones. `isPartial` is true if there are archived entries. */
  async loadRecentEntries(
    directory?: string,
  ): Promise<{ readonly entries: readonly ProjectEntry[]; readonly isPartial: boolean }> {
    const { paths, scope } = await this.syncAndResolveScope(directory);
    return loadEntriesWithReplacements(paths, scope);
  }

  /** See {@link lookUpEntries}. */
  async findEntries(ids: readonly string[], directory?: string): Promise<readonly (ProjectEntry | undefined)[]> {
    const { paths, scope } = await this.syncAndResolveScope(directory);
    const lookUp = async (texts: readonly string[]) =>
      (await lookUpEntries(texts, paths, scope, { requiresFullId: true })).map((found) => found?.entry);
    const entries = await lookUp(ids);
    // An entry's number stands for the entry, and not for its first version.
    const newestIds = entries.map((entry, index) =>
      entry?.superseded_by !== undefined && String(entry.number) === parseIdentifier(ids[index] ?? '').id
        ? `${entry.origin ?? scope.project}/${entry.superseded_by}`
        : '',
    );
    return (await lookUp(newestIds)).map((newest, index) => newest ?? entries[index]);
  }

  /** See {@link addRuleShareFields}. */
  async addRuleStates(entries: readonly ProjectEntry[], directory?: string): Promise<readonly ProjectEntry[]> {
    if (entries.every(({ kind }) => kind !== 'rule')) return entries;
    const { paths, scope } = await this.syncAndResolveScope(directory);
    return addRuleShareFields(entries, paths, scope);
  }

  /** See {@link resolveTitles}. */
  async addTitles(entries: readonly ProjectEntry[], directory?: string): Promise<readonly ProjectEntry[]> {
    if (entries.every(({ content }) => findUntitledReferences(content).length === 0)) return entries;
    const { paths, scope } = await this.syncAndResolveScope(directory);
    return resolveTitles(entries, paths, scope);
  }

  /** Returns the last time (RFC 3339) the cache was known to be up to date, or `undefined` if it has never synced. */
  async readLastSyncTime(directory = this.options.cwd): Promise<string | undefined> {
    const syncTime = this.syncTimes.get(directory);
    if (syncTime !== undefined) return syncTime;
    const { scope } = await this.syncAndResolveScope(directory);
    return (await readSyncProgress(scope.reader, this.options.env).catch(onHubError(() => undefined)))?.at;
  }

  /** Returns why the sync before the last query failed, if it did. */
  getSyncFailure(directory = this.options.cwd): string | undefined {
    return this.syncFailures.get(directory);
  }

  /** See {@link describeMissingConnection}. */
  async explainMissingConnection(directory = this.options.cwd): Promise<string | undefined> {
    const { env } = this.options;
    return describeMissingConnection(
      await resolveReaderProject(await requireReadableProject(directory, env), env),
      env,
    );
  }

  private readonly warnOnce = (message: string): void => {
    if (!this.reportedWarnings.has(message)) this.options.onWarning(message);
    this.reportedWarnings.add(message);
  };

  private async syncAndResolveScope(directory = this.options.cwd) {
    const { env, sync } = this.options;
    const onWarning = this.warnOnce;
    const paths =
      sync === undefined ? requireProject(directory, userHome(env)) : await requireReadableProject(directory, env);
    const reader = sync === undefined ? paths : await resolveReaderProject(paths, env);
    const freshness = await sync?.(reader);
    this.syncTimes.set(directory, freshness?.isCurrent === true ? new Date().toISOString() : undefined);
    this.syncFailures.set(directory, freshness?.failure);
    const project = await readProjectName(paths, env, onWarning);
    return {
      paths,
      scope: {
        types: ENTRY_TYPES,
        project,
        includesArchived: false,
        includesUnfiled: true,
        needsLineNumbers: false,
        reader,
        env,
        onWarning,
      },
    };
  }
}
