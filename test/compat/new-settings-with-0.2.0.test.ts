/** Version 0.2.0 must neither fail on the settings that it doesn't know, nor apply a rule without them. */

import assert from 'node:assert/strict';
import {
  newRepository,
  readProjectFile,
  snapshotRuleFiles,
  writeProjectFile,
  writeRule,
} from '../support/followed-rules';
import { commit } from '../support/git';
import { startHub } from '../support/hub-process';
import { CTX, type Finished, removeTempDirs } from '../support/processes';
import { type CliProject, connect, succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';

const PINNED = '.context/followed/platform.md';

const run = (program: string, { dir, env }: CliProject, ...args: readonly string[]): Promise<Finished> =>
  runCommand(args, { cwd: dir, env, program });

/** Returns the violations, after asserting that nothing else would fail the check, even with `--strict`. */
async function check(program: string, project: CliProject): Promise<string[]> {
  const { stdout } = await run(program, project, 'check', '--json');
  const { violations, problems } = JSON.parse(stdout) as {
    violations: { file: string; line: number; rule: string }[];
    problems: unknown;
  };
  assert.deepEqual(problems, []);
  return violations.map(({ file, line, rule }) => `${file}:${line} ${rule.replace('platform/', '')}`).sort();
}

async function createPlatform(): Promise<CliProject> {
  const platform = await newRepository('platform');
  for (const options of [
    'plain Title --globs *.ts --forbid debugger',
    'precise Title --globs *.ts --forbid any|never --skip comments --pass //any --fail any',
    'conditional Title --globs *.ts --require agents --when callable',
    'short Title --globs *.ts --max-lines 2',
  ])
    succeeded(await platform.ctx(['add', 'rule', ...options.split(' ')]));
  writeRule(platform, 'future', '---\nalwaysApply: false\nnotYetKnown: { depth: 3 }\n---\n# Title\n');
  succeeded(await platform.ctx(['rules', 'update', '--offline']));
  commit(platform);
  return platform;
}

describe('new rule settings and release 160c66d', () => {
  let released: string;
  before(() => (released = unpackReleasedProgram('160c66d')));
  after(removeTempDirs);

  async function assertEachChecksWhatItKnows(project: CliProject): Promise<void> {
    writeProjectFile(project, 'a.ts', 'debugger\n// any\nany\n');
    assert.deepEqual(await check(released, project), ['a.ts:1 plain']);
    assert.deepEqual(await check(CTX, project), ['a.ts:1 plain', 'a.ts:1 short', 'a.ts:3 precise']);
  }

  it("work in a project's own rules", async () => {
    await assertEachChecksWhatItKnows(await createPlatform());
  });

  for (const kind of ['Git', 'hub'] as const)
    it(`are pinned from a ${kind} source, and survive an update by the released version`, async () => {
      const platform = await createPlatform();
      const shop = await newRepository('shop');
      const hub = kind === 'hub' ? await startHub() : undefined;
      try {
        if (hub !== undefined) for (const project of [platform, shop]) await connect(project, hub);
        if (hub !== undefined) succeeded(await platform.ctx(['share', '--rules']));
        succeeded(
          await shop.ctx(['rules', 'follow', hub === undefined ? platform.dir : 'platform', '--name', 'platform']),
        );
        assert.match(readProjectFile(shop, PINNED), /notYetKnown: .*depth/);
        const files = snapshotRuleFiles(shop);
        for (const program of [released, CTX]) succeeded(await run(program, shop, 'rules', 'update'));
        assert.deepEqual(snapshotRuleFiles(shop), files);
        await assertEachChecksWhatItKnows(shop);

        // If another rule changes, the released version rewrites the file. The next update restores the settings.
        writeRule(platform, 'plain', `${readProjectFile(platform, '.context/rules/plain.md')}\nA reason.\n`);
        commit(platform);
        if (hub !== undefined) succeeded(await platform.ctx(['share', '--changed']));
        succeeded(await run(released, shop, 'rules', 'update'));
        for (const program of [released, CTX]) assert.deepEqual(await check(program, shop), ['a.ts:1 plain']);
        succeeded(await shop.ctx(['rules', 'update']));
        await assertEachChecksWhatItKnows(shop);

        writeProjectFile(shop, PINNED, readProjectFile(shop, PINNED).replace("'2'", "'200'"));
        assert.match((await shop.ctx(['check'])).stdout, /This generated file was edited/);
      } finally {
        await hub?.stop();
      }
    });
});
