/**
 * An operator runs every `ctx hub` command that changes data, in a random order, on a hub that has erased and hidden
 * entries and has lost edits of them. The hub is a cluster first, then on PostgreSQL, and then a single node.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import type { Command } from 'commander';
import { createProcessIo } from '../../../core/machine/terminal/process-io';
import { isEntryType } from '../../../core/model/entry/entry';
import { ChatStandIn } from '../../support/chat-stand-in';
import { git } from '../../support/git';
import { logFile } from '../../support/hub-log';
import { isPostgresHere } from '../../support/postgres-server';
import { CTX, type Finished, tempDir, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import type { Deployment } from '../../support/restorable-hub';
import { Scenario } from '../../support/restore-scenario';
import { TestIssuer } from '../../support/sign-in/issuer';
import { Random } from '../simulation/random';
import { Members } from './members';
import { ERASURES, RestoredTeam } from './restores';
import { KINDS, type Topic, TOPICS } from './texts';
import type { World } from './world';

/** Lists the commands of the built `ctx hub`, such as `peer add`. */
export function listHubCommands(): string[] {
  const bundle = path.join(path.dirname(CTX), 'hub.js');
  const { commands } = createRequire(bundle)(bundle) as { commands: (io: unknown) => Command };
  const listNames = (command: Command): string[] => {
    if (command.commands.length === 0) return [command.name()];
    return command.commands.flatMap(listNames).map((name) => `${command.name()} ${name}`);
  };
  return commands(createProcessIo()).commands.flatMap(listNames);
}

class Operator {
  readonly random: Random;
  readonly team: RestoredTeam;
  /** Every version that a reader has had since the last restore or before it, as in a journal. */
  readonly journal: object[] = [];
  private readonly unusedTopics = TOPICS.filter((topic) => KINDS[topic] !== 'rule');
  /** A shared entry that a step can erase. */
  spareTopic: Topic = 'alpha';
  private nameCount = 0;

  constructor(
    readonly world: World,
    seed: number,
  ) {
    this.random = new Random(seed);
    this.team = new RestoredTeam(world, new Members(world, this.random));
  }

  async run(...args: readonly string[]): Promise<Finished> {
    return succeeded(await this.world.operate(...args));
  }

  /** Runs a command that fails while a cluster is changing. */
  async retry(...args: readonly string[]): Promise<void> {
    await until(`ctx hub ${args.join(' ')}`, async () => (await this.world.operate(...args)).code === 0, 60_000);
  }

  createName(): string {
    return `guest-${++this.nameCount}`;
  }

  async invite(): Promise<string> {
    const name = this.createName();
    await this.run('invite', name);
    return name;
  }

  async register(): Promise<string> {
    const client = `${this.createName()}@desk`;
    return (await new Scenario(this.world.hub.first).register('desk', { client })).id;
  }

  async link(): Promise<string> {
    const project = this.createName();
    const repository = ['--repository-id', String(this.nameCount), '--owner-id', '1'];
    // The hub asks the issuer for its keys, and the default issuer is on the internet.
    const issuer = await TestIssuer.start();
    await this.run('link', project, ...repository, '--issuer', issuer.url).finally(() => issuer.close());
    return project;
  }

  async hideOtherEntry(): Promise<string> {
    const project = this.createName();
    await new Scenario(this.world.hub.first).publish(project, 'note');
    await this.run('hide', `${project}/note`);
    return `${project}/note`;
  }

  async addTopic(): Promise<Topic> {
    const topic = this.unusedTopics.shift() ?? assert.fail('The topics are used up');
    await this.team.add(this.world.getFolder('ada'), topic);
    return topic;
  }

  writeJournal(file: string, moreFields: object = {}): string {
    fs.writeFileSync(file, this.journal.map((entry) => `${JSON.stringify({ ...entry, ...moreFields })}\n`).join(''));
    return file;
  }

  async needPeer(): Promise<void> {
    if (this.world.hub.nodes.length === 1) await this.world.hub.addNode();
  }
}

interface Step {
  readonly on: readonly Deployment[];
  readonly run: (operator: Operator) => Promise<unknown>;
}

const SINGLE: readonly Deployment[] = ['a single hub'];
const CLUSTER: readonly Deployment[] = ['Raft'];
/** In the order in which they are played. The single hub is last, because a repaired log can't become a cluster's. */
const ALL: readonly Deployment[] = ['Raft', 'PostgreSQL', 'a single hub'];

async function importJournal(operator: Operator): Promise<void> {
  const journal = operator.writeJournal(path.join(tempDir('ctx-journal'), 'journal.jsonl'));
  assert.match((await operator.world.operate('import', journal)).stdout, /^Imported /);
}

/** Replays the journal's versions, as if a leader without a majority had been the only one to get them. */
async function replayRejected(operator: Operator): Promise<void> {
  const file = path.join(operator.world.hub.dataDir, 'entries.jsonl.rejected');
  operator.writeJournal(file, { rejected_at: new Date().toISOString(), reason: 'overwritten' });
  assert.match((await operator.world.operate('rejected', '--replay')).stdout, /^Replayed /);
  fs.rmSync(file);
}

/** Corrupts a byte of each mark, so that the repair drops every erasure and hide from the log. */
async function repairMarks(operator: Operator): Promise<void> {
  const { hub } = operator.world;
  await hub.stop();
  const log = fs.readFileSync(logFile(hub.dataDir), 'utf8');
  const corruptLog = log.replaceAll(/(?<="type":"mark",.*"content":")\w/g, '?');
  assert.notEqual(corruptLog, log);
  fs.writeFileSync(logFile(hub.dataDir), corruptLog);
  await operator.run('repair', '--quarantine');
  await hub.startMissing();
}

/** The repository still has every erased text. */
async function mirrorForAWhile(operator: Operator): Promise<void> {
  const remote = git(operator.world.getFolder('ada'), 'remote', 'get-url', 'origin').trim();
  await operator.run('mirror', `file://${remote}`, '--project', 'shop', '--yes');
  await operator.world.operate('mirror', '--now');
  await operator.team.checkFiles();
  await operator.run('mirror', '--remove', 'shop', '--yes');
}

async function removeLastPeer(operator: Operator): Promise<void> {
  const { hub } = operator.world;
  await operator.needPeer();
  await operator.retry('peer', 'remove', hub.nodes.at(-1)?.address ?? '');
  await hub.forgetLastNode();
}

async function recoverFirstNode(operator: Operator): Promise<void> {
  const { hub } = operator.world;
  await hub.settle();
  await hub.keepOnlyFirst();
  await operator.run('recover', '--force');
  await hub.startMissing();
}

async function chatForAWhile(operator: Operator, ...args: readonly string[]): Promise<void> {
  const chat = await ChatStandIn.start();
  await operator
    .run('chat', 'add', 'team', '--all-projects', '--url-file', chat.urlFile, '--yes')
    .finally(() => chat.close());
  await operator.run('chat', ...args);
  await operator.run('chat', 'remove', 'team');
}

export const READ_ONLY_COMMANDS = [
  'address',
  'audit',
  'chat list',
  'client list',
  'open',
  'peer list',
  'people',
  'verify',
];

export const COMMAND_STEPS: Readonly<Record<string, Step>> = {
  start: { on: ALL, run: ({ world }) => world.restartHub('kill9') },
  stop: {
    on: SINGLE,
    run: async (operator) => {
      await operator.run('stop');
      await operator.world.restartHub('stop');
    },
  },
  status: { on: SINGLE, run: ({ world }) => world.operate('status', '--dismiss') },
  mirror: { on: SINGLE, run: mirrorForAWhile },
  'chat add': { on: SINGLE, run: (operator) => chatForAWhile(operator, 'list') },
  'chat user': { on: SINGLE, run: (operator) => chatForAWhile(operator, 'user', 'ada', 'U012AB3CD') },
  'chat resume': { on: SINGLE, run: (operator) => chatForAWhile(operator, 'resume') },
  'chat remove': { on: SINGLE, run: (operator) => chatForAWhile(operator, 'list') },

  invite: { on: SINGLE, run: (operator) => operator.invite() },
  role: { on: SINGLE, run: async (operator) => operator.run('role', await operator.invite(), 'reader') },
  remove: { on: SINGLE, run: async (operator) => operator.run('remove', await operator.invite()) },
  'client revoke': { on: SINGLE, run: async (operator) => operator.run('client', 'revoke', await operator.register()) },
  'client approve': {
    on: SINGLE,
    run: async (operator) => operator.run('client', 'approve', await operator.register()),
  },
  'client grant': { on: SINGLE, run: (operator) => operator.run('client', 'grant', 'eve', '--all') },
  'token rotate': {
    on: SINGLE,
    run: (operator) => operator.run('token', 'rotate').then(() => operator.world.hub.restart()),
  },
  link: { on: SINGLE, run: (operator) => operator.link() },
  unlink: { on: SINGLE, run: async (operator) => operator.run('unlink', await operator.link()) },
  // The simulated hub has no single sign-on, so it rejects this command.
  identity: { on: SINGLE, run: ({ world }) => world.operate('identity', 'ada', '248289761001') },

  hide: { on: SINGLE, run: (operator) => operator.hideOtherEntry() },
  unhide: { on: SINGLE, run: async (operator) => operator.run('unhide', await operator.hideOtherEntry()) },
  show: { on: SINGLE, run: async (operator) => operator.run('show', await operator.hideOtherEntry()) },
  redact: { on: ALL, run: ({ team, world, spareTopic }) => team.erase(world.getFolder('ada'), spareTopic, 'redact') },

  backup: { on: ALL, run: ({ team }) => team.backUp() },
  restore: { on: SINGLE, run: ({ team }) => team.restore('current', { replacesLog: true }) },
  'confirm-access': {
    on: SINGLE,
    run: async (operator) => {
      await operator.team.restore('current', { leavesAccessUnconfirmed: true });
      await operator.run('confirm-access');
    },
  },
  repair: { on: SINGLE, run: repairMarks },
  import: { on: ALL, run: importJournal },
  // A restore of a hub on PostgreSQL ends with a move to a new database.
  move: { on: ['PostgreSQL'], run: ({ team }) => team.restore('current') },

  'peer add': { on: CLUSTER, run: ({ world }) => world.hub.addNode() },
  'peer remove': { on: CLUSTER, run: removeLastPeer },
  stepdown: { on: CLUSTER, run: (operator) => operator.needPeer().then(() => operator.retry('stepdown')) },
  recover: { on: CLUSTER, run: recoverFirstNode },
  rejected: { on: ALL, run: replayRejected },
};

/**
 * Leaves the hub with one entry for each kind of erasure, whose edit a restore has lost before the erasure. Another entry
 * is redacted and then lost, so that its author resends it.
 */
async function loseAndErase(operator: Operator, deployment: Deployment, kinds: readonly (typeof ERASURES)[number][]) {
  const { world, team } = operator;
  const ada = world.getFolder('ada');
  const bob = world.getFolder('bob');
  const erasures = [];
  for (const kind of kinds) erasures.push({ kind, topic: await operator.addTopic() });
  operator.spareTopic = await operator.addTopic();
  await team.backUp();

  const lostTopic = deployment === 'PostgreSQL' ? undefined : await operator.addTopic();
  for (const { topic } of erasures) await team.queueEdit(bob, topic);
  await team.sync(bob);
  operator.journal.push(...(await team.readServed()).filter(({ type }) => isEntryType(type)));
  if (lostTopic !== undefined) await team.erase(ada, lostTopic, 'redact');

  await world.switchTo(deployment);
  await team.restore('current');
  for (const { kind, topic } of erasures) await team.erase(ada, topic, kind);
}

export async function playEveryCommand(world: World, seed: number): Promise<void> {
  const operator = new Operator(world, seed);
  const { team, random } = operator;
  const play = async (name: string, run: () => Promise<unknown>): Promise<void> => {
    world.transcript.push(`--- ${name}`);
    try {
      await run();
      await team.checkErasures();
      await team.checkFiles();
    } catch (error) {
      assert.fail(`At "${name}" on ${world.hub.deployment}: ${(error as Error).message}`);
    }
  };

  for (const deployment of ALL.filter((name) => name !== 'PostgreSQL' || isPostgresHere)) {
    const kinds = deployment === 'a single hub' ? ERASURES : [random.pick(ERASURES)];
    await play('erasures', () => loseAndErase(operator, deployment, kinds));

    const steps = Object.entries(COMMAND_STEPS).filter(([, { on }]) => on.includes(deployment));
    for (const name of ['ada', 'bob'] as const)
      steps.push([`${name} syncs`, { on: ALL, run: () => team.sync(world.getFolder(name)) }]);
    for (const [name, { run }] of random.shuffle(steps)) await play(name, () => run(operator));
  }
}
