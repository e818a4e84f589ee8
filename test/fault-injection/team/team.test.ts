/**
 * Four users work at random with real Git, a real hub and the built `ctx`, in full clones, a shallow clone, a linked
 * worktree and a second project. `steps.ts` lists their actions. An operator redacts entries, and a fifth user only
 * reads, in another repository.
 *
 * A small model, which imports nothing from the product, checks seven invariants:
 * 1. After a sync, `show`, `list`, `search`, `feed`, `status`, MCP, the context packet and the editor's models agree
 *    about each entry.
 * 2. Nobody gets outdated or retired text without a note.
 * 3. Everything that a user chose to share has arrived or is reported. Nothing else has arrived: no private edit along
 *    with another change, and no edit of retracted text before a deliberate share has followed the retraction.
 * 4. Following ctx's advice resolves a state, and only `--replace` discards a teammate's edit. Text in effect may
 *    replace a draft.
 * 5. Unmerged work arrives as a draft, and never changes what the reader gets as current. Neither does a proposal.
 * 6. A chain of replacements has at most one current entry, unless one was restored and the reader is told of the
 *    conflict.
 * 7. A draft whose text is on the default branch takes effect after a sync in a clone that has fetched it.
 *
 * `.ci/run --all` runs 45 steps, and `npm run campaign -- --only team` runs 5,000. A run fails if it never exercised
 * one of the invariants. `CTX_SEED` sets the first run's seed, and `CTX_TEAM_RUNS` the number of runs. A failure prints
 * its seed and a trace, which it shortens for `CTX_TEAM_SHORTEN_SECONDS`, and saves every command's output in
 * `test-output/team`. To replay a trace:
 *
 *   CTX_TEAM_TRACE='ada edit-share alpha; bob sync' npm test -- test/fault-injection/team
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import * as fc from 'fast-check';
import { hasGit } from '../../support/processes';
import { scaled } from '../../support/scale';
import { type Outcome, replay, shorten, simulate } from './simulate';
import { takeUnexercised } from './violation';

const RUNS = Number(process.env['CTX_TEAM_RUNS'] ?? scaled(1, 40));
const STEPS_PER_RUN = scaled(45, 125);
/** How long a failure's trace is shortened. */
const SHORTEN_MS = 1_000 * Number(process.env['CTX_TEAM_SHORTEN_SECONDS'] ?? scaled(30, 120));
const TRANSCRIPT_FOLDER = 'test-output/team';

function fail({ trace, transcript, error }: Outcome, name: string): never {
  const file = `${TRANSCRIPT_FOLDER}/${name.replaceAll(' ', '-')}.log`;
  fs.mkdirSync(TRANSCRIPT_FOLDER, { recursive: true });
  fs.writeFileSync(file, `${transcript.join('\n')}\n${error?.stack}\n`);
  const command = `CTX_TEAM_TRACE='${trace.join('; ')}' npm test -- test/fault-injection/team`;
  assert.fail(`${error?.message}\n\nTo replay ${name}:\n  ${command}\nEvery command and its output: ${file}`);
}

describe('a simulated team (needs Git and a POSIX shell)', function () {
  this.timeout(600_000 + SHORTEN_MS);
  before(function () {
    if (!hasGit || process.platform === 'win32') this.skip();
  });

  const trace = process.env['CTX_TEAM_TRACE'];
  if (trace !== undefined) {
    it('keeps the invariants in the given trace', async () => {
      const outcome = await replay(trace.split(/; */));
      if (outcome.error !== undefined) fail(outcome, 'the trace');
    });
    return;
  }

  for (let run = 0; run < RUNS; run++) {
    const seed = (fc.readConfigureGlobal().seed ?? 1) + run;
    it(`keeps the invariants for ${STEPS_PER_RUN} steps with seed ${seed}`, async () => {
      takeUnexercised();
      const outcome = await simulate(seed, STEPS_PER_RUN);
      if (outcome.error !== undefined) fail(await shorten(outcome, SHORTEN_MS), `seed ${seed}`);
      assert.ok(outcome.trace.length >= STEPS_PER_RUN);
      assert.deepEqual(takeUnexercised(), [], 'every invariant was exercised');
    });
  }
});
