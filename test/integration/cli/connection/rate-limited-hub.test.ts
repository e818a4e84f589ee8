/**
 * When the hub enforces a rate limit, the client backs off without losing any entries. Permanently rejected entries are
 * removed from the outbox with an explanation, and are not resent.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { CODE_AFTER_SIGTERM, removeTempDirs, until } from '../../../support/processes';
import { connect, logOf, newProject, succeeded, type CliProject } from '../../../support/projects';

describe('a hub that rate-limits or rejects entries', () => {
  let hub: HubProcess;
  let project: CliProject;

  async function begin(...limits: string[]): Promise<void> {
    hub = await startHub({ args: limits });
    project = await newProject('alpha');
    await connect(project, hub);
  }
  afterEach(() => hub.kill9());
  after(removeTempDirs);

  const ids = (count: number): string[] => Array.from({ length: count }, (_, i) => `e-${i}`);
  const linesOf = (all: readonly string[]): string =>
    all
      .map((id) => ({ id, type: 'learning', content: `Title of ${id}`, timestamp: '2026-01-31T09:30:00Z' }))
      .map((entry) => `${JSON.stringify(entry)}\n`)
      .join('');
  /** Queues the entries in the outbox without contacting a hub. */
  async function wait(waiting: readonly string[]): Promise<void> {
    const file = path.join(project.dir, 'lines.jsonl');
    fs.writeFileSync(file, linesOf(waiting));
    await hub.kill9();
    assert.equal((await project.ctx(['connection', 'publish', '--from', file])).code, 69);
  }
  const again = async (...limits: string[]): Promise<void> => {
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port), ...limits] });
  };
  const shared = (): string[] => logOf(hub).map(({ id }) => id);
  async function counted(metric: string): Promise<number> {
    const url = `http://${hub.address}/metrics`;
    const answer = await fetch(url, { headers: { authorization: `Bearer ${hub.adminToken}` } });
    const line = (await answer.text()).split('\n').find((candidate) => candidate.startsWith(`ctx_hub_${metric} `));
    return Number(line?.split(' ')[1] ?? 0);
  }
  const refusedAsTooFast = (): Promise<number> => counted('errors_total{code="rate_limited"}');

  it('a listener waits for the requested delay, warns once, and delivers every entry once, in order', async () => {
    await begin();
    const waiting = ids(250);
    await wait(waiting);
    // The rate limit is low enough that the client exceeds it even on a busy machine.
    await again('--publish-burst', '5', '--publish-rate', '50');
    const listener = project.start(['connection', 'listen']);
    await until('everything is shared', () => shared().length === waiting.length, 90_000);
    await until('the outbox is empty', () => project.read('hub/outbox.jsonl') === '', 30_000);
    assert.deepEqual(shared(), waiting);
    const pauses = await refusedAsTooFast();
    // Four batches need three pauses (fewer on a busy machine), and each pause follows at most one rejected request.
    // More rejections would mean that the client sent a batch without waiting.
    assert.ok(pauses >= 1 && pauses <= 4, `${pauses} requests were too fast`);
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, CODE_AFTER_SIGTERM);
    assert.equal([...listener.stderr().matchAll(/still queued \(rate_limited\)/g)].length, 1, listener.stderr());
  });

  it('publish waits out a short delay, and exits with the reason if the delay is long', async () => {
    await begin();
    await wait(ids(150));
    await again('--publish-burst', '5', '--publish-rate', '100');
    const patient = succeeded(await project.ctx(['connection', 'publish']));
    assert.match(patient.stderr, /asked to slow down\. 64 shared so far/);
    assert.match(patient.stdout, /Shared 150 entries/);
    assert.deepEqual(shared(), ids(150));

    const more = Array.from({ length: 70 }, (_, i) => `more-${i}`);
    await wait(more);
    await again('--publish-burst', '1', '--publish-rate', '1');
    const publishing = project.start(['connection', 'publish']);
    await publishing.says(/6 entries are still queued/, 30_000);
    const impatient = await publishing.finished;
    assert.equal(impatient.code, 69, impatient.stderr);
    assert.match(impatient.stderr, /6 entries are still queued \(rate_limited\): .*Try again in 6\d{4} ms/);
    assert.equal(shared().length, 214);
  });

  it('a rate-limited share is saved locally with an explanation, and a listener sends it later', async () => {
    await begin('--publish-burst', '1', '--publish-rate', '1');
    // A single batch may exceed the rate limit. The next entry is then delayed in proportion to the excess.
    const seconds = 12;
    const file = path.join(project.dir, 'lines.jsonl');
    fs.writeFileSync(file, linesOf(ids(seconds)));
    succeeded(await project.ctx(['connection', 'publish', '--from', file]));
    const late = await project.ctx(['add', 'convention', 'Come too soon', '--share']);
    assert.equal(late.code, 75, late.stderr);
    assert.match(late.stderr, /saved locally, not shared \(rate_limited\)/);
    assert.equal(shared().length, seconds);
    const listener = project.start(['connection', 'listen']);
    await listener.says(/up to date/, 30_000);
    await until('all are shared', () => shared().length === seconds + 1, 60_000);
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, CODE_AFTER_SIGTERM);
  });

  it('a rejected entry leaves the outbox, appears in status with the reason, and is not resent', async () => {
    await begin();
    const other = await newProject(path.basename(project.dir));
    await connect(other, hub, ['--client', 'bob@desk']);
    succeeded(await other.ctx(['add', 'convention', 'Theirs', '--id', 'taken', '--share']));
    await wait(['good-1', 'taken', 'good-2']);
    await again();
    const listener = project.start(['connection', 'listen']);
    await listener.says(/Entry taken was rejected and will not be retried: /, 40_000);
    await until('the others are shared', () => shared().includes('good-2'), 30_000);
    const { stdout } = succeeded(await project.ctx(['connection', 'status', '--json']));
    const { outbox, rejected } = JSON.parse(stdout) as { outbox: number; rejected: { id: string; code: string }[] };
    assert.deepEqual([outbox, rejected.map(({ id, code }) => [id, code])], [0, [['taken', 'id_conflict']]]);
    assert.match(succeeded(await project.ctx(['connection', 'status'])).stdout, /Rejected: *taken \(id_conflict\)/);
    // Sharing more entries does not resend the rejected one.
    const before = listener.stderr().length;
    succeeded(await project.ctx(['add', 'convention', 'Comes afterwards', '--share']));
    assert.match(succeeded(await project.ctx(['connection', 'publish'])).stdout, /The outbox is empty/);
    assert.ok(!listener.stderr().slice(before).includes('taken'));
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, CODE_AFTER_SIGTERM);
  });
});
