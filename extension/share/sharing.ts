/**
 * Shares entries that are already saved. If the hub is unreachable, the entries are queued and the user is warned once per
 * outage.
 */

import * as vscode from 'vscode';
import { getErrorMessage, type HubError } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import {
  type ChangeResult,
  getSharedName,
  listSharedTexts,
  type Plan,
  type Question,
  type SharedOutcome,
  type ShareOutcome,
  type Step,
  WITHHELD_NOTES,
} from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import { mustOmitTitle } from '../../core/model/entry/entry-name';
import { formatDraftNote } from '../../core/model/entry/stage-notes';
import { identifyHub } from '../../core/model/protocol/token';
import { type NoticeCause, showPassingNotice } from '../common/passing-notice';
import { toMessageText, toMessageTitle } from '../common/safe-text';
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
import { openEditorCheckout, sourceNotes } from '../project/open-checkout';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { showFollowUpOffers } from './follow-up-offers';
import { saveEntryFiles } from './local-entry';
import { addMentionSummary, warnAboutMentions } from './mentions';
import { confirmStep, offerToJoin } from './share-questions';

const TRUSTED_HUBS_KEY = 'namedHubs';
const WARN_SETTING = 'ctxHub.connection.warnWhenUnreachable';
const QUEUED_MESSAGE = 'Saved in .context, and queued';

/** A longer timeout than usual, because a checklist can send hundreds of entries. */
const BULK_TIMEOUT_MS = 60_000;

/** @param project the project to connect. Defaults to the project of the active editor. */
export const createConnectActions = (project?: Project): readonly MessageAction[] => [
  createAction('Start Sharing on This Machine', 'ctxHub.startSharing', project?.id),
  createAction('Connect to a Hub…', 'ctxHub.connect', undefined, project?.id),
];

export const CONNECT_ACTIONS = createConnectActions();

/** Such a note has a title and a path before it says what to do. */
const MAX_SOURCE_NOTE_LENGTH = 500;

/** An outcome, with the sentence that says whom the shared text mentions. */
export type ReportedOutcome = ShareOutcome & { readonly mentionSummary?: string };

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
    sourceNotes.on('note', (note) => void showInfo(toMessageText(note, MAX_SOURCE_NOTE_LENGTH)));
    projects.onDidChange((project) => {
      // Once the hub responds, the outage is over. Reset the warning so that the next outage is reported too.
      const status = project?.status;
      if (status?.kind === 'connected' && status.sync.phase === 'live') this.warnedHubs.delete(status.connection.hubId);
    });
  }

  /**
   * Applies a plan to share, and reports the result in one message.
   * @param isSuccessReported whether the caller has a message of its own for success
   * @returns the outcome of the first step, or `undefined` if the project isn't connected or the user canceled
   */
  async share(
    project: Project,
    firstPlan: Plan,
    { isSuccessReported = false } = {},
  ): Promise<ReportedOutcome | undefined> {
    const { connection } = project;
    if (connection === undefined) {
      this.reportNotConnected(project);
      return undefined;
    }
    if (firstPlan.steps.length === 0) return undefined;
    const isHubConfirmed = await this.confirmHub(project, connection);
    if (!isHubConfirmed) return undefined;
    const checkout = await openEditorCheckout(project.paths);
    const plan = await offerToJoin(project, checkout, firstPlan);
    if (plan.steps.length === 0) return undefined;

    const result = await applyPlan(project, checkout, plan);
    const pendingOutcome = result.outcomes.find((outcome) => outcome.kind === 'pending');
    let wasRestarted = false;
    if (pendingOutcome !== undefined && connection.isLocal) wasRestarted = await this.hub.restartIfCrashed();
    // Notify the running connection that the outbox changed.
    project.syncNow();
    await project.refreshShares();

    const mentions = await checkout.describeMentions(listSharedTexts(result));
    if (!isSuccessReported) reportSuccess(result, mentions.summary);
    warnAboutMentions(mentions);
    this.reportProblems(result);
    this.reportEarlierRejections(result);
    if (result.outcomes.some(({ kind }) => kind === 'shared')) this.shareEmitter.fire(project);
    if (wasRestarted) showSuccess(QUEUED_MESSAGE);
    else if (pendingOutcome !== undefined) this.reportPending(project, connection, pendingOutcome.reason);
    const logError = (error: unknown): void => this.log.warn(`${project.name}: ${getErrorMessage(error)}`);
    void showFollowUpOffers(project, result).catch(logError);
    const outcome = result.steps[0]?.outcome;
    if (outcome === undefined || mentions.summary === undefined) return outcome;
    return { ...outcome, mentionSummary: mentions.summary };
  }

  /**
   * Remembers that the user chose this hub explicitly, so that sharing the first entry doesn't require confirmation.
   */
  async trustHub(project: Project, { address, trust }: Pick<ConnectionInfo, 'address' | 'trust'>): Promise<void> {
    const trustedHubs = { ...this.readTrustedHubs(), [project.id]: identifyHub(trust, address) };
    await this.workspaceState.update(TRUSTED_HUBS_KEY, trustedHubs);
  }

  /** Says which of the entries that were queued before a share have been rejected. */
  reportEarlierRejections({ totals }: ChangeResult): void {
    const messages = totals?.earlierRejections ?? [];
    const [firstMessage, ...otherMessages] = messages;
    if (firstMessage === undefined) return;
    for (const message of messages) this.log.warn(message);
    const rest = otherMessages.length === 0 ? '' : ` The log has ${otherMessages.length} more.`;
    void showError(toMessageText(firstMessage) + rest, this.showLogAction);
  }

  /** Asks the user to confirm the hub's address the first time an entry is shared from a workspace. */
  private async confirmHub(project: Project, connection: ConnectionInfo): Promise<boolean> {
    const { address, trust } = connection;
    const trustedHub = this.readTrustedHubs()[project.id];
    if (trustedHub === trust || trustedHub === address) return true;
    const detail = `What you share comes from project "${connection.project}", and everyone connected to that hub can read it. You won't be asked again.`;
    const isConfirmed = await showConfirmation(`Share with the hub at ${address}?`, detail, 'Share');
    if (!isConfirmed) return false;
    await this.trustHub(project, { address, trust });
    return true;
  }

  /** @returns the hub that the user has confirmed for each project ID */
  private readTrustedHubs(): Readonly<Record<string, unknown>> {
    return this.workspaceState.get(TRUSTED_HUBS_KEY, {});
  }

  private reportNotConnected(project: Project): void {
    const cause = { onDidChange: this.projects.onDidChange, lasts: () => project.connection === undefined };
    const connect = toStableCommand('Connect…', 'ctxHub.connectProject', project.id);
    void showPassingNotice('Saved, but not connected to a hub.', cause, connect);
  }

  private reportProblems(result: ChangeResult): void {
    const { steps, outcomes } = result;
    const notices = new Set(steps.map(({ held, warning }) => held ?? warning));
    for (const notice of notices) {
      if (notice !== undefined) void showInfo(toMessageText(notice));
    }

    const titles = mapTitles(result);
    const rejections = outcomes.filter((outcome) => outcome.kind === 'refused');
    const firstRejection = rejections[0];
    if (firstRejection === undefined) return;

    const getName = ({ id, error, name = id }: typeof firstRejection): string =>
      mustOmitTitle(error) ? name : (titles.get(id) ?? name);
    for (const rejection of rejections) this.log.warn(`not shared: ${getName(rejection)}: ${rejection.error.message}`);
    const countText = pluralize(rejections.length, 'entry was', 'entries were');
    const summary =
      outcomes.length === 1 ? 'Saved, but not shared' : `${countText} not shared. "${getName(firstRejection)}"`;
    void showError(`${summary}: ${firstRejection.error.message}`, this.showLogAction);
  }

  /** Says why an entry is still in the outbox. */
  private reportPending(project: Project, connection: ConnectionInfo, reason: HubError): void {
    this.log.warn(`${project.name}: not shared yet: ${reason.message}`);
    if (reason.code === 'sign_in_expired') {
      const signIn = toStableCommand('Sign In', 'ctxHub.signIn', project.id);
      void showPassingNotice('Saved, and queued until you sign in.', this.whilePending(project), signIn);
      return;
    }
    this.warnAboutOutage(project, connection, reason);
  }

  private whilePending(project: Project): NoticeCause {
    return { onDidChange: this.projects.onDidChange, lasts: () => project.shares.pending > 0 };
  }

  private warnAboutOutage(project: Project, { hubId, isLocal }: ConnectionInfo, reason: HubError): void {
    if (this.warnedHubs.has(hubId) || !getSetting(WARN_SETTING)) return showSuccess(QUEUED_MESSAGE);
    this.warnedHubs.add(hubId);

    const title = isLocal ? 'Start Hub' : 'Retry';
    const command = isLocal ? 'ctxHub.startLocalHub' : 'ctxHub.feed.retry';
    if (reason.code === 'unreachable') {
      const message = 'Saved, and queued until the hub is back.';
      void showPassingNotice(message, this.whilePending(project), toStableCommand(title, command));
      return;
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

/** Has the checkout queue and send the plan's entries, and puts the checkout's questions to the user. */
async function applyPlan(project: Project, checkout: Checkout, plan: Plan): Promise<ChangeResult> {
  const isBulk = plan.steps.length > 1;
  const timeoutMs = isBulk ? BULK_TIMEOUT_MS : undefined;
  const ask = (question: Question, step: Step): Promise<boolean> => confirmStep(project, question, step, isBulk);
  // Sharing a replacement marks its predecessor, whose file may have unsaved changes.
  const editsFiles = plan.steps.some(({ edit }) => edit !== undefined);
  if (editsFiles) await saveEntryFiles(project);
  checkout.reload();
  const progress = { location: vscode.ProgressLocation.Window, title: 'Sharing' };
  return vscode.window.withProgress(progress, () => checkout.apply(plan, { ask, timeoutMs }));
}

function reportSuccess(result: ChangeResult, mentionSummary: string | undefined): void {
  const sharedOutcomes = result.outcomes.filter((outcome) => outcome.kind === 'shared');
  const firstDraft = sharedOutcomes.find(({ draft }) => draft !== undefined);
  const shownOutcome = firstDraft ?? sharedOutcomes[0];
  if (shownOutcome === undefined) return;
  if (sharedOutcomes.length > 1) {
    const withheldCount = sharedOutcomes.filter(({ withheld }) => withheld !== undefined).length;
    const reach = withheldCount > 0 ? `, but the hub keeps ${withheldCount} from readers` : describeReach(shownOutcome);
    const message = `Shared ${sharedOutcomes.length} entries${reach}`;
    showSuccess(addMentionSummary(message, mentionSummary));
    return;
  }
  const title = mapTitles(result).get(shownOutcome.id) ?? '';
  showSuccess(addMentionSummary(describeShared(shownOutcome, title), mentionSummary));
}

export function describeShared(outcome: SharedOutcome, title: string): string {
  return `Shared as ${getSharedName(outcome)}: ${title}${describeReach(outcome)}`;
}

/** Says how a share was limited, such as to this machine. Returns an empty string if it reached everyone. */
function describeReach({ draft, isPrivate, withheld }: SharedOutcome): string {
  if (withheld !== undefined) return `, ${WITHHELD_NOTES[withheld]}`;
  if (draft !== undefined) return `, ${formatDraftNote(draft)}`;
  return isPrivate === true ? ' (only on this machine)' : '';
}

/** @returns each step's title, by the ID of its outcome */
function mapTitles({ steps }: ChangeResult): ReadonlyMap<string, string> {
  const titles = new Map<string, string>();
  for (const step of steps) {
    const id = step.outcome?.id ?? step.id;
    titles.set(id, toMessageTitle(step.title));
  }
  return titles;
}
