/** One project's rules and pending updates, kept up to date as its files change. */

import path from 'node:path';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import { RULES_CONFIG_FILE } from '../../core/rules/formats/model';
import { getSetting, watchFolder } from '../common/vscode-helpers';
import type { SavedShares } from '../language/share-states';
import { NO_SHARES } from '../project/read-share-states';
import type { RuleOperationsClient } from './operations-client';
import type { RuleDetails, RulesSnapshot } from './rule-info';
import type { RuleProject } from './rule-project';
import { SourceChecks } from './source-checks';

const NO_RULES: RulesSnapshot = { rules: [], sources: [], folders: [], problems: [], retracted: [] };

/** Returns a text that changes whenever a rule that this project defines does. It is '' if there is no such rule. */
const hashLocalRules = ({ rules }: RulesSnapshot): string =>
  rules
    .map(({ entry }) => entry?.sha256)
    .filter((hash) => hash !== undefined)
    .join();

export class ProjectRuleState implements vscode.Disposable {
  snapshot = NO_RULES;
  /** The share state of the project's own rules. */
  shares: SavedShares = {};
  readonly sources: SourceChecks;
  private readonly loadQueue = new SerialQueue();
  private readonly shareQueue = new SerialQueue();
  private readonly firstRuleWatcher: vscode.Disposable;
  /** `shares` is replaced whenever an entry file changes. */
  private lastProjectState: { readonly shares: RuleProject['shares']; readonly isLive: boolean } | undefined;
  private isDisposed = false;

  constructor(
    readonly project: RuleProject,
    private readonly operations: RuleOperationsClient,
    private readonly listeners: { readonly changed: () => void; readonly localRulesChanged: () => void },
  ) {
    const { paths } = project;
    this.sources = new SourceChecks({
      paths,
      env: process.env,
      fetchUpdate: (source) => operations.call('checkSource', paths.root, source),
      mayFetchGit: () => getSetting('ctxHub.rules.checkGitSources'),
      onChange: listeners.changed,
    });
    // Once the project has rules, the language server watches them.
    this.firstRuleWatcher = watchFolder(
      paths.contextDir,
      '{rules.yml,rules,rules/**}',
      () => this.snapshot === NO_RULES && this.reload(),
    );
  }

  get hasRules(): boolean {
    const { rules, sources, problems } = this.snapshot;
    return rules.length + sources.length + problems.length > 0;
  }

  /** Whether the source retracted the rule's pinned text, or a hub operator hid it. */
  isWithheld({ id, source = '' }: RuleDetails): boolean {
    return (
      this.snapshot.retracted.includes(id) || this.sources.getStatus(source).update?.withheld.includes(id) === true
    );
  }

  /** Whether a file defines rules or configures them. */
  definesRules(file: string): boolean {
    const { root } = this.project.paths;
    const rulePaths = [RULES_CONFIG_FILE, '.context/rules', '.context/followed', ...this.snapshot.folders];
    return rulePaths.some((rulePath) => `${file}${path.sep}`.startsWith(path.join(root, rulePath, path.sep)));
  }

  async onProjectChanged(): Promise<void> {
    const { status, shares } = this.project;
    const isLive = status.kind === 'connected' && status.sync.phase === 'live';
    const previousState = this.lastProjectState;
    this.lastProjectState = { shares, isLive };
    const hasFailedSource = this.snapshot.sources.some(({ name }) => this.sources.getStatus(name).error !== undefined);
    if (isLive && previousState?.isLive === false && hasFailedSource) this.sources.reconnect();
    if (shares === previousState?.shares) return;
    await this.loadShares(this.snapshot);
    this.listeners.changed();
  }

  /** Reads the rules again. A burst of changes, such as a branch switch, causes at most two loads. */
  reload(): Promise<void> {
    return this.loadQueue.size > 1 ? this.loadQueue.settled() : this.loadQueue.run(() => this.load());
  }

  dispose(): void {
    this.isDisposed = true;
    this.sources.dispose();
    this.firstRuleWatcher.dispose();
    if (this.snapshot !== NO_RULES) void this.unload();
  }

  private unload(): Promise<void> {
    return this.operations.call('unload', this.project.id).catch(() => undefined);
  }

  private async readSnapshot(): Promise<RulesSnapshot> {
    const { root } = this.project.paths;
    // A project without rules doesn't start the language server.
    if (!hasRuleFiles(root)) {
      if (this.snapshot !== NO_RULES) await this.unload();
      return NO_RULES;
    }
    return this.operations.call('load', root).catch((error: unknown) => {
      const message = `Couldn't read the rules. ${getErrorMessage(error)}`;
      return { ...NO_RULES, problems: [{ file: RULES_CONFIG_FILE, line: 1, severity: 'error', message }] };
    });
  }

  /** Reads run in order, so that a slow one can't overwrite a later one. */
  private loadShares(snapshot: RulesSnapshot): Promise<void> {
    return this.shareQueue.run(async () => {
      const mayBeShared = this.project.shares !== NO_SHARES && hashLocalRules(snapshot) !== '';
      this.shares = mayBeShared ? await this.operations.call('readShares', this.project.id).catch(() => ({})) : {};
    });
  }

  private async load(): Promise<void> {
    const snapshot = await this.readSnapshot();
    await this.loadShares(snapshot);
    if (this.isDisposed) return;
    if (hashLocalRules(snapshot) !== hashLocalRules(this.snapshot)) this.listeners.localRulesChanged();
    this.snapshot = snapshot;
    // Nothing is fetched in Restricted Mode.
    this.sources.track(vscode.workspace.isTrusted ? snapshot.sources : []);
    this.listeners.changed();
  }
}
