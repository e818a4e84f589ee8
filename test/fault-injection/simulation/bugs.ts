/**
 * Bugs that can be injected into the simulated driver and disk. To prove that its checks work, the simulator must
 * detect every one of these bugs.
 */

export const DRIVER_BUGS = [
  /** Acknowledgments and votes are sent before the write that they depend on. */
  'sends-before-persisting',
  /** Writes are reported as durable while they are only in the cache. */
  'never-syncs',
  /** A write that contains no entries, such as a vote, is not synced. */
  'syncs-entries-only',
  /** A delayed reply is sent with the current term instead of the term in which it was created. */
  'stamps-late-replies-anew',
  /** Writes that store the term and vote complete in random order. */
  'reorders-hard-states',
  /** After a disk-full error, the write is retried without first truncating the log. */
  'full-disk-forgets-truncation',
  /**
   * A commit index is written before the entries that it covers, so it may cover stale entries that are still on disk.
   */
  'commits-before-writing',
  /** Entries are acknowledged before their term is on disk. */
  'term-written-later',
  /** Data that a killed process left in the cache is treated as durable. */
  'no-sync-on-recovery',
  /** A compacted log is renamed into place without syncing the directory. */
  'no-folder-sync',
  /** New records are appended after a torn one. */
  'keeps-torn-tail',
  /** A failed sync is treated as successful. */
  'ignores-sync-errors',
  /** Publishes are acknowledged as soon as the leader appends them. */
  'acknowledges-at-append',
  /**
   * A publish is acknowledged as soon as an entry is applied at its log index, even if that entry is a different one.
   */
  'acknowledges-by-index',
  /** A leader that steps down reports its pending publishes as rejected. */
  'refuses-what-it-does-not-know',
  /** A publish that is applied twice gets two sequence numbers. */
  'no-dedup',
  /** Reads are served from local state without confirming leadership. */
  'reads-without-asking',
  /** Installing a snapshot replaces the log but not the state machine. */
  'snapshot-without-state',
  /** The log is compacted before the snapshot that replaces it is written. */
  'compacts-without-snapshot',
  /** Discarded entries are saved only after they were removed from the log. */
  'discards-before-keeping',
  /** Discarded entries are written to the disk cache but never synced. */
  'keeps-without-sync',
  /** Entries that a snapshot replaces are not saved. */
  'snapshot-discards-unkept',
  /** A server resolves its discarded entries before it has caught up with the committed log. */
  'judges-without-asking',
] as const;

export type DriverBug = (typeof DRIVER_BUGS)[number];
