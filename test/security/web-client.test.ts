/** Single sign-on in the web UI with a confidential client, whose secret only the provider gets. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { parseSsoConfig, type SsoFlags } from '../../hub/config/sso-config';
import { filesWith } from '../support/files-with';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { removeTempDirs, tempDir } from '../support/processes';
import { CompanyProvider, signInWithFetch, WEB_CLIENT } from '../support/sign-in/company-provider';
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
    [hub, provider] = [undefined, undefined];
    removeTempDirs();
  });

  async function start(secret: string, providerSettings = {}): Promise<HubProcess> {
    provider = await CompanyProvider.start(undefined, REDIRECT_URI, providerSettings);
    const webFlags = ['--sso-web-client-id', WEB_CLIENT.id, '--sso-web-secret-file', writeSecret(`${secret}\n`)];
    hub = await startHub({ args: [...provider.hubFlags, '--sso-web-redirect-uri', REDIRECT_URI, ...webFlags] });
    return hub;
  }

  async function signIn({ address }: HubProcess) {
    const { location, cookie } = await requestPage(address, '/sign-in');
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
