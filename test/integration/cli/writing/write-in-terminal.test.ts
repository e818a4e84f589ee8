/** The prompts and the editor of `ctx add`, `ctx edit` and `ctx delete`, in a pseudo-terminal. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { RemoteClock } from '../../../support/clocks';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { CTX, removeTempDirs, run, tempDir } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, succeeded } from '../../../support/projects';
import { hasTerminal, type OnTerminal, startOnTerminal } from '../../../support/terminal';
import { replacingEditor, scriptEditor } from '../../../support/text-editor';

const DEADLINE_MS = 60_000;

describe('writing in a terminal (needs a pseudoterminal)', () => {
  let hub: HubProcess;
  let project: CliProject;
  const start = (args: readonly string[], env: NodeJS.ProcessEnv = {}): OnTerminal =>
    startOnTerminal(args, { cwd: project.dir, env: { ...project.env, TERM: 'xterm', ...env } });
  const getNewest = (): string => logOf(hub).at(-1)?.content ?? '';

  /** Types each answer once its question is shown. */
  async function answer(running: OnTerminal, ...steps: readonly (readonly [question: RegExp, keys: string])[]) {
    for (const [question, keys] of steps) {
      await running.says(question, DEADLINE_MS);
      running.type(keys);
    }
    return running.finished;
  }

  before(async function () {
    if (!hasTerminal) this.skip();
    hub = await startHub();
    project = await newProject('billing');
    await connect(project, hub);
  });
  after(async () => {
    if (hasTerminal) await hub.stop();
    removeTempDirs();
  });

  it('asks for the fields, needs one answer, keeps pasted lines together, and asks whether to share', async () => {
    const { code, stdout } = await answer(
      start(['add', 'decision', 'Use Stripe']),
      [/Context \(/, 'n/a\r'],
      [/Rationale \(/, '\u001b[200~Cheapest für EU cards.\ryes, really\u001b[201~\r'],
      [/Consequence \(/, '\r'],
      [/Share it with other projects\?/, 'y\r'],
    );
    assert.equal(code, 0, stdout);
    assert.match(getNewest(), /^Use Stripe\n.*\*\*Rationale\*\*: Cheapest für EU cards\.\nyes, really$/s);
    assert.doesNotMatch(getNewest(), /Context|Consequence/);
  });

  it('accepts answers that are typed ahead, and shares nothing on Enter', async () => {
    const { code, stdout } = await answer(start(['add', 'learning', 'Typed ahead']), [/Context \(/, 'It hung\r\r\r\r']);
    assert.equal(code, 0, stdout);
    assert.match(project.read('LEARNINGS.md'), /Typed ahead\n\n.*\n\n\*\*Context\*\*: It hung\n/);
    assert.match(stdout, /Not shared.*ctx share --id/);
  });

  it('exits with 65 if no question is answered, or if no key is pressed for 30 seconds', async () => {
    assert.equal((await answer(start(['add', 'decision', 'Unanswered']), [/Context \(/, '\u0004'])).code, 65);
    const clock = new RemoteClock();
    const running = start(['add', 'decision', 'Unanswered'], clock.env);
    await running.says(/Context \(/, DEADLINE_MS);
    await clock.advance(30_000);
    const { code, stdout } = await running.finished;
    assert.equal(code, 65, stdout);
    assert.match(stdout, /no answer after 30 seconds.*needs a sentence/s);
    assert.doesNotMatch(project.read('DECISIONS.md'), /Unanswered/);
  });

  it('waits for a slow typist, and keeps the answers after Ctrl-C', async () => {
    const clock = new RemoteClock();
    const running = start(['add', 'decision', 'Interrupted'], { ...clock.env, TMPDIR: tempDir() });
    await running.says(/Context \(/, DEADLINE_MS);
    running.type('Fees rose');
    await running.says(/Fees rose/, DEADLINE_MS);
    await clock.advance(60_000);
    const { code, stdout } = await answer(running, [/Fees rose/, '\r'], [/Rationale \(/, '\u0003']);
    assert.equal(code, 130, stdout);
    const [, draft = ''] = /--file "?([^"\s]+)/.exec(stdout) ?? [];
    succeeded(await project.ctx(['add', 'decision', '--file', draft]));
    assert.match(project.read('DECISIONS.md'), /Interrupted\n.*Fees rose/s);
    assert.doesNotMatch(project.read('DECISIONS.md'), /ctx:help/);
  });

  it('never prompts with a sentence, --json, --no-input or CI, or in a background job', async () => {
    const args = ['add', 'decision', 'No prompt'];
    // timeout(1) moves its command out of the terminal's foreground, as in a script.
    const inScript = `timeout 600 '${process.execPath}' '${CTX}' add decision Background; exit $?`;
    const env = { ...project.env, SHELL: '/bin/sh' };
    const results = await Promise.all(
      [
        start([...args, '--json']),
        start([...args, '--no-input']),
        start(args, { CI: 'true' }),
        run(['script', '-qec', inScript, '/dev/null'], { cwd: project.dir, env }),
        start([...args, '-m', 'It has a sentence']),
      ].map(({ finished }) => finished),
    );
    assert.deepEqual(
      results.map(({ code }) => code),
      [65, 65, 65, 65, 0],
    );
    for (const { stdout } of results) assert.doesNotMatch(stdout, /Context \(|\[y\/N\]/);
  });

  it('gives the terminal to the editor, and offers to edit invalid text again', async () => {
    const editor = scriptEditor('test -t 0 && test -t 1 || exit 9; printf "Line: "; read line; echo "$line" >> "$1"');
    const running = start(['add', 'learning', 'From the editor', '--edit'], editor);
    const { code, stdout } = await answer(
      running,
      [/Line: /, '<!-- open\r'],
      [/Edit it again\?/, '\r'],
      [/again\?.*Line: /s, '--> Add a heartbeat\r'],
      [/Share it with other projects\?/, 'y\r'],
    );
    assert.equal(code, 0, stdout);
    assert.match(getNewest(), /^From the editor\n.*Add a heartbeat$/s);
  });

  it('offers to join the sections that follow an entry, and then shares all of it', async () => {
    const type = (sentence: string, sections: string): void =>
      fs.writeFileSync(
        project.file('DECISIONS.md'),
        project.read('DECISIONS.md').replace(sentence, `$&\n\n${sections}`),
      );
    succeeded(await project.ctx(['add', 'decision', 'Queue emails', '-m', 'Checkout waited.', '--id', 'queue']));
    type('Checkout waited.', '## Rollout\n\nStaging first.');
    const question = /The section "Rollout" isn't part of "Queue emails"\.\s+.*Join it/s;
    assert.equal((await answer(start(['share', '--id', 'queue']), [question, 'n\r'])).code, 65);
    assert.match(project.read('DECISIONS.md'), /^## Rollout/m);
    succeeded(await answer(start(['share', '--id', 'queue']), [question, 'y\r']));
    assert.match(getNewest(), /^Queue emails\n.*waited\.\n\n### Rollout\n\nStaging first\.\n\n\*\*Status/s);

    type('Staging first.', '# Risks\n\nDelays.\n\n## Limits\n\nTen a second.');
    succeeded(await answer(start(['share', '--changed']), [/"Risks" and "Limits" aren't.*Join them/s, 'y\r']));
    assert.match(getNewest(), /first\.\n\n### Risks\n\nDelays\.\n\n#### Limits\n\nTen a second\.\n\n\*\*Status/);
    assert.match(succeeded(await project.ctx(['status'])).stdout, /: up to date$/m);

    type('Ten a second.', '## Costs\n\nNone.');
    const editing = start(['edit', 'queue', '--share'], replacingEditor('Delays', 'Waits'));
    succeeded(await answer(editing, [/"Costs" isn't.*Join it/s, 'y\r']));
    assert.match(getNewest(), /Waits.*### Costs/s);

    // The entry's own text is unchanged, and the section is below its status.
    type('None.\n\n**Status**: Accepted', '## Rejected\n\nA cron job.');
    succeeded(await answer(start(['share', '--changed']), [/"Rejected" isn't.*Join it/s, 'y\r']));
    assert.match(getNewest(), /\*\*Status\*\*: Accepted\n\n### Rejected\n\nA cron job\.$/);
  });

  it('offers to share an edit, and asks before deleting and retiring', async () => {
    succeeded(await project.ctx(['add', 'convention', 'Prices are in cents', '--id', 'cents', '--share']));
    const editing = start(['edit', 'cents'], replacingEditor('in cents', 'in minor units'));
    succeeded(await answer(editing, [/Share the new version\?/, 'y\r']));
    assert.equal(getNewest(), 'Prices are in minor units');

    assert.equal((await answer(start(['delete', 'cents']), [/Delete it\?/, '\r'])).code, 64);
    assert.match(fs.readFileSync(project.file('CONVENTIONS.md'), 'utf8'), /minor units/);
    const { stdout } = succeeded(
      await answer(start(['delete', 'cents']), [/Delete it\?/, 'y\r'], [/Retire it/, 'y\r']),
    );
    assert.match(stdout, /secret.*ctx retract \d+/);
    assert.doesNotMatch(project.read('CONVENTIONS.md'), /minor units/);
    assert.match(getNewest(), /^Prices are in minor units\n\n\*\*Status\*\*: Retired/);
  });
});
