/**
 * Replays audit events that no `access_state` record covers, such as those in the oldest logs. These events lack
 * detail, so replay disables every token that an event might have invalidated.
 */

import { HubError } from '../../../core/base/errors';
import { isEntryType } from '../../../core/model/entry/entry';
import type { ReadLimits } from '../../../core/model/protocol/read-access';
import type { AuditLine } from '../../../core/model/protocol/responses';
import { isRole, getPersonName, repositoryClientName } from '../../../core/model/protocol/roles';
import { limitsSchema } from '../../../core/model/protocol/schemas';
import { MAX_VALUE_LENGTH } from '../../monitoring/audit-log';
import { DISABLED_DIGEST } from '../../state/access-rows';
import { type ClientTable, withGranted, withRegistered, withRevoked } from '../../state/client-table';
import { commandSchema } from '../../state/commands';
import { findAccountOwner, withIdentity } from '../../state/identities';
import { withArchived, withMirror } from '../../state/mirrors';
import { withInvited, withoutPerson, withRole } from '../../state/people';
import {
  accountSchema,
  invitationSchema,
  type PersonRecord,
  personSchema,
  storedRecordSchema,
} from '../../state/records';
import { restrictReads, withUnconfirmedIdentity } from '../../state/restrict-access';
import { getTextField } from './audit-history';
import { createLinkRedoItem, type RedoItem } from './redo';

/** The placeholder ID for a token that an event mentions but doesn't identify. */
const UNKNOWN_ID = '0'.repeat(16);

/** The assumed maximum delay between a request and its audit event. */
const MAX_REQUEST_MS = 60_000;

/**
 * Parses the output of `formatReadLimits`. The audit log truncates long values, so the text may end in the middle of a
 * project name.
 */
function parseLimits(text: string): ReadLimits {
  const completeText = text.length < MAX_VALUE_LENGTH ? text : text.slice(0, text.lastIndexOf(','));
  const parseList = (name: string): string[] | undefined =>
    new RegExp(`${name}: ([^;]+)`).exec(completeText)?.[1]?.split(', ');
  return { types: parseList('types')?.filter(isEntryType), origins: parseList('origins') };
}

export class EventReplay {
  readonly redoItems: RedoItem[] = [];

  constructor(public table: ClientTable) {}

  apply(line: AuditLine): void {
    const [id = '', name = '', role = ''] = ['client_id', 'person', 'role'].map((field) => getTextField(line, field));

    if (line.event === 'revoke' || line.event === 'unmirror') this.applyChange(withRevoked(this.table, id, line.at));
    if (line.event === 'role' && isRole(role)) this.applyChange(withRole(this.table, name, role));
    if (line.event === 'remove') this.remove(name, getTextField(line, 'machine'), line.at);
    if (line.event === 'grant') this.grant(id, line);
    if (line.event === 'approve') this.applyGrant(id, { approve: true });
    if (line.event === 'register') this.register(id, line);
    if (line.event === 'mirror') this.mirror(id, line);
    if (line.event === 'archive') this.table = withArchived(this.table, { clientId: id, at: line.at });
    if (line.event === 'invite') this.invite(name, line);
    if (line.event === 'join') this.join(line);
    if (line.event === 'link') this.redoItems.push(createLinkRedoItem(getTextField(line, 'project') ?? ''));
    if (line.event === 'sign_in' || line.event === 'identity') this.linkAccount(line);
  }

  /** Applies a change. Errors are ignored: they mean that the table has no matching client or user. */
  private applyChange(change: ClientTable | HubError): void {
    if (!(change instanceof HubError)) this.table = change;
  }

  private findPerson(name: string | undefined): PersonRecord | undefined {
    return this.table.people.find((person) => person.name === name);
  }

  private updatePerson(name: string | undefined, update: (person: PersonRecord) => PersonRecord): void {
    const people = this.table.people.map((person) => (person.name === name ? update(person) : person));
    this.table = { ...this.table, people };
  }

  private remove(name: string, machine: string | undefined, time: string): void {
    const person = this.findPerson(name);
    // The name may have been reused by a newer user or machine.
    if (person !== undefined && person.created_at > time) return;
    if (person?.machines.some((candidate) => candidate.name === machine && candidate.joined_at > time) === true) return;

    this.applyChange(withoutPerson(this.table, { name, machine, at: time }));
    for (const { id, client, created_at } of this.table.records) {
      const isRemoved = machine === undefined ? getPersonName(client) === name : client === `${name}@${machine}`;
      if (isRemoved && created_at <= time) this.applyChange(withRevoked(this.table, id, time));
    }
  }

  private grant(id: string, line: AuditLine): void {
    const text = getTextField(line, 'limits') ?? '';
    const all = line['all'] === 'true' ? true : undefined;
    const limits = limitsSchema.safeParse({ ...parseLimits(text), all }).data;
    const isApplied = limits !== undefined && this.applyGrant(id, { limits });

    const mayBeTruncated = text.length >= MAX_VALUE_LENGTH;
    if (isApplied && !mayBeTruncated) return;
    const message = `Set the read limits of ${id} again (the audit log has "${text}"): ctx hub client grant ${id}`;
    this.redoItems.push({ code: 'read_limits', subject: id, message });
  }

  /** @returns whether the table accepted the change */
  private applyGrant(id: string, change: Parameters<typeof withGranted>[2]): boolean {
    const result = withGranted(this.table, id, change);
    if (result instanceof HubError) return false;
    this.table = result.table;
    return true;
  }

  /**
   * Replays a registration, which replaces the client's previous token. The new client is added without a usable token
   * so that later events can refer to it.
   */
  private register(id: string, line: AuditLine): void {
    const { by, project = '', client, at } = line;
    const existingRecord = this.table.records.find((record) => record.id === id);
    const isRepository = client === repositoryClientName(String(project));
    // The event doesn't record whether the user may read this project.
    const owner = by === 'admin' || isRepository ? {} : { person: by, is_guest: true };

    const record = storedRecordSchema.safeParse({
      ...(existingRecord ?? owner),
      ...(isRepository && { access: { origins: [project] } }),
      id,
      project,
      client,
      token_digest: DISABLED_DIGEST,
      created_at: at,
    }).data;
    if (record !== undefined) this.table = withRegistered(this.table, record);
  }

  private mirror(id: string, { project, branch, at }: AuditLine): void {
    const fields = { kind: 'mirror', id, project, source: { branch }, at };
    const command = commandSchema.safeParse(fields).data;
    if (command?.kind === 'mirror') this.table = withMirror(this.table, command);
  }

  /**
   * Replays an invitation. A new user takes ownership of existing clients registered under that user's name, and those
   * clients inherit the user's role.
   */
  private invite(name: string, line: AuditLine): void {
    const { at: created_at, expires_at } = line;
    const token = { id: UNKNOWN_ID, token_digest: DISABLED_DIGEST, created_at, expires_at };
    const invitation = invitationSchema.safeParse(token).data;
    const role = personSchema.shape.role.safeParse(line['role']).data;
    if (invitation === undefined || !personSchema.shape.name.safeParse(name).success) return;

    if (this.findPerson(name) !== undefined) {
      this.updatePerson(name, (person) => ({ ...person, invitations: [...person.invitations, invitation] }));
      return;
    }

    this.applyChange(withInvited(this.table, { name, role, invitation }));
    // A new user inherits the read limits of the operator who invited them.
    const limits = this.findPerson(getTextField(line, 'by'))?.access;
    this.updatePerson(name, (person) => restrictReads(person, limits));
    const records = this.table.records.map((record) =>
      record.person === name ? restrictReads(record, limits) : record,
    );
    this.table = { ...this.table, records };
  }

  /**
   * Replays the link between a user and an account, so that the user's tokens expire and a later removal keeps the
   * account out. An event may be truncated or forged, so the account can't sign in until an operator confirms it.
   */
  private linkAccount(line: AuditLine): void {
    const name = personSchema.shape.name.safeParse(line['person'] ?? line['by']).data;
    const account = accountSchema.safeParse(line).data;
    const expires_at = getTextField(line, 'expires_at');
    if (name === undefined || account === undefined || expires_at === undefined) return;

    if (findAccountOwner(this.table, account)?.name !== name) {
      const { role = 'writer' } = this.findPerson(name) ?? {};
      this.applyChange(withIdentity(this.table, { name, role, account, expires_at, at: line.at }));
    }

    // This also covers the sign-in's nonce, which the event doesn't record.
    this.updatePerson(name, withUnconfirmedIdentity);
  }

  /** Replays a join. The event doesn't record which invitation was used, so all open invitations are disabled. */
  private join(line: AuditLine): void {
    const { at } = line;
    const name = getTextField(line, 'machine') ?? '';
    const earliestRequestTime = new Date(Date.parse(at) - MAX_REQUEST_MS).toJSON();

    this.updatePerson(getTextField(line, 'by'), (person) => {
      if (person.removed_at !== undefined || person.machines.some((machine) => machine.name === name)) return person;

      const openInvitations = person.invitations.filter(
        ({ used: redemption, expires_at }) => redemption === undefined && expires_at > earliestRequestTime,
      );
      const disabledInvitations = openInvitations
        .slice(1)
        .map((invitation) => ({ ...invitation, token_digest: DISABLED_DIGEST }));
      return {
        ...person,
        machines: [...person.machines, { id: UNKNOWN_ID, name, token_digest: DISABLED_DIGEST, joined_at: at }],
        invitations: [
          ...person.invitations.filter((invitation) => !openInvitations.includes(invitation)),
          ...disabledInvitations,
        ],
      };
    });
  }
}
