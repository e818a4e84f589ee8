import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { Checkout } from '../../../../cli/ci/checkout';
import type { CodeHost } from '../../../../cli/ci/code-host';
import { git } from '../../../support/git';
import { hasGit, removeTempDirs, tempDir, userEnv } from '../../../support/processes';

const TRUNK_LENGTH = 600;

/** Builds a history with `git fast-import`, which is much faster than committing. */
class History {
  private text = '';
  private count = 0;

  /**
   * Adds a chain of commits, of which the first has the given parents.
   * @returns the number of the last commit
   */
  add(branch: string, length: number, ...firstParents: readonly number[]): number {
    let parents = firstParents;
    for (let index = 0; index < length; index++) {
      const mark = ++this.count;
      const links = parents.map((parent, position) => `${position === 0 ? 'from' : 'merge'} :${parent}\n`).join('');
      this.text += `commit refs/heads/${branch}\nmark :${mark}\ncommitter a <a@example.org> ${1e9 + mark} +0000\ndata 0\n${links}\n`;
      parents = [mark];
    }
    return this.count;
  }

  write(dir: string): void {
    execFileSync('git', ['--git-dir=.', 'fast-import', '--quiet'], { cwd: dir, input: this.text });
  }
}

describe('fetching the history for a check (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTempDirs);

  const shapes: readonly (readonly [
    name: string,
    maxCommits: number,
    build: (history: History, tip: number) => unknown,
  ])[] = [
    ['a short branch', 30, (history, tip) => history.add('change', 3, tip - 2)],
    ['a long branch', 300, (history, tip) => history.add('change', 50, tip)],
    ['a branch that is far behind', 400, (history, tip) => history.add('change', 1, tip - 100)],
    ["a host's test merge", 300, (history, tip) => history.add('change', 1, tip, history.add('side', 50, tip - 1))],
    [
      'a branch that has merged the base branch',
      300,
      (history, tip) => history.add('change', 2, history.add('change', 50, tip - 5), tip),
    ],
    [
      'a base branch that has merged an old branch',
      400,
      (history, tip) => [
        history.add('main', 1, tip, history.add('side', 1, tip - 65)),
        history.add('change', 1, tip - 60),
      ],
    ],
    ['a branch with no common commit', Infinity, (history) => history.add('change', 30)],
  ];
  for (const [name, maxCommits, build] of shapes) {
    it(`gets every commit of ${name}, and little else`, async () => {
      const env = userEnv(tempDir());
      const server = { dir: tempDir(), env };
      const clone = { dir: tempDir(), env };
      git(server, 'init', '--quiet', '--bare');
      const history = new History();
      build(history, history.add('main', TRUNK_LENGTH));
      history.write(server.dir);
      const gitUrl = `file://${server.dir}`;
      git(clone, 'clone', '--quiet', '--depth=1', '--branch=change', gitUrl, '.');

      const host = { gitUrl, fetchToken: '' } as CodeHost;
      const checkout = new Checkout(clone.dir, host, { env, signal: new AbortController().signal });
      const base = await checkout.fetchToMergeBase('main');
      const listCommits = (repository: typeof server, range: string): string =>
        git(repository, 'rev-list', '--parents', '--boundary', range).replaceAll(/^(-\w+).*/gm, '$1');
      assert.equal(listCommits(clone, `${base}..HEAD`), listCommits(server, 'main..change'));
      const count = Number(git(clone, 'rev-list', '--count', '--all'));
      assert.ok(count <= maxCommits, `${count} commits`);
    });
  }
});
