import type { HubFolder } from '../state/hub-folder';
import { Outbox } from './outbox';

/** Opens a folder's outbox for reading. Only `core/client/operations` adds to it. */
export const viewOutbox = (
  folder: HubFolder,
): Pick<Outbox, 'count' | 'listPending' | 'listRejected' | 'listUnverifiedLines'> => new Outbox(folder);
