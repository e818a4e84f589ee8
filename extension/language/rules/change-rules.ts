/** Finishes a change to a project's rules the way that the CLI's commands do. */
import { syncRuleIndex } from '../../../core/client/agent-files/write-rule-index';
import type { FetchContext } from '../../../core/client/follow/hub-source';
import { reportAdoption } from '../../../core/client/follow/report-adoption';
import { withRulesLock } from '../../../core/client/follow/update-sources';

/**
 * Makes a change under the rules lock, updates the rule index for agents, and reports adoption to the hub.
 * @returns warnings for the user
 */
export async function changeRules(context: FetchContext, change: () => Promise<unknown>): Promise<string[]> {
  const { paths, env } = context;
  const { warnings } = await withRulesLock(paths, async () => {
    await change();
    return syncRuleIndex(paths.root, env);
  });
  return [...warnings, ...(await reportAdoption(context))];
}
