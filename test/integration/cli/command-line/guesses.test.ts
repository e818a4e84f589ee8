/** A guessed command either works, or fails and names the right one. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { GUESSES } from '../../../../core/machine/command-line/guess-table';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, newProject, succeeded } from '../../../support/projects';

describe('guessed commands', () => {
  let project: CliProject;
  before(async () => {
    project = await newProject('shop');
    succeeded(await project.ctx(['add', 'rule', 'utc', 'Store UTC', '--globs', '**/*']));
  });
  after(removeTempDirs);

  const run = (line: string) => project.ctx(line.split(' '));

  it('name the right command, with the words that the user typed', async () => {
    for (const [line, advice] of [
      ['push', 'ctx share --changed'],
      ['auth login', 'ctx join '],
      ['decision view 12', 'ctx show 12'],
      ['Create learning x', 'ctx add learning '],
      ['rm 0198a2', 'ctx delete 0198a2.'],
      ['rm $(x)', 'ctx delete <id>.'],
      ['rules mute utc', 'ctx rules off utc '],
      ['rules new x --globs y', 'ctx add rule '],
      ['rules off utc --reason=x', 'ctx rules off utc '],
      ['rules frobnicate utc', 'ctx rules --help'],
      ['rules updat', 'ctx rules update'],
      ['rules unfolow web', 'ctx rules unfollow'],
      ['flag 2 --resolve', 'ctx review confirm 2'],
      ['-C ../web status', 'current folder'],
      ['retract 9 --yes', 'ctx retract 9. In a terminal, it may ask you to confirm'],
      ['feed --all', 'ctx feed --since'],
      ['search git branch --contains', 'ctx search -- '],
      ['search rm -rf', 'ctx search -- '],
      ['edit utc --severity error', 'only in your editor'],
      ['unfollow rules web', 'ctx rules unfollow web'],
      ['check --max-warnings 0', 'ctx check --strict'],
      ['hub kick ada', 'ctx hub remove ada'],
      ['projects rename a b', "can't rename"],
    ] as const) {
      const { code, stdout, stderr } = await run(line);
      assert.deepEqual([code, stdout], [64, ''], line);
      assert.ok(stderr.includes(advice) && !stderr.includes('Did you mean'), `${line}: ${stderr}`);
    }
  });

  it('leave typos and the errors of valid commands alone', async () => {
    assert.match((await run('serach x')).stderr, /Did you mean search/);
    assert.match((await run('rules off utc x --untl y')).stderr, /Did you mean --until/);
    assert.match((await run('search x --limt 3')).stderr, /Did you mean --limit/);
    assert.match((await run('add decision x --shar')).stderr, /Did you mean --share/);
  });

  it('keep paths and rule names working with ctx rules', async () => {
    fs.mkdirSync(path.join(project.dir, 'test'));
    fs.writeFileSync(path.join(project.dir, 'test/a.ts'), '');
    for (const line of ['list', 'show utc', 'test', './remove', 'Makefile', 'src/new.ts', 'scripts'])
      assert.match(succeeded(await run(`rules ${line}`)).stdout, /Store UTC/, line);
    assert.match((await run('rules scripts')).stderr, /read as a new path/);
    fs.rmSync(path.join(project.dir, 'test'), { recursive: true });
  });

  it('reach every row of the table, whose advice names only commands that exist', async () => {
    const script = succeeded(await run('completion bash')).stdout;
    const commands = [...script.matchAll(/^ {8}'([^']+)'\) words=/gm)].map(([, name = '']) => name);
    const problems: string[] = [];
    for (const [pattern, advice, error] of GUESSES) {
      for (const [, words = ''] of advice.matchAll(/[:,"] ?ctx ([a-z]+(?: [a-z]+)?)/g)) {
        const isKnown = commands.includes(words) || /^(?:help|list|rules) /.test(words);
        if (!isKnown) problems.push(`${pattern}: there is no "ctx ${words}"`);
      }
      if (error !== undefined) continue;
      const words = pattern.split(' ').map((word) => (word === '*' ? 'status' : (word.split('|').at(-1) ?? '')));
      const option = words.at(-1)?.startsWith('-') === true ? words.splice(-1) : [];
      const subcommand = words.join(' ') === 'add' ? ['learning'] : [];
      const surplus = option.length === 0 ? ['a', 'b', 'c'] : [];
      const { code, stderr } = await project.ctx([...words, ...subcommand, ...surplus, ...option]);
      if (code !== 64 || !stderr.includes(advice.split(/[<$]/, 1)[0] ?? '')) problems.push(`${pattern}: ${stderr}`);
    }
    assert.deepEqual(problems, []);
  });

  it('say that the argument of init is a folder, if it creates one inside a project', async () => {
    assert.match(succeeded(await run('init storefront')).stderr, /ctx init --share --project storefront/);
  });
});
