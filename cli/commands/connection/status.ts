/**
 * `ctx status`, which shows the entries that need attention, and `ctx connection status`, which shows connection
 * details.
 */

import type { Command } from 'commander';
import { HubError, onHubError } from '../../../core/base/errors';
import { REQUEST_TIMEOUT_MS } from '../../../core/base/limits';
import type { ProgramIo } from '../../../core/base/program-io';
import { loadLastSync } from '../../../core/client/cache/not-modified-check';
import { readCursor, readSyncProgress } from '../../../core/client/cache/project-cache';
import { fetchWithheldRules } from '../../../core/client/follow/withheld-rules';
import type { OwnDraft } from '../../../core/client/operations/checkout';
import { promoteDrafts } from '../../../core/client/operations/promote-drafts';
import { mayHaveDropped, readVersionNames, viewOutbox } from '../../../core/client/outbox/outbox-view';
import { describeUnreadEntryFiles } from '../../../core/client/project/entry-files';
import { requireHubProject } from '../../../core/client/setup/reader-project';
import { isExposed, isLeftToMirror, needsUserAction } from '../../../core/client/share-states/project-item';
import { type ProjectStates, usesRules } from '../../../core/client/share-states/project-states';
import { readUnsettledStates, readVersionsWithoutTexts } from '../../../core/client/share-states/unsettled-states';
import { type Connection, getClientId, requireConnection } from '../../../core/client/state/connection-file';
import { ensureHubFolder, type HubFolder } from '../../../core/client/state/hub-folder';
import { openProjectSession } from '../../../core/client/transport/address-failover';
import { withSession } from '../../../core/client/transport/hub-session';
import type { StaleSource } from '../../../core/integrations/import/stale-source';
import { askAfresh } from '../../../core/machine/git/answers';
import { findBranchProblem, formatBranchProblem } from '../../../core/machine/git/branch-problems';
import { getTitle } from '../../../core/model/entry/entry';
import { describeMirrorState } from '../../../core/model/entry/mirror-notes';
import { toTitleLine, formatAuthor } from '../../../core/model/entry/untrusted-text';
import { chooseWording } from '../../../core/model/entry/wording';
import { capitalize } from '../../../core/model/fields/labels';
import { describeHiddenUpdate } from '../../../core/model/protocol/hide-messages';
import type { Cursor } from '../../../core/model/protocol/log-line';
import type { MirrorInfo } from '../../../core/model/protocol/mirror';
import { formatReadLimits, formatPendingApproval } from '../../../core/model/protocol/read-access';
import { LEADERLESS_WARNING } from '../../../core/model/sync/sync-state';
import { toCheckoutOptions } from '../../common/checkout-options';
import { withGitMemory } from '../../common/git-memory';
import type { trySync } from '../../common/hub-operations';
import { openCommandCheckout } from '../../common/open-checkout';
import {
  addCommand,
  formatJsonOutput,
  type JsonFlag,
  createNoticePrinter,
  pluralize,
  sanitizeLine,
} from '../../common/output';
import { explainWorktreeName } from '../../common/worktree-name';
import { probeHub, type HubProbe } from '../../doctor/hub-checks';
import { findStaleSources, omitRecords, omitStaleImports } from '../../import/stale-imports';
import type { CommandContext } from '../common/command-context';
import { SUMMARIES } from '../common/summaries';
import {
  changesToJson,
  checkDraftLabels,
  formatChangeLines,
  formatDrafts,
  formatHeading,
  formatSection,
  formatStaleImports,
  leftOutSectionsToJson,
  statesToJson,
} from './change-report';
import { describeClone } from './clone-status';
import { warnAboutNestedProjects } from './nested-projects';
import { showRecordStatus } from './record-status';
import { collectNews, formatNews, newsToJson } from './status-news';
import { formatSubscription } from './subscription';

const SYNC_TIMEOUT_MS = 1_000;

/** Leaves out the changes that the hub's mirror publishes after a merge, unless some sections would be left out. */
const omitLeftToMirror = (states: ProjectStates, drafts: readonly OwnDraft[]): ProjectStates => ({
  ...states,
  items: states.items.filter((item) => !isLeftToMirror(item, drafts) || item.leftOutSections !== undefined),
});

/**
 * Syncs, unless neither the hub nor the project's files have changed since the last sync. A sync is worth skipping,
 * because it reads the whole ledger (this machine's list of which of the project's entries are on the hub).
 */
async function receiveUnlessCurrent(
  folder: HubFolder,
  connection: Connection,
  { hello }: HubProbe,
  io: ProgramIo,
): ReturnType<typeof trySync> {
  // The sync reports an unusable cache.
  const lastSync = await loadLastSync(folder, io.env, connection, createNoticePrinter(io)).catch(() => undefined);
  if (await lastSync?.isCurrentAt(hello)) return {};
  const operations = await import('../../common/hub-operations');
  const receive = () => operations.trySync(folder.project.root, io, SYNC_TIMEOUT_MS, true);
  return lastSync?.record(receive) ?? receive();
}

/**
 * Collects the data for both status commands.
 * @param isBrief true for `ctx status`, which syncs before it compares entries
 */
async function collectStatus(
  io: ProgramIo,
  { isBrief, isText }: Readonly<Record<'isBrief' | 'isText', boolean>>,
  staleImports: readonly StaleSource[],
) {
  const { env, signal, askGit = askAfresh } = io;
  const paths = await requireHubProject(io.cwd, env);
  const connection = await requireConnection(paths, env);
  for (const message of await describeUnreadEntryFiles(paths)) createNoticePrinter(io)(message);
  const nameWarning = explainWorktreeName(paths, connection.project);
  if (nameWarning !== undefined) createNoticePrinter(io)(`${nameWarning.problem} ${nameWarning.advice}`);

  // Contact the hub. If that fails, `hub` is the error.
  const folder = { ...ensureHubFolder(paths, env), askGit };
  const outbox = viewOutbox(folder);
  const cursor = await readCursor(paths, env);
  const sessionPromise = openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal);
  const probeResult = await withSession(sessionPromise, (session) => probeHub(session, cursor)).catch(
    onHubError((error) => error),
  );
  // The check of the hub's history can fail too. `diverged` means that the hub answered, but was restored from a
  // backup.
  const history = 'history' in probeResult ? probeResult.history : undefined;
  const wasProbeInterrupted = history instanceof HubError && history.code !== 'diverged';
  const hub = wasProbeInterrupted ? history : probeResult;
  const isOnline = !(hub instanceof HubError);

  const readStates = (): Promise<ProjectStates> => readUnsettledStates(folder, connection.project);
  const hasUnsharedEntries = async () => (await readStates()).items.some(({ state }) => state === 'local');
  // Sync, because a teammate or CI job may already have shared these changes. `ctx connection status` does so only on a
  // machine that has never synced, where entries that the hub has would look as if they were never shared.
  const needsFreshHistory = isBrief || (cursor === undefined && (await hasUnsharedEntries()));
  const shouldSync = needsFreshHistory && isOnline && !isRestored(hub);
  const syncResult = shouldSync ? await receiveUnlessCurrent(folder, connection, hub, io) : undefined;
  if (syncResult?.failure !== undefined) createNoticePrinter(io)(syncResult.failure);
  // A timeout doesn't matter if there was nothing to receive.
  const isHarmlessTimeout = syncResult?.isTimeout === true && isOnline && getLag(hub, cursor) === 0;

  // Bring the rules and the drafts up to date.
  const readVersions = () => readVersionsWithoutTexts(folder, connection.project);
  if (isBrief && isOnline && (await usesRules(folder, await readVersions()))) {
    for (const { message } of await fetchWithheldRules({ paths, env, signal })) createNoticePrinter(io)(message);
  }
  const isCurrent = syncResult !== undefined && syncResult.failure === undefined;
  if (isCurrent) await promoteDrafts(paths, toCheckoutOptions(io, 'ctx'));

  // Read what there is to report. `held` has the entries whose merged text the mirror hasn't published.
  const isMirrored = isOnline ? hub.hello.mirrored === true : connection.mirrored === true;
  const { mirrors = [], hidden_updates: hiddenUpdates } =
    isOnline && !(hub.status instanceof HubError) ? hub.status : {};
  const syncProgress = isMirrored ? await readSyncProgress(paths, env) : undefined;
  const { held = {} } = syncProgress ?? {};
  const pendingEntries = await outbox.listPending();
  const rejections = await outbox.listRejected();
  const checkout = await openCommandCheckout(paths, io);
  const ownDrafts = await checkout.listOwnDrafts();
  const states = await readStates();
  const drafts = await checkDraftLabels(ownDrafts, states.items, checkout.catalog);
  // Scripts may look for a version's ID, so only a terminal gets its entry's name.
  const needsNames = io.stdoutIsTty && isText && pendingEntries.length + rejections.length > 0;
  return {
    wording: chooseWording(io),
    names: needsNames ? await readVersionNames(folder) : undefined,
    unpublishedCount: Object.keys(held).filter((key) => key.startsWith(`${connection.project}/`)).length,
    drafts,
    connection,
    cursor,
    hub,
    /** Whether new entries could not be received or stored. */
    isSyncIncomplete: syncResult?.failure !== undefined && !isHarmlessTimeout,
    pendingEntries,
    rejections,
    states: omitLeftToMirror(states, drafts),
    hiddenUpdates,
    mirror: mirrors.find(({ project }) => project === connection.project),
    staleImports: omitRecords(staleImports, isMirrored),
    news: await collectNews(paths, { isOnline, mayHaveDropped: mayHaveDropped(await readVersions()), isText }, io),
    /** The number of outbox lines that weren't signed with this user's key. */
    unverifiedCount: (await outbox.listUnverifiedLines()).length,
  };
}

type ProjectStatus = Awaited<ReturnType<typeof collectStatus>>;

const isRestored = ({ history }: HubProbe): boolean => history instanceof HubError;
const getLag = ({ hello }: HubProbe, cursor: Cursor | undefined): number =>
  Math.max(0, hello.head.sequence - (cursor?.sequence ?? 0));
const getHubProblems = ({ status }: HubProbe): readonly string[] => (status instanceof HubError ? [] : status.problems);

function hubToJson(hub: ProjectStatus['hub']): object {
  if (hub instanceof HubError) return { reached: false, step: hub.step ?? null, code: hub.code, reason: hub.message };
  const { hub: id, role, head, access = {} } = hub.hello;
  const history = isRestored(hub) ? 'another' : hub.history;
  return { reached: true, id, role, head, history, access, problems: getHubProblems(hub) };
}

function statusToJson({
  hiddenUpdates,
  mirror,
  drafts,
  connection,
  cursor,
  pendingEntries,
  states,
  staleImports,
  unverifiedCount,
  rejections,
  hub,
  news,
}: ProjectStatus): object {
  const { project, client, hub_addr, hub_id, types = 'all', origins = 'all', days = 'all', peers = [] } = connection;
  const isOffline = hub instanceof HubError;
  const leftOutSections = leftOutSectionsToJson(states);
  return {
    project,
    client,
    address: isOffline ? hub_addr : hub.address,
    peers,
    mirror,
    types,
    from: origins,
    days,
    cursor: cursor ?? null,
    outbox: pendingEntries.length,
    changes: changesToJson(states.items),
    states: statesToJson(states),
    left_out_sections: leftOutSections.length === 0 ? undefined : leftOutSections,
    drafts: drafts.map(({ id, type, title, number, branch, isReworded, expired, withdrawn, abandoned }) => ({
      id,
      type,
      title,
      number,
      branch,
      reworded: isReworded,
      expired,
      withdrawn,
      abandoned,
    })),
    stale_imports: staleImports,
    outbox_unreadable: unverifiedCount,
    rejected: rejections.map(({ entry, error, at: rejectedAt }) => ({
      id: entry.id,
      code: error.code,
      reason: error.message,
      at: rejectedAt,
    })),
    ...newsToJson(news),
    hidden_updates: hiddenUpdates,
    known_hub: hub_id,
    hub: hubToJson(hub),
    ...(isOffline ? {} : { lag: getLag(hub, cursor) }),
  };
}

const formatPosition = (cursor: Cursor | undefined): string =>
  cursor === undefined ? '#0 (nothing yet)' : `#${cursor.sequence} (${cursor.digest})`;

function formatHubLines({ connection, cursor, hub }: ProjectStatus): string[] {
  if (hub instanceof HubError) return [`Hub:      unreachable (${hub.step ?? hub.code}): ${hub.message}`];
  const { role, hub: id, head, access = {} } = hub.hello;
  const limits = formatReadLimits(access);
  const limitsText = limits === '' ? '' : `limited by the operator to ${sanitizeLine(limits)}`;
  const accessText = access.pending === true ? formatPendingApproval(getClientId(connection)) : limitsText;
  const lastSyncText = `last synced with hub ${connection.hub_id} at ${formatPosition(cursor)}`;

  const lines = [
    `Hub:      ${hub.address}, ${role}, id ${sanitizeLine(id)}`,
    `Hub at:   ${formatPosition(head)}`,
    `Lag:      ${getLag(hub, cursor)}`,
  ];
  if (accessText !== '') lines.push(`Access:   ${accessText}`);
  for (const problem of getHubProblems(hub)) lines.push(`Problem:  the hub reports: ${sanitizeLine(problem)}`);
  if (isRestored(hub))
    lines.push(`History:  the hub was restored (${lastSyncText}). Run "ctx sync" to download its entries again.`);
  return lines;
}

function formatDetails(status: ProjectStatus): string[] {
  const { connection, cursor, pendingEntries, states, unverifiedCount, rejections, wording, names } = status;
  const unverifiedText =
    unverifiedCount === 0 ? '' : `, plus ${pluralize(unverifiedCount, 'unverified line')} that ctx won't send`;

  const lines = [
    `Project:  ${connection.project || 'none'} as ${formatAuthor(connection.client)}`,
    `Address:  ${[connection.hub_addr, ...(connection.peers ?? [])].join(', ')}`,
    `Receives: ${formatSubscription(connection)}`,
    ...formatHubLines(status),
  ];
  if (status.mirror !== undefined) lines.push(`Source:   ${describeMirrorState(status.mirror)}`);

  const outboxText = pendingEntries.length === 0 ? 'empty' : `${pendingEntries.length} ${wording.queued}`;
  const isCaughtUp = !(status.hub instanceof HubError) && getLag(status.hub, cursor) === 0;
  return [
    ...lines,
    `Local at: ${formatPosition(cursor)}`,
    `Outbox:   ${outboxText}${unverifiedText}`,
    ...rejections.map(
      ({ entry, error }) => `Rejected: ${names?.getName(entry) ?? entry.id} (${error.code}): ${error.message}`,
    ),
    ...formatStaleImports(status.staleImports),
    ...formatChangeLines(states, wording, isCaughtUp),
  ];
}

function formatMirrorLines(mirror: MirrorInfo, unpublishedCount: number): string[] {
  const lines = [`This project is ${describeMirrorState(mirror)}.`];
  if (mirror.stale) lines.push('Readers may lack what was merged. An operator can see why: ctx hub mirror');
  if (unpublishedCount > 0) {
    lines.push(
      `The hub hasn't published what was merged for ${pluralize(unpublishedCount, 'entry', 'entries')}. An operator can see why: ctx hub mirror`,
    );
  }
  return lines;
}

/** Whether anything keeps the project from being called up to date. */
function hasOpenItems(status: ProjectStatus): boolean {
  const { states, drafts, news } = status;
  const itemsNeedingAction = states.items.filter(
    (item) => !['shared', 'local', 'retracted'].includes(item.state) && needsUserAction(item),
  );
  const staleDrafts = drafts.filter(({ isReworded, abandoned }) => isReworded || abandoned !== undefined);
  const editsWithLeftOutSections = states.items.filter(
    ({ hasUnsharedEdit, leftOutSections }) => hasUnsharedEdit && leftOutSections !== undefined,
  );

  const lists = [
    status.pendingEntries,
    status.rejections,
    itemsNeedingAction,
    staleDrafts,
    states.conflicts,
    states.blockedItems.filter(isExposed),
    editsWithLeftOutSections,
    status.staleImports,
    news.flags,
    news.dropped,
    news.outdatedSources,
  ];
  const hasMirrorProblem = status.mirror?.stale === true || status.unpublishedCount > 0;
  return lists.some((items) => items.length > 0) || hasMirrorProblem;
}

/**
 * Formats a summary in the style of `git status`: the client, the connection state and the entries that need attention.
 */
function formatSummary(status: ProjectStatus, cloneLines: readonly string[] | undefined): string[] {
  const { connection, hub, isSyncIncomplete, mirror, unpublishedCount, wording, names } = status;
  const { drafts, states, staleImports, pendingEntries, rejections, news } = status;
  const { project, client, hub_addr } = connection;
  const isOffline = hub instanceof HubError;
  const needsAttention = hasOpenItems(status);

  const isLeaderless = !isOffline && hub.hello.leaderless === true;
  let connectionLabel = needsAttention ? 'connected' : 'up to date';
  const explanationLines: string[] = [];
  if (isOffline) {
    connectionLabel = wording.offline;
    explanationLines.push(sanitizeLine(hub.message));
    if (needsAttention) explanationLines.push('The states below are as of the last sync.');
  } else if (isRestored(hub)) {
    connectionLabel = 'connected';
    explanationLines.push('The hub was restored. Run "ctx sync".');
  } else if (isSyncIncomplete || isLeaderless) {
    connectionLabel = 'connected, but not synced';
  }

  const readerLabel = cloneLines === undefined ? 'Outside a project, reading the hub' : 'Reading the hub';
  const headerLines = [
    `${project || readerLabel} at ${isOffline ? hub_addr : hub.address}, as ${formatAuthor(client)}: ${connectionLabel}`,
    ...explanationLines,
    ...(cloneLines ?? []),
  ];
  if (mirror !== undefined) headerLines.push(...formatMirrorLines(mirror, unpublishedCount));
  if (isLeaderless) headerLines.push(LEADERLESS_WARNING);

  const pendingRows = pendingEntries.map(({ type, id, content }) => ({
    type,
    id,
    title: getTitle(content),
    number: names?.findNumber(id),
  }));
  return [
    ...headerLines,
    ...formatStaleImports(staleImports),
    ...formatChangeLines(states, wording, !isOffline && !isSyncIncomplete),
    ...formatDrafts(drafts, wording),
    ...formatSection(formatHeading(`${capitalize(wording.queued)}:`, 'ctx sync'), pendingRows),
    ...rejections.flatMap(({ entry, error }) => [
      '',
      `Rejected: ${names?.getName(entry) ?? entry.id}, "${toTitleLine(getTitle(entry.content))}": ${error.message}`,
    ]),
    ...(status.hiddenUpdates ?? []).flatMap((update) => ['', describeHiddenUpdate(update)]),
    ...formatNews(news, wording),
  ];
}

async function showStatus({ json }: JsonFlag, context: CommandContext, { isBrief = false } = {}): Promise<void> {
  const io = withGitMemory(context.io);
  const printLines = (lines: readonly string[]): void => io.stdout(`${lines.join('\n')}\n`);
  if (isBrief) await warnAboutNestedProjects('status', io);
  if (isBrief && (await showRecordStatus(json === true, io))) return;

  const paths = await requireHubProject(io.cwd, io.env);
  const staleImports = await findStaleSources(paths, io.signal);
  const cloneLines = isBrief && json !== true ? await describeClone(paths, io) : undefined;
  const form = { isBrief, isText: json !== true };
  const status = await collectStatus(io, form, staleImports).catch((error: unknown) => {
    for (const line of cloneLines ?? []) printLines([line]);
    // Imports don't need a hub, so report them even if the project isn't connected.
    if (json !== true && staleImports.length > 0) printLines(formatStaleImports(staleImports).slice(1));
    throw error;
  });

  const displayState = { ...status, states: await omitStaleImports(paths, status.states, staleImports) };
  if (json === true) io.stdout(formatJsonOutput('connection_status', statusToJson(status)));
  else if (isBrief) printLines(formatSummary(displayState, cloneLines));
  else printLines(formatDetails(displayState));

  const hasDraftsWithoutMirror = status.drafts.length > 0 && status.mirror === undefined;
  const branchProblem = hasDraftsWithoutMirror ? await findBranchProblem(paths.root, io.askGit) : undefined;
  if (branchProblem !== undefined) createNoticePrinter(io)(formatBranchProblem(branchProblem));
  // A repository that was never connected doesn't depend on the hub that its user happens to run.
  if (status.connection.own_hub === true && cloneLines !== undefined) return;
  context.exit.code = status.hub instanceof HubError ? status.hub.codeInfo.exit : 0;
}

const STATUS_HELP = `
Lists your drafts, entries that are queued, rejected, edited, behind, deleted,
never shared or flagged, and followed rules that are behind, with the command to
run for each. To read what is new, run "ctx feed". For connection details, run
"ctx connection status".

Example:
  $ ctx status`;

export function addStatusCommand(program: Command, context: CommandContext): void {
  addCommand(program, 'status', SUMMARIES.status, STATUS_HELP)
    .option('--json', 'Print the result as JSON')
    .action((flags: JsonFlag) => showStatus(flags, context, { isBrief: true }));
}

export function addConnectionStatusCommand(connectionCommand: Command, context: CommandContext): void {
  const example = '\nExample:\n  $ ctx connection status --json';
  addCommand(connectionCommand, 'status', 'Show connection details and diagnose connection errors', example)
    .option('--json', 'Print the result as JSON')
    .action((flags: JsonFlag) => showStatus(flags, context));
}
