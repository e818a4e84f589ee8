/**
 * Two users share drafts of ADRs, decisions and learnings from pull requests, which are then merged, squashed,
 * cherry-picked, renamed, reverted, withdrawn or abandoned. Even seeds use a mirror.
 *
 * The model has only one right answer. After each pull request, the text in effect for a reader is exactly the default
 * branch, and the author is offered a withdrawal only if the draft was abandoned or reverted. Thirty-one days after the
 * last one, no draft is left, and the log has no retracted text.
 *
 * `.ci/run --all` runs 5 pull requests, and the campaign 280. `team.test.ts` has the variables that select runs.
 */

import * as fc from 'fast-check';
import { startHub } from '../../support/hub-process';
import { hasGit, removeTempDirs } from '../../support/processes';
import { scaled } from '../../support/scale';
import { type Change, CHANGES, type Ending, ENDINGS, PullRequestTeam } from './pull-requests';

const RUNS = Number(process.env['CTX_TEAM_RUNS'] ?? scaled(1, 10));
const RANDOM_REQUESTS = scaled(1, 24);

/** A short run must still have a rename, a squash, a revert and a cherry-pick, and leave a draft behind. */
const OPENING: readonly (readonly [Change, Ending])[] = [
  ['new-record', 'rename'],
  ['edit-learning', 'revert'],
  ['edit-record', 'cherry-pick'],
  ['new-record', 'abandon'],
];

describe("a simulated team's pull requests (needs Git)", function () {
  this.timeout(600_000);
  before(function () {
    if (!hasGit || process.env['CTX_TEAM_TRACE'] !== undefined) this.skip();
  });
  after(removeTempDirs);

  for (let run = 0; run < RUNS; run++) {
    const seed = (fc.readConfigureGlobal().seed ?? 1) + run;
    const isMirrored = seed % 2 === 0;
    it(`leave the reader with the default branch, with seed ${seed}${isMirrored ? ' and a mirror' : ''}`, async () => {
      const request = fc.noBias(fc.tuple(fc.constantFrom(...CHANGES), fc.constantFrom(...ENDINGS)));
      const hub = await startHub({ args: ['--no-rate-limit'] });
      try {
        const team = await PullRequestTeam.start(hub, isMirrored);
        for (const [change, ending] of [...OPENING, ...(await fc.sample(request, { seed, numRuns: RANDOM_REQUESTS }))])
          await team.propose(change, ending);
        await team.finish();
      } finally {
        await hub.stop();
      }
    });
  }
});
