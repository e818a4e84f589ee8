/** The wording of a mirror's state, for the CLI and the web UI. */

import { formatUtcTime, shortenCommit } from '../../base/units';
import { toSingleLine } from './untrusted-text';

interface MirrorState {
  readonly branch: string;
  readonly commit?: string | undefined;
  readonly checked_at?: string | undefined;
  readonly stale: boolean;
  readonly archived?: true | undefined;
}

/** Returns a phrase such as `mirrored from main at 3f2a9c1`. */
export function describeMirrorState({ branch, commit, checked_at, stale, archived }: MirrorState): string {
  const position = commit === undefined ? '' : ` at ${shortenCommit(commit)}`;
  const source = `mirrored from ${toSingleLine(branch, 60)}${position}`;
  if (archived === true) return `archived, last ${source}`;
  if (!stale) return source;
  return `${source}, but stale${checked_at === undefined ? '' : ` since ${formatUtcTime(checked_at)}`}`;
}
