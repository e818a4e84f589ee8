/** In a mirrored project's clones, everything that is shared is a draft, and there are no conflicts or chores. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git } from '../../../support/git';
import { backupTarget, hubCommand, logEntries } from '../../../support/hub-log';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { freePort } from '../../../support/ports';
import { removeTempDirs } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { secretSamples } from '../../../support/secret-samples';
import { type Folder, joinTeam, openFolder, readDecisions, startProject } from '../../../support/team';
import { replacingEditor } from '../../../support/text-editor';
import { formatAdr } from '../../../support/upstream';

const DECISIONS = '.context/DECISIONS.md';
const RECORD = 'docs/adr/0001-cron.md';

describe('the clones of a mirrored project', () => {
  let hub: HubProcess;
  let port: number;
  let adaHome: Folder;
  let bobHome: Folder;
  let reader: Folder;

  const start = async (dataDir?: string): Promise<void> => {
    hub = await startHub({ args: ['--port', String(port), '--no-rate-limit'], ...(dataDir && { dataDir }) });
  };

  before(async () => {
    port = await freePort();
    await start();
    adaHome = await joinTeam(hub, 'ada');
    bobHome = await joinTeam(hub, 'bob');
    reader = await startProject(await joinTeam(hub, 'cy'), 'web');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  async function mirror(name: string) {
    const repository = await MirroredRepository.create(name);
    succeeded(await repository.add(hub));
    return { repository, ada: await repository.connect(adaHome) };
  }
  const listMarks = (project: string) =>
    logEntries(hub.dataDir).flatMap(({ origin, client, meta }) =>
      origin === project && !client.startsWith('repository') ? [meta?.draft] : [],
    );

  it('suggests mirroring with an invitation only until the hub has a mirror', async () => {
    const empty = await startHub();
    try {
      assert.match((await hubCommand(empty.dataDir, 'invite', 'dee')).stderr, /ctx hub mirror <url>/);
    } finally {
      await empty.stop();
    }
    await mirror('first');
    assert.doesNotMatch(succeeded(await hubCommand(hub.dataDir, 'invite', 'dee')).stderr, /ctx hub mirror/);
  });

  it('tells the author that a draft counts once it is merged, and never promotes or accepts it', async () => {
    const { repository, ada } = await mirror('drafts');
    const output = await ada.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--id', 'rail', '--share');
    assert.match(output, /as a draft until it is merged/);
    git(ada, 'switch', '-qc', 'retries');
    assert.match(await ada.print('add', 'learning', 'Jitter', '-m', 'Add it.', '--share'), /until retries is merged/);
    assert.match(await ada.print('status'), /mirrored from main at \w{7}\.\n\nYour drafts.*\n.*Rail\n.*Jitter, on/);
    assert.match((await ada.run('accept', 'rail')).stderr, /becomes current only when it is merged/);
    assert.match((await ada.run('share', '--merged')).stderr, /drafts is mirrored/);
    repository.push(ada);
    await ada.print('sync');
    assert.deepEqual(listMarks('drafts'), ['', 'retries']);
    succeeded(await hubCommand(hub.dataDir, 'mirror', '--now'));
    assert.deepEqual(await readDecisions(reader, 'drafts'), ['current: Use trains.', 'current: Use trucks.']);
    assert.match(await ada.print('status'), /: up to date\nThis project is mirrored from main at \w{7}\.\n(?!\nYour)/);
  });

  it('says which shared record is the replaced one', async () => {
    const { repository, ada } = await mirror('replacements');
    fs.mkdirSync(path.dirname(path.join(ada.cwd, RECORD)), { recursive: true });
    fs.writeFileSync(path.join(ada.cwd, RECORD), formatAdr('1. Cron'));
    await repository.merge(hub, ada);
    await ada.print('sync');
    await ada.print('add', 'decision', 'Queue', '-m', 'Jobs overlap.', '--adr', '--replaces', 'ADR-1');
    const output = await ada.print('share', '--id', 'ADR-2');
    assert.match(output, /^Shared as ADR-2, as a draft.*\nShared that ADR-1 is replaced, as a draft/m);
    assert.match(await ada.print('withdraw', 'ADR-2'), /^Withdrew .*: ADR-2 Queue$/m);
  });

  it('says that it is mirrored before it is connected, with or without .context', async () => {
    const { repository } = await mirror('plain');
    const clone = repository.clone(bobHome, { name: 'renamed' });
    const line = /^This repository is the project plain, mirrored from main at \w{7}\.$/m;
    assert.match((await clone.run('status')).stdout, line);
    fs.rmSync(path.join(clone.cwd, '.context'), { recursive: true });
    const status = await clone.print('status');
    assert.match(status, line);
    assert.match(status, /^Reading the hub at /);
  });

  it('accepts a proposal in its file, and shares that as a draft', async () => {
    const { repository, ada } = await mirror('proposals');
    replaceText(ada, DECISIONS, '**Status**: Accepted\n', '**Status**: Proposed\n');
    await ada.print('add', 'decision', 'Air', '-m', 'Use planes.', '--id', 'air', '--status', 'Proposed');
    await repository.merge(hub, ada);
    assert.match(await ada.print('accept', 'air'), /Accepted: Air.*as a draft/);
    assert.ok((await readDecisions(reader, 'proposals')).includes('proposed: Use planes.'));
    await repository.merge(hub, ada);
    assert.ok((await readDecisions(reader, 'proposals')).includes('current: Use planes.'));
  });

  it("lists an unshared edit of the user's own draft, and no other edit", async () => {
    const { ada } = await mirror('edited-drafts');
    await ada.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--id', 'rail', '--share');
    replaceText(ada, DECISIONS, 'trains', 'night trains');
    replaceText(ada, DECISIONS, 'trucks', 'vans');
    assert.match(await ada.print('status'), /Changed since they were shared: +ctx share --id rail\n.*Rail\n\n/);
    const { states } = await ada.json<{ states: { id: string }[] }>('status');
    assert.deepEqual(
      states.map(({ id }) => id),
      ['rail'],
    );
    await ada.print('share', '--id', 'rail');
    assert.doesNotMatch(await ada.print('status'), /Changed since/);
  });

  it("takes neither another branch's edit nor the default branch's text for an edit of a draft", async () => {
    const { ada } = await mirror('other-edits');
    git(ada.cwd, 'switch', '-c', 'vans');
    replaceText(ada, DECISIONS, 'trucks', 'vans');
    await ada.print('share', '--changed');
    git(ada.cwd, 'commit', '-am', 'Use vans');
    git(ada.cwd, 'switch', '-c', 'bikes', 'main');
    replaceText(ada, DECISIONS, 'trucks', 'bikes');
    assert.doesNotMatch(await ada.print('status'), /Changed since/);

    // The mirror hasn't had a pass since this push.
    await ada.print('share', '--changed');
    replaceText(ada, DECISIONS, 'bikes', 'cargo bikes');
    assert.match(await ada.print('status'), /Changed since/);
    git(ada.cwd, 'commit', '-am', 'Use cargo bikes');
    git(ada.cwd, 'push', 'origin', 'HEAD:main');
    assert.doesNotMatch(await ada.print('status'), /Changed since/);
  });

  it('has no chores for new, edited or deleted entries and rules', async () => {
    const { repository, ada } = await mirror('chores');
    await ada.print('add', 'learning', 'Logs', '-m', 'Keep them.', '--id', 'logs');
    await ada.print('add', 'rule', 'tests', 'Add a test');
    await repository.merge(hub, ada);
    const deletion = succeeded(await ada.run('delete', 'logs'));
    assert.doesNotMatch(deletion.stdout + deletion.stderr, /--share/);
    fs.rmSync(path.join(ada.cwd, '.context/rules/tests.md'));
    replaceText(ada, DECISIONS, 'trucks', 'vans');
    await ada.print('add', 'task', 'Sell the trucks');
    assert.deepEqual((await ada.json<{ states: unknown[] }>('status')).states, []);
    for (const command of ['status', 'sync', 'share', 'review'])
      assert.doesNotMatch(await ada.print(command), /ctx share|never shared|not shared/, command);
    assert.match(await ada.print('share', '--changed'), /as a draft/);
  });

  it('has no conflicts: not with a newer merge, with a rival draft, or with an ID that was taken while offline', async () => {
    const { repository, ada } = await mirror('rivals');
    const bob = await repository.connect(bobHome);
    await hub.stop();
    await bob.run('add', 'decision', 'Sea', '-m', 'Use ferries.', '--id', 'sea', '--share');
    replaceText(bob, DECISIONS, 'trucks', 'bikes');
    await bob.run('share', '--id', 'road');
    await start(hub.dataDir);
    replaceText(ada, DECISIONS, 'trucks', 'vans');
    await ada.print('add', 'decision', 'Sea', '-m', 'Use ships.', '--id', 'sea');
    await repository.merge(hub, ada);
    await bob.print('sync');
    assert.deepEqual(listMarks('rivals'), ['', '']);
    replaceText(ada, DECISIONS, 'vans', 'carts');
    await ada.print('share', '--id', 'road');
    replaceText(bob, DECISIONS, 'bikes', 'mules');
    await bob.print('share', '--id', 'road');
    assert.deepEqual((await bob.json<{ rejected: unknown[] }>('status')).rejected, []);
    assert.deepEqual(await readDecisions(reader, 'rivals'), ['current: Use ships.', 'current: Use vans.']);
  });

  it('shares a replacement together with the retirement of an entry that has since been edited on the default branch', async () => {
    const { repository, ada } = await mirror('outdated');
    replaceText(repository.maintainer, DECISIONS, 'trucks', 'vans');
    await repository.merge(hub);
    await ada.print('sync');
    await ada.print('add', 'decision', 'Rail', '-m', 'Use trains.', '--replaces', 'road', '--share');
    assert.deepEqual(listMarks('outdated'), ['', '']);
  });

  it('says what readers see of a replacement, and of a draft that is deleted', async () => {
    const { repository, ada } = await mirror('advice');
    const bob = await repository.connect(bobHome);
    const replacing = await ada.run('add', 'decision', 'Rail', '-m', 'Use trains.', '--replaces', 'road');
    assert.match(replacing.stderr, /"Road" as current until its replacement is merged/);
    await ada.print('add', 'decision', 'Air', '-m', 'Use planes.', '--id', 'air', '--share');
    const advice = /still see it as a draft\. To withdraw it: ctx withdraw air/;
    assert.match((await bob.run('delete', 'air')).stderr, advice);
    const deletion = succeeded(await ada.run('delete', 'air', '--yes'));
    assert.match(deletion.stderr, advice);
    assert.doesNotMatch(deletion.stdout, /merged/);
    assert.ok((await readDecisions(reader, 'advice')).includes('draft: Use planes.'));
    assert.match(await ada.print('delete', 'air', '--share'), /Withdrew the draft #\d+\./);
    assert.ok(!(await readDecisions(reader, 'advice')).includes('draft: Use planes.'));

    await repository.maintainer.print('add', 'decision', 'Sea', '-m', 'Use ships.', '--id', 'sea');
    await repository.merge(hub);
    assert.match((await bob.run('delete', 'sea')).stderr, /To retire it, pull, delete it, and merge that/);
  });

  it('calls the author of a mirrored entry "the repository", except in JSON', async () => {
    const { repository, ada } = await mirror('credits');
    replaceText(repository.maintainer, DECISIONS, 'trucks', 'vans');
    await repository.merge(hub);
    for (const folder of [reader, ada]) {
      await folder.print('sync');
      const outputs = [await folder.print('show', 'credits/road'), await folder.look('show', 'credits/road')];
      for (const output of [...outputs, await folder.print('history', 'credits/road')]) {
        assert.match(output, /the repository/);
        assert.doesNotMatch(output, /@@/);
      }
    }
    assert.match(await reader.print('show', 'credits/road', '--json'), /"repository@@credits"/);
  });

  it('says on which line of its file an entry that is held back may have a secret', async () => {
    const { repository, ada } = await mirror('secrets');
    const [first, second] = secretSamples(1).map(({ text }) => text);
    fs.mkdirSync(path.join(ada.cwd, 'docs/adr'), { recursive: true });
    const record = `# 1. Cron\n\n## Status\n\nAccepted\n\n## Context\n\nSlow.\n\n## Decision\n\nUse ${first}\n`;
    fs.writeFileSync(path.join(ada.cwd, RECORD), Buffer.from(`\ufeff${record.replaceAll('\n', '\r\n')}`, 'utf16le'));
    replaceText(ada, DECISIONS, 'trucks.', `trucks.\n${second}`);
    await repository.merge(hub, ada);
    const line =
      fs
        .readFileSync(path.join(ada.cwd, DECISIONS), 'utf8')
        .split('\n')
        .indexOf(second ?? '') + 1;
    const { stdout } = succeeded(await hubCommand(hub.dataDir, 'mirror'));
    assert.match(stdout, /0001-cron.md: It may contain a secret \(.*\) on line 13\./);
    assert.match(stdout, new RegExp(`DECISIONS.md: It may contain a secret \\(.*\\) on line ${line}\\.`));
  });

  it("keeps the hub's mark on a version that is sent again after a restore, although the mirror is gone", async () => {
    const repository = await MirroredRepository.create('backfill');
    const ada = await repository.connect(adaHome);
    const backup = backupTarget();
    succeeded(await hubCommand(hub.dataDir, 'backup', backup));
    succeeded(await repository.add(hub));
    // This clone hasn't synced since, so only the hub's response says that the version is a draft.
    assert.match(await ada.print('add', 'learning', 'Jitter', '-m', 'Add it.', '--share'), /as a draft/);
    succeeded(await hubCommand(hub.dataDir, 'mirror', '--remove', 'backfill', '--yes'));
    await hub.stop();
    succeeded(await hubCommand(hub.dataDir, 'restore', backup, '--yes'));
    await start(hub.dataDir);
    succeeded(await hubCommand(hub.dataDir, 'mirror', '--resume', '--yes'));
    await ada.print('sync');
    assert.deepEqual(listMarks('backfill'), ['']);
  });

  it('gets records from the hub, edits and retires one in its file, and never deletes it', async () => {
    const { repository, ada } = await mirror('records');
    fs.mkdirSync(path.join(ada.cwd, 'docs/adr'), { recursive: true });
    fs.writeFileSync(
      path.join(ada.cwd, RECORD),
      '# 1. Cron\n\n## Status\n\nAccepted\n\n## Decision\n\nRun jobs nightly.\n',
    );
    await repository.merge(hub, ada);
    const { entries } = await ada.json<{ entries: { id: string }[] }>('search', 'nightly');
    const id = entries[0]?.id ?? assert.fail('the clone lacks the record');
    const { code, stderr } = await ada.run('delete', id, '--share');
    assert.notEqual(code, 0);
    assert.ok(stderr.includes(`comes from ${RECORD}`), stderr);
    await ada.print('import', 'docs/adr');
    await ada.print('review', 'confirm', id);
    const editing = openFolder(ada.cwd, { ...ada.env, ...replacingEditor('nightly', 'hourly') });
    assert.match(await editing.print('edit', id), /once it is merged/);
    assert.match(fs.readFileSync(path.join(ada.cwd, RECORD), 'utf8'), /hourly/);
    assert.deepEqual(listMarks('records'), []);
    assert.match(succeeded(await ada.run('review', 'retire', id)).stderr, /edits that aren't shared/);
    assert.match(fs.readFileSync(path.join(ada.cwd, RECORD), 'utf8'), /^Deprecated$/m);
  });

  it("offers the mirror's project to a clone that connects later, whatever its folder is called", async () => {
    const { repository } = await mirror('later');
    const renamed = repository.clone(bobHome, { name: 'work' });
    git(renamed, 'remote', 'set-url', 'origin', 'git@example.org:acme/later.git');
    await renamed.print('init', '--share');
    assert.equal((await renamed.json<{ project: string }>('status')).project, 'later');
    assert.equal(git(renamed, 'status', '--porcelain'), '');
    const fork = repository.clone(bobHome, { name: 'experiment' });
    git(fork, 'remote', 'set-url', 'origin', 'git@example.org:bob/experiment.git');
    assert.match((await fork.run('init', '--share')).stderr, /mirrors this repository as later[^]*--project later/);
  });

  it('stops promising that a merge shares an edit once the mirror is removed', async () => {
    const { ada } = await mirror('ended');
    replaceText(ada, DECISIONS, 'trucks', 'vans');
    assert.match(await ada.print('show', 'ended/road'), /once it is merged/);
    await ada.print('add', 'decision', 'Air', '-m', 'Use planes.', '--id', 'air', '--share');
    const { stdout } = succeeded(await hubCommand(hub.dataDir, 'mirror', '--remove', 'ended', '--yes'));
    await ada.print('sync');
    assert.match(await ada.print('show', 'ended/road'), /The edit is not shared yet/);
    assert.match(stdout, /drafts stay drafts[^]*ctx accept/);
    await ada.print('accept', 'air');
    assert.ok((await readDecisions(reader, 'ended')).includes('current: Use planes.'));
  });

  it("lets an imported copy follow a removed mirror's record, unless the copy lacks a merged edit", async () => {
    const { repository, ada } = await mirror('copied');
    const QUEUE = 'docs/adr/0002-queue.md';
    fs.mkdirSync(path.join(ada.cwd, 'docs/adr'), { recursive: true });
    fs.writeFileSync(path.join(ada.cwd, RECORD), formatAdr('1. Cron', 'Run jobs nightly.'));
    fs.writeFileSync(path.join(ada.cwd, QUEUE), formatAdr('2. Queue', 'Retry twice.'));
    await repository.merge(hub, ada);
    const bob = await repository.connect(bobHome);
    replaceText(ada, QUEUE, 'twice', 'forever');
    await repository.merge(hub, ada);
    succeeded(await hubCommand(hub.dataDir, 'mirror', '--remove', 'copied', '--yes'));
    const share = (folder: Folder, file: string) => folder.run('import', file, '--share');
    const readShared = async () => {
      const { entries } = await reader.json<{ entries: { content: string }[] }>('list', '--project', 'copied');
      return entries
        .map(({ content }) => content)
        .sort()
        .join();
    };

    replaceText(ada, RECORD, 'nightly', 'hourly');
    succeeded(await share(ada, RECORD));
    assert.match(await readShared(), /hourly/);
    git(ada, 'commit', '-qm', 'Run jobs hourly', RECORD);
    git(ada, 'push', '-q', 'origin', 'HEAD:main');

    assert.match((await share(bob, QUEUE)).stderr, /isn't based on it/);
    git(bob, 'pull', '-q', '--ff-only');
    assert.match((await bob.run('share', 'ADR-2')).stderr, /isn't based on it/, 'the copy is still the old one');
    assert.match(await readShared(), /forever/);
    replaceText(bob, QUEUE, 'forever', 'five times');
    succeeded(await share(bob, QUEUE));
    // Ada has committed only the record, and not the copy that she shared.
    replaceText(bob, RECORD, 'hourly', 'weekly');
    succeeded(await share(bob, RECORD));
    assert.match(await readShared(), /weekly[^]*five times/);
  });

  it('says that a mirror is stale, without its address', async () => {
    const { repository, ada } = await mirror('stale');
    fs.renameSync(repository.remote, `${repository.remote}.gone`);
    assert.notEqual((await hubCommand(hub.dataDir, 'mirror', '--now')).code, 0);
    const outputs = [await ada.print('status'), await reader.print('projects')];
    for (const output of outputs) assert.match(output, /mirrored from main at \w{7}, but stale since/);
    outputs.push(await ada.print('connection', 'status', '--json'), await reader.print('projects', '--json'));
    for (const output of outputs) assert.ok(!output.includes(repository.remote), output);
    succeeded(await hubCommand(hub.dataDir, 'mirror', '--remove', 'stale', '--yes'));
  });
});
