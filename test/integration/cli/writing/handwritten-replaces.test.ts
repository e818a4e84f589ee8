/** Sharing a handwritten `Replaces` field retires the old entry in its file, as `--replaces` does. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { useDraftTeam } from '../../../support/draft-team';
import { edit, git } from '../../../support/git';
import type { CliProject } from '../../../support/projects';
import { output } from '../../../support/two-clones';

describe('a handwritten Replaces field (needs Git)', () => {
  const team = useDraftTeam();
  const readFile = ({ dir }: CliProject): string => fs.readFileSync(path.join(dir, '.context/DECISIONS.md'), 'utf8');
  const add = (project: CliProject, id: string, ...flags: string[]): Promise<string> =>
    output(project, 'add', 'decision', `Timeout ${id}`, '-m', `Wait ${id}.`, '--id', id, ...flags);
  const addField = (project: CliProject, id: string, replacedId: string): void =>
    edit(project, 'DECISIONS.md', `Wait ${id}.`, `Wait ${id}.\n\n**Replaces**: (${replacedId})`);
  const REPLACED = ['current: Timeout short', 'obsolete: Payment timeout'];

  for (const [addFlags, shareFlags] of [
    [[], ['--id', 'short']],
    [[], ['--type', 'decision']],
    [['--share'], ['--changed']],
  ] as const)
    it(`retires the old entry with ${shareFlags.join(' ')}`, async () => {
      const { ada, id, stateOf } = await team.setUp();
      await add(ada, 'short', ...addFlags);
      addField(ada, 'short', id);
      assert.match(await output(ada, 'share', ...shareFlags), /Marked as replaced in .*: Payment timeout/);
      assert.match(readFile(ada), /Superseded by \(short\)/);
      assert.equal(await stateOf(ada), 'shared');
      assert.deepEqual(await team.readStages(), REPLACED);
    });

  it('waits until a proposal is accepted, and writes nothing in a dry run', async () => {
    const { ada, id } = await team.setUp();
    await add(ada, 'short', '--status', 'Proposed');
    addField(ada, 'short', id);
    await output(ada, 'share', '--id', 'short');
    edit(ada, 'DECISIONS.md', 'Proposed', 'Accepted');
    await output(ada, 'share', '--changed', '--dry-run');
    assert.doesNotMatch(readFile(ada), /Superseded/);
    await output(ada, 'share', '--changed');
    assert.match(readFile(ada), /Superseded by \(short\)/);
  });

  it('shares the retirement as a draft on a branch', async () => {
    const { ada, id } = await team.setUp();
    git(ada, 'switch', '-qc', 'try');
    await add(ada, 'short');
    addField(ada, 'short', id);
    await output(ada, 'share', '--id', 'short');
    assert.match(readFile(ada), /Superseded by \(short\)/);
    assert.deepEqual(await team.readStages(), ['current: Payment timeout', 'draft: Timeout short']);
  });

  it("doesn't send an unshared edit of the old entry", async () => {
    const { ada, id } = await team.setUp();
    edit(ada, 'DECISIONS.md', 'thirty', 'private');
    await add(ada, 'short');
    addField(ada, 'short', id);
    assert.match(await output(ada, 'share', '--id', 'short'), /has edits that aren't shared/);
    assert.doesNotMatch(await output(team.reader, 'show', `${team.project}/${id}`), /private/);
  });

  it('leaves one entry of a cycle current, if all of them are shared together', async () => {
    const { ada, stateOf } = await team.setUp();
    for (const id of ['short', 'long']) await add(ada, id);
    addField(ada, 'short', 'long');
    addField(ada, 'long', 'short');
    await output(ada, 'share', '--type', 'decision');
    assert.equal(readFile(ada).match(/Superseded by/g)?.length, 1);
    for (const id of ['short', 'long']) assert.equal(await stateOf(ada, `Timeout ${id}`), 'shared');
  });
});
