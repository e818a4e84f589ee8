/** Edits to shared entries: `ctx status` lists unshared changes, and `ctx share --changed` sends new versions. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { getIndexPath } from '../../../../core/client/state/index-folder';
import { clone, commit, edit, git } from '../../../support/git';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { connect, logOf, newProject, projectAt, succeeded, type CliProject } from '../../../support/projects';
import { secretSamples } from '../../../support/secret-samples';

describe('local changes to shared entries (needs Git)', () => {
  let hub: HubProcess;
  let shop: CliProject;

  const status = async (project: CliProject): Promise<string> => succeeded(await project.ctx(['status'])).stdout;
  const publishChanged = async (project: CliProject): Promise<string> =>
    succeeded(await project.ctx(['publish', '--changed'])).stdout;
  const shared = (): string[] => logOf(hub).map(({ content }) => content);

  before(async function () {
    if (!hasGit) return this.skip();
    hub = await startHub();
  });
  after(async () => {
    if (hasGit) await hub.kill9();
    removeTempDirs();
  });

  let number = 0;
  beforeEach(async () => {
    shop = await newProject(`shop-${++number}`);
    git(shop, 'init', '-q');
    await connect(shop, hub, ['--client', `ada@${number}`]);
  });

  it('shares the current state of an edited convention and a completed task', async () => {
    succeeded(await shop.ctx(['add', 'convention', 'Ports start at 7000', '--share']));
    succeeded(await shop.ctx(['add', 'task', 'Rotate the key', '--share']));
    assert.match(await status(shop), /: up to date$/m);
    edit(shop, 'CONVENTIONS.md', 'at 7000', 'at 8000');
    assert.match(succeeded(await shop.ctx(['task', 'done', 'Rotate'])).stderr, /ctx share --changed/);
    assert.equal(succeeded(await shop.ctx(['task', 'done', 'Rotate'])).stderr, '');
    succeeded(await shop.ctx(['add', 'task', 'Only here']));
    assert.equal(succeeded(await shop.ctx(['task', 'done', 'Only here'])).stderr, '');
    const said = await status(shop);
    assert.match(said, /^Changed since they were shared: +ctx share --changed$/m);
    assert.match(said, /convention .* Ports start at 8000$/m);
    assert.match(said, /task .* Rotate the key \(done\)$/m);
    const dry = succeeded(await shop.ctx(['publish', '--changed', '--dry-run'])).stdout;
    assert.match(dry, /Ports start at 8000/);
    assert.ok(!shared().includes('Ports start at 8000'));
    await publishChanged(shop);
    assert.match(await status(shop), /: up to date$/m);
    const reader = await newProject('reader');
    await connect(reader, hub);
    succeeded(await reader.ctx(['sync']));
    const { stdout } = await reader.ctx(['list', '--hub', '--json']);
    const { entries } = JSON.parse(stdout) as {
      entries: { title: string; standing: string; superseded_by?: string }[];
    };
    const now = entries.filter((entry) => entry.superseded_by === undefined);
    assert.ok(now.some(({ title }) => title === 'Ports start at 8000'));
    assert.ok(!now.some(({ title }) => title === 'Ports start at 7000'));
    assert.equal(now.find(({ title }) => title === 'Rotate the key')?.standing, 'past');
    assert.doesNotMatch(await status(reader), /^Unread/m, 'entries from before connecting count as read');
  });

  it('finds a task by any words in its title, and has nothing to share once it matches the shared version again', async () => {
    succeeded(await shop.ctx(['add', 'task', 'Write the audit report', '--share']));
    assert.match(succeeded(await shop.ctx(['task', 'done', 'report', 'write'])).stderr, /ctx share --changed/);
    const { stdout, stderr } = succeeded(await shop.ctx(['task', 'reopen', 'write', 'report']));
    assert.match(stdout, /^Reopened: Write the audit report/);
    assert.equal(stderr, '');
  });

  it('keeps the original date of an edited decision', async () => {
    const text = '**Context**: a\n\n**Rationale**: b\n\n**Consequence**: c\n';
    fs.writeFileSync(shop.file('DECISIONS.md'), `# Decisions\n\n## [2025-03-04] Times are in UTC\n\n${text}`);
    const { entries } = JSON.parse(succeeded(await shop.ctx(['list', '--json'])).stdout) as {
      entries: { id: string }[];
    };
    succeeded(await shop.ctx(['publish', '--id', entries[0]?.id ?? '']));
    edit(shop, 'DECISIONS.md', 'Context**: a', 'Context**: another');
    await publishChanged(shop);
    assert.match(shared().at(-1) ?? '', /another/);
    const reader = await newProject('calendar');
    await connect(reader, hub);
    const told = succeeded(await reader.ctx(['search', 'times utc', '--json'])).stdout;
    const { entries: found } = JSON.parse(told) as { entries: { date: string; content: string }[] };
    assert.match(found[0]?.content ?? '', /another/);
    assert.equal(found[0]?.date, '2025-03-04');
  });

  it('accepts entry numbers and ID prefixes in every command', async () => {
    succeeded(await shop.ctx(['add', 'convention', 'Logs are JSON', '--share']));
    const [first] = logOf(hub).slice(-1);
    assert.ok(first !== undefined);
    edit(shop, 'CONVENTIONS.md', 'are JSON', 'are lines of JSON');
    succeeded(await shop.ctx(['publish', '--id', `#${first.sequence}`]));
    edit(shop, 'CONVENTIONS.md', 'are lines of JSON', 'are JSON lines');
    succeeded(await shop.ctx(['publish', '--id', String(first.sequence + 1)]));
    assert.equal(shared().at(-1), 'Logs are JSON lines');
    edit(shop, 'CONVENTIONS.md', 'are JSON lines', 'are NDJSON');
    succeeded(await shop.ctx(['publish', '--id', first.id.slice(0, 16)]));
    assert.match(succeeded(await shop.ctx(['show', first.id.slice(0, 16)])).stdout, /are NDJSON/);
    succeeded(await shop.ctx(['add', 'task', 'Rotate the key', '--share']));
    const { sequence = 0 } = logOf(hub).at(-1) ?? {};
    assert.match(succeeded(await shop.ctx(['show', `#${sequence}`])).stdout, /Rotate the key/);
    assert.match(succeeded(await shop.ctx(['task', 'complete', `#${sequence}`])).stdout, /^Done: Rotate the key/);
    assert.match(succeeded(await shop.ctx(['task', 'reopen', String(sequence)])).stdout, /^Reopened: Rotate/);
  });

  describe('with a section that was typed below an entry', () => {
    const add = async (title: string, ...args: string[]): Promise<unknown> =>
      succeeded(await shop.ctx(['add', 'decision', title, '-m', `${title} is best.`, '--id', title, ...args]));
    const ENDING = 'is best.\n\n**Status**: Accepted';
    const listShared = (): string[] =>
      logOf(hub).flatMap(({ origin, content }) => (origin === `shop-${number}` ? content : []));

    it('holds back only that entry in every form of sharing, until the advice is followed', async () => {
      await add('Kafka');
      await add('Redis');
      // The section gets the entry's status, so the parser reads it as a second decision.
      edit(shop, 'DECISIONS.md', 'Kafka is best.', 'Kafka is best.\n\n## Rollout\n\nStaging first.');
      commit(shop);
      const reason = /The section "Rollout" isn't part of "Kafka"\.\s+\S+DECISIONS\.md:\d+: .* heading with "###"/;
      assert.match(await status(shop), reason);
      assert.match(await status(shop), /^2 entries were never shared/m);
      const [sectionId = ''] = /h1-\w+/.exec(succeeded(await shop.ctx(['list', '--local'])).stdout) ?? [];
      for (const args of [['--type', 'decision'], ['--merged']]) {
        const { stdout, stderr } = succeeded(await shop.ctx(['share', ...args, '--dry-run']));
        assert.match(stderr, reason);
        assert.doesNotMatch(stdout, /Kafka/);
      }
      for (const args of [['--type', 'decision'], ['--id', 'Kafka'], ['--id', sectionId], ['--merged']]) {
        const { code, stderr } = await shop.ctx(['share', ...args]);
        assert.equal(code, 65, stderr);
        assert.match(stderr, reason);
        assert.deepEqual(
          listShared().map((content) => content.split('\n')[0]),
          ['Redis'],
        );
      }
      edit(shop, 'DECISIONS.md', '## Rollout', '### Rollout');
      succeeded(await shop.ctx(['share', '--type', 'decision']));
      assert.match(listShared().at(-1) ?? '', /^Kafka.*### Rollout\n\nStaging first\.\n\n\*\*Status/s);
    });

    it('reports it for a shared entry, whose own text is unchanged', async () => {
      await add('Kafka', '--share');
      assert.match(await status(shop), /: up to date$/m);
      edit(shop, 'DECISIONS.md', ENDING, `${ENDING}\n\n## Notes\n\nStaging first.`);
      commit(shop);
      assert.match(await status(shop), /: connected\n[^]*ctx share --id Kafka\n.*\n.*The section "Notes"/);
      const { stdout } = succeeded(await shop.ctx(['status', '--json']));
      assert.match(stdout, /"left_out_sections":\[\{"id":"Kafka",.*"sections":\["Notes"\]/);
      // The second time, the section comes from the index.
      const readSections = (json: string): unknown => Reflect.get(JSON.parse(json) as object, 'left_out_sections');
      assert.deepEqual(readSections(succeeded(await shop.ctx(['status', '--json'])).stdout), readSections(stdout));
      assert.match(succeeded(await shop.ctx(['share'])).stdout, /1 edit is not shared/);
      // A bulk share has nothing to hold back.
      for (const args of [['--changed'], ['--type', 'decision'], ['--merged']]) {
        const result = succeeded(await shop.ctx(['share', ...args]));
        assert.match(result.stderr, /isn't part of/);
        assert.doesNotMatch(result.stdout, /Shared as/);
      }
      assert.match(stdout, /"changed":\[\]/);
      const preview = succeeded(await shop.ctx(['share', '--changed', '--dry-run', '--json']));
      assert.match(preview.stdout, /"changed":\[\]/);
      assert.match(preview.stderr, /isn't part of/);
      assert.match(await publishChanged(shop), /^No changes to share/);
      const byId = await shop.ctx(['share', '--id', 'Kafka']);
      assert.deepEqual([byId.code, byId.stdout], [65, '']);
      // A verdict sends only itself, so it goes through.
      assert.match(succeeded(await shop.ctx(['review', 'confirm', 'Kafka'])).stderr, /The section "Notes"/);
      edit(shop, 'DECISIONS.md', '## Notes', '---\n\n## Notes');
      assert.match(await status(shop), /: up to date$/m);
      const indexFile = getIndexPath(projectPaths(shop.dir), shop.env, 'left-out');
      assert.doesNotMatch(fs.readFileSync(indexFile, 'utf8'), /Staging first/);
    });

    it("names it even if it can't be joined", async () => {
      const dated = '## [2026-01-02] Kafka\n\nIt is best.';
      for (const [entry, section, notice] of [
        [dated, '## 2027-01-15 rollout', /"2027-01-15 rollout" starts with a date, so it is an entry of its own/],
        [dated, '## 15 January 2027: rollout', /"15 January 2027: rollout" isn't part of "Kafka"/],
        ['## Kafka\n\n**Context**: Slow.', '## Rollout', /"Rollout" isn't part of "Kafka"/],
      ] as const) {
        fs.writeFileSync(shop.file('DECISIONS.md'), `# Decisions\n\n${entry}\n\n${section}\n\nStaging first.\n`);
        const [, id = ''] = /(h1-\w+).*Kafka/.exec(succeeded(await shop.ctx(['list', '--local'])).stdout) ?? [];
        assert.match(succeeded(await shop.ctx(['share', '--id', id])).stderr, notice);
      }
    });

    it("keeps it an entry of its own if it has an entry's fields, and says so, or if it was shared", async () => {
      await add('Kafka');
      edit(shop, 'DECISIONS.md', ENDING, `${ENDING}\n\n## Rollout\n\n**Context**: Staging first.`);
      const { stderr } = succeeded(await shop.ctx(['share', '--type', 'decision']));
      assert.match(stderr, /"Rollout" has an entry's fields, so it is an entry of its own/);
      assert.equal(listShared().length, 2);
      edit(shop, 'DECISIONS.md', '**Context**: Staging', 'Staging');
      assert.equal(succeeded(await shop.ctx(['share', '--id', 'Kafka'])).stderr, '');
    });
  });

  it('treats a revert to an older version as a change, but not an older version on another branch', async () => {
    succeeded(await shop.ctx(['add', 'task', 'Retry three times', '--share']));
    commit(shop);
    git(shop, 'checkout', '-q', '-b', 'other');
    git(shop, 'checkout', '-q', '-b', 'new');
    edit(shop, 'TASKS.md', 'three times', 'twice');
    await publishChanged(shop);
    commit(shop);
    git(shop, 'checkout', '-q', 'other');
    const older = await status(shop);
    assert.match(older, /Your drafts[^]*Retry twice, on the branch new/);
    assert.doesNotMatch(older, /^Changed since/m);
    assert.match(await publishChanged(shop), /^No changes to share/);
    git(shop, 'checkout', '-q', 'new');
    edit(shop, 'TASKS.md', 'twice', 'three times');
    assert.match(await status(shop), /^Changed since/m);
    await publishChanged(shop);
    assert.equal(shared().at(-1), 'Retry three times');
  });

  it('treats a revert to previously shared text as a change', async () => {
    succeeded(await shop.ctx(['add', 'task', 'Rotate the key', '--share']));
    succeeded(await shop.ctx(['add', 'convention', 'Retry three times', '--share']));
    commit(shop);
    succeeded(await shop.ctx(['task', 'done', 'Rotate']));
    edit(shop, 'CONVENTIONS.md', 'three times', 'twice');
    await publishChanged(shop);
    commit(shop);
    succeeded(await shop.ctx(['task', 'reopen', 'Rotate']));
    edit(shop, 'CONVENTIONS.md', 'twice', 'three times');
    assert.match(await status(shop), /^Changed since[^]*Retry three times$[^]*Rotate the key$/m);
    await publishChanged(shop);
    assert.deepEqual(shared().slice(-2).sort(), ['Retry three times', 'Rotate the key']);
    assert.match(await status(shop), /: up to date$/m);
    assert.match(await publishChanged(shop), /^No changes to share/);
  });

  it('immediately recognizes what a teammate shared from another folder, and does not count read entries as new', async () => {
    commit(shop);
    const bob = clone(shop);
    await connect(bob, hub, ['--client', `bob@${number}`]);
    succeeded(await shop.ctx(['add', 'convention', 'Retry three times', '--id', `retry-${number}`]));
    commit(shop);
    git(bob, 'pull', '-q');
    succeeded(await bob.ctx(['publish', '--id', `retry-${number}`]));
    assert.doesNotMatch(await status(shop), /never shared/);

    succeeded(await shop.ctx(['sync']));
    const countUnread = async (): Promise<number> => Number(/(\d+) tasks? /.exec(await status(shop))?.[1] ?? 0);
    const countBefore = await countUnread();
    for (const title of ['Stays open', 'Closed at once']) succeeded(await bob.ctx(['add', 'task', title, '--share']));
    succeeded(await bob.ctx(['task', 'done', 'Closed']));
    succeeded(await bob.ctx(['publish', '--changed']));
    succeeded(await shop.ctx(['list']));
    assert.equal(await countUnread(), countBefore + 2, 'each entry counts once, and a script marks nothing as read');
  });

  it('sends an edit that may contain a secret only if the user allows it', async () => {
    const secret = secretSamples(8)[0]?.text ?? '';
    succeeded(await shop.ctx(['add', 'convention', 'The key of the tests is public', '--share']));
    edit(shop, 'CONVENTIONS.md', 'is public', `is ${secret}`);
    assert.equal((await shop.ctx(['publish', '--changed'])).code, 65);
    succeeded(await shop.ctx(['publish', '--changed', '--allow-secret']));
    assert.ok(shared().at(-1)?.includes(secret));
  });

  it('holds an edit for the user to resolve if a teammate has also changed the entry', async () => {
    succeeded(await shop.ctx(['add', 'convention', 'Names are plural', '--share']));
    commit(shop);
    const bob = clone(shop);
    await connect(bob, hub, ['--client', `bob@${number}`]);
    edit(bob, 'CONVENTIONS.md', 'are plural', 'are plural nouns');
    await publishChanged(bob);
    edit(shop, 'CONVENTIONS.md', 'are plural', 'are singular');
    const { stdout, stderr } = succeeded(await shop.ctx(['publish', '--changed']));
    assert.match(stdout, /^No changes to share/);
    assert.match(stderr, /Not shared, because a newer version exists[^]*Names are singular/);
    const said = await status(shop);
    assert.match(said, /^Not shared, because a newer version exists[^]*Names are singular$/m);
    assert.doesNotMatch(said, /up to date/);
  });

  it('lists entries that were never shared, with their IDs', async () => {
    succeeded(await shop.ctx(['add', 'convention', 'Only for us', '--id', 'our-own-rule']));
    for (const words of [['status'], ['connection', 'status']]) {
      const said = succeeded(await shop.ctx(words)).stdout;
      assert.match(said, /^1 entry was never shared\..*\n {2}convention +our-own-rule +Only for us$/m);
    }
    const { stdout } = succeeded(await shop.ctx(['connection', 'status', '--json']));
    const { changes } = JSON.parse(stdout) as { changes: { unshared: number; unshared_entries: object[] } };
    const named = { id: 'our-own-rule', type: 'convention', title: 'Only for us' };
    assert.deepEqual([changes.unshared, changes.unshared_entries], [1, [named]]);
  });

  it('does not overwrite a version that a teammate shared first with an older one', async () => {
    succeeded(await shop.ctx(['add', 'convention', 'Names are short', '--id', `name-${number}`]));
    commit(shop);
    const bob = clone(shop);
    await connect(bob, hub, ['--client', `bob@${number}`]);
    edit(bob, 'CONVENTIONS.md', 'are short', 'are short and tell');
    succeeded(await bob.ctx(['publish', '--id', `name-${number}`]));
    const { stdout, stderr } = succeeded(await shop.ctx(['publish', '--changed']));
    assert.match(stdout, /^No changes to share/);
    assert.match(stderr, /Not shared, because a newer version exists[^]*Names are short/);
    assert.equal(shared().at(-1), 'Names are short and tell');
  });

  it('does not resend a retracted entry along with other changes', async () => {
    succeeded(await shop.ctx(['add', 'convention', 'The door code is 1234', '--share']));
    succeeded(await shop.ctx(['retract', logOf(hub).at(-1)?.id ?? '']));
    edit(shop, 'CONVENTIONS.md', '1234', '1235');
    assert.match(await status(shop), /: up to date$/m);
    assert.match(await publishChanged(shop), /^No changes to share/);
  });

  it('reports a merge conflict, and treats no entry in that file as removed', async () => {
    succeeded(await shop.ctx(['add', 'convention', 'Tea is served at four', '--share']));
    succeeded(await shop.ctx(['add', 'convention', 'Biscuits are free', '--share']));
    commit(shop);
    git(shop, 'checkout', '-q', '-b', 'late');
    edit(shop, 'CONVENTIONS.md', 'at four', 'at five');
    commit(shop);
    git(shop, 'checkout', '-q', 'main');
    edit(shop, 'CONVENTIONS.md', 'at four', 'at three');
    commit(shop);
    assert.throws(() => git(shop, 'merge', 'late'));
    const said = await status(shop);
    assert.match(said, /CONVENTIONS\.md has a merge conflict at line/);
    assert.doesNotMatch(said, /Deleted locally|up to date/);
  });

  it('reports a deleted entry that was committed in the place of another one', async () => {
    succeeded(await shop.ctx(['add', 'learning', 'Private', '-m', 'Text.', '--id', 'private']));
    commit(shop);
    succeeded(await shop.ctx(['delete', 'private', '--yes']));
    succeeded(await shop.ctx(['add', 'learning', 'Retries', '-m', 'Text.', '--id', `retries-${number}`, '--share']));
    // In this commit's patch, the heading and the ID comment are separate hunks.
    commit(shop);
    succeeded(await shop.ctx(['delete', `retries-${number}`, '--yes']));
    assert.match(await status(shop), /^Deleted locally, but still shared: .*\n.* Retries$/m);
  });

  it('offers to retract deleted entries, but not entries that are on another branch', async () => {
    succeeded(await shop.ctx(['add', 'task', 'Keep me', '--share']));
    commit(shop);
    git(shop, 'checkout', '-q', '-b', 'feature');
    succeeded(await shop.ctx(['add', 'task', 'Only on the branch', '--share']));
    commit(shop);
    git(shop, 'checkout', '-q', 'main');
    assert.match(await status(shop), /: up to date$/m);
    edit(shop, 'TASKS.md', /^- \[ \] Keep me.*\n/m.exec(shop.read('TASKS.md'))?.[0] ?? '?', '');
    const said = await status(shop);
    assert.match(said, /^Deleted locally, but still shared: +ctx delete \S+ --share\n.* Keep me$/m);
    assert.doesNotMatch(said, /Only on the branch/);
  });

  it('recognizes an entry without an ID after its title is edited', async () => {
    fs.appendFileSync(shop.file('CONVENTIONS.md'), '\n## API\n\n- Every error answer has a code and a message\n');
    commit(shop);
    const { entries } = JSON.parse((await shop.ctx(['list', 'convention', '--json'])).stdout) as {
      entries: { id: string }[];
    };
    succeeded(await shop.ctx(['publish', '--id', entries[0]?.id ?? '']));
    edit(shop, 'CONVENTIONS.md', 'a message', 'a short message');
    assert.match(await status(shop), /^Changed since[^]* Every error answer has a code and a short message$/m);
    await publishChanged(shop);
    assert.match(await status(shop), /: up to date$/m);
    assert.notEqual((logOf(hub).at(-1) as { supersedes?: string } | undefined)?.supersedes, undefined);
  });

  it('treats a linked worktree as the same project, and connects it without disconnecting the main one', async () => {
    succeeded(await shop.ctx(['add', 'task', 'From here', '--share']));
    commit(shop);
    const dir = path.join(tempDir(), 'fix-login');
    git(shop, 'worktree', 'add', '-q', dir, '-b', 'fix-login');
    const tree = projectAt(dir, shop.env['HOME']);
    // Connect without --client, as most users do.
    const register = ['register', hub.address, '--token-file', hub.adminTokenFile];
    succeeded(await tree.ctx(register));
    succeeded(await tree.ctx(['add', 'task', 'From the worktree', '--share']));
    commit(tree);
    git(shop, 'merge', '-q', 'fix-login');
    for (const project of [shop, tree]) {
      succeeded(await project.ctx(['sync']));
      const { entries } = JSON.parse((await project.ctx(['list', 'task', '--json'])).stdout) as {
        entries: { title: string }[];
      };
      assert.equal(entries.filter(({ title }) => title.startsWith('From')).length, 2);
      assert.match(await status(project), /: up to date$/m);
    }
  });

  it("finds the main worktree's hub from a linked worktree, wherever its data is stored", async () => {
    commit(shop);
    const dir = path.join(tempDir(), 'second-desk');
    git(shop, 'worktree', 'add', '-q', dir, '-b', 'second-desk');
    const tree = projectAt(dir, shop.env['HOME']);
    assert.match(succeeded(await tree.ctx(['register'])).stdout, new RegExp(`^Registered project shop-${number} as `));
    assert.match((await tree.ctx(['doctor'])).stdout, /^ok +local hub +127/m);
    succeeded(await tree.ctx(['add', 'task', 'From the second desk', '--share']));
    succeeded(await shop.ctx(['register']));
    succeeded(await shop.ctx(['sync']));
    succeeded(await tree.ctx(['sync']));
  });

  it('connects a second clone on the same machine alongside the first', async () => {
    const folders = await Promise.all([0, 1].map(() => newProject('twice')));
    const [first, second] = folders.map(({ dir }) => projectAt(dir, shop.env['HOME']));
    assert.ok(first !== undefined && second !== undefined);
    for (const project of [first, second]) {
      succeeded(await project.ctx(['register', hub.address, '--token-file', hub.adminTokenFile]));
    }
    succeeded(await first.ctx(['sync']));
    succeeded(await second.ctx(['sync']));
    // Registering again in the same folder keeps the client name.
    succeeded(await second.ctx(['register', hub.address, '--token-file', hub.adminTokenFile]));
    succeeded(await first.ctx(['sync']));
  });

  it('delivers queued entries even after Git has deleted the ignored files', async () => {
    await hub.stop();
    assert.equal((await shop.ctx(['add', 'task', 'Wait for the hub', '--share'])).code, 75);
    commit(shop);
    git(shop, 'clean', '-fdxq');
    hub = await startHub({ dataDir: hub.dataDir });
    await connect(shop, hub, ['--client', `ada@${number}`]);
    assert.match(await status(shop), /^Pending: +ctx sync\n.* Wait for the hub$/m);
    succeeded(await shop.ctx(['sync']));
    assert.equal(shared().at(-1), 'Wait for the hub');
  });
});
