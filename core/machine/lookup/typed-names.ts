/** Reads a project's name as a user or an agent types it. */

import { MAX_PROJECT_LENGTH } from '../../base/limits';
import { isProjectName, sanitizeName } from '../../model/entry/entry';
import { loadInstalledFile } from '../files/installed-files';

/** Transliterates a non-Latin name, so that different names stay distinct and readable. */
export function transliterate(name: string): string {
  if (!/[^\p{Script=Latin}\p{Script=Common}\p{Script=Inherited}]/u.test(name)) return name;
  // Loaded lazily, because the table is large and few projects need it.
  // oxlint-disable-next-line typescript/no-require-imports
  const anyAscii = loadInstalledFile(() => require('any-ascii') as { readonly default: (text: string) => string });
  return anyAscii.default(name);
}

/**
 * Returns the name that a repository with this name gets by default: `paymentservice` for `PaymentService`. A path, or
 * text from which no name can be derived, is returned unchanged so that validation rejects it.
 */
export function normalizeProjectName(text: string): string {
  if (isProjectName(text) || /[/\\:@]/.test(text)) return text;
  const name = sanitizeName(transliterate(text), MAX_PROJECT_LENGTH);
  return isProjectName(name) ? name : text;
}

/** An empty filter selects every project. */
export const parseProjectFilter = (text: string | null | undefined): string | undefined =>
  text ? normalizeProjectName(text) : undefined;
