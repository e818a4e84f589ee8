/** `ctx list` and `ctx show`: print local and received entries. */

import path from 'node:path';
import type { Command } from 'commander';
import { HubError, onHubError } from '../../../core/base/errors';
import type { Catalog, Listing } from '../../../core/client/catalog/catalog';
import { describeDuplicateId, findDuplicateIds } from '../../../core/client/project/duplicate-ids';
import { describeUnreadEntryFiles } from '../../../core/client/project/entry-files';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { findReadableProject } from '../../../core/client/records/find-project';
import { requireReadableProject } from '../../../core/client/setup/reader-project';
import { parseIdentifier, getRequestedVersion } from '../../../core/machine/lookup/find-entry';
import { isEntryType } from '../../../core/model/entry/entry';
import { ENTRY_KINDS, type EntryKind } from '../../../core/model/entry/entry-kind';
import { formatWarning, getWarnings, renderSharedEntry } from '../../../core/model/entry/entry-warnings';
import { hasAtSign } from '../../../core/model/entry/mentions';
import { type Conversation, type EntryNotes, formatNote, getNotesHeading } from '../../../core/model/entry/notes';
import { getShareNote, renderNewerVersion } from '../../../core/model/entry/share-notes';
import { getStageNotes, listCredits } from '../../../core/model/entry/stage-notes';
import { describeTally } from '../../../core/model/entry/tally';
import { formatFlag, toPlainTitle, wrapInFence } from '../../../core/model/entry/untrusted-text';
import { RELEASED_WORDING } from '../../../core/model/entry/wording';
import { toReadableText } from '../../../core/model/fields/record-content';
import { buildEntryLink, formatEntryLink } from '../../../core/model/protocol/entry-link';
import { toEntryJson, toNotesJson, toRepliesJson } from '../../../core/reading/view/entry-json';
import {
  createEntryTest,
  type EntryQuery,
  listActiveFilters,
  sortNewestFirst,
} from '../../../core/reading/view/entry-query';
import { type EntryView, getNewestSequence, isInCheckout } from '../../../core/reading/view/entry-view';
import { findCommandName } from '../../common/command-names';
import {
  addFilterOptions,
  addSourceOptions,
  addStageOptions,
  type BrowseOptions,
  type FilterOptions,
  IDENTIFIER_HELP,
  parseKindArgument,
  toKindFilter,
  parseEntryQuery,
  toRuleMode,
} from '../../common/entry-options';
import { describeEmptyFilter, formatEntryRows } from '../../common/entry-output';
import { describeOmittedInShow, formatFlagAnswers } from '../../common/flag-report';
import { openCatalog } from '../../common/open-catalog';
import {
  addCommand,
  createNoticePrinter,
  printResult,
  formatFieldLines,
  formatJsonOutput,
  type JsonFlag,
  sanitizeBlock,
} from '../../common/output';
import { warnIfNeverConnected, syncBeforeRead } from '../../common/sync-before-read';
import { TERMINAL_ROWS } from '../../common/terminal-style';
import { warnAboutThemes } from '../../import/unimported-themes';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import { requireEntryNumber, resolveEntryOrGuide } from '../common/entry-lookup';
import { SUMMARIES } from '../common/summaries';

type IoContext = Pick<CommandContext, 'io'>;

interface ShowOptions extends JsonFlag {
  readonly link?: boolean;
  readonly allNotes?: boolean;
}

type ListOptions = BrowseOptions & FilterOptions & { readonly mine?: boolean };

const NO_OWN_TASKS = 'No open task mentions you.';

async function listOwnTasks(catalog: Catalog, query: EntryQuery): Promise<Listing> {
  const { loadOwnTasks } = await import('../../../core/client/catalog/user-feed');
  return { entries: (await loadOwnTasks(catalog)).filter(createEntryTest(query, catalog.project)), isPartial: false };
}

/** Warns about entry files that were copied with their ID, or moved to a folder that isn't read. */
async function warnAboutEntryFiles(
  entries: readonly EntryView[],
  paths: ProjectPaths,
  context: IoContext,
): Promise<void> {
  const duplicateGroups = findDuplicateIds(entries.filter(({ source, kind }) => source === 'local' && kind !== 'rule'));
  const messages = [...duplicateGroups.map(describeDuplicateId), ...(await describeUnreadEntryFiles(paths))];
  const [firstMessage, ...otherMessages] = messages;
  const moreHint = otherMessages.length === 0 ? '' : ` (and ${otherMessages.length} more: run "ctx doctor")`;
  if (firstMessage !== undefined) createNoticePrinter(context.io)(firstMessage + moreHint);
}

/** Lists this project's entries first. If there are too many, they share the rows with the latest of the others. */
function selectTerminalRows(entries: readonly EntryView[]): readonly EntryView[] {
  const localEntries = entries.filter(isInCheckout);
  const receivedEntries = sortNewestFirst(entries.filter((entry) => !isInCheckout(entry)));
  const localCount = Math.max(TERMINAL_ROWS / 2, TERMINAL_ROWS - receivedEntries.length);
  const shownEntries = new Set(sortNewestFirst(localEntries).slice(0, localCount));
  return [...localEntries.filter((entry) => shownEntries.has(entry)), ...receivedEntries].slice(0, TERMINAL_ROWS);
}

export async function runList(kind: EntryKind | undefined, options: ListOptions, { io }: IoContext): Promise<void> {
  const { limit, ...query } = parseEntryQuery(kind, options);
  if (options.mine === true && (kind ?? 'task') !== 'task')
    throw new HubError('usage', '--mine lists only tasks.', { advice: 'For what you wrote, use --author <name>.' });

  const warnings: string[] = [];
  const stderr = (text: string): void => {
    warnings.push(text);
    io.stderr(text);
  };
  const context = { io: { ...io, stderr } };

  const isLocalOnly = query.source === 'local';
  const paths = isLocalOnly
    ? ((await findReadableProject(io.cwd, io.env)) ?? requireCurrentProject(context))
    : await requireReadableProject(io.cwd, io.env, createNoticePrinter(context.io));
  const readerPaths = isLocalOnly ? paths : await syncBeforeRead(paths, context.io);
  const catalog = await openCatalog(paths, context.io, {
    reader: readerPaths,
    needsLineNumbers: options.json === true,
  });

  const isFiltered = listActiveFilters(query).some((name) => !['source', 'types', 'kind'].includes(name));
  // The cache can be very large, so only `--all` or a filter reads all of it.
  const listQuery = {
    ...query,
    kind: toKindFilter(kind, options),
    includesOlder: options.all === true || isFiltered,
  };
  const { entries: matchingEntries, isPartial } = await (options.mine === true
    ? listOwnTasks(catalog, query)
    : catalog.list(listQuery, toRuleMode(query)));
  if (options.hub === true) await warnIfNeverConnected(paths, context.io);
  else await warnAboutEntryFiles(matchingEntries, paths, context);
  if (options.hub !== true) await warnAboutThemes(paths, context.io);

  const isCapped = io.stdoutIsTty && options.json !== true && options.all !== true;
  const unlimitedEntries = isCapped ? selectTerminalRows(matchingEntries) : matchingEntries;
  const listedEntries = limit === undefined ? unlimitedEntries : sortNewestFirst(matchingEntries).slice(0, limit);
  if (options.json === true) io.stdout(formatJsonOutput('entries', { entries: listedEntries.map(toEntryJson) }));
  else io.stdout((await formatEntryRows(catalog, listedEntries, query, io)).join(''));

  const { length: total } = matchingEntries;
  if (listedEntries.length < total)
    stderr(
      `Showing ${listedEntries.length} of ${total}. Add --limit ${total} to see the rest, or filter by --project or --since.\n`,
    );
  else if (isPartial) stderr('Older entries from other projects are not shown. Add --all to see them.\n');

  // If there were warnings, some entries may have failed to parse.
  if (options.json === true || total > 0 || warnings.length > 0) return;
  const emptyText =
    options.mine === true
      ? NO_OWN_TASKS
      : `There are no ${kind === undefined ? 'entries' : `${kind}s`} yet. To add one, see "ctx add --help".`;
  io.stderr(`${isFiltered ? await describeEmptyFilter(catalog, query) : emptyText}\n`);
}

function formatEntry(entry: EntryView, requestedEntry: EntryView, cwd: string): string {
  const {
    kind,
    id,
    date,
    section,
    state,
    tags,
    content,
    flag,
    replaced_for,
    supersedes,
    superseded_by: newerId,
  } = entry;
  const note = getWarnings({ replaced_for, clock_skew_ms: entry.clock_skew_ms }).map(formatWarning).join('; ');
  const location = `${path.relative(cwd, entry.file)}:${entry.line}`;

  if (entry.source !== 'hub') {
    const tagList = tags.length === 0 ? undefined : tags.map((tag) => `#${tag}`).join(' ');
    const noteTexts = getStageNotes(entry, RELEASED_WORDING).map(formatWarning);
    if (note !== '') noteTexts.push(note);
    const fields = {
      type: kind,
      id,
      name: entry.label,
      number: entry.number === undefined ? undefined : `#${entry.number}`,
      author: listCredits(entry).join(', '),
      date,
      section,
      state,
      flag: flag && formatFlag(flag),
      note: noteTexts.join('; '),
      tags: tagList,
      file: location,
    };
    return `${formatFieldLines(fields)}\n${sanitizeBlock(toReadableText(content))}\n`;
  }

  const { origin = '', client = '', sequence = 0 } = entry;
  // An earlier version is known by its own number.
  const headingName = newerId === undefined ? entry.label : undefined;
  const fields = {
    id,
    // Two records can have the same label, and only the number tells them apart.
    number: headingName && `#${entry.number ?? sequence}`,
    replaces: supersedes,
    replaced: newerId && `by ${newerId}`,
    asked: requestedEntry.id === id ? undefined : `for ${requestedEntry.id}, an earlier version that is shown below`,
    note,
    file: entry.line === 0 ? undefined : location,
  };
  const text = renderSharedEntry({ ...entry, timestamp: date ?? '', origin, client, sequence, headingName });
  return text + formatFieldLines(fields);
}

/**
 * Puts the note on an entry's share state first, and adds a teammate's newer version to the file's text.
 * @param reference what the user asked for. If that is the newer version, it comes before the file.
 */
function addShareDetails(text: string, entry: EntryView, reference: string): string {
  const note = getShareNote(entry, RELEASED_WORDING)?.text;
  if (note === undefined) return text;
  // A rule is shown from the hub, so it is the newer version itself.
  const newerText = entry.source !== 'hub' ? renderNewerVersion(entry).trimEnd() : '';
  const { sequence, id } = entry.newer_version ?? {};
  const isNewerRequested = [String(sequence), id].includes(parseIdentifier(reference).id);
  const sections = isNewerRequested ? [newerText, text.trimEnd()] : [text.trimEnd(), newerText];
  return `${formatFieldLines({ note })}\n${sections.filter((section) => section !== '').join('\n\n')}\n`;
}

/** Formats an entry's replies, flags and answers. Agents read this too, so other people's words are in a code fence. */
function formatNotes({ notes, omitted }: EntryNotes): string {
  if (notes.length === 0) return '';
  const omittedText = omitted === 0 ? '' : ` ${describeOmittedInShow(omitted)}`;
  return `\n${getNotesHeading(notes)}, oldest first.${omittedText}\n\n${wrapInFence(notes.map(formatNote).join('\n'))}\n`;
}

/** Whether `ctx show` prints the text of the entry's newest shared version. */
const showsNewestVersion = ({ source, share_state: state, newer_version: newerVersion }: EntryView): boolean =>
  source === 'hub' || state === 'shared' || newerVersion?.content !== undefined;

/** Marks what was shown as read: the newest version if that was its text, and the answers and replies for the user. */
async function markShown(catalog: Catalog, entry: EntryView, { notes }: Conversation): Promise<void> {
  const { markNotesRead, markVersionRead } = await import('../../../core/client/catalog/user-feed');
  const sequence = getNewestSequence(entry);
  if (sequence === undefined) return;
  if (showsNewestVersion(entry)) await markVersionRead(catalog.reader, catalog.options.env, sequence);
  // A team's mention and a proposal's result are read on the user's other machines too.
  const mayBeForYou = notes.length > 0 || hasAtSign(entry.content) || catalog.options.readsUnsubscribed === true;
  if (mayBeForYou) await markNotesRead(catalog, sequence);
}

async function runShowLink(id: string, options: JsonFlag, { io }: IoContext): Promise<void> {
  const resolved = await resolveEntryOrGuide(id, options, { io });
  if (!('entry' in resolved)) return (await import('../common/show-guide')).showGuideLink(resolved, options, io);

  const { entry: newestEntry, catalog } = resolved;
  const sequence = requireEntryNumber(newestEntry);
  const { loadLinkedHub } = await import('../../../core/client/catalog/entry-links');
  const hub = await loadLinkedHub(catalog.reader, io.env);

  const { number = sequence, first_id: firstId, newer_version: newerVersion, title } = newestEntry;
  const plainTitle = toPlainTitle(newerVersion?.title ?? title);
  const stableText = formatEntryLink(hub, number, plainTitle, firstId, resolved.heading);
  const releasedFields = {
    sequence,
    link: buildEntryLink(hub, sequence),
    text: formatEntryLink(hub, sequence, plainTitle),
  };
  printResult(options, io, 'entry_link', { ...releasedFields, number, stable_text: stableText }, `${stableText}\n`);
}

async function runShow(id: string, options: ShowOptions, { io }: IoContext): Promise<void> {
  const resolved = await resolveEntryOrGuide(id, options, { io });
  if (!('entry' in resolved)) return (await import('../common/show-guide')).showGuide(resolved, options, io);
  const { catalog, heading, ...found } = resolved;
  const { entry: newestEntry, version } = found;

  const notes = await catalog.loadConversation(newestEntry, options.allNotes === true ? Infinity : undefined);
  const fields = {
    entry: { ...toEntryJson(newestEntry), ...toNotesJson(notes.flagNotes), ...toRepliesJson(notes.replies) },
    ...(version && { asked: toEntryJson(version) }),
  };

  const askedEntry = getRequestedVersion(id, found);
  const wholeEntries = await catalog.resolveTitles([...new Set([newestEntry, askedEntry])], io.stdoutIsTty);
  const part =
    heading === undefined
      ? undefined
      : (await import('../common/page-part')).selectRecordPart(wholeEntries, id, heading);
  const titledEntries = part?.entries ?? wholeEntries;

  if (io.stdoutIsTty && options.json !== true) {
    const [entry = newestEntry, olderVersion] = titledEntries;
    const { showInTerminal } = await import('../common/show-in-terminal');
    await showInTerminal(entry, olderVersion, notes, catalog, io);
  } else {
    const texts = titledEntries.map((entry) => formatEntry(entry, askedEntry, io.cwd));
    const tally = describeTally(newestEntry.tally);
    const conversation = formatNotes(notes) + (tally === undefined ? '' : `\n${tally}\n`);
    printResult(options, io, 'entry', fields, addShareDetails(texts.join('\n'), newestEntry, id) + conversation);
  }
  if (options.json === true) return;
  if (part?.notice !== undefined) io.stderr(`${part.notice}\n`);

  const { kind, flag, origin = catalog.project } = newestEntry;
  if (flag !== undefined && origin === catalog.project) {
    const name = await findCommandName(catalog, newestEntry);
    for (const line of formatFlagAnswers(kind, name, newestEntry.record)) io.stderr(`${line}\n`);
  }

  if (!io.stdoutIsTty) return;
  await markShown(catalog, newestEntry, notes).catch(
    onHubError(({ message }) => createNoticePrinter(io)(`This entry stays unread. ${message}`)),
  );
}

const MINE_HELP = 'Only the open tasks of all projects that mention you';

const addListOptions = (command: Command): Command => addStageOptions(addFilterOptions(addSourceOptions(command)));

export function addTo(program: Command, context: CommandContext): void {
  const help =
    '\nExamples:\n  $ ctx list\n  $ ctx list rule\n  $ ctx list decision --status current\n  $ ctx list --project web --since 30d\n  $ ctx list decision --json';
  addListOptions(addCommand(program, 'list', 'List entries from this project and others', help))
    .argument('[type]', ENTRY_KINDS.join(', '))
    .option('--mine', MINE_HELP)
    .action((type: string | undefined, options: ListOptions) =>
      runList(parseKindArgument(type, 'list'), options, context),
    );

  for (const typeCommand of program.commands) {
    const type = typeCommand.name();
    if (!isEntryType(type)) continue;
    const listCommand = addCommand(typeCommand, 'list', `List ${type}s`, `\nExample:\n  $ ctx ${type} list --json`);
    if (type === 'task') listCommand.option('--mine', MINE_HELP);
    addListOptions(listCommand).action((options: ListOptions) => runList(type, options, context));
  }

  const examples =
    '\nExamples:\n  $ ctx show 12\n  $ ctx show shop/ADR-41\n  $ ctx show docs/jobs.md\n  $ ctx show shop/docs/jobs.md#retries\n  $ ctx show web/no-console\n  $ ctx show 12 --link';
  addCommand(program, 'show', SUMMARIES.show, examples)
    .argument('<id>', `${IDENTIFIER_HELP}, or a guide's path, with an optional :line or #heading`)
    .option('--link', 'Print a link to send to a teammate')
    .option('--all-notes', 'List every reply, flag and answer, not just the newest 20')
    .option('--json', 'Print the result as JSON')
    .action((id: string, options: ShowOptions) =>
      options.link === true ? runShowLink(id, options, context) : runShow(id, options, context),
    );
}
