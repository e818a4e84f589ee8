/** Tests that hubs, clients and operator commands of a released version interoperate with the current version. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startHub } from '../support/hub-process';
import { CTX, removeTempDirs, tempDir, userEnv } from '../support/processes';
import { DECISION_FIELDS } from '../support/projects';
import { MIXED_RELEASES, unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';

for (const release of MIXED_RELEASES)
  describe(`release ${release} and this version in one network (needs Git history)`, () => {
    let programs: { readonly released: string; readonly current: string };

    before(() => {
      programs = { released: unpackReleasedProgram(release), current: CTX };
    });
    after(removeTempDirs);

    for (const version of ['released', 'current'] as const) {
      it(`clients and operators of both versions can use the ${version} hub`, async () => {
        const hub = await startHub({ program: programs[version] });
        const home = tempDir('ctx-both');
        /** Runs a command that must succeed without a warning. */
        const run = async (by: keyof typeof programs, folder: string, ...args: readonly string[]): Promise<string> => {
          const cwd = path.join(home, folder);
          fs.mkdirSync(cwd, { recursive: true });
          const env = userEnv(path.join(home, by));
          const { code, stdout, stderr } = await runCommand(args, { cwd, env, program: programs[by] });
          assert.equal(code, 0, `${by}: ctx ${args.join(' ')}\n${stderr}`);
          assert.doesNotMatch(stderr, /warning|understand|damaged|corrupt/i);
          return stdout;
        };
        const operate = (by: keyof typeof programs, ...args: readonly string[]): Promise<string> =>
          run(by, 'operator', 'hub', ...args, '--data-dir', hub.dataDir);
        for (const by of ['released', 'current'] as const) {
          const { line } = JSON.parse(
            await operate(by, 'invite', `${by}-user`, '--address', hub.address, '--json'),
          ) as {
            line: string;
          };
          await run(by, by, 'init');
          await run(by, by, 'join', line);
          await run(by, by, 'connection', 'register', hub.address);
          await run(by, by, 'add', 'decision', `Decided with the ${by} version`, ...DECISION_FIELDS, '--share');
        }
        for (const [by, other] of [
          ['released', 'current'],
          ['current', 'released'],
        ] as const) {
          await run(by, by, 'connection', 'sync');
          const { entries } = JSON.parse(await run(by, by, 'search', 'decided', '--hub', '--json')) as {
            entries: { id: string; title: string }[];
          };
          assert.deepEqual(
            entries.map(({ title }) => title),
            [`Decided with the ${other} version`],
          );
          await run(by, by, 'flag', entries[0]?.id ?? '', 'outdated', 'A test');
          if (by === 'current' && version === 'released' && release === '21d5981') {
            const place = { cwd: path.join(home, by), env: userEnv(path.join(home, by)) };
            const { code, stderr } = await runCommand(['flag', entries[0]?.id ?? '', 'none'], place);
            assert.notEqual(code, 0);
            assert.match(stderr, /too old/);
          }
          await run(by, by, 'connection', 'status');
          await run(by, by, 'doctor');
          assert.match(await operate(by, 'status'), /healthy/);
          assert.match(await operate(by, 'people'), new RegExp(`${other}-user`));
        }
        await operate(version === 'current' ? 'released' : 'current', 'stop');
        assert.equal((await hub.process.finished).code, 0);
      });
    }
  });
