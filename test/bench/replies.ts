/** Fills a hub with replies, for the benchmarks that compare a hub that has them with one that doesn't. */

import { openSession } from '../../core/client/transport/hub-session';
import { logEntries } from '../support/hub-log';
import { type HubProcess, registerClient } from '../support/hub-process';

export const REPLY_COUNT = 5_000;
const ON_FIRST_ENTRY = 1_000;
export const MAX_SLOWDOWN = 1.1;

/** Puts 1,000 replies on the hub's first entry, and spreads the rest over the others. Start the hub without rate limits. */
export async function addReplies(hub: HubProcess): Promise<void> {
  const [first, ...others] = logEntries(hub.dataDir);
  const { token } = await registerClient(hub, 'talkative');
  const session = await openSession({ address: hub.address, token });
  for (let index = 0; index < REPLY_COUNT; index++) {
    const entry = index % (REPLY_COUNT / ON_FIRST_ENTRY) === 0 ? first : others[index % others.length];
    if (entry === undefined) throw new Error('The hub has too few entries');
    const { origin, type, id } = entry;
    await session.reply({ origin, type, id }, `We tried that in release ${index}, and it has worked since Monday.`);
  }
  await session.close();
}
