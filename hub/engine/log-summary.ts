/**
 * An in-memory summary of the log: which entries are versions of each other, how each was last marked, which notes it
 * has, and which clients have published entries for each project. The summary scans the log on first use and then reads
 * only new lines, so no request triggers a full rescan.
 *
 * A "mark" is a log line that hides, unhides, redacts or flags entries. A "note" is a flag, the answer that clears one,
 * or a reply. An entry's "key" is `origin/id`.
 */

import { SerialQueue } from '../../core/base/serial-queue';
import {
  isNoteKind,
  entryKey,
  type EntryName,
  isEntryType,
  type Mark,
  type Resend,
  type StoredEntry,
} from '../../core/model/entry/entry';
import { decodeMark } from '../../core/model/entry/mark-form';
import type { NoteKind } from '../../core/model/entry/notes';
import { QUOTE_MARKERS, findQuotedKeys } from '../../core/model/lifecycle/references';
import { type LogLine, type LogReader, readPages, parseLineTail, parseStoredEntry } from '../store/log-reader';

/** The maximum number of quotations indexed per entry, which limits memory use. */
const MAX_QUOTES = 100;

type MarkLine = Pick<StoredEntry, 'id' | 'client' | 'content'> & { readonly mark?: Mark };

/** The line of a flag, a clearing or a reply, without its text. */
export interface NoteLine extends Pick<StoredEntry, 'origin' | 'id' | 'sequence' | 'client'> {
  readonly kind: NoteKind;
  /** When a hub first received it. */
  readonly at: string;
  readonly resent?: Resend | undefined;
  readonly stance?: Mark['stance'];
  /** The version that it marks. */
  readonly entry: EntryName;
  /** False if it never had any, or it was erased. */
  hasText: boolean;
}

/** @returns undefined for any other mark */
export function toNoteLine(line: StoredEntry, mark: Mark): NoteLine | undefined {
  const { origin, id, sequence, client, content } = line;
  const { kind, resent, stance } = mark;
  if (!isNoteKind(kind) || mark.outdates !== undefined) return undefined;

  const entry = { origin: mark.origin, type: mark.type, id: mark.ids[0] ?? '' };
  // A flag without text has its kind, such as "outdated", as its content. An erased note has only spaces.
  const hasText = (kind === 'reply' || content !== kind) && content.trim() !== '';
  return { origin, id, sequence, client, kind, at: resent?.at ?? line.received_at, resent, stance, entry, hasText };
}

export class LogSummary {
  /** The keys of each entry's previous and next versions, by entry key. */
  private readonly adjacentVersions = new Map<string, string[]>();
  private readonly clientsByProject = new Map<string, Set<string>>();
  /** Maps an entry's key to the other entries that contain a copy of its title or text. See `findQuotedKeys`. */
  private readonly copiesByKey = new Map<string, Pick<LogLine, 'origin' | 'id'>[]>();
  /** The last mark on each entry, by key. A new version is a change too, but has no mark. */
  private readonly lastChanges = new Map<string, { readonly sequence: number; readonly mark?: MarkLine }>();
  private readonly notesByVersion = new Map<string, NoteLine[]>();
  private readonly notesBySequence = new Map<number, NoteLine>();
  private lastSequence = 0;
  private readonly readQueue = new SerialQueue();

  constructor(private readonly log: Pick<LogReader, 'head' | 'readAfter'>) {}

  /**
   * Returns the keys of the entry and all of its earlier and later versions.
   * @param lostNeighbors further previous and next versions, by entry key
   * @throws HubError if the log cannot be read
   */
  async findVersions(
    key: string,
    lostNeighbors?: ReadonlyMap<string, readonly string[]>,
  ): Promise<ReadonlySet<string>> {
    await this.catchUp();
    const versions = new Set([key]);
    // The set grows during this loop.
    for (const version of versions) {
      for (const neighbor of this.adjacentVersions.get(version) ?? []) versions.add(neighbor);
      for (const neighbor of lostNeighbors?.get(version) ?? []) versions.add(neighbor);
    }
    return versions;
  }

  /**
   * Whether a version has a previous or a next one.
   * @throws HubError if the log cannot be read
   */
  async isLinked(key: string): Promise<boolean> {
    await this.catchUp();
    return this.adjacentVersions.has(key);
  }

  /**
   * Returns the last mark on any version of an entry, or `undefined` if a version was published after that mark.
   * @throws HubError if the log cannot be read
   */
  async findLastMark(key: string): Promise<MarkLine | undefined> {
    const versions = [...(await this.findVersions(key))];
    const changes = versions.map((version) => this.lastChanges.get(version)).filter((change) => change !== undefined);
    return changes.sort((a, b) => a.sequence - b.sequence).at(-1)?.mark;
  }

  /**
   * Returns the notes on some versions, or on all, oldest first.
   * @throws HubError if the log cannot be read
   */
  async findNotes(keys?: readonly string[]): Promise<readonly NoteLine[]> {
    await this.catchUp();
    const notes = keys?.flatMap((key) => this.notesByVersion.get(key) ?? []) ?? [...this.notesBySequence.values()];
    return notes.sort((a, b) => a.sequence - b.sequence);
  }

  /** @throws HubError if the log cannot be read */
  async findNote(sequence: number): Promise<NoteLine | undefined> {
    await this.catchUp();
    return this.notesBySequence.get(sequence);
  }

  /**
   * Returns the clients that have published entries for a project.
   * @throws HubError if the log cannot be read
   */
  async listClients(project: string): Promise<ReadonlySet<string>> {
    await this.catchUp();
    return this.clientsByProject.get(project) ?? new Set();
  }

  /**
   * Returns the entries that quoted any of these keys when they were scanned.
   * @throws HubError if the log cannot be read
   */
  async findCopies(keys: readonly string[]): Promise<readonly Pick<LogLine, 'origin' | 'id'>[]> {
    await this.catchUp();
    return [...new Set(keys.flatMap((key) => this.copiesByKey.get(key) ?? []))];
  }

  private catchUp(): Promise<void> {
    return this.readQueue.run(() => this.readNewLines());
  }

  private async readNewLines(): Promise<void> {
    for await (const lines of readPages(this.log, { afterSequence: this.lastSequence })) {
      for (const line of lines) {
        const { type, origin, id } = line;
        if (type === 'mark') this.indexMark(line);
        if (!isEntryType(type)) continue;
        const { client, supersedes } = parseLineTail(line);
        this.clientsByProject.set(origin, (this.clientsByProject.get(origin) ?? new Set()).add(client));
        if (supersedes !== undefined) {
          this.linkVersions(entryKey({ origin, id }), entryKey({ origin, id: supersedes }));
          this.lastChanges.set(entryKey({ origin, id }), { sequence: line.sequence });
        }
        this.indexCopies(line);
      }
      this.lastSequence = lines.at(-1)?.sequence ?? this.lastSequence;
    }
  }

  private indexMark({ bytes, sequence }: LogLine): void {
    const line = parseStoredEntry({ bytes });
    if (line.mark === undefined) return;
    const { id: markId, client, content } = line;
    const mark = decodeMark(line.mark);
    this.indexNote(line, mark);
    if (mark.kind === 'reply' || mark.resent?.overtaken === true) return;
    const change = { sequence, mark: { id: markId, client, content, mark } };
    for (const id of mark.ids) this.lastChanges.set(entryKey({ origin: mark.origin, id }), change);
  }

  private indexNote(line: StoredEntry, mark: Mark): void {
    const { notes, sequences = [] } = mark;
    // A mark with `notes` erases their text. Its `sequences` are then those of the notes.
    for (const erasedSequence of notes === undefined ? [] : sequences) {
      const erased = this.notesBySequence.get(erasedSequence);
      if (erased !== undefined) erased.hasText = false;
    }
    const note = toNoteLine(line, mark);
    if (note === undefined) return;

    this.notesBySequence.set(note.sequence, note);
    const versionNotes = this.notesByVersion.get(entryKey(note.entry)) ?? [];
    versionNotes.push(note);
    this.notesByVersion.set(entryKey(note.entry), versionNotes);
  }

  private indexCopies({ bytes, origin, id }: LogLine): void {
    const line = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    // Few lines contain a quotation marker, so this check avoids parsing most lines.
    if (!QUOTE_MARKERS.some((marker) => line.includes(marker))) return;
    const { content } = parseStoredEntry({ bytes });
    const copy = { origin, id };
    for (const key of new Set(findQuotedKeys(content, origin).slice(0, MAX_QUOTES))) {
      const copies = this.copiesByKey.get(key);
      if (copies === undefined) this.copiesByKey.set(key, [copy]);
      else copies.push(copy);
    }
  }

  private linkVersions(newerKey: string, olderKey: string): void {
    for (const [key, neighbor] of [
      [newerKey, olderKey],
      [olderKey, newerKey],
    ] as const) {
      const neighbors = this.adjacentVersions.get(key);
      if (neighbors === undefined) this.adjacentVersions.set(key, [neighbor]);
      else neighbors.push(neighbor);
    }
  }
}
