/**
 * Checks whether the sources whose rules a project follows have updates. A hub source is checked when the hub announces
 * a change, and a Git source when the caller asks. Nothing is written until the user accepts an update. This module
 * does not import `vscode`.
 */

import { getErrorMessage } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import type { Env } from '../../core/machine/files/platform';
import type { PendingUpdate, SourceInfo } from './rule-info';

/** The delays before checking a hub source again after a failure. The hub announces each change only once. */
const RETRY_DELAYS_MS = [1_000, 5_000, 30_000];

export interface SourceStatus {
  readonly update?: PendingUpdate | undefined;
  /** Why the last check failed. */
  readonly error?: string | undefined;
}

interface TrackedSource {
  readonly info: SourceInfo;
  readonly checkQueue: SerialQueue;
  status: SourceStatus;
}

interface SourceCheckOptions {
  readonly paths: ProjectPaths;
  readonly env: Env;
  readonly fetchUpdate: (source: string) => Promise<PendingUpdate | undefined>;
  /** Whether Git sources may be fetched without the user asking for it. */
  readonly mayFetchGit: () => boolean;
  readonly onChange: () => void;
}

export class SourceChecks {
  private trackedSources = new Map<string, TrackedSource>();
  private hubWatch: { readonly sourceList: string; readonly controller: AbortController } | undefined;

  constructor(private readonly options: SourceCheckOptions) {}

  getStatus(source: string): SourceStatus {
    return this.trackedSources.get(source)?.status ?? {};
  }

  get updates(): PendingUpdate[] {
    return [...this.trackedSources.values()]
      .map(({ status }) => status.update)
      .filter((update) => update !== undefined);
  }

  /** Sets the sources to check. An update is dropped if its source's settings or pinned file have changed. */
  track(sources: readonly SourceInfo[]): void {
    const previousSources = this.trackedSources;
    this.trackedSources = new Map(
      sources.map((info) => {
        const existing = previousSources.get(info.name);
        const isUnchanged = existing?.info.fingerprint === info.fingerprint;
        return [
          info.name,
          isUnchanged ? existing : { info, checkQueue: existing?.checkQueue ?? new SerialQueue(), status: {} },
        ];
      }),
    );
    // A new connection checks all hub sources by itself.
    const isConnecting = this.watchHub(false);
    for (const [name, source] of this.trackedSources) {
      const shouldCheck = source.info.git === undefined ? !isConnecting : this.options.mayFetchGit();
      if (source !== previousSources.get(name) && shouldCheck) void this.check(name);
    }
  }

  /** Reconnects without waiting for the backoff, for example because the hub is back. */
  reconnect(): void {
    this.watchHub(true);
  }

  checkGitSources(): void {
    if (!this.options.mayFetchGit()) return;
    for (const { info } of this.trackedSources.values()) if (info.git !== undefined) void this.check(info.name);
  }

  /** Checks a source. A failure is reported in the source's status. */
  async check(name: string, retries = 0): Promise<void> {
    const checkQueue = this.trackedSources.get(name)?.checkQueue;
    // A check that is queued but hasn't started will see every change made so far.
    if (checkQueue === undefined || checkQueue.size > 1) return checkQueue?.settled();
    await checkQueue.run(async () => {
      const source = this.trackedSources.get(name);
      if (source === undefined) return;
      source.status = await this.options.fetchUpdate(name).then(
        (update) => ({ update }),
        (error: unknown) => ({ ...source.status, error: getErrorMessage(error) }),
      );
      this.options.onChange();
      const delayMs = source.info.git === undefined ? RETRY_DELAYS_MS[retries] : undefined;
      if (source.status.error === undefined || delayMs === undefined) return;
      setTimeout(() => void this.check(name, retries + 1), delayMs).unref();
    });
  }

  dispose(): void {
    this.track([]);
  }

  /** @returns whether the previous connection was replaced */
  private watchHub(force: boolean): boolean {
    const listHubSources = (): TrackedSource[] =>
      [...this.trackedSources.values()].filter(({ info }) => info.project !== undefined);
    const sourceList = listHubSources()
      .map(({ info }) => `${info.name} ${info.project ?? ''}`)
      .join('\n');
    if (!force && sourceList === (this.hubWatch?.sourceList ?? '')) return false;

    this.hubWatch?.controller.abort();
    this.hubWatch = { sourceList, controller: new AbortController() };
    if (sourceList === '') return true;

    const { paths, env, onChange } = this.options;
    const { signal } = this.hubWatch.controller;
    const sourceProjects = listHubSources().map(({ info }) => info.project);
    const projects = [...new Set(sourceProjects.filter((project) => project !== undefined))];
    // Load the module on demand, to keep the rule parsers out of activation.
    void import('./watch-sources').then(({ watchHubSources }) =>
      watchHubSources({ paths, env, signal }, projects, {
        onChange: (project) => {
          for (const { info } of listHubSources()) if (info.project === project) void this.check(info.name);
        },
        onError: (error) => {
          const affectedSources = listHubSources().filter(({ status }) => status.error !== error);
          for (const source of affectedSources) source.status = { ...source.status, error };
          if (affectedSources.length > 0) onChange();
        },
      }),
    );
    return true;
  }
}
