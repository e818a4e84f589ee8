/** Changes a project's rules the way that the CLI's commands do. */

import type { FetchContext } from '../../../core/client/follow/hub-source';
import { PERSON_POLICY } from '../../../core/client/operations/change';
import { type RuleChange, type Checkout, openCheckout } from '../../../core/client/operations/checkout';

export const openRuleCheckout = ({ paths, env, signal }: FetchContext): Promise<Checkout> =>
  openCheckout(paths, { env, signal, tool: 'vscode' }, PERSON_POLICY);

/**
 * Makes a change, and reports adoption to the hub.
 * @returns warnings for the user
 */
export async function changeRules(context: FetchContext, change: RuleChange): Promise<string[]> {
  const checkout = await openRuleCheckout(context);
  const { warnings } = await checkout.changeRules(change);
  return [...warnings, ...(await checkout.reportAdoption())];
}
