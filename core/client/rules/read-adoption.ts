/** Reads the input of the adoption report directly from the hub, regardless of the project's subscription or cache. */

import { ENTRY_TYPES, entryKey, type StoredEntry } from '../../model/entry/entry';
import { isRuleVersion } from '../../model/entry/rule-id';
import { classifyIncoming } from '../../model/sync/validate-incoming';
import { parseAdoptionEntry } from '../../rules/adoption/adoption-entry';
import { type AdoptionInput, selectAdoptionVersions } from '../../rules/adoption/adoption-report';
import type { HubSession } from '../transport/hub-session';
import { readSyncPages } from '../transport/sync-pages';

export async function readAdoptionInput(session: HubSession): Promise<AdoptionInput> {
  const projects = new Set<string>();
  const ruleVersions: StoredEntry[] = [];
  let adoptions: StoredEntry[] = [];
  // The hub omits withheld entries, but an entry can be withheld after its page was sent.
  const withheldKeys = new Set<string>();

  // Entries of every type are needed, because any project that has shared one is listed.
  for await (const page of readSyncPages(session, {})) {
    const batch = classifyIncoming(page.entries, { origin: '', types: ENTRY_TYPES });
    for (const { origin } of [...batch.receivedEntries, ...batch.adoptions]) projects.add(origin);
    ruleVersions.push(...batch.receivedEntries.filter(isRuleVersion));
    adoptions = selectAdoptionVersions([...adoptions, ...batch.adoptions]);
    for (const { kind, origin, ids } of batch.marks) {
      for (const key of ids.map((id) => entryKey({ origin, id }))) {
        if (kind === 'hidden' || kind === 'redacted') withheldKeys.add(key);
        else if (kind === 'shown') withheldKeys.delete(key);
      }
    }
  }

  const isVisible = (entry: StoredEntry): boolean => !withheldKeys.has(entryKey(entry));
  const visibleAdoptions: AdoptionInput['adoptions'][number][] = [];
  for (const entry of adoptions.filter(isVisible)) {
    const adoption = parseAdoptionEntry(entry.content);
    if (adoption !== undefined) visibleAdoptions.push({ entry, adoption });
  }

  return {
    projects,
    ruleVersions: ruleVersions.filter(isVisible),
    adoptions: visibleAdoptions,
    today: new Date().toISOString().slice(0, 'YYYY-MM-DD'.length),
  };
}
