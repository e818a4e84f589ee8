/** An entry's replies, its flags and their answers. */

import type { JSX } from 'preact';
import { pluralize } from '../../../core/base/units';
import { getNotesHeading } from '../../../core/model/entry/notes';
import type { EntryDetail } from '../../../core/model/protocol/web-api';
import { formatLongDate, Icon } from '../common/components';
import * as state from '../state/state';
import { useTextModule } from '../text/entry-body';
import type { PageText } from '../text/text-links';
import { EraseButton, Reply } from './reply';

/** A note's time and number. An operator needs the number to erase the note. */
function NoteDetails({ at, sequence }: EntryDetail['notes'][number]): JSX.Element {
  return <span class="note-details">{at === '' ? '' : ` · ${formatLongDate(at)} · note ${sequence}`}</span>;
}

function NoteText({ text, format, source }: EntryDetail['notes'][number] & { readonly source: PageText }): JSX.Element {
  const Markdown = useTextModule()?.ReplyMarkdown;
  return (
    <div class="text note-text" dir="auto">
      {format === 'markdown' && Markdown !== undefined ? <Markdown text={text} source={source} /> : <p>{text}</p>}
    </div>
  );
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

export function Conversation({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const source = { ...(state.entryWithAllNotes.value ?? entry), page: state.entryPage(entry.sequence) };
  const { conversation, omitted_from_conversation: omitted } = source;
  const hasReplies = conversation.some(({ kind }) => kind === 'reply');
  // The open flags are above the title already. Among replies, they are repeated, because a reply may refer to them.
  const notes = hasReplies ? conversation : conversation.filter(({ open }) => !open);
  const isEmpty = notes.length + omitted === 0;

  // The reply box keeps its place in the markup, so that the first note doesn't take its focus away.
  return (
    <section class="notes" aria-label={isEmpty ? 'Replies' : getNotesHeading(notes)}>
      {isEmpty ? null : <h2>{getNotesHeading(notes)}</h2>}
      {omitted === 0 ? null : (
        <button type="button" class="earlier" onClick={() => state.showAllNotes()}>
          Show {pluralize(omitted, 'earlier note')}
        </button>
      )}
      <ol hidden={isEmpty}>
        {notes.map((note) => (
          <li key={note.sequence}>
            <p>
              <strong>{note.summary}</strong>
              <NoteDetails {...note} />
              <EraseButton note={note} />
            </p>
            {note.text === '' ? null : <NoteText {...note} source={source} />}
          </li>
        ))}
      </ol>
      <Reply entry={entry} />
    </section>
  );
}
