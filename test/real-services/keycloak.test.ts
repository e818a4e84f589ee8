/** People sign in through a real Keycloak that is set up as docs/hosting/team.md says. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { DEFAULT_REDIRECT_URI } from '../../core/model/protocol/sign-in';
import { CHROME, launchChrome } from '../support/chrome';
import { filesWith } from '../support/files-with';
import { type HubProcess, startHub } from '../support/hub-process';
import { type Machine, newMachine, operate } from '../support/people';
import { freePort } from '../support/ports';
import { ctx, type Finished, removeTempDirs, tempDir, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { getAddress, readSignInUrl, startJoin } from '../support/sign-in/joining';
import { story } from '../support/story';
import { KeycloakServer } from './keycloak-server';
import { hasServicePrograms, SERVICES_HINT } from './programs';

/** The client that the manual describes. The mapper's other settings are the admin console's defaults. */
const CLIENT = {
  clientId: 'ctx',
  publicClient: true,
  redirectUris: [DEFAULT_REDIRECT_URI],
  protocolMappers: [
    {
      name: 'groups',
      protocol: 'openid-connect',
      protocolMapper: 'oidc-group-membership-mapper',
      config: { 'claim.name': 'groups', 'id.token.claim': 'true', 'full.path': 'true' },
    },
  ],
};

story(`signing in through Keycloak${SERVICES_HINT}`, function () {
  this.timeout(900_000);
  let keycloak: KeycloakServer;
  let hub: HubProcess;
  let ada: Machine;
  let adaRoute: string;

  const trustKeycloak = () => ({ NODE_EXTRA_CA_CERTS: keycloak.authority.file });
  const startSsoHub = (...flags: readonly string[]): Promise<HubProcess> =>
    startHub({ args: ['--sso-issuer', keycloak.issuer, '--sso-client-id', 'ctx', ...flags], env: trustKeycloak() });
  const readSignIn = async () => (await readJoinedHubs(ada.env))[0]?.sign_in ?? assert.fail();

  /** Uses a process of its own, because Node.js reads NODE_EXTRA_CA_CERTS only when it starts. */
  function run({ env }: Machine, ...args: readonly string[]): Promise<Finished> {
    const cwd = path.join(env['HOME'] ?? '', 'shop');
    fs.mkdirSync(cwd, { recursive: true });
    return ctx(args, { cwd, env: { ...env, ...trustKeycloak() } });
  }

  async function signIn(name: string, { env } = newMachine()): Promise<Finished> {
    const joining = startJoin(hub, { ...env, ...trustKeycloak() }, '--no-browser');
    joining.process.stdin?.write(`${await keycloak.logIn(await readSignInUrl(joining), name)}\n`);
    return joining.finished;
  }

  async function assertRefused(name: string, message: RegExp): Promise<void> {
    const { code, stderr } = await signIn(name);
    assert.match(stderr, message);
    assert.equal(code, 77);
  }

  before(async function () {
    if (!hasServicePrograms) this.skip();
    keycloak = await KeycloakServer.start();
    const groups = [{ name: 'engineering' }, { name: 'sales', subGroups: [{ name: 'engineering' }] }];
    // Each refresh token works once, which is the harder case.
    await keycloak.api('POST', '', { realm: 'acme', enabled: true, revokeRefreshToken: true, groups });
    await keycloak.api('POST', '/acme/clients', CLIENT);
    const [, requirement = ''] =
      /^\| Keycloak .*[Rr]equire `(\S+)`/m.exec(fs.readFileSync('docs/hosting/team.md', 'utf8')) ?? assert.fail();
    hub = await startSsoHub('--sso-require', requirement, '--sso-max-age', '80s');
  });
  after(async () => {
    await Promise.all([(hub as HubProcess | undefined)?.stop(), (keycloak as KeycloakServer | undefined)?.stop()]);
    removeTempDirs();
  });

  it("passes ctx doctor, which says that it can't check Keycloak's clock", async () => {
    const { stdout } = await run(newMachine(), 'doctor', '--hub', getAddress(hub));
    for (const check of ['issuer', 'client', 'redirect']) assert.match(stdout, new RegExp(`^ok +sso ${check} `, 'm'));
    assert.match(stdout, /sso clock +the provider sends no Date header/);
  });

  it('admits a member of the group, who can then share', async () => {
    ada = newMachine();
    adaRoute = await keycloak.addUser('ada', ['/engineering']);
    assert.match(succeeded(await signIn('ada', ada)).stdout, /as ada@/);
    succeeded(await run(ada, 'init', '--share'));
    succeeded(await run(ada, 'add', 'convention', 'Prices are in cents', '--share'));
  });

  it('shows the groups of a user whom it refuses, also in the audit log', async () => {
    await keycloak.addUser('carl', ['/sales/engineering']);
    await assertRefused('carl', /It has groups="\/sales\/engineering"/);
    assert.match(JSON.stringify(await operate(hub, 'audit')), /\/sales\/engineering/);
  });

  it('tells a user in no group to ask for access', async () => {
    await keycloak.addUser('eve', []);
    await assertRefused('eve', /no "groups" claim\. Ask the provider's administrator for access/);
  });

  it('names a missing offline_access role', async () => {
    const roles = `${await keycloak.addUser('olaf', ['/engineering'])}/role-mappings/realm`;
    await keycloak.api('DELETE', roles, await keycloak.api<object>('GET', roles));
    await assertRefused('olaf', /allow offline_access for your account/);
  });

  it('names a certificate authority that the machine lacks', async () => {
    const { stderr } = await startJoin(hub, newMachine().env, '--no-browser').finished;
    assert.match(stderr, /is not trusted .*NODE_EXTRA_CA_CERTS/);
  });

  it('renews the sign-in twice, with a new refresh token each time', async () => {
    for (let renewal = 0; renewal < 2; renewal++) {
      const before = await readSignIn();
      await until('a renewal is due', () => Date.now() > before.renew_at, 60_000);
      succeeded(await run(ada, 'sync'));
      const after = await readSignIn();
      assert.ok(after.expires_at > before.expires_at && after.refresh_token !== before.refresh_token, after.problem);
    }
  });

  it('warns a disabled user, and then ends their access', async () => {
    await keycloak.api('PUT', adaRoute, { enabled: false });
    const { renew_at, expires_at } = await readSignIn();
    await until('a renewal is due', () => Date.now() > renew_at, 60_000);
    assert.match(succeeded(await run(ada, 'sync')).stderr, /not renewed, and ends on .*User disabled/);
    await until('the sign-in has expired', () => Date.now() > Date.parse(expires_at), 120_000);
    assert.equal((await run(ada, 'sync')).code, 77);
  });

  it('admits several groups', async () => {
    await hub.stop();
    hub = await startSsoHub(
      '--sso-require-any',
      'groups=/engineering',
      '--sso-require-any',
      'groups=/sales/engineering',
    );
    await keycloak.addUser('bob', ['/engineering']);
    for (const name of ['bob', 'carl']) succeeded(await signIn(name));
    await assertRefused('eve', /groups=\/engineering or groups=\/sales\/engineering/);
  });

  it('signs in a real browser with a confidential client, as the same user as ctx (needs Chromium)', async function () {
    if (CHROME === undefined) this.skip();
    const port = await freePort();
    const origin = `http://ctx-hub.localhost:${port}`;
    const redirectUri = `${origin}/sign-in/callback`;
    const secret = 'only~for+tests/100%_sure';
    const webClient = { ...CLIENT, clientId: 'ctx-web', publicClient: false, secret, redirectUris: [redirectUri] };
    await keycloak.api('POST', '/acme/clients', webClient);
    const secretFile = path.join(tempDir('ctx-secret'), 'web.secret');
    async function restartWith(text: string): Promise<void> {
      await hub.stop();
      fs.writeFileSync(secretFile, `${text}\n`);
      const webFlags = ['--sso-web-client-id', 'ctx-web', '--sso-web-secret-file', secretFile];
      const flags = ['--port', String(port), '--sso-require', 'groups=/engineering'];
      hub = await startSsoHub(...flags, '--sso-web-redirect-uri', redirectUri, ...webFlags);
    }
    const browser = await launchChrome();
    try {
      // The browser doesn't know Keycloak's authority. The hub does verify it.
      const context = await browser.newContext({ ignoreHTTPSErrors: true });
      const page = await context.newPage();
      const startSignIn = async (): Promise<void> => {
        await page.goto(`${origin}/projects`);
        await page.getByRole('button', { name: 'single sign-on' }).click();
      };
      await restartWith('an expired secret');
      await startSignIn();
      await keycloak.submitForm(page, 'bob');
      await page.getByText(/rejects the client ctx-web.*--sso-web-secret-file/).waitFor();

      await restartWith(secret);
      await context.clearCookies();
      const bob = newMachine();
      succeeded(await signIn('bob', bob));
      await startSignIn();
      await keycloak.submitForm(page, 'bob');
      await page.getByTitle('Signed in as bob@browser').waitFor();
      assert.equal(page.url(), `${origin}/projects`);
      assert.deepEqual(filesWith(hub.dataDir, secret), []);

      const cookies = await context.cookies();
      await page.getByRole('button', { name: 'Sign out' }).click();
      await page.getByRole('heading', { name: /^Sign in/ }).waitFor();
      await context.addCookies(cookies.map((cookie) => ({ ...cookie, expires: -1 })));
      await page.reload();
      await page.getByText(/access was revoked/).waitFor();
      succeeded(await run(bob, 'init', '--share'));
    } finally {
      await browser.close();
    }
  });
});
