/** Which earlier text Show History compares a version with. */

import assert from 'node:assert/strict';
import type { Version } from '../../../../core/model/lifecycle/lifecycle';
import { findVersionChange } from '../../../../extension/feed/entries/entry-page';

const create = (id: string, content: string, draft?: string): Version => ({
  id,
  content,
  origin: 'shop',
  type: 'decision',
  sequence: 1,
  timestamp: '',
  ...(draft !== undefined && { meta: { draft } }),
});

describe("a version's change", () => {
  const versions = [
    create('first', 'A'),
    create('ada', 'B', 'one'),
    create('bob', 'C', 'two'),
    create('ada again', 'D', 'one'),
    create('merged', 'D'),
  ] as const;

  for (const [id, expected] of [
    ['first', undefined],
    ['bob', 'first'],
    ['ada again', 'ada'],
    ['merged', 'first'],
  ] as const)
    it(`of "${id}" is relative to ${expected ?? 'nothing'}`, () => {
      assert.equal((findVersionChange({ versions }, id)?.before as Version | undefined)?.id, expected);
    });
});
