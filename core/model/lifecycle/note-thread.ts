/**
 * Works out the conversation about an entry's flags: which flags are open, and what answered a user's flag.
 *
 * A "mark" is a line in the hub's log that sets or clears a flag, and a "note" is such a mark as users see it, with its
 * text. A flag is answered either by a mark that clears it, or by a version that confirms or retires the entry.
 */

import { type Flag, type FlagChange, getPersonName, type StoredEntry } from '../entry/entry';
import { isBefore, type Note, type Place, sortNotes } from '../entry/notes';
import { getDeclaredStage } from '../entry/status';
import { removeField } from '../fields/edit';
import { resolveFlag } from './flags';
import { isDraft, type Version } from './lifecycle';

/** A mark that set or cleared a flag. */
export interface StoredNote extends Omit<Note, 'isOpen'> {
  readonly kind: FlagChange;
  /** The ID of the version that it marks. */
  readonly versionId: string;
}

/** Its place is that of the version or mark that answered the flag. */
export interface NoteAnswer extends Place {
  readonly flag: Flag['kind'];
  /** `cleared` means that the text stayed as it was. */
  readonly answer: 'corrected' | 'confirmed' | 'retired' | 'cleared';
  /** The text that came with the answer, which is untrusted. Empty if there is none. */
  readonly note: string;
  readonly client: string;
}

type NotedVersion = Pick<StoredEntry, 'id' | 'type' | 'content' | 'sequence'> &
  Pick<Version, 'meta' | 'client' | 'received_at'>;

/** Whether a note is a "clearing": a mark that removes the entry's flag, with or without a text that answers it. */
const isClearing = ({ kind }: StoredNote): boolean => kind === 'unflagged';

const isSamePerson = (a: string, b: string): boolean => getPersonName(a) === getPersonName(b);

const getWording = ({ content }: NotedVersion): string =>
  removeField(removeField(content, 'confirmed'), 'not confirmed');

export class NoteThread<V extends NotedVersion> {
  /** The notes that no later note of their writer has replaced, oldest first. */
  private readonly notes: StoredNote[] = [];

  /**
   * @param versions the entry's versions, oldest first
   * @param marks the marks on them
   * @param isPremature see {@link resolveFlag}
   */
  constructor(
    private readonly versions: readonly V[],
    marks: readonly StoredNote[],
    private readonly isPremature?: (version: V) => boolean,
  ) {
    for (const mark of sortNotes(marks)) this.add(mark);
  }

  list(): Note[] {
    const lastClearingIndex = this.notes.findLastIndex(isClearing);
    return this.notes.map((note, index) => {
      const { sequence, kind, client, at, text, isResent } = note;
      const isOpen = index > lastClearingIndex && !this.isAnsweredBy(this.versions, note);
      return { sequence, kind, client, at, text, isOpen, ...(isResent && { isResent }) };
    });
  }

  /** Finds what another user did about a person's last flag. */
  findAnswer(client: string): NoteAnswer | undefined {
    const flag = this.notes.findLast((note) => !isClearing(note) && isSamePerson(note.client, client));
    if (flag === undefined || flag.kind === 'unflagged') return undefined;

    const version = this.findAnsweringVersion(flag);
    const clearing = this.findClearing(flag, version);
    const event = clearing ?? (version && { ...version, at: version.received_at });
    if (event === undefined || isSamePerson(event.client ?? '', client)) return undefined;

    return {
      flag: flag.kind,
      answer: this.describeChange(flag, version !== undefined),
      note: clearing?.text ?? '',
      client: event.client ?? '',
      sequence: event.sequence,
      at: event.at ?? '',
      ...(clearing?.isResent && { isResent: true }),
    };
  }

  private add(note: StoredNote): void {
    const { notes } = this;
    const last = notes.at(-1);
    if (isClearing(note) && last !== undefined && isClearing(last)) {
      // There is nothing left to clear, so only its text can add something.
      if (note.text === '') return;
      if (isSamePerson(last.client, note.client)) notes.pop();
    }

    // A writer's new note replaces their own flag, if that is still open.
    const writersIndex = notes.findLastIndex((other) => isClearing(other) || isSamePerson(other.client, note.client));
    const writersNote = notes[writersIndex];
    const hasOpenFlag =
      writersNote !== undefined &&
      !isClearing(writersNote) &&
      !this.isAnsweredBy(this.listVersionsUpTo(this.findSequence(note)), writersNote);
    if (hasOpenFlag) notes.splice(writersIndex, 1);
    notes.push(note);
  }

  /** Returns a note's position among the versions. A resent one may follow versions that were written after it. */
  private findSequence({ versionId, sequence, isResent }: StoredNote): number {
    const version = isResent === true ? this.versions.find(({ id }) => id === versionId) : undefined;
    return version?.sequence ?? sequence;
  }

  private listVersionsUpTo(lastSequence: number): readonly V[] {
    return this.versions.filter(({ sequence }) => sequence <= lastSequence);
  }

  /** Whether these versions answer a flag, by confirming or retiring the entry, or by changing the rule. */
  private isAnsweredBy(versions: readonly V[], note: StoredNote): boolean {
    if (versions.length === 0) return false;
    // The kind and the reason of the flag don't matter for this question.
    const flag = { kind: 'wrong', client: note.client, reason: '' } as const;
    const mark = { id: note.versionId, sequence: this.findSequence(note), flag };
    return resolveFlag(versions, [mark], this.isPremature) === undefined;
  }

  private findAnsweringVersion(flag: StoredNote): V | undefined {
    // Restoring a retired entry opens its flag again.
    if (!this.isAnsweredBy(this.versions, flag)) return undefined;
    const flagSequence = this.findSequence(flag);
    return this.versions.find(
      ({ sequence }) => sequence > flagSequence && this.isAnsweredBy(this.listVersionsUpTo(sequence), flag),
    );
  }

  /**
   * Finds the clearing that answered a flag. If a version has already answered it, a later clearing is returned only if
   * it has a text, and no other note comes between them.
   */
  private findClearing(flag: StoredNote, version: V | undefined): StoredNote | undefined {
    const clearing = this.notes.find((note) => isClearing(note) && isBefore(flag, note));
    if (clearing === undefined || version === undefined || clearing.sequence < version.sequence) return clearing;
    const nextNote = this.notes.find(({ sequence }) => sequence > version.sequence);
    return nextNote === clearing && clearing.text !== '' ? clearing : undefined;
  }

  private describeChange(flag: StoredNote, isAnsweredByVersion: boolean): NoteAnswer['answer'] {
    const { versions } = this;
    const flagged = versions.find(({ id }) => id === flag.versionId);
    const shown = versions.findLast((version) => !isDraft(version)) ?? versions.at(-1);

    if (shown === undefined) return 'cleared';
    if (getDeclaredStage(shown) === 'obsolete') return 'retired';
    if (flagged !== undefined && getWording(shown) !== getWording(flagged)) return 'corrected';
    return isAnsweredByVersion ? 'confirmed' : 'cleared';
  }
}
