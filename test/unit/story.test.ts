import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { removeTempDirs, run, tempDir } from '../support/processes';
import { story } from '../support/story';

const SAMPLE = `
  const story = ${story.toString()};
  const step = (name) => it(name, () => {
    console.log('ran ' + name);
    if (process.env.FAILING === name) throw new Error('planted');
  });
  describe('before', () => step('other'));
  story('a story', () => {
    step('first');
    describe('nested', () => ['second', 'third'].forEach(step));
  });
  story('another story', () => step('last'));`;

describe('stories', () => {
  let file: string;

  before(() => {
    file = path.join(tempDir(), 'sample.js');
    fs.writeFileSync(file, SAMPLE);
  });
  after(removeTempDirs);

  async function runSample(args: readonly string[], failing = ''): Promise<{ code: number | null; ran: string[] }> {
    const mocha = [process.execPath, 'node_modules/mocha/bin/mocha.js', '--config', 'test/support/mocha.json'];
    const env = { ...process.env, FAILING: failing };
    const { code, stdout } = await run([...mocha, file, ...args], { cwd: process.cwd(), env }).finished;
    return { code, ran: stdout.match(/(?<=^ran )\w+/gm) ?? [] };
  }

  it('stops at the first failed step, and goes on with the other tests', async () => {
    assert.deepEqual(await runSample([], 'first'), { code: 1, ran: ['other', 'first', 'last'] });
  });

  it('runs the steps before a selected step, and nothing else', async () => {
    assert.deepEqual(await runSample(['--grep', 'second']), { code: 0, ran: ['first', 'second'] });
  });
});
