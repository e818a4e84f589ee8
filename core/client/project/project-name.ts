/** Converts a project name as a user typed it to the name that the hub knows. */
import { isProjectName, sanitizeName } from '../../entry/entry';
import { MAX_PROJECT_LENGTH } from '../../base/limits';
import { transliterate } from './project-directory';

/**
 * Returns the name that a repository with this name gets by default: `paymentservice` for `PaymentService`. A path, or
 * text from which no name can be derived, is returned unchanged so that validation rejects it.
 */
export function normalizeProjectName(text: string): string {
  if (isProjectName(text) || /[/\\:@]/.test(text)) return text;
  const name = sanitizeName(transliterate(text), MAX_PROJECT_LENGTH);
  return isProjectName(name) ? name : text;
}
