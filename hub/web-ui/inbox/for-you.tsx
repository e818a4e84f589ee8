/** "For you": the mentions that wait for the signed-in user, and the replies and answers that they haven't read. */

import { computed, effect, signal, useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { getErrorMessage } from '../../../core/base/errors';
import { UNDO_MS } from '../../../core/model/entry/positions';
import type { ForYouRow } from '../../../core/model/protocol/web-api';
import { formatShortDate, KindIcon, Link } from '../common/components';
import * as state from '../state/state';
import { takeReadMarks } from '../upgrade/read-marks';

const getMark = ({ key, at }: ForYouRow): string => `${key} ${at}`;

/** The rows that were read in this tab, which the hub may not know yet. */
const readMarks = signal<readonly string[]>([]);
const isRead = (row: ForYouRow): boolean => !row.unread || readMarks.value.includes(getMark(row));

/** Reading takes a reply off the list, but not a mention. */
const rows = computed(() => (state.forYou.value?.rows ?? []).filter((row) => row.mentions.length > 0 || !isRead(row)));

interface PendingDone {
  readonly timer: number;
  readonly send: () => void;
}

/** By their rows' marks, so that a question that arrives meanwhile isn't shown as done. */
const pendingDones = signal<Readonly<Record<string, PendingDone | undefined>>>({});
const findPendingDone = (row: ForYouRow): PendingDone | undefined => pendingDones.value[getMark(row)];

function setPendingDone(row: ForYouRow, done?: PendingDone): void {
  pendingDones.value = { ...pendingDones.value, [getMark(row)]: done };
}

export const forYouCount = computed(() => rows.value.filter((row) => findPendingDone(row) === undefined).length);

function sendPositions(shownRows: readonly ForYouRow[], isDone = false): Promise<unknown> {
  const positions = shownRows.map(({ key, position }) => ({
    entry: key,
    read: position,
    ...(isDone && { done: position }),
  }));
  return state.sendUserRequest('positions_add', { positions });
}

// An item is read once its entry's page is on screen.
effect(() => {
  const { origin, first_id } = state.selectedEntry.value ?? {};
  const openKey = state.isPageOpen.value && !state.isTabHidden.value ? `${origin}/${first_id}` : undefined;
  const allRows = state.forYou.value?.rows ?? [];
  const wasRead = takeReadMarks(state.forYou.value);
  const readRows = allRows.filter((row) => (row.key === openKey || wasRead(row)) && !isRead(row));
  if (readRows.length === 0) return;
  readMarks.value = [...readMarks.value, ...readRows.map(getMark)];
  // If that fails, they are unread again on the next visit.
  sendPositions(readRows).catch(() => undefined);
});

addEventListener('pagehide', () => {
  for (const done of Object.values(pendingDones.value)) done?.send();
});

function Item({ row }: { readonly row: ForYouRow }): JSX.Element {
  const { entry, origin, at, summary, quote, mentions } = row;
  const problem = useSignal('');
  const pendingDone = findPendingDone(row);

  const send = (): void => {
    clearTimeout(findPendingDone(row)?.timer);
    // The button goes with its row.
    if (document.activeElement?.id === `done-${entry.sequence}`) document.getElementById('for-you')?.focus();
    setPendingDone(row, { timer: 0, send: () => undefined });
    sendPositions([row], true).catch((error: unknown) => {
      problem.value = getErrorMessage(error);
      setPendingDone(row);
    });
  };
  const toggleDone = (): void => {
    clearTimeout(pendingDone?.timer);
    problem.value = '';
    setPendingDone(row, pendingDone === undefined ? { timer: window.setTimeout(send, UNDO_MS), send } : undefined);
  };
  const canMarkDone =
    pendingDone?.timer !== 0 && mentions.length > 0 && state.currentUser.value?.replies !== 'old_session';

  return (
    <li class={pendingDone && 'done'}>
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
        <button type="button" id={`done-${entry.sequence}`} onClick={toggleDone}>
          {pendingDone === undefined ? 'Done' : 'Undo'}
          <span class="unseen">{`${pendingDone === undefined ? '' : ' Done'} with ${entry.title}`}</span>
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
  if (rows.value.length === 0) return <></>;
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
  if (rows.value.length > 0) return 'A mention stays here until you reply or choose Done.';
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
