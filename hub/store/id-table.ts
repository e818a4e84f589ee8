/**
 * Maps entry keys to log lines using an open-addressing hash table of 32-bit fingerprints, which takes about 16 bytes
 * per entry. Lookups return candidates, which the caller checks against the log. The table is split into partitions
 * that grow independently, so resizing never stalls a write for long.
 */

const PARTITIONS = 256;
const INITIAL_SLOTS = 16;
/** The load factor at which a partition doubles in size. */
const MAX_LOAD = 0.75;

/** Hashes a key to 32 bits. The seed is secret, so an attacker can't construct colliding IDs. */
export function computeFingerprint(key: string, seed: number): number {
  let hash = seed;
  for (let i = 0; i < key.length; i++) {
    const mixedHash = Math.imul(hash ^ key.charCodeAt(i), 0x9e3779b1);
    hash = (mixedHash << 13) | (mixedHash >>> 19);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

const NO_SLOTS = new Uint32Array(0);

/** One partition. Each slot is two words: the fingerprint and the ordinal + 1 (0 means empty). */
class Partition {
  private slots: Uint32Array;
  private usedSlots = 0;

  /** @param capacity a power of two, or 0 */
  constructor(capacity: number) {
    this.slots = capacity === 0 ? NO_SLOTS : new Uint32Array(capacity * 2);
  }

  insert(fingerprint: number, ordinal: number): void {
    const capacity = this.slots.length / 2;
    if (this.usedSlots >= capacity * MAX_LOAD) this.grow(Math.max(capacity * 2, INITIAL_SLOTS));
    this.writeSlot(this.slots, fingerprint, ordinal + 1);
    this.usedSlots++;
  }

  insertAll(fingerprints: Uint32Array, ordinals: Uint32Array, start: number, end: number): void {
    for (let index = start; index < end; index++) {
      const ordinal = ordinals[index] ?? 0;
      this.insert(fingerprints[ordinal] ?? 0, ordinal);
    }
  }

  private writeSlot(slots: Uint32Array, fingerprint: number, value: number): void {
    const mask = slots.length / 2 - 1;
    let index = fingerprint & mask;
    while (slots[index * 2 + 1] !== 0) index = (index + 1) & mask;
    slots[index * 2] = fingerprint;
    slots[index * 2 + 1] = value;
  }

  private grow(capacity: number): void {
    const largerSlots = new Uint32Array(capacity * 2);
    this.forEach((fingerprint, ordinal) => this.writeSlot(largerSlots, fingerprint, ordinal + 1));
    this.slots = largerSlots;
  }

  forEach(visit: (fingerprint: number, ordinal: number) => void): void {
    const { slots } = this;
    for (let index = 0; index < slots.length; index += 2) {
      const value = slots[index + 1] ?? 0;
      if (value !== 0) visit(slots[index] ?? 0, value - 1);
    }
  }

  find(fingerprint: number): number[] | undefined {
    const { slots } = this;
    if (slots.length === 0) return undefined;
    const mask = slots.length / 2 - 1;
    let ordinals: number[] | undefined;
    for (let index = fingerprint & mask; ; index = (index + 1) & mask) {
      const value = slots[index * 2 + 1] ?? 0;
      if (value === 0) return ordinals;
      if (slots[index * 2] !== fingerprint) continue;
      ordinals ??= [];
      ordinals.push(value - 1);
    }
  }
}

function getSlotCount(entryCount: number): number {
  const slotsPerPartition = entryCount / PARTITIONS / MAX_LOAD;
  return slotsPerPartition < INITIAL_SLOTS ? 0 : 2 ** Math.ceil(Math.log2(slotsPerPartition));
}

export class IdTable {
  private readonly partitions: readonly Partition[];

  /** @param expectedEntries the expected number of entries, used to presize the table */
  constructor(
    readonly seed: number,
    expectedEntries = 0,
  ) {
    const slotCount = getSlotCount(expectedEntries);
    this.partitions = Array.from({ length: PARTITIONS }, () => new Partition(slotCount));
  }

  add(key: string, ordinal: number): void {
    const fingerprint = computeFingerprint(key, this.seed);
    this.getPartition(fingerprint).insert(fingerprint, ordinal);
  }

  /**
   * Bulk-loads fingerprints one partition at a time, which gives far better memory locality than loading them in log
   * order.
   */
  addFingerprints(fingerprints: Uint32Array): void {
    // A counting sort by partition, which is a fingerprint's top 8 bits. First, find where each partition ends.
    const ends = new Uint32Array(PARTITIONS);
    for (const fingerprint of fingerprints) ends[fingerprint >>> 24] = (ends[fingerprint >>> 24] ?? 0) + 1;
    for (let partition = 1; partition < PARTITIONS; partition++)
      ends[partition] = (ends[partition] ?? 0) + (ends[partition - 1] ?? 0);

    // Then fill each partition's range with ordinals, from its end to its start.
    const ordinals = new Uint32Array(fingerprints.length);
    for (let ordinal = fingerprints.length - 1; ordinal >= 0; ordinal--) {
      const partition = (fingerprints[ordinal] ?? 0) >>> 24;
      const index = (ends[partition] ?? 0) - 1;
      ends[partition] = index;
      ordinals[index] = ordinal;
    }

    // `ends` now has the start offset of each partition.
    this.partitions.forEach((partition, partitionIndex) =>
      partition.insertAll(
        fingerprints,
        ordinals,
        ends[partitionIndex] ?? 0,
        ends[partitionIndex + 1] ?? fingerprints.length,
      ),
    );
  }

  /** Returns the ordinals of the lines that may have this key, or undefined if the key is definitely new. */
  candidates(key: string): readonly number[] | undefined {
    const fingerprint = computeFingerprint(key, this.seed);
    return this.getPartition(fingerprint).find(fingerprint);
  }

  forEach(visit: (fingerprint: number, ordinal: number) => void): void {
    for (const partition of this.partitions) partition.forEach(visit);
  }

  private getPartition(fingerprint: number): Partition {
    const partition = this.partitions[fingerprint >>> 24];
    if (partition === undefined) throw new Error('the fingerprint exceeds 32 bits');
    return partition;
  }
}
