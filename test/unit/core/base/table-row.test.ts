import assert from 'node:assert/strict';
import { splitTableRow } from '../../../../core/base/table-row';

describe('splitTableRow', () => {
  it('splits at the pipes that are not escaped, and keeps empty cells', () => {
    assert.deepEqual(splitTableRow(String.raw` | a\|b || c\| `), ['a|b', '', 'c|']);
  });

  it('splits inside code as a code host does, unless it is asked not to', () => {
    assert.deepEqual(splitTableRow('`a|b` | c'), ['`a', 'b`', 'c']);
    assert.deepEqual(splitTableRow('`a|b` | c', true), ['`a|b`', 'c']);
  });
});
