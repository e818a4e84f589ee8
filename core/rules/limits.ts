/** Limits on rules. Rules come from other projects, so each limit is checked before the work that it bounds. */

/** Per project, including followed rules. */
export const MAX_RULES = 1000;
/** For a rule file, and for `rules.yml`. */
export const MAX_RULE_FILE_BYTES = 128 * 1024;
export const MAX_FRONT_MATTER_LENGTH = 16 * 1024;
export const MAX_RULE_NAME_LENGTH = 100;
export const MAX_RULE_TITLE_LENGTH = 200;

/** Per rule, for `forbid` and `require` each. */
export const MAX_RULE_PATTERNS = 20;
export const MAX_PATTERN_LENGTH = 1000;
/** With counted repetitions written out: `a{50}` has size 50. Matching time per character grows with this size. */
export const MAX_PATTERN_SIZE = 2000;

/** Per rule or exception, after brace expansion. */
export const MAX_GLOBS = 200;
export const MAX_GLOB_LENGTH = 500;
/** The length of all globs of a rule together, after brace expansion. */
export const MAX_TOTAL_GLOB_LENGTH = 5000;

/**
 * The size of all patterns and globs in a project's rule folders, and separately of those in all of its sources. It
 * bounds the time and memory to load them.
 */
export const MAX_TOTAL_RULE_SIZE = 200_000;
/** For the cached automaton states of all patterns and globs in the process. */
export const MAX_REGEX_CACHE_BYTES = 32 * 1024 * 1024;

/** For the pinned rules of one source. */
export const MAX_FOLLOWED_FILE_BYTES = 8 * 1024 * 1024;

export const MAX_RULE_SOURCES = 50;
export const MAX_RULE_FOLDERS = 50;
/** Files and subfolders in one rule folder, whether or not they are rules. */
export const MAX_RULE_FOLDER_ENTRIES = 10_000;
export const MAX_RULE_EXCEPTIONS = 1000;

/** A larger text file is reported as not checked. */
export const MAX_CHECKED_FILE_BYTES = 16 * 1024 * 1024;
/** For the matches in one file, old or new. A check also stops once it has found this many new violations. */
export const MAX_VIOLATIONS = 100_000;
