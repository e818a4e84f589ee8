/**
 * The team of `team.test.ts` retracts, redacts and hides entries and replies, and the hub is restored with a current,
 * an old or no audit log. In between, clones queue edits, follow ctx's advice and share the default branch. No reader
 * may get an erased word once the hub can know of the erasure, no file of the hub may keep one, and every correction
 * must arrive.
 *
 * For each seed, an operator also runs every `ctx hub` command that changes data, in a random order
 * (`operator-steps.ts`). The hub has erased and hidden entries, and has lost edits of them. It is a cluster, then on
 * PostgreSQL, and then a single node. A new command fails the test until it has a step, or is listed as read-only.
 *
 * Each seed also runs on two hubs that share PostgreSQL, which goes back in time: to a dump with an even seed, and to a
 * lagging standby with an odd one. An operator promotes, demotes, limits and removes users before each loss, and again
 * before the second hub returns. Each user must have exactly the permissions that both the database's copy and the
 * audit log give them, until an operator changes that.
 *
 * `.ci/run --all` runs 3 restores and 3 database losses, and the campaign 100 of each.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import * as fc from 'fast-check';
import { git } from '../../support/git';
import { isPostgresHere } from '../../support/postgres-server';
import { hasGit } from '../../support/processes';
import { type Deployment, rewindsDatabase } from '../../support/restorable-hub';
import { scaled } from '../../support/scale';
import { Random } from '../simulation/random';
import { Members } from './members';
import { COMMAND_STEPS, listHubCommands, playEveryCommand, READ_ONLY_COMMANDS } from './operator-steps';
import { commitAll } from './repository';
import { AUDIT_LOGS, ERASURES, RestoredTeam } from './restores';
import { KINDS, TOPICS } from './texts';
import { World } from './world';

const RUNS = Number(process.env['CTX_TEAM_RUNS'] ?? scaled(1, 10));
const ROUND_TOPICS = TOPICS.filter((topic) => KINDS[topic] !== 'rule').slice(-scaled(3, 10));
const TRANSCRIPT_FOLDER = 'test-output/team';

const BEFORE_ERASURE = ['backup', 'queued edit', "teammate's sync"] as const;
const AFTER_ERASURE = ['backup', 'copy of the log', 'correction'] as const;
const AFTER_RESTORE = [
  "author's sync",
  "teammate's sync",
  "author's advice",
  "teammate's advice",
  'fresh clone',
  'correction',
  'unhide',
] as const;

type Step = (typeof BEFORE_ERASURE | typeof AFTER_ERASURE | typeof AFTER_RESTORE)[number];

const round = fc.noBias(
  fc.record({
    isAdaAuthor: fc.boolean(),
    before: fc.shuffledSubarray([...BEFORE_ERASURE]),
    after: fc.shuffledSubarray([...AFTER_ERASURE], { maxLength: 1 }),
    auditLog: fc.constantFrom('current', ...AUDIT_LOGS),
    later: fc.shuffledSubarray([...AFTER_RESTORE], { minLength: 3, maxLength: 5 }),
  }),
);

async function playRounds(world: World, seed: number): Promise<void> {
  const members = new Members(world, new Random(seed));
  const team = new RestoredTeam(world, members);
  // `restore-property.ts` covers what `ctx hub restore` does to access.
  const isDatabase = rewindsDatabase(world.hub.deployment);
  const ada = world.getFolder('ada');
  const bob = world.getFolder('bob');
  const play = async (name: string, run: () => unknown): Promise<void> => {
    world.transcript.push(`--- ${name}`);
    await run();
    await team.checkErasures();
    await team.checkFiles();
  };
  const playOnDatabase = async (name: string, run: () => unknown): Promise<void> => {
    if (!isDatabase) return;
    await play(name, run);
    await members.check();
  };

  await playOnDatabase('users join', () => members.setUp());
  await team.backUp();
  const rounds = await fc.sample(round, { seed, numRuns: ROUND_TOPICS.length });
  for (const [index, { isAdaAuthor, before, after, auditLog, later }] of rounds.entries()) {
    const topic = ROUND_TOPICS[index] ?? 'alpha';
    const kind = ERASURES[(seed + index) % ERASURES.length] ?? 'retract';
    const [author, teammate] = isAdaAuthor ? [ada, bob] : [bob, ada];
    const steps: Record<Step, () => unknown> = {
      backup: () => team.backUp(),
      'copy of the log': () => team.keepLog(),
      'queued edit': () => team.queueEdit(teammate, topic),
      "author's sync": () => team.sync(author),
      "teammate's sync": () => team.sync(teammate),
      "author's advice": () => team.followAdvice(author),
      "teammate's advice": () => team.followAdvice(teammate),
      'fresh clone': () => team.shareMerged(),
      correction: () => team.correct(author, topic),
      unhide: () => team.unhide(topic),
    };
    await play(`${author.name} adds ${topic}`, () => team.add(author, topic));
    const talk = await team.replies.startTalk();
    await play('replies', async () => {
      for (const entry of [`shop/${topic}`, talk]) await team.replies.write(teammate, entry);
    });
    for (const step of before) await play(step, steps[step]);
    await play('later replies', async () => {
      await team.replies.write(author, talk, index % 2 === 0 ? 'operator' : 'writer');
      await team.replies.write(author, talk);
    });
    await play(kind, () => team.erase(author, topic, kind));
    for (const step of after) await play(step, steps[step]);
    await playOnDatabase('access changes', () => members.change());
    await play(`restore with the audit log: ${auditLog}`, () => team.restore(auditLog));
    await members.check();
    for (const step of later) await play(step, steps[step]);
    await play('the replies return', () => team.replies.checkNoneIsLost([ada, bob]));
    await playOnDatabase('access changes after the loss', () => members.change());
    await playOnDatabase('the other hub returns', () => world.hub.startMissing());
  }
  for (const folder of [ada, bob]) await play(`${folder.name} syncs`, () => team.sync(folder));
  await team.checkCorrections();
}

async function simulate(name: string, deployment: Deployment, seed: number, play = playRounds): Promise<void> {
  const world = new World();
  const file = `${TRANSCRIPT_FOLDER}/${name}-${seed}.log`;
  try {
    await world.start(deployment);
    await world.clone('ada');
    commitAll(world.getFolder('ada'));
    git(world.getFolder('ada'), 'push', '-q', 'origin', 'main');
    for (const folder of ['bob', 'dee'] as const) await world.clone(folder);
    await play(world, seed);
  } catch (error) {
    assert.fail(`${(error as Error).message}\nEvery command and its output: ${file}`);
  } finally {
    fs.mkdirSync(TRANSCRIPT_FOLDER, { recursive: true });
    fs.writeFileSync(file, world.transcript.join('\n'));
    await world.stop();
  }
}

describe("a simulated team's restores (needs Git and a POSIX shell)", function () {
  this.timeout(scaled(600_000, 1_200_000));
  before(function () {
    if (!hasGit || process.platform === 'win32' || process.env['CTX_TEAM_TRACE'] !== undefined) this.skip();
  });

  it('have a step for every "ctx hub" command that changes data', () => {
    assert.deepEqual([...Object.keys(COMMAND_STEPS), ...READ_ONLY_COMMANDS].sort(), listHubCommands().sort());
  });

  for (let run = 0; run < RUNS; run++) {
    const seed = (fc.readConfigureGlobal().seed ?? 1) + run;
    it(`bring back no erased or hidden text, and lose no correction, with seed ${seed}`, () =>
      simulate('restores', 'a single hub', seed));

    it(`bring back no erased or hidden text through an operator's command, with seed ${seed}`, () =>
      simulate('commands', 'a single hub', seed, playEveryCommand));

    const deployment = seed % 2 === 0 ? 'a database dump' : 'a lagging standby';
    it(`bring back no text or access, and undo no later change, with ${deployment} and seed ${seed}`, function () {
      if (!isPostgresHere) this.skip();
      return simulate('database', deployment, seed);
    });
  }
});
