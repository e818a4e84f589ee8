/** The entries' vectors in memory, kept in step with the log. A query is compared with every entry that its reader can see. */

import { entryKey, ENTRY_TYPES, type EntryType, type StoredEntry } from '../../core/entry/entry';
import { type EntryKind, getEntryKind } from '../../core/entry/entry-kind';
import { getUtcTimestamp } from '../../core/entry/entry-time';
import { sha256Hex } from '../../core/machine/files/sha256';
import { canRead, type ReadFilter } from '../../core/protocol/read-access';
import type { SimilarEntries, SimilarEntry, SimilarFilter } from '../../core/protocol/semantic-search';
import { listEmbeddingTexts } from '../../core/search/embedding-text';
import { classifyIncoming } from '../../core/sync/validate-incoming';
import { MODEL_ID } from './model-files';
import { computeCosine, type StoredVector } from './vectors';

/** Enough for a page of related entries, and for the keyword matches that deserve to move up. */
const MAX_SIMILAR_ENTRIES = 100;

interface IndexedEntry {
  readonly sequence: number;
  readonly id: string;
  readonly origin: string;
  readonly type: EntryType;
  readonly kind: EntryKind;
  readonly day: string;
  /** The keys of the entry's vectors. Empty if the model can't read the entry's language. */
  readonly hashes: readonly string[];
  /** All versions of the entry, oldest first. */
  readonly versions: readonly IndexedEntry[];
  isHidden: boolean;
}

function matchesFilter(entry: IndexedEntry, { types, kind, origins, since = '', until = '~' }: SimilarFilter): boolean {
  return (
    types?.includes(entry.type) !== false &&
    origins?.includes(entry.origin) !== false &&
    (kind ?? entry.kind) === entry.kind &&
    entry.day >= since &&
    entry.day <= until
  );
}

interface ScoredEntry {
  readonly entry: IndexedEntry;
  readonly similarity: number;
}

/** Keeps `best` short and sorted, so that most entries take one comparison. */
function addIfAmongBest(best: ScoredEntry[], scored: ScoredEntry): void {
  if (scored.similarity <= (best[MAX_SIMILAR_ENTRIES - 1]?.similarity ?? -Infinity)) return;
  best.splice(best.findLastIndex(({ similarity }) => similarity >= scored.similarity) + 1, 0, scored);
  if (best.length > MAX_SIMILAR_ENTRIES) best.pop();
}

export class VectorIndex {
  private readonly entries = new Map<number, IndexedEntry>();
  private readonly versionsByKey = new Map<string, IndexedEntry[]>();
  /** The texts that have no vector yet, by hash. A string could keep its whole log line in memory. */
  private readonly pendingTexts = new Map<string, Buffer>();
  /** The keys of `pendingTexts`, in log order. */
  private readonly queue: string[] = [];

  constructor(private readonly vectors: Map<string, StoredVector>) {}

  get pendingCount(): number {
    return this.pendingTexts.size;
  }

  /**
   * Adds the next lines of the log.
   * @returns whether an entry was redacted
   */
  addLines(lines: readonly StoredEntry[]): boolean {
    const { receivedEntries, marks } = classifyIncoming(lines, { origin: '', types: ENTRY_TYPES });
    // Redacted lines count too, because they link the versions before and after them.
    for (const { origin, id, supersedes = id } of lines) {
      const versions = this.versionsByKey.get(entryKey({ origin, id: supersedes })) ?? [];
      for (const key of [id, supersedes]) this.versionsByKey.set(entryKey({ origin, id: key }), versions);
    }
    for (const entry of receivedEntries) this.addEntry(entry);
    for (const { kind, sequences = [] } of marks) {
      for (const entry of sequences.flatMap((sequence) => this.entries.get(sequence) ?? [])) {
        if (kind === 'shown') entry.isHidden = false;
        if (kind === 'hidden' || kind === 'redacted') entry.isHidden = true;
        if (kind === 'redacted') this.entries.delete(entry.sequence);
      }
    }
    return marks.some(({ kind }) => kind === 'redacted');
  }

  /**
   * Forgets the texts and vectors that no entry has. Call it only after the whole log was added.
   * @returns their hashes
   */
  prune(): readonly string[] {
    const usedHashes = new Set([...this.entries.values()].flatMap(({ hashes }) => hashes));
    const unusedHashes = [...this.vectors.keys(), ...this.pendingTexts.keys()].filter((hash) => !usedHashes.has(hash));
    for (const hash of unusedHashes) {
      this.vectors.delete(hash);
      this.pendingTexts.delete(hash);
    }
    return unusedHashes;
  }

  /** Returns the newest text that has no vector. */
  takePending(): { readonly hash: string; readonly text: string } | undefined {
    for (let hash = this.queue.pop(); hash !== undefined; hash = this.queue.pop()) {
      const text = this.pendingTexts.get(hash)?.toString('utf8');
      if (text !== undefined) return { hash, text };
    }
    return undefined;
  }

  setVector(hash: string, vector: StoredVector): void {
    this.pendingTexts.delete(hash);
    this.vectors.set(hash, vector);
  }

  /** Returns the entries that are among the most similar for any of the filters. */
  findSimilar(query: Float32Array, reader: ReadFilter, filters: readonly SimilarFilter[]): SimilarEntries {
    const isVisible = (entry: IndexedEntry): boolean => !entry.isHidden && canRead(reader, entry);
    const rankings = filters.map((filter) => ({ filter, best: [] as ScoredEntry[] }));
    let indexing = false;
    for (const entry of this.entries.values()) {
      if (entry.hashes.length === 0 || !isVisible(entry) || entry.versions.findLast(isVisible) !== entry) continue;
      const vectors = entry.hashes.map((hash) => this.vectors.get(hash)).filter((vector) => vector !== undefined);
      let scored: ScoredEntry | undefined;
      for (const { filter, best } of rankings) {
        if (!matchesFilter(entry, filter)) continue;
        if (vectors.length < entry.hashes.length) indexing = true;
        if (vectors.length === 0) continue;
        scored ??= { entry, similarity: Math.max(...vectors.map((vector) => computeCosine(query, vector))) };
        addIfAmongBest(best, scored);
      }
    }
    const best = new Set(rankings.flatMap((ranking) => ranking.best));
    const entries = [...best].map(({ entry: { sequence, id }, similarity }): SimilarEntry => ({
      sequence,
      id,
      similarity: Number(similarity.toFixed(3)),
    }));
    return { entries: entries.sort((a, b) => b.similarity - a.similarity), indexing };
  }

  private addEntry(stored: StoredEntry): void {
    const { sequence, id, origin, type } = stored;
    const textsByHash = new Map(listEmbeddingTexts(stored).map((text) => [hashText(text), text]));
    const hashes = [...textsByHash.keys()];
    const kind = getEntryKind(stored);
    const day = getUtcTimestamp(stored).slice(0, 10);
    const versions = this.versionsByKey.get(entryKey(stored)) ?? [];
    const entry: IndexedEntry = { sequence, id, origin, type, kind, day, hashes, versions, isHidden: false };
    versions.push(entry);
    this.entries.set(sequence, entry);
    for (const [hash, text] of textsByHash) {
      if (this.vectors.has(hash) || this.pendingTexts.has(hash)) continue;
      this.pendingTexts.set(hash, Buffer.from(text));
      this.queue.push(hash);
    }
  }
}

/** Includes the model, so that another model's vectors are never reused. */
export const hashText = (text: string): string => sha256Hex(`${MODEL_ID}\n${text}`).slice(0, 32);
