/**
 * The part of `ctx status` that is about other people: flags, mentions, replies, answers, followed rules that are
 * behind, and unread entries.
 */

import { onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import {
  listOtherReplies,
  loadUserFeed,
  describeLostNotes,
  listLostNotes,
} from '../../../core/client/catalog/user-feed';
import {
  type OutdatedSource,
  countPendingUpdates,
  fetchPendingUpdates,
} from '../../../core/client/follow/pending-updates';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { hasRuleFiles } from '../../../core/client/rules/has-rule-files';
import { loadRulesConfig } from '../../../core/client/rules/rule-files';
import { readConnection } from '../../../core/client/state/connection-file';
import { ENTRY_KINDS } from '../../../core/model/entry/entry-kind';
import { describeReplyCount } from '../../../core/model/entry/notes';
import type { Wording } from '../../../core/model/entry/wording';
import { toFlagJson } from '../../../core/reading/view/entry-json';
import { formatOpenFlags } from '../../common/flag-report';
import { formatHideNotices, takeHideNotices } from '../../common/hide-report';
import { openCatalog } from '../../common/open-catalog';
import { createNoticePrinter, pluralize } from '../../common/output';
import { getTerminalStyle } from '../../common/terminal-style';
import { formatHeading } from './change-report';
import { findDroppedEntries, formatDroppedEntries } from './dropped-entries';
import { findWaitingFolders, formatWaitingFolders } from './other-folders';

const MAX_COUNTED_ENTRIES = 1_000;

/**
 * Finds the followed sources that have updates. Git sources are only listed, because fetching them can be slow or ask
 * for a password.
 */
async function checkFollowedSources(paths: ProjectPaths, isOnline: boolean, { env, signal }: ProgramIo) {
  const sources = hasRuleFiles(paths.root) ? loadRulesConfig(paths.root, []).sources : [];
  // A source either names a project on the hub or is a Git repository.
  const gitSources = sources.filter(({ project }) => project === undefined).map(({ name }) => name);
  const hasHubSources = sources.some(({ project }) => project !== undefined);
  if (!hasHubSources) return { gitSources, outdatedSources: [] };

  const readCache = (): Promise<OutdatedSource[]> => countPendingUpdates(paths.root, paths, env);
  const outdatedSources = await (isOnline
    ? fetchPendingUpdates({ paths, env, signal }).catch(onHubError(readCache))
    : readCache());
  return { gitSources, outdatedSources };
}

interface NewsOptions {
  readonly isOnline: boolean;
  /** Whether a repair of the hub may have dropped entries. If not, the search for them is skipped. */
  readonly mayHaveDropped: boolean;
  /** False for JSON, which doesn't announce hidden entries. */
  readonly isText: boolean;
}

export async function collectNews(
  paths: ProjectPaths,
  { isOnline, mayHaveDropped, isText }: NewsOptions,
  io: ProgramIo,
) {
  const catalog = await openCatalog(paths, io);
  const page = await loadUserFeed(catalog, { limit: MAX_COUNTED_ENTRIES }).catch(
    onHubError(({ message }) => {
      createNoticePrinter(io)(message);
      return undefined;
    }),
  );

  const { entries = [], hasMore = false, flags = [], mentioned = [], answers = [], replied = [] } = page ?? {};
  if (page?.forYouWarning !== undefined && isOnline) createNoticePrinter(io)(page.forYouWarning);
  const forYouEntries = [...flags, ...[...mentioned, ...answers, ...replied].map(({ entry }) => entry)];
  const connection = await readConnection(paths, io.env).catch(onHubError(() => undefined));
  return {
    lostNotes: connection === undefined ? [] : await listLostNotes(io.env, connection),
    unreadItems: entries.filter((entry) => page?.isUnread(entry)),
    forYouSequences: new Set(forYouEntries.map(({ sequence }) => sequence)),
    hasMore,
    flags,
    mentionCount: mentioned.length,
    hasMoreMentions: page?.hasMoreMentions === true,
    answerCount: answers.filter((answer) => 'flag' in answer).length,
    resultCount: answers.filter((answer) => 'result' in answer).length,
    replyCount: listOtherReplies({ replied, mentioned }).reduce((count, { replies }) => count + replies.length, 0),
    hasMoreReplies: page?.hasMoreReplies === true,
    flagLines: await formatOpenFlags(flags, catalog, getTerminalStyle(io)),
    dropped: mayHaveDropped ? await findDroppedEntries(paths, io.env) : [],
    hidden: await takeHideNotices(paths, io.env, { until: 'read', marksAs: isText ? 'announced' : undefined }),
    otherFolders: await findWaitingFolders(paths, io.env),
    ...(await checkFollowedSources(paths, isOnline, io)),
  };
}

type News = Awaited<ReturnType<typeof collectNews>>;

export const newsToJson = ({
  unreadItems,
  flags,
  outdatedSources,
  otherFolders,
  dropped,
  hidden,
  lostNotes,
}: News): object => ({
  unread: unreadItems.length,
  flags: flags.map(toFlagJson),
  other_folders: otherFolders,
  ...(dropped.length > 0 && { dropped }),
  ...(hidden.length > 0 && { hidden }),
  ...(lostNotes.length > 0 && {
    lost_notes: lostNotes.map(({ kind, entry, at, text }) => ({ kind, entry, at, text })),
  }),
  rules_behind: outdatedSources.map(({ source, count }) => ({ source, count })),
});

/** Summarizes the unread entries that no other section counts, for example `3 decisions, 1 rule from ledger, shop`. */
function summarizeUnread(news: News): string[] {
  const unreadItems = news.unreadItems.filter(({ sequence }) => !news.forYouSequences.has(sequence));
  if (unreadItems.length === 0) return [];
  const counts: string[] = [];
  for (const kind of ENTRY_KINDS) {
    const count = unreadItems.filter((item) => item.kind === kind).length;
    if (count > 0) counts.push(pluralize(count, kind));
  }
  const origins = [...new Set(unreadItems.map(({ origin }) => origin))].sort();
  return [`  ${counts.join(', ')} from ${origins.join(', ')}${news.hasMore ? ', and more' : ''}`];
}

function summarizeForYou(news: News): string[] {
  const { mentionCount, hasMoreMentions, replyCount, hasMoreReplies, answerCount, hidden } = news;
  const lines = formatHideNotices(hidden, '  ');
  if (mentionCount > 0)
    lines.push(
      `  ${pluralize(mentionCount, 'entry mentions', 'entries mention')} you${hasMoreMentions ? ', and more' : ''}`,
    );
  if (replyCount > 0) lines.push(`  ${describeReplyCount(replyCount)}${hasMoreReplies ? ', and more' : ''}`);
  if (news.resultCount > 0) lines.push(`  ${pluralize(news.resultCount, 'proposal was', 'proposals were')} decided`);
  if (answerCount > 0) lines.push(`  ${pluralize(answerCount, 'answer to your flag', 'answers to your flags')}`);
  return lines;
}

export function formatNews(news: News, wording: Wording): string[] {
  const { flagLines, outdatedSources, gitSources } = news;
  const sections: readonly (readonly [heading: string, lines: readonly string[]])[] = [
    ['Flags on your entries:', flagLines],
    [
      formatHeading('Followed rules are behind:', 'ctx rules update'),
      outdatedSources.map(({ source, count }) => `  ${source}: ${pluralize(count, 'change')}`),
    ],
    [
      formatHeading('Followed from Git, and not checked:', 'ctx rules update --check'),
      gitSources.map((name) => `  ${name}`),
    ],
    [formatHeading('For you:', 'ctx feed'), summarizeForYou(news)],
    [formatHeading('Unread:', 'ctx feed'), summarizeUnread(news)],
  ];

  const sectionLines = sections
    .filter(([, lines]) => lines.length > 0)
    .flatMap(([heading, lines]) => ['', heading, ...lines]);
  const droppedLines = news.dropped.length === 0 ? [] : ['', ...formatDroppedEntries(news.dropped)];
  const lostLines = news.lostNotes.length === 0 ? [] : ['', ...describeLostNotes(news.lostNotes)];
  return [...droppedLines, ...lostLines, ...sectionLines, ...formatWaitingFolders(news.otherFolders, wording)];
}
