/** Writing, replacing, accepting, retiring and sharing ADRs in place. The styles are in the unit tests. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { ctxHome } from '../../../../core/machine/files/platform';
import { startAgent } from '../../../support/agent-client';
import { filesWith } from '../../../support/files-with';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { hasGit, removeTempDirs, tempDir, until, userEnv } from '../../../support/processes';
import { projectAt, succeeded } from '../../../support/projects';
import { type Folder, joinTeam, openFolder } from '../../../support/team';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';

const CRON = 'docs/adr/0007-cron.md';
const QUEUE = 'docs/adr/0008-use-a-queue.md';
const CRON_TEXT =
  '# 7. Use cron\n\n## Status\n\nAccepted\n\n## Context\n\nJobs are late.\n\n## Decision\n\nRun them hourly.\n';
const ADD = ['add', 'decision', 'Use a queue', '-m', 'Cron overlaps.'];
const REPLACE = [...ADD, '--adr', '--replaces', 'ADR-7'];

const read = ({ cwd }: Folder, file: string): string => fs.readFileSync(path.join(cwd, file), 'utf8');
const listChanges = (folder: Folder): string => git(folder, 'status', '--porcelain', '-uall');

function write({ cwd }: Folder, file: string, text: string | Buffer): void {
  fs.mkdirSync(path.dirname(path.join(cwd, file)), { recursive: true });
  fs.writeFileSync(path.join(cwd, file), text);
}

function createShop(): Folder {
  const home = tempDir();
  const shop = openFolder(path.join(home, 'shop'), userEnv(home));
  git(shop, 'init', '-q');
  write(shop, CRON, CRON_TEXT);
  commit(shop);
  return shop;
}

async function listStages(folder: Folder, ...filter: string[]): Promise<string> {
  const { entries } = await folder.json<{ entries: { label?: string; stage: string }[] }>('list', ...filter);
  return entries
    .flatMap(({ label, stage }) => (label ? `${label} ${stage}` : []))
    .sort()
    .join(', ');
}

describe('writing ADRs (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTempDirs);

  it("says so if it has to write a status in English, and accepts a status that wasn't filled in", async () => {
    const shop = createShop();
    write(shop, CRON, CRON_TEXT.replace('Accepted', 'Godkänd'));
    assert.match((await shop.run(...ADD)).stderr, /word for "Accepted", so it wrote that status in English/);
    fs.rmSync(path.join(shop.cwd, QUEUE));
    assert.match((await shop.run('retire', 'ADR-7', 'Too slow')).stderr, /word for "Deprecated", so it wrote/);

    write(shop, CRON, CRON_TEXT.replace('Accepted', '{proposed | accepted | rejected}'));
    assert.match(await shop.print('accept', 'ADR-7'), /^Accepted: Use cron/);
    assert.equal(read(shop, CRON), CRON_TEXT.replace('Accepted', 'accepted'));
  });

  it('replaces a record that has no status without changing it, and retires one with one line', async () => {
    const shop = createShop();
    const text = CRON_TEXT.replace('## Status\n\nAccepted\n\n', '');
    const others = ['docs/adr/0005-logs.md', 'docs/adr/0006-utc.md'] as const;
    write(shop, CRON, text);
    for (const file of others) write(shop, file, text.replace('7. Use cron', `${file[12]}. Other`));
    commit(shop);
    assert.match(succeeded(await shop.run(...REPLACE)).stderr, /ADR-7 is now replaced/);
    assert.equal(listChanges(shop), `?? ${QUEUE}\n`);
    await shop.print('review', 'retire', 'ADR-5', 'No logs are left');
    await shop.print('review', 'retire', 'ADR-6', '--by', 'ADR-8');
    assert.deepEqual(
      others.map((file) => read(shop, file)),
      ['Deprecated: No logs are left', 'Superseded by [8. Use a queue](0008-use-a-queue.md)'].map((status, index) =>
        text.replace('7. Use cron', `${index + 5}. Other\n\nStatus: ${status}`),
      ),
    );
    assert.equal(await listStages(shop), 'ADR-5 obsolete, ADR-6 obsolete, ADR-7 obsolete, ADR-8 current');
    await shop.print('accept', 'ADR-7');
    assert.match(await listStages(shop), /ADR-7 current, ADR-8 obsolete/);
  });

  it('proposes, accepts, restores and retires, without any setup', async () => {
    const shop = createShop();
    await shop.print(...ADD, '--replaces', 'adr 007', '--status', 'proposed', '--about', 'src/**');
    assert.equal(listChanges(shop), `?? ${QUEUE}\n`);
    assert.equal(await listStages(shop), 'ADR-7 current, ADR-8 proposed');
    await openFolder(path.join(shop.cwd, 'docs'), shop.env).print('accept', 'adr/0008-use-a-queue.md');
    assert.equal(
      read(shop, CRON),
      CRON_TEXT.replace('Accepted', 'Superseded by [8. Use a queue](0008-use-a-queue.md)'),
    );
    write(shop, 'src/job.ts', '');
    assert.match(await shop.print('why', 'src/job.ts'), /Use a queue/);
    await shop.print('accept', 'ADR-7');
    assert.equal(await listStages(shop), 'ADR-7 current, ADR-8 obsolete');
    assert.match((await shop.run('delete', 'ADR-7', '--yes')).stderr, /ctx retire/);
    await shop.print('review', 'retire', CRON, 'No jobs are left');
    assert.equal(read(shop, CRON), CRON_TEXT.replace('Accepted', 'Deprecated: No jobs are left'));
    assert.equal((await shop.run(...ADD, '--share')).code, 75);
    assert.ok(!fs.existsSync(path.join(shop.cwd, '.context')));
  });

  it('retires an ADR for a reason that looks like an empty field, and blames a reason that reads as a status', async () => {
    const shop = createShop();
    const { code, stderr } = await shop.run('retire', 'ADR-7', 'queues -> accepted');
    assert.match(stderr, /wouldn't read as deprecated with this reason.*Reword the reason/s);
    assert.deepEqual([code, listChanges(shop)], [65, '']);

    await shop.print('retire', 'ADR-7', 'no');
    assert.equal(read(shop, CRON), CRON_TEXT.replace('Accepted', 'Deprecated. Reason: no'));
    await shop.print('accept', 'ADR-7');
    assert.equal(read(shop, CRON), CRON_TEXT);

    write(shop, CRON, CRON_TEXT.replace('Accepted', 'Proposed'));
    await shop.print('retire', 'ADR-7', 'None of us wants it');
    assert.equal(await listStages(shop), 'ADR-7 obsolete');
  });

  it('avoids the numbers on other branches, and reports a duplicate', async () => {
    const shop = createShop();
    git(shop, 'switch', '-qc', 'other');
    write(shop, 'docs/adr/0011-other.md', CRON_TEXT);
    commit(shop);
    git(shop, 'update-ref', 'refs/remotes/origin/other', 'HEAD');
    git(shop, 'reset', '-q', '--hard', 'main');
    assert.equal((await shop.json<{ label: string }>(...ADD)).label, 'ADR-12');
    write(shop, 'docs/adr/0007-twin.md', CRON_TEXT);
    assert.match(await shop.print('doctor'), /duplicate number ADR-7: .*cron.md, .*twin.md/);
  });

  it('has doctor name every file that was skipped', async () => {
    const shop = createShop();
    for (let number = 10; number < 22; number++) write(shop, `docs/adr/00${number}-a.md`, Buffer.from([0xc3, 0x28]));
    write(shop, 'docs/adr/0022-a.docx', 'Word');
    assert.equal((await shop.print('doctor')).match(/\d-a\.\w+:/g)?.length, 13);
  });

  it('takes the nearest folder, and follows the setting if there is a .context too', async () => {
    const shop = createShop();
    const add = async (from: Folder, ...args: string[]) => (await from.json<{ path?: string }>(...ADD, ...args)).path;
    write(shop, `pay/${CRON}`, CRON_TEXT);
    assert.equal(await add(openFolder(path.join(shop.cwd, 'pay/src'), shop.env)), `pay/${QUEUE}`);
    write(shop, 'docs/decisions/0007-cron.md', CRON_TEXT);
    assert.match((await shop.run(...ADD)).stderr, /several folders.*--adr-folder/s);
    await shop.print('init');
    assert.match(succeeded(await shop.run(...ADD)).stderr, /add --adr/);
    write(shop, '.context/project.yml', 'decisions:\u00A0./docs/adr/\n');
    assert.deepEqual(
      [await add(shop), await add(shop, '--id', 'a'), await add(shop, '--no-adr')],
      [QUEUE, undefined, undefined],
    );
  });

  it('writes no record into a folder that would make it obsolete, and avoids the numbers there', async () => {
    const shop = createShop();
    write(shop, 'docs/adr-obsolete/0003-old.md', CRON_TEXT);
    write(shop, 'docs/adr/_retired/0009-old.md', CRON_TEXT);
    assert.equal((await shop.json<{ path: string }>(...ADD)).path, 'docs/adr/0010-use-a-queue.md');
  });

  it("takes a file's own status, and retires an entry in .context only on acceptance", async () => {
    const shop = createShop();
    await shop.print('init');
    await shop.print('add', 'decision', 'Run by hand', '-m', 'There are few jobs.', '--id', 'manual');
    write(shop, 'input.txt', '# Use a queue\n\n## Status\n\nProposed\n\n## Context\n\nThere are many jobs.');
    await shop.print('add', 'decision', '--file', 'input.txt', '--adr', '--replaces', 'manual');
    assert.equal(await listStages(shop), 'ADR-7 current, ADR-8 proposed');
    assert.match(await shop.print('accept', 'ADR-8'), /Retired: Run by hand/);
  });

  const SECTIONS =
    '## Status\n\nProposed\n\n## Why\n\n<!-- Ask Bob -->\n**Context**: Cron overlaps.\n\n## Decision\n\nQueue them.\n';
  for (const [head, numbered] of [
    ['# ADR-NNN: Use a queue\n\n', '# 8. Use a queue\n\n'],
    ['---\nid: 3\ntags: [jobs]\n---\n# 3. Use a queue\n', '---\nid: 8\ntags: [jobs]\n---\n# 8. Use a queue\n'],
    ['Use a queue\n\n', '# 8. Use a queue\n\n'],
  ] as const)
    it(`only names, numbers and links a document that starts with ${JSON.stringify(head)}`, async () => {
      const shop = createShop();
      write(shop, 'input.txt', head + SECTIONS);
      const message = head.includes('#') ? head + SECTIONS : SECTIONS;
      for (const args of [
        ['--file', 'input.txt'],
        ['Use a queue', `--message=${message}`],
      ]) {
        await shop.print('add', 'decision', ...args, '--replaces', 'ADR-7');
        assert.equal(
          read(shop, QUEUE),
          numbered + SECTIONS.replace('Proposed', '$&\n\nSupersedes: [7. Use cron](0007-cron.md)'),
        );
        fs.rmSync(path.join(shop.cwd, QUEUE));
      }
    });

  const DOCUMENTS: readonly (readonly [name: string, text: string, expected: RegExp, ...args: string[]])[] = [
    [
      'its title above top-level sections',
      '# Problem\n\nSlow.\n\n# Decision\n\nQueue.',
      /^# 8\. Queue\n[^]*\n# Problem/,
      'Queue',
    ],
    ['a number that is part of its title', `# 404: Show a search box\n\n${SECTIONS}`, /^# 8\. 404: Show/],
    [
      'the remarks after its status',
      `# Queue\n\n${SECTIONS.replace('Proposed', 'Proposed. Supersedes ADR-7')}`,
      /Accepted\. Supersedes ADR-7/,
      '--status=accepted',
    ],
    [
      'a status after an opening sentence',
      'Jobs are slow.\n\n## Decision\n\nQueue.',
      /Jobs are slow\.\n\n## Status\n\nAccepted\n\n## Decision/,
      'Queue',
    ],
    [
      'the reason from -m after an edit',
      '# Queue\n\n## Decision\n\nQueue.',
      /Nights are short/,
      '--edit',
      '-m',
      'Nights are short.',
    ],
    [
      'the sections and -m after an edit',
      '# Queue\n\n### Decision\n\nQueue.',
      /^# 8\. Queue\n\n### Decision[^]*Nights/,
      '--edit',
      '-m',
      'Nights.',
    ],
  ];
  for (const [name, text, expected, ...args] of DOCUMENTS)
    it(`gives a document ${name}`, async () => {
      const shop = createShop();
      write(shop, 'input.txt', text);
      write(shop, 'editor.js', "require('fs').appendFileSync(process.argv[2], '\\n');");
      const author = openFolder(shop.cwd, { ...shop.env, VISUAL: `"${process.execPath}" editor.js` });
      const added = await author.json<{ path: string }>('add', 'decision', '--file', 'input.txt', ...args);
      assert.match(read(shop, added.path), expected);
    });

  it('follows a linked template only inside the repository', async function () {
    if (process.platform === 'win32') this.skip(); // Links to files need a privilege there.
    const shop = createShop();
    const link = path.join(shop.cwd, 'docs/adr/template.md');
    for (const file of ['form.md', '../form.md']) write(shop, file, '# T\n\n## Decision\n\n## Risks\n');
    fs.symlinkSync('../../../form.md', link);
    assert.match((await shop.run(...ADD)).stderr, /symbolic link/);
    fs.rmSync(link);
    fs.symlinkSync('../../form.md', link);
    assert.match(succeeded(await shop.run(...ADD)).stderr, /empty sections: Risks/);
  });

  it('asks once where decisions go (needs script)', async function () {
    if (!hasTerminal) this.skip();
    const shop = createShop();
    await shop.print('init');
    const running = startOnTerminal(ADD, shop);
    await until('the question', () => running.stdout().includes('[Y/n]'));
    running.type('\r');
    succeeded(await running.finished);
    assert.equal(read(shop, '.context/project.yml'), 'decisions: docs/adr\n');
    assert.match(await shop.look(...ADD), /Added ADR-9/);
  });

  const FAILURES: readonly (readonly [string, (shop: Folder) => unknown, RegExp, ...string[]])[] = [
    [
      'an unreadable template',
      (shop) => write(shop, 'docs/adr/template.md', Buffer.from([0xc3, 0])),
      /template.md is not UTF-8/,
    ],
    ['an ambiguous number', (shop) => write(shop, 'docs/adr/0007-twin.md', CRON_TEXT), /0007-twin/],
    [
      'an unclear status',
      (shop) => replaceText(shop, CRON, 'Accepted', 'Ask the platform team'),
      /cron.md has no status/,
    ],
    ['a read-only predecessor', ({ cwd }) => fs.chmodSync(path.join(cwd, CRON), 0o444), /read-only/],
    ['an unclosed code block', () => undefined, /unclosed/, '--context', 'See:\n```'],
    ['a folder outside the project', () => undefined, /outside/, '--adr-folder', '../adr'],
    [
      'a linked folder',
      ({ cwd }) => fs.symlinkSync(tempDir(), path.join(cwd, 'adr'), 'junction'),
      /symbolic link/,
      '--adr-folder',
      'adr',
    ],
    [
      'a taken name',
      (shop) => write(shop, 'adr/use-a-queue.md', CRON_TEXT.replace('7. ', '')),
      /already exists/,
      '--adr-folder',
      'adr',
    ],
  ];
  for (const [name, prepare, message, ...args] of FAILURES)
    it(`changes nothing after ${name}`, async () => {
      const shop = createShop();
      prepare(shop);
      git(shop, 'add', '-A');
      const changes = listChanges(shop);
      const { code, stderr } = await shop.run(...REPLACE, ...args);
      assert.match(stderr, message);
      assert.notEqual(code, 0);
      assert.equal(listChanges(shop), changes);
    });

  it('changes nothing in a read-only folder', async function () {
    if (process.platform === 'win32') this.skip(); // A folder's mode has no effect there.
    const shop = createShop();
    const folder = path.join(shop.cwd, 'docs/adr');
    fs.chmodSync(folder, 0o555);
    const results = [await shop.run(...REPLACE), await shop.run('review', 'retire', 'ADR-7', 'No jobs are left')];
    fs.chmodSync(folder, 0o755);
    for (const { code, stderr } of results) {
      assert.match(stderr, /docs\/adr.* read-only/);
      assert.notEqual(code, 0);
    }
    assert.equal(listChanges(shop), '');
  });

  it("doesn't let records supersede each other in a circle", async () => {
    const shop = createShop();
    await shop.print(...REPLACE);
    await shop.print('add', 'decision', 'Use a stream', '-m', 'Order matters.', '--replaces', 'ADR-8');
    commit(shop);
    for (const predecessor of ['ADR-7', 'ADR-8']) {
      const { code, stderr } = await shop.run('review', 'retire', 'ADR-9', '--by', predecessor);
      assert.match(stderr, /ctx accept docs\/adr\/000[78]/);
      assert.deepEqual([code, listChanges(shop)], [65, '']);
    }
  });

  it("points to an unshared record's file for its history", async () => {
    assert.match((await createShop().run('history', 'ADR-7')).stderr, /git log -p --follow -- docs\/adr\/0007-cron.md/);
  });

  it('points to a record when its bare number finds nothing', async () => {
    assert.match((await createShop().run('show', '0007')).stderr, /use "ADR-7"/);
  });

  it('lets an agent propose, accept and retire', async () => {
    const shop = createShop();
    const agent = await startAgent(projectAt(shop.cwd));
    try {
      const entry = { type: 'decision', title: 'Use a queue', body: 'Cron overlaps.', status: 'Proposed' };
      assert.match(await agent.call('add_team_entry', { ...entry, adr: true, replaces: ['ADR-7'] }), /as ADR-8/);
      await agent.call('update_team_entry', { id: 'ADR-8', state: 'accepted' });
      assert.equal(await listStages(shop), 'ADR-7 obsolete, ADR-8 current');
      assert.match(await agent.call('update_team_entry', { id: 'ADR-8', holds: false }), /\+ ?Deprecated/);
    } finally {
      await agent.close();
    }
  });

  describe('with a hub', () => {
    let hub: HubProcess;
    let users: readonly [Folder, Folder];
    before(async () => {
      hub = await startHub();
      users = [await joinTeam(hub, 'ada'), await joinTeam(hub, 'bob')];
    });
    after(() => (hub as HubProcess | undefined)?.stop());

    async function createRepository(name: string): Promise<MirroredRepository> {
      const repository = await MirroredRepository.create(name);
      write(repository.maintainer, CRON, CRON_TEXT);
      repository.push();
      return repository;
    }
    const readShared = (name: string): Promise<string> => listStages(users[1], '--project', name);
    const listStates = async (folder: Folder): Promise<string> =>
      (await folder.json<{ states: { title: string; share_state: string }[] }>('status')).states
        .flatMap(({ title, share_state }) => (title === 'Road' ? [] : share_state))
        .join();

    it('shares only on request, and then tracks edits in two clones', async () => {
      const repository = await createRepository('edits');
      const ada = await repository.connect(users[0]);
      const bob = await repository.connect(users[1]);
      for (const flag of ['--type=decision', '--changed', '--merged']) await ada.print('share', flag);
      assert.equal(await readShared('edits'), '');
      await ada.print('share', 'ADR-7');
      assert.equal(await listStates(bob), '');
      replaceText(ada, CRON, 'hourly', 'daily');
      assert.equal(await listStates(ada), 'edited');
      await ada.print('share', '--changed');
      repository.push(ada);
      assert.equal(await listStates(bob), 'behind');
      replaceText(bob, CRON, 'late', 'slow');
      assert.equal(await listStates(bob), 'diverged');
      assert.equal((await bob.run('share', 'ADR-7')).code, 65);
      git(bob, 'fetch', '-q');
      git(bob, 'reset', '-q', '--hard', 'origin/main');
      replaceText(bob, CRON, 'daily', 'weekly');
      repository.push(bob);
      await bob.print('share', '--merged');
      assert.match(await users[0].print('show', 'edits/ADR-7'), /weekly/);
      git(bob, 'rm', '-q', CRON);
      repository.push(bob);
      await bob.print('share', '--merged');
      assert.equal(await readShared('edits'), 'ADR-7 obsolete');
    });

    describe('for a reader', () => {
      before(async () => {
        const ada = await (await createRepository('jobs')).connect(users[0]);
        await ada.print('share', 'ADR-7');
        // With the same text as in another test, the record would count as a fork's copy.
        await ada.print(...REPLACE, '--context', 'Reports are late.', '--share');
      });

      it("shows the document's own lines in its history", async () => {
        const history = await users[1].print('history', 'jobs/ADR-7');
        assert.match(history, /ada shared\n[^]*ada retired\n +- Accepted\n +\+ Superseded by \[8/);
        assert.doesNotMatch(history, /h1-|\*\*Status/);
      });

      it('names the records when a project connects', async () => {
        const app = openFolder(path.join(tempDir(), 'app'), users[1].env);
        assert.match(await app.print('init', '--share'), /^jobs\/ADR-8 .*Use a queue/m);
      });
    });

    it('sends a status change without a private edit', async () => {
      const ada = await (await createRepository('private')).connect(users[0]);
      await ada.print('share', CRON);
      write(ada, 'docs/adr/0001-blank.md', CRON_TEXT.replace('7', '1').replaceAll(/^\w.*\.$/gm, '<!-- Explain. -->'));
      assert.match((await ada.run('share', 'ADR-1')).stderr, /only empty sections/);
      replaceText(ada, CRON, 'late', 'confidential');
      assert.match(succeeded(await ada.run(...REPLACE, '--share')).stderr, /edits that aren't shared/);
      assert.doesNotMatch(await users[1].print('show', 'private/ADR-7'), /confidential/);
    });

    it('never sends retracted text again, although a commit has given it an author', async () => {
      const ada = await (await createRepository('retracted')).connect(users[0]);
      await ada.print(...ADD, '--adr', '--share');
      assert.match(await ada.print('retract', 'ADR-8'), /Still in your file: .*0008-use-a-queue\.md/);
      commit(ada);
      assert.match((await ada.run('share', 'ADR-8')).stderr, /was retracted/);
      await ada.print('share', '--merged');
      assert.equal(await readShared('retracted'), '');
    });

    it('keeps a retracted record out of the index, although its file stays', async () => {
      const ada = await (await createRepository('indexed')).connect(users[0]);
      await ada.print('add', 'decision', 'Switch vendors', '-m', 'We leave zanzibar.', '--adr', '--share');
      const listCopies = async (): Promise<string[]> => {
        assert.match(await ada.print('search', 'zanzibar'), /ADR-8/);
        return filesWith(ctxHome(ada.env, 'index'), 'zanzibar');
      };
      assert.notDeepEqual(await listCopies(), []);
      await ada.print('retract', 'ADR-8');
      assert.deepEqual(await listCopies(), []);
    });

    it("makes a branch's replacement count once it is merged", async () => {
      const repository = await createRepository('branches');
      const ada = await repository.connect(users[0]);
      await ada.print('share', 'ADR-7');
      git(ada, 'switch', '-qc', 'queue');
      await ada.print(...REPLACE, '--share');
      assert.equal(await readShared('branches'), 'ADR-7 current, ADR-8 draft');
      repository.push(ada);
      await ada.print('sync');
      assert.equal(await readShared('branches'), 'ADR-7 obsolete, ADR-8 current');
      assert.equal(await listStates(ada), '');
    });

    it('shares a draft from a clone of a mirrored project, which a review may renumber', async () => {
      const repository = await createRepository('mirrored');
      git(repository.maintainer, 'rm', '-rq', '.context');
      repository.push();
      succeeded(await repository.add(hub));
      const ada = repository.clone(users[0]);
      await ada.print('init', '--share');
      assert.equal(listChanges(ada), '');
      await ada.print('import', 'docs/adr', '--yes');
      assert.match(await ada.print('delete', 'ADR-7', '--yes', '--share'), /That was a copy/);
      await ada.print(...REPLACE, '--share');
      assert.equal(await readShared('mirrored'), 'ADR-7 current, ADR-8 draft');
      replaceText(ada, QUEUE, '# 8', '# 9');
      replaceText(ada, CRON, '0008', '0009');
      fs.renameSync(path.join(ada.cwd, QUEUE), path.join(ada.cwd, QUEUE.replace('8', '9')));
      await repository.merge(hub, ada);
      assert.equal(await readShared('mirrored'), 'ADR-7 obsolete, ADR-9 current');
    });
  });
});
