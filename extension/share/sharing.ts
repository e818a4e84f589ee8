/**
 * Shares entries that are already saved. If the hub is unreachable, the entries are queued and the user is warned once per
 * outage.
 */

import * as vscode from 'vscode';
import { getErrorMessage, type HubError, onHubError } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import type { ChangeResult, Plan, Question, ShareOutcome, Step } from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import { getPersonName } from '../../core/entry/entry';
import { isRuleEntryId } from '../../core/entry/rule-id';
import { formatDraftNote } from '../../core/entry/stage-notes';
import { toPlainTitle, toSafeName } from '../../core/entry/untrusted-text';
import { describeLeftOutSections, type LeftOutSections } from '../../core/markdown/section-notes';
import { describeSecrets, findSecrets } from '../../core/protocol/secret-scanner';
import { identifyHub } from '../../core/protocol/token';
import { type NoticeCause, showPassingNotice } from '../common/passing-notice';
import { toMessageText } from '../common/safe-text';
import { toStableCommand } from '../common/stable-command';
import {
  showError,
  showConfirmation,
  showInfo,
  createAction,
  type MessageAction,
  getSetting,
  showSuccess,
  showWarning,
} from '../common/vscode-helpers';
import type { HubService } from '../hub/hub-service';
import type { ConnectionInfo } from '../project/connection-status';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { showFollowUpOffers } from './follow-up-offers';
import { saveEntryFiles } from './local-entry';

type SharedOutcome = Extract<ShareOutcome, { kind: 'shared' }>;

const TRUSTED_HUBS_KEY = 'namedHubs';
const WARN_SETTING = 'ctxHub.connection.warnWhenUnreachable';

/** A longer timeout than usual, because a checklist can send hundreds of entries. */
const BULK_TIMEOUT_MS = 60_000;

/** @param project the project to connect. Defaults to the project of the active editor. */
export const createConnectActions = (project?: Project): readonly MessageAction[] => [
  createAction('Start Sharing on This Machine', 'ctxHub.startSharing', project?.id),
  createAction('Connect to a Hub…', 'ctxHub.connect', undefined, project?.id),
];

export const CONNECT_ACTIONS = createConnectActions();

/** @param isOneOfMany names the entry in the prompt */
function confirmSecret({ title, version }: Step, isOneOfMany: boolean): Promise<boolean> {
  const secrets = findSecrets(version?.content ?? '');
  const finding = secrets.length === 0 ? 'a secret' : describeSecrets(secrets);
  return showConfirmation(
    `${isOneOfMany ? `"${toPlainTitle(title, 60)}"` : 'This entry'} appears to contain a secret. Share it anyway?`,
    `It has what looks like ${finding}. The entry is saved in its file. If you share it, everyone on the hub can read it, and the hub will record that you allowed it.`,
    'Share Anyway',
  );
}

/** Offers Compare first, because overwriting a text that the user hasn't seen would lose a teammate's work. */
async function confirmOverwrite(project: Project, { id, type, title, base }: Step): Promise<boolean> {
  const { client } =
    (
      await project
        .openCatalog()
        .history({ origin: project.origin, id: base?.id ?? id })
        .catch(onHubError(() => undefined))
    )?.newest ?? {};
  const editor = client === undefined ? 'Someone' : toSafeName(getPersonName(client));
  const isRule = isRuleEntryId(id);
  const detail = `Your text is saved locally, but it isn't based on that version. Overwriting replaces it for all ${isRule ? 'followers' : 'readers'}.`;
  const compare = 'Compare';
  const overwrite = 'Overwrite with My Version';
  const choice = await vscode.window.showWarningMessage(
    toMessageText(`${editor} has shared another version of "${toPlainTitle(title)}".`),
    { modal: true, detail },
    // A rule's preview has its own diff.
    ...(isRule || client === undefined ? [overwrite] : [compare, overwrite]),
  );
  const selected = { source: project.id, entry: { origin: project.origin, id, type, title } };
  if (choice === compare) void vscode.commands.executeCommand('ctxHub.feed.compare', selected);
  return choice === overwrite;
}

/** Any other answer than joining leaves the entry unshared. */
async function confirmJoin({ title }: Step, sections: LeftOutSections): Promise<boolean> {
  const { titles, file, line } = sections;
  const [pronoun, headings] = titles.length === 1 ? ['it', 'Its heading ends'] : ['them', 'Their headings end'];
  const detail = `${headings} the entry, so readers wouldn't get ${pronoun}. Joining moves the headings down, and shares the whole entry. To leave ${pronoun} out, add a "---" line above ${pronoun}.`;
  const join = 'Join and Share';
  const show = 'Show in File';
  const message = toMessageText(describeLeftOutSections(title, sections), 400);
  const choice = await vscode.window.showWarningMessage(message, { modal: true, detail }, join, show);
  const selection = new vscode.Range(line - 1, 0, line - 1, 0);
  if (choice === show) await vscode.window.showTextDocument(vscode.Uri.file(file), { selection });
  return choice === join;
}

/** @returns the plan without the entries that the user chose not to join, which need no second message */
async function offerToJoin(project: Project, checkout: Checkout, plan: Plan): Promise<Plan> {
  if (plan.steps.every(({ leftOutSections }) => leftOutSections === undefined)) return plan;
  await saveEntryFiles(project);
  const joinedPlan = await checkout.joinSections(plan, confirmJoin);
  return { ...joinedPlan, steps: joinedPlan.steps.filter(({ leftOutSections }) => leftOutSections === undefined) };
}

/** Puts one of a plan's questions to the user. */
export function confirmStep(project: Project, question: Question, step: Step, isOneOfMany = false): Promise<boolean> {
  const name = `"${toPlainTitle(step.title)}"`;
  switch (question) {
    case 'secret':
      return confirmSecret(step, isOneOfMany);
    case 'reshare':
      return showConfirmation(
        `${name} was retracted. Share it again?`,
        'It may have contained a secret. Make sure that your text is safe for everyone on the hub to read.',
        'Share Again',
      );
    case 'overwrite':
      return confirmOverwrite(project, step);
    case 'unshared edits':
      return showConfirmation(
        `${name} has edits that you haven't shared.`,
        'Sharing this change shares them too.',
        'Share',
      );
  }
}

/** Says who got an entry, unless it counts for everyone. */
function describeReach({ draft, isPrivate }: SharedOutcome): string {
  if (draft !== undefined) return `, ${formatDraftNote(draft)}`;
  return isPrivate === true ? ' (only on this machine)' : '';
}

export const describeShared = (outcome: SharedOutcome, title: string): string =>
  `Shared as #${outcome.number ?? outcome.sequence}: ${title}${describeReach(outcome)}`;

const mapTitles = ({ steps }: ChangeResult): ReadonlyMap<string, string> =>
  new Map(steps.map(({ id, outcome, title }) => [outcome?.id ?? id, toPlainTitle(title)]));

function reportSuccess(result: ChangeResult): void {
  const sharedOutcomes = result.outcomes.filter((outcome) => outcome.kind === 'shared');
  const shown = sharedOutcomes.find(({ draft }) => draft !== undefined) ?? sharedOutcomes[0];
  if (shown === undefined) return;
  if (sharedOutcomes.length > 1) showSuccess(`Shared ${sharedOutcomes.length} entries${describeReach(shown)}`);
  else showSuccess(describeShared(shown, mapTitles(result).get(shown.id) ?? ''));
}

export class Sharing {
  /** The IDs of hubs that the user has already been warned about during the current outage. */
  private readonly warnedHubs = new Set<string>();
  private readonly showLogAction: MessageAction;
  private readonly shareEmitter = new vscode.EventEmitter<Project>();
  /** Fires when the hub has accepted an entry that the user shared in this window. */
  readonly onDidShare = this.shareEmitter.event;

  constructor(
    private readonly hub: HubService,
    private readonly workspaceState: vscode.Memento,
    private readonly log: vscode.LogOutputChannel,
    private readonly projects: WorkspaceProjects,
  ) {
    this.showLogAction = { title: 'Show Log', run: () => log.show() };
    projects.onDidChange((project) => {
      // Once the hub responds, the outage is over. Reset the warning so that the next outage is reported too.
      const { status } = project ?? {};
      if (status?.kind === 'connected' && status.sync.phase === 'live') this.warnedHubs.delete(status.connection.hubId);
    });
  }

  /**
   * Applies a plan to share, in one request, and reports the result in one message.
   * @param isSuccessReported whether the caller has a message of its own for that
   * @returns the outcome of the first step, or `undefined` if the project isn't connected or the user canceled
   */
  async share(
    project: Project,
    firstPlan: Plan,
    { isSuccessReported = false } = {},
  ): Promise<ShareOutcome | undefined> {
    const { connection, name } = project;
    if (connection === undefined) {
      const cause = { onDidChange: this.projects.onDidChange, lasts: () => project.connection === undefined };
      const connect = toStableCommand('Connect…', 'ctxHub.connectProject', project.id);
      void showPassingNotice('Saved, but not connected to a hub.', cause, connect);
      return undefined;
    }
    if (firstPlan.steps.length === 0 || !(await this.confirmHub(project, connection))) return undefined;
    const checkout = await openEditorCheckout(project.paths);
    const plan = await offerToJoin(project, checkout, firstPlan);
    if (plan.steps.length === 0) return undefined;
    const isBulk = plan.steps.length > 1;
    const ask = (question: Question, step: Step): Promise<boolean> => confirmStep(project, question, step, isBulk);
    // Sharing a replacement marks its predecessor, whose file may have unsaved changes.
    if (plan.steps.some(({ edit }) => edit !== undefined)) await saveEntryFiles(project);
    checkout.reload();
    const result = await vscode.window.withProgress(
      { location: vscode.ProgressLocation.Window, title: 'Sharing' },
      () => checkout.apply(plan, { ask, timeoutMs: isBulk ? BULK_TIMEOUT_MS : undefined }),
    );
    const { outcomes } = result;
    const pendingOutcome = outcomes.find((outcome) => outcome.kind === 'pending');
    const wasRestarted = pendingOutcome !== undefined && connection.isLocal && (await this.hub.restartIfCrashed());
    // Notify the running connection that the outbox changed.
    project.syncNow();
    await project.refreshShares();
    if (!isSuccessReported) reportSuccess(result);
    this.reportProblems(result);
    this.reportEarlierRejections(result);
    if (outcomes.some(({ kind }) => kind === 'shared')) this.shareEmitter.fire(project);
    if (pendingOutcome !== undefined && !wasRestarted) {
      this.log.warn(`${name}: not shared yet: ${pendingOutcome.reason.message}`);
      if (pendingOutcome.reason.code === 'sign_in_expired') {
        const signIn = toStableCommand('Sign In', 'ctxHub.signIn', project.id);
        void showPassingNotice('Saved, and queued until you sign in.', this.whilePending(project), signIn);
      } else this.warnAboutOutage(project, connection, pendingOutcome.reason);
    }
    void showFollowUpOffers(project, result).catch((error: unknown) =>
      this.log.warn(`${name}: ${getErrorMessage(error)}`),
    );
    return result.steps[0]?.outcome;
  }

  /** Says which of the entries that were queued before a share have been rejected. */
  reportEarlierRejections({ totals }: ChangeResult): void {
    const [firstMessage, ...otherMessages] = totals?.earlierRejections ?? [];
    if (firstMessage === undefined) return;
    for (const message of [firstMessage, ...otherMessages]) this.log.warn(message);
    const rest = otherMessages.length === 0 ? '' : ` The log has ${otherMessages.length} more.`;
    void showError(toMessageText(firstMessage) + rest, this.showLogAction);
  }

  private reportProblems(result: ChangeResult): void {
    const { steps, outcomes } = result;
    for (const notice of new Set(steps.map(({ held, warning }) => held ?? warning)))
      if (notice !== undefined) void showInfo(toMessageText(notice));
    const titles = mapTitles(result);
    const rejections = outcomes.filter((outcome) => outcome.kind === 'refused');
    const firstRejection = rejections[0];
    if (firstRejection === undefined) return;
    for (const { id, error } of rejections) this.log.warn(`not shared: ${titles.get(id) ?? id}: ${error.message}`);
    const summary =
      outcomes.length === 1
        ? 'Saved, but not shared'
        : `${pluralize(rejections.length, 'entry was', 'entries were')} not shared. "${titles.get(firstRejection.id) ?? ''}"`;
    void showError(`${summary}: ${firstRejection.error.message}`, this.showLogAction);
  }

  /** Records that the user chose this hub explicitly, so that sharing the first entry doesn't require confirmation. */
  async trustHub(project: Project, { address, trust }: Pick<ConnectionInfo, 'address' | 'trust'>): Promise<void> {
    await this.workspaceState.update(TRUSTED_HUBS_KEY, {
      ...this.workspaceState.get(TRUSTED_HUBS_KEY, {}),
      [project.id]: identifyHub(trust, address),
    });
  }

  /** Asks the user to confirm the hub's address the first time an entry is shared from a workspace. */
  private async confirmHub(project: Project, { address, trust, project: name }: ConnectionInfo): Promise<boolean> {
    const trustedHub = this.workspaceState.get<Readonly<Record<string, unknown>>>(TRUSTED_HUBS_KEY, {})[project.id];
    if (trustedHub === trust || trustedHub === address) return true;
    const detail = `What you share comes from project "${name}", and everyone connected to that hub can read it. You won't be asked again.`;
    if (!(await showConfirmation(`Share with the hub at ${address}?`, detail, 'Share'))) return false;
    await this.trustHub(project, { address, trust });
    return true;
  }

  private whilePending(project: Project): NoticeCause {
    return { onDidChange: this.projects.onDidChange, lasts: () => project.shares.pending > 0 };
  }

  private warnAboutOutage(project: Project, { hubId, isLocal }: ConnectionInfo, reason: HubError): void {
    if (this.warnedHubs.has(hubId) || !getSetting(WARN_SETTING)) return;
    this.warnedHubs.add(hubId);
    const [title, command] = isLocal
      ? (['Start Hub', 'ctxHub.startLocalHub'] as const)
      : (['Retry', 'ctxHub.feed.retry'] as const);
    if (reason.code === 'unreachable') {
      const message = 'Saved, and queued until the hub is back.';
      return void showPassingNotice(message, this.whilePending(project), toStableCommand(title, command));
    }
    // Show only the first sentence of the error. The full message is in the log.
    const [summary = ''] = reason.message.split(/(?<=\.)\s/);
    void showWarning(
      `Saved, but not shared yet: ${summary} It will be sent when the hub is back online.`,
      createAction(title, command),
      this.showLogAction,
      {
        title: "Don't Show Again",
        run: () => vscode.workspace.getConfiguration().update(WARN_SETTING, false, vscode.ConfigurationTarget.Global),
      },
    );
  }
}
