/** Lists the changes that a restore couldn't replay, which the operator must redo or check. */

import { getPersonName, repositoryClientName } from '../../../core/protocol/roles';
import { DISABLED_DIGEST, isPlaceholderDigest } from '../../state/access-rows';
import type { ClientTable } from '../../state/client-table';
import type { ClientRecord, PersonRecord } from '../../state/records';

/**
 * A change that the operator must redo or check. docs/reference/protocol/hub-storage.md#recovery-records describes the
 * codes.
 */
export interface RedoItem {
  readonly code:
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
    | 'identity'
    | 'read_limits'
    | 'mark'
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

function listPersonRedoItems(
  { name, machines, invitations, identity }: PersonRecord,
  now: string,
): readonly RedoItem[] {
  const redoItems = machines.filter(isPlaceholderDigest).map(({ name: machine, is_agent, is_browser }): RedoItem => {
    const subject = `${name}@${machine}`;
    const advice =
      identity === undefined
        ? `Invite ${subject} again: ctx hub invite ${name}${is_browser === true ? ' --browser' : ''}`
        : `Ask ${name} to sign in again ${is_browser === true ? 'in the web UI.' : `on ${machine}: ctx join`}`;
    return is_agent === true
      ? { code: 'agent_token', subject, message: `Create a new agent token: ctx hub invite ${name} --agent` }
      : { code: 'machine_token', subject, message: advice };
  });
  if (identity?.is_unconfirmed === true) {
    const message = `Let ${name} sign in again, if they should still have access: ctx hub identity ${name} <subject>`;
    redoItems.push({ code: 'identity', subject: name, message });
  }
  const hasOpenInvitation = invitations
    .filter(isPlaceholderDigest)
    .some(({ used: redemption, expires_at }) => redemption === undefined && expires_at > now);
  const message = `Replace the open invitation for ${name}, if it is still needed: ctx hub invite ${name}`;
  return hasOpenInvitation ? [...redoItems, { code: 'invitation', subject: name, message }] : redoItems;
}

/**
 * Removes machines and invitations whose tokens are unusable, and lists the tokens to replace. Clients and users are
 * kept so that their read limits apply to the replacement tokens.
 */
export function dropUnusableTokens(
  { version, records, people }: ClientTable,
  now: string,
): { readonly table: ClientTable; readonly redoItems: readonly RedoItem[] } {
  const redoItems = [
    ...people
      .filter(({ removed_at }) => removed_at === undefined)
      .flatMap((person) => listPersonRedoItems(person, now)),
    ...records
      .filter((record) => isPlaceholderDigest(record) && record.revoked_at === undefined && record.mirror === undefined)
      .map(getClientRedoItem),
  ];
  const table = {
    version,
    records: records
      .map((record) => (isPlaceholderDigest(record) ? { ...record, token_digest: DISABLED_DIGEST } : record))
      // The audit log has no jobs, so there is no telling which ID tokens were used since the backup.
      .map((record) => (record.link === undefined ? record : { ...record, jobs: [], jobs_after: now }))
      // The restored log may lack what the last pass published.
      .map((record) =>
        record.mirror === undefined ? record : { ...record, last_pass: { has_failed: true as const } },
      ),
    people: people.map((person) => ({
      ...person,
      machines: person.machines.filter((machine) => !isPlaceholderDigest(machine)),
      invitations: person.invitations.filter((invitation) => !isPlaceholderDigest(invitation)),
    })),
  };
  return { table, redoItems };
}
