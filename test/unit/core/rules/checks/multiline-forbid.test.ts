/** `multilineForbid` finds patterns that span a few lines. */

import assert from 'node:assert/strict';
import { checkText, createIncrementalCheck } from '../../../../../core/rules/check';
import { parseRuleFile } from '../../../../../core/rules/formats/rule-file';
import { createRuleSet, type RuleSet } from '../../../../../core/rules/rule-set';

const parse = (value: string) =>
  parseRuleFile(`---\nchecks:\n  multilineForbid: ${value}\n---\n# A rule\n`, { file: 'a.md', name: 'a' });

function createSet(value: string): RuleSet {
  const { rule, problems } = parse(value);
  assert.deepEqual(problems, []);
  assert.ok(rule);
  return createRuleSet([rule], [], '');
}

/** Lists the new violations as `line:column-endColumn`, after asserting that the editor finds the same ones. */
function find(value: string, text: string, previous: readonly string[] = []): string[] {
  const ruleSet = createSet(value);
  const { violations } = checkText(ruleSet, { path: 'A.java', text, previous });
  assert.deepEqual(createIncrementalCheck(ruleSet, 'A.java', ruleSet.rules)(text, previous).violations, violations);
  return violations.filter(({ isNew }) => isNew).map(({ line, column, endColumn }) => `${line}:${column}-${endColumn}`);
}

const EMPTY_CATCH = String.raw`'catch \{\s*\}'`;
const THROWABLE = String.raw`{ pattern: 'catch \(Throwable', unless: rethrow, lines: 2 }`;

describe('multilineForbid', () => {
  const cases: Record<string, readonly [value: string, text: string, ...positions: string[]]> = {
    'a match within one line': [EMPTY_CATCH, 'a\n} catch { }\n', '2:3-12'],
    'a match across lines, at its first line': [EMPTY_CATCH, 'a\n} catch {\n\n}\ncatch {\r\n}', '2:3-10', '5:1-8'],
    'no match': [EMPTY_CATCH, 'catch {\n  log();\n}\n'],
    'a match of five lines': [EMPTY_CATCH, 'catch {\n\n\n\n}', '1:1-8'],
    'no match of six lines': [EMPTY_CATCH, 'catch {\n\n\n\n\n}'],
    'a match whose only literal is in its last line': [
      String.raw`'\w\(\n.*\n *secret'`,
      'a\nf(\nb,\n secret)',
      '2:1-3',
    ],
    'a pattern without a literal': [String.raw`'\{\s*\}'`, 'a {\n}\nb { c }\n', '1:3-4'],
    'leading blank lines only once': [String.raw`'^\s*goto'`, 'a\n\n\n  goto b\n', '4:3-7'],
    'blank lines': [String.raw`'\n\n\n'`, 'a\n\n\nb\n\nc\n', '1:2-2'],
    'unless in the next line': [THROWABLE, 'catch (Throwable t) {\n  rethrow(t);\n'],
    'unless in the comment above': [THROWABLE, '// No rethrow here\ncatch (Throwable t) {\n'],
    'unless that is too far down': [THROWABLE, 'catch (Throwable t) {\n  log(t);\n  rethrow(t);\n', '1:1-17'],
    'unless that belongs to the next match': [
      String.raw`{ pattern: 'catch \(Throwable', unless: rethrow }`,
      'catch (Throwable t) {}\ncatch (Throwable t) {\n  rethrow(t);\n',
      '1:1-17',
    ],
    'unless below a skipped match': [
      String.raw`{ pattern: 'catch \(Throwable', unless: rethrow, skip: comments }`,
      'catch (Throwable t) {\n  // or catch (Throwable e)\n  rethrow(t);\n',
    ],
    'unless within a match that overlaps the next': [String.raw`{ pattern: 'a\n.*', unless: fine }`, 'a\nfine a\nb\n'],
    'unless in the code above': [THROWABLE, 'rethrow(s);\ncatch (Throwable t) {\n', '2:1-17'],
    'an unless that spans lines': [
      String.raw`{ pattern: 'lock\(', unless: ';\s*try' }`,
      'lock();\ntry {\nlock();',
      '3:1-6',
    ],
    'a match after a skipped one': [
      `{ pattern: ${EMPTY_CATCH}, skip: [comments] }`,
      '/* catch {} */ catch {\n}',
      '1:16-23',
    ],
    'a match below a skipped one': [
      `{ pattern: ${EMPTY_CATCH}, skip: [comments] }`,
      '// catch {}\ncatch {\n}',
      '2:1-8',
    ],
    'a file that lacks "when"': [`{ pattern: ${EMPTY_CATCH}, when: strict }`, 'catch {\n}'],
    'an ignore comment': [EMPTY_CATCH, '// ctx-ignore a: nothing to do\ncatch {\n}'],
  };
  for (const [title, [value, text, ...positions]] of Object.entries(cases))
    it(`handles ${title}`, () => assert.deepEqual(find(value, text), positions));

  it('reports an old line once a change below it makes it a violation', () => {
    const approved = 'catch (Throwable t) {\n  rethrow(t);\n';
    const swallowed = 'catch (Throwable t) {\n  log(t);\n';
    assert.deepEqual(find(THROWABLE, swallowed, [approved]), ['1:1-17']);
    assert.deepEqual(find(THROWABLE, `a\n${swallowed}`, [swallowed]), []);
  });

  it('tells two matches apart by all of their lines, but not by their indentation', () => {
    const value = String.raw`'import \{[^}]*\bold\w+'`;
    const before = 'import {\n  oldA,\n}\n';
    const after = 'import {\n  newA,\n}\nimport {\n  oldB,\n}\n';
    assert.deepEqual(find(value, after, [before]), ['4:1-9']);
    assert.deepEqual(find(value, '  import {\n    oldA,\n    newA,\n  }\n', [before]), []);
  });

  it('ends a match with its window, even if the pattern could run to the end of the file', () => {
    const text = `${'abc\n'.repeat(20)}xyz`;
    const { violations } = checkText(createSet(`'(?s)abc(?:.*xyz)?'`), { path: 'A.java', text });
    assert.deepEqual(
      violations.map(({ followingLines = [] }) => followingLines.length),
      [...Array.from({ length: 16 }, () => 0), 4, 3, 2, 1],
    );
  });

  for (const [value, message] of [
    ['{ pattern: a, lines: 1 }', /from 2 to 20/],
    ['{ pattern: a, lines: 21 }', /from 2 to 20/],
    ['{ pattern: a, lines: few }', /from 2 to 20/],
    ['{ pattern: a, fix: b }', /Only forbid can have a fix/],
    [String.raw`'a\n\z'`, /can't use/],
  ] as const)
    it(`rejects ${value}`, () => assert.match(parse(value).problems[0]?.message ?? '', message));
});
