/**
 * Gathers the facts for `audience.ts`, and lists what is "For you". A client runs this on its cache, and the hub on its
 * index, so that they agree.
 */

import { getOldestMentionTime } from '../../model/entry/done-mentions';
import { entryKey, getPersonName } from '../../model/entry/entry';
import { type EntryNotes, isNoteBy, keepNewestNotes, type Note, sortNotes } from '../../model/entry/notes';
import { covers, PositionList, type Progress } from '../../model/entry/positions';
import { isOpenTaskFor } from '../../model/lifecycle/asked-users';
import {
  findDecisionSequence,
  findProposalResult,
  findTextMention,
  isFlagFor,
  isMentionOpen,
  isRead,
  type Mention,
  type ProposalResult,
  type Recipient,
} from '../../model/lifecycle/audience';
import type { Lifecycle, VersionName, Versions } from '../../model/lifecycle/lifecycle';
import type { FlaggedView, ReceivedView } from '../../reading/view/entry-view';
import { isQuietProposal, listOpenProposals } from '../../reading/view/open-proposals';
import type { Sqlite } from '../database/sqlite';
import type { EntryReader, FlagAnswer } from './entry-reader';
import { selectMentioningTasks, selectProposedSequences } from './feed-queries';
import { hasFlags } from './flag-queries';
import { selectMentionsOf } from './mention-table';
import { selectFlaggedBy } from './note-table';
import { selectDecidedProposals } from './proposal-queries';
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

export interface DecidedProposal extends ProposalResult {
  /** The entry's newest version. */
  readonly entry: ReceivedView;
}

/** How something that a user was part of has ended. They are told once. */
export type Answer = FlagAnswer | DecidedProposal;

/** A flagged entry, with the notes of all of its open flags. */
export type OpenFlag = FlaggedView & EntryNotes;

/** In each list, the entry with the newest item comes first. */
export interface ForYou {
  /** The mentions that wait for the user, whether or not they were read. */
  readonly mentioned: readonly MentionedEntry[];
  /** The unread replies. One that mentions the user is in both lists. */
  readonly replied: readonly RepliedEntry[];
  /** What other users did about the user's flags, and about the proposals that the user was asked about or took part in. */
  readonly answers: readonly Answer[];
  /** The flags that the project has yet to answer. */
  readonly flags: readonly OpenFlag[];
  /** What the user's teammates have proposed for the project. */
  readonly proposals: readonly ReceivedView[];
  /** The open tasks that mention the user, however old they are. */
  readonly tasks: readonly ReceivedView[];
}

export interface ForYouQuery {
  readonly nowMs: number;
  readonly replyRange: ReplyRange;
  /**
   * Lists this project's flags, which wait for all of its users. An empty name, as outside a project, lists those on the
   * user's own entries, from any machine.
   */
  readonly project?: string | undefined;
  /** Also lists the project's proposals. */
  readonly listsProposals?: boolean | undefined;
  /** Also lists the user's tasks. */
  readonly listsTasks?: boolean | undefined;
  /** Selects the entries with mentions, replies and answers. */
  readonly isSelected: (entry: ReceivedView) => boolean;
  /** Looks for mentions and replies only on the entry that has this version, without loading any other. */
  readonly entrySequence?: number | undefined;
  /** Says what the user has read on this machine, besides what their positions cover. */
  readonly wasRead?: ((entry: ReceivedView, item: Pick<Mention, 'sequence' | 'versionIds'>) => boolean) | undefined;
  /** Also lists the replies and answers that were read. */
  readonly listsRead?: boolean | undefined;
  /** Also lists the mentions that the user has answered or is done with. */
  readonly listsClosed?: boolean | undefined;
  /** The maximum number of entries with mentions, and of those with replies. */
  readonly limit: number;
}

/** A quick test that saves loading the project's files. */
export const mayHaveForYou = (
  sql: Sqlite,
  user: Pick<Recipient, 'client' | 'names' | 'teams'>,
  query: ForYouQuery,
): boolean =>
  hasRepliesAfter(sql, query.replyRange.afterSequence) ||
  selectMentionsOf(sql, user, getOldestMentionTime(query.nowMs)).length > 0 ||
  selectFlaggedBy(sql, user.client).length > 0 ||
  selectDecidedProposals(sql, user, query.replyRange).length > 0 ||
  (query.listsTasks === true && selectMentioningTasks(sql, user.names).length > 0) ||
  (query.project !== undefined && mayHaveOpenFlags(sql, query.project)) ||
  selectProposalCandidates(sql, query).length > 0;

export const mayHaveOpenFlags = (sql: Sqlite, project: string): boolean => hasFlags(sql, project || undefined);

/** Lists the `flags` of {@link ForYou} alone. See {@link ForYouQuery.project}. */
export function listOpenFlags(
  entries: EntryReader,
  project: string,
  reader: Pick<Recipient, 'client' | 'projects'>,
): OpenFlag[] {
  const flagged =
    project === ''
      ? entries.listFlagged(undefined, (versions) => isFlagFor(versions, reader))
      : entries.listFlagged(project);
  const flags: OpenFlag[] = [];
  for (const entry of flagged) {
    if (entry.stage === 'obsolete') continue;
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
  private readonly positions: PositionList;

  constructor(
    private readonly sql: Sqlite,
    private readonly entries: EntryReader,
    private readonly recipient: Recipient,
    private readonly query: ForYouQuery,
  ) {
    this.replyQueries = new ReplyQueries(sql, entries.shared);
    this.oldestTime = getOldestMentionTime(query.nowMs);
    this.positions = new PositionList(recipient.positions);
  }

  listMentioned(): MentionedEntry[] {
    const { recipient, query } = this;
    const places = selectMentionsOf(this.sql, recipient, this.oldestTime);
    // Grouping them by entry would load every entry, also those beyond the limit.
    const names = new Map(places.map(({ sequence, name }) => [sequence, name]));
    const candidates = places
      .map((place) => ({ ...place, id: place.versionId }))
      .filter((place) => query.listsClosed === true || !covers(this.findVersionProgress(place).done, place));

    const mentioned: MentionedEntry[] = [];
    for (const versions of this.scanEntries(candidates)) {
      if (mentioned.length === query.limit) break;
      const mentions = this.listMentions(versions, names);
      const entry = mentions.length === 0 ? undefined : this.describeIfSelected(versions);
      if (entry === undefined) continue;
      const isUnread = this.createUnreadTest(entry);
      const listed = mentions
        .map((mention) => ({ ...mention, isRead: !isUnread(mention) }))
        .filter(({ isTeam, isRead: wasRead }) => query.listsClosed === true || !(isTeam && wasRead));
      if (listed.length > 0) mentioned.push({ entry, mentions: listed });
    }
    return mentioned;
  }

  listReplied(): RepliedEntry[] {
    const { sql, recipient, query } = this;
    if (!hasRepliesAfter(sql, query.replyRange.afterSequence)) return [];
    const mentioning = new Set(selectMentionsOf(sql, recipient, '').map(({ sequence }) => sequence));
    const candidates = this.replyQueries
      .scanCandidates(recipient, query.replyRange, mentioning)
      .filter((last) => query.listsRead === true || !covers(this.findVersionProgress(last).read, last));

    const replied: RepliedEntry[] = [];
    for (const versions of this.scanEntries(candidates)) {
      if (replied.length === query.limit) break;
      const replies = this.replyQueries.listFor(versions, recipient, query.replyRange, mentioning);
      const entry = replies.length === 0 ? undefined : this.describeIfSelected(versions);
      if (entry === undefined) continue;
      const unreadReplies = query.listsRead === true ? replies : replies.filter(this.createUnreadTest(entry));
      if (unreadReplies.length > 0) replied.push({ entry, replies: unreadReplies });
    }
    return replied;
  }

  listAnswers(): Answer[] {
    const { isSelected, listsRead, replyRange } = this.query;
    return [...this.entries.listFlagAnswers(this.recipient.client), ...this.listDecidedProposals()]
      .filter((answer) => answer.at >= replyRange.since && isSelected(answer.entry))
      .filter((answer) => listsRead === true || this.createUnreadTest(answer.entry)(answer))
      .sort((a, b) => b.sequence - a.sequence);
  }

  listTasks(): ReceivedView[] {
    if (this.query.listsTasks !== true) return [];
    const { names } = this.recipient;
    return this.entries
      .describeNewest(this.entries.shared.loadBySequence(selectMentioningTasks(this.sql, names)))
      .filter((task) => isOpenTaskFor(task, names))
      .sort((a, b) => b.sequence - a.sequence);
  }

  listFlags(): OpenFlag[] {
    const { project } = this.query;
    if (project === undefined || !mayHaveOpenFlags(this.sql, project)) return [];
    return listOpenFlags(this.entries, project, this.recipient);
  }

  /** An import's old proposals aren't news, so they are left out, like those that have gone quiet. */
  listProposals(): ReceivedView[] {
    const sequences = selectProposalCandidates(this.sql, this.query);
    if (sequences.length === 0) return [];
    const user = getPersonName(this.recipient.client);
    return listOpenProposals(this.entries.describeNewest(this.entries.shared.loadBySequence(sequences)))
      .filter(({ news, author = '' }) => news !== undefined && getPersonName(author) !== user)
      .filter((entry) => !isQuietProposal(entry, this.query.nowMs));
  }

  private listDecidedProposals(): DecidedProposal[] {
    const { shared } = this.entries;
    const decided: DecidedProposal[] = [];
    for (const name of selectDecidedProposals(this.sql, this.recipient, this.query.replyRange)) {
      const versions = shared.findVersions(name);
      const result = versions && findProposalResult(shared.lifecycles.describe(versions));
      if (versions === undefined || result === undefined || isNoteBy(result, this.recipient.client)) continue;
      for (const entry of this.entries.describeNewest([versions])) decided.push({ ...result, entry });
    }
    return decided;
  }

  /** Finds what is stored under one version, which saves loading most entries that have nothing new. */
  private findVersionProgress(version: VersionName): Progress {
    return this.positions.find([entryKey(version)]);
  }

  private findProgress(versions: Versions | undefined): Progress {
    if (versions === undefined || this.positions.size === 0) return {};
    const [{ origin }] = versions;
    return this.positions.find(this.entries.shared.listIds(versions).map((id) => entryKey({ origin, id })));
  }

  private createUnreadTest(entry: ReceivedView): (item: Mention | Note | Answer) => boolean {
    const { nowMs, wasRead } = this.query;
    const progress = this.findProgress(this.entries.shared.findVersions(entry));
    return (item) => !isRead(item, progress, nowMs) && wasRead?.(entry, item) !== true;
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

  private findTextMention(lifecycle: Lifecycle, names: ReadonlyMap<number, string>): Mention | undefined {
    const { names: ownNames, teams } = this.recipient;
    const mention = findTextMention(lifecycle, names, ownNames);
    const isTeam = mention !== undefined && teams !== undefined && !ownNames.includes(mention.name);
    // The text's age counts from the first version with the team's paragraph.
    const dated = isTeam ? findTextMention(lifecycle, names, teams.names) : mention;
    const isRecent = dated !== undefined && dated.at >= this.oldestTime && (!isTeam || dated.at >= teams.since);
    return isRecent ? dated : undefined;
  }

  /** @param names the name by which a version or note of any entry mentions the user, by its position in the log */
  private listMentions(versions: Versions, names: ReadonlyMap<number, string>): Mention[] {
    const { recipient } = this;
    const flagNotes = this.entries.listNotes(versions[0]);
    const mentions: Mention[] = [];

    const lifecycle = this.entries.shared.lifecycles.describe(versions);
    const textMention = this.findTextMention(lifecycle, names);
    if (textMention !== undefined) mentions.push(textMention);

    const replies = this.replyQueries.listAt(versions, (sequence) => names.has(sequence));
    for (const note of [...flagNotes, ...replies]) {
      const name = names.get(note.sequence);
      const { sequence, at, isResent, client } = note;
      if (name !== undefined) mentions.push({ sequence, at, ...(isResent && { isResent }), name, client, note });
    }

    const decisionSequence = findDecisionSequence(lifecycle);
    const fromOthers = sortNotes(mentions)
      .filter((mention) => !isNoteBy(mention, recipient.client) && mention.sequence >= decisionSequence)
      .map((mention): Mention => (recipient.names.includes(mention.name) ? mention : { ...mention, isTeam: true }));
    if (this.query.listsClosed === true || fromOthers.length === 0) return fromOthers;
    const lastOwnNote = this.replyQueries.listWrittenBy(versions, recipient.client).slice(-1);
    const progress = this.findProgress(versions);
    return fromOthers.filter((mention) => isMentionOpen(mention, lastOwnNote, progress));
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
    tasks: scan.listTasks(),
  };
}
