/** Limits of a hub. Those of the wire protocol are in core/base/limits, those between nodes in hub/cluster/peers/frame. */
import { MAX_FRAME_BYTES } from '../../core/base/limits';

export type ServerLimits = Readonly<typeof DEFAULT_SERVER_LIMITS>;

/** Limits that operators can set with flags. The documentation lists the defaults. */
export const DEFAULT_SERVER_LIMITS = {
  maxSessions: 5_000,
  maxSessionsPerToken: 8,
  /** Entries that a person may publish before the rate limit applies. 0 turns off rate limiting completely. */
  publishBurst: 5_000,
  publishPerSecond: 50,
  publishBytesPerDay: 1024 * 1024 * 1024,
};

/** A person has a token for each project and machine, so a limit per token alone would leave no room for others. */
export const MAX_SESSIONS_PER_PERSON = 100;

/** Connections without a valid token. Above this number, the oldest idle ones are closed. */
export const MAX_UNAUTHENTICATED = 100;
/** They stay at least this long: after a restart, all clients come back at once, and each needs a TLS handshake. */
export const UNAUTHENTICATED_GRACE_MS = 5_000;
/** The request headers, including those of an upgrade, must be complete within this time. */
export const UPGRADE_TIMEOUT_MS = 5_000;
export const MAX_HEADER_BYTES = 8 * 1024;
/** A batch of an import is at most one frame. */
export const MAX_CONTROL_BODY_BYTES = MAX_FRAME_BYTES;

/** Pending requests of a session, and their bytes. At this limit, the hub stops reading from the session's socket. */
export const MAX_PENDING_REQUESTS = 256;
export const MAX_PENDING_REQUEST_BYTES = 16 * 1024 * 1024;
/** Unsent answers of a session. At this limit, the hub stops reading requests from the session. */
export const MAX_UNSENT_RESPONSE_BYTES = 1024 * 1024;

/** The hub stops writing to a listener with more unsent bytes than this. At most one more frame is pending. */
export const MAX_UNSENT_FEED_BYTES = 1024 * 1024;
export const MIN_UNSENT_FEED_BYTES = 64 * 1024;
/** Shared by all listeners that are behind: the more there are, the fewer unsent bytes each may have. */
export const MAX_UNSENT_FEED_BYTES_TOTAL = 64 * 1024 * 1024;
/** The maximum size of a feed frame with several lines. A longer line is sent alone. */
export const MAX_FEED_FRAME_BYTES = 512 * 1024;
/** If a listener's unsent bytes do not decrease for this long, the hub closes the connection. It resumes later. */
export const STALLED_LISTENER_MS = 60_000;

/** After this many failed authentications of an address in a minute, the hub delays the answer to each further one. */
export const FREE_AUTH_FAILURES_PER_MINUTE = 10;
export const AUTH_FAILURE_DELAY_MS = 1_000;
export const MAX_DELAYED_AUTH_FAILURES = 100;

/** How long a stopping hub tries to answer the requests that it has accepted. Clients repeat the others. */
export const SHUTDOWN_DRAIN_MS = 5_000;
/** How long a stopping hub waits for the client's part of the closing handshake. */
export const CLOSE_TIMEOUT_MS = 2_000;
