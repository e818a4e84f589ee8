/** `ctx connection publish` is safe to repeat, because the hub recognizes an entry by its id. */
import fsp from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Command } from 'commander';
import { v7 as uuid } from 'uuid';
import { startBackfill } from '../../../core/client/publish/backfill-marker';
import { requireConnection } from '../../../core/client/state/connection-file';
import { ensureHubFolder } from '../../../core/client/state/hub-folder';
import { withSession } from '../../../core/client/transport/hub-session';
import { openProjectSession } from '../../../core/client/transport/address-failover';
import { Outbox } from '../../../core/client/publish/outbox';
import { drainOutbox } from '../../../core/client/publish/outbox-sender';
import { type NamedEntry, findLocalChanges, type LocalChanges } from '../../../core/client/changes/local-changes';
import { toPublishedEntry, readLocalEntries, setLocalMetadata } from '../../../core/client/project/local-entries';
import { reviewProject } from '../../../core/client/query/review';
import { addToOutbox, shareEntries } from '../../../core/client/publish/share';
import { resolveCurrentVersion } from '../../../core/client/changes/version-base';
import { readVersions } from '../../../core/client/publish/entry-versions';
import { isDerivedId } from '../../../core/markdown/model';
import {
  checkPublishedEntry,
  parseEntryLines,
  isEntryId,
  normalizeContent,
  type PublishedEntry,
  getTitle,
} from '../../../core/entry/entry';
import { ERROR_CODE_INFO, HubError, onHubError } from '../../../core/base/errors';
import { REQUEST_TIMEOUT_MS } from '../../../core/base/limits';
import { rethrowFileError } from '../../../core/machine/files/file-errors';
import { showProgress } from '../../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../../core/base/program-io';
import { getStaleNote, getEntryStatus } from '../../../core/entry/status';
import type { BatchOutcome, RejectedResult } from '../../../core/sync/outbox-batches';
import type { LocalEntryLocation } from '../../common/edit-local-entry';
import { parseType } from '../../common/entry-options';
import {
  addCommand,
  printResult,
  formatJsonOutput,
  type JsonFlag,
  createNoticePrinter,
  pluralize,
  sanitizeLine,
} from '../../common/output';
import { isShortPause, trySync } from '../../common/hub-operations';
import { type CommandContext, requireCurrentProject } from '../command-context';
import { stripProjectPrefix } from '../entry-lookup';
import { resolveLocalId } from '../flag-and-retract';
import { reportShares, getShareExitCode, shareOutcomeToJson } from '../share-report';
import { formatChangeLines, changesToJson, formatEntryList, formatEntryState } from './status';

interface Flags extends JsonFlag {
  readonly pending?: boolean;
  readonly changed?: boolean;
  readonly merged?: boolean;
  readonly id?: string;
  readonly replace?: boolean;
  readonly from?: string;
  readonly dryRun?: boolean;
  readonly allowSecret?: boolean;
}

interface Place extends LocalEntryLocation {
  readonly io: ProgramIo;
}

/** The minimum pause, even if the hub asks for a shorter one. */
const MIN_PAUSE_MS = 250;

/** Continues after a short pause if the hub asks to slow down. Any other error ends it. */
async function drainAll(outbox: Outbox, { paths, io }: Omit<Place, 'project'>) {
  const { env, signal } = io;
  const refused: RejectedResult[] = [];
  let shared = 0;
  const waiting = await outbox.count();
  const opening = requireConnection(paths, env).then((connection) =>
    openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal),
  );
  const progress = showProgress(io, 'Publishing');
  const onBatch = (outcome: BatchOutcome): void => {
    shared += outcome.shared.length;
    refused.push(...outcome.rejected);
    progress.update(shared + refused.length, waiting);
  };
  const sending = withSession(opening, async (session) => {
    for (;;) {
      const lastError = await drainOutbox(session, outbox, signal, onBatch);
      if (lastError === undefined || !isShortPause(lastError)) return lastError;
      progress.end();
      io.stderr(`The hub asks to slow down; ${shared} shared so far.\n`);
      await delay(Math.max(lastError.retryAfterMs ?? 0, MIN_PAUSE_MS), undefined, { signal });
    }
  });
  const fault = await sending.finally(progress.end).catch(onHubError((error) => error));
  return { shared, refused, fault };
}

/** @param entries that are not in the outbox yet @returns the exit code */
async function publishPending(entries: readonly PublishedEntry[], flags: Flags, { paths, io }: Omit<Place, 'project'>) {
  const outbox = new Outbox(ensureHubFolder(paths, io.env), { onNotice: createNoticePrinter(io) });
  const unsafe = await addToOutbox(outbox, entries);
  const isEmpty = (await outbox.count()) === 0;
  if (isEmpty) await requireConnection(paths, io.env);
  const { fault, shared, ...sent } = isEmpty ? { shared: 0, refused: [] } : await drainAll(outbox, { paths, io });
  const waiting = await outbox.count();
  if (fault !== undefined) {
    const what = `${pluralize(waiting, 'entry waits', 'entries wait')} in the outbox`;
    io.stderr(`ctx: ${what} (${fault.code}): ${fault.message}\n`);
    return fault.codeInfo.exit;
  }
  const refused = [...unsafe, ...sent.refused];
  const named = refused.map(({ entry, error }) => ({ id: entry.id, code: error.code, reason: error.message }));
  const isIdle = isEmpty && refused.length === 0;
  const text = isIdle ? 'The outbox is empty\n' : `Shared ${pluralize(shared, 'entry', 'entries')}\n`;
  printResult(flags, io, 'published', { shared, refused: named, waiting }, text);
  for (const { id, code, reason } of named) io.stderr(`ctx: entry ${id} was refused (${code}): ${reason}\n`);
  return refused[0]?.error.codeInfo.exit ?? 0;
}

const allowed = (entries: readonly PublishedEntry[], { allowSecret }: Flags): readonly PublishedEntry[] =>
  allowSecret === true ? entries.map((entry) => ({ ...entry, allow_secret: true })) : entries;

/** @param members more of the JSON answer @returns the exit code */
async function share(entries: readonly PublishedEntry[], flags: Flags, { paths, io }: Place, members = {}) {
  const options = { env: io.env, signal: io.signal, onNotice: createNoticePrinter(io) };
  const outcomes = await shareEntries(paths.root, allowed(entries, flags), options);
  if (flags.json !== true) return reportShares(outcomes, io);
  io.stdout(formatJsonOutput('shared', { entries: outcomes.map(shareOutcomeToJson), ...members }));
  return getShareExitCode(outcomes);
}

/** Also says in its file that the code of a shared entry is gone, so that readers in other projects learn it. */
async function findChangesWithWarnings({ dryRun }: Flags, { paths, project, io }: Place): Promise<LocalChanges> {
  const folder = ensureHubFolder(paths, io.env);
  const changes = await findLocalChanges(folder, project, new Date());
  const found = await reviewProject(paths, { project, env: io.env, note: () => undefined }, new Date(), changes);
  let isOld = false;
  for (const { entry, doubt } of found) {
    if (doubt === undefined || getStaleNote(entry.content) !== undefined || entry.shared_as === undefined) continue;
    if (dryRun === true) io.stderr(`Would tell readers of "${sanitizeLine(entry.title)}": ${sanitizeLine(doubt)}\n`);
    else {
      await setLocalMetadata(paths, entry, { 'not confirmed': doubt }, { project, signal: io.signal });
      isOld = true;
    }
  }
  return isOld ? findLocalChanges(folder, project, new Date()) : changes;
}

function reportLeft(left: Partial<LocalChanges>, io: ProgramIo): void {
  const lines = formatChangeLines(left).slice(1);
  if (lines.length > 0) io.stderr(`${lines.join('\n')}\n`);
}

/** Other machines may have shared newer versions, so the hub is asked first. Without it, new versions wait. */
async function publishChanged(flags: Flags, place: Place): Promise<number> {
  const { io } = place;
  await trySync(place.paths.root, io);
  const changes = await findChangesWithWarnings(flags, place);
  const lines = `${formatEntryList(changes.changed).join('\n')}\n`;
  const isDone = flags.dryRun === true || changes.changed.length === 0;
  const members = { changes: changesToJson(changes) };
  if (isDone) {
    const text =
      changes.changed.length === 0 ? 'Nothing has changed since it was shared\n' : `Would be shared:\n${lines}`;
    printResult(flags, io, 'shared', { entries: [], ...members }, text);
  }
  reportLeft({ ...changes, changed: [], behind: [], unshared: [] }, io);
  if (isDone) return 0;
  if (flags.json !== true) io.stdout(lines);
  const entries = changes.changed.map(({ next }) => next);
  return share(entries, flags, place, members);
}

const lineOf = ({ id, type, content }: PublishedEntry): string =>
  `${sanitizeLine(id)}  ${type.padEnd(10)}  ${sanitizeLine(getTitle(content))}`;

/** A job begins with nothing, and receives what the project has shared before. */
const RECEIVE_MS = 60_000;

/** For CI jobs: others get what the files of this branch hold, and learn what is gone. @returns the exit code */
async function publishMerged(flags: Flags, place: Place): Promise<number> {
  const { why } = await trySync(place.paths.root, place.io, RECEIVE_MS);
  if (why !== undefined) throw new HubError('unreachable', why);
  const { changed, contested, removed, unshared, ...left } = await findChangesWithWarnings(flags, place);
  const isHeld = ({ merged }: NamedEntry): boolean => merged === undefined;
  const held = {
    behind: left.behind.filter(isHeld),
    contested: contested.filter(isHeld),
    removed: removed.filter(isHeld),
  };
  reportLeft({ ...left, ...held }, place.io);
  // Nobody reads the log of a job that has passed.
  const code = left.conflicts.length > 0 ? ERROR_CODE_INFO.bad_data.exit : 0;
  const others = [...contested, ...removed, ...unshared, ...left.behind].flatMap(({ merged }) => merged ?? []);
  const entries = [...changed.map(({ next }) => next), ...others];
  if (flags.dryRun !== true) return (await publishPending(entries, flags, place)) || code;
  const named = entries.map((entry) => ({ id: entry.id, type: entry.type, standing: getEntryStatus(entry) }));
  const lines = entries.map((entry) => `${lineOf(entry)}${formatEntryState(entry)}\n`);
  printResult(flags, place.io, 'shared', { entries: named }, lines.join(''));
  return code;
}

/** @throws HubError `usage` when the flags do not go together */
function checkFlags(
  type: string | undefined,
  { id, from, changed, merged, pending, dryRun, allowSecret }: Flags,
): void {
  if ([type, id, from, changed, merged, pending].filter((each) => each !== undefined).length > 1)
    throw new HubError('usage', 'Give either <type> <content>, --id, --from, --changed, --merged or --pending.');
  if (dryRun === true && (from ?? changed ?? merged) === undefined)
    throw new HubError('usage', '--dry-run needs --from, --changed or --merged.');
  if (allowSecret === true && (type ?? id ?? from ?? changed) === undefined)
    throw new HubError('usage', '--allow-secret needs an entry: give <type> <content>, --id or --from.');
}

async function publish(type: string | undefined, content: string | undefined, flags: Flags, context: CommandContext) {
  checkFlags(type, flags);
  const { id, from, changed, merged, replace = false } = flags;
  const { io } = context;
  const paths = requireCurrentProject(context);
  if ((type ?? id ?? from ?? changed ?? merged) === undefined) return publishPending([], flags, { paths, io });
  const { project } = await requireConnection(paths, io.env);
  const place = { paths, project, io };
  if (changed === true) return publishChanged(flags, place);
  if (merged === true) return publishMerged(flags, place);
  if (from === undefined) {
    // An overwrite must supersede the version that is the newest now.
    if (replace) await trySync(paths.root, io, REQUEST_TIMEOUT_MS, true);
    const entry = id === undefined ? await entryOf(type ?? '', content, io) : await entryById(id, replace, place);
    return share([entry], flags, place);
  }
  const found = await linesOfFile(from, place);
  if (flags.dryRun !== true) {
    const entries = found.map((line) => {
      if (line instanceof HubError) throw line;
      return line;
    });
    if (entries.length > 0) await startBackfill(ensureHubFolder(paths, io.env));
    return publishPending(allowed(entries, flags), flags, place);
  }
  for (const line of found) io.stdout(`${line instanceof HubError ? sanitizeLine(line.message) : lineOf(line)}\n`);
  return 0;
}

/** An entry from `publish <type> <content>`. If the content is `-`, it is read from standard input. */
async function entryOf(type: string, content: string | undefined, io: ProgramIo): Promise<PublishedEntry> {
  if (content === undefined) throw new HubError('usage', 'The content is missing: publish <type> <content>.');
  const text = content === '-' ? await io.readStdin() : content;
  const entry = {
    id: uuid(),
    type: parseType(type),
    content: normalizeContent(text),
    timestamp: new Date().toISOString(),
    meta: { tool: 'ctx' },
  };
  checkPublishedEntry(entry);
  return entry;
}

/**
 * The local files are the source of truth: if an entry there has changed since it was shared, it is sent as a new
 * version. If it is in no local file, it may still be waiting, or may have been refused or shared.
 */
async function entryById(wanted: string, replace: boolean, { paths, project, io }: Place): Promise<PublishedEntry> {
  const named = stripProjectPrefix(wanted, project);
  if (!isEntryId(named.replace(/^#/, '')))
    throw new HubError('usage', `"${named}" is not a valid entry id. Use up to 128 characters of A-Z a-z 0-9 . _ : -`);
  const folder = ensureHubFolder(paths, io.env);
  const all = await readLocalEntries(paths, project);
  const ids = all.map((each) => each.id);
  const id = await resolveLocalId(named, ids, project, io);
  // The file has the id of the first version, and a person may name any.
  const versions = (await readVersions(folder)).get(id) ?? [];
  const local = all.find((each) => each.id === id || versions.some((version) => version.id === each.id));
  const now = new Date();
  if (local !== undefined) {
    // Without an id comment, a new title gives the entry a new id.
    const renamed = versions.length === 0 && isDerivedId(id) ? await findLocalChanges(folder, project, now) : undefined;
    const { supersedes } = renamed?.contested.find((entry) => entry.id === id) ?? {};
    return resolveCurrentVersion(
      folder,
      { ...toPublishedEntry(local, now), ...(supersedes && { supersedes }) },
      { replace },
    );
  }
  const known = versions.find((version) => version.id === id)?.entry;
  const found = known ?? (await new Outbox(folder).rejected()).find(({ entry }) => entry.id === id)?.entry;
  if (found !== undefined) return found;
  throw new HubError('bad_data', `No entry of this project has the id ${id}. "ctx list" shows all ids.`);
}

/** @returns this project's entry on each line of the file, or why there is none */
async function linesOfFile(file: string, { project, io }: Place): Promise<readonly (PublishedEntry | HubError)[]> {
  const full = path.resolve(io.cwd, file);
  const text = await fsp.readFile(full, 'utf8').catch(rethrowFileError('read', full));
  const lines = parseEntryLines(text, full, project);
  const found = lines.filter((line) => line !== 'foreign');
  const foreign = lines.length - found.length;
  if (foreign > 0) io.stderr(`${pluralize(foreign, 'entry is', 'entries are')} of other projects and not sent.\n`);
  return found;
}

const EXAMPLES = `
Examples:
  $ ctx connection publish                                the entries in the outbox
  $ ctx connection publish learning "Retries need jitter"
  $ ctx connection publish --changed                      what you have edited or finished since you shared it
  $ ctx connection publish --id 0199f3a2-…                an entry that was refused, or that has changed since
`;

export function addPublishCommand(connection: Command, context: CommandContext): void {
  addCommand(connection, 'publish', 'send the entries in the outbox, or the one that you name', EXAMPLES)
    .argument('[type]', 'decision, learning, convention or task')
    .argument('[content]', 'a title line, or Markdown; - = standard input')
    .option('--pending', 'the entries in the outbox (default)')
    .option('--changed', 'the entries that have changed since they were shared, as new versions')
    .option('--merged', 'for CI jobs: all that the files hold, also what was never shared, and what is gone')
    .option('--id <id>', 'the entry with this id')
    .option('--replace', 'with --id: overwrite a newer version from another branch or machine')
    .option('--from <file>', "this project's entries in a file of JSON lines, such as entries.jsonl.rejected")
    .option('--dry-run', 'with --from, --changed or --merged: only show what would be sent')
    .option('--allow-secret', 'share it even if it seems to contain a secret; the hub records this')
    .option('--json', 'print one line of JSON')
    .action(async (type: string | undefined, content: string | undefined, flags: Flags) => {
      context.exit.code = await publish(type, content, flags, context);
    });
}
