/**
 * Tests situations that ctx must warn about: entries hidden by an unclosed code fence, a teammate's token being
 * replaced, conflicting priorities, and entries that are too old for the Markdown export.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { fillLog } from '../../../support/fill-log';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded, type CliProject } from '../../../support/projects';

describe('warnings', () => {
  let hub: HubProcess;
  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('list, search and agent report the file and line of an unclosed fence that hides entries', async () => {
    const project = await newProject('fenced');
    succeeded(await project.ctx(['add', 'decision', 'Below the fence', ...DECISION_FIELDS]));
    const text = project.read('DECISIONS.md');
    fs.writeFileSync(project.file('DECISIONS.md'), text.replace(/\n(## \[[^\]]+\] Below)/, '\n```sh\nls\n\n$1'));
    const line = project.read('DECISIONS.md').split('\n').indexOf('```sh') + 1;
    assert.ok(line > 0);
    for (const command of [['list'], ['search', 'fence'], ['agent']]) {
      const { stdout, stderr } = succeeded(await project.ctx(command));
      assert.ok(!stdout.includes('Below the fence'), 'it is hidden');
      assert.match(
        stderr,
        new RegExp(`warning: \\S+DECISIONS\\.md:${line}: This code fence is never closed`),
        command[0],
      );
    }
    fs.writeFileSync(project.file('DECISIONS.md'), text);
    assert.equal(succeeded(await project.ctx(['list', 'decision'])).stderr, '');
  });

  it("registering under another client's name warns that its token is revoked, but re-registering does not", async () => {
    const first = await newProject('taken');
    await connect(first, hub, ['--client', 'ada@laptop']);
    const tokenFile = `${hub.dataDir}/admin.token`;
    const register = (project: CliProject, ...more: string[]): ReturnType<CliProject['ctx']> =>
      project.ctx(['connection', 'register', hub.address, '--token-file', tokenFile, ...more]);
    assert.doesNotMatch(succeeded(await register(first)).stderr, /already registered/);
    const second = await newProject('taken');
    const { stderr } = succeeded(await register(second, '--client', 'ada@laptop'));
    assert.match(stderr, /warning: ada@laptop was already registered for project taken.*--client <name>/);
    const json = succeeded(await register(first, '--client', 'ada@laptop', '--json')).stdout;
    assert.equal((JSON.parse(json) as { replaced: boolean }).replaced, false, 'this folder had it before');
    assert.doesNotMatch(succeeded(await register(second, '--client', 'bob@laptop')).stderr, /already registered/);
  });

  it('a task with conflicting priorities in its title and a flag is rejected, and nothing is written', async () => {
    const project = await newProject('tagged');
    const before = project.read('TASKS.md');
    const both = await project.ctx(['add', 'task', 'Rotate the key #priority:low', '--priority', 'high']);
    assert.equal(both.code, 65);
    assert.match(both.stderr, /already has #priority:low.*--priority/);
    assert.equal(project.read('TASKS.md'), before);
    succeeded(await project.ctx(['add', 'task', 'Rotate the key #priority:low']));
    assert.match(project.read('TASKS.md'), /Rotate the key #priority:low #added:\S+ </);
  });

  it('entries too old for the Markdown export are found by show and search, and listed with --all', async () => {
    const count = 1_600;
    const reader = await newProject('reader');
    await connect(reader, hub);
    await hub.stop();
    const first = JSON.parse(succeeded(await reader.ctx(['list', '--json'])).stdout) as { entries: unknown[] };
    assert.equal(first.entries.length, 0);
    await fillLog(hub.dataDir, 1, count, (number) => ({
      id: `old-${number}.`,
      type: 'learning',
      content: `Number ${number} of many`,
      origin: 'writer',
      client: 'w@w',
      timestamp: '2026-01-31T09:30:00Z',
    }));
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    succeeded(await reader.ctx(['connection', 'sync']));
    assert.ok(!reader.read('hub/learnings.md').includes('Number 1 of many'));

    assert.match(succeeded(await reader.ctx(['show', 'old-1.'])).stdout, /^Number 1 of many$/m);
    assert.match(succeeded(await reader.ctx(['show', 'old-1600.'])).stdout, /^file: +\S*learnings\.jsonl:\d+$/m);
    assert.match(succeeded(await reader.ctx(['search', 'Number', '1'])).stdout, /^old-1\. /m);
    assert.equal(succeeded(await reader.ctx(['search', '--all-words', 'man'])).stdout.split('\n').length - 1, count);
    const listed = async (...more: string[]): Promise<number> =>
      succeeded(await reader.ctx(['list', ...more])).stdout.split('\n').length - 1;
    assert.equal(await listed('--all'), count);
    assert.ok((await listed()) < count);
  });
});
