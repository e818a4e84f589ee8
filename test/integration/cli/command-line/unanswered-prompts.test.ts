/** A question that nobody answers ends, also after a stray key. */

import assert from 'node:assert/strict';
import { RemoteClock } from '../../../support/clocks';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, newProject, succeeded } from '../../../support/projects';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';

const DEADLINE_MS = 60_000;

describe('an unanswered question (needs a pseudoterminal)', () => {
  let project: CliProject;

  before(async function () {
    if (!hasTerminal) this.skip();
    project = await newProject('shop');
    succeeded(await project.ctx(['add', 'learning', 'Ice melts', '-m', 'It is warm.', '--id', 'ice']));
  });
  after(removeTempDirs);

  for (const [command, question, keys, seconds] of [
    ['delete ice', /y\/N/, '%', 30],
    ['delete ice', /y\/N/, '\u001b[A\u0007%', 30],
    ['add decision Unanswered', /Context \(/, '%', 30],
    ['add decision Unanswered', /Context \(/, 'Fees rose by 5%', 600],
  ] as const) {
    it(`ends ${seconds} seconds after ${JSON.stringify(keys)} in ${command}`, async () => {
      const clock = new RemoteClock();
      const running = startOnTerminal(command.split(' '), { cwd: project.dir, env: { ...project.env, ...clock.env } });
      await running.says(question, DEADLINE_MS);
      running.type(keys);
      await running.says(/%/, DEADLINE_MS);
      await clock.advance(seconds * 1_000);
      assert.match((await running.finished).stdout, new RegExp(`no answer after ${seconds} seconds`));
      assert.match(project.read('LEARNINGS.md'), /Ice melts/);
    });
  }

  for (const command of ['delete ice', 'uninstall', 'join']) {
    it(`ends in ${command} if the terminal's input has ended`, async () => {
      const running = startOnTerminal(command.split(' '), { cwd: project.dir, env: project.env });
      running.process.stdin?.end();
      assert.match((await running.finished).stdout, /no answer/);
      assert.match(project.read('LEARNINGS.md'), /Ice melts/);
    });
  }
});
