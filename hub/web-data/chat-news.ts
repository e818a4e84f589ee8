/**
 * Finds what a stretch of the log has for a chat: new entries, changes of stage, new mentions and replies. It compares
 * each entry's lifecycle before and after that stretch, so a chat agrees with the feed about stages and imports.
 */

import { scanArrivals, scanMentioningImports } from '../../core/machine/cache-db/feed-queries';
import { IN_LIST } from '../../core/machine/cache-db/reply-table';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { asksMentionedUsers, isBacklog, isResent } from '../../core/model/entry/backlog';
import { ENTRY_TYPES, type EntryName, getPersonName, getTitle } from '../../core/model/entry/entry';
import { getEntryKind } from '../../core/model/entry/entry-kind';
import { formatEntryName, formatKindAndName } from '../../core/model/entry/entry-name';
import { isRepositoryClient, toPlainTitle } from '../../core/model/entry/untrusted-text';
import { parseRecordContent } from '../../core/model/fields/record-content';
import { findRejection } from '../../core/model/fields/status-doubt';
import { isDraft, type Lifecycle, type Version, type VersionName } from '../../core/model/lifecycle/lifecycle';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';

type StageChange = 'shared' | 'drafted' | 'proposed' | 'accepted' | 'merged' | 'restored' | EndChange;
type EndChange = 'replaced' | 'rejected' | 'retired';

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
  readonly action: StageChange | 'mention' | 'reply';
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
}

export interface LogRange {
  readonly afterSequence: number;
  readonly upToSequence: number;
}

interface NoteRow extends VersionName {
  readonly sequence: number;
  readonly type: string;
  readonly client: string;
  readonly isReply: boolean;
}

function toPostedEntry({ shown, versions, fields }: Lifecycle): PostedEntry {
  const { origin, type, id, content } = shown;
  const { sequence: number, id: firstId } = versions[0];
  const name = formatKindAndName(getEntryKind(shown), { label: parseRecordContent(content)?.label, number });
  const successor = fields.successor && formatEntryName(fields.successor);
  return { origin, type, id, name, title: toPlainTitle(getTitle(content)), number, firstId, successor };
}

function nameEnd({ fields, shown }: Lifecycle): EndChange {
  if (fields.successor !== undefined) return 'replaced';
  const record = parseRecordContent(shown.content);
  return record !== undefined && findRejection(record) !== undefined ? 'rejected' : 'retired';
}

/**
 * Names the way from one stage to another.
 * @param before undefined if readers didn't have the entry
 */
function findStageChange(before: Lifecycle | undefined, after: Lifecycle): StageChange | undefined {
  const oldStage = before?.fields.stage;
  const { stage } = after.fields;
  if (after.shown.type === 'task') return undefined;

  if (stage === 'draft') return oldStage === undefined ? 'drafted' : undefined;
  if (stage === 'proposed') return 'proposed';
  if (stage === 'obsolete') return nameEnd(after);
  if (oldStage === undefined) return 'shared';
  if (oldStage === 'obsolete') return 'restored';
  return oldStage === 'draft' && after.news?.isAcceptance !== true ? 'merged' : 'accepted';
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
    const news: ChatNews[] = [];
    for (const version of scanMentioningImports(this.sql, this.range)) {
      if (!canRead(this.reader, version) || isResent(version)) continue;
      if (!asksMentionedUsers(version, Date.parse(version.received_at))) continue;
      const entry = lifecycles.find(version);
      if (entry === undefined || this.isWithdrawn(entry)) continue;
      const { sequence, client } = version;
      const mentions = this.selectMentions(sequence);
      news.push({ action: 'mention', sequence, client, entry: toPostedEntry(entry), mentions, involved: [] });
    }
    return news;
  }

  listNoteNews(): ChatNews[] {
    const { lifecycles } = this.getSource(this.range.upToSequence);
    const notes = this.selectNotes('sequence > ? and sequence <= ?', this.range.afterSequence, this.range.upToSequence);
    const news: ChatNews[] = [];
    for (const [entry, entryNotes] of Map.groupBy(notes, (note) => lifecycles.find(note))) {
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
      if (entry?.fields.stage === after.fields.stage) return entry;
    }
    return after;
  }

  private describeChanges(after: Lifecycle): ChatNews[] {
    const before = this.findBefore(after);
    const entry = toPostedEntry(after);
    const missingId = before === undefined ? after.versions[0].supersedes : undefined;
    const mentionNews = this.listNewMentions(before, after, entry).map((item) => ({ ...item, missingId }));
    if (before?.fields.stage === after.fields.stage) return mentionNews;

    const changed = this.findAtStageChange(after);
    const action = findStageChange(before, changed);
    const { news } = changed;
    if (action === undefined || news === undefined || !this.freshSequences.has(news.sequence)) return mentionNews;

    const { sequence, client } = news;
    const mentions = mentionNews.filter((item) => item.client === client).flatMap((item) => item.mentions);
    const otherMentions = mentionNews.filter((item) => item.client !== client);
    return [{ action, sequence, client, entry, mentions, involved: [], missingId }, ...otherMentions];
  }

  /** A mention is new if the entry's earlier text and drafts lack it. One that an edit has removed again is dropped. */
  private listNewMentions(before: Lifecycle | undefined, after: Lifecycle, entry: PostedEntry): ChatNews[] {
    const listNames = (versions: readonly Version[]): Set<string> =>
      new Set(versions.flatMap(({ sequence }) => this.selectMentions(sequence)));
    const oldNames = listNames(before === undefined ? [] : [before.shown, ...before.versions.filter(isDraft)]);
    const presentNames = listNames([after.shown, ...after.versions.slice(-1)]);

    const news: ChatNews[] = [];
    for (const { sequence, client = '' } of after.versions) {
      if (!this.freshSequences.has(sequence)) continue;
      const mentions = this.selectMentions(sequence).filter((name) => presentNames.has(name) && !oldNames.has(name));
      for (const name of mentions) oldNames.add(name);
      if (mentions.length > 0) news.push({ action: 'mention', sequence, client, entry, mentions, involved: [] });
    }
    return news;
  }

  /**
   * A reply is for the entry's author, and for the users who have replied or flagged before. Unlike under For you, a
   * project's users don't stand in for its mirror, because a chat would ping them all.
   */
  private describeNotes(lifecycle: Lifecycle, newNotes: readonly NoteRow[]): ChatNews[] {
    const entry = toPostedEntry(lifecycle);
    const { author = '' } = lifecycle.fields;
    const ids = JSON.stringify(lifecycle.versions.map(({ id }) => id));
    const newSequences = new Set(newNotes.map(({ sequence }) => sequence));
    const involved = new Set(isRepositoryClient(author) ? [] : [getPersonName(author)]);

    const news: ChatNews[] = [];
    for (const { sequence, client, isReply } of this.selectNotes(
      `origin = ? and version_id ${IN_LIST}`,
      entry.origin,
      ids,
    )) {
      if (newSequences.has(sequence)) {
        const item = { sequence, client, entry, mentions: this.selectMentions(sequence) };
        const isOwnEntry = getPersonName(client) === getPersonName(author);
        const isNoteToSelf = isOwnEntry && involved.size === 1 && item.mentions.length === 0;
        if (!isReply) news.push({ ...item, action: 'mention', involved: [] });
        else if (!isNoteToSelf) news.push({ ...item, action: 'reply', involved: [...involved] });
      }
      involved.add(getPersonName(client));
    }
    return news;
  }

  /** Selects the replies, flags and answers that the chat may read, oldest first. */
  private selectNotes(condition: string, first: number | string, second: number | string): NoteRow[] {
    const columns = 'sequence, origin, version_id, type, client';
    const query = `select ${columns}, 1 is_reply from replies where ${condition}
      union all select ${columns}, 0 from notes where ${condition} order by sequence`;
    const notes = this.sql.all(query, first, second, first, second).map((row): NoteRow => ({
      sequence: Number(row['sequence']),
      origin: String(row['origin']),
      id: String(row['version_id']),
      type: String(row['type']),
      client: String(row['client']),
      isReply: row['is_reply'] === 1,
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
