/** Read-only documents and hovers for feed entries. */
import * as vscode from 'vscode';
import { loadLocalEntries } from '../../core/client/query/load-entries';
import { loadPathTargets } from '../../core/client/query/local-paths';
import { loadReferencedEntries } from '../../core/client/query/reference-titles';
import { ENTRY_TYPES, type EntryName, getTitle, isEntryType, type StoredEntry } from '../../core/entry/entry';
import { getEntryKind, getPreviewText } from '../../core/entry/entry-kind';
import type { ShareFields } from '../../core/entry/share-notes';
import { escapeInvisible, toPlainTitle } from '../../core/entry/untrusted-text';
import { getPersonName } from '../../core/protocol/roles';
import { findReferences } from '../../core/review/references';
import { describeShare } from '../language/share-states';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { toMessageText, toTabName } from '../common/safe-text';
import { throttle } from '../common/throttle';
import { tryParseJson } from '../../core/base/try-parse-json';
import {
  type EntryLinks,
  type LinkedEntry,
  type PathLink,
  renderEntryDocument,
  renderEntryMarkdown,
  sanitizeMarkdown,
} from './entry-markdown';
import { type EntryReader, findReader } from './entry-reader';
import type { FeedRow, SourceId } from './feed-model';
import { buildFileHref, ENTRY_SCHEME, followFileLinks, isFileLink } from './file-links';

export const MISSING_ENTRY_MESSAGE = 'This entry is no longer available.';
/** The custom editor that shows a rule's page. */
export const RULE_PAGE_EDITOR = 'ctxHubRulePage';
const LINK_PREFIX = 'link-';
const REFRESH_MS = 300;

/** Identifies an entry document. The address is stored in the URI query, because the path becomes the tab title. */
interface EntryAddress extends EntryName {
  readonly source: SourceId;
}

export const findEntry = async (projects: WorkspaceProjects, address: EntryAddress): Promise<StoredEntry | undefined> =>
  (await findReader(projects, address.source))?.findReceived(address);

/** Looks up the entries that an entry refers to, among those that the project can read. */
async function loadReferences(
  { paths, origin: project }: EntryReader,
  { origin: owner, content }: Pick<StoredEntry, 'origin' | 'content'>,
): Promise<EntryLinks['resolve']> {
  const scope = { types: ENTRY_TYPES, project, includesArchived: true, env: process.env, onWarning: () => undefined };
  const findReferenced = await loadReferencedEntries(findReferences(content), paths, scope);
  return ({ origin = owner, id }) => {
    const referencedEntry = findReferenced(origin, id);
    return referencedEntry && { ...referencedEntry, origin };
  };
}

/** A path leads to a shared record, or else to the local file, or else to the code host. */
async function loadPathLinks(
  { id: source, paths, origin: project }: EntryReader,
  entry: Pick<StoredEntry, 'origin' | 'id' | 'content'>,
): Promise<ReadonlyMap<string, PathLink>> {
  const pathLinks = new Map<string, PathLink>();
  for (const [text, target] of await loadPathTargets({ paths, project, env: process.env }, entry)) {
    const { path, record, url } = target;
    const fileHref = buildFileHref(source, entry.origin, target);
    if (record !== undefined) {
      const title = getTitle(record.content);
      const href = buildEntryHref(source, { ...record, title });
      pathLinks.set(text, { href, tooltip: `Decision #${record.sequence}, from ${path}`, title: toPlainTitle(title) });
    } else if (fileHref !== undefined)
      pathLinks.set(text, { href: fileHref, tooltip: `Open ${path} in ${entry.origin}` });
    else if (url !== undefined) pathLinks.set(text, { href: url, tooltip: url, host: new URL(url).host });
  }
  return pathLinks;
}

/** Returns the share state of the project's entry that has this newer version, for the note above its text. */
function getShareFields({ origin, shares }: EntryReader, version: Pick<EntryName, 'origin' | 'id'>): ShareFields {
  if (version.origin !== origin) return {};
  const share = Object.values(shares.states).find((candidate) => candidate?.newerVersion?.id === version.id);
  return { share_state: share?.state, newer_version: share?.newerVersion };
}

/**
 * Renders the newest version of a received or local entry.
 * @param options `getExcerpt` selects the part of the content to show
 * @returns `undefined` if the entry no longer exists
 */
async function renderEntry(
  project: EntryReader,
  name: EntryName,
  options: Pick<EntryLinks, 'getHref'> & { readonly getExcerpt?: (content: string) => string },
): Promise<string | undefined> {
  const { getExcerpt = (content: string): string => content } = options;
  const { origin, type, id } = name;
  const isOwn = origin === project.origin;
  const localEntries = isOwn ? await loadLocalEntries(project.paths, type, origin, () => undefined) : [];
  const localEntry = localEntries.find((entry) => entry.id === id);
  const share = localEntry && project.shares.states[id];
  // If the team has a newer version than the file, show both.
  const isReceived = localEntry === undefined || share?.newerVersion !== undefined;
  const receivedName = { ...name, id: share?.newest?.id ?? id };
  const fullEntry = (isReceived ? await project.findReceived(receivedName) : undefined) ?? localEntry;
  if (fullEntry === undefined) return undefined;
  const reports = project.getReports({ origin, id: fullEntry.id });
  const { flag, replaced_for, draft, proposed } = reports;
  const excerpt = {
    origin,
    // In its own checkout, the file's text and status apply.
    ...('digest' in fullEntry
      ? {
          ...reports,
          content: getExcerpt(reports.content ?? fullEntry.content),
          proposed: proposed && { ...proposed, content: getExcerpt(proposed.content) },
        }
      : {
          flag,
          replaced_for,
          draft: draft?.branch === undefined ? undefined : draft,
          content: getExcerpt(fullEntry.content),
        }),
    ...getShareFields(project, { origin, id: fullEntry.id }),
  };
  const links = {
    ...options,
    resolve: await loadReferences(project, excerpt),
    // A hover can't follow relative links.
    ...(options.getHref && { paths: await loadPathLinks(project, { ...excerpt, id: fullEntry.id }) }),
  };
  if ('digest' in fullEntry) {
    const text = renderEntryDocument({ ...fullEntry, ...excerpt }, links, isOwn);
    const fileText = localEntry && sanitizeMarkdown(escapeInvisible(getExcerpt(localEntry.content)), links);
    return fileText === undefined ? text : `${text}\n### In your file\n\n${fileText}\n`;
  }
  const note = share === undefined ? 'From this project.' : toMessageText(describeShare(share), 400);
  return renderEntryMarkdown({ type, ...excerpt }, [], note, links);
}

/**
 * Builds a link to another entry's document. The Markdown preview follows only relative links and keeps the query of
 * the linking document, so the address goes in the path.
 */
function buildEntryHref(source: SourceId, { type, origin, id, title }: LinkedEntry): string {
  const address = Buffer.from(JSON.stringify({ source, type, origin, id } satisfies EntryAddress)).toString(
    'base64url',
  );
  const name = encodeURIComponent(toTabName(title).replaceAll(/[#%?]/g, '') || type);
  return `../${LINK_PREFIX}${address}/${name.replaceAll('(', '%28').replaceAll(')', '%29')}.md`;
}

export function entryUri(
  source: SourceId,
  { type, origin, id, title, sequence }: EntryName & { readonly title: string; readonly sequence?: number | undefined },
): vscode.Uri {
  const name = toTabName(title);
  const query = JSON.stringify({ source, type, origin, id } satisfies EntryAddress);
  return vscode.Uri.from({ scheme: ENTRY_SCHEME, path: `/${sequence ?? 0}/${name === '' ? type : name}.md`, query });
}

/** @returns `undefined` if the URI doesn't identify an entry */
export function parseEntryUri(uri: vscode.Uri): EntryAddress | undefined {
  const [, folder = ''] = uri.path.split('/');
  const linkedAddress = folder.startsWith(LINK_PREFIX)
    ? Buffer.from(folder.slice(LINK_PREFIX.length), 'base64url')
    : undefined;
  const { source, type, origin, id } = (tryParseJson(linkedAddress?.toString() ?? uri.query) ?? {}) as Readonly<
    Record<string, unknown>
  >;
  const hasAddress = typeof source === 'string' && typeof origin === 'string' && typeof id === 'string';
  return hasAddress && typeof type === 'string' && isEntryType(type) ? { source, type, origin, id } : undefined;
}

export function provideDocuments(projects: WorkspaceProjects): vscode.Disposable {
  const changeEmitter = new vscode.EventEmitter<vscode.Uri>();
  // Open documents follow edits, retractions and flags.
  const refreshThrottle = throttle(REFRESH_MS, () => {
    for (const { uri } of vscode.workspace.textDocuments) if (uri.scheme === ENTRY_SCHEME) changeEmitter.fire(uri);
  });
  const refreshListener = vscode.Disposable.from(
    projects.onFeedEvent(() => refreshThrottle.changed()),
    projects.onDidChange(() => refreshThrottle.changed()),
    new vscode.Disposable(() => refreshThrottle.close()),
  );
  const provider = vscode.workspace.registerTextDocumentContentProvider(ENTRY_SCHEME, {
    onDidChange: changeEmitter.event,
    provideTextDocumentContent: async (uri) => {
      if (isFileLink(uri)) return '';
      const address = parseEntryUri(uri);
      const project = address && (await findReader(projects, address.source));
      const text =
        project && (await renderEntry(project, address, { getHref: (entry) => buildEntryHref(project.id, entry) }));
      return text ?? MISSING_ENTRY_MESSAGE;
    },
  });
  return vscode.Disposable.from(changeEmitter, refreshListener, provider, followFileLinks(projects));
}

/** @param preserveFocus keeps the focus in the quick pick while previewing */
export async function showEntry(uri: vscode.Uri, preserveFocus = false): Promise<void> {
  const options = { preview: true, preserveFocus };
  const address = parseEntryUri(uri);
  const editor = address && getEntryKind(address) === 'rule' ? RULE_PAGE_EDITOR : 'vscode.markdown.preview.editor';
  try {
    await vscode.commands.executeCommand('vscode.openWith', uri, editor, options);
  } catch {
    // The built-in Markdown preview may be disabled.
    await vscode.window.showTextDocument(uri, options);
  }
}

export async function showLocalEntry(
  { file, line }: { readonly file: string; readonly line: number },
  preserveFocus = false,
): Promise<void> {
  const position = new vscode.Position(line - 1, 0);
  const options = { preview: true, preserveFocus, selection: new vscode.Range(position, position) };
  await vscode.window.showTextDocument(vscode.Uri.file(file), options);
}

/** Finds the tab in which the document is open, either as text or as a Markdown preview. */
export function findTab(uri: vscode.Uri): vscode.Tab | undefined {
  const showsUri = ({ input }: vscode.Tab): boolean =>
    (input instanceof vscode.TabInputText || input instanceof vscode.TabInputCustom) &&
    input.uri.toString() === uri.toString();
  return vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs).find(showsUri);
}

const MAX_HOVER_LINES = 12;
const MAX_HOVER_LENGTH = 1_200;

function truncateForHover(content: string): string {
  const leadingText = content.slice(0, MAX_HOVER_LENGTH).replace(/[\uD800-\uDBFF]$/, '');
  const leadingLines = leadingText.split('\n', MAX_HOVER_LINES).join('\n');
  return leadingLines.length === content.length ? content : `${leadingLines.trimEnd()}\n…`;
}

/** Whether the user raised an entry's flag or owns the entry, and is therefore offered to clear the flag. */
export function canClearFlag(project: Project | undefined, entry: Pick<EntryName, 'origin' | 'id'>): boolean {
  const flag = project?.getReports(entry).flag;
  if (flag === undefined || project?.connection === undefined) return false;
  return entry.origin === project.origin || getPersonName(flag.client) === getPersonName(project.connection.client);
}

const OPEN_ACTION = ['ctxHub.feed.openEntry', 'Open'] as const;
const COPY_LINK_ACTION = ['ctxHub.feed.copyLink', 'Copy Link'] as const;
const RECEIVED_ENTRY_ACTIONS = [
  OPEN_ACTION,
  COPY_LINK_ACTION,
  ['ctxHub.feed.copyIntoProject', 'Copy into This Project'],
  ['ctxHub.feed.markOutdated', 'Mark as Outdated'],
];
const CLEAR_FLAG_ACTION = ['ctxHub.feed.clearFlag', 'Clear Flag'];
const LOCAL_ENTRY_ACTIONS = [
  ['ctxHub.feed.editEntry', 'Edit'],
  COPY_LINK_ACTION,
  ['ctxHub.feed.deleteEntry', 'Delete'],
  ['ctxHub.feed.takeBack', 'Retract'],
];

/**
 * Builds the hover for a feed row. The entry text is sanitized, so only the action links below it can run commands.
 * @returns `undefined` if the entry no longer exists
 */
export async function buildHover(
  projects: WorkspaceProjects,
  row: FeedRow,
): Promise<vscode.MarkdownString | undefined> {
  const { entry, source, unread, local } = row;
  const project = projects.byId(source);
  const getExcerpt = (content: string): string => truncateForHover(getPreviewText(entry.kind, content));
  const text = project && (await renderEntry(project, entry, { getExcerpt }));
  if (text === undefined) return undefined;
  const actions = [
    ...(local === undefined ? RECEIVED_ENTRY_ACTIONS : LOCAL_ENTRY_ACTIONS),
    ...(canClearFlag(project, entry) ? [CLEAR_FLAG_ACTION] : []),
  ];
  const argumentsJson = JSON.stringify([{ kind: 'entry', entry, source, unread, local }]);
  // Escape parentheses, which would end the Markdown link early.
  const argument = encodeURIComponent(argumentsJson).replaceAll('(', '%28').replaceAll(')', '%29');
  const links = actions.map(([command = '', title = '']) => `[${title}](command:${command}?${argument})`);
  // Use a smaller heading for the title, because a top-level heading is too large for a hover.
  const hover = new vscode.MarkdownString(`${text.replace('\n# ', '\n### ')}\n${links.join(' · ')}`);
  hover.isTrusted = { enabledCommands: actions.map(([command = '']) => command) };
  return hover;
}
