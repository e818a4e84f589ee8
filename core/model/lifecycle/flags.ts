/** Decides whether an entry is still flagged, from its versions and the marks on them. */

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
 * Returns an entry's current flag. The last mark on any version counts, and an edit doesn't clear it unless the edit
 * confirms the entry or makes it obsolete. A rule can't be confirmed, so its flag applies only to the flagged text. A
 * version answers a flag only once it counts.
 * @param versions the entry's versions, oldest first
 * @param isPremature whether a version retires the entry in favor of one that doesn't count yet
 */
export function resolveFlag<V extends FlaggedVersion>(
  versions: readonly V[],
  marks: readonly FlagMark[],
  isPremature: (version: V) => boolean = () => false,
): Flag | undefined {
  const finalVersions = versions.filter((version) => !isDraft(version) && !isPremature(version));
  // If no version counts, readers get the newest draft.
  const countedVersions = finalVersions.length > 0 ? finalVersions : versions;
  const shown = countedVersions.at(-1);
  if (shown === undefined) return undefined;

  const marksNewestFirst = marks.toSorted((a, b) => b.sequence - a.sequence);
  const isRule = versions.some((version) => getEntryKind(version) === 'rule');
  if (isRule) return findRuleFlag(versions, shown, marksNewestFirst);

  const [mark] = marksNewestFirst;
  if (mark?.flag === undefined) return undefined;
  const isBeforeMark = ({ sequence }: V): boolean => sequence <= mark.sequence;
  const flaggedVersion = countedVersions.findLast(isBeforeMark) ?? versions.findLast(isBeforeMark);

  const wasConfirmedSince = countedVersions.some(
    (version) => !isBeforeMark(version) && getConfirmedDate(version) > getConfirmedDate(flaggedVersion),
  );
  const wasRetiredSince = isObsolete(shown) && !isObsolete(flaggedVersion);
  return wasConfirmedSince || wasRetiredSince ? undefined : mark.flag;
}
