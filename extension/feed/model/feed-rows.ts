/** The rows and groups of the feed, and which row stands for an entry that several projects have received. */

import type { Answer } from '../../../core/client/catalog/catalog';
import type { Note } from '../../../core/model/entry/notes';
import type { ArrivedEntry } from '../../../core/model/entry/read-mark';
import type { Mention } from '../../../core/model/lifecycle/audience';
import type { ReceivedView } from '../../../core/reading/view/entry-view';
import type { SourceId } from '../entries/entry-actions';
import type { Period } from '../entries/relative-time';
import { type Arrival, toArrival } from './feed-groups';
import type { FeedImport } from './feed-page';

interface RowIdentity {
  /** The key is the same in all projects that use one hub, and doesn't change when the entry is edited. */
  readonly key: string;
  readonly source: SourceId;
}

/** Why an entry is listed under "For you". A flag is one that the entry's project has yet to answer. */
export type Concern =
  | { readonly kind: 'mention' | 'reply' | 'flag' | 'proposal' }
  | { readonly kind: 'answer'; readonly answer: Answer };

export interface EntryRow extends RowIdentity {
  readonly kind: 'entry';
  readonly entry: ReceivedView;
  readonly unread: boolean;
  readonly concern?: Concern;
  /** The unread replies for the user, oldest first. A row under "For you" has them whatever its concern is. */
  readonly replies?: readonly Note[];
  /** The mentions that wait for the user, oldest first. Like `replies`, these don't depend on the concern. */
  readonly mentions?: readonly Mention[];
  /** Set if no heading above the row names its project. The row then names it, and by default the author. */
  readonly namesProject?: boolean;
  readonly namesAuthor?: boolean;
  /** Whether this is a followed rule that an update would change. */
  readonly needsUpdate?: boolean;
  /** Whether the user has written a reply, a flag or an answer on the entry that they could erase. */
  readonly hasOwnNotes?: boolean;
}

export interface ImportRow extends RowIdentity, FeedImport {
  readonly kind: 'import';
}

export type FeedRow = EntryRow | ImportRow;

/** An entry whose text isn't loaded. It has no row, but it is included in counts such as that of the unread entries. */
export interface CountedEntry {
  readonly source: SourceId;
  readonly entry: ArrivedEntry;
}

export interface EntryStub extends CountedEntry {
  /** Identifies the newest version, in all projects that use one hub. */
  readonly key: string;
}

/** The row that stands for the rest of a burst. See `feed-groups.ts`. */
export interface BurstRow {
  readonly kind: 'burst';
  /** The name with which `FeedModel.addPage` unfolds it. */
  readonly name: string;
  readonly origin: string;
  readonly count: number;
  /** False if there may be more than the count says. */
  readonly isCountComplete: boolean;
}

/** What all projects have shared in one period, newest first, without what is unread. */
export interface FeedGroup {
  readonly period: Period;
  readonly rows: readonly (EntryRow | BurstRow)[];
}

/** The first rows of a list. */
export interface PagedRows {
  readonly rows: readonly EntryRow[];
  /** How many entries follow the rows. */
  readonly restCount: number;
}

export interface UnreadGroup extends PagedRows {
  /** In no order. Includes the entries that follow the rows, but not the held rows that were read. */
  readonly unread: readonly ArrivedEntry[];
}

export function toRowArrival(row: FeedRow): Arrival {
  if (row.kind === 'entry') return toArrival(row.entry);
  const { origin, client, sequence, received_at: time } = row;
  return { origin, client, sequence, isNews: false, time };
}

const getNewestSequence = (row: FeedRow): number => (row.kind === 'import' ? row.sequence : row.entry.sequence);

/** Counts the reasons why a row needs attention. */
function countReasons(row: FeedRow): number {
  if (row.kind === 'import') return 0;
  let count = 0;
  if (row.unread) count++;
  if (row.needsUpdate === true) count++;
  return count;
}

/** Prefers the newest version, and then the row that needs more attention. */
function isBetterRow(row: FeedRow, other: FeedRow): boolean {
  const sequence = getNewestSequence(row);
  const otherSequence = getNewestSequence(other);
  if (sequence !== otherSequence) return sequence > otherSequence;
  return countReasons(row) > countReasons(other);
}

/** Keeps one row for an entry that several projects have received. */
export function dropDuplicates<Row extends FeedRow>(rows: readonly Row[]): Row[] {
  const rowsByKey = new Map<string, Row>();
  for (const row of rows) {
    const keptRow = rowsByKey.get(row.key);
    if (keptRow === undefined || isBetterRow(row, keptRow)) rowsByKey.set(row.key, row);
  }
  return [...rowsByKey.values()];
}
