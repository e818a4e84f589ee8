/** A browser that has both a user's session and one from `ctx hub open`. */

import assert from 'node:assert/strict';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import type { SignedIn } from '../../core/model/protocol/web-api';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { removeTempDirs } from '../support/processes';
import { MovableClock } from '../support/sign-in/joining';
import { redeemLink, requestPage, signOut } from '../support/web-ui-client';

describe("an operator's code in a user's browser", () => {
  let hub: HubProcess;
  let clock: MovableClock;

  before(async () => {
    clock = new MovableClock();
    hub = await startHub({ args: ['--no-rate-limit'], env: clock.env });
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  const signIn = async (name: string): Promise<string> =>
    (await redeemLink(hub.address, (await operate<{ link: string }>(hub, 'invite', name, '--browser')).link)).cookie;

  async function addOperator(cookie: string): Promise<string> {
    const { code } = (await requestLocalHub(hub.dataDir, 'page_code')) as { code: string };
    return (await requestPage(hub.address, '/v1/page/sign-in', { cookie, body: { code } })).cookie;
  }

  async function describeSession(cookie: string): Promise<string> {
    const { status, text } = await requestPage(hub.address, '/v1/page/sign-in', { cookie });
    if (status !== 200) return 'signed out';
    const { name, operator } = JSON.parse(text) as SignedIn;
    assert.equal((await requestPage(hub.address, '/v1/hub', { cookie })).status, operator ? 200 : 404);
    return operator ? `${name}, operating` : name;
  }

  it('gives only that browser the rights of "ctx hub open", and no more', async () => {
    const own = await signIn('ada');
    const cookie = await addOperator(own);
    assert.equal(await describeSession(cookie), 'ada@browser, operating');
    assert.equal(await describeSession(own), 'ada@browser');
    assert.equal(await describeSession(await addOperator(cookie)), 'ada@browser, operating');
    for (const kind of ['person_role', 'person_invite']) {
      const body = { kind, name: 'ada', role: 'operator' };
      assert.equal((await requestPage(hub.address, '/v1/hub', { cookie, body })).status, 403);
    }
  });

  it("takes no other text or session for an operator's", async () => {
    const own = await signIn('bob');
    const [, operator = ''] = (await addOperator(own)).split('~');
    for (const part of ['', own.split('=')[1], operator.replace(/.{8}$/, 'AAAAAAAA')])
      assert.equal(await describeSession(`${own}~${part}`), 'bob@browser');
  });

  it('ends both sessions on signing out', async () => {
    const cookie = await addOperator(await signIn('cy'));
    assert.equal(await describeSession(cookie), 'cy@browser, operating');
    await signOut(hub, cookie);
    assert.equal(await describeSession(cookie), 'signed out');
    assert.equal(await describeSession(cookie.replace(/=.*~/, '=')), 'signed out');
  });

  it("replaces the session of a user who can't read everything", async () => {
    const own = await signIn('dee');
    await operate(hub, 'client', 'grant', 'dee', '--origins', 'billing');
    assert.equal(await describeSession(await addOperator(own)), 'operator, operating');
  });

  it("leaves only the user's session after 12 hours", async () => {
    const cookie = await addOperator(await signIn('eve'));
    await clock.move(hub, 13 * 3_600_000);
    assert.equal(await describeSession(cookie), 'eve@browser');
  });
});
