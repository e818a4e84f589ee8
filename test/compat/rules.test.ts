/** Rules that released versions wrote, shared and pinned in their own layouts still apply, and count as unchanged. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { readProjectFile, writeProjectFile } from '../support/followed-rules';
import { git } from '../support/git';
import type { HubProcess } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { type CliProject, logOf, succeeded } from '../support/projects';
import { Recording } from '../support/recording';
import { story } from '../support/story';

const PINNED = '.context/followed/platform.md';
const CODE = 'debugger\n// any\nany\ncatch\nrethrow\ncatch\n';
const ALL_RULES = [
  'listed warning',
  'plain warning',
  'precise warning',
  'reserved error',
  'short warning',
  'spanning error',
  'tested error',
];

interface Check {
  readonly violations: readonly { readonly rule: string; readonly severity: string }[];
  readonly problems: readonly unknown[];
  readonly weakenedRules: readonly unknown[];
}

/** Lists the rules that {@link CODE} breaks, after asserting that the check reports nothing else. */
async function check(project: CliProject): Promise<string[]> {
  writeProjectFile(project, 'a.ts', CODE);
  const { stdout } = await project.ctx(['check', '--json', '--base', 'HEAD']);
  const { violations, problems, weakenedRules } = JSON.parse(stdout) as Check;
  assert.deepEqual([problems, weakenedRules], [[], []]);
  return violations.map(({ rule, severity }) => `${rule.replace('platform/', '')} ${severity}`).sort();
}

story('recorded rules with many kinds of check', () => {
  let recording: Recording;
  let hub: HubProcess;

  const run = async (project: CliProject, ...args: string[]): Promise<string> =>
    succeeded(await project.ctx(args)).stdout;

  before(async () => {
    recording = await Recording.unpack('followed-rules');
    hub = await recording.startHub();
  });
  after(removeTempDirs);

  it('apply in their own project, and are not shared again', async () => {
    const platform = recording.openProject('ada', 'platform');
    assert.match(platform.read('rules/precise.md'), /^checks:$/m);
    assert.deepEqual(await check(platform), ALL_RULES);
    const logLength = logOf(hub).length;
    await run(platform, 'share', '--rules');
    assert.equal(logOf(hub).length, logLength);
  });

  it('apply from rule-settings blocks, which an update leaves alone and a check verifies', async () => {
    const shop = recording.openProject('dan', 'shop');
    const text = readProjectFile(shop, PINNED);
    assert.match(text, /^`+rule-settings precise$/m);
    assert.deepEqual(await check(shop), ALL_RULES);
    await run(shop, 'rules', 'update');
    assert.equal(readProjectFile(shop, PINNED), text);

    writeProjectFile(shop, PINNED, text.replace("maxLines: '2'", "maxLines: '200'"));
    assert.match((await shop.ctx(['check'])).stdout, /This generated file was edited/);
  });

  it('get the checks that their release had skipped or dropped with an update', async () => {
    for (const user of ['bob', 'cy']) {
      const shop = recording.openProject(user, 'shop');
      assert.ok((await check(shop)).includes('plain warning'), user);
      await run(shop, 'rules', 'update');
      git(shop, 'commit', '-qam', 'Update the rules', '--allow-empty');
      assert.deepEqual(await check(shop), ALL_RULES, user);
    }
  });

  it('are pinned again in one block each, which does not count as an edit even if the source is offline', async () => {
    const shop = recording.openProject('dan', 'shop');
    fs.rmSync(shop.file('followed/platform.md'));
    await run(shop, 'rules', 'update');
    const text = readProjectFile(shop, PINNED);
    assert.doesNotMatch(text, /rule-settings|^settings:/m);
    assert.match(text, /notYetKnown: .*depth/);

    await hub.stop();
    assert.deepEqual(await check(shop), ALL_RULES);
  });
});
