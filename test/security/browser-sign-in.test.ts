/** The rules of sign-in links and of single sign-on in the web UI, over HTTP. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { parseSsoConfig } from '../../hub/config/sso-config';
import { findLinkOrigin } from '../../hub/network/link-origin';
import { makeAuthority, makePair, TEST_KEY } from '../support/certificates';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { newMachine, operate } from '../support/people';
import { removeTempDirs, tempDir } from '../support/processes';
import { succeeded } from '../support/projects';
import { CompanyProvider, signInWithFetch } from '../support/sign-in/company-provider';
import { MovableClock } from '../support/sign-in/joining';
import { redeemLink, requestPage } from '../support/web-ui-client';

/** No request goes there: the tests pass the provider's response to the hub themselves. */
const REDIRECT_URI = 'https://hub.example.org/sign-in/callback';
const HOUR_MS = 3_600_000;

const invite = async (hub: HubProcess, ...args: readonly string[]): Promise<string> =>
  (await operate<{ link: string }>(hub, 'invite', ...args, '--browser')).link;

describe('browser sign-in', () => {
  let provider: CompanyProvider;
  let hub: HubProcess;
  let clock: MovableClock;

  before(async () => {
    provider = await CompanyProvider.start(undefined, REDIRECT_URI);
    clock = new MovableClock();
    const args = [
      ...provider.hubFlags,
      '--sso-web-redirect-uri',
      REDIRECT_URI,
      '--sso-max-age',
      '1h',
      '--approve-registrations',
    ];
    hub = await startHub({ args, env: clock.env });
  });
  after(async () => {
    await hub.stop();
    provider.close();
    removeTempDirs();
  });

  /** Signs in at the provider, and stops before the callback. */
  async function authorize(name: string, change = (url: string): string => url) {
    const { location, cookie } = await requestPage(hub.address, '/sign-in');
    return { cookie, query: new URL(await signInWithFetch(change(location), name)).searchParams };
  }
  const finish = ({ cookie, query }: Awaited<ReturnType<typeof authorize>>) =>
    requestPage(hub.address, `/sign-in/callback?${query.toString()}`, { cookie });
  const read = (cookie: string) => requestPage(hub.address, '/v1/page/sign-in', { cookie });

  it('gives a link to only one of several browsers', async () => {
    const link = await invite(hub, 'olga');
    const responses = await Promise.all([1, 2, 3].map(() => redeemLink(hub.address, link)));
    assert.deepEqual(
      responses.map(({ status }) => status).toSorted((a, b) => a - b),
      [200, 403, 403],
    );
    const cookie = responses.map((response) => response.cookie).join('');
    const body = { kind: 'person_invite', name: 'friend' };
    assert.equal((await requestPage(hub.address, '/v1/hub', { cookie, body })).status, 404);
    assert.equal((await read(cookie)).status, 200);
    await operate(hub, 'remove', 'olga@browser');
    assert.equal((await read(cookie)).status, 401);
  });

  it('rejects a link in ctx join and in a shared entry, and leaves it usable', async () => {
    const link = await invite(hub, 'lena');
    const machine = newMachine();
    const { code, stderr } = await machine.run('shop', 'join', link);
    assert.match(stderr, /only signs in to the web UI/);
    assert.equal(code, 64);
    succeeded(await machine.run('shop', 'join', (await operate<{ line: string }>(hub, 'invite', 'lena')).line));
    succeeded(await machine.run('shop', 'init', '--share'));
    assert.match((await machine.run('shop', 'add', 'convention', `Open ${link}`, '--share')).stderr, /an invitation/);
    assert.equal((await redeemLink(hub.address, link)).status, 200);
  });

  it('gives the admin token no link if registrations need approval', async () => {
    const remote = ['--addr', hub.address, '--token-file', hub.adminTokenFile];
    const { stdout, stderr } = await newMachine().run('shop', 'hub', 'invite', 'eve', '--browser', ...remote);
    assert.match(stderr, /requires approval/);
    assert.equal(stdout, '');
  });

  it('prints links for one user or a list, with a warning about the certificate', async () => {
    const file = path.join(tempDir('ctx-list'), 'team.csv');
    fs.writeFileSync(file, 'kim\nlee\n');
    for (const users of [['max'], ['--from', file]]) {
      const { stdout, stderr } = succeeded(
        await hubCommand(hub.dataDir, 'invite', ...users, '--browser', '--address', 'hub.example.org:443'),
      );
      assert.match(stdout, /^(?:(?:\w+\t)?https:\/\/hub\.example\.org\/join#ctx_web_\w{32}\n)+$/);
      assert.equal(stderr.match(/browsers won't trust/g)?.length, 1);
    }
    assert.equal((await hubCommand(hub.dataDir, 'invite', 'bot', '--browser', '--agent')).code, 64);
  });

  it("says what is wrong with an operator's certificate", async () => {
    const folder = tempDir('ctx-certificates');
    const authority = await makeAuthority(folder, 'company');
    const addresses = ['hub.example.org:443'];
    for (const [options, reason] of [
      [{}, /public certificate authority/],
      [{ fromDays: -9, toDays: -1 }, /has expired/],
      [{ names: ['*.example.com'] }, /doesn't cover hub.example.org/],
    ] as const) {
      const { certFile } = await makePair(folder, 'hub', { authority, names: ['hub.example.org'], ...options });
      assert.match(
        findLinkOrigin({ addresses, trust: TEST_KEY.trust }, fs.readFileSync(certFile, 'utf8')).warning ?? '',
        reason,
      );
    }
    assert.deepEqual(findLinkOrigin({ addresses, trust: 'ca' }, undefined), { origin: 'https://hub.example.org' });
  });

  it('disables old and new links with --sso-required, and offers no button without a redirect address', async () => {
    const openHub = await startHub();
    const link = await invite(openHub, 'lena');
    await openHub.stop();
    const { address, dataDir, stop } = await startHub({
      dataDir: openHub.dataDir,
      args: [...provider.hubFlags, '--sso-required'],
    });
    try {
      assert.match((await redeemLink(address, link)).text, /links are disabled/);
      assert.match((await hubCommand(dataDir, 'invite', 'lena', '--browser')).stderr, /links are disabled/);
      assert.deepEqual(JSON.parse((await requestPage(address, '/v1/page/sign-in-options')).text), {
        links: false,
        session_ended: false,
      });
      assert.match((await requestPage(address, '/sign-in')).text, /Single sign-on is off/);
    } finally {
      await stop();
    }
  });

  it('takes the redirect address only from a valid option, and asks for no refresh token', async () => {
    const { searchParams } = new URL((await requestPage(hub.address, '/sign-in?redirect_uri=/other')).location);
    assert.equal(searchParams.get('redirect_uri'), REDIRECT_URI);
    assert.equal(searchParams.get('code_challenge_method'), 'S256');
    assert.equal(searchParams.get('scope'), 'openid profile email groups');
    const flags = { ssoIssuer: provider.url, ssoClientId: 'ctx', ssoAllowEveryone: true };
    for (const ssoWebRedirectUri of [
      'hub',
      'https://hub.example.org',
      `${REDIRECT_URI}?a`,
      REDIRECT_URI.replace('https', 'http'),
    ])
      assert.throws(() => parseSsoConfig({ ...flags, ssoWebRedirectUri }), /--sso-web-redirect-uri must be/);
  });

  it('redirects only to its own pages', async () => {
    for (const next of [
      'https://a.invalid/',
      '//a.invalid',
      '/\\a.invalid',
      '/\t/a.invalid',
      '/.//a.invalid',
      '//',
      '/sign-in',
    ]) {
      const { status, location } = await requestPage(hub.address, `/sign-in?next=${encodeURIComponent(next)}`);
      assert.deepEqual({ status, location }, { status: 403, location: '' }, next);
    }
  });

  it("rejects another browser's response or code, a wrong nonce and a replay", async () => {
    const ada = await authorize('ada');
    const eve = await authorize('eve');
    assert.match((await finish({ ...eve, cookie: ada.cookie })).text, /started in this browser/);
    eve.query.set('state', ada.query.get('state') ?? '');
    assert.match((await finish({ ...eve, cookie: ada.cookie })).text, /invalid_grant/);
    assert.match((await finish(await authorize('ada', (url) => url.replace('nonce=', 'nonce=x')))).text, /nonce/);
    assert.equal((await finish(ada)).status, 302);
    assert.equal((await finish(ada)).status, 403);
  });

  it('finishes several open sign-ins in any order, and drops the oldest before the cookies get too long', async () => {
    const jar = new Map<string, string>();
    async function visit(url: string): Promise<string> {
      const headers = { cookie: [...jar.values()].join('; ') };
      assert.ok(headers.cookie.length < 7_000);
      const response = await fetch(`http://${hub.address}${url}`, { headers, redirect: 'manual' });
      for (const [cookie = ''] of response.headers.getSetCookie().map((line) => line.split(';'))) {
        const [name = '', value] = cookie.split('=');
        if (value === '') jar.delete(name);
        else jar.set(name, cookie);
      }
      return response.headers.get('location') ?? (await response.text());
    }
    const start = (page: string): Promise<string> => visit(`/sign-in?next=${page}`);
    const complete = async (location: string): Promise<string> =>
      visit(`/sign-in/callback${new URL(await signInWithFetch(location, 'mia')).search}`);
    const [one, two, three] = await Promise.all([start('/e/1'), start('/e/2'), start('/e/3')]);
    assert.deepEqual([await complete(two), await complete(one), await complete(three)], ['/e/2', '/e/1', '/e/3']);
    assert.equal(jar.size, 1);

    for (const page of ['/e/4', `/?q=${'a'.repeat(1_000)}`]) {
      const locations: string[] = [];
      while (locations.length < 12) locations.push(await start(page));
      assert.match(await complete(locations[0] ?? ''), /out of date/);
      assert.equal(await complete(locations[10] ?? ''), page);
    }
  });

  it("shows a provider's error as text", async () => {
    const attempt = await authorize('ada');
    attempt.query.set('error', '<b>$&denied');
    assert.match((await finish(attempt)).text, /&#60;b&#62;\$&#38;denied/);
  });

  it("keeps a user's ten newest browsers", async () => {
    const cookies: string[] = [];
    while (cookies.length < 11) cookies.push((await finish(await authorize('tom'))).cookie);
    const statuses = await Promise.all(cookies.map(async (cookie) => (await read(cookie)).status));
    assert.deepEqual(statuses, [401, ...Array.from({ length: 10 }, () => 200)]);
  });

  it('ends a session after --sso-max-age, and an attempt after 15 minutes', async () => {
    const { cookie } = await finish(await authorize('grace'));
    const attempt = await authorize('grace');
    await clock.move(hub, 2 * HOUR_MS);
    try {
      assert.match((await read(cookie)).text, /sign_in_expired.*Sign in again/);
      assert.match((await finish(attempt)).text, /more than 15 minutes/);
    } finally {
      await clock.move(hub, -2 * HOUR_MS);
    }
  });
});
