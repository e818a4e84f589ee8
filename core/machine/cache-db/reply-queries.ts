/** Reads replies from the cache: those on an entry, and those that a user is told of. */

import { getPersonName, REPOSITORY_CLIENT_PREFIX } from '../../model/entry/entry';
import { toMention } from '../../model/entry/mentions';
import type { EntryNotes, Note } from '../../model/entry/notes';
import type { VersionName, Versions } from '../../model/lifecycle/lifecycle';
import { isReplyFor, type ReplyReader } from '../../model/lifecycle/reply-audience';
import type { SqlRow, Sqlite, SqlValue } from '../database/sqlite';
import { selectNotes } from './note-table';
import { hasTable } from './side-cursor';
import type { CachedVersions } from './version-source';

/** Selects replies by their position in the log, or by their time. */
export interface ReplyRange {
  readonly afterSequence: number;
  /** The replies after that position that the user has read. */
  readonly readSequences: readonly number[];
  /** In UTC with milliseconds, like the hub's times. Empty for any time. */
  readonly since: string;
}

const IN_LIST = 'in (select value from json_each(?))';
const IN_RANGE = `replies.sequence > ? and replies.sequence not ${IN_LIST} and (? = '' or at >= ?)`;
const ON_ENTRY = `origin = ? and version_id ${IN_LIST} and type ${IN_LIST}`;

function toRangeValues({ afterSequence, readSequences, since }: ReplyRange): SqlValue[] {
  return [afterSequence, JSON.stringify(readSequences), since, since];
}

const toReply = (row: SqlRow): Note => ({
  sequence: Number(row['sequence']),
  kind: 'reply',
  client: String(row['client']),
  at: String(row['at']),
  text: String(row['text']),
  isOpen: false,
});

export function hasRepliesAfter(sql: Sqlite, sequence: number): boolean {
  return hasTable(sql, 'replies') && sql.all('select 1 from replies where sequence > ? limit 1', sequence).length > 0;
}

/** Use an instance for one transaction only, and only if the cache has replies. */
export class ReplyQueries {
  constructor(
    private readonly sql: Sqlite,
    private readonly source: CachedVersions,
  ) {}

  count(versions: Versions): number {
    const [row] = this.sql.all(`select count(*) n from replies where ${ON_ENTRY}`, ...this.toEntryValues(versions));
    return Number(row?.['n']);
  }

  listNewest(versions: Versions, limit: number): EntryNotes {
    const count = this.count(versions);
    const query = `select sequence, client, at, text from replies where sequence in
      (select sequence from replies where ${ON_ENTRY} order by sequence desc limit ?) order by sequence`;
    const notes = this.sql.all(query, ...this.toEntryValues(versions), Math.min(limit, count)).map(toReply);
    return { notes, omitted: count - notes.length };
  }

  /** Lists the entries that have replies for a user, with those replies. The entry with the newest one comes first. */
  *scanFor(reader: ReplyReader, range: ReplyRange): Generator<{ versions: Versions; replies: readonly Note[] }> {
    const scannedEntries = new Set<Versions>();
    for (const name of this.listCandidates(reader, range)) {
      const versions = this.source.findVersions(name);
      if (versions === undefined || scannedEntries.has(versions)) continue;
      scannedEntries.add(versions);

      const { author } = this.source.lifecycles.describe(versions).fields;
      const involvement = { origin: name.origin, author, firstNoteSequence: this.findFirstNote(versions, reader) };
      const query = `select sequence, client, at, text from replies where ${ON_ENTRY} and ${IN_RANGE} order by sequence`;
      const replies = this.sql
        .all(query, ...this.toEntryValues(versions), ...toRangeValues(range))
        .map(toReply)
        .filter((reply) => isReplyFor(reply, involvement, reader));
      if (replies.length > 0) yield { versions, replies };
    }
  }

  /**
   * Lists the versions that may have replies for a user. Loading an entry is slow, so this leaves out each entry that
   * has only one version, and nothing to do with the user.
   */
  private listCandidates({ client, project }: ReplyReader, range: ReplyRange): VersionName[] {
    const person = getPersonName(client);
    const isOnVersion = 'origin = replied.origin and version_id = replied.version_id';
    const query = `with replied as (
        select origin, version_id, max(sequence) last, max(instr(lower(text), ?)) has_name from replies not indexed
        where ${IN_RANGE} and person != ? group by origin, version_id)
      select replied.origin, version_id from replied left join entries on id = version_id and +entries.origin = replied.origin
      where has_name or id is null or newest is not null or supersedes is not null
        or instr(line, ?) or (replied.origin = ? and instr(line, ?))
        or exists (select 1 from replies where ${isOnVersion} and person = ?)
        or exists (select 1 from notes where ${isOnVersion} and +person = ?)
      order by last desc`;
    const replyValues = [toMention(client), ...toRangeValues(range), person];
    const entryValues = [`"client":"${person}`, project, `"client":"${REPOSITORY_CLIENT_PREFIX}`, person, person];
    const rows = this.sql.all(query, ...replyValues, ...entryValues);
    return rows.map((row) => ({ origin: String(row['origin']), id: String(row['version_id']) }));
  }

  /** Finds the position of a user's first reply or flag on an entry. */
  private findFirstNote(versions: Versions, { client }: ReplyReader): number | undefined {
    const person = getPersonName(client);
    const query = `select sequence from replies where ${ON_ENTRY} and person = ? order by sequence limit 1`;
    const sequences = this.sql
      .all(query, ...this.toEntryValues(versions), person)
      .map(({ sequence }) => Number(sequence));

    const notes = selectNotes(this.sql, versions[0].origin, this.source.listIds(versions));
    const flag = notes.find((note) => note.kind !== 'unflagged' && getPersonName(note.client) === person);
    if (flag !== undefined) sequences.push(flag.sequence);
    return sequences.length === 0 ? undefined : Math.min(...sequences);
  }

  /** The IDs can include a first version that the reader lacks, which may be of a type that they can't read. */
  private toEntryValues(versions: Versions): SqlValue[] {
    const readableTypes = versions.map(({ type }) => type);
    return [versions[0].origin, JSON.stringify(this.source.listIds(versions)), JSON.stringify(readableTypes)];
  }
}
