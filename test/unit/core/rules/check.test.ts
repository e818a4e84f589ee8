import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { AGENTS } from '../../../../core/client/agent-files/agent-configs';
import { checkText, createIncrementalCheck } from '../../../../core/rules/check';
import { findWrongExamples } from '../../../../core/rules/rule-examples';
import { getRulesForPath } from '../../../../core/rules/rule-set';
import { assertFast, makeRule, makeRuleSet } from '../../../support/rules';

function check(settings: string, text: string, ...previous: string[]) {
  return checkText(makeRuleSet([makeRule('team/x', settings)]), { path: 'a.md', text, previous });
}

const findNewLines = (...args: Parameters<typeof check>): number[] =>
  check(...args)
    .violations.filter(({ isNew }) => isNew)
    .map(({ line }) => line);

describe('checking a text', () => {
  it('locates the first match of each line', () => {
    const { violations } = check("forbid: ['b+$', '^c']", '\uFEFFabb\r\nba\r\ncc');
    assert.deepEqual(
      violations.map(({ line, column, endColumn }) => [line, column, endColumn]),
      [
        [1, 2, 4],
        [3, 1, 2],
      ],
    );
    assert.deepEqual(findNewLines("forbid: '\\Ab'", 'a\nb'), [2]);
    assert.deepEqual(findNewLines("forbid: 'a\\s+b'", 'a\nb'), []);
    assert.deepEqual(findNewLines("forbid: '^$'", 'a\n\nb\n'), [2]);
  });

  it("doesn't count moved, reindented or converted lines as new", () => {
    assert.deepEqual(findNewLines('forbid: bad', 'a\r\n  bad 2\r\nbad 1\r\nbad 3', 'bad 1\nbad 2\na'), [4]);
  });

  it('distinguishes a new line from an identical old one by its context', () => {
    assert.deepEqual(findNewLines('forbid: bad', 'a\nbad\nb\nc\nbad\nd', 'a\nb\nc\nbad\nd'), [2]);
    assert.deepEqual(findNewLines('forbid: bad', 'a\nbad\nb\nc\nbad\nd', 'a\nbad\nb\nc\nd'), [5]);
  });

  it('reports exactly the inserted violations', async () => {
    await fc.assert(
      fc.property(fc.array(fc.constantFrom('none', 'old', 'new', 'removed'), { maxLength: 30 }), (kinds) => {
        const render = (present: string[]): string[] =>
          kinds.flatMap((kind, index) => [
            `line ${index}`,
            ...(present.includes(kind) ? [kind === 'removed' ? 'bad too' : 'bad'] : []),
          ]);
        const current = render(['old', 'new']);
        const expected = kinds.flatMap((kind, index) => (kind === 'new' ? [current.indexOf(`line ${index}`) + 2] : []));
        assert.deepEqual(
          findNewLines('forbid: bad', current.join('\n'), render(['old', 'removed']).join('\n')),
          expected,
        );
      }),
    );
  });

  it('during a merge, reports only what neither side had', () => {
    assert.deepEqual(findNewLines('forbid: bad', 'bad 1\nbad 2\nbad 3', 'bad 1', 'bad 2'), [3]);
  });

  it('fails require for a new file, or when the last match is removed', () => {
    const settings = "require: '^USER \\w+$'";
    assert.deepEqual(findNewLines(settings, ''), [1]);
    assert.deepEqual(findNewLines(settings, 'FROM a', 'FROM a\nUSER app'), [1]);
    assert.deepEqual(findNewLines(settings, 'FROM b', 'FROM a'), []);
    assert.deepEqual(findNewLines(settings, 'FROM a\r\nUSER app\r\n'), []);
    assert.deepEqual(findNewLines(settings, 'FROM a\n\n# ctx-ignore x: runs as root'), []);
  });

  it('accepts an ignore comment in any letter case', () => {
    for (const comment of ['-- CTX-IGNORE X: vendor format', '-- Ctx-Ignore x: vendor format'])
      assert.deepEqual(check('forbid: bad', `bad ${comment}`).violations, [], comment);
  });

  it('applies an ignore comment to its line or the next, and only with a reason', () => {
    const text = [
      'bad /* ctx-ignore x: vendor format */',
      'bad',
      'bad',
      '# ctx-ignore other, Team/X: both',
      'bad',
      'bad # ctx-ignore x',
      '<!-- ctx-ignore x: -->',
      'Add a ctx-ignore comment here.',
    ].join('\n');
    const { violations, ignores } = check('forbid: bad', text);
    assert.deepEqual(
      violations.map(({ line }) => line),
      [2, 3, 6],
    );
    assert.deepEqual(
      ignores.map(({ line, reference, state, reason }) => [line, reference, state, reason]),
      [
        [1, 'x', 'used', 'vendor format'],
        [4, 'other', 'unused', 'both'],
        [4, 'team/x', 'used', 'both'],
        [6, 'x', 'no-reason', ''],
        [7, 'x', 'no-reason', ''],
      ],
    );
  });

  it('lets a comment beside a violation allow only that violation', () => {
    const cases = [
      ['bad # ctx-ignore x: why', [2]],
      ['/* ctx-ignore x: why */ bad', [2]],
      ['call( # ctx-ignore x: why', []],
      ['# ctx-ignore x: bad is fine here', []],
    ] as const;
    for (const [line, expected] of cases) assert.deepEqual(findNewLines('forbid: bad', `${line}\nbad`), expected, line);
  });

  it('reports an ignore comment that a change made unnecessary', () => {
    const before = '# ctx-ignore x: legacy\nbad';
    const describeIgnores = (text: string) =>
      check('forbid: bad', text, before).ignores.map(({ state, isNew }) => [state, isNew]);
    assert.deepEqual(describeIgnores(`a\n${before}`), [['used', false]]);
    assert.deepEqual(describeIgnores(before.replace('bad', 'good')), [['unused', true]]);
  });

  it('reports a violation whose ignore comment was removed or lost its reason', () => {
    const before = '# ctx-ignore x: legacy\nbad';
    assert.deepEqual(findNewLines('forbid: bad', 'bad', before), [1]);
    assert.deepEqual(findNewLines('forbid: bad', '# ctx-ignore x\nbad', before), [2]);
    assert.deepEqual(findNewLines('require: good', 'bad', before), [1]);
    assert.deepEqual(findNewLines('forbid: bad', `${before}\n\nbad`, 'bad\n\nbad'), []);
  });

  it('skips the generated block only in instruction files for agents', () => {
    const set = makeRuleSet([makeRule('x', 'forbid: bad')]);
    const findLines = (path: string, text: string): number[] =>
      checkText(set, { path, text }).violations.map(({ line }) => line);
    const text = 'bad\n<!-- ctx:agent begin -->\nbad\n<!-- ctx:agent end -->\nbad';
    for (const file of [...Object.values(AGENTS).flatMap(({ instructionFiles: reads }) => reads), 'web/AGENTS.md'])
      assert.deepEqual(findLines(file, text), [1, 5], file);
    for (const file of ['README.md', 'docs/NOT-AGENTS.md']) assert.deepEqual(findLines(file, text), [1, 3, 5], file);
    assert.deepEqual(findLines('AGENTS.md', '<!-- ctx:agent begin -->\nbad'), [2]);
  });

  it('tests examples', () => {
    const rule = makeRule('x', 'forbid: bad\nexamples: { pass: [good, bad], fail: [bad, fine] }');
    assert.deepEqual(
      findWrongExamples(rule).map(({ line, message }) => [line, /"(\w+)"/.exec(message)?.[1]]),
      [
        [3, 'bad'],
        [3, 'fine'],
      ],
    );
  });

  it('tests examples that are commit messages or changed paths', () => {
    const cases = [
      ["forbidCommit: '^WIP'", 'Fix it', 'WIP'],
      ["requireCommit: '^Refs: '", 'Fix\\n\\nRefs: 7', 'Fix'],
      ['globs: db/\nforbidChange: edit', 'add db/1.sql', 'db/1.sql'],
      ['globs: src/\nrequireChange: changes/', 'src/a.ts, add changes/a.md', 'src/a.ts, delete changes/a.md'],
    ] as const;
    for (const [settings, good, bad] of cases) {
      const countProblems = (pass: string, fail: string): number =>
        findWrongExamples(makeRule('x', `${settings}\nexamples: { pass: "${pass}", fail: "${fail}" }`)).length;
      assert.deepEqual([countProblems(good, bad), countProblems(bad, good)], [0, 2], settings);
    }
  });

  it('finds the same violations in a long run, which combines the patterns', () => {
    const patterns = ['(?i)\\bone\\b', '^two', 'three$', 'fo+ur', '\\Afive', 's.x', 'absent'];
    const set = makeRuleSet(patterns.map((pattern, index) => makeRule(`r${index}`, `forbid: '${pattern}'`)));
    const listRules = (text: string): string[] =>
      checkText(set, { path: 'a', text }).violations.map(({ rule }) => rule.name);
    const text = 'ONE\ntwo\nthree\nfoour\nfive\nsix\nABSENT\n';
    const expected = ['r0', 'r1', 'r2', 'r3', 'r4', 'r5'];
    assert.deepEqual(listRules(text), expected);
    assert.deepEqual(listRules('filler '.repeat(200_000)), []);
    assert.deepEqual(listRules(text), expected);
  });

  it('takes linear time', () => {
    assertFast(() => assert.deepEqual(findNewLines("forbid: '(a+)+$'", `${'a'.repeat(50_000)}!`), []));
    assertFast(() => assert.deepEqual(findNewLines("forbid: 'a.*b|a'", 'a'.repeat(50_000)), [1]));
    assertFast(() => assert.equal(findNewLines('forbid: a', 'a\n'.repeat(20_001), 'a\n'.repeat(20_000)).length, 1));
    assertFast(() => check('forbid: a', `ctx-ignore ${'a,'.repeat(50_000)}\n${'ctx-ignore x: a\n'.repeat(20_000)}`));
  });
});

describe('the rules for a path', () => {
  const rules = [
    makeRule('team/sql', 'globs: *.sql'),
    makeRule('team/log'),
    makeRule('other/log'),
    makeRule('sql', 'globs: db/'),
  ];
  const listIds = (config: string, path: string, today?: string): string[] =>
    getRulesForPath(makeRuleSet(rules, config, today), path).map(({ id }) => id);

  it('prefers a local rule to a followed one of the same name', () => {
    assert.deepEqual(listIds('', 'db/a.sql'), ['sql', 'team/log', 'other/log']);
    assert.deepEqual(listIds('', 'a.sql'), ['team/log', 'other/log']);
    assert.deepEqual(
      makeRuleSet(rules).shadowed.map(({ rule }) => rule.id),
      ['team/sql'],
    );
  });

  it('applies an exception by ID or name, to its paths, through its last day', () => {
    const config = 'exceptions: [{ rule: team/log, reason: r, paths: old/, until: 2030-06-15 }]';
    assert.deepEqual(listIds(config, 'old/a'), ['other/log']);
    assert.deepEqual(listIds(config, 'new/a'), ['team/log', 'other/log']);
    assert.deepEqual(listIds(config, 'old/a', '2030-06-16'), ['team/log', 'other/log']);
    assert.deepEqual(listIds('exceptions: [{ rule: log, reason: r }]', 'a'), []);
  });

  it('warns about expired and unused exceptions', () => {
    const config = 'exceptions:\n- { rule: log, reason: r, until: 2030-06-14 }\n- { rule: gone, reason: r }';
    assert.deepEqual(
      makeRuleSet(rules, config).problems.map(({ line, severity }) => [line, severity]),
      [
        [2, 'warning'],
        [3, 'warning'],
      ],
    );
  });
});

describe('checking a text while it is edited', () => {
  it('gives the same results as checking each version from scratch', async () => {
    const set = makeRuleSet([
      makeRule('bad', "forbid: ['bad', '^x$']"),
      makeRule('empty', String.raw`forbid: ['^$', '\Aok\z']`),
      makeRule('both', "forbid: '😀.'\nrequire: 'ok\\s+bad'"),
    ]);
    const pieces = ['bad', 'ok', 'x', ' ', '😀', '\n', '\n', '\r\n', '\r', 'ctx-ignore bad', ': why'];
    const texts = fc.array(fc.constantFrom(...pieces), { maxLength: 20 }).map((parts) => parts.join(''));
    await fc.assert(
      fc.property(fc.array(fc.tuple(texts, fc.array(texts, { maxLength: 2 })), { maxLength: 5 }), (edits) => {
        const recheck = createIncrementalCheck(set, 'a.md', set.rules);
        for (const [text, previous] of edits) {
          assert.deepEqual(recheck(text, previous), checkText(set, { path: 'a.md', text, previous }));
        }
      }),
    );
  });

  it('finds the missing patterns in a long text, where they are combined', () => {
    const patterns = ['one', 'x\\s+one', '^two$', 'three', '\\Aone', 'e\\ntwo', 'fo.r'];
    const set = makeRuleSet(patterns.map((pattern, index) => makeRule(`r${index}`, `require: '${pattern}'`)));
    const { violations } = createIncrementalCheck(set, 'a.md', set.rules)(`${'x'.repeat(1_000_000)}\none\ntwo`, []);
    assert.deepEqual(
      violations.map(({ pattern }) => pattern),
      ['three', '\\Aone', 'fo.r'],
    );
  });

  it('runs patterns only on the lines that changed', () => {
    const set = makeRuleSet([makeRule('bad', 'forbid: bad')]);
    const scanned: string[] = [];
    const filterPatterns: typeof set.filterPatterns = (text, patterns) => {
      scanned.push(text);
      return set.filterPatterns(text, patterns);
    };
    const recheck = createIncrementalCheck({ ...set, filterPatterns }, 'a.md', set.rules);
    for (const text of ['a\nbad\nc', 'new\na\nbad\nc']) recheck(text, ['a\nbad\nc']);
    assert.deepEqual(scanned, ['a\nbad\nc', '', 'new']);
  });
});
