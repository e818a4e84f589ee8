/** Writes a decision as a project's next ADR (a "record" in the code), and opens it. */

import fs from 'node:fs';
import * as vscode from 'vscode';
import { type AddedItem, type Change, requireAddedEntry } from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import { usesOneFilePerEntry } from '../../core/client/project/entry-files';
import { holdsFields, outlineRecord } from '../../core/documents/records/writing/outline';
import { PROJECT_FILE } from '../../core/machine/git/project-settings';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import { withoutIcons } from '../common/safe-text';
import { DISMISS_ACTION, setContext, showInfo } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import type { EarlyTyping } from '../share/early-typing';
import { saveEntryFiles } from '../share/local-entry';
import { takeEarlyText } from '../share/start-writing';

type NewRecord = Change<'add record'>['entry'];

/** Where a new decision is written. */
interface Place {
  /** The ADR folder, or undefined for an entry in `.context`. */
  readonly folder?: string | undefined;
  /** Whether the user just chose where new decisions go. Save that choice last, so that a failure changes nothing. */
  readonly isNewChoice?: boolean;
}

const CONTEXT_PLACE: Place = {};

/**
 * Checks whether the project keeps entries in `.context`. The folder alone doesn't show that, because connecting a
 * clone of a mirrored project creates it only for the connection.
 */
const usesContext = async (checkout: Checkout): Promise<boolean> =>
  fs.existsSync(checkout.paths.files.decision) ||
  usesOneFilePerEntry(checkout.paths) ||
  (await checkout.listEntries()).length > 0;

/**
 * Chooses between `.context` and the project's ADR folders, and asks the user if necessary.
 * @param typing the title prompt, which stays open to catch what the user types early, before the next prompt or the
 * document appears. Without it, a project that has both ADRs and `.context`, and no setting, uses `.context` unasked.
 * @returns undefined if the user canceled
 */
export async function choosePlace(
  checkout: Checkout,
  entry: NewRecord,
  typing?: EarlyTyping,
): Promise<Place | undefined> {
  const near = vscode.window.activeTextEditor?.document.uri.fsPath;
  const place = await checkout.findDecisionPlace({ ...entry, near });
  // A decision that replaces an ADR is always an ADR too.
  const defaultPlace = entry.replaces === undefined ? place.usual : 'adr';
  const mayAskAboutContext = typing !== undefined;
  if (defaultPlace === 'context' || (defaultPlace === 'undecided' && !mayAskAboutContext)) return CONTEXT_PLACE;

  const isNewChoice = defaultPlace === 'undecided' && (await usesContext(checkout));
  const items: (Place & vscode.QuickPickItem)[] = place.folders.map((folder) => ({
    label: withoutIcons(escapeLine(folder)),
    description: 'as the next ADR',
    folder,
  }));
  if (isNewChoice) items.push({ label: '.context', description: 'as an entry' });
  if (items.length === 1) return items[0];

  const options = {
    title: isNewChoice ? 'Where do new decisions go?' : 'Which folder gets the ADR?',
    placeHolder: isNewChoice ? `Your answer is saved in ${PROJECT_FILE}` : 'Select a folder',
    ignoreFocusOut: true,
  };
  const item = await (typing?.pick(items, options) ?? vscode.window.showQuickPick(items, options));
  return item && { folder: item.folder, isNewChoice };
}

export async function addRecord(
  project: Project,
  checkout: Checkout,
  folder: string,
  entry: NewRecord,
): Promise<AddedItem> {
  // Save open files first, because a replacement changes its predecessor's status.
  if (entry.replaces !== undefined) await saveEntryFiles(project);
  checkout.reload();
  const added = requireAddedEntry(await checkout.change({ kind: 'add record', folder, entry, isUnfinished: true }));
  for (const note of added.notes ?? []) void showInfo(note, DISMISS_ACTION);
  return added;
}

/** Finds the end of the first section that has nothing but the template's guidance. */
function findFirstGap(text: string): number {
  const { sections } = outlineRecord(text);
  const index = sections.findIndex(
    (section) => !holdsFields(section) && section.lines.every((line) => line.text.trim() === ''),
  );
  // If there is no such section, or it is the last one, use the end of the text.
  const nextSection = index === -1 ? undefined : sections[index + 1];
  return text.slice(0, nextSection?.heading.start).trimEnd().length;
}

/**
 * Sets `ctxHub.isDrafting` until the user saves the record or switches to another editor. While that is set, the empty
 * feed's welcome text (in `package.json`) offers to share this record instead of starting another one.
 */
function trackUnsavedRecord(document: vscode.TextDocument): void {
  const stop = (): void => {
    setContext('ctxHub.isDrafting', false);
    listeners.dispose();
  };
  const listeners = vscode.Disposable.from(
    vscode.window.onDidChangeActiveTextEditor((editor) => editor?.document !== document && stop()),
    vscode.workspace.onDidSaveTextDocument((saved) => saved === document && stop()),
  );
  setContext('ctxHub.isDrafting', true);
}

/** Opens a new record, and puts the cursor where the first sentence goes. */
export async function openNewRecord(file: string, typing: EarlyTyping): Promise<void> {
  const document = await vscode.workspace.openTextDocument(file);
  // Leave the focus in the title prompt, which catches early typing, so that no key lands at the top of the file.
  // Inserting the snippet then places the cursor, and moves the focus to the editor.
  const editor = await vscode.window.showTextDocument(document, { preview: false, preserveFocus: true });
  const gap = document.positionAt(findFirstGap(document.getText()));
  const options = { undoStopBefore: true, undoStopAfter: true, keepWhitespace: true };
  await editor.insertSnippet(new vscode.SnippetString('\n\n$0'), gap, options);
  trackUnsavedRecord(document);
  await takeEarlyText(document, new vscode.Position(gap.line + 2, 0), typing);
}
