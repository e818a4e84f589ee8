/** FM-80: a chat loses nothing when it or a node is down, and a restored hub posts nothing old. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession, withSession } from '../../../core/client/transport/hub-session';
import { addChat, fresh, listChats, skipWait, untilChatsAreIdle } from '../../support/chat-hub';
import { ChatStandIn } from '../../support/chat-stand-in';
import { RemoteClock } from '../../support/clocks';
import { diskFaults, diskFaultsImpossible } from '../../support/faults/disk-faults';
import { backupTarget, hubCommand, publishEach } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { ENGINES, type MirrorNode, MirrorNodes } from '../../support/mirror-nodes';
import { MirroredRepository } from '../../support/mirrored-repository';
import { operate } from '../../support/people';
import { isPostgresHere } from '../../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { joinTeam, startProject } from '../../support/team';

const countEntries = (text: string): number =>
  (text.match(/Title of/g)?.length ?? 0) + Number(/(\d+) more/.exec(text)?.[1] ?? 0);
const getState = async (hub: HubProcess) => (await listChats(hub))[0]?.state;

describe('FM-80: chats', () => {
  const cleanups: (() => unknown)[] = [];
  let chat: ChatStandIn;

  beforeEach(async () => {
    chat = await ChatStandIn.start();
  });

  afterEach(async () => {
    for (const cleanup of cleanups.splice(0)) await cleanup();
    chat.close();
    removeTempDirs();
  });

  async function startNodes(engine: (typeof ENGINES)[number]): Promise<MirrorNodes> {
    const nodes = await MirrorNodes.start(engine, { args: ['--no-rate-limit'] });
    cleanups.push(() => nodes.close());
    return nodes;
  }

  async function findLeader(nodes: MirrorNodes): Promise<MirrorNode> {
    for (const node of nodes.all) if ((await node.run('status', '--json')).includes('"role":"leader"')) return node;
    return assert.fail('no leader');
  }

  for (const engine of ENGINES) {
    it(`counts each of 200 entries once, although the poster is killed while the chat is down: ${engine}`, async function () {
      if (engine === 'PostgreSQL' && !isPostgresHere) this.skip();
      const nodes = await startNodes(engine);
      const leader = await findLeader(nodes);
      const [first, second] = nodes.all.filter((node) => node !== leader) as [MirrorNode, MirrorNode];
      await addChat(leader.hub, chat, 'team');
      const publish = async ({ hub }: MirrorNode, start: number): Promise<void> => {
        const entries = Array.from({ length: 50 }, (_, index) => fresh(`e${start + index}`));
        await withSession(openSession({ address: hub.address, token: nodes.token }), (session) =>
          session.publish(entries),
        );
      };

      await publish(leader, 0);
      await skipWait(leader.clock);
      assert.equal(countEntries((await chat.next()).text), 50);
      await untilChatsAreIdle(leader.hub);

      chat.failure = { status: 503 };
      await publish(leader, 50);
      await skipWait(leader.clock);
      await until('the chat is failing', async () => (await getState(first.hub)) === 'failing');
      await leader.kill();
      await until(
        'another node takes writes',
        () =>
          publish(first, 100).then(
            () => true,
            () => false,
          ),
        60_000,
      );
      await publish(second, 150);
      for (const { hub } of [first, second])
        await until('a node has all entries', async () => (await listChats(hub))[0]?.behind === 150);

      // Both nodes try to take over at the same moment.
      chat.failure = undefined;
      await Promise.all([first, second].map(({ clock }) => skipWait(clock).then(() => clock.jump(6_000))));
      assert.equal(countEntries((await chat.next()).text), 150);
      await untilChatsAreIdle(first.hub);
      await untilChatsAreIdle(second.hub);
      assert.ok(!chat.hasUnread);
    });
  }

  it('pauses when its database goes back in time, and a removed chat stays removed (needs PostgreSQL)', async function () {
    if (!isPostgresHere) this.skip();
    const nodes = await startNodes('PostgreSQL');
    const [node] = nodes.all;
    await addChat(node.hub, chat, 'team');
    await addChat(node.hub, chat, 'removed');
    const goBack = await nodes.copyDatabase();
    await operate(node.hub, 'chat', 'remove', 'removed');
    await publishEach(node.hub, nodes.token, [fresh('lost')]);
    await Promise.all(nodes.all.map((each) => each.stop()));

    await goBack();
    await node.restart();
    const states = (await listChats(node.hub)).map(({ name, state }) => `${name} ${state}`);
    assert.deepEqual(states, ['team paused']);
  });

  for (const role of ['leader', 'follower']) {
    it(`repeats nothing if the disk of the posting ${role} fills up during the post`, async function () {
      if (diskFaultsImpossible() !== undefined) this.skip();
      const faults = diskFaults(tempDir('ctx-faults'));
      const nodes = await MirrorNodes.start('Raft', { env: faults.env });
      cleanups.push(
        () => faults.clear(),
        () => nodes.close(),
      );
      const leader = await findLeader(nodes);
      const [first, second] = nodes.all.filter((node) => node !== leader) as [MirrorNode, MirrorNode];
      const poster = role === 'leader' ? leader : first;
      await addChat(poster.hub, chat, 'team');

      const response = Promise.withResolvers<undefined>();
      chat.beforeResponse = response.promise;
      await publishEach(second.hub, nodes.token, [fresh('once')]);
      await until('the poster has the entry', async () => (await listChats(poster.hub))[0]?.behind === 1);
      await skipWait(poster.clock);
      await chat.next();
      faults.command(`full ${poster.dataDir}`);
      await until('the other nodes take a write', () =>
        publishEach(second.hub, nodes.token, [fresh('meanwhile')]).then(
          () => true,
          () => false,
        ),
      );
      response.resolve(undefined);
      await until('the other nodes know of the post', async () => (await listChats(second.hub))[0]?.behind === 1);
    });
  }

  it('posts what a crash has interrupted', async () => {
    const clock = new RemoteClock();
    let hub = await startHub({ env: clock.env });
    cleanups.push(() => hub.stop());
    const ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    await addChat(hub, chat, 'team');
    chat.failure = 'hang';
    await ada.print('add', 'decision', 'Survives', '-m', 'Why not.', '--share');
    await skipWait(clock);
    await until('the post is under way', () => chat.requestCount === 2);
    await hub.kill9();

    chat.failure = undefined;
    hub = await startHub({ dataDir: hub.dataDir, env: clock.env });
    await skipWait(clock);
    assert.match((await chat.next()).text, /Survives/);
  });

  it('is paused in a backup, a copy and a restore, and then posts nothing that clients and mirrors resend', async () => {
    const clock = new RemoteClock();
    let hub = await startHub({ env: clock.env });
    cleanups.push(() => hub.stop());
    const { dataDir, port } = hub;
    const ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const repository = await MirroredRepository.create('platform');
    succeeded(await repository.add(hub));
    await addChat(hub, chat, 'team');
    await addChat(hub, chat, 'removed');
    const backup = backupTarget();
    await operate(hub, 'backup', backup);

    await operate(hub, 'chat', 'remove', 'removed');
    await ada.print('add', 'decision', 'From a laptop', '-m', 'Why not.', '--id', 'laptop', '--share');
    await repository.maintainer.print('add', 'decision', 'From a mirror', '-m', 'Why not.');
    await repository.merge(hub);
    await skipWait(clock);
    assert.match((await chat.next()).text, /From a laptop[^]*From a mirror/);
    await untilChatsAreIdle(hub);
    await hub.stop();

    for (const source of [backup, dataDir]) {
      const copy = path.join(tempDir('ctx-drill'), 'data');
      fs.cpSync(source, copy, { recursive: true });
      fs.chmodSync(copy, 0o700);
      const drill = await startHub({ dataDir: copy });
      const states = await listChats(drill).finally(() => drill.stop());
      assert.equal(states.find(({ name }) => name === 'team')?.state, 'paused');
    }

    assert.match(
      succeeded(await hubCommand(dataDir, 'restore', backup, '--force', '--yes')).stdout,
      /ctx hub chat resume team/,
    );
    hub = await startHub({ dataDir, env: clock.env, args: ['--port', String(port)] });
    assert.deepEqual(
      (await listChats(hub)).map(({ name, state }) => `${name} ${state}`),
      ['team paused'],
    );

    await operate(hub, 'chat', 'resume');
    await ada.print('sync');
    succeeded(await hubCommand(dataDir, 'mirror', '--resume', '--yes'));
    await ada.print('add', 'decision', 'Really new', '-m', 'Why not.', '--share');
    await repository.maintainer.print('add', 'decision', 'Newly merged', '-m', 'Why not.');
    await repository.merge(hub);
    assert.match(await ada.print('list', '--all'), /From a mirror/);
    await skipWait(clock);
    assert.match((await chat.next()).text, /^.*Really new.*\n.*Newly merged.*$/);
    assert.match(succeeded(await ada.run('retract', 'laptop')).stderr, /already posted to the chat/);
  });
});
