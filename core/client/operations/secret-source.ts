/** Finds an imported entry's secrets in the file that it was imported from, which is the one that the user edits. */

import path from 'node:path';
import { onHubError } from '../../base/errors';
import { maskOtherSecrets, type TextPlace } from '../../model/protocol/secret-scanner';
import { readImportHistoryText } from '../project/import-history';
import type { ProjectPaths } from '../project/project-directory';
import { findImportRecord, readImportSource } from '../project/stale-copies';

/** @returns undefined if the entry wasn't imported, or has a secret that its source doesn't have */
export async function findSecretSource(
  paths: ProjectPaths,
  id: string,
  content: string,
): Promise<TextPlace | undefined> {
  const record = findImportRecord(await readImportHistoryText(paths).catch(onHubError(() => '')), id);
  if (record === undefined) return undefined;
  const text = maskOtherSecrets((await readImportSource(paths.root, record.source)) ?? '', content);
  if (text === undefined) return undefined;
  return { file: path.join(paths.root, record.source), line: 1, text, isImportSource: true };
}
