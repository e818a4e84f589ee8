/** Comments stay in the file, and what was shared with its comments isn't sent again. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { openEditorCheckout } from '../../../../extension/project/open-checkout';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject } from '../../../support/projects';
import { json, output } from '../../../support/two-clones';

const FILES: Readonly<Record<string, string>> = {
  'LEARNINGS.md':
    '# Learnings\n\n## [2026-03-14] Vendors <!-- walrus -->\n\n<!-- ctx:id=vendor -->\n\nOne <!-- walrus --> is a risk.\n\n<!--\nwalrus\n\nwalrus\n-->\n\n[//]: # (walrus)\n\nKeep `<!-- this -->`.\n\n---\n\nA footer.\n',
  'CONVENTIONS.md': '- Use tabs <!-- walrus --> <!-- ctx:id=tabs -->\n- <!-- walrus -->\n',
  'TASKS.md': '- [x] Call <!-- ctx:id=call -->\n\n  Soon. <!-- walrus -->\n',
  'rules/ask.md': '# Ask\n\nAsk twice. <!-- walrus -->\n',
};

/** What 0.13.0 shared for those files. */
const STORED = [
  {
    id: 'vendor',
    type: 'learning',
    content:
      'Vendors <!-- walrus -->\n\nOne <!-- walrus --> is a risk.\n\n<!--\nwalrus\n\nwalrus\n-->\n\n[//]: # (walrus)\n\nKeep `<!-- this -->`.',
  },
  { id: 'tabs', type: 'convention', content: 'Use tabs <!-- walrus -->' },
  { id: 'call', type: 'task', content: 'Call\n\nSoon. <!-- walrus -->\n\n**Status**: Done' },
  {
    id: 'rule:ask',
    type: 'convention',
    content: 'Ask\n\nAsk twice. <!-- walrus -->\n\n```yaml\nrule: ask\nfile: ".context/rules/ask.md"\n```',
  },
] as const;

describe('comments in entries and rules (needs Git)', () => {
  let hub: HubProcess;

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  const listTexts = (origin: string): string[] =>
    logOf(hub)
      .filter((line) => line.origin === origin && line.mark === undefined)
      .map(({ content }) => content);

  async function createProject(name: string): Promise<CliProject> {
    const ada = await newProject(name);
    git(ada, 'init', '-q');
    await connect(ada, hub, ['--client', `ada@${name}`]);
    fs.mkdirSync(ada.file('rules'));
    for (const [file, text] of Object.entries(FILES)) fs.writeFileSync(ada.file(file), text);
    commit(ada);
    return ada;
  }

  async function createStoredProject(name: string): Promise<CliProject> {
    const ada = await createProject(name);
    const checkout = await openEditorCheckout(projectPaths(ada.dir), ada.env);
    const entries = STORED.map((entry) => ({ ...entry, timestamp: '2026-03-14T00:00:00Z' }));
    await checkout.change({ kind: 'resend', entries });
    assert.equal(listTexts(name).length, STORED.length);
    return ada;
  }

  it('stay behind, and changing one does not count as an edit', async () => {
    const ada = await createProject('new');
    await output(ada, 'share', '--merged');
    await output(ada, 'share', '--id', 'call');
    const texts = listTexts('new');
    assert.equal(texts.length, 4);
    assert.ok(texts.includes('Vendors\n\nOne is a risk.\n\nKeep `<!-- this -->`.'), texts.join('\n'));
    assert.doesNotMatch(texts.join(), /walrus/);

    for (const file of Object.keys(FILES)) edit(ada, file, 'walrus', 'narwhal');
    await output(ada, 'share', '--changed');
    assert.deepEqual(listTexts('new'), texts);
  });

  it("that were shared don't make an entry look edited, and the next version drops them", async () => {
    const ada = await createStoredProject('stored');
    const bob = clone(ada);
    await connect(bob, hub, ['--client', 'bob@stored']);
    for (const user of [ada, bob]) {
      await output(user, 'sync');
      const { states } = await json<{ states: { share_state: string }[] }>(user, 'status');
      // The item with only a comment was never shared.
      assert.deepEqual(
        states.map((state) => state.share_state),
        ['local'],
      );
      await output(user, 'share', '--merged');
    }
    assert.equal(listTexts('stored').length, STORED.length);

    edit(bob, 'LEARNINGS.md', 'a risk', 'a danger');
    edit(bob, 'rules/ask.md', 'twice', 'again');
    await output(bob, 'share', '--changed');
    const newTexts = listTexts('stored').slice(STORED.length);
    assert.equal(newTexts.length, 2);
    assert.doesNotMatch(newTexts.join(), /walrus/);
  });

  it("that were retracted don't let the rest of their text be sent again", async () => {
    const ada = await createStoredProject('retracted');
    for (const { id } of STORED) {
      await output(ada, 'retract', id);
      assert.match((await ada.ctx(['share', '--id', id, '--replace'])).stderr, /This text was retracted/);
    }
    await ada.ctx(['share', '--merged']);
    assert.equal(listTexts('retracted').join('').trim(), '');
  });
});
