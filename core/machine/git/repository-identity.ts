/** Reads what tells one repository from another on the hub. */

import type { AskGit } from '../../base/ask-git';
import type { RepositoryIdentity } from '../../model/protocol/repository-identity';
import { sha256Hex } from '../files/sha256';
import { readMainRemoteUrl } from './default-branch';
import { readFolderPrefix, readRepositoryId } from './file-history';
import { getOwnerAndName, isWorkingCopyUrl } from './remote-url';
import { findHead } from './revisions';

/** @param folder the project's folder in the repository, or '' for the root */
export const toRemoteId = (url: string, folder: string): string =>
  sha256Hex(`${getOwnerAndName(url)} ${folder}`).slice(0, 16);

export async function readRepositoryIdentity(root: string, askGit: AskGit): Promise<RepositoryIdentity> {
  const prefix = await readFolderPrefix(root, askGit).catch(() => undefined);
  if (prefix === undefined) return {};

  const [repository, url] = await Promise.all([readRepositoryId(root, askGit), readMainRemoteUrl(root, askGit)]);
  // Another checkout's path says nothing about the repository.
  const hasAddress = url !== undefined && !isWorkingCopyUrl(url, root);
  const remote = hasAddress ? toRemoteId(url, prefix.replace(/\/$/, '')) : undefined;
  if (repository !== undefined || (await findHead(root, askGit)) !== undefined) return { repository, remote };
  return { remote, has_no_commits: true };
}
