/**
 * Tracks the entries that are withheld from readers because they were hidden or redacted. Without this filter, an entry
 * that was read from disk just before being hidden or redacted could still be sent to a reader afterward.
 */
import { entryKey, type StampedEntry } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { HOUR_MS } from '../../core/base/units';
import { type LogLine, parseMark, parseLineTail } from '../store/log-reader';
import type { LogEngine } from './log-engine';

/**
 * The maximum number of rejected versions to remember. A limit is safe because an entry's queued versions arrive close
 * together.
 */
const MAX_REFUSED = 10_000;

export class HiddenEntries {
  private readonly hiddenSequences = new Set<number>();
  readonly sequences: ReadonlySet<number> = this.hiddenSequences;
  /** The sequence numbers of redacted entries. Redacted entries can never be unhidden. */
  private readonly redacted = new Set<number>();
  /** Redaction times in milliseconds, by entry key. */
  private readonly redactedAt = new Map<string, number>();
  /**
   * Maps each version that {@link checkVersion} rejected to the redaction time that caused the rejection. Later
   * versions of the same entry may still arrive, and are checked against that time too.
   */
  private readonly refused = new Map<string, number>();
  /** Recent redactions, covering at least the last hour. `at` is in milliseconds. */
  private redactions: { readonly client: string; readonly at: number; readonly entries: number }[] = [];

  static async follow(engine: Pick<LogEngine, 'marks' | 'onCommit'>): Promise<HiddenEntries> {
    const hidden = new HiddenEntries();
    const early: LogLine[] = [];
    const stop = engine.onCommit((lines) => early.push(...lines));
    const marks = await engine.marks();
    stop();
    engine.onCommit((lines) => hidden.take(lines));
    const last = marks.at(-1)?.sequence ?? 0;
    hidden.take([...marks, ...early.filter(({ sequence }) => sequence > last)]);
    return hidden;
  }

  /**
   * Rejects a new version that was written before the previous version was redacted, because both versions may contain
   * the same secret.
   * @throws HubError `invalid`
   */
  checkVersion({ id, origin, supersedes, timestamp }: Omit<StampedEntry, 'content'>): void {
    // Allow an entry that is already redacted. The hub treats it as a duplicate, so resending it can't restore the
    // text.
    if (supersedes === undefined || this.isRedacted({ origin, id })) return;
    const before = entryKey({ origin, id: supersedes });
    const at = this.redactedAt.get(before) ?? this.refused.get(before);
    if (at === undefined || Date.parse(timestamp) > at) return;
    if (this.refused.size >= MAX_REFUSED) this.refused.clear();
    this.refused.set(entryKey({ origin, id }), at);
    const why = `Entry ${id} was written before its previous version ${supersedes} was retracted. Check that it contains no secrets, then share it again.`;
    throw new HubError('invalid', why);
  }

  isRedacted(entry: Pick<StampedEntry, 'origin' | 'id'>): boolean {
    return this.redactedAt.has(entryKey(entry));
  }

  /** Returns the redactions made on any node within the last hour. */
  recentlyRedacted() {
    const since = Date.now() - HOUR_MS;
    return (this.redactions = this.redactions.filter(({ at }) => at > since));
  }

  private take(lines: readonly LogLine[]): void {
    for (const line of lines) {
      if (line.type !== 'mark') continue;
      const { kind, origin, ids, sequences = [] } = parseMark(line);
      const { client, received_at } = parseLineTail(line);
      const at = Date.parse(received_at);
      if (kind === 'redacted') {
        for (const id of ids) this.redactedAt.set(entryKey({ origin, id }), at);
        if (at > Date.now() - HOUR_MS) this.redactions.push({ client, at, entries: ids.length });
      }
      for (const sequence of sequences) {
        if (kind === 'redacted') this.redacted.add(sequence);
        if (kind === 'hidden' || kind === 'redacted') this.hiddenSequences.add(sequence);
        if (kind === 'shown' && !this.redacted.has(sequence)) this.hiddenSequences.delete(sequence);
      }
    }
  }
}
