/** Determines which local entries need review, and why. */

import { DAY_MS } from '../base/units';
import type { EntryType, Flag } from '../entry/entry';
import { getShareNote, isLeftBehind, type ShareFields } from '../entry/share-notes';
import type { LifecycleFields } from '../entry/stage';
import { getDeclaredStage } from '../entry/status';
import { formatFlag, formatReplacedBy, toTitleLine } from '../entry/untrusted-text';
import { formatLocalDay } from '../markdown/draft';
import { getField } from '../text/parse';
import { findMissingFiles, type FileHistory, type MissingFile } from './missing-files';

export function describeFlagFinding(flag: Flag): string {
  const text = `Flagged: ${formatFlag(flag)}`;
  return /[.!?…]$/.test(text) ? text : `${text}.`;
}

interface EntryIdentity {
  readonly id: string;
  readonly title: string;
  /** Absent for local entries. */
  readonly origin?: string | undefined;
}

export interface ReviewedEntry extends EntryIdentity, ShareFields, LifecycleFields {
  readonly type: EntryType;
  readonly content: string;
  readonly state?: string | undefined;
  readonly flag?: Flag | undefined;
  readonly superseded_by?: string | undefined;
}

/** An entry that has replaced the reviewed one. It has no origin if it belongs to the same project. */
type ReplacingEntry = Omit<EntryIdentity, 'id'> & { readonly day: string };

export interface ReviewFinding<E> {
  readonly entry: E;
  /** The reasons as full sentences, most severe first. */
  readonly why: readonly string[];
  /** The note shown to readers if the entry refers to deleted code. */
  readonly warning?: string | undefined;
  /**
   * Set when reviewing a diff. For a local entry, the value is the code being removed. For any other entry, the value
   * is the entry's most relevant line.
   */
  readonly about?: string;
  /** Set if the branch of an unmerged entry still exists, so that nobody should be advised to retire it. */
  readonly hasBranch?: boolean;
}

interface ReviewContext<E> {
  readonly history: FileHistory | undefined;
  /** Returns when the entry was written or last confirmed, in ms, if known. */
  readonly getConfirmedMs: (entry: E) => number | undefined;
  readonly getReplacements: (entry: E) => readonly ReplacingEntry[];
  readonly includesShareStates: boolean;
  readonly now: Date;
}

const OLD_TASK_DAYS = 183;

const formatFileList = (files: readonly MissingFile[]): string =>
  files.map(({ path, newPath }) => (newPath === undefined ? path : `${path}, now ${newPath}`)).join('; ');

const FILE_DELETED_PREFIX = 'Referenced file deleted';

function listFileReasons(
  content: string,
  sinceMs: number,
  history: FileHistory,
): readonly (readonly [number, string])[] {
  const missingFiles = findMissingFiles(content, sinceMs, history);
  const deletedFiles = missingFiles.filter(({ newPath }) => newPath === undefined);
  const [firstDeletionDay] = deletedFiles.map(({ day }) => day).sort();
  if (firstDeletionDay !== undefined)
    return [[1, `${FILE_DELETED_PREFIX} on ${firstDeletionDay}: ${formatFileList(deletedFiles)}.`]];
  return missingFiles.length === 0 ? [] : [[3, `Referenced file moved: ${formatFileList(missingFiles)}.`]];
}

/** Returns the reasons to review an entry, each with a priority. Lower numbers are more severe. */
function listReasons<E extends ReviewedEntry>(
  entry: E,
  context: ReviewContext<E>,
): readonly (readonly [number, string])[] {
  const { type, content, flag } = entry;
  const sinceMs = context.getConfirmedMs(entry);
  const isOld = sinceMs !== undefined && context.now.getTime() - sinceMs > OLD_TASK_DAYS * DAY_MS;
  const confirmedDay = getField(content, 'confirmed') ?? '';
  return [
    ...(flag === undefined ? [] : [[0, describeFlagFinding(flag)] as const]),
    ...context
      .getReplacements(entry)
      .filter(({ origin, day }) => origin === undefined || day > confirmedDay)
      .map(({ origin, title, day }): readonly [number, string] =>
        origin === undefined
          ? [0, `Replaced by "${toTitleLine(title)}" on ${day}.`]
          : [2, `${formatReplacedBy([{ project: origin, date: day }])}: "${toTitleLine(title)}".`],
      ),
    ...(sinceMs === undefined || context.history === undefined
      ? []
      : listFileReasons(content, sinceMs, context.history)),
    ...(type === 'task' && isOld ? [[4, `Open since ${formatLocalDay(new Date(sinceMs))}.`] as const] : []),
  ];
}

/** An entry that is only behind needs a pull, and whoever shared its newer version has reviewed it. */
function listShareReasons(entry: ReviewedEntry): readonly (readonly [number, string])[] {
  if (entry.share_state === 'edited' && entry.mirrored !== true)
    return [[1, 'Edited since it was shared. Run "ctx share --changed" to share the new version.']];
  const isReverted = entry.newer_version?.revertedTo !== undefined;
  const needsDecision = isReverted || entry.share_state === 'unmerged' || entry.share_state === 'diverged';
  return needsDecision ? [[0, getShareNote(entry)?.text ?? '']] : [];
}

/**
 * Returns the entries that need review, most severe first. Skips obsolete and finished entries unless readers
 * see other text.
 */
export function computeFindings<E extends ReviewedEntry>(
  entries: readonly E[],
  context: ReviewContext<E>,
): readonly ReviewFinding<E>[] {
  return entries
    .map((entry) => {
      // An entry that another has replaced needs review until its own text says so.
      const isInactive =
        getDeclaredStage(entry) === 'obsolete' ||
        entry.state === 'done' ||
        entry.state === 'skipped' ||
        isLeftBehind(entry);
      const reasons = [
        ...(isInactive ? [] : listReasons(entry, context)),
        ...(context.includesShareStates ? listShareReasons(entry) : []),
      ];
      return { entry, reasons: reasons.toSorted(([a], [b]) => a - b) };
    })
    .filter(({ reasons }) => reasons.length > 0)
    .toSorted((a, b) => (a.reasons[0]?.[0] ?? 0) - (b.reasons[0]?.[0] ?? 0))
    .map(({ entry, reasons }) => ({
      entry,
      why: reasons.map(([, reason]) => reason),
      warning: reasons.find(([, reason]) => reason.startsWith(FILE_DELETED_PREFIX))?.[1],
    }));
}
