/** A compact list of entries, each with its number, title, stage and date. */

import type { JSX } from 'preact';
import { formatEntryName } from '../../../core/model/entry/entry-name';
import { HELD_LABELS } from '../../../core/model/entry/held-files';
import { nameState, type Stage } from '../../../core/model/entry/stage';
import { capitalize } from '../../../core/model/fields/labels';
import type { ChainRow } from '../../../core/model/protocol/web-api';
import { entryHref } from '../state/state';
import { formatFullDay, Link } from './components';

export const getStageName = (stage: Stage, isArchived = false, rejection?: string): string =>
  capitalize(nameState(stage, { rejection, archived: isArchived ? true : undefined }) ?? stage);

interface EntryIndexProps {
  readonly title: string;
  readonly rows: readonly ChainRow[];
  /** The number of the entry that is open. */
  readonly openNumber?: number | undefined;
  readonly isArchived?: boolean;
  readonly class?: string;
}

export function EntryIndex({ title, rows, openNumber, isArchived, ...props }: EntryIndexProps): JSX.Element {
  if (rows.length === 0) return <></>;
  return (
    <section class={`index ${props.class ?? ''}`} aria-label={title}>
      <h2>{title}</h2>
      <ul>
        {rows.map(
          ({
            sequence,
            number,
            label,
            title: name,
            stage,
            date,
            successor,
            held,
            doubt,
            rejection,
            summary,
            state,
          }) => (
            <li key={sequence}>
              <Link
                href={entryHref(sequence)}
                class={stage === 'current' && isArchived === true ? '' : stage}
                current={number === openNumber}
              >
                <span>{formatEntryName({ label, number })}</span>
                <bdi>
                  {name}
                  {held && <em class="stale"> ({HELD_LABELS[held]})</em>}
                  {doubt && (
                    <em class="stale" title={`The ADR says: "${doubt}"`}>
                      {' '}
                      (check status)
                    </em>
                  )}
                </bdi>
                <small>
                  {successor === undefined
                    ? capitalize(state ?? getStageName(stage, isArchived, rejection))
                    : `Replaced by ${successor}`}
                </small>
                <time dateTime={date}>{formatFullDay(date)}</time>
                {summary && <p dir="auto">{summary}</p>}
              </Link>
            </li>
          ),
        )}
      </ul>
    </section>
  );
}
