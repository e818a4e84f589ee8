/** Stores which names each version and note mentions, so that finding a user's mentions reads no text. */

import { listMentions } from '../../model/entry/mentions';
import type { Recipient } from '../../model/lifecycle/audience';
import type { Sqlite, SqlRow } from '../database/sqlite';

/** A name is part of a text, so triggers erase it together with that text. */
export const MENTION_STATEMENTS = `
  create table mentions (
    sequence integer, name text, origin text not null, version_id text not null, at text not null,
    primary key (sequence, name)
  ) without rowid;
  create index mentions_by_name on mentions (name, at);
  create trigger entry_mentions after delete on entries begin delete from mentions where sequence = old.sequence; end;
  create trigger reply_mentions after delete on replies begin delete from mentions where sequence = old.sequence; end;
  create trigger note_mentions after delete on notes begin delete from mentions where sequence = old.sequence; end;
  create trigger erased_mentions after update of text on notes
    begin delete from mentions where sequence = old.sequence; end;`;

/** Where a text is: in a version of an entry, or in a note on that version. */
export interface MentionPlace {
  readonly sequence: number;
  readonly origin: string;
  readonly versionId: string;
  readonly at: string;
}

type NamedPlace = MentionPlace & { readonly name: string };

const toPlace = (row: SqlRow): MentionPlace => ({
  sequence: Number(row['sequence']),
  origin: String(row['origin']),
  versionId: String(row['version_id']),
  at: String(row['at']),
});

export function insertMentions(sql: Sqlite, { sequence, origin, versionId, at }: MentionPlace, text: string): void {
  for (const name of listMentions(text))
    sql.run('insert or ignore into mentions values (?, ?, ?, ?, ?)', sequence, name, origin, versionId, at);
}

/** Fills the table from the flags and answers that a rebuilt cache has kept. */
export function insertNoteMentions(sql: Sqlite): void {
  for (const row of sql.all('select sequence, origin, version_id, at, text from notes'))
    insertMentions(sql, toPlace(row), String(row['text']));
}

export function deleteMentions(sql: Sqlite, sequence: number): void {
  sql.run('delete from mentions where sequence = ?', sequence);
}

/** Selects the places that have mentioned a user or their teams since a time, newest first. The user's own name wins. */
export function selectMentionsOf(
  sql: Sqlite,
  { names, teams }: Pick<Recipient, 'names' | 'teams'>,
  since: string,
): NamedPlace[] {
  const ownPlaces = selectMentions(sql, names, since);
  if (teams === undefined) return ownPlaces;
  const teamPlaces = selectMentions(sql, teams.names, teams.since > since ? teams.since : since);
  const places = new Map([...teamPlaces, ...ownPlaces].map((place) => [place.sequence, place]));
  return [...places.values()].sort((a, b) => b.sequence - a.sequence);
}

/** Selects the places that have mentioned any of the names since a time, newest first. */
function selectMentions(sql: Sqlite, names: readonly string[], since: string): NamedPlace[] {
  const query = `select sequence, name, origin, version_id, at from mentions
    where name in (select value from json_each(?)) and at >= ? group by sequence order by sequence desc`;
  return sql.all(query, JSON.stringify(names), since).map((row) => ({ ...toPlace(row), name: String(row['name']) }));
}
