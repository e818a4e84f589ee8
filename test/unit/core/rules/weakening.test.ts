import assert from 'node:assert/strict';
import { parseRulesConfig } from '../../../../core/rules/formats/config';
import { parseRuleFolders } from '../../../../core/rules/formats/rule-folder';
import { createRuleSet } from '../../../../core/rules/rule-set';
import { findWeakenings, type RuleSnapshot } from '../../../../core/rules/weakening';

interface Setup {
  readonly name?: string;
  readonly globs?: string;
  readonly check?: string;
  readonly severity?: string;
  readonly title?: string;
  /** The fields of an exception, besides its rule and reason. */
  readonly exception?: string;
}

function createSnapshot(setup: Setup): RuleSnapshot {
  const { name = 'sql', globs = "'db/*.sql'", check = 'forbid: bad', severity = 'error', title = 'No bad' } = setup;
  const text = `---\nglobs: [${globs}]\n${check}\nseverity: ${severity}\n---\n# ${title}\n`;
  const file = { file: `.context/rules/${name}.md`, pathInFolder: `${name}.md`, read: () => Buffer.from(text) };
  const { rules, problems } = parseRuleFolders([file]);
  const exceptions = `exceptions:\n  - { rule: ${name}, reason: Why${setup.exception ?? ''} }\n`;
  const { config } = parseRulesConfig(setup.exception === undefined ? '' : exceptions);
  return { config, problems, set: createRuleSet(rules, config.exceptions, '2030-01-01') };
}

const UNLESS = 'forbid:\n  pattern: bad\n  unless: fine';
const skipping = (kind: string, skip: string): Setup => ({ check: `${kind}:\n  pattern: bad\n  skip: [${skip}]` });
const also = (fields: string): Setup => ({ check: `alsoChange: { files: a, ${fields} }` });
const spanning = (fields: string): Setup => ({ check: `multilineForbid: { pattern: bad, ${fields} }` });
const CASES: Record<string, readonly [before: Setup, after: Setup, ...kinds: string[]]> = {
  'a new title': [{}, { title: 'Never bad' }],
  'a new name': [{}, { name: 'other' }],
  'a higher severity': [{ severity: 'warning' }, {}],
  'a lower severity': [{}, { severity: 'warning' }, 'downgraded'],
  'a new name and a lower severity': [{}, { name: 'other', severity: 'warning' }, 'downgraded'],
  'a new name and pattern': [{}, { name: 'other', check: 'forbid: worse' }, 'removed'],
  'a wider glob': [{}, { globs: "'db/**/*.{sql,psql}'" }],
  'no globs': [{}, { globs: '' }],
  'a dropped exclusion': [{ globs: "'db/*.sql', '!old*'" }, {}],
  'a narrower glob': [{}, { globs: "'db/v*.sql'" }, 'narrowed'],
  'a glob that loses its depth': [{ globs: "'*.sql'" }, { globs: "'/*.sql'" }, 'narrowed'],
  'a glob that loses an alternative': [{ globs: "'db/*.{sql,psql}'" }, {}, 'narrowed'],
  'globs for a rule that had none': [{ globs: '' }, {}, 'narrowed'],
  'a new exclusion': [{}, { globs: "'db/*.sql', '!old*'" }, 'narrowed'],
  'another pattern': [{}, { check: 'forbid: [worse, bad]' }],
  'a changed pattern': [{}, { check: 'forbid: badly' }, 'changed'],
  'a dropped pattern': [{ check: 'forbid: [worse, bad]' }, {}, 'changed'],
  'another kind of check': [{}, { check: 'require: bad' }, 'changed'],
  'a misspelled setting': [{}, { check: 'verboten: bad' }, 'changed'],
  'a new message': [{}, { check: 'forbid:\n  pattern: bad\n  message: Why' }],
  'a new unless': [{}, { check: UNLESS }, 'changed'],
  'a dropped unless': [{ check: UNLESS }, {}],
  'a new skip': [{}, { check: 'forbid:\n  pattern: bad\n  skip: [tests]' }, 'changed'],
  'fewer skipped places': [skipping('forbid', 'tests, comments'), skipping('forbid', 'tests')],
  'fewer alternatives in unless': [{ check: 'forbid:\n  pattern: bad\n  unless: [fine, good]' }, { check: UNLESS }],
  'a required pattern that a comment can now meet': [
    skipping('require', 'comments'),
    { check: 'require: bad' },
    'changed',
  ],
  'a required pattern that a comment can no longer meet': [{ check: 'require: bad' }, skipping('require', 'comments')],
  'a required pattern that now skips tests': [{ check: 'require: bad' }, skipping('require', 'tests'), 'changed'],
  'fewer ways to meet a rule': [{ check: 'requireChange: [a, b]' }, { check: 'requireChange: a' }],
  'a dropped exclusion from the ways to meet a rule': [
    { check: "requireChange: [a, '!a/b']" },
    { check: 'requireChange: a' },
    'changed',
  ],
  'a lower limit': [{ check: 'maxLines: 500' }, { check: 'maxLines: 90' }],
  'a higher limit': [{ check: 'maxLines: 90' }, { check: 'maxLines: 500' }, 'changed'],
  'more forbidden changes': [{ check: 'forbidChange: [edit]' }, { check: 'forbidChange: [edit, delete]' }],
  'fewer forbidden changes': [{ check: 'forbidChange: [edit, delete]' }, { check: 'forbidChange: [edit]' }, 'changed'],
  'more ways to meet a rule': [{ check: 'requireChange: a' }, { check: 'requireChange: [a, b]' }, 'changed'],
  'a condition for a required change': [{ check: 'requireChange: a' }, also('on: add'), 'changed'],
  'fewer changes that need another': [also('on: [add, edit]'), also('on: add'), 'changed'],
  'more changes that need another': [also('on: add'), also('message: Why')],
  'more ways to meet alsoChange': [also('on: add'), { check: 'alsoChange: { files: [a, b], on: add }' }, 'changed'],
  'a new condition on lines': [also('on: add'), also('on: add, addedLine: x'), 'changed'],
  'a dropped condition on lines': [also('on: add, addedLine: x, skip: tests'), also('on: add')],
  'another condition on lines': [also('addedLine: x'), also('addedLine: [x, y], removedLine: z')],
  'fewer lines that need a change': [also('addedLine: x, removedLine: x'), also('addedLine: x'), 'changed'],
  'a new skip for lines': [also('addedLine: x'), also('addedLine: x, skip: tests'), 'changed'],
  'another exempt author': [also('exceptAuthors: a'), also('exceptAuthors: [a, b]'), 'changed'],
  'fewer exempt authors': [also('exceptAuthors: [a, b]'), also('exceptAuthors: a')],
  'an author who may change frozen files': [{ check: 'forbidChange: edit' }, { check: 'onlyChangedBy: a' }, 'changed'],
  'another author who may change files': [{ check: 'onlyChangedBy: a' }, { check: 'onlyChangedBy: [a, b]' }, 'changed'],
  'fewer authors who may change files': [{ check: 'onlyChangedBy: [a, b]' }, { check: 'onlyChangedBy: a' }],
  'fewer reserved changes': [
    { check: 'onlyChangedBy: a' },
    { check: 'onlyChangedBy: { authors: a, on: edit }' },
    'changed',
  ],
  'fewer lines for a pattern': [spanning('lines: 3'), spanning('lines: 2'), 'changed'],
  'more lines for a pattern': [spanning('lines: 3'), spanning('lines: 10')],
  'more lines for unless': [spanning('unless: ok, lines: 2'), spanning('unless: ok'), 'changed'],
  'a new unless across lines': [spanning('lines: 2'), spanning('lines: 2, unless: ok'), 'changed'],
  'an invalid pattern': [{}, { check: "forbid: '('" }, 'invalid'],
  'a new exception': [{}, { exception: '' }, 'turned-off'],
  'an exception with more paths': [{ exception: ', paths: [a]' }, { exception: ', paths: [a, b]' }, 'turned-off'],
  'an exception with fewer paths': [{ exception: ', paths: [a, b]' }, { exception: ', paths: [a]' }],
  'an exception that loses an exclusion': [
    { exception: ", paths: [a, '!a/b']" },
    { exception: ', paths: [a]' },
    'turned-off',
  ],
  'a longer exception': [{ exception: ', until: 2030-02-01' }, { exception: ', until: 2030-03-01' }, 'turned-off'],
  'a shorter exception': [{ exception: '' }, { exception: ', until: 2030-03-01' }],
  'a dropped exception': [{ exception: '' }, {}],
};

describe('weakened rules', () => {
  for (const [name, [before, after, ...expected]] of Object.entries(CASES)) {
    it(`${expected.length === 0 ? 'accepts' : 'reports'} ${name}`, () => {
      const snapshots = [createSnapshot(before), createSnapshot(after)] as const;
      assert.deepEqual(snapshots[0].problems, []);
      assert.deepEqual(
        findWeakenings(...snapshots, []).map(({ kind }) => kind),
        expected,
      );
    });
  }

  it('says that the check in its message is the previous one', () => {
    const [weakening] = findWeakenings(createSnapshot({}), createSnapshot({ check: 'forbid: worse' }), []);
    assert.equal(weakening?.message, 'Changes a check of sql (previously: Forbids: bad)');
  });
});
