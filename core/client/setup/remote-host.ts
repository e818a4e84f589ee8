/** Identifies the server of a checkout's remote, which tells apart two repositories of the same owner and name. */

import type { AskGit } from '../../base/ask-git';
import { sha256Hex } from '../../machine/files/sha256';
import { readMainRemoteUrl } from '../../machine/git/default-branch';
import { parseRemoteUrl, toWebHostname } from '../../machine/git/remote-url';

/** @returns undefined for a local path, and for a name without a domain, which may be an SSH alias */
export async function readRemoteHostId(root: string, askGit: AskGit): Promise<string | undefined> {
  const { hostname = '' } = parseRemoteUrl((await readMainRemoteUrl(root, askGit)) ?? '') ?? {};
  return hostname.includes('.') ? sha256Hex(toWebHostname(hostname)).slice(0, 16) : undefined;
}
