/** A listing of rules has each of the project's rules once, whatever other projects call theirs. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { ProjectEntry } from '../../../../core/client/query/load-entries';
import { loadRuleEntries, withUnlistedRules } from '../../../../core/client/query/rule-entries';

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
    const shared = rules.entries.map((entry): ProjectEntry => ({ ...entry, source: 'hub', origin: sharedBy }));
    return withUnlistedRules(shared, rules, false).map(({ origin = 'local' }) => origin);
  }

  it("don't include a rule that the project has shared", async () => {
    assert.deepEqual(await listOrigins('shop'), ['shop']);
  });

  it("include an unshared rule with the name of another project's rule", async () => {
    assert.deepEqual(await listOrigins('platform'), ['local', 'platform']);
  });
});
