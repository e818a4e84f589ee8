/** Tests the rule index in AGENTS.md. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import {
  assertNoChange,
  readProjectFile,
  TIMESTAMP_RULE,
  writeProjectFile,
  writeRule,
} from '../../support/followed-rules';
import { removeTempDirs } from '../../support/processes';
import { type CliProject, newProject, succeeded } from '../../support/projects';

describe('the rule index', () => {
  let shop: CliProject;
  const regenerate = async (): Promise<string> => {
    succeeded(await shop.ctx(['rules', 'update', '--offline']));
    return readProjectFile(shop, 'AGENTS.md');
  };
  beforeEach(async () => {
    shop = await newProject('shop');
  });
  after(removeTempDirs);

  it('leaves every other byte of the file alone, and goes away with the last rule', async () => {
    const file = path.join(shop.dir, 'AGENTS.md');
    const original = Buffer.from('# Caf\xe9\r\n\r\nWritten by hand', 'latin1');
    fs.writeFileSync(file, original);
    succeeded(await shop.ctx(['add', 'rule', 'umlauts', 'Write Größe with ö']));
    assert.deepEqual(fs.readFileSync(file).subarray(0, original.length), original);
    assert.match(fs.readFileSync(file, 'utf8'), /\r\n- Write Größe with ö\r\n/);
    await assertNoChange(shop, 0, 'check', '--strict');
    fs.rmSync(shop.file('rules/umlauts.md'));
    assert.match(await assertNoChange(shop, 0, 'check'), /AGENTS\.md:5.*ctx rules update --offline/);
    await assertNoChange(shop, 1, 'rules', 'update', '--offline', '--check');
    await regenerate();
    assert.deepEqual(fs.readFileSync(file), original);
  });

  it('shares the block with the agent instructions, and is imported by other instruction files', async () => {
    for (const name of ['CLAUDE.md', 'GEMINI.md']) writeProjectFile(shop, name, '# Ours\n');
    writeRule(shop, 'timestamptz', TIMESTAMP_RULE);
    for (let index = 0; index < 40; index++) writeRule(shop, `rule-${index}`, `# Rule number ${index}\n`);
    await regenerate();
    const install = ['agent', '--install', '--client', 'claude', '--client', 'gemini', '--client', 'codex'];
    succeeded(await shop.ctx(install));
    const text = readProjectFile(shop, 'AGENTS.md');
    assert.match(text, /search_team_knowledge[^]*Rule number 0[^]*`\*\*\/\*\.sql`: 1 rule/);
    assert.equal(text.trimEnd().split('\n').length, 30);
    await assertNoChange(shop, 0, ...install);
    await assertNoChange(shop, 0, 'rules', 'update', '--offline', '--check');
    for (const name of ['CLAUDE.md', 'GEMINI.md'])
      assert.match(readProjectFile(shop, name), /^# Ours\n[^]*^@AGENTS\.md$/m);
  });

  it('stays when the agents are uninstalled', async () => {
    writeProjectFile(shop, 'CLAUDE.md', '# Ours\n');
    writeRule(shop, 'timestamptz', TIMESTAMP_RULE);
    const before = [await regenerate(), readProjectFile(shop, 'CLAUDE.md')];
    succeeded(await shop.ctx(['agent', 'install', '--client', 'claude', '--client', 'codex']));
    assert.match(succeeded(await shop.ctx(['agent', 'uninstall'])).stderr, /Kept the rule index/);
    assert.deepEqual([readProjectFile(shop, 'AGENTS.md'), readProjectFile(shop, 'CLAUDE.md')], before);
    await assertNoChange(shop, 0, 'agent', 'uninstall');
  });

  it('is suggested to a project with only handwritten rules, but never required', async () => {
    writeRule(shop, 'timestamptz', TIMESTAMP_RULE);
    assert.match(await assertNoChange(shop, 0, 'rules'), /AGENTS\.md.*ctx rules update --offline/);
    await assertNoChange(shop, 0, 'check', '--strict');
    await assertNoChange(shop, 0, 'agent', 'uninstall');
    await regenerate();
    assert.doesNotMatch(await assertNoChange(shop, 0, 'rules'), /AGENTS\.md/);
  });

  it('resolves a merge conflict in the index, but never guesses where a damaged block ends', async () => {
    writeRule(shop, 'changelog', '# Describe every change\n');
    const good = await regenerate();
    writeProjectFile(shop, 'AGENTS.md', good.replace(/^- .*/m, '<<<<<<< HEAD\n$&\n=======\n- Other\n>>>>>>> main'));
    assert.equal(await regenerate(), good);
    writeProjectFile(shop, 'AGENTS.md', good.replace('<!-- ctx:agent end -->', 'Written by hand'));
    await assertNoChange(shop, 65, 'rules', 'update', '--offline');
  });
});
