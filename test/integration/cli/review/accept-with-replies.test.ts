/** A proposal from its objection to its acceptance, and what each surface calls it on the way. */

import assert from 'node:assert/strict';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { dismissStart, loadStartSections } from '../../../../extension/feed/whats-new/whats-new-start';
import { commit } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { story } from '../../../support/story';
import { type Folder, joinTeam, mergeBranch, startBranch, startProject } from '../../../support/team';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';

const UUID = /[\da-f]{8}-[\da-f]{4}-/;

story('accepting a proposal (needs a terminal)', function () {
  this.timeout(240_000);
  let hub: HubProcess;
  let ada: Folder;
  let bob: Folder;

  const openCatalog = ({ cwd, env }: Folder, project: string): Catalog =>
    new Catalog({ paths: projectPaths(cwd), project, env });
  const propose = (title: string, id: string): Promise<string> =>
    ada.print('add', 'decision', title, '-m', 'It is time.', '--status', 'Proposed', '--id', id, '--share');

  async function join(user: string, project: string): Promise<Folder> {
    return startProject(await joinTeam(hub, user), project);
  }

  before(async function () {
    if (!hasTerminal) this.skip();
    hub = await startHub({ args: ['--no-rate-limit'] });
    ada = await join('ada', 'shop');
    bob = await join('bob', 'web');
    await propose('Sunset v1', 'sunset');
    await bob.print('sync');
    await bob.print('reply', '1', 'I object:\nthe contract runs to June.');
  });
  after(async () => {
    if (hasTerminal) await hub.stop();
    removeTempDirs();
  });

  it('shows an unread objection first, and changes nothing if the user declines', async () => {
    const running = startOnTerminal(['accept', '1'], { cwd: ada.cwd, env: { ...ada.env, CI: '' } });
    await running.says(/1 unread reply to Sunset v1[^]*bob replied[^]*runs to June[^]*Accept it anyway\?/);
    running.type('\r');
    assert.equal((await running.finished).code, 64);
    assert.equal((await ada.json<{ entry: { stage: string } }>('show', '1')).entry.stage, 'proposed');
  });

  it("prints only the replies that are still unread for a script, and doesn't stop it", async () => {
    await ada.print('reply', '1', 'My own');
    await bob.print('reply', '1', 'Fine by me now.');
    const { code, stdout, stderr } = await ada.run('accept', '1');
    assert.equal(code, 0);
    assert.match(
      stderr,
      /^1 unread reply to Sunset v1:\n {4}bob replied: Fine by me now\.\nTo record the outcome.*\n$/,
    );
    assert.match(stdout, /^Accepted: Sunset v1/);
  });

  it('says that it was accepted, and names its author only in a terminal', async () => {
    assert.match(await bob.print('feed', '--since', '1d'), /^ {2}#1 {2}decision {2}shop {2}\[accepted\] Sunset v1/m);
    assert.match(await bob.look('feed', '--since', '1d'), /^ {2}#1 {2}decision {2}shop {2}ada {2}\[accepted\] Sunset/m);
    assert.match(await bob.print('feed', '--markdown', '--since', '1d'), /^- Decision \(accepted\): `Sunset v1`/m);
    await ada.print('review', 'confirm', '1');
    await ada.print('share', '--changed');
    // For a user who took part, the result counts more than a later edit.
    assert.match(await bob.print('feed', '--since', '1d'), /\[accepted\] Sunset v1/);
    assert.match(await (await join('dirk', 'ops')).print('feed', '--since', '1d'), /\[updated\] Sunset v1/);
  });

  it('says so for an acceptance on a branch only once that is merged', async () => {
    await propose('Use cursors', 'cursors');
    startBranch(ada, 'agree');
    await ada.print('accept', 'cursors');
    assert.match(await bob.print('feed', '--since', '1d'), /\[proposed\] \[accepted, not merged yet\] Use cursors/);
    mergeBranch(ada);
    await ada.print('sync');
    assert.match(await bob.print('feed', '--since', '1d'), /\[accepted\] Use cursors/);
  });

  it('names a shared entry by its number in a terminal, and keeps its ID in a pipe', async () => {
    const added = await ada.look('add', 'task', 'Rotate the secret', '--share');
    const number = /#(\d+)/.exec(added)?.[1] ?? assert.fail(added);
    assert.doesNotMatch(added + (await ada.look('show', number)), UUID);
    assert.match(await ada.print('show', number), UUID);

    const { stderr } = await bob.run('task', 'skip', number);
    assert.match(stderr, new RegExp(`To tell its owner: ctx reply ${number} `));

    commit(ada);
    assert.match(await ada.look('delete', number, '--yes', '--no-input'), new RegExp(`ctx delete ${number} --share`));
    assert.match(await ada.look('status'), new RegExp(`ctx delete ${number} --share`));
    assert.match(await ada.print('status'), UUID);
    assert.match(await ada.print('delete', number, '--share'), /Retired/);
  });

  it('knows on which entries a user has something to erase, also after an edit', async () => {
    const listNoted = async (folder: Folder, project: string): Promise<number> =>
      (await openCatalog(folder, project).listNotedKeys()).size;
    const [entry] = (await openCatalog(bob, 'web').get(['1'])).map((found) => found?.entry);
    assert.deepEqual([...(await openCatalog(bob, 'web').listNotedKeys())], [`shop/${entry?.id}`]);
    const cy = await join('cy', 'billing');
    await cy.print('sync');
    assert.equal(await listNoted(cy, 'billing'), 0);
  });

  it('gives a new user a starting point from before they joined, until they dismiss it', async () => {
    await ada.print('add', 'convention', 'Prices are in cents', '--share');
    await propose('Drop PayPal', 'paypal');
    const dee = await join('dee', 'shop');
    const eve = await join('eve', 'kiosk');
    await ada.print('add', 'convention', 'This one is news', '--share');
    const describeStart = async (folder: Folder, project: string): Promise<string[]> => {
      await folder.print('sync');
      const sections = await loadStartSections(openCatalog(folder, project));
      return sections.map(
        ({ title, entries }) =>
          `${title}: ${entries
            .map((entry) => entry.title)
            .sort()
            .join(', ')}`,
      );
    };

    await dee.look('feed');
    assert.deepEqual(await describeStart(dee, 'shop'), [
      'Conventions: Prices are in cents',
      'Latest decisions: Sunset v1, Use cursors',
      'Open proposals: Drop PayPal',
    ]);
    assert.deepEqual(await describeStart(eve, 'kiosk'), [
      'Latest from your team: Drop PayPal, Prices are in cents, Sunset v1, Use cursors',
    ]);
    assert.deepEqual(await describeStart(ada, 'shop'), []);
    await dismissStart(openCatalog(dee, 'shop'));
    assert.deepEqual(await describeStart(dee, 'shop'), []);
  });
});
