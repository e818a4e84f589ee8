/** A host publishes pages that a mirror has left out, without a commit. The repository's own word still wins. */

import assert from 'node:assert/strict';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { secretSamples } from '../../support/secret-samples';
import { formatGuide, listServedGuides } from '../../support/served-guides';
import { story } from '../../support/story';
import { formatAdr, newUpstream, type Upstream } from '../../support/upstream';

const FILES = {
  'shop/.context/project.yml': 'excludeGuides: [docs/contracts/signed]\n',
  'shop/docs/start.md': formatGuide('Start'),
  'shop/docs/adr/0001-queue.md': formatAdr('Use a queue', 'Jobs wait in quarantine.'),
  'shop/docs/contracts/basket.md': formatGuide('Basket'),
  'shop/docs/contracts/key.md': formatGuide('Key', secretSamples(1)[0]?.text),
  'shop/docs/contracts/next.md': `---\ndraft: true\n---\n${formatGuide('Next')}`,
  'shop/docs/contracts/signed/lease.md': formatGuide('Lease'),
  'shop/docs/contracts/private/rates.md': formatGuide('Rates'),
  'shop/plans/hire.md': formatGuide('Hire'),
  'shop/docs/plans/move.md': formatGuide('Move'),
};

story('pages that a host adds to a mirror', function () {
  this.timeout(200_000);
  let hub: HubProcess;
  let upstream: Upstream;

  const mirror = async (...args: string[]): Promise<string> => {
    const { stdout, stderr } = succeeded(await hubCommand(hub.dataDir, 'mirror', ...args));
    return stderr + stdout;
  };
  const change = (...args: string[]): Promise<string> => mirror('--project', 'shop', '--yes', ...args);
  const add = (...args: string[]): Promise<string> => change(upstream.dir, '--folder', 'shop', ...args);
  const listServed = async (): Promise<string> => (await listServedGuides(hub)).replaceAll(/shop\/docs\/|\.md/g, '');

  async function assertRefused(message: RegExp, ...args: string[]): Promise<void> {
    const { code, stderr } = await hubCommand(hub.dataDir, 'mirror', '--yes', ...args);
    assert.notEqual(code, 0, stderr);
    assert.match(stderr, message);
  }

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    upstream = newUpstream('mono', FILES);
  });

  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('need --guides, whose report names the option, but no folder for it', async () => {
    await add();
    await assertRefused(/--add-guides needs --guides/, '--project', 'shop', '--add-guides', 'docs/contracts');
    assert.equal(await listServed(), '');

    assert.match(await change('--guides'), /docs\/contracts \(legal\)[^]*--project shop --add-guides <path>$/m);
    assert.equal(await listServed(), 'start');
  });

  it('are previewed, and published unless the repository or a hold keeps them back', async () => {
    const preview = await change('--add-guides', 'docs/contracts', '--dry-run');
    assert.match(preview, /Publishes 2 guides[^]*Added with --add-guides: docs\/contracts$/m);
    assert.match(preview, /Guides that readers gain:\n +docs\/contracts\/basket\.md\n +Added/);
    assert.doesNotMatch(preview, /No repository is mirrored|readers lose|Replaces the/);
    assert.equal(await listServed(), 'start');

    const report = await change('--add-guides', '.\\shop\\docs\\contracts\\', '--add-guides', 'docs/adr');
    assert.doesNotMatch(report, /Replaces the/);
    assert.match(report, /Guides held back:\s+docs\/contracts\/key\.md/);
    assert.match(report, /--add-guides: "docs\/adr" matches no file that can be a guide/);
    assert.equal(await listServed(), 'contracts/basket start');
  });

  it('stay when others are added, and when the mirror is added again', async () => {
    await change('--add-guides', 'Docs/Plans/*.md', '--add-guides', 'docs/contracts', '--drop-guides', 'docs/adr');
    await add();
    assert.equal(await listServed(), 'contracts/basket plans/move start');
    const { mirrors } = JSON.parse(await mirror('--json')) as { mirrors: { guides: { added: string[] } }[] };
    assert.deepEqual(mirrors[0]?.guides.added, ['docs/contracts', 'Docs/Plans/*.md']);
  });

  it('are left as they are after a mistake', async () => {
    const unconfirmed = await hubCommand(hub.dataDir, 'mirror', '--project', 'shop', '--drop-guides', 'docs/contracts');
    assert.match(unconfirmed.stdout + unconfirmed.stderr, /readers lose:\n +docs\/contracts\/basket\.md\n/);
    assert.match(unconfirmed.stderr, /To change the mirror without a prompt/);

    const mistakes = [
      [/wasn't added.*docs\/contracts/, '--project', 'shop', '--drop-guides', 'docs/start.md'],
      [/inside the repository/, '--project', 'shop', '--add-guides', '../docs'],
      [/a folder, a file or a glob/, '--project', 'shop', '--add-guides', '.'],
      [/can't exclude/, '--project', 'shop', '--add-guides', '!docs/start.md'],
      [/a command of its own/, '--project', 'shop', '--no-images', '--drop-guides', 'docs/contracts'],
      [/one repository/, '--org', 'https://example.invalid/acme', '--project', 'shop', '--add-guides', 'docs'],
      [/one repository/, '--add-guides', 'docs'],
      [/--dry-run works only with.*--add-guides/, '--now', '--dry-run'],
    ] as const;
    for (const [message, ...args] of mistakes) await assertRefused(message, ...args);
    assert.equal(await listServed(), 'contracts/basket plans/move start');
  });

  it('leave with --drop-guides, and come only from the folder that a path names', async () => {
    await change('--drop-guides', 'docs/plans/*.md', '--add-guides', './plans');
    assert.equal(await listServed(), 'contracts/basket start shop/plans/hire');
  });

  it('include no chapter of a held ADR that was deleted, also after a restart', async () => {
    const record = 'shop/platform/0004-rent.md';
    upstream.merge({
      [record]: formatAdr('Rent', secretSamples(1)[0]?.text),
      'shop/platform/0004-rent/terms.md': formatGuide('Terms'),
    });
    await hubCommand(hub.dataDir, 'mirror', '--now');
    await hub.stop();
    upstream.merge({ [record]: undefined });
    hub = await startHub({ dataDir: hub.dataDir, args: ['--no-rate-limit'] });
    await add('--add-guides', 'platform');
    assert.equal(await listServed(), 'contracts/basket start shop/plans/hire');
  });

  it('don\'t return after --no-guides, or with "guides: false"', async () => {
    await change('--no-guides');
    const { stdout: audit } = succeeded(await hubCommand(hub.dataDir, 'audit', '--json'));
    assert.match(audit, /"added": ?""/);
    await change('--guides', '--add-guides', 'docs/plans');
    assert.equal(await listServed(), 'plans/move start');

    upstream.merge({ 'shop/.context/project.yml': 'guides: false\n' });
    await mirror('--now');
    assert.equal(await listServed(), '');
  });
});
