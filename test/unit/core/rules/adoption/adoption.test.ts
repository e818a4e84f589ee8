import assert from 'node:assert/strict';
import { isAdoptionEntry } from '../../../../../core/model/entry/adoption-id';
import { checkContent, type PublishedEntry, type StoredEntry } from '../../../../../core/model/entry/entry';
import { getDeclaredStage } from '../../../../../core/model/entry/status';
import type { AdoptionQuery, SourceAdoption } from '../../../../../core/model/protocol/adoption-api';
import { findSecret } from '../../../../../core/model/protocol/secret-scanner';
import {
  type Adoption,
  formatEndedAdoptionEntry,
  parseAdoptionEntry,
} from '../../../../../core/rules/adoption/adoption-entry';
import { normalizeGitAddress } from '../../../../../core/rules/adoption/adoption-facts';
import { buildAdoptionReport, selectAdoptionVersions } from '../../../../../core/rules/adoption/adoption-report';
import { formatDeletedRuleEntry } from '../../../../../core/rules/formats/rule-entry';
import {
  createAdoption,
  createAdoptionEntry,
  createException,
  createRuleEntry,
} from '../../../../support/adoption-entries';

type Line = readonly [origin: string, entry: PublishedEntry, client?: string];

function report(lines: readonly Line[], query: AdoptionQuery = {}): SourceAdoption {
  const log = lines.map(([origin, entry, client = 'ada@desk'], index): StoredEntry => {
    return { ...entry, origin, client, sequence: index + 1, received_at: entry.timestamp, digest: '' };
  });
  const adoptions = selectAdoptionVersions(log.filter(isAdoptionEntry)).flatMap((entry) => {
    const adoption = parseAdoptionEntry(entry.content);
    return adoption ? [{ entry, adoption }] : [];
  });
  const ruleVersions = log.filter(({ id }) => id.startsWith('rule:'));
  const input = { projects: new Set(log.map(({ origin }) => origin)), ruleVersions, adoptions, today: '2030-01-15' };
  const [source] = buildAdoptionReport(input, query).sources;
  assert.ok(source);
  return source;
}

const follow = (project: string, pinned: readonly PublishedEntry[], more: Partial<Adoption> = {}): Line => [
  project,
  createAdoptionEntry(project, createAdoption('platform', pinned, more)),
];
const share = (...rules: readonly PublishedEntry[]): Line[] => rules.map((rule) => ['platform', rule]);
const statesOf = (lines: readonly Line[], rule: string): Record<string, string> =>
  Object.fromEntries(report(lines, { rule }).statuses?.map(({ project, state }) => [project, state]) ?? []);

describe('the adoption report', () => {
  const sql = createRuleEntry('sql', 'Use TIMESTAMPTZ');
  const sql2 = createRuleEntry('sql', 'Always use TIMESTAMPTZ', sql);
  const docs = createRuleEntry('docs', 'Write docs', undefined, 'web/docs.md');

  it('gives each project one state for each rule', () => {
    const off = (more = {}) => ({ exceptions: [createException('sql', 'Frozen', more)] });
    const lines = [
      ...share(sql, docs, sql2),
      follow('current', [sql2, docs]),
      follow('old', [sql, docs]),
      follow('before-it-existed', [docs]),
      follow('only-docs', [docs], { only: ['docs'] }),
      follow('other-folder', [docs], { folder: 'web' }),
      follow('off', [sql2, docs], off({ until: '2030-01-15' })),
      follow('expired', [sql2, docs], off({ until: '2030-01-14' })),
      follow('partly', [sql2, docs], off({ paths: ['db/'] })),
      ['stranger', { ...sql, id: 'tabs' }] as const,
    ];
    assert.deepEqual(statesOf(lines, 'sql'), {
      current: 'current',
      old: 'behind',
      'before-it-existed': 'behind',
      'only-docs': 'not_following',
      'other-folder': 'not_following',
      off: 'off',
      expired: 'current',
      partly: 'current',
      stranger: 'not_following',
    });
    const { counts, rules } = report(lines);
    assert.deepEqual(counts, { current: 6, behind: 2, pinned: 0, not_following: 1 });
    assert.deepEqual(rules[0]?.counts, { current: 8, behind: 0, pinned: 0, off: 0, not_following: 1 });
    assert.deepEqual(rules[1]?.counts, { current: 3, behind: 2, pinned: 0, off: 1, not_following: 3 });
    assert.equal(rules[1].partly_off, 1);
  });

  it('calls a project behind only if an update would change its rules', () => {
    const outdated = (...source: Line[]): number | undefined =>
      report([...source, follow('shop', [sql, docs])]).projects[0]?.outdated;
    const reviewed = (rule: PublishedEntry): Line => ['platform', rule, 'repository@@platform'];
    const deleted = { ...sql2, content: formatDeletedRuleEntry('rule:sql') };
    assert.equal(outdated(...share(sql, docs, createRuleEntry('sql', 'Use TIMESTAMPTZ', sql, 'moved.md'))), 0);
    assert.equal(outdated(...share(sql, docs, sql2, createRuleEntry('sql', 'Use TIMESTAMPTZ', sql2))), 0);
    assert.equal(outdated(reviewed(sql), reviewed(docs), ...share(sql2)), 0, 'a draft');
    assert.equal(outdated(...share(sql, docs, deleted)), 1);
    assert.equal(outdated(...share(docs)), 1, 'a retracted rule');
    assert.equal(outdated(...share(docs, sql2)), 1, 'a retracted version');
  });

  it("prefers the repository token's report, and forgets a project that has unfollowed", () => {
    const [, merged] = follow('shop', [sql]);
    const later = createAdoptionEntry('shop', createAdoption('platform', [sql2]), merged);
    const ended = { ...later, content: formatEndedAdoptionEntry('shop', 'platform') };
    const stateAfter = (...lines: Line[]) => statesOf([...share(sql, sql2), ...lines], 'sql')['shop'];
    assert.equal(stateAfter(['shop', merged], ['shop', later]), 'current');
    assert.equal(stateAfter(['shop', merged, 'repository@@shop'], ['shop', later]), 'behind');
    assert.equal(stateAfter(['shop', merged], ['shop', ended]), 'not_following');
    assert.equal(getDeclaredStage(ended), 'obsolete');
  });

  it('lists a project once if it follows a source under two names', () => {
    const [, second] = follow('shop', [docs], { folder: 'web' });
    const lines: Line[] = [
      ...share(sql, docs),
      follow('shop', [sql], { only: ['sql'] }),
      ['shop', { ...second, id: second.id.replace('platform', 'web') }],
    ];
    assert.equal(report(lines).projects.length, 1);
    assert.deepEqual([statesOf(lines, 'sql'), statesOf(lines, 'docs')], [{ shop: 'current' }, { shop: 'current' }]);
  });

  it('shows the followers of a Git source as pinned, whichever address they use', () => {
    const addresses = ['https://ada@Example.org/a/b.git/', 'git@example.org:a/b.git', 'ssh://git@example.org:22/a/b'];
    const lines = addresses.map((address, index) => {
      const exceptions = index === 0 ? [createException('sql', 'Frozen')] : [];
      return follow(`p${index}`, [], { kind: 'git', source: normalizeGitAddress(address), rules: ['sql'], exceptions });
    });
    assert.equal(report(lines).source, 'example.org/a/b');
    assert.deepEqual(statesOf(lines, 'sql'), { p0: 'off', p1: 'pinned', p2: 'pinned' });
    assert.deepEqual(['../b/', 'b', 'C:\\b\\.git'].map(normalizeGitAddress), ['../b', './b', 'C:/b']);
  });
});

describe('an adoption entry', () => {
  const format = (more: Partial<Adoption>): string =>
    createAdoptionEntry('shop', createAdoption('platform', [], more)).content;

  it("stays valid and current whatever a reason contains, and doesn't pass on control characters", () => {
    for (const reason of ['a\n\n**Status**: Retired', '\n```\n\n```json\n{}\n```', '\u001B[2J\0\u202E', '\uD800`']) {
      const content = format({ exceptions: [createException('sql', reason, { paths: [reason] })] });
      checkContent(content);
      assert.equal(getDeclaredStage({ content }), 'current');
      const [exception] = parseAdoptionEntry(content)?.exceptions ?? [];
      assert.ok(exception);
      assert.doesNotMatch(exception.reason + exception.paths.join(''), /[\p{Cc}\u202E]/u);
    }
  });

  it("isn't mistaken for a secret because of a rule's name", () => {
    for (const name of ['api-key', 'no-password', 'secret', 'auth-token']) {
      for (let edit = 0; edit < 20; edit++) {
        const { id } = createRuleEntry(name, `Edit ${edit}`, createRuleEntry(name, 'First'));
        const rules = [id, 'rule:s3-ec2-k8s'];
        assert.equal(findSecret(format({ rules })), undefined, id);
        assert.deepEqual(parseAdoptionEntry(format({ rules }))?.rules, rules);
      }
    }
  });

  it('is ignored if it is damaged or in a newer format', () => {
    const content = format({ rules: ['rule:sql'], exceptions: [createException('sql', 'Frozen')] });
    assert.equal(parseAdoptionEntry(content.replace('"adoption": 1', '"adoption": 2')), undefined);
    for (let end = 0; end < content.length; end++) {
      assert.equal(parseAdoptionEntry(content.slice(0, end)), undefined);
      const damaged = parseAdoptionEntry(content.slice(0, end) + content.slice(end + 1));
      assert.ok(damaged === undefined || damaged.exceptions.every(({ reason }) => typeof reason === 'string'));
    }
  });
});
