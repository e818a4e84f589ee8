/** Lists the names that a text can mention, for those who may see them. */

import { HubError } from '../../core/base/errors';
import { getPersonName, isPersonName } from '../../core/model/protocol/roles';
import type { Identity } from './authenticator';
import type { HubContext } from './hub-context';

/**
 * Lists the users who have joined and haven't been removed, in alphabetical order. Agents, CI jobs and mirrors aren't
 * users.
 * @throws HubError `forbidden` if the caller has read limits or awaits approval. The names would tell such a caller who
 * works on the projects that are hidden from them.
 */
export function listUserNames({ auth, engine }: HubContext, caller: Identity): string[] {
  const filter = auth.getReadFilter(caller);
  if (filter.types !== undefined || filter.origins !== undefined) {
    throw new HubError('forbidden', 'Only an approved user without read limits can list the names of users.');
  }

  const names = new Set<string>();
  for (const person of engine.clients.table.people) {
    const hasJoined = person.machines.some((machine) => machine.is_agent !== true);
    if (hasJoined && person.removed_at === undefined) names.add(person.name);
  }
  // The hub's administrator connects projects without an invitation, and so has only clients.
  for (const record of engine.clients.list()) {
    const name = record.person ?? getPersonName(record.client);
    const isActive = record.revoked_at === undefined && record.access?.pending !== true;
    if (isActive && isPersonName(name)) names.add(name);
  }
  return [...names].sort();
}
