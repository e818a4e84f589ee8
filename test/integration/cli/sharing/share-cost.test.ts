/** Sharing a new entry hashes and verifies no more in a large project than in a small one. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { useDraftTeam } from '../../../support/draft-team';
import { CTX, run, tempDir } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';
import { output } from '../../../support/two-clones';

const ENTRY_COUNT = 300;

/** Each entry that is indexed gets a hash, and each ledger line that is verified gets an HMAC. */
const COUNTING_SCRIPT = `
const crypto = require('node:crypto');
let count = 0;
for (const name of ['hash', 'createHmac']) {
  const original = crypto[name];
  crypto[name] = (...args) => (count++, original(...args));
}
process.on('exit', () => require('node:fs').writeFileSync(__filename + '.count', String(count)));
`;

async function countDigests({ dir, env }: CliProject, ...args: string[]): Promise<number> {
  const script = path.join(tempDir(), 'count.cjs');
  fs.writeFileSync(script, COUNTING_SCRIPT);
  succeeded(await run([process.execPath, '--require', script, CTX, ...args], { cwd: dir, env }).finished);
  return Number(fs.readFileSync(`${script}.count`, 'utf8'));
}

describe('the cost of sharing a new entry', () => {
  const team = useDraftTeam();
  const addDecision = (title: string): string[] => ['add', 'decision', title, '-m', 'It is faster.', '--share'];

  for (const layoutArgs of [[], ['--one-file-per-entry']]) {
    it(`doesn't grow with the entries that were shared before, after ${['init', ...layoutArgs].join(' ')}`, async () => {
      const { ada } = await team.setUp();
      const entries = Array.from(
        { length: ENTRY_COUNT },
        (_, index) =>
          `## [2026-01-02] Choice ${index}\n\n<!-- ctx:id=${team.project}-${index} -->\n\nReason ${index}.\n\n---\n\n`,
      );
      fs.appendFileSync(path.join(ada.dir, '.context/DECISIONS.md'), `\n\n---\n\n${entries.join('')}`);
      await output(ada, 'init', ...layoutArgs);
      await output(ada, 'share', '--type', 'decision');

      // The first share builds the index.
      const firstCount = await countDigests(ada, ...addDecision('Use a queue'));
      const secondCount = await countDigests(ada, ...addDecision('Use a cache'));
      assert.ok(firstCount > ENTRY_COUNT, `${firstCount} digests at first`);
      assert.ok(secondCount < ENTRY_COUNT / 3, `${secondCount} digests later`);
      assert.ok((await team.readStages()).includes('current: Use a cache'));
    });
  }
});
