/**
 * The entry IDs of shared rules: `rule:<key>` for the first version, `rule:<key>:<hash>` for later ones. Every version
 * identifies its rule, so a reader can attribute a retraction without ever having seen the text.
 */

const RULE_ENTRY_ID = /^(rule:[a-z0-9._-]+)(?::[0-9a-f]{16})?$/;
const HASH_LENGTH = 16;
type HexHash = (text: string) => string;

/** Entry IDs are ASCII, so other names are hashed. No rule name starts with an underscore. */
export const toRuleEntryId = (name: string, hash: HexHash): string =>
  `rule:${/^[a-z0-9._-]+$/.test(name) ? name : `_${hash(name).slice(0, HASH_LENGTH)}`}`;

/** Returns the ID of the rule's first version, or undefined if the entry isn't a rule. */
export const getRuleEntryId = (versionId: string): string | undefined => RULE_ENTRY_ID.exec(versionId)?.[1];

export const isRuleEntryId = (id: string): boolean => RULE_ENTRY_ID.test(id);

/** The same on every machine that makes the same change to the same version, so the hub stores the change once. */
export const toRuleVersionId = (ruleId: string, supersedes: string, content: string, hash: HexHash): string =>
  `${ruleId}:${hash(`${supersedes}\n${content}`).slice(0, HASH_LENGTH)}`;

/**
 * Groups the versions of rules by the ID of their first version, and leaves out other entries. A version with another
 * kind of ID, which older clients create when they refill a restored hub, belongs to the rule that it supersedes.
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
