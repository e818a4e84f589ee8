/**
 * Semantic search on the hub: keeps the model process running, sends it the log and the guides, and passes queries to
 * it.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { HubError, onHubError } from '../../core/base/errors';
import { raceAbort, withTimeout } from '../../core/machine/deadline';
import { listDirectory } from '../../core/machine/files/regular-file';
import type { ReadFilter } from '../../core/model/protocol/read-access';
import type { SemanticStatus } from '../../core/model/protocol/responses';
import {
  MAX_SEMANTIC_QUERY_LENGTH,
  type SimilarEntries,
  type SimilarFilter,
} from '../../core/model/protocol/semantic-search';
import type { GuideModel, PageQuery, SimilarPages } from '../guides/guide-meaning';
import type { AlertCause } from '../monitoring/alerts';
import { concatLines, type LogReader } from '../store/log-reader';
import type { ModelCall, ModelOptions, ModelResult, ModelState } from './model-messages';
import { ModelProcess } from './model-process';
import { removeVectors } from './vector-file';

const PAGE_BYTES = 256 * 1024;
/** New lines are collected for this long, because a message per entry would slow down publishing. */
const BATCH_MS = 100;
const QUERY_TIMEOUT_MS = 1_000;
/** A client waits a second for guides, and must get the keyword matches in that time. */
const GUIDE_QUERY_TIMEOUT_MS = 500;
const MAX_PENDING_QUERIES = 16;
/**
 * How long a project's vectors are kept while its guide index is rebuilt. The wait is limited, because one of its
 * guides may have been redacted in the meantime, and the rebuild may keep failing.
 */
const MAX_REBUILD_MS = 10 * 60_000;
const FIRST_RESTART_MS = 1_000;
/** The longest delay before a restart. If the process has run for longer than this, the delay starts over. */
const MAX_RESTART_MS = 5 * 60_000;

interface SemanticServiceDeps {
  readonly options: ModelOptions;
  readonly log: LogReader;
  readonly hiddenSequences: ReadonlySet<number>;
  readonly logger: Logger;
  readonly report: (cause: AlertCause | undefined) => void;
}

export class SemanticService implements GuideModel {
  private model: ModelProcess | undefined;
  private state: ModelState = { state: 'loading' };
  /** The processes that have received the whole log once, and so have erased outdated vectors. */
  private readonly caughtUpModels = new WeakSet<ModelProcess>();
  /** The projects whose guides the process has yet to read. */
  private readonly changedProjects = new Set<string>();
  /** The projects whose index is being built again, each with the timer that ends the wait. */
  private readonly rebuilds = new Map<string, NodeJS.Timeout>();
  private wakeUp = (): void => undefined;
  private readonly closing = new AbortController();
  private readonly unsubscribe: () => void;
  private readonly supervision: Promise<void>;

  constructor(private readonly deps: SemanticServiceDeps) {
    this.unsubscribe = deps.log.onCommit(() => this.wakeUp());
    this.supervision = this.supervise();
  }

  status(): SemanticStatus {
    const { state } = this;
    if (state.state === 'failed') return { state: 'failed' };
    return state.state === 'ready' && state.pending > 0 ? { state: 'indexing', pending: state.pending } : state;
  }

  /** @throws HubError with the reason, which any reader may see */
  async findSimilar(
    text: string,
    reader: ReadFilter,
    filters: readonly SimilarFilter[],
    timeoutMs = QUERY_TIMEOUT_MS,
  ): Promise<SimilarEntries> {
    const call = { kind: 'query', text: text.slice(0, MAX_SEMANTIC_QUERY_LENGTH), reader, filters } as const;
    const { entries = [], indexing = true } = (await this.ask(call, timeoutMs)).entries ?? {};
    // The process may not have received the latest marks.
    return { entries: entries.filter(({ sequence }) => !this.deps.hiddenSequences.has(sequence)), indexing };
  }

  findSimilarEntries(text: string, reader: ReadFilter, filter: SimilarFilter): Promise<SimilarEntries> {
    return this.findSimilar(text, reader, [filter], GUIDE_QUERY_TIMEOUT_MS);
  }

  async findSimilarPages(text: string, query: PageQuery): Promise<SimilarPages> {
    const call = { kind: 'guide query', text: text.slice(0, MAX_SEMANTIC_QUERY_LENGTH), query } as const;
    const { pages } = await this.ask(call, GUIDE_QUERY_TIMEOUT_MS);
    return pages ?? { candidates: [], checkout: [], related: [], indexing: true };
  }

  /** Call it whenever a project's guides have been written or deleted. */
  updateGuides(project: string): void {
    clearTimeout(this.rebuilds.get(project));
    this.rebuilds.delete(project);
    this.changedProjects.add(project);
    this.wakeUp();
  }

  /** Keeps a project's vectors while its index is built again, as at every start of a cluster's node. */
  awaitGuides(project: string): void {
    if (this.rebuilds.has(project)) return;
    this.rebuilds.set(project, setTimeout(() => this.updateGuides(project), MAX_REBUILD_MS).unref());
    this.changedProjects.add(project);
    this.wakeUp();
  }

  async close(): Promise<void> {
    this.closing.abort();
    this.unsubscribe();
    this.wakeUp();
    await this.supervision;
  }

  private async ask(call: ModelCall, timeoutMs: number): Promise<ModelResult> {
    const { model, state } = this;
    if (state.state === 'failed')
      throw new HubError('going_away', "The hub's model isn't working. An operator can see why: ctx hub status");
    if (model === undefined || state.state !== 'ready')
      throw new HubError(
        'going_away',
        `The hub is still ${state.state === 'downloading' ? 'downloading' : 'loading'} its model.`,
      );
    const createBusyError = (): HubError => new HubError('timeout', "The hub's model is too busy to answer in time.");
    if (model.pendingCount >= MAX_PENDING_QUERIES) throw createBusyError();
    const result = model.call(call);
    return withTimeout(timeoutMs, createBusyError, undefined, (signal) => raceAbort(signal, result));
  }

  private isClosing(): boolean {
    return this.closing.signal.aborted;
  }

  private setState(state: ModelState): void {
    const { logger, report } = this.deps;
    if (state.state !== this.state.state && state.state !== 'failed') logger.info(`semantic search: ${state.state}`);
    this.state = state;
    if (state.state === 'ready') report(undefined);
    if (state.state === 'failed')
      report({ name: 'semantic_search', what: `Search matches keywords only. ${state.problem}`, next: state.advice });
  }

  private async supervise(): Promise<void> {
    const { signal } = this.closing;
    for (let restartMs = FIRST_RESTART_MS; !this.isClosing(); restartMs = Math.min(2 * restartMs, MAX_RESTART_MS)) {
      const startedAtMs = performance.now();
      const problem = await this.runModel().catch(onHubError((error) => error.problem));
      if (this.isClosing()) return;
      this.setState({ state: 'failed', problem });
      if (performance.now() - startedAtMs > MAX_RESTART_MS) restartMs = FIRST_RESTART_MS;
      await delay(restartMs, undefined, { signal }).catch(() => undefined);
    }
  }

  /**
   * Runs one model process.
   * @returns why it ended
   * @throws HubError
   */
  private async runModel(): Promise<string> {
    const { options, logger } = this.deps;
    let model: ModelProcess | undefined;
    try {
      model = new ModelProcess(options, {
        onState: (state) => this.setState(state),
        onWarning: (text) => logger.warn(text),
      });
      this.model = model;
      for (const project of listDirectory(options.guideFolder)) this.changedProjects.add(project);
      const failure = await Promise.race([this.sendLog(model), model.exited.then(() => undefined)]);
      model.kill();
      const { reason, output } = await model.exited;
      this.wakeUp();
      if (output !== '' && !this.isClosing()) logger.error({ output }, 'the model process failed');
      return failure?.problem ?? `The model process stopped (${reason}).`;
    } finally {
      const hasCaughtUp = model !== undefined && this.caughtUpModels.has(model);
      if (!hasCaughtUp && !this.isClosing()) removeVectors(options.vectorFile);
    }
  }

  /**
   * Sends the log and the changed guides until the hub or the process stops.
   * @returns the error, if the log can't be read
   */
  private async sendLog(model: ModelProcess): Promise<HubError | undefined> {
    const { log } = this.deps;
    const { signal } = this.closing;
    try {
      // Stop once another process has replaced this one, or this loop would take projects that the new one needs.
      for (let sequence = 0; !this.isClosing() && model === this.model;) {
        for (const project of this.changedProjects) {
          this.changedProjects.delete(project);
          await raceAbort(signal, model.call({ kind: 'guides', project, isRebuilding: this.rebuilds.has(project) }));
        }
        const lines = sequence < log.head().sequence ? await log.readAfter(sequence, PAGE_BYTES) : [];
        sequence = lines.at(-1)?.sequence ?? sequence;
        const isLast = lines.length === 0 || sequence >= log.head().sequence;
        await raceAbort(signal, model.call({ kind: 'lines', lines: concatLines(lines), isLast }));
        if (!isLast) continue;
        this.caughtUpModels.add(model);
        const isIdle = sequence >= log.head().sequence && this.changedProjects.size === 0;
        if (isIdle && !this.isClosing()) await new Promise<void>((resolve) => (this.wakeUp = resolve));
        await delay(BATCH_MS, undefined, { signal });
      }
    } catch (error) {
      if (this.isClosing()) return undefined;
      if (!(error instanceof HubError)) throw error;
      if (error.code !== 'going_away') return error;
    }
    return undefined;
  }
}
