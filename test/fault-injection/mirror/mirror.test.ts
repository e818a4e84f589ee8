/** A simulated team works in a mirrored repository. See "The mirror simulation" in docs/internals/testing.md. */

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
