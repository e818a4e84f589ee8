/**
 * The cache database's schema. Some of its names need explaining:
 *
 * - `entries` has a row for each version. `line` is its JSON, `written` its time in UTC, and `standing` the stage that it
 *   declares. `newest` is the ID of the entry's newest version, or null in that version's own row.
 * - `copied` lists the entries to export. `places` is the number of export slots that an entry takes.
 * - `words` is the full-text index. `telling` has the terms of the primary text, such as the title, `rest` those of the
 *   body, and `labels` the entry's project and type.
 * - `reply_words` is the replies' full-text index. It stores its terms, so that a trigger can erase them with the reply.
 * - `mentions` has the names that each version and note mentions.
 * - `unindexed` lists the entries that an upgrade has yet to index.
 * - `flags` has each version's flag as JSON, and `flag_positions` where in the log it was last set or cleared.
 * - `state` has one row, with the sync's progress as JSON.
 * - `taken_back` lists the IDs that were retracted, so that every project can erase its own copies.
 */

import { REPLACES_MARKER } from '../../model/fields/markers';
import type { Schema } from '../database/database';
import { insertNoteMentions, MENTION_STATEMENTS } from './mention-table';
import { PARTIAL_INDEX_STATEMENTS } from './partial-indexes';
import { insertReplies, selectAllReplies } from './reply-table';
import { COUNT_STATEMENTS } from './stored-counts';
import { rebuildCache } from './upgrade/rebuild-cache';

/**
 * Increase this number when the tables, the search terms or the rules for statuses change. Each cache is then rebuilt,
 * and programs with a lower number refuse it. They couldn't erase an entry's terms, which they compute differently.
 */
const CACHE_VERSION = 10;

/** Clears the cache, so that the next sync downloads all entries. */
export const CLEAR_STATEMENTS = `
  delete from entries; delete from copied; delete from term_counts; delete from flags; delete from flag_positions;
  delete from notes; delete from replies; delete from taken_back; delete from state;
  update totals set entries = 0, length = 0;
  insert into words (words) values ('delete-all');`;

/**
 * Matches entries that replace another entry or have a newer version. SQLite uses the partial index only if a query
 * contains this exact condition.
 */
export const REPLACING_CONDITION = `(newest is not null or instr(line, '${REPLACES_MARKER}'))`;

/** An upgrade runs these too, and keeps the tables and indexes that have `if not exists`. */
const STATEMENTS = `
  create table if not exists entries (
    sequence integer primary key,
    id text not null,
    origin text not null,
    type text not null,
    written text not null,
    supersedes text,
    newest text,
    line text not null,
    standing text
  );
  create index if not exists by_id on entries (id);
  create index if not exists by_origin on entries (origin, sequence);
  create index if not exists by_type on entries (type, sequence, origin);
  create index if not exists changes on entries (origin, supersedes) where supersedes is not null;
  create index if not exists replaced on entries (origin, newest) where newest is not null;
  create index if not exists replacing on entries (sequence, newest) where ${REPLACING_CONDITION};
  ${PARTIAL_INDEX_STATEMENTS}
  create table if not exists copied (
    type text, sequence integer, origin text, places integer, primary key (type, sequence)
  ) without rowid;

  create table if not exists flags (origin text, id text, flag text not null, primary key (origin, id)) without rowid;
  create table if not exists flag_positions (
    origin text, id text, type text not null, sequence integer not null, primary key (origin, id)
  ) without rowid;
  create table if not exists notes (
    sequence integer primary key,
    id text not null,
    origin text not null,
    version_id text not null,
    type text not null,
    kind text not null,
    client text not null,
    person text not null,
    at text not null,
    text text not null,
    is_resent integer
  );
  create index if not exists notes_by_version on notes (origin, version_id);
  create index if not exists notes_by_person on notes (person);
  create table if not exists replies (
    sequence integer primary key,
    id text not null,
    origin text not null,
    version_id text not null,
    type text not null,
    client text not null,
    person text not null,
    at text not null,
    text text not null,
    format text,
    is_resent integer,
    stance text,
    outdated_by integer
  );
  create index if not exists stances on replies (origin, version_id) where stance not null;
  create index if not exists resent_replies on replies (origin, version_id) where is_resent;
  create index if not exists replies_by_version on replies (origin, version_id, type, person);
  ${MENTION_STATEMENTS}

  create table if not exists state (value text not null);
  create table if not exists taken_back (origin text not null, at text not null, ids text not null);

  create virtual table words using fts5 (telling, rest, labels, content = '', tokenize = 'ascii');
  insert into words (words, rank) values ('secure-delete', 1);
  create virtual table reply_words using fts5 (terms, tokenize = 'ascii');
  insert into reply_words (reply_words, rank) values ('secure-delete', 1);
  create trigger reply_deleted after delete on replies begin delete from reply_words where rowid = old.sequence; end;
  create table term_counts (sequence integer primary key, counts text not null);
  create table unindexed (sequence integer primary key);
  create table totals (entries integer not null, length integer not null);
  insert into totals values (0, 0);
  ${COUNT_STATEMENTS}`;

export const CACHE_SCHEMA: Schema = {
  version: CACHE_VERSION,
  statements: STATEMENTS,
  upgrade(sql, version) {
    rebuildCache(sql, version, STATEMENTS);
    insertNoteMentions(sql);
    // Storing the replies again indexes them.
    insertReplies(sql, selectAllReplies(sql));
  },
};
