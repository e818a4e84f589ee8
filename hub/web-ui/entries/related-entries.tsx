/** The entries around an entry: its chain of replacements, and those that mention it. */

import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import type { EntryDetail } from '../../../core/model/protocol/web-api';
import { EntryIndex } from '../common/entry-index';
import * as state from '../state/state';

interface RelatedProps {
  readonly entry: EntryDetail;
}

export const ReplacementChain = ({ entry: { chain, number, archived } }: RelatedProps): JSX.Element => (
  <EntryIndex
    title="Replacements, oldest first"
    class="chain"
    rows={chain}
    openNumber={number}
    isArchived={archived === true}
  />
);

export function MentionedBy({ entry }: RelatedProps): JSX.Element {
  const isOpened = state.selectedSequence.value > 0;
  useEffect(() => {
    // The hub reads the whole project for this, and the top of a busy timeline changes several times a second.
    if (isOpened || (entry.label !== undefined && state.mentions.peek() === undefined)) void state.loadMentions();
  }, [entry, isOpened]);
  const { rows = [], omitted = 0, incomplete = false } = state.mentions.value ?? {};
  return (
    <>
      <EntryIndex title="Mentioned by" rows={rows} isArchived={entry.archived === true} />
      {incomplete || omitted > 0 ? <p class="summary">Some older entries weren’t checked for mentions.</p> : null}
    </>
  );
}
