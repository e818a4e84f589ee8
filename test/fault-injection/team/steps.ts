/** The steps of a simulation, written as `folder action [topic]`, and the fast-check commands that generate them. */

import * as fc from 'fast-check';
import { ACCEPT_ACTIONS } from './accept-actions';
import type { Action } from './action';
import { followAdvice } from './advice';
import { AGENT_ACTIONS } from './agent-actions';
import { ENTRY_ACTIONS } from './entry-actions';
import { GIT_ACTIONS } from './git-actions';
import { FOLDER_NAMES, type FolderName, FOLDERS, type Model } from './model';
import { syncAndCheck } from './sync';
import { type Topic, TOPICS } from './texts';
import type { World } from './world';

const ACTIONS: Readonly<Record<string, Action>> = {
  ...ENTRY_ACTIONS,
  ...ACCEPT_ACTIONS,
  ...AGENT_ACTIONS,
  ...GIT_ACTIONS,
  offline: {
    weight: 7,
    canRun: (model) => model.offlineUsers.size === 0,
    run: (world, { name }) => world.setOffline(FOLDERS[name].user, true),
  },
  online: {
    weight: 7,
    canRun: (model, folder) => model.isOffline(folder),
    run: (world, { name }) => world.setOffline(FOLDERS[name].user, false),
  },
  'restart-hub': { weight: 1, canRun: (_, folder) => folder === 'ada', run: (world) => world.restartHub('stop') },
  'kill-hub': { weight: 1, canRun: (_, folder) => folder === 'ada', run: (world) => world.restartHub('kill9') },
  sync: { weight: 6, run: (world, folder) => syncAndCheck(world, folder) },
  'follow-advice': {
    weight: 3,
    canRun: (model, folder) => !model.isOffline(folder),
    run: followAdvice,
  },
};

/** Runs steps in a world, and records those that could run. */
export class Player {
  readonly trace: string[] = [];
  lastTopic: Topic | undefined;

  constructor(readonly world: World) {}

  /** Skips a step that isn't possible, as can happen after a trace has been shortened. */
  async play(step: string): Promise<void> {
    const [folderName, actionName = '', topicName = TOPICS[0]] = step.split(' ');
    const folder = FOLDER_NAMES.find((name) => name === folderName);
    const topic = TOPICS.find((name) => name === topicName);
    const action = ACTIONS[actionName];
    if (folder === undefined || action === undefined || topic === undefined) throw new Error(`Unknown step: ${step}`);
    if (action.canRun?.(this.world.model, folder, topic) === false) return;
    this.trace.push(step);
    if (action.hasTopic) this.lastTopic = topic;
    this.world.transcript.push(`--- ${step}`);
    await action.run(this.world, this.world.getFolder(folder), topic);
    this.world.observe();
    await this.world.reader.check();
  }
}

const CHOICES = 1_000;

class StepCommand implements fc.AsyncCommand<Model, Player> {
  /** @param choice selects one of the topics that the action can be about at that point */
  constructor(
    private readonly folder: FolderName,
    private readonly name: string,
    private readonly choice: number,
  ) {}

  private listTopics(model: Model): Topic[] {
    return TOPICS.filter((topic) => ACTIONS[this.name]?.canRun?.(model, this.folder, topic) ?? true);
  }

  check(model: Model): boolean {
    return this.listTopics(model).length > 0;
  }

  run(model: Model, player: Player): Promise<void> {
    const topics = ACTIONS[this.name]?.hasTopic ? this.listTopics(model) : [];
    // Faults need several steps on one entry, so half the steps stay with the last one.
    const lastTopic = topics.find((topic) => topic === player.lastTopic && this.choice < CHOICES / 2);
    return player.play(
      [this.folder, this.name, lastTopic ?? topics[this.choice % topics.length] ?? ''].join(' ').trim(),
    );
  }
}

/** The second project is less busy, because conflicts need several clones. */
const BUSY_FOLDERS = FOLDER_NAMES.flatMap((name) => (name === 'billing' ? [name] : [name, name]));

/** The users tend to do a few things in one folder before someone else acts. */
export async function generateCommands(seed: number, count: number): Promise<fc.AsyncCommand<Model, Player>[]> {
  const actionName = fc.oneof(
    ...Object.entries(ACTIONS).map(([name, { weight }]) => ({ weight, arbitrary: fc.constant(name) })),
  );
  const turn = fc
    .tuple(
      fc.constantFrom(...BUSY_FOLDERS),
      fc.array(fc.tuple(actionName, fc.nat(CHOICES - 1)), { minLength: 1, maxLength: 6 }),
    )
    .map(([folder, actions]) => actions.map(([name, choice]) => new StepCommand(folder, name, choice)));
  return (await fc.sample(fc.noBias(turn), { seed, numRuns: count })).flat().slice(0, count);
}
