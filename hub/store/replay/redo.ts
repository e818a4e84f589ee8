/** Lists the changes that a restore couldn't replay, which the operator must redo or check. */

import { getPersonName, repositoryClientName } from '../../../core/model/protocol/roles';
import { DISABLED_DIGEST, isPlaceholderDigest } from '../../state/access-rows';
import type { ClientTable } from '../../state/client-table';
import type { ClientRecord, PersonRecord } from '../../state/records';

/**
 * A change that the operator must redo or check. docs/reference/protocol/hub-storage.md#recovery-records describes the
 * codes.
 */
export interface RedoItem {
  readonly code:
    | 'confirm_access'
    | 'no_audit_log'
    | 'audit_log_ends'
    | 'audit_log_gap'
    | 'audit_log_corrupt'
    | 'audit_log_legacy'
    | 'audit_log_conflict'
    | 'tokens_disabled'
    | 'client_token'
    | 'repository_token'
    | 'agent_token'
    | 'machine_token'
    | 'invitation'
    | 'link'
    | 'mirror'
    | 'chat'
    | 'identity'
    | 'read_limits'
    | 'mark'
    | 'erased_lines'
    | 'admin_token'
    | 'hub_key';
  /** The affected client, user, entry or file. */
  readonly subject?: string;
  readonly message: string;
}

export const createLinkRedoItem = (project: string): RedoItem => ({
  code: 'link',
  subject: project,
  message: `Link the repository of ${project} again, if it should still be linked: ctx hub link ${project}`,
});

function getClientRedoItem({ id, client, project, person, link }: ClientRecord): RedoItem {
  if (link !== undefined) return createLinkRedoItem(project);
  if (client === repositoryClientName(project)) {
    const message = `Create a new token for the repository ${project}: ctx hub invite --repository ${project}`;
    return { code: 'repository_token', subject: project, message };
  }
  const userName = person ?? getPersonName(client);
  const message = `Ask ${userName} to register ${client} again in the project ${project}: ctx connection register`;
  return { code: 'client_token', subject: id, message };
}

function getMachineRedoItem({ name, identity }: PersonRecord, machine: PersonRecord['machines'][number]): RedoItem {
  const subject = `${name}@${machine.name}`;
  if (machine.is_agent === true)
    return { code: 'agent_token', subject, message: `Create a new agent token: ctx hub invite ${name} --agent` };

  const isBrowser = machine.is_browser === true;
  if (identity === undefined) {
    const option = isBrowser ? ' --browser' : '';
    return { code: 'machine_token', subject, message: `Invite ${subject} again: ctx hub invite ${name}${option}` };
  }
  const place = isBrowser ? 'in the web UI.' : `on ${machine.name}: ctx join`;
  return { code: 'machine_token', subject, message: `Ask ${name} to sign in again ${place}` };
}

function listPersonRedoItems(person: PersonRecord, now: string): readonly RedoItem[] {
  const { name, machines, invitations, identity } = person;
  const redoItems = machines.filter(isPlaceholderDigest).map((machine) => getMachineRedoItem(person, machine));

  if (identity?.is_unconfirmed === true) {
    const message = `Let ${name} sign in again, if they should still have access: ctx hub identity ${name} <subject>`;
    redoItems.push({ code: 'identity', subject: name, message });
  }

  const hasOpenInvitation = invitations
    .filter(isPlaceholderDigest)
    .some(({ used: redemption, expires_at }) => redemption === undefined && expires_at > now);
  if (hasOpenInvitation) {
    const message = `Replace the open invitation for ${name}, if it is still needed: ctx hub invite ${name}`;
    redoItems.push({ code: 'invitation', subject: name, message });
  }
  return redoItems;
}

const needsNewToken = (record: ClientRecord): boolean =>
  isPlaceholderDigest(record) && record.revoked_at === undefined && record.mirror === undefined;

function toRestoredRecord(record: ClientRecord, now: string): ClientRecord {
  let restored = record;
  if (isPlaceholderDigest(record)) restored = { ...restored, token_digest: DISABLED_DIGEST };
  // The audit log doesn't record CI jobs, so any ID token issued before now may have been used already.
  if (record.link !== undefined) restored = { ...restored, jobs: [], jobs_after: now };
  // Mark the last pass as failed, because the restored log may lack what that pass published.
  if (record.mirror !== undefined) restored = { ...restored, last_pass: { has_failed: true } };
  return restored;
}

/**
 * Removes machines and invitations whose tokens are unusable, and lists the tokens to replace. Clients and users are
 * kept so that their read limits apply to the replacement tokens.
 */
export function dropUnusableTokens(
  { version, records, people }: ClientTable,
  now: string,
): { readonly table: ClientTable; readonly redoItems: readonly RedoItem[] } {
  const activePeople = people.filter(({ removed_at }) => removed_at === undefined);
  const redoItems = [
    ...activePeople.flatMap((person) => listPersonRedoItems(person, now)),
    ...records.filter(needsNewToken).map(getClientRedoItem),
  ];

  const table = {
    version,
    records: records.map((record) => toRestoredRecord(record, now)),
    people: people.map((person) => ({
      ...person,
      machines: person.machines.filter((machine) => !isPlaceholderDigest(machine)),
      invitations: person.invitations.filter((invitation) => !isPlaceholderDigest(invitation)),
    })),
  };
  return { table, redoItems };
}
