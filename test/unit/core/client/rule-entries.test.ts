/** A listing of rules has each of the project's rules once, whatever other projects call theirs. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { loadRuleEntries, findUnlistedRules } from '../../../../core/client/catalog/rule-entries';

describe('the rules that a listing lacks', () => {
  let root: string;
  before(() => {
    root = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-rule-entries-'));
    fs.mkdirSync(path.join(root, '.context/rules'), { recursive: true });
    fs.writeFileSync(path.join(root, '.context/rules/cents.md'), '# Store money as cents\n');
  });
  after(() => fs.rmSync(root, { recursive: true }));

  async function listOrigins(sharedBy: string): Promise<string[]> {
    const rules = await loadRuleEntries(root, 'shop');
    const shared = rules.entries.map((entry) => ({ ...entry, origin: sharedBy }));
    return [...findUnlistedRules(shared, rules), ...shared].map(({ origin = 'local' }) => origin);
  }

  it("don't include a rule that the project has shared", async () => {
    assert.deepEqual(await listOrigins('shop'), ['shop']);
  });

  it("include an unshared rule with the name of another project's rule", async () => {
    assert.deepEqual(await listOrigins('platform'), ['local', 'platform']);
  });
});
