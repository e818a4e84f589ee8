/** What the users do with entries and rules, and what each action allows ctx to send. */

import fs from 'node:fs';
import path from 'node:path';
import type { Action } from './action';
import {
  allowRestoration,
  allowWithReplacement,
  type Choice,
  chooseForReplacement,
  allowChange,
  ifShared,
  recordSharing,
} from './choices';
import { type FolderName, FOLDERS, type Model } from './model';
import { canReplace, findUnusedDecision, getId, isCurrentEntry, isInFile, isOnHub } from './queries';
import { commitAll, History } from './repository';
import { formatBody, formatTitle, getFile, KINDS, isSameText, reformat, type Topic, TOPICS } from './texts';
import { expectThat } from './violation';
import type { Answer, Folder, World } from './world';

const runSharing = (
  world: World,
  folder: Folder,
  args: readonly string[],
  choices: readonly Choice[],
  env?: NodeJS.ProcessEnv,
): Promise<Answer> => recordSharing(world, folder, choices, () => world.ctx(folder, args, env));

async function add(world: World, folder: Folder, topic: Topic, flags: readonly string[], choices: readonly Choice[]) {
  const { model } = world;
  const kind = KINDS[topic];
  const title = formatTitle(topic);
  const body = formatBody(model.createWord());
  const args = kind === 'rule' ? [topic, title, '--body', body] : [title, '-m', body];
  model.projects.set(topic, FOLDERS[folder.name].project);
  const { stdout } = await runSharing(world, folder, ['add', kind, ...args, ...flags, '--json'], choices);
  model.ids.set(topic, kind === 'rule' ? `rule:${topic}` : (JSON.parse(stdout) as { id: string }).id);
}

function rewrite({ dir }: Folder, topic: Topic, change: (markdown: string) => string): void {
  const file = path.join(dir, getFile(topic));
  fs.writeFileSync(file, change(fs.readFileSync(file, 'utf8')));
}

function editFile({ model }: World, folder: Folder, topic: Topic): void {
  const word = model.getFile(folder.name, topic)?.word ?? '';
  const newWord = model.createWord(word);
  rewrite(folder, topic, (markdown) => markdown.replace(`Says ${word},`, `Says ${newWord},`));
  for (const wish of model.getWishes(folder.name, topic)) if (wish.word === word) wish.replacedBy = newWord;
}

async function editWithCtx(world: World, folder: Folder, topic: Topic, shouldShare: boolean): Promise<void> {
  const { model } = world;
  const oldWord = model.getFile(folder.name, topic)?.word ?? '';
  const outdatedWishes = model.getWishes(folder.name, topic).filter(({ word }) => word === oldWord);
  // Text that is edited out or deleted with ctx before it was sent must not be sent.
  model.withdraw(outdatedWishes);
  // ctx may also replace or withdraw older text that is still pending.
  for (const wish of model.getWishes(folder.name, topic)) wish.isPromised = false;
  const args = ['edit', getId(model, topic), ...(shouldShare ? ['--share'] : [])];
  const choices: Choice[] = shouldShare
    ? [{ topic, what: 'file', isRequired: true }, ...allowWithReplacement(model, folder.name, topic)]
    : [];
  const wasFlagged = model.isFlagged(topic);
  const { code, stdout, stderr } = await runSharing(world, folder, args, choices, {
    NEW_WORD: model.createWord(oldWord),
  });
  if (shouldShare && code === 0 && wasFlagged && model.isFlagged(topic) && KINDS[topic] !== 'rule')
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
  const answer = await runSharing(world, folder, args, [...choices, ...allowRestoration(model, topic)]);
  const { code, stdout, stderr } = answer;
  const oldTopic = model.replaced.get(topic);
  if (oldTopic === undefined || !wasCurrent || code !== 0) return answer;
  // A teammate's version outlasts a retraction, and still replaces the entry.
  if (args[0] === 'retract' && model.getVisible(topic) !== undefined) return answer;
  const isLeftObsolete = model.getFile(folder.name, oldTopic)?.verdict.includes(getId(model, topic)) === true;
  const isNamed = (stdout + stderr).includes(formatTitle(oldTopic));
  expectThat(!isLeftObsolete || isNamed, '4: the team is silently left without a decision', stdout + stderr);
  return answer;
}

async function deleteEntry(world: World, folder: Folder, topic: Topic, shouldShare: boolean): Promise<void> {
  const { model } = world;
  if (isInFile(model, folder.name, topic)) {
    const pendingWishes = model.getWishes(folder.name, topic);
    if (model.getVersions(topic).length === 0) model.withdraw(pendingWishes);
    else for (const wish of pendingWishes) wish.isPromised = false;
  }
  const args = ['delete', getId(model, topic), '--yes', ...(shouldShare ? ['--share'] : [])];
  // Offline, ctx can't know whether a teammate has shared the entry.
  const isRequired = isOnHub(model, topic) && !model.isOffline(folder.name);
  const mayCountNow = !isInFile(model, folder.name, topic) && new History(folder).list(topic, 'HEAD').length === 0;
  await endEntry(
    world,
    folder,
    topic,
    args,
    shouldShare ? [{ topic, what: 'retirement', isRequired, mayCountNow }] : [],
  );
}

function share(world: World, folder: Folder, topic: Topic, isOverwrite: boolean): Promise<Answer> {
  const { model } = world;
  const args = ['share', '--id', getId(model, topic), ...(isOverwrite ? ['--replace'] : [])];
  const isDeliberate = isOverwrite || model.maySharePastRetraction(folder.name, topic);
  return runSharing(world, folder, args, [
    { topic, what: 'file', isRequired: true, isOverwrite, isDeliberate },
    ...allowWithReplacement(model, folder.name, topic),
  ]);
}

async function replace(world: World, folder: Folder, oldTopic: Topic, shouldShare: boolean): Promise<void> {
  const { model } = world;
  const topic = findUnusedDecision(model) ?? oldTopic;
  model.replaced.set(topic, oldTopic);
  const flags = ['--replaces', getId(model, oldTopic), ...(shouldShare ? ['--share'] : [])];
  await add(world, folder, topic, flags, chooseForReplacement(model, folder.name, topic, oldTopic, shouldShare));
}

/** A proposal changes nothing about the entry that it would replace. */
async function propose(world: World, folder: Folder, oldTopic?: Topic): Promise<void> {
  const { model } = world;
  const topic = findUnusedDecision(model);
  if (topic === undefined) return;
  const flags = ['--status', 'Proposed', '--share'];
  const choices: Choice[] = [{ topic, what: 'file', isRequired: true }];
  if (oldTopic === undefined) return add(world, folder, topic, flags, choices);
  const oldText = model.getFile(folder.name, oldTopic);
  model.replaced.set(topic, oldTopic);
  await add(world, folder, topic, [...flags, '--replaces', getId(model, oldTopic)], choices);
  const isKept = isSameText(model.getFile(folder.name, oldTopic), oldText);
  expectThat(isKept, '5: a proposal retired an entry', oldTopic);
}

/** `ctx review` sends only its own change. If the entry has a private edit, it applies that change to the shared text. */
function chooseForReview({ model }: World, folder: Folder, topic: Topic, what: Choice['what']): Choice[] {
  return [{ topic, what }, ...allowChange(model, folder.name, topic)];
}

/** Follows "Removing a leaked secret" in the folder that shared the secret. */
async function shareCorrection(world: World, folder: Folder, topic: Topic): Promise<void> {
  await runSharing(world, folder, ['sync'], []);
  editFile(world, folder, topic);
  world.observe();
  const { code, stderr } = await share(world, folder, topic, false);
  expectThat(code === 0, "3: a retracted entry's correction can't be shared", `${topic}\n${stderr}`);
}

const isUnused = (model: Model, _: FolderName, topic: Topic): boolean => !model.projects.has(topic);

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
    weight: 2,
    hasTopic: true,
    canRun: canReplace,
    run: (world, folder, topic) => replace(world, folder, topic, false),
  },
  'replace-share': {
    weight: 2,
    hasTopic: true,
    canRun: canReplace,
    run: (world, folder, topic) => replace(world, folder, topic, true),
  },
  propose: {
    weight: 1,
    canRun: (model) => findUnusedDecision(model) !== undefined,
    run: (world, folder) => propose(world, folder),
  },
  'propose-replacement': { weight: 4, hasTopic: true, canRun: canReplace, run: propose },
  'edit-file': { weight: 6, hasTopic: true, canRun: isInFile, run: editFile },
  'edit-commit': {
    weight: 5,
    hasTopic: true,
    canRun: isInFile,
    run: (world, folder, topic) => {
      editFile(world, folder, topic);
      commitAll(folder);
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
        chooseForReview(world, folder, topic, 'retirement'),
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
    weight: 3,
    hasTopic: true,
    canRun: (model, folder, topic) => model.isOwn(folder, topic) && isOnHub(model, topic) && !model.isOffline(folder),
    run: (world, folder, topic) => endEntry(world, folder, topic, ['retract', getId(world.model, topic)], []),
  },
  redact: {
    weight: 1,
    hasTopic: true,
    canRun: (model, folder, topic) => model.isOwn(folder, topic) && isOnHub(model, topic),
    run: (world, _, topic) => world.redact(world.model.getNewest(topic)?.sequence ?? 0),
  },
  'share-correction': {
    weight: 6,
    hasTopic: true,
    canRun: (model, folder, topic) => {
      const newest = model.getNewest(topic);
      const hasRetractedText = newest?.isRetracted === true && isSameText(model.getFile(folder, topic), newest);
      return hasRetractedText && newest.wish.folder === folder && !model.isOffline(folder);
    },
    run: shareCorrection,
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
        chooseForReview(world, folder, topic, 'restoration'),
      ),
  },
} satisfies Record<string, Action>;
