/** Shares existing entries through a checklist, so that the user sees each entry before it is sent. */

import * as vscode from 'vscode';
import { describeUnreadEntryFiles } from '../../../core/client/project/entry-files';
import { getTitle } from '../../../core/model/entry/entry';
import { getKindInfo, getPreviewText } from '../../../core/model/entry/entry-kind';
import { removeField } from '../../../core/model/fields/edit';
import { getField } from '../../../core/model/fields/parse';
import { pickMany } from '../../common/pick-many';
import { toExcerpt, toQuickPickText, withoutIcons, toMessageTitle } from '../../common/safe-text';
import { showSuccess, showWarning } from '../../common/vscode-helpers';
import type { SelectedEntry } from '../../feed/entries/entry-actions';
import { entryUri, showEntry, showLocalEntry } from '../../feed/entries/entry-uri';
import type { Project } from '../../project/project';
import { describeNewAudience } from '../../share/audience';
import { saveEntryFiles } from '../../share/local-entry';
import {
  type findUnsharedEntries,
  isEdit,
  isSuggestedForSharing,
  matchPickedEntries,
  type UnsharedEntry,
} from '../../share/unshared-entries';
import { type App, requireConnected, requireTrust } from '../common/app';
import { ensureConnected } from '../hubs/connect';
import { publishPending } from '../hubs/hub-commands';

interface Choice {
  readonly project: Project;
  readonly entry: UnsharedEntry;
}

interface ChecklistItem extends vscode.QuickPickItem {
  /** Absent for a heading. */
  readonly choice?: Choice;
}

interface Checklist {
  readonly title: string;
  /** Selects the entries to list, by their ID and state. */
  readonly includes: (entry: Pick<UnsharedEntry, 'id' | 'state'>) => boolean;
  /** The status bar message if there is nothing to list. */
  readonly emptyMessage: string | undefined;
  /** Whether the user has already chosen the entries, and only needs to confirm them. */
  readonly isPreselected?: boolean;
  /** Set if `includes` selects one entry, which then needs no check box. */
  readonly isOneEntry?: boolean;
}

/** Saves the project's entries first, so that the shared text is the text on the screen. */
async function loadUnshared({ rules }: App, project: Project): ReturnType<typeof findUnsharedEntries> {
  await saveEntryFiles(project);
  const unshared = await rules.findUnshared(project);
  return { ...unshared, conflicts: [...unshared.conflicts, ...(await describeUnreadEntryFiles(project.paths))] };
}

const listTitles = (entries: readonly UnsharedEntry[]): string =>
  entries.map(({ title }) => `"${toMessageTitle(title)}"`).join(', ');

function toHeading({ kind, state }: UnsharedEntry): string {
  if (state === 'edited') return 'Edited since shared';
  if (state === 'deleted') return 'Deleted rules';
  return getKindInfo(kind).plural;
}

function toItems(choices: readonly Choice[], isPreselected: boolean | undefined): readonly ChecklistItem[] {
  const hasSeveralProjects = new Set(choices.map(({ project }) => project)).size > 1;
  const toItem = (choice: Choice): ChecklistItem => {
    const { kind, title, content = '', state } = choice.entry;
    const text = getPreviewText(kind, content).slice(getTitle(content).length);
    const body = getField(text, 'status') === 'Accepted' ? removeField(text, 'status') : text;
    const description = hasSeveralProjects ? choice.project.name : '';
    const detail = state === 'deleted' ? 'Sharing removes this rule for its followers.' : toExcerpt(body, title);
    const picked = isPreselected ?? isSuggestedForSharing(choice.entry);
    return { label: toQuickPickText(title), description, detail, picked, choice };
  };
  return [...Map.groupBy(choices, ({ entry }) => toHeading(entry))].flatMap(([label, group]) => [
    { label, kind: vscode.QuickPickItemKind.Separator },
    ...group.map(toItem),
  ]);
}

/**
 * Shows the checklist, and opens the highlighted entry behind it.
 * @returns no entries if the user canceled
 */
async function pickEntries(
  choices: readonly Choice[],
  { title, isPreselected }: Checklist,
): Promise<readonly Choice[]> {
  const reveal = async (choice: Choice | undefined): Promise<void> => {
    if (choice?.entry.location !== undefined) await showLocalEntry(choice.entry.location, true);
  };
  if (choices.length === 1) await reveal(choices[0]);
  const pickedItems = await pickMany(toItems(choices, isPreselected), {
    title,
    placeholder: 'Everyone on the hub can read the entries you select',
    onHighlight: (item) => reveal(item?.choice),
  });
  return (pickedItems ?? []).map(({ choice }) => choice).filter((choice) => choice !== undefined);
}

/**
 * Asks about one entry, with its page behind the question.
 * @returns no entries if the user canceled
 */
async function confirmEntry({ hub }: App, choice: Choice, { title }: Checklist): Promise<readonly Choice[]> {
  const { project, entry } = choice;
  const name = { origin: project.origin, type: entry.type, id: entry.id, title: entry.title };
  await showEntry(entryUri(project.id, name), true);
  const item = {
    label: isEdit(entry) ? 'Share Your Edit' : 'Share',
    description: toQuickPickText(entry.title),
    detail: withoutIcons(await describeNewAudience(hub, project, entry.type)),
    iconPath: new vscode.ThemeIcon('cloud-upload'),
  };
  // A page that is still loading takes the focus.
  const options = { title, placeHolder: 'Press Enter to share it', ignoreFocusOut: true };
  return (await vscode.window.showQuickPick([item], options)) === undefined ? [] : [choice];
}

/** @param projects connected projects in a trusted workspace */
export async function showShareChecklist(app: App, projects: readonly Project[], checklist: Checklist): Promise<void> {
  const { includes, emptyMessage } = checklist;
  const projectChanges = await Promise.all(
    projects.map(async (project) => ({ project, ...(await loadUnshared(app, project)) })),
  );
  const candidates = projectChanges.flatMap(({ project, entries }) =>
    entries.filter(includes).map((entry) => ({ project, entry })),
  );
  const choices = candidates.filter(({ entry }) => !entry.isUnfinished);
  const unfinishedEntries = candidates.map(({ entry }) => entry).filter(({ isUnfinished }) => isUnfinished);

  if (unfinishedEntries.length > 0) {
    const titles = listTitles(unfinishedEntries);
    void showWarning(`These entries lack a sentence or have a placeholder, so they can't be shared yet: ${titles}.`);
  }

  const divergedEntries = projectChanges
    .flatMap(({ undecided }) => undecided)
    .filter(({ id, state }) => state === 'diverged' && includes({ id, state: 'edited' }));
  const [conflict, ...otherConflicts] = projectChanges.flatMap(({ conflicts }) => conflicts);
  if (conflict !== undefined) {
    void showWarning(
      otherConflicts.length === 0 ? conflict : `${conflict} Run "ctx status" to see ${otherConflicts.length} more.`,
    );
  }
  if (divergedEntries.length > 0) {
    const titles = listTitles(divergedEntries);
    void showWarning(
      `These edits aren't based on the newest shared version, so they won't be shared: ${titles}. To compare the texts, see "For you" in the feed.`,
    );
  } else if (candidates.length === 0 && conflict === undefined && emptyMessage !== undefined) showSuccess(emptyMessage);
  if (choices.length === 0) return;

  const [first] = choices;
  // A rule has no page, and is reviewed in its file.
  const needsNoList = checklist.isOneEntry === true && first !== undefined && first.entry.kind !== 'rule';
  const pickedChoices = needsNoList ? await confirmEntry(app, first, checklist) : await pickEntries(choices, checklist);
  for (const [project, picked] of Map.groupBy(pickedChoices, (choice) => choice.project)) {
    const entries = picked.map(({ entry }) => entry);
    await sharePicked(app, project, entries);
  }
}

/** Asks again about an entry that changed while the checklist was open, because an agent or Git may have changed it. */
async function sharePicked(app: App, project: Project, picked: readonly UnsharedEntry[]): Promise<void> {
  const { unchanged, changed } = matchPickedEntries(picked, (await loadUnshared(app, project)).entries);
  await app.sharing.share(
    project,
    await app.rules.plan(project.id, { kind: 'share', ids: unchanged.map(({ id }) => id) }),
  );
  if (changed.length === 0) return;
  const ids = new Set(changed.map(({ id }) => id));
  await showShareChecklist(app, [project], {
    title: 'These Entries Just Changed. Share the New Text?',
    includes: ({ id }) => ids.has(id),
    emptyMessage: 'Nothing to share',
    isPreselected: true,
  });
}

/** Starts to send the pending entries of all projects in the window. */
export const retryPending = (app: App): Promise<void>[] =>
  app.projects.all
    .filter(({ connection, shares }) => connection !== undefined && shares.pending > 0)
    .map((project) => publishPending(app, project));

/** Offers everything that isn't shared yet, from all connected projects in the window, and retries pending entries. */
export async function shareUnshared(app: App): Promise<void> {
  const listConnected = (): Project[] => app.projects.all.filter(({ connection }) => connection !== undefined);
  if (listConnected().length === 0 && (await requireConnected(app)) === undefined) return;
  const pendingSends = retryPending(app);
  const emptyMessage = pendingSends.length === 0 ? 'Nothing to share' : undefined;
  // Don't wait for an unreachable hub before showing the checklist.
  await Promise.all([
    ...pendingSends,
    showShareChecklist(app, listConnected(), { title: 'Share Existing Entries', includes: () => true, emptyMessage }),
  ]);
}

/** Offers only edited entries. Edits are never sent automatically, because they may be private. */
export const shareEdited = (app: App, project: Project): Promise<void> =>
  showShareChecklist(app, [project], {
    title: 'Share Edited Entries',
    includes: isEdit,
    emptyMessage: 'No edited entries to share',
  });

/** Shares one entry from its page or its row, after a confirmation. Connects its project first if needed. */
export async function shareUnsharedEntry(app: App, { source, entry }: SelectedEntry): Promise<void> {
  const project = app.projects.findOwner(source, entry.origin) ?? app.projects.byId(source);
  if (project === undefined || !(await requireTrust()) || !(await ensureConnected(app, project))) return;
  const id = project.shares.fileIds.get(entry.id) ?? entry.id;
  await showShareChecklist(app, [project], {
    title: 'Share This Entry?',
    includes: (unshared) => unshared.id === id,
    emptyMessage: 'Nothing to share',
    isPreselected: true,
    isOneEntry: true,
  });
}
