/**
 * A checked-out repository may contain links or pipes in place of ctx's own files. ctx never follows such a link,
 * blocks on such a pipe, or writes through either one.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { isWindows } from '../../core/machine/files/platform';
import { publishEach, published } from '../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { removeTempDirs, type Finished } from '../support/processes';
import { connect, newProject, type CliProject } from '../support/projects';

describe('planted files', () => {
  let hub: HubProcess;
  let project: CliProject;
  let outside: string;

  before(async function () {
    if (isWindows) this.skip();
    hub = await startHub();
  });
  beforeEach(async () => {
    project = await newProject('planted');
    await connect(project, hub);
    outside = path.join(path.dirname(project.dir), 'outside.md');
    fs.writeFileSync(
      outside,
      '# L\n\n## [2026-01-01-000000] Secret\n\n**Context**: a b\n\n**Lesson**: c d\n\n**Application**: e f\n',
    );
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  function plant(name: string, what: (file: string) => void): void {
    fs.rmSync(project.file(name), { force: true });
    what(project.file(name));
  }
  function refuses({ code, stdout, stderr }: Finished, why: RegExp): void {
    assert.equal(code, 73, `${stdout}${stderr}`);
    assert.match(stderr, why);
    assert.doesNotMatch(stdout, /Secret/);
  }

  for (const args of [['list'], ['search', 'Secret'], ['agent']]) {
    it(`${args.join(' ')} does not follow a link out of the project`, async () => {
      plant('LEARNINGS.md', (file) => fs.symlinkSync(outside, file));
      refuses(await project.ctx(args), /LEARNINGS\.md: it is a symbolic link/);
    });
  }

  it('a device behind a link is not read', async () => {
    plant('LEARNINGS.md', (file) => fs.symlinkSync('/dev/zero', file));
    refuses(await project.ctx(['list']), /symbolic link/);
  });

  it('a pipe does not block the command', async () => {
    plant('LEARNINGS.md', (file) => execFileSync('mkfifo', [file]));
    refuses(await project.ctx(['list']), /LEARNINGS\.md is not a regular file/);
  });

  for (const name of ['hub/outbox.jsonl', 'hub/shared.jsonl']) {
    it(`nothing is written through ${name}`, async () => {
      const before = fs.readFileSync(outside);
      plant(name, (file) => fs.symlinkSync(outside, file));
      const { code, stderr } = await project.ctx(['add', 'task', 'A task to share', '--share']);
      assert.notEqual(code, 0);
      assert.match(stderr, /symbolic link/);
      assert.deepEqual(fs.readFileSync(outside), before);
      assert.match(project.read('TASKS.md'), /A task to share/);
    });
  }

  it('a .context that is a link is not written to', async () => {
    const target = path.join(path.dirname(project.dir), 'target');
    fs.renameSync(path.join(project.dir, '.context'), target);
    fs.symlinkSync(target, path.join(project.dir, '.context'));
    const before = fs.readFileSync(path.join(target, 'TASKS.md'));
    const { code, stderr } = await project.ctx(['add', 'task', 'A task']);
    assert.equal(code, 73, stderr);
    assert.match(stderr, /\.context is a symbolic link/);
    assert.deepEqual(fs.readFileSync(path.join(target, 'TASKS.md')), before);
  });

  const notFiles: readonly [string, (file: string) => void][] = [
    ['a pipe', (file) => void execFileSync('mkfifo', [file])],
    ['a link to a device', (file) => fs.symlinkSync('/dev/zero', file)],
  ];
  for (const [what, make] of notFiles) {
    it(`${what} in place of an exported file is replaced, not read`, async () => {
      const { token } = await registerClient(hub, 'other');
      await publishEach(hub, token, [published(`for-${what.replaceAll(' ', '-')}`)]);
      assert.equal((await project.ctx(['connection', 'sync'])).code, 0);
      for (const name of ['hub/decisions.md', 'hub/decisions.jsonl']) {
        const before = project.read(name);
        plant(name, make);
        const { code, stderr } = await project.ctx(['connection', 'sync']);
        assert.equal(code, 0, stderr);
        assert.equal(project.read(name), before);
      }
    });

    for (const name of ['hub/outbox.jsonl', 'TASKS.md']) {
      it(`${what} in place of ${name} is reported by doctor, not read`, async () => {
        plant(name, make);
        const { code, stdout, stderr } = await project.ctx(['doctor']);
        assert.equal(code, 73, `${stdout}${stderr}`);
        assert.match(stdout, new RegExp(`^FAIL .*${path.basename(name).replaceAll('.', '\\.')}`, 'm'));
        assert.match(stdout, /^The .* check .*\. \S/m);
      });
    }

    for (const [name, args] of [
      ['hub/shared.jsonl', ['connection', 'sync']],
      ['hub/.gitignore', ['connection', 'sync']],
    ] as const) {
      it(`${what} in place of ${name} is not read by ctx ${args.join(' ')}`, async () => {
        plant(name, make);
        refuses(await project.ctx(args), new RegExp(path.basename(name).replaceAll('.', '\\.')));
      });
    }
  }

  it('a folder in place of an exported file is replaced', async () => {
    plant('hub/decisions.md', (file) => fs.mkdirSync(file, { recursive: true }));
    const { code, stderr } = await project.ctx(['connection', 'sync']);
    assert.equal(code, 0, stderr);
    assert.ok(fs.statSync(project.file('hub/decisions.md')).isFile());
  });
});
