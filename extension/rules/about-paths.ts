/** Reads the files and folders that an entry's `About` field lists. This module has no side effects. */
import { getMetadataField } from '../../core/markdown/metadata-fields';

/** Matches `:10`, `:10-20` and `#L10-L20`. */
const LINE_SUFFIX = /(?::\d+(?:[-–:]\d+)?|#L\d+(?:-L?\d+)?)$/;

/** Paths are separated by commas, semicolons or line breaks. A path in backticks may contain any of those. */
export function listAboutPaths(content: string): string[] {
  const field = getMetadataField(content, 'about') ?? '';
  return [...field.matchAll(/`([^`]+)`|[^`,;\s][^`,;\n]*/g)]
    .map(([bare, quoted = bare]) =>
      quoted
        .trim()
        .replace(LINE_SUFFIX, '')
        .replaceAll('\\', '/')
        .replace(/^\.?\//, '')
        .normalize('NFC'),
    )
    .filter((file) => file !== '');
}

/** @param file relative to the project, with forward slashes */
export function isNamedByAbout(aboutPaths: readonly string[], file: string): boolean {
  const fileWithSlash = `${file.normalize('NFC')}/`;
  // People also separate paths with spaces alone.
  return aboutPaths
    .flatMap((aboutPath) => [aboutPath, ...aboutPath.split(' ')])
    .some((aboutPath) => fileWithSlash.startsWith(aboutPath.replace(/\/?$/, '/')));
}
