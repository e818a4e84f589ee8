/** The Entries screen: recent entries or search results on the left, the selected entry on the right. */

import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { toGuidePage } from '../../../core/documents/guides/guide-link';
import { formatKindAndName } from '../../../core/model/entry/entry-name';
import { describeCorrections } from '../../../core/model/entry/search-corrections';
import { listCredits } from '../../../core/model/entry/stage-notes';
import { formatAuthor } from '../../../core/model/entry/untrusted-text';
import { renderField } from '../../../core/model/fields/labels';
import { SOURCE_MARKER } from '../../../core/model/fields/markers';
import { buildEntryLink, describeRenumberedLink } from '../../../core/model/protocol/entry-link';
import {
  MAX_SEARCH_RESULTS,
  type EntryLink,
  type EntryDetail,
  type EntryList,
} from '../../../core/model/protocol/web-api';
import {
  EntryBrief,
  getWrittenTime,
  omitInventedTime,
  formatContents,
  formatCount,
  formatEntryCount,
  Icon,
  Link,
  formatLongDate,
  formatShortDate,
  formatFullDay,
} from '../common/components';
import { copiedButtonId, copy, CopyLinkButton, getLinkedHub } from '../common/copy-link';
import { OperatorActions } from '../common/dialogs';
import { Row } from '../common/entry-row';
import { FacetMenu } from '../common/facets';
import { MarkdownSource, PagePane } from '../common/page-pane';
import { FolderPane } from '../guides/guide-folder';
import { GuidePane, GuideResult } from '../guides/guides';
import { ForYouSection } from '../inbox/for-you';
import { IndexBesidePage, ProjectHomePane } from '../projects/project-home';
import * as state from '../state/state';
import { EntryArticle } from './entry-article';
import { getShortStatus } from './entry-header';
import { MentionedBy, ReplacementChain } from './related-entries';
import { StartSections } from './start';

/* List. */

function SearchField(): JSX.Element {
  const { all, guide_all: guideCount, incomplete } = state.entryList.value ?? {};
  const project = state.indexedProject.value;
  const countPrefix = incomplete === true ? 'the newest ' : '';
  const counts = all === undefined ? 'entries' : countPrefix + formatContents(all, guideCount);

  const input = useRef<HTMLInputElement>(null);
  const isStart = state.isStart.value;
  useLayoutEffect(() => {
    // A phone's keyboard would cover half of the screen.
    if (isStart && !matchMedia('(pointer: coarse)').matches) input.current?.focus({ preventScroll: true });
  }, [isStart]);

  // The first keystroke on an open page or project adds a history entry, so that Back returns there. Other keystrokes
  // replace the current history entry.
  const search = (q: string): void => {
    const isFirstKeystrokeOnPage = state.filters.value.q === '' && (project ?? state.isPageOpen.value);
    state.navigate(state.searchHref(q), !isFirstKeystrokeOnPage);
  };
  return (
    <div class="search" role="search">
      <Icon name="search" />
      <input
        id="search"
        ref={input}
        type="search"
        value={state.filters.value.q}
        placeholder={`Search ${project === undefined ? counts : 'this project'}`}
        aria-label="Search entries and guides"
        aria-keyshortcuts="/"
        autocomplete="off"
        spellcheck={false}
        maxLength={400}
        onInput={(event) => search(event.currentTarget.value)}
      />
      <kbd aria-hidden="true">/</kbd>
    </div>
  );
}

function EmptyState({ all: totalCount }: { readonly all: number }): JSX.Element {
  const { q, ...otherFilters } = state.filters.value;
  const isFiltered = Object.values(otherFilters).some((value) => value !== undefined);
  const {
    notice,
    guide_all: guides,
    guide_notice: guideNotice,
    expired_notice: expiredNotice,
  } = state.entryList.value ?? {};
  const advice = state.entryList.value?.filter_notice ?? 'Try other keywords, such as a technology name.';
  const guideTotal = state.entryList.value?.guide_total ?? 0;

  const isHubEmpty = totalCount === 0 && (guides ?? guideNotice ?? expiredNotice) === undefined;
  if (isHubEmpty) {
    return (
      <div class="nothing">
        <h2>No shared entries yet</h2>
        <p>To share one, run this in a project folder:</p>
        <pre tabIndex={0}>ctx init --share{'\n'}ctx add convention "Write dates as YYYY-MM-DD" --share</pre>
      </div>
    );
  }

  return (
    <div class="nothing">
      <p>{q === '' ? 'No entries match the filter.' : `No results. ${advice}`}</p>
      {q === '' && guideTotal > 0 ? (
        <Link href={state.listHref({ type: 'guide' })}>Show {formatCount(guideTotal, 'guide')}</Link>
      ) : null}
      {[notice, guideNotice, expiredNotice].map((text) => text && <p key={text}>{text}</p>)}
      {isFiltered ? <Link href={`/?${new URLSearchParams({ q }).toString()}`}>Clear filters</Link> : null}
    </div>
  );
}

/** Says how much a search has found. */
function summarizeSearch({ total, guides = [], guide_total: guideTotal = 0, incomplete, notice }: EntryList): string {
  const guideCount =
    guideTotal > guides.length ? `${guides.length} of ${guideTotal} guides` : formatCount(guides.length, 'guide');
  let contents = formatEntryCount(total);
  if (guides.length > 0) contents = total === 0 ? guideCount : `${contents} and ${guideCount}`;
  const resultCount = total < MAX_SEARCH_RESULTS ? `${contents}, most relevant first` : 'Most relevant';

  if (incomplete) return `${resultCount}. The hub is still indexing…`;
  return notice === undefined ? resultCount : `${resultCount}. ${notice}`;
}

/** Search results, or the newest entries. */
function Results(): JSX.Element {
  const list = state.entryList.value;
  if (!list) return <></>;
  const { total, rows, guides = [], incomplete, all } = list;
  const isStart = state.isStart.value;
  // The first screen omits this list if it shows recent decisions instead, or if the hub has only guides.
  const hasOnlyGuides = all === 0 && list.guide_all !== undefined;
  if (isStart && (state.recentDecisions.value.length > 0 || hasOnlyGuides)) return <></>;
  if (total + guides.length === 0 && !incomplete) return <EmptyState all={all} />;

  const isSearch = state.filters.value.q !== '';
  const newCount = rows.filter(state.isNew).length;
  const counts = state.countRows(list);
  const hasMore = counts.loaded < counts.total;
  const correctionNote = [
    list.weak_notice,
    describeCorrections(state.results.value),
    list.guide_notice,
    list.expired_notice,
  ]
    .join(' ')
    .trim();
  const isLoading = state.isListLoading.value;

  // The line above the rows has a heading, and says how many results or new entries there are.
  const newSummary =
    newCount === 0 ? null : (
      <span class="accent">
        {newCount}
        {hasMore && rows.every(state.isNew) ? '+' : ''} new since your last visit
      </span>
    );
  const listSummary = isSearch ? (
    <>
      <span role="status">{isLoading ? 'Searching…' : summarizeSearch(list)}</span>
      <Link href={state.searchHref('')}>Clear</Link>
    </>
  ) : (
    newSummary
  );

  const guidesHeading = !isSearch && guides.length > 0 ? <h2>Guides, last changed first</h2> : null;
  const heading = isStart ? <h2>Recent activity</h2> : guidesHeading;

  return (
    <>
      <section class="rows" aria-label={isSearch ? 'Results' : 'Newest entries'}>
        {(heading ?? listSummary) === null ? null : (
          <div class="above">
            {heading}
            {listSummary}
          </div>
        )}
        {correctionNote === '' ? null : (
          <p class="corrections" role="status">
            {correctionNote}
          </p>
        )}
        <ul aria-busy={isLoading}>
          {state.results.value.map((row) =>
            'sequence' in row ? (
              <Row key={row.sequence} row={row} isSearch={isSearch} />
            ) : (
              <GuideResult key={toGuidePage(row)} row={row} />
            ),
          )}
        </ul>
      </section>
      {hasMore ? (
        <button type="button" class="more" onClick={() => void state.loadMore()}>
          Show more
        </button>
      ) : null}
    </>
  );
}

function ProjectFilter(): JSX.Element {
  const { project } = state.filters.value;
  if (project === undefined) return <></>;
  return (
    <p class="above">
      <Link href={state.projectHref(project)}>Index of {project}</Link>
      <Link href={state.listHref({ project: undefined })}>All projects</Link>
    </p>
  );
}

/** Shows the date range filter. It has no control of its own, and is set with `from` and `to` in the URL. */
function DateRange(): JSX.Element {
  const { from, to } = state.filters.value;
  if (from === undefined && to === undefined) return <></>;
  return (
    <p class="above">
      <span>
        Written{from === undefined ? '' : ` from ${formatFullDay(from)}`}
        {to === undefined ? '' : ` to ${formatFullDay(to)}`}
      </span>
      <Link href={state.listHref({ from: undefined, to: undefined })}>All dates</Link>
    </p>
  );
}

const LOAD_MORE_THRESHOLD_PX = 600;

function List(): JSX.Element {
  const project = state.indexedProject.value;
  const onScroll = ({ currentTarget: list }: { readonly currentTarget: HTMLElement }): void => {
    if (list.scrollTop + list.clientHeight >= list.scrollHeight - LOAD_MORE_THRESHOLD_PX) void state.loadMore();
  };
  // A project's index and the first screen's recent decisions have no further rows to load.
  const loadsOnScroll = project === undefined && !(state.isStart.value && state.recentDecisions.value.length > 0);

  return (
    <section
      class={state.isStart.value ? 'list start' : 'list'}
      aria-label="Entries"
      onScroll={loadsOnScroll ? onScroll : undefined}
    >
      {state.openProject.value === undefined ? <h1 class="unseen">Entries</h1> : null}
      <SearchField />
      {project === undefined ? (
        <>
          <FacetMenu />
          <ProjectFilter />
          <DateRange />
          {state.isStart.value ? <ForYouSection /> : null}
          {state.isStart.value ? <StartSections /> : null}
          <Results />
        </>
      ) : (
        <IndexBesidePage project={project} />
      )}
    </section>
  );
}

/* Entry. */

function toMarkdown(entry: EntryDetail): string {
  const { title, origin, written_at, sequence, number = sequence, first_id, fields } = entry;
  const status = getShortStatus(entry);
  const allFields = status === undefined ? fields : [{ name: 'Status', text: status }, ...fields];
  const body = allFields.map(({ name, text }) => (name === '' ? text : renderField(name, text)));

  const credits = [...listCredits({ author: entry.author, authors: entry.authors }), written_at.slice(0, 10)];
  const link = buildEntryLink(getLinkedHub(), number, first_id);
  const source = `${SOURCE_MARKER}${origin} #${number} (${credits.join(', ')}), ${link}`;
  return `${[`## ${title}`, ...body, source].join('\n\n')}\n`;
}

/**
 * Shows an entry's sender, timestamps and log position. These details are rarely needed, so they are collapsed by
 * default.
 */
function Details({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const { client, origin, received_at, timestamp, sequence, last, digest, rule } = entry;
  return (
    <details>
      <summary>Details</summary>
      <dl>
        <dt>Shared by</dt>
        <dd>
          {formatAuthor(client)} for {origin} <small>Verified by token</small>
        </dd>
        <dt>Received</dt>
        <dd>
          {formatLongDate(received_at)} <small>written {formatLongDate(omitInventedTime(timestamp))}</small>
        </dd>
        <dt>Log position</dt>
        <dd>
          {sequence} of {last} <small class="digest">{digest}</small>
        </dd>
      </dl>
      {rule === undefined ? null : (
        <div class="text rule-text">
          <pre tabIndex={0} aria-label="The rule as agents read it">
            {rule.text}
          </pre>
        </div>
      )}
    </details>
  );
}

function describeOther(entry: EntryLink): string {
  const stagePrefix = entry.state === undefined ? '' : `${entry.state} · `;
  return stagePrefix + formatShortDate(getWrittenTime(entry));
}

const OpenEntry = ({ entry }: { readonly entry: EntryDetail }): JSX.Element => (
  <EntryArticle entry={entry}>
    <ReplacementChain entry={entry} />
    <MentionedBy entry={entry} />
    <MarkdownSource text={toMarkdown(entry)} />
    <Details entry={entry} />
    {entry.others.length === 0 ? null : (
      <section class="others">
        <h2>More from {entry.origin}</h2>
        <EntryBrief entries={entry.others} renderDetails={describeOther} />
      </section>
    )}
  </EntryArticle>
);

function Actions({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  // A record that opens at a search passage has its notices scrolled out of view, so the bar repeats the main one.
  let caveat: string | undefined;
  if (state.passageLine.value > 0) caveat = entry.state ?? entry.warnings[0]?.label;
  return (
    <>
      <span class="kind">
        <Icon name={entry.kind} />
        {formatKindAndName(entry.kind, { label: entry.label, number: entry.number ?? entry.sequence })}
        {caveat === undefined ? null : <em>{caveat}</em>}
      </span>
      <CopyLinkButton />
      <button type="button" onClick={() => void copy('markdown', toMarkdown(entry))}>
        <Icon name="copy" />
        <span>{copiedButtonId.value === 'markdown' ? 'Copied' : 'Markdown'}</span>
      </button>
      {state.currentUser.value?.operator === true ? <OperatorActions entry={entry} /> : null}
    </>
  );
}

function EntryPane(): JSX.Element {
  const entry = state.selectedEntry.value;
  if (state.isStart.value) return <></>;
  if (entry === undefined) return <section class="entry" aria-label="Entry" />;
  return (
    <PagePane
      key={entry && state.getPageKey(entry.sequence)}
      label="Entry"
      actions={entry && <Actions entry={entry} />}
    >
      {entry === null ? (
        <p class="nothing">
          {state.isLinkRenumbered.value
            ? describeRenumberedLink(state.selectedSequence.value)
            : `Entry #${state.selectedSequence.value} doesn’t exist, or you don’t have access to it.`}
        </p>
      ) : (
        <OpenEntry entry={entry} />
      )}
    </PagePane>
  );
}

function OpenPage(): JSX.Element {
  const folder = state.openFolder.value;
  if (folder !== undefined) return <FolderPane path={folder} />;
  return state.openGuidePage.value === undefined ? <EntryPane /> : <GuidePane />;
}

/**
 * The list beside the open page. It also shows the home page of a project with guides, so that the tree of guides stays
 * in place when a page opens.
 */
export function EntriesScreen(): JSX.Element {
  const project = state.openProject.value;
  return (
    <main class="reading">
      <List />
      {project === undefined ? <OpenPage /> : <ProjectHomePane key={project} project={project} />}
    </main>
  );
}
