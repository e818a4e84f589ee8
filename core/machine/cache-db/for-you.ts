/** Decides what is "For you". A client runs this on its cache, and the hub on its index, so that they agree. */

import { getOldestMentionTime, isDone } from '../../model/entry/done-mentions';
import { getPersonName } from '../../model/entry/entry';
import { type EntryNotes, isNoteBy, keepNewestNotes, type Note } from '../../model/entry/notes';
import { isWrittenBy } from '../../model/entry/read-mark';
import { findTextMention, isMentionOpen, type Mention, type Recipient } from '../../model/lifecycle/audience';
import type { VersionName, Versions } from '../../model/lifecycle/lifecycle';
import type { FlaggedView, ReceivedView } from '../../reading/view/entry-view';
import type { Sqlite } from '../database/sqlite';
import type { EntryReader, FlagAnswer } from './entry-reader';
import { selectProposedSequences } from './feed-queries';
import { hasFlags } from './flag-queries';
import { selectMentions } from './mention-table';
import { selectFlaggedBy } from './note-table';
import { hasRepliesAfter, ReplyQueries, type ReplyRange } from './reply-queries';

export interface MentionedEntry {
  /** The entry's newest version. */
  readonly entry: ReceivedView;
  /** Oldest first, and never empty. */
  readonly mentions: readonly Mention[];
}

/** An entry with the replies on it that a user is told of. */
export interface RepliedEntry {
  /** The entry's newest version. */
  readonly entry: ReceivedView;
  /** Oldest first, and never empty. */
  readonly replies: readonly Note[];
}

/** A flagged entry, with the notes of all of its open flags. */
export type OpenFlag = FlaggedView & EntryNotes;

/** In each list, the entry with the newest item comes first. */
export interface ForYou {
  /** The mentions that wait for the user, whether or not they were read. */
  readonly mentioned: readonly MentionedEntry[];
  /** A reply that mentions the user is in both lists. */
  readonly replied: readonly RepliedEntry[];
  /** What other users did about the user's flags. */
  readonly answers: readonly FlagAnswer[];
  /** The flags that the project has yet to answer. */
  readonly flags: readonly OpenFlag[];
  /** What the user's teammates have proposed for the project. */
  readonly proposals: readonly ReceivedView[];
}

export interface ForYouQuery {
  readonly nowMs: number;
  readonly replyRange: ReplyRange;
  /**
   * Lists this project's flags, which wait for all of its users. An empty name, as outside a project, lists those on the
   * user's own entries.
   */
  readonly project?: string | undefined;
  /** Also lists the project's proposals. */
  readonly listsProposals?: boolean | undefined;
  /** Selects the entries with mentions, replies and answers. */
  readonly isSelected: (entry: ReceivedView) => boolean;
  /** Looks for mentions and replies only on the entry that has this version, without loading any other. */
  readonly entrySequence?: number | undefined;
  /** Leaves out replies and answers. */
  readonly isRead?: ((entry: ReceivedView, note: Pick<Note, 'sequence' | 'at'>) => boolean) | undefined;
  /** Also lists the mentions that the user has answered or is done with. */
  readonly listsClosed?: boolean | undefined;
  /** The maximum number of entries with mentions, and of those with replies. */
  readonly limit: number;
}

/** A quick test that saves loading the project's files. */
export const mayHaveForYou = (
  sql: Sqlite,
  { client, names }: Pick<Recipient, 'client' | 'names'>,
  query: ForYouQuery,
): boolean =>
  hasRepliesAfter(sql, query.replyRange.afterSequence) ||
  selectMentions(sql, names, getOldestMentionTime(query.nowMs)).length > 0 ||
  selectFlaggedBy(sql, client).length > 0 ||
  (query.project !== undefined && mayHaveOpenFlags(sql, query.project)) ||
  selectProposalCandidates(sql, query).length > 0;

export const mayHaveOpenFlags = (sql: Sqlite, project: string): boolean => hasFlags(sql, project || undefined);

/** Lists the `flags` of {@link ForYou} alone. See {@link ForYouQuery.project}. */
export function listOpenFlags(entries: EntryReader, project: string, client: string): OpenFlag[] {
  const flags: OpenFlag[] = [];
  for (const entry of entries.listFlagged(project || undefined)) {
    if (entry.stage === 'obsolete') continue;
    if (project === '' && !isWrittenBy(entry, { client })) continue;
    const openNotes = entries.listNotes(entry).filter(({ isOpen }) => isOpen);
    flags.push({ ...entry, ...keepNewestNotes(openNotes) });
  }
  return flags.sort((a, b) => b.sequence - a.sequence);
}

const MAX_PROPOSALS = 100;

function selectProposalCandidates(sql: Sqlite, { project, listsProposals }: ForYouQuery): number[] {
  if (project === undefined || listsProposals !== true) return [];
  return selectProposedSequences(sql, project, MAX_PROPOSALS);
}

class ForYouScan {
  private readonly replyQueries: ReplyQueries;
  private readonly oldestTime: string;

  constructor(
    private readonly sql: Sqlite,
    private readonly entries: EntryReader,
    private readonly recipient: Recipient,
    private readonly query: ForYouQuery,
  ) {
    this.replyQueries = new ReplyQueries(sql, entries.shared);
    this.oldestTime = getOldestMentionTime(query.nowMs);
  }

  listMentioned(): MentionedEntry[] {
    const { recipient, query } = this;
    const places = selectMentions(this.sql, recipient.names, this.oldestTime).filter(
      (place) => query.listsClosed === true || !isDone(place, recipient.done),
    );
    // Grouping them by entry would load every entry, also those beyond the limit.
    const names = new Map(places.map(({ sequence, name }) => [sequence, name]));
    const candidates = places.map(({ origin, versionId }) => ({ origin, id: versionId }));

    const mentioned: MentionedEntry[] = [];
    for (const versions of this.scanEntries(candidates)) {
      if (mentioned.length === query.limit) break;
      const mentions = this.listMentions(versions, names);
      const entry = mentions.length === 0 ? undefined : this.describeIfSelected(versions);
      if (entry !== undefined) mentioned.push({ entry, mentions });
    }
    return mentioned;
  }

  listReplied(): RepliedEntry[] {
    const { sql, recipient, query } = this;
    if (!hasRepliesAfter(sql, query.replyRange.afterSequence)) return [];
    const mentioning = new Set(selectMentions(sql, recipient.names, '').map(({ sequence }) => sequence));
    const candidates = this.replyQueries.scanCandidates(recipient, query.replyRange, mentioning);

    const replied: RepliedEntry[] = [];
    for (const versions of this.scanEntries(candidates)) {
      if (replied.length === query.limit) break;
      const replies = this.replyQueries.listFor(versions, recipient, query.replyRange, mentioning);
      const entry = replies.length === 0 ? undefined : this.describeIfSelected(versions);
      if (entry === undefined) continue;
      const unreadReplies = replies.filter((reply) => query.isRead?.(entry, reply) !== true);
      if (unreadReplies.length > 0) replied.push({ entry, replies: unreadReplies });
    }
    return replied;
  }

  listAnswers(): FlagAnswer[] {
    const { isSelected, isRead, replyRange } = this.query;
    return this.entries
      .listFlagAnswers(this.recipient.client)
      .filter((answer) => answer.at >= replyRange.since && isSelected(answer.entry))
      .filter((answer) => isRead?.(answer.entry, answer) !== true);
  }

  listFlags(): OpenFlag[] {
    const { project } = this.query;
    if (project === undefined || !mayHaveOpenFlags(this.sql, project)) return [];
    return listOpenFlags(this.entries, project, this.recipient.client);
  }

  /** An import's old proposals aren't news, so they are left out. */
  listProposals(): ReceivedView[] {
    const sequences = selectProposalCandidates(this.sql, this.query);
    if (sequences.length === 0) return [];
    const user = getPersonName(this.recipient.client);
    return this.entries
      .describeNewest(this.entries.shared.loadBySequence(sequences))
      .filter(
        ({ stage, news, author = '' }) => stage === 'proposed' && news !== undefined && getPersonName(author) !== user,
      )
      .sort((a, b) => b.sequence - a.sequence);
  }

  /** Yields the entry that the query names, or else each candidate's entry once. Loads an entry only when it is needed. */
  private *scanEntries(candidates: Iterable<VersionName>): Generator<Versions> {
    const { entrySequence } = this.query;
    if (entrySequence !== undefined) {
      yield* this.entries.shared.loadBySequence([entrySequence]);
      return;
    }

    const scannedEntries = new Set<Versions>();
    for (const name of candidates) {
      const versions = this.entries.shared.findVersions(name);
      if (versions === undefined || scannedEntries.has(versions)) continue;
      scannedEntries.add(versions);
      yield versions;
    }
  }

  private describeIfSelected(versions: Versions): ReceivedView | undefined {
    return this.entries.describeNewest([versions]).find(this.query.isSelected);
  }

  /** @param names the name by which a version or note of any entry mentions the user, by its position in the log */
  private listMentions(versions: Versions, names: ReadonlyMap<number, string>): Mention[] {
    const { recipient } = this;
    const flagNotes = this.entries.listNotes(versions[0]);
    const mentions: Mention[] = [];

    const textMention = findTextMention(this.entries.shared.lifecycles.describe(versions), names, recipient.names);
    if (textMention !== undefined && textMention.at >= this.oldestTime) mentions.push(textMention);

    const replies = this.replyQueries.listAt(versions, (sequence) => names.has(sequence));
    for (const note of [...flagNotes, ...replies]) {
      const name = names.get(note.sequence);
      if (name !== undefined) mentions.push({ sequence: note.sequence, at: note.at, name, client: note.client, note });
    }

    const lastNoteSequence = Math.max(
      flagNotes.findLast((note) => isNoteBy(note, recipient.client))?.sequence ?? 0,
      this.replyQueries.findLastBy(versions, recipient.client),
    );
    return mentions
      .filter((mention) => !isNoteBy(mention, recipient.client))
      .filter((mention) => this.query.listsClosed === true || isMentionOpen(mention, lastNoteSequence, recipient))
      .sort((a, b) => a.sequence - b.sequence);
  }
}

export function selectForYou(sql: Sqlite, entries: EntryReader, recipient: Recipient, query: ForYouQuery): ForYou {
  const scan = new ForYouScan(sql, entries, recipient, query);
  return {
    mentioned: scan.listMentioned(),
    replied: scan.listReplied(),
    answers: scan.listAnswers(),
    flags: scan.listFlags(),
    proposals: scan.listProposals(),
  };
}
