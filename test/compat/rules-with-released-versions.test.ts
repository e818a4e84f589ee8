/** Released versions know nothing about rules. They must carry them, and must not retire them. */
import assert from 'node:assert/strict';
import { clone, commit, edit } from '../support/git';
import { startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { ctx, hasGit, removeTempDirs } from '../support/processes';
import { type CliProject, connect, logOf, succeeded } from '../support/projects';
import { RELEASES, unpackReleasedProgram } from '../support/released';
import { assertNoChange, newRepository, readProjectFile, TIMESTAMP_RULE, writeRule } from '../support/followed-rules';

for (const release of RELEASES)
  describe(`rules and release ${release}`, function () {
    this.timeout(120_000);
    after(removeTempDirs);

    it('pass through its hub, and survive its commands in the same repositories', async function () {
      if (!hasGit) this.skip();
      const program = unpackReleasedProgram(release);
      const released = async ({ dir, env }: CliProject, ...args: readonly string[]): Promise<string> =>
        succeeded(await ctx(args, { cwd: dir, env, program })).stdout;
      const hub = await startHub({ program });
      try {
        const [platform, shop] = [await newRepository('platform'), await newRepository('shop')];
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
