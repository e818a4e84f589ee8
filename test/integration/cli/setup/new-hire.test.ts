/** `ctx init --share` leads a new user to the team's hub, instead of starting another one. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { readHubFile } from '../../../../core/machine/local-hub/hub-file';
import { formatInvitationMessage } from '../../../../core/model/protocol/invitation-link';
import { followAdvice } from '../../../support/advice';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { invited } from '../../../support/people';
import { freePort } from '../../../support/ports';
import { removeTempDirs, tempDir, userEnv } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';

describe("ctx init --share in the team's clone", () => {
  let hub: HubProcess;
  let repository: string;

  async function newHire() {
    const home = tempDir('ctx-new-hire');
    const cwd = path.join(home, 'shop');
    fs.cpSync(repository, cwd, { recursive: true });
    const at = { cwd, env: userEnv(home, { CTX_HUB_PORT: String(await freePort()) }) };
    const hasOwnHub = (): boolean => fs.existsSync(path.join(home, '.ctx/hub-data'));
    return { at, hasOwnHub, ctx: (...args: readonly string[]) => runCommand(args, at) };
  }

  before(async () => {
    hub = await startHub();
    repository = tempDir();
    fs.mkdirSync(path.join(repository, '.context'));
    fs.writeFileSync(path.join(repository, '.context/project.yml'), 'name: shop\n');
    git(repository, 'init', '-q');
    commit(repository, 'Connect');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('asks for an invitation, and accepts the whole message (skipped without script)', async function () {
    if (!hasTerminal) this.skip();
    const { at, ctx, hasOwnHub } = await newHire();
    const answer = async (text: string) => {
      const init = startOnTerminal(['init', '--share'], at);
      await init.says(/Paste your invitation/);
      init.type(`\u001b[200~${text.replaceAll('\n', '\r')}\u001b[201~\r`);
      return init.finished;
    };
    const invitation = await invited(hub, 'ada');
    assert.equal((await answer(invitation.slice(0, -3))).code, 64);
    const { code, stdout } = await answer(formatInvitationMessage(invitation, 'Friday'));
    assert.equal(code, 0, stdout);
    assert.equal(hasOwnHub(), false);
    assert.match(
      succeeded(await ctx('add', 'decision', 'Use UTC', '-m', 'Why not.', '--share')).stdout,
      /other projects/,
    );
  });

  it('warns without a terminal, and says that only this machine sees what it shares', async () => {
    const { ctx } = await newHire();
    try {
      assert.match(succeeded(await ctx('init', '--share')).stderr, /warning: .*your team probably has a hub/);
      const { stdout } = succeeded(await ctx('add', 'decision', 'Use UTC', '-m', 'Why not.', '--share'));
      assert.match(stdout, /^Shared as #1: only projects on this machine/m);
    } finally {
      await ctx('hub', 'stop');
    }
  });

  it('starts a private hub even if CTX_HUB_HOST is set', async () => {
    const { at, ctx } = await newHire();
    try {
      const env = { ...at.env, CTX_HUB_HOST: '0.0.0.0' };
      const { stderr } = succeeded(await runCommand(['init', '--share'], { ...at, env }));
      assert.match(readHubFile(path.join(at.cwd, '../.ctx/hub-data'))?.address ?? '', /^127\.0\.0\.1:/);
      assert.match(stderr, /ignoring CTX_HUB_HOST/);
    } finally {
      await ctx('hub', 'stop');
    }
  });

  it('lets the user choose between two joined hubs, and starts no third', async () => {
    const otherHub = await startHub();
    const { at, ctx, hasOwnHub } = await newHire();
    for (const joinedHub of [hub, otherHub]) succeeded(await ctx('join', await invited(joinedHub, 'cy')));
    if (hasTerminal) {
      const init = startOnTerminal(['init', '--share', '../api'], at);
      await init.says(/Which one/);
      init.type('2\r');
      assert.ok((await init.finished).stdout.includes(` at ${otherHub.address}`));
    }
    const { code, stderr } = await ctx('init', '--share');
    assert.equal(code, 64);
    const { stdout } = await followAdvice(stderr, `ctx connection register ${hub.address}`, at);
    assert.ok(stdout.includes(hub.address));
    assert.equal(hasOwnHub(), false);
    await otherHub.stop();
  });
});
