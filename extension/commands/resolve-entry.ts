/** Asks what to do with a shared entry or change that the default branch doesn't have, and tells its readers. */
import * as vscode from 'vscode';
import { planRetirement } from '../../core/client/publish/delete-entry';
import { planKeeping } from '../../core/client/publish/keep-entry';
import { planShareById } from '../../core/client/publish/plan-share';
import type { PublishedEntry } from '../../core/entry/entry';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { toMessageText } from '../common/safe-text';
import type { UnsharedRow } from '../feed/unshared-items';
import type { Project } from '../project/project';
import { type App, requireTrust } from './app';

interface Choice extends vscode.MessageItem {
  readonly plan: () => Promise<PublishedEntry | undefined>;
}

function describeChoices({ folder, origin }: Project, { id, state, title, location }: UnsharedRow) {
  const name = `"${toPlainTitle(title)}"`;
  const retire: Choice = { title: 'Retire', plan: () => planRetirement(folder, origin, id) };
  if (state === 'deleted')
    return {
      question: `Retire ${name}?`,
      detail: 'It was deleted here, but other projects still see it.',
      choices: [retire],
    };
  if (location === undefined) {
    const keep: Choice = { title: 'Keep Without a File', plan: () => planKeeping(folder, id) };
    const detail = "Other projects see it as current, but it wasn't on the default branch at the last fetch.";
    return { question: `${name} was never merged. Retire it?`, detail, choices: [retire, keep] };
  }
  const context = { folder, project: origin, signal: new AbortController().signal };
  const options = { shouldReplace: true, resolveId: () => Promise.resolve(id) };
  const undo: Choice = { title: 'Undo Change', plan: () => planShareById(context, id, options) };
  const detail = 'Undoing it shares the text in your file. To keep the change, merge its branch or repeat it here.';
  return { question: `A change to ${name} was never merged. Undo it for all readers?`, detail, choices: [undo] };
}

export async function resolveEntry({ projects, sharing }: App, row: UnsharedRow): Promise<void> {
  const project = projects.byId(row.source);
  if (project === undefined || !(await requireTrust())) return;
  const { question, detail, choices } = describeChoices(project, row);
  const choice = await vscode.window.showWarningMessage(toMessageText(question), { modal: true, detail }, ...choices);
  const version = await choice?.plan();
  if (version !== undefined) await sharing.share(project, version);
}
