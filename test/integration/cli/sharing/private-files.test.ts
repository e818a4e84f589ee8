/** No way of sharing from a clone sends what is in a private file. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { readShares } from '../../../../extension/project/read-share-states';
import { commit } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { logOf, succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { type Folder, joinTeam, mergeBranch, startBranch, startProject } from '../../../support/team';
import { formatAdr } from '../../../support/upstream';

const PRIVATE = '---\nprivate: true\n---\n';
const formatEntry = (id: string): string => `## [2026-01-02] About ${id} <!-- ctx:id=${id} -->\n\nWe chose ${id}.\n`;
const SHARED_FILES = {
  'docs/adr/0001-berlin.md': formatAdr('Close Berlin'),
  '.context/entries/decisions/pay.md': formatEntry('pay'),
  '.context/rules/names.md': '# Use short names\n',
};

story('private files in a project without a mirror', () => {
  let hub: HubProcess;
  let shop: Folder;
  let reader: Folder;

  function write(file: string, text: string): void {
    fs.mkdirSync(path.dirname(path.join(shop.cwd, file)), { recursive: true });
    fs.writeFileSync(path.join(shop.cwd, file), text);
  }
  async function listShared(): Promise<string[]> {
    await reader.print('sync');
    const { entries } = await reader.json<{ entries: { title: string; stage: string }[] }>('list', '--all');
    return entries.map(({ title, stage }) => `${title}: ${stage}`).sort();
  }
  async function readOutput(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = succeeded(await shop.run(...args));
    return stdout + stderr;
  }
  /** Returns what the editor knows about each private entry. */
  async function listLenses(): Promise<Record<string, unknown>> {
    const { states } = await readShares(ensureHubFolder(projectPaths(shop.cwd), shop.env));
    const lenses: Record<string, unknown> = {};
    for (const [id, share] of Object.entries(states)) {
      const { isExposed, explanation = '' } = share?.privacy ?? {};
      lenses[id] = { isExposed, retracts: /ctx retract (\S+)$/.exec(explanation)?.[1] };
    }
    return lenses;
  }

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('refuses one by its ID, and skips all in bulk and in the CI job', async () => {
    write('.context/entries/decisions/cfo.md', PRIVATE + formatEntry('cfo'));
    write('.context/entries/decisions/private/sale.md', formatEntry('sale'));
    write('.context/rules/codename.md', '---\nhidden: true\nforbid: Falcon\nseverity: error\n---\n# No code name\n');
    for (const id of ['cfo', 'sale', 'rule:codename']) {
      const { code, stderr } = await shop.run('share', '--id', id);
      assert.notEqual(code, 0);
      assert.match(stderr, /is private/);
    }
    for (const flags of [['--type', 'decision,rule'], ['--merged']])
      assert.equal((await readOutput('share', ...flags)).match(/is private/g)?.length, 3, flags[0]);
    assert.doesNotMatch(await readOutput('status'), /never shared/);
    assert.deepEqual(await listShared(), []);
  });

  it('still enforces a private rule', async () => {
    write('a.txt', 'Falcon\n');
    const { code, stdout } = await shop.run('check', 'a.txt');
    assert.notEqual(code, 0);
    assert.match(stdout, /codename/);
  });

  it('says that readers still have what has become private, and sends no edit of it', async () => {
    for (const [file, text] of Object.entries(SHARED_FILES)) write(file, text);
    await shop.print('share', '--id', 'ADR-1', '--id', 'pay', '--id', 'rule:names');
    const shared = await listShared();
    assert.equal(shared.length, 3);

    // At first, only the mark is new.
    for (const edit of ['', ' in secret']) {
      for (const [file, text] of Object.entries(SHARED_FILES))
        write(file, PRIVATE + text.replace(/^#[^<\n]*\w/, `$&${edit}`));
      for (const args of [['status'], ['sync'], ['share', '--changed']]) {
        const output = await readOutput(...args);
        assert.equal(output.match(/readers still have .*ctx retract \S+/g)?.length, 3, `${args.join(' ')}: ${output}`);
        assert.doesNotMatch(output, /share --changed/);
      }
      const { code, stderr } = await shop.run('share', '--merged');
      assert.deepEqual([code, stderr.match(/readers still have .*ctx hub hide \d+/g)?.length], [65, 3], stderr);
    }
    const lenses = await listLenses();
    for (const id of ['cfo', 'sale']) assert.deepEqual(lenses[id], { isExposed: false, retracts: undefined });
    const { entry } = await reader.json<{ entry: { number: number } }>('show', 'shop/pay');
    assert.deepEqual(lenses['pay'], { isExposed: true, retracts: String(entry.number) });
    assert.doesNotMatch((await shop.run('review')).stdout, /share --changed/);
    assert.deepEqual(await listShared(), shared);

    for (const [, id = ''] of (await readOutput('status')).matchAll(/ctx retract (\S+)/g))
      await shop.print('retract', id);
    assert.doesNotMatch(await readOutput('status'), /retract/i);
    assert.deepEqual(await listShared(), []);
  });

  it("doesn't put a draft into effect that is merged as private", async () => {
    startBranch(shop, 'lease');
    write('.context/entries/decisions/lease.md', formatEntry('lease'));
    await shop.print('share', '--id', 'lease');
    write('.context/entries/decisions/lease.md', PRIVATE + formatEntry('lease'));
    mergeBranch(shop);
    assert.equal((await shop.run('share', '--merged')).code, 65);
    assert.deepEqual(await listShared(), ['About lease: draft']);
    await shop.print('retract', 'lease');
  });

  it('retires a deleted private file with the text that readers had', async () => {
    const files = {
      '.context/entries/decisions/private/rent.md': formatEntry('rent'),
      'docs/adr/0002-rome.md': PRIVATE + formatAdr('Open Rome'),
    };
    write('.context/entries/decisions/rent.md', formatEntry('rent'));
    write('docs/adr/0002-rome.md', formatAdr('Open Rome'));
    commit(shop);
    await shop.print('share', '--id', 'rent', '--id', 'ADR-2');
    fs.rmSync(path.join(shop.cwd, '.context/entries/decisions/rent.md'));
    for (const [file, text] of Object.entries(files)) write(file, `${text}\nAsk walrus.\n`);
    commit(shop);
    for (const file of Object.keys(files)) fs.rmSync(path.join(shop.cwd, file));
    commit(shop);
    await shop.print('share', '--merged');
    assert.ok((await listShared()).includes('About rent: obsolete'));
    assert.doesNotMatch(JSON.stringify(logOf(hub)), /walrus/);
  });

  it('imports no named file in a private folder, and imports a draft as a proposal', async () => {
    write('notes/private/0001-sale.md', formatAdr('Sell Oslo'));
    write('notes/personal.md', formatAdr('Leave Oslo'));
    write('notes/0002-move.md', `---\ndraft: true\n---\n${formatAdr('Move to Oslo')}`);
    for (const name of ['notes/private/0001-sale.md', 'notes/private', 'notes/personal.md']) {
      const { stdout, stderr } = await shop.run('import', '--yes', name);
      assert.match(stdout + stderr, /Not imported, because it is private/, name);
    }
    await shop.print('import', '--yes', 'notes/0002-move.md');

    const { entries } = await shop.json<{ entries: { title: string; stage: string }[] }>('list', '--local', '--all');
    const imported = entries.filter(({ title }) => title.includes('Oslo'));
    assert.deepEqual(
      imported.map(({ title, stage }) => `${title}: ${stage}`),
      ['Move to Oslo: proposed'],
    );
  });
});
