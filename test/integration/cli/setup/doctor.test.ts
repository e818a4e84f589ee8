/**
 * Tests the machine and project checks in `ctx doctor`. All checks must pass after a fresh setup, and every possible
 * problem must be reported.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { makeConnection } from '../../../support/connection';
import { FakeHub } from '../../../support/fake-hub';
import { git } from '../../../support/git';
import { ctx, CTX, hasGit, removeTempDirs, tempDir, userEnv } from '../../../support/processes';
import { DECISION_FIELDS, newProject, projectAt, type CliProject } from '../../../support/projects';

interface Answer {
  readonly schemaVersion: number;
  readonly kind: string;
  readonly ok: boolean;
  readonly first: string | null;
  readonly next: string | null;
  readonly checks: readonly { name: string; status: string; message: string }[];
}

async function doctor(project: CliProject): Promise<{ code: number | null; answer: Answer }> {
  const { code, stdout } = await project.ctx(['doctor', '--json']);
  return { code, answer: JSON.parse(stdout) as Answer };
}

async function finds(project: CliProject, first: string, code: number, next: RegExp): Promise<void> {
  const found = await doctor(project);
  assert.deepEqual([found.answer.first, found.code], [first, code], JSON.stringify(found.answer.checks, null, 1));
  assert.match(found.answer.next ?? '', next);
}

describe('ctx doctor', () => {
  after(removeTempDirs);

  it('passes on a fresh install, both outside a project and after ctx init in a repository', async () => {
    const dir = path.join(tempDir('ctx-fresh'), 'fresh');
    fs.mkdirSync(path.join(dir, '.git'), { recursive: true });
    const project = projectAt(dir);
    project.env['PATH'] = '';
    for (const step of ['before', 'after']) {
      if (step === 'after') assert.equal((await project.ctx(['init'])).code, 0);
      const { code, answer } = await doctor(project);
      assert.deepEqual(
        [code, answer.ok, answer.first, answer.kind, answer.schemaVersion],
        [0, true, null, 'doctor', 1],
      );
    }
    const { code, stdout } = await project.ctx(['doctor']);
    assert.equal(code, 0);
    assert.match(stdout, /No problems found\.\n$/);
  });

  it('changes nothing', async () => {
    const project = await newProject('alpha');
    const files = (): string[] => fs.readdirSync(project.dir, { recursive: true, encoding: 'utf8' }).sort();
    const before = files();
    await doctor(project);
    assert.deepEqual(files(), before);
    assert.ok(!fs.existsSync(path.join(String(project.env['HOME']), '.ctx')));
  });

  it('git: a file in .context/hub is already committed (needs Git)', async function () {
    if (!hasGit) this.skip();
    const project = await newProject('alpha');
    git(project, 'init', '-q');
    await makeConnection(project, {});
    git(project, 'add', '-f', '.context/hub');
    await finds(project, 'git', 78, /git rm -r --cached/);
  });

  it('key file: corrupt, or accessible to other users', async function () {
    const fake = new FakeHub();
    const project = await newProject('alpha');
    try {
      await makeConnection(project, { hub_addr: await fake.listen() });
      const key = path.join(String(project.env['HOME']), '.ctx', '.ctx.key');
      assert.equal((await doctor(project)).code, 0);
      if (process.platform !== 'win32') {
        fs.chmodSync(key, 0o644);
        await finds(project, 'key file', 78, /chmod 600/);
        fs.chmodSync(key, 0o600);
      }
      fs.writeFileSync(key, 'short');
      await finds(project, 'key file', 78, /[Rr]egister again/);
    } finally {
      await fake.close();
    }
  });

  it('connection: signed with another key', async () => {
    const project = await newProject('alpha');
    await makeConnection(project, {});
    const other = await newProject('beta');
    await makeConnection(other, {});
    fs.copyFileSync(other.file('hub/connection.jsonl'), project.file('hub/connection.jsonl'));
    await finds(project, 'connection', 78, /[Rr]egister again/);
  });

  it('permissions: the user folder is blocked, or accessible to other users', async () => {
    const project = await newProject('alpha');
    const home = path.join(String(project.env['HOME']), '.ctx');
    fs.writeFileSync(home, '');
    await finds(project, 'permissions', 73, /Move or rename it/);
    fs.rmSync(home);
    if (process.platform === 'win32') return;
    fs.mkdirSync(home);
    fs.chmodSync(home, 0o755);
    const { code, answer } = await doctor(project);
    assert.deepEqual([code, answer.first], [0, 'permissions']);
    assert.match(answer.next ?? '', /chmod 700/);
  });

  it('local hub: its file cannot be read', async () => {
    const project = await newProject('alpha');
    // Replace the file with a folder, because root can read a file regardless of its mode.
    const dataDir = tempDir('ctx-unreadable');
    fs.mkdirSync(path.join(dataDir, 'hub.json'));
    project.env['CTX_HUB_DATA_DIR'] = dataDir;
    await finds(project, 'local hub', 73, /run "ctx doctor" again/);
  });

  it('context files: read-only, a link, not UTF-8, or invalid', async () => {
    const project = await newProject('alpha');
    const file = project.file('DECISIONS.md');
    fs.chmodSync(file, 0o444);
    await finds(project, 'context files', 73, /chmod u\+w/);
    fs.chmodSync(file, 0o644);
    fs.writeFileSync(file, Buffer.from([0xff, 0xfe, 0xff]));
    await finds(project, 'context files', 65, /Fix that file/);
    fs.writeFileSync(file, '# Decisions\n\n## [2026-01-31-120000] Half a decision\n\n**Context**: tbd\n');
    const { code, answer } = await doctor(project);
    assert.deepEqual([code, answer.first], [0, 'context files']);
    fs.rmSync(file);
    if (process.platform === 'win32') return;
    fs.symlinkSync('/dev/null', file);
    await finds(project, 'context files', 73, /real file/);
  });

  it('disk: full (a small dedicated file system; root only)', async function () {
    const mount = tempDir('ctx-tiny');
    const isRoot = process.getuid?.() === 0;
    if (!isRoot || spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=512k', 'tmpfs', mount]).status !== 0) {
      this.skip(); // Needs root, and a container that allows mounts.
    }
    try {
      const env = userEnv(tempDir('ctx-user'), { CTX_HOME: mount });
      const { code, stdout } = await ctx(['doctor', '--json'], { cwd: tempDir('ctx-nowhere'), env });
      const answer = JSON.parse(stdout) as Answer;
      assert.deepEqual([code, answer.checks.find(({ status }) => status === 'failed')?.name], [74, 'disk']);
    } finally {
      spawnSync('umount', [mount]);
    }
  });

  it('outbox: reports pending and rejected entries', async () => {
    const project = await newProject('alpha');
    assert.equal((await project.ctx(['add', 'decision', 'Waits', ...DECISION_FIELDS, '--share'])).code, 75);
    const { code, answer } = await doctor(project);
    assert.deepEqual([code, answer.first], [0, 'outbox']);
    assert.match(answer.next ?? '', /ctx sync/);
  });

  it('command: another ctx comes first on PATH', async () => {
    const project = await newProject('alpha');
    const [name, script] =
      process.platform === 'win32'
        ? ['ctx.cmd', `@"${process.execPath}" "${CTX}" %*`]
        : ['ctx', `#!/bin/sh\nexec '${CTX}'`];
    const ours = tempDir('ctx-ours');
    const theirs = tempDir('ctx-theirs');
    fs.writeFileSync(path.join(ours, name), script, { mode: 0o755 });
    fs.writeFileSync(path.join(theirs, name), 'something else', { mode: 0o755 });
    project.env['PATH'] = [ours, theirs].join(path.delimiter);
    assert.equal((await doctor(project)).answer.first, null);
    project.env['PATH'] = [theirs, ours].join(path.delimiter);
    await finds(project, 'command', 0, /ctx-hub/);
    const { answer } = await doctor(project);
    assert.ok(answer.checks.find((check) => check.name === 'command')?.message.includes(path.join(theirs, name)));
  });

  it('clock: warns about one hour of skew, and reports the offset', async () => {
    const fake = new FakeHub();
    fake.clockAheadMs = 3_600_000;
    const project = await newProject('alpha');
    try {
      await makeConnection(project, { hub_addr: await fake.listen() });
      const { code, answer } = await doctor(project);
      const clock = answer.checks.find(({ name }) => name === 'clock');
      assert.deepEqual([code, clock?.status], [0, 'warning']);
      assert.match(clock?.message ?? '', /3(?:599|600|601) s behind the hub's/);
    } finally {
      await fake.close();
    }
  });

  it('auth: sends no requests to a different hub at the same address', async () => {
    const fake = new FakeHub('22222222-2222-4222-8222-222222222222');
    const project = await newProject('alpha');
    try {
      await makeConnection(project, { hub_addr: await fake.listen() });
      const { code, answer } = await doctor(project);
      const refused = answer.checks.find(({ status }) => status === 'failed');
      assert.equal(code, 77);
      assert.match(refused?.message ?? '', /has a different ID/);
    } finally {
      await fake.close();
    }
  });
});
