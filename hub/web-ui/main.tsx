/** The web UI entry point: layout, sign-in and keyboard shortcuts. */

import { signal } from '@preact/signals';
import { type JSX, render } from 'preact';
import { useEffect } from 'preact/hooks';
import { LINK_SECRET_PREFIX, SIGN_IN_CODE } from '../../core/model/protocol/browser-sign-in';
import { INVITATION_PATTERN, isInvitationTo } from '../../core/model/protocol/invitation-link';
import { getPersonName } from '../../core/model/protocol/roles';
import { BEHIND_NOTICE, WEB_UI_HOST } from '../../core/model/protocol/web-api';
import { focusReplyBox, hasDraft } from '../../core/reading/components/reply-box';
import { HubScreen } from './admin/hub-dashboard';
import { Icon, Link } from './common/components';
import { copyLink } from './common/copy-link';
import { CloseButton, Dialog } from './common/dialogs';
import { Facets } from './common/facets';
import { openFragment } from './common/text-anchors';
import { EntriesScreen } from './entries/entries';
import { formatFolder } from './guides/guide-folder';
import { forYouCount, ForYouScreen } from './inbox/for-you';
import { ProjectHomePane } from './projects/project-home';
import { ProjectsScreen } from './projects/projects';
import { RulesScreen } from './rules/rules';
import { InvitationScreen, LinkScreen, OperatorSignIn, SignIn, SignOutButton, AwaitingApproval } from './sign-in';
import * as state from './state/state';
import { PageHost } from './text/page-host';

/* Layout. */

const HubOrSignIn = (): JSX.Element => (state.hubOverview.value === null ? <OperatorSignIn /> : <HubScreen />);

/** Each screen's shortcut is `g` followed by the first letter of its name. */
const SCREENS = [
  { name: 'Entries', href: '/', screen: 'entries', View: EntriesScreen },
  { name: 'For you', href: '/for-you', screen: 'for-you', View: ForYouScreen },
  { name: 'Projects', href: '/projects', screen: 'projects', View: ProjectsScreen },
  { name: 'Rules', href: '/rules', screen: 'rules', View: RulesScreen },
  { name: 'Hub', href: '/hub', screen: 'hub', View: HubOrSignIn },
] as const;

function listScreens(): readonly (typeof SCREENS)[number][] {
  const { replies = 'no_user' } = state.currentUser.value ?? {};
  return SCREENS.filter(({ screen }) => screen !== 'for-you' || replies !== 'no_user');
}

/** Whether the sidebar shows a screen. Rules is shown only if there are rules, or while it is open. */
const isListed = ({ screen }: (typeof SCREENS)[number]): boolean =>
  screen !== 'rules' || state.rulesExist.value?.exist === true || state.screen.value === 'rules';

function describeProblem(): readonly [problem: string, advice: string] | undefined {
  const error = state.loadError.value;
  if (state.isOffline.value)
    return ['The hub isn’t responding.', 'This page will update by itself when the hub is back.'];
  if (error !== undefined) return ['This page couldn’t be loaded completely.', error];
  return state.isBehind.value ? ['This page may be out of date.', BEHIND_NOTICE] : undefined;
}

/** A problem is stated only once, above the page or in its place. */
function ConnectionState(): JSX.Element {
  if (describeProblem() !== undefined) return <></>;
  return (
    <span role="status" class={state.isConnected.value ? 'live' : 'offline'}>
      {state.isConnected.value ? 'Live' : 'Connecting…'}
    </span>
  );
}

function Sidebar(): JSX.Element {
  const user = state.currentUser.value;
  const isInProject = state.indexedProject.value !== undefined;
  const currentScreen = isInProject ? 'projects' : state.screen.value;
  return (
    <nav class={isInProject ? 'side rail' : 'side'} aria-label="Screens">
      <p class="hub">
        <img src={document.querySelector<HTMLLinkElement>('link[rel=icon]')?.href} alt="" />
        <strong>{location.hostname}</strong>
      </p>
      <ul class="screens">
        {listScreens()
          .filter(isListed)
          .map(({ name, href, screen }) => (
            <li key={name}>
              <Link href={href} current={screen === currentScreen}>
                <Icon name={screen} />
                {screen === 'hub' && user?.operator !== true ? 'Invite' : name}
                {screen === 'for-you' && forYouCount.value > 0 ? <span class="count"> {forYouCount.value}</span> : null}
                {screen === 'hub' && state.hasProblems.value ? (
                  <span class="dot" role="img" aria-label="needs attention" />
                ) : null}
              </Link>
            </li>
          ))}
      </ul>
      {isInProject ? null : <Facets />}
      <div class="state">
        <ConnectionState />
        {user ? (
          <>
            <span class="user" title={`Signed in as ${user.name}`}>
              {getPersonName(user.name)}
              {user.operator && user.replies !== 'no_user' ? ' (operator)' : ''}
            </span>
            <SignOutButton />
          </>
        ) : null}
      </div>
    </nav>
  );
}

/* Keyboard. */

const SHORTCUTS = [
  ['/', 'Search'],
  ['j k', 'Next and previous entry'],
  ['↓ ↑', 'Next and previous entry, from the search box'],
  ['Enter', 'Open the entry'],
  ['Esc', 'Back'],
  ['c', 'Copy the link'],
  ['r', 'Reply'],
  ['g e', 'Entries'],
  ['g f', 'For you'],
  ['g p', 'Projects'],
  ['g r', 'Rules'],
  ['g h', 'Hub'],
  ['?', 'Show keyboard shortcuts'],
] as const;

/**
 * Storage key for the setting that turns off single-key shortcuts. Speech input software can trigger such shortcuts by
 * accident (WCAG 2.1.4).
 */
const SHORTCUTS_OFF_KEY = 'ctx-letters-off';
const areShortcutsOff = signal(localStorage.getItem(SHORTCUTS_OFF_KEY) !== null);

function ShortcutsDialog(): JSX.Element {
  const toggle = (): void => {
    areShortcutsOff.value = !areShortcutsOff.value;
    if (areShortcutsOff.value) localStorage.setItem(SHORTCUTS_OFF_KEY, 'true');
    else localStorage.removeItem(SHORTCUTS_OFF_KEY);
  };
  return (
    <Dialog title="Keyboard shortcuts">
      <dl>
        {SHORTCUTS.map(([key, description]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{description}</dd>
          </div>
        ))}
      </dl>
      <label>
        <input type="checkbox" checked={!areShortcutsOff.value} onChange={toggle} /> Enable single-key shortcuts
      </label>
      <CloseButton />
    </Dialog>
  );
}

/** Moves the focus through the entries of a screen that has no selection. */
function moveFocus(offset: number): void {
  const links = [...document.querySelectorAll<HTMLElement>('main :is(:is(.index, .brief, .tree) a, .item .open)')];
  links[Math.max(0, links.indexOf(document.activeElement as HTMLElement) + offset)]?.focus();
}

/** Handles `j` and `k`: moves to the next row (`offset` 1) or the previous one (-1) of the list on screen. */
function moveSelection(offset: number): void {
  if (state.screen.peek() !== 'entries') moveFocus(offset);
  else if (state.indexedProject.peek() === undefined) state.whenListed(() => selectRow(offset));
  else selectIndexRow(offset);
}

/** Opens the neighbor of the open page in a project's index or tree of guides. */
function selectIndexRow(offset: number): void {
  const links = [...document.querySelectorAll<HTMLAnchorElement>('.list :is(.index, .tree) a')];
  const next = links[links.findIndex(({ pathname }) => pathname === location.pathname) + offset];
  if (next !== undefined) state.navigate(next.href, true);
}

/** Opens the neighbor of the selected row in the timeline or search results, and loads more rows near the end. */
function selectRow(offset: number): void {
  const rows = state.results.peek();
  const index = rows.findIndex(state.isSelected);
  const nextRow = rows[Math.max(0, index + offset)];
  if (nextRow === undefined) return;
  state.navigate(state.resultHref(nextRow), true);
  if (index + offset > rows.length - 5) void state.loadMore();
  requestAnimationFrame(() => document.querySelector('.row[aria-current]')?.scrollIntoView({ block: 'nearest' }));
}

const focusOn = (selector: string): void =>
  document.querySelector<HTMLElement>(selector)?.focus({ preventScroll: state.passageLine.peek() > 0 });

function openSelectedEntry(): void {
  const entry = state.selectedEntry.peek();
  const row = state.results.peek().find(state.isSelected);
  if (row) state.navigate(state.resultHref(row));
  else if (entry) state.navigate(state.entryHref(entry.sequence));
}

/** Whether the previous key was `g`, which starts a shortcut of two keys, such as `g p`. */
let isAfterGoKey = false;

/** Runs a key's shortcut, and returns whether the key has one. */
function runShortcut(key: string): boolean {
  const screen = isAfterGoKey ? listScreens().find(({ name }) => name.toLowerCase().startsWith(key)) : undefined;
  const actions: Readonly<Record<string, () => void>> = {
    j: () => moveSelection(1),
    k: () => moveSelection(-1),
    c: copyLink,
    r: focusReplyBox,
    g: () => (isAfterGoKey = true),
    '/': () => focusOn('#search'),
    '?': () => (state.dialog.value = <ShortcutsDialog />),
  };
  const action = isAfterGoKey ? screen && ((): void => state.navigate(screen.href)) : actions[key];
  isAfterGoKey = false;
  action?.();
  return action !== undefined;
}

/** Handles Escape in an input field: clears the search, or else leaves the field. */
function escapeField(field: HTMLInputElement): void {
  if (field.value === '' || state.screen.peek() !== 'entries') field.blur();
  else state.navigate(state.searchHref(''), true);
}

/** Handles Escape anywhere else: goes from an open page back to its list. */
function escapePage(): void {
  const isBesideIndex = state.isPageOpen.peek() && state.indexedProject.peek() !== undefined;
  if (state.isPageOpen.peek()) state.navigate(state.backHref());
  // A project's index focuses the row that was open.
  if (!isBesideIndex) requestAnimationFrame(() => focusOn(state.screen.peek() === 'for-you' ? '#for-you' : '#search'));
}

/** Handles a key, and returns whether it had a meaning. */
function handleKey({ target, key }: KeyboardEvent): boolean {
  if (target instanceof HTMLTextAreaElement) {
    if (key === 'Escape' && !hasDraft()) target.blur();
    return false;
  }
  const inField = target instanceof HTMLInputElement;
  const isOnLink = target instanceof Element && target.matches('a, button, summary');

  if (inField && (key === 'ArrowDown' || key === 'ArrowUp')) {
    moveSelection(key === 'ArrowDown' ? 1 : -1);
    return true;
  }
  if (key === 'Enter' && !isOnLink && state.screen.peek() === 'entries') {
    if (inField) state.whenListed(openSelectedEntry);
    else requestAnimationFrame(() => focusOn('#title'));
    return true;
  }
  if (key === 'Escape') {
    if (inField) escapeField(target);
    else escapePage();
    return true;
  }
  // R only leads back to the draft.
  return !inField && !areShortcutsOff.peek() && (key === 'r' || !hasDraft()) && runShortcut(key);
}

addEventListener('keydown', (event) => {
  const hasModifier = event.metaKey || event.ctrlKey || event.altKey;
  if (hasModifier || state.dialog.peek() !== undefined || state.currentUser.peek() === null) return;
  if (handleKey(event)) event.preventDefault();
});

/* Start. */

/**
 * Whether a URL fragment is a sign-in code, a sign-in link's secret or an invitation. Any other fragment names a
 * section of the page.
 */
const isCredential = (fragment: string): boolean =>
  state.screen.peek() === 'join' ||
  SIGN_IN_CODE.test(fragment) ||
  fragment.startsWith(LINK_SECRET_PREFIX) ||
  INVITATION_PATTERN.test(fragment);

/** Storage key for an invitation or a sign-in link's secret, which must survive a reload until it is used. */
const INVITATION_KEY = 'ctx-invitation';

/**
 * Reads the sign-in code from the URL fragment and immediately removes it from the URL. Browsers never send the
 * fragment to a server.
 */
function takeSignInCode(): string {
  const fragment = location.hash.slice(1);
  const isJoinScreen = state.screen.peek() === 'join';
  if (fragment === '') return isJoinScreen ? (sessionStorage.getItem(INVITATION_KEY) ?? '') : '';
  if (isJoinScreen) sessionStorage.setItem(INVITATION_KEY, fragment);
  if (!isCredential(fragment)) {
    openFragment(fragment);
    return '';
  }
  state.navigate(location.pathname + location.search, true);
  return fragment;
}

/** The credential that the URL came with, or '' if it had none or it has been used. */
const linkCode = signal(takeSignInCode());
/** On the hub's own machine, all of these names lead to the same hub. */
const LOCAL_NAMES = [WEB_UI_HOST, '127.0.0.1', 'localhost', '[::1]'];
const hubNames = LOCAL_NAMES.includes(location.hostname) ? LOCAL_NAMES : [location.hostname];
/** Anyone can craft a link that contains an invitation to another hub, so accept only invitations to this hub. */
const invitation = isInvitationTo(hubNames, linkCode.peek()) ? linkCode.peek() : undefined;

const hasSignInLink = (): boolean => linkCode.value.startsWith(LINK_SECRET_PREFIX);
// Opening a link in a tab that is already at its path doesn't load the page again.
addEventListener('hashchange', () => {
  const fragment = location.hash.slice(1);
  if (fragment === '') return;
  if (isCredential(fragment)) location.reload();
  else openFragment(fragment);
});

function leaveLinkScreen(): void {
  sessionStorage.removeItem(INVITATION_KEY);
  linkCode.value = '';
  void state.startApp();
}

function Page(): JSX.Element {
  const currentScreen = SCREENS.find(({ screen }) => screen === state.screen.value);
  const project = state.openProject.value;
  const openPage = state.selectedEntry.value ?? state.guideResponse.value?.guide;
  const folder = state.openFolder.value;
  const count = forYouCount.value;
  useEffect(() => {
    const title = currentScreen?.screen === 'entries' ? (openPage?.title ?? (folder && formatFolder(folder))) : project;
    document.title = `${count === 0 ? '' : `(${count}) `}${title ?? currentScreen?.name ?? 'Sign in'} · ctx Hub`;
  });

  if (invitation !== undefined) return <InvitationScreen line={invitation} />;
  if (hasSignInLink()) return <LinkScreen secret={linkCode.value} onSignedIn={leaveLinkScreen} />;
  if (state.currentUser.value === null || (currentScreen === undefined && linkCode.value === '')) return <SignIn />;
  if (state.isForbidden.value) return <AwaitingApproval />;

  // The Entries screen shows the home page of a project with guides, because the tree of guides is in its list.
  const hasTree = project !== undefined && state.projectHome.value?.guides !== undefined;
  const { View } = (hasTree ? undefined : currentScreen) ?? SCREENS[0];
  const view = project === undefined || hasTree ? <View /> : <ProjectHomePane key={project} project={project} />;
  const [problem, advice] = describeProblem() ?? [];
  const hasFailed = (state.isOffline.value || state.loadError.value !== undefined) && state.isScreenBlank.value;
  return (
    <>
      {problem === undefined || hasFailed ? null : (
        <p class="notice banner" role="alert">
          <b>{problem}</b> {advice}
        </p>
      )}
      <div class={state.isPageOpen.value || hasTree ? 'frame open' : 'frame'}>
        <Sidebar />
        {hasFailed ? (
          <main class="wide-screen">
            <div role="alert">
              <h1>{problem}</h1>
              <p class="summary">{advice}</p>
            </div>
          </main>
        ) : (
          view
        )}
        {state.dialog.value}
      </div>
    </>
  );
}

async function start(): Promise<void> {
  if (invitation !== undefined || hasSignInLink()) {
    state.clearState();
    return;
  }
  if (linkCode.peek() !== '') {
    const isSignedIn = await state.signIn(linkCode.peek()).catch(() => false);
    linkCode.value = '';
    if (!isSignedIn) state.clearState();
  }
  await state.startApp();
}

const root = document.getElementById('page');
if (root !== null) {
  root.replaceChildren();
  render(
    <PageHost>
      <Page />
    </PageHost>,
    root,
  );
}
void start();
