/**
 * A real hub mirrors a repository with entries, rules and ADRs. The default branch gets commits, merges, squashes,
 * reverts, renames and force-pushes. Three laptops share and retract drafts, including drafts of ADRs, and try to put
 * them into effect. An operator redacts, releases, restores backups, kills passes, and rereads the ADRs.
 *
 * The model allows one answer. After each pass, the mirror holds back exactly what the model does, and two readers get
 * the rest of the tip. Everything that the repository has published was in a commit, and no pass brings back an erased
 * line. With the clock 31 days ahead, a reader has only the default branch, and a note on each entry that is held back.
 *
 * Every text has a marker, and a second check ignores the model: once a marker is erased or hidden, no reader gets it
 * again, unless a person has released, unhidden or shared it. Each run ends with three losses of the data directory,
 * restored with a current, an old and no audit log (`incidents.ts`). Laptops and the mirror return in any order, and
 * then copies and corrections of the withheld texts are merged. Each text must arrive or be reported as held back, and
 * each correction must arrive. The check allows for the limits in docs/internals/erasure.md.
 *
 * `.ci/run --all` runs one round of 37 steps, and `npm run campaign -- --only mirror` runs 80 rounds in 20 runs.
 * `CTX_SEED`, `CTX_MIRROR_RUNS` and `CTX_MIRROR_ROUNDS` change that. A failure saves every command's output in
 * `test-output/mirror`.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import * as fc from 'fast-check';
import { hasGit, removeTempDirs } from '../../support/processes';
import { scaled } from '../../support/scale';
import { Random } from '../simulation/random';
import { ACTIONS, pushAndPass } from './actions';
import { checkAfterAMonth, checkLaptop, checkLog } from './checks';
import { AUDIT_LOGS, COMMANDS, playIncident } from './incidents';
import { World } from './world';

const RUNS = Number(process.env['CTX_MIRROR_RUNS'] ?? scaled(1, 20));
const ROUNDS = Number(process.env['CTX_MIRROR_ROUNDS'] ?? scaled(1, 4));
const TRANSCRIPT_FOLDER = 'test-output/mirror';

/** @returns the names of the actions that had an effect */
async function simulate(world: World): Promise<ReadonlySet<string>> {
  const effective = new Set<string>();
  await world.setUp();
  for (let round = 0; round < ROUNDS; round++) {
    const steps = ACTIONS.flatMap(([name, count, action]) => Array.from({ length: count }, () => ({ name, action })));
    for (const { name, action } of world.random.shuffle(steps)) {
      world.transcript.push(`\n### ${name}`);
      if (await action(world)) effective.add(name);
      checkLog(world);
      await world.markers.check();
    }
  }
  await pushAndPass(world);
  for (const laptop of world.laptops) await checkLaptop(laptop);
  await checkAfterAMonth(world);

  // The model can't follow these, so they come last.
  const commands = world.random.shuffle(COMMANDS);
  for (const [index, auditLog] of world.random.shuffle(AUDIT_LOGS).entries())
    await playIncident(world, auditLog, commands[index] ?? 'retract');
  return effective;
}

describe('a simulated team with a mirror (needs Git and ps)', function () {
  this.timeout(900_000);
  before(function () {
    if (!hasGit || process.platform === 'win32') this.skip();
  });
  afterEach(removeTempDirs);

  for (let run = 0; run < RUNS; run++) {
    const seed = (fc.readConfigureGlobal().seed ?? 1) + run;
    it(`gives readers the default branch, and nothing else, with seed ${seed}`, async () => {
      const world = await World.start(new Random(seed));
      try {
        const effective = await simulate(world);
        for (const name of ['draft', 'pass', 'kill', 'redact', 'reread', 'restore'])
          assert.ok(effective.has(name), name);
      } catch (error) {
        const file = `${TRANSCRIPT_FOLDER}/seed-${seed}.log`;
        fs.mkdirSync(TRANSCRIPT_FOLDER, { recursive: true });
        fs.writeFileSync(file, `${[...world.transcript, String(error)].join('\n')}\n`);
        if (error instanceof Error) error.message += `\nEvery command and its output: ${file}`;
        throw error;
      } finally {
        await world.hub.stop();
      }
    });
  }
});
