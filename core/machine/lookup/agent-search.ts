/** Reads the arguments of `search_team_knowledge`, for `ctx mcp` and the hub. */

import type * as z from 'zod';
import type { SEARCH_INPUT } from '../../integrations/agent/tool-definitions';
import type { MixedQuery } from '../../reading/view/entry-query';
import { parseProjectFilter } from './typed-names';

export interface AgentSearch extends MixedQuery {
  readonly query: string;
}

type SearchArgs = z.infer<z.ZodObject<typeof SEARCH_INPUT>>;

export const parseAgentSearch = ({ query, type, project, since, limit }: SearchArgs): AgentSearch => ({
  query,
  limit,
  types: type === undefined || type === 'guide' ? undefined : [type],
  isGuidesOnly: type === 'guide',
  project: parseProjectFilter(project),
  // A day starts at local midnight, as it does for `--since`.
  since: since === undefined ? undefined : new Date(`${since}T00:00`),
});
