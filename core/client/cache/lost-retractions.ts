/**
 * Tells a restored hub of this folder's retractions that it has lost. Without the audit log, nobody else can.
 *
 * `sync-session.ts` calls this at the start of each session. The "ledger" is this folder's list of what the hub has
 * acknowledged.
 */

import { HubError, onHubError } from '../../base/errors';
import { shellCommand } from '../../base/shell-quote';
import type { Outbox } from '../outbox/outbox';
import { getErasure, type Ledger, type SharedRecord } from '../outbox/share-ledger';
import type { HubSession } from '../transport/hub-session';
import { readRetractedIds } from '../transport/mark-pages';

interface HandBackOptions {
  readonly project: string;
  /** How far this project has followed the hub's current log. */
  readonly confirmedSequence: number;
  readonly shouldSend: boolean;
  readonly log: (message: string) => void;
}

/** Another project on the machine may have noticed the restore first, and refilled the shared cache. */
const mayBeLost = (record: SharedRecord, confirmedSequence: number): boolean =>
  record.unconfirmed === true || (getErasure(record)?.is_own === true && record.sequence > confirmedSequence);

function describeRefusal(id: string, error: HubError): string {
  return `The hub has lost your retraction of entry ${id}, so readers may get its text. ctx will try again. ${error.message}`;
}

/** @returns whether the hub has taken the request */
async function retractAgain(session: HubSession, record: SharedRecord, options: HandBackOptions): Promise<boolean> {
  const { project, log } = options;
  const { id } = record;
  const { type } = getErasure(record) ?? record;
  const report = await session
    .request({ kind: 'retract_again', id, type }, 'marked')
    .catch(onHubError((error) => error));
  if (report instanceof HubError) {
    log(describeRefusal(id, report));
    return false;
  }

  if (report.others.length > 0) {
    const advice = `If it has the text that you retracted, ask an operator to run: ${shellCommand`ctx hub redact ${`${project}/${id}`}`}`;
    log(`Another user has shared entry ${id} since the hub was restored. ${advice}`);
  } else if (report.count > 0) log(`Retracted entry ${id} again, because the hub had lost that.`);
  if (report.warning !== undefined) log(report.warning);
  return true;
}

export async function handBackRetractions(
  session: HubSession,
  outbox: Outbox,
  ledger: Ledger,
  options: HandBackOptions,
): Promise<void> {
  const records = [...ledger.values()].filter((record) => mayBeLost(record, options.confirmedSequence));
  if (records.length === 0) return;

  const retractedIds = await readRetractedIds(session, options.project);
  const lostRecords = records.filter(({ id }) => !retractedIds.has(id));
  const confirmedIds = records.map(({ id }) => id).filter((id) => retractedIds.has(id));
  // Record them first, so that a refusal or a crash leaves them for the next session.
  await outbox.setUnconfirmed(
    lostRecords.map(({ id }) => id),
    true,
  );
  for (const record of options.shouldSend ? lostRecords : []) {
    if (await retractAgain(session, record, options)) confirmedIds.push(record.id);
  }
  await outbox.setUnconfirmed(confirmedIds, false);
}
