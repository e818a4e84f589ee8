/** A Git merge driver that merges `.context` files entry by entry. */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { findDuplicateIds } from '../../core/client/project/duplicate-ids';
import { CONFLICT_EXIT_CODE } from '../../core/client/project/merge-driver-setup';
import { mergeByLines } from '../../core/machine/git/merge-driver';
import { requireGit } from '../../core/machine/git/process';
import { mergeContext, type MergeLines } from '../../core/model/context-files/merge';
import { parseContext } from '../../core/model/context-files/parse';
import { ENTRY_TYPES, type EntryType } from '../../core/model/entry/entry';
import { getTypeInfo } from '../../core/model/entry/entry-types';

const readText = (file: string): string => fs.readFileSync(file, 'utf8');

function listRepeatedIds(type: EntryType, text: string): readonly string[] {
  const ids: { id: string; file: string }[] = [];
  for (const { id } of parseContext(type, text).entries) {
    if (id !== undefined) ids.push({ id, file: '' });
  }
  return findDuplicateIds(ids)
    .map(([first]) => first?.id)
    .filter((id) => id !== undefined);
}

/** Whether a line merge has duplicated an entry, which happens if both sides add it in different places. */
function repeatsEntry(type: EntryType, mergedText: string, sideFiles: readonly string[]): boolean {
  const repeatedIds = listRepeatedIds(type, mergedText);
  if (repeatedIds.length === 0) return false;
  const earlierIds = sideFiles.flatMap((file) => listRepeatedIds(type, readText(file)));
  return repeatedIds.some((id) => !earlierIds.includes(id));
}

/** Merges a file entry by entry. Git merges the lines within an entry, and needs temporary files for that. */
function mergeByEntries(
  gitProgram: string,
  type: EntryType,
  { baseFile, oursFile, theirsFile }: Readonly<Record<'baseFile' | 'oursFile' | 'theirsFile', string>>,
): ReturnType<typeof mergeContext> {
  const tempFolder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-merge-'));
  const mergeLines: MergeLines = (...texts) => {
    const [baseCopy, oursCopy, theirsCopy] = texts.map((text, index) => {
      const file = path.join(tempFolder, String(index));
      fs.writeFileSync(file, `${text}\n`);
      return file;
    }) as [string, string, string];
    const mergeResult = mergeByLines(gitProgram, oursCopy, baseCopy, theirsCopy);
    return { ...mergeResult, text: mergeResult.text.replace(/\n$/, '') };
  };
  try {
    const texts = { base: readText(baseFile), ours: readText(oursFile), theirs: readText(theirsFile) };
    return mergeContext(type, texts, mergeLines);
  } finally {
    fs.rmSync(tempFolder, { recursive: true, force: true });
  }
}

/**
 * Runs the `merge=ctx` driver. If Git's line merge is sound, its result is used unchanged.
 * @returns the exit code
 */
export function runMergeDriver(args: readonly string[], cwd: string): number {
  const [oursFile, baseFile, theirsFile, targetPath] = args.map((arg) => path.resolve(cwd, arg));
  if (oursFile === undefined || baseFile === undefined || theirsFile === undefined || targetPath === undefined) {
    throw new HubError('usage', 'Git runs this command to merge .context files: ctx merge-file %A %O %B %P');
  }

  const gitProgram = requireGit('ctx needs Git to merge files. Install Git and try again.');
  const lineMerge = mergeByLines(gitProgram, oursFile, baseFile, theirsFile);
  const type = ENTRY_TYPES.find((entryType) => getTypeInfo(entryType).file === path.basename(targetPath));

  let result = lineMerge;
  if (type !== undefined && (!lineMerge.isClean || repeatsEntry(type, lineMerge.text, [oursFile, theirsFile]))) {
    result = mergeByEntries(gitProgram, type, { baseFile, oursFile, theirsFile }) ?? lineMerge;
  }
  fs.writeFileSync(oursFile, result.text);
  return result.isClean ? 0 : CONFLICT_EXIT_CODE;
}
