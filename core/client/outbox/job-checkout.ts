/** Keeps a CI job that has another repository's token from sharing its files as that project. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { shellCommand } from '../../base/shell-quote';
import { PROJECT_FILE } from '../../machine/git/project-settings';
import { isSameRepository } from '../../machine/git/remote-url';
import { readRepositoryIdentity, toRemoteId } from '../../machine/git/repository-identity';
import type { RepositoryIdentity } from '../../model/protocol/repository-identity';
import { getDefaultProjectName, type ProjectPaths } from '../project/project-directory';
import {
  describeMismatch,
  type ProjectLocation,
  type ProjectRecord,
  readProjectFile,
  readProjectLocation,
} from '../project/project-file';
import type { Connection } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { openProjectSession } from '../transport/address-failover';
import { type HubSession, withSession } from '../transport/hub-session';

/** Both IDs change with the project's folder. A copy has the same project file, but its original is still there. */
function findMovedIdentity({ root }: ProjectPaths, record: ProjectRecord, location: ProjectLocation) {
  const { folder: recordedFolder = '' } = record;
  const formerRoot = path.join(root, path.posix.relative(`/${location.folder ?? ''}`, `/${recordedFolder}`));
  const isSameRemote = location.origin !== undefined && isSameRepository(record.origin ?? '', location.remoteUrl);
  if (!isSameRemote || fs.existsSync(path.join(formerRoot, PROJECT_FILE))) return undefined;
  return { remote: toRemoteId(location.remoteUrl, recordedFolder) };
}

/**
 * @param session has the project's repository token
 * @param isDryRun keeps the hub from taking this checkout for a new token's first one
 * @returns the error with which the job must stop, if the checkout isn't that project's
 * @throws HubError if the hub can't be asked
 */
export async function findForeignCheckout(
  session: HubSession,
  { project: paths, askGit }: HubFolder,
  { project, isDryRun }: { readonly project: string; readonly isDryRun: boolean },
): Promise<HubError | undefined> {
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
  const { accepted } = await session.request(request, 'checkout_checked');
  if (accepted) return undefined;

  const problem = `The job's token is for ${project}, but this is another repository or folder, so nothing was shared.`;
  const advice =
    `Give the job its own project's token. If ${project} has moved here, commit its name in ${PROJECT_FILE}, ` +
    `and replace its token: ${shellCommand`ctx hub invite --repository ${project}`}`;
  return new HubError('config', problem, { advice });
}

/** Like {@link findForeignCheckout}, in a session of its own. */
export function connectAndCheck(
  folder: HubFolder,
  connection: Connection,
  { signal, isDryRun }: { readonly signal: AbortSignal | undefined; readonly isDryRun: boolean },
): Promise<HubError | undefined> {
  const opening = openProjectSession(
    { paths: folder.project, env: folder.env },
    connection,
    REQUEST_TIMEOUT_MS,
    signal,
  );
  const { project } = connection;
  return withSession(opening, (session) => findForeignCheckout(session, folder, { project, isDryRun }));
}
