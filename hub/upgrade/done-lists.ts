/** Turns the lists of single mentions, which the client table had before 0.15.0, into positions. */

import { toReadFilter } from '../../core/model/protocol/read-access';
import { findDonePositions } from '../engine/done-positions';
import { executeCommand, type LogEngine } from '../engine/log-engine';
import { findDoneMentions, hasDoneMentions } from '../state/done-lists';
import { indexUsers, isRemovedUser } from '../state/user-rows';

/** Drops the lists last, so it can be interrupted, and several nodes can run it at once. */
export async function moveDoneLists(engine: LogEngine): Promise<void> {
  const { table } = engine.clients;
  if (!hasDoneMentions(table)) return;
  for (const name of indexUsers(table).keys()) {
    if (isRemovedUser(table, name)) continue;
    const positions = await findDonePositions(
      engine,
      findDoneMentions(table, name, Date.now()),
      toReadFilter(undefined),
    );
    if (positions.length > 0) await engine.addPositions({ name, positions });
  }
  await executeCommand(engine, { kind: 'mentions_moved' }, 'applied');
}
