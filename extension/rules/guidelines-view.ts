/** The Guidelines view, which welcomes a project that has written guidelines, but no rules and no hub yet. */
import fs from 'node:fs';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { listGuidelineFiles } from '../../core/client/project/guideline-sources';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import { toPlainTitle, toSingleLine } from '../../core/entry/untrusted-text';
import { setContext } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { getCountUri } from './count-badges';
import { countGuidelineMatches, describeGuidelines, type RankedGuideline, rankGuidelines } from './guideline-ranking';
import { formatMatchTotal } from './match-lists';
import { type RuleRow, RuleTree } from './rule-rows';
import type { WorkspaceRules } from './workspace-rules';

const MAX_TOOLTIP_LENGTH = 300;

function createGuidelineRow(root: string, { guideline, isCheckable, matches }: RankedGuideline): RuleRow {
  const { draft, file, line } = guideline;
  const matchTotal = matches && formatMatchTotal(matches);
  const hasMatches = matches !== undefined && matches.count > 0;
  return {
    id: `${file}:${line}:${draft.title}:${draft.globs.join()}`,
    label: toPlainTitle(draft.title),
    description: matchTotal ?? '',
    ...(hasMatches && { resourceUri: getCountUri(matches.count) }),
    tooltip: [toPlainTitle(draft.title, MAX_TOOLTIP_LENGTH), `${toSingleLine(file)}:${line}`, matchTotal ?? []]
      .flat()
      .join('\n'),
    iconPath: hasMatches
      ? new vscode.ThemeIcon('circle-filled', new vscode.ThemeColor('problemsWarningIcon.foreground'))
      : new vscode.ThemeIcon(isCheckable ? 'code' : 'book'),
    command: { command: 'ctxHub.turnIntoRule', title: 'Turn into Rule', arguments: [{ root, guideline }] },
  };
}

export class GuidelinesView implements vscode.Disposable {
  private rows: RuleRow[] = [];
  private readonly tree = new RuleTree('ctxHub.guidelines', () => this.rows);
  private project: Project | undefined;
  private loadCount = 0;
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly workspaceRules: WorkspaceRules,
    private readonly log: vscode.LogOutputChannel,
  ) {
    this.subscriptions = vscode.Disposable.from(
      this.tree,
      projects.onDidChange(() => this.chooseProject()),
      workspaceRules.onDidChange(() => this.chooseProject()),
      this.tree.view.onDidChangeVisibility(({ visible }) => visible && this.reload()),
      vscode.workspace.onDidSaveTextDocument(
        ({ uri }) => this.project !== undefined && /\.mdc?$|rules$/i.test(uri.path) && this.reload(),
      ),
    );
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private chooseProject(): void {
    // Every project's status is `noContext` until it has loaded.
    const isNotSetUp = ({ id, status, paths }: Project): boolean =>
      status.kind === 'notConnected' ? !hasRuleFiles(id) : !fs.existsSync(paths.contextDir);
    // Finding the guidelines runs Git.
    const project =
      vscode.workspace.isTrusted && this.projects.all.every(isNotSetUp) ? this.projects.all[0] : undefined;
    if (project === this.project) return;
    this.project = project;
    this.reload();
  }

  private reload(): void {
    this.load().catch((error: unknown) => this.log.error(`Guidelines: ${getErrorMessage(error)}`));
  }

  private async load(): Promise<void> {
    const loadNumber = ++this.loadCount;
    const root = this.project?.id;
    const { service } = this.workspaceRules;
    // A project without guidelines or rules never starts the service.
    const hasFiles = root !== undefined && (await listGuidelineFiles(root)).length > 0;
    const { guidelines = [], problems = [] } = hasFiles ? await service.call('listGuidelines', root) : {};
    if (loadNumber !== this.loadCount) return;
    setContext('ctxHub.offersGuidelines', guidelines.length + problems.length > 0);
    if (root === undefined) return;
    const draw = (ranked: readonly RankedGuideline[]): void => {
      if (loadNumber !== this.loadCount) return;
      this.rows = ranked.map((item) => createGuidelineRow(root, item));
      const violatedCount = ranked.filter(({ matches }) => matches !== undefined && matches.count > 0).length;
      const violationNote = violatedCount === 0 ? '' : `, and your code seems to break ${violatedCount}`;
      const summary = `${describeGuidelines(guidelines)}${violationNote}. Select one to turn it into a rule.`;
      this.tree.view.message = [...(guidelines.length === 0 ? [] : [summary]), ...problems].join(' ');
      this.tree.refresh();
    };
    // Counting reads the whole project, so it waits until the user looks.
    if (this.rows.length === 0 || !this.tree.view.visible) draw(rankGuidelines(guidelines));
    if (this.tree.view.visible) draw(await countGuidelineMatches(service, root, guidelines));
  }
}
