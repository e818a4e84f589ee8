/** Readers are told when a mirror couldn't publish what has become of a file, but not why. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { ProjectHome } from '../../../../core/model/protocol/web-api';
import { connectAgent, startAgent } from '../../../support/agent-client';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { operate } from '../../../support/people';
import { freePort } from '../../../support/ports';
import { removeTempDirs, start, until } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { rawSession } from '../../../support/raw-session';
import { secretSamples } from '../../../support/secret-samples';
import { story } from '../../../support/story';
import { type Folder, joinTeam, readExport, startProject } from '../../../support/team';
import { formatAdr } from '../../../support/upstream';
import { visitPage } from '../../../support/web-ui-client';

const SECRET = secretSamples(1)[0]?.text ?? '';
const CRON = 'docs/adr/0001-cron.md';
/** Long enough that Git doesn't take a new record for this one, renamed. */
const CARDS = formatAdr('Store cards', 'Keep them in a vault. '.repeat(20));
const CHANGED = /file has changed/;

interface Listed {
  readonly title: string;
  readonly stage: string;
  readonly held?: string;
}

story("a file that a mirror can't publish", () => {
  let hub: HubProcess;
  let hubArgs: readonly string[];
  let repository: MirroredRepository;
  let clone: Folder;
  let reader: Folder;

  function write(file: string, text: string): void {
    const target = path.join(repository.maintainer.cwd, file);
    fs.mkdirSync(path.dirname(target), { recursive: true });
    fs.writeFileSync(target, text);
  }
  async function listHeld(folder: Folder): Promise<string[]> {
    const { entries } = await folder.json<{ entries: Listed[] }>('list');
    return entries.flatMap(({ title, stage, held }) => (held ? `${title}: ${stage}, ${held}` : [])).sort();
  }

  before(async () => {
    hubArgs = ['--no-rate-limit', '--port', String(await freePort())];
    hub = await startHub({ args: hubArgs });
    repository = await MirroredRepository.create('shop');
    write(CRON, formatAdr('Use cron'));
    write('billing/adr/0007-cards.md', CARDS);
    write('jobs.ts', '// See ADR-1.\n');
    repository.push();
    succeeded(await repository.add(hub));
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it("gets a note, although the log doesn't change, and keeps a person's flag", async () => {
    await reader.print('flag', 'shop/ADR-1', 'wrong', 'We saw it skip a night');
    assert.deepEqual(await listHeld(reader), []);
    write(CRON, formatAdr('Use cron', SECRET, 'Deprecated'));
    write('docs/adr/0002-queue.md', formatAdr('Use a queue', SECRET));
    replaceText(repository.maintainer, '.context/DECISIONS.md', 'trucks', SECRET);
    fs.rmSync(path.join(repository.maintainer.cwd, 'billing'), { recursive: true });
    await repository.merge(hub);
    assert.deepEqual(await listHeld(reader), [
      'Road: current, changed',
      'Store cards: current, missing',
      'Use cron: current, changed',
    ]);
    const shown = await reader.print('show', 'shop/ADR-1');
    assert.match(shown, /skip a night/);
    assert.doesNotMatch(shown, /secret/i);
  });

  it("isn't called a draft or unmerged in a clone", async () => {
    clone = await repository.connect(await joinTeam(hub, 'ada'));
    assert.ok((await listHeld(clone)).includes('Use a queue: current, unpublished'));
    assert.doesNotMatch(await clone.print('list'), /draft|once it is merged/);
    assert.match(await clone.print('why', 'jobs.ts'), CHANGED);
    assert.match(await clone.print('status'), /hasn't published what was merged for 4 entries/);
  });

  it('is noted for agents and in the web UI', async () => {
    const { token } = await registerClient(hub, 'remote');
    for (const agent of [
      await startAgent({ dir: reader.cwd, env: reader.env }),
      await connectAgent(hub.address, token),
    ]) {
      try {
        assert.match(await agent.call('search_team_knowledge', { query: 'cron' }), CHANGED);
        assert.match(await agent.call('get_team_entries', { ids: ['shop/ADR-1'] }), CHANGED);
      } finally {
        await agent.close();
      }
    }
    const page = await visitPage(hub.address, token);
    const { held, rows } = (await page.get('/v1/projects/shop')).body as ProjectHome;
    assert.deepEqual([held, rows.map((row) => row.held).sort()], [4, ['changed', 'changed', 'missing']]);
    const cron = rows.find(({ label }) => label === 'ADR-1');
    assert.match(JSON.stringify((await page.get(`/v1/entries/${cron?.sequence}`)).body), CHANGED);
  });

  it('is noted offline, and after a restart', async () => {
    await hub.stop();
    for (const args of [['list'], ['search', 'cron'], ['show', 'shop/ADR-1'], ['history', 'shop/ADR-1']]) {
      assert.match(await reader.print(...args), CHANGED, args[0]);
      assert.match(await reader.print(...args, '--json'), /"held": ?"changed"/, args[0]);
    }
    hub = await startHub({ dataDir: hub.dataDir, args: hubArgs });
    await reader.print('sync');
    assert.match(readExport(reader), CHANGED);
  });

  it('loses its note when a pass catches up, and only listeners that may read it and ask are told', async () => {
    const limited = await registerClient(hub, 'limited');
    const released = await registerClient(hub, 'released');
    await operate(hub, 'client', 'grant', limited.clientId, '--types', 'learning');
    const sessions = [await rawSession(hub.address, limited.token), await rawSession(hub.address, released.token)];
    for (const [index, session] of sessions.entries())
      assert.equal((await session.ask({ kind: 'listen', request: 1, watch_held: index === 0 }))['kind'], 'listening');
    const listener = start(['connection', 'listen'], reader);
    try {
      await listener.says(/Connected/);
      assert.match(readExport(reader), /file is missing/);
      write('billing/adr/0007-cards.md', CARDS);
      await repository.merge(hub);
      await until('the note is gone', () => !readExport(reader).includes('file is missing'));
    } finally {
      listener.process.kill();
      await listener.finished;
    }
    await operate(hub, 'mirror', '--allow', CRON);
    assert.deepEqual(await listHeld(reader), ['Road: current, changed']);
    await operate(hub, 'mirror', '--remove', 'shop');
    assert.deepEqual(await listHeld(reader), []);
    for (const session of sessions) {
      await session.ask({ kind: 'status', request: 2 });
      session.ws.close();
      assert.ok(session.messages.every(({ kind }) => kind !== 'held'));
    }
    assert.doesNotMatch(JSON.stringify(sessions[0]?.messages), /"held"/);
  });
});
