/**
 * Tests `ctx init --json`, `task done`, `connection unregister` and `publish --from` the way a script would use them.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { logEntries } from '../../support/hub-log';
import { startHub, type HubProcess } from '../../support/hub-process';
import { ctx, removeTempDirs, tempDir, userEnv, withSlashes } from '../../support/processes';
import { connect, DECISION_FIELDS, newProject, projectAt, succeeded } from '../../support/projects';

describe('miscellaneous commands', () => {
  let hub: HubProcess;
  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('init --json lists the files it created, and none on a second run', async () => {
    const project = projectAt(tempDir('ctx-init'));
    const first = succeeded(await project.ctx(['init', '--json'])).stdout;
    const made = JSON.parse(first) as { schemaVersion: number; kind: string; created: string[] };
    assert.deepEqual([made.schemaVersion, made.kind, made.created.length], [1, 'initialized', 4]);
    for (const file of made.created) assert.ok(fs.existsSync(file));
    const again = JSON.parse(succeeded(await project.ctx(['init', '--json'])).stdout) as typeof made;
    assert.deepEqual(again.created, []);
  });

  it('task done, skip and reopen change one checkbox in TASKS.md, and list the candidates if several tasks match', async () => {
    const project = await newProject('busy');
    for (const title of ['Write the guide', 'Write the notes']) succeeded(await project.ctx(['add', 'task', title]));
    const before = project.read('TASKS.md');
    const several = await project.ctx(['task', 'done', 'write']);
    assert.deepEqual([several.code, several.stdout], [64, '']);
    assert.match(several.stderr, /2 tasks match "write"[\s\S]*Write the guide\n[\s\S]*Write the notes/);
    assert.equal((await project.ctx(['task', 'done', 'nothing of the kind'])).code, 65);
    assert.equal(project.read('TASKS.md'), before);
    const done = succeeded(await project.ctx(['task', 'done', 'the', 'guide'])).stdout;
    assert.match(withSlashes(done), /^Done: Write the guide \(\.context\/TASKS\.md:\d+\)\n$/);
    assert.equal(project.read('TASKS.md'), before.replace('[ ] Write the guide', '[x] Write the guide'));
    assert.match(succeeded(await project.ctx(['task', 'done', 'guide'])).stdout, /^Already done/);
    succeeded(await project.ctx(['task', 'reopen', 'guide']));
    assert.equal(project.read('TASKS.md'), before);
  });

  it('commands report a deleted working directory (needs a POSIX shell)', async function () {
    if (process.platform === 'win32') this.skip();
    const cwd = tempDir('ctx-gone');
    const wrap = ['sh', '-c', 'rmdir "$PWD" && exec "$@"', 'sh'];
    const { code, stdout, stderr } = await ctx(['list'], { cwd, env: userEnv(tempDir('ctx-user')), wrap });
    assert.deepEqual([code, stdout], [74, '']);
    assert.equal(stderr, 'ctx: Cannot read the current folder: no such file or folder.\n');
  });

  it('unregister removes the connection, keeps shared and pending entries, and explains how to revoke the token', async () => {
    const project = await newProject('leaving');
    await connect(project, hub);
    succeeded(await project.ctx(['add', 'decision', 'Shared', ...DECISION_FIELDS, '--share']));
    const { stdout, stderr } = succeeded(await project.ctx(['connection', 'unregister', '--json']));
    const answer = JSON.parse(stdout) as { kind: string; removed: boolean; client_id: string };
    assert.deepEqual([answer.kind, answer.removed], ['unregistered', true]);
    assert.ok(stderr.includes(`ctx hub client revoke ${answer.client_id}`));
    assert.ok(!fs.existsSync(project.file('hub/connection.jsonl')));
    assert.match(project.read('hub/shared.jsonl'), /Shared/);
    assert.equal((await project.ctx(['add', 'decision', 'Afterwards', ...DECISION_FIELDS, '--share'])).code, 75);
    assert.equal((await project.ctx(['connection', 'status'])).code, 78);
    assert.match(succeeded(await project.ctx(['connection', 'unregister'])).stdout, /was not connected/);
    await connect(project, hub);
    succeeded(await project.ctx(['connection', 'publish']));
    const own = logEntries(hub.dataDir).filter(({ origin }) => origin === 'leaving');
    assert.deepEqual(
      own.map(({ content }) => content.split('\n')[0]),
      ['Shared', 'Afterwards'],
    );
  });

  it("publish --from sends this project's entries from a log or rejected list once, skips others, and reports invalid lines", async () => {
    const project = await newProject('restoring');
    await connect(project, hub);
    const file = path.join(project.dir, 'lines.jsonl');
    const line = (id: string, origin?: string): string =>
      JSON.stringify({ id, type: 'learning', content: `From ${id}`, timestamp: '2026-01-31T09:30:00Z', origin });
    const inside = JSON.stringify({
      entry: JSON.parse(line('in-1')) as object,
      code: 'disk_full',
      message: 'x',
      at: 'y',
    });
    fs.writeFileSync(
      file,
      `${[line('f-1', 'restoring'), line('f-2', 'somebody'), inside, line('f-1', 'restoring')].join('\n')}\n`,
    );
    for (const round of [1, 2]) {
      const { stderr } = succeeded(await project.ctx(['connection', 'publish', '--from', file]));
      assert.match(stderr, /Skipped 1 entry from other projects/, `round ${round}`);
    }
    const own = logEntries(hub.dataDir).filter(({ origin }) => origin === 'restoring');
    assert.deepEqual(
      own.map(({ id }) => id),
      ['f-1', 'in-1'],
    );
    fs.appendFileSync(file, '{"half\n');
    const bad = await project.ctx(['connection', 'publish', '--from', file]);
    assert.equal(bad.code, 65);
    assert.match(bad.stderr, /line 5, is not valid JSON/);
    assert.equal((await project.ctx(['connection', 'publish', '--from', 'nowhere'])).code, 74);
  });
});
