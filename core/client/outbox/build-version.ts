/** Builds every version of an entry or rule that this project sends, with its ID and timestamp. */

import { sha256, sha256Hex } from '../../machine/files/sha256';
import { deriveRevisionId } from '../../model/context-files/model';
import type { EntryType, PublishedEntry } from '../../model/entry/entry';
import { toEntryTimestamp } from '../../model/entry/entry-time';
import { getRuleEntryId, isRuleEntryId, toRuleVersionId } from '../../model/entry/rule-id';
import { addSalt, listSaltedForms, type Salts } from '../../model/entry/salts';
import { getTextAsShared, listForms, type TextForms } from '../../stored-forms/shares/legacy-text';
import { VIA_NO_FILE } from '../history/provenance';
import { type SharedRecord, wasRetracted } from './share-ledger';

type VersionText = Pick<PublishedEntry, 'id' | 'type' | 'content'>;

export interface VersionedText extends TextForms {
  /** The ID in the file, or that of a rule's first version. */
  readonly id: string;
  readonly type: EntryType;
  /** The date in the file, which the first version keeps. */
  readonly date?: string | undefined;
  /** The versions that were shared or queued, oldest first. */
  readonly versions: readonly Omit<SharedRecord, 'sequence'>[];
}

function hashVersion({ id, type }: VersionText, supersedes: string, content: string): string {
  const ruleId = getRuleEntryId(id);
  return ruleId === undefined
    ? deriveRevisionId({ supersedes, type, content }, sha256)
    : toRuleVersionId(ruleId, supersedes, content, sha256Hex);
}

/** The same change to the same version gets the same ID on every machine, so the hub stores it once. */
export const deriveVersionId = (text: VersionText, supersedes: string, salts: Salts): string =>
  hashVersion(text, supersedes, addSalt(text.content, salts));

/** Lists the IDs that a stored version with this text may have. */
export const listPossibleIds = (text: VersionText, supersedes: string, salts: Salts): readonly string[] =>
  listSaltedForms(text.content, salts).map((content) => hashVersion(text, supersedes, content));

/**
 * Returns the ID that the next version supersedes. A fresh clone never receives a retracted version, so such a version
 * can't be the link to earlier ones.
 */
function getBaseId({ id, versions }: VersionedText): string {
  const base = versions.findLast(({ redacted }) => redacted !== true);
  return base?.id ?? id;
}

/** Builds the version that follows `supersedes`, whatever the entry's newest version is. */
export const buildSuccessor = (
  text: VersionText,
  supersedes: string,
  salts: Salts,
  timestamp: string,
): PublishedEntry => ({
  id: deriveVersionId(text, supersedes, salts),
  type: text.type,
  content: text.content,
  timestamp,
  supersedes,
});

/**
 * Builds the version that sends a text. If the newest version has that text, it is repeated, and the hub recognizes it
 * as a duplicate.
 * @param restates builds a new version even then, to say something new about the same text
 */
export function buildVersion(text: VersionedText, salts: Salts, now: Date, { restates = false } = {}): PublishedEntry {
  const { id, type, content, versions } = text;
  const firstVersion = { id, type, content, timestamp: toEntryTimestamp(text, now) };
  const newest = versions.at(-1);
  if (newest === undefined) return firstVersion;

  const sharedText = getTextAsShared(text, versions);
  const mayRepeat = !restates && newest.redacted !== true && newest.type === type;
  if (mayRepeat && newest.sha256 === sha256Hex(sharedText)) {
    if (newest.entry !== undefined) return newest.entry;
    let repetition: PublishedEntry = { ...firstVersion, id: newest.id, content: sharedText };
    if (newest.supersedes) repetition = { ...repetition, supersedes: newest.supersedes };
    // Mark it as not from this folder's file. Otherwise, this folder would take it for its own and might undo it.
    return { ...repetition, meta: { via: VIA_NO_FILE } };
  }

  // An entry without an ID comment gets a new ID when its title changes. The version must have that ID, so that the
  // entry in the file can be matched with it.
  const isKnownId = versions.some((version) => version.id === id || version.supersedes === id);
  const isRenamed = !isKnownId && !isRuleEntryId(id);
  if (isRenamed) return { ...firstVersion, supersedes: newest.id };
  return buildSuccessor(text, getBaseId(text), salts, now.toISOString());
}

/**
 * Whether the hub withholds this very text, which is then never sent again.
 * @param knownIds the IDs of all versions. A fresh clone knows only the ID of a retracted edit.
 */
export function isWithheldText(text: VersionedText, knownIds: Pick<ReadonlySet<string>, 'has'>, salts: Salts): boolean {
  if (text.versions.length === 0) return false;
  const sharedText = getTextAsShared(text, text.versions);
  if (wasRetracted(text.versions, sha256Hex(sharedText))) return true;
  const baseId = getBaseId(text);
  const ids = listForms(text).flatMap((content) => listPossibleIds({ ...text, content }, baseId, salts));
  return ids.some((id) => knownIds.has(id));
}
