/** Finds the members that may not have applied what the cluster has committed, such as a revocation. */

import { setTimeout as delay } from 'node:timers/promises';
import { onHubError } from '../../core/base/errors';
import { CONFIRM_TIMEOUT_MS } from '../engine/freshness';
import type { MemberDirectory } from './member-directory';
import { type Member, parseNodeInfo } from './member-status';
import type { Replica } from './replica';

const POLL_MS = 20;

/** @returns the addresses of the members that haven't confirmed in time, which may include this node's */
export async function findUnconfirmedNodes(replica: Replica, directory: MemberDirectory): Promise<readonly string[]> {
  const deadline = performance.now() + CONFIRM_TIMEOUT_MS;
  const timeout = delay(CONFIRM_TIMEOUT_MS, undefined, { ref: false });
  const index = await Promise.race([replica.readCommitIndex(), timeout]);

  const confirms = async ({ id }: Member): Promise<boolean> => {
    if (index === undefined) return false;
    if (id === directory.identity.node) return replica.waitApplied(index, deadline - performance.now());
    while (performance.now() < deadline) {
      const info = parseNodeInfo((await directory.request(id, 'info', {}, [], deadline - performance.now())).head);
      if (info.state !== 'member') return false;
      if (info.applied >= index) return true;
      await delay(POLL_MS);
    }
    return false;
  };

  const members = directory.listMembers();
  const results = await Promise.all(members.map((member) => confirms(member).catch(onHubError(() => false))));
  return members.filter((_, position) => results[position] !== true).map(({ address }) => address);
}
