/** Finds the tokens that a user or a machine has created for agents and CI jobs. Their creator may have kept a copy. */

import { isRepositoryClient } from '../../../core/model/protocol/roles';
import { matchesTarget, type RemovalTarget } from '../../state/people';
import type { ClientRecord } from '../../state/records';
import type { HubContext } from '../common/hub-context';

export interface CreatedTokens {
  readonly agents: readonly RemovalTarget[];
  readonly repositories: readonly ClientRecord[];
}

/** A linked or mirrored repository has no secret. */
const isRepositoryToken = (record: ClientRecord): boolean =>
  isRepositoryClient(record) &&
  record.revoked_at === undefined &&
  record.link === undefined &&
  record.mirror === undefined;

export async function findCreatedTokens(
  { engine, audit }: Pick<HubContext, 'engine' | 'audit'>,
  creators: readonly RemovalTarget[],
): Promise<CreatedTokens> {
  const isCreator = (client: string | undefined): boolean => creators.some((target) => matchesTarget(target, client));

  const agents: RemovalTarget[] = [];
  for (const { name, machines } of engine.clients.table.people) {
    for (const machine of machines)
      if (machine.is_agent === true && isCreator(machine.invited_by)) agents.push({ name, machine: machine.name });
  }

  // If a record doesn't name its creator, the audit log may. It names the user, so it can't rule out a machine.
  const tokens = engine.clients.list().filter(isRepositoryToken);
  const loggedAt = new Map<unknown, string>();
  if (tokens.some(({ created_by }) => created_by === undefined)) {
    for (const { name } of creators)
      for (const line of await audit.read({ person: name }))
        if (line.event === 'register' && line['by'] === name) loggedAt.set(line['client_id'], line.at);
  }
  // A token keeps its ID when someone replaces it.
  const repositories = tokens.filter(({ id, created_at, created_by }) =>
    created_by === undefined ? (loggedAt.get(id) ?? '') >= created_at : isCreator(created_by),
  );
  return { agents, repositories };
}
