/** The Remove command. It lists the ways in which one of the project's entries can be removed, with what each does. */

import * as vscode from 'vscode';
import { getEntryKind } from '../../../core/model/entry/entry-kind';
import { getStage } from '../../../core/model/entry/stage';
import { pickStep, type StepItem } from '../../common/pick-step';
import { toMessageTitle } from '../../common/safe-text';
import { showInfo } from '../../common/vscode-helpers';
import {
  canWithdraw,
  isPublishedByMirror,
  listStageActions,
  type SelectedEntry,
} from '../../feed/entries/entry-actions';
import { readEntry, type ReadEntry } from '../../feed/entries/entry-reader';
import { MISSING_ENTRY_MESSAGE } from '../../feed/entries/entry-uri';
import type { App } from '../common/app';

interface Removal extends StepItem {
  readonly command: string;
}

function canRetire({ shared, local, record, share }: ReadEntry): boolean {
  if (record !== undefined) return record.actions.includes('retire');
  if (local === undefined) return false;
  const facts = shared?.entry ?? { kind: getEntryKind(local), stage: getStage(local) };
  return listStageActions(facts, true, share).includes('retire');
}

/** Lists the mildest way first. Each of them asks before it changes anything. */
function listRemovals(page: ReadEntry): Removal[] {
  const { shared, local, record, owner } = page;
  const removals: Removal[] = [];
  if (owner === undefined) return removals;

  if (canRetire(page)) {
    const detail = 'Marks it as no longer applying, with your reason. It stays in its file and can be restored.';
    removals.push({ label: '$(archive) Retire…', detail, command: 'ctxHub.feed.retireRecord', opensPrompt: true });
  }
  if (shared !== undefined && canWithdraw(shared.entry)) {
    const detail = 'Hides the draft from its readers. Your file stays as it is.';
    removals.push({ label: '$(discard) Withdraw Draft…', detail, command: 'ctxHub.feed.withdrawDraft' });
  }
  if (local !== undefined && record === undefined) {
    const detail = `Removes it from its file.${shared === undefined ? '' : ' Readers keep its text, marked as retired.'}`;
    removals.push({ label: '$(trash) Delete…', detail, command: 'ctxHub.feed.deleteEntry' });
  }
  if (local !== undefined && shared !== undefined && !isPublishedByMirror(shared.entry)) {
    const detail = "Erases its text from the hub and other projects, as for a leaked secret. This can't be undone.";
    removals.push({ label: '$(warning) Retract…', detail, command: 'ctxHub.feed.takeBack' });
  }
  return removals;
}

export async function removeEntry({ projects }: App, selected: SelectedEntry): Promise<void> {
  const { source, entry } = selected;
  const page = await readEntry(projects, { ...entry, source });
  if (page === undefined) return void showInfo(MISSING_ENTRY_MESSAGE);
  const removals = listRemovals(page);
  if (removals.length === 0)
    return void showInfo("This entry can't be removed from here. Pull its newest version, or change its file.");

  const title = `Remove "${toMessageTitle(entry.title, 60)}"`;
  const options = { title, placeholder: 'Select how to remove it' };
  await pickStep(removals, options, ({ command }) => vscode.commands.executeCommand(command, selected));
}
