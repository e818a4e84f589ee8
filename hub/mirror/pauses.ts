/** Why a mirror is paused, and what an operator can do about it. */

import type { Pause, StoredMirror } from '../data-dir/mirror-list';
import type { CallFailure } from './messages';

export const describeRestore = (subject: string): CallFailure => ({
  code: 'config',
  problem: `The ${subject} is paused, because the hub was restored from a backup.`,
  advice: "Repeat any hides and redactions that the restore's audit log lacked, then run: ctx hub mirror --resume",
});

export const PAUSE_REASONS: Readonly<Record<Pause, string>> = {
  missing: "was deleted or moved, or the token can't see it",
  private: 'is private',
  excluded: 'no longer matches --include and --exclude, or is a fork',
};

export function describePause({ project, paused, member, guides }: StoredMirror): CallFailure | undefined {
  if (member?.pause === undefined) return paused ? describeRestore('mirror') : undefined;
  const remedy = member.pause === 'private' ? 'add the organization with --private' : 'wait until it is back';
  const kept = guides === true ? 'its entries (but no guides)' : 'what they had';
  return {
    code: 'config',
    problem: `The mirror is paused, because its repository ${PAUSE_REASONS[member.pause]}.`,
    advice: `To continue, ${remedy}. To stop, run "ctx hub mirror --archive ${project}". Readers keep ${kept}, unless you run "ctx hub hide --project ${project}".`,
  };
}
