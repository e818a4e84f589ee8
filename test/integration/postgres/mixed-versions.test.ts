/**
 * Hubs from release 21d5981 ignore newer token restrictions, so they must be unable to use a database that contains
 * such tokens. Hubs from 0.5.0 don't know drafts, which must wait until the last of those hubs has stopped.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../core/client/project/project-directory';
import { readConnection } from '../../../core/client/state/connection-file';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { MirroredRepository } from '../../support/mirrored-repository';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { unpackReleasedProgram } from '../../support/released';
import { joinTeam, mergeBranch, readDecisions, startBranch, startProject } from '../../support/team';

describe('hubs of mixed versions over PostgreSQL (not run where there is none: install the package postgresql)', () => {
  const started: HubProcess[] = [];
  let server: PostgresServer;
  let oldProgram: string;

  function urlFileFor(schema: string): string {
    const file = path.join(tempDir('ctx-url'), 'database.url');
    fs.writeFileSync(file, server.url(schema), { mode: 0o600 });
    return file;
  }

  async function start(urlFile: string, program?: string): Promise<HubProcess> {
    const args = ['--engine', 'postgres', '--engine-url-file', urlFile, '--secrets', path.dirname(urlFile)];
    const hub = await startHub({ args, ...(program === undefined ? {} : { program }) });
    started.push(hub);
    return hub;
  }

  const assertLockedOut = (urlFile: string): Promise<void> =>
    assert.rejects(start(urlFile, oldProgram), /written by a newer hub/);

  before(async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
    oldProgram = unpackReleasedProgram('21d5981');
  });
  after(async () => {
    await Promise.all(started.map((hub) => hub.kill9()));
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  it('issues no such token while an old hub runs, and locks old hubs out while one is active', async () => {
    const urlFile = urlFileFor('rolling');
    const { dataDir } = await start(urlFile);
    const old = await start(urlFile, oldProgram);
    for (const args of [
      ['--repository', 'shop'],
      ['helper', '--agent'],
    ]) {
      const { code, stderr } = await hubCommand(dataDir, 'invite', ...args);
      assert.notEqual(code, 0);
      assert.match(stderr, /runs an older ctx/);
    }
    await old.stop();
    succeeded(await hubCommand(dataDir, 'invite', 'helper', '--agent'));
    await assertLockedOut(urlFile);
    succeeded(await hubCommand(dataDir, 'remove', 'helper'));
    await start(urlFile, oldProgram);
  });

  it('starts drafts once the last hub of 0.5.0 is upgraded, and makes them count after a merge', async () => {
    const urlFile = urlFileFor('drafts');
    const previousProgram = unpackReleasedProgram('529f3d2');
    const previous = await start(urlFile, previousProgram);
    const shop = await startProject(await joinTeam(await start(urlFile), 'ada'), 'shop');
    startBranch(shop, 'try-rail');
    const early = succeeded(await shop.run('add', 'decision', 'Road', '-m', 'Use trucks.', '--id', 'road', '--share'));
    assert.match(early.stderr, /This hub has no drafts yet/);

    await previous.stop();
    const reader = await startProject(await joinTeam(await start(urlFile), 'bob'), 'web');
    await until('drafts are announced', async () => {
      await shop.print('sync');
      return ((await readConnection(projectPaths(shop.cwd), shop.env)) as { drafts?: true }).drafts;
    });
    await shop.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--replaces', 'road', '--share');
    assert.deepEqual(await readDecisions(reader, 'shop'), ['current: Use trucks.', 'draft: Use trains.']);
    mergeBranch(shop);
    await shop.print('sync');
    assert.deepEqual(await readDecisions(reader, 'shop'), ['current: Use trains.', 'obsolete: Use trucks.']);
  });

  it('mirrors once the last hub of 0.6.0 has stopped, marks drafts on every hub, and locks 0.6.0 out meanwhile', async () => {
    const urlFile = urlFileFor('mirrors');
    const previousProgram = unpackReleasedProgram('9576f88');
    const previous = await start(urlFile, previousProgram);
    const publisher = await start(urlFile);
    const repository = await MirroredRepository.create('shop');
    assert.match((await repository.add(publisher)).stderr, /runs an older ctx/);
    await previous.stop();
    succeeded(await repository.add(publisher));
    await assert.rejects(start(urlFile, previousProgram), /written by a newer hub/);

    const other = await start(urlFile);
    const laptop = await repository.connect(await joinTeam(other, 'ada', previousProgram), previousProgram);
    const reader = await startProject(await joinTeam(other, 'bob'), 'web');
    await laptop.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--share');
    assert.deepEqual(await readDecisions(reader, 'shop'), ['current: Use trucks.', 'draft: Use trains.']);
    await repository.merge(publisher, laptop);
    const isMerged = async () => (await readDecisions(reader, 'shop')).includes('current: Use trains.');
    await until('the other hub has the merge', isMerged);
    assert.match(await reader.print('projects'), /shop .* mirrored from main at \w{7}\n/);

    succeeded(await hubCommand(other.dataDir, 'mirror', '--remove', 'shop', '--yes'));
    await start(urlFile, previousProgram);
  });

  it('locks old hubs out of a database in which release a40b16b issued such a token', async () => {
    const urlFile = urlFileFor('issued_before');
    const previous = await start(urlFile, unpackReleasedProgram('a40b16b'));
    succeeded(await hubCommand(previous.dataDir, 'invite', '--repository', 'shop'));
    await start(urlFile);
    await assertLockedOut(urlFile);
    succeeded(await hubCommand(previous.dataDir, 'invite', 'ada'));
  });

  it('locks old hubs out of a database to which such a token was moved', async () => {
    const urlFile = urlFileFor('moved');
    const hub = await startHub();
    started.push(hub);
    succeeded(await hubCommand(hub.dataDir, 'invite', '--repository', 'shop'));
    await hub.stop();
    succeeded(await hubCommand(hub.dataDir, 'move', '--engine-url-file', urlFile));
    await assertLockedOut(urlFile);
  });
});
