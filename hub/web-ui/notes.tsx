/** An entry's flags and their answers. */

import type { JSX } from 'preact';
import { pluralize } from '../../core/base/units';
import type { EntryDetail } from '../../core/protocol/web-api';
import { formatFullDay } from './components';

export function Notes({ entry: { notes, omitted_notes: omitted } }: { readonly entry: EntryDetail }): JSX.Element {
  if (notes.length === 0) return <></>;
  return (
    <section class="notes" aria-labelledby="notes-heading">
      <h2 id="notes-heading">Flags and answers</h2>
      {omitted === 0 ? null : (
        <p class="soft">{pluralize(omitted, 'earlier note isn’t', 'earlier notes aren’t')} shown.</p>
      )}
      <ol>
        {notes.map(({ sequence, summary, at, text, open }) => (
          <li key={sequence}>
            <p>
              <strong>{summary}</strong>
              <span class="soft">
                {at === '' ? '' : ` · ${formatFullDay(at)} · note ${sequence}`}
                {open ? ' · open' : ''}
              </span>
            </p>
            {text === '' ? null : <p dir="auto">{text}</p>}
          </li>
        ))}
      </ol>
    </section>
  );
}
