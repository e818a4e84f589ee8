/** Without a mirror, the share job follows an ADR that gets another title, number or file. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { removeTempDirs } from '../../../support/processes';
import { type Folder, joinTeam, mergeBranch, startBranch, startProject } from '../../../support/team';
import { formatAdr } from '../../../support/upstream';

type Listed = Readonly<Record<'id' | 'title' | 'stage' | 'number', unknown>>;

const OLD_FILE = 'docs/adr/0001-use-rest.md';
const NEW_FILE = 'docs/adr/0002-offer-http.md';

describe('the share job and a renamed ADR', function () {
  this.timeout(240_000);
  let hub: HubProcess;
  let users: Record<'ada' | 'bob' | 'reader', Folder>;

  before(async () => {
    hub = await startHub();
    const bob = await joinTeam(hub, 'bob');
    users = { ada: await joinTeam(hub, 'ada'), bob, reader: await startProject(bob, 'web') };
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it("shows a draft that changes only a record's title", async () => {
    const repository = await MirroredRepository.create('retitled');
    const ada = await repository.connect(users.ada);
    await ada.print('add', 'decision', 'Use REST', '-m', 'It is simple.', '--adr', '--share');
    startBranch(ada, 'title');
    replaceText(ada, OLD_FILE, 'Use REST', 'Offer HTTP');
    await ada.print('share', 'ADR-1');
    assert.match(await users.reader.print('show', 'retitled/ADR-1'), /Draft edit by ada/);
  });

  for (const kind of ['record', 'draft']) {
    for (const clone of ['same', 'fresh']) {
      it(`continues a shared ${kind}, in the ${clone} clone`, async () => {
        const repository = await MirroredRepository.create(`${kind}-${clone}`);
        const ada = await repository.connect(users.ada);
        const read = async () =>
          (await users.reader.json<{ entries: Listed[] }>('list', '--project', repository.name)).entries
            .filter(({ id }) => id !== 'road')
            .map(({ title, stage, number }) => ({ title, stage, number }));
        if (kind === 'draft') startBranch(ada, 'rest');
        fs.mkdirSync(path.join(ada.cwd, 'docs/adr'), { recursive: true });
        fs.writeFileSync(path.join(ada.cwd, OLD_FILE), formatAdr('Use REST', 'Services talk over plain HTTP.'));
        commit(ada);
        await ada.print('share', 'ADR-1');
        const { number } = (await read())[0] ?? assert.fail();
        git(ada, 'mv', OLD_FILE, NEW_FILE);
        replaceText(ada, NEW_FILE, 'Use REST', 'Offer HTTP');
        if (kind === 'draft') mergeBranch(ada);
        else commit(ada);
        git(ada, 'push', '-q');
        const job = clone === 'same' ? ada : await repository.connect(users.bob);
        await job.print('share', '--merged');
        assert.deepEqual(await read(), [{ title: 'Offer HTTP', stage: 'current', number }]);
      });
    }
  }
});
