/** The stage, successor, number and author that each log gives its entries. */

import assert from 'node:assert/strict';
import { REREAD_TOOL } from '../../../../../core/model/entry/mirror-meta';
import { Lifecycles, type Version, type Versions } from '../../../../../core/model/lifecycle/lifecycle';
import { listReplacementChain } from '../../../../../core/model/lifecycle/replacement-chain';
import { buildVersionHistory, describeVersionChange } from '../../../../../core/model/lifecycle/version-history';

const STATUSES: Record<string, string> = { ok: 'Accepted', proposed: 'Proposed', retired: 'Retired on 2026-01-02' };

/** A step is `<entry> <status or >successor> [<predecessor] [draft] [/branch] [withdraw] [reread] [unshared] [@user] [=text]`. */
function replay(log: string, days = 0) {
  const chains = new Map<string, Version[]>();
  for (const [index, step] of log.split(', ').entries()) {
    const [name = '', status = '', ...words] = step.split(' ');
    const find = (prefix: string) => words.find((word) => word.startsWith(prefix))?.slice(1);
    const chain = chains.get(name) ?? [];
    const statusText = STATUSES[status] ?? `Superseded by (${status.slice(1)}) on 2026-01-02`;
    const replaces = find('<') === undefined ? '' : `\n\n**Replaces**: (${find('<')?.replaceAll('+', '); (')})`;
    chain.push({
      origin: 'shop',
      type: 'decision',
      sequence: words.includes('unshared') ? Infinity : index + 1,
      isInFile: words.includes('unshared'),
      timestamp: '2026-01-01',
      received_at: '2026-01-01',
      id: chain.length === 0 ? name : `${name}.${index}`,
      supersedes: chain.at(-1)?.id,
      client: `${find('@') ?? 'ada'}@laptop`,
      content: `${name}\n\n${find('=') ?? 'text'}\n\n**Status**: ${statusText}${replaces}`,
      meta: words.includes('draft')
        ? { draft: find('/') ?? 'idea', ...(words.includes('withdraw') && { tool: 'ctx-withdraw' }) }
        : { ...(words.includes('reread') && { tool: REREAD_TOOL }) },
    });
    chains.set(name, chain);
  }
  const all = [...chains.values()] as unknown as Versions[];
  const lifecycles = new Lifecycles(
    {
      findVersions: ({ id }) => chains.get(id.split('.')[0] ?? '') as Versions | undefined,
      listClaimants: ([{ id }]) =>
        all.filter((chain) => chain.some(({ content }) => content.split('**Replaces')[1]?.includes(`(${id})`))),
    },
    Date.UTC(2026, 0, 1 + days),
  );
  const find = (id: string) => lifecycles.find({ origin: 'shop', id }) ?? assert.fail(id);
  return { names: [...chains.keys()], find, lifecycles };
}

const CASES: readonly (readonly [title: string, log: string, expected: string])[] = [
  ['a draft', 'A ok draft, A ok draft =more', 'draft'],
  ['a merged draft', 'A ok draft, A ok', 'current'],
  ['a withdrawn draft', 'A ok draft, A retired draft', 'obsolete'],
  ['a draft retirement', 'A ok, A retired draft', 'current'],
  ['a draft acceptance', 'A proposed, A ok draft', 'proposed'],
  ['a draft restore', 'A ok, A retired, A ok draft', 'obsolete'],
  ['a replacement without a retirement', 'A ok, B ok <A', 'obsolete>B current'],
  ['a draft replacement', 'A ok, B ok <A draft, A >B draft', 'current draft'],
  ['a draft that a released client let replace', 'A ok, B ok <A draft, A >B', 'current draft'],
  ['a proposal that a released client let replace', 'A ok, B proposed <A, A >B', 'current proposed'],
  ['such a proposal, turned down', 'A ok, B proposed <A, A >B, B retired <A', 'current obsolete'],
  ['a draft that revives such a proposal', 'A ok, B proposed <A, A >B, B >C <A, B ok <A draft', 'current obsolete'],
  [
    'a draft that revives a successor that was retired from the start',
    'A >B, B retired, B ok draft',
    'obsolete>B obsolete',
  ],
  ['such a proposal, accepted', 'A ok, B proposed <A, A >B, B ok <A', 'obsolete>B current'],
  ['a proposal that another replaced', 'A ok, B proposed <A, C ok <B, B >C <A', 'current obsolete>C current'],
  ['half of a merge', 'A ok, B ok <A draft, A >B draft, B ok <A', 'obsolete>B current'],
  ['a draft edit that adds a replacement', 'A ok, B ok, B ok <A draft', 'current current'],
  ['a draft edit that drops a replacement', 'A ok, B ok <A, B ok draft', 'obsolete>B current'],
  ['a chain', 'A ok, B ok <A, A >B, C ok <B, B >C <A', 'obsolete>C obsolete>C current'],
  ['an imported chain', 'A >B, B >C <A, C ok <B', 'obsolete>C obsolete>C current'],
  ['a withdrawn replacement', 'A ok, B ok <A, B retired <A', 'current obsolete'],
  ['a restore', 'A ok, B ok <A, A >B, A ok, B >A <A', 'current obsolete>A'],
  ['a cycle that ends at a retired entry', 'A ok, B ok <A, A retired, B >A <A', 'obsolete obsolete>A'],
  ['a restore without a retirement', 'A ok, B ok <A, A >B, A ok', 'current!B current'],
  ['a restore across a chain', 'A ok, B ok <A, C ok <B, A ok =again, C >A <B', 'current obsolete>A obsolete>A'],
  ['a reversed restore', 'A ok, B ok <A, A >B, A ok, B >A <A, B ok <A, A >B', 'obsolete>B current'],
  ['a cycle of statuses', 'A ok, B ok <A, A >B, B >A <A', 'current obsolete>A'],
  ['a cycle whose winner was accepted only as a draft', 'A ok draft, B ok <A, A >B, B >A <A', 'current obsolete>A'],
  ['a cycle of replacements', 'A ok, B ok <A, A ok <B', 'current obsolete>A'],
  ['a cycle that one version closes and gives up', 'A ok <B, B >A <A', 'current obsolete>A'],
  ['a longer such cycle', 'A ok <B, C ok <A, B >A <C', 'current obsolete>A obsolete>A'],
  ['an edit in a cycle', 'A ok, B ok <A, A ok <B, B ok <A =typo', 'current obsolete>A'],
  ['a cycle of unshared entries', 'A >B <B unshared, B >A <A unshared', 'obsolete>B obsolete'],
  [
    'a longer cycle of unshared entries',
    'A >C unshared, B >A unshared, C >B unshared',
    'obsolete>C obsolete>C obsolete',
  ],
  ['an entry that replaces itself', 'A ok <A', 'current'],
  ['a successor that the reader lacks', 'A >Z', 'obsolete'],
];

describe('the lifecycle of entries', () => {
  for (const [title, log, expected] of CASES) {
    it(`gives the stages for ${title}, in any order of asking`, () => {
      for (const isReversed of [false, true]) {
        const { names, find } = replay(log);
        const results = (isReversed ? names.toReversed() : names).map((name) => {
          const { stage, successor, conflicts_with: rival } = find(name).fields;
          return `${stage}${successor ? `>${successor.title}` : ''}${rival ? `!${rival.title}` : ''}`;
        });
        assert.equal((isReversed ? results.toReversed() : results).join(' '), expected);
      }
    });
  }

  it('follows a chain of 20,000 replacements', () => {
    const versions = Array.from({ length: 20_000 }, (_, index): Versions => {
      const content = `E${index}\n\n**Status**: Superseded by (${index + 1}) on 2026-01-02`;
      return [
        {
          origin: 'shop',
          id: String(index),
          type: 'decision',
          sequence: index + 1,
          timestamp: '',
          content,
          declaredStage: 'obsolete',
        },
      ];
    });
    const lifecycles = new Lifecycles({ findVersions: ({ id }) => versions[Number(id)], listClaimants: () => [] });
    assert.equal(lifecycles.find({ origin: 'shop', id: '0' })?.fields.successor?.title, 'E19999');
  });

  it('credits whoever wrote a text, and not whoever merged or repeated it', () => {
    const describe = (log: string) => {
      const { number, author, edited, merged } = replay(log).find('A').fields;
      return [number, author, edited?.client, merged];
    };
    assert.deepEqual(describe('B ok, A ok draft, A ok @ci'), [2, 'ada@laptop', undefined, true]);
    assert.deepEqual(describe('A ok, A ok =new draft @bob, A ok =new @ci'), [1, 'ada@laptop', 'bob@laptop', true]);
    assert.deepEqual(describe('A ok, A ok =new draft @bob'), [1, 'ada@laptop', undefined, undefined]);
    assert.deepEqual(describe('A ok, A ok =new draft @bob, A ok @ci'), [1, 'ada@laptop', undefined, undefined]);
    assert.deepEqual(describe('A ok, A ok =new @bob, A ok @eve'), [1, 'ada@laptop', 'eve@laptop', undefined]);
    // A reread has the text of a draft that only renames the file, but merges nothing.
    for (const log of ['A ok, A ok =new reread @ci', 'A ok, A ok =new draft @bob, A ok =new reread @ci'])
      assert.deepEqual(describe(log), [1, 'ada@laptop', undefined, undefined], log);
  });

  it('names the change in each version', () => {
    const { find, lifecycles } = replay('A proposed, A ok, A ok =new draft, A ok =new, A retired =new, A ok =new');
    const { versions } = buildVersionHistory(lifecycles, find('A'));
    assert.equal(versions.map(({ change }) => change).join(' '), 'shared accepted edited merged retired restored');
    assert.deepEqual([versions[2]?.removed, versions[2]?.added], [['text'], ['new']]);
  });

  it('says "replaced" for a retirement if the entry then has a successor, but keeps its `change`', () => {
    const cases = {
      'A ok, A retired': 'retired',
      'A ok, B ok <A, A >B': 'replaced',
      'A ok, B ok <A, A retired': 'replaced',
      'A ok, B ok <A, A retired draft, A retired': 'replaced, as a draft on the branch idea',
      'A ok, B ok <A draft, A >B draft': 'replaced, as a draft on the branch idea',
      'A ok, A retired =old, A ok, B ok <A, A >B': 'retired; replaced',
      'A ok, B ok <A, A >B, B retired, A ok =new, A retired =new': 'replaced; retired',
    };
    for (const [log, expected] of Object.entries(cases)) {
      const { find, lifecycles } = replay(log);
      const retirements = buildVersionHistory(lifecycles, find('A')).versions.filter(
        ({ change }) => change === 'retired',
      );
      const actions = retirements.map((version) => describeVersionChange(version, 'decision').replace('ada ', ''));
      assert.equal(actions.join('; '), expected, log);
    }
  });
});

describe('the end of a draft', () => {
  const EDITS = 'A ok, A ok =one draft /a, A ok =two draft /b';
  const cases = [
    ['a new entry on its last day', 'A ok draft', 30, 'draft text'],
    ['an expired entry', 'A ok draft', 31, 'hidden'],
    ['an expired edit', 'A ok, A ok =new draft', 31, 'current text'],
    ['an expired retirement', 'A ok, A retired draft', 31, 'current text'],
    ['a withdrawn entry', 'A ok draft, A ok =new draft, A ok =new draft withdraw @bob', 0, 'hidden'],
    ['a withdrawn entry that is merged', 'A ok draft, A ok draft withdraw, A ok', 31, 'current text'],
    ['a withdrawal that arrives after the merge', 'A ok draft, A ok, A ok draft withdraw', 0, 'current text'],
    ['a withdrawn entry that is shared again', 'A ok draft, A ok draft withdraw, A ok draft', 0, 'draft text'],
    ['the withdrawal of the earlier of two edits', `${EDITS}, A ok =one draft /a withdraw`, 0, 'current text two'],
    ['the withdrawal of the later one', `${EDITS}, A ok =two draft /b withdraw`, 0, 'current text one'],
    [
      'two authors without a branch',
      'A ok, A ok =one draft / @bob, A ok =two draft /, A ok =two draft / withdraw @bob',
      0,
      'current text one',
    ],
  ] as const;
  for (const [title, log, days, expected] of cases)
    it(`${title}: ${expected}`, () => {
      const { fields, shown } = replay(log, days).find('A');
      const texts = [shown, fields.proposed].flatMap((version) => version?.content.split('\n\n')[1] ?? []);
      assert.equal(fields.dormant ? 'hidden' : [fields.stage, ...texts].join(' '), expected);
    });
});

describe('a chain of replacements', () => {
  const cases = [
    ['an entry on its own', 'A ok, B proposed <A', 'A', ''],
    ['a line, from its middle', 'C ok <B, A ok, D ok <C, B ok <A', 'B', 'A>B [B]>C C>D D'],
    ['successors that only the status names', 'A ok, B ok, C ok, A >B, B >C', 'A', '[A]>B B>C C'],
    ['a split that is joined again', 'A ok, B ok <A, C ok <A, D ok <B+C', 'A', '[A]>B+C B>D C>D D'],
    ['the same, from its end', 'A ok, B ok <A, C ok <A, D ok <B+C', 'D', 'A>B+C B>D C>D [D]'],
    ['one side of a split', 'A ok, B ok <A, C ok <A', 'B', 'A>B [B]'],
    ['a cycle', 'A ok, B ok <A, C ok <B, A ok <C', 'B', '[B]>C C>A A'],
  ] as const;
  for (const [title, log, name, expected] of cases)
    it(`lists ${title}`, () => {
      const { find, lifecycles } = replay(log);
      const links = listReplacementChain(lifecycles, find(name)).map(({ title: text, isSelf, successors }) =>
        [isSelf ? `[${text}]` : text, successors.map((next) => next.title).join('+')].filter(Boolean).join('>'),
      );
      assert.equal(links.join(' '), expected);
    });
});
