import assert from 'node:assert/strict';
import { compilePattern } from '../../../../../core/rules/patterns/patterns';

const hasAnchors = (source: string): boolean => compilePattern(source, 'multilineForbid', 'text').hasTextAnchors;

describe("a pattern's text anchors", () => {
  it('are found in escapes and flags', () => {
    for (const source of ['\\Ax', 'x\\z', '\\\\\\Ax', '(?-m)^x', '(?i-sm:^x)', '(?-mi)^x'])
      assert.ok(hasAnchors(source), source);
  });

  it('are not found in plain text', () => {
    const sources = [
      'python -m pip',
      'text-sm',
      '--image',
      '[a-m]',
      'C:\\\\Apps',
      '\\Q(?-m)\\A\\E',
      '\\(?-m',
      '(?:-m)',
    ];
    assert.deepEqual(sources.filter(hasAnchors), []);
  });
});
