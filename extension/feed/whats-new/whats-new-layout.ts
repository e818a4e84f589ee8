/** Lays out the What's New page. Does not import `vscode`. */

import { escapeLine } from '../../../core/model/entry/untrusted-text';
import { buildHref, type CardButton } from '../../../core/reading/page/page-data';
import type { PageNode } from '../../../core/reading/page/tree';
import { formatCount, formatFeedCounts, formatUnreadCount } from '../../project/connection-status';
import type { CardGroup, InboxPage } from '../../webview/page-messages';
import { toCommandUri } from '../pages/command-link';
import { FOR_YOU_PAGE_SIZE, type ForYouView } from './for-you-list';
import { WHATS_NEW_PAGE_SIZE, type WhatsNewSection, type WhatsNewView } from './whats-new-list';
import type { StartCards } from './whats-new-start-list';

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

const countEntries = (count: number, adjective: string): string =>
  `${formatCount(count)} ${adjective} ${count === 1 ? 'entry' : 'entries'}`;

const toProjectButton = (title: string, action: string, project: string): CardButton => ({
  title,
  action,
  label: `${title}: ${escapeLine(project)}`,
});

function layOutBar(
  { project, sections, newCount, otherCount }: WhatsNewView,
  { forYou, notice, canUndo = false }: WhatsNewNotes,
): Omit<InboxPage, 'groups'> {
  const listedCount = sections.reduce((sum, { unreadCount }) => sum + unreadCount, 0);
  const projectCount = sections.filter(({ unreadCount }) => unreadCount > 0).length;
  const details = [
    formatFeedCounts({ forYouCount: forYou.cards.length + forYou.restCount, unreadCount: listedCount + newCount }),
  ];
  if (projectCount > 1) details.push(`${projectCount} projects`);
  if (notice !== undefined) details.push(notice);

  const buttons: CardButton[] = [];
  if (newCount > 0) buttons.push({ title: `Show ${formatCount(newCount)} New`, action: 'showNew' });
  if (otherCount > 0) buttons.push({ title: 'All Projects', action: 'showAll' });
  if (listedCount > 0 || forYou.cards.some(({ isUnread }) => isUnread))
    buttons.push(
      project === undefined
        ? { title: 'Mark All as Read', action: 'markAllRead' }
        : toProjectButton('Mark as Read', 'markProjectRead', project),
    );

  const title = `What's New${project === undefined ? '' : ` in ${escapeLine(project)}`}`;
  return { kind: 'inbox', title, summary: details.filter(Boolean).join(' · '), canUndo, buttons };
}

function layOutForYou({ cards, restCount }: ForYouView): CardGroup {
  const button = { title: `Show ${Math.min(restCount, FOR_YOU_PAGE_SIZE)} More`, action: 'loadMoreForYou' };
  return {
    key: 'for you',
    kind: 'for-you',
    heading: { title: 'For you', detail: formatCount(cards.length + restCount) },
    cards: cards.map(({ key, card, isUnread }) => ({ key, card, isUnread })),
    more: restCount === 0 ? undefined : { button, text: '' },
  };
}

function layOutProject({ project, entries, unreadCount, restCount }: WhatsNewSection, hasHeading: boolean): CardGroup {
  const title = escapeLine(project);
  const heading =
    unreadCount === 0
      ? { title, detail: '✓ Read' }
      : {
          title,
          detail: formatUnreadCount(unreadCount),
          button: toProjectButton('Mark as Read', 'markProjectRead', project),
        };
  const more = {
    button: toProjectButton(`Show ${formatCount(Math.min(restCount, WHATS_NEW_PAGE_SIZE))} More`, 'loadMore', project),
    text: restCount > WHATS_NEW_PAGE_SIZE ? `${formatCount(restCount)} left` : '',
  };
  return {
    key: project,
    kind: 'project',
    heading: hasHeading ? heading : undefined,
    cards: entries,
    more: restCount === 0 ? undefined : more,
  };
}

function layOutStart(sections: readonly StartCards[]): CardGroup[] {
  if (sections.length === 0) return [];
  const groups = sections.map(({ title, project, cards, restCount }): CardGroup => {
    const name = project === undefined ? title : `${title} in ${escapeLine(project)}`;
    const text = buildHref(
      toCommandUri('ctxHub.projects.focus'),
      `${formatCount(restCount)} more in the Projects view`,
    );
    const listed = cards.map(({ key, card }) => ({ key, card, isUnread: false }));
    return {
      key: name,
      kind: 'start',
      heading: { title: name },
      cards: listed,
      more: restCount === 0 ? undefined : { text },
    };
  });
  const heading = {
    title: 'Start here',
    detail: 'What your team shared before you joined',
    button: { title: 'Dismiss', action: 'dismissStart' },
  };
  return [{ key: 'start here', kind: 'start', heading, cards: [] }, ...groups];
}

function describeEmptyPage({ project, newCount, otherCount }: WhatsNewView, notice: string | undefined) {
  if (newCount > 0)
    return ['There is more to read', `${countEntries(newCount, 'new')} arrived after you opened this page.`] as const;
  // The bar has the notice.
  if (notice !== undefined) return ['Nothing unread here', ''] as const;
  if (project !== undefined && otherCount > 0)
    return [
      `You're caught up on ${escapeLine(project)}`,
      `Other projects have ${countEntries(otherCount, 'unread')}.`,
    ] as const;
  return ["You're all caught up", 'New decisions, learnings and conventions from your team appear here.'] as const;
}

function layOutEmptyPage(view: WhatsNewView, { notice, hiddenProjects }: WhatsNewNotes): InboxPage['empty'] {
  const [title, text] = describeEmptyPage(view, notice);
  const lines: PageNode[] = [text];
  if (hiddenProjects.length > 0) lines.push(`Hidden projects: ${escapeLine(hiddenProjects.join(', '))}`);
  lines.push(buildHref(toCommandUri('ctxHub.feed.focus'), 'Browse the feed'));
  return { title, lines, isDone: view.newCount === 0 && notice === undefined };
}

export function layOutWhatsNew(fullView: WhatsNewView, notes: WhatsNewNotes): InboxPage {
  const sections = fullView.sections.filter(({ project }) => !notes.hiddenProjects.includes(project));
  const view = { ...fullView, sections };
  const groups = notes.forYou.cards.length === 0 ? [] : [layOutForYou(notes.forYou)];
  // A page for one project has its name in the title, which is enough unless another list is above its entries.
  const hasHeadings = view.project === undefined || groups.length > 0;
  if (sections.some(({ entries, restCount }) => entries.length + restCount > 0))
    groups.push(...sections.map((section) => layOutProject(section, hasHeadings)));
  groups.push(...layOutStart(notes.start ?? []));
  return { ...layOutBar(view, notes), groups, empty: groups.length === 0 ? layOutEmptyPage(view, notes) : undefined };
}
