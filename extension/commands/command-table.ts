/**
 * Maps each command ID to its handler. Wrappers such as `inConnectedProject` and `withEntry` find what a handler needs,
 * and ask the user if necessary.
 */

import * as vscode from 'vscode';
import type { EntryType } from '../../core/model/entry/entry';
import { parseFieldArguments } from '../common/field-prompts';
import { pressShiftEnter } from '../common/text-prompt';
import { type CommandHandler, showInfo, showWarning } from '../common/vscode-helpers';
import type { SelectedEntry } from '../feed/entries/entry-actions';
import { findActivePage, showLocalEntry } from '../feed/entries/entry-uri';
import { SHOW_ALL } from '../feed/model/feed-filter';
import type { ImportRow } from '../feed/model/feed-rows';
import { type GuideAddress, type SelectedGuide, toGuideAddress } from '../feed/pages/guide-uri';
import { type FileAddress, openLinkedFile } from '../feed/pages/page-links';
import type { UnsharedRow } from '../feed/rows/needs-you-items';
import type { RuleAddress } from '../language/rule-links';
import type { Project } from '../project/project';
import type { FileRange } from '../rules/rule-layout';
import { openRuleMatch } from '../rules/rule-pages';
import { setUpAgents } from './agents/agents';
import { type App, chooseTrustedProject, requireConnected } from './common/app';
import { answerFlag, clearFlag, flagEntry } from './conversation/flag-commands';
import { markDone } from './conversation/mark-done';
import { eraseNote, replyToEntry, sendStance, showAllNotes } from './conversation/reply-commands';
import { compareEntry, showHistory } from './entries/compare-entry';
import { copyGuideLink, copyLink, openGuide, openGuideFolder } from './entries/entry-links';
import * as feed from './entries/feed-commands';
import { filterFeed, setProjectHidden } from './entries/filter-feed';
import {
  acceptEntry,
  deleteEntry,
  editEntry,
  finishTask,
  keepAllEntries,
  keepEntry,
  retireEntry,
  withdrawDraft,
} from './entries/own-entries';
import { removeEntry } from './entries/remove-entry';
import { resolveEntry } from './entries/resolve-entry';
import { connectToRemoteHub, connectToLocalHub, ensureConnected, followInvitation, signInAgain } from './hubs/connect';
import * as hub from './hubs/hub-commands';
import { inviteTeammate } from './hubs/invite';
import { mirrorRepository } from './hubs/mirror';
import { runImport } from './import/import-entries';
import { updateImports } from './import/stale-imports';
import { deleteRule, editRule, turnOffRule, turnOnRule } from './rules/change-rule';
import { draftRulesWithAgent } from './rules/draft-rules';
import * as follow from './rules/follow-rules';
import { newRule, turnIntoRule, turnRowIntoRule } from './rules/new-rule';
import { openRule, updateRuleIndexCommand } from './rules/rule-files';
import { shareRule } from './rules/share-rule';
import { toggleGuideSearch } from './search/guide-search';
import { showSearch } from './search/search';
import { toggleSemanticSearch } from './search/semantic-search';
import { discardDocument, keepDocument, openDocument, shareDocument } from './sharing/document-commands';
import { shareAnywhere } from './sharing/share-anywhere';
import { retryPending, shareEdited, shareUnshared, shareUnsharedEntry } from './sharing/share-checklist';
import * as share from './sharing/share-commands';

type ProjectCommand = (app: App, project: Project) => unknown;

const NO_ROW_MESSAGE = 'Select the entry in the feed, and try again.';

const hasKind = (row: unknown, kind: string): boolean =>
  typeof row === 'object' && row !== null && 'kind' in row && row.kind === kind;

const isUnsharedRow = (row: unknown): row is UnsharedRow => hasKind(row, 'unshared');

export function createCommandTable(app: App): Readonly<Record<`ctxHub.${string}`, CommandHandler>> {
  const withProject =
    (chooseProject: typeof chooseTrustedProject, run: ProjectCommand): CommandHandler =>
    async () => {
      const project = await chooseProject(app);
      return project && run(app, project);
    };
  const inConnectedProject = (run: ProjectCommand): CommandHandler => withProject(requireConnected, run);

  /**
   * Runs a command in the project whose ID a notification has passed, or else asks which project to use. The project
   * may not have a `.context` folder yet.
   */
  const inNamedProject =
    (run: ProjectCommand): CommandHandler =>
    (id) => {
      const project = typeof id === 'string' && vscode.workspace.isTrusted ? app.projects.byId(id) : undefined;
      return project === undefined ? withProject(chooseTrustedProject, run)() : run(app, project);
    };

  const createEntryHandler =
    (type: EntryType): CommandHandler =>
    (args) => {
      const { values, warning } = parseFieldArguments(type, args);
      if (warning !== undefined) void showWarning(warning);
      return share.newEntry(app, type, values);
    };

  const withEntry =
    (run: (app: App, selected: SelectedEntry, option: unknown) => unknown): CommandHandler =>
    async (...args) => {
      // A keybinding passes nothing. A menu passes `undefined` if its row was being redrawn, and then the selected row
      // may be a different one.
      const selected = args.length === 0 ? app.view.selected : await feed.resolveEntryArgument(app, args[0]);
      return selected === undefined ? void showInfo(NO_ROW_MESSAGE) : run(app, selected, args[1]);
    };

  /** Like `withEntry`, for a command that is also in the palette, where it acts on the open page. */
  const withOpenEntry =
    (run: Parameters<typeof withEntry>[0]): CommandHandler =>
    (...args) => {
      // The keybinding for the feed's rows passes this word.
      if (args[0] === 'row') return withEntry(run)(app.view.selectedRow);
      const page = args.length === 0 ? findActivePage() : undefined;
      return page === undefined ? withEntry(run)(...args) : withEntry(run)(page);
    };

  const { promptPage } = app.rules;
  return {
    'ctxHub.share': (caller) => shareAnywhere(app, caller),
    'ctxHub.shareDecision': (caller) =>
      withProject(chooseTrustedProject, (_, project) =>
        share.shareDecision(app, project, { isSetupExplained: caller === 'welcome' }),
      )(),
    'ctxHub.newEntry': () => share.newEntryOfAnyType(app),
    'ctxHub.newDecision': createEntryHandler('decision'),
    'ctxHub.newLearning': createEntryHandler('learning'),
    'ctxHub.shareConvention': createEntryHandler('convention'),
    'ctxHub.shareTask': createEntryHandler('task'),
    'ctxHub.shareSelection': (type) => share.shareSelection(app, type),
    'ctxHub.shareEntry': (location) => share.shareExisting(app, location),
    'ctxHub.continueInEditor': pressShiftEnter,
    'ctxHub.document.open': (...args) => openDocument(app, args),
    'ctxHub.document.share': (...args) => shareDocument(app, args),
    'ctxHub.document.keep': (...args) => keepDocument(app, args),
    'ctxHub.document.discard': (...args) => discardDocument(app, args),
    'ctxHub.publishChanged': inConnectedProject(shareEdited),
    'ctxHub.shareUnshared': () => shareUnshared(app),
    'ctxHub.publishPending': inConnectedProject(hub.publishPending),

    'ctxHub.importEntries': inNamedProject(runImport),
    'ctxHub.updateImports': inNamedProject(updateImports),

    'ctxHub.searchEntries': () => showSearch(app),
    'ctxHub.searchSelection': () => showSearch(app, true),
    'ctxHub.showFileEntries': () => app.fileEntries.show(),
    'ctxHub.toggleSemanticSearch': inConnectedProject(toggleSemanticSearch),
    'ctxHub.toggleGuideSearch': inConnectedProject((_, project) =>
      toggleGuideSearch(project).finally(() => app.projectsView.refreshGuides()),
    ),

    'ctxHub.startSharing': inNamedProject(connectToLocalHub),
    'ctxHub.connectProject': inNamedProject((_, project) => ensureConnected(app, project)),
    // When the user opens an invite link, this command receives the invite code as its argument.
    'ctxHub.connect': (invitation, projectId) =>
      typeof invitation === 'string'
        ? followInvitation(app, invitation)
        : inNamedProject(connectToRemoteHub)(projectId),
    'ctxHub.signIn': (projectId) => signInAgain(app, projectId),
    'ctxHub.startLocalHub': () => hub.startLocalHubCommand(app),
    'ctxHub.stopLocalHub': () => hub.stopLocalHubCommand(app),
    'ctxHub.inviteTeammate': inNamedProject(inviteTeammate),
    'ctxHub.mirrorRepository': inNamedProject(mirrorRepository),
    'ctxHub.openHubPage': inConnectedProject(hub.openWebUi),
    'ctxHub.chooseSubscriptions': inConnectedProject(hub.chooseSubscriptions),
    'ctxHub.setUpAgents': inNamedProject(setUpAgents),

    'ctxHub.refreshFeed': () => app.feed.refresh(),
    'ctxHub.markAllRead': () => app.feed.markAllRead(),
    'ctxHub.showWhatsNew': (group) => app.whatsNew.show(group),
    'ctxHub.feed.markGroupRead': (group) => feed.markGroupRead(app, group),
    'ctxHub.feed.finishTask': withEntry(finishTask),
    'ctxHub.showNewEntries': () => app.view.showDeferred(),
    'ctxHub.filterFeed': () => filterFeed(app),
    'ctxHub.showAllEntries': () => app.feed.setFilter(SHOW_ALL),
    // Keybindings may still name the commands that grouped the feed.
    'ctxHub.groupByProject': () => vscode.commands.executeCommand('ctxHub.projects.focus'),
    'ctxHub.groupByDay': () => vscode.commands.executeCommand('ctxHub.feed.focus'),

    'ctxHub.feed.openEntry': withEntry(feed.openEntry),
    'ctxHub.feed.openLink': withEntry(feed.openLinkedEntry),
    'ctxHub.feed.openGuide': (guide, caller) =>
      guide === undefined ? showInfo(NO_ROW_MESSAGE) : openGuide(guide as SelectedGuide, caller === 'row'),
    'ctxHub.feed.openGuideFolder': (folder) => openGuideFolder(app, folder as GuideAddress),
    'ctxHub.feed.openFile': (address) => openLinkedFile(app.projects, address as FileAddress),
    'ctxHub.feed.openProject': (row) =>
      row === undefined ? showInfo(NO_ROW_MESSAGE) : app.projectsView.reveal(row as ImportRow),
    'ctxHub.feed.compare': withEntry(compareEntry),
    'ctxHub.feed.showHistory': withOpenEntry(showHistory),
    'ctxHub.feed.copyIntoProject': withEntry(feed.copyIntoProject),
    'ctxHub.feed.copyEntry': withEntry(feed.copyEntry),
    'ctxHub.feed.copyLink': (...args) => {
      const guide = toGuideAddress(args[0]);
      return guide === undefined ? withOpenEntry(copyLink)(...args) : copyGuideLink(app, guide);
    },
    'ctxHub.feed.reply': withOpenEntry((_, selected) => replyToEntry(app, selected)),
    'ctxHub.feed.agree': withEntry((_, selected) => sendStance(app, selected, 'agree')),
    'ctxHub.feed.object': withEntry((_, selected) => replyToEntry(app, selected, true)),
    'ctxHub.feed.replyDone': withEntry((_, selected) => sendStance(app, selected, 'done')),
    'ctxHub.feed.eraseNote': withOpenEntry(eraseNote),
    'ctxHub.feed.showAllNotes': showAllNotes,
    'ctxHub.feed.flag': withOpenEntry((_, selected) => flagEntry(app, selected)),
    'ctxHub.feed.markOutdated': withEntry((_, selected) => flagEntry(app, selected, 'outdated')),
    'ctxHub.feed.answer': withEntry(answerFlag),
    'ctxHub.feed.clearFlag': withEntry(clearFlag),
    'ctxHub.feed.remove': withEntry(removeEntry),
    'ctxHub.feed.keepEntry': (...args) =>
      hasKind(args[0], 'summary') ? keepAllEntries(app) : withEntry(keepEntry)(...args),
    'ctxHub.feed.editEntry': withEntry(editEntry),
    'ctxHub.feed.acceptEntry': withEntry(acceptEntry),
    'ctxHub.feed.withdrawDraft': withEntry(withdrawDraft),
    'ctxHub.feed.restoreEntry': withEntry(acceptEntry),
    'ctxHub.feed.replaceEntry': withEntry(share.replaceEntry),
    'ctxHub.feed.retireRecord': withEntry(retireEntry),
    'ctxHub.feed.shareRecord': withEntry(share.shareRecord),
    'ctxHub.feed.deleteEntry': withEntry(deleteEntry),
    'ctxHub.feed.takeBack': withEntry(feed.retractFromFeed),
    'ctxHub.feed.markDone': withOpenEntry(markDone),
    'ctxHub.feed.markRead': withEntry((_, row) => {
      const project = app.projects.byId(row.source);
      if (isUnsharedRow(row) && row.hide !== undefined && project !== undefined)
        return app.feed.markHidesRead(project, [row.hide]);
      return app.feed.markRead(row.entry);
    }),
    'ctxHub.feed.shareEntry': withEntry(shareUnsharedEntry),
    'ctxHub.feed.shareConflict': withEntry(async (_, row) => {
      if (!isUnsharedRow(row) || row.entry.kind !== 'rule' || row.location === undefined)
        return share.shareConflict(app, row);
      // A rule is shared after a preview, which has the diff.
      await showLocalEntry(row.location);
      return shareRule(app, undefined);
    }),
    'ctxHub.feed.retry': () => Promise.all(retryPending(app)),
    'ctxHub.feed.resolveEntry': (row) => (isUnsharedRow(row) ? resolveEntry(app, row) : showInfo(NO_ROW_MESSAGE)),
    'ctxHub.feed.loadMore': (group) => app.projectsView.loadMore(String(group)) || app.feed.loadMore(String(group)),
    'ctxHub.feed.hideProject': (row) => setProjectHidden(app, row, true),
    'ctxHub.feed.showProject': (row) => setProjectHidden(app, row, false),
    'ctxHub.feed.turnIntoRule': withEntry(turnRowIntoRule),
    'ctxHub.feed.followRules': withEntry(follow.followFromFeed),

    'ctxHub.newRule': () => newRule(app),
    'ctxHub.turnIntoRule': () => turnIntoRule(app),
    'ctxHub.draftRules': inNamedProject(draftRulesWithAgent),
    'ctxHub.openRule': (location) => openRule(app, location as RuleAddress),
    'ctxHub.openRuleMatch': (range) => openRuleMatch(range as FileRange),
    'ctxHub.editRule': (row) => editRule(app, row),
    'ctxHub.turnOffRule': (row) => turnOffRule(app, row),
    'ctxHub.turnOnRule': (row) => turnOnRule(app, row),
    'ctxHub.deleteRule': (row) => deleteRule(app, row),
    'ctxHub.shareRule': (target) => shareRule(app, target),
    'ctxHub.updateRuleIndex': (row) => updateRuleIndexCommand(app, row),
    'ctxHub.showFileRules': () => app.rules.view.revealThisFile(),
    // Keybindings may still name the focus commands of two former views.
    'ctxHub.thisFile.focus': () => app.rules.view.revealThisFile(),
    'ctxHub.guidelines.focus': inNamedProject(draftRulesWithAgent),
    'ctxHub.followRules': inNamedProject(follow.followRules),
    'ctxHub.unfollowRules': (row) => follow.unfollowRules(app, row),
    'ctxHub.checkRuleUpdates': (row) => follow.checkRuleUpdates(app, row),
    'ctxHub.reviewRuleUpdate': (row) => follow.reviewRuleUpdate(app, row),
    'ctxHub.review.follow': () => promptPage.confirm('follow'),
    'ctxHub.review.update': () => promptPage.confirm('update'),
    'ctxHub.review.share': () => promptPage.confirm('share'),
    'ctxHub.review.create': () => promptPage.confirm('create'),

    'ctxHub.openLog': () => app.log.show(),
    'ctxHub.copyDiagnostics': () => hub.copyDiagnostics(app),
    // Keybindings may still name the former menu.
    'ctxHub.showMenu': () => vscode.commands.executeCommand('workbench.action.quickOpen', '>ctx Hub: '),
  };
}
