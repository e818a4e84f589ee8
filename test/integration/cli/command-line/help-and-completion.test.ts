/** Checks every command's help text, the generated command reference and the shell completion scripts. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { removeTempDirs, tempDir, userEnv, type Finished } from '../../../support/processes';
import { newProject, succeeded } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';

describe('help and completion', () => {
  let home: string;
  before(() => {
    home = tempDir('ctx-help');
  });
  after(removeTempDirs);

  const run = (...args: string[]): Promise<Finished> => runCommand(args, { cwd: home, env: userEnv(home) });

  /** Every command listed in the bash completion script, including hidden commands. */
  async function places(): Promise<string[]> {
    const { stdout } = succeeded(await run('completion', 'bash'));
    const known = /^ {6}('init'.*)\) place=\$next ;;$/m.exec(stdout)?.[1] ?? '';
    return known.split('|').map((quoted) => quoted.slice(1, -1));
  }

  it('every command has a description and an example, and help exits 0', async () => {
    const all = await places();
    assert.ok(all.length > 35, `only ${all.length} commands`);
    const leaves = all.filter((place) => !all.some((other) => other.startsWith(`${place} `)));
    const lacking: string[] = [];
    for (const place of leaves) {
      const { code, stdout, stderr } = await run(...place.split(' '), '--help');
      assert.deepEqual([code, stderr], [0, ''], place);
      assert.match(stdout, /^Usage: ctx /m, place);
      const [options = '', examples = ''] = stdout.split(/^Examples?:\n/m);
      if (!/^ {2}\$ .*\bctx /m.test(examples)) lacking.push(place);
      for (const [, words = ''] of examples.matchAll(/\bctx (.*)/g)) {
        const flags = words.startsWith(place) ? (words.match(/--[a-z-]+/g) ?? []) : [];
        lacking.push(...flags.filter((flag) => !options.includes(`${flag} `)).map((flag) => `${place} ${flag}`));
      }
    }
    assert.deepEqual(lacking, []);
  });

  it('all help fits in 80 columns, and each usage line shows the command as typed', async () => {
    const topics = ['exit-codes', 'environment', 'file-format'].map((topic) => `help ${topic}`);
    const tooLong: string[] = [];
    for (const command of ['--help', ...topics, ...(await places()).map((place) => `${place} --help`)]) {
      const { stdout } = succeeded(await run(...command.split(' ')));
      if (topics.includes(command)) assert.doesNotMatch(stdout, /^Usage:/, command);
      else assert.match(stdout, new RegExp(`^Usage: ctx ${command.replace(/ ?--help$/, '')}(?: |\\||\\[)`));
      tooLong.push(...stdout.split('\n').flatMap((line) => (line.length > 80 ? [`${command}: ${line}`] : [])));
    }
    assert.deepEqual(tooLong, []);
  });

  it('help is grouped, and lists every command except the alternative spellings and servers', async () => {
    const headings = async (...words: string[]): Promise<string> =>
      (succeeded(await run(...words, '--help')).stdout.match(/^[A-Z][\w ]+(?=:$)/gm) ?? []).join(', ');
    assert.equal(await headings(), 'Options, Everyday commands, More commands, Examples');
    assert.equal(await headings('hub'), 'Options, Run, Users, Moderation, Data, Cluster');
    assert.equal(
      await headings('hub', 'start'),
      'Options, Network, TLS, Semantic search, Limits, Cluster, PostgreSQL, Examples',
    );
    const hidden: string[] = [];
    for (const place of await places()) {
      const words = place.split(' ');
      const { stdout } = succeeded(await run(...words.slice(0, -1), '--help'));
      const briefNames = /^More commands:\n((?:.+\n)+)/m.exec(stdout)?.[1]?.split(/,?\s+/) ?? [];
      if (!stdout.includes(`\n  ${words.at(-1)}  `) && !briefNames.includes(words.at(-1) ?? '')) hidden.push(place);
    }
    assert.equal(
      hidden.sort().join(', '),
      'connection publish, connection sync, convention, decision, hub show, learning, listen, lsp, mcp, publish, register, review retire',
    );
  });

  it('ctx status and ctx connection status each have their own help', async () => {
    assert.match((await run('status', '--help')).stdout, /^Show queued entries/m);
    assert.match((await run('connection', 'status', '--help')).stdout, /^Show connection details/m);
  });

  it('the agent subcommands match their original flags, and reject unrelated options', async () => {
    const project = await newProject('shop');
    const output = async (...args: string[]): Promise<string> =>
      succeeded(await project.ctx(['agent', ...args])).stdout;
    const preview = ['--client', 'cursor', '--dry-run'];
    assert.match(await output('install', ...preview), /^Would create/);
    assert.equal(await output('install', ...preview), await output('--install', ...preview));
    await output('install', '--client', 'cursor');
    assert.match(await output('uninstall', ...preview), /^Would remove/);
    assert.equal(await output('uninstall', ...preview), await output('--uninstall', ...preview));
    assert.match(
      await output('uninstall', '--json'),
      /^\{"schemaVersion":1,"kind":"agent_setup","installed":false,.*\}\n$/,
    );
    assert.equal(await output('config', 'kiro'), await output('--print', 'kiro'));
    for (const args of [
      'install --for x',
      'install --uninstall',
      'install --client x',
      'config x',
      'config kiro --json',
      '--print x',
    ])
      assert.equal((await project.ctx(['agent', ...args.split(' ')])).code, 64, args);
  });

  it('docs/reference/commands.md is up to date', () => {
    const { stdout, stderr, status } = spawnSync(process.execPath, ['scripts/build/command-reference.mjs', '--print'], {
      encoding: 'utf8',
    });
    assert.equal(status, 0, stderr);
    assert.match(stdout, /^#### ctx hub client grant$/m);
    assert.ok(
      fs.readFileSync('docs/reference/commands.md', 'utf8').replaceAll('\r\n', '\n') === stdout,
      'Run "npm run docs".',
    );
  });

  it("the manual's generated sections are up to date", () => {
    const script = ['scripts/build/generated-sections.mts', '--check'];
    const { stderr, status } = spawnSync(process.execPath, script, { encoding: 'utf8' });
    assert.equal(status, 0, stderr);
  });

  it('an unknown command or flag exits with 64 and points to the help', async () => {
    for (const args of [['nonsense'], ['list', '--nonsense'], ['hub', 'nonsense'], ['connection', 'nonsense']]) {
      const { code, stdout, stderr } = await run(...args);
      assert.deepEqual([code, stdout], [64, ''], args.join(' '));
      assert.match(stderr, /nonsense/);
    }
    assert.equal((await run('completion', 'tcsh')).code, 64);
  });

  /** Returns the completions that bash offers for the given words. The last word is incomplete. */
  function offered(script: string, ...words: string[]): string[] {
    const typed = words.map((word) => `'${word}'`).join(' ');
    const code = `source ${script}; COMP_WORDS=(ctx ${typed}); COMP_CWORD=${words.length}; _ctx; printf '%s\\n' "\${COMPREPLY[@]}"`;
    const { stdout, status, stderr } = spawnSync('bash', ['--norc', '-c', code], { encoding: 'utf8' });
    assert.equal(status, 0, stderr);
    return stdout.split('\n').filter((line) => line !== '');
  }

  async function scriptOf(shell: string): Promise<string> {
    const file = path.join(home, `completion.${shell}`);
    fs.writeFileSync(file, succeeded(await run('completion', shell)).stdout);
    return file;
  }

  it('bash: completes commands, subcommands, types and options (needs Bash)', async function () {
    if (spawnSync('bash', ['--version']).error !== undefined) this.skip(); // Bash is not installed.
    const script = await scriptOf('bash');
    assert.deepEqual(offered(script, 'conn'), ['connection']);
    assert.deepEqual(offered(script, 'connection', 'subs'), ['subscribe']);
    assert.deepEqual(offered(script, 'hub', 'client', ''), ['list', 'revoke', 'approve', 'grant']);
    assert.deepEqual(offered(script, 'add', 'decision', '--rat'), ['--rationale']);
    assert.deepEqual(offered(script, 'connection', 'subscribe', 'le'), ['learning']);
    assert.deepEqual(offered(script, 'list', 'ru'), ['rule']);
    assert.deepEqual(offered(script, 'connection', 'subscribe', 'ru'), []);
    assert.deepEqual(offered(script, 'hub', 'start', '--tls-c'), ['--tls-cert']);
    assert.deepEqual(offered(script, 'completion', ''), ['bash', 'zsh', 'fish']);
    // Command aliases aren't suggested, but completion still works for their options.
    assert.deepEqual(offered(script, 'sha'), ['share']);
    assert.deepEqual(offered(script, 'pub'), []);
    assert.deepEqual(offered(script, 'publish', '--ch'), ['--changed']);
    assert.deepEqual(offered(script, 'agent', ''), ['install', 'uninstall', 'config']);
    assert.deepEqual(offered(script, 'agent', '--ins'), []);
    // This option value looks like a command name.
    assert.deepEqual(offered(script, 'list', '--type', 'hub', 'x'), []);
  });

  for (const shell of ['zsh', 'fish']) {
    it(`${shell}: the script covers every command, and parses if the shell is installed`, async () => {
      const script = await scriptOf(shell);
      const text = fs.readFileSync(script, 'utf8');
      for (const place of await places()) assert.ok(text.includes(`'${place}'`), place);
      const checked = spawnSync(shell, ['-n', script], { encoding: 'utf8' });
      if (checked.error === undefined) assert.deepEqual([checked.status, checked.stderr], [0, '']);
    });
  }

  it('printing a completion script changes nothing and needs no project', async () => {
    assert.match(succeeded(await run('completion', 'bash')).stdout, /_ctx/);
    assert.ok(!fs.existsSync(path.join(home, '.ctx')));
  });
});
