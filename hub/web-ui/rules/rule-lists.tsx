/** The building blocks of the Rules screen: state bars and labels, and a list with filters. */

import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ADOPTION_STATES, type AdoptionState, type ReportedException } from '../../../core/model/protocol/adoption-api';
import {
  ADOPTION_LABELS,
  ATTENTION_ORDER,
  describeExceptionScope,
} from '../../../core/rules/adoption/adoption-wording';
import { formatNumber, Icon, Link } from '../common/components';
import { navigate, rulesHref, rulesView } from '../state/state';

/** The number of rows that are rendered at first, and that each "Show more" adds. */
const PAGE_ROWS = 50;

interface CountProps {
  readonly counts: Readonly<Partial<Record<AdoptionState, number>>>;
}

const listCounts = (counts: CountProps['counts']): (readonly [AdoptionState, number])[] =>
  ADOPTION_STATES.map((state) => [state, counts[state] ?? 0] as const).filter(([, count]) => count > 0);

/** The bar is hidden from screen readers, because {@link StateCounts} always accompanies it. */
export const StateBar = ({ counts }: CountProps): JSX.Element => (
  <div class="state-bar" aria-hidden="true">
    {listCounts(counts).map(([state, count]) => (
      <i key={state} data-state={state} style={{ flexGrow: count }} />
    ))}
  </div>
);

export const StateLabel = ({ state, text }: { readonly state: AdoptionState; readonly text?: string }): JSX.Element => (
  <span class="state-label" data-state={state}>
    {text ?? ADOPTION_LABELS[state]}
  </span>
);

export const StateCounts = ({ counts, partlyOff = 0 }: CountProps & { readonly partlyOff?: number }): JSX.Element => (
  <p class="state-counts">
    {listCounts(counts).map(([state, count]) => (
      <StateLabel key={state} state={state} text={`${formatNumber(count)} ${ADOPTION_LABELS[state]} `} />
    ))}
    {partlyOff > 0 ? <span>{formatNumber(partlyOff)} partly off</span> : null}
  </p>
);

interface ExceptionProps {
  readonly exceptions: readonly ReportedException[];
  readonly showsRule?: boolean;
}

export const Exceptions = ({ exceptions, showsRule = false }: ExceptionProps): JSX.Element => (
  <>
    {exceptions.map((exception, index) => {
      const scope = describeExceptionScope(exception);
      // Next to the "off" label, an exception without paths or a date needs only its reason.
      const scopeLabel = scope === 'off' ? '' : `${scope}: `;
      const label = showsRule ? `${exception.rule} is ${scope}: ` : scopeLabel;
      return (
        <p key={index}>
          <bdi class="scope">{label}</bdi>
          <bdi>{exception.reason}</bdi>
        </p>
      );
    })}
  </>
);

export interface ListRow {
  readonly key: string;
  /** The text that the filter searches. */
  readonly text: string;
  /** The state filters that match the row. */
  readonly states: readonly AdoptionState[];
  readonly render: () => JSX.Element;
}

const getAttentionRank = ({ states }: ListRow): number =>
  Math.min(ATTENTION_ORDER.length, ...states.map((state) => ATTENTION_ORDER.indexOf(state)));

function FilterInput({ noun }: { readonly noun: string }): JSX.Element {
  const view = rulesView.value;
  const setText = (find: string): void => navigate(rulesHref({ ...view, find }), true);
  // Stop these keys from reaching the shortcuts of the entry search box.
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Escape' && view.find !== undefined) setText('');
    else if (!event.key.startsWith('Arrow')) return;
    event.stopPropagation();
  };
  return (
    <label class="filter">
      <Icon name="search" />
      <input
        id="search"
        type="search"
        aria-label={`Filter ${noun}`}
        placeholder={`Filter ${noun}`}
        autoComplete="off"
        value={view.find ?? ''}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
        onKeyDown={onKeyDown}
      />
    </label>
  );
}

function getFilterLabel(state: keyof typeof ADOPTION_LABELS | undefined): string {
  if (state === undefined) return 'all';
  return state === 'off' ? 'with exceptions' : ADOPTION_LABELS[state];
}

/** Lists the rows that need attention first. */
export function FilteredList({
  rows,
  noun,
}: {
  readonly rows: readonly ListRow[];
  readonly noun: string;
}): JSX.Element {
  const view = rulesView.value;
  const [limit, setLimit] = useState(PAGE_ROWS);
  const listRef = useRef<HTMLUListElement>(null);
  // After "Show more", keyboard users continue at the first new row.
  useLayoutEffect(() => {
    if (limit > PAGE_ROWS) listRef.current?.children[limit - PAGE_ROWS]?.querySelector('a')?.focus();
  }, [limit]);

  const words = (view.find ?? '').toLowerCase().split(/\s+/);
  const textMatches = rows.filter(({ text }) => words.every((word) => text.toLowerCase().includes(word)));
  const filterByState = (state: string | undefined): readonly ListRow[] =>
    state === undefined
      ? textMatches
      : textMatches.filter(({ states }) => states.some((candidate) => candidate === state));
  const matches = filterByState(view.state).toSorted((a, b) => getAttentionRank(a) - getAttentionRank(b));
  const filters = ATTENTION_ORDER.filter(
    (state) => state === view.state || rows.some(({ states }) => states.includes(state)),
  );
  return (
    <>
      <div class="filters">
        <FilterInput noun={noun} />
        <nav class="chips" aria-label="States">
          {[undefined, ...filters].map((state) => (
            <Link key={state ?? 'all'} href={rulesHref({ ...view, state })} current={state === view.state}>
              <span>{getFilterLabel(state)}</span> <small>{formatNumber(filterByState(state).length)}</small>
            </Link>
          ))}
        </nav>
      </div>
      <ul class="adoption-list" ref={listRef}>
        {matches.slice(0, limit).map(({ key, render }) => (
          <li key={key}>{render()}</li>
        ))}
      </ul>
      <p class="list-end">
        <span role="status">
          {matches.length === 0
            ? `No ${noun} match.`
            : `Showing ${formatNumber(Math.min(limit, matches.length))} of ${formatNumber(matches.length)}`}
        </span>
        {matches.length > limit ? (
          <button type="button" onClick={() => setLimit(limit + PAGE_ROWS)}>
            Show more
          </button>
        ) : null}
      </p>
    </>
  );
}
