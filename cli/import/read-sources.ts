/** Reads source files in other formats and converts their entries to inputs. */

import fs from 'node:fs';
import path from 'node:path';
import { getErrorMessage } from '../../core/base/errors';
import { MAX_CONTENT_BYTES } from '../../core/base/limits';
import { instructionEdit } from '../../core/client/agent-files/instruction-block';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { isImportable } from '../../core/documents/records/formats/source-locations';
import { decodeSource } from '../../core/documents/records/formats/source-text';
import { hasPrivateMark } from '../../core/documents/records/private-files';
import {
  convertSources,
  listUndatedSources,
  type ParsedSource,
  type ParsedSources,
  parseSource,
  type SkippedSource,
} from '../../core/integrations/import/convert-sources';
import { readRegularFile } from '../../core/machine/files/regular-file';
import { sha256 } from '../../core/machine/files/sha256';
import { readFirstCommitDates } from '../../core/machine/git/file-history';
import { formatLocalDate } from '../../core/model/context-files/entry-input';
import type { EntryInput } from '../../core/model/context-files/model';
import { getCommittedPath, PRIVATE_REASON, type SourceFile } from './source-files';

const MARKED_REASON = 'Not imported, because its front matter marks it as private.';

export const isSkippedAsPrivate = ({ reason }: SkippedSource): boolean =>
  reason === PRIVATE_REASON || reason === MARKED_REASON;

/** The block that `ctx agent install` writes must not be imported as a project convention. */
const removeOwnBlock = (text: string): string => instructionEdit.remove(text) ?? '';

/** Converts an earlier text of a source file. */
export function convertSourceText(root: string, source: string, bytes: Uint8Array): EntryInput[] {
  const text = removeOwnBlock(decodeSource(bytes));
  const parsed = parseSource({ source, text, isNamed: false }, (target) => fs.existsSync(path.join(root, target)));
  const now = formatLocalDate(new Date());
  return convertSources([parsed], { now, commitDates: new Map(), sha256 }).inputs.map(({ input }) => input);
}

async function readSource(
  root: string,
  { file, isNamed, isIgnored, skipReason, source }: SourceFile,
): Promise<ParsedSource> {
  const skip = (reason: string, isError = false): ParsedSource => ({
    entries: [],
    skippedSources: [{ source, reason, isError }],
    notices: [],
  });

  if (skipReason !== undefined) return skip(skipReason);
  if (isIgnored === true) return skip('Not imported, because Git ignores it. To import it, pass its path.');
  // Allow files without an extension, such as `.cursorrules`.
  if (!isNamed && path.extname(file) !== '' && !isImportable(file))
    return skip(`Not imported: ctx reads Markdown, AsciiDoc and reStructuredText, but not ${path.extname(file)}.`);

  try {
    const bytes = (await readRegularFile(file, MAX_CONTENT_BYTES))?.bytes ?? Buffer.alloc(0);
    const text = removeOwnBlock(decodeSource(bytes));
    // A copy in `.context` would lose the mark, and be shared like any entry.
    if (hasPrivateMark(file, text)) return skip(MARKED_REASON);
    return parseSource({ source, text, isNamed }, (target) => fs.existsSync(path.join(root, target)));
  } catch (error) {
    return skip(getErrorMessage(error), true);
  }
}

/** Returns the date of the first commit of each file that has an undated decision. */
async function readMissingDates(
  parsedFiles: readonly ParsedSource[],
  root: string,
): Promise<ReadonlyMap<string, string>> {
  const sources = listUndatedSources(parsedFiles).filter((source) => !source.startsWith('../'));
  if (sources.length === 0) return new Map();

  const commitDates = await readFirstCommitDates(root, sources.map(getCommittedPath));
  const datesBySource = new Map<string, string>();
  for (const source of sources) {
    const date = commitDates.get(getCommittedPath(source));
    if (date !== undefined) datesBySource.set(source, date);
  }
  return datesBySource;
}

interface ReadOptions {
  /** The timestamp for undated entries, `YYYY-MM-DD-HHMMSS`. */
  readonly now: string;
  /** Whether to use `now` for undated decisions too, instead of searching the Git history. */
  readonly skipCommitDates?: boolean;
  readonly signal: AbortSignal;
}

/** Reads source files into inputs. */
export async function readSources(
  { root }: ProjectPaths,
  files: readonly SourceFile[],
  { now, skipCommitDates = false, signal }: ReadOptions,
): Promise<ParsedSources> {
  const parsedFiles: ParsedSource[] = [];
  for (const file of files) {
    signal.throwIfAborted();
    parsedFiles.push(await readSource(root, file));
  }
  const commitDates = skipCommitDates ? new Map<string, string>() : await readMissingDates(parsedFiles, root);
  return convertSources(parsedFiles, { now, commitDates, sha256 });
}
