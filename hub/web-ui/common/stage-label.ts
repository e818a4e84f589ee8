/** The web UI's word for an entry's state. */

import { nameState } from '../../../core/model/entry/stage';
import type { EntryLink } from '../../../core/model/protocol/web-api';

type StageFields = Pick<EntryLink, 'stage' | 'type' | 'rejection' | 'replaced' | 'finished'>;

/** Names the stage of an entry that isn't current. */
export function describeStage({ stage = 'current', type, rejection, replaced, finished }: StageFields): string {
  return nameState(stage, { type, rejection, finished, successor: replaced }) ?? stage;
}
