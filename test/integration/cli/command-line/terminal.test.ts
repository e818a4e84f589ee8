/**
 * Tests output that appears only in a terminal: prompts that read secrets without echoing them, and progress indicators
 * for long operations.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { makeLog } from '../../../bench/log-maker';
import { RemoteClock } from '../../../support/clocks';
import { FakeHub } from '../../../support/fake-hub';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { ctx, removeTempDirs, tempDir, until, userEnv } from '../../../support/processes';
import { connect, newProject, succeeded, type CliProject } from '../../../support/projects';
import { fullScale } from '../../../support/scale';
import { hasTerminal, onTerminal, startOnTerminal, type OnTerminal } from '../../../support/terminal';
import { makeProject } from '../../../support/test-project';

const PROMPT = /Hub admin token: /;
const DEADLINE_MS = 60_000;

describe('on a terminal (needs a pseudoterminal)', () => {
  before(function () {
    // If script(1) is not installed, skip these tests and report them as not run.
    if (!hasTerminal) this.skip();
  });
  after(removeTempDirs);

  /** Runs a command as an agent would: in a terminal in which no key is ever pressed. */
  async function assertGivesUp({ dir, env }: CliProject, args: readonly string[], prompt: RegExp, advice: RegExp) {
    const clock = new RemoteClock();
    const running = startOnTerminal(args, { cwd: dir, env: { ...env, ...clock.env } });
    await running.says(prompt, DEADLINE_MS);
    await clock.advance(90_000);
    const { code, stdout } = await running.finished;
    assert.equal(code, 64, stdout);
    assert.match(stdout, /no answer after 90 seconds/);
    assert.match(stdout, advice);
  }

  describe('the admin token prompt', () => {
    let hub: HubProcess;
    let project: CliProject;
    const register = (...more: string[]): OnTerminal =>
      startOnTerminal(['connection', 'register', hub.address, ...more], { cwd: project.dir, env: project.env });
    const connected = (): boolean => fs.existsSync(project.file('hub/connection.jsonl'));

    before(async () => (hub = await startHub()));
    beforeEach(async () => (project = await newProject('alpha')));
    after(() => hub.stop());

    it('does not echo the token', async () => {
      const running = register();
      await running.says(PROMPT, DEADLINE_MS);
      running.type(`${hub.adminToken}\r`);
      const { code, stdout } = await running.finished;
      assert.equal(code, 0, stdout);
      assert.match(stdout, /Registered project alpha/);
      assert.ok(!stdout.includes(hub.adminToken.slice(0, 12)), stdout);
      assert.ok(connected());
    });

    it('rejects a mistyped token without printing it', async () => {
      const running = register();
      await running.says(PROMPT, DEADLINE_MS);
      running.type('ctx_adm_hunter2\r');
      const { code, stdout } = await running.finished;
      assert.equal(code, 64, stdout);
      assert.ok(!stdout.includes('hunter2'), stdout);
      assert.ok(!connected());
    });

    it('exits on Ctrl-C without registering, prompting again or printing an error', async () => {
      const running = register();
      await running.says(PROMPT, DEADLINE_MS);
      running.type('\u0003');
      const { code, stdout } = await running.finished;
      assert.equal(code, 130, stdout);
      assert.equal(stdout.replace(PROMPT, '').trim(), '');
      assert.ok(!connected());
    });

    it('gives up if no key is pressed, as does the prompt for an invitation', async () => {
      await assertGivesUp(project, ['connection', 'register', hub.address], PROMPT, /--token-file/);
      await assertGivesUp(project, ['join'], /Invitation: /, /CTX_JOIN/);
    });

    it('is not shown with --no-input', async () => {
      const { code, stdout } = await register('--no-input').finished;
      assert.equal(code, 64);
      assert.doesNotMatch(stdout, PROMPT);
      assert.match(stdout, /--token-file/);
    });
  });

  it('asks for confirmation before retracting an entry that is still in its file', async () => {
    const hub = await startHub();
    const project = await newProject('alpha');
    await connect(project, hub);
    succeeded(await project.ctx(['add', 'convention', 'Ports start at 7000', '--id', 'ports', '--share']));
    const retract = async (answer: string): Promise<string> => {
      const running = startOnTerminal(['retract', 'ports'], { cwd: project.dir, env: project.env });
      await running.says(/CONVENTIONS\.md:\d+.*can't be undone.*\[y\/N\] /, DEADLINE_MS);
      running.type(`${answer}\r`);
      const { code, stdout } = await running.finished;
      assert.equal(code, 0, stdout);
      return stdout;
    };
    await assertGivesUp(project, ['retract', 'ports'], /\[y\/N\] /, /Nothing was changed.*--json/);
    assert.match(await retract('n'), /Nothing was retracted/);
    assert.match(await retract('y'), /Retracted entry/);
    await hub.stop();
  });

  it('says which entry a new one has replaced', async () => {
    const project = await newProject('alpha');
    succeeded(await project.ctx(['add', 'convention', 'Use tabs', '--id', 'tabs']));
    const args = ['add', 'convention', 'Use spaces', '--replaces', 'tabs', '--no-input'];
    const { stdout } = await startOnTerminal(args, { cwd: project.dir, env: project.env }).finished;
    assert.deepEqual(stdout.match(/Marked as replaced.*/g), [
      'Marked as replaced in .context/CONVENTIONS.md: Use tabs',
    ]);
  });

  describe('progress for long operations', () => {
    const SHOWN = (what: string): RegExp => new RegExp(`\\r${what}: \\d+ %\\u001b\\[K`);
    /** Checks that the progress line was removed at the end. */
    const assertGone = (text: string): void => {
      const last = text.lastIndexOf(' %\u001b[K');
      assert.ok(text.indexOf('\r\u001b[K', last) > last, text);
    };

    async function syncWith(redirect: string): Promise<{ text: string; seen: boolean }> {
      const hub = new FakeHub();
      hub.pageEntries = 1;
      hub.heldAt = 0;
      const entries = Array.from({ length: 80 }, (_, n) => ({
        id: `p-${n}`,
        type: 'decision' as const,
        content: `number ${n}`,
        timestamp: '2026-01-02T03:04:05Z',
      }));
      hub.append('beta', ...entries);
      const address = await hub.listen();
      const project = makeProject();
      await project.connect({ hub_addr: address });
      const running = startOnTerminal(
        ['connection', 'sync'],
        { cwd: project.dir, env: userEnv(path.dirname(project.dir)) },
        redirect.replace('FILE', path.join(project.dir, 'other')),
      );
      await until('connected', () => hub.sessions === 1, DEADLINE_MS);
      let sent = 0;
      // Release one entry on each poll, so that the command runs long enough to show progress.
      await until(
        'everything sent',
        () => {
          hub.holdAt(++sent);
          return sent === entries.length;
        },
        DEADLINE_MS,
      );
      const { code, stdout } = await running.finished;
      await hub.close();
      assert.equal(code, 0, stdout);
      return { text: stdout, seen: SHOWN('Receiving').test(stdout) };
    }

    it('is shown by sync, on one line that is cleared at the end', async () => {
      const { text, seen } = await syncWith('');
      assert.ok(seen);
      assertGone(text);
      assert.match(text, /Up to date at #80: 80 received/);
    });

    it('is shown if standard error is a terminal, but not if only standard output is', async () => {
      assert.equal((await syncWith('>FILE')).seen, true);
      assert.equal((await syncWith('2>FILE')).seen, false);
    });

    it('is shown by publish', async () => {
      const hub = await startHub({ args: ['--publish-burst', '64', '--publish-rate', '64'] });
      const project = await newProject('alpha');
      await connect(project, hub);
      const lines = Array.from({ length: 200 }, (_, n) => {
        const names = { origin: 'alpha', client: 'ada@laptop', timestamp: '2026-01-02T03:04:05Z' };
        return `${JSON.stringify({ id: `q-${n}`, type: 'decision', content: `number ${n}`, ...names })}\n`;
      });
      const file = path.join(project.dir, 'entries.jsonl');
      fs.writeFileSync(file, lines.join(''));
      const { code, stdout } = await onTerminal(['connection', 'publish', '--from', file], {
        cwd: project.dir,
        env: project.env,
      });
      assert.equal(code, 0, stdout);
      assert.match(stdout, SHOWN('Publishing'));
      assertGone(stdout);
      assert.match(stdout, /Shared 200 entries/);
      await hub.stop();
    });

    // These commands must each keep a core busy for over half a second.
    if (!fullScale) return;
    it('is shown by verify, backup, import and hub start', async () => {
      const home = tempDir('ctx-hub');
      const at = { cwd: home, env: userEnv(home) };
      const folder = path.join(home, 'data');
      fs.mkdirSync(folder, { mode: 0o700 });
      // Progress appears after half a second, so grow the log until the operation takes that long on this machine.
      for (let entries = 50_000; ; entries *= 2) {
        await makeLog(folder, entries);
        const { code, stdout } = await onTerminal(['hub', 'verify', '--data-dir', folder], at);
        assert.equal(code, 0, stdout);
        if (SHOWN('Verifying').test(stdout)) {
          assertGone(stdout);
          break;
        }
        assert.ok(entries < 1_000_000, 'verifying a million entries is no short work');
        fs.rmSync(folder, { recursive: true });
        fs.mkdirSync(folder, { mode: 0o700 });
      }
      fs.rmSync(path.join(folder, 'entries.index'));
      const backup = await onTerminal(['hub', 'backup', path.join(home, 'copy'), '--data-dir', folder], at);
      assert.equal(backup.code, 0, backup.stdout);
      assert.match(backup.stdout, SHOWN('Copying'));
      for (const how of [[], ['--daemon']]) {
        const started = startOnTerminal(['hub', 'start', '--port', '0', '--data-dir', folder, ...how], at);
        await started.says(/ctx hub listening on /, DEADLINE_MS);
        assert.match(started.stdout(), SHOWN('Reading the log'));
        assertGone(started.stdout());
        succeeded(await ctx(['hub', 'stop', '--data-dir', folder], at));
        await started.finished;
        fs.rmSync(path.join(folder, 'entries.index'));
      }
      const empty = path.join(home, 'empty');
      succeeded(await ctx(['hub', 'start', '--daemon', '--port', '0', '--data-dir', empty], at));
      succeeded(await ctx(['hub', 'stop', '--data-dir', empty], at));
      const journal = path.join(folder, 'entries.jsonl');
      const imported = await onTerminal(['hub', 'import', journal, '--data-dir', empty], at);
      assert.equal(imported.code, 0, imported.stdout);
      assert.match(imported.stdout, SHOWN('Importing'));
    });
  });
});
