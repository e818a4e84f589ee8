/** Correcting a flagged entry, removing a replacement, and old entries in the feed. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DAY_MS } from '../../../../core/base/units';
import { followAdvice } from '../../../support/advice';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { logOf, succeeded } from '../../../support/projects';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';
import { replacingEditor } from '../../../support/text-editor';

describe('answering flags and removing replacements (needs a terminal)', () => {
  let hub: HubProcess;
  let web: Folder;
  let api: Folder;

  const add = (id: string, ...args: string[]): Promise<string> =>
    web.print('add', 'decision', `Use ${id}`, '-m', 'We run 18.', '--id', id, '--share', ...args);
  const withEditor = (): Folder => openFolder(web.cwd, { ...web.env, ...replacingEditor('run 18', 'run 22') });
  const listCurrent = async (): Promise<string[]> =>
    (await api.json<{ entries: { title: string; standing: string }[] }>('list', '--hub')).entries.flatMap(
      ({ title, standing }) => (standing === 'past' ? [] : [title]),
    );
  async function agree({ cwd, env }: Folder, question: RegExp, ...args: string[]): Promise<string> {
    const terminal = startOnTerminal(args, { cwd, env });
    await terminal.says(question);
    terminal.type('y\r');
    return succeeded(await terminal.finished).stdout;
  }

  before(async function () {
    if (!hasTerminal) this.skip();
    hub = await startHub();
    web = await startProject(await joinTeam(hub, 'ada'), 'web');
    api = await startProject(await joinTeam(hub, 'bob'), 'api');
  });
  after(async () => {
    if (hasTerminal) await hub.stop();
    removeTempDirs();
  });

  it('offers to clear the flag of a corrected entry, and tells the flagger each answer once', async () => {
    const ids = ['node', 'deno', 'bun', 'ruby', 'perl', 'lua'];
    for (const id of ids) await add(id);
    for (const id of ids) await api.print('flag', `web/${id}`, 'outdated', 'Production has moved on');
    assert.doesNotMatch(await api.look('feed'), /Answers/);

    const { stderr } = succeeded(await withEditor().run('edit', 'node', '--share'));
    await followAdvice(stderr, 'ctx flag', web);
    assert.match(await agree(withEditor(), /Clear the flag/, 'edit', 'deno', '--share'), /flag is cleared/);
    await web.print('review', 'confirm', 'bun');
    await web.print('review', 'retire', 'ruby');
    await web.print('flag', 'perl', 'none');
    const file = path.join(web.cwd, '.context/DECISIONS.md');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('Use lua', 'Use luajit'));
    assert.match(succeeded(await web.run('share', '--changed')).stderr, /still flagged[^]*ctx flag \d+ none/);

    const { answers } = await api.json<{ answers: { title: string; answer: string }[] }>('feed');
    assert.deepEqual(
      answers.map(({ title, answer }) => `${title} ${answer}`),
      ['Use perl cleared', 'Use ruby retired', 'Use bun confirmed', 'Use deno corrected', 'Use node corrected'],
    );
    assert.doesNotMatch(await web.print('feed'), /Answers/);
    assert.match(await api.look('feed'), /Use node\n +You marked it as outdated, and ada corrected it\./);
    assert.doesNotMatch(await api.look('feed'), /Answers/);
  });

  for (const [name, command] of Object.entries({
    deleted: ['delete', '--yes', '--share'],
    retired: ['review', 'retire'],
  })) {
    it(`restores the entry that a ${name} one replaced, by a command or a prompt`, async () => {
      const first = `first-${name}`;
      const second = `second-${name}`;
      for (const id of [first, second]) {
        await add(id);
        await add(`${id}-mistake`, '--replaces', id);
      }
      assert.equal((await web.run('review', 'confirm', first)).code, 65);
      await followAdvice(succeeded(await web.run(...command, `${first}-mistake`)).stderr, 'ctx review confirm', web);
      assert.match(await agree(web, /current again\?/, ...command, `${second}-mistake`), /Current again: Use second/);
      assert.deepEqual((await listCurrent()).filter((title) => title.includes(name)).sort(), [
        `Use ${first}`,
        `Use ${second}`,
      ]);
      assert.doesNotMatch(await api.print('show', `web/${first}`), /mistake|superseded/i);
    });
  }

  it('lists a small import apart from the news, and a large one in one line', async () => {
    const day = new Date(Date.now() - 400 * DAY_MS).toISOString().slice(0, 10);
    const shareOld = async (name: string, count: number): Promise<void> => {
      const project = await startProject(web, name);
      const entries = Array.from(
        { length: count },
        (_, index) => `\n## [${day}-100000] Drop ${name} v${index}\n\nMerged today.\n`,
      );
      fs.writeFileSync(path.join(project.cwd, '.context/DECISIONS.md'), `# Decisions\n${entries.join('')}`);
      await project.print('share', '--type', 'decision');
      assert.ok(logOf(hub).at(-1)?.timestamp.startsWith(day.slice(0, 4)));
    };
    await shareOld('slow', 1);
    await shareOld('archive', 30);
    for (const args of [['--since', '7d'], ['--since', '7d', '--markdown'], ['--markdown'], []]) {
      const text = await api.print('feed', ...args);
      // A digest is only for news.
      const isDigest = args.includes('--markdown');
      assert.match(
        text,
        isDigest ? /Imported 30 entries[^]*Imported 1 entry/ : /^Imported\n.*Drop slow v0\n.*Imported 30 entries/m,
      );
      assert.doesNotMatch(text, /Drop archive/);
    }
    const feed = await api.look('feed');
    assert.match((await followAdvice(feed, 'ctx list', api)).stdout, /Drop archive v29/);
    assert.doesNotMatch(await api.look('feed'), /Imported/);
    const { imports } = await api.json<{ imports: { count: number }[] }>(
      'feed',
      '--since',
      '7d',
      '--project',
      'archive',
    );
    assert.deepEqual(
      imports.map(({ count }) => count),
      [30],
    );
  });
});
