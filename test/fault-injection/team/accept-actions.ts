/** How the users make a proposal, a draft or an earlier decision current. */

import type { Action } from './action';
import { allowChange, type Choice, ifShared, recordSharing } from './choices';
import type { FolderName, Model } from './model';
import { getId, isOnHub, listPredecessors } from './queries';
import { readBranch } from './repository';
import { isAccepted, isSameText, isSuperseded, KINDS, type Topic } from './texts';
import { expectThat } from './violation';
import type { Folder, World } from './world';

const findFirst = (model: Model, topic: Topic): Topic => listPredecessors(model, topic).at(-1) ?? topic;

/** Lists the other accepted entries in the files that go back to the same first decision. */
function listRivals(model: Model, folder: FolderName, topic: Topic): Topic[] {
  const texts = [...(model.files.get(folder)?.values() ?? [])].filter(isAccepted);
  return texts
    .map((text) => text.topic)
    .filter((other) => other !== topic && findFirst(model, other) === findFirst(model, topic));
}

/** Accepting a draft repeats its shared text, and the draft retirement of the entry that it replaces. */
function allowCounting(model: Model, folder: FolderName, topic: Topic): Choice[] {
  const file = model.getFile(folder, topic);
  if (file !== undefined && !isAccepted(file)) return [];
  const retirements = listPredecessors(model, topic)
    .slice(0, 1)
    .map((oldTopic): Choice => ({ topic: oldTopic, what: 'retirement', mayCountNow: true }));
  return [{ topic, what: 'restoration', mayCountNow: true }, ...retirements];
}

async function accept(world: World, folder: Folder, topic: Topic): Promise<void> {
  const { model } = world;
  const file = model.getFile(folder.name, topic);
  const rivals = listRivals(model, folder.name, topic);
  const isChange = file !== undefined && !isAccepted(file);
  const isRequired = isChange && isOnHub(model, topic) && isSameText(file, model.getNewest(topic));
  const choices = [
    ...allowCounting(model, folder.name, topic),
    // Accepting sets the status, so an unshared retirement isn't a private edit.
    ...(model.isWordShared(folder.name, topic) ? ifShared(model, folder.name, topic) : []).map((choice) => ({
      ...choice,
      isRequired,
    })),
    ...rivals.flatMap((rival) => allowChange(model, folder.name, rival)),
  ];
  // ctx may replace older text that is still pending.
  for (const wish of [topic, ...rivals].flatMap((name) => model.getWishes(folder.name, name))) wish.isPromised = false;
  const { code, stdout, stderr } = await recordSharing(world, folder, choices, () =>
    world.ctx(folder, ['accept', getId(model, topic)]),
  );
  if (code !== 0 || model.isOffline(folder.name)) return;
  const detail = `${topic}\n${stdout}${stderr}`;
  if (isChange) {
    const left = listRivals(model, folder.name, topic).filter(
      (rival) => model.replaced.get(rival) === topic || model.replaced.get(topic) === rival,
    );
    expectThat(left.length === 0, '6: accepting left a rival in the files', `${left.join()} and ${detail}`);
  }
  await world.reader.check();
  if (stdout.startsWith('No longer a draft') || (isRequired && readBranch(folder) === 'main'))
    expectThat(world.reader.getStage(topic) === 'current', "6: an accepted entry isn't current", detail);
}

const canAccept = (model: Model, folder: FolderName, topic: Topic): boolean =>
  KINDS[topic] === 'decision' && model.isOwn(folder, topic);

export const ACCEPT_ACTIONS = {
  accept: {
    weight: 6,
    hasTopic: true,
    canRun: (model, folder, topic) =>
      canAccept(model, folder, topic) && model.getFile(folder, topic)?.isProposed === true,
    run: accept,
  },
  'accept-draft': {
    weight: 2,
    hasTopic: true,
    canRun: (model, folder, topic) => canAccept(model, folder, topic) && model.listOpenDrafts(topic).length > 0,
    run: accept,
  },
  /** Restores a superseded decision, which may itself have been reversed. */
  reverse: {
    weight: 7,
    hasTopic: true,
    canRun: (model, folder, topic) => {
      const file = model.getFile(folder, topic);
      return canAccept(model, folder, topic) && file !== undefined && isSuperseded(file);
    },
    run: accept,
  },
} satisfies Record<string, Action>;
