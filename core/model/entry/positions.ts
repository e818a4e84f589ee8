/**
 * How far a user has read each conversation, and how far they are done with it. The hub and each of the user's machines
 * have a list. A position only moves forward, so the lists may be exchanged at any time and in any order.
 */

import type { Place } from './notes';

/** A restored hub reuses sequence numbers, and its nodes' clocks may differ, so a position has both. */
export interface Position {
  readonly sequence: number;
  /** In UTC with milliseconds. */
  readonly at: string;
}

export interface Progress {
  readonly read?: Position | undefined;
  /** Never beyond `read`. */
  readonly done?: Position | undefined;
}

export interface ConversationPositions extends Progress {
  /** The key of one of the entry's versions, normally its first. */
  readonly entry: string;
  readonly read: Position;
}

/** The whole list must fit in one response. */
export const MAX_CONVERSATIONS = 2_000;

/** A position can't move back, so a surface that offers Undo waits this long before it moves one. */
export const UNDO_MS = 10_000;

function isPosition(value: unknown): boolean {
  const { sequence, at = '' } = (value ?? {}) as Partial<Position>;
  return Number.isSafeInteger(sequence) && Number.isFinite(Date.parse(at));
}

/** Checks a row of a file. */
export function isConversationPositions(value: unknown): value is ConversationPositions {
  const { entry, read, done } = (value ?? {}) as Partial<ConversationPositions>;
  return typeof entry === 'string' && isPosition(read) && (done === undefined || isPosition(done));
}

/** Only its time says where a resent note belongs. */
export function covers(position: Position | undefined, { sequence, at, isResent }: Place): boolean {
  return position !== undefined && at <= position.at && (isResent === true || sequence <= position.sequence);
}

/** Returns the first position that covers both. */
export function advance(position: Position | undefined, { sequence, at }: Position): Position {
  if (position === undefined) return { sequence, at };
  return { sequence: Math.max(position.sequence, sequence), at: position.at > at ? position.at : at };
}

function merge(
  old: ConversationPositions | undefined,
  { entry, read, done }: ConversationPositions,
): ConversationPositions {
  const newDone = done === undefined ? old?.done : advance(old?.done, done);
  return { entry, read: advance(old?.read, advance(done, read)), ...(newDone && { done: newDone }) };
}

const weighPosition = (position: Position | undefined): number =>
  position === undefined ? 0 : position.sequence + Date.parse(position.at);

/** It grows with every change of a conversation's positions. */
const weigh = (row: Progress | undefined): number => weighPosition(row?.read) + weighPosition(row?.done);

export class PositionList {
  private readonly rows = new Map<string, ConversationPositions>();
  private weight = 0n;

  constructor(rows: readonly ConversationPositions[] = []) {
    this.add(rows);
  }

  get size(): number {
    return this.rows.size;
  }

  /** The same for equal lists, however they came about. */
  get digest(): string {
    return `${this.size}-${this.weight}`;
  }

  list(): ConversationPositions[] {
    return [...this.rows.values()];
  }

  /** @param keys those of all of an entry's versions, because readers may differ in which is its first */
  find(keys: readonly string[]): Progress {
    let found: ConversationPositions | undefined;
    for (const key of keys) {
      const row = this.rows.get(key);
      if (row !== undefined) found = merge(found, row);
    }
    return found ?? {};
  }

  /** Lists those of the rows that would change this list. */
  listNew(rows: readonly ConversationPositions[]): ConversationPositions[] {
    return rows.filter((row) => {
      const old = this.rows.get(row.entry);
      return weigh(merge(old, row)) > weigh(old);
    });
  }

  /**
   * A full list drops its oldest conversations, whose mentions are then open again. The user sees that, but wouldn't see
   * a question that was closed for them.
   */
  add(rows: readonly ConversationPositions[]): void {
    for (const row of rows) {
      const old = this.rows.get(row.entry);
      const merged = merge(old, row);
      this.rows.set(row.entry, merged);
      this.weight += BigInt(weigh(merged) - weigh(old));
    }
    if (this.size <= MAX_CONVERSATIONS) return;

    const getOrder = ({ read, entry }: ConversationPositions): string => `${read.at} ${entry}`;
    const newestFirst = this.list().sort((a, b) => (getOrder(a) < getOrder(b) ? 1 : -1));
    for (const row of newestFirst.slice(MAX_CONVERSATIONS)) {
      this.rows.delete(row.entry);
      this.weight -= BigInt(weigh(row));
    }
  }
}
