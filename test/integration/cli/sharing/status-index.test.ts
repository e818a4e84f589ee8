/** `ctx status` reads the local index, and must report the same as when it parses every file. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { getIndexPath } from '../../../../core/client/state/index-folder';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { type Finished, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../../support/projects';
import { story } from '../../../support/story';

const formatEntry = (id: string, text = 'As agreed.'): string =>
  `## [2026-01-02-120000] About ${id}\n\n<!-- ctx:id=${id} -->\n\n${text}\n\n`;
const toOutcome = ({ code, stdout, stderr }: Finished): object => ({ code, stdout, stderr });

story('ctx status and the local index', () => {
  let hub: HubProcess;
  let project: CliProject;
  let indexFile: string;

  const write = (name: string, text: string | Buffer): void => fs.writeFileSync(project.file(name), text);
  /** Only a new process reads the index from disk. */
  const runAlone = (args: readonly string[]): Promise<Finished> => project.start(args).finished;

  async function assertSameStatus(...patterns: readonly RegExp[]): Promise<void> {
    const summary = await project.ctx(['status']);
    for (const pattern of patterns) assert.match(summary.stdout + summary.stderr, pattern);
    fs.rmSync(path.dirname(indexFile), { recursive: true, force: true });
    assert.deepEqual(toOutcome(await runAlone(['status'])), toOutcome(summary), 'without an index');
    assert.deepEqual(toOutcome(await runAlone(['status'])), toOutcome(summary), 'with a saved index');
  }

  before(async () => {
    hub = await startHub();
    project = await newProject('shop');
    indexFile = getIndexPath(projectPaths(project.dir), project.env);
    await connect(project, hub);
    fs.mkdirSync(project.file('entries/decisions'), { recursive: true });
    write('DECISIONS.md', ['kept', 'edited', 'deleted'].map((id) => formatEntry(id)).join(''));
    for (const id of ['single', 'retracted']) write(`entries/decisions/${id}.md`, formatEntry(id));
    succeeded(await project.ctx(['share', '--type', 'decision']));
    succeeded(await project.ctx(['retract', 'retracted']));
    succeeded(await project.ctx(['sync']));
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  it('reports edited, deleted, retracted and unshared entries', async () => {
    write('DECISIONS.md', formatEntry('kept') + formatEntry('edited', '**Status**: Obsolete') + formatEntry('fresh'));
    write('entries/decisions/retracted.md', formatEntry('retracted', 'Corrected.'));
    write('entries/decisions/old.md', formatEntry('old', '**Status**: Obsolete'));
    write('TASKS.md', '# Tasks\n\n- [x] Order labels\n- [ ] Print labels\n');
    await assertSameStatus(
      /edited \(retired\)/,
      /Deleted locally/,
      /Retracted\./,
      /old \(retired\)/,
      /labels \(done\)/,
    );
  });

  it("doesn't parse an unchanged file", async () => {
    const saved = fs.readFileSync(indexFile, 'latin1');
    fs.writeFileSync(indexFile, saved.replaceAll('About fresh', 'About index'), 'latin1');
    assert.match((await runAlone(['status'])).stdout, /About index/);
    fs.rmSync(indexFile);
  });

  it('reports duplicate IDs and merge conflicts, also around shared text', async () => {
    write('entries/decisions/copy.md', formatEntry('kept', 'Copied as a template.'));
    const sides = [formatEntry('single'), formatEntry('single', 'Changed.')];
    write('entries/decisions/single.md', `<<<<<<< ours\n${sides.join('=======\n')}>>>>>>> theirs\n`);
    await assertSameStatus(/the same ID \(kept\)/, /single\.md has a merge conflict/);
  });

  it("fails on a file that isn't UTF-8", async () => {
    write('entries/decisions/copy.md', Buffer.from(formatEntry('copy', 'Café'), 'latin1'));
    await assertSameStatus(/copy\.md is not UTF-8/);
  });
});
