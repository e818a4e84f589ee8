/** FM-12: every command that contacts a hub saves the addresses that the hub advertises, for later failover. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { freePorts } from '../../support/cluster-processes';
import { type HubProcess, startHub } from '../../support/hub-process';
import { joined } from '../../support/people';
import { removeTempDirs } from '../../support/processes';
import { connect, newProject, projectAt, succeeded, type CliProject } from '../../support/projects';

const TALKS: readonly (readonly string[])[] = [
  ['connection', 'publish', 'learning', 'While the hub was there'],
  ['connection', 'status'],
  ['connection', 'sync'],
  ['doctor'],
];

describe('FM-12: addresses advertised after a project has connected', () => {
  let earlier: HubProcess;
  let hub: HubProcess;
  const projects: CliProject[] = [];
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  before(
    'projects connect, each talks to the hub once while it names its next address, and it goes there',
    async () => {
      earlier = await startHub();
      const machine = await joined(earlier, 'ada', '--role', 'operator');
      succeeded(await machine.run('shop', 'connection', 'register'));
      const home = machine.env['HOME'] ?? '';
      const connected = TALKS.map(async (_, at) => {
        const project = await newProject(`p-${at}`);
        await connect(project, earlier);
        return project;
      });
      projects.push(...(await Promise.all(connected)));
      const [next = 0] = await freePorts(1);
      const { dataDir, port } = earlier;
      assert.equal((await earlier.stop()).code, 0);
      const naming = ['--port', String(port), '--advertise', `127.0.0.1:${next}`];
      const passing = await startHub({ dataDir, args: naming });
      await Promise.all(TALKS.map(async (args, at) => succeeded((await projects[at]?.ctx(args)) ?? assert.fail())));
      succeeded(await machine.run('.', 'hub', 'people'));
      assert.equal((await passing.stop()).code, 0);
      hub = await startHub({ dataDir, args: ['--port', String(next)] });
      projects.push(projectAt(path.join(home, 'shop'), home));
    },
  );

  for (const [at, name] of [
    ...TALKS.map((args) => args.slice(0, 2).join(' ')),
    'hub people, on the same machine',
  ].entries()) {
    it(`ctx ${name}`, async () => {
      const { stdout } = succeeded(
        (await projects[at]?.ctx(['connection', 'publish', 'learning', 'At its new place'])) ?? assert.fail(),
      );
      assert.match(stdout, /Shared as #/);
    });
  }
});
