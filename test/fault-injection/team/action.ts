import type { FolderName, Model } from './model';
import type { Topic } from './texts';
import type { Folder, World } from './world';

/** Something that a user does in a folder. */
export interface Action {
  /** How often it is chosen, relative to the other actions. */
  readonly weight: number;
  /** Whether it is about one entry or rule. Otherwise, `canRun` and `run` ignore their topic. */
  readonly hasTopic?: true;
  readonly canRun?: (model: Model, folder: FolderName, topic: Topic) => boolean;
  readonly run: (world: World, folder: Folder, topic: Topic) => unknown;
}
