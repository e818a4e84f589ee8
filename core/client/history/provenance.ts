/**
 * Records in `meta.via` whether a version was shared from a file, and from which repository. Only such a version is
 * expected to reach that repository's default branch.
 */
import path from 'node:path';
import { onHubError } from '../../base/errors';
import type { PublishedEntry } from '../../entry/entry';
import { isRuleEntryId } from '../../entry/rule-id';
import { readRepositoryId } from '../../git/file-history';
import { findRepositoryRoot } from '../../git/repository';
import { isDerivedId } from '../../markdown/model';
import type { HubFolder } from '../state/hub-folder';
import { SignedFile } from '../state/signed-file';

export const VIA_NO_FILE = 'no file';
const VIA_FILE = /^file(?: in repository ([\da-f]+))?$/;

/** The ID is saved, because finding it means walking the whole history. */
export async function readCachedRepositoryId({ project, dir, signer }: HubFolder): Promise<string | undefined> {
  if (findRepositoryRoot(project.root) === undefined) return undefined;
  const file = new SignedFile(path.join(dir, 'repository.jsonl'), signer);
  const [record] = ((await file.read().catch(onHubError(() => undefined)))?.values ?? []) as { id: string }[];
  if (record !== undefined) return record.id;
  const id = await readRepositoryId(project.root);
  if (id !== undefined) await file.replace([{ id }], false).catch(() => undefined);
  return id;
}

/** Returns the `meta.via` for versions that are shared from this folder's files. */
export async function describeFileProvenance(folder: HubFolder): Promise<string> {
  const id = await readCachedRepositoryId(folder);
  return id === undefined ? 'file' : `file in repository ${id}`;
}

interface Provenance {
  readonly source: 'file' | 'no file' | 'unknown';
  readonly repository?: string | undefined;
}

export function getProvenance({ id, content, meta: { via = '', tool } = {} }: PublishedEntry): Provenance {
  if (via === VIA_NO_FILE) return { source: 'no file' };
  const [match, repository] = VIA_FILE.exec(via) ?? [];
  if (match !== undefined) return { source: 'file', repository };
  // Before 0.5.0, only the command line could share without a file, and it added no fields to such an entry.
  const hasFields = tool === 'ctx' && /^\*\*\w+\*\*: /m.test(content);
  const isFromFile = hasFields || tool === 'vscode' || tool === 'mcp' || isDerivedId(id) || isRuleEntryId(id);
  return { source: isFromFile ? 'file' : 'unknown' };
}
