/** A Git merge driver that merges `.context` files entry by entry. */

import { isUtf8 } from 'node:buffer';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { CONFLICT_EXIT_CODE } from '../../../core/client/project/merge-driver-setup';
import { isMainFileName } from '../../../core/client/project/project-directory';
import { withFileErrors } from '../../../core/machine/files/file-errors';
import { type LineMerger, mergeByLines } from '../../../core/machine/git/merge-driver';
import { requireGit } from '../../../core/machine/git/process';
import { DEFAULT_MARKER_SIZE, findConflicts } from '../../../core/model/context-files/conflict-markers';
import { toLf } from '../../../core/model/context-files/fields';
import { mergeContext, type MergeLines, type MergeResult } from '../../../core/model/context-files/merge';
import type { ThreeVersions } from '../../../core/model/context-files/merge-matches';
import { ENTRY_TYPES, type EntryType } from '../../../core/model/entry/entry';
import { sanitizeLine } from '../../common/output';

/** Parsing takes time and memory in proportion to a file's size, and Git's line merge far less. */
const MAX_MERGED_MIB = 16;

const isTooLarge = (file: string): boolean =>
  withFileErrors('read', file, () => fs.statSync(file).size) > MAX_MERGED_MIB * 1024 * 1024;

/** Returns a file's text, unless it isn't UTF-8 text, or has conflict markers that hide where its entries end. */
function readMergeableText(file: string): string | undefined {
  const bytes = withFileErrors('read', file, () => fs.readFileSync(file));
  if (!isUtf8(bytes) || bytes.includes(0)) return undefined;
  const text = bytes.toString();
  return findConflicts(text).length === 0 ? text : undefined;
}

/** Merges three texts with Git, which needs temporary files for that. */
function mergeTexts(merger: LineMerger, texts: ThreeVersions<string>): ReturnType<MergeLines> {
  const tempFolder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-merge-'));
  const getCopy = (name: string): string => path.join(tempFolder, name);
  try {
    for (const [name, text] of Object.entries(texts)) fs.writeFileSync(getCopy(name), text);
    const outcome = mergeByLines(merger, getCopy('ours'), getCopy('base'), getCopy('theirs'));
    return { text: fs.readFileSync(getCopy('ours'), 'utf8'), isClean: outcome === 'clean' };
  } finally {
    fs.rmSync(tempFolder, { recursive: true, force: true });
  }
}

function mergeByEntries(merger: LineMerger, type: EntryType, texts: ThreeVersions<string>): MergeResult {
  const mergeLines: MergeLines = (base, ours, theirs) => {
    const { text, isClean } = mergeTexts(merger, { base: `${base}\n`, ours: `${ours}\n`, theirs: `${theirs}\n` });
    return { text: text.replace(/\n$/, ''), isClean };
  };
  const entryMerge = mergeContext(type, texts, mergeLines, merger.markerSize);
  const lineMerge = mergeTexts(merger, texts);
  if (entryMerge !== undefined) {
    // If Git agrees, use its text, in which each line has kept its own line ending.
    return toLf(lineMerge.text) === toLf(entryMerge.text) ? { ...entryMerge, text: lineMerge.text } : entryMerge;
  }

  // A clean line merge would change an entry or its heading. Without a base, Git marks every difference.
  const { text } = lineMerge.isClean ? mergeTexts(merger, { ...texts, base: '' }) : lineMerge;
  return { text, isClean: false, reasons: ["together, the two sides' changes would alter an entry or its heading"] };
}

/**
 * Runs the `merge=ctx` driver.
 * @returns the exit code
 */
export function runMergeDriver(args: readonly string[], io: ProgramIo): number {
  const [oursFile, baseFile, theirsFile, targetPath] = args.map((arg) => path.resolve(io.cwd, arg));
  const markerSize = Number(args[4] ?? DEFAULT_MARKER_SIZE);
  const isMissing =
    oursFile === undefined || baseFile === undefined || theirsFile === undefined || targetPath === undefined;
  if (isMissing || !Number.isInteger(markerSize) || markerSize < 1) {
    throw new HubError('usage', 'Git runs this command to merge .context files: ctx merge-file %A %O %B %P [%L]');
  }
  const gitProgram = requireGit('ctx needs Git to merge files. Install Git and try again.');
  const merger = { gitProgram, markerSize };
  const report = (message: string): void =>
    io.stderr(`ctx: ${sanitizeLine(`${path.relative(io.cwd, targetPath)}: ${message}`)}.\n`);

  const type = ENTRY_TYPES.find((entryType) => isMainFileName(path.basename(targetPath), entryType));
  const files = [baseFile, oursFile, theirsFile];
  const hasLargeFile = files.some(isTooLarge);
  const [base, ours, theirs] = hasLargeFile ? [] : files.map(readMergeableText);
  if (type === undefined || base === undefined || ours === undefined || theirs === undefined) {
    const outcome = mergeByLines(merger, oursFile, baseFile, theirsFile);
    const problem = hasLargeFile ? `is larger than ${MAX_MERGED_MIB} MiB` : "isn't UTF-8 or has conflict markers";
    if (outcome === 'failed') report("Git can't merge a binary file, and has kept our version. Save it as UTF-8");
    else if (type !== undefined) report(`merged line by line, because a version ${problem}`);
    return outcome === 'clean' ? 0 : CONFLICT_EXIT_CODE;
  }

  const result = mergeByEntries(merger, type, { base, ours, theirs });
  fs.writeFileSync(oursFile, result.text);
  for (const reason of result.reasons) report(reason);
  return result.isClean ? 0 : CONFLICT_EXIT_CODE;
}
