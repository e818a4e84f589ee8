/**
 * An edit's ID is a hash of its text, and readers learn the IDs of erased versions. So that they can't test guesses of a
 * short secret against an ID, the hash includes the project's "salt", which only those who publish as the project get.
 */

/**
 * The salts that a project has had, newest first. It gets another with a new hub, hub key or name. A folder that hasn't
 * reached its hub yet has none.
 */
export type Salts = readonly string[];

export const SALT_PATTERN = /^[\w-]{22}$/;
const MAX_SALTS = 8;

/** Returns what is hashed for a new version's text. */
export const addSalt = (content: string, [salt]: Salts): string =>
  salt === undefined ? content : `${salt}\n${content}`;

/** Lists what may have been hashed for a stored version's text. The oldest versions have no salt. */
export const listSaltedForms = (content: string, salts: Salts): readonly string[] => [
  ...salts.map((salt) => addSalt(content, [salt])),
  content,
];

/** @returns the same list if the hub has reported no salt, or the newest one */
export function withSalt(salts: Salts | undefined, salt: string | undefined): Salts | undefined {
  if (salt === undefined || salt === salts?.[0]) return salts;
  return [...new Set([salt, ...(salts ?? [])])].slice(0, MAX_SALTS);
}

/**
 * Hashes the file that an ADR's version was made from. A better parser makes another text of the same file, and this is
 * how the hub still recognizes that file as unchanged, or as erased.
 * @param source `key` tells apart the records of a file that has several
 */
export function hashSource(
  source: { readonly key: string; readonly text: string },
  [salt]: Salts,
  sha256Hex: (text: string) => string,
): string | undefined {
  const text = source.text.replaceAll('\r\n', '\n').trim();
  if (salt === undefined || text === '') return undefined;
  return sha256Hex(`ctx-source.v1\n${salt}\n${source.key}\n${text}`).slice(0, 32);
}
