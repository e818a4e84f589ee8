/** What the users' agents change through MCP. */

import type { Action } from './action';
import { allowChange, chooseForReplacement, recordSharing } from './choices';
import { FOLDERS } from './model';
import { canReplace, findUnusedDecision, getId, isCurrentEntry, isOnHub } from './queries';
import { formatBody, formatTitle, type Topic } from './texts';
import { expectThat } from './violation';
import type { Folder, World } from './world';

/** Updates an entry. If the change is held back because of a private edit, the agent must be told. */
async function update(world: World, folder: Folder, topic: Topic, change: object) {
  const { model } = world;
  const choices = allowChange(model, folder.name, topic);
  const isHeldBack = choices.length === 0 && isOnHub(model, topic) && !model.isOffline(folder.name);
  // ctx may replace older text that is still pending.
  for (const wish of model.getWishes(folder.name, topic)) wish.isPromised = false;
  const { code, stdout } = await recordSharing(world, folder, choices, () =>
    world.callTool(folder, 'update_team_entry', { id: getId(model, topic), ...change }),
  );
  if (isHeldBack && code === 0 && stdout.startsWith('Updated'))
    expectThat(/(?:not|n't) (?:been )?shared|unshared/i.test(stdout), '3: a change was silently held back', stdout);
}

async function replace(world: World, folder: Folder, oldTopic: Topic, share: boolean): Promise<void> {
  const { model } = world;
  const topic = findUnusedDecision(model) ?? oldTopic;
  model.replaced.set(topic, oldTopic);
  model.projects.set(topic, FOLDERS[folder.name].project);
  const entry = { type: 'decision', title: formatTitle(topic), body: formatBody(model.createWord()) };
  const choices = chooseForReplacement(model, folder.name, topic, oldTopic, share);
  const { stdout } = await recordSharing(world, folder, choices, () =>
    world.callTool(folder, 'add_team_entry', { ...entry, replaces: [getId(model, oldTopic)], share }),
  );
  const id = /^Written to \S+ as ([\w-]+)/.exec(stdout)?.[1];
  expectThat(id !== undefined, "an agent couldn't add an entry", stdout);
  model.ids.set(topic, id ?? topic);
}

export const AGENT_ACTIONS = {
  'agent-question': {
    weight: 4,
    hasTopic: true,
    canRun: (model, folder, topic) =>
      isCurrentEntry(model, folder, topic) && !model.getFile(folder, topic)?.hasQuestion,
    run: (world, folder, topic) => update(world, folder, topic, { questions: ['Why is that?'] }),
  },
  'agent-correct': {
    weight: 3,
    hasTopic: true,
    canRun: isCurrentEntry,
    run: (world, folder, topic) => {
      const word = world.model.getFile(folder.name, topic)?.word ?? '';
      return update(world, folder, topic, {
        old_text: `Says ${word},`,
        new_text: `Says ${world.model.createWord(word)},`,
      });
    },
  },
  'agent-retire': {
    weight: 1,
    hasTopic: true,
    canRun: isCurrentEntry,
    run: (world, folder, topic) => update(world, folder, topic, { holds: false, reason: 'No longer true' }),
  },
  'agent-replace': {
    weight: 1,
    hasTopic: true,
    canRun: canReplace,
    run: (world, folder, topic) => replace(world, folder, topic, false),
  },
  'agent-replace-share': {
    weight: 1,
    hasTopic: true,
    canRun: canReplace,
    run: (world, folder, topic) => replace(world, folder, topic, true),
  },
} satisfies Record<string, Action>;
