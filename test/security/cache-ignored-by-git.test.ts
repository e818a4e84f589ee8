/**
 * T18: entries from other projects are never committed, regardless of which files the repository ignores or already
 * tracks.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git } from '../support/git';
import { publishEach, published } from '../support/hub-log';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../support/projects';

const FOREIGN = 'Written by another project';

describe('T18: shared entries stay out of Git', () => {
  let hub: HubProcess;
  let token: string;
  let project: CliProject;
  let count = 0;

  before(async () => {
    hub = await startHub();
    ({ token } = await registerClient(hub, 'other'));
  });
  beforeEach(async () => {
    project = await newProject('shop');
    git(project, 'init', '-q');
    commitAll();
    await connect(project, hub);
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  function commitAll(): void {
    git(project, 'add', '-A');
    git(project, 'commit', '-qam', 'All there is', '--allow-empty');
  }
  const everCommitted = (): string => git(project, 'log', '--all', '--patch', '--text');
  const arrives = (): Promise<void> => publishEach(hub, token, [published(`foreign-${count++}`, FOREIGN)]);

  it("ignore rules above, next to or in place of ctx's own cannot unignore the export", async () => {
    await arrives();
    succeeded(await project.ctx(['connection', 'sync']));
    assert.match(project.read('hub/decisions.md'), new RegExp(FOREIGN));
    git(project, 'switch', '-qc', 'theirs');
    fs.writeFileSync(path.join(project.dir, '.gitignore'), '!.context/hub/**\n');
    fs.writeFileSync(project.file('.gitignore'), '!hub/\n!hub/**\n');
    const ours = path.join(project.dir, '.context', 'hub', '.gitignore');
    fs.writeFileSync(ours, '!*\n');
    git(project, 'add', '-f', ours);
    commitAll();
    git(project, 'switch', '-q', 'main');
    git(project, 'switch', '-q', 'theirs');
    assert.equal(fs.readFileSync(ours, 'utf8'), '!*\n', 'git has replaced what ctx wrote');
    commitAll();
    assert.doesNotMatch(everCommitted(), new RegExp(FOREIGN));
  });

  it('nothing is written while Git tracks a file in the export', async () => {
    for (const file of [path.join(project.dir, '.context', 'hub', 'decisions.md'), project.file('hub/decisions.md')]) {
      fs.writeFileSync(file, 'Tracked\n');
      git(project, 'add', '-f', file);
      commitAll();
      await arrives();
      const refused = await project.ctx(['connection', 'sync']);
      assert.equal(refused.code, 78, refused.stderr);
      assert.match(refused.stderr, /decisions\.md.*git rm -r --cached/);
      commitAll();
      git(project, 'rm', '-rq', '--cached', '.context/hub');
      succeeded(await project.ctx(['connection', 'sync']));
      assert.match(project.read('hub/decisions.md'), new RegExp(FOREIGN));
      commitAll();
      assert.doesNotMatch(everCommitted(), new RegExp(FOREIGN));
    }
  });
});
