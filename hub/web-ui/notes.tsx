/** An entry's flags and their answers. */

import type { JSX } from 'preact';
import { pluralize } from '../../core/base/units';
import type { EntryDetail } from '../../core/model/protocol/web-api';
import { formatFullDay, Icon } from './components';

/** A note's date and number. An operator needs the number to erase the note. */
function NoteDetails({ at, sequence }: EntryDetail['notes'][number]): JSX.Element {
  return <span class="note-details">{at === '' ? '' : ` · ${formatFullDay(at)} · note ${sequence}`}</span>;
}

/**
 * The flags that are still open, in full. They go above the title, because a long entry would push them out of view.
 */
export function OpenFlags({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const flags = entry.notes.filter(({ open }) => open);
  return (
    <>
      {flags.map((flag) => (
        <p key={flag.sequence} class="notice warning">
          <Icon name="warning" />
          <span>
            <strong>{flag.summary}</strong>
            {flag.text === '' ? '' : ': '}
            <bdi>{flag.text}</bdi>
            <NoteDetails {...flag} />
          </span>
        </p>
      ))}
    </>
  );
}

export function ClosedNotes({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const notes = entry.notes.filter(({ open }) => !open);
  const omitted = entry.omitted_notes;
  if (notes.length + omitted === 0) return <></>;
  return (
    <section class="notes" aria-labelledby="notes-heading">
      <h2 id="notes-heading">Flags and answers</h2>
      {omitted === 0 ? null : (
        <p class="note-details">{pluralize(omitted, 'earlier note isn’t', 'earlier notes aren’t')} shown.</p>
      )}
      <ol>
        {notes.map((note) => (
          <li key={note.sequence}>
            <p>
              <strong>{note.summary}</strong>
              <NoteDetails {...note} />
            </p>
            {note.text === '' ? null : <p dir="auto">{note.text}</p>}
          </li>
        ))}
      </ol>
    </section>
  );
}
