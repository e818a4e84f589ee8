/**
 * The IDs of adoption entries, in which a project reports that it follows a rule source: `adoption:<key>:<hash>`.
 * These entries are status reports rather than knowledge, so only the adoption report shows them.
 */

import { getRuleKey, toRuleEntryId } from './rule-id';

export const ADOPTION_ID_PREFIX = 'adoption:';
const ADOPTION_ID = /^adoption:([a-z0-9._-]+):[0-9a-f]{16}$/;
const HALF_HASH_LENGTH = 8;
type HexHash = (text: string) => string;

interface Version {
  readonly id: string;
  readonly supersedes?: string | undefined;
}

/** Returns the `<key>` in the ID, which all versions for one source have in common. It is usually the source's name. */
export const toAdoptionKey = (sourceName: string, hash: HexHash): string => getRuleKey(toRuleEntryId(sourceName, hash));

/**
 * Returns the key of an adoption entry, or undefined for any other entry. A log that was refilled after a restore may
 * have versions with ordinary IDs, so the superseded ID is checked too.
 */
export const getAdoptionKey = ({ id, supersedes = '' }: Version): string | undefined =>
  (ADOPTION_ID.exec(id) ?? ADOPTION_ID.exec(supersedes))?.[1];

export const isAdoptionEntry = (version: Version): boolean => getAdoptionKey(version) !== undefined;

/** Derives a version's ID, so that the hub stores a change only once, even if several machines report it. */
export const toAdoptionId = (key: string, supersedes: string, content: string, hash: HexHash): string =>
  `${ADOPTION_ID_PREFIX}${key}:${hash(supersedes).slice(0, HALF_HASH_LENGTH)}${hash(content).slice(0, HALF_HASH_LENGTH)}`;

/** Whether an ID was derived from this text. This identifies retracted text, which the hub no longer sends. */
export const isAdoptionIdOf = (id: string, content: string, hash: HexHash): boolean =>
  isAdoptionEntry({ id }) && id.endsWith(hash(content).slice(0, HALF_HASH_LENGTH));
