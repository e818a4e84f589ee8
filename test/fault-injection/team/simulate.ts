/** Runs one simulated team from its first day, and turns a failure into a short trace. */

import * as fc from 'fast-check';
import { git } from '../../support/git';
import { fullScale } from '../../support/scale';
import { FOLDER_NAMES } from './model';
import { commitAll } from './repository';
import { generateCommands, Player } from './steps';
import { TOPICS } from './texts';
import { Violation } from './violation';
import { World } from './world';

export interface Outcome {
  readonly trace: readonly string[];
  readonly transcript: readonly string[];
  readonly error: Error | undefined;
}

/** Every clone of the shop starts with two shared decisions and a shared rule. */
async function setUp(world: World): Promise<void> {
  await world.start();
  for (const name of ['ada', 'billing'] as const) {
    await world.clone(name);
    const folder = world.getFolder(name);
    if (name === 'ada')
      for (const topic of ['alpha', 'bravo', 'romeo']) await new Player(world).play(`ada add-share ${topic}`);
    commitAll(folder);
    git(folder, 'push', '-q', 'origin', 'main');
  }
  for (const name of ['bob', 'cy', 'dee'] as const) await world.clone(name);
  world.replaceWorktree();
  world.observe();
}

async function runTeam(act: (player: Player) => Promise<void>): Promise<Outcome> {
  const world = new World();
  const player = new Player(world);
  const error = await setUp(world)
    .then(() => act(player))
    .then(
      () => undefined,
      (reason: unknown) => (reason instanceof Error ? reason : new Error(String(reason))),
    );
  await world.stop();
  return { trace: player.trace, transcript: world.transcript, error };
}

/** Checks take most of the time, so a quick run ends with only one of each user's folders. */
const LAST_CHECKED = FOLDER_NAMES.filter((name) => fullScale || (name !== 'ada' && name !== 'billing'));

/** Random steps seldom merge a draft, so each run starts with a pull request that replaces a flagged decision. */
const OPENING = [
  'billing flag bravo',
  'bob branch',
  'bob replace-share bravo',
  'dee sync',
  'bob squash',
  'ada fetch',
  'ada follow-advice',
];

/** Runs random steps. Then everyone goes online and syncs, so that every user is checked at least once. */
export const simulate = (seed: number, stepCount: number): Promise<Outcome> =>
  runTeam(async (player) => {
    for (const step of OPENING) await player.play(step);
    // Some commands aren't possible when their turn comes, so there are more commands than steps.
    for (const command of await generateCommands(seed, 3 * stepCount))
      if (player.trace.length < stepCount)
        await fc.asyncModelRun(() => ({ model: player.world.model, real: player }), [command]);
    for (const action of ['online', 'sync'])
      for (const folder of LAST_CHECKED) await player.play(`${folder} ${action}`);
  });

export const replay = (trace: readonly string[]): Promise<Outcome> =>
  runTeam(async (player) => {
    for (const step of trace) await player.play(step);
  });

const getFault = ({ error }: Outcome): string | undefined =>
  error instanceof Violation ? error.kind : error?.message.split('\n', 1)[0];

/**
 * Removes steps for as long as the same fault remains. fast-check's shrinking needs hundreds of attempts, and here each
 * one takes seconds, so this tries the most promising removals first and stops in time.
 */
export async function shorten(failure: Outcome, maxMs: number): Promise<Outcome> {
  const endMs = performance.now() + maxMs;
  let shortest = failure;
  const tryWithout = async (isRemoved: (step: string, index: number) => boolean): Promise<void> => {
    const trace = shortest.trace.filter(
      (step, index) => index === shortest.trace.length - 1 || !isRemoved(step, index),
    );
    if (trace.length === shortest.trace.length || performance.now() > endMs) return;
    const outcome = await replay(trace);
    if (getFault(outcome) === getFault(failure)) shortest = outcome;
  };
  const topic = TOPICS.find((name) => failure.error?.message.includes(name));
  await tryWithout((step) => (step.split(' ')[2] ?? topic) !== topic);
  await tryWithout((step) => / (?:sync|follow-advice|\w+-hub)$/.test(step));
  for (const folder of FOLDER_NAMES) await tryWithout((step) => step.startsWith(`${folder} `));
  for (const size of [8, 3, 1])
    for (let end = shortest.trace.length - 1; end > 0; end -= size)
      await tryWithout((_, index) => index >= end - size && index < end);
  return shortest;
}
