/** Formats the feed for a terminal, and as a Markdown digest. */

import { DAY_MS, pluralize } from '../../../core/base/units';
import type {
  Backlog,
  DecidedProposal,
  FlagAnswer,
  MentionedEntry,
  RepliedEntry,
} from '../../../core/client/catalog/catalog';
import type { UserFeed } from '../../../core/client/catalog/user-feed';
import { widenAngleBrackets, withoutBackticks } from '../../../core/integrations/chat/chat-text';
import { defuseForHost, quoteForHost } from '../../../core/integrations/ci/host-markdown';
import { formatLocalDay } from '../../../core/model/context-files/entry-input';
import { CLOCK_SKEW_LABEL } from '../../../core/model/entry/clock-skew';
import { getKindInfo, getPreviewText } from '../../../core/model/entry/entry-kind';
import { formatEntryName } from '../../../core/model/entry/entry-name';
import { listLabels as listStageLabels } from '../../../core/model/entry/entry-warnings';
import {
  describeNote,
  formatMentioned,
  formatNoteText,
  listReplyCount,
  type Note,
} from '../../../core/model/entry/notes';
import { type FeedReader, isChangedRule } from '../../../core/model/entry/read-mark';
import type { RelatedEntry } from '../../../core/model/entry/stage';
import {
  describeProposalBranch,
  getNewsLabel,
  getStageNotes,
  listCredits,
} from '../../../core/model/entry/stage-notes';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import type { Mention } from '../../../core/model/lifecycle/audience';
import { buildEntryLink, type LinkedHub } from '../../../core/model/protocol/entry-link';
import { extractSummary } from '../../../core/reading/search/excerpts';
import { describeFlagAnswer, quoteResult } from '../../../core/reading/view/answers';
import { type EntryView, getOriginBeside, type ReceivedView } from '../../../core/reading/view/entry-view';
import { listPreviewLines, previewMention } from '../../../core/reading/view/previews';
import { findRetirementReason } from '../../../core/reading/view/retirement-reason';
import { toWrittenLines } from '../../common/note-lines';
import { WEEKDAYS } from '../../common/parse-since';
import {
  fitToWidth,
  formatRow,
  measureWidth,
  type RowPart,
  type TerminalStyle,
  wrapBelowRow,
  wrapParts,
} from '../../common/terminal-style';

function formatDay({ news }: ReceivedView, now: Date): string {
  if (news === undefined) return 'Imported';
  const date = new Date(news.at);
  const day = formatLocalDay(date);
  const daysAgo = Math.max(0, (Date.parse(formatLocalDay(now)) - Date.parse(day)) / DAY_MS);
  if (daysAgo === 0) return 'Today';
  if (daysAgo === 1) return 'Yesterday';
  return daysAgo < 7 ? (WEEKDAYS[date.getDay()] ?? day) : day;
}

function listChangeLabels(item: ReceivedView, reader: FeedReader): string[] {
  const stageLabels = listStageLabels(item, getStageNotes(item));
  const newsLabel = getNewsLabel(item);
  // The suffix of a followed rule says that it has changed.
  const isRedundant = newsLabel === 'updated' && isChangedRule(item, reader);
  return newsLabel === undefined || isRedundant ? stageLabels : [newsLabel, ...stageLabels];
}

function listLabels(item: ReceivedView, reader: FeedReader): string[] {
  const { flag, clock_skew_ms } = item;
  const labels = [...listChangeLabels(item, reader)];
  if (flag !== undefined) labels.push(flag.kind);
  if (clock_skew_ms !== undefined) labels.push(CLOCK_SKEW_LABEL);
  return labels;
}

const MAX_REPLACED_NUMBERS = 3;

function formatTitleSuffix(item: ReceivedView, reader: FeedReader, style: TerminalStyle): string {
  const { predecessors, successor } = item;
  if (isChangedRule(item, reader)) return ' (run "ctx rules update")';

  // A label alone would mean the ADR in the reader's project. Scripts may match piped rows, so those keep it.
  const formatName = ({ label, number }: Pick<RelatedEntry, 'label' | 'number'>, project: string): string => {
    const needsProject = label !== undefined && project !== reader.project && style.width !== Infinity;
    return needsProject ? `${project}/${label}` : formatEntryName({ label, number });
  };
  if (successor?.number !== undefined) return ` (replaced by ${formatName(successor, successor.project)})`;
  const names = predecessors.slice(0, MAX_REPLACED_NUMBERS).map((predecessor) => formatName(predecessor, item.origin));
  return names.length === 0 ? '' : ` (replaces ${names.join(', ')})`;
}

const describeImport = ({ count }: Backlog): string => `Imported ${pluralize(count, 'entry', 'entries')}`;
const formatListCommand = ({ origin }: Backlog): string => `ctx list --all --project ${origin}`;

export const formatImports = (imports: readonly Backlog[]): string =>
  imports.map((backlog) => `  ${backlog.origin}  ${describeImport(backlog)}: ${formatListCommand(backlog)}\n`).join('');

function formatEntryRow(name: string, entry: ReceivedView): string {
  const columns = [name, getOriginBeside(name, entry), toPlainTitle(entry.title)];
  return `  ${columns.filter((column) => column !== '').join('  ')}`;
}

const MAX_QUOTED_REPLIES = 3;
const MAX_QUOTED_LINES = 20;
const QUOTE_INDENT = '      ';

/** Indents a reply's lines below its writer's name, so that none can imitate another reply. */
export function quoteReply(reply: Note, entry: Pick<EntryView, 'number'>, style: TerminalStyle): string[] {
  const previewLines = listPreviewLines(reply);
  const separator = previewLines.length > 1 ? '\n' : ' ';
  const text = describeNote(reply) + (reply.text === '' ? '' : `:${separator}${previewLines.join('\n')}`);
  const [firstLine, ...laterLines] = toWrittenLines(text, style.width - QUOTE_INDENT.length);

  const lines = [`    ${firstLine}`];
  for (const line of laterLines.slice(0, MAX_QUOTED_LINES)) lines.push((QUOTE_INDENT + line).trimEnd());
  const omittedCount = laterLines.length - MAX_QUOTED_LINES;
  if (omittedCount > 0) lines.push(`    ${pluralize(omittedCount, 'more line')}: ctx show ${entry.number}`);
  return lines;
}

function quoteNewestNotes(entry: ReceivedView, notes: readonly Note[], style: TerminalStyle): string[] {
  const lines: string[] = [];
  const earlierCount = notes.length - MAX_QUOTED_REPLIES;
  if (earlierCount > 0)
    lines.push(`    ${pluralize(earlierCount, 'earlier reply', 'earlier replies')}: ctx show ${entry.number}`);
  for (const note of notes.slice(-MAX_QUOTED_REPLIES)) lines.push(...quoteReply(note, entry, style));
  return lines;
}

/** @param names the name that `ctx show` takes for each entry */
export function formatReplies(
  replied: readonly RepliedEntry[],
  names: readonly string[],
  style: TerminalStyle,
): string {
  const lines: string[] = [];
  for (const [index, { entry, replies }] of replied.entries()) {
    lines.push(formatEntryRow(names[index] ?? '', entry));
    lines.push(...quoteNewestNotes(entry, replies, style));
  }
  return lines.map((line) => `${line}\n`).join('');
}

/** @param names the name that `ctx show` takes for each answer's entry */
export function formatAnswers(answers: readonly FlagAnswer[], names: readonly string[], style: TerminalStyle): string {
  const formatAnswer = (answer: FlagAnswer, index: number): string => {
    const lines = [formatEntryRow(names[index] ?? '', answer.entry), `    ${describeFlagAnswer(answer)}`];
    if (answer.note !== '') lines.push(...wrapBelowRow(`Answer: ${formatNoteText(answer.note)}`, style));
    return `${lines.join('\n')}\n`;
  };
  return answers.map(formatAnswer).join('');
}

interface FeedRow {
  readonly item: ReceivedView;
  readonly name: string;
  readonly origin: string;
  readonly author: string;
}

const MIN_TITLE_WIDTH = 16;
const MAX_AUTHOR_WIDTH = 12;

/** Piped rows have no such column, because scripts may split them. */
function formatAuthorColumn(item: ReceivedView, style: TerminalStyle): string {
  if (style.width === Infinity) return '';
  const [author = ''] = listCredits({ ...item, edited: undefined, imported: undefined });
  return fitToWidth(author, MAX_AUTHOR_WIDTH);
}

/**
 * The name, kind, project and author come before the title, so that a title can't spoof them.
 * @param names the name that `ctx show` takes for each item
 */
function formatItems(
  items: readonly ReceivedView[],
  names: readonly string[],
  reader: FeedReader,
  findMentioned: (item: ReceivedView) => string | undefined,
  style: TerminalStyle,
): { readonly item: ReceivedView; readonly text: string }[] {
  const rows = items.map((item, index): FeedRow => {
    const name = names[index] ?? '';
    return { item, name, origin: getOriginBeside(name, item), author: formatAuthorColumn(item, style) };
  });

  const getWidth = (getText: (row: FeedRow) => string): number =>
    rows.reduce((width, row) => Math.max(width, measureWidth(getText(row))), 0);
  const nameWidth = getWidth(({ name }) => name);
  const kindWidth = getWidth(({ item }) => item.kind);
  const originWidth = getWidth(({ origin }) => origin);
  const authorWidth = getWidth(({ author }) => author);

  const formatItem = (row: FeedRow): string => {
    const { item } = row;
    const name = `  ${row.name.padEnd(nameWidth)}  `;
    const kind = `${item.kind.padEnd(kindWidth)}  `;
    const origin = originWidth === 0 ? '' : `${row.origin.padEnd(originWidth)}  `;
    const author = authorWidth === 0 ? '' : row.author + ' '.repeat(authorWidth - measureWidth(row.author) + 2);
    // A digest has no such label, because it is for everyone.
    const mentioned = findMentioned(item);
    const mentionLabels = mentioned === undefined ? [] : [`mentions ${mentioned}`];
    const labels = [...mentionLabels, ...listLabels(item, reader)].map((label) => `[${label}] `).join('');

    const remarks = [describeProposalBranch(item), listReplyCount(item).join(', ')].filter(Boolean);
    const suffix = formatTitleSuffix(item, reader, style) + remarks.map((remark) => ` (${remark})`).join('');
    const columns: RowPart[] = [
      [name, 'yellow'],
      [kind, 'dim'],
      [origin, 'cyan'],
      [author, 'dim'],
    ];
    const titleWidth = Math.max(MIN_TITLE_WIDTH, style.width - measureWidth(name + kind + origin + author));
    const title = toPlainTitle(item.title);
    const indent = ' '.repeat(name.length);

    // The title matters most, so the labels get a line of their own if they would cut it.
    let line = formatRow([...columns, [labels, 'yellow'], [title], [suffix, 'dim']], style);
    if (measureWidth(labels + title + suffix) > titleWidth) {
      line = formatRow([...columns, [fitToWidth(title, titleWidth)]], style);
      const remarkParts: RowPart[] = [
        [labels.trimEnd(), 'yellow'],
        [labels === '' ? suffix.trimStart() : suffix, 'dim'],
      ];
      const remarkLines =
        labels + suffix === '' ? [] : wrapParts(remarkParts, { ...style, width: style.width - indent.length });
      line += remarkLines.map((text) => `${indent}${text}\n`).join('');
    }

    const reason = findRetirementReason(item);
    if (reason === undefined) return line;
    return line + formatRow([[fitToWidth(`${indent}Reason: ${reason}`, style.width), 'dim']], style);
  };

  return rows.map((row) => ({ item: row.item, text: formatItem(row) }));
}

export function formatFeedRows(
  items: readonly ReceivedView[],
  names: readonly string[],
  page: UserFeed,
  now: Date,
  style: TerminalStyle,
): string {
  const rows = formatItems(items, names, page.reader, (item) => (page.hasMention(item) ? 'you' : undefined), style);
  let output = '';
  for (const [day, dayRows] of Map.groupBy(rows, ({ item }) => formatDay(item, now)))
    output += formatRow([[day, 'bold']], style) + dayRows.map(({ text }) => text).join('');
  return output;
}

/** Returns a mention's note. Of one that is too long to quote whole, only the question is left. */
function shortenToQuestion(mention: Mention, entry: ReceivedView, style: TerminalStyle): Note | undefined {
  const { note } = mention;
  if (note === undefined) return undefined;
  const lines = toWrittenLines(listPreviewLines(note).join('\n'), style.width - QUOTE_INDENT.length);
  if (lines.length < MAX_QUOTED_LINES) return note;
  const text = `${previewMention(mention, entry)}\nThe whole reply: ctx show ${entry.number}`;
  return { ...note, text, format: undefined };
}

/** Quotes each mention below its entry's row, because it is often a question for the user. */
export function formatMentions(
  mentioned: readonly MentionedEntry[],
  names: readonly string[],
  page: Pick<UserFeed, 'reader'>,
  style: TerminalStyle,
): string {
  const entries = mentioned.map(({ entry }) => entry);
  const findMentioned = (entry: ReceivedView): string | undefined => {
    const { mentions = [] } = mentioned.find((item) => item.entry === entry) ?? {};
    const mention = mentions.find(({ isTeam }) => isTeam !== true) ?? mentions.at(-1);
    return mention && formatMentioned(mention);
  };
  const rows = formatItems(entries, names, page.reader, findMentioned, style);
  const lines: string[] = [];
  for (const [index, { entry, mentions }] of mentioned.entries()) {
    lines.push(rows[index]?.text.trimEnd() ?? '');
    const inText = mentions.find(({ note }) => note === undefined);
    const line = inText && previewMention(inText, entry);
    if (line !== undefined) lines.push(...wrapBelowRow(`> ${line}`, style));
    const notes = mentions
      .map((mention) => shortenToQuestion(mention, entry, style))
      .filter((note) => note !== undefined);
    lines.push(...quoteNewestNotes(entry, notes, style));
  }
  return lines.map((line) => `${line}\n`).join('');
}

/** @param names the name that `ctx show` takes for each proposal */
export function formatResults(
  results: readonly DecidedProposal[],
  names: readonly string[],
  { reader }: Pick<UserFeed, 'reader'>,
  style: TerminalStyle,
): string {
  // The result counts here, even if the entry has been edited since.
  const entries = results.map(({ entry, result }) => ({
    ...entry,
    news: entry.news && { ...entry.news, event: result },
  }));
  const rows = formatItems(entries, names, reader, () => undefined, style);
  const lines: string[] = [];
  for (const [index, result] of results.entries()) {
    lines.push(rows[index]?.text.trimEnd() ?? '');
    // The row has the result, and the reason for a rejection.
    const outcome = result.entry.stage === 'obsolete' ? undefined : quoteResult(result);
    if (outcome !== undefined) lines.push(...wrapBelowRow(`Outcome: ${outcome}`, style));
  }
  return lines.map((line) => `${line}\n`).join('');
}

const quoteForChat = (text: string): string => defuseForHost(quoteForHost(widenAngleBrackets(withoutBackticks(text))));

/**
 * Formats a digest, in which other people's text can't become a link, a mention or markup. Slack and Mattermost spell
 * bold text and named links differently, so it has only code spans and bare URLs.
 */
export function formatFeedDigest(
  { entries: items, imports, hasMore, reader }: Pick<UserFeed, 'entries' | 'imports' | 'hasMore' | 'reader'>,
  since: Date | undefined,
  hub: LinkedHub,
): string {
  const formatItem = (item: ReceivedView): string => {
    const labels = listLabels(item, reader)
      .map((label) => ` (${label})`)
      .join('');
    const details = [
      quoteForChat(toPlainTitle(item.title)),
      ...listCredits(item).map(quoteForChat),
      `\`ctx show ${item.number}\``,
    ];
    if (hub.webAddress !== undefined) details.push(buildEntryLink(hub, item.number, item.first_id));
    // For a retired entry, show the reason, because what the entry said no longer applies.
    const text = findRetirementReason(item) ?? extractSummary(getPreviewText(item.kind, item.content));
    const summary = text === '' ? '' : `  ${quoteForChat(text)}\n`;
    return `- ${item.label ?? getKindInfo(item.kind).name}${labels}: ${details.join(' · ')}\n${summary}`;
  };

  const lines = [
    ...items.map((item) => ({ origin: item.origin, text: formatItem(item) })),
    ...imports.map((backlog) => ({
      origin: backlog.origin,
      text: `- ${describeImport(backlog)} · \`${formatListCommand(backlog)}\`\n`,
    })),
  ];
  const sections = [...Map.groupBy(lines, ({ origin }) => origin)].map(
    ([origin, projectLines]) => `\n${quoteForChat(origin)}\n\n${projectLines.map(({ text }) => text).join('')}`,
  );

  const heading = `New in ctx${since === undefined ? '' : ` since ${formatLocalDay(since)}`}\n`;
  return heading + sections.join('') + (hasMore ? `\nThese are the latest ${items.length}. There are more.\n` : '');
}
