/**
 * Operations on repository links and their jobs in the client table.
 *
 * A link lets a repository's CI jobs sign in without a stored secret. A job presents the ID token that its code host
 * gave it, and gets a short-lived token for the hub. The link is stored as the project's repository client, but has no
 * token of its own. These functions are pure, so every node gets the same result.
 */

import { HubError } from '../../core/base/errors';
import { linkSchema, type RepositoryLink } from '../../core/model/protocol/repository-link';
import { isRepositoryClient, repositoryClientName } from '../../core/model/protocol/roles';
import type { ClientTable } from './client-table';
import type { CommandFields } from './commands';
import type { ClientRecord, JobRecord } from './records';

/** A working link's digest. No secret hashes to this value, and a restore can disable a link by replacing it. */
export const LINK_DIGEST = 'e'.repeat(64);

/** The limit applies to each purpose, so that jobs of pull requests can't crowd out the job that shares. */
const MAX_JOBS = 200;

/** How long an expired job is remembered. Its ID token must be too old to use by then, even if clocks differ. */
const JOB_RETENTION_MS = 5 * 60_000;

export type LinkRecord = ClientRecord & { readonly link: RepositoryLink };

export const isActiveLink = (record: ClientRecord): record is LinkRecord =>
  record.link !== undefined && record.revoked_at === undefined;

export const findLink = ({ records }: ClientTable, project: string): LinkRecord | undefined =>
  records.filter(isActiveLink).find((record) => record.project === project);

const isSameLink = (a: RepositoryLink, b: RepositoryLink): boolean =>
  linkSchema.keyof().options.every((field) => a[field] === b[field]);

/** Whether a job could match both links. */
const isSameTarget = (a: RepositoryLink, b: RepositoryLink): boolean =>
  a.issuer === b.issuer && a.repository_id === b.repository_id && a.folder === b.folder;

/** Links a project, and revokes its repository token or previous link. The previous link's read limits carry over. */
export function withLinked(table: ClientTable, command: CommandFields<'link'>): ClientTable | HubError {
  const { id, project, link, by, at: timestamp } = command;
  // A command may be delivered twice after a leader change.
  if (table.records.some((record) => record.id === id)) return table;
  const previousLink = findLink(table, project);
  if (previousLink?.token_digest === LINK_DIGEST && isSameLink(previousLink.link, link)) return table;

  const conflictingLink = table.records
    .filter(isActiveLink)
    .find((record) => record !== previousLink && isSameTarget(record.link, link));
  if (conflictingLink !== undefined) {
    return new HubError(
      'invalid',
      `This repository is already linked to ${conflictingLink.project}. For a second project in it, add --folder. Otherwise, run: ctx hub unlink ${conflictingLink.project}`,
    );
  }

  // After a restore, the hub may have forgotten which ID tokens were used, so it refuses all that were issued before
  // `jobs_after`. The new link takes the latest such time of any link, even a revoked one, so that they stay refused.
  const cutoffs = table.records.map((record) => record.jobs_after).filter((cutoff) => cutoff !== undefined);
  const jobs_after = cutoffs.sort().at(-1);
  const linkRecord: ClientRecord = {
    id,
    project,
    client: repositoryClientName(project),
    token_digest: LINK_DIGEST,
    created_at: timestamp,
    link,
    ...(previousLink?.access !== undefined && { access: previousLink.access }),
    ...(by !== undefined && { linked_by: by }),
    ...(jobs_after !== undefined && { jobs_after }),
  };

  const isReplaced = (record: ClientRecord): boolean =>
    record.project === project && isRepositoryClient(record) && record.revoked_at === undefined;
  const records = table.records.map((record) => (isReplaced(record) ? { ...record, revoked_at: timestamp } : record));
  return { version: table.version + 1, records: [...records, linkRecord], people: table.people };
}

/** Rejects a new repository token for a linked project, because the token would bypass the link's checks. */
export function validateNotLinked(table: ClientTable, record: ClientRecord): HubError | undefined {
  if (!isRepositoryClient(record) || findLink(table, record.project) === undefined) return undefined;
  return new HubError(
    'forbidden',
    `${record.project} is linked, so its jobs need no token. To use a token anyway, first run: ctx hub unlink ${record.project}`,
  );
}

function withoutOldJobs(record: ClientRecord, timestamp: string): ClientRecord {
  const isRetained = ({ expires_at }: JobRecord): boolean =>
    Date.parse(expires_at) + JOB_RETENTION_MS > Date.parse(timestamp);
  if (record.jobs === undefined || record.jobs.every(isRetained)) return record;
  return { ...record, jobs: record.jobs.filter(isRetained) };
}

/** Records a job's token. Each ID token can start only one job, but that job may repeat its request. */
export function withJob(table: ClientTable, command: CommandFields<'job'>): ClientTable | HubError {
  const { linkId, job, issued_at, at: timestamp } = command;
  const records = table.records.map((record) => withoutOldJobs(record, timestamp));
  const linkRecord = records.filter(isActiveLink).find(({ id }) => id === linkId);
  if (linkRecord?.token_digest !== LINK_DIGEST)
    return new HubError('forbidden', 'The link no longer works. Ask a hub operator to link the repository again.');

  // Check that the ID token is unused. Jobs of revoked links are included, or linking again would make a used one work.
  const allJobs = records.flatMap(({ jobs = [] }) => jobs);
  const earlierJob = allJobs.find(({ jti_digest }) => jti_digest === job.jti_digest);
  const isSameJob = earlierJob?.id === job.id && earlierJob.token_digest === job.token_digest;
  const isRetry = isSameJob && earlierJob.purpose === job.purpose && linkRecord.jobs?.includes(earlierJob) === true;
  if (isRetry) return table;
  if (earlierJob !== undefined) return new HubError('forbidden', 'This ID token was already used. Run the job again.');
  if (issued_at < (linkRecord.jobs_after ?? ''))
    return new HubError('forbidden', 'This ID token was issued before the hub was restored. Run the job again.');

  // Each job chooses its own ID, so make sure that no other token has it.
  const tokens = [...allJobs, ...records, ...table.people.flatMap(({ machines }) => machines)];
  if (tokens.some(({ id }) => id === job.id))
    return new HubError('forbidden', 'Another token already has this ID. Run the job again.');

  const { jobs = [] } = linkRecord;
  if (jobs.filter(({ purpose }) => purpose === job.purpose).length >= MAX_JOBS) {
    const message = `${MAX_JOBS} jobs of ${linkRecord.project} have signed in within 20 minutes. Try again later.`;
    return new HubError('rate_limited', message, { retryAfterMs: JOB_RETENTION_MS });
  }

  return {
    version: table.version + 1,
    records: records.map((record) => (record === linkRecord ? { ...record, jobs: [...jobs, job] } : record)),
    people: table.people,
  };
}
