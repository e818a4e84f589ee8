/**
 * Each pending entry is either sent exactly once or reported to the user, even if the user folder is damaged or a
 * command that uses the folder fails.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { mock } from 'node:test';
import { Outbox } from '../../../../core/client/outbox/outbox';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { useManualClock } from '../../../support/clocks';
import { MemoryDisks } from '../../../support/faults/memory-disks';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { ctx, removeTempDirs, tempDir } from '../../../support/processes';
import {
  connect,
  DECISION_FIELDS,
  logOf,
  newProject,
  projectAt,
  succeeded,
  type CliProject,
} from '../../../support/projects';
import { scaled } from '../../../support/scale';
import { shared } from '../../../support/shared-entry';

const KILLER = path.resolve('test/support/faults/kill-at-step.cjs');

describe('the user folder', function () {
  this.timeout(scaled(60_000, 1_800_000));
  let hub: HubProcess;
  let colleague: CliProject;

  before(async () => {
    hub = await startHub({ args: ['--no-rate-limit'] });
    colleague = await newProject('billing');
    await connect(colleague, hub);
    await share(colleague, 'Timestamps are in UTC');
  });
  afterEach(() => mock.restoreAll());
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  async function share(project: CliProject, title: string): Promise<void> {
    succeeded(await project.ctx(['add', 'decision', title, ...DECISION_FIELDS, '--share']));
  }
  async function connected(name: string, home?: string): Promise<CliProject> {
    const project = projectAt((await newProject(name)).dir, home);
    await connect(project, hub);
    return project;
  }
  /** Queues an entry as if it had been shared while the hub was offline. */
  const promise = ({ dir, env }: CliProject, id: string): Promise<unknown> =>
    new Outbox(ensureHubFolder(projectPaths(dir), env)).add([shared(id)]);
  const idsOf = (project: string): string[] => logOf(hub).flatMap(({ id, origin }) => (origin === project ? [id] : []));
  const cleanLikeGit = (project: CliProject): void => fs.rmSync(project.file('hub'), { recursive: true });
  const finds = async (project: CliProject, words: string): Promise<void> =>
    assert.match(succeeded(await project.ctx(['search', words])).stdout, new RegExp(words));

  const stopClock = useManualClock();

  it('survives a command being killed before each of its file changes', async () => {
    const project = await connected('killed');
    const env = { ...project.env, NODE_OPTIONS: `--require ${JSON.stringify(KILLER)}` };
    const promised: string[] = [];
    for (let step = scaled(13, 1), isKilled = true; isKilled; step += scaled(59, 1)) {
      promised.push(`step-${step}`);
      await promise(project, `step-${step}`);
      await share(colleague, `News ${step}`);
      const { code, signal } = await ctx(['sync'], {
        cwd: project.dir,
        env: { ...env, CTX_KILL_AT_STEP: String(step) },
      });
      // On Windows, a process that kills itself exits with 1.
      isKilled = process.platform === 'win32' ? code === 1 : signal === 'SIGKILL';
      // A read waits only a second for the hub, which a busy machine can exceed.
      const clock = stopClock();
      const { stdout, stderr } = succeeded(await project.ctx(['search', `"News ${step}"`]));
      clock.resume();
      assert.equal(stderr, '');
      assert.match(stdout, new RegExp(`News ${step}`));
      assert.deepEqual(idsOf('killed'), promised);
    }
    assert.ok(promised.length > 2, 'it was killed');
  });

  it('has a corrupt database', async () => {
    const project = await connected('damaged');
    await finds(project, 'Timestamps');
    await promise(project, 'waits');
    const received = path.join(String(project.env['HOME']), '.ctx', 'received');
    for (const name of fs.readdirSync(received)) fs.truncateSync(path.join(received, name), 5_000);
    const { stdout, stderr } = succeeded(await project.ctx(['search', 'Timestamps']));
    assert.match(stderr, /was corrupt\. ctx will rebuild it/);
    assert.match(stdout, /Timestamps/);
    assert.deepEqual(idsOf('damaged'), ['waits']);
  });

  it('is on a network drive without hard links, and Git cleans the project', async () => {
    const home = tempDir('ctx-user');
    const { linkSync } = fs;
    const refusing = mock.method(fs, 'linkSync', (from: string, to: string) => {
      if (![from, to].some((file) => file.startsWith(home))) return linkSync(from, to);
      throw Object.assign(new Error('operation not permitted'), { code: 'EPERM' });
    });
    const project = await connected('network', home);
    for (const id of ['waits', 'waits-too']) await promise(project, id);
    cleanLikeGit(project);
    await finds(project, 'Timestamps');
    assert.deepEqual(idsOf('network'), ['waits', 'waits-too']);
    assert.ok(refusing.mock.calls.some(({ error }) => error !== undefined));
  });

  it('is on a separate disk that is full (Linux, as root)', async function () {
    const disks = new MemoryDisks(4);
    let home: string;
    try {
      home = disks.folder('home');
    } catch {
      return this.skip();
    }
    try {
      const project = await connected('full', home);
      await finds(project, 'Timestamps');
      await promise(project, 'before');
      disks.fill('home');
      await share(colleague, 'Money is in cents');
      const { stdout, stderr } = succeeded(await project.ctx(['search', 'Timestamps']));
      assert.match(stdout, /Timestamps/);
      assert.match(stderr, /space|full/);
      await promise(project, 'meanwhile');
      disks.free('home');
      await finds(project, 'Money');
      assert.deepEqual(idsOf('full'), ['before', 'meanwhile']);
    } finally {
      disks.remove();
    }
  });

  it('is deleted and the project is a fresh clone: status lists the entries that were never shared', async () => {
    const project = await connected('rebuilt');
    await share(project, 'Was shared');
    succeeded(await project.ctx(['add', 'decision', 'Never arrived', ...DECISION_FIELDS]));
    cleanLikeGit(project);
    for (const status of [['status'], ['connection', 'status']]) {
      const rebuilt = projectAt(project.dir);
      await connect(rebuilt, hub);
      assert.match((await rebuilt.ctx(status)).stdout, /1 entry was never shared.*\n.*Never arrived/);
    }
  });
});
