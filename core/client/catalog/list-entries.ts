/** Lists a project's local entries and the entries that it has received. */

import {
  type CachedEntry,
  type CacheView,
  hasOlderEntries,
  selectEntriesAt,
  selectNewestEntries,
} from '../../machine/cache-db/queries';
import type { Sqlite } from '../../machine/database/sqlite';
import { hasHeadingEntries } from '../../model/context-files/parse';
import { compareNewestFirst, getIdTime } from '../../model/entry/entry-time';
import { ENTRY_TYPES } from '../../model/entry/entry-types';
import { isDraft } from '../../model/lifecycle/lifecycle';
import { toSearchFilter } from '../../reading/search/search-filter';
import { type EntryQuery, createEntryTest, sortNewestFirst } from '../../reading/view/entry-query';
import type { EntryView } from '../../reading/view/entry-view';
import type { IndexedEntry } from '../local-index/indexed-entry';
import { isMainFile, type ProjectPaths } from '../project/project-directory';
import type { CatalogSource } from './catalog-source';
import type { RuleMode } from './rule-entries';

export interface Listing {
  /**
   * With a limit, newest first. Otherwise, local entries come first, in file order, and then the others, in log order.
   */
  readonly entries: readonly EntryView[];
  /** Whether older entries were left out. */
  readonly isPartial: boolean;
}

/**
 * Sorts entries by type, and then as their files have them. Entries with their own file come first, newest first. Their
 * file names start with the writer's local time, so name order would be wrong across time zones.
 */
export function sortInFileOrder(entries: readonly IndexedEntry[], paths: ProjectPaths): IndexedEntry[] {
  const hasOwnFile = ({ type, file, isRecord }: IndexedEntry): boolean =>
    isRecord !== true && hasHeadingEntries(type) && !isMainFile(paths, type, file);
  return ENTRY_TYPES.flatMap((type) => {
    const entriesOfType = entries.filter((entry) => entry.type === type);
    const newestFirst = entriesOfType
      .filter(hasOwnFile)
      .sort((a, b) => compareNewestFirst(a, b) || (getIdTime(b.id) ?? 0) - (getIdTime(a.id) ?? 0));
    return [...newestFirst, ...entriesOfType.filter((entry) => !hasOwnFile(entry))];
  });
}

function selectReceived(sql: Sqlite, view: CacheView, query: EntryQuery): CachedEntry[] {
  if (query.receivedSequences !== undefined) return selectEntriesAt(sql, view, query.receivedSequences);
  return selectNewestEntries(sql, view, query.includesOlder, toSearchFilter(query));
}

/**
 * Lists the entries that match a query. It reads the local and the received entries, drops those whose text rules them
 * out, describes the rest, adds the rules that `rules` asks for, and then applies the query's filters and its limit.
 */
export async function listEntries(source: CatalogSource, query: EntryQuery, rules?: RuleMode): Promise<Listing> {
  const { paths, project } = source.options;
  const { includesOlder = false, receivedSequences, limit, isCandidate } = query;
  const isMatch = createEntryTest(query, project);
  // Describing an entry is slow, so a query may bring a quick test of the text. Without one, every text passes.
  const textMayMatch = (readText: () => string): boolean => isCandidate === undefined || isCandidate(readText());
  const requestedProject = query.project ?? project;
  const mergeRules = await source.loadRuleMerger(query, rules);

  return source.read(query, ({ sql, view, localEntries, hasOtherText, describeLocal, describeReceived }) => {
    const hasReceived = sql !== undefined && query.source !== 'local';
    const rows = hasReceived ? selectReceived(sql, view, query) : [];

    // The quick test can't rule out an entry that may be shown with another text than the tested one. A local entry may
    // be shown with a teammate's newer version, and a received draft with the entry's last version that isn't a draft.
    const mayMatch = (entry: IndexedEntry): boolean => textMayMatch(() => entry.readText()) || hasOtherText(entry);
    const keptRows = rows.filter(({ entry }) => textMayMatch(() => entry.content) || isDraft(entry));
    const keptEntries = requestedProject === project ? localEntries.filter(mayMatch) : [];

    const views = [...describeLocal(sortInFileOrder(keptEntries, paths)), ...describeReceived(keptRows)];
    const entries = mergeRules(views).filter(isMatch);
    return {
      entries: limit === undefined ? entries : sortNewestFirst(entries).slice(0, limit),
      isPartial: hasReceived && !includesOlder && receivedSequences === undefined && hasOlderEntries(sql, view),
    };
  });
}
