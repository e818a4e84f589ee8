/** Tells which project a checkout belongs to, and keeps a repository from taking the name or the token of another. */

import { HubError } from '../../../core/base/errors';
import {
  type CheckoutMatch,
  CHECKOUT_MATCHES,
  type NameCheck,
  type RepositoryIdentity,
} from '../../../core/model/protocol/repository-identity';
import type { LogEngine } from '../../engine/log-engine';
import type { ClientRecord } from '../../state/records';

/** A fact that either side lacks is `unknown`, and so no difference. */
type Agreement = 'same' | 'different' | 'unknown';

function compareFacts(fact: string | undefined, other: string | undefined): Agreement {
  if (fact === undefined || other === undefined) return 'unknown';
  return fact === other ? 'same' : 'different';
}

const compareHistories = (identity: RepositoryIdentity, record: ClientRecord): Agreement =>
  compareFacts(identity.repository, record.repository ?? record.mirror?.repository);

const compareRemotes = (identity: RepositoryIdentity, record: ClientRecord): Agreement =>
  compareFacts(identity.remote, record.remote);

function findMatch(identity: RepositoryIdentity, record: ClientRecord): CheckoutMatch | undefined {
  const history = compareHistories(identity, record);
  const remote = compareRemotes(identity, record);
  if (remote === 'same') {
    // The history may have been rewritten. But another server can have an unrelated repository of the same name.
    if (compareFacts(identity.host, record.host) !== 'different') return 'remote';
    return history === 'different' ? undefined : 'likely';
  }
  if (history !== 'same') return undefined;
  return remote === 'different' ? 'fork' : 'likely';
}

/** A client without a host, such as one behind an SSH alias, would match a namesake on any server. */
function fillInHosts(projectRecords: readonly ClientRecord[]): ClientRecord[] {
  const hostsByRemote = new Map<string | undefined, string>();
  for (const { remote, host } of projectRecords) if (host !== undefined) hostsByRemote.set(remote, host);
  return projectRecords.map((record) => {
    const host = record.host ?? hostsByRemote.get(record.remote);
    return host === undefined ? record : { ...record, host };
  });
}

/**
 * Lists the projects that were connected from this repository or a fork, each with its best match. Revoked clients count
 * only if no active one has the remote, because a folder that was connected by mistake leaves one behind.
 */
export function listMatchingProjects(records: readonly ClientRecord[], identity: RepositoryIdentity) {
  const active = records.filter((record) => record.revoked_at === undefined);
  const counted = active.some((record) => findMatch(identity, record) === 'remote') ? active : records;

  const projects: { readonly name: string; readonly match: CheckoutMatch }[] = [];
  for (const [name, projectRecords] of Map.groupBy(counted, ({ project }) => project)) {
    const matches = new Set(fillInHosts(projectRecords).map((record) => findMatch(identity, record)));
    const match = CHECKOUT_MATCHES.find((candidate) => matches.has(candidate));
    if (match !== undefined) projects.push({ name, match });
  }
  return projects;
}

/** Whether a client was connected from a repository that has nothing to do with this one. */
export const isOtherRepository = (identity: RepositoryIdentity, record: ClientRecord): boolean =>
  compareHistories(identity, record) === 'different' && findMatch(identity, record) === undefined;

export interface JobCheckout {
  readonly identity: RepositoryIdentity;
  readonly project: string;
  /** Whether the checkout's project file names this project for its remote. */
  readonly isNamed: boolean;
  /** Set for a token that no job has used yet, and for a link, whose repository the code host vouches for. */
  readonly isNewCredential: boolean;
}

/**
 * Decides whether a job may share a checkout as a project. Hosts aren't compared, because a runner often reaches its
 * server under an internal name.
 * @returns `known` if the checkout is certainly the project's, and `possible` if a fact is missing
 */
export function judgeJobCheckout(
  allRecords: readonly ClientRecord[],
  job: JobCheckout,
): 'known' | 'possible' | 'foreign' {
  const { identity, project } = job;
  // A revoked client may be a folder that was connected to the wrong project.
  const records = allRecords.filter((record) => record.revoked_at === undefined);
  const ownRecords = records.filter((record) => record.project === project);
  const histories = ownRecords.map((record) => compareHistories(identity, record));
  const remotes = ownRecords.map((record) => compareRemotes(identity, record));
  if (remotes.includes('same')) return 'known';

  // This also stops a fork and a shallow clone, whose histories show no difference.
  const isOtherProject = records.some(
    (record) => compareRemotes(identity, record) === 'same' && compareHistories(identity, record) !== 'different',
  );
  if (isOtherProject && remotes.includes('different') && !job.isNamed) return 'foreign';

  if (histories.includes('same') || job.isNewCredential) return 'known';
  return histories.includes('different') && remotes.includes('different') ? 'foreign' : 'possible';
}

/** `other_remote` may also be a fork, or the same repository after a move. */
type Comparison = Agreement | 'other_remote';

function compare(identity: RepositoryIdentity, record: ClientRecord, check: NameCheck): Comparison {
  if (findMatch(identity, record) !== undefined) return 'same';
  if (compareHistories(identity, record) === 'different') return 'different';
  if (check === 'by_history') return 'unknown';

  const hasOtherRemote = compareRemotes(identity, record) === 'different';
  if (identity.has_no_commits !== true) return hasOtherRemote ? 'other_remote' : 'unknown';

  // A repository without commits is no fork or copy, so only its remote could link it to the project.
  const hasFacts = (record.repository ?? record.mirror?.repository ?? record.remote) !== undefined;
  const isUnrelated = identity.remote === undefined && hasFacts;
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
  const comparisons = fillInHosts(records).map((record) => compare(identity, record, check));

  if (comparisons.includes('same')) return;
  if (comparisons.includes('different')) throw new HubError('id_conflict', `Another repository is named ${project}.`);
  if (comparisons.includes('other_remote'))
    throw new HubError('id_conflict', `A repository with another remote is named ${project}.`, {
      subcode: 'other_remote',
    });
}
