/**
 * Gives each of the MCP server's tool calls a `Catalog`, the object that lists and searches entries. It syncs with the
 * hub first, and reports how current the entries from other projects are.
 */

import { onHubError } from '../../core/base/errors';
import { readSyncProgress } from '../../core/client/cache/project-cache';
import { Catalog } from '../../core/client/catalog/catalog';
import { describeUnreadEntryFiles } from '../../core/client/project/entry-files';
import { type ProjectPaths, findProject, requireProject } from '../../core/client/project/project-directory';
import {
  requireReadableProject,
  requireSearchScope,
  resolveReaderProject,
  describeMissingConnection,
} from '../../core/client/setup/reader-project';
import { readProjectName } from '../../core/client/state/connection-file';
import { type Env, userHome } from '../../core/machine/files/platform';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import { LEADERLESS_WARNING } from '../../core/model/sync/sync-state';
import type { CacheFreshness } from '../common/hub-operations';
import { describeCacheAge } from '../common/sync-before-read';

interface KnowledgeOptions {
  /** Any folder inside the project. Individual requests can specify a different folder. */
  readonly cwd: string;
  readonly env: Env;
  /** Receives warnings about the project's files. Each warning is reported only once. */
  readonly onWarning: (message: string) => void;
  readonly sync: (readerPaths: ProjectPaths) => Promise<CacheFreshness>;
}

export interface SyncedCatalog {
  readonly catalog: Catalog;
  /** Explains why entries from other projects are missing, if the cause is the project's connection. */
  readonly connectionProblem: string | undefined;
  readonly isOffline: boolean;
  /** Tells the agent how current the entries from other projects are, or why there are none, and which files weren't read. */
  readonly freshnessNotice: string;
}

/** Names the first file in `.context` whose entries no result has. An agent doesn't see the server's warnings. */
async function describeUnreadFiles(paths: ProjectPaths): Promise<string> {
  const [first, ...others] = await describeUnreadEntryFiles(paths).catch(onHubError(() => []));
  if (first === undefined) return '';
  const moreHint = others.length === 0 ? '' : ` "ctx doctor" names ${others.length} more.`;
  return ` ${escapeLine(first)}${moreHint}`;
}

export class KnowledgeBase {
  private readonly reportedWarnings = new Set<string>();

  constructor(private readonly options: KnowledgeOptions) {}

  get cwd(): string {
    return this.options.cwd;
  }

  get isInProject(): boolean {
    return findProject(this.options.cwd, userHome(this.options.env)) !== undefined;
  }

  /**
   * Returns the project to write to.
   * @param directory the project's folder, needed if this process was started outside a project
   */
  requireWritableProject(directory = this.options.cwd, needsHub = false): ProjectPaths {
    return requireProject(directory, userHome(this.options.env), needsHub);
  }

  /** Unlike {@link requireWritableProject}, this also works for a user who has only joined or started a hub. */
  async open(directory = this.options.cwd): Promise<SyncedCatalog> {
    return this.openProject(await requireReadableProject(directory, this.options.env, this.warnOnce), directory);
  }

  /** Like {@link open}, for the tools that also find guides. See `SearchScope`. */
  async openWithGuides(directory = this.options.cwd): Promise<SyncedCatalog> {
    const { paths, noProjectError } = await requireSearchScope(directory, this.options.env, this.warnOnce);
    const opened = await this.openProject(paths, directory);
    if (noProjectError !== undefined && (await opened.catalog.countGuides()) === 0) throw noProjectError;
    return opened;
  }

  private async openProject(paths: ProjectPaths, directory: string): Promise<SyncedCatalog> {
    const { env, sync } = this.options;
    const onWarning = this.warnOnce;
    // Shared entries come from this project's cache, or from the user's read-only project if this one isn't connected.
    const readerPaths = await resolveReaderProject(paths, env);
    const { isCurrent, failure } = await sync(readerPaths);
    // A hub without a leader may be behind, but it still answers.
    const isOffline = !isCurrent && failure !== LEADERLESS_WARNING;

    const project = await readProjectName(paths, env, onWarning);
    const connectionProblem = await describeMissingConnection(readerPaths, env);
    const readSyncTime = async () => (await readSyncProgress(readerPaths, env).catch(onHubError(() => undefined)))?.at;
    const ageNotice = describeCacheAge(isCurrent ? new Date().toISOString() : await readSyncTime());
    const syncNotice = failure === undefined ? ageNotice : `${ageNotice} Syncing failed: ${escapeLine(failure)}`;

    return {
      catalog: new Catalog({ paths, project, reader: readerPaths, cwd: directory, env, onWarning }),
      connectionProblem,
      isOffline,
      freshnessNotice: (connectionProblem ?? syncNotice) + (await describeUnreadFiles(paths)),
    };
  }

  private readonly warnOnce = (message: string): void => {
    if (!this.reportedWarnings.has(message)) this.options.onWarning(message);
    this.reportedWarnings.add(message);
  };
}
