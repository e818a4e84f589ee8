/** `ctx hub chat` with each kind of chat: adding one, a wrong URL, and failures later on. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HOUR_MS } from '../../../../core/base/units';
import { openSession, withSession } from '../../../../core/client/transport/hub-session';
import { addChat, fresh, listChats, skipWait, untilChatsAreIdle } from '../../../support/chat-hub';
import { CHAT_KINDS, ChatStandIn, WEBHOOK_SECRET } from '../../../support/chat-stand-in';
import { RemoteClock } from '../../../support/clocks';
import { hubCommand, publishEach } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { invited, operate } from '../../../support/people';
import { freePort } from '../../../support/ports';
import { removeTempDirs, until, userEnv } from '../../../support/processes';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';

const USER_IDS = {
  slack: { typed: '@u012ab3cd', pinged: 'U012AB3CD' },
  mattermost: { typed: '@Bob.Smith', pinged: 'bob.smith' },
  teams: { typed: 'bob@example.com', pinged: 'bob@example.com' },
};

describe('ctx hub chat', () => {
  const clock = new RemoteClock();
  let hub: HubProcess;
  let token: string;
  let chat: ChatStandIn;
  let entryCount = 0;

  /** No command may print the URL. */
  async function run(...args: string[]) {
    const { code, stdout, stderr } = await hubCommand(hub.dataDir, ...args);
    assert.ok(!(stdout + stderr).includes(WEBHOOK_SECRET), stdout + stderr);
    return { code, text: stdout + stderr };
  }
  const add = (...flags: string[]) => run('chat', 'add', 'team', '--url-file', chat.urlFile, ...flags);

  async function share(content: string): Promise<void> {
    await publishEach(hub, token, [fresh(`e${++entryCount}`, content)]);
    await skipWait(clock);
  }
  const untilState = (state: string) =>
    until(`the chat is ${state}`, async () => (await listChats(hub))[0]?.state === state);

  before(async () => {
    hub = await startHub({ env: clock.env });
    await invited(hub, 'bob');
    ({ token } = await registerClient(hub, 'shop', 'ada@laptop'));
  });

  afterEach(async () => {
    await run('chat', 'remove', 'team');
    chat.close();
  });

  after(async () => {
    const { stdout, stderr } = await hub.stop();
    const logs = fs.readdirSync(hub.dataDir).filter((name) => /\.(?:log|jsonl)$/.test(name));
    const texts = [stdout, stderr, ...logs.map((name) => fs.readFileSync(path.join(hub.dataDir, name), 'utf8'))];
    removeTempDirs();
    assert.match(texts.join(), /chat_added/);
    assert.ok(!texts.join().includes(WEBHOOK_SECRET));
  });

  for (const kind of CHAT_KINDS) {
    it(`takes ${kind} from the URL, and pings a linked user there`, async () => {
      chat = await ChatStandIn.start(kind);
      const { code, text } = await add('--all-projects', '--yes');
      assert.equal(code, 0, text);
      assert.match(text, /Everyone in the channel will see/);
      assert.match(text, /no web address/);
      assert.match((await chat.next()).text, /ctx will post/);

      assert.equal((await run('chat', 'user', 'bob', '<!channel>')).code, 65);
      assert.equal((await run('chat', 'user', 'nobody', USER_IDS[kind].typed)).code, 65);
      assert.equal((await run('chat', 'user', 'Bob', USER_IDS[kind].typed, '--chat', 'team')).code, 0);
      await share('Use Postgres <!channel> @all\n\nAsk @bob.');
      assert.deepEqual((await chat.next()).pings, [USER_IDS[kind].pinged]);
      await untilChatsAreIdle(hub);
      assert.match((await run('chat')).text, new RegExp(`team .*${kind}[^]*bob`, 'i'));

      await operate(hub, 'chat', 'user', 'bob', '--remove');
      await share('Use Redis\n\nAsk @bob.');
      assert.deepEqual((await chat.next()).pings, []);
    });

    it(`stops after an hour of refusals from ${kind}, and posts the rest once it is resumed`, async () => {
      chat = await ChatStandIn.start(kind);
      await addChat(hub, chat, 'team');
      // The wait keeps a jump from timing out a retry that is under way.
      chat.failure = { status: 404, headers: { 'retry-after': '600' } };
      await share('Kept for later');
      await untilState('failing');
      assert.match((await run('chat')).text, /keeps trying for 60 more minutes, and then stops/);
      await clock.jump(1_000);
      await clock.jump(HOUR_MS);
      await untilState('stopped');
      assert.match(
        (await run('chat')).text,
        /HTTP 404 \((?:no_service|web\.incoming_webhook\.invalid\.app_error|WorkflowNotFound)\)/,
      );
      assert.match((await run('status')).text, /1 chat gets no posts/);

      chat.failure = undefined;
      const { requestCount } = chat;
      await share('Also kept');
      await operate(hub, 'chat', 'resume', 'team');
      assert.match((await chat.next()).text, /Kept for later[^]*Also kept/);
      assert.equal(chat.requestCount, requestCount + 1);
    });
  }

  it('posts by itself once Mattermost has its database back', async () => {
    chat = await ChatStandIn.start('mattermost');
    await addChat(hub, chat, 'team');
    chat.failure = { status: 400 };
    await share('After the outage');
    await untilState('failing');
    chat.failure = undefined;
    assert.match((await chat.next()).text, /After the outage/);
  });

  it('says what --with-text shows, and posts no text from before it was chosen', async () => {
    chat = await ChatStandIn.start();
    await addChat(hub, chat, 'team');
    await clock.advance(0);
    await publishEach(hub, token, [fresh('before-text', 'Earlier\n\nFor the hub only.')]);
    await clock.resume();
    const { text } = await add('--all-projects', '--with-text', '--yes');
    assert.match(text, /an excerpt of each entry or reply.*can't erase a post[^]*> For the hub only/);
    await chat.next();
    assert.equal((await listChats(hub))[0]?.with_text, true);
    await share('Later\n\nFor the channel.');
    assert.match((await chat.next()).text, /^.*Later.*\n> For the channel\.$/);
  });

  it("doesn't advise a proxy or a certificate to a hub whose web address is only local", async () => {
    chat = await ChatStandIn.start();
    const local = await startHub({ args: ['--behind-proxy', '127.0.0.1', '--public-address', 'localhost:8443'] });
    const args = ['chat', 'add', 'team', '--url-file', chat.urlFile, '--all-projects'];
    const { stderr } = await hubCommand(local.dataDir, ...args).finally(() => local.stop());
    assert.match(stderr, /https:\/\/localhost:8443 works only on the hub's machine[^]*--public-address/);
    assert.doesNotMatch(stderr, /--tls-cert|--behind-proxy/);
  });

  it('names the cause of a wrong URL, and adds nothing', async () => {
    chat = await ChatStandIn.start();
    const other = await ChatStandIn.start();
    const cases = [
      [`http://chat.example.com/hooks/${WEBHOOK_SECRET}`, undefined, /must start with https:/],
      [`hooks/${WEBHOOK_SECRET}`, undefined, /isn't a URL/],
      [chat.url.replace('//', `//ada:${WEBHOOK_SECRET}@`), undefined, /user name or password/],
      [chat.url.replace('/services/T1/B2', ''), undefined, /--kind/],
      [`${chat.url}x`, undefined, /HTTP 404 \(no_service\)/],
      [chat.url.replace(/:\d+/, `:${await freePort()}`), undefined, /connection refused/],
      [chat.url, { status: 307, headers: { location: other.url } }, /redirect/],
      [chat.url, { status: 200, body: '<!doctype html><title>Sign in</title>' }, /web page/],
      [chat.url, { status: 403, body: WEBHOOK_SECRET }, /HTTP 403\./],
    ] as const;
    for (const [url, failure, cause] of cases) {
      fs.writeFileSync(chat.urlFile, url);
      chat.failure = failure;
      const { code, text } = await add('--all-projects', '--yes');
      assert.notEqual(code, 0);
      assert.match(text, cause);
    }
    other.close();
    assert.equal(other.requestCount, 0);
    assert.deepEqual(await listChats(hub), []);
  });

  it('needs a choice of projects and a confirmation, and takes no URL as an argument', async () => {
    chat = await ChatStandIn.start();
    assert.match((await add('--yes')).text, /--projects or --all-projects/);
    assert.match((await add('--all-projects')).text, /pass --yes/);
    assert.match((await run('chat', 'add', chat.url, '--all-projects')).text, /--url-file/);
    assert.match((await run('chat', 'add', 'team', chat.url, '--all-projects')).text, /--url-file/);
    assert.match((await run('chat', 'add', 'team', `--url=${chat.url}`, '--all-projects')).text, /--url-file/);
    for (const command of ['resume', 'user', 'ad', '--json'])
      assert.match((await run('chat', command, 'team', 'x', chat.url)).text, /--url-file/);
    assert.match((await run('chat', 'remvoe', 'team')).text, /list, add, user/);
    assert.equal(chat.requestCount, 0);
    assert.match((await add('--projects', 'shpo', '--yes')).text, /no project "shpo"/);
  });

  it('reads a URL as PowerShell saves it', async () => {
    chat = await ChatStandIn.start();
    fs.writeFileSync(chat.urlFile, `\uFEFF${chat.url}\r\n`, 'utf16le');
    assert.equal((await add('--all-projects', '--yes')).code, 0);
  });

  it('asks for the URL without showing it (needs a terminal)', async function () {
    chat = await ChatStandIn.start();
    if (!hasTerminal) this.skip();
    const cwd = path.dirname(hub.dataDir);
    const args = ['hub', 'chat', 'add', 'team', '--all-projects', '--data-dir', hub.dataDir];
    const terminal = startOnTerminal(args, { cwd, env: userEnv(cwd) });
    await terminal.says(/Webhook URL/);
    terminal.type(`${chat.url}\r`);
    await terminal.says(/\[y\/N\]/);
    terminal.type('y\r');
    const { code, stdout } = await terminal.finished;
    assert.equal(code, 0, stdout);
    assert.ok(!stdout.includes(WEBHOOK_SECRET));
    assert.equal(chat.messages.length, 1);
  });

  it('takes a new URL without losing the linked users or what is still to be posted', async () => {
    const broken = await ChatStandIn.start();
    await addChat(hub, broken, 'team');
    await operate(hub, 'chat', 'user', 'bob', 'U0BOB');
    broken.failure = { status: 410 };
    await share('Not lost\n\n@bob');
    await untilState('stopped');
    broken.close();

    chat = await ChatStandIn.start();
    await addChat(hub, chat, 'team');
    assert.deepEqual((await chat.next()).pings, ['U0BOB']);
  });

  it('waits as long as Retry-After says', async () => {
    chat = await ChatStandIn.start();
    await addChat(hub, chat, 'team');
    chat.failure = { status: 429, headers: { 'retry-after': '600' } };
    await share('Later');
    await untilState('failing');
    chat.failure = undefined;
    await clock.advance(590_000);
    assert.equal((await listChats(hub))[0]?.state, 'failing');
    assert.equal(chat.requestCount, 2);
    await clock.jump(20_000);
    assert.match((await chat.next()).text, /Later/);
  });

  it("doesn't delay a publish while the chat hangs, and doesn't claim that a title it never got was posted", async () => {
    chat = await ChatStandIn.start();
    await addChat(hub, chat, 'team');
    chat.failure = { status: 503, headers: { 'retry-after': '20' } };
    await share('Never arrived');
    await untilState('failing');
    const retraction = { mark: 'redacted', reason: '', of: { origin: 'shop', id: `e${entryCount}` } } as const;
    const report = await withSession(openSession({ address: hub.address, token }), (session) =>
      session.mark(retraction),
    );
    assert.equal(report.warning, undefined);

    chat.failure = 'hang';
    const { requestCount } = chat;
    await share('Hangs');
    await until('the chat gets a request', () => chat.requestCount > requestCount);
    await clock.advance(0);
    await publishEach(hub, token, [fresh('meanwhile')]);
    chat.failure = undefined;
    await clock.jump(31_000);
    assert.match((await chat.next()).text, /Hangs/);
  });

  it('waits ever longer if the chat may be getting the posts without saying so', async () => {
    chat = await ChatStandIn.start();
    await addChat(hub, chat, 'team');
    chat.failure = { status: 504 };
    await share('Maybe arrived');
    await until('the post is repeated', () => chat.requestCount === 3);
    await until('the hub has the response', () =>
      fs.readFileSync(path.join(hub.dataDir, 'clients.json'), 'utf8').includes('"count": 2'),
    );
    await clock.advance(50_000);
    assert.equal((await listChats(hub))[0]?.state, 'failing');
    assert.equal(chat.requestCount, 3);
    await clock.resume();
    assert.match((await run('redact', `shop/e${entryCount}`)).text, /already posted/);
  });
});
