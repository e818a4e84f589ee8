/** Stores which commit a rule or an adoption entry was shared from, so that an older checkout can't replace it. */

import { onHubError } from '../../base/errors';
import { isBehindDefaultBranch } from '../../machine/git/default-branch';
import { readLastCommit } from '../../machine/git/file-history';
import { isAncestorOfHead } from '../../machine/git/revisions';

export interface CheckoutCommit {
  readonly hash: string;
  readonly timeSeconds: number;
  /** The form that is stored in an entry's `meta.via`: `commit <hash> <seconds>`. */
  readonly via: string;
}

export function parseCheckoutCommit(text = ''): CheckoutCommit | undefined {
  const [via = '', hash, seconds] = /^commit ([0-9a-f]{40,64}) (\d+)$/.exec(text.trim()) ?? [];
  return hash === undefined ? undefined : { hash, timeSeconds: Number(seconds), via };
}

/** @returns `undefined` if there is no repository or commit */
export async function readCheckoutCommit(root: string): Promise<CheckoutCommit | undefined> {
  const head = await readLastCommit(root).catch(onHubError(() => undefined));
  return head && parseCheckoutCommit(`commit ${head.hash} ${head.timeMs / 1_000}`);
}

/**
 * Whether the checkout is outdated. Without this check, rerunning an old CI job would roll back every follower's rules.
 */
export async function isOutdatedCheckout(
  root: string,
  head: CheckoutCommit,
  lastPublishedCommit: CheckoutCommit | undefined,
): Promise<boolean> {
  if (await isBehindDefaultBranch(root)) return true;
  // A shallow clone has no information about the default branch, so compare against the commit published by the last CI
  // job.
  if (lastPublishedCommit === undefined || lastPublishedCommit.timeSeconds <= head.timeSeconds) return false;
  return !(await isAncestorOfHead(root, lastPublishedCommit.hash));
}
