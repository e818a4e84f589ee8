import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import type { FileCheck } from '../../../../../core/rules/checks/check-kind';
import { createPatternSearch } from '../../../../../core/rules/checks/pattern-search';
import { compilePattern, createPatternFilter, type Pattern } from '../../../../../core/rules/patterns/patterns';
import { scaled } from '../../../../support/scale';

function tryCompile(source: string): Pattern | undefined {
  try {
    return compilePattern(source, 'forbid');
  } catch (error) {
    if (error instanceof HubError) return undefined;
    throw error;
  }
}

describe('required literals', () => {
  it('picks the longest text that every match contains', () => {
    const cases = {
      [String.raw`\bos\.Setenv\(`]: String.raw`os\.Setenv\(`,
      [String.raw`^\s*(?:var|const) x`]: 'var|const',
      'colou?r': 'colo',
      '(?P<word>abc)+d': 'abc',
      '(?i)todo': 'todo',
      '(abcd)?ef': undefined,
      'abc|d': undefined,
      [String.raw`\x41bc`]: undefined,
    };
    for (const [source, expected] of Object.entries(cases)) {
      assert.equal(compilePattern(source, 'forbid').requiredLiterals?.source, expected, source);
    }
  });

  it('never changes which lines a search finds', async () => {
    const syntax = String.raw`( (?: (?i) (?i: (?-i) (?P<n> ) ) | * + ? {2} {0,1} {0} { . ^ $ \b \. \s \x61 \141 \Qa(\E [ab] [|)] é 😀`;
    const words = ['abc', 'abc', 'ab', 'c', 'ask', 'ASK', '.'];
    const join = (parts: readonly string[], maxLength: number) =>
      fc.array(fc.constantFrom(...parts), { minLength: 1, maxLength, size: 'max' }).map((list) => list.join(''));
    const sources = join([...syntax.split(' '), ...words, ...words, ...words], 6);
    const texts = join([...words, 'a\u017F\u212A', 'é', '😀', '{', ' ', '\n', '\n', '\n'], 150);
    let matchesWithLiterals = 0;
    // Patterns share one scan for their literals, in which one must not hide another.
    const property = fc.property(fc.array(sources, { minLength: 1, maxLength: 4 }), texts, (sourceList, text) => {
      const patterns = sourceList
        .flatMap((source) => tryCompile(source) ?? [])
        .filter(({ requiredLiterals }) => requiredLiterals !== undefined);
      const lines = text.split('\n');
      const check = { linePatterns: patterns } as unknown as FileCheck;
      const found = createPatternSearch([check], createPatternFilter(patterns))(text, () => lines);
      for (const pattern of patterns) {
        const expected = lines.flatMap((line, index) => (pattern.test(line) ? [index + 1] : []));
        assert.deepEqual(
          found.findLineMatches(pattern).map(({ line }) => line),
          expected,
        );
        matchesWithLiterals += expected.length;
      }
    });
    await fc.assert(property, { numRuns: scaled(1500, 100_000) });
    assert.ok(matchesWithLiterals > 100);
  });
});
