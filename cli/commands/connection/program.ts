/** `ctx connection …`: all commands about the connection of a project. */
import path from 'node:path';
import type { Command } from 'commander';
import { disconnect } from '../../../core/client/cache/cache-lifecycle';
import {
  findPreviousFolder,
  createNotConnectedError,
  readConnection,
  requireConnection,
} from '../../../core/client/state/connection-file';
import { migrateMovedProject } from '../../../core/client/setup/moved-project';
import { Journal } from '../../../core/client/cache/journal';
import { recordJournal } from '../../../core/client/cache/journal-list';
import { SyncClient } from '../../../core/client/cache/sync-client';
import { createProgram } from '../../../core/command-line/program';
import { type StoredEntry, getTitle } from '../../../core/entry/entry';
import { ERROR_CODE_INFO, HubError, onHubError } from '../../../core/base/errors';
import { toSingleLine } from '../../../core/entry/untrusted-text';
import type { SyncSnapshot } from '../../../core/sync/sync-state';
import { parseToken } from '../../../core/protocol/token';
import {
  addCommand,
  printResult,
  isClockSkewed,
  formatJsonOutput,
  type JsonFlag,
  sanitizeLine,
} from '../../common/output';
import { syncOnce } from '../../common/hub-operations';
import { type CommandContext, requireCurrentProject } from '../command-context';
import { addPublishCommand } from './publish';
import { addRegisterCommand } from './register';
import { addConnectionStatusCommand } from './status';
import { addSubscribeCommands } from './subscription';

/** Receives new entries and sends waiting ones, once. */
async function sync(flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  await requireConnection(paths, io.env);
  const { received, shared, snapshot } = await syncOnce(paths.root, io, io.signal);
  // The reason was already printed, and waiting entries were sent.
  if (snapshot.waitsForApproval === true) {
    const what = `Nothing was read: ${shared} sent, and the operator has not approved this client yet.`;
    throw new HubError('forbidden', what);
  }
  const { cursor, outbox: waiting } = snapshot;
  const sequence = cursor?.sequence ?? 0;
  // The entries that are still waiting were reported with the reason when the hub refused them.
  if (waiting > 0) context.exit.code = ERROR_CODE_INFO.not_shared.exit;
  const text = `Up to date at #${sequence}: ${received} received, ${shared} sent\n`;
  printResult(flags, io, 'synced', { received, shared, sequence, waiting }, text);
}

/** Keeps the connection of a project whose folder was moved or copied. */
async function move(flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const isConnected = (await readConnection(paths, io.env)) !== undefined;
  const earlier = isConnected ? undefined : await findPreviousFolder(paths, io.env);
  if (!isConnected && earlier === undefined) throw await createNotConnectedError(paths, io.env);
  const taken = earlier && (await migrateMovedProject(earlier, io.env));
  const text = taken
    ? `Project ${taken.project} is now connected to ${sanitizeLine(taken.hub_addr)} from here\n`
    : 'The project is already connected here\n';
  printResult(flags, io, 'connection_moved', { moved: taken !== undefined, from: earlier?.place ?? null }, text);
}

/** Deletes this machine's token and the project's copies of received entries. Waiting and shared entries stay. */
async function unregister(flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const connection = await readConnection(paths, io.env).catch(onHubError(() => undefined, 'config'));
  const removed = await disconnect(paths, io.env);
  const clientId = connection && parseToken(connection.token)?.id;
  const text = removed ? 'The project is no longer connected\n' : 'The project was not connected\n';
  printResult(flags, io, 'unregistered', { removed, client_id: clientId ?? null }, text);
  if (clientId === undefined) return;
  io.stderr(`Its token is still valid on the hub. The operator can revoke it: ctx hub client revoke ${clientId}\n`);
}

interface ListenFlags extends JsonFlag {
  readonly journal?: string;
}

/** Says that it is connected only once, until something else happens. Every failed attempt is reported. */
function phaseReport(say: (message: string) => void): (snapshot: SyncSnapshot) => void {
  let isLive = false;
  return ({ phase, address, cursor, retryInMs, lastError, waitsForApproval }) => {
    if (phase === 'live' && !isLive) {
      const place = waitsForApproval === true ? '' : `, up to date at #${cursor?.sequence ?? 0}`;
      say(`Connected to ${address ?? '?'}${place}.`);
    }
    if (phase === 'waiting')
      say(`${lastError?.message ?? 'The connection was lost.'} Next attempt in ${retryInMs ?? 0} ms.`);
    if (phase === 'live' || phase === 'waiting') isLive = phase === 'live';
  };
}

/** How much later the entry was written than the hub received it, if one of their clocks is wrong. */
function skewOf({ timestamp, received_at }: StoredEntry): number {
  const skewMs = Date.parse(timestamp) - Date.parse(received_at);
  return isClockSkewed(skewMs) ? skewMs : 0;
}

function entryLine(entry: StoredEntry): string {
  const { sequence, type, origin, client, content } = entry;
  const skewMs = skewOf(entry);
  const minutes = Math.round(Math.abs(skewMs) / 60_000);
  const note = skewMs === 0 ? '' : ` [timestamp ${minutes} min ${skewMs > 0 ? 'after' : 'before'} the hub's clock]`;
  return `#${sequence} ${type} from ${origin} (${client})${note}: ${toSingleLine(getTitle(content))}\n`;
}

function entryJson(entry: StoredEntry): string {
  const skewMs = skewOf(entry);
  return formatJsonOutput('received', { ...entry, ...(skewMs === 0 ? {} : { clock_skew_ms: skewMs }) });
}

/** Stays connected, mirrors new entries and sends waiting ones, until a signal ends it or the hub refuses it. */
async function listen({ json, journal: file }: ListenFlags, context: CommandContext): Promise<void> {
  const { io } = context;
  const { root: projectDir } = requireCurrentProject(context);
  await requireConnection(requireCurrentProject(context), io.env);
  if (file !== undefined) await recordJournal(io.env, path.resolve(io.cwd, file));
  const journal = file === undefined ? undefined : await Journal.open(path.resolve(io.cwd, file));
  const say = (message: string): void => io.stderr(`${message}\n`);
  const report = phaseReport(say);
  try {
    const error = await new Promise<HubError | undefined>((resolve) => {
      const client = new SyncClient({
        projectDir,
        env: io.env,
        journal,
        log: say,
        onChange: (snapshot) => {
          report(snapshot);
          if (snapshot.phase === 'stopped') void client.close().then(() => resolve(snapshot.lastError));
        },
        onEntries: (entries) => io.stdout(entries.map(json === true ? entryJson : entryLine).join('')),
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
  $ ctx connection listen --journal /srv/ctx/journal.jsonl      keep a copy, for "ctx hub import"
`;

const SYNC_HELP = `
Exit code 75: ctx received all entries, but could not send yours, because the hub accepts none at the moment.

Example:
  $ ctx connection sync
`;

export function createConnectionProgram(context: CommandContext): Command {
  const about = 'Connect this project to a hub, share entries and receive those of other projects.';
  const connection = createProgram('ctx connection', about, context.io);
  const addSimple = (name: string, what: string, help: string, run: typeof sync): void => {
    const command = addCommand(connection, name, what, help).option('--json', 'print one line of JSON');
    command.action((flags: JsonFlag) => run(flags, context));
  };
  addRegisterCommand(connection, context);
  addSubscribeCommands(connection, context);
  addPublishCommand(connection, context);
  addSimple('sync', 'receive new entries and send yours, once', SYNC_HELP, sync);
  addCommand(connection, 'listen', 'receive and send entries until you stop it', LISTEN_HELP)
    .option('--json', 'print one line of JSON per entry')
    .option('--journal <file>', 'also append every entry, of any type and project, to this file')
    .action((flags: ListenFlags) => listen(flags, context));
  addConnectionStatusCommand(connection, context);
  const moving = '\nExample:\n  $ mv shop store && cd store && ctx connection move\n';
  addSimple('move', "keep the connection after you moved or copied the project's folder", moving, move);
  const leaving = '\nExample:\n  $ ctx connection unregister\n';
  addSimple('unregister', 'disconnect this project, and delete its token from this machine', leaving, unregister);
  return connection;
}
