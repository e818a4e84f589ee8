/** Asks what to do with a shared entry or change that the default branch doesn't have, and tells its readers. */

import * as vscode from 'vscode';
import type { Change } from '../../../core/client/operations/change';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { toMessageText } from '../../common/safe-text';
import type { UnsharedRow } from '../../feed/rows/needs-you-items';
import { type App, requireTrust } from '../common/app';

interface Choice extends vscode.MessageItem {
  readonly change: Change;
}

function describeChoices({ entry: { id, title }, state, location }: UnsharedRow) {
  const name = `"${toPlainTitle(title)}"`;
  const retire: Choice = { title: 'Retire', change: { kind: 'share deletion', id } };
  if (state === 'deleted')
    return {
      question: `Retire ${name}?`,
      detail: 'It was deleted here, but other projects still see it. Retiring it shares that with them.',
      choices: [retire],
    };

  if (location === undefined) {
    const keep: Choice = {
      title: 'Keep Without a File',
      change: { kind: 'update', updates: [{ id, verdict: { kind: 'confirm' } }] },
    };
    const detail =
      "Other projects see it as current, but it wasn't on the default branch at the last fetch. Either answer is shared with them.";
    return { question: `${name} was never merged. Retire it?`, detail, choices: [retire, keep] };
  }

  const undo: Choice = { title: 'Undo Change', change: { kind: 'share', ids: [id], shouldReplace: true } };
  const detail = 'Undoing it shares the text in your file. To keep the change, merge its branch or repeat it here.';
  return { question: `A change to ${name} was never merged. Undo it for all readers?`, detail, choices: [undo] };
}

export async function resolveEntry({ projects, rules, sharing }: App, row: UnsharedRow): Promise<void> {
  const project = projects.byId(row.source);
  if (project === undefined || !(await requireTrust())) return;
  const { question, detail, choices } = describeChoices(row);
  const choice = await vscode.window.showWarningMessage(toMessageText(question), { modal: true, detail }, ...choices);
  if (choice !== undefined) await sharing.share(project, await rules.plan(project.id, choice.change));
}
