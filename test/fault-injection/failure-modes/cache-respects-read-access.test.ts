/**
 * FM-44, FM-41, client side: a project's local cache and journal contain exactly the entries that the project is
 * allowed to read, even when its permissions change.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { ENTRY_TYPES } from '../../../core/model/entry/entry';
import { changeAccess, listedClients } from '../../support/access';
import { publishEach } from '../../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, tempDir, until, type Running } from '../../support/processes';
import {
  connect,
  DECISION_FIELDS,
  logOf,
  mirroredIds,
  newProject,
  projectAt,
  succeeded,
  type CliProject,
} from '../../support/projects';
import { filesContaining } from '../../support/scan-files';
import { shared } from '../../support/shared-entry';
import { story } from '../../support/story';

story('FM-44: the local cache and the journal respect read limits', function () {
  this.timeout(240_000);
  let hub: HubProcess;
  let reader: CliProject;
  let clientId: string;
  let journal: string;
  const writers = new Map<string, string>();

  before(async () => {
    hub = await startHub({ args: ['--approve-registrations'] });
    for (const project of ['alpha', 'beta']) {
      const writer = await registerClient(hub, project, 'writer@here');
      writers.set(project, writer.token);
      await publishEach(
        hub,
        writer.token,
        ENTRY_TYPES.map((type) => shared(`${project}.${type}.1`, { type })),
      );
    }
    reader = await newProject('reader');
    await connect(reader, hub);
    clientId = (await listedClients(hub)).find(({ project }) => project === 'reader')?.client_id ?? '';
    journal = path.join(tempDir('ctx-journal'), 'journal.jsonl');
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  const mirrored = (): string[] => ENTRY_TYPES.flatMap((type) => mirroredIds(reader, `hub/${type}s.jsonl`)).sort();
  const kept = (): string[] =>
    fs.existsSync(journal)
      ? fs
          .readFileSync(journal, 'utf8')
          .split('\n')
          .slice(0, -1)
          .map((line) => (JSON.parse(line) as { id: string }).id)
      : [];
  const wanted = (fits: (project: string, type: string) => boolean, rounds = 1): string[] =>
    ['alpha', 'beta']
      .flatMap((project) =>
        ENTRY_TYPES.filter((type) => fits(project, type)).flatMap((type) =>
          Array.from({ length: rounds }, (_, round) => `${project}.${type}.${round + 1}`),
        ),
      )
      .sort();
  const mirrors = (ids: readonly string[]): Promise<unknown> =>
    until(`the mirror holds ${ids.join(' ')}`, () => mirrored().join() === ids.join(), 60_000);
  const grant = (...args: readonly string[]): Promise<string> => changeAccess(hub, 'grant', clientId, ...args);
  const ended = async (listener: Running): Promise<void> => {
    listener.process.kill('SIGTERM');
    const end = await listener.finished;
    assert.equal(end.code, 0, end.stderr);
  };

  it('an unapproved client can share but not read, and listen, sync, status and doctor explain why', async () => {
    const asked = new RegExp(`ctx hub client approve ${clientId}`);
    succeeded(await reader.ctx(['add', 'decision', 'Ours', ...DECISION_FIELDS, '--share']));
    assert.equal(logOf(hub).at(-1)?.origin, 'reader');
    const listener = reader.start(['connection', 'listen']);
    await listener.says(asked);
    succeeded(await reader.ctx(['add', 'decision', 'Ours too', ...DECISION_FIELDS, '--share']));
    const sync = await reader.ctx(['connection', 'sync']);
    assert.equal(sync.code, 77, sync.stderr);
    assert.match(sync.stderr, asked);
    assert.match(succeeded(await reader.ctx(['connection', 'status'])).stdout, asked);
    assert.match((await reader.ctx(['doctor'])).stdout, asked);
    assert.deepEqual(mirrored(), []);
    // After approval, the same process resumes automatically and receives the earlier entries.
    await grant('--types', 'decision,learning');
    await changeAccess(hub, 'approve', clientId);
    await mirrors(wanted((_project, type) => type === 'decision' || type === 'learning'));
    await ended(listener);
    const said = (await listener.finished).stderr.match(new RegExp(asked, 'g')) ?? [];
    assert.equal(said.length, 1, 'it says once that it waits');
  });

  it('a wider grant adds entries, a narrower one removes them, and the journal has no duplicates', async () => {
    const listener = reader.start(['connection', 'listen', '--journal', journal]);
    const first = wanted((_project, type) => type === 'decision' || type === 'learning');
    await until('the journal has them', () => first.every((id) => kept().includes(id)), 60_000);
    await grant('--all', '--origins', 'beta');
    await mirrors(wanted((project) => project === 'beta'));
    await grant('--all');
    await mirrors(wanted(() => true));
    await until('the journal is the log', () => kept().length >= logOf(hub).length, 60_000);
    assert.deepEqual(
      kept().sort(),
      logOf(hub)
        .map(({ id }) => id)
        .sort(),
    );
    await grant('--types', 'task');
    await mirrors(wanted((_project, type) => type === 'task'));
    await ended(listener);
    assert.match((await listener.finished).stderr, /operator changed this client's read limits/);
  });

  it('the next sync detects a change made while no client was running, and status reports it', async () => {
    await grant('--all', '--origins', 'alpha');
    for (const [project, token] of writers) {
      await publishEach(
        hub,
        token,
        ENTRY_TYPES.map((type) => shared(`${project}.${type}.2`, { type })),
      );
    }
    succeeded(await reader.ctx(['connection', 'sync']));
    assert.deepEqual(
      mirrored(),
      wanted((project) => project === 'alpha', 2),
    );
    assert.match(
      succeeded(await reader.ctx(['connection', 'status'])).stdout,
      /limited by the operator to origins: alpha/,
    );
    const status = succeeded(await reader.ctx(['connection', 'status', '--json'])).stdout;
    assert.deepEqual((JSON.parse(status) as { hub: { access: unknown } }).hub.access, { origins: ['alpha'] });
    await grant('--all');
    succeeded(await reader.ctx(['connection', 'sync']));
    assert.deepEqual(
      mirrored(),
      wanted(() => true, 2),
    );
    // The journal isn't created until now, after all of the permission changes.
    const listener = reader.start(['connection', 'listen', '--journal', journal]);
    await until('the journal is the log', () => kept().length >= logOf(hub).length, 60_000);
    await ended(listener);
    assert.equal(new Set(kept()).size, kept().length);
  });

  it('a limit on one project keeps the cache that another project uses, until that one is limited too', async () => {
    const home = tempDir('ctx-user');
    const connected = async (name: string) => {
      const project = projectAt((await newProject(name)).dir, home);
      await connect(project, hub);
      const id = (await listedClients(hub)).find((client) => client.project === name)?.client_id ?? '';
      await changeAccess(hub, 'approve', id);
      succeeded(await project.ctx(['sync']));
      return { project, id };
    };
    const limit = async ({ project, id }: Awaited<ReturnType<typeof connected>>): Promise<void> => {
      await changeAccess(hub, 'grant', id, '--origins', 'alpha');
      succeeded(await project.ctx(['sync']));
    };
    const first = await connected('first');
    const second = await connected('second');
    await limit(first);
    assert.equal(filesContaining('beta.task.1', home).length, 1);
    const { stdout } = succeeded(await first.project.ctx(['list', '--hub', '--json']));
    assert.deepEqual([stdout.includes('alpha.task.1'), stdout.includes('beta.task.1')], [true, false]);
    await limit(second);
    assert.deepEqual(filesContaining('beta.task.1', home), []);
  });
});
