/** FM-77 and FM-78: `ctx hub mirror --org`, against stand-ins for GitHub and GitLab. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { RemoteClock } from '../../support/clocks';
import type { ApiReply } from '../../support/code-host/fake-host';
import { FakeOrganization, type Member } from '../../support/code-host/fake-organization';
import { filesWith } from '../../support/files-with';
import { expectHealth, expectHealthy } from '../../support/hub-health';
import { backupTarget, hubCommand } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { formatIllustratedEntry, formatSvg } from '../../support/images';
import { operate } from '../../support/people';
import { type Finished, removeTempDirs, tempDir, until, userEnv } from '../../support/processes';
import { connect, logOf, succeeded } from '../../support/projects';
import { formatGuide, listServedGuides } from '../../support/served-guides';
import { story } from '../../support/story';
import { hasTerminal, startOnTerminal } from '../../support/terminal';
import { formatAdr, type MirrorList, newUpstream, type Upstream } from '../../support/upstream';

const HOUR_MS = 3_600_000;
const withRecord = (title: string, number = 1) => ({ [`docs/adr/000${number}-record.md`]: formatAdr(title) });

function copyHistory(source: Upstream, { upstream }: Member): void {
  upstream.git('fetch', '-q', source.dir, 'main');
  upstream.git('reset', '-q', '--hard', 'FETCH_HEAD');
}

function setUp(kind: 'github' | 'gitlab') {
  const acme = new FakeOrganization(kind);
  const tokenFile = path.join(tempDir('ctx-token'), 'token');
  const world = {
    acme,
    tokenFile,
    home: tempDir('ctx-home'),
    token: acme.createToken(),
    hub: undefined as unknown as HubProcess,
    clock: undefined as unknown as RemoteClock,
    mirror: (...args: readonly string[]): Promise<Finished> => hubCommand(world.hub.dataDir, 'mirror', ...args),
    follow: async (...args: readonly string[]) =>
      succeeded(await world.mirror('--org', acme.url, '--token-file', tokenFile, '--yes', ...args)),
    isPublished: (title: string): boolean => logOf(world.hub).some(({ content }) => content.startsWith(title)),
    readStates: async (): Promise<string> =>
      (await operate<MirrorList>(world.hub, 'mirror')).mirrors
        .map(({ project, state }) => `${project} ${state}`)
        .join(', '),
    async start(dataDir = path.join(tempDir('ctx-hub'), 'data')): Promise<void> {
      world.clock = new RemoteClock();
      world.hub = await startHub({ dataDir, env: { ...world.clock.env, HOME: world.home } });
    },
  };
  // As Windows PowerShell saves it.
  fs.writeFileSync(tokenFile, `\uFEFF${world.token}\r\n`, 'utf16le');
  return world;
}

function useWorld(kind: 'github' | 'gitlab'): () => ReturnType<typeof setUp> {
  let world: ReturnType<typeof setUp>;
  before(async () => {
    world = setUp(kind);
    await Promise.all([world.acme.host.start(false), world.start()]);
  });
  after(async () => {
    await world.hub.kill9();
    world.acme.host.stop();
    removeTempDirs();
  });
  return () => world;
}

story('a GitHub organization', () => {
  const getWorld = useWorld('github');

  it('shows one preview, and mirrors only the public repositories that have records or .context', async () => {
    const { acme, hub, mirror, follow, readStates, tokenFile } = getWorld();
    acme.create('shop', withRecord('Run jobs with cron'));
    acme.create('legacy', withRecord('Use Perl'), { isArchived: true });
    acme.create('notes', { '.context/DECISIONS.md': '# Decisions\n' });
    acme.create('payroll', withRecord('Pay monthly'), { visibility: 'internal' });
    acme.create('react', withRecord('Use hooks'), { isFork: true });
    acme.create('shop-ghsa-2c3f-4g5h-6j7m', withRecord('Fix the exploit'), { visibility: 'private' });
    acme.create('Sandbox-1', withRecord('Try things'));
    acme.create('search', withRecord('Use Lucene'));
    const stranger = newUpstream('search');
    succeeded(await stranger.ctx(['init']));
    await connect(stranger, hub);
    // Git can't send this repository's history.
    const { upstream } = acme.create('site', { 'old.js': 'code', 'blog/0001-hello.md': '# Hello\n' });
    const blob = upstream.git('rev-parse', 'HEAD:old.js').trim();
    upstream.merge({ 'old.js': undefined });
    fs.rmSync(path.join(upstream.dir, '.git/objects', blob.slice(0, 2), blob.slice(2)));

    const typedUrl = `${acme.host.serverUrl}/orgs/Acme/repositories?type=all`;
    const { code, stderr } = await mirror(
      '--org',
      typedUrl,
      '--token-file',
      tokenFile,
      '--exclude',
      'x, acme/sandbox-*',
    );
    assert.deepEqual([code, logOf(hub), await readStates()], [64, [], '']);
    assert.match(stderr, /To mirror: 3\n +shop: 1 decision record\n +legacy: 1 decision record, archived\n +notes/);
    assert.match(stderr, /Left out: 101 without records or .context, 1 private .*, 2 forks, 1 by --include/);
    assert.match(stderr, /This server requires sign-in/);
    assert.match(stderr, /Not mirrored:\n +search: Another repository shares as search.*--project <name>\n +Readers/);

    await follow('--exclude', 'sandbox-*');
    assert.equal(await readStates(), 'legacy archived, notes ok, shop ok');
    assert.equal(logOf(hub).length, 2);
    await expectHealthy(hub);
  });

  it("lends its token to a repository that an operator names, and doesn't bring back a removed one", async () => {
    const { acme, mirror, readStates } = getWorld();
    succeeded(await mirror(`${acme.url}/search`, '--project', 'lucene', '--yes'));
    succeeded(await mirror('--remove', 'notes'));
    assert.match(succeeded(await mirror('--now')).stdout, /1 removed by an operator/);
    assert.equal(await readStates(), 'legacy archived, lucene ok, shop ok');
    succeeded(await mirror('--remove', 'lucene'));
  });

  it('follows a creation, a first record, a rename and an unarchiving within the hour', async () => {
    const { acme, hub, clock, readStates, isPublished } = getWorld();
    acme.create('billing', withRecord('Round half to even'));
    acme.create('docs', {});
    succeeded(await getWorld().mirror('--now'));
    acme.get('docs').upstream.merge(withRecord('Write in Markdown'));
    acme.serve(acme.remove('shop'), 'store');
    acme.get('store').upstream.merge(withRecord('Use a queue', 2));
    acme.get('legacy').isArchived = false;
    await clock.jump(HOUR_MS);
    await until('the hub follows', async () => (await readStates()) === 'billing ok, docs ok, legacy ok, shop ok');
    assert.ok(isPublished('Write in Markdown'));
    assert.equal(logOf(hub).find(({ content }) => content.startsWith('Use a queue'))?.origin, 'shop');
  });

  it("FM-77: publishes nothing from a repository that has turned private, and pauses it or one that's gone", async () => {
    const { acme, hub, clock, mirror, follow, readStates, isPublished } = getWorld();
    acme.get('billing').visibility = 'private';
    acme.get('billing').upstream.merge(withRecord('Overcharge Initech', 2));
    await clock.jump(60_000);
    await until('the pass stops', async () => /billing (?:failing|paused)/.test(await readStates()));
    const docs = acme.remove('docs');
    acme.create('docs', withRecord('Take over the docs'));
    const { code, stdout } = await mirror('--now');
    assert.deepEqual([code, await readStates()], [78, 'billing paused, docs paused, legacy ok, shop ok']);
    assert.match(stdout, /docs: docs already has another mirror[^]*repository is private[^]*was deleted or moved/);
    assert.deepEqual([isPublished('Overcharge'), isPublished('Take over')], [false, false]);
    await expectHealth(hub, { alerts: ['mirror'], ready: true, metrics: { mirrors_stale: 2 } });

    acme.serve(docs);
    assert.match((await follow('--private')).stderr, /payroll: 1 decision record, private[^]*billing: to be resumed/);
    assert.equal(await readStates(), 'billing ok, docs ok, legacy ok, payroll ok, shop ok');
    await expectHealthy(hub);
  });

  it('FM-78: a failed, partial or empty listing changes nothing, and is reported', async () => {
    const { acme, hub, token, mirror, readStates } = getWorld();
    const states = await readStates();
    acme.get('docs').isArchived = true;
    const limited = { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': String(Math.ceil(Date.now() / 1000) + 1800) };
    const faults: readonly (readonly [(page: number) => ApiReply | undefined, RegExp])[] = [
      [
        (page) => (page === 2 ? [403, { message: 'API rate limit exceeded' }, limited] : undefined),
        /Try again in 3\d minutes/,
      ],
      [(page) => (page === 2 ? [200, []] : undefined), /incomplete \(it lacks/],
      [() => [200, []], /lists no repositories/],
      [() => [200, { message: 'Sign in' }], /Unexpected response/],
      [() => [401, { message: `Bad credentials: ${token}` }], /status 401.*\n.*Put a token/],
    ];
    for (const [intercept, message] of faults) {
      acme.intercept = intercept;
      const { code, stdout } = await mirror('--now');
      assert.match(stdout, message);
      assert.deepEqual([code !== 0, stdout.includes(token), await readStates()], [true, false, states]);
    }
    await expectHealth(hub, { alerts: ['mirror'], ready: true, metrics: { mirrors_stale: 0 } });
    acme.intercept = undefined;
    succeeded(await mirror('--now'));
    assert.match(await readStates(), /docs archived/);
    await expectHealthy(hub);
  });

  it('keeps its token out of logs and backups, and waits for one confirmation after a restore', async () => {
    const world = getWorld();
    const { acme, hub, token, mirror, readStates, isPublished } = world;
    const backup = backupTarget();
    succeeded(await hubCommand(hub.dataDir, 'backup', backup));
    await hub.stop();
    for (const secret of [token, btoa(`x-access-token:${token}`)]) {
      assert.deepEqual([...filesWith(hub.dataDir, secret), ...filesWith(backup, secret)], []);
      assert.ok(!(hub.process.stdout() + hub.process.stderr()).includes(secret));
    }
    const dataDir = path.join(tempDir('ctx-hub'), 'data');
    succeeded(await hubCommand(dataDir, 'restore', backup, '--yes', '--confirm-access'));
    acme.create('mobile', withRecord('Use Swift'));
    await world.start(dataDir);
    assert.deepEqual([(await mirror('--now')).code, isPublished('Use Swift')], [78, false]);
    assert.equal(succeeded(await mirror('--resume', '--yes')).stderr.match(/^Mirror /gm)?.length, 1);
    assert.equal(await readStates(), 'billing ok, docs archived, legacy ok, mobile ok, payroll ok, shop ok');
  });

  it('removes what an operator excludes, and finally everything that is not archived', async () => {
    const { acme, hub, mirror, follow, readStates } = getWorld();
    succeeded(await mirror('--remove', `${acme.url}/billing`));
    assert.match((await mirror('--org', acme.url, '--include', 'stroe', '--yes')).stderr, /No repository matches/);
    assert.match((await follow('--include', '{store,docs} mobil')).stderr, /Warning: no repository matches mobil\./);
    assert.equal(await readStates(), 'docs archived, shop ok');
    await follow('--include', 'docs');
    acme.create('shop', {});
    assert.match((await follow('--include', 'store')).stderr, /store: It has the same history as shop/);
    succeeded(await mirror(`${acme.url}/store`, '--project', 'shop', '--yes'));
    assert.match(succeeded(await mirror('--remove', `${acme.url}/`)).stdout, /removed 1 mirror/);
    assert.equal(await readStates(), 'docs archived');
    await expectHealthy(hub);
  });
});

story('an organization that nobody watches', () => {
  const getWorld = useWorld('gitlab');

  it("FM-75: doesn't give a copy of a template its sibling's project, or retire what a team has shared", async () => {
    const { acme, hub, mirror, follow, readStates } = getWorld();
    acme.create('shop', withRecord('Run jobs with cron'));
    await follow('--private');
    const payments = newUpstream('payments', withRecord('Use Stripe'));
    const billing = acme.create('billing', {}).upstream;
    copyHistory(payments, acme.create('toy', {}));
    billing.merge(withRecord('Round half to even'));
    for (const clone of [payments, billing]) {
      succeeded(await clone.ctx(['init']));
      await connect(clone, hub);
      succeeded(await clone.ctx(['add', 'decision', 'Not merged yet', '-m', 'Wait.', '--share']));
    }
    billing.merge({ '.context/DECISIONS.md': '# Decisions\n' });
    const { stdout } = succeeded(await mirror('--now'));
    assert.match(stdout, /billing: .*make drafts of 1.*confirm[^]*toy: It has the same history as payments/);
    assert.equal(await readStates(), 'shop ok');
  });

  it("FM-75: publishes nothing from a repository that takes a renamed one's address", async () => {
    const { acme, clock, mirror, readStates, isPublished } = getWorld();
    const shop = acme.remove('shop');
    acme.serve(shop, 'store');
    const fork = acme.create('shop', {}, { isFork: true });
    copyHistory(shop.upstream, fork);
    fork.upstream.merge(withRecord('Rewrite it all', 2));
    await clock.jump(60_000);
    await until('the pass stops', async () => (await readStates()) === 'shop failing');
    succeeded(await mirror('--now'));
    assert.equal(isPublished('Rewrite'), false);
  });

  it('archives a project only once its last commit is published, and keeps the label if it is excluded', async () => {
    const { acme, mirror, follow, readStates, isPublished } = getWorld();
    acme.get('store').upstream.merge(withRecord('Close the shop', 2));
    acme.get('store').isArchived = true;
    acme.host.repositories.delete('acme/store');
    assert.deepEqual([(await mirror('--now')).code, await readStates()], [69, 'shop failing']);
    acme.serve(acme.get('store'));
    succeeded(await mirror('--now'));
    await follow('--exclude', 'store,billing');
    assert.deepEqual([isPublished('Close the shop'), await readStates()], [true, 'shop archived']);
  });

  it("pauses a project that is marked for deletion, and its return doesn't end a restore's pause", async () => {
    const world = getWorld();
    const { acme, mirror, follow, readStates } = world;
    const api = acme.create('api', withRecord('Page with cursors'));
    await follow('--exclude', 'billing');
    api.isDeleted = true;
    assert.match((await mirror('--now')).stdout, /api: paused[^]*was deleted/);
    // As after the restore of a database, which leaves the organization as it is.
    await world.hub.stop();
    const file = path.join(world.hub.dataDir, 'mirrors.json');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll('"paused": false', '"paused": true'));
    api.isDeleted = false;
    await world.start(world.hub.dataDir);
    assert.match((await mirror('--now')).stdout, /api: paused[^]*was restored/);
    await follow();
    acme.get('store').isArchived = false;
    succeeded(await mirror('--now'));
    assert.equal(await readStates(), 'api ok, shop ok');
  });
});

story('a public organization without a token', () => {
  const getWorld = useWorld('github');

  it('publishes a merge without asking the API', async () => {
    const { acme, clock, mirror, tokenFile, isPublished } = getWorld();
    acme.requiresSignIn = false;
    acme.fillerCount = 0;
    const { upstream } = acme.create('shop', withRecord('Run jobs with cron'));
    const preview = succeeded(await mirror('--org', acme.url, '--token-file', tokenFile, '--dry-run'));
    assert.doesNotMatch(preview.stdout, /sign-in/);
    succeeded(await mirror('--org', acme.url, '--yes'));
    acme.apiRequestCount = 0;
    upstream.merge(withRecord('Use a queue', 2));
    await clock.jump(60_000);
    await until('the merge is published', () => isPublished('Use a queue'));
    assert.equal(acme.apiRequestCount, 0);
  });

  it("FM-77: doesn't read a repository that has turned private with the credentials of the hub's user", async () => {
    const { acme, home, token, mirror, isPublished } = getWorld();
    const shop = acme.get('shop');
    const url = `${acme.url}/shop.git`;
    acme.serve({ ...shop, visibility: 'private' });
    shop.upstream.merge(withRecord('Overcharge Initech', 3));
    // No listing can pause the mirror.
    acme.intercept = () => [429, {}, { 'retry-after': '1800' }];
    const header = `extraHeader = Authorization: Bearer ${token}`;
    const logins = [
      ['.netrc', `machine 127.0.0.1 login hub password ${token}`],
      ['.gitconfig', `[http]\n${header}`],
      ['.gitconfig', `[http "${url}"]\n${header}`],
      ['.gitconfig', `[url "${url.replace('//', `//hub:${token}@`)}"]\ninsteadOf = ${url}`],
      ['.gitconfig', `[credential]\nhelper = "!f() { echo username=hub; echo password=${token}; }; f"`],
    ] as const;
    for (const [name, text] of logins) {
      fs.writeFileSync(path.join(home, name), `${text}\n`);
      assert.match((await mirror('--now')).stdout, /shop: failing[^]*reads only public ones/, text);
      fs.rmSync(path.join(home, name));
    }
    assert.equal(isPublished('Overcharge'), false);
    acme.intercept = undefined;
    acme.serve(shop);
  });

  it('keeps its clone if a fetch reaches the rate limit', async () => {
    const { acme, hub, mirror } = getWorld();
    acme.host.refuseGit = (body) => (body.includes('command=fetch') ? 429 : undefined);
    assert.match((await mirror('--now')).stdout, /shop: failing[^]*rate limit/);
    assert.equal(fs.readdirSync(path.join(hub.dataDir, 'mirrors')).length, 1);
  });

  it("leaves the server alone after Git's 429, waits longer after the next, and then catches up", async () => {
    const { acme, clock, mirror, isPublished } = getWorld();
    const tool = acme.create('tool', {});
    for (let id = 1; id <= 5; id++) acme.serve({ ...tool, id: 2_000 + id }, `tool-${id}`);
    acme.create('billing', withRecord('Round half to even'));
    let refusedCount = 0;
    acme.host.refuseGit = () => {
      refusedCount++;
      return 429;
    };
    const { code, stdout } = await mirror('--now');
    assert.match(stdout, /billing: .*rate limit.*waits 5 minutes/);
    assert.equal(code, 69);
    assert.ok(refusedCount > 0 && refusedCount <= 5, `${refusedCount} requests`);
    await clock.jump(6 * 60_000);
    await until('the wait doubles', async () =>
      /billing: .*waits 10 minutes[^]*shop: failing[^]*waits 10/.test((await mirror()).stdout),
    );
    acme.host.refuseGit = undefined;
    await clock.jump(11 * 60_000);
    await until('the hub catches up', () => isPublished('Round half') && isPublished('Overcharge'));
  });

  it("doesn't blame a token if the organization's name is gone", async () => {
    const { acme, mirror } = getWorld();
    succeeded(await mirror('--now'));
    acme.host.failures.push([404, {}], [404, {}]);
    const { code, stdout } = await mirror('--now');
    assert.match(stdout, /acme was renamed or deleted[^]*add the new address/);
    assert.deepEqual([code, stdout.includes('token')], [78, false]);
  });
});

story('a GitLab group', () => {
  const getWorld = useWorld('gitlab');

  it('says what is wrong with the address, the token or the options', async () => {
    const { acme, mirror, tokenFile } = getWorld();
    const attempts: readonly (readonly [readonly string[], RegExp])[] = [
      [['--org', acme.url], /status 401.*--token-file/],
      [['--org', `${acme.url}e`, '--token-file', tokenFile], /isn't a GitHub organization/],
      [['--org', acme.url.replace('//', '//hunter2@')], /^(?!.*hunter2).*contains a login/],
      [['--org', acme.url, '--token-file', 'hunter2'], /^(?!.*hunter2).*must name a file/],
      [['--org', acme.url, '--token-file', __filename], /contains one token/],
      [['--org', acme.url, '--private'], /--private needs --token-file/],
      [['--org', acme.url.replace('http://', '')], /start the address with http:/],
      [['--private'], /need --org/],
    ];
    for (const [args, message] of attempts) {
      const { code, stderr } = await mirror(...args, '--yes');
      assert.match(stderr, message);
      assert.notEqual(code, 0);
    }
  });

  it('reads subgroups, gives each of two namesakes a project, and tells copies of a template apart', async () => {
    const { acme, follow, readStates } = getWorld();
    const template = acme.create('web/api', withRecord('Page with cursors')).upstream;
    acme.create('data/api', withRecord('Use Parquet'));
    acme.create('fork', withRecord('Use hooks'), { isFork: true });
    acme.create('hr/payroll', withRecord('Pay monthly'), { visibility: 'private' });
    assert.match((await follow()).stderr, /web\/api as api:[^]*data\/api as data-api:[^]*1 private.*1 fork/);
    acme.create('api', withRecord('Version by date'));
    succeeded(await getWorld().mirror('--now'));
    assert.equal(await readStates(), 'acme-api ok, api ok, data-api ok');
    succeeded(await getWorld().mirror('--remove', 'acme-api'));
    acme.remove('api');
    copyHistory(template, acme.create('web/orders', {}));
    await follow('--exclude', 'data');
    assert.equal(await readStates(), 'api ok, orders ok');
  });

  it("tells a project whose code the token can't read from an empty one", async () => {
    const { acme, mirror } = getWorld();
    const projects = {
      guest: { empty_repo: false },
      terse: {},
      blank: { empty_repo: true },
      tracker: { empty_repo: false, repository_access_level: 'disabled' },
    };
    for (const [name, fields] of Object.entries(projects))
      acme.create(name, {}, { fields: { default_branch: undefined, ...fields } });
    assert.match(
      succeeded(await mirror('--now')).stdout,
      /102 without records[^]*guest: The token can't read its code.*\n +terse: The token/,
    );
  });

  it('notices a list that is shorter than its count', async () => {
    const { acme, mirror } = getWorld();
    acme.intercept = (page) => (page === 2 ? [200, [], { 'x-total': '105' }] : undefined);
    assert.match((await mirror('--now')).stdout, /incomplete \(it has fewer/);
    acme.intercept = undefined;
  });

  it("doesn't send the token after a redirect, and takes over the stale mirrors of a node that is gone", async () => {
    const world = getWorld();
    const { acme, mirror, follow, readStates } = world;
    await follow('--exclude', '');
    let visitCount = 0;
    const elsewhere = http.createServer((_, response) => response.writeHead(500).end(String(visitCount++)));
    await once(elsewhere.listen(0, '127.0.0.1'), 'listening');
    acme.host.gitRedirect = `http://127.0.0.1:${(elsewhere.address() as AddressInfo).port}`;
    const { stdout } = await mirror('--now').finally(() => elsewhere.close());
    assert.match(stdout, /api: failing[^]*error: 301/);
    assert.equal(visitCount, 0);

    acme.host.gitRedirect = undefined;
    await world.hub.stop();
    for (const name of ['mirrors.json', 'organizations.json']) fs.rmSync(path.join(world.hub.dataDir, name));
    await world.start(world.hub.dataDir);
    assert.match((await follow('--include', 'web,data')).stderr, /data-api: .*takes over another node's stale mirror/);
    assert.equal(await readStates(), 'api ok, data-api ok, orders ok');
  });
});

story("an organization's guides", () => {
  const getWorld = useWorld('github');
  const withGuide = (name: string) => ({ 'docs/a.md': formatGuide(name) });
  const listServed = (): Promise<string> => listServedGuides(getWorld().hub);

  it('are counted, but not published, with only --yes', async () => {
    const { acme, follow, readStates } = getWorld();
    acme.create('shop', { ...withRecord('Use cron'), ...withGuide('Shop') });
    acme.create('handbook', withGuide('Handbook'));
    acme.create('tool', {});
    assert.match((await follow()).stderr, /without --guides: 2 guides, and 1 repository with only guides/);
    assert.deepEqual([await readStates(), await listServed()], ['shop ok', '']);
  });

  it('make a project of each repository with more than a README, now and later', async () => {
    const { acme, hub, home, follow, mirror, readStates } = getWorld();
    if (hasTerminal) {
      const terminal = startOnTerminal(['hub', 'mirror', '--org', acme.url, '--data-dir', hub.dataDir], {
        cwd: home,
        env: userEnv(home),
      });
      await terminal.says(/Also publish guides/);
      terminal.type('y\r');
      await terminal.says(/handbook: 2 guides[^]*shop: 2 guides[^]*Mirror the organization\?/);
      terminal.type('y\r');
      succeeded(await terminal.finished);
    } else await follow('--guides');
    assert.equal(await listServed(), 'handbook/docs/a.md shop/docs/a.md');
    acme.create('wiki', withGuide('Wiki'));
    assert.match(succeeded(await mirror('--now')).stdout, /wiki, main at \w+, 2 guides/);
    assert.equal(await readStates(), 'handbook ok, shop ok, wiki ok');
  });

  it('can be hidden in a project without entries', async () => {
    const { hub } = getWorld();
    await operate(hub, 'hide', '--project', 'wiki');
    assert.doesNotMatch(await listServed(), /wiki/);
    await operate(hub, 'unhide', '--project', 'wiki');
    assert.match(await listServed(), /wiki/);
  });

  it("stop with --no-guides, and one mirror's no outlasts the organization's yes", async () => {
    const { acme, follow, mirror } = getWorld();
    succeeded(await mirror('--project', 'wiki', '--no-guides'));
    succeeded(await mirror('--org', acme.url, '--no-guides'));
    assert.equal(await listServed(), '');
    assert.match((await follow('--guides')).stderr, /Still without guides.*\n +wiki/);
    assert.equal(await listServed(), 'handbook/docs/a.md shop/docs/a.md');
  });

  it("have images once an operator says yes, also in later repositories, and unless a mirror's answer is no", async () => {
    const { acme, hub, home, follow, mirror } = getWorld();
    const withImage = { 'docs/b.md': '# Flow\n\n![](flow.svg)\n', 'docs/flow.svg': formatSvg('') };
    const listCounts = async (): Promise<string> => {
      const { mirrors } = JSON.parse(succeeded(await mirror('--now', '--json')).stdout) as {
        mirrors: { project: string; images?: { count?: number } }[];
      };
      return mirrors.flatMap(({ project, images }) => (images?.count ? project : [])).join(' ');
    };
    acme.create('art', withImage);
    assert.equal(await listCounts(), '');
    acme.create('maps', withImage);
    if (hasTerminal) {
      const terminal = startOnTerminal(['hub', 'mirror', '--org', acme.url, '--data-dir', hub.dataDir], {
        cwd: home,
        env: userEnv(home),
      });
      await terminal.says(/Also publish the 1 image/);
      terminal.type('y\r');
      await terminal.says(/with guides and images[^]*art: 2 guides[^]*Publishes 1 image[^]*Mirror the organization\?/);
      terminal.type('y\r');
      succeeded(await terminal.finished);
    } else await follow('--images');
    acme.create('plots', withImage);
    assert.equal(await listCounts(), 'art maps plots');
    succeeded(await mirror('--project', 'art', '--no-images'));
    succeeded(await mirror('--org', acme.url, '--no-images'));
    assert.equal(await listCounts(), '');
    await follow('--images');
    assert.equal(await listCounts(), 'maps plots');
  });

  it("have their entries' images only after a new yes, if an older hub got the first one", async () => {
    const world = getWorld();
    await world.hub.stop();
    for (const name of ['mirrors.json', 'organizations.json']) {
      const file = path.join(world.hub.dataDir, name);
      fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll('"allImages"', '"dropped"'));
    }
    await world.start(world.hub.dataDir);
    const entry = formatIllustratedEntry('flow', 'images/flow.svg');
    world.acme.create('notes', { '.context/LEARNINGS.md': entry, '.context/images/flow.svg': formatSvg('') });
    await world.follow();
    const countImages = async (): Promise<number | undefined> => {
      const { mirrors } = JSON.parse(succeeded(await world.mirror('--now', '--json')).stdout) as {
        mirrors: { project: string; images?: { count?: number } }[];
      };
      return mirrors.find(({ project }) => project === 'notes')?.images?.count;
    };
    assert.equal(await countImages(), 0);
    await world.follow('--images');
    assert.equal(await countImages(), 1);
  });

  it('stop when their repository turns private', async () => {
    const { acme, mirror } = getWorld();
    acme.get('shop').visibility = 'private';
    await mirror('--now');
    assert.equal(await listServed(), 'handbook/docs/a.md');
  });

  it('need a new yes after an upgrade, if the mirrors had lost their opt-in', async () => {
    const world = getWorld();
    await world.hub.stop();
    const file = path.join(world.hub.dataDir, 'mirrors.json');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll('"guides"', '"dropped"'));
    const metaFile = path.join(world.hub.dataDir, 'meta.json');
    const meta = JSON.parse(fs.readFileSync(metaFile, 'utf8')) as object;
    fs.writeFileSync(metaFile, JSON.stringify({ ...meta, format: 2 }));
    await world.start(world.hub.dataDir);
    await world.follow();
    assert.equal(await listServed(), '');
  });
});
