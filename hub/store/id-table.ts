/**
 * Maps entry keys to log lines using an open-addressing hash table of 32-bit fingerprints, which takes about 16 bytes
 * per entry. Lookups return candidates, which the caller checks against the log. The table is split into partitions
 * that grow independently, so resizing never stalls a write for long.
 */

const PARTS = 256;
const FIRST_SLOTS = 16;
/** The load factor at which a partition doubles in size. */
const MAX_LOAD = 0.75;

/** Hashes a key to 32 bits. The seed is secret, so an attacker can't construct colliding IDs. */
export function fingerprint(key: string, seed: number): number {
  let hash = seed;
  for (let i = 0; i < key.length; i++) {
    const mixed = Math.imul(hash ^ key.charCodeAt(i), 0x9e3779b1);
    hash = (mixed << 13) | (mixed >>> 19);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

const NO_SLOTS = new Uint32Array(0);

/** One partition. Each slot is two words: the fingerprint and the ordinal + 1 (0 means empty). */
class Part {
  private slots: Uint32Array;
  private used = 0;

  /** @param capacity a power of two, or 0 */
  constructor(capacity: number) {
    this.slots = capacity === 0 ? NO_SLOTS : new Uint32Array(capacity * 2);
  }

  insert(print: number, ordinal: number): void {
    const capacity = this.slots.length / 2;
    if (this.used >= capacity * MAX_LOAD) this.grow(Math.max(capacity * 2, FIRST_SLOTS));
    this.place(this.slots, print, ordinal + 1);
    this.used++;
  }

  insertAll(prints: Uint32Array, ordinals: Uint32Array, from: number, to: number): void {
    for (let at = from; at < to; at++) {
      const ordinal = ordinals[at] ?? 0;
      this.insert(prints[ordinal] ?? 0, ordinal);
    }
  }

  private place(slots: Uint32Array, print: number, value: number): void {
    const mask = slots.length / 2 - 1;
    let at = print & mask;
    while (slots[at * 2 + 1] !== 0) at = (at + 1) & mask;
    slots[at * 2] = print;
    slots[at * 2 + 1] = value;
  }

  private grow(capacity: number): void {
    const larger = new Uint32Array(capacity * 2);
    this.each((print, ordinal) => this.place(larger, print, ordinal + 1));
    this.slots = larger;
  }

  each(visit: (print: number, ordinal: number) => void): void {
    const { slots } = this;
    for (let at = 0; at < slots.length; at += 2) {
      const value = slots[at + 1] ?? 0;
      if (value !== 0) visit(slots[at] ?? 0, value - 1);
    }
  }

  find(print: number): number[] | undefined {
    const { slots } = this;
    if (slots.length === 0) return undefined;
    const mask = slots.length / 2 - 1;
    let found: number[] | undefined;
    for (let at = print & mask; ; at = (at + 1) & mask) {
      const value = slots[at * 2 + 1] ?? 0;
      if (value === 0) return found;
      if (slots[at * 2] === print) (found ??= []).push(value - 1);
    }
  }
}

function slotsFor(entries: number): number {
  const share = entries / PARTS / MAX_LOAD;
  return share < FIRST_SLOTS ? 0 : 2 ** Math.ceil(Math.log2(share));
}

export class IdTable {
  private readonly parts: readonly Part[];

  /** @param expected the expected number of entries, used to presize the table */
  constructor(
    readonly seed: number,
    expected = 0,
  ) {
    const slots = slotsFor(expected);
    this.parts = Array.from({ length: PARTS }, () => new Part(slots));
  }

  add(key: string, ordinal: number): void {
    const print = fingerprint(key, this.seed);
    this.partOf(print).insert(print, ordinal);
  }

  /**
   * Bulk-loads fingerprints one partition at a time, which gives far better memory locality than loading them in log
   * order.
   */
  addPrints(prints: Uint32Array): void {
    const ends = new Uint32Array(PARTS);
    for (const print of prints) ends[print >>> 24] = (ends[print >>> 24] ?? 0) + 1;
    for (let part = 1; part < PARTS; part++) ends[part] = (ends[part] ?? 0) + (ends[part - 1] ?? 0);
    const ordinals = new Uint32Array(prints.length);
    for (let ordinal = prints.length - 1; ordinal >= 0; ordinal--) {
      const part = (prints[ordinal] ?? 0) >>> 24;
      const at = (ends[part] ?? 0) - 1;
      ends[part] = at;
      ordinals[at] = ordinal;
    }
    // `ends` now holds the start offset of each partition.
    this.parts.forEach((part, number) =>
      part.insertAll(prints, ordinals, ends[number] ?? 0, ends[number + 1] ?? prints.length),
    );
  }

  /** Returns the ordinals of the lines that may have this key, or undefined if the key is definitely new. */
  candidates(key: string): readonly number[] | undefined {
    const print = fingerprint(key, this.seed);
    return this.partOf(print).find(print);
  }

  each(visit: (print: number, ordinal: number) => void): void {
    for (const part of this.parts) part.each(visit);
  }

  private partOf(print: number): Part {
    const part = this.parts[print >>> 24];
    if (part === undefined) throw new Error('the fingerprint exceeds 32 bits');
    return part;
  }
}
