/** Tests `ctx agent --hook --stop`, which sends an agent back to fix the rule violations that it added. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git } from '../../support/git';
import { removeTempDirs, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { createRuleProject, writeFiles } from '../../support/rule-project';
import { runCommand } from '../../support/run-command';

const RULE = {
  '.context/rules/timestamptz.md': String.raw`---
globs: '**/*.sql'
forbid: '\bTIMESTAMP\b'
---
# Use TIMESTAMPTZ

Two regions disagreed by an hour.
`,
};
const BAD = 'at TIMESTAMP\n';

function createSession(files: Readonly<Record<string, string>> = RULE, hasGit = true) {
  const project = createRuleProject(files);
  const commit = (...args: string[]): void => {
    git(project, 'add', '.');
    git(project, 'commit', '--allow-empty', '-m', 'Change', ...args);
  };
  if (hasGit) {
    git(project, 'init');
    commit();
  }
  const hook = async (flags: readonly string[], input: object = {}, env: object = {}): Promise<string> => {
    const stdin = JSON.stringify({ session_id: 'one', ...input });
    const options = { cwd: project.dir, env: { ...project.env, ...env }, stdin };
    return succeeded(await runCommand(['agent', '--hook', ...flags], options)).stdout;
  };
  return {
    project,
    commit,
    hook,
    write: (changes: Readonly<Record<string, string>>): void => writeFiles(project, changes),
    start: (source = 'startup'): Promise<string> => hook([], { source }),
    prompt: (prompt = 'Go on'): Promise<string> => hook(['--prompt'], { prompt }),
    /** @returns the reported locations */
    stop: async (input?: object): Promise<string[]> =>
      [...(await hook(['--stop', '--format', 'text'], input)).matchAll(/^ {2}(\S+):/gm)].map(([, at = '']) => at),
  };
}

describe('ctx agent --hook --stop', () => {
  after(removeTempDirs);

  it("names each source file that the agent filled with binary content, but not the user's", async () => {
    const { write, prompt, hook } = createSession();
    const binary = `${'\0\u0001\u0002'.repeat(100)}${BAD}`;
    write({ 'user.sql': binary });
    // File times are coarse, so the hook counts a file from just before the prompt as the agent's.
    const writtenAt = Date.now();
    await until('the file is older than the tolerance', () => Date.now() - writtenAt > 100);
    await prompt();
    write({ 'db/a.sql': binary, 'db/b.sql': binary });
    const message = await hook(['--stop', '--format', 'text']);
    assert.match(message, /they look binary.*\n.*\ndb\/a\.sql\ndb\/b\.sql\n/);
    assert.doesNotMatch(message, /user\.sql/);
  });

  it("checks a subagent's work since its task, and leaves the main agent's turn as it is", async () => {
    const { write, prompt, hook, stop } = createSession();
    await prompt();
    write({ 'main.sql': BAD });
    assert.deepEqual(await stop({ agent_id: 'task unseen' }), []);
    await hook(['--prompt'], { agent_id: 'a1', prompt: 'Look around' });
    write({ 'sub.sql': BAD });
    assert.deepEqual(await stop({ agent_id: 'a1' }), ['sub.sql:1']);
    assert.deepEqual(await stop(), ['main.sql:1', 'sub.sql:1']);
  });

  it('checks an interrupted turn together with the next one, also if the agent runs the hook for it', async () => {
    const { write, prompt, stop } = createSession();
    await prompt();
    write({ 'a.sql': BAD });
    assert.deepEqual(await stop({ status: 'aborted' }), []);
    await prompt();
    assert.deepEqual(await stop({ status: 'completed' }), ['a.sql:1']);
  });

  it("sends a violation back in each agent's format, with the rule and its reason", async () => {
    const { write, hook } = createSession();
    write({ 'db/a.sql': BAD });
    const reason = await hook(['--stop', '--format', 'text']);
    assert.match(reason, /timestamptz.*Use TIMESTAMPTZ\nTwo regions.*\n {2}db\/a\.sql:1: at TIMESTAMP\n/);
    const vsCodeInput = { transcript_path: 'C:\\s\\GitHub.copilot-chat\\transcripts\\1.jsonl' };
    const vsCodeResponse = { hookSpecificOutput: { hookEventName: 'Stop', decision: 'block', reason } };
    for (const [session_id, flags, input, env, expected] of [
      ['claude', [], { hook_event_name: 'Stop' }, {}, { decision: 'block', reason }],
      ['codex', [], { transcript_path: '/s/rollout-1.jsonl' }, {}, { decision: 'block', reason }],
      ['copilot', [], {}, { COPILOT_CLI: '1' }, { decision: 'block', reason }],
      ['vscode', ['--format', 'vscode'], {}, {}, vsCodeResponse],
      ['vscode with useClaudeHooks', [], vsCodeInput, { COPILOT_CLI: '1' }, vsCodeResponse],
      ["vscode with the cloud agent's hooks", ['--format', 'copilot'], vsCodeInput, {}, vsCodeResponse],
      ['gemini', [], { hook_event_name: 'AfterAgent' }, {}, { decision: 'deny', reason }],
      ['cursor', ['--format', 'cursor'], { status: 'completed', loop_count: 0 }, {}, { followup_message: reason }],
    ] as const) {
      assert.deepEqual(JSON.parse(await hook(['--stop', ...flags], { ...input, session_id }, env)), expected);
    }
  });

  it('sends Claude Code back with context, and blocks the versions and agents that would drop it', async () => {
    const { write, hook } = createSession();
    write({ 'a.sql': BAD });
    const reason = await hook(['--stop', '--format', 'text']);
    const context = { hookSpecificOutput: { hookEventName: 'Stop', additionalContext: reason } };
    const block = { decision: 'block', reason };
    const claude = { hook_event_name: 'Stop', session_crons: [] };
    for (const [version, input, expected] of [
      ['2-1-163', claude, context],
      ['2-10-0', claude, context],
      ['2-1-162', claude, block],
      ['2-1-99', claude, block],
      ['unknown', claude, block],
      // Another agent that was started from Claude Code.
      ['2-1-358', { hook_event_name: 'Stop' }, block],
    ] as const) {
      const env = { AI_AGENT: `claude-code_${version}_harness` };
      assert.deepEqual(JSON.parse(await hook(['--stop'], { ...input, session_id: version }, env)), expected, version);
    }
  });

  it('skips what the user wrote between the start of the session and the first prompt', async () => {
    const { write, start, prompt, stop } = createSession();
    await start();
    write({ 'user.sql': BAD });
    await prompt();
    write({ 'agent.sql': BAD });
    assert.deepEqual(await stop(), ['agent.sql:1']);
  });

  it('sends the agent back once, even if its fix adds another violation', async () => {
    const { write, start, prompt, stop, hook } = createSession();
    await start();
    write({ 'a.sql': BAD });
    const message = await hook(['--stop', '--format', 'text']);
    assert.equal(await prompt(message), '');
    write({ 'b.sql': BAD });
    assert.deepEqual(await stop(), []);
    await prompt();
    write({ 'c.sql': BAD });
    assert.deepEqual(await stop(), ['c.sql:1']);
    assert.deepEqual([await stop(), await stop()], [[], []]);
  });

  it('lets an agent stop that was already sent back or was interrupted', async () => {
    const { write, stop } = createSession();
    write({ 'a.sql': BAD });
    for (const input of [{ stop_hook_active: true }, { loop_count: 1 }, { status: 'aborted' }])
      assert.deepEqual(await stop(input), []);
    assert.deepEqual(await stop(), ['a.sql:1']);
  });

  for (const hasGit of [true, false]) {
    it(`skips what the user wrote before the session or between turns, ${hasGit ? 'in' : 'outside'} Git`, async () => {
      const { write, start, prompt, stop } = createSession(RULE, hasGit);
      write({ 'a.sql': BAD });
      await start();
      assert.deepEqual(await stop(), []);
      write({ 'user.sql': BAD });
      await prompt();
      write({ 'a.sql': `-- moved down\n  ${BAD}${BAD}` });
      // Neither a compaction nor an interruption excuses what the agent has written so far.
      await start('compact');
      await prompt();
      assert.deepEqual(await stop(), ['a.sql:3']);
    });
  }

  it("checks the agent's commits, but not the user's commits or pulled ones", async () => {
    const { project, write, commit, start, stop } = createSession();
    git(project, 'switch', '-c', 'upstream');
    write({ 'pulled.sql': BAD });
    commit();
    git(project, 'switch', 'main');
    write({ 'committed.sql': BAD });
    commit();
    // Commits from other clones aren't in the reflog.
    git(project, 'reflog', 'expire', '--expire=all', '--all');
    write({ 'uncommitted.sql': BAD });
    await start();
    write({ 'amended.sql': BAD });
    commit('--amend');
    git(project, 'rebase', 'upstream');
    write({ 'agent.sql': BAD });
    commit();
    assert.deepEqual(await stop(), ['agent.sql:1', 'amended.sql:1']);
  });

  for (const command of ['pop', 'apply']) {
    it(`skips the user's stashed work after git stash ${command}`, async () => {
      const { project, write, prompt, hook } = createSession({
        ...RULE,
        '.context/rules/frozen.md': '---\nglobs: db/\nforbidChange: edit\n---\n# Frozen\n',
        '.context/rules/old.md': '---\nforbid: old\n---\n# Old\n',
        ...Object.fromEntries(['a.sql', 'db/1', 'db/2'].map((file) => [file, 'one\n'])),
      });
      write({ 'db/2': 'never restored\n', 'abandoned.sql': BAD });
      git(project, 'stash', '--include-untracked');
      write({ 'a.sql': BAD, 'db/1': 'user\n', '.context/rules/old.md': '# Old\n' });
      write({ 'new.sql': `${BAD}TIMESTAMP -- ctx-ignore timestamptz: by the user\n` });
      git(project, 'stash', '--include-untracked');
      await prompt();
      git(project, 'stash', command);
      write({ 'a.sql': `${BAD}and ${BAD}`, 'agent.sql': BAD, 'db/2': 'agent\n' });
      const message = await hook(['--stop', '--format', 'text']);
      assert.deepEqual(message.match(/(?<=^ {2})\S+(?=:)/gm), ['a.sql:2', 'agent.sql:1', 'db/2']);
      assert.doesNotMatch(message, /weaken|by the user/);
    });
  }

  it("skips other people's commits that the agent cherry-picks, but not its own", async () => {
    const { project, write, commit, prompt, stop } = createSession();
    git(project, 'switch', '-c', 'other');
    write({ 'old.sql': BAD });
    commit('--date', '2020-01-01T00:00:00Z');
    git(project, 'switch', 'main');
    await prompt();
    git(project, 'switch', 'other');
    write({ 'colleague.sql': BAD });
    commit('--author', 'Grace <grace@example.org>');
    write({ 'agent.sql': BAD });
    commit();
    git(project, 'switch', 'main');
    write({ 'before.sql': BAD });
    commit();
    git(project, 'cherry-pick', 'main..other');
    write({ 'old.sql': `${BAD}and ${BAD}` });
    assert.deepEqual(await stop(), ['agent.sql:1', 'before.sql:1', 'old.sql:2']);
  });

  it("lists the agent's own ignore comments once, but not the user's", async () => {
    const { project, write, prompt, hook } = createSession({
      ...RULE,
      '.context/rules/no-wip.md': '---\nforbidCommit: WIP\n---\n# Finish your work\n',
    });
    const stop = (): Promise<string> => hook(['--stop', '--format', 'text']);
    write({ 'a.sql': 'TIMESTAMP -- ctx-ignore timestamptz: by the user\n' });
    await prompt();
    write({ 'b.sql': 'TIMESTAMP -- ctx-ignore timestamptz: by the agent\n' });
    git(project, 'commit', '--allow-empty', '-m', 'WIP', '-m', 'ctx-ignore no-wip: a draft');
    const message = await stop();
    assert.match(
      message,
      /tell the user\.\n.*\nb\.sql:1: Ignores timestamptz: by the agent\ncommit \w+ WIP: Ignores no-wip/,
    );
    assert.doesNotMatch(message, /by the user/);
    assert.equal(await prompt(message), '');
    write({ 'c.sql': BAD });
    assert.equal(await stop(), '');
    await prompt();
    assert.equal(await stop(), '');
  });

  it("applies every project's rules, wherever the agent starts and stops", async () => {
    const nested = { 'api/.context/rules/logger.md': '---\nforbid: console\n---\n# Use the logger\n' };
    const { project, write, hook, stop } = createSession({ ...RULE, ...nested });
    const inFolder = (folder: string) => ({ cwd: path.join(project.dir, folder) });
    for (const [name, first, last, expected] of [
      ['a', '', 'api', ['../a.sql:1', 'a.js:1']],
      ['b', 'api', '', ['api/b.js:1', 'b.sql:1']],
      ['c', 'api', '..', ['project/api/c.js:1', 'project/c.sql:1']],
    ] as const) {
      write({ [`api/user-${name}.js`]: 'console' });
      await hook(['--prompt'], inFolder(first));
      write({ [`${name}.sql`]: BAD, [`api/${name}.js`]: 'console' });
      assert.deepEqual(await stop(inFolder(last)), expected);
    }
  });

  it('works at the root of a repository that has projects only in subfolders', async () => {
    const { project, write, prompt, stop } = createSession({
      [`api/${Object.keys(RULE).join()}`]: Object.values(RULE).join(),
    });
    fs.rmSync(path.join(project.dir, '.context'), { recursive: true });
    write({ 'api/user.sql': BAD });
    await prompt();
    write({ 'api/agent.sql': BAD, 'outside.sql': BAD });
    assert.deepEqual(await stop(), ['api/agent.sql:1']);
  });

  it("follows the agent into a new or an existing worktree, and skips the user's work there", async () => {
    const { project, write, prompt, stop } = createSession({ ...RULE, '.gitignore': 'trees/\n' });
    git(project, 'worktree', 'add', 'trees/old');
    write({ 'trees/old/shared.sql': BAD, 'user.sql': BAD });
    await prompt();
    git(project, 'worktree', 'add', 'trees/new');
    write({ 'trees/new/committed.sql': BAD, 'main.sql': BAD, 'trees/old/other-agent.sql': BAD });
    git(project, '-C', 'trees/new', 'add', '.');
    git(project, '-C', 'trees/new', 'commit', '-m', 'Change');
    assert.deepEqual(await stop({ cwd: path.join(project.dir, 'trees/new') }), ['../../main.sql:1', 'committed.sql:1']);
    await prompt();
    write({ 'trees/old/shared.sql': `${BAD}and ${BAD}` });
    assert.deepEqual(await stop({ cwd: path.join(project.dir, 'trees/old') }), ['shared.sql:2']);
  });

  it("doesn't blame the agent for moving the user's uncommitted violation, but does for copying it", async () => {
    const text = 'one\ntwo\nthree\nfour\nfive\n';
    const { project, write, prompt, stop } = createSession({ ...RULE, 'tracked.sql': text });
    write({ 'tracked.sql': `${text}1 ${BAD}`, 'untracked.sql': `2 ${BAD}`, 'split.sql': `3 ${BAD}4 ${BAD}` });
    await prompt();
    git(project, 'mv', 'tracked.sql', 'renamed.sql');
    fs.renameSync(path.join(project.dir, 'untracked.sql'), path.join(project.dir, 'moved.sql'));
    write({ 'split.sql': `3 ${BAD}`, 'part.sql': `4 ${BAD}`, 'copy.sql': `3 ${BAD}` });
    assert.deepEqual(await stop(), ['copy.sql:1']);
  });

  it("reports only the agent's part of a change that violates a rule about changes", async () => {
    const { project, write, commit, prompt, stop } = createSession({
      '.context/rules/frozen.md': '---\nglobs: db/\nforbidChange: [edit, delete]\n---\n# Frozen\n',
      '.context/rules/note.md': '---\nglobs: src/\nrequireChange: NEWS\n---\n# Add a note\n',
      '.context/rules/short.md': "---\nglobs: '*.txt'\nmaxLines: 1\n---\n# Short\n",
      ...Object.fromEntries(['db/1', 'db/2', 'db/3', 'db/4', 'src/a'].map((file) => [file, file])),
    });
    write({ 'db/1': 'user', 'db/2': 'user', 'src/a': 'user', 'same.txt': '1\n2\n', 'grows.txt': '1\n2\n' });
    fs.rmSync(path.join(project.dir, 'db/3'));
    await prompt();
    write({ 'db/2': 'agent', 'db/5': '5', 'src/b': 'b', 'same.txt': 'a\nb\n', 'grows.txt': '1\n2\n3\n' });
    fs.rmSync(path.join(project.dir, 'db/4'));
    commit();
    assert.deepEqual(await stop(), ['db/2', 'db/4', 'grows.txt', 'src/b']);
  });

  it("reports the agent's own unpushed commits, and never asks it to sign off", async () => {
    const { project, hook, prompt } = createSession({
      '.context/rules/no-wip.md': '---\nforbidCommit: WIP\n---\n# Finish your work\n',
      '.context/rules/dco.md': "---\nrequireCommit: '(?i)^signed-off-by:'\n---\n# Sign off\n",
    });
    const commit = (...args: string[]): string => git(project, 'commit', '--allow-empty', ...args);
    const listCommits = async (): Promise<string[]> =>
      [...(await hook(['--stop', '--format', 'text'])).matchAll(/^ {2}commit \w+ (.*?):/gm)].map(
        ([, text = '']) => text,
      );
    commit('-m', 'WIP by the user');
    await prompt();
    commit('--amend', '--no-edit', '--author', 'Ada L <ada@example.org>');
    commit('-m', 'Unsigned');
    commit('-m', 'WIP by the agent');
    assert.deepEqual(await listCommits(), ['WIP by the agent']);
    await prompt();
    commit('-m', 'WIP pushed');
    git(project, 'update-ref', 'refs/remotes/origin/main', 'HEAD');
    commit('-m', 'Fine');
    assert.deepEqual(await listCommits(), []);
    await prompt();
    commit('--amend', '-m', 'WIP reworded');
    assert.deepEqual(await listCommits(), ['WIP reworded']);
  });

  it('limits a long list and keeps file content inside the fence', async () => {
    const { write, hook } = createSession();
    write({ 'a.sql': `\`\`\`\`\u001B[2J ${BAD}${`${'x'.repeat(5_000)} ${BAD}`.repeat(99)}` });
    const message = await hook(['--stop', '--format', 'text']);
    assert.ok(message.length < 3_000 && !message.includes('\u001B'), message);
    assert.match(message, /a\.sql:2: x+ at TIMESTAMP\n[^]*\n`{5,}\nRun `ctx check` to see 90 more\.\n$/);
  });

  it('prints nothing without rules, with a broken repository or input, or if it cannot save its state', async () => {
    const withoutRules = createSession({}, false);
    withoutRules.write({ 'a.sql': BAD });
    assert.equal(await withoutRules.hook(['--stop']), '');
    const { project, write, hook } = createSession();
    write({ 'a.sql': BAD });
    assert.equal(succeeded(await project.ctx(['agent', '--hook', '--stop'], '{"cwd')).stdout, '');
    assert.equal(await hook(['--stop'], {}, { CTX_HOME: path.join(project.dir, 'a.sql', 'home') }), '');
    fs.writeFileSync(path.join(project.dir, '.git/index'), 'corrupt');
    assert.equal(await hook(['--stop']), '');
  });
});
