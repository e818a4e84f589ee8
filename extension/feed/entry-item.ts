/** The tree items that the feed and the Projects view have in common. */
import * as vscode from 'vscode';
import { getKindInfo } from '../../core/entry/entry-kind';
import { getWarnings, listLabels } from '../../core/entry/entry-warnings';
import { isBacklog } from '../../core/entry/read-mark';
import { escapeLine, toPlainTitle, toSingleLine } from '../../core/entry/untrusted-text';
import { getBadgeUri } from '../common/row-badges';
import { toStableCommand } from '../common/stable-command';
import type { SavedShare } from '../language/share-states';
import type { WorkspaceProjects } from '../project/projects';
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
  type LocalAddress,
} from './entry-actions';
import { describeEvent } from './feed-event';
import type { EntryRow } from './feed-model';
import { formatRelativeTime, formatShortAge } from './relative-time';
import { getStageLabel, hasDraftChange } from '../../core/entry/stage';
import { getStageNotes } from '../../core/entry/stage-notes';
import type { ReceivedView } from '../../core/view/entry-view';
import { formatLabeledTitle } from '../../core/code-links/link-text';
import { findRecord } from '../project/read-records';

const UNREAD_COLOR = 'list.highlightForeground';
export const OBSOLETE_COLOR = 'descriptionForeground';
export const ATTENTION_COLOR = new vscode.ThemeColor('list.warningForeground');

export const STAGE_ICONS = {
  draft: 'git-pull-request-draft',
  proposed: 'question',
  current: undefined,
  obsolete: 'archive',
} as const;

/** A sidebar cuts a row off on the right, which is where a right-to-left title starts. */
const MAX_RTL_TITLE_LENGTH = 30;

/** Wraps right-to-left titles in bidi isolates, so the description appears next to the title instead of inside it. */
export function toRowLabel(markdown: string): string {
  const title = toPlainTitle(markdown);
  if (!/[\u0590-\u08ff]/.test(title)) return title;
  return `\u2068${/^\P{L}*[\u0590-\u08ff]/u.test(title) ? toSingleLine(title, MAX_RTL_TITLE_LENGTH) : title}\u2069`;
}

export const createOpenCommand = (selected: SelectedEntry): vscode.Command =>
  toStableCommand('Open', 'ctxHub.feed.openEntry', toSelectedEntry(selected));

export const createLoadMoreItem = (group: string): vscode.TreeItem =>
  Object.assign(new vscode.TreeItem('Load more'), {
    id: `more:${group}`,
    iconPath: new vscode.ThemeIcon('ellipsis'),
    command: toStableCommand('Load more', 'ctxHub.feed.loadMore', group),
  });

/** Without "written", an age of three years would contradict the heading "Today". */
function describeTime(entry: ReceivedView): readonly [prefix: string, timestamp: string] {
  return isBacklog(entry) ? ['written ', entry.createdAt] : ['', entry.received_at];
}

/** Lists the words that the manifest's menus test. */
function listCapabilities(
  { source, entry, unread, needsAnswer }: EntryRow,
  projects: WorkspaceProjects,
  local: LocalAddress | undefined,
  share: SavedShare | undefined,
): string[] {
  const owner = projects.findOwner(source, entry.origin);
  const record = owner && findRecord(owner.records, entry);
  const capabilities = {
    unread,
    flagged: needsAnswer === true,
    editable: (local ?? record) !== undefined,
    record: record !== undefined,
    mirrored: isPublishedByMirror(entry),
    copyable: listCopyTargets(projects, source, entry.origin).length > 0,
    clearable: canClearFlag(projects, source, entry, entry.flag),
    comparable: hasOtherText(entry, share),
    // A project can't follow itself.
    followable: entry.kind === 'rule' && (owner === undefined || projects.listPeers(source, entry.origin).length > 0),
    rule: entry.kind === 'rule',
    withdrawable: owner !== undefined && canWithdraw(entry),
  };
  return [
    ...Object.entries(capabilities).flatMap(([name, isTrue]) => (isTrue ? name : [])),
    ...(owner === undefined ? [] : (record?.actions ?? listStageActions(entry, local !== undefined, share))),
  ];
}

/**
 * Builds an entry's row. Most titles fill the sidebar, so what happened comes first, and the badge shows the project.
 * @param initials the badge. Without it, the row is listed under its project, and doesn't name that again.
 */
export function createEntryItem(row: EntryRow, projects: WorkspaceProjects, initials?: string): vscode.TreeItem {
  const { source, entry, unread, needsUpdate = false, needsAnswer = false } = row;
  const { kind, origin, stage, flag } = entry;
  const title = formatLabeledTitle(entry);
  const warnings = getWarnings({ flag, replaced_for: entry.replaced_for });
  const local = findLocalAddress(projects, source, entry);
  const share = local && projects.byId(local.source)?.shares.states[local.id];
  const labels = [
    ...(needsUpdate ? ['update available'] : []),
    ...listLabels(entry, getStageNotes(entry)),
    ...warnings.map(({ label, text }) => (needsAnswer ? text : label)),
    // The other share states have a row under "Needs you".
    ...(share?.state === 'behind' && !hasDraftChange(entry) ? ['not in your files yet'] : []),
  ];
  const event = initials === undefined ? undefined : describeEvent(entry);
  const notes = labels.filter(
    (label) => event === undefined || label !== getStageLabel({ ...entry, archived: undefined }),
  );
  // The event takes the place of a record's number, or too little of the title would fit.
  const number = event === undefined || entry.label === undefined ? [] : [escapeLine(entry.label)];
  const [prefix, timestamp] =
    initials === undefined
      ? ['', entry.supersedes === undefined ? entry.createdAt : entry.received_at]
      : describeTime(entry);
  const timeArguments = [timestamp, Date.now(), vscode.env.language] as const;
  const details = [...(initials === undefined ? [] : [escapeLine(origin)]), prefix + formatShortAge(...timeArguments)];
  const stateIcon = needsUpdate ? 'sync' : STAGE_ICONS[hasDraftChange(entry) ? 'draft' : stage];
  const icon = (warnings.length > 0 || entry.held !== undefined ? 'warning' : stateIcon) ?? getKindInfo(kind).icon;
  const color = unread ? UNREAD_COLOR : stage === 'obsolete' ? OBSOLETE_COLOR : undefined;
  const iconColor = needsAnswer ? ATTENTION_COLOR : color && new vscode.ThemeColor(color);
  const spokenDetails = [
    event?.toLowerCase() ?? [],
    prefix + formatRelativeTime(...timeArguments),
    unread ? 'unread' : [],
    notes,
  ].flat();
  return Object.assign(
    new vscode.TreeItem(event === undefined ? toRowLabel(title) : `${event} · ${toRowLabel(entry.title)}`),
    {
      id: row.key,
      resourceUri: initials === undefined || needsAnswer ? undefined : getBadgeUri(initials, color),
      description: [...number, ...notes, ...details].join(' · '),
      iconPath: new vscode.ThemeIcon(icon, iconColor),
      contextValue: ['entry', ...listCapabilities(row, projects, local, share)].join('.'),
      accessibilityInformation: {
        label: `${kind} from ${escapeLine(origin)}, ${spokenDetails.join(', ')}: ${toPlainTitle(title)}`,
      },
      command: createOpenCommand(row),
    },
  );
}
