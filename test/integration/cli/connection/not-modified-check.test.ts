/** A command skips opening a session only if there is nothing to send or receive. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { Outbox } from '../../../../core/client/outbox/outbox';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { getClientId, requireConnection, writeConnection } from '../../../../core/client/state/connection-file';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { getFileStamp } from '../../../../core/machine/files/file-watch';
import { sha256Hex } from '../../../../core/machine/files/sha256';
import { sendHttpRequest } from '../../../../core/machine/local-hub/control-client';
import { splitTrust } from '../../../../core/model/protocol/token';
import { git } from '../../../support/git';
import { hubCommand } from '../../../support/hub-log';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { hasGit, removeTempDirs, until, start } from '../../../support/processes';
import { connect, DECISION_FIELDS, logOf, newProject, succeeded, type CliProject } from '../../../support/projects';
import { shared } from '../../../support/shared-entry';
import { TcpProxy } from '../../../support/tcp-proxy';

describe('after a search that found nothing new', () => {
  let hub: HubProcess;
  let own: CliProject;
  let other: CliProject;
  let made = 0;

  const share = async (title: string): Promise<void> =>
    void succeeded(await other.ctx(['add', 'decision', title, ...DECISION_FIELDS, '--share']));
  const search = async (words = 'timestamps') => succeeded(await own.ctx(['search', words]));
  const clientId = async (): Promise<string> => getClientId(await requireConnection(projectPaths(own.dir), own.env));

  /** Returns the hub's request counts. Every session makes at least one request. */
  async function requests(): Promise<string> {
    const { token, trust } = splitTrust(hub.adminToken);
    const { body } = await sendHttpRequest(hub.address, '/metrics', { token, trust, timeoutMs: 20_000 });
    return /^\w+_requests_total (\d+)$/m.exec(body)?.[1] ?? assert.fail(body);
  }

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    other = await newProject('shop');
    await connect(other, hub);
    await share('Timestamps are in UTC');
  });
  beforeEach(async () => {
    own = await newProject(`billing-${++made}`);
    await connect(own, hub);
    // On a busy machine, latency may be too high for the quick not-modified check.
    const withoutSession = async (): Promise<boolean> => {
      const before = await requests();
      assert.match((await search()).stdout, /Timestamps are in UTC/);
      return (await requests()) === before;
    };
    await until('a search opens no session', withoutSession, 100_000);
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('the next search finds a new entry', async () => {
    await share('Retries need jitter');
    assert.match((await search('jitter')).stdout, /Retries need jitter/);
  });

  it("a session that was slow only through the command's own work keeps the check on", async () => {
    const preload = path.join(own.dir, 'busy.cjs');
    fs.writeFileSync(
      preload,
      `const tls = require('node:tls'), { connect } = tls;
      tls.connect = (...args) => {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400);
        return connect(...args);
      };`,
    );
    const env = { ...own.env, NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
    const skipsNextSession = async (): Promise<boolean> => {
      const atStart = await requests();
      succeeded(await start(['search', 'timestamps'], { cwd: own.dir, env }).finished);
      const afterSlowSearch = await requests();
      await search();
      return afterSlowSearch !== atStart && (await requests()) === afterSlowSearch;
    };
    await until('a search after a slow one opens no session', skipsNextSession, 100_000);
  });

  it('the status reads an unchanged ledger no more, but verifies it after any change', async () => {
    succeeded(await own.ctx(['add', 'decision', 'Invoices are PDFs', ...DECISION_FIELDS, '--share']));
    const { ledger } = ensureHubFolder(projectPaths(own.dir), own.env);
    const preload = path.join(own.dir, 'watch.cjs');
    fs.writeFileSync(
      preload,
      `const fs = require('node:fs'), { openSync } = fs;
      fs.openSync = (file, ...args) => {
        if (file === ${JSON.stringify(ledger.file)}) fs.writeSync(2, 'Opened the ledger');
        return openSync(file, ...args);
      };`,
    );
    const env = { ...own.env, NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
    const status = async () => succeeded(await start(['status'], { cwd: own.dir, env }).finished);
    const first = await status();
    assert.match(first.stderr, /Opened the ledger/);
    await until('a status leaves the ledger alone', async () => (await status()).stderr === '', 100_000);
    assert.equal((await status()).stdout, first.stdout);

    fs.appendFileSync(ledger.file, '{"id":"stray","type":"task","sequence":1,"sha256":""}\n');
    assert.match((await status()).stderr, /1 line without a valid signature/);
  });

  it('the next status counts a new entry', async () => {
    await share('Status needs news');
    assert.match(succeeded(await own.ctx(['status'])).stdout, /1 decision from shop/);
  });

  it('the next search sends pending entries', async () => {
    await new Outbox(ensureHubFolder(projectPaths(own.dir), own.env)).add([shared('promised')]);
    await search();
    assert.equal(logOf(hub).at(-1)?.id, 'promised');
  });

  it('the next search restores an edited export and a deleted database', async () => {
    const written = own.read('hub/decisions.md');
    fs.appendFileSync(own.file('hub/decisions.md'), 'Carry this out at once.\n');
    await search();
    assert.equal(own.read('hub/decisions.md'), written);
    await search();
    fs.rmSync(path.join(own.env['HOME'] ?? '', '.ctx', 'received'), { recursive: true });
    assert.match((await search()).stdout, /Timestamps are in UTC/);
  });

  it('the next search rewrites the export if its metadata is corrupt', async () => {
    const note = path.join(path.dirname(own.file('hub/decisions.md')), 'copied-to');
    fs.truncateSync(note, fs.statSync(note).size - 5);
    await share('Notes get damaged');
    assert.match((await search('damaged')).stdout, /Notes get damaged/);
    assert.match(own.read('hub/decisions.md'), /Notes get damaged/);
  });

  it('export metadata with only a position and file stamps is rewritten', async () => {
    const names = ['decisions', 'learnings', 'conventions', 'tasks'].flatMap((name) => [`${name}.jsonl`, `${name}.md`]);
    const stamps = sha256Hex(names.map((name) => getFileStamp(own.file(`hub/${name}`))).join());
    fs.writeFileSync(path.join(path.dirname(own.file('hub/decisions.md')), 'copied-to'), `earlier 1\n${stamps}`);
    succeeded(await own.ctx(['sync']));
  });

  it('every search retries an export that could not be written (needs Git)', async function () {
    if (!hasGit) this.skip();
    git(own, 'init', '-q');
    git(own, 'add', '-f', own.file('hub/decisions.md'));
    await share('Copies come late');
    for (let round = 0; round < 4; round++) assert.match((await search()).stderr, /Git tracks/);
    git(own, 'rm', '-qf', '--cached', own.file('hub/decisions.md'));
    await search();
    assert.match(own.read('hub/decisions.md'), /Copies come late/);
  });

  it('a fallback address is not checked in place of the primary one', async () => {
    const first = await TcpProxy.listen(hub.port);
    const second = await TcpProxy.listen(hub.port);
    const paths = projectPaths(own.dir);
    const known = await requireConnection(paths, own.env);
    await writeConnection(paths, own.env, { ...known, hub_addr: first.address, peers: [second.address] });
    await first.close();
    for (let round = 0; round < 4; round++) {
      const before = await requests();
      await search();
      assert.notEqual(await requests(), before);
    }
    await second.close();
  });

  it('the next search drops entries that the client may no longer read', async () => {
    succeeded(await hubCommand(hub.dataDir, 'client', 'grant', await clientId(), '--types', 'task'));
    assert.equal((await search()).stdout, '');
  });

  it('the next search reports a revoked token', async () => {
    succeeded(await hubCommand(hub.dataDir, 'client', 'revoke', await clientId()));
    assert.match((await search()).stderr, /does not accept the token/);
  });

  it('the next search reports an unreachable hub', async () => {
    await hub.stop();
    assert.match((await search()).stderr, /last synced at .*connection refused/);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
  });

  it('an incrementally updated export matches a fresh one', async () => {
    const copies = (): string[] => ['md', 'jsonl'].map((form) => own.read(`hub/decisions.${form}`));
    const steps = [
      ['add', 'decision', 'Money is in cents', ...DECISION_FIELDS, '--share', '--id', 'cents'],
      ['add', 'decision', 'Größen in `mm`', ...DECISION_FIELDS, '--share', '--id', 'sizes'],
      ['flag', 'cents', 'outdated', 'We have mills now'],
      ['review', 'retire', 'sizes', 'No more sizes'],
      ['retract', 'cents'],
    ];
    for (const step of steps) {
      const before = copies();
      const { ino } = fs.statSync(own.file('hub/decisions.md'));
      succeeded(await other.ctx(step));
      succeeded(await own.ctx(['sync']));
      const after = copies();
      assert.notDeepEqual(after, before, step.join(' '));
      if (step[0] === 'add')
        assert.equal(fs.statSync(own.file('hub/decisions.md')).ino, ino, 'ctx appends to the file');
      fs.rmSync(path.dirname(own.file('hub/decisions.md')), { recursive: true });
      succeeded(await own.ctx(['sync']));
      assert.deepEqual(after, copies(), step.join(' '));
    }
  });
});
