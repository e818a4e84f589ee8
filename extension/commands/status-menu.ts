/** The menu behind the status bar item and More Commands. It includes the commands that the palette leaves out. */
import * as vscode from 'vscode';
import { readImportHistory } from '../../core/client/project/import-history';
import { describePhase, isSignInExpired } from '../project/connection-status';
import { toMessageText } from '../common/safe-text';
import type { App } from './app';

/** A menu item. An item without a command is a group heading. */
type MenuItem = readonly [label: string, command?: string | undefined, isShown?: boolean, description?: string];

export async function showMenu({ projects, hub, rules }: App): Promise<void> {
  const project = projects.current;
  const runningHub = await hub.find();
  const { connection } = project ?? {};
  const isConnected = connection !== undefined;
  const pending = project?.shares.pending ?? 0;
  const followsRules = rules.workspace.all.some(({ snapshot }) => snapshot.sources.length > 0);
  const hasImported = project !== undefined && (await readImportHistory(project.paths)).size > 0;
  const menu: readonly MenuItem[] = [
    ['$(account) Sign In Again…', 'ctxHub.signIn', project !== undefined && isSignInExpired(project.status)],
    ['$(inbox) Open Feed', 'ctxHub.feed.focus'],
    ['$(search) Search Shared Entries…', 'ctxHub.searchEntries'],
    ['$(file-code) Show Entries About This File', 'ctxHub.showFileEntries'],
    ['Share'],
    ['$(law) New Decision', 'ctxHub.newDecision'],
    ['$(lightbulb) New Learning', 'ctxHub.newLearning'],
    ['$(book) New Convention…', 'ctxHub.shareConvention'],
    ['$(checklist) New Task…', 'ctxHub.shareTask'],
    ['$(cloud-upload) Share Entries…', 'ctxHub.shareUnshared', isConnected, pending > 0 ? `${pending} pending` : ''],
    ['$(file-add) Import Decisions and Guidelines…', 'ctxHub.importEntries'],
    ['$(sync) Update Imported Entries', 'ctxHub.updateImports', hasImported],
    ['Rules'],
    ['$(add) New Rule…', 'ctxHub.newRule'],
    ['$(sparkle) Draft Rules with Your Agent', 'ctxHub.draftRules'],
    ['$(rss) Follow Rules…', 'ctxHub.followRules'],
    ['$(refresh) Check for Rule Updates', 'ctxHub.checkRuleUpdates', followsRules],
    ['$(close) Unfollow Rules…', 'ctxHub.unfollowRules', followsRules],
    ['Hub'],
    ['$(broadcast) Start Sharing on This Machine', 'ctxHub.startSharing', !isConnected],
    ['$(plug) Connect to a Hub…', 'ctxHub.connect'],
    ['$(mirror) Mirror This Repository…', 'ctxHub.mirrorRepository', runningHub !== undefined],
    ['$(person-add) Invite a Teammate…', 'ctxHub.inviteTeammate'],
    ['$(globe) Open Web UI', 'ctxHub.openHubPage', isConnected],
    ['$(filter) Choose Subscriptions…', 'ctxHub.chooseSubscriptions', isConnected],
    ['$(hubot) Set Up AI Agents', 'ctxHub.setUpAgents'],
    ['$(play) Start Local Hub', 'ctxHub.startLocalHub', runningHub === undefined && connection?.isLocal === true],
    ['$(debug-stop) Stop Local Hub', 'ctxHub.stopLocalHub', runningHub !== undefined, runningHub?.address ?? ''],
    ['Help'],
    ['$(output) Show Log', 'ctxHub.openLog'],
    ['$(clippy) Copy Diagnostics', 'ctxHub.copyDiagnostics'],
  ];
  const { Default, Separator } = vscode.QuickPickItemKind;
  const items = menu
    .filter(([, , isShown = true]) => isShown)
    .map(([label, command, , description = '']) => ({
      label,
      command,
      description,
      kind: command === undefined ? Separator : Default,
    }));
  const placeHolder = project && toMessageText(`${project.origin}: ${describePhase(project.status)}`);
  // Without `ignoreFocusOut`, a preview that takes the focus back from the Command Palette would close the menu.
  const options = { title: 'ctx Hub', ignoreFocusOut: true, ...(placeHolder === undefined ? {} : { placeHolder }) };
  const command = (await vscode.window.showQuickPick(items, options))?.command;
  if (command !== undefined) await vscode.commands.executeCommand(command);
}
