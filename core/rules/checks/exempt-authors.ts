/** The authors, usually bots, that a rule about changes doesn't apply to. */

import { HubError } from '../../base/errors';
import { MAX_GLOB_LENGTH } from '../base/limits';
import { type CommitAuthor, describeAuthor } from './commit-check';
import { looksLikeField } from './misplaced-mapping';
import { readSettingPatterns, type RuleSetting } from './rule-settings';

/** A commit, or the work that isn't committed yet. */
export interface AuthoredFiles extends CommitAuthor {
  readonly files: readonly string[];
}

const normalizeAuthor = (text: string): string => text.normalize('NFC').toLowerCase();

/** Reads names or email addresses. They aren't split at commas or spaces, which a name can contain. */
export function readAuthors(setting: RuleSetting): string[] {
  const authors = readSettingPatterns(setting).map((author) => author.trim());
  const isAuthor = (author: string): boolean =>
    /[^\s*]/.test(author) && author.length <= MAX_GLOB_LENGTH && !looksLikeField(author);
  if (authors.length > 0 && authors.every(isAuthor)) return authors;
  throw new HubError('bad_data', "Expected an author's name or email address, such as 'renovate[bot]'.");
}

/** Only `*` is special, because a glob would read the brackets in `renovate[bot]` as a character class. */
function matchesWildcards(pattern: string, text: string): boolean {
  const [prefix = '', ...parts] = pattern.split('*');
  const suffix = parts.pop();
  if (suffix === undefined) return text === prefix;
  let position = prefix.length;
  for (const part of parts) {
    position = text.indexOf(part, position);
    if (position === -1) return false;
    position += part.length;
  }
  return text.startsWith(prefix) && text.slice(position).endsWith(suffix);
}

/** Returns a test for whether an author's name, address, or `Name <address>` is in the list, in any letter case. */
export function createAuthorTest(authors: readonly string[]): (author: CommitAuthor) => boolean {
  const patterns = authors.map(normalizeAuthor);
  return (author) =>
    [author.authorName, author.authorEmail, describeAuthor(author)]
      .map(normalizeAuthor)
      .some((text) => patterns.some((pattern) => matchesWildcards(pattern, text)));
}

/** Returns the files that only exempt authors changed, each with the last of them. */
export function findExemptFiles(
  changeSets: readonly AuthoredFiles[],
  isExemptAuthor: (author: CommitAuthor) => boolean,
): Map<string, CommitAuthor> {
  const exemptChangeSets = new Set(changeSets.filter(isExemptAuthor));
  const authorsByFile = new Map<string, CommitAuthor>();
  for (const changeSet of exemptChangeSets) for (const file of changeSet.files) authorsByFile.set(file, changeSet);

  const otherChangeSets = changeSets.filter((changeSet) => !exemptChangeSets.has(changeSet));
  for (const { files } of otherChangeSets) for (const file of files) authorsByFile.delete(file);
  return authorsByFile;
}
