/** Reads replies from the cache: those on an entry, and those that a user is told of. */

import { getPersonName, type ReplyFormat, REPOSITORY_CLIENT_PREFIX, type Stance } from '../../model/entry/entry';
import { type EntryNotes, getReplyText, isNoteBy, type Note, type Place, sortNotes } from '../../model/entry/notes';
import { isReplyFor, type Recipient, type WrittenNote } from '../../model/lifecycle/audience';
import type { VersionName, Versions } from '../../model/lifecycle/lifecycle';
import type { NewerReplies } from '../../reading/search/rank';
import type { StanceReply } from '../../reading/view/count-stances';
import type { Sqlite, SqlValue } from '../database/sqlite';
import { selectNotes } from './note-table';
import { IN_LIST } from './reply-table';
import type { CachedVersions } from './version-source';

/** Selects replies by their position in the log, or by their time. */
export interface ReplyRange {
  readonly afterSequence: number;
  /** In UTC with milliseconds, like the hub's times. Empty for any time. */
  readonly since: string;
}

type ReplyRow = [
  sequence: number,
  client: string,
  at: string,
  text: string,
  format: ReplyFormat | null,
  isResent: 1 | null,
  stance: Stance | null,
];

/** A version with replies, and the place of the last one. */
export type RepliedVersion = VersionName & Place;

/** How many of the newest replies are searched first. */
const RECENT_REPLY_COUNT = 500;

const IN_RANGE = `replies.sequence > ? and (? = '' or at >= ?)`;
const ON_ENTRY = `origin = ? and version_id ${IN_LIST} and type ${IN_LIST}`;

const toRangeValues = ({ afterSequence, since }: ReplyRange): SqlValue[] => [afterSequence, since, since];

export function hasRepliesAfter(sql: Sqlite, sequence: number): boolean {
  return sql.all('select 1 from replies where sequence > ? limit 1', sequence).length > 0;
}

export const hasStances = (sql: Sqlite): boolean =>
  sql.all('select 1 from replies indexed by stances where stance not null limit 1').length > 0;

/** Use an instance for one transaction only, and only if the cache has replies. */
export class ReplyQueries {
  constructor(
    private readonly sql: Sqlite,
    private readonly source: CachedVersions,
  ) {}

  count(versions: Versions): number {
    const [{ origin, type }] = versions;
    const [firstId = '', ...otherIds] = this.source.listIds(versions);
    const countWhere = (condition: string, values: readonly SqlValue[]): number =>
      Number(this.sql.all(`select count(*) n from replies where ${condition}`, ...values)[0]?.['n']);
    if (versions.length > 1 || otherIds.length > 0) return countWhere(ON_ENTRY, this.toEntryValues(versions));
    // A feed counts for each of its entries, and most have one version. Passing lists would take twice as long.
    return countWhere('origin = ? and version_id = ? and type = ?', [origin, firstId, type]);
  }

  listNewest(versions: Versions, limit: number): EntryNotes {
    const count = this.count(versions);
    const order = count > limit && this.hasResent(versions) ? 'at desc, sequence desc' : 'sequence desc';
    const newest = `sequence in (select sequence from replies where ${ON_ENTRY} order by ${order} limit ?)`;
    const notes = this.select(newest, ...this.toEntryValues(versions), Math.min(limit, count));
    return { notes, omitted: count - notes.length };
  }

  /** Lists the replies whose stances count, oldest first. */
  listStances(versions: Versions): StanceReply[] {
    const query = `select sequence, client, at, is_resent, stance, version_id from replies indexed by stances
      where stance not null and outdated_by is null and ${ON_ENTRY}`;
    const replies = this.sql.all(query, ...this.toEntryValues(versions)).map((row): StanceReply => ({
      sequence: Number(row['sequence']),
      client: String(row['client']),
      at: String(row['at']),
      isResent: row['is_resent'] === 1 || undefined,
      stance: row['stance'] as Stance,
      versionId: String(row['version_id']),
    }));
    return sortNotes(replies);
  }

  /** Lists the positions of all lines that an entry's tally depends on. */
  listStanceLines(versions: Versions): number[] {
    const query = `select sequence, outdated_by from replies indexed by stances where stance not null and ${ON_ENTRY}`;
    const rows = this.sql.all(query, ...this.toEntryValues(versions));
    return rows.flatMap((row) => [row['sequence'], row['outdated_by']]).filter((line) => typeof line === 'number');
  }

  findLastTime(versions: Versions): string | undefined {
    const [row] = this.sql.all(`select max(at) last from replies where ${ON_ENTRY}`, ...this.toEntryValues(versions));
    return typeof row?.['last'] === 'string' ? row['last'] : undefined;
  }

  /** Only then does the order need the replies' times, which no index has. */
  private hasResent(versions: Versions): boolean {
    const query = `select 1 from replies indexed by resent_replies where is_resent and ${ON_ENTRY} limit 1`;
    return this.sql.all(query, ...this.toEntryValues(versions)).length > 0;
  }

  findNewer(versions: Versions, afterSequence: number): NewerReplies | undefined {
    const query = `select count(*) n, max(sequence) last from replies where ${ON_ENTRY} and sequence > ?`;
    const [row] = this.sql.all(query, ...this.toEntryValues(versions), afterSequence);
    const count = Number(row?.['n']);
    const [newest] = count === 0 ? [] : this.select('sequence = ?', Number(row?.['last']));
    return newest && { count, newest };
  }

  /** Lists those of an entry's replies whose position is selected, oldest first. */
  listAt(versions: Versions, isSelected: (sequence: number) => boolean): Note[] {
    const rows = this.sql.all(`select sequence from replies where ${ON_ENTRY}`, ...this.toEntryValues(versions));
    const sequences = rows.map((row) => Number(row['sequence'])).filter(isSelected);
    return sequences.length === 0 ? [] : this.select(`sequence ${IN_LIST}`, JSON.stringify(sequences));
  }

  /** Lists a user's replies, flags and answers on an entry, oldest first. */
  listWrittenBy(versions: Versions, client: string): WrittenNote[] {
    const query = `select sequence, at, is_resent from replies where ${ON_ENTRY} and person = ?`;
    const replies = this.sql
      .all(query, ...this.toEntryValues(versions), getPersonName(client))
      .map((row): WrittenNote => {
        const isResent = row['is_resent'] === 1 || undefined;
        return { kind: 'reply', client, sequence: Number(row['sequence']), at: String(row['at']), isResent };
      });
    const flagNotes = selectNotes(this.sql, versions[0].origin, this.source.listIds(versions));
    return sortNotes([...replies, ...flagNotes.filter((note) => isNoteBy(note, client))]);
  }

  /**
   * Lists those of an entry's replies that are for a user, oldest first.
   * @param mentioning the positions of the replies that mention the user
   */
  listFor(versions: Versions, reader: Recipient, range: ReplyRange, mentioning: ReadonlySet<number>): Note[] {
    const { author } = this.source.lifecycles.describe(versions).fields;
    // Later notes of the user involve them no further, and would make a long conversation slow.
    const firstNote = this.listWrittenBy(versions, reader.client).find(({ kind }) => kind !== 'unflagged');
    const involvement = { origin: versions[0].origin, author, notes: firstNote === undefined ? [] : [firstNote] };
    const inRange = this.select(
      `${ON_ENTRY} and ${IN_RANGE}`,
      ...this.toEntryValues(versions),
      ...toRangeValues(range),
    );
    const isMention = (reply: Note): boolean => mentioning.has(reply.sequence) && !isNoteBy(reply, reader.client);
    return inRange.filter((reply) => isMention(reply) || isReplyFor(reply, involvement, reader));
  }

  /**
   * Yields the versions that may have replies for a user, the one with the newest reply first. A caller with a limit may
   * need only those with recent replies, so these come before all others are searched, and are then repeated.
   */
  *scanCandidates(reader: Recipient, range: ReplyRange, mentioning: ReadonlySet<number>): Generator<RepliedVersion> {
    const query = `select sequence from replies order by sequence desc limit 1 offset ${RECENT_REPLY_COUNT}`;
    const afterSequence = Number(this.sql.all(query)[0]?.['sequence'] ?? 0);
    if (afterSequence > range.afterSequence)
      yield* this.listCandidates(reader, { ...range, afterSequence }, mentioning);
    yield* this.listCandidates(reader, range, mentioning);
  }

  /** Selects replies, oldest first. They come as one JSON text, which is faster than passing many rows. */
  private select(condition: string, ...values: readonly SqlValue[]): Note[] {
    const query = `select json_group_array(json_array(sequence, client, at, text, format, is_resent, stance)) list from replies where ${condition}`;
    const rows = JSON.parse(String(this.sql.all(query, ...values)[0]?.['list'])) as ReplyRow[];
    const replies = rows.map(([sequence, client, at, text, format, isResent, stance]): Note => ({
      sequence,
      kind: 'reply',
      client,
      at,
      text: getReplyText(text, stance ?? undefined),
      ...(format !== null && { format }),
      ...(stance !== null && { stance }),
      ...(isResent === 1 && { isResent: true }),
      isOpen: false,
    }));
    return sortNotes(replies);
  }

  /**
   * Lists the versions that may have replies for a user, the one with the newest reply first. Loading an entry is slow,
   * so this leaves out each entry that has only one version, and nothing to do with the user.
   */
  private listCandidates(
    { client, projects }: Recipient,
    range: ReplyRange,
    mentioning: ReadonlySet<number>,
  ): RepliedVersion[] {
    const person = getPersonName(client);
    const query = `with replied as (
        select distinct origin, version_id from replies indexed by replies_by_version where sequence > ?),
      involved as materialized (
        select replied.* from replied left join entries on id = version_id and +entries.origin = replied.origin
        where id is null or newest is not null or supersedes is not null
          or instr(line, ?) or (replied.origin ${IN_LIST} and instr(line, ?))
          or (replied.origin ${IN_LIST} and version_id in (select version_id from replies where stance not null))
          or version_id in (select version_id from notes where person = ?)
          or version_id in (select version_id from replies indexed by replies_by_version where person = ?)
          or version_id in (select version_id from replies where sequence ${IN_LIST}))
      select origin, version_id, max(sequence) last, max(at) last_at
      from involved cross join replies indexed by replies_by_version using (origin, version_id)
      where person != ? and ${IN_RANGE} group by origin, version_id order by last desc`;
    const authorValues = [`"client":"${person}`, JSON.stringify(projects), `"client":"${REPOSITORY_CLIENT_PREFIX}`];
    const involvedValues = [...authorValues, JSON.stringify(projects), person, person, JSON.stringify([...mentioning])];
    const rows = this.sql.all(query, range.afterSequence, ...involvedValues, person, ...toRangeValues(range));
    return rows.map((row) => ({
      origin: String(row['origin']),
      id: String(row['version_id']),
      sequence: Number(row['last']),
      at: String(row['last_at']),
    }));
  }

  /** The IDs can include a first version that the reader lacks, which may be of a type that they can't read. */
  private toEntryValues(versions: Versions): SqlValue[] {
    const readableTypes = [...new Set(versions.map(({ type }) => type))];
    return [versions[0].origin, JSON.stringify(this.source.listIds(versions)), JSON.stringify(readableTypes)];
  }
}
