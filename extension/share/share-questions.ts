/**
 * The dialogs for the questions that a plan raises before an entry is sent. They follow a prompt that ends with Enter,
 * so no first button shares anything.
 */

import path from 'node:path';
import * as vscode from 'vscode';
import { onHubError } from '../../core/base/errors';
import type { Plan, Question, Step } from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import { describeLeftOutSections, type LeftOutSections } from '../../core/model/context-files/section-notes';
import { getPersonName } from '../../core/model/entry/entry';
import { isRuleEntryId } from '../../core/model/entry/rule-id';
import { toSafeName } from '../../core/model/entry/untrusted-text';
import { describeSecrets, locateSecrets } from '../../core/model/protocol/secret-scanner';
import { toMessageText, toMessageTitle } from '../common/safe-text';
import { confirmRisk, createDeclineAction, type MessageAction } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import { saveEntryFiles } from './local-entry';
import { openAtSecret } from './open-at-secret';

const DONT_SHARE_ACTION = createDeclineAction("Don't Share");

/** Puts one of a plan's questions to the user. */
export function confirmStep(project: Project, question: Question, step: Step, isOneOfMany = false): Promise<boolean> {
  switch (question) {
    case 'secret':
      return confirmSecret(step, isOneOfMany);
    case 'reshare':
      return confirmRisk(
        `${nameWithoutTitle(step, isOneOfMany)} was retracted. Share it again?`,
        'It may have contained a secret. Make sure that your text is safe for everyone on the hub to read.',
        createShowAction(step),
        'Share Again',
      );
    case 'overwrite':
      return confirmOverwrite(project, step);
  }
}

/** Names an entry by its file and line, because its title may contain the secret. */
function nameWithoutTitle({ id, location }: Step, isOneOfMany: boolean): string {
  if (!isOneOfMany) return 'This entry';
  return location === undefined ? `Entry ${id}` : `The entry at ${path.basename(location.file)}:${location.line}`;
}

function createShowAction({ location }: Step): MessageAction {
  if (location === undefined) return DONT_SHARE_ACTION;
  const selection = new vscode.Range(location.line - 1, 0, location.line - 1, 0);
  return {
    title: 'Show in File',
    run: () => vscode.window.showTextDocument(vscode.Uri.file(location.file), { selection }),
  };
}

/** @param isOneOfMany whether the prompt has to name the entry */
function confirmSecret(step: Step, isOneOfMany: boolean): Promise<boolean> {
  const { version, secretSource, location } = step;
  const { secrets, source } = locateSecrets(version?.content ?? '', secretSource ?? location);
  const finding = secrets.length === 0 ? 'a secret' : `${describeSecrets(secrets)} of ${path.basename(source)}`;
  const editLocation = secretSource === undefined ? location : { ...secretSource, line: secrets[0]?.line ?? 1 };
  const editAction = editLocation && { title: 'Edit', run: () => openAtSecret(editLocation) };
  const fileNote = location === undefined ? '' : ' The entry is saved.';
  return confirmRisk(
    `${nameWithoutTitle(step, isOneOfMany)} appears to contain a secret.`,
    `It has what looks like ${finding}.${fileNote} If you share it, everyone on the hub can read it, and the hub will record that you allowed it.`,
    editAction ?? DONT_SHARE_ACTION,
    'Share Anyway',
  );
}

/** Offers Compare first, because overwriting a text that the user hasn't seen would lose a teammate's work. */
async function confirmOverwrite(project: Project, { id, type, title, base }: Step): Promise<boolean> {
  const catalog = project.openCatalog();
  const sharedName = { origin: project.origin, id: base?.id ?? id };
  const history = await catalog.history(sharedName).catch(onHubError(() => undefined));
  const client = history?.newest.client;
  const author = client === undefined ? 'Someone' : toSafeName(getPersonName(client));

  const isRule = isRuleEntryId(id);
  const audience = isRule ? 'followers' : 'readers';
  const message = toMessageText(`${author} has shared another version of "${toMessageTitle(title)}".`);
  const detail = `Your text is saved locally, but it isn't based on that version. Overwriting replaces it for all ${audience}.`;

  const compare = 'Compare';
  const overwrite = 'Overwrite with My Version';
  // A rule's preview has its own diff.
  const canCompare = !isRule && client !== undefined;
  const buttons = canCompare ? [compare, overwrite] : [DONT_SHARE_ACTION.title, overwrite];
  const choice = await vscode.window.showWarningMessage(message, { modal: true, detail }, ...buttons);
  if (choice === compare) {
    const selected = { source: project.id, entry: { origin: project.origin, id, type, title } };
    void vscode.commands.executeCommand('ctxHub.feed.compare', selected);
  }
  return choice === overwrite;
}

/**
 * Offers to join each entry with the sections that follow it in its file.
 * @returns the plan without the entries that the user chose not to join, which need no second message
 */
export async function offerToJoin(project: Project, checkout: Checkout, plan: Plan): Promise<Plan> {
  const isWhole = (step: Step): boolean => step.leftOutSections === undefined;
  if (plan.steps.every(isWhole)) return plan;
  await saveEntryFiles(project);
  const joinedPlan = await checkout.joinSections(plan, confirmJoin);
  return { ...joinedPlan, steps: joinedPlan.steps.filter(isWhole) };
}

/** Asks whether to join an entry with the sections that follow it. Any other answer leaves the entry unshared. */
async function confirmJoin({ title }: Step, sections: LeftOutSections): Promise<boolean> {
  const { titles, file, line } = sections;
  const isOneSection = titles.length === 1;
  const pronoun = isOneSection ? 'it' : 'them';
  const headings = isOneSection ? 'Its heading ends' : 'Their headings end';
  const detail = `${headings} the entry, so readers wouldn't get ${pronoun}. Joining moves the headings down, and shares the whole entry. To leave ${pronoun} out, add a "---" line above ${pronoun}.`;
  const join = 'Join and Share';
  const show = 'Show in File';
  const message = toMessageText(describeLeftOutSections(title, sections), 400);
  const choice = await vscode.window.showWarningMessage(message, { modal: true, detail }, show, join);
  const selection = new vscode.Range(line - 1, 0, line - 1, 0);
  if (choice === show) await vscode.window.showTextDocument(vscode.Uri.file(file), { selection });
  return choice === join;
}
