/**
 * The entries' vectors in memory, kept in step with the log. A query is compared with every entry that its reader can
 * see.
 */

import { entryKey, ENTRY_TYPES, type EntryType, type StoredEntry } from '../../core/model/entry/entry';
import { type EntryKind, getEntryKind } from '../../core/model/entry/entry-kind';
import { getUtcTimestamp } from '../../core/model/entry/entry-time';
import { parseRecordContent, splitDocument } from '../../core/model/fields/record-content';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';
import type { SimilarEntries, SimilarEntry, SimilarFilter } from '../../core/model/protocol/semantic-search';
import { classifyIncoming } from '../../core/model/sync/validate-incoming';
import { listEmbeddingTexts } from '../../core/reading/search/embedding-text';
import { listSectionTexts } from '../../core/reading/search/section-texts';
import { MAX_SCANNED_SECTIONS, type TextVectors } from './text-vectors';

/** Enough for a page of related entries, and for the keyword matches that deserve to move up. */
const MAX_SIMILAR_ENTRIES = 100;

interface IndexedEntry {
  readonly sequence: number;
  readonly id: string;
  readonly origin: string;
  readonly type: EntryType;
  readonly kind: EntryKind;
  readonly day: string;
  /** The day on which a later version arrived. For a first version, it is `day`. */
  readonly changeDay: string;
  /** The keys of the entry's vectors. Empty if the model can't read the entry's language. */
  readonly hashes: readonly string[];
  /** The keys of the vectors of a decision record's sections. */
  readonly sectionHashes: readonly string[];
  /** All versions of the entry, oldest first. */
  readonly versions: readonly IndexedEntry[];
  isHidden: boolean;
}

function matchesFilter(entry: IndexedEntry, { types, kind, origins, since = '', until = '~' }: SimilarFilter): boolean {
  return (
    (types === undefined || types.includes(entry.type)) &&
    (origins === undefined || origins.includes(entry.origin)) &&
    (kind === undefined || kind === entry.kind) &&
    entry.changeDay >= since &&
    entry.day <= until
  );
}

interface ScoredEntry {
  readonly entry: IndexedEntry;
  readonly similarity: number;
}

/**
 * Returns the most similar entries that match a filter. The list stays short and sorted, so most take one comparison.
 */
function selectBest(scoredEntries: readonly ScoredEntry[], filter: SimilarFilter): ScoredEntry[] {
  const best: ScoredEntry[] = [];
  for (const scored of scoredEntries) {
    if (scored.similarity <= (best[MAX_SIMILAR_ENTRIES - 1]?.similarity ?? -Infinity)) continue;
    if (!matchesFilter(scored.entry, filter)) continue;
    best.splice(best.findLastIndex(({ similarity }) => similarity >= scored.similarity) + 1, 0, scored);
    if (best.length > MAX_SIMILAR_ENTRIES) best.pop();
  }
  return best;
}

export class VectorIndex {
  private readonly entries = new Map<number, IndexedEntry>();
  private readonly versionsByKey = new Map<string, IndexedEntry[]>();

  constructor(private readonly vectors: TextVectors) {}

  /**
   * Adds the next lines of the log.
   * @returns whether an entry was redacted
   */
  addLines(lines: readonly StoredEntry[]): boolean {
    const { receivedEntries, marks } = classifyIncoming(lines, { origin: '', types: ENTRY_TYPES });
    // Redacted lines are included, because they link the versions before and after them.
    for (const { origin, id, supersedes = id } of lines) {
      const versions = this.versionsByKey.get(entryKey({ origin, id: supersedes })) ?? [];
      for (const key of [id, supersedes]) this.versionsByKey.set(entryKey({ origin, id: key }), versions);
    }

    for (const entry of receivedEntries) this.addEntry(entry);
    for (const { kind, sequences = [] } of marks) {
      for (const entry of sequences.map((sequence) => this.entries.get(sequence))) {
        if (entry === undefined) continue;
        if (kind === 'shown') entry.isHidden = false;
        if (kind === 'hidden' || kind === 'redacted') entry.isHidden = true;
        if (kind === 'redacted') this.entries.delete(entry.sequence);
      }
    }
    return marks.some(({ kind }) => kind === 'redacted');
  }

  listHashes(): string[] {
    return [...this.entries.values()].flatMap(({ hashes, sectionHashes }) => [...hashes, ...sectionHashes]);
  }

  /** Returns the entries that are among the most similar for any of the filters. */
  findSimilar(query: Float32Array, reader: ReadFilter, filters: readonly SimilarFilter[]): SimilarEntries {
    const { vectors } = this;
    const entries = this.listCurrent(reader).filter((entry) => filters.some((filter) => matchesFilter(entry, filter)));
    const score = (candidates: readonly IndexedEntry[], hasSections: boolean): ScoredEntry[] => {
      const scored: ScoredEntry[] = [];
      for (const entry of candidates) {
        const hashes = hasSections ? [...entry.hashes, ...entry.sectionHashes] : entry.hashes;
        const best = vectors.findBest(query, hashes);
        if (best !== undefined) scored.push({ entry, similarity: best.similarity });
      }
      return scored;
    };

    // With too many sections to scan, only the best entries are compared by their sections too.
    const sectionCount = entries.reduce((sum, { sectionHashes }) => sum + sectionHashes.length, 0);
    const scoredEntries = score(entries, sectionCount <= MAX_SCANNED_SECTIONS);
    const selected = new Set(filters.flatMap((filter) => selectBest(scoredEntries, filter)));
    const bestEntries = Array.from(selected, ({ entry }) => entry);
    const similarEntries = score(bestEntries, true).map(({ entry: { sequence, id }, similarity }): SimilarEntry => ({
      sequence,
      id,
      similarity,
    }));

    return {
      entries: similarEntries.sort((a, b) => b.similarity - a.similarity),
      indexing: entries.some(
        ({ hashes, sectionHashes }) => vectors.isPending(hashes) || vectors.isPending(sectionHashes),
      ),
    };
  }

  /** Lists the newest version of each entry that the reader can see. */
  private listCurrent(reader: ReadFilter): IndexedEntry[] {
    const isVisible = (entry: IndexedEntry): boolean => !entry.isHidden && canRead(reader, entry);
    return [...this.entries.values()].filter((entry) => entry.versions.findLast(isVisible) === entry);
  }

  private addEntry(stored: StoredEntry): void {
    const { sequence, id, origin, type } = stored;
    const hashes = listEmbeddingTexts(stored).map((text) => this.vectors.add(text, 'entry'));
    const record = hashes.length === 0 ? undefined : parseRecordContent(stored.content);
    const sections = record === undefined ? [] : listSectionTexts(record.title, splitDocument(record.document).body);
    const sectionHashes = sections.map(({ text }) => this.vectors.add(text, 'section'));

    const kind = getEntryKind(stored);
    const day = getUtcTimestamp(stored).slice(0, 10);
    const versions = this.versionsByKey.get(entryKey(stored)) ?? [];
    const entry: IndexedEntry = {
      sequence,
      id,
      origin,
      type,
      kind,
      day,
      changeDay: stored.supersedes === undefined ? day : stored.received_at.slice(0, 10),
      hashes,
      sectionHashes,
      versions,
      isHidden: false,
    };

    versions.push(entry);
    this.entries.set(sequence, entry);
  }
}
