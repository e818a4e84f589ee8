/** A reader who never got an erased version has nothing to test a guess against, not even the right one. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { buildSuccessor, listPossibleIds } from '../../core/client/outbox/build-version';
import { Outbox } from '../../core/client/outbox/outbox';
import { projectPaths } from '../../core/client/project/project-directory';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import { withSession } from '../../core/client/transport/hub-session';
import { sha256, sha256Hex } from '../../core/machine/files/sha256';
import type { PublishedEntry, StoredEntry } from '../../core/model/entry/entry';
import { encodeJsonString, encodeLine } from '../../core/model/protocol/log-line';
import { commit, git } from '../support/git';
import { type HubProcess, startHub } from '../support/hub-process';
import { MirroredRepository } from '../support/mirrored-repository';
import { joined, projectSession } from '../support/people';
import { removeTempDirs } from '../support/processes';
import { logOf, succeeded } from '../support/projects';
import { filesContaining } from '../support/scan-files';
import { story } from '../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../support/team';
import { formatAdr } from '../support/upstream';

story('guessing erased text', () => {
  let hub: HubProcess;
  let shop: Folder;
  let clone: Folder;
  let repository: MirroredRepository;

  const getSalt = (user: Pick<Folder, 'env'>, folder: string) =>
    withSession(projectSession(user, folder), ({ hello }) => Promise.resolve(hello.salt));
  const findVersions = (text: string): StoredEntry[] => logOf(hub).filter(({ content }) => content.includes(text));
  const isGuessable = (version: StoredEntry): boolean =>
    listPossibleIds(version, version.supersedes ?? '', []).includes(version.id);

  function replaceText({ cwd }: Folder, before: string, after: string): void {
    for (const name of fs.readdirSync(path.join(cwd, '.context'), { recursive: true, encoding: 'utf8' })) {
      const file = path.join(cwd, '.context', name);
      if (name.endsWith('.md')) fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(before, after));
    }
  }

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    await shop.print('add', 'learning', 'Door', '-m', 'It opens with the board.', '--id', 'door', '--share');
    await shop.print('add', 'rule', 'safe', 'Lock it with the key', '--globs', '*.js', '--forbid', 'eval', '--share');
    commit(shop);

    const bob = await joinTeam(hub, 'bob');
    git(bob, 'clone', '-q', shop.cwd, '../shop');
    clone = openFolder(path.join(bob.cwd, '../shop'), bob.env);
    await clone.print('connection', 'register', '--project', 'shop', '--no-input');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it("fails against the ID of an entry's or a rule's edit, which two machines still store once", async () => {
    for (const folder of [shop, clone]) {
      await folder.print('sync');
      replaceText(folder, 'the board', '4821');
      replaceText(folder, 'the key', '4821');
    }
    await Promise.all([shop.print('share', '--changed'), clone.print('share', '--changed')]);
    assert.deepEqual(findVersions('4821').map(isGuessable), [false, false]);
  });

  it('fails against the ID of an edit that was queued without a salt, unless the hub has that ID already', async () => {
    const paths = projectPaths(shop.cwd);
    const outbox = new Outbox(ensureHubFolder(paths, shop.env));
    const queueEdit = async (id: string, code: string): Promise<PublishedEntry> => {
      await shop.print('add', 'learning', id, '-m', `Not ${id}.`, '--id', id, '--share');
      replaceText(shop, `Not ${id}`, code);
      const text = { id, type: 'learning', content: `${id}\n\n${code}.` } as const;
      const edit = buildSuccessor(text, id, [], new Date().toISOString());
      await outbox.add([edit]);
      return edit;
    };
    await queueEdit('shed', '2270');
    await shop.print('sync');
    assert.deepEqual(findVersions('2270').map(isGuessable), [false]);

    const edit = await queueEdit('barn', '5093');
    await withSession(projectSession(shop, 'shop'), (session) => session.publish([edit]));
    await shop.print('sync');
    assert.deepEqual(
      findVersions('5093').map(({ id }) => id),
      [edit.id],
    );
    assert.deepEqual([await outbox.count(), await outbox.listRejected()], [0, []]);
  });

  it("fails against the ID of a mirror's edit", async () => {
    repository = await MirroredRepository.create('depot');
    succeeded(await repository.add(hub));
    replaceText(repository.maintainer, 'Use trucks', 'Type 7305');
    await repository.merge(hub);
    assert.deepEqual(findVersions('7305').map(isGuessable), [false]);
  });

  it("fails against the hash of an ADR's file, which a clone and a mirror agree on", async () => {
    const depot = await repository.connect(await joinTeam(hub, 'eve'));
    const text = formatAdr('Gate', 'Type 6118.');
    fs.mkdirSync(path.join(depot.cwd, 'docs/adr'), { recursive: true });
    fs.writeFileSync(path.join(depot.cwd, 'docs/adr/0001-gate.md'), text);
    await depot.print('share', '--id', 'docs/adr/0001-gate.md');
    await repository.merge(hub, depot);

    const salt = (await getSalt(depot, 'depot')) ?? '';
    const hash = sha256Hex(`ctx-source.v1\n${salt}\n\n${text.trim()}`).slice(0, 32);
    assert.deepEqual(
      findVersions('6118').map(({ meta }) => meta?.source_hash),
      [hash, hash],
    );
  });

  it('fails against the digest of an entry or a reply', async () => {
    await clone.print('reply', 'door', 'Or 9944.');
    const log = logOf(hub);
    for (const line of [...findVersions('4821'), ...findVersions('9944')]) {
      const previous = log[line.sequence - 2]?.digest ?? '';
      const fields = { ...line, content: encodeJsonString(line.content) };
      const encode = (nonce?: string) =>
        encodeLine(sha256, { ...fields, nonce }, previous, Number.parseInt(line.digest));
      assert.equal(encode(line.nonce).digest, line.digest);
      assert.notEqual(encode().digest, line.digest);
    }
    assert.equal(new Set(log.map(({ nonce }) => nonce)).size, log.length);
  });

  it("gets no help from the hub, which gives a salt only to the project's writers", async () => {
    const salt = (await getSalt(shop, 'shop')) ?? assert.fail('A writer gets no salt');
    assert.equal(await getSalt(clone, 'shop'), salt);

    const web = await startProject(await joinTeam(hub, 'cy'), 'web');
    await web.print('sync');
    assert.notEqual(await getSalt(web, 'web'), salt);
    assert.deepEqual(filesContaining(salt, web.env['HOME'] ?? ''), []);

    const reader = await joined(hub, 'dee', '--role', 'reader');
    succeeded(await reader.run('shop', 'connection', 'register', '--project', 'shop', '--no-input'));
    assert.equal(await getSalt(reader, 'shop'), undefined);
  });
});
