/** Limits that clients and hubs must agree on (docs/reference/protocol/wire.md#limits). */

export const MAX_CONTENT_BYTES = 1024 * 1024;
/**
 * The maximum size of a frame. JSON escaping can expand 1 MiB of content sixfold, and an entry's other fields total
 * less than 64 KiB.
 */
export const MAX_FRAME_BYTES = 8 * 1024 * 1024;
export const MAX_BATCH_ENTRIES = 64;
/** The maximum number of entries that a single mark can apply to. */
export const MAX_MARK_IDS = 256;
/** The maximum number of IDs in the `versions_and` filter of a `sync` request. */
export const MAX_SYNC_IDS = 256;
/** The maximum number of IDs in a `notes_check` request. */
export const MAX_CHECKED_NOTES = 500;
/** The maximum length of a mark's reason, in characters. */
export const MAX_REASON_LENGTH = 1_000;
/** The maximum length of a reply, in characters. */
export const MAX_REPLY_LENGTH = 10_000;
export const MAX_ID_LENGTH = 128;
export const MAX_META_VALUE_BYTES = 256;
export const MAX_PROJECT_LENGTH = 64;
export const MAX_CLIENT_LENGTH = 128;
/** The maximum number of projects in one `listen` or `sync` request. */
export const MAX_SUBSCRIBED_PROJECTS = 256;
export const DEFAULT_PORT = 9900;
export const HEARTBEAT_INTERVAL_MS = 15_000;
/** A peer that sends nothing for this long is considered disconnected. */
export const HEARTBEAT_TIMEOUT_MS = 30_000;
/** These limits keep the outbox from filling the disk if the hub is unreachable for months. */
export const MAX_OUTBOX_ENTRIES = 100_000;
export const MAX_OUTBOX_BYTES = 256 * 1024 * 1024;
/** How long a command waits for the hub before timing out. */
export const REQUEST_TIMEOUT_MS = 5_000;
