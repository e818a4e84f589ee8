/** Rules come from other projects, so a small rule file must not be able to consume much time or memory. */

import assert from 'node:assert/strict';
import v8 from 'node:v8';
import vm from 'node:vm';
import { parseRulesConfig } from '../../../../core/rules/formats/config';
import { parseRuleFolders } from '../../../../core/rules/formats/rule-folder';
import { compilePattern } from '../../../../core/rules/patterns/patterns';
import { assertFast } from '../../../support/rules';

/** Expands to 128 globs with 4,864 characters. */
const LARGE_GLOB = '{a,b}'.repeat(7) + 'x'.repeat(31);

function measureHeap(): number {
  v8.setFlagsFromString('--expose-gc');
  (vm.runInNewContext('gc') as () => void)();
  return process.memoryUsage().heapUsed;
}

describe('the cost of untrusted rules', () => {
  it('shares one memory limit between the caches of all patterns', () => {
    // On random text, these patterns reach a new automaton state at every position.
    let seed = 1;
    const text = Array.from({ length: 15_000 }, () => {
      seed = (seed * 48_271) % 2_147_483_647;
      return seed & 64 ? 'a' : 'b';
    }).join('');
    const patterns = Array.from({ length: 12 }, (_, index) => compilePattern(`a[ab]{${20 + index}}[cd]`, 'forbid'));
    const before = measureHeap();
    for (const pattern of patterns) assert.equal(pattern.test(text), false);
    const used = measureHeap() - before;
    assert.ok(used < 48 * 1024 * 1024, `retained ${used} bytes`);
    for (const pattern of patterns) assert.equal(pattern.test(`${'a'.repeat(40)}c`), true);
  });

  it('limits the globs of all exceptions together', () => {
    const exception = `- { rule: a, reason: b, paths: '${LARGE_GLOB}' }\n`;
    const { config, problems } = parseRulesConfig(`exceptions:\n${exception.repeat(12)}`);
    assert.equal(config.exceptions.length, 10);
    assert.equal(problems[0]?.line, 12);
  });

  it('counts invalid patterns and globs toward the size limit, because compiling them takes time too', () => {
    for (const setting of [`globs: ['${LARGE_GLOB}', '[z-a]']`, "forbid: 'x{999}|'"]) {
      const read = (): Buffer => Buffer.from(`---\n${setting}\n---\n# Title`);
      const files = Array.from({ length: 120 }, (_, index) => ({
        file: `${index}.md`,
        pathInFolder: `${index}.md`,
        read,
      }));
      assert.match(parseRuleFolders(files).problems.at(-1)?.message ?? '', /later rules were not read/);
    }
  });

  it('rejects character classes that are slow to compile, and accepts ordinary ones', () => {
    const slow = [
      `(?i)${'[B-\u{1E942}]'.repeat(160)}`,
      `(?si:${String.raw`[\--\x{1E942}]`.repeat(60)})`,
      `[${String.raw`\pL`.repeat(330)}]`,
    ];
    assertFast(() => {
      for (const source of slow) assert.throws(() => compilePattern(source, 'forbid'), { code: 'bad_data' });
    });
    for (const source of [String.raw`(?i)[\x{80}-\x{10FFFF}]{10}`, '(?i)[а-я一-龥😀-🙏]', String.raw`\p{Lu}\pL{100}`]) {
      compilePattern(source, 'forbid');
    }
  });
});
