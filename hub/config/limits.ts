/** Hub limits. Wire protocol limits are in core/base/limits, and node-to-node limits are in hub/cluster/peers/frame. */

import { MAX_FRAME_BYTES } from '../../core/base/limits';

export type ServerLimits = Readonly<typeof DEFAULT_SERVER_LIMITS>;

/** Limits that operators can set with flags. The documentation lists the defaults. */
export const DEFAULT_SERVER_LIMITS = {
  maxSessions: 5_000,
  maxSessionsPerToken: 8,
  /** The number of entries a user can publish before the rate limit applies. 0 disables rate limiting. */
  publishBurst: 5_000,
  publishPerSecond: 50,
  publishBytesPerDay: 1024 * 1024 * 1024,
};

/** The session limit per user. A user has one token per project and machine, so a per-token limit isn't enough. */
export const MAX_SESSIONS_PER_PERSON = 100;

/** The maximum number of unauthenticated connections. Above this limit, the oldest idle connections are closed. */
export const MAX_UNAUTHENTICATED = 100;
/**
 * The minimum time that a connection is given to authenticate. Handshakes can be slow after a restart, when all clients
 * reconnect at the same time.
 */
export const UNAUTHENTICATED_GRACE_MS = 5_000;
/** The timeout for receiving the request headers, including for WebSocket upgrades. */
export const UPGRADE_TIMEOUT_MS = 5_000;
/** A browser also sends the cookies of the other applications in its domain. */
export const MAX_HEADER_BYTES = 16 * 1024;
/** How long a trusted proxy's idle connection stays open. Load balancers commonly reuse one for 60 seconds. */
export const PROXY_IDLE_MS = 75_000;
/** The maximum size of a control request. An import batch is at most one frame. */
export const MAX_CONTROL_BODY_BYTES = MAX_FRAME_BYTES;

/**
 * The maximum number and total size of a session's pending requests. When either limit is reached, the hub stops
 * reading from the socket.
 */
export const MAX_PENDING_REQUESTS = 256;
export const MAX_PENDING_REQUEST_BYTES = 16 * 1024 * 1024;
/**
 * The maximum size of a session's unsent responses. When this limit is reached, the hub stops reading the session's
 * requests.
 */
export const MAX_UNSENT_RESPONSE_BYTES = 1024 * 1024;

/**
 * The hub stops writing to a listener that has more unsent bytes than this. The buffer can exceed the limit by at most
 * one frame.
 */
export const MAX_UNSENT_FEED_BYTES = 1024 * 1024;
export const MIN_UNSENT_FEED_BYTES = 64 * 1024;
/** The total send buffer size for lagging listeners, divided among all of them. */
export const MAX_UNSENT_FEED_BYTES_TOTAL = 64 * 1024 * 1024;
/** The maximum size of a multi-line feed frame. A longer line is sent in its own frame. */
export const MAX_FEED_FRAME_BYTES = 512 * 1024;
/**
 * The hub disconnects a listener whose send buffer hasn't drained for this long. The client can reconnect and resume
 * later.
 */
export const STALLED_LISTENER_MS = 60_000;

/**
 * The number of authentication failures allowed per minute from one address before the hub starts delaying its error
 * responses.
 */
export const FREE_AUTH_FAILURES_PER_MINUTE = 10;
export const AUTH_FAILURE_DELAY_MS = 1_000;
export const MAX_DELAYED_AUTH_FAILURES = 100;

/**
 * How long the hub waits for in-flight requests during shutdown. Clients retry any requests that don't finish in time.
 */
export const SHUTDOWN_DRAIN_MS = 5_000;
/** How long the hub waits during shutdown for a client to complete the closing handshake. */
export const CLOSE_TIMEOUT_MS = 2_000;
