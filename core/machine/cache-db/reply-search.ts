/** Finds the replies that a search needs: those that match its query, and those that are newer than an entry's text. */

import type { Note } from '../../model/entry/notes';
import type { Versions } from '../../model/lifecycle/lifecycle';
import { findLastEdit } from '../../model/lifecycle/version-history';
import { containsPhrases } from '../../reading/search/field-labels';
import type { Query } from '../../reading/search/query';
import type { EntryReplies, SearchFilter } from '../../reading/search/rank';
import { type EntryView, getFirstVersionName } from '../../reading/view/entry-view';
import type { Sqlite } from '../database/sqlite';
import { matchAnyForm } from './full-text-index';
import { hasRepliesAfter, ReplyQueries } from './reply-queries';
import { IN_LIST, selectReply } from './reply-table';
import type { CachedVersions } from './version-source';

const MAX_RANKED_REPLIES = 300;
/** The index and the ranking weigh words differently, so the ranking gets a choice. */
const MAX_REPLIES_PER_VERSION = 2;
/** A short answer has five results, and loading an entry is slow. */
const MAX_MATCHES = 20;

type ReplyFilter = Pick<SearchFilter, 'types' | 'project' | 'origins'>;

/** @returns each reply's number and the key of its version, best first */
function rankReplies(sql: Sqlite, { terms, phrases }: Query, { types, project, origins }: ReplyFilter) {
  const lists = { type: types, origin: project === undefined ? origins && [...origins] : [project] };
  const filters = Object.entries(lists).filter(([, values]) => values !== undefined);
  const conditions = filters.map(([column]) => `and +${column} ${IN_LIST}`).join(' ');
  const ranking = `select sequence, origin || '/' || version_id version
    from reply_words cross join replies on sequence = reply_words.rowid where reply_words match ? ${conditions}
    order by bm25(reply_words), sequence desc limit ?`;
  const [row] = sql.all(
    `select json_group_array(json_array(sequence, version)) list from (${ranking})`,
    matchAnyForm(terms),
    ...filters.map(([, values]) => JSON.stringify(values)),
    // The index can't tell which of its matches have a phrase. A negative limit is none.
    phrases.length > 0 ? -1 : MAX_RANKED_REPLIES,
  );
  return JSON.parse(String(row?.['list'])) as [sequence: number, version: string][];
}

/** One search's replies. Use an instance for one transaction only. */
export class ReplySearch {
  private readonly matches = new Map<Versions, Note[]>();
  private readonly queries: ReplyQueries;

  private constructor(
    private readonly sql: Sqlite,
    private readonly source: CachedVersions,
  ) {
    this.queries = new ReplyQueries(sql, source);
  }

  /**
   * @param source has only the versions that the reader may see
   * @returns undefined if the cache has no replies
   */
  static run(sql: Sqlite, source: CachedVersions, query: Query, filter: ReplyFilter): ReplySearch | undefined {
    if (!hasRepliesAfter(sql, 0)) return undefined;
    const search = new ReplySearch(sql, source);
    if (query.terms.length > 0) search.addMatches(query, filter);
    return search;
  }

  /** Lists the newest version of each entry that has a matching reply. */
  listMatchedVersions(): Versions[number][] {
    return [...this.matches.keys()].map((versions) => versions.at(-1) ?? versions[0]);
  }

  /** @param project the project of the entries that have no origin */
  describe<E extends EntryView>(entries: readonly (E | undefined)[], project = ''): Map<E, EntryReplies> {
    const repliesByEntry = new Map<E, EntryReplies>();
    for (const entry of entries) {
      if (entry?.reply_count === undefined) continue;
      const name = getFirstVersionName(entry, project);
      const versions = name && this.source.findVersions(name);
      if (versions === undefined) continue;
      const newer = this.queries.findNewer(versions, findLastEdit(this.source.lifecycles.describe(versions)).sequence);
      repliesByEntry.set(entry, { matching: this.matches.get(versions) ?? [], newer });
    }
    return repliesByEntry;
  }

  private addMatches(query: Query, filter: ReplyFilter): void {
    const countsByVersion = new Map<string, number>();
    for (const [sequence, version] of rankReplies(this.sql, query, filter)) {
      const count = countsByVersion.get(version) ?? 0;
      if (count === MAX_REPLIES_PER_VERSION) continue;
      const reply = selectReply(this.sql, sequence);
      if (reply === undefined || !containsPhrases(reply.text, query.phrases)) continue;
      countsByVersion.set(version, count + 1);

      const versions = this.source.findVersions({ origin: reply.origin, id: reply.versionId });
      // A reply on a version of another type may have other readers.
      if (versions?.some(({ type }) => type === reply.type) !== true) continue;
      this.matches.set(versions, [...(this.matches.get(versions) ?? []), { ...reply, kind: 'reply', isOpen: false }]);
      if (this.matches.size === MAX_MATCHES) return;
    }
  }
}
