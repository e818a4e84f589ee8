/**
 * FM-14 and FM-20, client side: if the hub rejects entries temporarily (no leader, full disk), the client queues them,
 * reports the reason, and retries automatically.
 */

import assert from 'node:assert/strict';
import { v7 as uuid } from 'uuid';
import { makeConnection } from '../../support/connection';
import { FakeHub } from '../../support/fake-hub';
import { CODE_AFTER_SIGTERM, removeTempDirs, until } from '../../support/processes';
import { DECISION_FIELDS, newProject, type CliProject } from '../../support/projects';

describe('FM-14: no leader, client side', () => {
  let hub: FakeHub;
  let project: CliProject;

  beforeEach(async () => {
    hub = new FakeHub();
    project = await newProject('alpha');
    await makeConnection(project, { hub_addr: await hub.listen() });
  });
  afterEach(() => hub.close());
  after(removeTempDirs);

  const CASES = [
    ['no_leader', /no_leader/, 69],
    ['disk_full', /disk_full/, 74],
  ] as const;
  for (const [code, says, exit] of CASES) {
    it(`${code}: publish saves locally, warns and exits with ${exit}, and a listener sends the entry later`, async () => {
      hub.refusals = [{ code }, { code }];
      const added = await project.ctx(['add', 'decision', 'Kept', ...DECISION_FIELDS, '--share']);
      assert.equal(added.code, 75, added.stderr);
      assert.match(added.stderr, says);
      assert.match(project.read('DECISIONS.md'), /Kept/);
      const published = await project.ctx(['connection', 'publish']);
      assert.equal(published.code, exit, published.stderr);
      assert.match(published.stderr, says);
      assert.deepEqual([hub.refusals.length, hub.log.length], [0, 0]);
      hub.refusals = [{ code }, { code, retryAfterMs: 300 }, { code }];
      const listener = project.start(['connection', 'listen']);
      await until('it is on the hub', () => hub.log.length === 1, 30_000);
      assert.equal(hub.refusals.length, 0, 'it was refused three times first');
      await until('the outbox is empty', () => project.read('hub/outbox.jsonl') === '');
      listener.process.kill('SIGTERM');
      assert.equal((await listener.finished).code, CODE_AFTER_SIGTERM);
      assert.equal(hub.log.length, 1);
    });

    it(`${code}: sync receives entries, reports why others are pending, and exits with 75`, async () => {
      hub.refusals = Array.from({ length: 1_000 }, () => ({ code }));
      hub.append('beta', { id: uuid(), type: 'decision', content: 'Read', timestamp: new Date().toISOString() });
      await project.ctx(['add', 'decision', 'Kept', ...DECISION_FIELDS, '--share']);
      const synced = await project.ctx(['connection', 'sync']);
      assert.equal(synced.code, 75, synced.stderr);
      const label = code === 'no_leader' ? 'Synced to' : 'Up to date at';
      assert.equal(synced.stdout.split('\n')[0], `${label} #1: 1 received, 0 sent`);
      assert.match(synced.stderr, /^1 entry is still queued /m);
      assert.match(synced.stderr, says);
      const again = await project.ctx(['connection', 'sync', '--json']);
      assert.equal(again.code, 75, again.stderr);
      assert.deepEqual(JSON.parse(again.stdout), {
        schemaVersion: 1,
        kind: 'synced',
        received: 0,
        shared: 0,
        sequence: 1,
        waiting: 1,
        unshared_edits: 0,
        merged_drafts: 0,
        other_folders: [],
        ...(code === 'no_leader' && { leaderless: true }),
      });
    });
  }

  for (const command of ['share', 'sync']) {
    it(`FM-12: ${command} tries each node once if the nodes don't report a missing leader in advance`, async () => {
      const otherHub = new FakeHub();
      try {
        await makeConnection(project, { hub_addr: hub.address, peers: [await otherHub.listen()] });
        for (const node of [hub, otherHub]) node.refusals = Array.from({ length: 100 }, () => ({ code: 'no_leader' }));
        await project.ctx(['add', 'decision', 'Kept', ...DECISION_FIELDS, '--share']);
        assert.match((await project.ctx([command])).stderr, /no_leader/);
        assert.ok(hub.publishes > 0 && otherHub.publishes > 0 && hub.publishes + otherHub.publishes < 12);
        otherHub.refusals = [];
        assert.equal((await project.ctx([command])).code, 0);
        assert.deepEqual([hub.log.length, otherHub.log.length], [0, 1]);
      } finally {
        await otherHub.close();
      }
    });
  }

  it('rate_limited: sync backs off as requested, and exits once everything is sent', async () => {
    hub.refusals = [{ code: 'rate_limited' }, { code: 'rate_limited', retryAfterMs: 50 }];
    await project.ctx(['add', 'decision', 'Kept', ...DECISION_FIELDS, '--share']);
    const synced = await project.ctx(['connection', 'sync']);
    assert.equal(synced.code, 0, synced.stderr);
    assert.deepEqual([hub.refusals.length, hub.log.length], [0, 1]);
  });
});
