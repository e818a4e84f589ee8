/** What readers get of work that isn't on the default branch, or that is marked private. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { removeTempDirs } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { story } from '../../../support/story';
import { type Folder, joinTeam, startProject } from '../../../support/team';
import { formatAdr } from '../../../support/upstream';

const BERLIN = 'docs/adr/0001-berlin.md';
const PRIVATE = '---\nprivate: true\n---\n';

story('work that a mirror must not publish as current', () => {
  let hub: HubProcess;
  let repository: MirroredRepository;
  let clone: Folder;
  let reader: Folder;

  function write(file: string, text: string): void {
    fs.mkdirSync(path.dirname(path.join(clone.cwd, file)), { recursive: true });
    fs.writeFileSync(path.join(clone.cwd, file), text);
  }
  async function list(...args: readonly string[]): Promise<string[]> {
    await reader.print('sync');
    const { entries } = await reader.json<{ entries: { title: string; stage: string }[] }>('list', ...args);
    return entries.map(({ title, stage }) => `${title}: ${stage}`).sort();
  }

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    repository = await MirroredRepository.create('shop');
    clone = await repository.connect(await joinTeam(hub, 'ada'));
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it("doesn't share or import a private ADR", async () => {
    write(BERLIN, formatAdr('Close Berlin'));
    write('docs/adr/0002-cfo.md', PRIVATE + formatAdr('Replace the CFO'));
    write('docs/adr/private/0003-sell.md', formatAdr('Sell the firm'));
    for (const name of ['ADR-2', 'ADR-3']) assert.match((await clone.run('share', name)).stderr, /is private/);
    write('new.md', PRIVATE + formatAdr('Cut pay'));
    assert.match((await clone.run('add', 'decision', '--adr', '--file', 'new.md', '--share')).stderr, /is private/);
    const imported = await clone.json<{ entries: { title: string }[] }>('import', 'docs/adr', '--dry-run');
    assert.deepEqual(
      imported.entries.map(({ title }) => title),
      ['Close Berlin'],
    );
    assert.deepEqual(await list('--all'), []);
  });

  it('makes a draft of what is shared but not pushed, until it is merged', async () => {
    await clone.print('add', 'decision', 'Use Postgres', '-m', 'We know it.', '--share');
    await clone.print('add', 'decision', 'Use Kafka', '-m', 'It is new.', '--id', 'kafka', '--share');
    await clone.print('share', 'ADR-1');
    assert.match(succeeded(await repository.add(hub)).stdout, /Made drafts, because they aren't pushed yet: 3/);
    assert.deepEqual(await list('--status', 'draft'), [
      'Close Berlin: draft',
      'Use Kafka: draft',
      'Use Postgres: draft',
    ]);
    assert.deepEqual(await list('--status', 'current'), ['Road: current']);

    await clone.print('sync');
    await clone.print('withdraw', 'kafka');
    assert.deepEqual(await list(), ['Close Berlin: draft', 'Road: current', 'Use Postgres: draft']);
    await repository.merge(hub, clone);
    assert.equal((await list('--status', 'current')).length, 4);
  });

  it('accepts an ADR that has "draft: true"', async () => {
    write('docs/adr/0009-rust.md', `---\ndraft: true\n---\n${formatAdr('Use Rust', undefined, 'Proposed')}`);
    await clone.print('accept', 'ADR-9');
    await repository.merge(hub, clone);
    assert.ok((await list()).includes('Use Rust: current'));
  });

  it('hides an ADR that becomes private', async () => {
    replaceText(clone, BERLIN, '#', `${PRIVATE}#`);
    await repository.merge(hub, clone);
    assert.deepEqual(
      [...new Set(await list('--all'))],
      ['Road: current', 'Use Kafka: current', 'Use Postgres: current', 'Use Rust: current'],
    );
  });

  it('hides an entry file and a rule that become private', async () => {
    const files = {
      '.context/entries/learnings/pay.md': '## [2026-01-02] Pay is low\n\nPeople leave.\n',
      '.context/rules/pay.md': '# Never print pay\n',
    };
    const countShown = async (): Promise<number> => (await list('--all')).filter((row) => /pay/i.test(row)).length;
    for (const [file, text] of Object.entries(files)) write(file, text);
    await repository.merge(hub, clone);
    assert.equal(await countShown(), 2);
    for (const [file, text] of Object.entries(files)) write(file, PRIVATE + text);
    await repository.merge(hub, clone);
    assert.equal(await countShown(), 0);
  });
});
