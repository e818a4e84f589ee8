/** For the readers of a mirrored project, a draft changes nothing, and neither does a version with the same text. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DAY_MS } from '../../../../core/base/units';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { git } from '../../../support/git';
import { hubCommand } from '../../../support/hub-log';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { removeTempDirs } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { type Folder, joinTeam, readDecisions, readExport, startProject } from '../../../support/team';

const DECISIONS = '.context/DECISIONS.md';

interface Listed {
  readonly title: string;
  readonly content: string;
  readonly date: string;
  readonly stage: string;
  readonly edited?: object;
  readonly draft?: object;
  readonly flag?: object;
  readonly proposed?: { readonly content: string };
}

describe('the readers of a mirrored project', () => {
  let hub: HubProcess;
  let adaHome: Folder;
  let reader: Folder;
  const readRealTime = Date.now;

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    adaHome = await joinTeam(hub, 'ada');
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
  });
  afterEach(() => (Date.now = readRealTime));
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  const list = async (project: string, ...args: readonly string[]): Promise<Listed[]> =>
    (await reader.json<{ entries: Listed[] }>('list', '--project', project, ...args)).entries;
  const readFeed = (project: string): Promise<string> => reader.print('feed', '--project', project);

  async function mirror(name: string) {
    const repository = await MirroredRepository.create(name);
    succeeded(await repository.add(hub));
    return { repository, ada: await repository.connect(adaHome) };
  }

  it('keep the text, stage, flag and export of an entry while drafts retire it, replace it and add others', async () => {
    const { ada } = await mirror('steady');
    await reader.print('flag', 'steady/road', 'outdated', 'We sold the trucks');
    await ada.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--replaces', 'road', '--share');
    await ada.print('add', 'rule', 'tests', 'Add a test', '--share');
    const entries = await list('steady');
    const road = entries.find(({ title }) => title === 'Road');
    assert.deepEqual(entries.map(({ stage }) => stage).sort(), ['current', 'draft', 'draft']);
    assert.match(road?.content ?? '', /Accepted/);
    assert.match(road?.proposed?.content ?? '', /Superseded/);
    assert.ok(road?.flag);
    assert.match(readExport(reader), /Use trucks/);
    assert.doesNotMatch(readExport(reader), /Use trains|Superseded/);
    assert.match(readExport(reader, 'jsonl'), /^(?=.*Use trains).*"draft":/m);
  });

  for (const [name, old, changed] of [
    ['edit', 'barges', 'vans'],
    ['retirement', 'barges.\n\n**Status**: Accepted', 'barges.\n\n**Status**: Deprecated'],
  ] as const)
    it(`keep an entry in the export after a draft ${name} is reverted`, async () => {
      const { repository, ada } = await mirror(name);
      replaceText(ada, DECISIONS, 'trucks', `${name} barges`);
      await repository.merge(hub, ada);
      await ada.print('sync');
      for (const change of [() => replaceText(ada, DECISIONS, old, changed), () => git(ada, 'checkout', '-q', '.')]) {
        change();
        await ada.print('share', '--id', 'road');
        await reader.print('sync');
        assert.deepEqual(readExport(reader).match(new RegExp(`Use ${name} \\w+`, 'g')), [`Use ${name} barges`]);
        const lines = readExport(reader, 'jsonl').split('\n');
        const line = lines.find((text) => text.includes(`Use ${name} barges`)) ?? assert.fail('no JSON line');
        assert.doesNotMatch(line, /"draft":/);
      }
    });

  it('take a merged retirement as final, although its successor is only a draft', async () => {
    const { repository, ada } = await mirror('final');
    await ada.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--id', 'rail', '--share');
    replaceText(
      repository.maintainer,
      DECISIONS,
      'trucks.\n\n**Status**: Accepted',
      'trucks.\n\n**Status**: Superseded by (rail)',
    );
    await repository.merge(hub);
    assert.deepEqual(await readDecisions(reader, 'final'), ['draft: Use trains.', 'obsolete: Use trucks.']);
  });

  it('are shown a draft for 30 days, and then only on request, in history and by its author', async () => {
    const { ada } = await mirror('aging');
    await ada.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--id', 'rail', '--share');
    replaceText(ada, DECISIONS, 'trucks', 'vans');
    await ada.print('share', '--id', 'road');
    const summarize = async (...args: string[]) =>
      (await list('aging', ...args)).map(({ title, draft }) => `${title}${draft ? ' with a draft' : ''}`).sort();
    // The commands run in this process.
    Date.now = () => readRealTime() + 29 * DAY_MS;
    assert.deepEqual(await summarize(), ['Rail with a draft', 'Road with a draft']);
    Date.now = () => readRealTime() + 31 * DAY_MS;
    assert.deepEqual(await summarize(), ['Road']);
    assert.doesNotMatch((await reader.run('search', 'trains vans', '--project', 'aging')).stdout, /Rail|vans/);
    assert.deepEqual(await summarize('--status', 'draft'), ['Rail with a draft']);
    assert.match(await reader.print('history', 'aging/road'), /Use vans/);
    assert.match(await reader.print('history', 'aging/rail'), /Use trains/);
    const { drafts } = await ada.json<{ drafts: { title: string }[] }>('status');
    assert.deepEqual(drafts.map(({ title }) => title).sort(), ['Rail', 'Road']);
  });

  it('see no edit when the repository publishes the text that they have, or a draft goes back to it', async () => {
    const repository = await MirroredRepository.create('same');
    const { maintainer } = repository;
    const file = path.join(maintainer.cwd, DECISIONS);
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(/\[[\d-]+\] Road/, '[2024-03-01-120000] Road'));
    repository.push();
    const ada = await repository.connect(adaHome);
    await ada.print('share', '--id', 'road');
    await reader.print('feed');
    const describeRoad = async () => (await list('same')).map(({ date, edited, draft }) => ({ date, edited, draft }));
    const original = await describeRoad();
    succeeded(await repository.add(hub));
    assert.deepEqual(await describeRoad(), original);
    assert.match(await readFeed('same'), /^Nothing unread[^[]*$/);
    assert.match(await reader.print('history', 'same/road'), /unchanged/);

    replaceText(ada, DECISIONS, 'trucks', 'vans');
    await ada.print('share', '--id', 'road');
    git(ada, 'checkout', '-q', '.');
    await ada.print('share', '--id', 'road');
    assert.deepEqual(await describeRoad(), original);
    assert.match(await readFeed('same'), /^Nothing unread[^[]*$/);
    const catalog = new Catalog({ paths: projectPaths(reader.cwd), project: 'web', env: reader.env });
    const counted = await catalog.scanFeed({ project: 'same', limit: 10 });
    assert.deepEqual(counted.entries, [], "the editor's count");
    assert.deepEqual((await ada.json<{ drafts: unknown[] }>('status')).drafts, []);
    succeeded(await hubCommand(hub.dataDir, 'mirror', '--now'));
    assert.deepEqual(await describeRoad(), original);
  });

  it('get a first pass of 500 entries as one row in the feed, and later merges as news', async () => {
    const repository = await MirroredRepository.create('large');
    const items = Array.from({ length: 499 }, (_, index) => `- Keep habit ${index} <!-- ctx:id=habit${index} -->\n`);
    fs.appendFileSync(
      path.join(repository.maintainer.cwd, '.context/CONVENTIONS.md'),
      `\n## General\n\n${items.join('')}`,
    );
    repository.push();
    succeeded(await repository.add(hub));
    const feed = await readFeed('large');
    assert.match(feed, /large +Imported 500 entries/);
    assert.doesNotMatch(feed, /habit|Road/);
    replaceText(repository.maintainer, DECISIONS, 'trucks', 'vans');
    await repository.merge(hub);
    assert.match(await readFeed('large'), /\[updated\] Road/);
  });
});
