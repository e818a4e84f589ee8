/** Builds an entry's conversation: its replies, flags and answers. */

import { listMentions } from '../../model/entry/mentions';
import {
  canErase,
  describeNote,
  type EntryNotes,
  getNoteNoun,
  getNotesHeading,
  type Note,
  type ReplyText,
} from '../../model/entry/notes';
import { escapeInvisible } from '../../model/entry/untrusted-text';
import { buildPage } from './build-page';
import { type TextLinks, withoutImage } from './links';
import { markMentions } from './mark-mentions';
import type { ConversationData, RemarkData } from './page-data';
import { element, type PageNode } from './tree';

export interface NoteReader {
  /** The user's client, if they may erase their notes. */
  readonly client?: string | undefined;
  /** Those of the notes' entry. */
  readonly links?: TextLinks | undefined;
  /** The positions in the log of the notes whose questions wait for the user. */
  readonly asking?: readonly number[];
  /** The position of the note that the page opens at. */
  readonly marked?: number | undefined;
}

/** A note's line breaks stay in its text, so show it with `pre-wrap`. */
export function buildNoteText({ text, format }: ReplyText, { paths, findTarget }: TextLinks = {}): PageNode {
  const visibleText = escapeInvisible(text);
  const mentions = new Set(listMentions(text));
  if (format !== 'markdown') return element('p', {}, markMentions(visibleText, { mentions }));
  // A reply's image is only its name.
  const withoutImages = new Map(Array.from(paths ?? [], ([name, target]) => [name, withoutImage(target)]));
  return buildPage({ form: 'reply', text: visibleText }, { paths: withoutImages, findTarget, mentions }).body;
}

export const buildRemark = (note: Note, { client, links, asking = [], marked }: NoteReader = {}): RemarkData => ({
  sequence: note.sequence,
  noun: getNoteNoun(note),
  summary: describeNote(note),
  at: note.at,
  text: note.text === '' ? undefined : buildNoteText(note, links),
  isOpenFlag: note.isOpen,
  canErase: client !== undefined && canErase(note, client),
  isAsking: asking.includes(note.sequence),
  isMarked: note.sequence === marked,
});

export function buildRemarks(
  { notes, omitted }: EntryNotes,
  reader: NoteReader,
): Pick<ConversationData, 'heading' | 'remarks' | 'omitted'> {
  const remarks = notes.map((note) => buildRemark(note, reader));
  // The notices have the open flags already. They are repeated only if there is more to read or to do.
  const addsNothing = remarks.every((remark) => remark.isOpenFlag && !remark.canErase && !remark.isAsking);
  return { heading: getNotesHeading(notes), remarks: addsNothing && omitted === 0 ? [] : remarks, omitted };
}
