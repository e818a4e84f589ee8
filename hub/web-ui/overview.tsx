/** The Overview screen: a year of activity across all projects, recent decisions and entries that need review. */
import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { ENTRY_KINDS, getKindInfo } from '../../core/entry/entry-kind';
import type { Overview as OverviewData, OverviewRow } from '../../core/protocol/web-api';
import { DAY_MS } from '../../core/base/units';
import { CloseButton, Dialog } from './dialogs';
import {
  EntryBrief,
  type EntryBriefProps,
  formatEntryCount,
  Link,
  formatMonth,
  formatNumber,
  formatCount,
  formatShortDate,
  sumCounts,
  formatFullDay,
} from './components';
import * as state from './state';

const GRIDLINES = 3;

/** Picks a round number as the gridline interval, based on the height of the tallest bar. */
function chooseGridStep(max: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(1, max / GRIDLINES)));
  return [1, 2, 5, 10].map((factor) => factor * unit).find((step) => step * GRIDLINES >= max) ?? unit;
}

const getWeekEnd = (monday: string): string => new Date(Date.parse(monday) + 6 * DAY_MS).toISOString().slice(0, 10);

/** Lets the user move between weeks with the arrow keys, because the whole chart is a single tab stop. */
function onChartKeyDown(event: KeyboardEvent): void {
  const offset = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  const links = [...document.querySelectorAll<HTMLElement>('.year a')].filter((link) => link.offsetParent !== null);
  if (offset !== undefined) links[links.indexOf(event.target as HTMLElement) + offset]?.focus();
}

function YearChart({ weeks }: Pick<OverviewData, 'weeks'>): JSX.Element {
  const step = chooseGridStep(Math.max(...weeks.map(({ counts }) => sumCounts(counts))));
  const toHeight = (count: number): string => `${(100 * count) / (step * GRIDLINES)}%`;
  const lastActiveWeek = weeks.findLast(({ counts }) => sumCounts(counts) > 0);
  return (
    <div class="year">
      {Array.from({ length: GRIDLINES }, (_, index) => (
        <span key={index} class="level" style={{ bottom: toHeight(step * (index + 1)) }}>
          {formatNumber(step * (index + 1))}
        </span>
      ))}
      <ol aria-label="Entries per week" onKeyDown={onChartKeyDown}>
        {weeks.map((week, index) => {
          const { day, kinds: counts } = week;
          const month = formatMonth(day);
          return (
            <li key={day}>
              {sumCounts(counts) === 0 ? null : (
                <Link
                  href={`/?from=${day}&to=${getWeekEnd(day)}`}
                  label={`Week of ${formatFullDay(day)}: ${formatEntryCount(sumCounts(counts))}`}
                  tabIndex={week === lastActiveWeek ? 0 : -1}
                >
                  {counts.map((count, kindIndex) => (
                    <i
                      key={kindIndex}
                      class={`swatch ${ENTRY_KINDS[kindIndex] ?? ''}`}
                      style={{ height: toHeight(count) }}
                    />
                  ))}
                </Link>
              )}
              {month === formatMonth(weeks[index - 1]?.day ?? day) ? null : <small>{month}</small>}
            </li>
          );
        })}
      </ol>
    </div>
  );
}

const MAX_COLLAPSED_ROWS = 5;

function CollapsibleRows({ entries: rows, renderDetails }: EntryBriefProps<OverviewRow>): JSX.Element {
  const isExpanded = useSignal(rows.length <= MAX_COLLAPSED_ROWS);
  return (
    <>
      <EntryBrief entries={isExpanded.value ? rows : rows.slice(0, MAX_COLLAPSED_ROWS)} renderDetails={renderDetails} />
      {isExpanded.value ? null : (
        <button type="button" class="more" onClick={() => (isExpanded.value = true)}>
          Show all {formatNumber(rows.length)}
        </button>
      )}
    </>
  );
}

const ReviewHelp = (): JSX.Element => (
  <Dialog title="Which entries need review?">
    <p>Entries marked as outdated or wrong, and tasks that have been open for six months.</p>
    <p>The list shows up to 200 of each kind.</p>
    <p>
      Run <code>ctx review</code> in a project to also find entries that refer to deleted code, and to confirm, edit or
      retire them.
    </p>
    <CloseButton />
  </Dialog>
);

export function OverviewScreen(): JSX.Element {
  const overview = state.overview.value;
  if (!overview) return <main class="wide-screen" />;
  const { projects, weeks, decided: recentDecisions, look: entriesToReview } = overview;
  const counts = ENTRY_KINDS.map((_, index) => sumCounts(weeks.map((week) => week.kinds[index] ?? 0)));
  return (
    <main class="wide-screen">
      <h1>Overview</h1>
      <p class="summary">
        {formatCount(projects, 'project')} wrote {formatEntryCount(sumCounts(counts))} in the past year,{' '}
        {formatNumber(sumCounts(weeks.at(-1)?.counts ?? []))} of them this week.{' '}
        {entriesToReview.length === 0 ? null : (
          <button type="button" class="accent" onClick={() => document.getElementById('look')?.focus()}>
            {formatNumber(entriesToReview.length)} {entriesToReview.length === 1 ? 'needs' : 'need'} review.
          </button>
        )}
      </p>
      <ul class="legend">
        {ENTRY_KINDS.map((kind, index) => {
          const [count = 0, { name, plural }] = [counts[index], getKindInfo(kind)];
          return count === 0 ? null : (
            <li key={kind}>
              <Link href={`/?type=${kind}&from=${weeks[0]?.day ?? ''}`}>
                <i class={`swatch ${kind}`} />
                <b>{formatNumber(count)}</b> {(count === 1 ? name : plural).toLowerCase()}
              </Link>
            </li>
          );
        })}
      </ul>
      <YearChart weeks={weeks} />
      <div class="halves">
        <section>
          <div class="above">
            <h2>Recent decisions</h2>
            <Link href="/?type=decision">All decisions</Link>
          </div>
          {recentDecisions.length === 0 ? <p class="summary">No recent decisions.</p> : null}
          <CollapsibleRows
            entries={recentDecisions}
            renderDetails={({ origin, written_at, note = '' }) => (
              <bdi>{[origin, formatShortDate(written_at), note].filter((part) => part !== '').join(' · ')}</bdi>
            )}
          />
        </section>
        <section class="look">
          <div class="above">
            <h2 id="look" tabIndex={-1}>
              Needs review
            </h2>
            <button type="button" class="accent" onClick={() => (state.dialog.value = <ReviewHelp />)}>
              How this works
            </button>
          </div>
          {entriesToReview.length === 0 ? <p class="summary">No flagged entries or stale tasks.</p> : null}
          <CollapsibleRows
            entries={entriesToReview}
            renderDetails={({ origin, note }) => (
              <>
                {origin} · <bdi>{note}</bdi>
              </>
            )}
          />
        </section>
      </div>
    </main>
  );
}
