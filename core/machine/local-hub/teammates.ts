/** Finds out who else relies on the hub on this machine. */

import path from 'node:path';
import * as z from 'zod';
import { tryParseJson } from '../../base/try-parse-json';
import { toUserAndMachine } from '../../model/entry/entry';
import { isLoopbackHost, parseHubAddress } from '../../model/protocol/hub-address';
import type { DeepReadonly } from '../../model/protocol/responses';
import { getPersonName, parseRepositoryInvitee } from '../../model/protocol/roles';
import { readRegularFile } from '../files/regular-file';
import { getMachineName } from '../machine-name';
import { readHubHistory } from './hub-history';

const recordSchema = z.object({
  id: z.string(),
  client: z.string(),
  person: z.string().optional(),
  revoked_at: z.string().optional(),
  mirror: z.unknown().optional(),
});
const personSchema = z.object({
  name: z.string(),
  machines: z.array(z.object({ id: z.string(), name: z.string() })),
  invitations: z.array(
    z.object({ expires_at: z.string(), used: z.object({ from: z.string(), machine: z.string() }).optional() }),
  ),
});
const fileSchema = z.object({ clients: z.array(recordSchema), people: z.array(personSchema).default([]) });

/** The parts of a hub's client table that matter here. */
export type Members = DeepReadonly<{ records: z.infer<typeof recordSchema>[]; people: z.infer<typeof personSchema>[] }>;

/** Reads the table from the data directory. A missing or corrupt file has no members, and the hub reports the latter. */
export async function readMembers(dataDir: string): Promise<Members> {
  const text = (await readRegularFile(path.join(dataDir, 'clients.json')))?.bytes.toString('utf8') ?? '';
  const { clients = [], people = [] } = fileSchema.safeParse(tryParseJson(text)).data ?? {};
  return { records: clients, people };
}

/** Lists the active clients that belong to no user, and are named after another machine or a repository's CI job. */
function listOutsideClients({ records }: Members): Members['records'] {
  const thisMachine = getMachineName();
  const isOutside = (client: string): boolean =>
    client.includes('@') && !toUserAndMachine(client).endsWith(`@${thisMachine}`);
  // A mirror's client is the hub itself.
  return records.filter(({ client, person, revoked_at, mirror }) => {
    const isMirror = mirror !== undefined;
    return person === undefined && revoked_at === undefined && !isMirror && isOutside(client);
  });
}

/** Whether anyone has joined the hub, or still can with an invitation. */
export const hasTeammates = (members: Members): boolean =>
  listOutsideClients(members).length > 0 ||
  members.people.some(
    ({ machines, invitations }) =>
      machines.length > 0 ||
      invitations.some(({ used, expires_at }) => used === undefined && Date.parse(expires_at) > Date.now()),
  );

/**
 * Reads the hub's history.
 * @returns a function that names the current users who came from other machines
 */
export async function loadRemoteUsers(dataDir: string): Promise<(members: Members) => readonly string[]> {
  // The hub doesn't record where a registration came from, but one from another machine needed an open hub.
  const registeredWhileOpen = new Set<string>();
  const signedInRemotely = new Set<string>();
  let isOpen = false;
  for (const line of await readHubHistory(dataDir)) {
    if (line.event === 'hub_start') isOpen = !isLoopbackHost(parseHubAddress(line.address).host);
    else if (line.event === 'register') {
      if (isOpen) registeredWhileOpen.add(line.client_id);
    } else if (!isLoopbackHost(line.from)) signedInRemotely.add(`${line.by}@${line.machine}`);
  }

  const isRemote = ({ name, machines, invitations }: Members['people'][number]): boolean =>
    machines.some(
      (machine) =>
        signedInRemotely.has(`${name}@${machine.name}`) ||
        // An operator on this machine redeems an agent's invitation, which is recorded as "this machine".
        invitations.some(
          // Only an IP address has a period or a colon.
          ({ used }) => used?.machine === machine.id && /[.:]/.test(used.from) && !isLoopbackHost(used.from),
        ),
    );
  const getName = (client: string): string => {
    const project = parseRepositoryInvitee(client);
    return project === undefined ? getPersonName(client) : `the CI jobs of ${project}`;
  };

  return (members) => {
    const names = new Set(members.people.filter(isRemote).map(({ name }) => name));
    for (const { id, client } of listOutsideClients(members))
      if (registeredWhileOpen.has(id)) names.add(getName(client));
    return [...names];
  };
}
