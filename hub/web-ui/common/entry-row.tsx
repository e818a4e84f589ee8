/** An entry in the timeline or in search results. */

import type { JSX } from 'preact';
import { listReplyCount } from '../../../core/model/entry/notes';
import type { EntryRow } from '../../../core/model/protocol/web-api';
import * as state from '../state/state';
import { formatShortDate, getWrittenTime, Highlighted, Icon, KindIcon, Link, Passage } from './components';

export function Row({ row, isSearch }: { readonly row: EntryRow; readonly isSearch: boolean }): JSX.Element {
  const { sequence, kind, origin, received_at, updated, stage = 'current', title, passage, warnings } = row;

  let emphasis = '';
  if (isSearch) emphasis = 'hit';
  else if (state.isNew(row)) emphasis = 'new';

  // All rows of an archived project have this warning, so they show only the word "archived".
  const rowWarnings = warnings.filter(({ label }) => label !== 'archived');
  const newsTime = isSearch ? undefined : row.news_at;
  // An obsolete entry shows why it is obsolete, except in search results, which show the matching passage.
  const reason = isSearch || stage !== 'obsolete' || row.reason === undefined ? undefined : [row.reason];
  const time = newsTime ?? getWrittenTime(row);
  // A row that isn't listed for its news says when the text has changed.
  const editLabel = updated && stage !== 'obsolete' ? `updated ${formatShortDate(received_at)}` : undefined;
  const changeLabel = newsTime === undefined ? editLabel : row.news_label;

  return (
    <li>
      <Link
        href={state.resultHref(row)}
        class={`row ${emphasis} ${stage === 'obsolete' ? 'past' : stage}`}
        current={sequence === state.selectedEntry.value?.sequence}
      >
        <KindIcon kind={kind} />
        <span class="title">
          <Highlighted text={title} />
        </span>
        <time dateTime={time}>{formatShortDate(time)}</time>
        <span class="passage">
          <b>{row.label === undefined ? origin : `${origin}/${row.label}`}</b> {row.state && <i>{row.state}</i>}{' '}
          {row.archived ? <i>archived</i> : null} {row.via === 'meaning' ? <i>related</i> : null}{' '}
          {changeLabel && <i>{changeLabel}</i>}{' '}
          {row.reply_count === undefined ? null : <i>{listReplyCount(row).join(', ')}</i>}{' '}
          <Highlighted text={row.summary ?? reason ?? passage} />
        </span>
        {row.summary === undefined ? null : <Passage text={passage} />}
        {rowWarnings.map(({ text, link }) => (
          <span key={text} class="warning">
            <Icon name="warning" />
            <bdi>{link === undefined ? text : `${text}: ${link.title}`}</bdi>
          </span>
        ))}
      </Link>
    </li>
  );
}
