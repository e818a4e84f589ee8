/** The stop hook's message has to say enough for an agent to fix each violation. */

import assert from 'node:assert/strict';
import { formatStopMessage } from '../../../../../core/integrations/agent/stop-message';
import { checkText } from '../../../../../core/rules/check';
import { evaluateChange } from '../../../../../core/rules/evaluate-change';
import { makeRule, makeRuleSet } from '../../../../support/rules';

const COMMIT = { id: 'abc', message: 'Work', authorName: 'A', authorEmail: 'a@b', isMerge: false, files: ['a.ts'] };

describe('stop message', () => {
  for (const [settings, expected] of [
    ['require: { pattern: x, message: Add the header }', /a\.ts: Add the header/],
    ['forbid: { pattern: old, message: Use the new one }', /a\.ts:2: Use the new one: old/],
    ['requireCommit: x\nmessage: Name the ticket', /Work: Name the ticket/],
    [String.raw`multilineForbid: 'import \{\s*old'`, /a\.ts:1: import \{ old\n/],
  ] as const) {
    it(`explains a violation of ${JSON.stringify(settings)}`, () => {
      const ruleSet = makeRuleSet([makeRule('a', settings)]);
      const { violations } = checkText(ruleSet, { path: 'a.ts', text: 'import {\n  old\n}\n' });
      const { commitViolations } = evaluateChange(ruleSet, {
        files: [],
        commits: [COMMIT],
      });
      const fileViolations = violations.map((violation) => ({ ...violation, file: 'a.ts' }));
      assert.match(formatStopMessage([...fileViolations, ...commitViolations]), expected);
    });
  }
});
