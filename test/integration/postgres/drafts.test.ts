/** Drafts and mirrors work across the hubs of one database. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type HubProcess, startHub } from '../../support/hub-process';
import { MirroredRepository } from '../../support/mirrored-repository';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { joinTeam, mergeBranch, readDecisions, startBranch, startProject } from '../../support/team';

describe('drafts and mirrors on PostgreSQL (not run where there is none: install the package postgresql)', () => {
  const started: HubProcess[] = [];
  let server: PostgresServer;

  function urlFileFor(schema: string): string {
    const file = path.join(tempDir('ctx-url'), 'database.url');
    fs.writeFileSync(file, server.url(schema), { mode: 0o600 });
    return file;
  }

  async function start(urlFile: string): Promise<HubProcess> {
    const args = ['--engine', 'postgres', '--engine-url-file', urlFile, '--secrets', path.dirname(urlFile)];
    const hub = await startHub({ args });
    started.push(hub);
    return hub;
  }

  before(async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
  });
  after(async () => {
    await Promise.all(started.map((hub) => hub.kill9()));
    await (server as PostgresServer | undefined)?.stop();
    removeTempDirs();
  });

  it('make a draft count after its merge, for a reader on another hub', async () => {
    const urlFile = urlFileFor('drafts');
    const shop = await startProject(await joinTeam(await start(urlFile), 'ada'), 'shop');
    const reader = await startProject(await joinTeam(await start(urlFile), 'bob'), 'web');
    await shop.print('add', 'decision', 'Road', '-m', 'Use trucks.', '--id', 'road', '--share');
    startBranch(shop, 'try-rail');
    await shop.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--replaces', 'road', '--share');
    assert.deepEqual(await readDecisions(reader, 'shop'), ['current: Use trucks.', 'draft: Use trains.']);
    mergeBranch(shop);
    await shop.print('sync');
    assert.deepEqual(await readDecisions(reader, 'shop'), ['current: Use trains.', 'obsolete: Use trucks.']);
  });

  it("mark a mirrored project's drafts on every hub", async () => {
    const urlFile = urlFileFor('mirrors');
    const publisher = await start(urlFile);
    const repository = await MirroredRepository.create('shop');
    succeeded(await repository.add(publisher));

    const other = await start(urlFile);
    const laptop = await repository.connect(await joinTeam(other, 'ada'));
    const reader = await startProject(await joinTeam(other, 'bob'), 'web');
    await laptop.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--share');
    assert.deepEqual(await readDecisions(reader, 'shop'), ['current: Use trucks.', 'draft: Use trains.']);
    await repository.merge(publisher, laptop);
    const isMerged = async () => (await readDecisions(reader, 'shop')).includes('current: Use trains.');
    await until('the other hub has the merge', isMerged);
    assert.match(await reader.print('projects'), /shop .* mirrored from main at \w{7}\n/);
  });
});
