/** An archived project's entries stay, but every reader is told so, and agents aren't offered them. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { connectAgent, startAgent } from '../../../support/agent-client';
import { backupTarget, hubCommand } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { MirroredRepository } from '../../../support/mirrored-repository';
import { freePort } from '../../../support/ports';
import { removeTempDirs, start, until } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { rawSession } from '../../../support/raw-session';
import { runCommand } from '../../../support/run-command';
import { story } from '../../../support/story';
import { type Folder, joinTeam, readExport, startProject } from '../../../support/team';

const PROMPT = 'Should we run the background jobs with cron?';

story('an archived project', () => {
  let hub: HubProcess;
  let backupDir: string;
  let hubArgs: readonly string[];
  let repository: MirroredRepository;
  let clone: Folder;
  let reader: Folder;

  const operate = async (...args: readonly string[]) => succeeded(await hubCommand(hub.dataDir, ...args)).stdout;
  const archive = () => operate('mirror', '--archive', 'shop', '--yes');
  async function search(): Promise<string[]> {
    const { entries } = await reader.json<{ entries: { origin: string; archived?: true }[] }>('search', 'cron jobs');
    return entries.map(({ origin, archived }) => (archived === true ? `${origin}, archived` : origin));
  }
  /** Returns what agents get without asking for it. A new session ID makes the hooks repeat themselves. */
  async function listOffers(): Promise<string[]> {
    const hook = async ({ cwd, env }: Folder, ...args: string[]) => {
      const stdin = JSON.stringify({ session_id: crypto.randomUUID(), prompt: PROMPT });
      return succeeded(await runCommand(['agent', '--hook', ...args], { cwd, env, stdin })).stdout;
    };
    return [
      await hook(reader),
      await hook(reader, '--prompt'),
      await reader.print('agent', '--include-hub'),
      await reader.print('agent', '--for', PROMPT),
      await hook(clone),
    ];
  }

  before(async () => {
    hubArgs = ['--no-rate-limit', '--port', String(await freePort())];
    hub = await startHub({ args: hubArgs });
    repository = await MirroredRepository.create('shop');
    const text = ['-m', 'Cron starts all jobs.', '--about', 'README.md'];
    succeeded(await repository.add(hub));
    await repository.maintainer.print('add', 'decision', 'Run background jobs with cron', '--id', 'cron', ...text);
    await repository.merge(hub);
    const ada = await joinTeam(hub, 'ada');
    clone = await repository.connect(ada);
    const other = await startProject(ada, 'billing');
    await other.print('add', 'decision', 'Use a queue', '-m', 'Unlike cron, it retries jobs that fail.', '--share');
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('ranks last and is skipped for agents, even if the cache was up to date', async () => {
    for (const offer of await listOffers()) assert.match(offer, /Run background/);
    assert.deepEqual(await search(), ['shop', 'billing']);
    await archive();
    assert.deepEqual(await search(), ['billing', 'shop, archived']);
    for (const offer of await listOffers()) assert.doesNotMatch(offer, /Run background/);
  });

  it("says so to agents that ask, also through the hub's own endpoint", async () => {
    const { token } = await registerClient(hub, 'remote');
    for (const agent of [
      await startAgent({ dir: reader.cwd, env: reader.env }),
      await connectAgent(hub.address, token),
    ]) {
      try {
        assert.match(
          await agent.call('search_team_knowledge', { query: 'cron jobs' }),
          /queue[^]*· archived[^]*Run back/,
        );
        assert.match(await agent.call('get_team_entries', { ids: ['shop/cron'] }), /archived/);
      } finally {
        await agent.close();
      }
    }
  });

  it("keeps people's shares drafts, and can be archived again", async () => {
    await clone.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--id', 'rail', '--share');
    assert.match(await reader.print('list', '--project', 'shop'), /\[draft\] \[archived\] Rail/);
    await archive();
    assert.equal((await operate('audit', '--json')).match(/"archive"/g)?.length, 1);
    assert.doesNotMatch(await reader.print('projects'), /stale/);
  });

  it('says so on every surface, also offline', async () => {
    backupDir = backupTarget();
    await operate('backup', backupDir);
    await hub.stop();
    const surfaces = [
      ['list'],
      ['search', 'cron'],
      ['show', 'shop/cron'],
      ['history', 'shop/cron'],
      ['feed', '--since', '1d'],
    ];
    for (const args of [...surfaces, ['projects']]) {
      assert.match(await reader.print(...args), /archived/, args[0]);
      assert.match(await reader.print(...args, '--json'), /"archived": ?true/, args[0]);
    }
    assert.match(await clone.print('why', 'README.md'), /\[archived\] Run background/);
    assert.match(readExport(reader), /archived[^]*Run background/);
  });

  it('stays archived after a restore', async () => {
    fs.rmSync(hub.dataDir, { recursive: true });
    assert.doesNotMatch(await operate('restore', backupDir, '--yes', '--confirm-access'), /--resume/);
    hub = await startHub({ dataDir: hub.dataDir, args: hubArgs });
    await reader.print('sync');
    assert.deepEqual(await search(), ['billing', 'shop, archived']);
  });

  it('is undone by adding or removing the mirror, and only listeners that may read it and ask are told', async () => {
    const limited = await registerClient(hub, 'limited');
    const released = await registerClient(hub, 'released');
    await operate('client', 'grant', limited.clientId, '--origins', 'billing');
    const sessions = [await rawSession(hub.address, limited.token), await rawSession(hub.address, released.token)];
    for (const [index, session] of sessions.entries())
      assert.equal(
        (await session.ask({ kind: 'listen', request: 1, watch_archived: index === 0 }))['kind'],
        'listening',
      );
    const listener = start(['connection', 'listen'], reader);
    try {
      await listener.says(/Connected/);
      succeeded(await repository.add(hub));
      await until('the label is gone', () => !readExport(reader).includes('archived'));
      assert.match(readExport(reader), /Run background/);
      assert.deepEqual(await search(), ['shop', 'billing']);
      await archive();
      await until('the label is back', () => readExport(reader).includes('archived'));
    } finally {
      listener.process.kill();
      await listener.finished;
    }
    await operate('mirror', '--remove', 'shop');
    assert.deepEqual(await search(), ['shop', 'billing']);
    for (const session of sessions) {
      await session.ask({ kind: 'status', request: 2 });
      session.ws.close();
      assert.ok(session.messages.every(({ kind }) => kind !== 'archived'));
    }
    assert.doesNotMatch(JSON.stringify(sessions[0]?.messages), /shop/);
  });
});
