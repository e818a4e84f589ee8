/**
 * Computes and looks up the hashes by which a hub recognizes erased text without storing it.
 *
 * An "erasure" is one retraction or redaction. It adds a hash (HMAC) of each erased line to one of the project's
 * `HashGroup`s. Each group has a random hashing key, so a lookup hashes the text once for each group.
 */

import { createHmac } from 'node:crypto';
import { lazy } from '../../core/base/lazy';
import type { ClientTable } from '../state/client-table';
import { HASH_LENGTH, type HashGroup, splitHashes } from '../state/erased-lines';
import type { GuideHold } from '../state/guide-holds';

/**
 * A text whose hash is stored. Its first word says what it is:
 * - `line` is an erased line, paragraph or list item, and `page` all of a redacted guide.
 * - `body` is all that an erased version said. See `comparable-body.ts`.
 * - `release` is a text from the share job in CI that was held back, and that an operator has released.
 * - `kept` is a line that a guide had when it was erased or hidden. Only `recoverKeptLines` reads it, and nothing adds it.
 * - `image` is a withheld page, a blob that it showed, or both. See `withheld-images.ts`.
 * - `start` and `end` have an erasure's ID, and enclose the hashes that it added.
 */
export type Remembered = `${'line' | 'page' | 'body' | 'release' | 'kept' | 'image' | 'start' | 'end'} ${string}`;

export const hashWithKey = (hashingKey: string, text: Remembered): string =>
  createHmac('sha256', hashingKey).update(text).digest('base64url').slice(0, HASH_LENGTH);

/** Hashes the texts and joins the hashes. They are sorted, so that their order reveals nothing about the text. */
export const hashAll = (hashingKey: string, texts: Iterable<Remembered>): string =>
  Array.from(texts, (text) => hashWithKey(hashingKey, text))
    .sort()
    .join('');

/**
 * Puts a start and an end marker around an erasure's hashes. A group keeps its hashes in the order in which they were
 * added, so the markers later tell which erasure a hash belongs to.
 */
export const encloseHashes = (hashingKey: string, erasureId: string, hashes: string): string =>
  hashWithKey(hashingKey, `start ${erasureId}`) + hashes + hashWithKey(hashingKey, `end ${erasureId}`);

/** Identifies one redaction of a guide, by its path and time. An entry's erasure is identified by the version's ID. */
export const toGuideErasureId = ({ path, at = '' }: Pick<GuideHold, 'path' | 'at'>): string => `${path} ${at}`;

export const listHashGroups = ({ erasedLines = [] }: ClientTable, project: string): readonly HashGroup[] =>
  erasedLines.filter((group) => group.project === project);

/** Maps each hash to the name of the erasure that added it, such as `entry #40`. One outside `start` and `end` has none. */
function nameHashes({ key, hashes }: HashGroup, erasures: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const list = splitHashes(hashes);
  const positions = new Map(list.map((hash, position) => [hash, position]));

  const names = new Map<string, string>();
  for (const [id, name] of erasures) {
    const start = positions.get(hashWithKey(key, `start ${id}`));
    if (start === undefined) continue;
    const end = positions.get(hashWithKey(key, `end ${id}`)) ?? start;
    for (const hash of list.slice(start, end)) names.set(hash, name);
  }
  return names;
}

/** A group never changes, so its set is built once, and not for every share. */
const hashSets = new WeakMap<HashGroup, ReadonlySet<string>>();

function getHashSet(group: HashGroup): ReadonlySet<string> {
  const hashes = hashSets.get(group) ?? new Set(splitHashes(group.hashes));
  hashSets.set(group, hashes);
  return hashes;
}

export class ErasedHashes {
  /** The groups, with their hashes as sets. This is lazy, because most passes have no new text to look up. */
  private readonly listSets = lazy(() =>
    this.groups.map((group) => ({
      by: group.by,
      key: group.key,
      hashes: getHashSet(group),
      getNames: lazy(() => nameHashes(group, this.listErasures())),
    })),
  );

  /** @param listErasures maps the erasures' IDs to their names */
  constructor(
    private readonly groups: readonly HashGroup[],
    private readonly listErasures: () => ReadonlyMap<string, string> = () => new Map(),
  ) {}

  /**
   * Whether a group has the text's hash.
   * @param isForRule considers only what operators have erased. Otherwise, any writer could block a merged rule by
   * sharing and retracting a line of it.
   */
  has(text: Remembered, isForRule = false): boolean {
    return this.listSets().some(
      ({ by, key, hashes }) => (by === 'operator' || !isForRule) && hashes.has(hashWithKey(key, text)),
    );
  }

  /** @returns the name of an erasure that added the text, if that is known */
  findErasure(text: Remembered): string | undefined {
    for (const { key, getNames } of this.listSets()) {
      const name = getNames().get(hashWithKey(key, text));
      if (name !== undefined) return name;
    }
    return undefined;
  }
}
