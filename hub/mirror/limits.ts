/** What a mirror may use. docs/reference/mirror-reference.md lists these limits. */

export const MIB = 1024 * 1024;

export const MAX_MIRRORS = 1_000;
export const CHECK_INTERVAL_MS = 60_000;

const CHECKS_PER_INTERVAL = 100;
/** Well below the time after which a silent mirror counts as stale. */
const MAX_QUIET_INTERVAL_MS = 5 * CHECK_INTERVAL_MS;

/** With many mirrors, those that have had no commit for an hour take turns. */
export const getQuietIntervalMs = (mirrorCount: number): number =>
  Math.min(MAX_QUIET_INTERVAL_MS, CHECK_INTERVAL_MS * Math.max(1, mirrorCount / CHECKS_PER_INTERVAL));

/** How long the hub leaves a server alone after Git has reached its rate limit. */
export const MIN_BACKOFF_MS = 5 * 60_000;
export const MAX_BACKOFF_MS = 60 * 60_000;

export const CHECK_TIMEOUT_MS = 30_000;
export const FETCH_TIMEOUT_MS = 10 * 60_000;
export const READ_TIMEOUT_MS = 3 * 60_000;

export const MAX_CLONE_BYTES = 2048 * MIB;
/** A fetch stops before it takes the space that the hub needs for its log. */
export const MIN_FREE_BYTES = 256 * MIB;

/** The entries, records and rules of one project. */
export const MAX_ITEMS = 10_000;
/** The size of all files that a pass reads from the branch's newest commit. */
export const MAX_TIP_BYTES = 64 * MIB;
/** The images of one project, and the size of its SVG images, whose text every pass checks. */
export const MAX_IMAGES = 5_000;
export const MAX_SVG_BYTES = 32 * MIB;
/** The size of Git's list of a project's files, or of their history. The heap's limit doesn't cover Git's output. */
export const MAX_LISTING_BYTES = 64 * MIB;
/** The size of all versions of a project's entries. */
export const MAX_PROJECT_LOG_BYTES = 256 * MIB;
export const MAX_HEAP_MIB = 1024;

/** The most notes about held-back files that one project may have. Every session starts with those of all projects. */
export const MAX_READER_NOTES = 1_000;
