/** Applies the rule in `private-pages.ts` to entry files and rule files, for a clone and a mirror alike. */

import { toLf } from '../../model/context-files/fields';
import { getName, isDatedName, isInFolder } from './paths';
import { hasMark, listPossibleFields, listPrivatePlaces } from './private-pages';

export const hasPrivateMark = (file: string, text: string): boolean =>
  hasMark(listPossibleFields(file, toLf(text)), 'private');

interface EntryFile {
  /** Absolute, or relative to the project. */
  readonly file: string;
  readonly text: string;
}

/** Every entry in a file asks, and a file can have thousands. */
const resultsBySource = new WeakMap<EntryFile, string | undefined>();

/** Returns an entry file's path within its project, if the file is private. */
export function findPrivateFile(source: EntryFile): string | undefined {
  if (resultsBySource.has(source)) return resultsBySource.get(source);
  const fullPath = `/${source.file.replaceAll('\\', '/')}`;
  const file = fullPath.slice(fullPath.lastIndexOf('/.context/') + 1);
  // ctx names a file after its entry's date and title, and a title says nothing about readers.
  const places = listPrivatePlaces(file).filter((place) => place !== file || !isDatedName(getName(file)));
  const result = places.length > 0 || hasPrivateMark(file, source.text) ? file : undefined;
  resultsBySource.set(source, result);
  return result;
}

/**
 * A private rule is still enforced in its own project. A file's name doesn't count, because it is the rule's topic.
 * @param folders the rule folders. The team has chosen them, so their own names don't count.
 */
export function isPrivateRule(file: string, text: string, folders: readonly string[]): boolean {
  const isChosen = (place: string): boolean => place === file || folders.some((folder) => isInFolder(folder, place));
  return !listPrivatePlaces(file).every(isChosen) || hasPrivateMark(file, text);
}
