/**
 * The entries that readers do not get, because an operator has hidden them or their text was taken back. A page that was
 * read just before may still contain such a text, and would reach a reader after the mark.
 */
import { entryKey, type StampedEntry } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { HOUR_MS } from '../../core/base/units';
import { type LogLine, parseMark, parseLineTail } from '../store/log-reader';
import type { LogEngine } from './log-engine';

/** Versions of an entry that waited arrive soon after one another. */
const MAX_REFUSED = 10_000;

export class HiddenEntries {
  private readonly hiddenSequences = new Set<number>();
  readonly sequences: ReadonlySet<number> = this.hiddenSequences;
  /** Redacted entries can never be shown again. */
  private readonly redacted = new Set<number>();
  /** When the text of each entry was taken back, by the entry's key; ms. */
  private readonly takenBack = new Map<string, number>();
  /** The same for versions that were refused because of that. Newer ones may still come. */
  private readonly refused = new Map<string, number>();
  /** Those of the last hour, and perhaps some older ones; `at` in ms. */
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
   * Refuses a new version that was written before the older one was taken back: it may have the same secret.
   * @throws HubError `invalid`
   */
  checkVersion({ id, origin, supersedes, timestamp }: Omit<StampedEntry, 'content'>): void {
    // What was taken back itself is known, and brings nothing back.
    if (supersedes === undefined || this.isRedacted({ origin, id })) return;
    const before = entryKey({ origin, id: supersedes });
    const at = this.takenBack.get(before) ?? this.refused.get(before);
    if (at === undefined || Date.parse(timestamp) > at) return;
    if (this.refused.size >= MAX_REFUSED) this.refused.clear();
    this.refused.set(entryKey({ origin, id }), at);
    const why = `Entry ${id} was written before its older version ${supersedes} was taken back. Check that it has no secret, then share it again.`;
    throw new HubError('invalid', why);
  }

  isRedacted(entry: Pick<StampedEntry, 'origin' | 'id'>): boolean {
    return this.takenBack.has(entryKey(entry));
  }

  /** What was taken back within the last hour, on any node. */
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
        for (const id of ids) this.takenBack.set(entryKey({ origin, id }), at);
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
