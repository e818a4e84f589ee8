/**
 * Behind a proxy that terminates TLS, clients can't check the hub key. They move there only if the hub signs their
 * challenge and that very address, or if the user vouches for the server.
 */

import assert from 'node:assert/strict';
import { createPublicKey, sign } from 'node:crypto';
import fs from 'node:fs';
import type { IncomingMessage } from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { WebSocketServer } from 'ws';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { withSession, openSession } from '../../core/client/transport/hub-session';
import { formatIdentityStatement, type IdentityProof } from '../../core/model/protocol/hub-identity';
import { formatInvitation } from '../../core/model/protocol/invitation';
import { generateHubKey } from '../../hub/network/tls-certificate';
import { followAdvice } from '../support/advice';
import { makeAuthority, makePair, type Pair } from '../support/certificates';
import { logEntries } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { hasNginx, startNginx } from '../support/nginx';
import { invited, operate } from '../support/people';
import { freePort } from '../support/ports';
import { ctx, type Finished, removeTempDirs, tempDir } from '../support/processes';
import { succeeded } from '../support/projects';
import { story } from '../support/story';
import { type Folder, joinTeam, startProject } from '../support/team';
import { hasTerminal, startOnTerminal } from '../support/terminal';

story('a hub that moves behind a proxy', () => {
  let hub: HubProcess;
  let pair: Pair;
  let caFile: string;
  let port: number;
  let [ada, bob, cy, dee] = [] as unknown as [Folder, Folder, Folder, Folder];
  let stopNginx: (() => Promise<unknown>) | undefined;

  /** Node reads the extra certificate authority only at startup, so each command needs its own process. */
  const trusting = ({ cwd, env }: Folder) => ({ cwd, env: { ...env, NODE_EXTRA_CA_CERTS: caFile } });
  const run = (folder: Folder, ...args: string[]): Promise<Finished> => ctx(args, trusting(folder));
  const readState = ({ env }: Folder, name: string): string =>
    fs.readFileSync(path.join(env['HOME'] ?? '', '.ctx', name), 'utf8');
  async function restartHub(...args: string[]): Promise<void> {
    await hub.stop();
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port), ...args] });
  }
  async function restartNginx(edit = (config: string): string => config): Promise<void> {
    await stopNginx?.();
    stopNginx = await startNginx({ ...pair, listen: `127.0.0.1:${port}`, upstreams: [hub.address], edit });
  }
  async function assertShares(project: Folder, id: string): Promise<void> {
    succeeded(await run(project, 'add', 'convention', id, '--id', id, '--share'));
    assert.equal(logEntries(hub.dataDir).filter((entry) => entry.id === id).length, 1);
    assert.ok(succeeded(await run(project, 'status')).stdout.includes(`at localhost:${port},`));
  }

  before(async () => {
    const folder = tempDir();
    const authority = await makeAuthority(folder, 'company');
    caFile = authority.file;
    pair = await makePair(folder, 'proxy', { authority });
    port = await freePort();
    hub = await startHub();
    const join = async (name: string): Promise<Folder> => startProject(await joinTeam(hub, name), `${name}-shop`);
    ada = await join('ada');
    bob = await join('bob');
    cy = await join('cy');
    dee = await join('dee');
    await ada.print('add', 'convention', 'Confidential', '--share');
  });
  after(removeTempDirs);

  it('sends no token or entry to a server that merely claims the hub ID', async () => {
    const hubId = fs.readFileSync(path.join(hub.dataDir, 'hub.id'), 'utf8').trim();
    const hubKey = fs.readFileSync(path.join(hub.dataDir, 'hub.key'), 'utf8');
    const ownKey = generateHubKey();
    const prove = (key: string, addresses: string[], challenge: string): IdentityProof => ({
      hub: hubId,
      addresses,
      key: createPublicKey(key).export({ type: 'spki', format: 'der' }).toString('base64url'),
      signature: sign(
        'sha256',
        Buffer.from(formatIdentityStatement({ hub: hubId, addresses }, challenge)),
        key,
      ).toString('base64url'),
    });
    let respond: (challenge: string) => object | undefined;
    const requests: string[] = [];
    const mock = https.createServer(
      { cert: fs.readFileSync(pair.certFile), key: fs.readFileSync(pair.keyFile) },
      (request, response) => {
        void json(request)
          .catch(() => ({}))
          .then((body) => {
            const { challenge = '', ...rest } = body as { challenge?: string };
            requests.push(
              `${request.url ?? ''} ${request.headers.authorization ?? 'no token'} ${JSON.stringify(rest)}`,
            );
            const proof = respond(challenge);
            response.writeHead(proof === undefined ? 404 : 200).end(JSON.stringify(proof));
          });
      },
    );
    await new Promise<void>((resolve) => mock.listen(0, '127.0.0.1', resolve));
    const address = `localhost:${(mock.address() as AddressInfo).port}`;
    const claims: Record<string, typeof respond> = {
      'its own key': (challenge) => prove(ownKey, [address], challenge),
      'the public hub key': (challenge) => ({ ...prove(ownKey, [address], challenge), key: prove(hubKey, [], '').key }),
      'a relayed proof': (challenge) => prove(hubKey, ['hub.example.org:443'], challenge),
      'a relayed proof, readdressed': (challenge) => ({ ...prove(hubKey, [], challenge), addresses: [address] }),
      'a recorded proof': () => prove(hubKey, [address], 'a'.repeat(43)),
      'a malformed key': () => ({ hub: hubId, addresses: [address], key: '!', signature: '' }),
      'no proof': () => undefined,
    };
    try {
      const joinedHubs = readState(ada, 'hubs.json');
      for (const [name, claim] of Object.entries(claims)) {
        respond = claim;
        const { code, stderr } = await run(ada, 'join', address);
        assert.notEqual(code, 0, name);
        if (name === 'no proof') assert.match(stderr, /Nothing was sent/);
        else assert.ok(stderr.includes("can't verify") && stderr.includes(ada.cwd), `${name}: ${stderr}`);
      }
      assert.deepEqual(
        requests,
        Object.keys(claims).map(() => '/v1/identity no token {}'),
      );
      respond = (challenge) => prove(ownKey, [address], challenge);
      assert.notEqual((await run(ada, 'join', `${address}/ca`)).code, 0);
      assert.match((await ada.run('join', address, '--yes')).stderr, /neither your hub's key nor a certificate/);
      succeeded(await run(ada, 'sync'));
      assert.deepEqual(
        requests.filter((request) => !request.endsWith('no token {}')),
        [],
      );
      assert.equal(readState(ada, 'hubs.json'), joinedHubs);
    } finally {
      mock.close();
    }
  });

  it('names the cause if the hub does not trust the proxy (needs nginx)', async function () {
    if (!hasNginx()) this.skip();
    await restartNginx((config) => config.replace('$http_host', 'hub.example.org'));
    assert.match((await run(ada, 'join', `localhost:${port}`)).stderr, /does not trust its proxy.*--behind-proxy/);
  });

  it('asks if the hub has no public address (needs nginx and a terminal)', async function () {
    if (!hasNginx() || !hasTerminal) this.skip();
    await restartNginx();
    await restartHub('--behind-proxy', '127.0.0.1');
    const terminal = startOnTerminal(['join', `localhost:${port}`], trusting(cy));
    await terminal.says(/--public-address[\s\S]*cy-shop[\s\S]*\[y\/N\]/);
    terminal.type('n\r');
    const { code, stdout } = await terminal.finished;
    assert.notEqual(code, 0);
    await followAdvice(stdout, 'ctx join', trusting(cy));
    await assertShares(cy, 'vouched-for');
  });

  it('moves on the strength of a signed challenge, and records the hub once (needs nginx)', async function () {
    if (!hasNginx()) this.skip();
    await restartNginx();
    await restartHub('--behind-proxy', '127.0.0.1', '--public-address', `localhost:${port}`);
    const { address } = await operate<{ address: string }>(hub, 'address');
    assert.equal(succeeded(await run(ada, 'join', address)).stderr, '');
    await assertShares(ada, 'by-address');
    succeeded(await run(bob, 'join', await invited({ ...hub, address: `localhost:${port}` }, 'bob')));
    await assertShares(bob, 'by-invitation');
    for (const user of [ada, bob]) assert.equal(readState(user, 'hubs.json').match(/hub_id/g)?.length, 1);
    assert.match(succeeded(await run(bob, 'search', 'Confidential')).stdout, /Confidential/);
  });

  it('still knows the key when the proxy moves (needs nginx)', async function () {
    if (!hasNginx()) this.skip();
    port = await freePort();
    await restartNginx();
    await restartHub('--behind-proxy', '127.0.0.1', '--public-address', `localhost:${port}`);
    succeeded(await run(ada, 'join', `localhost:${port}`));
    await assertShares(ada, 'moved-again');
  });

  it('keeps a server apart that invites the user, and lists the hub as its node (needs nginx)', async function () {
    if (!hasNginx()) this.skip();
    succeeded(await run(dee, 'join', `localhost:${port}`));
    const { token: realToken, hub_id } = (await readJoinedHubs(dee.env))[0] ?? assert.fail();
    const adminToken = fs.readFileSync(hub.adminTokenFile, 'utf8').trim();
    const hello = await withSession(openSession({ address: hub.address, token: adminToken }), (session) =>
      Promise.resolve({ ...session.hello, kind: 'hello', hub: hub_id, cluster: [`localhost:${port}`] }),
    );
    const tokens = new Set<string>();
    const mock = https.createServer(
      { cert: fs.readFileSync(pair.certFile), key: fs.readFileSync(pair.keyFile) },
      (_request, response) => response.writeHead(500).end(),
    );
    const verifyClient = ({ req }: { req: IncomingMessage }): boolean => {
      tokens.add(req.headers.authorization?.replace('Bearer ', '') ?? '');
      return tokens.size === 1;
    };
    new WebSocketServer({ server: mock, verifyClient }).on('connection', (socket) => {
      socket.send(JSON.stringify(hello));
      socket.on('message', (data: Buffer) => {
        const { request } = JSON.parse(data.toString('utf8')) as { request: number };
        socket.send(JSON.stringify({ kind: 'joined', request, role: 'writer', client: 'dee@other' }));
      });
    });
    await new Promise<void>((resolve) => mock.listen(0, '127.0.0.1', resolve));
    const address = `localhost:${(mock.address() as AddressInfo).port}`;
    try {
      const invitation = formatInvitation({ addresses: [address], code: 'a'.repeat(22), trust: 'ca' });
      for (const argument of [invitation, `localhost:${port}`]) {
        succeeded(await run(dee, 'join', argument, '--yes'));
        const joins = await readJoinedHubs(dee.env);
        const ownToken = joins.find(({ addresses }) => addresses[0] === address)?.token;
        // The first token is the invitation's.
        assert.equal([...tokens].slice(1).filter((token) => token !== ownToken).length, 0, 'tokens were disclosed');
        assert.equal(joins.find(({ token }) => token === realToken)?.addresses.includes(address), false);
        assert.ok(!readState(dee, 'moves.json').includes(address));
      }
      await assertShares(dee, 'kept-apart');
    } finally {
      mock.close();
    }
  });

  it('names a proxy that drops WebSocket upgrades, or has no backend (needs nginx)', async function () {
    if (!hasNginx()) this.skip();
    await restartNginx((config) => config.replaceAll(/proxy_set_header (?:Upgrade|Connection) .*/g, ''));
    assert.match((await run(ada, 'sync')).stderr, /proxy in front of the hub does not pass WebSocket upgrades/);
    await hub.stop();
    for (const args of [['sync'], ['join', `localhost:${port}`]])
      assert.match((await run(ada, ...args)).stderr, /proxy is running, but cannot reach the hub/);
  });
});
