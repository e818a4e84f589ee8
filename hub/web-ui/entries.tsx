/** The Entries screen: recent entries or search results on the left, the selected entry on the right. */
import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { getKindInfo } from '../../core/entry/entry-kind';
import { describeCorrections } from '../../core/entry/search-corrections';
import { MAX_SEARCH_RESULTS, type EntryLink, type EntryDetail } from '../../core/protocol/web-api';
import {
  buildEntryLink,
  describeRenumberedLink,
  formatEntryLink,
  type LinkedHub,
} from '../../core/protocol/entry-link';
import { listCredits } from '../../core/entry/stage-notes';
import { capitalize } from '../../core/text/labels';
import { shellCommand } from '../../core/base/shell-quote';
import { escapeLine, formatAuthor } from '../../core/entry/untrusted-text';
import { OperatorActions } from './dialogs';
import { EntryBody } from './entry-body';
import { Row } from './entry-row';
import { FacetMenu } from './facets';
import { GuideArticle, GuideResult } from './guides';
import { History } from './history';
import {
  describeStage,
  EntryBrief,
  getWrittenTime,
  omitInventedTime,
  formatCount,
  formatEntryCount,
  Icon,
  Link,
  formatLongDate,
  formatShortDate,
  formatFullDay,
  TitleLink,
} from './components';
import { IndexBesidePage } from './project-home';
import { StartSections } from './start';
import { MentionedBy, ReplacementChain } from './related-entries';
import * as state from './state';
import { SOURCE_MARKER } from '../../core/text/markers';
import { renderField } from '../../core/text/labels';

/* List. */

function SearchField(): JSX.Element {
  const { all, incomplete } = state.entryList.value ?? {};
  const subject = all === undefined ? 'entries' : `${incomplete === true ? 'the newest ' : ''}${formatEntryCount(all)}`;
  return (
    <div class="search" role="search">
      <Icon name="search" />
      <input
        id="search"
        type="search"
        value={state.filters.value.q}
        placeholder={`Search ${subject}`}
        aria-label="Search entries"
        aria-keyshortcuts="/"
        autocomplete="off"
        spellcheck={false}
        maxLength={400}
        onInput={(event) => state.navigate(state.listHref({ q: event.currentTarget.value }), true)}
      />
      <kbd aria-hidden="true">/</kbd>
    </div>
  );
}

function EmptyState({ all: totalCount }: { readonly all: number }): JSX.Element {
  const { q, ...otherFilters } = state.filters.value;
  const isFiltered = Object.values(otherFilters).some((value) => value !== undefined);
  const { notice, guides, guide_notice: guideNotice, expired_notice: expiredNotice } = state.entryList.value ?? {};
  return totalCount === 0 && (guides ?? guideNotice ?? expiredNotice) === undefined ? (
    <div class="nothing">
      <h2>No shared entries yet</h2>
      <p>To share one, run this in a project folder:</p>
      <pre tabIndex={0}>ctx init --share{'\n'}ctx add convention "Write dates as YYYY-MM-DD" --share</pre>
    </div>
  ) : (
    <div class="nothing">
      <p>{q === '' ? 'No entries match the filter.' : 'No results. Try other keywords, such as a technology name.'}</p>
      {[notice, guideNotice, expiredNotice].map((text) => text && <p key={text}>{text}</p>)}
      {isFiltered ? <Link href={`/?${new URLSearchParams({ q }).toString()}`}>Clear filters</Link> : null}
    </div>
  );
}

/** Search results, or the newest entries. */
function Results(): JSX.Element {
  const list = state.entryList.value;
  if (!list) return <></>;
  const { total, rows, guides = [], incomplete, all } = list;
  if (total + guides.length === 0 && !incomplete) return <EmptyState all={all} />;
  const isSearch = state.filters.value.q !== '';
  const isStart = state.isStart.value;
  const featured = new Set(isStart ? state.recentDecisions.value.map(({ sequence }) => sequence) : []);
  const newCount = rows.filter((row) => state.isNew(row) && !featured.has(row.sequence)).length;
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
  const { guide_total: guideTotal = 0 } = list;
  const guideCount =
    guideTotal > guides.length ? `${guides.length} of ${guideTotal} guides` : formatCount(guides.length, 'guide');
  const found =
    guides.length === 0
      ? formatEntryCount(total)
      : total === 0
        ? guideCount
        : `${formatEntryCount(total)} and ${guideCount}`;
  const resultCount = total < MAX_SEARCH_RESULTS ? `${found}, most relevant first` : 'Most relevant';
  const notice = incomplete ? '. The hub is still indexing…' : list.notice === undefined ? '' : `. ${list.notice}`;
  const listSummary = isSearch ? (
    <>
      <span role="status">{isLoading ? 'Searching…' : resultCount + notice}</span>
      <Link href={state.listHref({ q: '' })}>Clear</Link>
    </>
  ) : newCount === 0 ? null : (
    <span class="accent">
      {newCount}
      {hasMore && rows.every(state.isNew) ? '+' : ''} new since your last visit
    </span>
  );
  const shownRows = state.results.value.filter((row) => !('sequence' in row && featured.has(row.sequence)));
  if (isStart && shownRows.length === 0) return <></>;
  const heading = isStart ? <h2>{featured.size === 0 ? 'Recent activity' : 'Other activity'}</h2> : null;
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
          {shownRows.map((row) =>
            'sequence' in row ? (
              <Row key={row.sequence} row={row} isSearch={isSearch} />
            ) : (
              <GuideResult key={state.guidePage(row)} row={row} />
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

/** The date range filter, which only an address can set. */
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
  return (
    <section
      class={state.isStart.value ? 'list start' : 'list'}
      aria-label="Entries"
      onScroll={project === undefined ? onScroll : undefined}
    >
      <h1 class="unseen">Entries</h1>
      <SearchField />
      <FacetMenu />
      <ProjectFilter />
      <DateRange />
      {state.isStart.value ? <StartSections /> : null}
      {project === undefined ? <Results /> : <IndexBesidePage />}
    </section>
  );
}

/* Entry. */

/** The most recently clicked copy button, which briefly shows a confirmation. */
const copiedButtonId = signal('');
const COPIED_MS = 2_000;

async function copy(buttonId: string, text: string): Promise<void> {
  await navigator.clipboard.writeText(text);
  copiedButtonId.value = buttonId;
  setTimeout(() => (copiedButtonId.value = ''), COPIED_MS);
}

/** This page's own address is of no use to a teammate if it is local, as it is behind the relay of `ctx open`. */
function getLinkedHub(): LinkedHub {
  const { hub: hubId = '', web_address: webAddress } = state.currentUser.peek() ?? {};
  const isPublic = location.protocol === 'https:' && !/^(?:127\.|\[::1\])|(?:^|\.)localhost$/.test(location.hostname);
  return { hubId, webAddress: webAddress ?? (isPublic ? location.origin : undefined) };
}

export function copyLink(): void {
  const entry = state.selectedEntry.peek();
  if (entry)
    void copy('link', formatEntryLink(getLinkedHub(), entry.number ?? entry.sequence, entry.title, entry.first_id));
  const guide = state.guideResponse.peek()?.guide;
  if (!guide) return;
  const { webAddress } = getLinkedHub();
  const command = shellCommand`ctx show ${escapeLine(`${guide.project}/${guide.path}`)}`;
  void copy('link', webAddress === undefined ? command : webAddress + state.guidePage(guide));
}

/** Returns the status, unless it is too long for a label, and is among the fields. */
const getShortStatus = ({ status, fields }: EntryDetail): string | undefined =>
  fields.some(({ name }) => name === 'Status') ? undefined : status;

function toMarkdown(entry: EntryDetail): string {
  const { title, origin, written_at, sequence, number = sequence, first_id, fields } = entry;
  const status = getShortStatus(entry);
  const allFields = [...(status === undefined ? [] : [{ name: 'Status', text: status }]), ...fields];
  const body = allFields.map(({ name, text }) => (name === '' ? text : renderField(name, text)));
  const source = `${origin} #${number} (${[...listCredits({ author: entry.author, authors: entry.authors }), written_at.slice(0, 10)].join(', ')})`;
  return `${[`## ${title}`, ...body, `${SOURCE_MARKER}${source}, ${buildEntryLink(getLinkedHub(), number, first_id)}`].join('\n\n')}\n`;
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

function Notices({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const { stage, successor, flags, warnings, reason, replaced_by: newerVersion } = entry;
  const isRetired = stage === 'obsolete' && (newerVersion ?? successor) === undefined;
  return (
    <>
      {newerVersion === undefined ? null : (
        <p class="notice">
          There is a newer version: <TitleLink entry={newerVersion} />
        </p>
      )}
      {/* A warning names the successor, if there is one. */}
      {isRetired ? (
        <p class="notice">
          {capitalize(describeStage(entry))}
          {reason === undefined ? '. It doesn’t apply.' : ': '}
          <bdi>{reason}</bdi>
        </p>
      ) : null}
      {flags.includes('hidden') ? <p class="notice">Hidden: only operators can see this entry.</p> : null}
      {warnings.map(({ text, link }) => (
        <p key={text} class="notice warning">
          <Icon name="warning" />
          <span>
            <bdi>{text}</bdi>
            {link === undefined ? null : (
              <>
                : <TitleLink entry={link} />
              </>
            )}
          </span>
        </p>
      ))}
      {isRetired || reason === undefined ? null : (
        <p class="notice">
          Reason: <bdi>{reason}</bdi>
        </p>
      )}
    </>
  );
}

function describeOther(entry: EntryLink): string {
  const { stage = 'current' } = entry;
  return `${stage === 'current' ? '' : `${describeStage(entry)} · `}${formatShortDate(getWrittenTime(entry))}`;
}

function EntryArticle({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const { sequence, title, origin, written_at, replaces, others, stage } = entry;
  const hasStageNotice = entry.replaced_by === undefined && (stage === 'draft' || stage === 'obsolete');
  const isInDoubt = stage === 'current' && entry.doubt !== undefined;
  // A record's document has its team's own word, such as "Rejected". Another entry has only its status.
  const isOwnWord =
    stage === 'obsolete' &&
    entry.authors === undefined &&
    !/^(?:Retired|Deprecated|Obsolete|Superseded|Accepted)/i.test(entry.status ?? '');
  const status = (hasStageNotice && !isOwnWord) || isInDoubt ? undefined : getShortStatus(entry);
  const isEdit = replaces?.title.replaceAll(/[`*]/g, '') === title.replaceAll(/[`*]/g, '');
  return (
    <article key={sequence}>
      <Notices entry={entry} />
      <h1 id="title" tabIndex={-1}>
        <bdi>
          {title.split(/`([^`]+)`/).map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))}
        </bdi>
      </h1>
      <p class="facts">
        <Link href={state.projectHref(origin)}>{origin}</Link>
        {listCredits({ ...entry, edited: undefined }).map((author) => (
          <span key={author}>{author}</span>
        ))}
        <time dateTime={entry.date ?? written_at}>{formatFullDay(getWrittenTime(entry))}</time>
        {listCredits({ edited: entry.edited }, new Date()).map((edit) => (
          <span key={edit}>{edit}</span>
        ))}
        {status === undefined ? null : <span>{status}</span>}
        {entry.draft?.url === undefined ? null : (
          <a href={entry.draft.url} target="_blank" rel="noopener noreferrer">
            Branch on {new URL(entry.draft.url).host}
          </a>
        )}
        {isEdit ? <Link href={state.entryHref(replaces.sequence)}>Previous version</Link> : null}
      </p>
      {replaces === undefined || isEdit || entry.proposed_text !== undefined ? null : (
        <p class="replaces">
          Replaces <TitleLink entry={replaces} />
        </p>
      )}
      <ReplacementChain entry={entry} />
      <EntryBody entry={entry} />
      <MentionedBy entry={entry} />
      <Details entry={entry} />
      <History entry={entry} />
      {others.length === 0 ? null : (
        <section class="others">
          <h2>More from {origin}</h2>
          <EntryBrief entries={others} renderDetails={describeOther} />
        </section>
      )}
    </article>
  );
}

const CopyLinkButton = (): JSX.Element => (
  <button type="button" onClick={copyLink} aria-keyshortcuts="c">
    <Icon name="link" />
    <span>{copiedButtonId.value === 'link' ? 'Copied' : 'Copy link'}</span>
  </button>
);

const BackLink = (): JSX.Element => (
  <Link href={state.backHref()} class="back">
    <Icon name="back" />
    <span class="unseen">Back to the list</span>
  </Link>
);

function Actions({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  // A record that opens at a passage has its notices out of view.
  const caveat =
    state.passageLine.value > 0
      ? entry.stage === 'current'
        ? entry.warnings[0]?.label
        : describeStage(entry)
      : undefined;
  return (
    <>
      <span class="kind">
        <Icon name={entry.kind} />
        {entry.label ?? `${getKindInfo(entry.kind).name} #${entry.number ?? entry.sequence}`}
        {caveat === undefined ? null : <em>{caveat}</em>}
      </span>
      <CopyLinkButton />
      <button type="button" onClick={() => void copy('markdown', toMarkdown(entry))}>
        <Icon name="copy" />
        <span>{copiedButtonId.value === 'markdown' ? 'Copied' : 'Markdown'}</span>
      </button>
      {state.currentUser.value?.operator === true ? <OperatorActions entry={entry} /> : null}
      <span class="unseen" role="status">
        {copiedButtonId.value === '' ? '' : 'Copied'}
      </span>
    </>
  );
}

function EntryPane(): JSX.Element {
  const entry = state.selectedEntry.value;
  const pane = useRef<HTMLElement>(null);
  useEffect(() => pane.current?.scrollTo(0, 0), [entry?.sequence]);
  if (state.isStart.value) return <></>;
  if (entry === undefined) return <section class="entry" aria-label="Entry" />;
  return (
    <section class="entry" aria-label="Entry" ref={pane}>
      <header>
        <BackLink />
        {entry === null ? null : <Actions entry={entry} />}
      </header>
      {entry === null ? (
        <p class="nothing">
          {state.isLinkRenumbered.value
            ? describeRenumberedLink(state.selectedSequence.value)
            : `Entry #${state.selectedSequence.value} doesn’t exist, or you don’t have access to it.`}
        </p>
      ) : (
        <EntryArticle entry={entry} />
      )}
    </section>
  );
}

function GuidePane(): JSX.Element {
  const response = state.guideResponse.value;
  if (!response) return <section class="entry" aria-label="Guide" />;
  const { guide } = response;
  const problem =
    guide === null
      ? 'This guide doesn’t exist, or you don’t have access to it.'
      : 'The hub can’t show this guide now. It may be on another node, or not be indexed yet.';
  return (
    <section class="entry" aria-label="Guide">
      <header>
        <BackLink />
        <span class="kind">
          <Icon name="guide" />
          Guide
        </span>
        {guide ? <CopyLinkButton /> : null}
      </header>
      {guide ? <GuideArticle guide={guide} /> : <p class="nothing">{problem}</p>}
    </section>
  );
}

export const EntriesScreen = (): JSX.Element => (
  <main class="reading">
    <List />
    {state.openGuidePage.value === undefined ? <EntryPane /> : <GuidePane key={state.openGuidePage.value} />}
  </main>
);
