/** The Overview screen: open proposals across all projects, recent decisions and entries that need review. */

import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import type { OverviewRow } from '../../core/protocol/web-api';
import {
  EntryBrief,
  type EntryBriefProps,
  formatEntryCount,
  Link,
  getWrittenTime,
  formatNumber,
  formatCount,
  formatShortDate,
  sumCounts,
} from './components';
import { CloseButton, Dialog } from './dialogs';
import * as state from './state';

const MAX_COLLAPSED_ROWS = 8;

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

function describeRow(row: OverviewRow): JSX.Element {
  const { origin, label, stage, news_at: newsTime, note } = row;
  const name = label === undefined ? origin : `${origin}/${label}`;
  const parts = [name, stage === 'draft' && stage, formatShortDate(newsTime ?? getWrittenTime(row)), note];
  return <bdi>{parts.filter(Boolean).join(' · ')}</bdi>;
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
  const {
    projects,
    weeks,
    proposals,
    more_proposals: hasMoreProposals,
    decided: recentDecisions,
    look: entriesToReview,
  } = overview;
  const total = sumCounts(weeks.flatMap(({ counts }) => counts));
  return (
    <main class="wide-screen">
      <h1>Overview</h1>
      <p class="summary">
        {formatCount(projects, 'project')} wrote {formatEntryCount(total)} in the past year,{' '}
        {formatNumber(sumCounts(weeks.at(-1)?.counts ?? []))} of them this week.{' '}
        {entriesToReview.length === 0 ? null : (
          <button type="button" class="accent" onClick={() => document.getElementById('look')?.focus()}>
            {formatNumber(entriesToReview.length)} {entriesToReview.length === 1 ? 'needs' : 'need'} review.
          </button>
        )}
      </p>
      <div class="halves">
        <section aria-labelledby="proposals">
          <div class="above">
            <h2 id="proposals">Open proposals</h2>
            {hasMoreProposals ? (
              <span>The newest {proposals.length}. Each project’s page has all of its own.</span>
            ) : null}
          </div>
          {proposals.length === 0 ? <p class="summary">No open proposals.</p> : null}
          <CollapsibleRows entries={proposals} renderDetails={describeRow} />
        </section>
        <section>
          <div class="above">
            <h2>Recent decisions</h2>
            <Link href="/?type=decision">All decisions</Link>
          </div>
          {recentDecisions.length === 0 ? <p class="summary">No recent decisions.</p> : null}
          <CollapsibleRows entries={recentDecisions} renderDetails={describeRow} />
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
