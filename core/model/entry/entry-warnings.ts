/** The wording of the warnings on an entry, shared by the CLI, the editor and the web UI. */

import { CLOCK_SKEW_LABEL, describeFutureSkew } from './clock-skew';
import type { EntryType, Flag } from './entry';
import { getShareNote, type ShareFields } from './share-notes';
import type { LifecycleFields, RelatedEntry, StagedEntry, StateFields } from './stage';
import { getStageNotes, listCredits, renderProposedText, isDocument } from './stage-notes';
import {
  formatFlag,
  formatReplacedBy,
  renderUntrustedEntry,
  toPlainTitle,
  type UntrustedEntry,
} from './untrusted-text';
import { RELEASED_WORDING, WORDING } from './wording';

/** An entry that another project uses instead. The replaced entry still applies in the project that owns it. */
export interface ProjectReplacement {
  readonly project: string;
  /** `YYYY-MM-DD` */
  readonly date: string;
  readonly id: string;
  readonly type: EntryType;
  /** Untrusted text. */
  readonly title: string;
}

/** What other users and projects have reported about an entry. */
export interface EntryReports extends LifecycleFields {
  readonly flag?: Flag | undefined;
  readonly replaced_for?: readonly ProjectReplacement[] | undefined;
}

export interface EntryWarning {
  /** A few words for a list, such as `outdated` or `replaced by web`. */
  readonly label: string;
  /** One line that says who raised the warning and why. Contains untrusted text. */
  readonly text: string;
  readonly replacement?: RelatedEntry;
}

/** Formats a warning for places that can't show a link to the replacement. */
export const formatWarning = ({ text, replacement }: EntryWarning): string =>
  replacement === undefined ? text : `${text}: ${toPlainTitle(replacement.title)}`;

/**
 * Lists the remarks on an entry's stage and share state, then its flag, each project's latest replacement, and a wrong
 * clock.
 */
export function getWarnings(
  entry: EntryReports & ShareFields & { readonly clock_skew_ms?: number | undefined },
  wording = WORDING,
): readonly EntryWarning[] {
  const { flag, replaced_for: replacements = [], clock_skew_ms: skewMs } = entry;
  const shareNote = getShareNote(entry, wording);
  const sortedReplacements = replacements.toSorted((a, b) => a.date.localeCompare(b.date));
  const latestByProject = new Map(sortedReplacements.map((replacement) => [replacement.project, replacement]));

  const warnings: EntryWarning[] = [...getStageNotes(entry, wording)];
  if (shareNote !== undefined) warnings.push(shareNote);
  if (flag !== undefined) warnings.push({ label: flag.kind, text: formatFlag(flag) });
  for (const replacement of latestByProject.values()) {
    warnings.push({ label: `replaced by ${replacement.project}`, text: formatReplacedBy([replacement]), replacement });
  }
  if (skewMs !== undefined) warnings.push({ label: CLOCK_SKEW_LABEL, text: describeFutureSkew(skewMs) });
  return warnings;
}

/** Lists the labels for a row: the entry's stage, unless it is current, and then its warnings. */
export function listLabels(entry: StateFields, warnings: readonly EntryWarning[], wording = WORDING): string[] {
  const stageLabel = wording.getLabel(entry);
  // The stage's label may have another word for that.
  const labels = [stageLabel, ...warnings.map(({ label }) => (label === 'obsolete' ? (stageLabel ?? label) : label))];
  return [...new Set(labels)].filter((label) => label !== undefined);
}

/** Renders a received entry under its first number and its author: the text in effect, and then any proposed text. */
export function renderSharedEntry(
  entry: UntrustedEntry & StagedEntry & LifecycleFields,
  maxBytes?: number,
  otherLabels: readonly string[] = [],
): string {
  const { number, author = '', imported, edited, proposed, draft } = entry;
  const notes = getStageNotes(entry, RELEASED_WORDING);
  const isEarlier = entry.superseded_by !== undefined;
  const labels = [...listCredits({ edited }), ...listLabels(entry, notes, RELEASED_WORDING), ...otherLabels];
  if (imported === true && !isDocument(entry)) labels.unshift('imported');

  const showsProposal = proposed !== undefined && draft !== undefined;
  const bytesPerText = maxBytes !== undefined && showsProposal ? Math.floor(maxBytes / 2) - 200 : maxBytes;
  const identity = number === undefined || isEarlier ? {} : { sequence: number, client: author };
  const text = renderUntrustedEntry({ ...entry, ...identity, labels, notes: notes.map(formatWarning) }, bytesPerText);
  return text + (showsProposal ? renderProposedText(entry, bytesPerText) : '');
}
