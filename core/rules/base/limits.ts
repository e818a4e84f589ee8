/**
 * Size and count limits for rules. Rules can come from other projects, so each limit is checked before any expensive
 * work begins.
 */

/** The maximum number of rules per project, including followed rules. */
export const MAX_RULES = 1000;
/** The maximum size of a rule file or `rules.yml`. */
export const MAX_RULE_FILE_BYTES = 128 * 1024;
export const MAX_FRONT_MATTER_LENGTH = 16 * 1024;
export const MAX_RULE_NAME_LENGTH = 100;
export const MAX_RULE_TITLE_LENGTH = 200;

/** The maximum number of patterns per rule. The limit applies separately to each setting. */
export const MAX_RULE_PATTERNS = 20;
export const MAX_PATTERN_LENGTH = 1000;
/**
 * The maximum size of a pattern with its counted repetitions expanded, so `a{50}` has size 50. The matching time per
 * character grows with this size.
 */
export const MAX_PATTERN_SIZE = 2000;

/** The most lines that `multilineForbid` can look at together. The matching time grows with this number. */
export const MAX_PATTERN_LINES = 20;

/** The maximum length of a match that can be fixed, and of its replacement. */
export const MAX_FIX_LENGTH = 10_000;

/** The maximum number of globs per rule or exception, after brace expansion. */
export const MAX_GLOBS = 200;
export const MAX_GLOB_LENGTH = 500;
/** The maximum combined length of a rule's globs after brace expansion. */
export const MAX_TOTAL_GLOB_LENGTH = 5000;

/**
 * The maximum combined size of all patterns and globs. The limit applies separately to a project's own rule folders and
 * to all of its sources combined. Its purpose is to cap the time and memory needed to load the rules.
 */
export const MAX_TOTAL_RULE_SIZE = 200_000;
/** The memory limit for the cached automaton states of all patterns and globs in the process. */
export const MAX_REGEX_CACHE_BYTES = 32 * 1024 * 1024;

/** The maximum size of the file with one source's pinned rules. */
export const MAX_FOLLOWED_FILE_BYTES = 8 * 1024 * 1024;

export const MAX_RULE_SOURCES = 50;
export const MAX_RULE_FOLDERS = 50;
/** The maximum number of files and subfolders in one rule folder, whether or not they are rules. */
export const MAX_RULE_FOLDER_ENTRIES = 10_000;
export const MAX_RULE_EXCEPTIONS = 1000;
/** The maximum combined length of the globs in all exceptions, after brace expansion. */
export const MAX_TOTAL_EXCEPTION_SIZE = 50_000;

/** The maximum size of a checked file. Larger text files are reported as not checked. */
export const MAX_CHECKED_FILE_BYTES = 16 * 1024 * 1024;
/**
 * The maximum number of matches in one file, counting both existing and new matches. A check also stops once it has
 * found this many new violations.
 */
export const MAX_VIOLATIONS = 100_000;
