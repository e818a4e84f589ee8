/**
 * The first screen's lists of what awaits a person: open proposals across all projects, and entries that need review.
 */

import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { listTallyCounts } from '../../../core/model/entry/tally';
import type { OverviewRow } from '../../../core/model/protocol/web-api';
import { EntryBrief, type EntryBriefProps, getWrittenTime, formatNumber, formatShortDate } from '../common/components';
import { CloseButton, Dialog } from '../common/dialogs';
import * as state from '../state/state';

const MAX_COLLAPSED_ROWS = 4;

function CollapsibleRows({ entries: rows, renderDetails }: EntryBriefProps<OverviewRow>): JSX.Element {
  const isExpanded = useSignal(false);
  const shownRows = isExpanded.value ? rows : rows.filter(({ quiet }) => !quiet).slice(0, MAX_COLLAPSED_ROWS);
  return (
    <>
      <EntryBrief entries={shownRows} renderDetails={renderDetails} />
      {shownRows.length === rows.length ? null : (
        <button type="button" class="more" onClick={() => (isExpanded.value = true)}>
          {shownRows.length === 0
            ? `Show ${formatNumber(rows.length)} without recent activity`
            : `Show all ${formatNumber(rows.length)}`}
        </button>
      )}
    </>
  );
}

function describeRow(row: OverviewRow): JSX.Element {
  const { origin, label, news_at: newsTime, note } = row;
  const name = label === undefined ? origin : `${origin}/${label}`;
  const parts = [name, formatShortDate(newsTime ?? getWrittenTime(row)), note, ...listTallyCounts(row.tally)];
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

export function OpenItems(): JSX.Element {
  const { proposals = [], more_proposals: hasMoreProposals, look: entriesToReview = [] } = state.overview.value ?? {};
  if (proposals.length + entriesToReview.length === 0) return <></>;
  return (
    <div class="open-items">
      {proposals.length === 0 ? null : (
        <section aria-label="Open proposals">
          <div class="above">
            <h2>Open proposals</h2>
            {hasMoreProposals ? <span>The newest {proposals.length}. Each project lists all of its own.</span> : null}
          </div>
          <CollapsibleRows entries={proposals} renderDetails={describeRow} />
        </section>
      )}
      {entriesToReview.length === 0 ? null : (
        <section class="look" aria-label="Needs review">
          <div class="above">
            <h2>Needs review</h2>
            <button type="button" class="accent" onClick={() => (state.dialog.value = <ReviewHelp />)}>
              How this works
            </button>
          </div>
          <CollapsibleRows
            entries={entriesToReview}
            renderDetails={({ origin, note }) => (
              <>
                {origin} · <bdi>{note}</bdi>
              </>
            )}
          />
        </section>
      )}
    </div>
  );
}
