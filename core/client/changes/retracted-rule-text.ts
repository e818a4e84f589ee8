/** Compares a rule with its withdrawn versions, whose text the hub no longer sends. */
import { toRuleVersionId } from '../../entry/rule-id';
import { sha256Hex } from '../../machine/files/sha256';
import type { ProjectRuleLog } from '../../rules/following/hub-rules';
import type { EntryVersion } from '../outbox/entry-versions';
import { createPlaceholder } from '../outbox/retraction-placeholder';
import type { HubSession } from '../transport/hub-session';

interface RuleText {
  readonly ruleId: string;
  readonly content: string;
  readonly chain: readonly EntryVersion[];
}

/** Whether this exact text was retracted or hidden, in which case it must not be published again. */
export async function isWithdrawnRuleText(
  session: HubSession,
  { withdrawn: withdrawnVersions }: ProjectRuleLog,
  { ruleId, content, chain }: RuleText,
): Promise<boolean> {
  // A later version's ID is derived from its text and its predecessor.
  if (chain.some(({ id }) => withdrawnVersions.has(toRuleVersionId(ruleId, id, content, sha256Hex)))) return true;
  if (!withdrawnVersions.has(ruleId)) return false;
  // The first version's ID reveals nothing. The hub stores nothing under an ID that is taken, but it does report whether
  // the text is the same. A placeholder stands for text that can't be compared, so it blocks any text.
  const placeholder = createPlaceholder(ruleId, 'convention');
  for (const probe of [placeholder, { ...placeholder, content }]) {
    const [result] = await session.publish([probe]);
    if (result === undefined || !('error' in result) || result.error.code !== 'id_conflict') return true;
  }
  return false;
}
