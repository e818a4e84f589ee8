/** Lays out the What's New page. Does not import `vscode`. */

import { escapeHtml } from '../../core/page/print-html';
import { formatCount, formatUnreadCount } from '../project/connection-status';
import { textToHtml } from './page-html';
import { WHATS_NEW_PAGE_SIZE, type WhatsNewSection, type WhatsNewView } from './whats-new-list';

/** A part of the page. The page's script replaces only the parts that have changed, so the rest keeps its place. */
export type Block = { readonly key: string; readonly className: string } & (
  | { readonly html: string }
  | { readonly children: readonly Block[] }
);

export type WhatsNewAction =
  | 'markAllRead'
  | 'markProjectRead'
  | 'markEntryRead'
  | 'undo'
  | 'loadMore'
  | 'showNew'
  | 'showAll';

export interface WhatsNewNotes {
  /** Why entries may be missing. */
  readonly notice: string | undefined;
  readonly hiddenProjects: readonly string[];
  /** Whether the last thing that the user did here was to mark entries as read. */
  readonly canUndo?: boolean;
}

const countEntries = (count: number, adjective: string): string =>
  `${formatCount(count)} ${adjective} ${count === 1 ? 'entry' : 'entries'}`;

function renderButton(label: string, action: WhatsNewAction, className: string, project?: string): string {
  const target =
    project === undefined ? '' : ` data-project="${escapeHtml(project)}" aria-label="${label}: ${textToHtml(project)}"`;
  return `<button type="button" class="${className}" data-action="${action}"${target}>${label}</button>`;
}

/** Its height never changes, so that nothing below it moves. */
function renderBar(
  { project, sections, newCount, otherCount }: WhatsNewView,
  { notice, canUndo }: WhatsNewNotes,
): Block {
  const listedCount = sections.reduce((sum, { unreadCount }) => sum + unreadCount, 0);
  const count = listedCount + newCount;
  const projectCount = sections.filter(({ unreadCount }) => unreadCount > 0).length;
  const details = [
    ...(count === 0 ? [] : [formatUnreadCount(count)]),
    ...(projectCount > 1 ? [`${projectCount} projects`] : []),
    ...(notice === undefined ? [] : [notice]),
  ];
  const summary = textToHtml(details.join(' · '));
  const markButton =
    project === undefined
      ? renderButton('Mark All as Read', 'markAllRead', 'primary')
      : renderButton('Mark as Read', 'markProjectRead', 'primary', project);
  const html = [
    `<h1 tabindex="-1">What's New${project === undefined ? '' : ` in ${textToHtml(project)}`}</h1>`,
    `<span class="summary muted" role="status" title="${summary}">${summary}</span>`,
    // It isn't where the other buttons are, so that a double click can't select it.
    canUndo === true ? renderButton('Undo', 'undo', 'quiet') : '',
    '<span class="space"></span>',
    newCount > 0 ? renderButton(`Show ${formatCount(newCount)} New`, 'showNew', 'secondary') : '',
    otherCount > 0 ? renderButton('All Projects', 'showAll', 'secondary') : '',
    listedCount > 0 ? markButton : '',
  ];
  return { key: 'bar', className: 'bar', html: html.join('') };
}

function renderSection({ project, entries, unreadCount, restCount }: WhatsNewSection, hasHeading: boolean): Block {
  const state = unreadCount === 0 ? '✓ Read' : formatUnreadCount(unreadCount);
  const heading = [
    `<h2 tabindex="-1">${textToHtml(project)}</h2>`,
    `<span class="count${unreadCount === 0 ? ' none' : ''}">${state}</span>`,
    unreadCount === 0 ? '' : renderButton('Mark as Read', 'markProjectRead', 'quiet', project),
  ];
  const moreLabel = `Show ${formatCount(Math.min(restCount, WHATS_NEW_PAGE_SIZE))} More`;
  const restText = restCount > WHATS_NEW_PAGE_SIZE ? `<span class="muted">${formatCount(restCount)} left</span>` : '';
  const more = renderButton(moreLabel, 'loadMore', 'quiet', project) + restText;
  const children = [
    ...(hasHeading ? [{ key: 'heading', className: 'heading', html: heading.join('') }] : []),
    ...entries.map(({ key, html, isUnread }) => ({
      key,
      className: isUnread ? 'item entry unread' : 'item entry',
      html: html + renderButton('Mark as Read', 'markEntryRead', 'quiet mark'),
    })),
    ...(restCount === 0 ? [] : [{ key: 'more', className: 'more', html: more }]),
  ];
  return { key: `project ${project}`, className: 'project', children };
}

function describeEmptyPage({ project, newCount, otherCount }: WhatsNewView, notice: string | undefined) {
  if (newCount > 0)
    return ['There is more to read', `${countEntries(newCount, 'new')} arrived after you opened this page.`] as const;
  if (notice !== undefined) return ['Nothing unread here', notice] as const;
  if (project !== undefined && otherCount > 0)
    return [`You're caught up on ${project}`, `Other projects have ${countEntries(otherCount, 'unread')}.`] as const;
  return ["You're all caught up", 'New decisions, learnings and conventions from your team appear here.'] as const;
}

function renderEmptyPage(view: WhatsNewView, { notice, hiddenProjects }: WhatsNewNotes): Block {
  const [title, text] = describeEmptyPage(view, notice);
  const html = [
    view.newCount === 0 && notice === undefined ? '<div class="check" aria-hidden="true"></div>' : '',
    `<h2 tabindex="-1">${textToHtml(title)}</h2>`,
    `<p class="muted">${textToHtml(text)}</p>`,
    hiddenProjects.length === 0 ? '' : `<p class="muted">Hidden projects: ${textToHtml(hiddenProjects.join(', '))}</p>`,
    '<p><a href="command:ctxHub.feed.focus">Browse the feed</a></p>',
  ];
  return { key: 'empty', className: 'empty', html: html.join('') };
}

export function layOutWhatsNew(fullView: WhatsNewView, notes: WhatsNewNotes): readonly Block[] {
  const sections = fullView.sections.filter(({ project }) => !notes.hiddenProjects.includes(project));
  const view = { ...fullView, sections };
  const isEmpty = sections.every(({ entries, restCount }) => entries.length + restCount === 0);
  if (isEmpty) return [renderBar(view, notes), renderEmptyPage(view, notes)];
  const hint =
    '<kbd>J</kbd> and <kbd>K</kbd> move between entries, <kbd>Enter</kbd> opens one, and <kbd>M</kbd> marks it as read.';
  return [
    renderBar(view, notes),
    ...sections.map((section) => renderSection(section, view.project === undefined)),
    { key: 'hint', className: 'hint muted', html: hint },
  ];
}
