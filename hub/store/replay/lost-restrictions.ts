/**
 * Finds the access changes that a database has lost, by comparing it with one hub's audit log. Only changes that take
 * something away are returned. Unlike a restore's replay, this never prefers the log, because operators may have made
 * other changes since the loss, which this hub hasn't seen.
 */

import { isDeepStrictEqual } from 'node:util';
import { formatAuthor } from '../../../core/model/entry/untrusted-text';
import { isWithin, type ReadLimits } from '../../../core/model/protocol/read-access';
import { includesRole } from '../../../core/model/protocol/roles';
import { type AccessRow, DISABLED_DIGEST, indexRowsById, isPersonRow } from '../../state/access-rows';
import type { ClientTable } from '../../state/client-table';
import type { Command } from '../../state/commands';
import type { ClientRecord, PersonRecord } from '../../state/records';
import { findSharedItem } from '../../state/shared-items';
import type { StateRecord } from './state-records';

export interface LostRestriction {
  /** Empty for limits that share nothing with the table's, because repeating them would also grant something. */
  readonly commands: readonly Command[];
  /** Such as `removed bob`. */
  readonly description: string;
  /**
   * Set for a role or read limits, which an operator can also widen again: the result, for {@link RecordedLoss}. Tokens
   * need no such item: one that was taken away never comes back, except through a loss.
   */
  readonly item?: { readonly key: string; readonly value: unknown };
}

/** The key of the shared item that lists the latest {@link RecordedLoss}es, oldest first. */
export const LOSSES_KEY = 'database losses';
export type Settings = Readonly<Record<string, unknown>>;

/** What the hubs that found a loss tell those that return later. */
export interface RecordedLoss {
  /** When the first hub found it. */
  readonly at: string;
  /** The client table's version before that hub changed it. */
  readonly clientsVersion: number;
  /**
   * Every role and limit as the hubs left it. If the table has a different one, an operator has changed it since. Missing
   * until a hub has finished its repair.
   */
  readonly settings?: Settings;
}

export const listRecordedLosses = (table: ClientTable): readonly RecordedLoss[] =>
  (findSharedItem(table, LOSSES_KEY)?.value as readonly RecordedLoss[] | undefined) ?? [];

const toRoleKey = ({ name }: PersonRecord): string => `role ${name}`;
const toLimitsKey = (row: AccessRow): string => `limits ${isPersonRow(row) ? row.name : row.id}`;

export function listSettings(table: ClientTable): Settings {
  const settings: Record<string, unknown> = {};
  for (const row of indexRowsById(table).values()) {
    if (isPersonRow(row)) settings[toRoleKey(row)] = row.role;
    if (isPersonRow(row) || row.person === undefined) settings[toLimitsKey(row)] = getLimits(row);
  }
  return settings;
}

/** The states of one user or client that the audit log has, oldest first. */
type RowHistory<Row> = readonly Row[];

function indexHistories(records: readonly StateRecord[]): ReadonlyMap<string, RowHistory<AccessRow>> {
  const histories = new Map<string, AccessRow[]>();
  for (const { changes } of records) {
    for (const [id, row] of changes) {
      const history = histories.get(id) ?? [];
      if (row !== undefined) history.push(row);
      histories.set(id, history);
    }
  }
  return histories;
}

function findRevocation(client: ClientRecord, history: RowHistory<ClientRecord>, at: string): LostRestriction[] {
  const wasRevoked = history.some((row) => row.revoked_at !== undefined && row.token_digest === client.token_digest);
  // The mirrors are paused instead.
  if (!wasRevoked || client.mirror !== undefined) return [];
  const description = `revoked ${formatAuthor(client.client)} in ${client.project}`;
  return [{ commands: [{ kind: 'revoke', clientId: client.id, at }], description }];
}

const listTokenIds = ({ machines, invitations }: PersonRecord): string[] =>
  [...machines, ...invitations].map(({ id }) => id);

function findRemovals(person: PersonRecord, history: RowHistory<PersonRecord>, at: string): LostRestriction[] {
  const { name, machines } = person;
  const lastRow = history.at(-1);
  const knownIds = new Set(history.flatMap(listTokenIds));
  // A token that this hub has never seen shows that the user was invited again. A user without tokens may be new too.
  const tokenIds = listTokenIds(person);
  const hasOnlyOldTokens = tokenIds.length > 0 && tokenIds.every((id) => knownIds.has(id));
  const isSameAccount = person.identity !== undefined && isDeepStrictEqual(person.identity, history.at(-2)?.identity);
  if (lastRow?.removed_at !== undefined && (hasOnlyOldTokens || (tokenIds.length === 0 && isSameAccount)))
    return [{ commands: [{ kind: 'remove', name, at }], description: `removed ${name}` }];

  const lastIds = new Set(lastRow?.machines.map(({ id }) => id));
  const removedMachines = machines.filter(({ id }) => knownIds.has(id) && !lastIds.has(id));
  return removedMachines.map(({ name: machine }) => ({
    commands: [{ kind: 'remove', name, machine, at }],
    description: `removed ${name}@${machine}`,
  }));
}

/**
 * Finds the open invitations that were used or canceled. No command ends only an invitation, so a machine without a token
 * uses it up, and is then removed.
 */
function findEndedInvitations(person: PersonRecord, history: RowHistory<PersonRecord>, at: string): LostRestriction[] {
  const { name } = person;
  const knownIds = new Set(history.flatMap(listTokenIds));
  const lastInvitations = history.at(-1)?.invitations ?? [];
  const stillOpenIds = new Set(lastInvitations.filter(({ used }) => used === undefined).map(({ id }) => id));

  const restrictions: LostRestriction[] = [];
  for (const { id, used, expires_at } of person.invitations) {
    const isOpen = used === undefined && Date.parse(expires_at) > Date.parse(at);
    if (!isOpen || !knownIds.has(id) || stillOpenIds.has(id)) continue;

    const machine = { id, name: `ended-${id}`, token_digest: DISABLED_DIGEST, joined_at: at };
    const commands: Command[] = [
      { kind: 'join', invitationId: id, machine, from: 'a machine that the database has lost' },
      { kind: 'remove', name, machine: machine.name, at },
    ];
    restrictions.push({ commands, description: `ended an invitation for ${name}` });
  }
  return restrictions;
}

/** Whether the table has a setting from before the last change that this hub saw, and no operator has set it since. */
function isSettingLost<Row>(
  losses: readonly RecordedLoss[],
  key: string,
  history: RowHistory<Row>,
  getSetting: (row: Row) => unknown,
  setting: unknown,
): boolean {
  const lastIndex = history.findLastIndex((row) => isDeepStrictEqual(getSetting(row), setting));
  if (lastIndex === -1 || lastIndex === history.length - 1) return false;
  return losses.every(({ settings }) => settings === undefined || isDeepStrictEqual(settings[key], setting));
}

function findDemotion(
  losses: readonly RecordedLoss[],
  person: PersonRecord,
  history: RowHistory<PersonRecord>,
): LostRestriction[] {
  const { name } = person;
  const role = history.at(-1)?.role ?? person.role;
  const key = toRoleKey(person);
  if (includesRole(role, person.role) || !isSettingLost(losses, key, history, (row) => row.role, person.role))
    return [];
  return [
    { commands: [{ kind: 'role', name, role }], description: `made ${name} a ${role}`, item: { key, value: role } },
  ];
}

function getLimits({ access }: AccessRow): ReadLimits {
  const { types, origins } = access ?? {};
  return { ...(types && { types }), ...(origins && { origins }) };
}

function keepAllowed<T>(names: readonly T[] | undefined, allowed: readonly T[] | undefined): readonly T[] | undefined {
  if (names === undefined || allowed === undefined) return names ?? allowed;
  const keptNames = names.filter((name) => allowed.includes(name));
  // A limit can't be empty.
  return keptNames.length > 0 ? keptNames : undefined;
}

function findNarrowing(
  losses: readonly RecordedLoss[],
  row: AccessRow,
  history: RowHistory<AccessRow>,
): LostRestriction[] {
  const [id, name] = isPersonRow(row) ? [row.name, row.name] : [row.id, row.client];
  const limits = getLimits(row);
  const lastLimits = getLimits(history.at(-1) ?? row);
  const key = toLimitsKey(row);
  if (isWithin(limits, lastLimits) || !isSettingLost(losses, key, history, getLimits, limits)) return [];

  const types = keepAllowed(limits.types, lastLimits.types) ?? limits.types;
  const origins = keepAllowed(limits.origins, lastLimits.origins) ?? limits.origins;
  const value = { ...(types && { types }), ...(origins && { origins }) };
  const command = { kind: 'grant', clientId: id, access: { limits: value } } as const;
  const restriction = { description: `limited what ${name} reads`, item: { key, value } };

  const restrictions: LostRestriction[] = [];
  if (!isDeepStrictEqual(value, limits)) restrictions.push({ ...restriction, commands: [command] });
  if (!isWithin(value, lastLimits)) restrictions.push({ ...restriction, commands: [] });
  return restrictions;
}

/**
 * @param records this hub's records, oldest first
 * @param losses those that other hubs have found since this one last ran
 */
export function findLostRestrictions(
  table: ClientTable,
  records: readonly StateRecord[],
  losses: readonly RecordedLoss[],
  at: string,
): LostRestriction[] {
  const histories = indexHistories(records);
  // Invitations are ended first, because removing the user who issued one deletes it.
  const endedInvitations: LostRestriction[] = [];
  const restrictions: LostRestriction[] = [];
  // The clients come before the users, which matters because removing a user also revokes their clients.
  for (const [id, row] of indexRowsById(table)) {
    // An ID names either a user or a client, so its history has rows of the same kind.
    const history = histories.get(id) ?? [];
    if (isPersonRow(row) && row.removed_at === undefined) {
      const personHistory = history as RowHistory<PersonRecord>;
      if (personHistory.at(-1)?.removed_at === undefined)
        restrictions.push(...findDemotion(losses, row, personHistory), ...findNarrowing(losses, row, history));
      endedInvitations.push(...findEndedInvitations(row, personHistory, at));
      restrictions.push(...findRemovals(row, personHistory, at));
    } else if (!isPersonRow(row) && row.revoked_at === undefined) {
      // A user's limits apply to all of their clients.
      if (row.person === undefined) restrictions.push(...findNarrowing(losses, row, history));
      restrictions.push(...findRevocation(row, history as RowHistory<ClientRecord>, at));
    }
  }
  return [...endedInvitations, ...restrictions];
}
