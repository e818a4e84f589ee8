/** "For you": the mentions and flags that wait for the signed-in user, and the replies and answers that they haven't read. */

import { computed, effect, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { getErrorMessage } from '../../../core/base/errors';
import { formatKindAndName } from '../../../core/model/entry/entry-name';
import { listMentions } from '../../../core/model/entry/mentions';
import { UNDO_MS } from '../../../core/model/entry/positions';
import { listTallyCounts } from '../../../core/model/entry/tally';
import { capitalize } from '../../../core/model/fields/labels';
import type { ForYouRow } from '../../../core/model/protocol/web-api';
import { Card } from '../../../core/reading/components/card';
import { markMentions } from '../../../core/reading/page/mark-mentions';
import { getStageTone } from '../../../core/reading/page/notices';
import type { CardData } from '../../../core/reading/page/page-data';
import { element, type PageNode } from '../../../core/reading/page/tree';
import { EntryBrief, formatShortDate, getWrittenTime, Link } from '../common/components';
import { CloseButton, Dialog } from '../common/dialogs';
import * as state from '../state/state';
import { takeReadMarks } from '../upgrade/read-marks';

const getMark = ({ key, at }: ForYouRow): string => `${key} ${at}`;

/** The rows that were read in this tab, which the hub may not know yet. */
const readMarks = signal<readonly string[]>([]);
const isRead = (row: ForYouRow): boolean => !row.unread || readMarks.value.includes(getMark(row));

/** Reading takes a reply off the list, but not a mention or a flag. */
const isListed = (row: ForYouRow): boolean => row.mentions.length > 0 || row.flag !== undefined || !isRead(row);
const rows = computed(() => state.forYou.value?.rows.filter(isListed) ?? []);

/** @param key an entry's project and first ID */
export const findRow = (key: string): ForYouRow | undefined => state.forYou.value?.rows.find((row) => row.key === key);

/** It can be undone until it is sent. */
type PendingDone = { readonly timer: number; readonly row: ForYouRow } | 'sent';

/** By their rows' marks, so that a question that arrives meanwhile isn't shown as done. */
const pendingDones = signal<Readonly<Record<string, PendingDone | undefined>>>({});

/** A flag stays on the list after its entry's questions are done. */
export const findPendingDone = (row: ForYouRow): PendingDone | undefined =>
  row.mentions.length === 0 ? undefined : pendingDones.value[getMark(row)];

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
  for (const done of Object.values(pendingDones.value)) {
    if (typeof done !== 'object') continue;
    clearTimeout(done.timer);
    sendDone(done.row);
  }
});

function sendDone(row: ForYouRow): void {
  // The button goes with its card.
  const focusedKey = document.activeElement?.closest<HTMLElement>('.item')?.dataset['key'];
  if (focusedKey === row.key) document.getElementById('for-you')?.focus();
  setPendingDone(row, 'sent');
  sendPositions([row], true).catch((error: unknown) => {
    setPendingDone(row);
    state.dialog.value = (
      <Dialog title="Done wasn’t saved">
        <p>{getErrorMessage(error)}</p>
        <CloseButton />
      </Dialog>
    );
  });
}

/** Done waits before it is sent, because the hub can't take it back. */
export function toggleDone(row: ForYouRow): void {
  const pendingDone = findPendingDone(row);
  if (pendingDone === undefined) setPendingDone(row, { timer: window.setTimeout(() => sendDone(row), UNDO_MS), row });
  else if (pendingDone !== 'sent') {
    clearTimeout(pendingDone.timer);
    setPendingDone(row);
  }
}

function buildQuote({ summary, quote }: Pick<ForYouRow, 'summary' | 'quote'>): PageNode {
  const words = element('bdi', {}, markMentions(quote, { mentions: new Set(listMentions(quote)) }));
  return [element('strong', {}, summary), quote === '' ? [] : [': ', words]];
}

function toCard(row: ForYouRow): CardData {
  const { entry, origin, at, mentions, flag } = row;
  const isDone = findPendingDone(row) !== undefined;
  const label = `${isDone ? 'Undo Done' : 'Done'} with ${entry.title}`;
  const canMarkDone = mentions.length > 0 && state.currentUser.value?.replies !== 'old_session';
  const hasOnlyFlag = mentions.length === 0 && !row.unread;
  return {
    href: state.entryPage(entry.sequence) + (state.screen.value === 'for-you' ? '?list=for-you' : ''),
    quote: hasOnlyFlag ? undefined : element(isDone ? 'del' : 'span', {}, buildQuote(row)),
    title: entry.title,
    status:
      entry.state === undefined
        ? undefined
        : { label: capitalize(entry.state), tone: getStageTone(entry.stage ?? 'draft') },
    facts: [
      formatKindAndName(entry.kind, { label: entry.label }),
      origin,
      formatShortDate(at),
      ...listTallyCounts(entry.tally),
    ],
    notices: flag === undefined || flag.sequence === row.note ? [] : [buildQuote(flag)],
    tools: canMarkDone ? [{ title: isDone ? 'Undo' : 'Done', label, action: 'done' }] : [],
  };
}

const Items = (): JSX.Element => (
  <div class="cards for-you">
    {rows.value.map((row) => (
      <Card key={row.key} id={row.key} card={toCard(row)} isUnread={!isRead(row)} onAction={() => toggleDone(row)} />
    ))}
  </div>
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
    return 'Only the newest 50 entries with mentions, and as many with replies or flags, are considered.';
  if (rows.value.some(({ flag }) => flag !== undefined))
    return 'A mention stays here until you reply or choose Done, and a flag until you answer it in VS Code or a terminal.';
  if (rows.value.length > 0) return 'A mention stays here until you reply or choose Done.';
  return state.forYou.value === undefined ? '' : 'Nothing is waiting. Mentions and replies for you appear here.';
}

function TaskScreen(): JSX.Element {
  const tasks = state.forYou.value?.tasks;
  return (
    <main class="wide-screen">
      <h1 id="for-you" tabIndex={-1}>
        My tasks
      </h1>
      <p class="summary">
        {tasks?.length === 0 ? 'No open task mentions you.' : 'The open tasks of all projects that mention you.'}
      </p>
      <EntryBrief
        entries={tasks ?? []}
        renderDetails={(task) => `${task.origin} · ${formatShortDate(getWrittenTime(task))}`}
      />
    </main>
  );
}

export function ForYouScreen(): JSX.Element {
  if (state.currentUrl.value.searchParams.get('list') === 'tasks') return <TaskScreen />;
  const taskCount = state.forYou.value?.tasks.length ?? 0;
  return (
    <main class="wide-screen">
      <h1 id="for-you" tabIndex={-1}>
        For you
      </h1>
      <p class="summary">
        {summarize()} {taskCount > 0 && <Link href={state.TASKS_HREF}>My tasks ({taskCount})</Link>}
      </p>
      <h2 class="unseen">Questions and replies</h2>
      <Items />
    </main>
  );
}
