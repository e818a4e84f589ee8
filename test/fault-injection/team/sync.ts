/** A sync, followed by the checks. The third invariant is here: what a user chose to share has arrived or is reported. */

import { checkAnswers, getState } from './check-answers';
import { isMerged, mayBeStale } from './drafts';
import { FOLDER_NAMES, FOLDERS, type Model, type Wish } from './model';
import { History } from './repository';
import { type Status, Surfaces } from './surfaces';
import { describeText, isSameText } from './texts';
import { expectThat } from './violation';
import type { Folder, World } from './world';

const describeWishes = (wishes: readonly Wish[]): string =>
  wishes.map(({ topic, word = 'status' }) => `${topic} ${word}`).join(', ');

const selectOpen = (model: Model, wishes: readonly Wish[]): Wish[] =>
  wishes.filter((wish) => wish.isPromised === true && !model.isFulfilled(wish));

/** Entries that wait in the user's other project must be mentioned here too. */
async function checkOtherProjects(world: World, folder: Folder): Promise<void> {
  const { user, project } = FOLDERS[folder.name];
  for (const other of FOLDER_NAMES.filter((name) => FOLDERS[name].user === user && FOLDERS[name].project !== project)) {
    const waiting = selectOpen(world.model, world.model.getWishes(other));
    if (waiting.length === 0) continue;
    const text = await new Surfaces(world, folder).print('status');
    const isMentioned =
      text.includes(world.getFolder(other).dir) ||
      new RegExp(`${FOLDERS[other].project}.*pending|pending.*${FOLDERS[other].project}`, 'i').test(text);
    expectThat(isMentioned, '3: an entry waits unnoticed in another project', `${describeWishes(waiting)}\n${text}`);
  }
}

/** A draft that the folder can see on the default branch must count by now. */
function checkMergedDrafts(model: Model, folder: Folder): void {
  const history = new History(folder);
  for (const topic of [...model.projects.keys()].filter((name) => model.isOwn(folder.name, name)))
    for (const draft of model.listOpenDrafts(topic)) {
      const merged = history.readMerged(topic);
      if (!isMerged(draft, merged)) continue;
      const finals = model.getVersions(topic).filter(({ isDraft }) => !isDraft);
      // Nobody sends retracted text again.
      const isErased = model.getVersions(topic).some((old) => old.isRetracted && isSameText(old, draft));
      expectThat(
        mayBeStale(draft, finals, merged) || isErased,
        "7: a merged draft doesn't count after a sync",
        `${topic} #${draft.sequence} ${describeText(draft)}`,
      );
    }
}

/** @returns the folder's status, unless the user is offline */
export async function syncAndCheck(world: World, folder: Folder): Promise<Status | undefined> {
  const { model } = world;
  const { code, stderr } = await world.ctx(folder, ['sync']);
  world.observe();
  const isOffline = model.isOffline(folder.name);
  expectThat(isOffline || code === 0, 'a sync failed', stderr);
  // The main checkout also sends the outbox of its worktree, even after that has been removed.
  const sendsWorktree = folder.name === 'ada' && !isOffline;
  const wishes = model.wishes.filter((wish) => wish.folder === folder.name || (sendsWorktree && wish.user === 'ada'));
  if (!isOffline) model.withdraw(wishes);

  const { stdout } = await world.ctx(folder, ['status', '--json']);
  const status = JSON.parse(stdout) as Status;
  const missing = selectOpen(model, wishes);
  const unlisted = missing.filter(({ topic }) => isOffline || getState(status, topic) === 'shared');
  const reportedCount = isOffline ? status.outbox : status.rejected.length + stderr.split('was rejected').length - 1;
  expectThat(
    unlisted.length <= reportedCount,
    '3: an entry has neither arrived nor been reported',
    describeWishes(unlisted),
  );
  if (isOffline) return undefined;
  expectThat(status.outbox === 0, '3: a sync left entries pending', stdout);
  checkMergedDrafts(model, folder);
  await checkOtherProjects(world, folder);
  await checkAnswers(world, folder, status);
  return status;
}
