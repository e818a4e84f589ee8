/** Pending entries aren't lost when the user moves the project folder, replaces the key or runs `git clean`. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../../../core/base/errors';
import { Outbox } from '../../../../core/client/outbox/outbox';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { git } from '../../../support/git';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { hasGit, isWine, removeTempDirs, until } from '../../../support/processes';
import {
  connect,
  DECISION_FIELDS,
  logOf,
  newProject,
  projectAt,
  succeeded,
  type CliProject,
} from '../../../support/projects';
import { shareEntries } from '../../../support/send-entries';
import { shared } from '../../../support/shared-entry';

describe('a connected project', () => {
  let hub: HubProcess;
  let project: CliProject;

  beforeEach(async () => {
    hub = await startHub();
    project = await newProject('shop');
    await connect(project, hub);
    await hub.stop();
    assert.equal((await project.ctx(['add', 'decision', 'Waits', ...DECISION_FIELDS, '--share'])).code, 75);
  });
  after(removeTempDirs);

  const restart = async (): Promise<void> => {
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
  };
  const titles = (): string[] => logOf(hub).map(({ content }) => content.split('\n')[0] ?? '');

  it('asks once after a move whether to bring along the connection and pending entries', async () => {
    const dir = `${project.dir}-moved`;
    fs.renameSync(project.dir, dir);
    const moved = projectAt(dir, String(project.env['HOME']));
    const question = await moved.ctx(['connection', 'sync']);
    assert.equal(question.code, 78);
    assert.match(question.stderr, /was connected to a hub at its previous location, .*shop\. .*ctx connection move/);
    await restart();
    assert.match(succeeded(await moved.ctx(['connection', 'move'])).stdout, /Project shop is now connected to 127/);
    succeeded(await moved.ctx(['connection', 'sync']));
    assert.deepEqual(titles(), ['Waits']);
    assert.match(succeeded(await moved.ctx(['connection', 'move'])).stdout, /already connected/);
    const folders = fs.readdirSync(path.join(dir, '.context', 'hub')).filter((name) => !/^\.|^received$/.test(name));
    assert.deepEqual(folders, [path.basename(path.dirname(moved.file('hub/connection.jsonl')))]);
    await hub.stop();
  });

  it('keeps rejected entries after a move, because they may exist nowhere else', async () => {
    const refused = shared('refused', { content: 'Only here' });
    const outbox = new Outbox(ensureHubFolder(projectPaths(project.dir), project.env));
    await outbox.add([refused]);
    await outbox.applyBatchOutcome({
      sharedResults: [],
      rejectedResults: [{ entry: refused, error: new HubError('invalid', 'No') }],
    });
    const dir = `${project.dir}-moved`;
    fs.renameSync(project.dir, dir);
    const moved = projectAt(dir, String(project.env['HOME']));
    succeeded(await moved.ctx(['connection', 'move']));
    assert.match(moved.read('hub/rejected.jsonl'), /Only here/);
  });

  it('shares nothing twice after registering under another name', async () => {
    await restart();
    succeeded(await project.ctx(['connection', 'publish']));
    await connect(project, hub, ['--project', 'store']);
    assert.doesNotMatch(succeeded(await project.ctx(['connection', 'sync'])).stderr, /restored/);
    assert.deepEqual(titles(), ['Waits']);
    await hub.stop();
  });

  it('sends pending entries when given nothing else to share, as "Send Pending Entries" does', async () => {
    await restart();
    await shareEntries(project.dir, [], { env: project.env });
    assert.deepEqual(titles(), ['Waits']);
    await hub.stop();
  });

  it('lists pending entries and how to send them when it registers after losing its key, as in a rebuilt container', async () => {
    fs.rmSync(path.join(String(project.env['HOME']), '.ctx'), { recursive: true });
    await restart();
    const register = ['connection', 'register', hub.address, '--token-file', path.join(hub.dataDir, 'admin.token')];
    const { stderr } = succeeded(await project.ctx(register));
    const [, file = ''] = /1 entry is queued in (\S+), .*ctx share --from/.exec(stderr) ?? [];
    assert.doesNotMatch(stderr, /Waits/);
    const from = ['connection', 'publish', '--from', file];
    assert.match(succeeded(await project.ctx([...from, '--dry-run'])).stdout, /^\S+ {2}decision {4}Waits\n$/);
    assert.deepEqual(titles(), []);
    succeeded(await project.ctx(from));
    assert.deepEqual(titles(), ['Waits']);
    assert.doesNotMatch(succeeded(await project.ctx(register)).stderr, /queued in/);
    await hub.stop();
  });

  it('stays connected and rewrites pending entries if Git cleans it while a client is running (needs Git, and Wine cannot delete a watched folder)', async function () {
    if (!hasGit || isWine) this.skip();
    const listener = project.start(['connection', 'listen']);
    await listener.says(/Next attempt/, 30_000);
    git(project, 'init', '-q');
    git(project, 'add', '-A');
    const outbox = project.file('hub/outbox.jsonl');
    git(project, 'clean', '-fdXq');
    await until('the outbox is back', () => fs.existsSync(outbox) && fs.readFileSync(outbox, 'utf8').includes('Waits'));
    await restart();
    await until('it was sent', () => titles().includes('Waits'), 30_000);
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, 0);
    await hub.stop();
  });
});
