/** Flag, Answer and Clear Flag, with which a reader reports an entry, and its project responds. */

import * as vscode from 'vscode';
import { type EntryName, type FlagChange, type FlagKind, getPersonName } from '../../../core/model/entry/entry';
import { toPlainTitle, toSafeName } from '../../../core/model/entry/untrusted-text';
import { pickStep } from '../../common/pick-step';
import { toQuickPickText } from '../../common/safe-text';
import { SavedText } from '../../common/text-prompt';
import { showInfo, showSuccess } from '../../common/vscode-helpers';
import { canClearFlag, type SelectedEntry, toSelectedEntry } from '../../feed/entries/entry-actions';
import { readEntry } from '../../feed/entries/entry-reader';
import { openEditorCheckout } from '../../project/open-checkout';
import type { Project } from '../../project/project';
import { addMentionSummary, listUserNames, warnAboutMentions } from '../../share/mentions';
import { type App, chooseTrustedProject, requireTrust } from '../common/app';
import { ensureConnected } from '../hubs/connect';
import { askAndSendNote } from './note-prompt';

const NOT_FLAGGED_MESSAGE = "This entry isn't flagged.";

const FLAG_CHOICES = [
  { flag: 'outdated', label: 'Outdated', description: 'It was right, but something has changed', ask: 'What changed?' },
  { flag: 'wrong', label: 'Wrong', description: 'Following it would be a mistake', ask: "What's wrong?" },
] as const;

interface NoteRequest {
  readonly entry: EntryName;
  readonly change: FlagChange;
  readonly title: string;
  readonly prompt: string;
  readonly saved: SavedText;
  readonly success: string;
}

function sendNote(project: Project, { entry, change, success, ...prompt }: NoteRequest): Promise<void> {
  return askAndSendNote({
    ...prompt,
    listNames: () => listUserNames(project),
    send: async (text) => (await openEditorCheckout(project.paths)).flag(entry, change, text),
    onSent: async (text) => {
      const checkout = await openEditorCheckout(project.paths);
      const mentions = await checkout.describeMentions([{ content: text, type: entry.type, origin: entry.origin }]);
      showSuccess(addMentionSummary(success, mentions.summary));
      warnAboutMentions(mentions);
    },
  });
}

/**
 * Finds the project to send a flag from. A flag names its project, so a window that only reads the hub has to connect
 * one first.
 */
async function findFlaggingProject(app: App, source: string): Promise<Project | undefined> {
  const { projects } = app;
  const readingProject = projects.byId(source);
  if (readingProject !== undefined && readingProject !== projects.hubReader)
    return (await requireTrust()) ? readingProject : undefined;

  const hubId = readingProject?.connection?.hubId;
  if (readingProject !== undefined && projects.all.length > 0) {
    const project = await chooseTrustedProject(app);
    if (project === undefined) return undefined;
    const options = { placeHolder: 'To flag an entry, connect a project to its hub', ignoreFocusOut: true };
    const choice = await vscode.window.showQuickPick([`Connect ${toQuickPickText(project.name)}…`], options);
    if (choice === undefined || !(await ensureConnected(app, project))) return undefined;
    if (project.connection?.hubId === hubId) return project;
  }
  const run = (): unknown => vscode.commands.executeCommand('vscode.openFolder');
  void showInfo('To flag this entry, open a project that is connected to its hub.', { title: 'Open Folder', run });
  return undefined;
}

/**
 * Flags an entry. Readers see the flag next to the entry, and the entry ranks lower in search results.
 * @param kind skips the choice between outdated and wrong
 */
export async function flagEntry(app: App, selected: SelectedEntry, kind?: FlagKind): Promise<void> {
  const { source, entry } = toSelectedEntry(selected);
  const project = await findFlaggingProject(app, source);
  if (project === undefined) return;

  const name = toPlainTitle(entry.title, 60);
  const askForNote = ({ flag, label, ask }: (typeof FLAG_CHOICES)[number]): Promise<void> =>
    sendNote(project, {
      entry,
      change: flag,
      title: `Flag as ${label}: ${name}`,
      prompt: `${ask} Everyone who can read the entry will see this note.`,
      saved: new SavedText(app.context.workspaceState, `flag.${entry.first_id ?? entry.id}`),
      success: `Flagged as ${flag}`,
    });
  const givenChoice = FLAG_CHOICES.find(({ flag }) => flag === kind);
  if (givenChoice !== undefined) return askForNote(givenChoice);

  const items = FLAG_CHOICES.map((choice) => ({ ...choice, opensPrompt: true }));
  await pickStep(items, { title: `Flag: ${name}`, placeholder: 'What is the problem?' }, askForNote);
}

/** @returns the flagged entry, or `undefined` after saying why the user can't clear its flag */
async function readClearable(app: App, { source, entry }: SelectedEntry) {
  const project = app.projects.findOwner(source, entry.origin) ?? app.projects.byId(source);
  if (project === undefined || !(await requireTrust())) return undefined;
  if (project === app.projects.hubReader)
    return void showInfo(`To clear this flag, open a connected project, such as ${entry.origin}.`);

  const { shared } = (await readEntry(app.projects, { ...entry, source })) ?? {};
  const flag = shared?.entry.flag;
  if (shared === undefined || flag === undefined) return void showInfo(NOT_FLAGGED_MESSAGE);
  if (!canClearFlag(app.projects, source, entry, flag))
    return void showInfo(`Ask ${toSafeName(flag.client)} or the entry's author to clear this flag.`);
  return { project, shared, flag };
}

/** Clears an entry's flags with a note, which everyone who has flagged it gets. */
export async function answerFlag(app: App, selected: SelectedEntry): Promise<void> {
  const { project, shared, flag } = (await readClearable(app, selected)) ?? {};
  if (project === undefined || shared === undefined || flag === undefined) return;

  const { notes } = await project.openCatalog().loadConversation(shared.entry);
  const clients = [...notes.filter(({ isOpen }) => isOpen), flag].map(({ client }) => client);
  const names = new Set(clients.map((client) => toSafeName(getPersonName(client))));
  await sendNote(project, {
    entry: shared.newest,
    change: 'unflagged',
    title: `Answer: ${toPlainTitle(shared.entry.title, 60)}`,
    prompt: `This clears the flag, and tells ${new Intl.ListFormat('en-US').format(names)}. Your answer stays with the entry.`,
    saved: new SavedText(app.context.workspaceState, `answer.${shared.entry.first_id}`),
    success: 'Flag answered',
  });
}

/** Clears a flag that the user raised, or a flag on one of the user's own entries. */
export async function clearFlag(app: App, selected: SelectedEntry): Promise<void> {
  const clearable = await readClearable(app, selected);
  if (clearable === undefined) return;
  const checkout = await openEditorCheckout(clearable.project.paths);
  await checkout.flag(clearable.shared.newest, 'unflagged');
  showSuccess('Flag cleared');
}
