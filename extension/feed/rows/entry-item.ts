/** The tree items that the feed and the Projects view have in common. */

import * as vscode from 'vscode';
import { getKindInfo } from '../../../core/model/entry/entry-kind';
import { type EntryWarning, getWarnings, listLabels } from '../../../core/model/entry/entry-warnings';
import { describeNote, formatMentioned, listReplyCount } from '../../../core/model/entry/notes';
import { getBehindLabel } from '../../../core/model/entry/share-notes';
import { getStateLabel, hasDraftChange, isOpenProposal } from '../../../core/model/entry/stage';
import {
  describeProposalBranch,
  getNewsLabel,
  getStageNotes,
  listCredits,
} from '../../../core/model/entry/stage-notes';
import { listStances } from '../../../core/model/entry/tally';
import { escapeLine, toPlainTitle, toSingleLine } from '../../../core/model/entry/untrusted-text';
import { capitalize } from '../../../core/model/fields/labels';
import { formatLabeledTitle } from '../../../core/reading/code-links/link-text';
import { describeFlagAnswer } from '../../../core/reading/view/answers';
import type { ReceivedView } from '../../../core/reading/view/entry-view';
import { previewMention, summarizeNote } from '../../../core/reading/view/previews';
import { findRetirementReason } from '../../../core/reading/view/retirement-reason';
import { getBadgeUri } from '../../common/row-badges';
import { toStableCommand } from '../../common/stable-command';
import type { WorkspaceProjects } from '../../project/projects';
import { findRecord } from '../../project/read-records';
import {
  canClearFlag,
  canWithdraw,
  findLocalAddress,
  hasOtherText,
  isPublishedByMirror,
  listCopyTargets,
  listStageActions,
  type SelectedEntry,
  toSelectedEntry,
} from '../entries/entry-actions';
import { findCaveat } from '../entries/feed-event';
import { formatRelativeTime, formatShortAge } from '../entries/relative-time';
import type { Concern, EntryRow } from '../model/feed-rows';

const UNREAD_BADGE = '●';
export const OBSOLETE_COLOR = 'descriptionForeground';
export const ATTENTION_COLOR = new vscode.ThemeColor('list.warningForeground');

export const STAGE_ICONS = {
  draft: 'git-pull-request-draft',
  proposed: 'question',
  current: undefined,
  obsolete: 'archive',
} as const;

/** The length at which a right-to-left title is shortened. A sidebar would cut it off on the right, where it starts. */
const MAX_RTL_TITLE_LENGTH = 30;

/** Matches a character of a right-to-left script, such as Hebrew or Arabic. */
const RTL_CHARACTER = /[\u0590-\u08ff]/;
/** Matches a text in which no other letter comes before the first right-to-left character. */
const RTL_START = /^\P{L}*[\u0590-\u08ff]/u;

/** Wraps right-to-left titles in bidi isolates, so the description appears next to the title instead of inside it. */
export function toRowLabel(markdown: string): string {
  const title = toPlainTitle(markdown);
  if (!RTL_CHARACTER.test(title)) return title;
  const shownTitle = RTL_START.test(title) ? toSingleLine(title, MAX_RTL_TITLE_LENGTH) : title;
  return `\u2068${shownTitle}\u2069`;
}

export const createOpenCommand = (selected: SelectedEntry): vscode.Command =>
  toStableCommand('Open', 'ctxHub.feed.openEntry', toSelectedEntry(selected));

export const createLoadMoreItem = (group: string, description = ''): vscode.TreeItem =>
  Object.assign(new vscode.TreeItem('Load more'), {
    id: `more:${group}`,
    description,
    iconPath: new vscode.ThemeIcon('ellipsis'),
    command: toStableCommand('Load more', 'ctxHub.feed.loadMore', group),
  });

/** Picks the time that a row shows: the time of its news in the feed, and of its current text in other views. */
function describeTime(entry: ReceivedView, isInFeed: boolean): readonly [prefix: string, timestamp: string] {
  if (!isInFeed) return ['', entry.supersedes === undefined ? entry.createdAt : entry.received_at];
  return entry.news === undefined ? ['written ', entry.createdAt] : ['', entry.news.at];
}

/** Whether a row leaves "For you" once it is read. */
const isOnlyToRead = (concern: Concern | undefined): boolean => concern?.kind === 'answer' || concern?.kind === 'reply';

/**
 * Builds a row's `contextValue` from the words that the manifest's menus test, such as `entry.unread.editable.retire`.
 */
export function getEntryContextValue(
  { source, entry, unread, concern, hasOwnNotes, mentions }: EntryRow,
  projects: WorkspaceProjects,
): string {
  const local = findLocalAddress(projects, source, entry);
  const share = local && projects.byId(local.source)?.shares.states[local.id];
  const owner = projects.findOwner(source, entry.origin);
  const record = owner && findRecord(owner.records, entry);
  const stageActions =
    owner === undefined ? [] : (record?.actions ?? listStageActions(entry, local !== undefined, share));

  const capabilities = {
    unread,
    toRead: isOnlyToRead(concern),
    mentioned: mentions !== undefined,
    takesVotes: listStances(entry).includes('agree'),
    othersTask: owner === undefined && listStances(entry).includes('done'),
    hasOwnNotes,
    hasVersions: entry.supersedes !== undefined,
    obsolete: entry.stage === 'obsolete',
    task: entry.kind === 'task',
    toDecide: concern?.kind === 'proposal',
    flagged: concern?.kind === 'flag' || (owner !== undefined && entry.flag !== undefined),
    editable: local !== undefined || record !== undefined,
    record: record !== undefined,
    mirrored: isPublishedByMirror(entry),
    copyable: listCopyTargets(projects, source, entry.origin).length > 0,
    clearable: canClearFlag(projects, source, entry, entry.flag),
    comparable: hasOtherText(entry, share),
    // A project can't follow itself.
    followable: entry.kind === 'rule' && (owner === undefined || projects.listPeers(source, entry.origin).length > 0),
    rule: entry.kind === 'rule',
    openTask: entry.kind === 'task' && stageActions.includes('retire'),
    withdrawable: owner !== undefined && canWithdraw(entry),
  };
  const names = Object.entries(capabilities)
    .filter(([, isTrue]) => isTrue)
    .map(([name]) => name);
  return ['entry', ...names, ...stageActions].join('.');
}

const MAX_PREVIEW_LENGTH = 120;

/** Says why an entry is listed under "For you", unless its labels do. */
function listConcernLabels({ entry, concern, replies, mentions }: EntryRow): string[] {
  const mention = mentions?.at(-1);
  const reply = replies?.at(-1) ?? mention?.note;
  if (reply !== undefined) {
    if (mention?.sequence !== reply.sequence) return [summarizeNote(reply, MAX_PREVIEW_LENGTH)];
    return [`${describeNote(reply)}: ${previewMention(mention, entry, MAX_PREVIEW_LENGTH)}`];
  }
  if (concern?.kind === 'mention') return [`mentions ${mention === undefined ? 'you' : formatMentioned(mention)}`];
  if (concern?.kind !== 'answer') return [];
  const { answer } = concern;
  // The row of a rejection has its reason anyway.
  if ('result' in answer) return entry.stage === 'obsolete' || entry.outcome === undefined ? [] : [entry.outcome];
  return [answer.note === '' ? describeFlagAnswer(answer) : `answered: ${toSingleLine(answer.note)}`];
}

function listRowLabels(row: EntryRow, projects: WorkspaceProjects, warnings: readonly EntryWarning[]): string[] {
  const { source, entry, needsUpdate = false, concern } = row;
  const local = findLocalAddress(projects, source, entry);
  const share = local && projects.byId(local.source)?.shares.states[local.id];

  const labels = listConcernLabels(row);
  labels.push(...listReplyCount(entry));
  const branch = describeProposalBranch(entry);
  if (branch !== undefined) labels.push(branch);
  if (needsUpdate) labels.push('update available');
  for (const label of listLabels(entry, getStageNotes(entry))) labels.push(label);
  for (const { label, text } of warnings) labels.push(concern?.kind === 'flag' ? text : label);
  // The other share states have a row under "For you".
  if (share?.state === 'behind' && !hasDraftChange(entry)) {
    labels.push(getBehindLabel({ revertedTo: share.newerVersion?.revertedTo }));
  }
  return labels;
}

const CONCERN_ICONS: Readonly<Partial<Record<Concern['kind'], string>>> = {
  mention: 'mention',
  answer: 'comment',
  reply: 'comment-discussion',
};

function chooseIconName({ entry, needsUpdate = false, concern }: EntryRow, hasWarnings: boolean): string {
  const concernIcon = concern && CONCERN_ICONS[concern.kind];
  if (concernIcon !== undefined) return concernIcon;
  if (hasWarnings || entry.held !== undefined) return 'warning';
  if (needsUpdate) return 'sync';
  if (isOpenProposal(entry)) return STAGE_ICONS.proposed;
  const stage = hasDraftChange(entry) ? 'draft' : entry.stage;
  return STAGE_ICONS[stage] ?? getKindInfo(entry.kind).icon;
}

/**
 * Builds an entry's row, for the feed or the Projects view. Most titles fill the sidebar, so the rest comes after them.
 * @param isInFeed false if a heading says what stage the entry has
 */
export function createEntryItem(row: EntryRow, projects: WorkspaceProjects, isInFeed = false): vscode.TreeItem {
  const { entry, unread, concern, namesProject = false, namesAuthor = namesProject } = row;
  const needsAnswer = concern?.kind === 'flag';
  const { kind, origin, stage, flag } = entry;
  const title = formatLabeledTitle(entry);
  const warnings = getWarnings({ flag, replaced_for: entry.replaced_for });
  const labels = listRowLabels(row, projects, warnings);
  const caveat = isInFeed ? findCaveat(entry) : undefined;
  const reason = isInFeed ? findRetirementReason(entry) : undefined;

  // Collect the details that follow the title. The caveat goes before the title, so they don't repeat it.
  const repeatsCaveat = (label: string): boolean =>
    caveat !== undefined && [caveat, getStateLabel({ ...entry, archived: undefined })].includes(label);
  const details = labels.filter((label) => !repeatsCaveat(label));
  if (reason !== undefined) details.unshift(reason);
  const newsLabel = isInFeed ? getNewsLabel(entry) : undefined;
  if (newsLabel === 'accepted') details.unshift(newsLabel);
  else if (newsLabel !== undefined) details.push(newsLabel);

  const authors = namesAuthor ? listCredits({ ...entry, edited: undefined }) : [];
  const source = namesProject ? [escapeLine(origin), ...authors] : authors;

  // In the feed, a record's number, such as `ADR-007`, goes after the title instead of before it.
  const movesNumber = isInFeed && title !== entry.title;
  const number = movesNumber && entry.label !== undefined ? [escapeLine(entry.label)] : [];
  const [prefix, timestamp] = describeTime(entry, isInFeed);
  const timeArguments = [timestamp, Date.now(), vscode.env.language] as const;
  const rowTitle = toRowLabel(isInFeed ? entry.title : title);

  // Choose the colors and the badge.
  const color = stage === 'obsolete' && !unread ? OBSOLETE_COLOR : undefined;
  const iconColor = needsAnswer ? ATTENTION_COLOR : color && new vscode.ThemeColor(color);
  const hasBadge = isInFeed && !needsAnswer && (unread || color !== undefined);
  const badge = unread ? UNREAD_BADGE : '';

  // Put the same information into words for screen readers.
  const spokenDetails = [prefix + formatRelativeTime(...timeArguments)];
  if (caveat !== undefined) spokenDetails.unshift(caveat);
  if (unread) spokenDetails.push('unread');

  return Object.assign(new vscode.TreeItem(caveat === undefined ? rowTitle : `${capitalize(caveat)} · ${rowTitle}`), {
    id: row.key,
    resourceUri: hasBadge ? getBadgeUri(badge, color) : undefined,
    description: [...source, ...details, ...number, prefix + formatShortAge(...timeArguments)].join(' · '),
    iconPath: new vscode.ThemeIcon(chooseIconName(row, warnings.length > 0), iconColor),
    contextValue: getEntryContextValue(row, projects),
    accessibilityInformation: {
      label: `${kind} from ${escapeLine(origin)}, ${[...spokenDetails, ...details, ...authors].join(', ')}: ${toPlainTitle(title)}`,
    },
    command: createOpenCommand(row),
  });
}
