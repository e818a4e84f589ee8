/** A real browser signs in to a hub through a real Gitea. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { Browser } from 'playwright-core';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { DEFAULT_REDIRECT_URI } from '../../core/model/protocol/sign-in';
import { CHROME, launchChrome } from '../support/chrome';
import { type HubProcess, startHub } from '../support/hub-process';
import { type Machine, newMachine } from '../support/people';
import { type Finished, removeTempDirs, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { getAddress, MovableClock, readSignInUrl, startJoin } from '../support/sign-in/joining';
import { story } from '../support/story';
import { GiteaServer } from './gitea-server';
import { FORGE_HINT, hasForgePrograms } from './programs';

/** Gitea's clock can't be moved, so two renewals must fit in the 15 minutes for which the hub accepts an ID token. */
const MAX_AGE_MS = 20 * 60_000;

story(`signing in through Gitea${FORGE_HINT}`, function () {
  this.timeout(600_000);
  const password = randomBytes(12).toString('hex');
  let gitea: GiteaServer;
  let hub: HubProcess;
  let browser: Browser;
  let clock: MovableClock;
  let teamId: number;
  let ada: Machine;
  let restoreClock: (() => void) | undefined;

  before(async function () {
    if (!hasForgePrograms || CHROME === undefined) this.skip();
    clock = new MovableClock();
    restoreClock = clock.includeThisProcess();
    ada = newMachine();
    [gitea, browser] = await Promise.all([GiteaServer.start({ isProvider: true }), launchChrome()]);
    const app = { name: 'ctx', redirect_uris: [DEFAULT_REDIRECT_URI], confidential_client: false };
    const { client_id } = await gitea.api<{ client_id: string }>('operator', 'POST /user/applications/oauth2', app);
    const teams = await gitea.api<{ id: number; name: string }[]>('operator', 'GET /orgs/acme/teams');
    teamId = teams.find(({ name }) => name === 'writers')?.id ?? assert.fail();
    const args = ['--sso-issuer', gitea.url, '--sso-client-id', client_id, '--sso-max-age', `${MAX_AGE_MS / 1_000}s`];
    args.push('--sso-require', 'groups=acme:writers', '--sso-require', 'email_verified=true');
    hub = await startHub({ args, env: clock.env });
  });
  after(async () => {
    restoreClock?.();
    await (browser as Browser | undefined)?.close();
    await Promise.all([(gitea as GiteaServer | undefined)?.stop(), (hub as HubProcess | undefined)?.stop()]);
    removeTempDirs();
  });

  /**
   * Makes a renewal due, and waits for it.
   * @returns why it failed
   */
  async function renew(): Promise<string | undefined> {
    const readSignIn = async () => (await readJoinedHubs(ada.env))[0]?.sign_in ?? assert.fail();
    const before = await readSignIn();
    await clock.move(hub, MAX_AGE_MS / 4);
    succeeded(await ada.run('shop', 'connection', 'sync'));
    const { problem } = await until('the renewal', async () => {
      const state = await readSignIn();
      return (state.renew_at !== before.renew_at || state.problem !== undefined) && state;
    });
    return problem;
  }

  async function signIn(): Promise<Finished> {
    const joining = startJoin(hub, ada.env, '--no-browser');
    const page = await browser.newPage();
    page.setDefaultTimeout(120_000);
    await page.goto(await readSignInUrl(joining));
    await page.locator('#user_name').fill('ada');
    await page.locator('#password').fill(password);
    await page.getByRole('button', { name: 'Sign In', exact: true }).click();
    await page.getByRole('button', { name: 'Authorize Application' }).click();
    await page.getByRole('heading', { name: 'You can close this tab' }).waitFor();
    await page.close();
    return joining.finished;
  }

  it('ctx doctor accepts the settings, and finds a wrong client ID and a rule that admits deactivated users', async () => {
    const { stdout } = succeeded(await ada.run('.', 'doctor', '--hub', getAddress(hub)));
    assert.match(stdout, /^ok +sso issuer/m);
    assert.doesNotMatch(stdout, /email_verified/);
    const other = await startHub({
      args: ['--sso-issuer', gitea.url, '--sso-client-id', 'wiki', '--sso-allow-everyone'],
    });
    const report = await ada.run('.', 'doctor', '--hub', getAddress(other));
    await other.stop();
    assert.match(report.stdout, /rejects the client wiki/);
    assert.match(report.stdout, /--sso-require email_verified=true/);
  });

  it("admits a user only once they are in the organization's team", async () => {
    const user = { username: 'ada', email: 'ada@example.org', password, must_change_password: false };
    await gitea.api('operator', 'POST /admin/users', user);
    assert.match((await signIn()).stderr, /"ada".* no "groups" claim/);
    await gitea.api('operator', `PUT /teams/${teamId}/members/ada`);
    assert.match(succeeded(await signIn()).stdout, /as ada@/);
    succeeded(await ada.run('shop', 'init', '--share'));
  });

  // The manual warns about this. If the test fails with a newer Gitea, remove the warning.
  it('still gets ID tokens for a user who only may not sign in', async () => {
    await gitea.api('operator', 'PATCH /admin/users/ada', { login_name: 'ada', prohibit_login: true });
    assert.equal(await renew(), undefined);
  });

  it('ends the access of a deactivated user after the maximum age', async () => {
    await gitea.api('operator', 'PATCH /admin/users/ada', { login_name: 'ada', active: false });
    assert.match((await renew()) ?? '', /email_verified/);
    await clock.move(hub, MAX_AGE_MS);
    const { code, stderr } = await ada.run('shop', 'connection', 'sync');
    assert.match(stderr, /Your sign-in expired on /);
    assert.equal(code, 77);
  });
});
