/** Which new versions count as a correction of a hidden entry, and which would only publish it again. */

import assert from 'node:assert/strict';
import { keepsAllLines } from '../../../../hub/server/repeated-versions';

const CASES: readonly (readonly [change: string, hidden: string, text: string, isKept: boolean])[] = [
  ['a new status', 'Doors\n\nShut them.\n\n**Status**: Proposed', 'Doors\n\nShut them.\n\n**Status**: Accepted', true],
  ['a confirmation', 'Doors\n\n**Confirmed**: 2026-01-01', 'Doors\n\n**Confirmed**: 2027-01-01', true],
  ['a ticked box', 'Doors\n\n- [ ] Oil them', 'Doors\n\n- [x] Oil them', true],
  ['a new line', 'Doors\n\nShut them.', 'Doors\n\nKnock.\n\nShut them.', true],
  ['a longer line', 'Doors\n\nShut them.', 'Doors\n\nShut them. Knock.', true],
  ['other indentation', 'Doors\n\n- Oil them', 'Doors\n\n  - Oil them ', true],
  ['another title', 'Doors\n\nShut them.', 'Gates\n\nShut them.', false],
  ['a removed line', 'Doors\n\nShut them.\n\nThe code is 1234.', 'Doors\n\nShut them.', false],
  ['a removed line that is part of a word', 'Doors\n\nAsk:\n\nAnn', 'Doors\n\nAsk:\n\nAs plAnned', false],
  ['another symbol', 'Alert if disk > 5', 'Alert if disk < 5', false],
  ['another question', 'Doors\n\n**Questions**: Who sued us?', 'Doors\n\n**Questions**: Who oils them?', false],
];

describe("a hidden version's lines", () => {
  for (const [change, hidden, text, isKept] of CASES)
    it(`are ${isKept ? 'all' : 'not all'} kept after ${change}`, () =>
      assert.equal(keepsAllLines(text, hidden), isKept));
});
