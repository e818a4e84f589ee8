/** The features of `ctx mcp`, and of the hub's own MCP endpoint. */

import { splitTrust } from '../../../core/model/protocol/token';
import { connectAgent, startAgent } from '../../support/agent-client';
import { type Client, type Costs, listProcesses, measure, measureRounds, NO_CLIENT } from './meter';
import { type Team, texts } from './team';

export async function measureMcp(team: Team, rounds: number): Promise<Costs> {
  const agent = await startAgent({ dir: team.shop.cwd, env: team.shop.env });
  const hubAgent = await connectAgent(team.hub.address, splitTrust(team.token).token);
  const pids = listProcesses(/ctx\.js mcp/);
  const server: Client = { listPids: () => pids, quietMs: 50 };
  const call = (tool: string, args: Record<string, unknown>) => measure(team, server, () => agent.call(tool, args));
  const callHub = (tool: string, args: Record<string, unknown>) =>
    measure(team, NO_CLIENT, () => hubAgent.call(tool, args));
  const ids = [String(team.busyEntry.sequence)];
  try {
    return await measureRounds(rounds, {
      share: (round) =>
        call('add_team_entry', { type: 'decision', title: `Rotate key ${round}`, body: 'One leaked.', share: true }),
      feed: () => call('recent_team_knowledge', {}),
      show: () => call('get_team_entries', { ids }),
      search: (round) => call('search_team_knowledge', { query: texts.askedAt(round).words }),
      'search on the hub': (round) => callHub('search_team_knowledge', { query: texts.askedAt(round).words }),
      'show on the hub': () => callHub('get_team_entries', { ids }),
    });
  } finally {
    await agent.close();
    await hubAgent.close();
  }
}
