/** Called by the extension host: runs every `*.test.js` in this folder and writes the counts for the runner. */

import fs from 'node:fs';
import path from 'node:path';
import { format } from 'node:util';
import Mocha from 'mocha';
import { mochaGlobalSetup } from '../../../support/story-selection.cjs';
import { SUITE_LINE } from '../support/suite-line';

/** The first test to connect also starts the hub while VS Code is still loading, which is slow on a busy machine. */
const TEST_TIMEOUT_MS = 120_000;

export async function run(): Promise<void> {
  // VS Code writes to the same console, so mark our lines. The runner shows only marked lines.
  Mocha.reporters.Base.consoleLog = (...args: unknown[]) => {
    for (const line of format(...args).split('\n')) console.log(SUITE_LINE + line);
  };
  const mocha = new Mocha({ ui: 'bdd', color: false, timeout: TEST_TIMEOUT_MS, reporter: 'spec' });
  mocha.globalSetup(mochaGlobalSetup);
  const grep = process.env['CTX_TEST_GREP'];
  if (grep !== undefined && grep !== '') mocha.grep(new RegExp(grep));
  const files = fs.readdirSync(__dirname).filter((name) => name.endsWith('.test.js'));
  for (const name of files.sort()) mocha.addFile(path.join(__dirname, name));
  const failed = await new Promise<number>((resolve) => {
    const runner = mocha.run((failures) => {
      const result = process.env['CTX_TEST_RESULT'];
      if (result !== undefined) fs.writeFileSync(result, JSON.stringify(runner.stats ?? {}));
      resolve(failures);
    });
  });
  if (failed > 0) throw new Error(`${failed} tests failed`);
}
