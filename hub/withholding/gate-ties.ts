/**
 * The part of the gate that finds a candidate's "ties": the ways in which it would bring back something withheld,
 * although none of its lines may show that. For example, it is a retracted record under a new name.
 */

import { shellCommand } from '../../core/base/shell-quote';
import type { GuideHold } from '../state/guide-holds';
import type {
  Candidate,
  Exemptions,
  GuideCandidate,
  ImageCandidate,
  MirroredEntry,
  PagePlace,
  PastVersion,
} from './candidate';
import { formatRedactionTimes, toPathReleaseKey, toReleaseKey } from './guide-releases';
import { listWithholdingPages, toImageReleaseKey } from './withheld-images';
import type { WithheldText } from './withheld-text';

export interface Tie {
  readonly cause:
    | 'version'
    | 'body'
    | 'part'
    | 'chapter'
    | 'possible_record'
    | 'new_page'
    | 'path'
    | 'redacted_path'
    | 'redacted_text'
    | 'page'
    | 'shadowed';
  readonly message: string;
  /** Set if nobody can release it. */
  readonly isFinal?: true;
  /** For a guide or an image, the key that releases this tie. */
  readonly releaseKey?: string;
  /** For an entry, the withheld versions that its release covers. */
  readonly withheldIds?: readonly string[];
}

/** Finds a withheld version whose whole text an entry repeats, or may repeat. */
function findRepeated(entry: MirroredEntry, withheld: WithheldText): PastVersion | undefined {
  if (!withheld.hasVersions) return undefined;

  for (const text of [entry.source.text, ...entry.formerTexts]) {
    const version = withheld.findVersion(text);
    if (version !== undefined) return { ...version, isWithheld: true };
  }
  if (entry.record === undefined) return undefined;

  const sameSource = withheld.findSource(entry.record.sourceHash);
  if (sameSource !== undefined) return { ...sameSource, isWithheld: true };

  // A retracted edit may have added only a short line. Neither a hash nor the erased lines show whether the record
  // still has that line, so an operator has to decide.
  if (entry.record.newest?.isWithheld === true) return entry.record.newest;

  // If the record was published as legacy entries, the hub has the hashes of those.
  for (const text of entry.record.listLegacyTexts()) {
    const legacyVersion = withheld.findVersion(text);
    if (legacyVersion !== undefined) return { ...legacyVersion, isWithheld: true };
  }
  return undefined;
}

const describeHide = (name: string): string => `It is hidden. To undo that: ${shellCommand`ctx hub unhide ${name}`}`;

function listEntryTies(entry: MirroredEntry, exemptions: Exemptions, withheld: WithheldText): readonly Tie[] {
  if (entry.hiddenAs !== undefined && exemptions.staysHidden !== true)
    return [{ cause: 'version', message: describeHide(entry.hiddenAs), isFinal: true }];

  let versions: PastVersion[] = [];
  if (entry.previous?.isWithheld === true) versions.push(entry.previous);
  const repeated = exemptions.hasPublishedText === true ? undefined : findRepeated(entry, withheld);
  if (repeated !== undefined) versions.push(repeated);
  if (exemptions.staysHidden === true) versions = versions.filter(({ hiddenContent }) => !hiddenContent);

  const ties: Tie[] = [];
  if (versions.length > 0) {
    const isHidden = versions.every(({ hiddenContent }) => Boolean(hiddenContent));
    const message = isHidden ? 'It is hidden.' : 'It was retracted or redacted.';
    ties.push({ cause: 'version', message, withheldIds: versions.map(({ id }) => id) });
  }
  if (entry.withheldParts.length > 0) {
    const message = 'An entry that was retracted, redacted or hidden may be a part of it.';
    ties.push({ cause: 'part', message, withheldIds: entry.withheldParts });
  }
  if (entry.isFormerChapter)
    ties.push({ cause: 'chapter', message: "It belongs to a deleted record that readers didn't get." });
  return ties;
}

/** Finds that a new entry has the body of a withheld one. Its lines don't show that if they are short, or readable. */
export function listBodyTies(entry: MirroredEntry, exemptions: Exemptions, withheld: WithheldText): readonly Tie[] {
  if (entry.previous !== undefined || exemptions.hasPublishedText === true || exemptions.isAdoptionReport === true)
    return [];
  const cause = withheld.findBody(entry.source.text, entry.source.isRule === true);
  if (cause === undefined) return [];
  const state = cause === 'hidden' ? 'is hidden' : 'was retracted or redacted';
  return [{ cause: 'body', message: `It has the text of an entry that ${state}.` }];
}

function listPageTies(page: PagePlace): readonly Tie[] {
  // A page among records may be the chapter of one that was redacted, and then removed from Git's history.
  const mayBeOrphan = page.isAmongRecords && page.owners.length === 0;
  if (page.mayBeRecord || mayBeOrphan)
    return [{ cause: 'possible_record', message: 'It may be a record, or a part of one.', isFinal: true }];
  if (page.owners.some(({ isPublished }) => !isPublished))
    return [{ cause: 'chapter', message: "It belongs to a record that readers don't get.", isFinal: true }];
  if (page.mayBeExcluded === true)
    return [{ cause: 'new_page', message: 'It may be from a folder that was excluded.', isFinal: true }];
  return [];
}

function describePathHold({ project, path, cause }: GuideHold): string {
  if (cause === 'source') return 'It is the source of an entry that was retracted, redacted or hidden.';
  return describeHide(`${project}/${path}`);
}

const listRedactionTies = (redactions: readonly GuideHold[], message: string): Tie[] =>
  redactions.map((hold) => ({ cause: 'redacted_path', message, releaseKey: toPathReleaseKey(hold) }));

function listGuideTies(guide: GuideCandidate, withheld: WithheldText): readonly Tie[] {
  const pathHold = guide.holds.findLast(({ cause }) => cause !== 'redacted');
  if (pathHold !== undefined) return [{ cause: 'path', message: describePathHold(pathHold), isFinal: true }];

  // Only redactions are left. A redacted guide may have been cleaned, which only its text can show.
  const redactions = guide.holds;
  if (redactions.length === 0) return [];
  if (guide.source === undefined)
    return guide.isPublished === true ? listRedactionTies(redactions, 'It was redacted.') : [];
  if (guide.listReadings?.().some((text) => withheld.erased.has(`page ${text}`)) === true) {
    const message = 'It was redacted. Once it is cleaned, an operator can release it.';
    return [{ cause: 'redacted_text', message, isFinal: true }];
  }

  const hasUnknownLines = redactions.some(({ hasErasedLines }) => hasErasedLines !== true);
  const message = hasUnknownLines
    ? "It was redacted, and the hub can't tell whether it was cleaned."
    : 'It was redacted.';
  const ties = listRedactionTies(redactions, message);
  // If the hub doesn't know what was redacted, it can't tell whether a text is clean, so each new one needs a release.
  if (hasUnknownLines) {
    const releaseKey = toReleaseKey(guide.path, `\0text ${formatRedactionTimes(redactions)}\n${guide.source.text}`);
    ties.push({ cause: 'redacted_text', message, releaseKey });
  }
  return ties;
}

function listImageTies(image: ImageCandidate, withheld: WithheldText): readonly Tie[] {
  if (image.isShadowed === true) {
    const message = 'deleted or moved; to show another file of that name, use a relative path';
    return [{ cause: 'shadowed', message, isFinal: true }];
  }
  if (image.withheldPages === undefined) return [];

  return listWithholdingPages(image.blob, image.withheldPages, withheld.erased).map((page) => ({
    cause: 'page',
    message: 'A page that showed it was retracted, redacted or hidden.',
    releaseKey: toImageReleaseKey(image.blob, page, image.holds ?? []),
  }));
}

export function listTies(candidate: Candidate, withheld: WithheldText): readonly Tie[] {
  if (candidate.kind === 'mirrored entry') return listEntryTies(candidate, candidate.exemptions ?? {}, withheld);
  if (candidate.kind === 'page') return listPageTies(candidate);
  if (candidate.kind === 'guide') return listGuideTies(candidate, withheld);
  if (candidate.kind === 'image') return listImageTies(candidate, withheld);
  // The share job's versions get their IDs and their history from a clone, like a person's.
  return [];
}
