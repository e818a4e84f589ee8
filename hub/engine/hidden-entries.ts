/**
 * Tracks the log lines that readers must not receive: hidden and redacted entries, the notes on them, and erased notes.
 * Without this filter, a line that was read from disk just before it was hidden could still be sent afterward.
 *
 * A "mark" is a log line that hides, unhides (`shown`), redacts or flags entries. A "note" is a flag, the answer
 * that clears one, or a reply. An entry's "key" is `origin/id`.
 */

import { HubError, onHubError } from '../../core/base/errors';
import { HOUR_MS } from '../../core/base/units';
import { isNoteKind, entryKey, isEntryType, type StampedEntry } from '../../core/model/entry/entry';
import type { VersionName } from '../../core/model/lifecycle/lifecycle';
import { createEarlyEditError, SHARE_AGAIN_ADVICE } from '../state/erasures';
import { REAPPLIED_REASON, toMovedNote, toPublicMark } from '../store/hide-details';
import { type LogLine, parseLineTail, parseMark, parseStoredEntry, readPages } from '../store/log-reader';
import { type MarkRecord, summarizeMark } from '../store/mark-record';
import { applyHideMark, type Hide, toLaterHide } from './hides';
import type { LogEngine } from './log-engine';

/**
 * The maximum number of rejected versions to remember. A limit is safe because an entry's queued versions arrive close
 * together.
 */
const MAX_REJECTED_VERSIONS = 10_000;

/**
 * How many lines at the end of the log a start searches for versions that a hide has overtaken. A limit is safe because
 * every commit marks such versions, so one that a crash has left unmarked is in the last batches.
 */
const MAX_UNMARKED_LINES = 10_000;

type FollowedLog = Pick<LogEngine, 'marks' | 'onCommit' | 'find' | 'head' | 'readAfter'>;

/** A hub also starts with a corrupt log, so this returns what it can read. The engine reports the corruption. */
async function readLastLines(engine: FollowedLog, afterSequence: number): Promise<LogLine[]> {
  const lines: LogLine[] = [];
  const read = async (): Promise<void> => {
    for await (const page of readPages(engine, { afterSequence })) lines.push(...page);
  };
  await read().catch(onHubError(() => undefined, 'store_failed'));
  return lines;
}

export class HiddenEntries {
  /** The sequence number of the last mark that has been applied. */
  lastMarkSequence = 0;
  private readonly hiddenSequences = new Set<number>();
  readonly sequences: ReadonlySet<number> = this.hiddenSequences;
  private readonly hiddenKeys = new Set<string>();
  /** The entries among {@link sequences}, by entry key. */
  readonly keys: ReadonlySet<string> = this.hiddenKeys;
  /** The sequence numbers of redacted entries and notes, which can never be unhidden. */
  private readonly redactedSequences = new Set<number>();
  /** The IDs of the lines of each version's notes, by entry key. */
  private readonly noteIds = new Map<string, string[]>();
  /** The version that each reply is on, by the reply's sequence number, until the reply is erased. */
  private readonly repliedVersions = new Map<number, VersionName>();
  private readonly hidesByKey = new Map<string, Hide>();
  /** Every version that was ever hidden, by entry key. */
  readonly hides: ReadonlyMap<string, Hide> = this.hidesByKey;
  /** The hidden versions that were marked before they arrived, and that have no mark with their ID yet. */
  private readonly awaitedEntries = new Map<string, VersionName>();
  private readonly arrivedEntries = new Map<string, Hide>();
  /** The sequence number of each version that was ever withheld, by entry key. */
  private readonly sequencesByKey = new Map<string, number>();
  private readonly withheldLinesByProject = new Map<string, number[]>();
  /** For each project, the sequence number of a version each time that it was erased or hidden. The lists only grow. */
  readonly withheldLines: ReadonlyMap<string, readonly number[]> = this.withheldLinesByProject;
  /** The marks that have an operator's reason for a hide, as readers get them, by sequence number. */
  private readonly publicMarks = new Map<number, LogLine>();
  /** The version to which an unhide has moved each note, by the ID of the note's line. See `move-notes.ts`. */
  private readonly noteTargets = new Map<string, VersionName>();
  /** The digest of each project's last mark that may have changed what its authors are told. */
  private readonly hideRevisions = new Map<string, string>();
  /** Each note's sequence number and the key of its version, by the ID of its line. */
  private readonly notesById = new Map<string, { readonly sequence: number; readonly key: string }>();
  private readonly ownHiddenNoteIds = new Set<string>();
  /** The notes that are hidden by themselves, and not only with their entry. */
  readonly hiddenNoteIds: ReadonlySet<string> = this.ownHiddenNoteIds;
  /** The hidden versions whose mark has `parents`. After any other mark, the log may have versions that readers got. */
  private readonly coveringKeys = new Set<string>();
  private readonly coveredProjects = new Set<string>();
  /** The time of each project's last redaction or hide, in milliseconds. */
  private readonly markedProjects = new Map<string, number>();
  /** The client that has redacted each version, by entry key. */
  private readonly erasers = new Map<string, string>();
  /** Redaction times in milliseconds, by entry key. */
  private readonly redactedAt = new Map<string, number>();
  /** The keys of the entries that a restore has redacted again. */
  private readonly reappliedKeys = new Set<string>();
  /**
   * Maps each version that {@link checkVersion} rejected to the time that caused the rejection. Later
   * versions of the same entry may still arrive, and are checked against that time too.
   */
  private readonly rejectedVersions = new Map<string, number>();
  /** Recent redactions, covering at least the last hour. */
  private recentRedactions: { readonly client: string; readonly redactedAtMs: number; readonly entryCount: number }[] =
    [];

  /** Loads the log's marks, and then keeps up with new ones. Lines that arrive during the load are buffered. */
  static async follow(engine: FollowedLog): Promise<HiddenEntries> {
    const hiddenEntries = new HiddenEntries();
    const bufferedLines: LogLine[] = [];
    const unsubscribe = engine.onCommit((lines) => bufferedLines.push(...lines));
    const marks = await engine.marks();

    // A version can't be overtaken before the first hide. After that, replay the last versions between their marks.
    const lastMarkedSequence = engine.head().sequence - MAX_UNMARKED_LINES;
    for (const mark of marks) {
      if (hiddenEntries.coveredProjects.size > 0 && mark.sequence > lastMarkedSequence) break;
      hiddenEntries.applyMark(mark);
    }
    const { lastMarkSequence, coveredProjects } = hiddenEntries;
    const lastLines =
      coveredProjects.size > 0 ? await readLastLines(engine, Math.max(lastMarkSequence, lastMarkedSequence)) : [];

    unsubscribe();
    engine.onCommit((lines) => hiddenEntries.applyMarks(lines));
    const laterLines = [...marks, ...lastLines, ...bufferedLines].filter(({ sequence }) => sequence > lastMarkSequence);
    const linesBySequence = new Map(laterLines.map((line) => [line.sequence, line]));
    hiddenEntries.applyMarks([...linesBySequence.values()].sort((a, b) => a.sequence - b.sequence));

    for (const entry of hiddenEntries.awaitedEntries.values()) {
      const line = await engine.find(entry);
      if (line !== undefined) hiddenEntries.withholdIfAwaited(line);
    }
    return hiddenEntries;
  }

  /**
   * Returns the rejection of a new version that was written before the previous version was redacted, because both
   * versions may have the same text.
   */
  checkVersion({ id, origin, supersedes, timestamp }: Omit<StampedEntry, 'content'>): HubError | undefined {
    if (supersedes === undefined) return undefined;
    const previousKey = entryKey({ origin, id: supersedes });
    const markedAtMs = this.redactedAt.get(previousKey) ?? this.rejectedVersions.get(previousKey);
    if (markedAtMs === undefined || Date.parse(timestamp) > markedAtMs) return undefined;
    if (this.rejectedVersions.size >= MAX_REJECTED_VERSIONS) this.rejectedVersions.clear();
    this.rejectedVersions.set(entryKey({ origin, id }), markedAtMs);
    if (!this.reappliedKeys.has(previousKey)) return createEarlyEditError({ id, supersedes });
    const problem = `The hub was restored from a backup, and can't rule out that entry ${id} repeats retracted text.`;
    return new HubError('invalid', `${problem} ${SHARE_AGAIN_ADVICE}`);
  }

  /** Returns lines as readers get them. It doesn't leave out those that are withheld. */
  toPublicLines(lines: readonly LogLine[]): readonly LogLine[] {
    if (this.publicMarks.size === 0 && this.noteTargets.size === 0) return lines;
    return lines.map((line) => {
      const target = line.type === 'mark' ? this.findNoteTarget(line.id) : undefined;
      return target === undefined ? (this.publicMarks.get(line.sequence) ?? line) : toMovedNote(line, target.id);
    });
  }

  /** Returns the readable version that has a note, if the note's own version is hidden. */
  private findNoteTarget(id: string): VersionName | undefined {
    const target = this.noteTargets.get(id);
    if (target === undefined || this.hiddenKeys.has(entryKey(target))) return undefined;
    const { key = '' } = this.notesById.get(id) ?? {};
    return this.hiddenKeys.has(key) && !this.redactedAt.has(key) ? target : undefined;
  }

  /** Returns the client that has redacted a version, by the version's key. */
  findEraser(key: string): string | undefined {
    return this.erasers.get(key);
  }

  /** Whether any of a project's entries was redacted or hidden at or after a time. */
  isMarkedSince(project: string, time: string): boolean {
    return Date.parse(time) <= (this.markedProjects.get(project) ?? -Infinity);
  }

  isRedacted(entry: Pick<StampedEntry, 'origin' | 'id'>): boolean {
    return this.redactedAt.has(entryKey(entry));
  }

  /** Whether an entry is redacted or hidden, even if it is still awaited. */
  isWithheld(entry: Pick<StampedEntry, 'origin' | 'id'>): boolean {
    return this.isRedacted(entry) || this.hides.get(entryKey(entry))?.isHidden === true;
  }

  findSequence(version: VersionName): number | undefined {
    return this.sequencesByKey.get(entryKey(version));
  }

  /** @param id that of the note's line */
  findNoteSequence(id: string): number | undefined {
    return this.notesById.get(id)?.sequence;
  }

  /** @returns undefined if none of the project's entries was ever hidden */
  getHideRevision(project: string): string | undefined {
    return this.hideRevisions.get(project);
  }

  /** Whether any of a project's entries has ever been redacted or hidden. */
  hasWithheld(project: string): boolean {
    return this.markedProjects.has(project);
  }

  /** Lists the IDs of a project's awaited entries that haven't arrived. */
  listAwaitedIds(project: string): string[] {
    const missing = [...this.awaitedEntries].filter(
      ([key, { origin }]) => origin === project && !this.arrivedEntries.has(key),
    );
    return missing.map(([, { id }]) => id);
  }

  /** Lists the awaited entries that have arrived. */
  listArrived(): Hide[] {
    return [...this.arrivedEntries.values()];
  }

  /** Lists the redacted versions whose replies are withheld, but still have their text. */
  listRedactedWithReplies(): VersionName[] {
    const versions = [...this.repliedVersions.values()].filter((version) => this.isRedacted(version));
    return [...new Map(versions.map((version) => [entryKey(version), version])).values()];
  }

  /** Returns the redactions made on any node within the last hour. */
  listRecentRedactions() {
    const cutoffMs = Date.now() - HOUR_MS;
    this.recentRedactions = this.recentRedactions.filter(({ redactedAtMs }) => redactedAtMs > cutoffMs);
    return this.recentRedactions;
  }

  private addWithheldLines(project: string, sequences: readonly number[]): void {
    const lines = this.withheldLinesByProject.get(project) ?? [];
    lines.push(...sequences);
    this.withheldLinesByProject.set(project, lines);
  }

  private linkNote(key: string, id: string): void {
    const ids = this.noteIds.get(key) ?? [];
    ids.push(id);
    this.noteIds.set(key, ids);
  }

  private addNote(key: string, { id, sequence }: LogLine): void {
    this.linkNote(key, id);
    this.notesById.set(id, { sequence, key });
    this.updateNote(id);
  }

  /**
   * A note on a withheld entry is withheld too. It may be newer than the entry's mark, because older hubs accepted such
   * notes, and because a flag can be in flight while its entry is being hidden.
   */
  private updateNote(id: string): void {
    const note = this.notesById.get(id);
    if (note === undefined) return;
    const { sequence, key } = note;
    const hasWithheldVersion = this.hiddenKeys.has(key) && this.findNoteTarget(id) === undefined;
    if (hasWithheldVersion || this.hiddenNoteIds.has(id)) this.hiddenSequences.add(sequence);
    else if (!this.redactedSequences.has(sequence)) this.hiddenSequences.delete(sequence);
  }

  private applyMarks(lines: readonly LogLine[]): void {
    for (const line of lines) {
      if (line.type === 'mark') this.applyMark(line);
      else this.applyVersion(line);
    }
  }

  private applyVersion(line: LogLine): void {
    if (this.coveredProjects.size > 0 && this.coveredProjects.has(line.origin)) this.awaitIfOvertaken(line);
    if (this.awaitedEntries.size > 0) this.withholdIfAwaited(line);
  }

  /** Covers a version that has no mark before it, because a node accepted it before that node had seen the hide. */
  private awaitIfOvertaken(line: LogLine): void {
    const { origin, type, id } = line;
    const { supersedes, received_at } = parseLineTail(line);
    const key = entryKey(line);
    if (supersedes === undefined || !isEntryType(type) || this.hides.has(key)) return;
    const parentKey = entryKey({ origin, id: supersedes });
    const hide = this.hides.get(parentKey);
    if (hide?.isHidden !== true || !this.coveringKeys.has(parentKey)) return;

    this.hidesByKey.set(key, toLaterHide({ origin, type, id, supersedes }, hide, received_at));
    this.coveringKeys.add(key);
    this.awaitedEntries.set(key, { origin, id });
  }

  private withholdIfAwaited(line: LogLine): void {
    const { type, sequence } = line;
    const key = entryKey(line);
    const hide = this.awaitedEntries.has(key) ? this.hides.get(key) : undefined;
    if (hide === undefined || !isEntryType(type)) return;
    this.arrivedEntries.set(key, { ...hide, type, supersedes: parseLineTail(line).supersedes });
    this.sequencesByKey.set(key, sequence);
    this.hiddenKeys.add(key);
    this.hiddenSequences.add(sequence);
    this.addWithheldLines(line.origin, [sequence]);
  }

  private applyHide(mark: MarkRecord, awaited: readonly string[]): void {
    const { kind, origin, ids, parents } = mark;
    if (kind === 'hidden_note' || kind === 'shown_note') {
      for (const id of ids) {
        if (kind === 'hidden_note') this.ownHiddenNoteIds.add(id);
        else this.ownHiddenNoteIds.delete(id);
        this.updateNote(id);
      }
      return;
    }

    applyHideMark(this.hidesByKey, mark);
    if (kind === 'hidden' && parents !== undefined) {
      this.coveredProjects.add(origin);
      for (const id of ids) this.coveringKeys.add(entryKey({ origin, id }));
    }

    for (const id of awaited) {
      const key = entryKey({ origin, id });
      // A version that two nodes have accepted may be there already. A recovery, whose mark keeps the hide's time,
      // awaits a hidden version only if a repair has dropped its line.
      const isMissing = !this.hiddenKeys.has(key) || this.hides.get(key)?.at === mark.counts_from;
      if (kind === 'hidden' && isMissing && !this.redactedAt.has(key)) this.awaitedEntries.set(key, { origin, id });
      if (kind === 'shown') this.stopAwaiting(key);
    }
  }

  /** Also releases a version that arrived just before it was unhidden. Its mark then lacks its sequence number. */
  private stopAwaiting(key: string): void {
    const sequence = this.arrivedEntries.has(key) ? this.sequencesByKey.get(key) : undefined;
    if (sequence !== undefined && this.hides.get(key)?.isHidden === false && !this.redactedAt.has(key)) {
      this.hiddenKeys.delete(key);
      this.hiddenSequences.delete(sequence);
    }
    this.awaitedEntries.delete(key);
    this.arrivedEntries.delete(key);
  }

  private applyMark(line: LogLine): void {
    this.lastMarkSequence = line.sequence;
    const mark = parseMark(line);
    const { kind, origin, ids, notes, awaited = [], sequences = [] } = mark;
    const hasReplyText = kind === 'reply' && mark.outdates === undefined;
    if (hasReplyText) for (const id of ids) this.repliedVersions.set(line.sequence, { origin, id });
    if (notes !== undefined) for (const sequence of sequences) this.repliedVersions.delete(sequence);

    const keys = ids.map((id) => entryKey({ origin, id }));
    if (isNoteKind(kind)) {
      for (const key of keys) this.addNote(key, line);
      return;
    }

    if (mark.moved_to !== undefined) {
      const target = { origin, id: mark.moved_to };
      for (const id of mark.note_ids ?? []) {
        this.noteTargets.set(id, target);
        this.linkNote(entryKey(target), id);
        this.updateNote(id);
      }
      return;
    }

    // Remember when entries were redacted or hidden. A mark with `notes` erases only notes, and no entry.
    const storedMark = parseStoredEntry(line);
    const { client, content, timestamp, received_at } = storedMark;
    const record = summarizeMark(mark, storedMark);
    if (record !== undefined) this.applyHide(record, awaited);
    const publicMark = kind === 'redacted' ? undefined : toPublicMark(line);
    if (publicMark !== undefined) this.publicMarks.set(line.sequence, publicMark);
    // A redaction ends a notice too.
    const isAboutEntries = ids.length + awaited.length > 0;
    if (isAboutEntries && (kind === 'hidden' || this.hideRevisions.has(origin)))
      this.hideRevisions.set(origin, line.digest);
    const redactedAtMs = Date.parse(received_at);
    // A restore dates the marks that it repeats. See `redaction-times.ts`.
    const isReapplied = content === REAPPLIED_REASON;
    const countsFromMs = isReapplied ? Date.parse(timestamp) : redactedAtMs;
    if (kind === 'redacted' && notes === undefined) {
      for (const key of keys) {
        this.redactedAt.set(key, countsFromMs);
        this.erasers.set(key, client);
        if (isReapplied) this.reappliedKeys.add(key);
      }
      if (redactedAtMs > Date.now() - HOUR_MS)
        this.recentRedactions.push({ client, redactedAtMs, entryCount: ids.length });
    }

    // Withhold or show the entries, and then their lines and those of their notes. A redaction is never undone.
    const withholds = kind === 'hidden' || kind === 'redacted';
    if (withholds && notes === undefined) {
      this.markedProjects.set(origin, redactedAtMs);
      this.addWithheldLines(origin, sequences);
    }
    for (const [index, key] of keys.entries()) {
      this.stopAwaiting(key);
      this.sequencesByKey.set(key, sequences[index] ?? 0);
      if (withholds) this.hiddenKeys.add(key);
      if (kind === 'shown' && !this.redactedAt.has(key)) this.hiddenKeys.delete(key);
    }
    for (const sequence of sequences) {
      if (kind === 'redacted') this.redactedSequences.add(sequence);
      if (withholds) this.hiddenSequences.add(sequence);
      if (kind === 'shown' && !this.redactedSequences.has(sequence)) this.hiddenSequences.delete(sequence);
    }
    for (const id of keys.flatMap((key) => this.noteIds.get(key) ?? [])) {
      // The next unhide decides anew which notes come with the entry.
      const target = this.noteTargets.get(id);
      if (withholds && target !== undefined && keys.includes(entryKey(target))) this.noteTargets.delete(id);
      this.updateNote(id);
    }
  }
}
