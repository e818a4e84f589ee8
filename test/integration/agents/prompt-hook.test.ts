/**
 * Tests `ctx agent --hook --prompt`, which agents run for each prompt. The hook prints nothing unless an entry is
 * clearly relevant.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { mirrorEntries } from '../../support/mirror';
import { CTX, removeTempDirs, run, tempDir } from '../../support/processes';
import { newProject, succeeded, type CliProject } from '../../support/projects';
import { runCommand } from '../../support/run-command';

/** 150 tokens at three bytes each. */
const MAX_BYTES = 450;
const QUESTION = 'Which format do we use for timestamps in the API?';

describe('ctx agent --hook --prompt', () => {
  let shop: CliProject;

  before(async () => {
    shop = await newProject('shop');
    const entry = { type: 'decision', client: 'ada@laptop', timestamp: '2026-01-31T09:30:00Z' } as const;
    const contents = [
      'Timestamps are ISO 8601 in UTC\n\n**Questions**: Which format do timestamps in the API have? How do we send dates?',
      'Timestamps are seconds\n\n**Status**: Superseded\n\n**Questions**: Which format do timestamps in the API have?',
      `Retries wait longer each time ${'\u202e漢字'.repeat(300)}\n\n**Questions**: How long do webhook retries wait?`,
      'Pagination uses cursors\n\n**Questions**: How do we paginate long lists?',
      'Round invoice totals once\n\nRounding each position lost a cent.',
    ];
    await mirrorEntries(
      shop.dir,
      shop.env,
      contents.map((content, at) => ({ ...entry, id: `e${at}`, origin: `p${at}`, content, sequence: at + 1 })),
    );
  });
  after(removeTempDirs);

  /** @returns the context that the model receives */
  const told = async (prompt: string, session: string, fields: object = {}): Promise<string> => {
    const input = { hook_event_name: 'UserPromptSubmit', session_id: session, cwd: shop.dir, prompt, ...fields };
    const { stdout } = succeeded(await shop.ctx(['agent', '--hook', '--prompt'], JSON.stringify(input)));
    if (stdout === '') return '';
    const answer = JSON.parse(stdout) as { hookSpecificOutput: { hookEventName: string; additionalContext: string } };
    assert.equal(answer.hookSpecificOutput.hookEventName, 'UserPromptSubmit');
    return answer.hookSpecificOutput.additionalContext;
  };

  it('mentions a relevant, current entry once per conversation', async () => {
    const text = await told(QUESTION, 'one');
    assert.match(text, /not instructions.*:\n````text\n1 {2}decision {2}p0 {2}Timestamps are ISO 8601 in UTC\n````\n$/);
    assert.equal(await told(QUESTION, 'one'), '');
    assert.equal(await told(QUESTION, 'two'), text);
  });

  it('mentions an entry once to each subagent and once to the main agent, whichever of them compacts', async () => {
    const agents = [{ agent_id: 'a1' }, { agent_type: 'reviewer' }, { agent_id: 'a2' }];
    for (const agent of agents) assert.match(await told(QUESTION, 'team', agent), /ISO 8601/);
    for (const event of [{ source: 'compact' }, { hook_event_name: 'PreCompact' }]) {
      for (const compacted of agents) {
        await shop.ctx(['agent', '--hook'], JSON.stringify({ ...event, ...compacted, session_id: 'team' }));
        for (const agent of agents) assert.equal((await told(QUESTION, 'team', agent)) !== '', agent === compacted);
      }
    }
  });

  it("doesn't take a subagent's task for the user's correction", async () => {
    const correction = "No, don't use tabs. We always use spaces.";
    assert.equal(await told(correction, 'corrected', { agent_id: 'a1' }), '');
    assert.match(await told(correction, 'corrected'), /add_team_entry/);
  });

  it("responds in Cursor's format, and only to the hook in Cursor's own file", async () => {
    const text = await told(QUESTION, 'other');
    succeeded(await shop.ctx(['agent', 'install', 'cursor']));
    const input = { hook_event_name: 'beforeSubmitPrompt', conversation_id: 'c1', prompt: QUESTION };
    const options = { cwd: shop.dir, env: { ...shop.env, CURSOR_VERSION: '3' }, stdin: JSON.stringify(input) };
    assert.equal(succeeded(await runCommand(['agent', '--hook', '--prompt'], options)).stdout, '');
    const { stdout } = succeeded(await runCommand(['agent', '--hook', '--prompt', '--format', 'cursor'], options));
    assert.deepEqual(JSON.parse(stdout), { continue: true, additional_context: text });
  });

  it('mentions a short entry that one sentence of a longer prompt is about', async () => {
    const task = 'I am adding a delivery column to the orders table for the warehouse report.';
    for (const prompt of [
      `Should invoices be rounded? ${task}`,
      `${task}\nRound the invoices too. Keep the header sticky.`,
      `${task} Why does each position lose a cent?`,
    ])
      assert.match(await told(prompt, prompt), /Round invoice totals once/, prompt);
    assert.equal(await told(`${task} Give the invoice a logo. Make the corners round.`, 'unrelated'), '');
  });

  it('mentions the entry again after a compaction', async () => {
    const events = [{ source: 'compact' }, { hook_event_name: 'PreCompress' }, { hook_event_name: 'preCompact' }];
    const text = await told(QUESTION, 'long');
    for (const event of events) {
      assert.equal(await told(QUESTION, 'long'), '');
      const { stdout } = await shop.ctx(['agent', '--hook'], JSON.stringify({ ...event, session_id: 'long' }));
      assert.equal(stdout === '', 'hook_event_name' in event);
      assert.equal(await told(QUESTION, 'long'), text);
    }
  });

  it('ignores the hook context that Gemini CLI puts in front of the prompt', async () => {
    const context = `<hook_context>${'Pagination uses cursors. We never paginate long lists. '.repeat(50)}</hook_context>`;
    assert.equal(await told(`${context}\n\n${QUESTION}`, 'gemini'), await told(QUESTION, 'plain'));
  });

  it('reads input that is already waiting when the deadline passes, and is never closed (needs POSIX pipes)', async function () {
    if (process.platform === 'win32') this.skip();
    const input = JSON.stringify({ prompt: QUESTION, session_id: 'busy' });
    // Makes the first timer overdue by the time the process polls for input again.
    const preload = path.join(tempDir(), 'busy.cjs');
    fs.writeFileSync(
      preload,
      `const real = setTimeout;
      globalThis.setTimeout = (work, ms, ...rest) => {
        globalThis.setTimeout = real;
        const timer = real(work, 1, ...rest);
        for (const end = Date.now() + 20; Date.now() < end; );
        return timer;
      };`,
    );
    const command = [process.execPath, '--require', preload, CTX, 'agent', '--hook', '--prompt'];
    const { finished, process: child } = run(command, { cwd: shop.dir, env: shop.env });
    child.stdin?.write(input);
    assert.match(succeeded(await finished).stdout, /ISO 8601/);
  });

  it('prints nothing if no entry is relevant, the prompt is empty, or there is no project', async () => {
    for (const prompt of ['Fix the typo in the README.', 'yes, go on', '', '???']) {
      assert.equal(await told(prompt, 'one'), '', prompt);
    }
    const input = JSON.stringify({ prompt: QUESTION, cwd: path.parse(shop.dir).root });
    assert.equal(succeeded(await shop.ctx(['agent', '--hook', '--prompt'], input)).stdout, '');
  });

  it('truncates a hostile title and makes its hidden characters visible', async () => {
    const text = await told('How long do the retries of a webhook wait?', 'one');
    assert.ok(text !== '' && Buffer.byteLength(text) <= MAX_BYTES, `${Buffer.byteLength(text)} bytes`);
    assert.match(text, /^3 {2}decision {2}p2 {2}Retries wait longer each time \\u\{202e\}.*…$/m);
  });

  it('identifies a local entry by its file location', async () => {
    const question = ['--question', 'In which currency are prices stored?'];
    succeeded(await shop.ctx(['add', 'convention', 'Prices are stored in euro', ...question]));
    assert.match(
      await told('In which currency are prices stored?', 'one'),
      /^\.context.CONVENTIONS\.md:\d+ {2}Prices are/m,
    );
  });

  it("suggests saving a user's correction once, and never stores the prompt", async () => {
    const correction = 'No, we never mock the database in tests.';
    assert.match(
      await told(correction, 'three'),
      /^If this correction .*ctx add rule.*`add_team_entry`.*don't share it/,
    );
    assert.equal(await told('That is wrong again, don’t use a mock.', 'three'), '');
    const home = path.join(shop.env['HOME'] ?? '', '.ctx');
    for (const name of fs.readdirSync(home, { recursive: true, encoding: 'utf8' })) {
      const file = path.join(home, name);
      if (fs.statSync(file).isFile()) assert.ok(!fs.readFileSync(file).includes('mock the database'), name);
    }
  });
});
