/**
 * Tests that agents can run the commands that `ctx agent --install` writes. If an agent can't run a command, ctx
 * explains the cause and the fix.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { findCommand } from '../../../core/machine/files/platform';
import { startAgent } from '../../support/agent-client';
import { CTX, removeTempDirs, run, start, tempDir, type Finished } from '../../support/processes';
import { newProject, succeeded, type CliProject } from '../../support/projects';
import { Recording } from '../../support/recording';
import { writeFiles } from '../../support/rule-project';
import { runCommand } from '../../support/run-command';

const CLIENTS = ['claude', 'copilot', 'cursor', 'codex', 'antigravity', 'gemini'];

/** Creates a PATH folder that contains the given programs. */
function folderOf(programs: Readonly<Record<string, string>>): string {
  const dir = tempDir('ctx-path');
  for (const [name, file] of Object.entries(programs)) fs.symlinkSync(file, path.join(dir, name));
  return dir;
}

/** Creates a `ctx` that runs a shell command instead if its arguments contain `option`. */
function createProgram(option: string, command: string): string {
  const file = path.join(tempDir('ctx-program'), 'ctx');
  const script = `#!/bin/sh\ncase "$*" in *${option}*) ${command} ;; *) exec node '${CTX}' "$@" ;; esac\n`;
  fs.writeFileSync(file, script, { mode: 0o755 });
  return file;
}

/** Creates a login shell whose profile prints a greeting and sets the given PATH. */
function shellOf(PATH: string): string {
  const file = path.join(tempDir('ctx-shell'), 'sh');
  fs.writeFileSync(file, `#!/bin/sh\necho Welcome\nPATH='${PATH}' exec /bin/sh -c "$2"\n`, { mode: 0o755 });
  return file;
}

/** Returns all hook commands in the project's files. */
function hooksIn(dir: string): readonly string[] {
  const names = [
    '.claude/settings.json',
    '.cursor/hooks.json',
    '.codex/hooks.json',
    '.agents/hooks.json',
    '.gemini/settings.json',
  ];
  const commands = names.flatMap((name) =>
    [...fs.readFileSync(path.join(dir, name), 'utf8').matchAll(/"command": "(ctx agent[^"]*)"/g)].map(
      ([, text = '']) => text,
    ),
  );
  assert.ok(commands.length >= names.length);
  return commands;
}

describe('the configuration written by ctx agent --install (needs a POSIX shell)', () => {
  let project: CliProject;
  let withNode: string;

  before(async function () {
    if (process.platform === 'win32') this.skip();
    withNode = folderOf({ node: process.execPath });
    project = await newProject('shop');
    succeeded(await project.ctx(['add', 'convention', 'Money is in cents']));
    succeeded(await ctx(withNode, ['agent', '--install', '--client', ...CLIENTS]));
  });
  after(removeTempDirs);

  /** Runs the built ctx with a different PATH. */
  const ctx = (PATH: string, args: readonly string[], loginPath = PATH): Promise<Finished> => {
    // Codex runs hooks in a login shell, and this machine's login shell may set a different PATH.
    const env = { ...project.env, PATH, SHELL: shellOf(loginPath) };
    const running = run([process.execPath, CTX, ...args], { cwd: project.dir, env });
    running.process.stdin?.end();
    return running.finished;
  };
  const shell = (PATH: string, command: string, input = ''): ReturnType<typeof spawnSync> =>
    spawnSync('/bin/sh', ['-c', command], { cwd: project.dir, env: { ...project.env, PATH }, input, encoding: 'utf8' });

  it('triggers an immediate warning with a working fix if ctx is not on the PATH', async () => {
    const bin = path.join(project.env['HOME'] ?? '', '.local/bin');
    fs.mkdirSync(bin, { recursive: true });
    const withOldNode = tempDir('ctx-path');
    fs.writeFileSync(path.join(withOldNode, 'node'), '#!/bin/sh\necho v22.0.0\n', { mode: 0o755 });
    for (const nodes of [withNode, withOldNode, '/nowhere']) {
      const PATH = [bin, nodes, '/bin'].join(path.delimiter);
      const { stderr } = succeeded(await ctx(PATH, ['agent', '--install', '--client', ...CLIENTS]));
      const [, cure = ''] = /agents cannot start ctx because it is not on your PATH\. Run: (.*)$/m.exec(stderr) ?? [];
      assert.notEqual(cure, '', stderr);
      assert.match(
        (await ctx(PATH, ['doctor'])).stdout,
        /^WARN {2}agents +Claude Code, .*not on your PATH\n +Run: ln -s/m,
      );
      assert.equal(shell(PATH, cure).status, 0);
      assert.equal(succeeded(await ctx(PATH, ['agent', '--install'])).stderr, 'Everything is already set up.\n');
      assert.match(
        (await ctx(PATH, ['doctor'])).stdout,
        /^ok {4}agents +Claude Code, .*Gemini CLI: ctx starts and responds$/m,
      );
      for (const name of fs.readdirSync(bin)) fs.rmSync(path.join(bin, name));
    }
  });

  it("triggers a warning with a working fix if ctx is on the terminal's PATH but not in Codex's login shell", async () => {
    const PATH = folderOf({ ctx: CTX, node: process.execPath });
    const bin = path.join(project.env['HOME'] ?? '', '.local/bin');
    fs.mkdirSync(bin, { recursive: true });
    const { stderr } = succeeded(await ctx(PATH, ['agent', '--install'], bin));
    const [, cure = ''] = /Codex runs hooks in a login shell, .*not on its PATH\. Run: (.*)$/m.exec(stderr) ?? [];
    assert.notEqual(cure, '', stderr);
    assert.match((await ctx(PATH, ['doctor'], bin)).stdout, /^WARN {2}agents +Codex: .*login shell.*\n +Run: ln -s/m);
    assert.doesNotMatch((await ctx(PATH, ['agent', '--install', '--client', 'claude'], bin)).stderr, /login/);
    assert.equal(shell('/bin', cure).status, 0);
    assert.match((await ctx(PATH, ['doctor'], bin)).stdout, /^ok {4}agents/m);
    fs.rmSync(path.join(bin, 'node'));
    const [, command = ''] = /to see the error: (.*)$/m.exec((await ctx(PATH, ['doctor'], bin)).stdout) ?? [];
    assert.match(String(shell(PATH, command).stderr), /node/, command);
    fs.rmSync(path.join(bin, 'ctx'));
  });

  for (const [title, name, change, said] of [
    ['is not JSON', '.mcp.json', () => '{,', /not valid JSON/],
    ['is not TOML', '.codex/config.toml', () => 'model = "x', /not valid TOML/],
    [
      'has another server',
      '.mcp.json',
      (text) => text.replace('"ctx",', '"/gone/ctx",'),
      /already exists with a different command/,
    ],
    ['has another hook', '.cursor/hooks.json', (text) => text.replace('"ctx ', '"/gone/ctx '), /customized command/],
    ['has a comma too many', '.claude/settings.json', (text) => text.replace(/\n\}/, ',\n}'), /comma/],
    ['has a comment', '.agents/hooks.json', (text) => `// Ours\n${text}`, /comment/],
  ] satisfies readonly (readonly [string, string, (text: string) => string, RegExp])[]) {
    it(`is reported as broken by doctor and --install if ${name} ${title}`, async () => {
      const PATH = folderOf({ ctx: CTX, node: process.execPath });
      const own = await newProject('web');
      const inOwn = (...args: string[]): Promise<Finished> =>
        runCommand(args, { cwd: own.dir, env: { ...own.env, PATH, SHELL: shellOf(PATH) } });
      const client = { '.codex': 'codex', '.cursor': 'cursor', '.agents': 'antigravity' }[path.dirname(name)];
      const args = ['agent', '--install', '--client', client ?? 'claude'];
      succeeded(await inOwn(...args));
      const file = path.join(own.dir, name);
      fs.writeFileSync(file, change(fs.readFileSync(file, 'utf8')));
      const { stdout } = succeeded(await inOwn('doctor'));
      assert.match(stdout, /^ok {4}project/m);
      assert.match(stdout, new RegExp(`^WARN {2}agents .*${name}: .*${said.source}`, 'm'));
      assert.match((await inOwn(...args)).stderr, new RegExp(`${name}: .*${said.source}`));
    });
  }

  it('is reported by doctor if the agent would not use it', async () => {
    const own = await newProject('web');
    const onlyForClaude = createProgram('--hook', `echo '{ "hookSpecificOutput": {} }'`);
    const as = async (program: string, onPath: string, args: readonly string[], cwd = own.dir): Promise<string> => {
      const env = { ...own.env, PATH: folderOf({ ctx: onPath, node: process.execPath }) };
      return succeeded(await start(args, { cwd, env, program }).finished).stdout;
    };
    const doctor = (onPath = CTX): Promise<string> => as(CTX, onPath, ['doctor']);
    const recording = await Recording.unpack('agent-setups');
    for (const name of ['.claude', '.mcp.json', 'AGENTS.md'])
      fs.cpSync(recording.path(`users/ada/new/${name}`), path.join(own.dir, name), { recursive: true });
    assert.match(await doctor(), /^WARN {2}agents .*hooks are missing or out of date/m);
    succeeded(await own.ctx(['agent', 'install']));
    assert.match(await doctor(onlyForClaude), /^WARN {2}agents +GitHub Copilot: the agent would ignore the response/m);
    assert.match(await as(CTX, CTX, ['doctor'], own.file('')), /In a subfolder, Claude Code won't run the hooks/);
    writeFiles(own, { '.claude/settings.local.json': '{ "disabledMcpjsonServers": ["ctx"] }' });
    assert.match(await doctor(), /^WARN {2}agents +Claude Code: the ctx server is turned off/m);
  });

  for (const [client, title] of [
    ['copilot', 'GitHub Copilot'],
    ['cursor', 'Cursor'],
    ['codex', 'Codex'],
    ['gemini', 'Gemini CLI'],
  ] as const) {
    it(`is upgraded on doctor's advice, or removed, if 0.14.0 wrote it for ${title}`, async () => {
      const PATH = folderOf({ ctx: CTX, node: process.execPath });
      for (const isUpgraded of [true, false]) {
        const own = (await Recording.unpack('agents-0.14.0')).openProject(client, 'shop');
        Object.assign(own.env, { PATH, SHELL: shellOf(PATH) });
        if (isUpgraded) {
          const advice = new RegExp(`^WARN +agents +${title}: .*out of date\n.*: ctx agent install$`, 'm');
          assert.match((await own.ctx(['doctor'])).stdout, advice);
          const { stderr } = succeeded(await own.ctx(['agent', 'install']));
          assert.equal(stderr.includes('chat.useClaudeHooks'), client === 'copilot');
          assert.equal(fs.existsSync(path.join(own.dir, '.github')), false);
          assert.match((await own.ctx(['doctor'])).stdout, /^ok +agents/m);
        }
        succeeded(await own.ctx(['agent', 'uninstall']));
        assert.deepEqual(fs.readdirSync(own.dir), ['.context']);
        assert.equal(fs.existsSync(path.join(own.env['HOME'] ?? '', '.gemini')), false);
      }
    });
  }

  it("gets Cursor's hooks on doctor's advice, if a recorded setup lacks one", async () => {
    const own = (await Recording.unpack('cursor-setup')).openProject('ada', 'shop');
    own.env['PATH'] = folderOf({ ctx: CTX, node: process.execPath });
    assert.match((await own.ctx(['doctor'])).stdout, /Cursor: hooks are missing or out of date/);
    succeeded(await own.ctx(['agent', 'install']));
    const hooks = fs.readFileSync(path.join(own.dir, '.cursor/hooks.json'), 'utf8');
    assert.equal(hooks.match(/"ctx agent --hook/g)?.length, 3);
    assert.match((await own.ctx(['doctor'])).stdout, /^ok +agents/m);
  });

  it('is reported by doctor if it is unreadable, but not if it links to settings elsewhere', async () => {
    const own = await newProject('web');
    fs.symlinkSync(tempDir('ctx-settings'), path.join(own.dir, '.claude'));
    assert.match(succeeded(await own.ctx(['doctor'])).stdout, /^- +agents/m);
    fs.mkdirSync(path.join(own.dir, '.mcp.json'));
    assert.match(succeeded(await own.ctx(['doctor'])).stdout, /^WARN {2}agents .*\.mcp\.json: it is a folder/m);
  });

  it('is checked in a file with a byte order mark', async () => {
    const file = path.join(project.dir, '.mcp.json');
    fs.writeFileSync(file, `\uFEFF${fs.readFileSync(file, 'utf8')}`);
    assert.match((await ctx(folderOf({ ctx: CTX, node: process.execPath }), ['doctor'])).stdout, /^ok {4}agents/m);
  });

  it('is not assumed to work just because VS Code terminals have ctx', async () => {
    const bin = path.join(project.env['HOME'] ?? '', '.ctx/bin/0.1.0');
    fs.mkdirSync(bin, { recursive: true });
    fs.symlinkSync(CTX, path.join(bin, 'ctx'));
    const { stderr } = succeeded(await ctx([withNode, bin].join(path.delimiter), ['agent', '--install']));
    assert.match(stderr, /not on the PATH outside VS Code terminals\. Run: /);
  });

  it("is accepted once the user has put the extension's launcher folder on the PATH", async () => {
    const bin = path.join(project.env['HOME'] ?? '', '.ctx/bin');
    fs.mkdirSync(bin, { recursive: true });
    fs.symlinkSync(CTX, path.join(bin, 'ctx'));
    const { stderr } = succeeded(await ctx([withNode, `${bin}/`].join(path.delimiter), ['agent', '--install']));
    fs.rmSync(path.join(bin, 'ctx'));
    assert.doesNotMatch(stderr, /PATH/);
  });

  it('triggers a warning if it would start another program with the same name', async () => {
    const other = folderOf({ ctx: '/bin/true', node: process.execPath });
    const { stderr } = succeeded(await ctx(other, ['agent', '--install']));
    assert.match(stderr, /agents would run a different program named ctx: .*\. Move .* to the front of your PATH\.$/m);
  });

  it('has a hook that succeeds silently if a teammate has no ctx or an older version', () => {
    const older = tempDir('ctx-older');
    fs.writeFileSync(path.join(older, 'ctx'), '#!/bin/sh\necho "unknown option" >&2\nexit 64\n', { mode: 0o755 });
    for (const command of hooksIn(project.dir)) {
      for (const PATH of ['/nowhere', older]) {
        const { status, stdout, stderr } = shell(PATH, command);
        assert.deepEqual({ status, stdout, stderr }, { status: 0, stdout: '', stderr: '' }, command);
      }
    }
  });

  it("responds in each agent's format, for the folder that the agent specifies", () => {
    const PATH = folderOf({ ctx: CTX, node: process.execPath });
    const elsewhere = tempDir('ctx-elsewhere');
    const answer = (command: string, input: object, env: Record<string, string> = {}): unknown => {
      const all = { ...project.env, PATH, ...env };
      const { stdout, status } = spawnSync('/bin/sh', ['-c', command], {
        cwd: elsewhere,
        env: all,
        input: JSON.stringify(input),
        encoding: 'utf8',
      });
      assert.equal(status, 0);
      return stdout.startsWith('{') ? (JSON.parse(stdout) as unknown) : stdout;
    };
    const hooks = hooksIn(project.dir);
    const hook = (format: string): string => hooks.find((candidate) => candidate.includes(format)) ?? '';
    const { dir } = project;
    const { hookSpecificOutput } = answer(hook('--hook 2'), { hook_event_name: 'SessionStart', cwd: dir }) as {
      hookSpecificOutput: { additionalContext: string };
    };
    const { additionalContext: text } = hookSpecificOutput;
    assert.match(text, /search_team_knowledge/);
    assert.deepEqual(answer(hook('cursor'), { hook_event_name: 'sessionStart', workspace_roots: [dir] }), {
      additional_context: text,
    });
    assert.deepEqual(answer(hook('antigravity'), { workspacePaths: [dir] }), {
      injectSteps: [{ systemMessage: { systemMessage: text } }],
    });
    assert.deepEqual(answer(hook('--hook 2'), { cwd: dir }, { COPILOT_CLI: '1' }), { additionalContext: text });
    assert.equal(answer('ctx agent --hook --format text', { cwd: dir }), text);
    // Cursor also runs the Claude Code hook, which would duplicate the output.
    assert.deepEqual(answer(hook('--hook 2'), { workspace_roots: [dir] }, { CURSOR_VERSION: '3' }), {
      hookSpecificOutput: { hookEventName: 'SessionStart', additionalContext: '' },
    });
  });

  it("keeps the hook for VS Code's Local agent silent in Copilot, which also runs Claude Code's", () => {
    const PATH = folderOf({ ctx: CTX, node: process.execPath });
    const command = 'ctx agent --hook --format vscode';
    assert.match(String(shell(PATH, command, '{}').stdout), /^\{"hookSpecificOutput":.*search_team_knowledge/);
    assert.doesNotMatch(String(shell(PATH, `COPILOT_CLI=1 ${command}`, '{}').stdout), /search_team_knowledge/);
  });

  for (const program of ['sh', 'bash', 'zsh', 'pwsh']) {
    it(`has Cursor hooks that get their input once, and are harmless without ctx (needs ${program})`, function () {
      const file = findCommand(program, process.env) ?? this.skip();
      const echo = tempDir('ctx-echo');
      fs.writeFileSync(path.join(echo, 'ctx'), '#!/bin/sh\nread -r line\necho "got $line"\n', { mode: 0o755 });
      const runLine = (PATH: string, line: string, input = ''): unknown => {
        const { status, stdout } = spawnSync(
          file,
          ['-c', `${program === 'pwsh' ? '$env:' : ''}PATH='${PATH}'; ${line}`],
          {
            env: project.env,
            input,
            encoding: 'utf8',
          },
        );
        return [status, stdout];
      };
      const commands = hooksIn(project.dir).filter((hook) => hook.includes('cursor'));
      assert.equal(commands.length, 3);
      for (const command of commands) {
        const withInput = program === 'pwsh' ? `'{}' | ${command}` : `${command} <<'END'\n{}\nEND`;
        assert.deepEqual(runLine(echo, command, '{}\n'), [0, 'got {}\n']);
        assert.deepEqual(runLine(echo, withInput), [0, 'got {}\n']);
        assert.deepEqual(runLine('/nowhere', withInput), [0, '']);
      }
    });
  }

  for (const revision of ['2025-11-25', '2026-07-28'] as const) {
    for (const roots of [true, false]) {
      it(`serves a ${revision} agent from / with a minimal PATH, ${roots ? 'with' : 'without'} roots`, async () => {
        const PATH = folderOf({ ctx: CTX, node: process.execPath });
        const HOME = project.env['HOME'] ?? '';
        // Only agents that use the 2025 protocol report their open folders. Other agents specify the project in each
        // call.
        const isTold = roots && revision === '2025-11-25';
        const agent = await startAgent({ dir: '/', env: { PATH, HOME } }, revision, {
          ...(roots ? { roots: [project.dir] } : {}),
          command: ['ctx'],
        });
        const found = await agent.call('search_team_knowledge', {
          query: 'money cents',
          ...(isTold ? {} : { folder: project.dir }),
        });
        assert.match(found, /Money is in cents/);
        await agent.close();
      });
    }
  }
});
