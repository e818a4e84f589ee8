/** The vectors in memory, by the hash of their text, and the texts that wait for one. Entries and guides share them. */

import { sha256Hex } from '../../core/machine/files/sha256';
import { MODEL_ID } from './model-files';
import { computeCosine, type StoredVector } from './vectors';

/**
 * Comparing a query with this many sections takes about 75 ms. On a larger hub, sections only reorder the pages that
 * were found in another way.
 */
export const MAX_SCANNED_SECTIONS = 40_000;

/** Returns the key of a text's vector. It includes the model's ID, so that another model's vectors are never reused. */
export const hashText = (text: string): string => sha256Hex(`${MODEL_ID}\n${text}`).slice(0, 32);

export class TextVectors {
  /**
   * The texts that have no vector yet, by hash. They are buffers, because a substring keeps its whole line in memory.
   */
  private readonly pendingTexts = new Map<string, Buffer>();
  /** The keys of `pendingTexts`, oldest first. */
  private readonly queues = { entry: [] as string[], section: [] as string[] };

  constructor(private readonly vectors: Map<string, StoredVector>) {}

  get pendingCount(): number {
    return this.pendingTexts.size;
  }

  /**
   * Queues a text, unless it has a vector.
   * @returns its hash
   */
  add(text: string, kind: 'entry' | 'section'): string {
    const hash = hashText(text);
    if (this.vectors.has(hash) || this.pendingTexts.has(hash)) return hash;
    this.pendingTexts.set(hash, Buffer.from(text));
    this.queues[kind].push(hash);
    return hash;
  }

  /** Returns the newest text that has no vector. Entries come first, because sections take hours on a large hub. */
  takePending(): { readonly hash: string; readonly text: string } | undefined {
    for (;;) {
      const hash = this.queues.entry.pop() ?? this.queues.section.pop();
      if (hash === undefined) return undefined;
      const text = this.pendingTexts.get(hash)?.toString('utf8');
      if (text !== undefined) return { hash, text };
    }
  }

  set(hash: string, vector: StoredVector): void {
    this.pendingTexts.delete(hash);
    this.vectors.set(hash, vector);
  }

  isPending(hashes: readonly string[]): boolean {
    return this.pendingCount > 0 && hashes.some((hash) => this.pendingTexts.has(hash));
  }

  /** @returns the similarity of the best of the texts and its index, or undefined if none has a vector */
  findBest(query: Float32Array, hashes: readonly string[]): { similarity: number; index: number } | undefined {
    let best: { similarity: number; index: number } | undefined;
    for (const [index, hash] of hashes.entries()) {
      const vector = this.vectors.get(hash);
      const similarity = vector === undefined ? -Infinity : computeCosine(query, vector);
      if (similarity > (best?.similarity ?? -Infinity)) best = { similarity, index };
    }
    return best && { ...best, similarity: Number(best.similarity.toFixed(3)) };
  }

  /**
   * Forgets all other texts and vectors.
   * @returns their hashes
   */
  keepOnly(usedHashes: ReadonlySet<string>): readonly string[] {
    const unusedHashes = [...this.vectors.keys(), ...this.pendingTexts.keys()].filter((hash) => !usedHashes.has(hash));
    for (const hash of unusedHashes) {
      this.vectors.delete(hash);
      this.pendingTexts.delete(hash);
    }
    return unusedHashes;
  }
}
