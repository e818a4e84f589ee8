/**
 * Finds what a stretch of the log has for a chat: new entries, changes of stage, new mentions and replies. It compares
 * each entry's lifecycle before and after that stretch, so a chat agrees with the feed about stages and imports.
 */

import { scanArrivals, scanMentioningImports } from '../../core/machine/cache-db/feed-queries';
import { IN_LIST } from '../../core/machine/cache-db/reply-table';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { isBacklog, isResent } from '../../core/model/entry/backlog';
import {
  ENTRY_TYPES,
  type EntryName,
  getPersonName,
  getTitle,
  parseStance,
  type Stance,
} from '../../core/model/entry/entry';
import { getEntryKind } from '../../core/model/entry/entry-kind';
import { formatEntryName, formatKindAndName } from '../../core/model/entry/entry-name';
import { sortNotes } from '../../core/model/entry/notes';
import { type EntryEvent, isOpenProposal } from '../../core/model/entry/stage';
import { toPlainTitle } from '../../core/model/entry/untrusted-text';
import { parseRecordContent } from '../../core/model/fields/record-content';
import { findTextMention, listInvolvedUsers, type WrittenNote } from '../../core/model/lifecycle/audience';
import { getEntryState, nameEvent } from '../../core/model/lifecycle/entry-event';
import { type Lifecycle, type Version, type VersionName } from '../../core/model/lifecycle/lifecycle';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';

/** An entry as a post shows it. The ID is that of the version whose title this is. */
interface PostedEntry extends EntryName {
  /** Such as `Decision #12` or `ADR-41`. */
  readonly name: string;
  /** One line of untrusted text. */
  readonly title: string;
  readonly number: number;
  readonly firstId: string;
  /** Such as `#14`, if the entry was replaced. */
  readonly successor?: string | undefined;
}

export interface ChatNews {
  readonly action: EntryEvent | 'mention' | 'reply';
  /** Only for a reply. */
  readonly stance?: Stance | undefined;
  /** The line of the log that has brought it. */
  readonly sequence: number;
  readonly client: string;
  readonly entry: PostedEntry;
  /** The names after an `@`, which may not be users' names. */
  readonly mentions: readonly string[];
  /** The users who are told of a reply even if it doesn't mention them. */
  readonly involved: readonly string[];
  /** Set if the entry seems new, but is an edit of this version, which the chat can't see. */
  readonly missingId?: string | undefined;
  /** One line of untrusted text from the entry or the note, if the chat gets text. */
  readonly excerpt?: string | undefined;
  /** Set if the excerpt is from a note. */
  readonly noteId?: string | undefined;
}

export interface LogRange {
  readonly afterSequence: number;
  readonly upToSequence: number;
}

interface NoteRow extends VersionName, WrittenNote {
  readonly type: string;
  readonly stance: Stance | undefined;
}

export function toPostedEntry({ shown, versions, fields }: Lifecycle): PostedEntry {
  const { origin, type, id, content } = shown;
  const { number = versions[0].sequence, first_id: firstId = versions[0].id } = fields;
  const name = formatKindAndName(getEntryKind(shown), { label: parseRecordContent(content)?.label, number });
  const successor = fields.successor && formatEntryName(fields.successor);
  return { origin, type, id, name, title: toPlainTitle(getTitle(content)), number, firstId, successor };
}

/** Returns the stage that a chat goes by. A proposal is the same news on its branch and merged. */
const getPostedStage = (entry: Lifecycle | undefined): string | undefined =>
  entry !== undefined && isOpenProposal(entry.fields) ? 'proposed' : entry?.fields.stage;

/**
 * Names the event that has given an entry its stage, if that is news for a chat. A draft isn't, until it is merged.
 * @param before undefined if readers didn't have the entry
 */
function findPostedEvent(before: Lifecycle | undefined, after: Lifecycle): EntryEvent | undefined {
  const { shown, news, fields } = after;
  const stage = getPostedStage(after);
  if (shown.type === 'task' || (stage === 'draft' && before !== undefined)) return undefined;
  // The chat never had a plain draft, so its end says nothing there.
  if (stage === 'obsolete' && getPostedStage(before) === 'draft' && news?.event !== 'rejected') return undefined;
  if (stage === 'obsolete' && fields.successor !== undefined) return 'replaced';
  const isNew = before === undefined && news?.event !== 'accepted';
  return isNew ? nameEvent(undefined, getEntryState(shown)) : news?.event;
}

class ChatNewsScan {
  private readonly sources = new Map<number, CachedVersions>();
  /** The versions in the range that are neither imported nor resent, oldest first. */
  private readonly freshVersions: readonly Version[];
  private readonly freshSequences: ReadonlySet<number>;

  constructor(
    private readonly sql: Sqlite,
    private readonly reader: ReadFilter,
    private readonly range: LogRange,
    private readonly nowMs: number,
  ) {
    const versions = Array.from(scanArrivals(sql, { ...range, types: ENTRY_TYPES }), ({ entry }) => entry).reverse();
    this.freshVersions = versions.filter(
      (version) => canRead(reader, version) && !isBacklog(version) && !isResent(version),
    );
    this.freshSequences = new Set(this.freshVersions.map(({ sequence }) => sequence));
  }

  listEntryNews(): ChatNews[] {
    const { lifecycles } = this.getSource(this.range.upToSequence);
    const entries = new Set<Lifecycle>();
    for (const version of this.freshVersions) {
      const entry = lifecycles.find(version);
      if (entry === undefined) continue;
      entries.add(entry);
      // An entry can be replaced without a new version of its own.
      for (const predecessor of lifecycles.listPredecessors(entry)) entries.add(predecessor);
    }
    return [...entries].filter((entry) => !this.isWithdrawn(entry)).flatMap((entry) => this.describeChanges(entry));
  }

  /** Lists the mentions that reach their users although their entries aren't news. */
  listImportedMentions(): ChatNews[] {
    const { lifecycles } = this.getSource(this.range.upToSequence);
    const imports = [...scanMentioningImports(this.sql, this.range)];
    const sequences = new Set(imports.map(({ sequence }) => sequence));
    const entries = new Set(imports.map((version) => lifecycles.find(version)));
    return [...entries].flatMap((entry) =>
      entry === undefined || this.isWithdrawn(entry)
        ? []
        : this.listNewMentions(entry, (sequence) => sequences.has(sequence)),
    );
  }

  listNoteNews(): ChatNews[] {
    const { lifecycles } = this.getSource(this.range.upToSequence);
    const notes = this.selectNotes('sequence > ? and sequence <= ?', this.range.afterSequence, this.range.upToSequence);
    const news: ChatNews[] = [];
    const freshNotes = notes.filter((note) => note.isResent !== true);
    for (const [entry, entryNotes] of Map.groupBy(freshNotes, (note) => lifecycles.find(note))) {
      if (entry !== undefined) news.push(...this.describeNotes(entry, entryNotes));
    }
    return news;
  }

  /** Returns the entries as readers had them when the log ended at this line. */
  private getSource(lastSequence: number): CachedVersions {
    const source =
      this.sources.get(lastSequence) ??
      new CachedVersions(this.sql, {
        canRead: (version) => version.sequence <= lastSequence && canRead(this.reader, version),
        nowMs: this.nowMs,
      });
    this.sources.set(lastSequence, source);
    return source;
  }

  /** Looks past the range's end, because a quick withdrawal cancels a post, as a retraction does. */
  private isWithdrawn({ shown }: Lifecycle): boolean {
    return this.getSource(Infinity).lifecycles.find(shown)?.fields.dormant === true;
  }

  /** Finds the entry as it was before its news. An import or a resend that came first counts as old too. */
  private findBefore({ versions }: Lifecycle): Lifecycle | undefined {
    const firstFresh = versions.findIndex(({ sequence }) => this.freshSequences.has(sequence));
    const lastOld = firstFresh === -1 ? versions.at(-1) : versions[firstFresh - 1];
    if (lastOld === undefined) return undefined;
    const before = this.getSource(Math.max(lastOld.sequence, this.range.afterSequence)).lifecycles.find(lastOld);
    return before?.fields.dormant === true ? undefined : before;
  }

  /** Finds the entry as it was when it got its present stage. Someone else may have edited it since. */
  private findAtStageChange(after: Lifecycle): Lifecycle {
    for (const version of after.versions.slice(0, -1)) {
      if (!this.freshSequences.has(version.sequence)) continue;
      const entry = this.getSource(version.sequence).lifecycles.find(version);
      if (entry !== undefined && getPostedStage(entry) === getPostedStage(after)) return entry;
    }
    return after;
  }

  private describeChanges(after: Lifecycle): ChatNews[] {
    const before = this.findBefore(after);
    const entry = toPostedEntry(after);
    const missingId = before === undefined ? after.versions[0].supersedes : undefined;
    const mentionNews = this.listNewMentions(after, (sequence) => this.freshSequences.has(sequence)).map((item) => ({
      ...item,
      missingId,
    }));
    if (getPostedStage(before) === getPostedStage(after)) return mentionNews;

    const changed = this.findAtStageChange(after);
    const action = findPostedEvent(before, changed);
    const { news } = changed;
    if (action === undefined || news === undefined || !this.freshSequences.has(news.sequence)) return mentionNews;

    const { sequence, client } = news;
    const mentions = mentionNews.filter((item) => item.client === client).flatMap((item) => item.mentions);
    const otherMentions = mentionNews.filter((item) => item.client !== client);
    return [{ action, sequence, client, entry, mentions, involved: [], missingId }, ...otherMentions];
  }

  /** Lists the mentions in an entry's text that one of the selected versions has brought. */
  private listNewMentions(lifecycle: Lifecycle, isSelected: (sequence: number) => boolean): ChatNews[] {
    const places = lifecycle.versions.flatMap(({ sequence }) =>
      this.selectMentions(sequence).map((name) => ({ name, sequence })),
    );
    const mentions = [...Map.groupBy(places, ({ name }) => name)]
      .flatMap(
        ([name, ownPlaces]) =>
          findTextMention(lifecycle, new Map(ownPlaces.map(({ sequence }) => [sequence, name])), [name]) ?? [],
      )
      .filter(({ sequence, isInResentText }) => isSelected(sequence) && isInResentText !== true);

    const entry = toPostedEntry(lifecycle);
    return [...Map.groupBy(mentions, ({ sequence }) => sequence)].map(([sequence, group]) => {
      const names = group.map(({ name }) => name);
      return { action: 'mention', sequence, client: group[0]?.client ?? '', entry, mentions: names, involved: [] };
    });
  }

  /** For you shows a reply on a mirrored entry to all of its project's users. A chat doesn't ping them all. */
  private describeNotes(lifecycle: Lifecycle, newNotes: readonly NoteRow[]): ChatNews[] {
    const entry = toPostedEntry(lifecycle);
    const { author } = lifecycle.fields;
    const ids = JSON.stringify(lifecycle.versions.map(({ id }) => id));
    const notes = sortNotes(this.selectNotes(`origin = ? and version_id ${IN_LIST}`, entry.origin, ids));
    // Only a user's first note matters, and a conversation may be long.
    const notesByUser = Map.groupBy(
      notes.filter(({ kind }) => kind !== 'unflagged'),
      ({ client }) => getPersonName(client),
    );
    const involvement = {
      origin: entry.origin,
      author,
      notes: [...notesByUser.values()].flatMap((own) => own.slice(0, 1)),
    };

    return newNotes.flatMap((note): ChatNews[] => {
      const { sequence, client } = note;
      const item = { sequence, client, entry, mentions: this.selectMentions(sequence) };
      if (note.kind !== 'reply') return [{ ...item, action: 'mention', involved: [] }];
      const involved = [...listInvolvedUsers(note, involvement)];
      const isOwnEntry = getPersonName(client) === getPersonName(author ?? '');
      const isNoteToSelf = isOwnEntry && involved.length === 1 && item.mentions.length === 0;
      // An agreement needs no answer, so it pings only the author.
      const told = note.stance === 'agree' ? [...listInvolvedUsers(note, { ...involvement, notes: [] })] : involved;
      return isNoteToSelf ? [] : [{ ...item, action: 'reply', stance: note.stance, involved: told }];
    });
  }

  /** Selects the replies, flags and answers that the chat may read, oldest first. */
  private selectNotes(condition: string, first: number | string, second: number | string): NoteRow[] {
    const columns = 'sequence, origin, version_id, type, client, at, is_resent';
    const query = `select ${columns}, 'reply' kind, stance from replies where ${condition}
      union all select ${columns}, kind, null from notes where ${condition} order by sequence`;
    const notes = this.sql.all(query, first, second, first, second).map((row): NoteRow => ({
      sequence: Number(row['sequence']),
      origin: String(row['origin']),
      id: String(row['version_id']),
      type: String(row['type']),
      client: String(row['client']),
      kind: row['kind'] as NoteRow['kind'],
      stance: parseStance(row['stance']),
      at: String(row['at']),
      isResent: row['is_resent'] === 1 || undefined,
    }));
    return notes.filter((note) => canRead(this.reader, note));
  }

  private selectMentions(sequence: number): string[] {
    return this.sql.all('select name from mentions where sequence = ?', sequence).map((row) => String(row['name']));
  }
}

/** @returns the news in the log's order */
export function selectChatNews(sql: Sqlite, reader: ReadFilter, range: LogRange, nowMs: number): ChatNews[] {
  const scan = new ChatNewsScan(sql, reader, range, nowMs);
  const news = [...scan.listEntryNews(), ...scan.listImportedMentions(), ...scan.listNoteNews()];
  return news.sort((a, b) => a.sequence - b.sequence);
}
