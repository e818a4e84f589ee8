/** What the users do with entries and rules, and what each action allows ctx to send. */
import fs from 'node:fs';
import path from 'node:path';
import type { Finished } from '../../support/processes';
import type { Action } from './action';
import { type FolderName, FOLDERS, type Model, type Wish } from './model';
import {
  describeText,
  formatBody,
  formatTitle,
  getFile,
  KINDS,
  readTexts,
  reformat,
  type Topic,
  TOPICS,
} from './texts';
import { expectThat } from './violation';
import type { Folder, World } from './world';

const PENDING_EXIT_CODE = 75;

/** What a command may send for an entry: the text in the file afterward, or the shared text with another status. */
interface Choice {
  readonly topic: Topic;
  readonly what: 'file' | 'retirement' | 'restoration';
  /** Whether the command exists to send this, so that it must not succeed without doing so. */
  readonly isRequired?: boolean;
  readonly isOverwrite?: boolean;
}

const getId = (model: Model, topic: Topic): string => model.ids.get(topic) ?? topic;
const isInFile = (model: Model, folder: FolderName, topic: Topic): boolean =>
  model.getFile(folder, topic) !== undefined;
const isCurrentEntry = (model: Model, folder: FolderName, topic: Topic): boolean =>
  KINDS[topic] !== 'rule' && model.getFile(folder, topic)?.isRetired === false;
const isOnHub = (model: Model, topic: Topic): boolean => model.getNewest(topic)?.isRetracted === false;

/** Some commands also share their change, but only for an entry that is already shared or pending. */
const ifShared = (model: Model, folder: FolderName, topic: Topic): Choice[] =>
  model.getVersions(topic).length + model.getWishes(folder, topic).length > 0 ? [{ topic, what: 'file' }] : [];

function allowRestoration(model: Model, replacement: Topic): Choice[] {
  const topic = model.replaced.get(replacement);
  return topic === undefined ? [] : [{ topic, what: 'restoration' }];
}

/** Runs a command, and records what the user chose to share with it. */
async function runSharing(
  world: World,
  folder: Folder,
  args: readonly string[],
  choices: readonly Choice[],
  env?: NodeJS.ProcessEnv,
): Promise<Finished> {
  const { model } = world;
  const done = await world.ctx(folder, args, env);
  const isAccepted = done.code === 0 || done.code === PENDING_EXIT_CODE;
  const texts = readTexts(folder.dir);
  const wishes = choices.flatMap(({ topic, what, isRequired = false, isOverwrite = false }): Wish[] => {
    const text = what === 'file' ? texts.get(topic) : { word: undefined, isRetired: what === 'retirement' };
    if (text === undefined) return [];
    const isPromised = isRequired && isAccepted;
    const { word, isRetired } = text;
    return [{ folder: folder.name, user: FOLDERS[folder.name].user, topic, word, isRetired, isOverwrite, isPromised }];
  });
  // Pending text may give way to a later choice about the same entry.
  for (const wish of isAccepted ? wishes : [])
    for (const earlier of model.getWishes(folder.name, wish.topic).filter(({ isPromised }) => isPromised)) {
      wish.isPromised ||= earlier.word === wish.word && model.isOffline(folder.name);
      wish.isOverwrite ||= earlier.isOverwrite === true;
      earlier.isPromised = false;
    }
  model.wishes.push(...wishes);
  world.observe();
  if (model.isOffline(folder.name)) return done;
  const unsentWishes = wishes.filter((wish) => model.wishes.includes(wish));
  for (const wish of unsentWishes.filter(({ isPromised }) => isPromised))
    expectThat(
      model.isFulfilled(wish) || model.isReleased(folder.name),
      '3: a command succeeded without sharing',
      `The hub has ${wish.topic} ${describeText(model.getNewest(wish.topic))}`,
    );
  model.withdraw(unsentWishes);
  return done;
}

/** Text that is edited out or deleted with ctx before it was sent must not be sent. The previous release sent it. */
function withdrawPending(model: Model, folder: FolderName, wishes: readonly Wish[]): void {
  if (model.isReleased(folder)) for (const wish of wishes) wish.isPromised = false;
  else model.withdraw(wishes);
}

async function add(world: World, folder: Folder, topic: Topic, flags: readonly string[], choices: readonly Choice[]) {
  const { model } = world;
  const [kind, title, body] = [KINDS[topic], formatTitle(topic), formatBody(model.createWord())];
  const args = kind === 'rule' ? [topic, title, '--body', body] : [title, '-m', body];
  model.projects.set(topic, FOLDERS[folder.name].project);
  const { stdout } = await runSharing(world, folder, ['add', kind, ...args, ...flags, '--json'], choices);
  model.ids.set(topic, kind === 'rule' ? `rule:${topic}` : (JSON.parse(stdout) as { id: string }).id);
}

function rewrite({ dir }: Folder, topic: Topic, change: (markdown: string) => string): void {
  const file = path.join(dir, getFile(topic));
  fs.writeFileSync(file, change(fs.readFileSync(file, 'utf8')));
}

async function editWithCtx(world: World, folder: Folder, topic: Topic, shouldShare: boolean): Promise<void> {
  const { model } = world;
  const oldWord = model.getFile(folder.name, topic)?.word ?? '';
  const outdatedWishes = model.getWishes(folder.name, topic).filter(({ word }) => word === oldWord);
  withdrawPending(model, folder.name, outdatedWishes);
  // ctx may also replace or withdraw older text that is still pending.
  for (const wish of model.getWishes(folder.name, topic)) wish.isPromised = false;
  const args = ['edit', getId(model, topic), ...(shouldShare ? ['--share'] : [])];
  const choices: Choice[] = shouldShare ? [{ topic, what: 'file', isRequired: true }] : [];
  const wasFlagged = model.isFlagged(topic);
  const { code, stdout, stderr } = await runSharing(world, folder, args, choices, {
    NEW_WORD: model.createWord(oldWord),
  });
  if (
    shouldShare &&
    code === 0 &&
    wasFlagged &&
    model.isFlagged(topic) &&
    KINDS[topic] !== 'rule' &&
    !model.isReleased(folder.name)
  )
    expectThat(/flag/i.test(stdout + stderr), '2: a correction silently stays flagged', stdout + stderr);
}

/** Runs a command that ends an entry, which must not silently leave the entry that it replaced obsolete. */
async function endEntry(
  world: World,
  folder: Folder,
  topic: Topic,
  args: readonly string[],
  choices: readonly Choice[],
) {
  const { model } = world;
  const wasCurrent = model.getFile(folder.name, topic)?.isRetired === false;
  const { code, stdout, stderr } = await runSharing(world, folder, args, [
    ...choices,
    ...allowRestoration(model, topic),
  ]);
  const oldTopic = model.replaced.get(topic);
  if (oldTopic === undefined || !wasCurrent || code !== 0 || model.isReleased(folder.name)) return;
  const isLeftObsolete = model.getFile(folder.name, oldTopic)?.verdict.includes(getId(model, topic)) === true;
  const isNamed = (stdout + stderr).includes(formatTitle(oldTopic));
  expectThat(!isLeftObsolete || isNamed, '4: the team is silently left without a decision', stdout + stderr);
}

async function deleteEntry(world: World, folder: Folder, topic: Topic, shouldShare: boolean): Promise<void> {
  const { model } = world;
  if (isInFile(model, folder.name, topic)) {
    const pendingWishes = model.getWishes(folder.name, topic);
    if (model.getVersions(topic).length === 0) withdrawPending(model, folder.name, pendingWishes);
    else for (const wish of pendingWishes) wish.isPromised = false;
  }
  const args = ['delete', getId(model, topic), '--yes', ...(shouldShare ? ['--share'] : [])];
  // Offline, ctx can't know whether a teammate has shared the entry.
  const isRequired = isOnHub(model, topic) && !model.isOffline(folder.name);
  await endEntry(world, folder, topic, args, shouldShare ? [{ topic, what: 'retirement', isRequired }] : []);
}

function share(world: World, folder: Folder, topic: Topic, isOverwrite: boolean): Promise<Finished> {
  const args = ['share', '--id', getId(world.model, topic), ...(isOverwrite ? ['--replace'] : [])];
  return runSharing(world, folder, args, [{ topic, what: 'file', isRequired: true, isOverwrite }]);
}

const isUnused = (model: Model, _: FolderName, topic: Topic): boolean => !model.projects.has(topic);
const findUnusedDecision = (model: Model): Topic | undefined =>
  TOPICS.find((topic) => KINDS[topic] === 'decision' && !model.projects.has(topic));

export const ENTRY_ACTIONS = {
  add: {
    weight: 2,
    hasTopic: true,
    canRun: isUnused,
    run: (world, folder, topic) => add(world, folder, topic, [], []),
  },
  'add-share': {
    weight: 5,
    hasTopic: true,
    canRun: isUnused,
    run: (world, folder, topic) => add(world, folder, topic, ['--share'], [{ topic, what: 'file', isRequired: true }]),
  },
  replace: {
    weight: 3,
    hasTopic: true,
    canRun: (model, folder, topic) => isCurrentEntry(model, folder, topic) && findUnusedDecision(model) !== undefined,
    run: async (world, folder, oldTopic) => {
      const { model } = world;
      const topic = findUnusedDecision(model) ?? oldTopic;
      model.replaced.set(topic, oldTopic);
      const choices: Choice[] = [{ topic, what: 'file', isRequired: true }, ...ifShared(model, folder.name, oldTopic)];
      await add(world, folder, topic, ['--replaces', getId(model, oldTopic), '--share'], choices);
    },
  },
  'edit-file': {
    weight: 6,
    hasTopic: true,
    canRun: isInFile,
    run: ({ model }, folder, topic) => {
      const word = model.getFile(folder.name, topic)?.word ?? '';
      rewrite(folder, topic, (markdown) => markdown.replace(`Says ${word},`, `Says ${model.createWord(word)},`));
    },
  },
  reformat: {
    weight: 2,
    hasTopic: true,
    canRun: isInFile,
    run: (_, folder, topic) => rewrite(folder, topic, reformat),
  },
  edit: {
    weight: 3,
    hasTopic: true,
    canRun: isInFile,
    run: (world, folder, topic) => editWithCtx(world, folder, topic, false),
  },
  'edit-share': {
    weight: 10,
    hasTopic: true,
    canRun: isInFile,
    run: (world, folder, topic) => editWithCtx(world, folder, topic, true),
  },
  share: {
    weight: 3,
    hasTopic: true,
    canRun: isInFile,
    run: (world, folder, topic) => share(world, folder, topic, false),
  },
  overwrite: {
    weight: 1,
    hasTopic: true,
    canRun: isInFile,
    run: (world, folder, topic) => share(world, folder, topic, true),
  },
  'share-changed': {
    weight: 4,
    run: async (world, folder) => {
      // Deleting a rule counts as changing it.
      const choices = TOPICS.flatMap((topic): Choice[] =>
        KINDS[topic] === 'rule' && !isInFile(world.model, folder.name, topic)
          ? [{ topic, what: 'retirement' }]
          : ifShared(world.model, folder.name, topic),
      );
      await runSharing(world, folder, ['share', '--changed'], choices);
    },
  },
  retire: {
    weight: 2,
    hasTopic: true,
    canRun: isCurrentEntry,
    run: (world, folder, topic) =>
      endEntry(
        world,
        folder,
        topic,
        ['review', 'retire', getId(world.model, topic), 'No longer true'],
        ifShared(world.model, folder.name, topic),
      ),
  },
  delete: {
    weight: 2,
    hasTopic: true,
    canRun: isInFile,
    run: (world, folder, topic) => deleteEntry(world, folder, topic, false),
  },
  'delete-share': {
    weight: 2,
    hasTopic: true,
    canRun: (model, folder, topic) =>
      isInFile(model, folder, topic) || (model.isOwn(folder, topic) && isOnHub(model, topic)),
    run: (world, folder, topic) => deleteEntry(world, folder, topic, true),
  },
  retract: {
    weight: 1,
    hasTopic: true,
    canRun: (model, folder, topic) => model.isOwn(folder, topic) && isOnHub(model, topic) && !model.isOffline(folder),
    run: (world, folder, topic) => endEntry(world, folder, topic, ['retract', getId(world.model, topic)], []),
  },
  flag: {
    weight: 2,
    hasTopic: true,
    canRun: (model, folder, topic) => isOnHub(model, topic) && !model.isOffline(folder),
    run: (world, folder, topic) =>
      world.ctx(folder, ['flag', String(world.model.getNewest(topic)?.sequence), 'outdated', 'Times change']),
  },
  confirm: {
    weight: 2,
    hasTopic: true,
    canRun: (model, folder, topic) => isCurrentEntry(model, folder, topic) && model.isFlagged(topic),
    run: (world, folder, topic) =>
      runSharing(
        world,
        folder,
        ['review', 'confirm', getId(world.model, topic)],
        ifShared(world.model, folder.name, topic),
      ),
  },
} satisfies Record<string, Action>;
