/**
 * FM-51: clock skew is reported, not corrected. Entries are flagged, and `ctx doctor` compares this machine's clock
 * with the hub's.
 */

import assert from 'node:assert/strict';
import { openSession } from '../../../core/client/transport/hub-session';
import { makeConnection } from '../../support/connection';
import { FakeHub } from '../../support/fake-hub';
import { registerClient, startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, until } from '../../support/processes';
import { connect, newProject, type CliProject } from '../../support/projects';
import { shared } from '../../support/shared-entry';

describe('FM-51: clock skew warnings', () => {
  let hub: HubProcess;
  let reader: CliProject;

  before(async () => {
    hub = await startHub();
    reader = await newProject('reader');
    await connect(reader, hub);
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('flags an incoming entry that is over five minutes off, in text and JSON, but not one that is four minutes off', async () => {
    const { token } = await registerClient(hub, 'skewed');
    const listeners = [reader.start(['connection', 'listen']), reader.start(['connection', 'listen', '--json'])];
    for (const listener of listeners) await listener.says(/Connected to/);
    const session = await openSession({ address: hub.address, token });
    const minutes = { 's-late': 60, 's-early': -60, 's-near': 4, 's-exact': 0 };
    for (const [id, offset] of Object.entries(minutes)) {
      await session.publish([shared(id, { timestamp: new Date(Date.now() + offset * 60_000).toISOString() })]);
    }
    await session.close();
    const [text, json] = listeners;
    assert.ok(text !== undefined && json !== undefined);
    await until('all are told', () => listeners.every((listener) => listener.stdout().includes('s-exact')));
    const lineOf = (id: string): string =>
      text
        .stdout()
        .split('\n')
        .find((line) => line.includes(id)) ?? '';
    assert.match(lineOf('s-late'), /\[timestamp (?:59|60) min after the hub's clock\]/);
    assert.match(lineOf('s-early'), /\[timestamp 60 min before the hub's clock\]/);
    for (const id of ['s-near', 's-exact']) assert.ok(lineOf(id) !== '' && !lineOf(id).includes('clock'), lineOf(id));
    const skews = json
      .stdout()
      .split('\n')
      .filter((line) => line.includes('"id":"s-'))
      .map((line) => JSON.parse(line) as { id: string; clock_skew_ms?: number });
    assert.deepEqual(
      skews.filter((client) => client.clock_skew_ms !== undefined).map(({ id }) => id),
      ['s-late', 's-early'],
    );
    for (const listener of listeners) listener.process.kill('SIGTERM');
    for (const listener of listeners) assert.equal((await listener.finished).code, 0);
  });

  it('labels a timestamp in the future in show, list and feed', async () => {
    const { token } = await registerClient(hub, 'ahead');
    const session = await openSession({ address: hub.address, token });
    for (const [id, minutes] of Object.entries({ 'a-wrong': 180, 'a-right': 4 })) {
      const timestamp = new Date(Date.now() + minutes * 60_000).toISOString();
      await session.publish([shared(id, { content: `Title ${id}`, timestamp })]);
    }
    await session.close();
    for (const args of [
      ['list', '--all'],
      ['feed', '--since', '1d'],
    ]) {
      const { stdout } = await reader.ctx(args);
      assert.match(stdout, /\[clock skew\] Title a-wrong/);
      assert.match(stdout, /ahead +Title a-right/);
    }
    assert.match((await reader.ctx(['show', 'ahead/a-wrong'])).stdout, /3 hours ahead of the hub's clock/);
  });

  it("doctor measures this machine's clock against the hub's", async () => {
    const ahead = new FakeHub();
    ahead.clockAheadMs = 3_600_000;
    const project = await newProject('late');
    await makeConnection(project, { hub_addr: await ahead.listen() });
    const clock = async (): Promise<{ status: string; message: string } | undefined> => {
      const { stdout } = await project.ctx(['doctor', '--json']);
      const { checks } = JSON.parse(stdout) as { checks: { name: string; status: string; message: string }[] };
      return checks.find(({ name }) => name === 'clock');
    };
    const off = await clock();
    assert.notEqual(off?.status, 'ok');
    assert.match(off?.message ?? '', /3(?:599|600|601) s behind the hub's/);
    ahead.clockAheadMs = 0;
    assert.equal((await clock())?.status, 'ok');
    await ahead.close();
  });
});
