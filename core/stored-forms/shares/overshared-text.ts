/**
 * Finds the entries that ctx 0.4.0 or earlier has shared along with text that isn't part of them, such as the file's
 * footer or a commented-out entry below them. The user may not have meant to publish that text, so ctx warns about it.
 */

import { scanBlocks } from '../../base/blocks';
import { sha256Hex } from '../../machine/files/sha256';
import { findCommentedOutEntries, findCommentedOutItems } from '../../model/context-files/entry-bounds';
import type { ContextEntry } from '../../model/context-files/model';
import { hasHeadingEntries } from '../../model/context-files/parse';
import type { EntryType } from '../../model/entry/entry';
import { removeReferenceTitles } from '../../model/fields/reference-titles';
import { getTextForms } from './legacy-text';

export interface OversharedEntry {
  readonly id: string;
  readonly title: string;
  /** Whether the other text includes a commented-out entry, as opposed to only a footer or link definitions. */
  readonly hasHiddenEntry: boolean;
}

interface SentVersion {
  readonly sha256: string;
  readonly redacted?: boolean | undefined;
  readonly entry?: { readonly content: string } | undefined;
}

/** The versions of each entry, by its ID. */
type SentVersions = ReadonlyMap<string, readonly SentVersion[]>;

interface HashedEntry {
  readonly id: string;
  readonly type: EntryType;
  readonly legacySha256?: string | undefined;
}

function containsHiddenEntry(type: EntryType, text: string): boolean {
  const findHidden = hasHeadingEntries(type) ? findCommentedOutEntries : findCommentedOutItems;
  return text.includes('<!--') && findHidden(text, { start: 0, end: text.length }, scanBlocks(text)).length > 0;
}

/** A quick test from the index. If it fails, {@link findOversharedEntries} won't report the entry, so skip its file. */
export const mayBeOvershared = ({ id, type, legacySha256 }: HashedEntry, versions: SentVersions): boolean =>
  (versions.get(id) ?? []).some(
    ({ sha256, entry }) => sha256 === legacySha256 || containsHiddenEntry(type, entry?.content ?? ''),
  );

/**
 * Whether the entry was shared along with lines that aren't its own, such as the file's footer.
 * @param legacyContent the text that 0.4.0 would have shared for the entry
 */
function wasSharedWithOtherText(entry: ContextEntry, legacyContent: string, versions: readonly SentVersion[]): boolean {
  if (legacyContent === '') return false;
  const legacyHash = sha256Hex(legacyContent);
  if (!versions.some(({ sha256 }) => sha256 === legacyHash)) return false;

  const entryLines = new Set(entry.content.split('\n'));
  const legacyLines = removeReferenceTitles(entry.legacyContent).split('\n');
  // Ignore separators, which are lines with only dashes and spaces.
  return legacyLines.some((line) => !/^[-\s]*$/.test(line) && !entryLines.has(line));
}

export function findOversharedEntries(
  entries: readonly { readonly id: string; readonly entry: ContextEntry }[],
  versions: SentVersions,
): OversharedEntry[] {
  const overshared: OversharedEntry[] = [];
  for (const { id, entry } of entries) {
    const readableVersions = (versions.get(id) ?? []).filter(({ redacted }) => redacted !== true);
    if (readableVersions.length === 0) continue;

    const [legacyContent = ''] = getTextForms(entry).legacyContents ?? [];
    const hasOtherText = wasSharedWithOtherText(entry, legacyContent, readableVersions);

    // Earlier versions stay readable, even after the text has been moved.
    const sentTexts = readableVersions.map((version) => version.entry?.content).filter((text) => text !== undefined);
    if (hasOtherText) sentTexts.push(legacyContent);
    const hasHiddenEntry = sentTexts.some((text) => containsHiddenEntry(entry.type, text));

    if (hasOtherText || hasHiddenEntry) overshared.push({ id, title: entry.title, hasHiddenEntry });
  }
  return overshared;
}
