/**
 * FM-18: `publish` and `listen` both send pending entries. Sharing is idempotent, and an entry that reuses an existing
 * ID with different content is rejected.
 */

import assert from 'node:assert/strict';
import path from 'node:path';
import { startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, until } from '../../support/processes';
import { connect, DECISION_FIELDS, logOf, newProject, succeeded, type CliProject } from '../../support/projects';
import { scaled } from '../../support/scale';

describe('FM-18: resending', function () {
  this.timeout(scaled(120_000, 1_200_000));
  let hub: HubProcess;
  let project: CliProject;

  beforeEach(async () => {
    hub = await startHub();
    project = await newProject('alpha');
    await connect(project, hub);
  });
  afterEach(async () => {
    await hub.kill9();
  });
  after(removeTempDirs);

  const again = async (): Promise<void> => {
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
  };
  const titles = (): string[] => logOf(hub).map(({ content }) => content.split('\n')[0] ?? '');
  const share = (title: string, ...more: string[]): ReturnType<CliProject['ctx']> =>
    project.ctx(['add', 'decision', title, ...DECISION_FIELDS, '--share', ...more]);

  it('a listener sends the outbox on reconnect, and sends entries queued while it runs', async () => {
    await hub.kill9();
    assert.equal((await share('First')).code, 75);
    assert.equal((await share('Second')).code, 75);
    const listener = project.start(['connection', 'listen']);
    await listener.says(/Next attempt/);
    await again();
    await until('both are shared', () => titles().join() === 'First,Second', 40_000);
    await until('the outbox is empty', () => project.read('hub/outbox.jsonl') === '');
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, 0);
    assert.match(succeeded(await project.ctx(['connection', 'publish'])).stdout, /The outbox is empty/);
  });

  it('stores an entry once when it is shared again with --id or publish --id', async () => {
    const id = 'chosen-by-me';
    succeeded(await share('Again', '--id', id));
    assert.match(succeeded(await share('Again', '--id', id)).stdout, /#1/);
    assert.match(succeeded(await project.ctx(['connection', 'publish', '--id', id])).stdout, /#1/);
    assert.deepEqual(titles(), ['Again']);
  });

  it('rejects different content under an existing ID with id_conflict, and moves it to the rejected list', async () => {
    const id = 'taken';
    succeeded(await share('Mine', '--id', id));
    const other = await newProject(path.basename(project.dir));
    await connect(other, hub, ['--client', 'bob@desk']);
    const refused = await other.ctx(['add', 'decision', 'Theirs', ...DECISION_FIELDS, '--share', '--id', id]);
    assert.equal(refused.code, 65, refused.stderr);
    assert.match(refused.stderr, /id_conflict/);
    assert.ok(!refused.stderr.includes('Mine'), 'nothing of the stored one is told');
    assert.deepEqual(titles(), ['Mine']);
    const status = succeeded(await other.ctx(['connection', 'status', '--json'])).stdout;
    const { outbox, rejected } = JSON.parse(status) as { outbox: number; rejected: { id: string; code: string }[] };
    assert.deepEqual([outbox, rejected.map((rejection) => [rejection.id, rejection.code])], [0, [[id, 'id_conflict']]]);
    assert.match(other.read('DECISIONS.md'), /Theirs/, 'the local entry stays');
  });

  it('shares each entry once when two processes send the same outbox concurrently, and both succeed', async () => {
    await hub.kill9();
    for (let i = 0; i < 6; i++) assert.equal((await share(`Waiting ${i}`)).code, 75);
    await again();
    const both = await Promise.all([project.ctx(['connection', 'publish']), project.ctx(['connection', 'publish'])]);
    for (const result of both) succeeded(result);
    assert.deepEqual(
      titles(),
      Array.from({ length: 6 }, (_, i) => `Waiting ${i}`),
    );
    const counts = both.map(({ stdout }) => Number(/Shared (\d+)/.exec(stdout)?.[1] ?? 0));
    assert.equal((counts[0] ?? 0) + (counts[1] ?? 0), 6, 'each was sent by one of them');
  });

  it('delivers every confirmed outbox entry once after a kill -9 at any point of a share', async () => {
    const rounds = scaled(12, 200);
    const titleOf = (round: number): string => `Killed in round ${round}.`;
    const publish = ['connection', 'publish', 'learning'];
    const began = performance.now();
    succeeded(await project.ctx([...publish, titleOf(0)]));
    const wholeMs = performance.now() - began;
    let killed = 0;
    for (let round = 1; round < rounds; round++) {
      const running = project.start([...publish, titleOf(round)]);
      // Kill the process at various points in the second half of its run, because Node spends the first half starting
      // up.
      const timer = setTimeout(() => running.process.kill('SIGKILL'), wholeMs * (0.4 + (0.7 * round) / rounds));
      if ((await running.finished).signal === 'SIGKILL') killed++;
      clearTimeout(timer);
    }
    assert.ok(killed >= rounds / 4, `only ${killed} were killed in time`);
    const confirmed = ['hub/outbox.jsonl', 'hub/shared.jsonl'].map((name) => project.read(name)).join('');
    succeeded(await project.ctx(['connection', 'publish']));
    const stored = titles();
    assert.equal(new Set(stored).size, stored.length, 'none twice');
    for (let round = 0; round < rounds; round++) {
      if (confirmed.includes(titleOf(round))) assert.ok(stored.includes(titleOf(round)), `${titleOf(round)} got lost`);
    }
    assert.ok(stored.length <= rounds);
  });
});
