/** One gate keeps secrets and withheld text from readers, whatever the text was and however it comes back. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { JOB_TOOL } from '../../../core/model/entry/stage';
import type { MarkReport } from '../../../core/model/protocol/responses';
import { filesWith } from '../../support/files-with';
import { sendWithToken } from '../../support/guide-permissions';
import { backupTarget, hubCommand, logEntries, published, publishEach } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { secretSamples } from '../../support/secret-samples';
import { formatGuide, listServedGuides } from '../../support/served-guides';
import { hasTerminal, startOnTerminal } from '../../support/terminal';
import { type Files, formatAdr, newUpstream } from '../../support/upstream';

const LINE = 'We pause the rollout for the rest of this quarter, because our largest customer Vandelay is leaving.';
const OTHER_LINE = 'Close the ledger, and wait for its report.';
const PAGE = 'docs/accounts.md';
const rewrap = (text: string): string => text.replace(', because', ',\nbecause').replace(' Vandelay', '\nVandelay');

describe('withheld text', function () {
  this.timeout(240_000);
  let hub: HubProcess;
  let count = 0;

  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });
  afterEach(() => hubCommand(hub.dataDir, 'mirror', '--remove', `shop${count}`));

  async function run(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = succeeded(await hubCommand(hub.dataDir, ...args));
    return stderr + stdout;
  }

  async function createShop(files: Files) {
    const project = `shop${++count}`;
    const upstream = newUpstream(project, files);
    const report = await run('mirror', upstream.dir, '--guides', '--yes');
    const { token, clientId } = await registerClient(hub, project);
    const mark = async (id: string): Promise<MarkReport> => {
      const session = await openSession({ address: hub.address, token });
      const request = { kind: 'mark', mark: 'redacted', reason: '', of: { origin: project, id } } as const;
      return session.request(request, 'marked').finally(() => session.close());
    };
    return {
      project,
      upstream,
      report,
      clientId,
      read: async (file: string) =>
        JSON.parse((await sendWithToken(hub, token, '/v1/guides/read', { project, path: file })).body) as unknown,
      retract: mark,
      share: (id: string, text: string, meta = {}) =>
        publishEach(hub, token, [{ ...published(id, `Pause\n\n${text}`), meta }]),
      merge(changes: Files): Promise<string> {
        upstream.merge(changes);
        return run('mirror', '--now');
      },
      listGuides: async () => (await listServedGuides(hub)).replaceAll(`${project}/`, ''),
      /** Whether the mirror or the job has published the text, or a guide has it. */
      isPublished: (text: string): boolean =>
        logEntries(hub.dataDir).some(
          ({ origin, id, content }) => origin === project && id !== 'draft' && content.includes(text),
        ) || filesWith(path.join(hub.dataDir, 'guides'), text).length > 0,
    };
  }

  for (const [action, target] of [
    ['retract', 'entry'],
    ['redact', 'entry'],
    ['hide', 'entry'],
    ['redact', 'guide'],
    ['hide', 'guide'],
  ] as const)
    it(`stays away after a ${action} of a${target === 'entry' ? 'n' : ''} ${target}, on every way back`, async () => {
      const original = formatGuide('Accounts', `${LINE}\n\n${OTHER_LINE}`);
      const shop = await createShop(target === 'guide' ? { [PAGE]: original } : {});
      if (target === 'entry') await shop.share('draft', `${LINE}\n\n${OTHER_LINE}`);
      else await assert.rejects(shop.retract(PAGE), { code: 'invalid' }, 'only an operator can erase a guide');
      const name = `${shop.project}/${target === 'guide' ? PAGE : 'draft'}`;
      await (action === 'retract' ? shop.retract('draft') : run(action, name));

      const cleaned = { [PAGE]: formatGuide('Accounts'), 'docs/adr/0001-rest.md': formatAdr('Use REST') };
      const ways: Readonly<Record<string, Files>> = {
        'an ADR': { 'docs/adr/0002-pause.md': formatAdr('Pause', LINE) },
        'a guide': { 'docs/rollout.md': formatGuide('Rollout', LINE) },
        'a split': {
          [PAGE]: undefined,
          'docs/a.md': formatGuide('A', LINE),
          'docs/b.md': formatGuide('B', OTHER_LINE),
        },
        'a revert': { [PAGE]: original, 'docs/adr/0001-rest.md': formatAdr('Use REST', LINE) },
        'a longer paragraph': {
          'docs/adr/0004-ask.md': formatAdr('Ask', `${rewrap(LINE)} Ask Sam.`),
          'docs/table.md': formatGuide('Table', `| Topic | Rule |\n|---|---|\n| Sales | **Note:** ${LINE} |`),
        },
        rewrapping: {
          'docs/adr/0003-wait.md': formatAdr('Wait', rewrap(LINE)),
          'docs/wait.md': formatGuide('Wait', `- First\n- ${rewrap(LINE)}`),
        },
      };
      await shop.merge(cleaned);
      const source = target === 'guide' ? name : 'entry #\\d+';
      const cause = new RegExp(
        `Line \\d+ was ${action === 'hide' ? 'hidden' : 'retracted or redacted'} with ${source}`,
      );
      const returned: string[] = [];
      for (const [way, files] of Object.entries(ways)) {
        const report = await shop.merge(files);
        if (shop.isPublished('Vandelay') || !cause.test(report)) returned.push(way);
      }
      const jobError = await shop.share('job', LINE, { tool: JOB_TOOL }).catch(String);
      if (!cause.test(String(jobError))) returned.push('the share job');
      assert.deepEqual(returned, []);

      if (action !== 'hide') return;
      await run('unhide', name);
      await run('mirror', '--now');
      assert.match(await shop.listGuides(), /docs\/rollout.md/);
    });

  it('lists every finding, and a release covers only what was listed', async () => {
    const [first = '', second = '', third = ''] = secretSamples(1)
      .map(({ text }) => text)
      .filter((text) => !text.includes('\n'));
    const shop = await createShop({ 'docs/adr/0001-keys.md': formatAdr('Keys', `${first}\n\n${second}`) });
    assert.match(shop.report, /0001-keys.md: .*\b15\b.*\b17\b/);
    await shop.share('draft', LINE);
    await shop.retract('draft');
    const page = formatGuide('Keys', `${first}\n\n${LINE}\n\n${second}`);
    const report = await shop.merge({ 'docs/a.md': page, 'docs/b.md': page });
    assert.match(report, /docs\/a.md: Line 7 was retracted.*\b5\b.*\b9\b/);
    assert.ok(![first, 'Vandelay'].some((text) => report.includes(text)));

    assert.deepEqual(await shop.read('docs/a.md'), { guide: null, unsearched: [], held: true });
    assert.match(await run('mirror', '--allow', 'docs/a.md', '--allow', 'docs/b.md'), /Releasing .*a.md: Line 7/);
    await shop.merge({ 'docs/a.md': `${page}\nA harmless edit.\n`, 'docs/b.md': `${page}\n${third}\n` });
    assert.equal(await shop.listGuides(), 'docs/a.md');
    await assert.rejects(shop.share('both', `${first}\n${second}`), /\b3\b.*\b4\b/);
  });

  it('releases nothing if a file has gained a finding since its command was printed', async () => {
    const shop = await createShop({});
    await shop.share('draft', `${LINE}\n\n${OTHER_LINE}`);
    await shop.retract('draft');
    const merge = async (text: string): Promise<string[]> => {
      const report = await shop.merge({ 'docs/adr/0001-a.md': formatAdr('A', text), [PAGE]: formatGuide('B', text) });
      return Array.from(report.matchAll(/anyway: ctx hub mirror --allow (\S+)/g), ([, name = '']) => name);
    };
    const listed = await merge(OTHER_LINE);
    const current = await merge(`${OTHER_LINE}\n\n${LINE}`);
    assert.equal(listed.length, 2);
    for (const [index, name] of listed.entries()) {
      const { code, stderr } = await hubCommand(hub.dataDir, 'mirror', '--allow', name);
      assert.equal(code, 65);
      assert.match(stderr, /has changed since it was listed.* Lines .*\d+ and \d+ were/);
      assert.ok(stderr.includes(`--allow ${current[index]}`), stderr);
    }
    assert.ok(!shop.isPublished('Vandelay'));
    await run('mirror', ...current.toReversed().flatMap((name) => ['--allow', name]));
    assert.equal(await shop.listGuides(), PAGE);
    assert.doesNotMatch(await run('mirror'), /held back/i);
  });

  it('lists the findings and asks, if a person names only the file', async function () {
    if (!hasTerminal) this.skip();
    const shop = await createShop({ [PAGE]: formatGuide('Keys', secretSamples(1)[0]?.text) });
    for (const [answer, guides] of [
      ['n', ''],
      ['y', PAGE],
    ]) {
      const terminal = startOnTerminal(['hub', 'mirror', '--allow', PAGE, '--data-dir', hub.dataDir], {
        cwd: shop.upstream.dir,
        env: shop.upstream.env,
      });
      await terminal.says(/on line 5[^]*\[y\/N]/);
      terminal.type(`${answer}\r`);
      await terminal.finished;
      assert.equal(await shop.listGuides(), guides);
    }
  });

  it('offers no release of a redacted guide that was only renamed or restored', async () => {
    // Without a heading, a page's title is its file's name.
    const shop = await createShop({ [PAGE]: `${LINE}\n` });
    await run('redact', `${shop.project}/${PAGE}`);
    const assertRefused = async (changes: Files, file: string): Promise<void> => {
      assert.match(await shop.merge(changes), /It was redacted. Once it is cleaned/);
      assert.equal((await hubCommand(hub.dataDir, 'mirror', '--allow', file)).code, 64);
    };
    await assertRefused({ [PAGE]: undefined, 'docs/moved.md': `${LINE}\n` }, 'docs/moved.md');
    await shop.merge({ 'docs/moved.md': undefined, [PAGE]: `${OTHER_LINE}\n` });
    await run('mirror', '--allow', PAGE);
    await assertRefused({ [PAGE]: `${LINE}\n` }, PAGE);
  });

  it('offers the release of a guide that was redacted for its owner, once only that is cleaned', async () => {
    const page = formatGuide('Accounts');
    const shop = await createShop({ [PAGE]: `---\nowner: Vandelay, at home\n---\n${page}` });
    await run('redact', `${shop.project}/${PAGE}`);
    assert.match(await run('mirror', '--now'), /Once it is cleaned/);
    await shop.merge({ [PAGE]: page });
    await run('mirror', '--allow', PAGE);
    assert.equal(await shop.listGuides(), PAGE);
  });

  it('names an erased record as its team does, and sums up many lines', async () => {
    const text = Array.from({ length: 60 }, (_, index) => `This is step number ${index}.`).join('\n\n');
    const shop = await createShop({ 'docs/adr/0021-steps.md': formatAdr('Steps', text) });
    const { id = '' } = logEntries(hub.dataDir).findLast(({ origin }) => origin === shop.project) ?? {};
    await assert.rejects(shop.retract(id), {
      message: `This entry was published from its repository. Ask an operator to run: ctx hub redact ${shop.project}/${id}`,
    });
    await run('redact', `${shop.project}/ADR-21`);
    const report = await shop.merge({ [PAGE]: formatGuide('Steps', text) });
    assert.match(report, /0021-steps.md: It was retracted or redacted\./);
    assert.match(
      report,
      /accounts.md: 60 lines \(within 5–123\) were retracted or redacted with ADR-21 \(entry #\d+\)/,
    );
  });

  it('counts no entries for a repository that has only guides', async () => {
    const { report } = await createShop({ [PAGE]: formatGuide('Accounts') });
    assert.doesNotMatch(report, /To publish: 0|Published 0/);
    assert.match(report, /Readers get \d guides?/);
  });

  it('lets an operator release a redacted guide once it is cleaned, until the next redaction', async () => {
    const original = formatGuide('Accounts', `${LINE}\n\n${OTHER_LINE}`);
    const shop = await createShop({ [PAGE]: original });
    const name = `${shop.project}/${PAGE}`;
    await run('redact', name);
    await run('mirror', '--now');
    assert.equal((await hubCommand(hub.dataDir, 'mirror', '--allow', name)).code, 64);
    assert.match(
      await shop.merge({ [PAGE]: formatGuide('Accounts', OTHER_LINE) }),
      /It was redacted. Lines 3 and 5 were/,
    );
    assert.deepEqual(await shop.read(PAGE), { guide: null, unsearched: [] });
    await run('mirror', '--allow', name);
    await shop.merge({ [PAGE]: formatGuide('Accounts', `${OTHER_LINE}\n\nThen go home.`) });
    assert.equal(await shop.listGuides(), PAGE);
    await shop.merge({ [PAGE]: original });
    assert.equal(await shop.listGuides(), '');
    await shop.merge({ [PAGE]: formatGuide('Accounts', OTHER_LINE) });
    assert.equal(await shop.listGuides(), PAGE);
    await run('redact', name);
    await shop.merge({ [PAGE]: formatGuide('Accounts', `${OTHER_LINE}\n\nOK.`) });
    assert.equal(await shop.listGuides(), '');
  });

  it('names what still has an erased line, and lets a published guide keep it', async () => {
    const shop = await createShop({
      [PAGE]: formatGuide('Accounts', LINE),
      'docs/adr/0001-a.md': formatAdr('A', OTHER_LINE),
    });
    await shop.share('draft', `${LINE}\n\n${OTHER_LINE}`);
    const output = await run('redact', `${shop.project}/draft`);
    assert.match(output, /read each place first[^]*Redacting can't be undone[^]*Entry #/);
    assert.match(output, /Entry #(\d+) \(1 line\): ctx hub redact \1\n/);
    assert.ok(output.includes(`ctx hub redact ${shop.project}/${PAGE}\n`), output);
    await shop.merge({ [PAGE]: formatGuide('Our accounts', LINE), 'docs/adr/0002-b.md': formatAdr('B', LINE) });
    assert.equal(await shop.listGuides(), PAGE);
    assert.ok(
      !logEntries(hub.dataDir).some(({ origin, content }) => origin === shop.project && content.includes(LINE)),
    );
    fs.rmSync(path.join(hub.dataDir, 'guides'), { recursive: true });
    await run('mirror', '--now');
    assert.equal(await shop.listGuides(), PAGE);
    await shop.merge({ [PAGE]: formatGuide('Accounts') });
    await shop.merge({ [PAGE]: formatGuide('Accounts', LINE) });
    assert.equal(await shop.listGuides(), '', 'a line that was removed counts again');
  });

  it("lets no new index bring back a line that a guide has lost, or didn't show", async () => {
    const shop = await createShop({ [PAGE]: formatGuide('Accounts', LINE), 'docs/a.md': formatGuide('A', LINE) });
    const loseIndex = (): void => fs.rmSync(path.join(hub.dataDir, 'guides'), { recursive: true });
    await shop.share('draft', LINE);
    await shop.retract('draft');
    loseIndex();
    await shop.merge({ [PAGE]: formatGuide('Accounts', `<!-- ${LINE} -->`) });
    loseIndex();
    await shop.merge({ [PAGE]: formatGuide('Accounts', LINE) });
    assert.equal(await shop.listGuides(), 'docs/a.md');

    await run('mirror', '--allow', PAGE);
    const backup = backupTarget();
    await run('backup', backup);
    await shop.merge({ 'docs/b.md': formatGuide('B', OTHER_LINE) });
    await shop.share('later', OTHER_LINE);
    await shop.retract('later');
    await hub.stop();
    await run('restore', backup, '--yes');
    hub = await startHub({ dataDir: hub.dataDir });
    await run('mirror', '--resume', '--yes');
    assert.equal(await shop.listGuides(), 'docs/a.md', 'a restore ends releases, and what was kept after its backup');
  });

  it('holds back a sentence of an erased paragraph, unless readers have it anyway', async () => {
    const common = 'Every change needs the approval of two people who did not write it.';
    const kept = 'Start the services with Docker Compose before you run any of the tests.';
    const shop = await createShop({
      [PAGE]: formatGuide('Accounts', `Welcome. ${kept}`),
      'docs/adr/0001-a.md': formatAdr('A', `We review. ${common}`),
    });
    await shop.share('draft', `${common} ${LINE} ${kept}`);
    assert.match(await run('redact', `${shop.project}/draft`), /accounts.md \(1 line\)/);
    const report = await shop.merge({
      [PAGE]: formatGuide('Accounts', `${kept} Have fun.`),
      'docs/common.md': formatGuide('Common', `${common} Really.`),
      'docs/part.md': formatGuide('Part', `First of all,\nread this. ${rewrap(LINE)}`),
    });
    assert.match(report, /part.md: Line 6 was/);
    assert.deepEqual((await shop.listGuides()).split(/\s+/), [PAGE, 'docs/common.md']);
  });

  it('names the entries that have a line inside a longer one', async () => {
    const shop = await createShop({ 'README.md': 'Shop' });
    await shop.share('inside', 'Tell guests: the lab door opens with maple otter 4417 until March.');
    await shop.share('wrapped', 'Tell guests that the lab door\nopens with **maple otter 4417** until March.');
    await shop.share('other', 'Tell guests: the lab door opens with a key until March.');
    await shop.share('door', 'The lab door opens with maple otter 4417');
    const { repeats = [] } = await shop.retract('door');
    const findId = (name: string) => logEntries(hub.dataDir).find(({ sequence }) => sequence === Number(name))?.id;
    assert.deepEqual(
      repeats.map(({ name }) => findId(name)),
      ['inside', 'wrapped'],
    );
  });

  it('names only what the caller may read', async () => {
    const shop = await createShop({ [PAGE]: formatGuide('Accounts', LINE) });
    await shop.share('first', LINE);
    assert.deepEqual((await shop.retract('first')).repeats, [
      { kind: 'guide', name: `${shop.project}/${PAGE}`, lines: 1 },
    ]);
    await shop.share('second', `${LINE}\n\nAgain.`);
    await run('client', 'grant', shop.clientId, '--types', 'decision');
    assert.equal((await shop.retract('second')).repeats, undefined);
  });

  it('ignores the lines that the ADR template had before the erasure, but not one that it gained', async () => {
    const template = 'docs/adr/template.md';
    const shop = await createShop({ [template]: formatAdr('Title', OTHER_LINE), 'docs/adr/0001-a.md': formatAdr('A') });
    await shop.share('draft', `${LINE}\n\n${OTHER_LINE}`);
    await shop.retract('draft');
    await shop.merge({ [template]: formatAdr('Title', `${LINE}\n\n${OTHER_LINE}`) });
    await shop.merge({
      'docs/adr/0002-b.md': formatAdr('Bananas', OTHER_LINE),
      'docs/adr/0003-c.md': formatAdr('C', LINE),
    });
    assert.deepEqual([shop.isPublished('Bananas'), shop.isPublished('Vandelay')], [true, false]);
  });

  it("leaves the mirror's clone once a forced push has purged it", async () => {
    const shop = await createShop({});
    await shop.merge({ [PAGE]: formatGuide('Accounts', LINE) });
    const folder = path.join(hub.dataDir, 'mirrors');
    const isInClone = (): boolean =>
      fs.readdirSync(folder).some((name) =>
        execFileSync('git', ['cat-file', '--batch-all-objects', '--batch'], {
          cwd: path.join(folder, name),
        }).includes('Vandelay'),
      );
    assert.ok(isInClone());
    shop.upstream.git('reset', '-q', '--hard', 'HEAD~1');
    await shop.merge({ [PAGE]: formatGuide('Accounts') });
    assert.deepEqual([isInClone(), await shop.listGuides()], [false, PAGE]);
  });
});
