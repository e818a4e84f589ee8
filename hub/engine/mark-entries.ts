/**
 * Redacts, hides, unhides and flags entries. Each is done by appending a "mark", which is a line in the hub's log that
 * names the entries. A "note" is a flag, the answer that clears one, or a reply. Start at `markEntries`.
 */

import { randomUUID } from 'node:crypto';
import { HubError } from '../../core/base/errors';
import { MAX_MARK_IDS } from '../../core/base/limits';
import { shellCommand } from '../../core/base/shell-quote';
import { formatLabel, parseLabel } from '../../core/documents/records/number';
import { sha256Hex } from '../../core/machine/files/sha256';
import {
  changesFlag,
  checkContent,
  entryKey,
  type EntryName,
  isEntryType,
  type Mark,
  normalizeContent,
  type StoredEntry,
} from '../../core/model/entry/entry';
import { RULE_ID_PREFIX, toRuleEntryId } from '../../core/model/entry/rule-id';
import { isRepositoryClient, formatAuthor } from '../../core/model/entry/untrusted-text';
import { parseRecordContent } from '../../core/model/fields/record-content';
import { getQuoteKeys } from '../../core/model/lifecycle/references';
import { isRedactedLine } from '../../core/model/protocol/log-line';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';
import type { MarkRequest } from '../../core/model/protocol/requests';
import type { MarkedEntry, MarkReport } from '../../core/model/protocol/responses';
import { getPersonName } from '../../core/model/protocol/roles';
import { isRuleName } from '../../core/rules/formats/model';
import { createUnknownEntryError } from '../state/hub-state';
import { type HideDetails, REAPPLIED_REASON } from '../store/hide-details';
import type { WithheldEntries } from '../store/import';
import { type LogLine, readPages, StoredLine, parseLineTail, parseStoredEntry } from '../store/log-reader';
import { eraseNote, eraseNotesOf, eraseWithEntry, listNotesWithText, type NoteEraser } from './erase-notes';
import type { HiddenEntries } from './hidden-entries';
import { appendNoteMarks } from './hide-notes';
import { addLaterVersions, listOutgrown, readEntries, type VersionState } from './hide-versions';
import { appendHideMarks, toLaterTime } from './hides';
import { executeCommand, type LogEngine } from './log-engine';
import { LogSummary, type NoteLine } from './log-summary';
import { linkLostVersions, type MarkedLog } from './marked-log';
import { moveNotes, type NoteMove, planNoteMove } from './move-notes';
import { describePostedNote } from './posted-titles';
import { rememberLines } from './remember-lines';
import { checkTakesNotes, eraseLateNote, findEarlierAttempt } from './write-notes';

type Selection = MarkRequest['of'];

export interface MarkAuthor {
  /** The client recorded in the log as the mark's author. */
  readonly client: string;
  /** The entries that the mark's author can read. All other entries are treated as nonexistent. */
  readonly readFilter: ReadFilter;
  /** Restricts the author to marking their own entries. Absent for operators, who can mark any entry they can read. */
  readonly ownership?: {
    readonly project: string;
    /** Whether the given client is this client or belongs to the same user. */
    readonly isAuthor: (client: string) => boolean;
  };
  /** Called with the number of entries about to be redacted. The callback can throw a HubError to deny the request. */
  readonly beforeRedact?: (count: number) => void;
  /** Called with each version of a single entry that is about to be redacted or hidden, while it still has its text. */
  readonly beforeWithhold?: (version: StoredEntry) => void;
}

/** The author of marks made through local control on the hub's machine. */
export const OPERATOR: MarkAuthor = { client: 'operator', readFilter: {} };

/** Whether the client belongs to the given user or has the same name as the user. */
export const isClientOf = (client: string, person: string): boolean =>
  client === person || getPersonName(client) === person;

interface SelectedEntry extends MarkedEntry {
  readonly isRedacted: boolean;
  readonly isDraft: boolean;
  /** The hash of its text, which a redaction keeps. */
  readonly hash: string;
}

/**
 * Parses a line.
 * @returns undefined if the line isn't an entry or doesn't match the selection (ignoring the ID)
 */
function parseSelectedEntry(line: LogLine, { origin, person, since, type }: Selection): SelectedEntry | undefined {
  if (!isEntryType(line.type) || (type !== undefined && line.type !== type)) return undefined;
  if (origin !== undefined && line.origin !== origin) return undefined;
  const storedLine = new StoredLine(line.bytes);
  const { id, sequence, bytes, parts } = storedLine;
  const { client, received_at, meta, content_sha256: hash = id } = parseLineTail(storedLine);
  if (person !== undefined && !isClientOf(client, person)) return undefined;
  if (since !== undefined && Date.parse(received_at) < Date.parse(since)) return undefined;
  const isRedacted = isRedactedLine(bytes, parts);
  const isDraft = meta?.draft !== undefined;
  return { id, origin: line.origin, type: line.type, client, sequence, isRedacted, isDraft, hash };
}

/** The maximum number of passes that look for entries shared while marking was in progress. */
const MAX_ROUNDS = 5;
/** The maximum number of entries listed in a response. Additional entries are counted but not listed. */
const MAX_LISTED_ENTRIES = 100;
/** The minimum length of an abbreviated ID, so that a typo is unlikely to match a different entry. */
const MIN_ID_PREFIX_LENGTH = 6;

/** Scans the whole log. Only operators can trigger a full scan. */
async function scanEntries(
  engine: LogEngine,
  selection: Selection,
  isSelected: (entry: SelectedEntry, line: LogLine) => boolean = () => true,
) {
  const entries: SelectedEntry[] = [];
  for await (const lines of readPages(engine)) {
    for (const line of lines) {
      const entry = parseSelectedEntry(line, selection);
      if (entry !== undefined && isSelected(entry, line)) entries.push(entry);
    }
  }
  return entries;
}

interface MarkContext extends MarkedLog {
  readonly author: MarkAuthor;
}

const isVisible = ({ readFilter, ownership }: MarkAuthor, entry: SelectedEntry): boolean =>
  canRead(readFilter, entry) || ownership?.isAuthor(entry.client) === true;

/** Finds the selected entries in log order. An ID selects all versions of that entry. */
async function findEntries(context: MarkContext, selection: Selection): Promise<readonly SelectedEntry[]> {
  const { engine, summary, author } = context;
  await engine.catchUp();
  const isVisibleToAuthor = (entry: SelectedEntry): boolean => isVisible(author, entry);
  if (selection.id === undefined) return scanEntries(engine, selection, isVisibleToAuthor);

  const firstVersion = await findEntryById(context, selection.origin, selection.id);
  if (firstVersion === undefined) return [];
  const { origin } = firstVersion;
  const entries: SelectedEntry[] = [];
  for (const key of await summary.findVersions(entryKey(firstVersion), await linkLostVersions(context))) {
    const line = await engine.find({ origin, id: key.slice(origin.length + 1) });
    const entry = line && parseSelectedEntry(line, selection);
    if (entry !== undefined && isVisibleToAuthor(entry)) entries.push(entry);
  }
  return entries.sort((a, b) => a.sequence - b.sequence);
}

/** Finds the readable entries that still contain a copy of an original entry's title or text. */
async function findCopiesOnHub({ engine, summary, author }: MarkContext, originals: readonly SelectedEntry[]) {
  const copies: SelectedEntry[] = [];
  for (const copyRef of await summary.findCopies(originals.flatMap(getQuoteKeys))) {
    const line = await engine.find(copyRef);
    const entry = line && parseSelectedEntry(line, {});
    if (entry !== undefined && !entry.isRedacted && isVisible(author, entry)) copies.push(entry);
    if (copies.length === MAX_LISTED_ENTRIES) break;
  }
  return copies.sort((a, b) => a.sequence - b.sequence);
}

/** The prefix for an ID whose project isn't known, as in `*\/3fa85f`. */
export const ANY_PROJECT = '*/';

/** Matches an entry's sequence number, such as `#42`. No ID can start with `#`. */
const ENTRY_NUMBER = /^#([1-9]\d{0,14})$/;

async function findEntryBySequence({ engine, author }: MarkContext, origin: string | undefined, sequence: number) {
  const [line] = await engine.readLines([sequence]);
  const entry = line && parseSelectedEntry(line, { origin });
  return entry !== undefined && isVisible(author, entry) ? entry : undefined;
}

/** Finds the note that a selection such as `#42` refers to. Only operators can select notes. */
async function findSelectedNote(
  { engine, summary, author }: MarkContext,
  { origin, id = '' }: Selection,
): Promise<NoteLine | undefined> {
  const [, digits] = ENTRY_NUMBER.exec(id) ?? [];
  if (digits === undefined || author.ownership !== undefined) return undefined;
  await engine.catchUp();
  const note = await summary.findNote(Number(digits));
  if (note === undefined || !canRead(author.readFilter, note.entry)) return undefined;
  return origin === undefined || origin === note.entry.origin ? note : undefined;
}

/** Returns the ID of the rule with this name, or the text itself if it can't be one. */
function toRuleId(text: string): string {
  const name = text.toLowerCase().replace(RULE_ID_PREFIX, '');
  return isRuleName(name) ? toRuleEntryId(name, sha256Hex) : text;
}

const readLabel = (line: LogLine): string | undefined =>
  parseRecordContent(parseStoredEntry(line).content)?.fields.get('Record');

/** An ID names its entry even if the log has lost that version, as long as it has another. */
async function findExactly(context: MarkContext, version: Pick<EntryName, 'origin' | 'id'>) {
  if ((await context.engine.find(version)) !== undefined) return version;
  const keys = await context.summary.findVersions(entryKey(version), await linkLostVersions(context));
  return keys.size > 1 ? version : undefined;
}

/**
 * Finds an entry by what a user typed. Only operators get past the first step.
 * 1. The exact ID.
 * 2. A sequence number, such as `#42`.
 * 3. A rule's name.
 * 4. A scan of the log for a label such as `ADR-3`, an ID in any project, or an ID prefix.
 * @throws HubError `invalid` if several different entries match
 */
async function findEntryById(context: MarkContext, origin: string | undefined, reference: string) {
  const { engine, summary, author } = context;
  const hasAnyProjectPrefix = origin === undefined && reference.startsWith(ANY_PROJECT);
  const id = hasAnyProjectPrefix ? reference.slice(ANY_PROJECT.length) : reference;

  // 1. The exact ID.
  const exactMatch = origin === undefined ? undefined : await findExactly(context, { origin, id });
  const isOperator = author.ownership === undefined;
  if (exactMatch !== undefined || !isOperator) return exactMatch;

  // 2. A sequence number.
  const [, digits] = ENTRY_NUMBER.exec(id) ?? [];
  if (digits !== undefined) return findEntryBySequence(context, origin, Number(digits));

  // 3. A rule's name.
  const ruleId = toRuleId(id);
  const rule = origin === undefined ? undefined : await engine.find({ origin, id: ruleId });
  if (rule !== undefined) return rule;

  // 4. A scan of the log.
  const idPrefix = id.toLowerCase();
  // A label needs a project, because every project numbers its records in the same way.
  const number = origin === undefined ? undefined : parseLabel(id);
  const matchesId = (entry: SelectedEntry, line: LogLine): boolean => {
    if (number !== undefined && readLabel(line) === formatLabel(number)) return true;
    if (entry.id === id || entry.id === ruleId) return true;
    return id.length >= MIN_ID_PREFIX_LENGTH && entry.id.toLowerCase().startsWith(idPrefix);
  };
  const scannedEntries = await scanEntries(engine, { origin }, matchesId);
  const matchingEntries = scannedEntries.filter((entry) => isVisible(author, entry));
  const firstMatch = matchingEntries.find((entry) => entry.id === id) ?? matchingEntries[0];
  if (firstMatch === undefined) return undefined;
  const isExactId = firstMatch.id === id;
  if (isExactId && origin !== undefined) return firstMatch;

  // Other versions of the same entry don't make the reference ambiguous. Neither do prefixes, if an ID matches exactly.
  const versions = await summary.findVersions(entryKey(firstMatch));
  const otherMatches = matchingEntries
    .filter((entry) => !versions.has(entryKey(entry)))
    .filter((entry) => !isExactId || entry.id === id);
  if (otherMatches.length === 0) return firstMatch;

  const entryLabels = [firstMatch, ...otherMatches]
    .slice(0, 5)
    .map((entry) => `${entryKey(entry)} (${entry.type}, ${formatAuthor(entry.client)})`);
  const message = `Several entries match ${origin === undefined ? '' : `${origin}/`}${id}, so nothing was marked. Use a longer ID: ${entryLabels.join(', ')}`;
  throw new HubError('invalid', message);
}

function checkAuthorPermission({ ownership }: MarkAuthor, { mark, of: selection }: MarkRequest): void {
  if (ownership === undefined || changesFlag(mark)) return;
  if (mark !== 'redacted') throw new HubError('forbidden', 'Only a hub operator can hide or unhide entries.');
  if (selection.origin === ownership.project && selection.id !== undefined) return;
  throw new HubError(
    'forbidden',
    'You can only retract your own entries. An operator can redact any entry: ctx hub redact',
  );
}

type MarkTarget = Omit<Mark, 'kind'>;

/** Groups entries into marks. Each mark covers a limited number of entries, all with the same project and type. */
function groupIntoMarks(entries: readonly SelectedEntry[]): readonly MarkTarget[] {
  const marks: (MarkTarget & { readonly ids: string[] })[] = [];
  for (const { origin, type, id } of entries) {
    const lastMark = marks.findLast((mark) => mark.origin === origin && mark.type === type);
    if (lastMark !== undefined && lastMark.ids.length < MAX_MARK_IDS) lastMark.ids.push(id);
    else marks.push({ origin, type, ids: [id] });
  }
  return marks;
}

/** Returns the text of a mark's line: the reason, or without one the mark's kind, such as "hidden". */
const getMarkContent = ({ mark, reason }: MarkRequest): string => normalizeContent(reason) || mark;

async function proposeMark(
  engine: LogEngine,
  request: MarkRequest,
  { client, ownership }: MarkAuthor,
  target: MarkTarget,
  timestamp = new Date().toISOString(),
): Promise<string> {
  const { mark: kind } = request;
  const id = (changesFlag(kind) ? request.note_id : undefined) ?? randomUUID();
  const content = getMarkContent(request);
  checkContent(content);
  const origin = ownership?.project ?? target.origin;
  const mark = { id, origin, client, timestamp, content, mark: { kind, ...target } };
  await executeCommand(engine, { kind: 'mark', mark }, 'marked');
  return id;
}

async function flagEntry(context: MarkContext, request: MarkRequest): Promise<MarkReport> {
  const { engine, summary, author } = context;
  const { origin, type, id } = request.of;
  if (origin === undefined || type === undefined || id === undefined) {
    throw new HubError('invalid', `To mark an entry as ${request.mark}, specify its project, type and ID.`);
  }
  await checkTakesNotes(context, { origin, type, id });

  // Skip the mark if the hub has its ID or it repeats the entry's last one, so that a retried request adds nothing.
  const { id: lastId, client, content, mark } = (await summary.findLastMark(entryKey({ origin, id }))) ?? {};
  const isSameMark = mark?.kind === request.mark && mark.type === type && mark.ids.includes(id);
  const isRepeated = isSameMark && client === author.client && content === getMarkContent(request);
  let noteId = (await findEarlierAttempt(context, request.note_id))?.id;
  if (isRepeated) noteId ??= lastId;
  noteId ??= await proposeMark(engine, request, author, { origin, type, ids: [id] });
  await eraseLateNote(context, { origin, id });
  return { count: 1, entries: [], others: [], note_id: noteId };
}

/**
 * Lists the other notes on the same entry that still have text. Readers don't see old or replaced notes, so this list
 * is the only way for an operator to learn their numbers.
 */
async function listOtherNotes(
  { summary, author }: MarkContext,
  note: NoteLine,
): Promise<Pick<MarkReport, 'other_notes' | 'omitted_notes'>> {
  const keys = await summary.findVersions(entryKey(note.entry));
  const notes = (await listNotesWithText(summary, [...keys])).filter(
    ({ sequence, entry }) => sequence !== note.sequence && canRead(author.readFilter, entry),
  );
  if (notes.length === 0) return {};

  const listedNotes = notes.slice(0, MAX_LISTED_ENTRIES).map(({ sequence, client }) => ({ sequence, client }));
  const omittedCount = notes.length - listedNotes.length;
  return { other_notes: listedNotes, ...(omittedCount > 0 && { omitted_notes: omittedCount }) };
}

const toMarkedEntries = (entries: readonly SelectedEntry[]): readonly MarkedEntry[] =>
  entries
    .slice(0, MAX_LISTED_ENTRIES)
    .map(({ id, type, origin, client, sequence }) => ({ id, type, origin, client, sequence }));

/**
 * Returns the versions that the author may mark. An operator may mark all of them. A user may mark their own, and any
 * version with the same text as one of their drafts, because any clone may publish that text after a merge.
 */
function selectPermitted(entries: readonly SelectedEntry[], { ownership }: MarkAuthor): readonly SelectedEntry[] {
  if (ownership === undefined) return entries;
  const seenHashes = new Set<string>();
  const ownHashes = new Set<string>();
  return entries.filter(({ client, isDraft, hash }) => {
    const isOwn = ownership.isAuthor(client);
    // Copying someone's text into a draft doesn't make it one's own.
    if (isOwn && isDraft && !seenHashes.has(hash)) ownHashes.add(hash);
    seenHashes.add(hash);
    return isOwn || ownHashes.has(hash);
  });
}

/** Explains why a user may mark none of an entry's versions. */
function createNotAuthorError(versions: readonly SelectedEntry[], first: SelectedEntry): HubError {
  const problem = versions.some(({ client }) => isRepositoryClient(client))
    ? 'This entry was published from its repository. Ask an operator to run:'
    : 'This entry was written by another user. Ask them to retract it, or ask an operator to run:';
  return new HubError('forbidden', `${problem} ${shellCommand`ctx hub redact ${entryKey(first)}`}`);
}

/**
 * Marks the selected entries. Entries that are already marked are skipped, so requests are idempotent.
 * @throws HubError
 */
export async function markEntries(
  engine: LogEngine,
  hiddenEntries: HiddenEntries,
  request: MarkRequest,
  author: MarkAuthor,
  summary = new LogSummary(engine),
): Promise<MarkReport> {
  checkAuthorPermission(author, request);
  const { mark } = request;
  const context = { engine, summary, hiddenEntries, author };
  if (changesFlag(mark)) return flagEntry(context, request);
  if (mark !== 'redacted') return hideOrUnhide(context, request);

  // A redaction may name a note instead of an entry.
  const eraser = { engine, summary, client: author.client, content: getMarkContent(request) };
  const note = await findSelectedNote(context, request.of);
  if (note !== undefined) {
    const otherNotes = await listOtherNotes(context, note);
    await eraseNote(eraser, note);
    const warning = describePostedNote(engine.clients.table, note.id);
    return { count: 0, entries: [], others: [], notes: 1, ...otherNotes, ...(warning && { warning }) };
  }

  return redactAllVersions(context, request, eraser);
}

/** Finds the selected versions among those that were ever hidden, because a restore may have lost them. */
function findMarkedVersions({ hiddenEntries, author }: MarkContext, selection: Selection): readonly EntryName[] {
  const { origin, type, id, person, since } = selection;
  if (since !== undefined) return [];
  const versions = [...hiddenEntries.hides.values()].filter(
    (hide) => (origin ?? hide.origin) === hide.origin && (type ?? hide.type) === hide.type,
  );
  const readable = versions.filter(
    (hide) => canRead(author.readFilter, hide) && (person === undefined || hide.details.person === person),
  );
  if (id === undefined) return readable;

  const typedId = id.replace(ANY_PROJECT, '');
  const ruleId = toRuleId(typedId);
  let matches = readable.filter((hide) => hide.id === typedId || hide.id === ruleId);
  if (matches.length === 0 && typedId.length >= MIN_ID_PREFIX_LENGTH)
    matches = readable.filter((hide) => hide.id.startsWith(typedId));
  return matches.length === 1 ? matches : [];
}

/** Finds the flags, answers and replies of the selected user, if there is one. */
async function findPersonsNotes({ summary, author }: MarkContext, selection: Selection): Promise<readonly EntryName[]> {
  const { origin, type, id, person, since } = selection;
  if (person === undefined || id !== undefined) return [];
  const notes: EntryName[] = [];
  for (const note of await summary.findNotes()) {
    const { entry } = note;
    if (!isClientOf(note.client, person) || !canRead(author.readFilter, entry)) continue;
    if ((origin ?? entry.origin) !== entry.origin || (type ?? entry.type) !== entry.type) continue;
    if (since === undefined || Date.parse(note.at) >= Date.parse(since)) notes.push({ ...entry, id: note.id });
  }
  return notes;
}

/** @returns `found` has only the versions that the log has */
async function selectVersions(context: MarkContext, selection: Selection) {
  const found = await findEntries(context, selection);
  const isFound = selection.id !== undefined && found.length > 0;
  return { found, selected: isFound ? found : [...found, ...findMarkedVersions(context, selection)] };
}

type Entries = readonly (readonly VersionState[])[];
type SelectedVersions = readonly Pick<EntryName, 'origin' | 'id'>[];

/** @returns `versions` has the selected versions and all that follow them, and `covered` those that get a mark */
function findCoverage({ author }: MarkContext, request: MarkRequest, selected: SelectedVersions, entries: Entries) {
  const selectedKeys = new Set(selected.map(entryKey));
  const versions = entries
    .flatMap((entry) => (request.of.id === undefined ? addLaterVersions(entry, selectedKeys) : entry))
    .filter((version) => selectedKeys.has(entryKey(version)) || canRead(author.readFilter, version));
  const coversAll = request.mark === 'hidden' || request.all_versions === true;
  const outgrown = new Set(coversAll ? [] : entries.flatMap(listOutgrown));
  return { versions, covered: versions.filter((version) => !outgrown.has(version)) };
}

async function planNoteMoves(context: MarkContext, request: MarkRequest, selected: SelectedVersions) {
  const entries = await readEntries(context, selected);
  const unhidden = new Set(findCoverage(context, request, selected, entries).covered);
  const moves: NoteMove[] = [];
  for (const entry of entries) {
    const move = await planNoteMove(context, entry, unhidden);
    if (move !== undefined) moves.push(move);
  }
  return moves;
}

/** Lists the texts that an unhide would show, although they are on versions that would stay hidden. */
export async function listUnhideNotes(log: MarkedLog, selection: Selection, author: MarkAuthor) {
  const context = { ...log, author };
  const request = { mark: 'shown', reason: '', of: selection } as const;
  checkAuthorPermission(author, request);
  const moves = await planNoteMoves(context, request, (await selectVersions(context, selection)).selected);
  const notes = moves.flatMap((move) => move.notes).filter(({ text }) => text !== '');
  const listed = notes.slice(0, MAX_LISTED_ENTRIES).map(({ sequence, client, text }) => ({ sequence, client, text }));
  return { notes: listed, count: notes.length };
}

async function keepConversations(context: MarkContext, request: MarkRequest, selected: SelectedVersions) {
  let keptCount = 0;
  let hiddenCount = 0;
  for (const move of await planNoteMoves(context, request, selected)) {
    hiddenCount += move.repeatCount;
    if (request.without_notes === true) {
      hiddenCount += move.notes.length;
      continue;
    }
    await moveNotes(context, move, context.author.client);
    keptCount += move.notes.length;
  }
  return { ...(keptCount > 0 && { kept_notes: keptCount }), ...(hiddenCount > 0 && { hidden_notes: hiddenCount }) };
}

async function hideOrUnhide(context: MarkContext, request: MarkRequest): Promise<MarkReport> {
  const { engine, hiddenEntries, author } = context;
  const { person } = request.of;
  checkContent(getMarkContent(request));
  const reason = normalizeContent(request.reason);
  const details = { ...(reason !== '' && { reason }), ...(person !== undefined && { person }) };

  const { found, selected } = await selectVersions(context, request.of);
  const notes = await findPersonsNotes(context, request.of);
  if (selected.length + notes.length === 0) throw createNoEntriesError(request.of);

  const kind = request.mark === 'hidden' ? 'hidden' : 'shown';
  const unmarkedNotes = notes.filter((note) => hiddenEntries.hiddenNoteIds.has(note.id) !== (kind === 'hidden'));
  await appendNoteMarks(engine, unmarkedNotes, kind, { client: author.client, details });

  const noteCounts = kind === 'shown' ? await keepConversations(context, request, selected) : {};
  const { covered, entryCount, stillHidden } = await markVersions(context, request, selected, details);
  const coveredKeys = new Set(covered.map(entryKey));
  return {
    count: covered.length,
    ...(entryCount < covered.length && { entry_count: entryCount }),
    entries: toMarkedEntries(found.filter((entry) => coveredKeys.has(entryKey(entry)))),
    others: [],
    ...(stillHidden > 0 && { still_hidden: stillHidden }),
    ...(notes.length > 0 && { notes: notes.length }),
    ...noteCounts,
  };
}

/** Hides or unhides the selected versions, and all that follow them. */
async function markVersions(
  context: MarkContext,
  request: MarkRequest,
  selected: SelectedVersions,
  details: HideDetails,
): Promise<{ readonly covered: readonly EntryName[]; readonly entryCount: number; readonly stillHidden: number }> {
  const { engine, author } = context;
  const isHidden = request.mark === 'hidden';
  const isOneEntry = request.of.id !== undefined;

  // The hub covers the versions that arrive after a hide. Another round covers those that arrive just before it.
  let entries = await readEntries(context, selected);
  const at = toLaterTime(new Date().toISOString(), entries.flat());
  for (let round = 1; ; round++) {
    const { versions, covered } = findCoverage(context, request, selected, entries);
    const unmarked = covered.filter((version) => version.isHidden !== isHidden);

    for (const version of isHidden && isOneEntry ? unmarked : []) {
      const line = version.isAwaited ? undefined : await engine.find(version);
      if (line !== undefined) author.beforeWithhold?.(parseStoredEntry(line));
    }
    const targets = unmarked.map((version) => ({ ...version, isHidden, at, details }));
    await appendHideMarks(engine, targets, { client: author.client });

    const isDone = !isHidden || unmarked.length === 0 || round === MAX_ROUNDS;
    if (isDone) {
      const coveredVersions = new Set(covered);
      const entryCount = entries.filter((entry) => entry.some((version) => coveredVersions.has(version))).length;
      return { covered, entryCount, stillHidden: versions.length - covered.length };
    }
    entries = await readEntries(context, selected);
  }
}

/** Redacts the selected entries, including versions that arrive in the meantime. */
async function redactAllVersions(context: MarkContext, request: MarkRequest, eraser: NoteEraser): Promise<MarkReport> {
  const { engine, author } = context;
  let selection = request.of;
  const markedSequences = new Set<number>();
  const isMarked = ({ sequence, isRedacted }: SelectedEntry): boolean => isRedacted || markedSequences.has(sequence);
  let hashWarning: string | undefined;

  // New versions may be shared while marking is in progress, so repeat until a round finds nothing left to mark. Limit
  // the rounds, so that a stream of new versions can't delay the response forever.
  for (let round = 1; ; round++) {
    // Find the entries, and keep those that the author may mark.
    const entries = await findEntries(context, selection);
    const [first] = entries;
    if (first === undefined) throw createNoEntriesError(selection);
    // Select by ID in later rounds, because the redaction erases the label that may have selected the entry.
    if (selection.id !== undefined) selection = { ...selection, origin: first.origin, id: first.id };
    const permittedEntries = selectPermitted(entries, author);
    const permitted = new Set(permittedEntries);
    if (permittedEntries.length === 0) throw createNotAuthorError(entries, first);

    // If nothing is left, report. A redaction also erases the entries' notes, and lists the copies of their text.
    const unmarkedEntries = permittedEntries.filter((entry) => !isMarked(entry));
    if (unmarkedEntries.length === 0 || round > MAX_ROUNDS) {
      const report = {
        count: permittedEntries.length,
        ...(selection.id !== undefined && permittedEntries.length > 1 && { entry_count: 1 }),
        entries: toMarkedEntries(permittedEntries),
        others: toMarkedEntries(entries.filter((entry) => !permitted.has(entry))),
      };
      const copies = toMarkedEntries(await findCopiesOnHub(context, entries));
      const { warning: noteWarning, ...noteReport } = await eraseNotesOf(eraser, permittedEntries);
      const warnings = [noteWarning, hashWarning].filter((text) => text !== undefined);
      return { ...report, copies, ...noteReport, ...(warnings.length > 0 && { warning: warnings.join(' ') }) };
    }

    // Do what needs the text before it is gone, and then append the marks.
    author.beforeRedact?.(unmarkedEntries.length);
    const role = author.ownership ? 'writer' : 'operator';
    hashWarning = (await rememberLines(engine, unmarkedEntries, role)) ?? hashWarning;
    if (selection.id !== undefined) {
      for (const entry of unmarkedEntries) {
        const line = await engine.find(entry);
        if (line !== undefined) author.beforeWithhold?.(parseStoredEntry(line));
      }
    }
    for (const target of groupIntoMarks(unmarkedEntries)) await proposeMark(engine, request, author, target);
    for (const { sequence } of unmarkedEntries) markedSequences.add(sequence);
  }
}

function createNoEntriesError({ origin, id, person }: Selection): HubError {
  if (id !== undefined && origin === undefined)
    return new HubError('invalid', `Entry ${id.replace(ANY_PROJECT, '')} was not found on this hub.`, {
      subcode: 'unknown_entry',
    });
  if (id !== undefined) return createUnknownEntryError(origin ?? '', id);
  const criteria = [origin && `from project ${origin}`, person && `by ${person}`].filter(Boolean).join(' ');
  return new HubError('invalid', `This hub has no entries ${criteria}.`, { subcode: 'unknown_entry' });
}

/**
 * After a restore, reapplies the erasures from the replaced log.
 * @param findTime returns the time from which an entry's redaction counts, by its key. The default is now.
 * @returns the number of marked entries
 */
export async function withholdAgain(
  engine: LogEngine,
  withheld: WithheldEntries,
  findTime: (key: string) => string | undefined,
): Promise<number> {
  const entries = (await scanEntries(engine, {})).filter(({ isRedacted }) => !isRedacted);
  const eraser = {
    engine,
    summary: new LogSummary(engine),
    client: OPERATOR.client,
    content: REAPPLIED_REASON,
  };

  const unmarkedEntries = entries.filter((entry) => withheld.get(entryKey(entry)) === 'redacted');
  const request = { mark: 'redacted', reason: eraser.content, of: {} } as const;
  // Record the lines as a writer's, because a writer may have erased them. Only an operator's lines hold back rules.
  await rememberLines(engine, unmarkedEntries, 'writer');
  for (const [time, datedEntries] of Map.groupBy(unmarkedEntries, (entry) => findTime(entryKey(entry)))) {
    for (const target of groupIntoMarks(datedEntries)) await proposeMark(engine, request, OPERATOR, target, time);
  }
  await eraseWithEntry(eraser, await listNotesWithText(eraser.summary, unmarkedEntries.map(entryKey)));

  for (const note of await eraser.summary.findNotes())
    if (withheld.get(entryKey(note)) === 'erased_note') await eraseNote(eraser, note);
  return unmarkedEntries.length;
}
