/** Questions that actions ask the model, to find out whether they can run and with what arguments. */

import type { FolderName, Model } from './model';
import { isSuperseded, KINDS, type Text, type Topic, TOPICS } from './texts';

export const getId = (model: Model, topic: Topic): string => model.ids.get(topic) ?? topic;

export const isInFile = (model: Model, folder: FolderName, topic: Topic): boolean =>
  model.getFile(folder, topic) !== undefined;

export const isCurrentEntry = (model: Model, folder: FolderName, topic: Topic): boolean =>
  KINDS[topic] !== 'rule' && model.getFile(folder, topic)?.isRetired === false;

export const isOnHub = (model: Model, topic: Topic): boolean => model.getNewest(topic)?.isRetracted === false;

export const findUnusedDecision = (model: Model): Topic | undefined =>
  TOPICS.find((topic) => KINDS[topic] === 'decision' && !model.projects.has(topic));

export const canReplace = (model: Model, folder: FolderName, topic: Topic): boolean =>
  isCurrentEntry(model, folder, topic) && findUnusedDecision(model) !== undefined;

/** Lists the entry that this one replaces, the one that that replaces, and so on. */
export function listPredecessors(model: Model, topic: Topic): Topic[] {
  const oldTopic = model.replaced.get(topic);
  return oldTopic === undefined ? [] : [oldTopic, ...listPredecessors(model, oldTopic)];
}

/** Finds the entry that a text's status names. */
export const findSuccessor = (model: Model, text: Text): Topic | undefined =>
  isSuperseded(text) ? [...model.ids].find(([, id]) => text.verdict.includes(id))?.[0] : undefined;

/** Finds the entry that an entry's retirement waits for: the last of its unshared replacements. */
export function findAwaited(model: Model, folder: FolderName, topic: Topic): Topic | undefined {
  const topics = new Set([topic]);
  // The set grows during this loop, and ends a cycle.
  for (const oldTopic of topics) {
    const file = model.getFile(folder, oldTopic);
    const successor = file && findSuccessor(model, file);
    if (successor === undefined || model.getNewest(successor) !== undefined) return undefined;
    if (isCurrentEntry(model, folder, successor)) return successor;
    topics.add(successor);
  }
  return undefined;
}
