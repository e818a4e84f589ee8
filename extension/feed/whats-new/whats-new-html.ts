/** Lays out the What's New page. Does not import `vscode`. */

import { escapeHtml } from '../../../core/reading/page/print-html';
import { formatCount, formatFeedCounts, formatUnreadCount } from '../../project/connection-status';
import { textToHtml } from '../pages/page-html';
import { FOR_YOU_PAGE_SIZE, type ForYouView } from './for-you-list';
import { WHATS_NEW_PAGE_SIZE, type WhatsNewSection, type WhatsNewView } from './whats-new-list';
import type { StartCards } from './whats-new-start-list';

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
  | 'dismissStart'
  | 'loadMore'
  | 'loadMoreForYou'
  | 'showNew'
  | 'showAll';

export interface WhatsNewNotes {
  readonly forYou: ForYouView;
  /** A new user's starting point. */
  readonly start?: readonly StartCards[];
  /** Why entries may be missing. */
  readonly notice: string | undefined;
  readonly hiddenProjects: readonly string[];
  /** Whether the last thing that the user did here was to mark entries as read. */
  readonly canUndo?: boolean;
}

const KEY_HINTS = [
  ['<kbd>J</kbd> <kbd>K</kbd>', 'move'],
  ['<kbd>Enter</kbd>', 'open'],
  ['<kbd>R</kbd>', 'reply'],
  ['<kbd>D</kbd>', 'done'],
  ['<kbd>M</kbd>', 'mark read'],
  ['<kbd>F</kbd>', 'flag'],
  ['<kbd>A</kbd>', 'answer'],
  ['<kbd>.</kbd>', 'more'],
] as const;

const countEntries = (count: number, adjective: string): string =>
  `${formatCount(count)} ${adjective} ${count === 1 ? 'entry' : 'entries'}`;

function renderButton(label: string, action: WhatsNewAction, className: string, project?: string): string {
  const target =
    project === undefined ? '' : ` data-project="${escapeHtml(project)}" aria-label="${label}: ${textToHtml(project)}"`;
  return `<button type="button" class="${className}" data-action="${action}"${target}>${label}</button>`;
}

/** Renders the bar at the top. Its height never changes, so that nothing below it moves. */
function renderBar(
  { project, sections, newCount, otherCount }: WhatsNewView,
  { forYou, notice, canUndo }: WhatsNewNotes,
): Block {
  const listedCount = sections.reduce((sum, { unreadCount }) => sum + unreadCount, 0);
  const canMark = listedCount > 0 || forYou.cards.some(({ isUnread }) => isUnread);
  const counts = formatFeedCounts({
    forYouCount: forYou.cards.length + forYou.restCount,
    unreadCount: listedCount + newCount,
  });
  const projectCount = sections.filter(({ unreadCount }) => unreadCount > 0).length;

  const details: string[] = [];
  if (counts !== '') details.push(counts);
  if (projectCount > 1) details.push(`${projectCount} projects`);
  if (notice !== undefined) details.push(notice);
  const summary = textToHtml(details.join(' · '));

  const markButton =
    project === undefined
      ? renderButton('Mark All as Read', 'markAllRead', 'primary')
      : renderButton('Mark as Read', 'markProjectRead', 'primary', project);
  const html = [
    `<h1 tabindex="-1">What's New${project === undefined ? '' : ` in ${textToHtml(project)}`}</h1>`,
    `<span class="summary muted" role="status" title="${summary}">${summary}</span>`,
    // Undo is away from the other buttons, so that a double click on one of them can't select it.
    canUndo === true ? renderButton('Undo', 'undo', 'quiet') : '',
    '<span class="space"></span>',
    newCount > 0 ? renderButton(`Show ${formatCount(newCount)} New`, 'showNew', 'secondary') : '',
    otherCount > 0 ? renderButton('All Projects', 'showAll', 'secondary') : '',
    canMark ? markButton : '',
  ];
  return { key: 'bar', className: 'bar', html: html.join('') };
}

const toCardBlock = ({ key, html, isUnread }: WhatsNewSection['entries'][number]): Block => ({
  key,
  className: isUnread ? 'item entry unread' : 'item entry',
  html,
});

function renderForYou({ cards, restCount }: ForYouView): Block {
  const heading = `<h2 tabindex="-1">For you</h2><span class="count">${formatCount(cards.length + restCount)}</span>`;
  const children: Block[] = [{ key: 'heading', className: 'heading', html: heading }, ...cards.map(toCardBlock)];
  if (restCount > 0) {
    const label = `Show ${Math.min(restCount, FOR_YOU_PAGE_SIZE)} More`;
    children.push({ key: 'more', className: 'more', html: renderButton(label, 'loadMoreForYou', 'quiet') });
  }
  return { key: 'for you', className: 'project for-you', children };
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

  const children = entries.map(toCardBlock);
  if (hasHeading) children.unshift({ key: 'heading', className: 'heading', html: heading.join('') });
  if (restCount !== 0) children.push({ key: 'more', className: 'more', html: more });
  return { key: `project ${project}`, className: 'project', children };
}

function renderStartSection({ title, project, cards, restCount }: StartCards): Block {
  const name = project === undefined ? title : `${title} in ${project}`;
  const heading = `<h2 tabindex="-1">${textToHtml(name)}</h2>`;
  const children: Block[] = [{ key: 'heading', className: 'heading', html: heading }];
  for (const { key, html } of cards) children.push({ key, className: 'item entry', html });
  if (restCount > 0) {
    const html = `<a href="command:ctxHub.projects.focus">${formatCount(restCount)} more in the Projects view</a>`;
    children.push({ key: 'more', className: 'more', html });
  }
  return { key: `start ${name}`, className: 'project start', children };
}

function renderStart(sections: readonly StartCards[]): Block[] {
  if (sections.length === 0) return [];
  const html = [
    '<h2 tabindex="-1">Start here</h2>',
    '<span class="muted">What your team shared before you joined</span>',
    renderButton('Dismiss', 'dismissStart', 'quiet'),
  ];
  return [{ key: 'start', className: 'start-bar', html: html.join('') }, ...sections.map(renderStartSection)];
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
  const hasForYou = notes.forYou.cards.length > 0;
  const startBlocks = renderStart(notes.start ?? []);
  if (isEmpty && !hasForYou && startBlocks.length === 0) return [renderBar(view, notes), renderEmptyPage(view, notes)];

  const blocks = [renderBar(view, notes)];
  if (hasForYou) blocks.push(renderForYou(notes.forYou));
  // A page for one project has its name in the title, which is enough unless another list is above its entries.
  const hasHeadings = view.project === undefined || hasForYou;
  if (!isEmpty) blocks.push(...sections.map((section) => renderSection(section, hasHeadings)));
  const hint = KEY_HINTS.map(([keys, action]) => `<span>${keys} ${action}</span>`).join('');
  return [...blocks, ...startBlocks, { key: 'hint', className: 'hint muted', html: hint }];
}
