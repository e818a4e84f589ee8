/**
 * FM-12, client side: a client that knows several hub addresses fails over to an address that responds, without missing
 * or duplicating any entries.
 */

import assert from 'node:assert/strict';
import { openSession } from '../../../core/client/transport/hub-session';
import { HEALTHY_AFTER_MS } from '../../../core/model/sync/reconnect-backoff';
import { RemoteClock, useManualClock } from '../../support/clocks';
import { changeConnection } from '../../support/connection';
import { registerClient, startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, start, until } from '../../support/processes';
import { connect, logOf, mirroredIds, newProject, succeeded, type CliProject } from '../../support/projects';
import { shared } from '../../support/shared-entry';
import { TcpProxy } from '../../support/tcp-proxy';

describe('FM-12: address failover', () => {
  let hub: HubProcess;
  let ways: TcpProxy[];
  let project: CliProject;
  let token: string;
  const stopClock = useManualClock();

  beforeEach(async () => {
    hub = await startHub();
    ways = [await TcpProxy.listen(hub.port), await TcpProxy.listen(hub.port), await TcpProxy.listen(hub.port)];
    project = await newProject('alpha');
    const [first, ...others] = ways.map(({ address }) => address);
    await connect(project, { ...hub, address: first ?? '' }, ['--peers', others.join(',')]);
    ({ token } = await registerClient(hub, 'writer'));
  });
  afterEach(async () => {
    for (const way of ways) await way.close();
    await hub.kill9();
  });
  after(removeTempDirs);

  async function publish(...ids: string[]): Promise<void> {
    const session = await openSession({ address: hub.address, token });
    await session.publish(ids.map((id) => shared(id)));
    await session.close();
  }
  const others = (): string[] => logOf(hub).flatMap(({ id, origin }) => (origin === 'writer' ? [id] : []));

  it('fails a listener over twice, and back again, when its connection is cut', async () => {
    const clock = new RemoteClock();
    const listener = start(['connection', 'listen'], { cwd: project.dir, env: { ...project.env, ...clock.env } });
    await publish('e-1');
    await until('the first is here', () => mirroredIds(project).length === 1);
    for (const [round, at] of [0, 1, 2, 0, 1].entries()) {
      // A session that has lasted this long resets the backoff, which would otherwise double in each round.
      await clock.advance(HEALTHY_AFTER_MS);
      await clock.resume();
      const cut = ways.find(({ open }) => open > 0);
      assert.ok(cut !== undefined);
      cut.mute = at % 2 === 0;
      cut.reset();
      assert.ok(cut.faults > 0);
      await publish(`r-${round}-a`, `r-${round}-b`);
      await until('all is here', () => mirroredIds(project).join() === others().join(), 40_000);
      cut.mute = false;
    }
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, 0);
  });

  it('shares through another address within the deadline when the first is unresponsive', async () => {
    const [first, second] = ways;
    assert.ok(first !== undefined && second !== undefined);
    first.mute = true;
    const { stdout } = succeeded(await project.ctx(['connection', 'publish', 'learning', 'By another way']));
    assert.match(stdout, /Shared as #1/);
    assert.ok(first.faults > 0 && second.accepted > 0);
  });

  it('waits no longer for two unresponsive addresses than for one', async () => {
    const [first, second] = ways;
    assert.ok(first !== undefined && second !== undefined);
    first.mute = true;
    second.mute = true;
    for (const args of [['connection', 'sync'], ['connection', 'status'], ['doctor']]) {
      const faults = first.faults + second.faults;
      const clock = stopClock();
      const running = project.ctx(args);
      // No timeout can expire while the clock stands still, so the command must try both addresses at once.
      await until(`${args.join(' ')} has tried both`, () => first.faults + second.faults >= faults + 2);
      clock.resume();
      succeeded(await running);
    }
  });

  it('keeps an entry in the outbox until one of the addresses responds', async () => {
    await changeConnection(project, { hub_addr: '127.0.0.1:1', peers: ['127.0.0.1:2'] });
    assert.equal((await project.ctx(['connection', 'publish', 'learning', 'Waits'])).code, 75);
    await changeConnection(project, { peers: ['127.0.0.1:2', hub.address] });
    succeeded(await project.ctx(['connection', 'publish']));
    assert.equal(logOf(hub).length, 1);
  });
});
