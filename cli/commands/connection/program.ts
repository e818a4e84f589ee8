/** `ctx connection` and its subcommands, along with their top-level forms such as `ctx share` and `ctx sync`. */

import path from 'node:path';
import type { Command } from 'commander';
import { ERROR_CODE_INFO, HubError, onHubError } from '../../../core/base/errors';
import { disconnect } from '../../../core/client/cache/cache-lifecycle';
import { Journal } from '../../../core/client/cache/journal';
import { recordJournal } from '../../../core/client/cache/journal-list';
import { SyncClient } from '../../../core/client/cache/sync-client';
import { promoteDrafts } from '../../../core/client/operations/promote-drafts';
import { migrateMovedProject } from '../../../core/client/setup/moved-project';
import { requireHubProject, resolveReaderProject } from '../../../core/client/setup/reader-project';
import {
  findPreviousFolder,
  createNotConnectedError,
  readConnection,
  requireConnection,
} from '../../../core/client/state/connection-file';
import { groupCommands } from '../../../core/machine/command-line/program';
import { getClockSkewMs } from '../../../core/model/entry/clock-skew';
import { type StoredEntry, getTitle } from '../../../core/model/entry/entry';
import { formatAuthor, toTitleLine } from '../../../core/model/entry/untrusted-text';
import { chooseWording } from '../../../core/model/entry/wording';
import { parseToken } from '../../../core/model/protocol/token';
import { LEADERLESS_WARNING, type SyncSnapshot } from '../../../core/model/sync/sync-state';
import { toCheckoutOptions } from '../../common/checkout-options';
import { formatHideNotices, takeHideNotices } from '../../common/hide-report';
import { syncOnce, trySync } from '../../common/hub-operations';
import { openCommandCheckout, sendFromWorktrees } from '../../common/open-checkout';
import { addCommand, printResult, formatJsonOutput, type JsonFlag, sanitizeLine } from '../../common/output';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import { formatMergedDrafts } from '../common/share-report';
import { findDroppedEntries, formatDroppedEntries } from './dropped-entries';
import { addGuideSearchCommand } from './guide-search';
import { warnAboutNestedProjects } from './nested-projects';
import { findWaitingFolders, formatWaitingFolders } from './other-folders';
import { addRegisterCommand } from './register';
import { addSemanticSearchCommand } from './semantic-search';
import { addShareCommand } from './share';
import { addConnectionStatusCommand } from './status';
import { addSubscribeCommands } from './subscription';
import { summarizeUnshared } from './unshared-summary';

/** Syncs once: sends pending entries and receives new ones. */
async function runSync(flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  await warnAboutNestedProjects('sync', io);
  const paths = await requireHubProject(io.cwd, io.env);
  const readerPaths = await resolveReaderProject(paths, io.env);

  // A project that isn't connected can still read a hub, so receive for it. The command fails afterward, because it
  // can't send.
  if (readerPaths !== paths && (await trySync(readerPaths.root, io)).failure === undefined)
    io.stderr("Received the hub's entries, but nothing can be sent from here.\n");
  await requireConnection(paths, io.env);

  const worktrees = await sendFromWorktrees(await openCommandCheckout(paths, io), io);
  const { received: receivedCount, shared: sharedFromHereCount, snapshot } = await syncOnce(paths.root, io);
  const sharedCount = sharedFromHereCount + worktrees.sharedCount;
  // The sync has already sent the pending entries and explained why this client can't receive entries yet.
  if (snapshot.isAwaitingApproval === true) {
    const message = `Nothing received, ${sharedCount} sent. An operator has not approved this client yet.`;
    throw new HubError('forbidden', message);
  }

  const { cursor, isLeaderless = false, outboxError } = snapshot;
  const pendingCount = snapshot.outbox + worktrees.pendingCount;
  const sequence = cursor?.sequence ?? 0;
  // If entries are still pending, the sync has already printed the reason.
  if (pendingCount > 0) context.exit.code = ERROR_CODE_INFO.not_shared.exit;

  const mergedDrafts = await promoteDrafts(paths, toCheckoutOptions(io, 'ctx'), { isForced: true });
  const { editCount, text: unsharedText } = await summarizeUnshared(paths, io, false);
  const dropped = await findDroppedEntries(paths, io.env);
  const marksAs = flags.json === true ? undefined : 'announced';
  const hidden = await takeHideNotices(paths, io.env, { until: 'announced', marksAs });
  const noticeText = [...formatDroppedEntries(dropped), ...formatHideNotices(hidden)]
    .map((line) => `${line}\n`)
    .join('');

  const mayBeBehind = isLeaderless || outboxError?.code === 'no_leader';
  if (mayBeBehind) io.stderr(`ctx: warning: ${LEADERLESS_WARNING}\n`);

  const otherFolders = await findWaitingFolders(paths, io.env);
  const headline = `${mayBeBehind ? 'Synced to' : 'Up to date at'} #${sequence}: ${receivedCount} received, ${sharedCount} sent\n`;
  const otherFoldersText = [...formatWaitingFolders(otherFolders, chooseWording(io)), ''].join('\n');
  const text = headline + formatMergedDrafts(mergedDrafts, io) + unsharedText + noticeText + otherFoldersText;
  const fields = {
    received: receivedCount,
    shared: sharedCount,
    sequence,
    waiting: pendingCount,
    unshared_edits: editCount,
    merged_drafts: mergedDrafts.length,
    ...(dropped.length > 0 && { dropped }),
    ...(hidden.length > 0 && { hidden }),
    other_folders: otherFolders,
    ...(mayBeBehind && { leaderless: true }),
  };
  printResult(flags, io, 'synced', fields, text);
}

/** Migrates a project's connection after its directory has been moved or copied. */
async function runMove(flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const isConnected = (await readConnection(paths, io.env)) !== undefined;
  const previousFolder = isConnected ? undefined : await findPreviousFolder(paths, io.env);
  if (!isConnected && previousFolder === undefined) throw await createNotConnectedError(paths, io.env);

  const migratedConnection = previousFolder && (await migrateMovedProject(previousFolder, io.env));
  const text = migratedConnection
    ? `Project ${migratedConnection.project} is now connected to ${sanitizeLine(migratedConnection.hub_addr)} from this directory\n`
    : 'The project is already connected\n';
  const fields = { moved: migratedConnection !== undefined, from: previousFolder?.realRoot ?? null };
  printResult(flags, io, 'connection_moved', fields, text);
}

/** Deletes the project's token and its copies of received entries. Pending and shared entries are not affected. */
async function runUnregister(flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const connection = await readConnection(paths, io.env).catch(onHubError(() => undefined, 'config'));
  if (connection?.borrowed !== undefined) {
    const advice = `To disconnect both, run this command in ${sanitizeLine(connection.borrowed.from)}.`;
    throw new HubError('config', "This worktree uses its main checkout's connection.", { advice });
  }
  const wasRemoved = await disconnect(paths, io.env);
  const clientId = connection && parseToken(connection.token)?.id;
  const text = wasRemoved ? 'The project is no longer connected\n' : 'The project was not connected\n';
  printResult(flags, io, 'unregistered', { removed: wasRemoved, client_id: clientId ?? null }, text);
  if (clientId === undefined) return;
  io.stderr(`The token is still valid on the hub. An operator can revoke it: ctx hub client revoke ${clientId}\n`);
}

interface ListenFlags extends JsonFlag {
  readonly journal?: string;
}

/** Prints a message whenever a connection attempt fails or a connection is established. */
function createPhaseReporter(printMessage: (message: string) => void): (snapshot: SyncSnapshot) => void {
  /** The state that was last reported, while the client is connected. */
  let liveState: string | undefined;
  return ({ phase, address, cursor, retryInMs, lastError, isAwaitingApproval, isLeaderless = false }) => {
    const state = `${address ?? ''} ${isLeaderless}`;
    if (phase === 'live' && state !== liveState) {
      const positionText = isAwaitingApproval === true ? '' : `, up to date at #${cursor?.sequence ?? 0}`;
      const detail = isLeaderless
        ? ', which has no leader or has fallen behind. Looking for another node'
        : positionText;
      printMessage(`Connected to ${address ?? '?'}${detail}.`);
    }
    if (phase === 'waiting')
      printMessage(`${lastError?.message ?? 'The connection was lost.'} Next attempt in ${retryInMs ?? 0} ms.`);
    if (phase === 'live' || phase === 'waiting') liveState = phase === 'live' ? state : undefined;
  };
}

function formatEntryLine(entry: StoredEntry): string {
  const { sequence, type, origin, client, content } = entry;
  const skewMs = getClockSkewMs(entry);
  const skewMinutes = Math.round(Math.abs(skewMs) / 60_000);
  const skewText =
    skewMs === 0 ? '' : ` [timestamp ${skewMinutes} min ${skewMs > 0 ? 'after' : 'before'} the hub's clock]`;
  const title = toTitleLine(getTitle(content));
  return `#${sequence} ${type} from ${origin} (${formatAuthor(client)})${skewText}: ${title}\n`;
}

function formatEntryJson(entry: StoredEntry): string {
  const skewMs = getClockSkewMs(entry);
  return formatJsonOutput('received', { ...entry, ...(skewMs === 0 ? {} : { clock_skew_ms: skewMs }) });
}

/** Syncs continuously until the process is interrupted or the hub rejects the client. */
async function runListen({ json, journal: journalFile }: ListenFlags, context: CommandContext): Promise<void> {
  const { io } = context;
  const { root: projectDir } = requireCurrentProject(context);
  await requireConnection(requireCurrentProject(context), io.env);

  if (journalFile !== undefined) await recordJournal(io.env, path.resolve(io.cwd, journalFile));
  const journal = journalFile === undefined ? undefined : await Journal.open(path.resolve(io.cwd, journalFile));

  const printMessage = (message: string): void => io.stderr(`${message}\n`);
  const reportPhase = createPhaseReporter(printMessage);

  try {
    const error = await new Promise<HubError | undefined>((resolve) => {
      const client = new SyncClient({
        projectDir,
        env: io.env,
        journal,
        log: printMessage,
        wording: chooseWording(io),
        onChange: (snapshot) => {
          reportPhase(snapshot);
          if (snapshot.phase === 'stopped') void client.close().then(() => resolve(snapshot.lastError));
        },
        onEntries: (entries) => io.stdout(entries.map(json === true ? formatEntryJson : formatEntryLine).join('')),
      });

      const stop = (): void => void client.close().then(() => resolve(undefined));
      if (io.signal.aborted) stop();
      io.signal.addEventListener('abort', stop, { once: true });
      client.start();
    });
    if (io.signal.aborted || error === undefined) return;
    io.stderr(`ctx: ${error.message}\n`);
    context.exit.code = error.codeInfo.exit;
  } finally {
    await journal?.close();
  }
}

const LISTEN_HELP = `
Examples:
  $ ctx connection listen
  $ ctx connection listen --json | jq 'select(.type == "decision")'

  # Keep a journal that "ctx hub import" can read
  $ ctx connection listen --journal /srv/ctx/journal.jsonl`;

const SYNC_HELP = `
Exits with code 75 if receiving succeeded but your own entries are still queued
because the hub isn't accepting writes.

Example:
  $ ctx sync`;

const MOVE_HELP = '\nExample:\n  $ mv shop store\n  $ cd store\n  $ ctx connection move';

const UNREGISTER_HELP = `
Deletes the project's token and its copies of received entries from this
machine. Entries that you already shared stay on the hub.

Example:
  $ ctx connection unregister`;

export function addTo(program: Command, context: CommandContext): void {
  const addJsonCommand = (
    parent: Command,
    name: string,
    description: string,
    help: string,
    run: typeof runSync,
  ): void => {
    addCommand(parent, name, description, help)
      .option('--json', 'Print the result as JSON')
      .action((flags: JsonFlag) => run(flags, context));
  };

  const connectionCommand = program.command('connection').description("Manage this project's hub connection");
  // These commands work with or without the `connection` prefix. The help lists each of them only once.
  for (const parent of [program, connectionCommand]) {
    addRegisterCommand(parent, context);
    addShareCommand(parent, 'publish', context);
    addJsonCommand(parent, 'sync', 'Send and receive entries once', SYNC_HELP, runSync);
    addCommand(parent, 'listen', 'Send and receive entries until interrupted', LISTEN_HELP)
      .option('--json', 'Print one line of JSON per entry')
      .option('--journal <file>', 'Also append every entry to this file, regardless of subscriptions')
      .action((flags: ListenFlags) => runListen(flags, context));
  }

  addShareCommand(program, 'share', context);

  addConnectionStatusCommand(connectionCommand, context);
  addSubscribeCommands(connectionCommand, context);
  addGuideSearchCommand(connectionCommand, context);
  addSemanticSearchCommand(connectionCommand, context);
  addJsonCommand(connectionCommand, 'move', 'Reconnect after moving or copying the project', MOVE_HELP, runMove);
  addJsonCommand(
    connectionCommand,
    'unregister',
    'Disconnect this project from its hub',
    UNREGISTER_HELP,
    runUnregister,
  );

  groupCommands(connectionCommand, {
    Commands: [
      'register',
      'status',
      'subscribe',
      'unsubscribe',
      'guide-search',
      'semantic-search',
      'listen',
      'move',
      'unregister',
    ],
  });
}
