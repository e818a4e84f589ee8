/** Reads the files and folders that an entry's `About` field lists. No I/O. */
import { getMetadataField } from './metadata-fields';

/** Matches `:10`, `:10-20` and `#L10-L20`. */
export const LINE_SUFFIX = /(?::\d+(?:[-–:]\d+)?|#L\d+(?:-L?\d+)?)$/;

/** Paths are separated by commas, semicolons or line breaks. A path in backticks may contain any of those. */
export function listAboutItems(content: string): string[] {
  const field = getMetadataField(content, 'about') ?? '';
  return [...field.matchAll(/`([^`]+)`|[^`,;\s][^`,;\n]*/g)].map(([bare, quoted = bare]) => quoted.trim());
}

export const listAboutPaths = (content: string): string[] =>
  listAboutItems(content)
    .map((item) =>
      item
        .replace(LINE_SUFFIX, '')
        .replaceAll('\\', '/')
        .replace(/^\.?\//, '')
        .normalize('NFC'),
    )
    .filter((file) => file !== '');

/** @param file relative to the project, with forward slashes */
export function isNamedByAbout(aboutPaths: readonly string[], file: string): boolean {
  const fileWithSlash = `${file.normalize('NFC')}/`;
  // People also separate paths with spaces alone.
  return aboutPaths
    .flatMap((aboutPath) => [aboutPath, ...aboutPath.split(' ')])
    .some((aboutPath) => fileWithSlash.startsWith(aboutPath.replace(/\/?$/, '/')));
}
