/** `ctx connection status`, and `ctx status`, which tells only what somebody may have to do. */
import { Option, type Command } from 'commander';
import { formatReadLimits, formatPendingApproval } from '../../../core/protocol/read-access';
import { getClientId, requireConnection } from '../../../core/client/state/connection-file';
import { ensureHubFolder } from '../../../core/client/state/hub-folder';
import { withSession } from '../../../core/client/transport/hub-session';
import { openProjectSession } from '../../../core/client/transport/address-failover';
import { Outbox } from '../../../core/client/publish/outbox';
import { type NamedEntry, findLocalChanges, type LocalChanges } from '../../../core/client/changes/local-changes';
import { readCursor, readProjectCache } from '../../../core/client/cache/project-cache';
import { findUnreadEntries } from '../../../core/client/query/unread-entries';
import { ENTRY_TYPES, type PublishedEntry, getTitle } from '../../../core/entry/entry';
import { HubError, onHubError } from '../../../core/base/errors';
import { REQUEST_TIMEOUT_MS } from '../../../core/base/limits';
import type { Cursor } from '../../../core/protocol/log-line';
import { selectEntriesSince } from '../../../core/machine/cache-db/queries';
import { getStaleNote, getEntryStatus } from '../../../core/entry/status';
import { probeHub, type HubProbe } from '../../doctor/hub-checks';
import {
  addCommand,
  formatJsonOutput,
  type JsonFlag,
  createNoticePrinter,
  pluralize,
  sanitizeLine,
} from '../../common/output';
import { trySync } from '../../common/hub-operations';
import { requireCurrentProject, type CommandContext } from '../command-context';
import { formatSubscription } from './subscription';

const TIMEOUT_MS = 1_000;
/** The beginning of an id that is enough in every command. */
const SHORT_ID = 13;
const MAX_NAMED = 10;

type Shown = NamedEntry & { readonly next?: PublishedEntry };

/** What readers will see beside it, if it does not simply hold. */
export function formatEntryState(entry: PublishedEntry): string {
  if (getEntryStatus(entry) === 'past') {
    const [, state = 'retired'] = /^\*\*Status\*\*: (Done|Skipped)$/m.exec(entry.content) ?? [];
    return ` (${state.toLowerCase()})`;
  }
  return getStaleNote(entry.content) === undefined ? '' : ' (not confirmed: its code is gone)';
}

export function formatEntryList(entries: readonly Shown[]): string[] {
  const lines = entries.slice(0, MAX_NAMED).map(({ type, id, title, next }) => {
    const state = next === undefined ? '' : formatEntryState(next);
    return `  ${type.padEnd(10)}  ${sanitizeLine(id.slice(0, SHORT_ID))}  ${sanitizeLine(title)}${state}`;
  });
  return entries.length > MAX_NAMED ? [...lines, `  and ${entries.length - MAX_NAMED} more`] : lines;
}

const section = (heading: string, entries: readonly Shown[] = []): string[] =>
  entries.length === 0 ? [] : ['', heading, ...formatEntryList(entries)];

const OVERWRITE = 'overwrite: ctx publish --id <id> --replace';

const withCure = (title: string, cure: string): string => `${title.padEnd(46)}  ${cure}`;

/** One section for each kind of difference, with the command that settles it. */
export function formatChangeLines(changes: Partial<LocalChanges>): string[] {
  const { changed, contested, removed, takenBack, behind = [], unshared = [], conflicts = [] } = changes;
  const older = `${pluralize(behind.length, 'entry has', 'entries have')} a newer version on another branch or machine`;
  const own = `${pluralize(unshared.length, 'entry was', 'entries were')} never shared`;
  return [
    ...conflicts.flatMap((each) => ['', sanitizeLine(each)]),
    ...section(withCure('Changed since they were shared:', 'ctx publish --changed'), changed),
    ...section(
      `Not shared, because not based on the newest version. Merge or rebase first, or ${OVERWRITE}`,
      contested,
    ),
    ...section(withCure('Removed here, still read by others:', 'ctx retract <id>'), removed),
    ...section(withCure('Taken back. To share a corrected text:', 'ctx publish --id <id>'), takenBack),
    ...section(`${older}. Merge or rebase to update, or ${OVERWRITE}`, behind),
    ...section(`${own}. To share one: ctx publish --id <id>`, unshared),
  ];
}

const named = (entries: readonly NamedEntry[]): object[] => entries.map(({ id, type, title }) => ({ id, type, title }));

export const changesToJson = ({ changed, contested, removed, behind, unshared, takenBack }: LocalChanges): object => ({
  changed: named(changed),
  contested: named(contested),
  removed: named(removed),
  behind: behind.length,
  unshared: unshared.length,
  behind_entries: named(behind),
  unshared_entries: named(unshared),
  taken_back: named(takenBack),
});

/** @param isBrief whether it is about the entries, and not about the connection */
async function stateOf({ io }: CommandContext, isBrief: boolean) {
  const { env, signal } = io;
  const paths = requireCurrentProject({ io });
  const connection = await requireConnection(paths, env);
  const folder = ensureHubFolder(paths, env);
  const outbox = new Outbox(folder);
  const cursor = await readCursor(paths, env);
  const opening = openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal);
  const asked = await withSession(opening, (session) => probeHub(session, cursor)).catch(onHubError((fault) => fault));
  const isCut = 'history' in asked && asked.history instanceof HubError && asked.history.code !== 'diverged';
  const hub = isCut ? (asked.history as HubError) : asked;
  const changesNow = (): Promise<LocalChanges> => findLocalChanges(folder, connection.project, new Date());
  // A colleague or a CI job may have shared what has changed here, and a new machine does not know what was shared.
  const isUnsure = isBrief || (cursor === undefined && (await changesNow()).unshared.length > 0);
  const isBehind = isUnsure && !(hub instanceof HubError) && !isRestored(hub);
  const late = isBehind ? (await trySync(paths.root, io, TIMEOUT_MS, true)).why : undefined;
  if (late !== undefined) createNoticePrinter(io)(late);
  return {
    connection,
    cursor,
    hub,
    waiting: await outbox.pending(),
    rejected: await outbox.rejected(),
    changes: await changesNow(),
    /** Lines of the outbox that were not written by this user's ctx. */
    foreign: (await outbox.unverified()).length,
  };
}

type State = Awaited<ReturnType<typeof stateOf>>;

const isRestored = ({ history }: HubProbe): boolean => history instanceof HubError;
const lagOf = ({ hello }: HubProbe, cursor: Cursor | undefined): number =>
  Math.max(0, hello.head.sequence - (cursor?.sequence ?? 0));
/** That the hub itself reports. */
const problemsOf = ({ status }: HubProbe): readonly string[] => (status instanceof HubError ? [] : status.problems);

function hubJson(hub: State['hub']): object {
  if (hub instanceof HubError) return { reached: false, step: hub.step ?? null, code: hub.code, reason: hub.message };
  const { hub: id, role, head, access = {} } = hub.hello;
  const history = isRestored(hub) ? 'another' : hub.history;
  return { reached: true, id, role, head, history, access, problems: problemsOf(hub) };
}

function asJson({ connection, cursor, waiting, changes, foreign, rejected, hub }: State): object {
  const { project, client, hub_addr, hub_id, types = 'all', origins = 'all', days = 'all', peers = [] } = connection;
  const isAway = hub instanceof HubError;
  return {
    project,
    client,
    address: isAway ? hub_addr : hub.address,
    peers,
    types,
    from: origins,
    days,
    cursor: cursor ?? null,
    outbox: waiting.length,
    changes: changesToJson(changes),
    outbox_unreadable: foreign,
    rejected: rejected.map(({ entry, error, at }) => ({ id: entry.id, code: error.code, reason: error.message, at })),
    known_hub: hub_id,
    hub: hubJson(hub),
    ...(isAway ? {} : { lag: lagOf(hub, cursor) }),
  };
}

const position = (cursor: Cursor | undefined): string =>
  cursor === undefined ? '#0 (nothing yet)' : `#${cursor.sequence} (${cursor.digest})`;

function hubLines({ connection, cursor, hub }: State): string[] {
  if (hub instanceof HubError) return [`Hub:      not reached (${hub.step ?? hub.code}): ${hub.message}`];
  const { role, hub: id, head, access = {} } = hub.hello;
  const limits = formatReadLimits(access);
  const limited = limits === '' ? '' : `limited by the operator to ${sanitizeLine(limits)}`;
  const mayRead = access.pending === true ? formatPendingApproval(getClientId(connection)) : limited;
  const known = `known here: hub ${connection.hub_id}, ${position(cursor)}`;
  return [
    `Hub:      ${hub.address}, ${role}, id ${sanitizeLine(id)}`,
    `Hub at:   ${position(head)}`,
    `Lag:      ${lagOf(hub, cursor)}`,
    ...(mayRead === '' ? [] : [`Access:   ${mayRead}`]),
    ...problemsOf(hub).map((problem) => `Problem:  the hub reports: ${sanitizeLine(problem)}`),
    ...(isRestored(hub)
      ? [`History:  the hub was restored; ${known}. "ctx connection sync" reads its entries again.`]
      : []),
  ];
}

function asText(state: State): string[] {
  const { connection, cursor, waiting, changes, foreign, rejected } = state;
  const strange =
    foreign === 0 ? '' : `, and ${pluralize(foreign, 'line')} that ctx did not write here for you and does not send`;
  return [
    `Project:  ${connection.project} as ${connection.client}`,
    `Address:  ${[connection.hub_addr, ...(connection.peers ?? [])].join(', ')}`,
    `Receives: ${formatSubscription(connection)}`,
    ...hubLines(state),
    `Local at: ${position(cursor)}`,
    `Outbox:   ${waiting.length === 0 ? 'empty' : `${waiting.length} waiting`}${strange}`,
    ...rejected.map(({ entry, error }) => `Refused:  ${entry.id} (${error.code}): ${error.message}`),
    ...formatChangeLines(changes),
  ];
}

const MAX_NEWS = 5_000;

/** For example `3 decisions, 1 convention of ledger, warehouse`. */
async function newsLines({ io }: CommandContext): Promise<string[]> {
  const paths = requireCurrentProject({ io });
  const received = await readProjectCache(paths, io.env, createNoticePrinter(io), (sql, view) =>
    selectEntriesSince(sql, view, undefined, MAX_NEWS),
  );
  const fresh = await findUnreadEntries(paths, io.env, received?.entries ?? []);
  const news = fresh.filter((entry) => getEntryStatus(entry) !== 'past');
  if (news.length === 0) return [];
  const counts = ENTRY_TYPES.map((type) => [news.filter((entry) => entry.type === type).length, type] as const);
  const what = counts.flatMap(([count, type]) => (count === 0 ? [] : [pluralize(count, type)])).join(', ');
  const from = [...new Set(news.map(({ origin }) => origin))].sort().join(', ');
  return ['', withCure('New from others since yesterday:', '  ctx list --hub'), `  ${what} of ${from}`];
}

/** Like git's status: as whom, whether the hub answers, and what somebody may have to do. */
function asBriefText({ connection, changes, waiting, rejected, hub }: State): string[] {
  const { project, client, hub_addr } = connection;
  const isAway = hub instanceof HubError;
  const { changed, contested, removed, behind, conflicts } = changes;
  const open = [waiting, rejected, changed, contested, removed, behind, conflicts].some((each) => each.length > 0);
  const state = isAway ? 'not connected' : open || isRestored(hub) ? 'connected' : 'up to date';
  const why = isAway ? [sanitizeLine(hub.message)] : isRestored(hub) ? ['The hub was restored: run "ctx sync".'] : [];
  const sent = waiting.map(({ type, id, content }) => ({ type, id, title: getTitle(content) }));
  return [
    `${project} at ${isAway ? hub_addr : hub.address}, as ${client}: ${state}`,
    ...why,
    ...formatChangeLines(changes),
    ...section(withCure('Waiting for the hub:', 'ctx sync'), sent),
    ...rejected.flatMap(({ entry, error }) => ['', `Refused: ${entry.id}: ${error.message}`]),
  ];
}

async function status({ json, brief }: JsonFlag & { readonly brief?: boolean }, context: CommandContext) {
  const state = await stateOf(context, brief === true);
  const write = (lines: readonly string[]): void => context.io.stdout(`${lines.join('\n')}\n`);
  if (json === true) context.io.stdout(formatJsonOutput('connection_status', asJson(state)));
  else if (brief === true) write([...asBriefText(state), ...(await newsLines(context))]);
  else write(asText(state));
  context.exit.code = state.hub instanceof HubError ? state.hub.codeInfo.exit : 0;
}

export function addConnectionStatusCommand(connection: Command, context: CommandContext): void {
  const example = '\nExample:\n  $ ctx connection status --json\n';
  addCommand(connection, 'status', 'show the connection, or the step at which it fails', example)
    .option('--json', 'print one line of JSON')
    .addOption(new Option('--brief').hideHelp())
    .action((flags: JsonFlag) => status(flags, context));
}
