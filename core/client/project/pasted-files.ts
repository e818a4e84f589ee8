/**
 * Copies the images that were pasted into a temporary document to the project. An editor saves them beside the
 * document, so they would otherwise be deleted with it.
 */

import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { withFileErrors } from '../../machine/files/file-errors';
import { readChecked } from '../../machine/files/regular-file';
import { findPathWithin } from '../../machine/files/relative-path';
import { type LinkMove, type MovedText, moveLinks } from './document-links';
import type { ProjectPaths } from './project-directory';

const IMAGE_FOLDER = 'images';
const MAX_NAME_LENGTH = 60;

/**
 * Names a copy after its content: "image.png" -> "image-1a2b3c4d.png". Every pasted image has the same name, so without
 * the hash, two branches would add different images as one file.
 */
function nameCopy(file: string, bytes: Buffer, attempt: number): string {
  const { name, ext } = path.parse(file);
  const toPortable = (text: string): string => text.replaceAll(/[^\w.-]+/g, '-').slice(0, MAX_NAME_LENGTH);
  const hash = createHash('sha256').update(bytes).digest('hex').slice(0, 8);
  const parts = [toPortable(name).replaceAll(/^[.-]+|-$/g, ''), hash, attempt === 1 ? '' : String(attempt)];
  return parts.filter((part) => part !== '').join('-') + toPortable(ext);
}

/**
 * Copies a file into a folder, and returns the copy's path. It never overwrites a file, and reuses an identical copy.
 */
function copyFile(file: string, folder: string, createdFiles: string[]): string {
  const { bytes } = withFileErrors('read', file, () => readChecked(file));
  return withFileErrors('write to', folder, () => {
    fs.mkdirSync(folder, { recursive: true });
    // A repository could otherwise choose where the file goes.
    if (fs.lstatSync(folder).isSymbolicLink())
      throw new HubError('io_failed', `${folder} is a symbolic link. Replace it with a folder.`);

    for (let attempt = 1; ; attempt++) {
      const copy = path.join(folder, nameCopy(file, bytes, attempt));
      if (fs.lstatSync(copy, { throwIfNoEntry: false }) === undefined) {
        fs.writeFileSync(copy, bytes, { flag: 'wx', flush: true });
        createdFiles.push(copy);
        return copy;
      }
      if (fs.statSync(copy, { throwIfNoEntry: false })?.isFile() && fs.readFileSync(copy).equals(bytes)) return copy;
    }
  });
}

export interface WrittenDocument extends Pick<LinkMove, 'oldText'> {
  readonly file: string;
  readonly text: string;
  /** The folder of the ADR that gets the text, if any. */
  readonly adrFolder?: string | undefined;
}

export interface TextWithFiles extends MovedText {
  /** The files that the project has gained. */
  readonly createdFiles: readonly string[];
}

/**
 * Copies the files in a document's own folder that its text links to, and then has the text written.
 * @param write gets the text, whose links lead to the copies. If it fails or returns undefined, they are removed again.
 */
export async function writeWithPastedFiles<T>(
  paths: ProjectPaths,
  { file: documentFile, text, oldText, adrFolder }: WrittenDocument,
  write: (document: TextWithFiles) => Promise<T>,
): Promise<T> {
  const from = path.dirname(documentFile);
  // A repository with only ADRs has no `.context`.
  const home = adrFolder === undefined ? paths.contextDir : path.join(paths.root, adrFolder);
  const createdFiles: string[] = [];
  const adopt = (file: string): string | undefined => {
    const isPasted = file !== documentFile && findPathWithin(from, file) !== undefined && fs.lstatSync(file).isFile();
    return isPasted ? copyFile(file, path.join(home, IMAGE_FOLDER), createdFiles) : undefined;
  };

  let result: T | undefined;
  try {
    result = await write({ ...moveLinks(paths, text, { from, to: adrFolder, oldText, adopt }), createdFiles });
    return result;
  } finally {
    if (result === undefined) for (const file of createdFiles) fs.rmSync(file, { force: true });
  }
}
