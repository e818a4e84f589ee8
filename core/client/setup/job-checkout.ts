/** Keeps a CI job that has another repository's token from sharing its files as that project. */

import fs from 'node:fs';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { shellCommand } from '../../base/shell-quote';
import type { Env } from '../../machine/files/platform';
import { PROJECT_FILE } from '../../machine/git/project-settings';
import { isSameRepository } from '../../machine/git/remote-url';
import { readRepositoryIdentity, toRemoteId } from '../../machine/git/repository-identity';
import type { RepositoryIdentity } from '../../model/protocol/repository-identity';
import { getDefaultProjectName, type ProjectPaths } from '../project/project-directory';
import {
  type ProjectLocation,
  type ProjectRecord,
  readProjectFile,
  readProjectLocation,
} from '../project/project-file';
import type { Connection } from '../state/connection-file';
import { openProjectSession } from '../transport/address-failover';
import { withSession } from '../transport/hub-session';
import { describeMismatch } from './choose-project';

interface JobOptions {
  readonly env: Env;
  readonly signal?: AbortSignal | undefined;
  readonly askGit: AskGit;
  /** The hub then doesn't take this checkout for a new token's first one. */
  readonly isDryRun: boolean;
}

/** Both IDs change with the project's folder. A copy has the same project file, but its original is still there. */
function findMovedIdentity({ root }: ProjectPaths, record: ProjectRecord, location: ProjectLocation) {
  const { folder: recordedFolder = '' } = record;
  const formerRoot = path.join(root, path.posix.relative(`/${location.folder ?? ''}`, `/${recordedFolder}`));
  const isSameRemote = location.origin !== undefined && isSameRepository(record.origin ?? '', location.remoteUrl);
  if (!isSameRemote || fs.existsSync(path.join(formerRoot, PROJECT_FILE))) return undefined;
  return { remote: toRemoteId(location.remoteUrl, recordedFolder) };
}

/**
 * @param connection has a repository token
 * @returns the error with which the job must stop, if the checkout isn't that of the token's project
 * @throws HubError if the hub can't be asked
 */
export async function findForeignCheckout(
  paths: ProjectPaths,
  connection: Connection,
  { env, signal, askGit, isDryRun }: JobOptions,
): Promise<HubError | undefined> {
  const { project } = connection;
  const record = await readProjectFile(paths).catch(onHubError(() => undefined, 'config'));
  const location = await readProjectLocation(paths, record, askGit);
  const isRecordOfCheckout =
    record !== undefined && describeMismatch(record, location, getDefaultProjectName(paths.root)) === undefined;
  if (isRecordOfCheckout && record.name !== project) {
    const problem = `The job's token is for ${project}, but ${PROJECT_FILE} names ${record.name}, so nothing was shared.`;
    const command = shellCommand`ctx hub invite --repository ${record.name}`;
    return new HubError('config', problem, { advice: `Correct that file, or give the job its own token: ${command}` });
  }

  const movedIdentity = record?.name === project ? findMovedIdentity(paths, record, location) : undefined;
  const checkout: RepositoryIdentity = movedIdentity ?? (await readRepositoryIdentity(paths.root, askGit));
  if (checkout.repository === undefined && checkout.remote === undefined) return undefined;

  const request = { kind: 'checkout_check', checkout, is_named: isRecordOfCheckout, dry_run: isDryRun } as const;
  const opening = openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal);
  const { accepted } = await withSession(opening, (session) => session.request(request, 'checkout_checked'));
  if (accepted) return undefined;

  const problem = `The job's token is for ${project}, but this is another repository or folder, so nothing was shared.`;
  const advice =
    `Give the job its own project's token. If ${project} has moved here, commit its name in ${PROJECT_FILE}, ` +
    `and replace its token: ${shellCommand`ctx hub invite --repository ${project}`}`;
  return new HubError('config', problem, { advice });
}
