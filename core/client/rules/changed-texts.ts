/** Reads the text of changed files and of their previous versions, or finds the reason why that isn't possible. */

import path from 'node:path';
import { HubError } from '../../base/errors';
import { sha256Hex } from '../../machine/files/sha256';
import {
  type AttributesByPath,
  type FileAttributes,
  readAttributes,
  readCommittedAttributes,
} from '../../machine/git/attributes';
import { type ChangedFile, type FileContent, readGitBlobs } from '../../machine/git/changes';
import { hasBinaryExtension, isLfsPointer, readLfsHash } from '../../rules/base/lfs';
import { MAX_CHECKED_FILE_BYTES } from '../../rules/base/limits';
import { hasUndecodedBytes, looksBinary } from '../../rules/base/source-text';
import type { RuleSeverity } from '../../rules/formats/model';
import { getLanguageName } from '../../rules/syntax/lexer';
import { decodeCheckedContent, isGeneratedFile } from './checked-files';
import type { ProjectChanges } from './project-changes';
import { readWorkingTreeFile } from './working-tree';

interface TextVersion {
  /** Relative to the project. */
  readonly path: string;
  readonly text: string;
  /** Whether the file has Git's `linguist-generated` attribute. */
  readonly isMarkedGenerated: boolean;
}

export type ChangedText =
  | {
      readonly kind: 'text';
      readonly currentVersion: TextVersion;
      readonly previousVersions: readonly TextVersion[];
      /** True if the previous version is in Git LFS, so that there is no way to tell which lines are new. */
      readonly isPreviousUnknown: boolean;
      /** True if some bytes of the current version couldn't be decoded. */
      readonly isIncomplete: boolean;
    }
  | { readonly kind: 'unreadable'; readonly severity: RuleSeverity; readonly reason: string }
  /** A binary file, a symbolic link, a file that ctx generated, or a file whose content hasn't changed. */
  | { readonly kind: 'nothing' };

interface StoredVersion {
  readonly path: string;
  readonly content: FileContent | undefined;
  readonly attributes: FileAttributes;
}

export const LOOKS_BINARY_MESSAGE = 'The file looks binary. Save it as text, or exclude it from the rules.';
const NO_TEXT: ChangedText = { kind: 'nothing' };
const createWarning = (reason: string): ChangedText => ({ kind: 'unreadable', severity: 'warning', reason });

function decodeVersion({ path: file, content, attributes }: StoredVersion, encoding?: string): TextVersion | undefined {
  const text = decodeCheckedContent(content, encoding);
  if (text === undefined) return undefined;
  return { path: file, text, isMarkedGenerated: attributes['linguist-generated'] !== undefined };
}

function isStoredText({ content }: StoredVersion): boolean {
  if (content === undefined) return false;
  return content.size > 0 && !looksBinary(content.bytes) && !isLfsPointer(content.bytes.toString('latin1'));
}

function describeLfsPointer(root: string, file: string): ChangedText {
  const workingCopy = readWorkingTreeFile(root, file, 0);
  if (hasBinaryExtension(file) || (workingCopy !== undefined && looksBinary(workingCopy.bytes))) return NO_TEXT;
  return createWarning('Its content is in Git LFS. Check a downloaded copy with --all, or exclude it from the rules.');
}

/**
 * Decodes a changed file and its previous versions, or says why it has no text to check.
 * @param newVersion has no content if that is to be read from the working tree
 * @throws HubError if the file is unreadable
 */
function decodeChange(root: string, newVersion: StoredVersion, storedVersions: readonly StoredVersion[]): ChangedText {
  const { path: file, attributes } = newVersion;
  const { filter } = attributes;
  const isInGit = newVersion.content !== undefined;
  const encoding = isInGit ? undefined : attributes['working-tree-encoding'];
  const content = newVersion.content ?? readWorkingTreeFile(root, file, MAX_CHECKED_FILE_BYTES, encoding !== undefined);

  // Git stores the filter's output, such as encrypted text, and we never run a filter to convert it back.
  if (filter !== undefined && filter !== 'lfs' && (isInGit || storedVersions.length > 0)) {
    return createWarning(`Git stores this file through the "${filter}" filter. Check it with --all.`);
  }
  if (content === undefined) return NO_TEXT;

  const currentVersion = decodeVersion({ ...newVersion, content }, encoding);
  if (currentVersion === undefined) {
    const shouldBeText =
      getLanguageName(file) !== undefined || (!hasBinaryExtension(file) && storedVersions.some(isStoredText));
    return shouldBeText ? createWarning(LOOKS_BINARY_MESSAGE) : NO_TEXT;
  }
  if (isGeneratedFile(file, currentVersion.text)) return NO_TEXT;
  if (filter === 'lfs' && isLfsPointer(currentVersion.text)) return describeLfsPointer(root, file);

  const previousVersions = storedVersions
    .map((version) => decodeVersion(version))
    .filter((version) => version !== undefined);
  const lfsHashes =
    filter === 'lfs' ? previousVersions.map(({ text }) => readLfsHash(text)).filter((hash) => hash !== undefined) : [];
  const wasInLfs = lfsHashes.length > 0;
  if (wasInLfs && (hasBinaryExtension(file) || lfsHashes.includes(sha256Hex(content.bytes)))) return NO_TEXT;
  const isIncomplete = !hasBinaryExtension(file) && hasUndecodedBytes(content.bytes, currentVersion.text);
  return { kind: 'text', currentVersion, previousVersions, isPreviousUnknown: wasInLfs, isIncomplete };
}

/** Returns functions that look up the attributes of a project-relative path, after and before the change. */
async function readChangeAttributes(changes: ProjectChanges, files: readonly ChangedFile[]) {
  const { repository, folder, previousFolder, baselines, hasChangedAttributes } = changes;
  const joinPath = (parent: string, file: string): string => (parent === '' ? file : path.posix.join(parent, file));
  const paths = files.map((file) => joinPath(folder, file.path));
  const previousPaths = files.flatMap(({ previousVersions }) =>
    previousVersions.map((file) => joinPath(previousFolder, file.path)),
  );

  const currentAttributes: AttributesByPath =
    repository === undefined ? new Map() : await readAttributes(repository, [...new Set([...paths, ...previousPaths])]);
  const [baseline] = baselines;
  const previousAttributes =
    repository !== undefined && baseline !== undefined && hasChangedAttributes && previousPaths.length > 0
      ? await readCommittedAttributes(repository, baseline, previousPaths)
      : currentAttributes;

  return {
    getCurrent: (file: string): FileAttributes => currentAttributes.get(joinPath(folder, file)) ?? {},
    getPrevious: (file: string): FileAttributes => previousAttributes.get(joinPath(previousFolder, file)) ?? {},
  };
}

/**
 * Reads the files in order, keeping only one of them in memory at a time.
 * @throws HubError if Git fails
 */
export async function* readChangedTexts<File extends ChangedFile>(
  changes: ProjectChanges,
  files: readonly File[],
): AsyncGenerator<readonly [File, ChangedText], void> {
  const { root, repository } = changes;
  const attributes = await readChangeAttributes(changes, files);

  const blobIds = files
    .flatMap((file) => [file, ...file.previousVersions])
    .map(({ blob }) => blob)
    .filter((blob) => blob !== undefined);
  // The Git process isn't started until the first blob is needed.
  const blobs = readGitBlobs(repository ?? root, blobIds, MAX_CHECKED_FILE_BYTES);
  const readNextBlob = async (): Promise<FileContent> => {
    const result = await blobs.next();
    if (result.done === true) throw new HubError('io_failed', 'Git stopped before it had sent all files.');
    return result.value;
  };

  try {
    for (const file of files) {
      const content = file.blob === undefined ? undefined : await readNextBlob();
      const previousVersions: StoredVersion[] = [];
      for (const { path: previousPath, blob } of file.previousVersions) {
        if (blob === undefined) continue;
        previousVersions.push({
          path: previousPath,
          content: await readNextBlob(),
          attributes: attributes.getPrevious(previousPath),
        });
      }

      let text: ChangedText;
      try {
        text = decodeChange(
          root,
          { path: file.path, content, attributes: attributes.getCurrent(file.path) },
          previousVersions,
        );
      } catch (error) {
        if (!(error instanceof HubError)) throw error;
        text = { kind: 'unreadable', severity: error.code === 'config' ? 'warning' : 'error', reason: error.message };
      }
      yield [file, text];
    }
  } finally {
    await blobs.return();
  }
}
