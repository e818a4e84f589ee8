import assert from 'node:assert/strict';
import { parseDocument } from 'yaml';
import { parseYaml } from '../../../../core/base/parse-yaml';
import { readFrontMatter } from '../../../../core/documents/records/formats/front-matter-fields';

describe('parsing YAML', () => {
  it('finds the same duplicate keys as the library', () => {
    for (const text of [
      'a: 1\n"a": 2',
      'a:\n  - {b: 1, b: 2}',
      'a: {b: 1}\nc: {b: 1}',
      '1: a\n"1": b',
      '1: a\n01: b',
    ]) {
      const [actual, expected] = [parseYaml, parseDocument].map((parse) => parse(text).errors.map(({ pos }) => pos[0]));
      assert.deepEqual(actual, expected, text);
    }
  });

  it('takes no longer for one long map than for many short ones', () => {
    const measure = (mapSize: number): number => {
      const lines = Array.from({ length: 15_000 }, (_, i) => (i % mapSize === 0 ? `map${i}:` : `  key${i}: x`));
      const start = process.cpuUsage();
      assert.equal(readFrontMatter(`---\n${lines.join('\n')}\n---\n`).settings.length, lines.length / mapSize);
      return process.cpuUsage(start).user;
    };
    assert.ok(3 * measure(100) > measure(15_000));
  });
});
