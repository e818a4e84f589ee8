/** Tests alternating between a released version and the current one in the same projects on one machine. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startHub } from '../support/hub-process';
import { removeTempDirs, tempDir, userEnv, type RunOptions } from '../support/processes';
import { DECISION_FIELDS, logOf } from '../support/projects';
import { MIXED_RELEASES, unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';

for (const release of MIXED_RELEASES)
  describe(`release ${release} and this version in the same projects (needs Git history)`, () => {
    after(removeTempDirs);

    it('loses and duplicates nothing when the two versions alternate', async () => {
      const program = unpackReleasedProgram(release);
      const programs = {
        released: (args: readonly string[], options: RunOptions) => runCommand(args, { ...options, program }),
        current: runCommand,
      };
      type By = keyof typeof programs;
      const both: readonly By[] = ['released', 'current'];
      let hub = await startHub();
      const { dataDir, port, adminTokenFile } = hub;
      const home = tempDir('ctx-same');
      const run = async (by: By, project: string, args: readonly string[], expected = 0): Promise<string> => {
        const cwd = path.join(home, project);
        const { code, stdout, stderr } = await programs[by](args, { cwd, env: userEnv(home) });
        assert.equal(code, expected, `${by}: ctx ${args.join(' ')}\n${stderr}`);
        return stdout;
      };
      const expected: string[] = [];
      const share = async (by: By, project: string, when: string, code = 0): Promise<void> => {
        const title = `${project} ${when} ${by}`;
        expected.push(title);
        await run(by, project, ['add', 'decision', title, ...DECISION_FIELDS, '--share'], code);
      };
      const received = async (by: By, project: string): Promise<string[]> => {
        await run(by, project, ['connection', 'sync']);
        const { entries } = JSON.parse(await run(by, project, ['list', '--hub', '--json'])) as {
          entries: { title: string }[];
        };
        return entries.map(({ title }) => title).sort();
      };

      for (const [project, by] of [
        ['shop', 'released'],
        ['billing', 'current'],
      ] as const) {
        fs.mkdirSync(path.join(home, project));
        await run(by, project, ['init']);
        await run(by, project, ['connection', 'register', hub.address, '--token-file', adminTokenFile]);
      }
      for (const project of ['shop', 'billing']) for (const by of both) await share(by, project, 'morning');
      await hub.stop();
      for (const project of ['shop', 'billing']) for (const by of both) await share(by, project, 'offline', 75);
      hub = await startHub({ dataDir, args: ['--port', String(port)] });
      await run('released', 'shop', ['connection', 'publish']);
      await run('current', 'billing', ['connection', 'publish']);
      for (const project of ['shop', 'billing']) for (const by of both) await share(by, project, 'evening');

      const titles = logOf(hub).map(({ content }) => content.split('\n')[0] ?? '');
      assert.deepEqual(titles.toSorted(), expected.toSorted());
      for (const [project, other] of [
        ['shop', 'billing'],
        ['billing', 'shop'],
      ] as const) {
        const others = expected.filter((title) => title.startsWith(other)).sort();
        for (const by of [...both, ...both])
          assert.deepEqual(await received(by, project), others, `${by} in ${project}`);
      }
      await hub.stop();
    });
  });
