/** People sign in at a real OpenID provider, stay signed in, and lose access when the provider stops vouching for them. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { DAY_MS } from '../../../../core/base/units';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { requireConnection } from '../../../../core/client/state/connection-file';
import { joinedHubsPath, readJoinedHubs } from '../../../../core/client/state/joined-hubs';
import { openSession } from '../../../../core/client/transport/hub-session';
import { withTrust } from '../../../../core/model/protocol/token';
import { published } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { joined, type Machine, newMachine, operate } from '../../../support/people';
import { CTX, ctx, type Finished, removeTempDirs, run, type Running, start, until } from '../../../support/processes';
import { logOf, succeeded } from '../../../support/projects';
import { CompanyProvider, signInWithFetch } from '../../../support/sign-in/company-provider';
import { getAddress, joinByPasting, MovableClock, readSignInUrl, startJoin } from '../../../support/sign-in/joining';
import { story } from '../../../support/story';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';
import { type PageVisitor, visitPage } from '../../../support/web-ui-client';

/** Longer than the default maximum age. */
const EIGHT_DAYS_MS = 8 * DAY_MS;

describe('single sign-on', () => {
  let provider: CompanyProvider;
  let clock: MovableClock;
  let hub: HubProcess;
  let restoreClock: () => void;

  const getProcessOptions = ({ env }: Machine, folder = '.') => ({
    cwd: path.join(env['HOME'] ?? '', folder),
    env: { ...env, ...clock.env },
  });
  const signIn = (machine: Machine, name: string): Promise<Finished> =>
    joinByPasting(hub, getProcessOptions(machine).env, name);
  const readSignIn = async ({ env }: Machine) => (await readJoinedHubs(env))[0]?.sign_in ?? assert.fail();
  const share = (machine: Machine, title: string) => machine.run('shop', 'add', 'convention', title, '--share');
  const countShared = (title: string): number => logOf(hub).filter(({ content }) => content.includes(title)).length;

  async function signInWithProject(name: string): Promise<Machine> {
    const machine = newMachine();
    succeeded(await signIn(machine, name));
    succeeded(await machine.run('shop', 'init', '--share'));
    return machine;
  }

  function assertExpired({ code, stderr }: Finished, expectedCode = 77): void {
    assert.match(stderr, /Your sign-in expired on /);
    assert.ok(stderr.includes(`To sign in again, run: ctx join ${getAddress(hub)}`), stderr);
    assert.equal(code, expectedCode, stderr);
  }

  before(async () => {
    clock = new MovableClock();
    restoreClock = clock.includeThisProcess();
    provider = await CompanyProvider.start();
    hub = await startHub({ args: provider.hubFlags, env: clock.env });
  });
  after(async () => {
    restoreClock();
    await hub.stop();
    provider.close();
    removeTempDirs();
  });

  describe('on a server without a browser', () => {
    it('takes the pasted address, and nothing that is not from this sign-in', async () => {
      const joining = startJoin(hub, { ...getProcessOptions(newMachine()).env, DISPLAY: '', SSH_CONNECTION: 'yes' });
      const url = await readSignInUrl(joining);
      assert.match(joining.stderr(), /Open this address in a browser/);
      const redirect = await signInWithFetch(url, 'grace');
      const otherRedirect = redirect.replace('state=', 'state=other');
      assert.equal((await fetch(otherRedirect)).status, 400);
      for (const mistake of [otherRedirect, url]) {
        const before = joining.stderr().length;
        joining.process.stdin?.write(`${mistake}\n`);
        await until('a complaint', () => joining.stderr().includes('paste it again', before));
      }
      joining.process.stdin?.write(` "${redirect}"\r\n`);
      assert.match(succeeded(await joining.finished).stdout, /as grace@/);
    });

    it('refuses an endless line instead of an address', async () => {
      const joining = startJoin(hub, getProcessOptions(newMachine()).env, '--no-browser');
      joining.process.stdin?.on('error', () => undefined).write('x'.repeat(2 * 1024 * 1024));
      await joining.says(/Standard input is larger than 1 MiB/, 20_000);
      assert.notEqual((await joining.finished).code, 0);
    });

    it('takes a long address on a terminal, and stops at Ctrl-C (needs a pseudoterminal)', async function () {
      if (!hasTerminal) this.skip();
      const startJoining = () =>
        startOnTerminal(['join', getAddress(hub), '--no-browser'], getProcessOptions(newMachine()));
      const joining = startJoining();
      const canceled = startJoining();
      const redirect = await signInWithFetch(await readSignInUrl(joining), 'linus');
      for (const terminal of [joining, canceled]) {
        terminal.type('hello\r');
        await terminal.says(/paste it again/, 60_000);
      }
      joining.type(`${redirect.replace('?', `?session_state=${'x'.repeat(5_000)}&`)}\r`);
      await joining.says(/Joined the hub at \S+ as linus@/);
      assert.equal((await joining.finished).code, 0);
      canceled.type('\u0003');
      const { code, stdout } = await canceled.finished;
      assert.match(stdout, /The sign-in was canceled/);
      assert.notEqual(code, 0);
    });
  });

  it('counts entries as unread from the moment of the first sign-in', async () => {
    const author = await signInWithProject('edsger');
    succeeded(await share(author, 'Shared before the sign-in'));
    const machine = newMachine();
    succeeded(await signIn(machine, 'barbara'));
    succeeded(await share(author, 'Shared after the sign-in'));
    const { stdout } = succeeded(await machine.run('.', 'feed'));
    assert.match(stdout, /Shared after/);
    assert.doesNotMatch(stdout, /Shared before/);
  });

  it('refuses a user without the required claim, and saves nothing', async () => {
    provider.groups.set('mallory', ['sales']);
    const machine = newMachine();
    const { code, stderr } = await signIn(machine, 'mallory');
    assert.match(
      stderr,
      /"mallory" doesn't have groups=engineering.*It has groups="sales".*Ask the provider's administrator/s,
    );
    const { lines } = await operate<{ lines: { claims?: string }[] }>(hub, 'audit');
    assert.equal(lines.at(-1)?.claims, 'groups="sales"');
    assert.equal(code, 77);
    assert.deepEqual(await readJoinedHubs(machine.env), []);
  });

  story('a user who stays, leaves and comes back', () => {
    let ada: Machine;
    let listener: Running;
    let webUi: PageVisitor;
    let otherToken: string;

    async function receive(title: string): Promise<void> {
      const session = await openSession({ address: hub.address, token: otherToken });
      await session.publish([{ ...published(title.replaceAll(' ', '-')), content: title }]);
      await session.close();
    }

    it('signs in, and keeps the refresh token encrypted', async () => {
      ada = await signInWithProject('ada');
      ({ token: otherToken } = await registerClient(hub, 'billing'));
      const { refresh_token = assert.fail() } = await readSignIn(ada);
      assert.ok(!fs.readFileSync(joinedHubsPath(ada.env), 'utf8').includes(refresh_token));
      succeeded(await share(ada, 'Prices are in cents'));
      assert.equal((await readSignIn(ada)).refresh_token, refresh_token);
    });

    it('renews ahead of time, even in a short command', async () => {
      const before = await readSignIn(ada);
      await clock.move(hub, 2 * DAY_MS);
      succeeded(await ctx(['add', 'convention', 'Dates are in UTC', '--share'], getProcessOptions(ada, 'shop')));
      const after = await readSignIn(ada);
      assert.ok(after.expires_at > before.expires_at && after.refresh_token !== before.refresh_token);
      // Okta and Entra return no ID token otherwise.
      assert.match(provider.renewals.at(-1)?.['scope'] ?? '', /\bopenid\b/);
    });

    it('uses each refresh token once when several commands renew at the same time', async () => {
      await clock.move(hub, EIGHT_DAYS_MS);
      const titles = ['First of three', 'Second of three', 'Third of three'];
      const commands = titles.map((title) =>
        ctx(['add', 'convention', title, '--share'], getProcessOptions(ada, 'shop')),
      );
      for (const finished of await Promise.all(commands)) succeeded(finished);
      assert.deepEqual(titles.map(countShared), [1, 1, 1]);
      const { problem, refresh_token } = await readSignIn(ada);
      assert.ok(problem === undefined && refresh_token !== undefined, problem);
    });

    it('keeps an open feed going through a renewal', async () => {
      listener = start(['listen'], getProcessOptions(ada, 'shop'));
      await receive('Before the renewal');
      await listener.says(/Before the renewal/, 60_000);
      const { expires_at } = await readSignIn(ada);
      await clock.move(hub, EIGHT_DAYS_MS);
      await until('the renewal', async () => (await readSignIn(ada)).expires_at > expires_at, 60_000);
      await receive('After the renewal');
      await listener.says(/After the renewal/, 60_000);
      assert.doesNotMatch(listener.stderr(), /ctx join/);
    });

    it('keeps access until the maximum age after being disabled', async () => {
      provider.disabledUsers.add('ada');
      await clock.move(hub, 6 * DAY_MS);
      succeeded(await share(ada, 'Shared on the last day'));
      await until('the renewal fails', async () => (await readSignIn(ada)).problem !== undefined);
      const { stderr } = succeeded(
        await ctx(['add', 'convention', 'Warned', '--share'], getProcessOptions(ada, 'shop')),
      );
      const { expires_at } = await readSignIn(ada);
      assert.match(stderr, new RegExp(`not renewed, and ends on ${expires_at.slice(0, 10)}.*invalid_grant.*ctx join `));
      const { token, trust } = await requireConnection(projectPaths(getProcessOptions(ada, 'shop').cwd), ada.env);
      webUi = await visitPage(hub.address, withTrust(token, trust));
      assert.equal((await webUi.get('/v1/entries')).status, 200);
    });

    it('then loses the feed, the web UI session, and the tokens of the machine and the project', async () => {
      await clock.move(hub, 2 * DAY_MS);
      await listener.says(/Your sign-in expired on .*To sign in again, run: ctx join /s, 60_000);
      await receive('Meant for employees');
      const { status, body } = await webUi.get('/v1/entries');
      assert.deepEqual([status, (body as { error: { code: string } }).error.code], [401, 'sign_in_expired']);
      assertExpired(await ada.run('other', 'connection', 'register'));
      assertExpired(await ada.run('shop', 'connection', 'sync'));
      const { stdout } = await ada.run('shop', 'doctor');
      assert.match(stdout, /sso renewal.*expired on .*invalid_grant.*\n +Sign in again: ctx join /);
      assert.match(stdout, /^FAIL +auth +Your sign-in expired/m);
      assert.equal((await readSignIn(ada)).refresh_token, undefined, 'a rejected refresh token is dropped');
      assert.match((await signIn(ada, 'ada')).stderr, /This account is disabled/);
    });

    it('can still search the cache and write, and entries stay queued', async () => {
      const search = succeeded(await ada.run('shop', 'search', 'renewal'));
      assert.match(search.stdout, /After the renewal/);
      assert.doesNotMatch((await ada.run('shop', 'search', 'employees')).stdout, /Meant for/);
      const queued = await share(ada, 'Written while signed out');
      assertExpired(queued, 75);
      assert.equal(countShared('Written while signed out'), 0);
      assert.doesNotMatch(listener.stdout(), /Meant for employees/);
    });

    it('gets everything back by signing in again, on the same machine', async () => {
      provider.disabledUsers.delete('ada');
      succeeded(await signIn(ada, 'ada'));
      await listener.says(/Meant for employees/, 60_000);
      await until('the queued entry arrives', () => countShared('Written while signed out') === 1, 60_000);
      assert.match(succeeded(await ada.run('shop', 'search', 'employees')).stdout, /Meant for employees/);
      const { people } = await operate<{ people: { name: string; machines: [] }[] }>(hub, 'people');
      assert.equal(people.find(({ name }) => name === 'ada')?.machines.length, 1);
      listener.process.kill();
      await listener.finished;
    });
  });

  describe('an agent that stops ctx mcp', () => {
    function startSearch(machine: Machine, query: string): Running {
      const server = run([process.execPath, CTX, 'mcp'], getProcessOptions(machine, 'shop'));
      const clientInfo = { name: 'test', version: '1' };
      for (const message of [
        { id: 1, method: 'initialize', params: { protocolVersion: '2025-06-18', capabilities: {}, clientInfo } },
        { method: 'notifications/initialized' },
        { id: 2, method: 'tools/call', params: { name: 'search_team_knowledge', arguments: { query } } },
      ])
        server.process.stdin?.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
      return server;
    }

    afterEach(() => (provider.beforeRenewalResponse = undefined));

    it("doesn't lose a refresh token that is being exchanged, whichever way it stops the server", async () => {
      const machine = await signInWithProject('edsger');
      const signals = process.platform === 'win32' ? [] : (['SIGTERM', 'SIGHUP'] as const);
      for (const signal of [undefined, ...signals]) {
        const before = await readSignIn(machine);
        await clock.move(hub, 2 * DAY_MS);
        const server = startSearch(machine, 'anything');
        provider.beforeRenewalResponse = () => {
          if (signal === undefined) server.process.stdin?.end();
          else server.process.kill(signal);
          // A server that doesn't wait is gone by the time of the response.
          return Promise.race([server.finished, delay(500)]);
        };
        const ending = await server.finished;
        assert.equal(ending.signal, signal === 'SIGHUP' ? signal : null);
        const after = await readSignIn(machine);
        assert.ok(after.refresh_token !== before.refresh_token && after.expires_at > before.expires_at, signal);
      }
    });

    it('leaves what the agent found in the cache, even after the sign-in has expired', async () => {
      const machine = await signInWithProject('frances');
      const session = await openSession({ address: hub.address, token: (await registerClient(hub, 'ledger')).token });
      await session.publish([{ ...published('immutable'), content: 'Invoices are immutable' }]);
      await session.close();
      const server = startSearch(machine, 'invoices');
      await server.says(/immutable/, 60_000);
      server.process.kill('SIGKILL');
      await server.finished;
      provider.disabledUsers.add('frances');
      await clock.move(hub, EIGHT_DAYS_MS);
      assertExpired(await machine.run('shop', 'connection', 'sync'));
      assert.match(succeeded(await machine.run('shop', 'search', 'invoices')).stdout, /immutable/);
    });
  });

  it('keeps access during an outage at the provider until it expires, and recovers without a browser', async () => {
    const barbara = await signInWithProject('barbara');
    provider.isDown = true;
    try {
      await clock.move(hub, 2 * DAY_MS);
      succeeded(await share(barbara, 'Shared during the outage'));
      await until('the renewal fails', async () => (await readSignIn(barbara)).problem !== undefined);
      const newcomer = await newMachine().run('.', 'join', getAddress(hub));
      assert.match(newcomer.stderr, /Cannot reach the OpenID provider.*HTTP 503/);
      assert.equal(newcomer.code, 69);
      await clock.move(hub, EIGHT_DAYS_MS);
      const queued = await share(barbara, 'Queued during the outage');
      assertExpired(queued, 75);
      assert.match(queued.stderr, /Cannot reach the OpenID provider/);
    } finally {
      provider.isDown = false;
    }
    await clock.move(hub, 2 * 60_000);
    succeeded(await share(barbara, 'Shared after the outage'));
    assert.equal(countShared('Queued during the outage'), 1);
  });

  it('moves an invited user to their account only when an operator says so', async () => {
    const listWithoutExpiry = async () => (await operate<{ no_expiry: string[] }>(hub, 'people')).no_expiry.join('\n');
    const laptop = await joined(hub, 'ken');
    const desktop = await joined(hub, 'ken');
    for (const machine of [laptop, desktop]) succeeded(await machine.run('shop', 'init', '--share'));
    assert.match(await listWithoutExpiry(), /^ken@\S+ \(invited\)$/m);
    const refused = await signIn(laptop, 'ken');
    assert.equal(refused.code, 77);
    const [, command = ''] = /ctx hub (identity \S+ \S+)/.exec(refused.stderr) ?? assert.fail(refused.stderr);
    await operate(hub, ...command.split(' '));
    assert.doesNotMatch(await listWithoutExpiry(), /ken@/);
    succeeded(await signIn(laptop, 'ken'));

    await clock.move(hub, EIGHT_DAYS_MS);
    succeeded(await share(laptop, 'From the machine that signed in'));
    assertExpired(await share(desktop, 'From the other machine'), 75);
  });
});
