/** Single sign-on in the web UI with a confidential client, whose secret only the provider gets. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { readJoinedHubs, updateSavedHubs } from '../../core/client/state/joined-hubs';
import { DEFAULT_REDIRECT_URI } from '../../core/model/protocol/sign-in';
import { parseSsoConfig, type SsoFlags } from '../../hub/config/sso-config';
import { filesWith } from '../support/files-with';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { removeTempDirs, tempDir, until, userEnv } from '../support/processes';
import { succeeded } from '../support/projects';
import { runCommand } from '../support/run-command';
import { CLIENT_ID } from '../support/sign-in/claims';
import { CompanyProvider, signInWithFetch, WEB_CLIENT } from '../support/sign-in/company-provider';
import { getAddress, readSignInUrl, startJoin } from '../support/sign-in/joining';
import { requestPage } from '../support/web-ui-client';

/** No request goes there: the tests pass the provider's response to the hub themselves. */
const REDIRECT_URI = 'https://hub.example.org/sign-in/callback';

function writeSecret(content: string | Buffer): string {
  const file = path.join(tempDir('ctx-secret'), 'web.secret');
  fs.writeFileSync(file, content);
  return file;
}

describe("the web UI's own client", () => {
  let provider: CompanyProvider | undefined;
  let hub: HubProcess | undefined;

  afterEach(async () => {
    await hub?.stop();
    provider?.close();
    hub = undefined;
    provider = undefined;
    removeTempDirs();
  });

  async function start(secret: string, providerSettings = {}, hubFlags: readonly string[] = []): Promise<HubProcess> {
    provider = await CompanyProvider.start(undefined, REDIRECT_URI, providerSettings);
    const webFlags = ['--sso-web-client-id', WEB_CLIENT.id, '--sso-web-secret-file', writeSecret(`${secret}\n`)];
    const args = [...provider.hubFlags, '--sso-web-redirect-uri', REDIRECT_URI, ...webFlags, ...hubFlags];
    hub = await startHub({ args });
    return hub;
  }

  async function signIn({ address }: HubProcess, previous?: { location: string; cookie: string }) {
    const { location, cookie } = previous ?? (await requestPage(address, '/sign-in?next=/projects'));
    assert.equal(new URL(location).searchParams.get('client_id'), WEB_CLIENT.id);
    assert.doesNotMatch(location, /sure/);
    const { search } = new URL(await signInWithFetch(location, 'ada'));
    return requestPage(address, `/sign-in/callback${search}`, { cookie });
  }

  for (const clientAuthMethods of [['client_secret_basic', 'client_secret_post'], ['client_secret_basic']]) {
    it(`signs in at a provider with ${clientAuthMethods.join(' and ')}, and shows its secret nowhere`, async () => {
      const started = await start(WEB_CLIENT.secret, { clientAuthMethods: [...clientAuthMethods, 'none'] });
      const { cookie } = await signIn(started);
      assert.match((await requestPage(started.address, '/v1/page/sign-in', { cookie })).text, /ada@browser/);
      const settings = (await requestPage(started.address, '/v1/sign-in')).text;
      assert.match(settings, /"client_id":"ctx"/);
      const outputs = [
        settings,
        (await requestPage(started.address, '/v1/page/sign-in-options')).text,
        JSON.stringify(await operate(started, 'status')),
        started.process.stdout() + started.process.stderr(),
      ];
      assert.doesNotMatch(outputs.join(), /_sure/);
      assert.deepEqual(filesWith(started.dataDir, '_sure'), []);
    });
  }

  function startStrict(method: string): Promise<HubProcess> {
    const common = { token_endpoint_auth_method: method, grant_types: ['authorization_code', 'refresh_token'] };
    const desktop = { client_id: CLIENT_ID, client_secret: 'desktop', redirect_uris: [DEFAULT_REDIRECT_URI] };
    const clients = [
      { ...common, client_id: WEB_CLIENT.id, client_secret: WEB_CLIENT.secret, redirect_uris: [REDIRECT_URI] },
      { ...common, ...desktop, application_type: 'native' },
    ];
    return start(WEB_CLIENT.secret, { clients }, ['--sso-desktop-secret', 'desktop']);
  }

  for (const [strictMethod, spendsRejectedGrants] of [
    ['client_secret_post', true],
    ['client_secret_basic', false],
    ['client_secret_basic', true],
  ] as const) {
    const rejection = spendsRejectedGrants ? 'uses up' : 'keeps';
    it(`signs in a client that is registered for ${strictMethod}, if a rejection ${rejection} the code`, async () => {
      const started = await startStrict(strictMethod);
      const company = Object.assign(provider ?? assert.fail(), { strictMethod, spendsRejectedGrants });
      const rejectionCount = strictMethod === 'client_secret_basic' ? 1 : 0;
      const needsNewCode = spendsRejectedGrants && rejectionCount > 0;
      const first = await signIn(started);
      for (const { location, cookie } of [needsNewCode ? await signIn(started, first) : first, await signIn(started)]) {
        assert.equal(location, '/projects');
        assert.match((await requestPage(started.address, '/v1/page/sign-in', { cookie })).text, /ada@browser/);
      }
      assert.equal(company.rejectionCount, rejectionCount);

      // The same goes for `ctx join`, and for its renewals.
      const cwd = tempDir('ctx-home');
      const env = userEnv(cwd);
      const joining = startJoin(started, env, '--no-browser');
      const paste = async (url: string) => joining.process.stdin?.write(`${await signInWithFetch(url, 'ada')}\n`);
      await paste(await readSignInUrl(joining));
      if (needsNewCode) await paste((await joining.says(/code_challenge[^]*^(http\S+)\r?\n/m, 60_000))[1] ?? '');
      succeeded(await joining.finished);
      await updateSavedHubs(env, (hubs) =>
        hubs.map((known) => ({ ...known, sign_in: known.sign_in && { ...known.sign_in, renew_at: 0 } })),
      );
      succeeded(await runCommand(['init', '--share', '--project', 'shop'], { cwd, env }));
      await until('the sign-in is renewed', async () => (await readJoinedHubs(env))[0]?.sign_in?.renew_at !== 0);
      assert.equal(company.rejectionCount, 2 * rejectionCount);
      assert.match(
        (await runCommand(['doctor', '--hub', getAddress(started)], { cwd, env })).stdout,
        /knows the client/,
      );
    });
  }

  it('sends the browser back to the provider only once', async () => {
    const started = await startStrict('client_secret_basic');
    const company = Object.assign(provider ?? assert.fail(), { spendsRejectedGrants: true });
    company.strictMethod = 'client_secret_basic';
    const first = await signIn(started);
    company.strictMethod = 'client_secret_post';
    const { status, text } = await signIn(started, first);
    assert.equal(status, 403);
    assert.match(text, /rejects the client ctx-web/);
  });

  it('names the options to check if the provider rejects the secret', async () => {
    const started = await start('an expired secret');
    const { status, text } = await signIn(started);
    assert.equal(status, 403);
    assert.match(text, /rejects the client ctx-web \(invalid_client\).*--sso-web-secret-file/);
    assert.match(JSON.stringify(await operate(started, 'audit')), /rejects the client ctx-web/);
  });

  it('is rejected at a provider that would give each user a second account', async () => {
    const { address } = await start(WEB_CLIENT.secret, { subjectTypes: ['pairwise'] });
    assert.match(
      (await requestPage(address, '/sign-in')).text,
      /different ID in each client.*remove --sso-web-client-id/,
    );
  });

  const parse = (flags: SsoFlags) =>
    parseSsoConfig({
      ssoIssuer: 'https://login.example.org',
      ssoClientId: 'ctx',
      ssoAllowEveryone: true,
      ssoWebRedirectUri: REDIRECT_URI,
      ...flags,
    }) ?? assert.fail();

  it("may share ctx's client ID, but not its secret", () => {
    for (const content of ['a~b', ' a~b\r\n', '\ufeffa~b\n', Buffer.from('\ufeffa~b\r\n', 'utf16le')]) {
      const { client, web } = parse({ ssoWebSecretFile: writeSecret(content) });
      assert.deepEqual(web, { clientId: 'ctx', secret: 'a~b', redirectUri: REDIRECT_URI });
      assert.equal(client.client_secret, undefined);
    }
    assert.equal(parse({ ssoDesktopSecret: 'public' }).web?.secret, 'public');
    assert.equal(parse({ ssoDesktopSecret: 'public', ssoWebClientId: 'web' }).web?.secret, undefined);
    assert.throws(() => parse({ ssoDesktopSecret: 'a~b', ssoWebSecretFile: writeSecret('a~b') }), /gives to anyone/);
  });

  it('needs a redirect address, and a file with nothing but the secret', () => {
    for (const flags of [{ ssoWebClientId: 'web' }, { ssoWebSecretFile: writeSecret('a~b') }])
      assert.throws(() => parse({ ...flags, ssoWebRedirectUri: '' }), /need --sso-web-redirect-uri/);
    for (const content of ['', '\n', 'a\nb', '{"web":{"client_secret":"a~b"}}'])
      assert.throws(
        () => parse({ ssoWebSecretFile: writeSecret(content) }),
        /must contain only the web client's secret/,
      );
    assert.throws(() => parse({ ssoWebSecretFile: path.join(tempDir('ctx-secret'), 'missing') }), /Cannot read/);
  });
});
