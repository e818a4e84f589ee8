/**
 * Tests `ctx share --merged`, which a CI job uses to share the main branch's entries with a token that has no other
 * permissions.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type HubSession, withSession, openSession } from '../../../../core/client/transport/hub-session';
import { sha256Hex } from '../../../../core/machine/files/sha256';
import { deriveInvitationToken, parseInvitation } from '../../../../core/model/protocol/invitation';
import { formatToken, splitTrust, withTrust } from '../../../../core/model/protocol/token';
import { clone, commit, edit, git } from '../../../support/git';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { type Finished, hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { connect, logOf, newProject, projectAt, succeeded, type CliProject } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';
import { story } from '../../../support/story';

story('ctx publish --merged (needs Git)', () => {
  let hub: HubProcess;
  let shop: CliProject;
  let web: CliProject;
  let line: string;

  const merge = (text: string): void => {
    fs.writeFileSync(shop.file('CONVENTIONS.md'), `# Conventions\n\n## Code\n\n${text}`);
    commit(shop, 'Merge');
  };
  const invite = async (): Promise<string> => {
    const invited = await runCommand(['hub', 'invite', '--repository', 'shop', '--data-dir', hub.dataDir, '--json'], {
      cwd: shop.dir,
      env: shop.env,
    });
    return (JSON.parse(succeeded(invited).stdout) as { line: string }).line;
  };
  /** Creates a CI job with a fresh clone and a fresh home directory. */
  const job = async (): Promise<CliProject> => {
    const dir = path.join(tempDir('ctx-job'), 'any-name');
    git(shop, 'clone', '-q', shop.dir, dir);
    const project = projectAt(dir);
    assert.match(succeeded(await project.ctx(['join', line])).stdout, /as the repository shop$/m);
    return project;
  };
  const share = async (): Promise<Finished> => succeeded(await (await job()).ctx(['publish', '--merged']));
  const read = async (): Promise<readonly (readonly string[])[]> => {
    succeeded(await web.ctx(['connection', 'sync']));
    const { stdout } = succeeded(await web.ctx(['list', '--hub', '--json']));
    const { entries } = JSON.parse(stdout) as { entries: readonly Record<'title' | 'standing', string>[] };
    return entries.map(({ title, standing }) => [title, standing]).toSorted();
  };

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
    shop = await newProject('shop');
    web = await newProject('web');
    await connect(web, hub);
    git(shop, 'init', '-q');
    line = await invite();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('shares merged additions, edits and removals once', async () => {
    merge('- Money is in cents\n- Names are English\n');
    assert.match((await share()).stdout, /^Shared 2 entries$/m);
    merge('- Money is in cents\n\n  Also in tests.\n');
    assert.match((await share()).stdout, /^Shared 2 entries$/m);
    assert.deepEqual(await read(), [
      ['Money is in cents', 'holds'],
      ['Names are English', 'past'],
    ]);
    assert.match((await share()).stdout, /^Nothing to share/m);
  });

  it("prefers the main branch's version over one shared from another branch", async () => {
    const colleague = await newProject('shop');
    await connect(colleague, hub);
    fs.writeFileSync(colleague.file('CONVENTIONS.md'), '# Conventions\n\n## Code\n\n- Dates are UTC\n\n  A draft.\n');
    const { entries } = JSON.parse(
      succeeded(await colleague.ctx(['list', 'convention', '--local', '--json'])).stdout,
    ) as {
      entries: readonly { id: string }[];
    };
    succeeded(await colleague.ctx(['connection', 'publish', '--id', entries[0]?.id ?? '']));
    merge('- Money is in cents\n\n  Also in tests.\n- Dates are UTC\n\n  As reviewed.\n');
    assert.match((await share()).stdout, /^Shared 1 entry$/m);
    succeeded(await web.ctx(['connection', 'sync']));
    assert.match(succeeded(await web.ctx(['list', '--hub', '--json'])).stdout, /As reviewed/);
  });

  it('developers immediately see what a job shared or retired, get no warning about it, and send nothing twice', async () => {
    const ada = clone(shop);
    await connect(ada, hub, ['--client', 'ada@desk']);
    const status = async (): Promise<string> => {
      const { stdout, stderr } = succeeded(await ada.ctx(['status']));
      assert.doesNotMatch(stdout + stderr, /repository@/);
      return stdout.replace(/\n\nUnread:[^]*/, '\n');
    };
    succeeded(await ada.ctx(['add', 'task', 'Deleted later', '--share']));
    succeeded(await ada.ctx(['add', 'task', 'Done later']));
    succeeded(await ada.ctx(['add', 'convention', 'Units stand last']));
    const push = async (): Promise<string> => {
      commit(ada, 'Work');
      git(ada, 'push', '-q', 'origin', 'HEAD:work');
      git(shop, 'merge', '-q', 'work');
      const dry = succeeded(await (await job()).ctx(['publish', '--merged', '--dry-run'])).stdout;
      await share();
      return dry;
    };
    await push();
    assert.match(await status(), /^[^\n]*: up to date\n$/);
    edit(ada, 'TASKS.md', /^- \[ \] Deleted later.*\n/m.exec(ada.read('TASKS.md'))?.[0] ?? '?', '');
    edit(ada, 'CONVENTIONS.md', 'stand last', 'are at the end');
    succeeded(await ada.ctx(['task', 'done', 'Done later']));
    const dry = await push();
    assert.match(dry, /^\S+ +task +Done later \(done\)$/m);
    assert.match(dry, /^\S+ +task +Deleted later \(retired\)$/m);
    assert.match(dry, /^\S+ +convention +Units are at the end$/m);
    assert.match(await status(), /^[^\n]*: up to date\n$/);
    const sent = logOf(hub).length;
    assert.match(succeeded(await ada.ctx(['publish', '--changed'])).stdout, /^No changes to share/);
    assert.equal(logOf(hub).length, sent);
    const bob = await newProject('shop');
    const { stderr } = succeeded(await bob.ctx(['register', hub.address, '--token-file', hub.adminTokenFile]));
    assert.match(stderr, /ada@desk/);
    assert.doesNotMatch(stderr, /repository@/);
  });

  it('a job reports what it skips, and fails if a merge conflict blocks a file', async () => {
    const old = await job();
    git(old, 'reset', '-q', '--hard', 'HEAD~1');
    const { stdout, stderr } = succeeded(await old.ctx(['publish', '--merged']));
    assert.match(stdout, /^Nothing to share/m, 'an earlier job that runs again changes nothing');
    assert.match(stderr, /a newer version on the default branch[^]*Units stand last/);
    const project = await job();
    fs.appendFileSync(project.file('CONVENTIONS.md'), '<<<<<<< HEAD\n- Tabs\n=======\n- Spaces\n>>>>>>> work\n');
    fs.appendFileSync(project.file('TASKS.md'), '- [ ] In another file\n');
    const failed = await project.ctx(['publish', '--merged']);
    assert.deepEqual([failed.code, failed.stdout], [65, 'Shared 1 entry\n']);
    assert.match(failed.stderr, /CONVENTIONS\.md has a merge conflict/);
  });

  it('the operator can specify the address, and is warned about invalid flags and addresses', async () => {
    const invited = (...words: readonly string[]): Promise<Finished> =>
      runCommand(['hub', 'invite', ...words, '--data-dir', hub.dataDir], { cwd: shop.dir, env: shop.env });
    for (const flags of [['--expires', '1h'], ['--role', 'reader'], ['--agent']]) {
      assert.equal((await invited('--repository', 'other', ...flags)).code, 64, flags[0]);
    }
    for (const words of [
      ['--repository', 'other'],
      ['helper', '--agent'],
    ]) {
      assert.match(succeeded(await invited(...words)).stderr, /listens only on this machine/);
      const { stdout, stderr } = succeeded(await invited(...words, '--address', 'hub.example.org:443'));
      assert.match(stdout, /^ctx join hub\.example\.org:443\/ctx_/m);
      assert.doesNotMatch(stderr, /listens only on this machine/);
    }
  });

  it('deleting a file retires its entries, and a revert restores them', async () => {
    const standing = async (): Promise<unknown> =>
      (await read()).find(([title]) => title === 'Units are at the end')?.[1];
    git(shop, 'rm', '-q', '.context/CONVENTIONS.md');
    git(shop, 'commit', '-qm', 'Delete');
    await share();
    assert.equal(await standing(), 'past');
    const old = await job();
    git(old, 'reset', '-q', '--hard', 'HEAD~1');
    const earlier = { ...old.env, GIT_COMMITTER_DATE: '2020-01-31T09:30:00Z' };
    git({ dir: old.dir, env: earlier }, 'commit', '-q', '--amend', '--no-edit');
    succeeded(await old.ctx(['publish', '--merged']));
    assert.equal(await standing(), 'past', 'an earlier job that runs again');
    git(shop, 'revert', '--no-edit', 'HEAD');
    await share();
    assert.equal(await standing(), 'holds');
  });

  it('the token can do nothing else, and is revoked when a new one is issued', async () => {
    const project = await job();
    const { stdout } = succeeded(await project.ctx(['list', 'convention', '--local', '--json']));
    const [entry] = (JSON.parse(stdout) as { entries: readonly { id: string }[] }).entries;
    for (const command of ['retract', 'flag']) {
      const refused = await project.ctx([command, entry?.id ?? '', ...(command === 'flag' ? ['wrong', 'No'] : [])]);
      assert.equal(refused.code, 77, `${command}: ${refused.stderr}`);
    }
    succeeded(await web.ctx(['connection', 'publish', 'task', 'Only others may read this']));
    succeeded(await project.ctx(['connection', 'sync']));
    assert.doesNotMatch((await project.ctx(['list', '--all', '--json'])).stdout, /Only others/);
    line = await invite();
    assert.notEqual((await project.ctx(['publish', '--merged'])).code, 0);
  });

  it('a user can be named "repository", even if the hub knows the token by a legacy name', async () => {
    const { dataDir, port } = hub;
    await hub.stop();
    for (const name of ['clients.json', 'clients.known.json']) {
      const file = path.join(dataDir, name);
      const text = fs.readFileSync(file, 'utf8');
      fs.writeFileSync(file, text.replaceAll('repository@@shop', 'repository@shop'));
    }
    hub = await startHub({ dataDir, args: ['--port', String(port)] });
    const operator = async (...args: readonly string[]): Promise<string> =>
      succeeded(await runCommand(['hub', ...args, '--data-dir', dataDir, '--json'], { cwd: shop.dir, env: shop.env }))
        .stdout;
    const invited = JSON.parse(await operator('invite', 'repository')) as { line: string; adopted: readonly string[] };
    assert.deepEqual(invited.adopted, []);
    const own = { kind: 'mac', id: 'a'.repeat(16), secret: 'b'.repeat(64) } as const;
    const machine = { id: own.id, name: 'shop', token_digest: sha256Hex(own.secret) };
    const opened = async (token: string): Promise<HubSession> =>
      openSession({ address: hub.address, token: withTrust(token, splitTrust(hub.adminToken).trust ?? '') });
    const { code } = parseInvitation(invited.line);
    const joining = await withSession(opened(formatToken(deriveInvitationToken(code, sha256Hex))), (session) =>
      session.request({ kind: 'join', machine }, 'joined'),
    );
    assert.equal(joining.client, 'repository@shop');
    const { token } = await withSession(opened(formatToken(own)), (session) => session.register('shop'));
    assert.match(
      await withSession(opened(token), (session) => session.requestSignInCode()),
      /./,
      'a person may do more',
    );
    const project = await job();
    await operator('remove', 'repository');
    assert.match(succeeded(await project.ctx(['publish', '--merged'])).stdout, /^Nothing to share/m);
    assert.equal((await project.ctx(['connection', 'open'])).code === 0, false);
  });
});
