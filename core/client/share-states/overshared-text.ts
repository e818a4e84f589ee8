/** Finds the entries that 0.4.0 or earlier has shared along with text that isn't part of them. */

import { scanBlocks } from '../../base/blocks';
import type { EntryType } from '../../entry/entry';
import { sha256Hex } from '../../machine/files/sha256';
import { findCommentedOutEntries, findCommentedOutItems } from '../../markdown/entry-bounds';
import { hasHeadingEntries } from '../../markdown/parse';
import { removeReferenceTitles } from '../../text/reference-titles';
import type { IndexedEntry } from '../local-index/indexed-entry';
import type { VersionIndex } from '../outbox/entry-versions';
import { getTextForms } from '../project/legacy-text';
import type { LocalEntry } from '../project/local-entries';

export interface OversharedEntry {
  readonly id: string;
  readonly title: string;
  /** Whether the other text includes a commented-out entry, as opposed to only a footer or link definitions. */
  readonly hasHiddenEntry: boolean;
}

function containsHiddenEntry(type: EntryType, text: string): boolean {
  const findHidden = hasHeadingEntries(type) ? findCommentedOutEntries : findCommentedOutItems;
  return text.includes('<!--') && findHidden(text, { start: 0, end: text.length }, scanBlocks(text)).length > 0;
}

/** Whether {@link findOversharedEntries} may report an entry, which tells if its file is worth parsing. */
export const mayBeOvershared = ({ id, type, legacySha256 }: IndexedEntry, versions: VersionIndex): boolean =>
  (versions.get(id) ?? []).some(
    ({ sha256, entry }) => sha256 === legacySha256 || containsHiddenEntry(type, entry?.content ?? ''),
  );

export function findOversharedEntries(
  entries: readonly Pick<LocalEntry, 'id' | 'entry'>[],
  versions: VersionIndex,
): OversharedEntry[] {
  return entries.flatMap(({ id, entry }) => {
    const readableVersions = (versions.get(id) ?? []).filter(({ redacted }) => redacted !== true);
    if (readableVersions.length === 0) return [];
    const { legacyContent = '' } = getTextForms(entry);
    const legacyHash = legacyContent !== '' && sha256Hex(legacyContent);
    const contentLines = new Set(legacyHash === false ? [] : entry.content.split('\n'));
    const hasOtherText =
      readableVersions.some(({ sha256 }) => sha256 === legacyHash) &&
      removeReferenceTitles(entry.legacyContent)
        .split('\n')
        .some((line) => !/^[-\s]*$/.test(line) && !contentLines.has(line));
    // Earlier versions stay readable, even after the text has been moved.
    const sentTexts = readableVersions.flatMap((version) => version.entry?.content ?? []);
    const hasHiddenEntry = [...sentTexts, hasOtherText ? legacyContent : ''].some((text) =>
      containsHiddenEntry(entry.type, text),
    );
    return hasOtherText || hasHiddenEntry ? [{ id, title: entry.title, hasHiddenEntry }] : [];
  });
}

export function describeOversharedEntry({ id, title, hasHiddenEntry }: OversharedEntry): string {
  const otherText = hasHiddenEntry ? 'a commented-out entry' : 'other text from its file, such as the footer';
  return (
    `"${title}" was shared along with ${otherText}. ctx 0.4.0 and earlier send that text until you move it above the ` +
    `first entry or out of the file. To erase it from the hub, run "ctx retract ${id}", move the text, and run ` +
    `"ctx share --id ${id}".`
  );
}

/** Returns the warnings that sharing and syncing repeat. Only `ctx status` also mentions text that was never hidden. */
export const describeHiddenEntries = ({
  overshared = [],
}: {
  readonly overshared?: readonly OversharedEntry[] | undefined;
}): string[] => overshared.filter(({ hasHiddenEntry }) => hasHiddenEntry).map(describeOversharedEntry);
