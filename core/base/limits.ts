/** Every limit on which both ends of the wire must agree (PROTOCOL.md, section "Limits"). */

export const MAX_CONTENT_BYTES = 1024 * 1024;
/** JSON escapes can make 1 MiB of content six times as long; the rest of an entry is below 64 KiB. */
export const MAX_FRAME_BYTES = 8 * 1024 * 1024;
export const MAX_BATCH_ENTRIES = 64;
/** Entries that one mark names. */
export const MAX_MARK_IDS = 256;
/** The reason of a mark, in characters. */
export const MAX_REASON_LENGTH = 1_000;
export const MAX_ID_LENGTH = 128;
export const MAX_META_VALUE_BYTES = 256;
export const MAX_PROJECT_LENGTH = 64;
export const MAX_CLIENT_LENGTH = 128;
/** The most projects that one `listen` or `sync` can name. */
export const MAX_SUBSCRIBED_PROJECTS = 256;
export const DEFAULT_PORT = 9900;
export const HEARTBEAT_INTERVAL_MS = 15_000;
/** A peer that is silent for this long counts as disconnected. */
export const HEARTBEAT_TIMEOUT_MS = 30_000;
/** Limits of an outbox, so that it does not fill the disk if the hub is unreachable for months. */
export const MAX_OUTBOX_ENTRIES = 100_000;
export const MAX_OUTBOX_BYTES = 256 * 1024 * 1024;
/** How long a command waits for the hub before it gives up. */
export const REQUEST_TIMEOUT_MS = 5_000;
