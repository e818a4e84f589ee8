/** Determines which local entries need review, and why. */

import { DAY_MS } from '../../base/units';
import { formatLocalDay } from '../../model/context-files/entry-input';
import type { EntryType, Flag } from '../../model/entry/entry';
import { getShareNote, isLeftBehind, type ShareFields } from '../../model/entry/share-notes';
import type { LifecycleFields } from '../../model/entry/stage';
import { getDeclaredStage } from '../../model/entry/status';
import { formatFlag, formatReplacedBy, toTitleLine } from '../../model/entry/untrusted-text';
import { RELEASED_WORDING } from '../../model/entry/wording';
import { getField } from '../../model/fields/parse';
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
  readonly isPrivate?: boolean;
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

interface Reason {
  /** Lower numbers are more severe. */
  readonly priority: number;
  readonly text: string;
}

const OLD_TASK_DAYS = 183;

const formatFileList = (files: readonly MissingFile[]): string =>
  files.map(({ path, newPath }) => (newPath === undefined ? path : `${path}, now ${newPath}`)).join('; ');

const FILE_DELETED_PREFIX = 'Referenced file deleted';

function listFileReasons(content: string, sinceMs: number, history: FileHistory): readonly Reason[] {
  const missingFiles = findMissingFiles(content, sinceMs, history);
  const deletedFiles = missingFiles.filter(({ newPath }) => newPath === undefined);
  const [firstDeletionDay] = deletedFiles.map(({ day }) => day).sort();
  if (firstDeletionDay !== undefined)
    return [{ priority: 1, text: `${FILE_DELETED_PREFIX} on ${firstDeletionDay}: ${formatFileList(deletedFiles)}.` }];
  if (missingFiles.length === 0) return [];
  return [{ priority: 3, text: `Referenced file moved: ${formatFileList(missingFiles)}.` }];
}

function listReasons<E extends ReviewedEntry>(entry: E, context: ReviewContext<E>): readonly Reason[] {
  const { type, content, flag } = entry;
  const sinceMs = context.getConfirmedMs(entry);
  const isOld = sinceMs !== undefined && context.now.getTime() - sinceMs > OLD_TASK_DAYS * DAY_MS;
  const confirmedDay = getField(content, 'confirmed') ?? '';

  const reasons: Reason[] = [];
  if (flag !== undefined) reasons.push({ priority: 0, text: describeFlagFinding(flag) });
  for (const { origin, title, day } of context.getReplacements(entry)) {
    if (origin === undefined) reasons.push({ priority: 0, text: `Replaced by "${toTitleLine(title)}" on ${day}.` });
    else if (day > confirmedDay)
      reasons.push({
        priority: 2,
        text: `${formatReplacedBy([{ project: origin, date: day }])}: "${toTitleLine(title)}".`,
      });
  }
  if (sinceMs !== undefined && context.history !== undefined)
    reasons.push(...listFileReasons(content, sinceMs, context.history));
  if (type === 'task' && isOld) reasons.push({ priority: 4, text: `Open since ${formatLocalDay(new Date(sinceMs))}.` });
  return reasons;
}

/** Lists what sharing leaves to do. An entry that is only behind needs a pull, and no review. */
function listShareReasons(entry: ReviewedEntry): readonly Reason[] {
  // Nothing in a private file can be shared.
  if (entry.isPrivate === true) return [];
  if (entry.share_state === 'edited' && entry.mirrored !== true)
    return [{ priority: 1, text: 'Edited since it was shared. Run "ctx share --changed" to share the new version.' }];

  const isReverted = entry.newer_version?.revertedTo !== undefined;
  const needsDecision = isReverted || entry.share_state === 'unmerged' || entry.share_state === 'diverged';
  return needsDecision ? [{ priority: 0, text: getShareNote(entry, RELEASED_WORDING)?.text ?? '' }] : [];
}

/** Whether an entry needs no review. One that another has replaced still does, until its own text says so. */
const isInactive = (entry: ReviewedEntry): boolean =>
  getDeclaredStage(entry) === 'obsolete' || entry.state === 'done' || entry.state === 'skipped' || isLeftBehind(entry);

/**
 * Returns the entries that need review, most severe first. Skips obsolete and finished entries unless readers
 * see other text.
 */
export function computeFindings<E extends ReviewedEntry>(
  entries: readonly E[],
  context: ReviewContext<E>,
): readonly ReviewFinding<E>[] {
  const ranked: { readonly priority: number; readonly finding: ReviewFinding<E> }[] = [];
  for (const entry of entries) {
    const reasons = isInactive(entry) ? [] : [...listReasons(entry, context)];
    if (context.includesShareStates) reasons.push(...listShareReasons(entry));
    reasons.sort((a, b) => a.priority - b.priority);
    const [mostSevere] = reasons;
    if (mostSevere === undefined) continue;

    const why = reasons.map(({ text }) => text);
    const warning = why.find((text) => text.startsWith(FILE_DELETED_PREFIX));
    ranked.push({ priority: mostSevere.priority, finding: { entry, why, warning } });
  }
  return ranked.sort((a, b) => a.priority - b.priority).map(({ finding }) => finding);
}
