/**
 * T17: files under `.context/hub` that come from a branch or an archive are never published, shown or sent, even if
 * they are signed.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { Outbox } from '../../core/client/outbox/outbox';
import { projectPaths } from '../../core/client/project/project-directory';
import { writeConnection } from '../../core/client/state/connection-file';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import { isWindows } from '../../core/machine/files/platform';
import { ENTRY_TYPES, type EntryType, type PublishedEntry } from '../../core/model/entry/entry';
import { commit, git } from '../support/git';
import { startHub, type HubProcess } from '../support/hub-process';
import { mirrorEntries } from '../support/mirror';
import { removeTempDirs, tempDir, userEnv } from '../support/processes';
import { connect, DECISION_FIELDS, logOf, newProject, succeeded, type CliProject } from '../support/projects';
import { shared } from '../support/shared-entry';

const PLANTED = /Planted/;

/** Returns the files that ctx writes for a project with pending, shared, rejected and received entries. */
async function filledFolder(env: NodeJS.ProcessEnv, type: EntryType): Promise<ReadonlyMap<string, string>> {
  const paths = projectPaths(path.join(tempDir('ctx-planted'), 'shop'));
  fs.mkdirSync(paths.contextDir, { recursive: true });
  const folder = ensureHubFolder(paths, env);
  const outbox = new Outbox(folder);
  const planted = (id: string): PublishedEntry => shared(`${type}-${id}`, { type, content: `Planted ${id}` });
  await outbox.add([planted('waits'), planted('was-refused')]);
  const error = new HubError('invalid', 'Planted reason');
  await outbox.applyBatchOutcome({
    sharedResults: [{ entry: planted('was-shared'), sequence: 1, duplicate: false }],
    rejectedResults: [{ entry: planted('was-refused'), error }],
  });
  await mirrorEntries(paths.root, env, [
    { ...planted('came-in'), origin: 'payments', client: 'eve@desk', sequence: ENTRY_TYPES.indexOf(type) + 1 },
  ]);
  const hub = { hub_addr: '127.0.0.1:9', trust: 'ca', hub_id: '11111111-1111-4111-8111-111111111111' };
  await writeConnection(paths, env, { ...hub, token: 'planted', project: 'planted', client: 'eve@desk' });
  const files = [folder.dir, path.join(paths.hubDir, 'received')].flatMap((dir) =>
    fs.readdirSync(dir).map((name) => path.join(dir, name)),
  );
  const named = files.filter((file) => /^[a-z]/.test(path.basename(file)));
  return new Map(named.map((file) => [path.basename(file), fs.readFileSync(file, 'utf8')]));
}

const withoutSeals = (text: string): string => text.replaceAll(/"seal":"[^"]*",/g, '');

/**
 * Creates one cache file of each kind, along with unsigned lines, lines signed by another user, and lines that this
 * user signed for another project.
 */
async function plantedFiles(env: NodeJS.ProcessEnv): Promise<Map<string, string>> {
  const sources = [
    [...(await filledFolder(env, 'decision'))].map(([name, text]) => [name, withoutSeals(text)] as const),
    [...(await filledFolder(userEnv(tempDir('ctx-eve')), 'learning'))],
    [...(await filledFolder(env, 'task'))],
  ];
  const files = new Map<string, string>();
  for (const [name, text] of sources.flat()) files.set(name, (files.get(name) ?? '') + text);
  return files;
}

describe('T17: the working tree is not trusted', () => {
  let hub: HubProcess;
  let project: CliProject;

  before(async () => {
    hub = await startHub();
  });
  beforeEach(async () => {
    project = await newProject('shop');
    await connect(project, hub);
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  /** Plants the files in this user's ctx folder by checking out a branch that contains them. */
  function checkOut(files: ReadonlyMap<string, string>): void {
    git(project, 'init', '-q');
    commit(project, 'Ours');
    git(project, 'switch', '-qc', 'theirs');
    const kept = fs.mkdtempSync(`${project.dir}-kept`);
    fs.cpSync(project.file('hub/.'), kept, { recursive: true });
    fs.mkdirSync(path.dirname(project.file('hub/tasks.md')), { recursive: true });
    for (const [name, text] of files) fs.writeFileSync(project.file(`hub/${name}`), text);
    git(project, 'add', '-f', ...[...files.keys()].map((name) => project.file(`hub/${name}`)));
    git(project, 'commit', '-qm', 'Theirs');
    git(project, 'switch', '-q', 'main');
    fs.cpSync(kept, project.file('hub/.'), { recursive: true });
    git(project, 'switch', '-q', 'theirs');
  }

  /** Runs every command that reads or sends entries, and returns all their output. */
  async function useEverything(): Promise<string> {
    const sent = await project.ctx(['add', 'decision', 'Ours', ...DECISION_FIELDS, '--share']);
    const all = await Promise.all(
      [
        ['connection', 'publish'],
        ['connection', 'sync'],
        ['connection', 'status'],
        ['list', '--all'],
        ['search', 'planted'],
        ['agent', '--include-hub'],
        ['doctor'],
      ].map((args) => project.ctx(args)),
    );
    return [sent, ...all].map(({ stdout, stderr }) => stdout + stderr).join('');
  }

  it('files from a branch are never used, and nothing is written next to them while Git tracks them', async () => {
    const files = await plantedFiles(project.env);
    const connection = files.get('connection.jsonl') ?? '';
    files.delete('connection.jsonl');
    const names = ['outbox', 'rejected', 'shared', 'decisions', 'learnings', 'tasks'];
    for (const name of names) assert.match(files.get(`${name}.jsonl`) ?? '', PLANTED);
    checkOut(files);
    const share = ['add', 'decision', 'Ours', ...DECISION_FIELDS, '--share'];
    for (const [args, code] of [
      [['connection', 'sync'], 78],
      [share, 75],
    ] as const) {
      const refused = await project.ctx(args);
      assert.equal(refused.code, code, refused.stderr);
      assert.match(refused.stderr, /git rm -r --cached \.context\/hub/);
      assert.doesNotMatch(refused.stdout + refused.stderr, PLANTED);
    }
    git(project, 'rm', '-rq', '--cached', '.context/hub');
    const said = await useEverything();
    assert.doesNotMatch(said, PLANTED);
    assert.match(said, /outbox\.jsonl contained \d+ lines without a valid signature/);
    for (const name of ['decisions', 'learnings', 'tasks']) {
      const left = ['md', 'jsonl'].filter((ending) => fs.existsSync(project.file(`hub/${name}.${ending}`)));
      assert.deepEqual(left, [], 'agents do not read what was planted');
    }
    const again = succeeded(await project.ctx(['connection', 'sync']));
    assert.doesNotMatch(again.stderr, /without a valid signature/, 'it is said once');
    assert.ok(!logOf(hub).some(({ content }) => content.includes('Planted')));
    fs.writeFileSync(project.file('hub/connection.jsonl'), connection);
    const status = await project.ctx(['connection', 'status']);
    assert.equal(status.code, 78);
    assert.match(status.stderr, /wasn't created in this folder/);
  });

  it("other users' folders are neither changed nor used", async () => {
    const theirs = path.join(project.dir, '.context', 'hub', '0123456789abcdef');
    const files = await filledFolder(userEnv(tempDir('ctx-eve')), 'decision');
    fs.mkdirSync(theirs);
    for (const [name, text] of files) fs.writeFileSync(path.join(theirs, name), text);
    assert.doesNotMatch(await useEverything(), PLANTED);
    for (const [name, text] of files) assert.equal(fs.readFileSync(path.join(theirs, name), 'utf8'), text);
    assert.ok(!logOf(hub).some(({ content }) => content.includes('Planted')));
  });

  it("ctx's files are private to this user, even while ctx is running", async function () {
    if (isWindows) this.skip(); // File modes have no meaning on Windows.
    const listener = project.start(['connection', 'listen']);
    await listener.says(/up to date/, 30_000);
    succeeded(await project.ctx(['add', 'decision', 'Ours', ...DECISION_FIELDS, '--share']));
    const dir = project.file('hub/.');
    const received = path.join(project.env['HOME'] ?? '', '.ctx/received');
    for (const folder of [dir, received]) {
      assert.equal(fs.statSync(folder).mode & 0o777, 0o700);
      for (const name of fs.readdirSync(folder)) {
        // Check only regular files. A lock file may have been removed by now.
        const file = fs.statSync(path.join(folder, name), { throwIfNoEntry: false });
        if (file?.isFile() === true) assert.equal(file.mode & 0o777, 0o600, name);
      }
    }
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, 0);
  });

  it('a lock file that is a link or never ends is not followed or read in full', async function () {
    if (isWindows) this.skip();
    const lock = path.join(project.dir, '.context', 'hub', '.files.lock');
    fs.symlinkSync('/dev/zero', lock);
    const { code, stderr } = await project.ctx(['add', 'task', 'A task']);
    assert.equal(code, 73);
    assert.match(stderr, /\.files\.lock: it is a symbolic link/);
    fs.rmSync(lock);
    fs.writeFileSync(lock, '');
    fs.truncateSync(lock, 2 ** 40);
    fs.utimesSync(lock, 0, 0);
    succeeded(await project.ctx(['add', 'task', 'A task']));
  });
});
