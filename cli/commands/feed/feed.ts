/** `ctx feed`: shows what the user hasn't read yet, and the flags that they have yet to answer. */

import { type Command, Option } from 'commander';
import { HubError, onHubError } from '../../../core/base/errors';
import { getAt } from '../../../core/base/get-at';
import type { ProgramIo } from '../../../core/base/program-io';
import { loadReadMark } from '../../../core/client/cache/read-marks';
import type { Catalog, DecidedProposal, FlagAnswer, MentionedEntry } from '../../../core/client/catalog/catalog';
import {
  isSmallImport,
  loadLatestEntries,
  loadUserFeed,
  listOtherReplies,
  markAsRead,
  markForYouRead,
  markReadUpTo,
  type UserFeed,
} from '../../../core/client/catalog/user-feed';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import {
  describeMissingConnection,
  requireHubProject,
  resolveReaderProject,
} from '../../../core/client/setup/reader-project';
import { formatLocalDay } from '../../../core/model/context-files/entry-input';
import { ENTRY_KINDS } from '../../../core/model/entry/entry-kind';
import { keepNewestNotes } from '../../../core/model/entry/notes';
import { isChangedRule } from '../../../core/model/entry/read-mark';
import { formatTimeAgo } from '../../../core/model/entry/stage-notes';
import { listStances } from '../../../core/model/entry/tally';
import type { HideNotice } from '../../../core/model/protocol/responses';
import { toReleasedText, toFeedJson, toFlagJson, toRepliesJson } from '../../../core/reading/view/entry-json';
import type { EntryQuery } from '../../../core/reading/view/entry-query';
import type { ReceivedView } from '../../../core/reading/view/entry-view';
import { findCommandName, withPrintableLabels } from '../../common/command-names';
import { addFilterOptions, type FilterOptions, parseKindArgument, parseEntryQuery } from '../../common/entry-options';
import { describeEmptyFilter } from '../../common/entry-output';
import { formatOpenFlags } from '../../common/flag-report';
import { formatHideNotices, takeHideNotices } from '../../common/hide-report';
import { openCatalog } from '../../common/open-catalog';
import { addCommand, createNoticePrinter, formatJsonOutput, type JsonFlag } from '../../common/output';
import { syncOrWarn } from '../../common/sync-before-read';
import { formatRow, getTerminalStyle, TERMINAL_ROWS } from '../../common/terminal-style';
import type { CommandContext } from '../common/command-context';
import { SUMMARIES } from '../common/summaries';
import {
  formatAnswers,
  formatFeedDigest,
  formatFeedRows,
  formatImports,
  formatMentions,
  formatReplies,
  formatResults,
} from './feed-text';
import { toMentionJson } from './mention-json';

interface FeedOptions extends JsonFlag, FilterOptions {
  readonly markdown?: boolean;
  readonly done?: readonly string[];
}

const PIPED_ROWS = 200;
/** The number of entries to show when nothing is unread. */
const LATEST_ROWS = 5;
/** How long to wait for the sync. It is longer than for a search, because a partial feed would look complete. */
const SYNC_TIMEOUT_MS = 3_000;
const NOT_CHECKED = "Couldn't check for new entries";

const toImportJson = ({ origin, client, received_at, count }: UserFeed['imports'][number]): object => ({
  origin,
  client,
  count,
  received_at,
});

const listFlagAnswers = ({ answers }: UserFeed): FlagAnswer[] => answers.filter((answer) => 'flag' in answer);
const listResults = ({ answers }: UserFeed): DecidedProposal[] => answers.filter((answer) => 'result' in answer);

function toResultJson({ entry, result, client, at }: DecidedProposal): object {
  const { id, type, origin, sequence, number, outcome } = entry;
  return { id, type, origin, sequence, number, title: toReleasedText(entry).title, result, outcome, client, at };
}

function toAnswerJson({ entry, flag, answer, note, client, at }: FlagAnswer): object {
  const { id, type, origin, sequence } = entry;
  return { id, type, origin, sequence, title: toReleasedText(entry).title, flag, answer, note, client, at };
}

function toRepliedJson({ entry, replies }: UserFeed['replied'][number]): object {
  const { id, type, origin, sequence, number } = entry;
  const { title } = toReleasedText(entry);
  return { id, type, origin, sequence, number, title, ...toRepliesJson(keepNewestNotes(replies)) };
}

function toMentionedJson({ entry, mentions }: MentionedEntry): object {
  const { id, type, origin, sequence, number } = entry;
  const { title } = toReleasedText(entry);
  return {
    id,
    type,
    origin,
    sequence,
    number,
    title,
    mentions: mentions.map((mention) => toMentionJson(mention, entry)),
  };
}

/** Lists the imports that are shown as one line. The entries of a small import have rows of their own instead. */
const listSummarizedImports = ({ imports }: UserFeed): UserFeed['imports'] =>
  imports.filter((entries) => !isSmallImport(entries));

/**
 * Lists the entries that aren't for the user. Mentions and results have their own sections near the prompt, where a long
 * feed can't bury them.
 */
function listOtherEntries(page: UserFeed): readonly ReceivedView[] {
  const listedSequences = new Set([...page.mentioned, ...listResults(page)].map(({ entry }) => entry.sequence));
  return page.entries.filter(({ sequence }) => !listedSequences.has(sequence));
}

const hasNews = ({ entries, answers, replied, mentioned }: UserFeed): boolean =>
  entries.length + answers.length + replied.length > 0 ||
  mentioned.some(({ mentions }) => mentions.some(({ isRead }) => isRead !== true));

const isEmpty = (page: UserFeed): boolean =>
  !hasNews(page) && page.backlogEntries.length + listSummarizedImports(page).length === 0;

/** @param isCurrent whether the sync succeeded */
function formatHeading(page: UserFeed, { since, project, kind }: EntryQuery, isCurrent: boolean, now: Date): string {
  const { lookedAt } = page;
  const hasNothingNew = since === undefined ? !hasNews(page) : isEmpty(page);
  if (hasNothingNew && !isCurrent) return NOT_CHECKED;
  if (since !== undefined) return `${hasNothingNew ? 'Nothing new since' : 'Since'} ${formatLocalDay(since)}`;
  const isFiltered = project !== undefined || kind !== undefined;
  const lookedText =
    lookedAt === undefined || isFiltered ? undefined : `you last looked, ${formatTimeAgo(lookedAt, now)}`;
  if (hasNothingNew) return lookedText === undefined ? 'Nothing unread' : `Nothing new since ${lookedText}`;
  return lookedText === undefined ? 'Unread' : `Since ${lookedText}`;
}

/** @param latestItems entries that were already read, to show in place of unread ones */
async function printFeed(
  catalog: Catalog,
  page: UserFeed,
  latestItems: readonly ReceivedView[],
  hidden: readonly HideNotice[],
  filter: EntryQuery,
  isCurrent: boolean,
  io: ProgramIo,
): Promise<void> {
  const { mentioned, backlogEntries, flags, hasMore } = page;
  const answers = listFlagAnswers(page);
  const results = listResults(page);
  const mentions = mentioned.map(({ entry }) => entry);
  const replied = listOtherReplies(page);
  const imports = listSummarizedImports(page);
  const now = new Date();
  const style = getTerminalStyle(io);

  const items = [...listOtherEntries(page), ...backlogEntries, ...latestItems];
  const shownItems = await withPrintableLabels(items, catalog, io);
  const names = await catalog.listShortIds(shownItems);
  const namedMentions = await withPrintableLabels(mentions, catalog, io);
  const mentionRows = mentioned.map((item, index) => ({ ...item, entry: getAt(namedMentions, index) }));
  const mentionText = formatMentions(mentionRows, await catalog.listShortIds(mentions), page, style);
  const answerNames = await catalog.listShortIds(answers.map(({ entry }) => entry));
  const answerText = formatAnswers(answers, answerNames, style);
  const resultText = formatResults(results, await catalog.listShortIds(results.map(({ entry }) => entry)), page, style);
  const replyText = formatReplies(replied, await catalog.listShortIds(replied.map(({ entry }) => entry)), style);
  const hiddenText = [...formatHideNotices(hidden, '  '), ''].join('\n');
  const flagLines = await formatOpenFlags(flags, catalog, style);

  const sections = [
    `${formatHeading(page, filter, isCurrent, now)}${latestItems.length > 0 ? '. These are the latest entries:' : ''}\n`,
    formatFeedRows(shownItems, names, page, now, style) + formatImports(imports),
    mentions.length === 0 ? '' : formatRow([['Entries that mention you', 'bold']], style) + mentionText,
    replied.length === 0 ? '' : formatRow([['Replies for you', 'bold']], style) + replyText,
    results.length === 0 ? '' : formatRow([['Decided proposals', 'bold']], style) + resultText,
    answers.length === 0 ? '' : formatRow([['Answers to your flags', 'bold']], style) + answerText,
    hidden.length === 0 ? '' : formatRow([['Your hidden entries', 'bold']], style) + hiddenText,
    flags.length === 0 ? '' : formatRow([['Flags on your entries', 'bold']], style) + `${flagLines.join('\n')}\n`,
  ];
  io.stdout(sections.filter((section) => section !== '').join('\n'));

  const itemForYou = mentions[0] ?? replied[0]?.entry;
  const firstItem = itemForYou ?? results[0]?.entry ?? shownItems[0];
  if (firstItem === undefined) return;
  if (io.stdoutIsTty) {
    const name = await findCommandName(catalog, firstItem);
    io.stderr(`\nTo read an entry: ctx show ${name}\n`);
    if (itemForYou !== undefined) io.stderr(`To reply: ctx reply ${name} "<text>"\n`);
    const asking = mentioned.find((item) => item.mentions.some(({ isTeam }) => isTeam !== true))?.entry;
    if (asking !== undefined) {
      const askingName = await findCommandName(catalog, asking);
      if (listStances(asking).includes('agree'))
        io.stderr(`To answer: ctx reply ${askingName} --agree (or --object)\n`);
      io.stderr(`To dismiss a mention without replying: ctx feed --done ${askingName}\n`);
    }
    const finished = replied.find(({ entry }) => entry.done_by?.project === catalog.project)?.entry;
    if (finished !== undefined) io.stderr(`To tick the task: ctx task done ${finished.number}\n`);
  }
  const canContinue = io.stdoutIsTty && filter.since === undefined;
  if (page.hasMoreMentions) io.stderr('More entries mention you. They are listed once you are done with these.\n');
  if (page.hasMoreReplies)
    io.stderr(`More entries have replies for you.${canContinue ? ' Run this command again to see them.' : ''}\n`);
  if (hasMore)
    io.stderr(`There are more. ${canContinue ? 'Run this command again, or raise' : 'Raise'} --limit to see them.\n`);
}

/** Marks what the user has seen as read. That is everything, unless the feed was filtered or incomplete. */
async function markShownItems(
  page: UserFeed,
  { since, project, kind }: EntryQuery,
  readerPaths: ProjectPaths,
  io: ProgramIo,
): Promise<void> {
  const isFiltered = since !== undefined || project !== undefined || kind !== undefined;
  const lacksForYou =
    page.hasMoreReplies || page.hasMoreMentions || page.lacksNotes || page.forYouWarning !== undefined;
  const isComplete = !page.hasMore && !lacksForYou && !isFiltered;
  await markForYouRead(readerPaths, io.env, page);
  if (isComplete) await markReadUpTo(readerPaths, io.env, page.lastSequence);
  else await markAsRead(readerPaths, io.env, [...page.entries, ...page.backlogEntries]);
}

async function runFeed(filter: EntryQuery, options: FeedOptions, { io }: CommandContext): Promise<void> {
  const { env } = io;
  const paths = await requireHubProject(io.cwd, env);
  const readerPaths = await resolveReaderProject(paths, env);
  const missingConnection = await describeMissingConnection(readerPaths, env);
  if (missingConnection !== undefined) throw new HubError('config', missingConnection);

  // Loading creates the read mark if there is none, as after an upgrade. That must happen before the sync, so that
  // everything it brings is unread.
  await loadReadMark(readerPaths, env);
  const { isCurrent } = await syncOrWarn(paths, io, { timeoutMs: SYNC_TIMEOUT_MS });

  const isText = options.json !== true && options.markdown !== true;
  const isForPerson = io.stdoutIsTty && isText;
  const query = {
    ...filter,
    limit: filter.limit ?? (isForPerson ? TERMINAL_ROWS : PIPED_ROWS),
    // A script that asks for unread entries gets only those.
    listsImports: filter.since !== undefined || options.json !== true,
    listsReplaced: filter.since !== undefined || options.json === true,
  };

  const catalog = await openCatalog(paths, io, { reader: readerPaths });
  const page = await loadUserFeed(catalog, query);
  if (page === undefined)
    throw new HubError('unreachable', 'There is no feed yet, because nothing was received.', {
      advice: 'Run "ctx sync".',
    });

  if (page.forYouWarning !== undefined && options.markdown !== true) createNoticePrinter(io)(page.forYouWarning);
  const { entries: items, backlogEntries, imports, hasMore, flags } = page;
  const textState = isForPerson ? 'read' : 'announced';
  const hidden = await takeHideNotices(paths, env, { until: 'read', marksAs: isText ? textState : undefined });
  if (options.json === true) {
    io.stdout(
      formatJsonOutput('feed', {
        entries: [...items, ...backlogEntries].map((entry) => ({
          ...toFeedJson(entry, page.isUnread(entry), isChangedRule(entry, page.reader)),
          ...(page.hasMention(entry) && { mentions_you: true }),
        })),
        more: hasMore,
        flags: flags.map(toFlagJson),
        imports: listSummarizedImports(page).map(toImportJson),
        answers: listFlagAnswers(page).map(toAnswerJson),
        results: listResults(page).map(toResultJson),
        replies: page.replied.map(toRepliedJson),
        more_replies: page.hasMoreReplies,
        mentions: page.mentioned.map(toMentionedJson),
        more_mentions: page.hasMoreMentions,
        ...(hidden.length > 0 && { hidden }),
      }),
    );
  } else if (options.markdown !== true) {
    const latestQuery = { ...filter, limit: filter.limit ?? LATEST_ROWS };
    const showsLatest = isEmpty(page) && filter.since === undefined && page.mentioned.length === 0;
    const latestItems = showsLatest ? await loadLatestEntries(catalog, latestQuery) : [];
    await printFeed(catalog, page, latestItems, hidden, filter, isCurrent, io);
    const showsNothing = [items, backlogEntries, latestItems, listSummarizedImports(page)].every(
      ({ length }) => length === 0,
    );
    const isFiltered = filter.project !== undefined || filter.kind !== undefined;
    if (showsNothing && isFiltered) io.stderr(`${await describeEmptyFilter(catalog, filter)}\n`);
  } else if (items.length + imports.length > 0) {
    const { loadLinkedHub } = await import('../../../core/client/catalog/entry-links');
    io.stdout(formatFeedDigest(page, filter.since, await loadLinkedHub(readerPaths, env)));
  } else {
    io.stderr(`${isCurrent ? 'Nothing new' : NOT_CHECKED}, so the digest is empty.\n`);
  }

  if (isForPerson)
    await markShownItems(page, filter, readerPaths, io).catch(
      onHubError(({ message }) => createNoticePrinter(io)(`These entries stay unread. ${message}`)),
    );
}

const HELP = `
Shows unread entries, newest first, the replies for you, the flags on your
entries and rules, and the answers to your flags. In a terminal, they then count
as read, here and in the editor, and replies also on your other machines and in
the web UI. Piped output, --json and --markdown leave them unread.

An entry, reply or flag that says @ and your name is listed until you reply or
run --done, for at most 30 days. Done applies on all of your machines. If a new
mention arrives meanwhile, --done prints it and leaves it open. A mention of
your project or of @everyone, and a proposal's result, are listed only once.

With --since, shows what the hub received in that time, whether or not you have
read it. An import of many old entries takes one line.

Examples:
  $ ctx feed
  $ ctx feed --done 12
  $ ctx feed decision --project billing --since 2w
  $ ctx feed --markdown --since 7d`;

export function addTo(program: Command, context: CommandContext): void {
  addFilterOptions(addCommand(program, 'feed', SUMMARIES.feed, HELP))
    .argument('[type]', ENTRY_KINDS.join(', '))
    .addOption(new Option('--markdown', 'Print a digest to post to a chat').conflicts('json'))
    .addOption(
      new Option('--done <id...>', 'Dismiss your mentions on these entries').conflicts([
        'markdown',
        'since',
        'project',
        'limit',
      ]),
    )
    .option('--json', 'Print the result as JSON')
    .action(async (type: string | undefined, options: FeedOptions) => {
      if (options.done === undefined)
        return runFeed(parseEntryQuery(parseKindArgument(type, 'feed'), options), options, context);
      if (type !== undefined)
        throw new HubError('usage', '--done takes no type. Put the IDs after it: ctx feed --done 12');
      return (await import('./feed-done')).runFeedDone(options.done, options, context.io);
    });
}
