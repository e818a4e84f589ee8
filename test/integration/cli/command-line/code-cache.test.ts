/** Commands cache their compiled code, but the state of the cache never affects their output. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git } from '../../../support/git';
import { startHub } from '../../../support/hub-process';
import { CTX, ctx, removeTempDirs, tempDir } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded, type CliProject } from '../../../support/projects';

const listCacheFiles = (folder: string): string[] => fs.readdirSync(folder).filter((name) => name.endsWith('.v8'));

describe('the code cache', () => {
  let shop: CliProject;
  let folder: string;

  /** Returns the environment of a real user, without the cache folder that the tests share. */
  const asUser = (more: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv => ({
    ...shop.env,
    NODE_OPTIONS: '',
    CTX_CODE_CACHE: undefined,
    ...more,
  });
  async function searches(env = asUser(), program = CTX): Promise<void> {
    const { stdout } = succeeded(await ctx(['search', 'timestamps'], { cwd: shop.dir, env, program }));
    assert.match(stdout, /Store timestamps in UTC/);
  }
  const files = (): string[] => listCacheFiles(folder).map((name) => path.join(folder, name));
  const changedAt = (): bigint[] => files().map((file) => fs.statSync(file, { bigint: true }).ctimeNs);

  before(async () => {
    const hub = await startHub();
    shop = await newProject('shop');
    await connect(shop, hub);
    succeeded(await shop.ctx(['add', 'decision', 'Store timestamps in UTC', ...DECISION_FIELDS, '--share']));
    succeeded(await shop.ctx(['sync']));
    await hub.stop();
    folder = path.join(shop.env['HOME'] ?? '', '.ctx', 'compiled');
  });
  beforeEach(async () => {
    fs.rmSync(folder, { recursive: true, force: true });
    await searches();
  });
  after(removeTempDirs);

  it('is written once, and then reused', async () => {
    const before = changedAt();
    assert.equal(before.length, 1);
    await searches();
    assert.deepEqual(changedAt(), before);
  });

  const harms: Readonly<Record<string, (file: string) => void>> = {
    'is cut short': (file) => fs.truncateSync(file, 100_000),
    'is empty': (file) => fs.truncateSync(file),
    'has other bytes': (file) => fs.writeFileSync(file, fs.readFileSync(file).fill(7, 50_000, 100_000)),
    ...(process.platform !== 'win32' && { 'can be changed by others': (file) => fs.chmodSync(file, 0o666) }),
  };
  for (const [what, harm] of Object.entries(harms)) {
    it(`is rebuilt if it ${what}`, async () => {
      for (const file of files()) harm(file);
      const before = changedAt();
      await searches();
      assert.equal(changedAt().filter((at) => !before.includes(at)).length, 1);
    });
  }

  it('is not used for another build of the same size, and is deleted after a week', async () => {
    const copy = tempDir('ctx-build');
    fs.cpSync(path.dirname(CTX), copy, { recursive: true, filter: (file) => !file.endsWith('.map') });
    const program = path.join(copy, 'ctx.js');
    const bundle = path.join(copy, 'commands.js');
    await searches(asUser(), program);
    fs.writeFileSync(path.join(folder, 'other.v8'), '');
    for (const file of files()) fs.utimesSync(file, new Date(0), new Date(0));
    fs.writeFileSync(bundle, fs.readFileSync(bundle, 'utf8').replaceAll('Nothing found', 'Nothing known'));
    const { stderr } = await ctx(['search', 'zebras'], { cwd: shop.dir, env: asUser(), program });
    assert.match(stderr, /Nothing known/);
    fs.rmSync(path.join(folder, 'other.v8'));
    assert.equal(files().length, 1);
  });

  it('is not written for invalid commands, or when disabled', async () => {
    fs.rmSync(folder, { recursive: true });
    assert.equal((await ctx(['serach', 'timestamps'], { cwd: shop.dir, env: asUser() })).code, 64);
    for (const off of ['', '0']) await searches(asUser({ CTX_CODE_CACHE: off }));
    assert.deepEqual(fs.readdirSync(shop.dir), ['.context']);
    assert.equal(fs.existsSync(folder), false);
  });
});

describe('the code cache of a new user', () => {
  let home: string;
  let project: string;

  const run = (args: readonly string[], env: NodeJS.ProcessEnv = {}) =>
    ctx(args, {
      cwd: project,
      env: {
        ...process.env,
        HOME: home,
        USERPROFILE: home,
        CTX_HOME: undefined,
        NODE_OPTIONS: '',
        CTX_CODE_CACHE: undefined,
        ...env,
      },
    });
  const listCachedCommands = (): string[] =>
    listCacheFiles(path.join(home, '.ctx', 'compiled')).map((name) => name.replace(/-.*/, ''));

  beforeEach(() => {
    home = tempDir();
    project = tempDir();
  });
  after(removeTempDirs);

  it('is written for --help, in a private user folder', async () => {
    succeeded(await run(['--help']));
    assert.deepEqual(listCachedCommands(), ['help']);
    if (process.platform !== 'win32') assert.equal(fs.statSync(path.join(home, '.ctx')).mode & 0o777, 0o700);
  });

  it("doesn't store a command's help in place of the command", async () => {
    fs.mkdirSync(path.join(home, '.ctx'));
    succeeded(await run(['check', '-h']));
    assert.deepEqual(listCachedCommands(), ['help']);
  });

  it('is written by a check that finds an error', async () => {
    fs.mkdirSync(path.join(home, '.ctx'));
    fs.mkdirSync(path.join(project, '.context/rules'), { recursive: true });
    fs.writeFileSync(
      path.join(project, '.context/rules/no-panic.md'),
      '---\nforbid: panic\nseverity: error\n---\n# Return errors\n',
    );
    fs.writeFileSync(path.join(project, 'main.go'), 'panic(1)\n');
    const { code, stdout } = await run(['check']);
    assert.equal(code, 1);
    assert.match(stdout, /main\.go:1/);
    assert.deepEqual(listCachedCommands(), ['check']);
  });

  it('is ignored by Git if the home folder is a repository', async () => {
    git(home, 'init', '-q');
    succeeded(await run(['--help']));
    assert.deepEqual(listCachedCommands(), ['help']);
    assert.equal(git(home, 'status', '--porcelain'), '');
  });

  it('is not written by commands that should leave nothing behind', async () => {
    for (const command of ['doctor', 'completion bash', 'uninstall']) succeeded(await run(command.split(' ')));
    assert.deepEqual(fs.readdirSync(home), []);
  });

  it('creates neither a missing home folder nor a relative CTX_HOME', async () => {
    const missingHome = path.join(home, 'missing');
    assert.equal(succeeded(await run(['--help'], { HOME: missingHome, USERPROFILE: missingHome })).stderr, '');
    succeeded(await run(['--help'], { CTX_HOME: 'relative' }));
    assert.deepEqual([...fs.readdirSync(home), ...fs.readdirSync(project)], []);
  });

  it("creates nothing in another user's folders, as under sudo (needs root)", async function () {
    if (process.getuid?.() !== 0) this.skip();
    for (const folder of [home, path.join(home, '.ctx')]) {
      fs.mkdirSync(folder, { recursive: true });
      fs.chownSync(folder, 1234, 1234);
      succeeded(await run(['help']));
      assert.deepEqual(fs.readdirSync(folder), []);
    }
  });
});
