/** The operator's side of single sign-on: the `--sso` flags, and what `ctx doctor` says about them. */

import assert from 'node:assert/strict';
import { on } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { WebSocket } from 'ws';
import { SUBPROTOCOL } from '../../../../core/model/protocol/responses';
import { splitTrust } from '../../../../core/model/protocol/token';
import { parseSsoConfig, type SsoFlags } from '../../../../hub/config/sso-config';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { invited, joined, type Machine, newMachine } from '../../../support/people';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { CompanyProvider } from '../../../support/sign-in/company-provider';
import { getAddress, joinByPasting, MovableClock } from '../../../support/sign-in/joining';

interface Check {
  readonly name: string;
  readonly status: string;
  readonly message: string;
}

async function runDoctor(machine: Machine, ...flags: readonly string[]): Promise<Check[]> {
  const { stdout } = await machine.run('.', 'doctor', '--json', ...flags);
  return (JSON.parse(stdout) as { checks: Check[] }).checks.filter(({ name }) => name.startsWith('sso'));
}

/**
 * Registers a project with the admin token, as a proxy forwards it from another machine.
 * @returns the response
 */
async function registerThroughProxy({ address, adminToken }: HubProcess): Promise<string> {
  const headers = { authorization: `Bearer ${splitTrust(adminToken).token}`, 'x-forwarded-for': '192.0.2.7' };
  const socket = new WebSocket(`ws://${address}`, [SUBPROTOCOL], { headers });
  const messages = on(socket, 'message');
  await messages.next();
  socket.send(JSON.stringify({ kind: 'register', request: 1, project: 'remote', client: 'eve@laptop' }));
  const [response] = (await messages.next()).value as [Buffer];
  socket.terminate();
  return response.toString();
}

describe('the settings for single sign-on', () => {
  let provider: CompanyProvider;
  const hubs: HubProcess[] = [];

  async function start(options: Parameters<typeof startHub>[0]): Promise<HubProcess> {
    const hub = await startHub(options);
    hubs.push(hub);
    return hub;
  }

  async function findFailures(hub: HubProcess): Promise<string> {
    const checks = await runDoctor(newMachine(), '--hub', getAddress(hub));
    return checks
      .flatMap(({ name, status, message }) => (status === 'ok' ? [] : `${status} ${name}: ${message}`))
      .join('\n');
  }

  before(async () => (provider = await CompanyProvider.start()));
  afterEach(() => Promise.all(hubs.splice(0).map((hub) => hub.stop())));
  after(() => {
    provider.close();
    removeTempDirs();
  });

  it('rejects incomplete or unsafe flags', () => {
    const valid = { ssoIssuer: 'https://login.example.org', ssoClientId: 'ctx', ssoRequire: ['hd=example.org'] };
    const cases: readonly (readonly [SsoFlags, RegExp])[] = [
      [{ ssoRequired: true }, /need both --sso-issuer and --sso-client-id/],
      [{ ...valid, ssoClientId: ' ' }, /need both/],
      [{ ...valid, ssoRequire: [] }, /Say who may sign in/],
      [{ ...valid, ssoAllowEveryone: true }, /Say who may sign in/],
      [{ ...valid, ssoRequire: ['engineering'] }, /a claim and a value/],
      [{ ...valid, ssoIssuer: 'http://login.example.org' }, /must be an https:/],
      [{ ...valid, ssoIssuer: 'login.example.org' }, /must be an https:/],
      [{ ...valid, ssoIssuer: `${valid.ssoIssuer}/.well-known/openid-configuration` }, /Use the "issuer" value/],
      [{ ...valid, ssoRedirectUri: 'https://hub.example.org/callback' }, /--sso-redirect-uri/],
      [{ ...valid, ssoMaxAge: 'soon' }, /--sso-max-age/],
    ];
    for (const [flags, message] of cases) assert.throws(() => parseSsoConfig(flags), { code: 'usage', message });
  });

  it("doesn't start a hub without an admission rule", async () => {
    const flags = ['--port', '0', '--sso-issuer', provider.url, '--sso-client-id', 'ctx'];
    const { code, stderr } = await newMachine().run('.', 'hub', 'start', ...flags);
    assert.match(stderr, /--sso-require <claim>=<value> or --sso-allow-everyone/);
    assert.equal(code, 64);
  });

  it('ctx doctor accepts the right settings, and finds a wrong clock', async () => {
    const clock = new MovableClock();
    const hub = await start({ args: provider.hubFlags, env: clock.env });
    const checks = await runDoctor(newMachine(), '--hub', getAddress(hub));
    assert.deepEqual(
      checks.map(({ name, status }) => `${name} ${status}`),
      ['sso issuer ok', 'sso clock ok', 'sso client ok', 'sso redirect ok'],
    );
    await clock.move(hub, 600_000);
    assert.match(await findFailures(hub), /^failed sso clock: the hub's clock is \d+ s ahead of the provider's$/);
  });

  const mistakes: readonly (readonly [string, (issuer: string) => string, RegExp])[] = [
    ['--sso-issuer', (issuer) => `${issuer}/realms/acme`, /^failed sso issuer: There is no OpenID provider at /],
    ['--sso-issuer', (issuer) => `${issuer}/`, /^failed sso issuer: .* calls itself "http:\/\/[\d.:]+"/],
    ['--sso-client-id', () => 'wiki', /^failed sso client: the provider rejects the client wiki/],
    ['--sso-redirect-uri', () => 'http://127.0.0.1/other', /^failed sso redirect: the provider rejects \S+\/other/],
  ];
  for (const [flag, getValue, expected] of mistakes) {
    it(`ctx doctor finds the mistake in ${flag} ${getValue('<issuer>')}`, async () => {
      assert.match(
        await findFailures(await start({ args: [...provider.hubFlags, flag, getValue(provider.url)] })),
        expected,
      );
    });
  }

  it('accepts the admin token from another address, unless sign-in is required', async () => {
    const args = ['--behind-proxy', '127.0.0.1', ...provider.hubFlags];
    assert.match(await registerThroughProxy(await start({ args })), /"token"/);
    const strictHub = await start({ args: [...args, '--sso-required'] });
    assert.match(await registerThroughProxy(strictHub), /This hub requires single sign-on/);
  });

  it('changes nothing without the flags, and closes the other ways in with --sso-required', async () => {
    const dataDir = path.join(tempDir('ctx-hub'), 'data');
    let hub = await start({ dataDir });
    const operate = (...args: readonly string[]) => newMachine().run('.', 'hub', ...args, '--data-dir', dataDir);
    const ken = await joined(hub, 'ken');
    const invitation = await invited(hub, 'dennis');
    assert.deepEqual(await runDoctor(ken), []);
    assert.doesNotMatch(succeeded(await operate('people')).stdout, /expire/);
    assert.match((await newMachine().run('.', 'join', getAddress(hub))).stderr, /no single sign-on.*invitation/);

    await hub.stop();
    const args = [...provider.hubFlags, '--sso-required', '--port', String(hub.port)];
    hub = await start({ dataDir, args });
    const refusal = /This hub requires single sign-on\. To join it, run: ctx join /;
    assert.match((await newMachine().run('.', 'join', invitation)).stderr, refusal);
    assert.match((await operate('invite', 'brian')).stderr, refusal);
    // A tunnel that ends on the hub's machine looks just like these requests.
    await assert.rejects(registerClient(hub, 'tunneled'), refusal);
    const copy = path.join(tempDir('ctx-copy'), 'admin.token');
    fs.writeFileSync(copy, hub.adminToken);
    const register = (folder: string, file: string) =>
      newMachine().run(folder, 'connection', 'register', hub.address, '--token-file', file);
    assert.match((await register('tunneled', copy)).stderr, refusal);
    succeeded(await register('local', path.join(dataDir, 'admin.token')));
    succeeded(await ken.run('shop', 'init', '--share'));
    succeeded(await joinByPasting(hub, newMachine().env, 'ada'));
    const { stdout } = succeeded(await operate('people'));
    assert.match(stdout, /^ada .*\(until /m);
    const [, withoutExpiry = ''] = stdout.split('These never expire:');
    assert.match(withoutExpiry, /ken@\S+ \(invited\).*registered local with the admin token.*\n {2}the admin token/s);
    assert.doesNotMatch(withoutExpiry, /ada/);
  });
});
