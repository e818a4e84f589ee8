/** Shares the new rule for `ctx add rule --share`. */

import { HubError, onHubError } from '../../../core/base/errors';
import { REQUEST_TIMEOUT_MS } from '../../../core/base/limits';
import type { ProgramIo } from '../../../core/base/program-io';
import { type ShareOutcome, toError } from '../../../core/client/operations/change';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { requireConnection } from '../../../core/client/state/connection-file';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { toRuleEntryId } from '../../../core/model/entry/rule-id';
import { openCommandCheckout } from '../../common/open-checkout';

/** @throws HubError `not_shared` if the project isn't connected */
export async function shareAddedRule(
  paths: ProjectPaths,
  name: string,
  io: ProgramIo,
): Promise<ShareOutcome | undefined> {
  const id = `rule:${name}`;
  await requireConnection(paths, io.env).catch(
    onHubError((cause) => {
      const advice = `Then run "ctx share --id ${id}".`;
      throw new HubError('not_shared', `The rule is saved, but wasn't shared. ${cause.message}`, { cause, advice });
    }),
  );
  const checkout = await openCommandCheckout(paths, io);
  // A teammate may have shared a rule with this name.
  await checkout.receive(REQUEST_TIMEOUT_MS);
  const plan = await checkout.plan({ kind: 'share', ids: [toRuleEntryId(name, sha256Hex)], isDeliberate: true });
  const refusal = plan.steps[0]?.refusal;
  if (refusal !== undefined) throw toError(refusal);
  return (await checkout.apply(plan)).outcomes[0];
}
