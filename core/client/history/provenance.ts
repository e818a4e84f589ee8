/**
 * Writes and reads a version's "provenance" in `meta.via`: whether it was shared from a file, and from which
 * repository. Only a version from a file is expected to reach that repository's default branch, so only such a version
 * can be reported as never merged.
 */

import path from 'node:path';
import { onHubError } from '../../base/errors';
import { findFilesUrl } from '../../machine/git/code-host';
import { readRepositoryId } from '../../machine/git/file-history';
import { findRepositoryRoot } from '../../machine/git/repository';
import { isDerivedId } from '../../model/context-files/model';
import type { PublishedEntry } from '../../model/entry/entry';
import { formatFileVia, parseFileVia } from '../../model/entry/file-via';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { parseEntryText } from '../../model/fields/parse';
import type { HubFolder } from '../state/hub-folder';
import { SignedFile } from '../state/signed-file';

export const VIA_NO_FILE = 'no file';

/** Returns the repository's ID. It is saved, because finding it means walking the whole history. */
export async function readCachedRepositoryId({ project, dir, signer, askGit }: HubFolder): Promise<string | undefined> {
  if (findRepositoryRoot(project.root) === undefined) return undefined;
  const file = new SignedFile(path.join(dir, 'repository.jsonl'), signer);
  const [saved] = ((await file.read().catch(onHubError(() => undefined)))?.values ?? []) as { id: string }[];
  if (saved !== undefined) return saved.id;
  const id = await readRepositoryId(project.root, askGit);
  if (id !== undefined) await file.replace([{ id }], { isLockHeld: false }).catch(() => undefined);
  return id;
}

/** Returns the `meta.via` for versions that are shared from this folder's files. */
export async function describeFileProvenance(folder: HubFolder): Promise<string> {
  const [repository, filesUrl] = await Promise.all([
    readCachedRepositoryId(folder),
    findFilesUrl(folder.project.root, folder.askGit),
  ]);
  return formatFileVia({ repository, filesUrl });
}

interface Provenance {
  readonly source: 'file' | 'no file' | 'unknown';
  readonly repository?: string | undefined;
}

export function getProvenance({ id, content, meta }: PublishedEntry): Provenance {
  const { via = '', tool } = meta ?? {};
  if (via === VIA_NO_FILE) return { source: 'no file' };
  const fileVia = parseFileVia(via);
  if (fileVia !== undefined) return { source: 'file', repository: fileVia.repository };
  // Without such a `via`, only the command line shared entries that have no file, and it added no fields to them.
  const hasFields = tool === 'ctx' && parseEntryText(content).fields.length > 0;
  const isFromFile = hasFields || tool === 'vscode' || tool === 'mcp' || isDerivedId(id) || isRuleEntryId(id);
  return { source: isFromFile ? 'file' : 'unknown' };
}
