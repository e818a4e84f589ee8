/** What a hub does once: its start, and building the index for the web UI and for agents. */

import type { EntryList } from '../../../core/model/protocol/web-api';
import { peakMib } from '../../support/process-stats';
import { visitPage } from '../../support/web-ui-client';
import { pause } from '../children';
import { cpuSeconds } from '../machine';
import { type Cost, type Costs, measure, measureRounds, NO_CLIENT, waitUntilIdle } from './meter';
import type { Team } from './team';

const POLL_MS = 1_000;

export function measureStart(team: Team, rounds: number): Promise<Costs> {
  const start = async (): Promise<Cost> => {
    await team.hub.stop();
    await team.startHub();
    const { hubPid } = team;
    await waitUntilIdle([hubPid], NO_CLIENT.quietMs);
    return { clientMs: 0, clientMib: 0, hubMs: cpuSeconds(hubPid) * 1_000, hubMib: peakMib(hubPid) ?? NaN };
  };
  return measureRounds(rounds, { start });
}

export async function measureIndexing(team: Team): Promise<Cost> {
  const { get } = await visitPage(team.hub.address, team.token);
  return measure(team, NO_CLIENT, async () => {
    while (((await get('/v1/entries')).body as EntryList).incomplete) await pause(POLL_MS);
  });
}
