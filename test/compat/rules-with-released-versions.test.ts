/**
 * Releases before 0.2.0 know nothing about rules. They must carry them, and must not retire them. Version 0.2.0 must
 * exchange rules with the current version.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { assertNoChange, newRepository, readProjectFile, TIMESTAMP_RULE, writeRule } from '../support/followed-rules';
import { clone, commit, edit } from '../support/git';
import { startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { CTX, type Finished, hasGit, removeTempDirs } from '../support/processes';
import { type CliProject, connect, logOf, succeeded } from '../support/projects';
import { RELEASES_BEFORE_RULES, unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';

for (const release of RELEASES_BEFORE_RULES)
  describe(`rules and release ${release}`, () => {
    after(removeTempDirs);

    it('pass through its hub, and survive its commands in the same repositories', async function () {
      if (!hasGit) this.skip();
      const program = unpackReleasedProgram(release);
      const released = async ({ dir, env }: CliProject, ...args: readonly string[]): Promise<string> =>
        succeeded(await runCommand(args, { cwd: dir, env, program })).stdout;
      const hub = await startHub({ program });
      try {
        const platform = await newRepository('platform');
        const shop = await newRepository('shop');
        for (const project of [platform, shop]) await connect(project, hub);
        writeRule(platform, 'timestamptz', TIMESTAMP_RULE);
        succeeded(await platform.ctx(['share', '--rules']));
        edit(platform, 'rules/timestamptz.md', 'an hour', 'two hours');
        succeeded(await platform.ctx(['share', '--changed']));
        commit(platform);
        succeeded(await shop.ctx(['rules', 'follow', 'platform']));

        await released(platform, 'connection', 'publish');
        if (release !== '21d5981') {
          const job = clone(platform);
          const { line } = await operate<{ line: string }>(hub, 'invite', '--repository', 'platform');
          await released(job, 'join', line);
          for (const project of [platform, job]) await released(project, 'publish', '--merged');
          await released(platform, 'publish', '--changed');
        }
        assert.equal(logOf(hub).length, 2);
        await assertNoChange(shop, 0, 'rules', 'update', '--check');
        await released(shop, 'connection', 'sync');
        assert.match(await released(shop, 'list', '--hub'), /Use TIMESTAMPTZ, never TIMESTAMP/);

        await released(shop, 'agent', '--install', '--client', 'codex');
        assert.match(await assertNoChange(shop, 0, 'check'), /AGENTS\.md.*ctx rules update --offline/);
        succeeded(await shop.ctx(['rules', 'update', '--offline']));
        assert.match(readProjectFile(shop, 'AGENTS.md'), /search_team_knowledge[^]*`\*\*\/\*\.sql`: 1 rule/);
      } finally {
        await hub.stop();
      }
    });
  });

describe('rules and release 160c66d', () => {
  after(removeTempDirs);

  for (const sharer of ['released', 'current'] as const)
    it(`are shared by the ${sharer} version, and followed, checked and updated by the other`, async function () {
      if (!hasGit) this.skip();
      const program = unpackReleasedProgram('160c66d');
      const hub = await startHub(sharer === 'current' ? { program } : {});
      const platform = await newRepository('platform');
      const shop = await newRepository('shop');
      const releasedProject = sharer === 'released' ? platform : shop;
      const run = (project: CliProject, ...args: readonly string[]): Promise<Finished> =>
        project === releasedProject
          ? runCommand(args, { cwd: project.dir, env: project.env, program })
          : project.ctx(args);
      for (const project of [platform, shop]) await connect(project, hub);
      writeRule(platform, 'timestamptz', TIMESTAMP_RULE);
      succeeded(await run(platform, 'share', '--rules'));
      succeeded(await run(shop, 'rules', 'follow', 'platform'));
      succeeded(await run(shop, 'check', '--strict'));

      edit(platform, 'rules/timestamptz.md', 'an hour', 'two hours');
      succeeded(await run(platform, 'share', '--changed'));
      assert.equal((await run(shop, 'rules', 'update', '--check')).code, 1);
      succeeded(await run(shop, 'rules', 'update'));
      assert.match(readProjectFile(shop, '.context/followed/platform.md'), /two hours/);

      // Teammates upgrade at different times, so both versions must accept the files that either one wrote.
      fs.writeFileSync(path.join(shop.dir, 'orders.sql'), 'ALTER TABLE orders ADD paid_at TIMESTAMP;\n');
      for (const build of [program, CTX]) {
        const { stdout } = await runCommand(['check', '--json'], { cwd: shop.dir, env: shop.env, program: build });
        const { violations } = JSON.parse(stdout) as { violations: { file: string }[] };
        assert.deepEqual(
          violations.map(({ file }) => file),
          ['orders.sql'],
          build,
        );
      }
      await hub.stop();
    });
});
