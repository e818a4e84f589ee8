/**
 * A simulated team uses Git, a hub and ctx at random, and seven invariants are checked along the way. See "The team
 * simulation" in docs/internals/testing.md.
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
