/**
 * Decides whether an entry is still flagged. A flag is a reader's report that the entry is outdated or wrong. It is set
 * or cleared by a "mark", which is a line in the hub's log that refers to one version. A later version can answer it
 * too.
 */

import type { Flag, StoredEntry } from '../entry/entry';
import { getEntryKind } from '../entry/entry-kind';
import { getDeclaredStage } from '../entry/status';
import { getField } from '../fields/parse';
import { type Version, isDraft } from './lifecycle';

/** The last mark that set or cleared the flag on one version. */
export interface FlagMark {
  readonly id: string;
  readonly sequence: number;
  /** Undefined if the mark cleared the flag. */
  readonly flag: Flag | undefined;
}

type FlaggedVersion = Pick<StoredEntry, 'id' | 'type' | 'content' | 'sequence'> & Pick<Version, 'meta'>;

const getConfirmedDate = (version: FlaggedVersion | undefined): string =>
  getField(version?.content ?? '', 'confirmed') ?? '';

const isObsolete = (version: FlaggedVersion | undefined): boolean =>
  version !== undefined && getDeclaredStage(version) === 'obsolete';

function findRuleFlag(
  versions: readonly FlaggedVersion[],
  shown: FlaggedVersion,
  marksNewestFirst: readonly FlagMark[],
): Flag | undefined {
  // A reader who flags the rule marks its newest version, which may be a draft.
  const relevantVersions = versions.filter(
    ({ content, sequence }) => content === shown.content || sequence > shown.sequence,
  );
  const ids = new Set(relevantVersions.map(({ id }) => id));
  return marksNewestFirst.find(({ id }) => ids.has(id))?.flag;
}

/**
 * Returns an entry's current flag. The last mark decides, whichever version it is on. An edit doesn't clear the flag
 * unless it confirms the entry or makes it obsolete, and a draft does so only once it is merged. A rule can't be
 * confirmed, so its flag applies only to the flagged text.
 * @param versions the entry's versions, oldest first
 * @param isPremature whether a version retires the entry in favor of one that isn't in effect yet
 */
export function resolveFlag<V extends FlaggedVersion>(
  versions: readonly V[],
  marks: readonly FlagMark[],
  isPremature: (version: V) => boolean = () => false,
): Flag | undefined {
  const finalVersions = versions.filter((version) => !isDraft(version) && !isPremature(version));
  // If no version is in effect, readers get the newest draft.
  const effectiveVersions = finalVersions.length > 0 ? finalVersions : versions;
  const shown = effectiveVersions.at(-1);
  if (shown === undefined) return undefined;

  const marksNewestFirst = marks.toSorted((a, b) => b.sequence - a.sequence);
  const isRule = versions.some((version) => getEntryKind(version) === 'rule');
  if (isRule) return findRuleFlag(versions, shown, marksNewestFirst);

  const [mark] = marksNewestFirst;
  if (mark?.flag === undefined) return undefined;
  const isBeforeMark = ({ sequence }: V): boolean => sequence <= mark.sequence;
  // If the flagged version is hidden, use the oldest one that readers get.
  const flaggedVersion = effectiveVersions.findLast(isBeforeMark) ?? versions.findLast(isBeforeMark) ?? versions[0];

  const wasConfirmedSince = effectiveVersions.some(
    (version) => !isBeforeMark(version) && getConfirmedDate(version) > getConfirmedDate(flaggedVersion),
  );
  const wasRetiredSince = isObsolete(shown) && !isObsolete(flaggedVersion);
  return wasConfirmedSince || wasRetiredSince ? undefined : mark.flag;
}
