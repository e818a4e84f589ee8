/** Builds rules and adoption entries as a client would publish them, for tests and benchmarks of the adoption report. */

import assert from 'node:assert/strict';
import { MAX_BATCH_ENTRIES } from '../../core/base/limits';
import { openSession } from '../../core/client/transport/hub-session';
import { sha256Hex } from '../../core/machine/files/sha256';
import { toAdoptionId } from '../../core/model/entry/adoption-id';
import type { PublishedEntry } from '../../core/model/entry/entry';
import { toRuleVersionId } from '../../core/model/entry/rule-id';
import type { ReportedException } from '../../core/model/protocol/adoption-api';
import { type Adoption, formatAdoptionEntry } from '../../core/rules/adoption/adoption-entry';
import { type HubProcess, registerClient } from './hub-process';

const toConvention = (id: string, content: string, previous: PublishedEntry | undefined): PublishedEntry => ({
  id,
  type: 'convention',
  content,
  timestamp: new Date().toISOString(),
  ...(previous && { supersedes: previous.id }),
});

export function createRuleEntry(
  name: string,
  title: string,
  previous?: PublishedEntry,
  file = `.context/rules/${name}.md`,
): PublishedEntry {
  const content = `${title}\n\n\`\`\`yaml\nrule: ${name}\nfile: ${JSON.stringify(file)}\n\`\`\``;
  const id = previous ? toRuleVersionId(`rule:${name}`, previous.id, content, sha256Hex) : `rule:${name}`;
  return toConvention(id, content, previous);
}

export const createException = (
  rule: string,
  reason: string,
  more: Partial<ReportedException> = {},
): ReportedException => ({ rule, reason, paths: [], until: null, override: false, ...more });

export const createAdoption = (
  source: string,
  pinned: readonly PublishedEntry[],
  more: Partial<Adoption> = {},
): Adoption => ({
  kind: 'hub',
  source,
  version: `#${pinned.length}`,
  folder: null,
  only: [],
  rules: pinned.map(({ id }) => id),
  exceptions: [],
  ...more,
});

export function createAdoptionEntry(project: string, adoption: Adoption, previous?: PublishedEntry): PublishedEntry {
  const name = adoption.source.split('/').at(-1) ?? '';
  const content = formatAdoptionEntry(project, name, adoption);
  return toConvention(toAdoptionId(name, previous?.id ?? '', content, sha256Hex), content, previous);
}

const SUBJECTS = ['sql', 'docker', 'api', 'logging', 'tests', 'terraform', 'react', 'auth'];
const TOPICS = ['timestamps', 'naming', 'retries', 'secrets', 'imports'];
const TEAMS = ['billing', 'checkout', 'search', 'identity', 'mobile', 'data', 'support', 'shipping'];
const REASONS = ['The schema is frozen until the ledger migration is done', 'This service has no customers'];

/**
 * Builds an organization in which `platform` shares rules and then changes every tenth one. Of every ten projects, one
 * doesn't follow, two are behind, and one has turned a rule off.
 * @returns each project's entries, starting with `platform`
 */
export function createOrganization(projectCount: number, ruleCount: number): Map<string, PublishedEntry[]> {
  const names = Array.from({ length: ruleCount }, (_, n) => `${SUBJECTS[n % 8] ?? ''}-${TOPICS[n % 5] ?? ''}-${n}`);
  const toTitle = (name: string): string => `Follow the ${name.split('-', 2).join(' guidelines for ')}`;
  const first = names.map((name) => createRuleEntry(name, toTitle(name)));
  const current = names.map((name, n) =>
    createRuleEntry(name, toTitle(name) + (n % 10 === 0 ? ' in new code' : ''), n % 10 === 0 ? first[n] : undefined),
  );
  const entries = new Map([['platform', [...first, ...current.filter(({ supersedes }) => supersedes !== undefined)]]]);
  for (let n = 0; n < projectCount; n++) {
    const project = `${TEAMS[n % 8] ?? ''}-service-${n}`;
    const more = n % 20 === 3 ? {} : { paths: ['db/legacy/**'], until: '2099-03-31' };
    const exceptions = n % 10 === 3 ? [createException(names[n % 3] ?? '', REASONS[(n % 3) % 2] ?? '', more)] : [];
    const isBehind = n % 10 === 1 || n % 10 === 2;
    const version = `#${isBehind ? ruleCount : (entries.get('platform')?.length ?? 0)}`;
    const adoption = createAdoption('platform', isBehind ? first : current, { exceptions, version });
    entries.set(project, [
      n % 10 === 9 ? toConvention('tabs', 'Indent with tabs', undefined) : createAdoptionEntry(project, adoption),
    ]);
  }
  return entries;
}

/** Registers each project and publishes its entries. */
export async function publishProjects(
  hub: Pick<HubProcess, 'address' | 'adminToken'>,
  projects: Iterable<readonly [project: string, entries: readonly PublishedEntry[]]>,
): Promise<void> {
  for (const [project, entries] of projects) {
    const session = await openSession({ address: hub.address, token: (await registerClient(hub, project)).token });
    for (let start = 0; start < entries.length; start += MAX_BATCH_ENTRIES) {
      const results = await session.publish(entries.slice(start, start + MAX_BATCH_ENTRIES));
      assert.deepEqual(
        results.filter((result) => 'error' in result),
        [],
      );
    }
    await session.close();
  }
}
