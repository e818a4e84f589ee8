/** "For you": the mentions that wait for the signed-in user, and the replies and answers that they haven't read. */

import { computed, effect, signal, useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { getErrorMessage } from '../../core/base/errors';
import type { ForYouRow } from '../../core/model/protocol/web-api';
import { formatShortDate, KindIcon, Link } from './components';
import * as state from './state';

/**
 * Storage key for the time of the last item that was read on each entry. Like a machine, a browser has its own read
 * marks. They are times, because a restored hub reuses numbers.
 */
const READ_KEY = 'ctx-for-you-read';
const loadReadTimes = () => JSON.parse(localStorage.getItem(READ_KEY) ?? '{}') as Readonly<Record<string, string>>;
const readTimes = signal(loadReadTimes());
addEventListener('storage', () => (readTimes.value = loadReadTimes()));

const isRead = ({ key, at }: ForYouRow): boolean => at <= (readTimes.value[key] ?? '');

/** Reading takes a reply off the list, but not a mention. */
const rows = computed(() => (state.forYou.value?.rows ?? []).filter((row) => row.mentions.length > 0 || !isRead(row)));
export const forYouCount = computed(() => rows.value.length);

// An item is read once its entry's page is on screen.
effect(() => {
  if (!state.isPageOpen.value) return;
  const { origin, first_id } = state.selectedEntry.value ?? {};
  const allRows = state.forYou.value?.rows ?? [];
  const openRow = allRows.find(({ key }) => key === `${origin}/${first_id}`);
  if (openRow === undefined || state.isTabHidden.value || isRead(openRow)) return;
  // Keep only the marks of entries that are still listed.
  const keptTimes = Object.entries(loadReadTimes()).filter(([key]) => allRows.some((row) => row.key === key));
  readTimes.value = { ...Object.fromEntries(keptTimes), [openRow.key]: openRow.at };
  localStorage.setItem(READ_KEY, JSON.stringify(readTimes.value));
});

function Item({ row }: { readonly row: ForYouRow }): JSX.Element {
  const { entry, origin, at, summary, quote, mentions, notes } = row;
  const problem = useSignal('');
  const markDone = (): void => {
    state.sendUserRequest('mentions_done', { done: { mentions: [...mentions, ...notes] } }).then(
      // The button goes with its row.
      () => document.getElementById('for-you')?.focus(),
      (error: unknown) => (problem.value = getErrorMessage(error)),
    );
  };
  const canMarkDone = mentions.length > 0 && state.currentUser.value?.replies !== 'old_session';

  return (
    <li>
      <Link href={state.entryPage(entry.sequence)} class={isRead(row) ? 'row' : 'row new'}>
        <KindIcon kind={entry.kind} />
        <span class="title">
          <bdi>
            {isRead(row) ? null : <span class="dot" role="img" aria-label="unread" />}
            {entry.title}
          </bdi>
        </span>
        <time dateTime={at}>{formatShortDate(at)}</time>
        <span class="passage">
          <b>{origin}</b> {summary}
          {quote === '' ? '' : ': '}
          <bdi>{quote}</bdi>
        </span>
      </Link>
      {canMarkDone ? (
        <button type="button" onClick={markDone}>
          Done<span class="unseen"> with {entry.title}</span>
        </button>
      ) : null}
      {problem.value === '' ? null : <p role="alert">{problem.value}</p>}
    </li>
  );
}

const Items = (): JSX.Element => (
  <ul class="for-you">
    {rows.value.map((row) => (
      <Item key={row.key} row={row} />
    ))}
  </ul>
);

/** The top of the first screen. */
export function ForYouSection(): JSX.Element {
  if (forYouCount.value === 0) return <></>;
  return (
    <section aria-labelledby="for-you">
      <div class="above">
        <h2 id="for-you" tabIndex={-1}>
          For you
        </h2>
      </div>
      <Items />
    </section>
  );
}

function summarize(): string {
  if (state.currentUser.value?.replies === 'no_user')
    return 'This session has no user. To sign in as yourself, run "ctx open" in a project.';
  if (state.forYou.value?.incomplete === true) return 'The hub is still indexing…';
  if (state.forYou.value?.more === true)
    return 'Only the newest 50 entries with mentions, and as many with replies, are considered.';
  if (forYouCount.value > 0) return 'A mention stays here until you reply or choose Done.';
  return state.forYou.value === undefined ? '' : 'Nothing is waiting. Mentions and replies for you appear here.';
}

export const ForYouScreen = (): JSX.Element => (
  <main class="wide-screen">
    <h1 id="for-you" tabIndex={-1}>
      For you
    </h1>
    <p class="summary">{summarize()}</p>
    <Items />
  </main>
);
