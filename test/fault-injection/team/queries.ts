/** Questions that actions ask the model, to find out whether they can run and with what arguments. */
import type { FolderName, Model } from './model';
import { KINDS, type Topic, TOPICS } from './texts';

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
