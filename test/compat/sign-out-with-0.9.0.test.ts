/** Version 0.9.0 can't end a web UI session. Signing out says so beside it, and doesn't prevent a rollback. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { getAt } from '../../core/base/get-at';
import { freePorts, secretFileIn, startNode } from '../support/cluster-processes';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { isPostgresHere, PostgresServer } from '../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../support/processes';
import { unpackReleasedProgram } from '../support/released';
import { CompanyProvider, signInWithFetch } from '../support/sign-in/company-provider';
import { readStatus, requestPage, SIGN_IN_WAYS, signInWithToken, signOut } from '../support/web-ui-client';

const REDIRECT_URI = 'https://hub.example.org/sign-in/callback';

describe('signing out and version 0.9.0', function () {
  this.timeout(400_000);
  let hubs: HubProcess[] = [];
  let server: PostgresServer | undefined;
  let provider: CompanyProvider;
  let ssoFlags: readonly string[];

  before(async () => {
    provider = await CompanyProvider.start(undefined, REDIRECT_URI);
    ssoFlags = [...provider.hubFlags, '--sso-web-redirect-uri', REDIRECT_URI];
  });
  after(() => provider.close());
  afterEach(async () => {
    await Promise.all(hubs.map((hub) => hub.kill9()));
    await server?.stop();
    server = undefined;
    removeTempDirs();
  });

  async function expectStatus(cookie: string, status: number): Promise<void> {
    for (const hub of hubs) await until(`status ${status}`, async () => (await readStatus(hub, cookie)) === status);
  }

  async function signInAcross(from: HubProcess, to: HubProcess): Promise<string> {
    const response = await fetch(`http://${from.address}/sign-in`, { redirect: 'manual' });
    const cookie = response.headers
      .getSetCookie()
      .map((line) => line.split(';')[0])
      .join('; ');
    const { search } = new URL(await signInWithFetch(response.headers.get('location') ?? '', 'grace'));
    return (await requestPage(to.address, `/sign-in/callback${search}`, { cookie })).cookie;
  }

  /** Upgrades the last node, and rolls it back. The others run this version throughout. */
  async function upgradeAndRollBack(
    count: number,
    start: (port: number, ports: readonly number[], program?: string) => Promise<HubProcess>,
  ): Promise<void> {
    const released = unpackReleasedProgram('19596d6');
    const ports = await freePorts(count);
    const getLast = (): HubProcess => getAt(hubs, count - 1);
    const settle = async (): Promise<void> => {
      // An invitation that needs command version 8 works once the nodes know each other's versions.
      for (const { dataDir } of hubs)
        await until(
          'the node can write',
          async () => (await hubCommand(dataDir, 'invite', 'probe', '--browser')).code === 0,
          60_000,
        );
    };
    const restartLast = async (program?: string): Promise<void> => {
      await hubs.pop()?.stop();
      hubs.push(await start(getAt(ports, count - 1), ports, program));
      await settle();
    };
    hubs = await Promise.all(ports.map((port) => start(port, ports, port === ports.at(-1) ? released : undefined)));
    await settle();
    const { token } = await registerClient(getLast(), 'shop');
    const cookie = await signInWithToken(getLast().address, token);
    const kept = await signInWithToken(getLast().address, token);
    const [linked = ''] = await SIGN_IN_WAYS.link(getLast(), 1);
    if (count > 1) {
      const first = getAt(hubs, 0);
      await expectStatus(await signInAcross(first, getLast()), 200);
      await expectStatus(await signInAcross(getLast(), first), 200);
      for (const session of [cookie, linked]) {
        assert.deepEqual(await signOut(first, session), {
          ended: false,
          reason: 'A node of this hub runs an older ctx, or is offline.',
        });
        await expectStatus(session, 200);
      }
    }

    await restartLast();
    for (const session of [cookie, linked]) {
      await until('the session has ended', async () => (await signOut(getAt(hubs, 0), session)).ended);
      await expectStatus(session, 401);
    }

    await restartLast(released);
    await expectStatus(kept, 200);
    await expectStatus(linked, 401);
    assert.doesNotMatch(getLast().process.stderr(), /edited|corrupt/);
    // This is the documented limit of a rollback.
    assert.equal(await readStatus(getLast(), cookie), 200);

    await restartLast();
    await until('the session has ended', async () => (await signOut(getLast(), cookie)).ended);
    await expectStatus(cookie, 401);
    await expectStatus(kept, 200);
    await settle();
  }

  it('works on one node', async () => {
    const dataDir = path.join(tempDir('ctx-hub'), 'data');
    await upgradeAndRollBack(1, (_port, _ports, program) => startHub({ dataDir, ...(program && { program }) }));
  });

  it('works during a rolling upgrade of a cluster', async () => {
    const folder = tempDir('ctx-mixed');
    const secretFile = secretFileIn(folder);
    await upgradeAndRollBack(3, (port, ports, program) => {
      const peers = ports.map((peer) => `127.0.0.1:${peer}`);
      return startNode({ dataDir: path.join(folder, String(port)), port, secretFile, program, peers, args: ssoFlags });
    });
  });

  it('works during a rolling upgrade on PostgreSQL (not run where there is none)', async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
    const env = { CTX_HUB_ENGINE_URL: server.url('sign_out') };
    const database = ['--engine', 'postgres', '--secrets', tempDir('ctx-secrets')];
    await upgradeAndRollBack(2, (port, _ports, program) =>
      startHub({ args: ['--port', String(port), ...database, ...ssoFlags], env, ...(program && { program }) }),
    );
  });
});
