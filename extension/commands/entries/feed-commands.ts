/** Commands for an entry's row or page. */

import path from 'node:path';
import * as vscode from 'vscode';
import { pluralize } from '../../../core/base/units';
import type { Checkout } from '../../../core/client/operations/checkout';
import { getTitle, type StoredEntry } from '../../../core/model/entry/entry';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { findSecret } from '../../../core/model/protocol/secret-scanner';
import { toMessageTitle } from '../../common/safe-text';
import { showConfirmation, showInfo, showSuccess, showWarning } from '../../common/vscode-helpers';
import { listCopyTargets, type SelectedEntry } from '../../feed/entries/entry-actions';
import { readEntry } from '../../feed/entries/entry-reader';
import { entryUri, findTab, MISSING_ENTRY_MESSAGE, parseEntryUri, showEntry } from '../../feed/entries/entry-uri';
import type { UnreadGroupNode } from '../../feed/feed-view';
import { getPlace, setPlace } from '../../feed/pages/page-places';
import { openEditorCheckout } from '../../project/open-checkout';
import type { RuleTarget } from '../../rules/rule-rows';
import { copyLocally } from '../../share/local-entry';
import { type App, chooseAmong, ensureContextFolder, requireTrust } from '../common/app';
import { completeWalkthroughStep } from '../common/walkthrough';

export const NOT_SHARED_MESSAGE = "This entry isn't on the hub yet.";

/** Resolves a command's entry from the row or the page that a menu passes. */
export async function resolveEntryArgument(app: App, argument: unknown): Promise<SelectedEntry | undefined> {
  const address = argument instanceof vscode.Uri ? parseEntryUri(argument) : undefined;
  if (address === undefined) {
    const hasEntry = typeof argument === 'object' && argument !== null && 'entry' in argument && 'source' in argument;
    return hasEntry ? (argument as SelectedEntry) : undefined;
  }
  const { shared, local } = (await readEntry(app.projects, address)) ?? {};
  const { source, ...name } = address;
  const title = getTitle(shared?.shown.content ?? local?.content ?? '');
  return { source, entry: { ...name, id: shared?.newest.id ?? name.id, title } };
}

/**
 * Finds the rule update that the project at `root` has fetched from the hub project `origin`, which it follows. There
 * is none offline or in Restricted Mode.
 */
function findFetchedUpdate({ rules }: App, root: string, origin: string): RuleTarget | undefined {
  const state = rules.workspace.byRoot(root);
  const source = state?.snapshot.sources.find(
    ({ name, project }) => project === origin && state.sources.getStatus(name).update !== undefined,
  );
  return source && { root, source: source.name };
}

/** Makes a page open at a heading, or else at the question or the unread reply that waits for the user. */
export function chooseStart({ view }: App, uri: vscode.Uri, heading?: string): void {
  const entry = parseEntryUri(uri);
  if (entry === undefined) return;
  const { source } = entry;
  const noteSequence = view.model.findNoteToOpen(source, entry);
  const [question] = view.model.findOpenMentions(source, entry);
  const { showsAllNotes } = getPlace(uri) ?? {};
  if (heading) setPlace(uri, { heading });
  else if (question !== undefined && question.note === undefined) setPlace(uri, { askedName: question.name });
  else if (noteSequence !== undefined) setPlace(uri, { noteSequence, showsAllNotes });
  else if (showsAllNotes !== true) setPlace(uri, {});
}

/** Leaves the focus in the feed, so that the user can go on to the next entry with the keyboard. */
export async function openEntry(app: App, { source, entry, needsUpdate }: SelectedEntry): Promise<void> {
  const target = needsUpdate === true ? findFetchedUpdate(app, source, entry.origin) : undefined;
  const uri = entryUri(source, entry);
  chooseStart(app, uri);
  if (target === undefined) await showEntry(uri, true);
  else void vscode.commands.executeCommand('ctxHub.reviewRuleUpdate', { target });
  completeWalkthroughStep(app, 'read');
  await app.pages.markRead(uri);
}

/** Follows a link on a page. That page keeps its tab, because Go Back can't return to one that was replaced. */
export async function openLinkedEntry(app: App, { source, entry }: SelectedEntry, heading: unknown): Promise<void> {
  const uri = entryUri(source, entry);
  await vscode.commands.executeCommand('workbench.action.keepEditor');
  chooseStart(app, uri, typeof heading === 'string' ? heading : undefined);
  await showEntry(uri);
  await app.pages.markRead(uri);
}

/** @param node is `undefined` if the group was being redrawn */
export async function markGroupRead({ feed }: App, node: unknown): Promise<void> {
  const { unread } = (node ?? {}) as Partial<UnreadGroupNode>;
  if (unread === undefined) return void showInfo('Select the group in the feed, and try again.');
  await feed.markGroupRead(unread);
}

/**
 * Calls `action` with the entry's newest version, but with the text that currently applies, which may be an earlier
 * one.
 */
export async function withStoredEntry(
  app: App,
  { source, entry }: SelectedEntry,
  action: (storedEntry: StoredEntry) => unknown,
): Promise<unknown> {
  const page = await readEntry(app.projects, { ...entry, source });
  if (page?.shared === undefined) return void showInfo(page === undefined ? MISSING_ENTRY_MESSAGE : NOT_SHARED_MESSAGE);
  return action({ ...page.shared.newest, content: page.shared.shown.content });
}

export const copyEntry = (app: App, row: SelectedEntry): Promise<unknown> =>
  withStoredEntry(app, row, async ({ content }) => {
    await vscode.env.clipboard.writeText(content);
    showSuccess('Copied');
  });

export const copyIntoProject = (app: App, row: SelectedEntry): Promise<unknown> =>
  withStoredEntry(app, row, async (entry) => {
    const targets = listCopyTargets(app.projects, row.source, entry.origin);
    if (targets.length === 0) return void showInfo('Open another project to copy this entry into it.');
    const project = (await requireTrust()) ? await chooseAmong(app, targets) : undefined;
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
export async function retractFromFeed(app: App, { source, entry }: SelectedEntry): Promise<void> {
  const { owner: project, local } = (await readEntry(app.projects, { ...entry, source })) ?? {};
  if (local === undefined || project === undefined) return void showInfo(MISSING_ENTRY_MESSAGE);
  if (!(await requireTrust())) return;

  const detail =
    'The text will be deleted from the hub and other projects. Your local copy is kept. If it contains a secret, rotate the secret first: someone may already have read it.';
  if (!(await showConfirmation(`Retract "${toMessageTitle(entry.title)}"?`, detail, 'Retract'))) return;

  const hasSecret = findSecret(local.content) !== undefined;
  const report = await (await openEditorCheckout(project.paths)).retract(local.id);
  await project.refreshShares();

  const hasDocument = (await app.documents.findEdit(project.id, local.id)) !== undefined;
  const documentWarning = hasDocument
    ? ' Your unfinished edit still has the text. Discard it, or correct it there.'
    : '';
  const message = describeRetraction(report) + documentWarning;
  if (!hasSecret) {
    void showInfo(message);
    return;
  }

  const guideUri = vscode.Uri.joinPath(app.context.extensionUri, 'docs', 'using', 'secret-shared.md');
  void showWarning(`${message} It appears to contain a secret, which backups and Git history may still hold.`, {
    title: 'How to Remove a Leaked Secret',
    run: () => vscode.commands.executeCommand('markdown.showPreview', guideUri),
  });
}

function describeRetraction({
  others,
  files,
  copies,
  repeats = [],
  restored,
  images,
  warning,
}: Awaited<ReturnType<Checkout['retract']>>): string {
  const copyLocations = copies.map(
    ({ origin, id, sequence, place }) => place ?? `${origin}/${id}${sequence === undefined ? '' : ` (#${sequence})`}`,
  );
  const repeatNames = repeats
    .slice(0, 3)
    .map(({ kind, name }) => (kind === 'entry' ? `entry #${name}` : toPlainTitle(name, 100)));
  const sentences = [
    'Entry retracted.',
    warning !== undefined && toPlainTitle(warning, 300),
    ...restored.map(
      ({ title, unshared }) =>
        `"${toPlainTitle(title, 60)}" is current again${unshared ? ', but that change is not shared yet' : ''}.`,
    ),
    files.length > 0 && `The text is still in ${files.join(', ')}.`,
    images.length > 0 && `Its images are still in the project, and in Git if you committed them: ${images.join(', ')}.`,
    copyLocations.length > 0 &&
      `These entries contain a copy of its title or text: ${copyLocations.join(', ')}. Remove the copied text, then retract and share each of them again.`,
    repeats.length > 0 &&
      `Readers still get some of its lines in ${repeatNames.join(', ')}${repeats.length > repeatNames.length ? ' and elsewhere' : ''}. Read those first, because the lines may be harmless. An operator can redact them, which can't be undone.`,
    others.length > 0 &&
      `Other users shared ${pluralize(others.length, 'version')} of this entry. Ask those users or an operator to finish removing it.`,
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}
