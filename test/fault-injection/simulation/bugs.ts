/**
 * Bugs that can be switched on in the simulated driver and disk. The simulator must find each of them; otherwise its
 * checks are worthless.
 */

export const DRIVER_BUGS = [
  /** Messages that promise something are sent before the write that they depend on. */
  'sends-before-persisting',
  /** Writes are reported as durable while they are only in the cache. */
  'never-syncs',
  /** A write without entries, such as a vote, is not synced. */
  'syncs-entries-only',
  /** A delayed reply is sent with the current term instead of its own. */
  'stamps-late-replies-anew',
  /** Writes of term and vote finish in a random order. */
  'reorders-hard-states',
  /** After a full disk, the write is repeated without its truncation of the log. */
  'full-disk-forgets-truncation',
  /** A commit index is written before the entries that it covers, so other entries may still be there. */
  'commits-before-writing',
  /** Entries are acknowledged before their term is on disk. */
  'term-written-later',
  /** Data that a killed process left in the cache is treated as durable. */
  'no-sync-on-recovery',
  /** A compacted log is renamed into place without syncing the folder. */
  'no-folder-sync',
  /** New records are appended after a torn one. */
  'keeps-torn-tail',
  /** A failed sync is treated as successful. */
  'ignores-sync-errors',
  /** Publishes are acknowledged when the leader has appended them. */
  'acknowledges-at-append',
  /** Publishes are acknowledged when any entry was applied at their index. */
  'acknowledges-by-index',
  /** A leader that steps down reports its pending publishes as refused. */
  'refuses-what-it-does-not-know',
  /** The same publish applied twice gets two sequences. */
  'no-dedup',
  /** Reads are answered from the local state without asking the others. */
  'reads-without-asking',
  /** A snapshot replaces the log but not the state. */
  'snapshot-without-state',
  /** The log is compacted before the snapshot that replaces it is written. */
  'compacts-without-snapshot',
  /** Discarded entries are saved only after they were removed from the log. */
  'discards-before-keeping',
  /** Discarded entries are saved only in the cache. */
  'keeps-without-sync',
  /** Entries that a snapshot replaces are not saved. */
  'snapshot-discards-unkept',
  /** A server decides about discarded entries without knowing what was committed meanwhile. */
  'judges-without-asking',
] as const;

export type DriverBug = (typeof DRIVER_BUGS)[number];
