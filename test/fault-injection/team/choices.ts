/** What a command or a tool call allows ctx to send. Work out the choices before running it. */

import { type FolderName, FOLDERS, type Model, type Wish } from './model';
import { findAwaited, getId, listPredecessors } from './queries';
import { History } from './repository';
import { describeText, KINDS, readTexts, type Topic } from './texts';
import { expectThat } from './violation';
import type { Answer, Folder, World } from './world';

const PENDING_EXIT_CODE = 75;

/** What a command may send for an entry: the text in the file afterward, or the shared text with another status. */
export interface Choice extends Pick<Wish, 'topic' | 'isOverwrite' | 'isDeliberate' | 'mayCountNow'> {
  readonly what: 'file' | 'retirement' | 'restoration';
  /** Whether the command exists to send this, so that it must not succeed without doing so. */
  readonly isRequired?: boolean;
}

/** Some commands also share their change, but only for an entry that is already shared or pending. */
export const ifShared = (model: Model, folder: FolderName, topic: Topic): Choice[] =>
  model.getVersions(topic).length + model.getWishes(folder, topic).length > 0 ? [{ topic, what: 'file' }] : [];

/** A change that isn't a share must be held back if the entry has a private edit. */
export const allowChange = (model: Model, folder: FolderName, topic: Topic): Choice[] =>
  model.hasPrivateEdit(folder, topic) ? [] : ifShared(model, folder, topic);

export function allowRestoration(model: Model, replacement: Topic): Choice[] {
  const topic = model.replaced.get(replacement);
  return topic === undefined ? [] : [{ topic, what: 'restoration' }];
}

/** The retirement of a replaced entry is sent with its replacement. */
export function chooseForReplacement(
  model: Model,
  folder: FolderName,
  topic: Topic,
  oldTopic: Topic,
  shouldShare: boolean,
): Choice[] {
  if (!shouldShare) return [];
  const retirement = allowChange(model, folder, oldTopic);
  return [{ topic, what: 'file', isRequired: true }, ...retirement, ...allowWaiting(model, folder, topic, oldTopic)];
}

/** Replacing an unshared replacement passes the retirements that were waiting for it on to the new one. */
const allowWaiting = (model: Model, folder: FolderName, replacement: Topic, awaited: Topic): Choice[] =>
  listPredecessors(model, replacement)
    .slice(1)
    .filter((topic) => findAwaited(model, folder, topic) === awaited && model.isWordShared(folder, topic))
    .map((topic) => ({ topic, what: 'file' }));

/** Sharing a replacement later sends the retirement that was waiting for it, unless that has a private wording. */
export function allowWithReplacement(model: Model, folder: FolderName, replacement: Topic): Choice[] {
  const topic = model.replaced.get(replacement);
  const earlier = allowWaiting(model, folder, replacement, replacement);
  if (topic === undefined || !model.isWordShared(folder, topic)) return earlier;
  const file = model.getFile(folder, topic);
  if (file?.verdict.includes(getId(model, replacement)) !== true) return earlier;
  // Require it only where nothing else can be in its way.
  const [first, second] = model.getVersions(topic);
  const isUntouched = second === undefined && first?.word === file.word && first.hasQuestion === file.hasQuestion;
  const isRequired =
    isUntouched && !first.isRetracted && model.getNewest(replacement) === undefined && !model.isOffline(folder);
  return [{ topic, what: 'file', isRequired }];
}

/** A learning counts at once until the default branch has had it. */
const needsMerge = (model: Model, history: History, topic: Topic): boolean =>
  KINDS[topic] !== 'learning' ||
  model.getNewest(topic)?.isDraft === true ||
  history.list(topic, 'origin/main', 'main').length > 0;

/** Runs a command or a tool call, and records what the user chose to share with it. */
export async function recordSharing(
  world: World,
  folder: Folder,
  choices: readonly Choice[],
  run: () => Promise<Answer>,
): Promise<Answer> {
  const { model } = world;
  const done = await run();
  const isAccepted = done.code === 0 || done.code === PENDING_EXIT_CODE;
  const texts = readTexts(folder.dir);
  const origin = { folder: folder.name, user: FOLDERS[folder.name].user, afterSequence: model.lastSequence };
  const history = new History(folder);
  const wishes = choices.flatMap(({ what, isRequired = false, ...choice }): Wish[] => {
    const text =
      what === 'file'
        ? texts.get(choice.topic)
        : { word: undefined, isRetired: what === 'retirement', isProposed: undefined };
    if (text === undefined) return [];
    const isOnBranch = !history.isOnDefaultBranch() && needsMerge(model, history, choice.topic);
    const merged = isOnBranch ? history.readMerged(choice.topic) : undefined;
    return [
      {
        ...origin,
        ...choice,
        word: text.word,
        isRetired: text.isRetired,
        isProposed: text.isProposed,
        merged,
        ...(KINDS[choice.topic] === 'learning' && model.getNewest(choice.topic) === undefined && { mayCountNow: true }),
        isPromised: isRequired && isAccepted,
      },
    ];
  });
  // Pending text may give way to a later choice about the same entry.
  for (const wish of isAccepted ? wishes : [])
    for (const earlier of model.getWishes(folder.name, wish.topic)) {
      wish.isDeliberate ||= earlier.isDeliberate === true && !model.predatesRetraction(earlier);
      if (earlier.isPromised !== true) continue;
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
      model.isFulfilled(wish),
      '3: a command succeeded without sharing',
      `The hub has ${wish.topic} ${describeText(model.getNewest(wish.topic))}`,
    );
  model.withdraw(unsentWishes);
  return done;
}
