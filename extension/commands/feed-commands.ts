/** Commands for the feed view and its rows. */
import path from 'node:path';
import * as vscode from 'vscode';
import type { Checkout } from '../../core/client/operations/checkout';
import { loadLocalEntries } from '../../core/client/query/load-entries';
import { type EntryName, type StoredEntry } from '../../core/entry/entry';
import { pluralize } from '../../core/base/units';
import { ENTRY_KINDS, getKindInfo } from '../../core/entry/entry-kind';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { findSecret } from '../../core/protocol/secret-scanner';
import {
  canClearFlag,
  parseEntryUri,
  entryUri,
  findEntry,
  showEntry,
  showLocalEntry,
  findTab,
  MISSING_ENTRY_MESSAGE,
} from '../feed/entry-document-provider';
import { type Arrangement, SHOW_ALL } from '../feed/feed-groups';
import { toFeedEntry } from '../feed/feed-model';
import type { EntryNode } from '../feed/feed-view';
import type { RuleTarget } from '../rules/rule-rows';
import { copyLocally } from '../share/local-entry';
import { showConfirmation, showInfo, showSuccess, showWarning } from '../common/vscode-helpers';
import { type App, chooseTrustedProject, ensureContextFolder, requireTrust } from './app';
import { openRule } from './rule-files';
import { openEditorCheckout } from '../project/open-checkout';

export type SelectedRow = EntryNode;

/** Resolves a command's target row from the menu argument or the open entry document. */
export async function resolveRow(app: App, argument: unknown): Promise<SelectedRow | undefined> {
  const address = argument instanceof vscode.Uri ? parseEntryUri(argument) : undefined;
  if (address !== undefined) {
    const storedEntry = await findEntry(app.projects, address);
    return storedEntry && { kind: 'entry', entry: toFeedEntry(storedEntry), source: address.source, unread: false };
  }
  const isRow = typeof argument === 'object' && argument !== null && 'kind' in argument && argument.kind === 'entry';
  return isRow ? (argument as SelectedRow) : undefined;
}

/** Finds the update that a project has fetched from a hub project. There is none offline or in Restricted Mode. */
function findFetchedUpdate({ rules }: App, root: string, origin: string): RuleTarget | undefined {
  const state = rules.workspace.byRoot(root);
  const source = state?.snapshot.sources.find(
    ({ name, project }) => project === origin && state.sources.getStatus(name).update !== undefined,
  );
  return source && { root, source: source.name };
}

/** Leaves the focus in the feed, so that the user can go on to the next entry with the keyboard. */
export async function openEntry(app: App, { source, entry, needsUpdate }: SelectedRow): Promise<void> {
  // A row that shows a teammate's newer version opens that version.
  if (entry.own !== undefined && entry.own.share.newerVersion === undefined)
    return entry.kind === 'rule' ? openRule(app, entry.own) : showLocalEntry(entry.own, true);
  const target = needsUpdate === true ? findFetchedUpdate(app, source, entry.origin) : undefined;
  if (target === undefined) await showEntry(entryUri(source, entry), true);
  else void vscode.commands.executeCommand('ctxHub.reviewRuleUpdate', { target });
  await app.feed.markRead({ ...entry, id: entry.own?.share.newest?.id ?? entry.id });
}

export async function withStoredEntry(
  app: App,
  { source, entry }: SelectedRow,
  action: (storedEntry: StoredEntry) => unknown,
): Promise<unknown> {
  const storedEntry = await findEntry(app.projects, { ...entry, source });
  return storedEntry === undefined ? void showInfo(MISSING_ENTRY_MESSAGE) : action(storedEntry);
}

export const copyEntry = (app: App, row: SelectedRow): Promise<unknown> =>
  withStoredEntry(app, row, async ({ content }) => {
    await vscode.env.clipboard.writeText(content);
    showSuccess('Copied');
  });

export const copyIntoProject = (app: App, row: SelectedRow): Promise<unknown> =>
  withStoredEntry(app, row, async (entry) => {
    const project = await chooseTrustedProject(app);
    if (project === undefined) return;
    const file = await copyLocally(project, entry, async (text, destination) => {
      const isConfirmed = await confirmCopy(text, destination);
      if (isConfirmed) await ensureContextFolder(project);
      return isConfirmed;
    });
    if (file !== undefined) showSuccess(`Copied into ${vscode.workspace.asRelativePath(file)}`);
  });

/** URI scheme for the preview shown before an entry is copied. */
const SCHEME = 'ctx-hub-copy';
let previewCount = 0;

/**
 * Previews the text and asks for confirmation.
 * @param file the destination file
 */
async function confirmCopy(text: string, file: string): Promise<boolean> {
  const name = path.basename(file);
  // VS Code caches virtual documents by URI, so use a new URI each time.
  const uri = vscode.Uri.from({ scheme: SCHEME, path: `/${++previewCount}/${name}` });
  const provider = vscode.workspace.registerTextDocumentContentProvider(SCHEME, {
    provideTextDocumentContent: () => text,
  });
  try {
    await vscode.window.showTextDocument(uri, { preview: true });
    const placeHolder = 'This entry comes from another project. Copy it into yours?';
    const options = { placeHolder, ignoreFocusOut: true };
    return (await vscode.window.showQuickPick([`Copy into ${name}`], options)) !== undefined;
  } finally {
    const tab = findTab(uri);
    if (tab !== undefined) await vscode.window.tabGroups.close(tab);
    provider.dispose();
  }
}

/** Retracts an entry after asking for confirmation, because the hub cannot restore retracted text. */
export async function retractFromFeed(app: App, { local, entry }: SelectedRow): Promise<void> {
  const project = local && app.projects.byId(local.source);
  if (local === undefined || project === undefined || !(await requireTrust())) return;
  const detail =
    'The text will be deleted from the hub and other projects. Your local copy is kept. If it contains a secret, rotate the secret first: someone may already have read it.';
  if (!(await showConfirmation(`Retract "${toPlainTitle(entry.title)}"?`, detail, 'Retract'))) return;
  const localEntries = await loadLocalEntries(project.paths, entry.type, project.origin, () => undefined);
  const hasSecret = findSecret(localEntries.find(({ id }) => id === local.id)?.content ?? '') !== undefined;
  const report = await (await openEditorCheckout(project.paths)).retract(local.id);
  await project.refreshShares();
  const message = describeRetraction(report);
  if (!hasSecret) {
    void showInfo(message);
    return;
  }
  const guideUri = vscode.Uri.joinPath(app.context.extensionUri, 'docs', 'secret-shared.md');
  void showWarning(`${message} It appears to contain a secret, which backups and Git history may still hold.`, {
    title: 'How to Remove a Leaked Secret',
    run: () => vscode.commands.executeCommand('markdown.showPreview', guideUri),
  });
}

function describeRetraction({ others, files, copies, restored }: Awaited<ReturnType<Checkout['retract']>>): string {
  const copyLocations = copies.map(
    ({ origin, id, sequence, place }) => place ?? `${origin}/${id}${sequence === undefined ? '' : ` (#${sequence})`}`,
  );
  const sentences = [
    'Entry retracted.',
    ...restored.map(
      ({ title, unshared }) =>
        `"${toPlainTitle(title, 60)}" is current again${unshared ? ', but that change is not shared yet' : ''}.`,
    ),
    files.length > 0 && `The text is still in ${files.join(', ')}.`,
    copyLocations.length > 0 &&
      `These entries contain a copy of its title or text: ${copyLocations.join(', ')}. Remove the copied text, then retract and share each of them again.`,
    others.length > 0 &&
      `Other users shared ${pluralize(others.length, 'version')} of this entry. Ask those users or an operator to finish removing it.`,
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}

/** Flags an entry as outdated. Readers see the flag next to the entry, and the entry ranks lower in search results. */
export async function markOutdated(app: App, { source, entry }: SelectedRow): Promise<void> {
  const project = app.projects.byId(source);
  if (project === undefined) return showInfo('To flag this entry, open a project that is connected to its hub.');
  if (!(await requireTrust())) return;
  const reason = await vscode.window.showInputBox({
    title: `Mark as Outdated: ${toPlainTitle(entry.title, 60)}`,
    prompt: 'What changed? Everyone who can read the entry will see this note. (optional)',
    ignoreFocusOut: true,
  });
  if (reason === undefined) return;
  await (await openEditorCheckout(project.paths)).flag(entry, 'outdated', reason.trim());
  showSuccess('Marked as outdated');
}

/** The part of a row that identifies its entry. The lens in a `.context` file passes only this part. */
interface FlagTarget {
  readonly source: SelectedRow['source'];
  readonly entry: EntryName;
}

/** Clears a flag that the user raised, or a flag on one of the user's own entries. */
export async function clearFlag(app: App, { source, entry }: FlagTarget): Promise<void> {
  const project = app.projects.byId(source);
  if (project === undefined || !(await requireTrust())) return;
  const { flag } = project.getReports(entry);
  if (flag === undefined || !canClearFlag(project, entry)) {
    void showInfo(
      flag === undefined ? "This entry isn't flagged." : `Ask ${flag.client} or the entry's author to clear this flag.`,
    );
    return;
  }
  await (await openEditorCheckout(project.paths)).flag(entry, 'unflagged');
  showSuccess('Flag cleared');
}

interface FilterItem extends vscode.QuickPickItem {
  /** Returns the changes to apply to the feed's arrangement when the user selects this filter. */
  readonly apply?: ((current: Arrangement) => Partial<Arrangement>) | undefined;
}

export async function filterFeed({ view, feed }: App): Promise<void> {
  const { by, unreadOnly, kinds, projects, hidden } = view.arrangement;
  const origins = view.model.rows.map(({ entry }) => entry.origin);
  const projectNames = [...new Set([...origins, ...projects])].filter((name) => !hidden.includes(name)).sort();
  const createSeparator = (label: string): FilterItem => ({ label, kind: vscode.QuickPickItemKind.Separator });
  const createFilterItem = (label: string, picked: boolean, apply: FilterItem['apply']): FilterItem => ({
    label,
    picked,
    apply,
  });
  const items = [
    createFilterItem('Unread only', unreadOnly, () => ({ unreadOnly: true })),
    createSeparator('Types'),
    ...ENTRY_KINDS.map((kind) =>
      createFilterItem(getKindInfo(kind).plural, kinds.includes(kind), (current) => ({
        kinds: [...current.kinds, kind],
      })),
    ),
    // List hidden projects first, because the project list can be long.
    ...(hidden.length === 0 ? [] : [createSeparator('Hidden projects')]),
    ...hidden.map((name) => createFilterItem(name, true, (current) => ({ hidden: [...current.hidden, name] }))),
    createSeparator('Projects'),
    ...projectNames.map((name) =>
      createFilterItem(name, projects.includes(name), (current) => ({ projects: [...current.projects, name] })),
    ),
  ];
  const placeHolder = 'Select filters, or clear them all to show every entry';
  const pickedItems = await vscode.window.showQuickPick(items, {
    canPickMany: true,
    placeHolder,
    ignoreFocusOut: true,
  });
  const unfiltered: Arrangement = { ...SHOW_ALL, by };
  if (pickedItems !== undefined)
    feed.arrange(pickedItems.reduce((current, { apply }) => ({ ...current, ...apply?.(current) }), unfiltered));
}

/** @param node a project's group, or the row of one of its entries */
export function hideProject({ view, feed }: App, node: unknown): void {
  const { entry, project = entry?.origin } = (node ?? {}) as { readonly project?: string; readonly entry?: EntryName };
  if (project !== undefined) feed.arrange({ hidden: [...view.arrangement.hidden, project] });
}
