/** Marks the versions that aren't news, so that feeds show them as one row. No I/O. */
import type { PublishedEntry } from './entry';

/** Follows the name in `meta.tool`. */
export const BACKLOG_TOOL_SUFFIX = '-backlog';

/** More old or imported entries than this are one import. Fewer are more likely new records or a slow review. */
export const MAX_LISTED_BACKLOG = 5;

export const hasBacklogMark = ({ meta }: Pick<PublishedEntry, 'meta'>): boolean =>
  meta?.tool?.endsWith(BACKLOG_TOOL_SUFFIX) === true;

export const addBacklogMark = (version: PublishedEntry): PublishedEntry =>
  hasBacklogMark(version)
    ? version
    : { ...version, meta: { ...version.meta, tool: (version.meta?.tool ?? '') + BACKLOG_TOOL_SUFFIX } };
