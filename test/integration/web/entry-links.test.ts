/** Links to an entry and links in an entry, for a second user, in a terminal and in a real browser. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { changeAccess, listedClients } from '../../support/access';
import { makeAuthority, makePair } from '../../support/certificates';
import { CHROME, launchChrome } from '../../support/chrome';
import { type HubProcess, startHub } from '../../support/hub-process';
import { FILES_URL, shareEdit, shareLinkedRecords } from '../../support/linked-records';
import { removeTempDirs } from '../../support/processes';
import { type CliProject, connect, logOf, newProject, projectAt, succeeded } from '../../support/projects';
import { formatAdr } from '../../support/record-repository';
import { hasTerminal, onTerminal } from '../../support/terminal';

describe('links to and in an entry', () => {
  let hub: HubProcess;
  let browser: Browser | undefined;
  let [author, reader, outsider] = [] as unknown as [CliProject, CliProject, CliProject];
  /** Copied before the entry was edited twice. */
  let message: string;

  const output = async (project: CliProject, ...args: string[]): Promise<string> =>
    succeeded(await project.ctx(args)).stdout;

  async function signIn(page: Page, project: CliProject): Promise<void> {
    const { stderr } = succeeded(await project.ctx(['open', '--no-browser']));
    await page.getByRole('textbox').fill(/\w{5}-\w{5}$/m.exec(stderr)?.[0] ?? '');
    await page.keyboard.press('Enter');
  }

  /** Opens a page, and signs in with a code of the project. */
  async function visit(project: CliProject, pagePath: string, requests: string[] = []): Promise<Page> {
    browser ??= await launchChrome();
    const page = await browser.newPage({
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    page.on('request', (request) => requests.push(request.url()));
    await page.goto(`http://localhost:${hub.port}${pagePath}`);
    await page.getByText(/ctx open \d/).waitFor();
    assert.doesNotMatch(await page.content(), /Retry|orders/);
    await signIn(page, project);
    return page;
  }

  before(async () => {
    hub = await startHub();
    [author, reader, outsider] = await Promise.all([newProject('orders'), newProject('shop'), newProject('kiosk')]);
    await shareLinkedRecords(author, hub);
    message = await output(author, 'show', '2', '--link');
    await shareEdit(author, 'three times', 'four times');
    await shareEdit(author, 'four times', 'five times');
    for (const project of [reader, outsider]) await connect(project, hub);
    const client = (await listedClients(hub)).find(({ project }) => project === 'kiosk');
    await changeAccess(hub, 'grant', client?.client_id ?? '', '--origins', 'kiosk');
  });
  after(async () => {
    await browser?.close();
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('sends the code host without credentials, and copies a link without an address', () => {
    assert.deepEqual(new Set(logOf(hub).map(({ meta }) => meta?.via)), new Set([`file at ${FILES_URL}`]));
    assert.match(
      message,
      /^Retry failed orders\nvscode:\/\/ctx-hub\.ctx-hub\/entry\/[\w-]{36}\/2\?id=[\w-]+\nctx show 2\n$/,
    );
  });

  it("shows and opens the current version, even from a project that isn't on the link's hub", async () => {
    const elsewhere = projectAt((await newProject('blog')).dir, reader.env['HOME']);
    assert.deepEqual((await output(elsewhere, 'show', message)).match(/\w+ times/g), ['five times']);
    assert.equal(await output(reader, 'open', '2', '--no-browser'), `http://localhost:${hub.port}/e/2?latest\n`);
  });

  it('tells a user without access nothing, and connects to no other hub', async () => {
    const hidden = await outsider.ctx(['show', message]);
    const missing = await outsider.ctx(['show', '9']);
    assert.deepEqual([hidden.code, hidden.stderr], [missing.code, missing.stderr.replace('9', '2')]);
    assert.match(hidden.stderr, /may not have access.*subscription/);
    for (const link of ['vscode://ctx-hub.ctx-hub/entry/another-hub/2', 'https://hub.invalid/e/2?latest'])
      assert.equal((await reader.ctx(['show', link])).code, 78);
  });

  it("says that an entry that isn't shared has no link", async () => {
    const { id } = JSON.parse(await output(reader, 'add', 'task', 'Ours alone', '--json')) as { id: string };
    const { code, stderr } = await reader.ctx(['show', id, '--link']);
    assert.deepEqual([code, stderr.includes(`ctx share --id ${id}`)], [65, true]);
  });

  it("uses the hub's public address, even on its own machine", async () => {
    const proxied = await startHub({ args: ['--behind-proxy', '192.0.2.5', '--public-address', 'hub.invalid:443'] });
    try {
      const owner = await newProject('docs');
      await connect(owner, proxied);
      await output(owner, 'add', 'task', 'Write the manual', '--share');
      const link = await output(owner, 'show', '1', '--link');
      assert.match(link, /^https:\/\/hub\.invalid\/e\/1\?latest&id=[\w-]+\n$/);
      assert.match(await output(owner, 'show', link), /Write the manual/);
    } finally {
      await proxied.kill9();
    }
  });

  it('renders the entry in a terminal, and lists where its paths lead', async function () {
    if (!hasTerminal) return this.skip();
    const show = async ({ dir, env }: CliProject): Promise<string> =>
      succeeded(await onTerminal(['show', '4'], { cwd: dir, env: { ...env, NO_COLOR: '1' } })).stdout;
    const text = await show(reader);
    assert.doesNotMatch(text, /```|\*\*|received/);
    for (const part of [
      'orders/ADR-2 · imported by ',
      '  Status: Accepted',
      'ctx show orders/ADR-1  # Queue every order',
      `${FILES_URL}docs/adr/flow.svg`,
    ])
      assert.ok(text.includes(part), `${part} in ${text}`);
    const neighbor = projectAt((await newProject('depot')).dir, author.env['HOME']);
    await connect(neighbor, hub);
    const localText = await show(neighbor);
    for (const name of ['worker.go', 'queue.go'])
      assert.ok(localText.includes(path.join('orders', 'src', name)), localText);
    assert.ok(localText.includes(`${FILES_URL}src/key.txt`), 'a symbolic link out of the project is not followed');
  });

  describe('in a browser', () => {
    before(function () {
      if (CHROME === undefined) this.skip();
    });

    it("leads a reply's relative links where the entry's lead, as a terminal does", async () => {
      await output(author, 'reply', '1', 'See [the retries](docs/adr/0002-retry.md) and [the queue](src/queue.go).');
      const page = await visit(reader, '/e/1', []);
      const links = page.locator('.remark-text a');
      await links.first().waitFor();
      const [record, file] = await links.evaluateAll((all) => all.map((link) => link.getAttribute('href')));
      assert.match(record ?? '', /^\/e\/\d+$/);
      assert.equal(file, `${FILES_URL}src/queue.go`);
      if (!hasTerminal) return;
      const { stdout } = await onTerminal(['show', '1'], { cwd: reader.dir, env: reader.env });
      assert.ok(stdout.includes(`${FILES_URL}src/queue.go`), stdout);
    });

    it('opens the current version, links its record and files, and loads nothing from other hosts', async () => {
      const requests: string[] = [];
      const page = await visit(reader, '/e/2?latest', requests);
      await page.locator('article', { hasText: 'five times' }).getByRole('link', { name: 'a backoff' }).waitFor();
      const links = page.locator('article .fields a');
      assert.deepEqual(await links.evaluateAll((all) => all.map((link) => link.getAttribute('href'))), [
        ...['/e/1', 'https://docs.example.org/backoff'],
        ...['docs/adr/flow.svg', 'src/worker.go', 'src/key.txt'].map((file) => FILES_URL + file),
        ...['https://tracker.example/pixel.png', `${FILES_URL}docs/adr/0002-retry.md`],
      ]);
      await page.getByRole('button', { name: 'Copy link' }).click();
      await page.getByRole('button', { name: 'Copied' }).waitFor();
      const id = /id=[\w-]+/.exec(message)?.[0] ?? '';
      assert.equal(
        await page.evaluate('navigator.clipboard.readText()'),
        new URL(`/e/2?latest&${id}`, page.url()).href,
      );
      const notice = page.getByRole('status').filter({ hasText: 'This link works only on this computer.' });
      await notice.getByRole('button', { name: 'a teammate’s editor' }).click();
      await notice.getByRole('button', { name: 'Copied' }).waitFor();
      assert.equal(await page.evaluate('navigator.clipboard.readText()'), message.trim());
      await notice.getByRole('button', { name: 'Close' }).click();
      await page.getByText('Show change').first().click();
      await page.locator('.diff:visible', { hasText: /four times.*five times/ }).waitFor();
      await page.getByRole('link', { name: 'Previous version' }).click();
      await page.locator('article', { hasText: 'four times' }).getByRole('link', { name: '0001-queue.md' }).click();
      await page.getByRole('heading', { name: 'Queue every order' }).waitFor();
      assert.deepEqual(
        requests.filter((url) => !new URL(url).hostname.endsWith('localhost')),
        [],
      );
      await page.locator('.state .user').click();
      await page.getByRole('button', { name: 'Sign out' }).click();
      await page.getByRole('heading', { name: /^Sign in/ }).waitFor();
    });

    it("keeps a record's options below their section", async () => {
      const text = `${formatAdr('1. Track errors')}\n## Rejected options\n\n### Email\n\nIt is noisy.\n`;
      const owner = await newProject('alerts');
      fs.mkdirSync(path.join(owner.dir, 'adr'));
      fs.writeFileSync(path.join(owner.dir, 'adr/0001-errors.md'), text);
      await connect(owner, hub);
      await output(owner, 'share', 'ADR-1');
      const page = await visit(reader, '/e/2?latest');
      await page.getByRole('link', { name: /Track errors/ }).click();
      await page.getByRole('heading', { name: 'Rejected options', level: 2 }).waitFor();
      assert.deepEqual(await page.getByRole('heading', { level: 3 }).allTextContents(), ['Email']);
    });

    it('opens no entry whose ID differs from that in the link', async () => {
      const page = await visit(reader, '/e/2?latest&id=another');
      await page.getByText('This link is for another entry than #2.').waitFor();
      assert.equal(await page.locator('article').count(), 0);
    });

    it('opens an HTTPS link from a chat after two edits, and signs in only once', async () => {
      const [owner, teammate] = await Promise.all([newProject('docs'), newProject('blog')]);
      const authority = await makeAuthority(owner.dir, 'company');
      const { certFile, keyFile } = await makePair(owner.dir, 'hub', { authority, names: ['hub.test'], addresses: [] });
      const team = await startHub({ args: ['--tls-cert', certFile, '--tls-key', keyFile] });
      const chrome = await launchChrome('--host-resolver-rules=MAP *.test 127.0.0.1');
      try {
        for (const project of [owner, teammate]) await connect(project, team);
        await output(owner, 'add', 'decision', 'Publish on a schedule', '-m', 'Every day.', '--share');
        const link = (await output(owner, 'show', '1', '--link')).trim();
        assert.ok(link.startsWith(`https://hub.test:${team.port}/e/1?latest&id=`), link);
        await shareEdit(owner, 'Every day', 'Every week');
        const context = await chrome.newContext({
          ignoreHTTPSErrors: true,
          permissions: ['clipboard-read', 'clipboard-write'],
        });
        await context.route('https://chat.test/', (route) =>
          route.fulfill({ contentType: 'text/html', body: `<a href="${link}">Read this</a>` }),
        );
        const followLink = async (): Promise<Page> => {
          const page = await context.newPage();
          await page.goto('https://chat.test/');
          await page.getByRole('link').click();
          return page;
        };
        const page = await followLink();
        await signIn(page, teammate);
        await page.locator('article', { hasText: 'Every week' }).waitFor();
        await page.getByRole('button', { name: 'Copy link' }).click();
        await page.getByRole('button', { name: 'Copied' }).waitFor();
        assert.equal(await page.evaluate('navigator.clipboard.readText()'), link);
        assert.equal(await page.getByText('only on this computer').count(), 0);
        await shareEdit(owner, 'Every week', 'Every month');
        await (await followLink()).locator('article', { hasText: 'Every month' }).waitFor();
        assert.match(await output(teammate, 'show', link), /Every month/);
      } finally {
        await chrome.close();
        await team.kill9();
      }
    });

    it('shows a user without access the same page as for a missing entry', async () => {
      const page = await visit(outsider, '/e/2?latest');
      await page.getByText('Entry #2 doesn’t exist, or you don’t have access to it.').waitFor();
      assert.doesNotMatch((await page.content()) + page.url(), /Retry|orders|e\/4/);
    });
  });
});
