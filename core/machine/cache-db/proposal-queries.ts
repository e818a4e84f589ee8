/** Finds the proposals that were decided, and that may concern a user. */

import { getPersonName } from '../../model/entry/entry';
import type { Recipient } from '../../model/lifecycle/audience';
import type { VersionName } from '../../model/lifecycle/lifecycle';
import type { Sqlite } from '../database/sqlite';
import { RECEIVED_TIME } from './feed-conditions';
import { fromIndex } from './partial-indexes';
import type { ReplyRange } from './reply-queries';
import { IN_LIST } from './reply-table';

/**
 * Selects the newest version of each entry that was a proposal, if the user wrote that, was mentioned by name or has
 * replied, and if the entry has changed within the range.
 */
export function selectDecidedProposals(
  sql: Sqlite,
  { client, names }: Pick<Recipient, 'client' | 'names'>,
  { afterSequence, since }: ReplyRange,
): VersionName[] {
  const person = getPersonName(client);
  const proposals = `select origin, newest ${fromIndex('proposed')} and newest is not null and (
    id in (select version_id from mentions where name ${IN_LIST})
    or id in (select version_id from replies indexed by replies_by_version where person = ?)
    or instr(line, ?))`;
  const query = `select distinct entries.origin, id from (${proposals}) proposals
    cross join entries on id = proposals.newest and +entries.origin = proposals.origin
    where sequence > ? and ${RECEIVED_TIME} >= ?`;
  const rows = sql.all(query, JSON.stringify(names), person, `"client":"${person}@`, afterSequence, since);
  return rows.map((row) => ({ origin: String(row['origin']), id: String(row['id']) }));
}
