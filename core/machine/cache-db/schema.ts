/**
 * The cache database's schema and migrations. Older versions of ctx share the file, so the stored names can't change:
 *
 * - `entries` has a row for each version. `line` is its JSON, `written` its time in UTC, and `standing` the stage that it
 *   declares. `newest` is the ID of the entry's newest version, or null in that version's own row.
 * - `copied` lists the entries to export. `places` is the number of export slots that an entry takes.
 * - `words` is the full-text index. `telling` has the terms of the primary text, such as the title, `rest` those of the
 *   body, and `labels` the entry's project and type.
 * - `flags` has each version's flag as JSON.
 * - `state` has one row, with the sync's progress as JSON.
 * - `taken_back` lists the IDs that were retracted.
 */

import { REPLACES_MARKER } from '../../model/fields/markers';

/** Clears the cache, so that the next sync downloads all entries. */
export const CLEAR_STATEMENTS = `delete from entries; delete from copied; delete from flags; delete from taken_back; delete from state;
   update totals set entries = 0, length = 0;
   insert into words (words) values ('delete-all');`;

/**
 * Matches entries that replace another entry or have a newer version. SQLite uses the partial index only if a query
 * contains this exact condition.
 */
export const REPLACING_CONDITION = `(newest is not null or instr(line, '${REPLACES_MARKER}'))`;

/**
 * The migrations, in order. To change the schema, append a new migration instead of editing an existing one, because
 * every version of ctx must be able to open older files. Older versions refuse a file with more migrations than they
 * know.
 */
export const CACHE_SCHEMA = [
  `create table entries (
     sequence integer primary key,
     id text not null,
     origin text not null,
     type text not null,
     day text not null,
     supersedes text,
     newest text,
     line text not null
   );
   create index by_id on entries (id);
   create index by_origin on entries (origin, sequence);
   create index by_type on entries (type, sequence, origin);
   create table copied (type text, sequence integer, origin text, places integer, primary key (type, sequence)) without rowid;
   create index changes on entries (origin, supersedes) where supersedes is not null;
   create index replaced on entries (origin, newest) where newest is not null;
   create virtual table words using fts5 (telling, rest, labels, content = '', tokenize = 'ascii');
   insert into words (words, rank) values ('secure-delete', 1);
   create table flags (origin text, id text, flag text not null, primary key (origin, id)) without rowid;
   create table state (value text not null);`,
  'alter table entries rename column day to written;',
  // Record retractions so that every project can erase its own copies, even if only one project was told of them.
  'create table taken_back (origin text not null, at text not null, ids text not null);',
  // Precompute each entry's status and the total text length, instead of computing them for every search.
  `alter table entries add column standing text;
   create table totals (entries integer not null, length integer not null);
   insert into totals select count(*), coalesce(sum(length(json_extract(line, '$.content'))), 0) from entries;`,
  // The way words are normalized for the index has changed, so rebuild the cache.
  CLEAR_STATEMENTS,
  `create index replacing on entries (sequence, newest) where ${REPLACING_CONDITION};`,
] as const;

/**
 * Tracks the entries whose status is up to date. Older versions of ctx share the file, and store statuses by their own
 * rules. This isn't a migration, so those versions can still use the file.
 */
export const CHECKED_STATUSES_SCHEMA = `
  create table checked_statuses (sequence integer primary key);
  create trigger erase_checked_status after delete on entries begin
    delete from checked_statuses where sequence = old.sequence;
  end;`;

/**
 * A lower bound on the rows in `checked_statuses`, because counting them reads the whole table. Older versions of ctx
 * add rows without raising it, but the trigger lowers it whichever version deletes one.
 */
export const CHECKED_COUNT_SCHEMA = `
  create table checked_count (entries integer not null);
  insert into checked_count values (0);
  create trigger lower_checked_count after delete on checked_statuses begin
    update checked_count set entries = entries - 1;
  end;`;

/**
 * Tracks the terms that older versions of ctx don't index. This isn't a migration, so those versions can still use the
 * file.
 *
 * When any version removes an entry, it erases only the basic terms from the index, and the trigger erases the rest:
 * 1. If the entry is still in the index, the whole cache is being cleared. The trigger then only drops its extra terms'
 *    row, which leaves nothing for the next steps to do.
 * 2. It inserts an empty row into the index, because FTS5 treats each `delete` as the removal of one row.
 * 3. It deletes the extra terms from the index, and then from their table.
 */
export const EXTRA_TERMS_SCHEMA = `
  create table extra_terms (sequence integer primary key, telling text, rest text, labels text);
  create table index_state (version integer not null, entries integer not null);
  insert into index_state values (0, 0);
  create trigger erase_extra_terms after delete on entries
  when exists (select 1 from extra_terms where sequence = old.sequence) begin
    delete from extra_terms where sequence = old.sequence and exists (select 1 from words_docsize where id = old.sequence);
    insert into words (rowid) select sequence from extra_terms where sequence = old.sequence;
    insert into words (words, rowid, telling, rest, labels)
      select 'delete', sequence, telling, rest, labels from extra_terms where sequence = old.sequence;
    delete from extra_terms where sequence = old.sequence;
    update index_state set entries = entries - 1;
  end;`;

/**
 * Stores the term counts of long entries, and the sequence number up to which entries were counted. This isn't a
 * migration either. The trigger erases an entry's counts whichever version of ctx deletes it, and makes the counting
 * start over once the cache is cleared.
 */
export const TERM_COUNTS_SCHEMA = `
  create table term_counts (sequence integer primary key, counts text not null);
  create table term_counts_state (version integer not null, sequence integer not null);
  insert into term_counts_state values (0, 0);
  create trigger erase_term_counts after delete on entries begin
    delete from term_counts where sequence = old.sequence;
    update term_counts_state set sequence = 0 where not exists (select 1 from entries);
  end;`;

/**
 * Stores the notes, which are the flags and their answers, and the position in the log up to which they are complete.
 * This isn't a migration either. The triggers erase a version's notes whichever version of ctx deletes it or records
 * its retraction. Deletion alone isn't enough: notes also arrive for versions that the subscription doesn't cover,
 * which have no row to delete.
 */
export const NOTES_SCHEMA = `
  create table notes (
    sequence integer primary key,
    id text not null,
    origin text not null,
    version_id text not null,
    type text not null,
    kind text not null,
    client text not null,
    person text not null,
    at text not null,
    text text not null
  );
  create index notes_by_version on notes (origin, version_id);
  create index notes_by_person on notes (person);
  create table notes_state (epoch text primary key, sequence integer not null, digest text not null);
  create trigger erase_notes after delete on entries begin
    delete from notes where origin = old.origin and version_id = old.id;
  end;
  create trigger erase_retracted_notes after insert on taken_back begin
    delete from notes where origin = new.origin and version_id in (select value from json_each(new.ids));
  end;`;

/** Matches the replies that may mention a user. Like {@link REPLACING_CONDITION}, a query must repeat it exactly. */
export const MENTIONING_CONDITION = "instr(text, '@')";

/**
 * Stores the replies, like `notes`. Version 0.12.0 advances `notes_state` without them, so they have their own table
 * and position. The last trigger erases a single reply, whichever version of ctx records that (see `NOTES_ORIGIN`).
 */
export const REPLIES_SCHEMA = `
  create table replies (
    sequence integer primary key,
    id text not null,
    origin text not null,
    version_id text not null,
    type text not null,
    client text not null,
    person text not null,
    at text not null,
    text text not null
  );
  create index replies_by_version on replies (origin, version_id, type, person);
  create index mentioning_replies on replies (sequence) where ${MENTIONING_CONDITION};
  create table replies_state (epoch text primary key, sequence integer not null, digest text not null);
  create trigger erase_replies after delete on entries begin
    delete from replies where origin = old.origin and version_id = old.id;
  end;
  create trigger erase_retracted_replies after insert on taken_back begin
    delete from replies where origin = new.origin and version_id in (select value from json_each(new.ids));
  end;
  create trigger erase_single_replies after insert on taken_back when new.origin = '' begin
    delete from replies where id in (select value from json_each(new.ids));
  end;`;
