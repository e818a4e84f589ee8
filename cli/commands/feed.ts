/** `ctx feed`: shows what the user hasn't read yet, and the flags that they have yet to answer. */
import { type Command, Option } from 'commander';
import { HubError, onHubError } from '../../core/base/errors';
import { loadReadMark } from '../../core/client/cache/read-marks';
import { type FeedItem, type FeedPage, loadFeed, markAsRead, markReadUpTo } from '../../core/client/feed/load-feed';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import {
  describeMissingConnection,
  requireReadableProject,
  resolveReaderProject,
} from '../../core/client/query/reader-project';
import { getTitle } from '../../core/entry/entry';
import { ENTRY_KINDS } from '../../core/entry/entry-kind';
import { formatLocalDay } from '../../core/markdown/draft';
import type { ProgramIo } from '../../core/base/program-io';
import {
  addFilterOptions,
  type EntryFilter,
  type FilterOptions,
  parseFilter,
  parseKindArgument,
} from '../common/entry-options';
import { describeEmptyFilter } from '../common/entry-output';
import { formatOpenFlags, toFlagJson } from '../common/flag-report';
import { addCommand, createNoticePrinter, formatJsonOutput, type JsonFlag } from '../common/output';
import { syncBeforeRead } from '../common/sync-before-read';
import { formatRow, getTerminalStyle, TERMINAL_ROWS } from '../common/terminal-style';
import type { CommandContext } from './command-context';
import { foldReplacedItems, formatAnswers, formatFeedDigest, formatFeedRows, formatImports } from './feed-text';
import { SUMMARIES } from './summaries';
import { pickLifecycleFields, toReleasedText } from '../../core/entry/stage';
import { formatTimeAgo } from '../../core/entry/stage-notes';

interface FeedOptions extends JsonFlag, FilterOptions {
  readonly markdown?: boolean;
}

const PIPED_ROWS = 200;
/** The number of entries to show when nothing is unread. */
const LATEST_ROWS = 5;
/** Longer than for a search, because a partial feed would look complete. */
const SYNC_TIMEOUT_MS = 3_000;

function toItemJson(item: FeedItem): object {
  const { id, type, kind, origin, client, sequence, supersedes, replaces, flag } = item;
  const state = {
    received_at: item.receivedAt,
    clock_skew_ms: item.clock_skew_ms,
    unread: item.isUnread,
    needs_update: item.needsUpdate,
  };
  const version = { id, type, kind, origin, client, sequence, ...toReleasedText(item), supersedes, replaces, flag };
  return { ...version, ...state, ...pickLifecycleFields(item) };
}

const toImportJson = ({ origin, client, receivedAt, sequences }: FeedPage['imports'][number]): object => ({
  origin,
  client,
  count: sequences.length,
  received_at: receivedAt,
});

function toAnswerJson({ entry, flag, answer, client, at }: FeedPage['answers'][number]): object {
  const { id, type, origin, sequence, content } = entry;
  return { id, type, origin, sequence, title: getTitle(content), flag, answer, client, at };
}

const isEmpty = ({ items, imports, answers }: FeedPage): boolean =>
  items.length + imports.length + answers.length === 0;

function formatHeading(page: FeedPage, { since, project, kind }: EntryFilter, now: Date): string {
  const { lookedAt } = page;
  if (since !== undefined) return `${isEmpty(page) ? 'Nothing new since' : 'Since'} ${formatLocalDay(since)}`;
  const isFiltered = (project ?? kind) !== undefined;
  const lookedText =
    lookedAt === undefined || isFiltered ? undefined : `you last looked, ${formatTimeAgo(lookedAt, now)}`;
  if (isEmpty(page)) return lookedText === undefined ? 'Nothing unread' : `Nothing new since ${lookedText}`;
  return lookedText === undefined ? 'Unread' : `Since ${lookedText}`;
}

/** @param latestItems entries that were already read, to show in place of unread ones */
function printFeed(page: FeedPage, latestItems: readonly FeedItem[], filter: EntryFilter, io: ProgramIo): void {
  const { items, imports, answers, flags, reader, hasMore } = page;
  const [now, style] = [new Date(), getTerminalStyle(io)];
  const shownItems = foldReplacedItems(items.length > 0 ? items : latestItems);
  const flagLines = formatOpenFlags(flags, reader.project).map((line) => `${line}\n`);
  const sections = [
    `${formatHeading(page, filter, now)}${latestItems.length > 0 ? '. These are the latest entries:' : ''}\n`,
    formatFeedRows(shownItems, now, style) + formatImports(imports),
    answers.length === 0 ? '' : formatRow([['Answers to your flags', 'bold']], style) + formatAnswers(answers),
    flags.length === 0 ? '' : formatRow([['Flags on your entries', 'bold']], style) + flagLines.join(''),
  ];
  io.stdout(sections.filter((section) => section !== '').join('\n'));
  const [firstItem] = shownItems;
  if (firstItem === undefined) {
    if (imports.length === 0 && (filter.project ?? filter.kind) !== undefined)
      io.stderr(`${describeEmptyFilter(filter)}\n`);
    return;
  }
  if (io.stdoutIsTty) io.stderr(`\nTo read an entry: ctx show ${firstItem.number ?? firstItem.sequence}\n`);
  const canContinue = io.stdoutIsTty && filter.since === undefined;
  if (hasMore)
    io.stderr(`There are more. ${canContinue ? 'Run this command again, or raise' : 'Raise'} --limit to see them.\n`);
}

/** A filtered or partial feed marks only the entries that it has shown. */
function markShownItems(page: FeedPage, { since, project, kind }: EntryFilter, reader: ProjectPaths, io: ProgramIo) {
  const isComplete = !page.hasMore && (since ?? project ?? kind) === undefined;
  return isComplete ? markReadUpTo(reader, io.env, page.lastSequence) : markAsRead(reader, io.env, page.items);
}

async function runFeed(filter: EntryFilter, options: FeedOptions, { io }: CommandContext): Promise<void> {
  const { env } = io;
  const paths = await requireReadableProject(io.cwd, env);
  const reader = await resolveReaderProject(paths, env);
  const missingConnection = await describeMissingConnection(reader, env);
  if (missingConnection !== undefined) throw new HubError('config', missingConnection);
  // After an upgrade, the first mark must be placed before this sync, so that everything it brings is unread.
  await loadReadMark(reader, env);
  await syncBeforeRead(paths, io, SYNC_TIMEOUT_MS);
  const isForPerson = io.stdoutIsTty && options.json !== true && options.markdown !== true;
  const query = {
    ...filter,
    sinceMs: filter.since?.getTime(),
    limit: filter.limit ?? (isForPerson ? TERMINAL_ROWS : PIPED_ROWS),
    // A script that asks for unread entries gets only those.
    reportsBacklog: filter.since !== undefined || options.json !== true,
  };
  const page = await loadFeed(paths, env, query, reader);
  if (page === undefined)
    throw new HubError('unreachable', 'There is no feed yet, because nothing was received.', {
      advice: 'Run "ctx sync".',
    });
  const { items, imports, answers, hasMore, flags } = page;
  if (options.json === true) {
    io.stdout(
      formatJsonOutput('feed', {
        entries: items.map(toItemJson),
        more: hasMore,
        flags: flags.map(toFlagJson),
        imports: imports.map(toImportJson),
        answers: answers.map(toAnswerJson),
      }),
    );
  } else if (options.markdown !== true) {
    const latestQuery = {
      ...query,
      sinceMs: 0,
      limit: filter.limit ?? LATEST_ROWS,
      includesBacklog: true,
      reportsBacklog: false,
    };
    const latestPage =
      isEmpty(page) && filter.since === undefined ? await loadFeed(paths, env, latestQuery, reader) : undefined;
    printFeed(page, latestPage?.items ?? [], filter, io);
  } else if (items.length + imports.length > 0)
    io.stdout(formatFeedDigest({ ...page, items: foldReplacedItems(items) }, filter.since));
  else io.stderr('Nothing new, so the digest is empty.\n');
  if (isForPerson)
    await markShownItems(page, filter, reader, io).catch(
      onHubError(({ message }) => createNoticePrinter(io)(`These entries stay unread. ${message}`)),
    );
}

const HELP = `
Shows unread entries, newest first, the flags on your entries and rules, and the
answers to your flags. In a terminal, the entries then count as read, here and
in the editor. Piped output, --json and --markdown leave them unread.

With --since, shows what the hub received in that time, whether or not you have
read it. An import of many old entries takes one line.

Examples:
  $ ctx feed
  $ ctx feed decision --project billing --since 2w
  $ ctx feed --markdown --since 7d`;

export function addTo(program: Command, context: CommandContext): void {
  addFilterOptions(addCommand(program, 'feed', SUMMARIES.feed, HELP))
    .argument('[type]', ENTRY_KINDS.join(', '))
    .addOption(new Option('--markdown', 'Print a digest to post to a chat').conflicts('json'))
    .option('--json', 'Print the result as JSON')
    .action((type: string | undefined, options: FeedOptions) =>
      runFeed(parseFilter(parseKindArgument(type, 'feed'), options), options, context),
    );
}
