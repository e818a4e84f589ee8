/** If the data directory is lost, the audit log tells a restored hub which lines were erased or hidden since the backup. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { generateHubKey } from '../../../hub/network/tls-certificate';
import { backupTarget, logText, readJson } from '../../support/hub-log';
import { startHub } from '../../support/hub-process';
import { MirrorNode } from '../../support/mirror-nodes';
import { hasGit, removeTempDirs, tempDir } from '../../support/processes';
import { formatGuide, listServedGuides } from '../../support/served-guides';
import { joinTeam } from '../../support/team';
import { formatAdr, newUpstream, type Upstream } from '../../support/upstream';

const LEAK = 'The code of the back door is walrus-seven.';

describe('withheld lines after the data directory is lost (needs Git)', function () {
  this.timeout(120_000);
  let node: MirrorNode;
  let shop: Upstream;
  let backup: string;

  const createNode = () =>
    new MirrorNode(path.join(tempDir('ctx-node'), 'data'), ({ dataDir }) => startHub({ dataDir }));
  const getAuditFile = (): string => path.join(node.dataDir, 'audit.jsonl');

  async function merge(files: Record<string, string | undefined>): Promise<void> {
    shop.merge(files);
    await node.run('mirror', '--now');
  }

  /** @param keyFile a hub key to copy into the new data directory */
  async function restore(keyFile?: string): Promise<string> {
    const auditFile = getAuditFile();
    await node.stop();
    node = createNode();
    if (keyFile !== undefined) {
      await node.run('restore', backup, '--yes', '--confirm-access');
      fs.copyFileSync(keyFile, path.join(node.dataDir, 'hub.key'));
    }
    const output = await node.run('restore', backup, '--audit-file', auditFile, '--yes', '--confirm-access');
    await node.restart();
    await node.run('mirror', '--resume', '--yes');
    return output;
  }

  async function redactNewRecord(): Promise<void> {
    await merge({ 'docs/adr/0002-door.md': formatAdr('2. Lock the door', LEAK) });
    await node.run('redact', '2');
    shop.merge({ 'docs/adr/0002-door.md': undefined, 'docs/copy.md': formatGuide('Copies', LEAK) });
  }

  before(function () {
    if (!hasGit) this.skip();
  });
  beforeEach(async () => {
    shop = newUpstream('shop', { 'docs/adr/0001-utc.md': formatAdr('1. Use UTC'), 'docs/a.md': formatGuide('Apples') });
    node = createNode();
    await node.restart();
    await node.run('mirror', shop.dir, '--guides', '--yes');
    backup = backupTarget();
    await node.run('backup', backup);
  });
  afterEach(() => node.stop());
  after(removeTempDirs);

  it('hold back a copy of an entry that the backup lacks, also after a second restore', async () => {
    await redactNewRecord();
    shop.merge({ 'docs/adr/0003-gate.md': formatAdr('3. Lock the gate', LEAK) });

    for (let count = 0; count < 2; count++) {
      await restore();
      assert.equal(await listServedGuides(node.hub), 'shop/docs/a.md');
      assert.ok(!logText(node.dataDir).join().includes(LEAK));
    }
  });

  const DOOR = { 'docs/adr/0002-door.md': formatAdr('2. Lock the door', LEAK) };
  const formatLearning = (title: string) => ({
    '.context/LEARNINGS.md': `# Learnings\n\n## [2025-01-05-120000] ${title}\n\n${LEAK}\n`,
  });
  for (const [name, files, change] of [
    ['ADR', DOOR, {}],
    [
      'ADR with a new name',
      DOOR,
      { 'docs/adr/0002-door.md': undefined, 'docs/adr/0005-back-door.md': DOOR['docs/adr/0002-door.md'] },
    ],
    ['entry with a new heading', formatLearning('Lock the door'), formatLearning('Lock the door at night')],
  ] as const)
    it(`hold back the copies of a hidden ${name} that the backup lacks, until it is unhidden`, async () => {
      await merge(files);
      await node.run('hide', '2');
      if (name !== 'ADR') shop.merge(change);
      shop.merge({
        'docs/adr/0003-gate.md': formatAdr('3. Lock the gate', LEAK),
        'docs/adr/0004-cron.md': formatAdr('4. Use cron'),
        'docs/copy.md': formatGuide('Copies', LEAK),
      });

      await restore();
      assert.equal(await listServedGuides(node.hub), 'shop/docs/a.md');
      const reader = await joinTeam(node.hub, 'bob');
      const listTitles = async () => (await reader.print('list')).match(/Lock the \w+|Use \w+/g)?.sort();
      assert.deepEqual(await listTitles(), ['Use UTC', 'Use cron']);

      await node.run('unhide', '--project', 'shop');
      await node.run('mirror', '--now');
      await reader.print('sync');
      assert.deepEqual(await listTitles(), ['Lock the door', 'Lock the gate', 'Use UTC', 'Use cron']);
    });

  it('stay out of the history of a hidden ADR that was corrected, and whose newest version is released', async () => {
    await merge({ 'docs/adr/0002-door.md': formatAdr('2. Lock the door', LEAK) });
    await node.run('hide', '2');
    await merge({ 'docs/adr/0002-door.md': formatAdr('2. Lock the back door', LEAK) });
    assert.match(await node.run('status'), /has a new version/);
    await merge({ 'docs/adr/0002-door.md': formatAdr('2. Lock the back door', 'The code is in the vault.') });
    assert.match(await node.run('mirror', '--now'), /It is hidden.*ctx hub unhide/);
    const reader = await joinTeam(node.hub, 'bob');
    assert.doesNotMatch(await reader.print('list'), /door/);

    assert.match(await node.run('unhide', '2'), /2 earlier versions stay hidden/);
    assert.doesNotMatch(await node.run('mirror', '--now'), /hidden/);
    await reader.print('sync');
    assert.match(await reader.print('show', 'shop/ADR-2'), /in the vault/);
    assert.doesNotMatch(await reader.print('history', 'shop/ADR-2'), /walrus/);
  });

  for (const command of ['hide', 'redact'])
    it(`hold back a copy of a guide after "${command}"`, async () => {
      await merge({ 'docs/door.md': formatGuide('Doors', LEAK) });
      await node.run(command, 'shop/docs/door.md');
      shop.merge({
        'docs/door.md': undefined,
        'docs/a.md': formatGuide('Apples', LEAK),
        'docs/b.md': formatGuide('B'),
      });

      await restore();
      assert.equal(await listServedGuides(node.hub), 'shop/docs/b.md');
    });

  it('publish a copy of a guide that was unhidden', async () => {
    await merge({ 'docs/door.md': formatGuide('Doors', LEAK) });
    for (const command of ['hide', 'unhide']) await node.run(command, 'shop/docs/door.md');
    shop.merge({ 'docs/a.md': formatGuide('Apples', LEAK) });

    await restore();
    assert.equal(await listServedGuides(node.hub), 'shop/docs/a.md shop/docs/door.md');
  });

  it("can't be guessed from the audit log alone", async () => {
    await redactNewRecord();
    const { erased_lines } = readJson(path.join(node.dataDir, 'clients.json'));
    const [{ key }] = erased_lines as [{ key: string }];

    assert.ok(!fs.readFileSync(getAuditFile(), 'utf8').includes(key));
    assert.doesNotMatch(await node.run('audit', '--json'), /withheld/);
  });

  it('are reported if the hub key has been replaced, and read with the new key', async () => {
    const keyFile = path.join(node.dataDir, 'hub.key');
    await node.stop();
    fs.writeFileSync(keyFile, generateHubKey());
    await node.restart();
    await redactNewRecord();

    const restoreArgs = ['restore', backup, '--audit-file', getAuditFile(), '--yes', '--confirm-access'];
    assert.match(await createNode().run(...restoreArgs), /erased lines.*hub\.key/);
    assert.doesNotMatch(await restore(keyFile), /erased lines/);
    assert.match(await node.run('mirror'), /docs\/copy\.md/);
  });
});
