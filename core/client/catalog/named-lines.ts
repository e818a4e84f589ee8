/**
 * Reads a code file as it was when an entry referred to some of its lines. An entry about `src/pool.ts:40-55` means the
 * lines that had those numbers then. `code-links.ts` compares the old text with the current one to find them again.
 */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { readRegularFile } from '../../machine/files/regular-file';
import { findLineOrigin } from '../../machine/git/blame';
import { readCommittedFile } from '../../machine/git/committed-files';
import { splitLines } from '../../reading/code-links/citations';
import type { FileLink } from '../../reading/code-links/file-links';
import { readCodeText } from '../project/code-file';

/** An entry's time is rounded down to a second. */
const TIME_PRECISION_MS = 1_000;

const getModifiedMs = (file: string): number => fs.statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? NaN;

/**
 * Finds the line of the entry that names the file, and reads the file at the commit that added that line.
 * @param file relative to `root`
 * @returns undefined if that isn't known
 * @throws HubError if a file can't be read
 */
export async function readFileAsNamed(
  root: string,
  file: string,
  { entry, text }: FileLink,
): Promise<readonly string[] | undefined> {
  const entryFile = entry.source !== 'hub' ? entry.file : entry.record && path.join(root, entry.record);
  if (entryFile === undefined) return undefined;

  const firstLine = entry.source === 'local' ? entry.line : 1;
  const entryLines = splitLines((await readRegularFile(entryFile))?.bytes.toString() ?? '');
  const lineIndex = entryLines.findIndex((lineText, index) => index + 1 >= firstLine && lineText.includes(text));
  if (lineIndex === -1) return undefined;

  const readCommitted = async (commit: string): Promise<string[]> =>
    splitLines(await readCommittedFile(root, commit, file).catch(onHubError(() => '')));
  const origin = await findLineOrigin(root, entryFile, lineIndex + 1);
  if (origin !== undefined) return origin.isCutOff ? undefined : readCommitted(origin.commit);

  // The line isn't committed yet, so it is about the saved file, unless that may have been edited since.
  const { lines } = readCodeText(path.join(root, file));
  const modifiedMs = getModifiedMs(path.join(root, file));
  // Negated, so that a missing file's NaN also gives up.
  if (!(modifiedMs <= getModifiedMs(entryFile))) return undefined;
  const isOlder = modifiedMs <= Date.parse(entry.createdAt ?? '') + TIME_PRECISION_MS;
  return isOlder || (await readCommitted('HEAD')).join('\n') === lines.join('\n') ? lines : undefined;
}
