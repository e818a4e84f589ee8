/** Keeps a repository from taking the project name of another. */

import { HubError } from '../../core/base/errors';
import type { NameCheck, RepositoryIdentity } from '../../core/model/protocol/repository-identity';
import type { LogEngine } from '../engine/log-engine';
import type { ClientRecord } from '../state/records';

/** `other_remote` may also be a fork, or the same repository after a move. */
type Comparison = 'same' | 'different' | 'other_remote' | 'unknown';

function compare(identity: RepositoryIdentity, record: ClientRecord, check: NameCheck): Comparison {
  const repository = record.repository ?? record.mirror?.repository;
  if (identity.repository !== undefined && repository !== undefined)
    return identity.repository === repository ? 'same' : 'different';

  if (identity.remote !== undefined && identity.remote === record.remote) return 'same';
  if (check === 'by_history') return 'unknown';

  const hasOtherRemote = identity.remote !== undefined && record.remote !== undefined;
  if (identity.has_no_commits !== true) return hasOtherRemote ? 'other_remote' : 'unknown';

  // A repository without commits is no fork or copy, so only its remote could link it to the project.
  const isUnrelated = identity.remote === undefined && (repository ?? record.remote) !== undefined;
  return hasOtherRemote || isUnrelated ? 'different' : 'unknown';
}

/**
 * Revoked clients count too, because their entries and followers remain.
 * @throws HubError `id_conflict` if other repositories have had the project's name, and this one never has
 */
export async function checkNameIsFree(
  engine: LogEngine,
  project: string,
  identity: RepositoryIdentity,
  check: NameCheck,
): Promise<void> {
  await engine.catchUp();
  const records = engine.clients.list().filter((record) => record.project === project);
  const comparisons = records.map((record) => compare(identity, record, check));

  if (comparisons.includes('same')) return;
  if (comparisons.includes('different')) throw new HubError('id_conflict', `Another repository is named ${project}.`);
  if (comparisons.includes('other_remote'))
    throw new HubError('id_conflict', `A repository with another remote is named ${project}.`, {
      subcode: 'other_remote',
    });
}
