/** Sharing a new entry hashes and verifies no more in a large project than in a small one. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { ensureHubFolder } from '../../../../core/client/state/hub-folder';
import { useDraftTeam } from '../../../support/draft-team';
import { CTX, run, tempDir } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';
import { output } from '../../../support/two-clones';

const ENTRY_COUNT = 300;
const ADR = '# 1. Use PostgreSQL\n\n## Status\n\nAccepted\n\n## Context\n\nWe need joins.\n\n## Decision\n\nUse it.\n';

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

  for (const [layout, layoutArgs, hasAdr] of [
    ['in one file', [], false],
    ['in a file each', ['--one-file-per-entry'], false],
    ['beside ADRs', [], true],
  ] as const) {
    it(`doesn't grow with the entries that were shared before, ${layout}`, async () => {
      const { ada } = await team.setUp();
      if (hasAdr) {
        fs.mkdirSync(path.join(ada.dir, 'docs/adr'), { recursive: true });
        fs.writeFileSync(path.join(ada.dir, 'docs/adr/0001-use-postgresql.md'), ADR);
      }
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

  for (const name of ['outbox.jsonl', 'shared.jsonl']) {
    it(`doesn't cost the warning about an unreadable ${name}`, async () => {
      const { ada } = await team.setUp();
      const file = path.join(ensureHubFolder(projectPaths(ada.dir), ada.env).dir, name);
      fs.rmSync(file, { force: true });
      fs.mkdirSync(file);
      const { stderr } = succeeded(await ada.ctx(['add', 'decision', 'Use a queue', '-m', 'It is faster.']));
      assert.equal(stderr.split(`${name}: it is a folder`).length - 1, 1, stderr);
    });
  }
});
