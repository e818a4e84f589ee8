/** The fourth invariant: following the advice of `ctx status` resolves a state. The model checks that no edit is lost. */

import type { Action } from './action';
import { getState } from './check-answers';
import { ENTRY_ACTIONS } from './entry-actions';
import type { State } from './expected-states';
import { findAwaited, getId } from './queries';
import { History, pull } from './repository';
import { Surfaces } from './surfaces';
import { syncAndCheck } from './sync';
import { isSameText, KINDS, type Topic } from './texts';
import { expectThat } from './violation';
import type { Folder, World } from './world';

interface Remedy {
  /** What `ctx status` must suggest. */
  readonly advice: RegExp;
  readonly follow: Action['run'];
}

const merge: Remedy = { advice: /\b(?:pull|merge)\b/i, follow: ({ model }, folder) => pull(model, folder, 'merge') };

/** A private edit doesn't go along with a retirement, so the command then says how to share it. */
async function shareReplacement(world: World, folder: Folder, topic: Topic, replacement: Topic): Promise<void> {
  const hasPrivateEdit = !world.model.isWordShared(folder.name, topic);
  const { stderr } = await ENTRY_ACTIONS.share.run(world, folder, replacement);
  if (!hasPrivateEdit) return;
  const isAdvised = stderr.includes(`ctx share --id ${getId(world.model, topic)}`);
  expectThat(isAdvised, '4: a retirement is held back without advice', stderr);
  await ENTRY_ACTIONS.share.run(world, folder, topic);
}

function chooseRemedy({ model }: World, folder: Folder, topic: Topic, state: State): Remedy | undefined {
  const awaited = findAwaited(model, folder.name, topic);
  if (state === 'edited' && awaited !== undefined)
    return { advice: /ctx share --id/, follow: (world) => shareReplacement(world, folder, topic, awaited) };
  if (state === 'edited') return { advice: /ctx share --changed/, follow: ENTRY_ACTIONS['share-changed'].run };
  // Deleting a rule counts as changing it, unless a teammate has a newer version.
  const deletionAdvice =
    KINDS[topic] === 'rule' ? /ctx delete \S+ --share|ctx share --changed/ : /ctx delete \S+ --share/;
  if (state === 'deleted') return { advice: deletionAdvice, follow: ENTRY_ACTIONS['delete-share'].run };
  if (state !== 'behind' && state !== 'diverged') return undefined;
  const [defaultText] = new History(folder).list(topic, '--max-count=1', 'origin/main');
  if (isSameText(defaultText, model.getNewest(topic))) return merge;
  return state === 'diverged'
    ? { advice: /ctx share --id \S+ --replace/, follow: ENTRY_ACTIONS.overwrite.run }
    : undefined;
}

export async function followAdvice(world: World, folder: Folder): Promise<void> {
  const status = await syncAndCheck(world, folder);
  if (status === undefined) return;
  for (const topic of world.model.projects.keys()) {
    const state = getState(status, topic);
    const remedy = chooseRemedy(world, folder, topic, state);
    if (remedy === undefined) continue;
    const text = await new Surfaces(world, folder).print('status');
    expectThat(remedy.advice.test(text), `4: status has no advice for ${state}`, `${topic}\n${text}`);
    await remedy.follow(world, folder, topic);
    const newState = getState((await syncAndCheck(world, folder)) ?? status, topic);
    // After a merge, the user's own edit may remain to be shared.
    const isResolved = newState === 'shared' || (remedy === merge && newState === 'edited');
    expectThat(isResolved, `4: after following the advice for ${state}, the state is ${newState}`, `${topic}\n${text}`);
    return;
  }
}
