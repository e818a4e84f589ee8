/**
 * Commands for following a source, which is a Git repository or a hub project whose rules this project copies, for
 * reviewing its updates, and for unfollowing it.
 */

import * as vscode from 'vscode';
import { getErrorMessage, HubError } from '../../../core/base/errors';
import { pluralize } from '../../../core/base/units';
import type { RuleOffer } from '../../../core/client/follow/follow-source';
import { classifyGitAddress } from '../../../core/rules/following/git-address';
import { FOLLOWED_RULES_DIR, RULES_CONFIG_FILE } from '../../../core/rules/formats/model';
import { toMessageText, toQuickPickText } from '../../common/safe-text';
import { createAction, showConfirmation, showInfo, showSuccess, showWarning } from '../../common/vscode-helpers';
import type { SelectedEntry } from '../../feed/entries/entry-actions';
import { showIgnoredWarning } from '../../project/ignored-warning';
import type { Project } from '../../project/project';
import { confirmChanges } from '../../rules/confirm-rule-page';
import { chooseRulesToFollow } from '../../rules/confirm-rule-page';
import { formatReviewQuestion } from '../../rules/review-question';
import type { PendingUpdate } from '../../rules/rule-info';
import type { RuleProject } from '../../rules/rule-project';
import { type App, ensureContextFolder, requireTrust } from '../common/app';
import { getRuleTarget, refreshAgentIndex } from './rule-files';

const withProgress = <T>(title: string, work: () => Promise<T>): Thenable<T> =>
  vscode.window.withProgress({ location: vscode.ProgressLocation.Window, title }, work);

/**
 * Shows an update, and writes exactly that update if the user accepts it.
 * @param retry fetches and reviews it again
 */
async function reviewAndAccept(
  app: App,
  project: RuleProject,
  update: PendingUpdate,
  retry: () => unknown,
): Promise<void> {
  const { promptPage, operations } = app.rules;
  const { id, source, isNewSource } = update;
  const question = formatReviewQuestion(update, project.name, project.connection !== undefined);

  let selectedNames: readonly string[] | undefined;
  if (isNewSource) {
    const offer = await operations.call('describeOffer', project.id, source);
    const pendingMatches = operations.call('countOfferMatches', project.id, source);
    const chosenNames = await chooseRulesToFollow(promptPage, { update, offer, question, pendingMatches });
    if (chosenNames === undefined) return;
    if (chosenNames.length < offer.rules.length) selectedNames = chosenNames;
    const workspaceProject = app.projects.byId(project.id);
    if (workspaceProject !== undefined) await ensureContextFolder(workspaceProject);
  } else if (!(await confirmChanges(promptPage, { kind: 'update', question }, update))) return;

  if (!(await operations.call('accept', project.id, { id, source }, selectedNames))) {
    void showWarning(`The rules from ${source} changed during your review, so nothing was written.`, {
      title: 'Review Again',
      run: retry,
    });
    return;
  }

  void showIgnoredWarning(project.paths, [RULES_CONFIG_FILE, `${FOLLOWED_RULES_DIR}/${source}.md`]);
  await refreshAgentIndex(app, project);
  showSuccess(`${isNewSource ? `Following ${source}` : `Updated the rules from ${source}`}. Commit the changed files.`);
  for (const notice of await operations.call('reportAdoption', project.id)) void showWarning(notice);
}

async function followAddress(app: App, project: Project, address: string, folder?: string): Promise<void> {
  const update = await withProgress('Fetching rules', () =>
    app.rules.operations.call('fetchSource', project.id, address, folder),
  );
  if (update === undefined) void showInfo(`${project.name} already follows ${address}, and is up to date.`);
  else
    await reviewAndAccept(app, project, update, () =>
      followAddress(app, project, address, folder).catch(showErrorAsWarning),
    );
}

const showErrorAsWarning = (error: unknown): Promise<void> => showWarning(getErrorMessage(error));

function validateGitAddress(text: string): string | undefined {
  // Without one of these characters, the text would name a project on the hub.
  if (!/[/\\:]|^\./.test(text.trim())) return 'Enter an HTTPS or SSH address, or a path such as ../standards.';
  try {
    classifyGitAddress(text.trim());
    return undefined;
  } catch (error) {
    return toMessageText(getErrorMessage(error), 400);
  }
}

async function followGitRepository(app: App, project: Project): Promise<void> {
  const options = { title: 'Follow a Git Repository', ignoreFocusOut: true };
  const address = await vscode.window.showInputBox({
    ...options,
    prompt: "Enter the repository's address, or its path relative to this project.",
    placeHolder: 'git@github.com:acme/standards.git',
    validateInput: validateGitAddress,
  });
  if (address === undefined) return;
  const folder = await vscode.window.showInputBox({
    ...options,
    prompt: 'Which folder has the rules? Leave empty if the repository uses ctx.',
    placeHolder: '.cursor/rules',
  });
  if (folder === undefined) return;
  const usesCtx = folder.trim() === '';
  await followAddress(app, project, address.trim(), usesCtx ? undefined : folder.trim());
}

interface SourceItem extends vscode.QuickPickItem {
  readonly run?: () => unknown;
}

/** Lists the hub's projects as they load. Git stays available while the hub is slow, down or missing. */
export async function followRules(app: App, project: Project): Promise<unknown> {
  const toItem = ({ project: name, rules, reviewed, followed }: RuleOffer): SourceItem => {
    const details = [pluralize(rules, 'rule')];
    if (reviewed) details.push('reviewed');
    if (followed) details.push('followed');
    return {
      label: `$(broadcast) ${name}`,
      description: details.join(' · '),
      run: () => followAddress(app, project, name),
    };
  };
  const gitItem: SourceItem = {
    label: '$(repo) Git Repository…',
    description: 'by address or path',
    alwaysShow: true,
    run: () => followGitRepository(app, project),
  };
  const connectItem: SourceItem = {
    label: '$(plug) Connect to a Hub…',
    description: 'to see the rules that its projects share',
    run: () => vscode.commands.executeCommand('ctxHub.connect', undefined, project.id),
  };

  const quickPick = vscode.window.createQuickPick<SourceItem>();
  Object.assign(quickPick, {
    title: `Follow Rules in ${project.name}`,
    placeholder: 'Select a source',
    busy: true,
    ignoreFocusOut: true,
    items: [gitItem],
  });

  app.rules.operations
    .call('listOffers', project.id)
    .then((offers) => {
      const items = offers.filter((offer) => offer.project !== project.connection?.project).map(toItem);
      if (items.length === 0) quickPick.placeholder = 'No other project on the hub shares rules yet';
      quickPick.items = [...items, gitItem];
    })
    .catch((error: unknown) => {
      const hasNoHub = error instanceof HubError && error.code === 'config';
      const failureItem: SourceItem = {
        label: "$(warning) Couldn't list the hub's projects",
        detail: toQuickPickText(getErrorMessage(error)),
        run: () => showErrorAsWarning(error),
      };
      quickPick.items = [gitItem, hasNoHub ? connectItem : failureItem];
    })
    .finally(() => (quickPick.busy = false));

  const chosenItem = await new Promise<SourceItem | undefined>((resolve) => {
    quickPick.onDidAccept(() => resolve(quickPick.selectedItems[0]));
    quickPick.onDidHide(() => resolve(undefined));
    quickPick.show();
  });
  quickPick.dispose();
  return chosenItem?.run?.();
}

/** Asks only if there is a choice. */
async function chooseOne<T>(
  choices: readonly T[],
  placeHolder: string,
  describe: (choice: T) => vscode.QuickPickItem,
): Promise<T | undefined> {
  if (choices.length <= 1) return choices[0];
  const items = choices.map((choice) => ({ ...describe(choice), choice }));
  return (await vscode.window.showQuickPick(items, { placeHolder }))?.choice;
}

/** Follows the project that shared a rule in the feed. */
export async function followFromFeed(app: App, { source, entry: { origin } }: SelectedEntry): Promise<void> {
  if (!(await requireTrust())) return;
  const followers = app.projects.listPeers(source, origin);
  if (followers.length === 0) return void showInfo(`Connect another project to the hub to follow ${origin}.`);
  const project = await chooseOne(followers, `Which project should follow ${origin}?`, ({ name }) => ({ label: name }));
  if (project !== undefined) await followAddress(app, project, origin);
}

export async function reviewRuleUpdate(app: App, argument: unknown): Promise<void> {
  const target = getRuleTarget(argument);
  const updates = app.rules.workspace.updates.filter(
    ({ state, update }) =>
      target === undefined || (state.project.id === target.root && update.source === target.source),
  );
  if (updates.length === 0) {
    showSuccess('No rule updates are pending');
    return;
  }

  const chosenUpdate = await chooseOne(updates, 'Select an update to review', ({ state, update }) => ({
    label: update.summary,
    description: state.project.name,
  }));
  if (chosenUpdate === undefined) return;

  const { state, update } = chosenUpdate;
  const row = { target: { root: state.project.id, source: update.source } };
  await reviewAndAccept(app, state.project, update, () =>
    vscode.commands.executeCommand('ctxHub.checkRuleUpdates', row),
  );
}

function listSources({ rules }: App, argument: unknown) {
  const target = getRuleTarget(argument);
  return rules.workspace.all
    .flatMap((state) => state.snapshot.sources.map(({ name }) => ({ state, name })))
    .filter(({ state, name }) => target === undefined || (state.project.id === target.root && name === target.source));
}

const showNoSources = (): void =>
  void showInfo("This workspace doesn't follow any rules.", createAction('Follow Rules…', 'ctxHub.followRules'));

export async function checkRuleUpdates(app: App, argument: unknown): Promise<void> {
  if (!(await requireTrust())) return;
  await Promise.all(app.rules.workspace.all.map((state) => state.reload()));
  const sources = listSources(app, argument);
  if (sources.length === 0) {
    showNoSources();
    return;
  }
  await withProgress('Checking for rule updates', () =>
    Promise.all(sources.map(({ state, name }) => state.sources.check(name))),
  );
  const statuses = sources.map(({ state, name }) => state.sources.getStatus(name));
  for (const { error } of statuses) if (error !== undefined) void showWarning(error);
  if (statuses.some(({ update }) => update !== undefined)) await reviewRuleUpdate(app, argument);
  else if (statuses.every(({ error }) => error === undefined)) showSuccess('Followed rules are up to date');
}

export async function unfollowRules(app: App, argument: unknown): Promise<void> {
  if (!(await requireTrust())) return;
  const sources = listSources(app, argument);
  if (sources.length === 0) {
    showNoSources();
    return;
  }

  const chosenSource = await chooseOne(sources, 'Select a source to unfollow', ({ state, name }) => ({
    label: name,
    description: state.project.name,
  }));
  if (chosenSource === undefined) return;

  const { state, name } = chosenSource;
  const detail = `Its rules, and your exceptions to them, will be removed from ${state.project.name}.`;
  if (!(await showConfirmation(`Stop following ${name}?`, detail, 'Unfollow'))) return;

  for (const warning of await app.rules.operations.call('unfollow', state.project.id, name)) void showWarning(warning);
  await state.reload();
  showSuccess(`Stopped following ${name}`);
}
