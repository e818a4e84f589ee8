/** Compares two texts of an entry in VS Code's diff editor. */

import * as vscode from 'vscode';
import { onHubError } from '../../../core/base/errors';
import { tryParseJson } from '../../../core/base/try-parse-json';
import { readContextFile } from '../../../core/client/project/context-file';
import { getLocalId } from '../../../core/client/project/local-entries';
import { getPersonName, getTitle } from '../../../core/model/entry/entry';
import { escapeInvisible, removeInvisible, toSafeName } from '../../../core/model/entry/untrusted-text';
import { isDraft, type Version } from '../../../core/model/lifecycle/lifecycle';
import { toTabName } from '../../common/safe-text';
import type { WorkspaceProjects } from '../../project/projects';
import type { Comparison } from './entry-page';
import { findReader, readEntry, type ReadEntry } from './entry-reader';
import { type EntryAddress, parseEntryUri } from './entry-uri';
import { putVersionInFile, toRecordFile } from './version-in-file';

export const VERSION_SCHEME = 'ctx-hub-version';

interface VersionAddress extends EntryAddress {
  /** Shows the version in its place in the project's file, so that a block can be taken from it with one click. */
  readonly isInFile: boolean;
}

/**
 * Renders a version's text for one side of a diff. The text is read each time instead of being kept in the URI, so a
 * retraction also empties an open diff.
 */
export async function renderVersion(projects: WorkspaceProjects, uri: vscode.Uri): Promise<string | undefined> {
  const address = parseEntryUri(uri);
  if (address === undefined) return undefined;
  const reader = await findReader(projects, address.source);
  if (reader === undefined) return undefined;

  const catalog = reader.openCatalog();
  const history = await catalog.history(address).catch(onHubError(() => undefined));
  const version = history?.versions.find(({ id }) => id === address.id);
  if (version === undefined) return undefined;

  const { isInFile } = (tryParseJson(uri.query) ?? {}) as Partial<VersionAddress>;
  const { local, record } = (isInFile === true ? await readEntry(projects, address) : undefined) ?? {};
  const fileText = record && local && (await vscode.workspace.openTextDocument(local.file)).getText();
  const recordText = toRecordFile(version.content, fileText);
  if (recordText !== undefined)
    return fileText === undefined ? escapeInvisible(recordText) : removeInvisible(recordText);

  const file = local && (await readContextFile(local.file, local.type));
  const entry = file?.document.entries.find((candidate) => getLocalId(candidate, address.origin) === local?.id);
  // This text can be copied into the file, where an escape code would become part of the entry.
  if (file && entry) return putVersionInFile(file.text, entry, removeInvisible(version.content));
  return `${escapeInvisible(version.content)}\n`;
}

function describeSide(side: Version | 'file'): string {
  if (side === 'file') return 'your file';
  const name = toSafeName(getPersonName(side.client ?? ''));
  if (isDraft(side)) return `${name}'s draft`;
  return side.supersedes === undefined ? `${name}'s original` : `${name}'s edit`;
}

export async function showComparison(
  { reader, local, shared }: ReadEntry,
  { before, after }: Comparison,
): Promise<void> {
  const isInFile = before === 'file' || after === 'file';
  const name = toTabName(getTitle(shared?.shown.content ?? ''));
  const toUri = (side: Version | 'file'): vscode.Uri => {
    if (side === 'file') return vscode.Uri.file(local?.file ?? '');
    const { origin, type, id, sequence } = side;
    const query = JSON.stringify({ source: reader.id, origin, type, id, isInFile } satisfies VersionAddress);
    return vscode.Uri.from({ scheme: VERSION_SCHEME, path: `/${sequence}/${name || type}.md`, query });
  };
  if (before === undefined) return vscode.commands.executeCommand('vscode.open', toUri(after));
  const title = `${describeSide(before)} ↔ ${describeSide(after)}: ${name}`;
  await vscode.commands.executeCommand('vscode.diff', toUri(before), toUri(after), title, { preview: false });
}
