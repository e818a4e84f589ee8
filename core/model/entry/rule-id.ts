/**
 * The entry IDs of shared rules: `rule:<key>` for the first version and `rule:<key>:<hash>` for later versions. Every
 * version's ID identifies its rule, so a reader can tell which rule was retracted without having seen the text.
 */

import type { StoredEntry } from './entry';

export const RULE_ID_PREFIX = 'rule:';
const RULE_ENTRY_ID = /^(rule:[a-z0-9._-]+)(?::[0-9a-f]{16})?$/;
const HASH_LENGTH = 16;
type HexHash = (text: string) => string;

/**
 * Returns a rule's entry ID. Entry IDs must be ASCII, so a non-ASCII name is replaced with an underscore and a hash.
 * A hashed name can't collide with a real name, because rule names never start with an underscore.
 */
export const toRuleEntryId = (name: string, hash: HexHash): string =>
  `rule:${/^[a-z0-9._-]+$/.test(name) ? name : `_${hash(name).slice(0, HASH_LENGTH)}`}`;

/** Returns what follows the prefix in the ID of a rule's first version, which is usually the rule's name. */
export const getRuleKey = (ruleId: string): string => ruleId.slice(RULE_ID_PREFIX.length);

/** Returns the ID of the rule's first version, or undefined if the entry isn't a rule. */
export const getRuleEntryId = (versionId: string): string | undefined => RULE_ENTRY_ID.exec(versionId)?.[1];

export const isRuleEntryId = (id: string): boolean => RULE_ENTRY_ID.test(id);

/** Whether a reference such as `rule:no-any` or `web/rule:no-any` names a rule, judging by the ID alone. */
export const isRuleReference = (reference: string): boolean =>
  isRuleEntryId(reference.slice(reference.lastIndexOf('/') + 1));

/** Whether an entry is a version of a rule. See {@link groupRuleVersions} for why `supersedes` is checked. */
export const isRuleVersion = ({
  type,
  id,
  supersedes = '',
}: Pick<StoredEntry, 'type' | 'id'> & { readonly supersedes?: string | undefined }): boolean =>
  type === 'convention' && (isRuleEntryId(id) || isRuleEntryId(supersedes));

/**
 * Derives a version's ID. Making the same change to the same version yields the same ID on every machine, so the hub
 * stores the change only once.
 */
export const toRuleVersionId = (ruleId: string, supersedes: string, content: string, hash: HexHash): string =>
  `${ruleId}:${hash(`${supersedes}\n${content}`).slice(0, HASH_LENGTH)}`;

/**
 * Groups rule versions by the ID of their first version, and omits entries that aren't rules. A log that was refilled
 * after a restore may have versions with ordinary IDs. Those are grouped with the rule that they supersede.
 * @param versions oldest first
 */
export function groupRuleVersions<V extends { readonly id: string; readonly supersedes?: string | undefined }>(
  versions: Iterable<V>,
): Map<string, V[]> {
  const groups = new Map<string, V[]>();
  const ruleIds = new Map<string, string>();
  for (const version of versions) {
    const { id, supersedes = '' } = version;
    const ruleId = getRuleEntryId(id) ?? getRuleEntryId(supersedes) ?? ruleIds.get(supersedes);
    if (ruleId === undefined) continue;
    ruleIds.set(id, ruleId);
    const group = groups.get(ruleId) ?? [];
    groups.set(ruleId, group);
    group.push(version);
  }
  return groups;
}
