/** What a command says that readers get is what they get. */

import assert from 'node:assert/strict';
import { useDraftTeam } from '../../../support/draft-team';
import { commit, git } from '../../../support/git';
import { hubCommand } from '../../../support/hub-log';
import { succeeded } from '../../../support/projects';
import { json, output } from '../../../support/two-clones';

describe('the reported reach of a change (needs Git)', () => {
  const team = useDraftTeam();

  it('says that an entry is hidden or erased when it is shared again', async () => {
    const { ada, id } = await team.setUp();
    const mark = async (command: string): Promise<void> =>
      void succeeded(await hubCommand(team.hub.dataDir, command, `${team.project}/${id}`));
    const visibleResult = await json(ada, 'share', '--id', id);

    await mark('hide');
    assert.match(await output(ada, 'share', '--id', id), /is hidden.*ctx hub unhide/);
    await output(ada, 'sync');
    assert.match(await output(ada, 'share', '--id', id), /is hidden/);
    const { entries, ...otherFields } = visibleResult as { entries: object[] };
    const hiddenResult = { ...otherFields, entries: entries.map((entry) => ({ ...entry, withheld: 'hidden' })) };
    assert.deepEqual(await json(ada, 'share', '--id', id), hiddenResult);

    await mark('unhide');
    assert.doesNotMatch(await output(ada, 'share', '--id', id), /hidden/);
    await mark('redact');
    assert.match(await output(ada, 'share', '--id', id), /was retracted/);
  });

  it('says that a flag stays until a confirmation on a branch is merged', async () => {
    const { ada, id } = await team.setUp();
    const name = `${team.project}/${id}`;
    const isFlagged = async (): Promise<boolean> => {
      await output(team.reader, 'sync');
      return (await json<{ entry: { flag?: unknown } }>(team.reader, 'show', name)).entry.flag !== undefined;
    };
    await output(team.reader, 'flag', name, 'outdated', 'Too short');
    git(ada, 'switch', '-qc', 'try');
    const text = await output(ada, 'review', 'confirm', id);
    assert.match(text, /The flag stays until the change is merged/);
    assert.ok(await isFlagged());

    commit(ada);
    git(ada, 'push', '-q', 'origin', 'try:main');
    await output(ada, 'sync');
    assert.ok(!(await isFlagged()));

    // An entry that is only a draft has no other version for readers to see.
    const draft = await json<{ id: string }>(ada, 'add', 'decision', 'Retry', '-m', 'Try it twice.', '--share');
    await output(team.reader, 'flag', `${team.project}/${draft.id}`, 'outdated', 'Too few');
    assert.match(await output(ada, 'review', 'confirm', draft.id), /The flag is cleared/);
  });
});
