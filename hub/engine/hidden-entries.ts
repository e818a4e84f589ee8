/**
 * Tracks the log lines that readers must not receive: hidden and redacted entries, the notes on them, and erased notes.
 * Without this filter, a line that was read from disk just before it was hidden could still be sent afterward.
 *
 * A "mark" is a log line that hides, unhides (`shown`), redacts or flags entries. A "note" is a flag, the answer
 * that clears one, or a reply. An entry's "key" is `origin/id`.
 */

import { HubError } from '../../core/base/errors';
import { HOUR_MS } from '../../core/base/units';
import { isNoteKind, entryKey, type StampedEntry } from '../../core/model/entry/entry';
import type { VersionName } from '../../core/model/lifecycle/lifecycle';
import { type LogLine, parseMark, parseStoredEntry } from '../store/log-reader';
import { REAPPLIED_REASON } from '../store/mark-record';
import type { LogEngine } from './log-engine';

/**
 * The maximum number of rejected versions to remember. A limit is safe because an entry's queued versions arrive close
 * together.
 */
const MAX_REJECTED_VERSIONS = 10_000;

export class HiddenEntries {
  private readonly hiddenSequences = new Set<number>();
  readonly sequences: ReadonlySet<number> = this.hiddenSequences;
  private readonly hiddenKeys = new Set<string>();
  /** The entries among {@link sequences}, by entry key. */
  readonly keys: ReadonlySet<string> = this.hiddenKeys;
  /** The sequence numbers of redacted entries and notes, which can never be unhidden. */
  private readonly redactedSequences = new Set<number>();
  /** The sequence numbers of each version's notes, by entry key. */
  private readonly noteSequences = new Map<string, number[]>();
  /** The version that each reply is on, by the reply's sequence number, until the reply is erased. */
  private readonly repliedVersions = new Map<number, VersionName>();
  /** The hidden entries that a restore has lost, and that have no mark of their own yet. See `lost-entries.ts`. */
  private readonly awaitedEntries = new Map<string, VersionName>();
  private readonly arrivedEntries = new Map<string, Pick<LogLine, 'origin' | 'type' | 'id'>>();
  private readonly markedProjects = new Set<string>();
  /** Redaction times in milliseconds, by entry key. */
  private readonly redactedAt = new Map<string, number>();
  /** The times of the hides that are in effect, in milliseconds, by entry key. */
  private readonly hiddenAt = new Map<string, number>();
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

  /** Loads the log's marks, and then keeps up with new ones. Marks that arrive during the load are buffered. */
  static async follow(engine: Pick<LogEngine, 'marks' | 'onCommit' | 'find'>): Promise<HiddenEntries> {
    const hiddenEntries = new HiddenEntries();
    const bufferedLines: LogLine[] = [];
    const unsubscribe = engine.onCommit((lines) => bufferedLines.push(...lines));
    const marks = await engine.marks();
    unsubscribe();
    engine.onCommit((lines) => hiddenEntries.applyMarks(lines));
    const lastSequence = marks.at(-1)?.sequence ?? 0;
    hiddenEntries.applyMarks([...marks, ...bufferedLines.filter(({ sequence }) => sequence > lastSequence)]);

    for (const entry of hiddenEntries.awaitedEntries.values()) {
      const line = await engine.find(entry);
      if (line !== undefined) hiddenEntries.withholdIfAwaited(line);
    }
    return hiddenEntries;
  }

  /**
   * Rejects a new version that was written before the previous version was redacted or hidden, because both versions
   * may have the same text.
   * @throws HubError `invalid`
   */
  checkVersion({ id, origin, supersedes, timestamp }: Omit<StampedEntry, 'content'>): void {
    // Allow an entry that is already redacted or hidden. No reader gets it, so resending it can't restore the text.
    if (supersedes === undefined || this.isWithheld({ origin, id })) return;
    const previousKey = entryKey({ origin, id: supersedes });
    const markedAtMs =
      this.redactedAt.get(previousKey) ?? this.hiddenAt.get(previousKey) ?? this.rejectedVersions.get(previousKey);
    if (markedAtMs === undefined || Date.parse(timestamp) > markedAtMs) return;
    if (this.rejectedVersions.size >= MAX_REJECTED_VERSIONS) this.rejectedVersions.clear();
    this.rejectedVersions.set(entryKey({ origin, id }), markedAtMs);
    const verb = this.hiddenAt.has(previousKey) && !this.redactedAt.has(previousKey) ? 'hidden' : 'retracted';
    const problem = this.reappliedKeys.has(previousKey)
      ? `The hub was restored from a backup, and can't rule out that entry ${id} repeats retracted text.`
      : `Entry ${id} was written before its previous version ${supersedes} was ${verb}.`;
    throw new HubError('invalid', `${problem} Check that it contains no secrets, then share it again.`);
  }

  isRedacted(entry: Pick<StampedEntry, 'origin' | 'id'>): boolean {
    return this.redactedAt.has(entryKey(entry));
  }

  /** Whether an entry is redacted or hidden, even if it is still awaited. */
  isWithheld(entry: Pick<StampedEntry, 'origin' | 'id'>): boolean {
    return this.isRedacted(entry) || this.hiddenAt.has(entryKey(entry));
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
  listArrived(): Pick<LogLine, 'origin' | 'type' | 'id'>[] {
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

  private addNote(key: string, sequence: number): void {
    const sequences = this.noteSequences.get(key) ?? [];
    sequences.push(sequence);
    this.noteSequences.set(key, sequences);
    // A note on a withheld entry is withheld too. Such notes exist because older hubs accepted them, and because a flag
    // can be in flight while its entry is being hidden.
    if (this.hiddenKeys.has(key)) this.hiddenSequences.add(sequence);
    if (this.redactedAt.has(key)) this.redactedSequences.add(sequence);
  }

  private applyMarks(lines: readonly LogLine[]): void {
    for (const line of lines) {
      if (line.type === 'mark') this.applyMark(line);
      else if (this.awaitedEntries.size > 0) this.withholdIfAwaited(line);
    }
  }

  private withholdIfAwaited({ origin, type, id, sequence }: LogLine): void {
    const key = entryKey({ origin, id });
    if (!this.awaitedEntries.has(key)) return;
    this.arrivedEntries.set(key, { origin, type, id });
    this.hiddenKeys.add(key);
    this.hiddenSequences.add(sequence);
  }

  private applyMark(line: LogLine): void {
    const { kind, origin, ids, notes, awaited = [], sequences = [] } = parseMark(line);
    for (const id of awaited) this.awaitedEntries.set(entryKey({ origin, id }), { origin, id });
    if (kind === 'reply') for (const id of ids) this.repliedVersions.set(line.sequence, { origin, id });
    if (notes !== undefined) for (const sequence of sequences) this.repliedVersions.delete(sequence);

    const keys = ids.map((id) => entryKey({ origin, id }));
    if (isNoteKind(kind)) {
      for (const key of keys) this.addNote(key, line.sequence);
      return;
    }

    // Remember when entries were redacted or hidden. A mark with `notes` erases only notes, and no entry.
    const { client, content, timestamp, received_at } = parseStoredEntry(line);
    const redactedAtMs = Date.parse(received_at);
    // A restore dates the marks that it repeats. See `redaction-times.ts`.
    const isReapplied = content === REAPPLIED_REASON;
    const countsFromMs = isReapplied ? Date.parse(timestamp) : redactedAtMs;
    for (const key of [...keys, ...awaited.map((id) => entryKey({ origin, id }))]) {
      // The mark for an awaited entry's arrival isn't a new hide.
      const isArrival = this.hiddenAt.has(key) && this.awaitedEntries.has(key);
      if (kind === 'hidden' && !isArrival) this.hiddenAt.set(key, countsFromMs);
      if (kind === 'shown') this.hiddenAt.delete(key);
    }
    if (kind === 'redacted' && notes === undefined) {
      for (const key of keys) {
        this.redactedAt.set(key, countsFromMs);
        if (isReapplied) this.reappliedKeys.add(key);
      }
      if (redactedAtMs > Date.now() - HOUR_MS)
        this.recentRedactions.push({ client, redactedAtMs, entryCount: ids.length });
    }

    // Withhold or show the entries, and then their lines and those of their notes. A redaction is never undone.
    const withholds = kind === 'hidden' || kind === 'redacted';
    if (withholds && notes === undefined) this.markedProjects.add(origin);
    for (const key of keys) {
      this.awaitedEntries.delete(key);
      this.arrivedEntries.delete(key);
      if (withholds) this.hiddenKeys.add(key);
      if (kind === 'shown' && !this.redactedAt.has(key)) this.hiddenKeys.delete(key);
    }
    for (const sequence of [...sequences, ...keys.flatMap((key) => this.noteSequences.get(key) ?? [])]) {
      if (kind === 'redacted') this.redactedSequences.add(sequence);
      if (withholds) this.hiddenSequences.add(sequence);
      if (kind === 'shown' && !this.redactedSequences.has(sequence)) this.hiddenSequences.delete(sequence);
    }
  }
}
