/**
 * A machine's copy of its user's positions (docs/reference/protocol/client-files.md#positions). Reading and Done are
 * written here first, so they work offline, and each session sends what the hub lacks.
 */

import type { Env } from '../../machine/files/platform';
import { type ConversationPositions, isConversationPositions, PositionList } from '../../model/entry/positions';
import { type HubUser, UserFile } from './user-file';

/** A corrupt file is treated as missing, because the next session fetches the positions again. */
export const POSITIONS = new UserFile<readonly ConversationPositions[]>('positions', (value) =>
  Array.isArray(value) ? value.filter(isConversationPositions) : [],
);

/** @returns the whole list, and those of the positions that have changed it */
export async function storePositions(env: Env, user: HubUser, positions: readonly ConversationPositions[]) {
  let list = new PositionList();
  let moved: ConversationPositions[] = [];
  await POSITIONS.edit(env, user, (rows) => {
    list = new PositionList(rows);
    moved = list.listNew(positions);
    list.add(moved);
    return moved.length === 0 ? rows : list.list();
  });
  return { list, moved };
}
