/** The keyboard in What's New. One card is the current one, also while the page is redrawn or loaded again. */

import { ask, getState, saveState } from './editor-api';
import type { InboxPage } from './page-messages';
import { revealPlace } from './reveal-place';

const listItems = (parent: ParentNode = document): HTMLElement[] => [...parent.querySelectorAll<HTMLElement>('.item')];

const findCurrentItem = (): HTMLElement | undefined =>
  listItems().find(({ dataset }) => dataset['key'] === getState().itemKey);

/** It takes the focus only if the page has that. */
function selectItem(item: HTMLElement | undefined): void {
  saveState({ itemKey: item?.dataset['key'] });
  if (document.hasFocus()) item?.querySelector<HTMLElement>('.open')?.focus({ preventScroll: true });
}

function restoreFocus(): void {
  if (document.activeElement === document.body && listItems().length > 0) selectItem(findCurrentItem());
}

/** Draws the page. If that removes the current card, the next one takes its place, or else the previous one. */
export function drawInbox({ state, listKey = '' }: InboxPage, print: () => void): void {
  const items = listItems();
  const current = findCurrentItem();
  const isNewList = getState().request !== listKey;
  print();
  revealPlace(listKey);
  saveState({ list: state, ...(isNewList && { request: listKey, top: 0 }) });

  if (isNewList) selectItem(listItems()[0]);
  else if (current === undefined || current.isConnected) restoreFocus();
  else {
    const index = items.indexOf(current);
    selectItem([...items.slice(index), ...items.slice(0, index).reverse()].find((item) => item.isConnected));
  }
}

/**
 * Has the extension do what a button says, and moves the focus on if the button has gone with that.
 * @param key that of the button's card or group
 */
export async function runAction(action: string, key: string): Promise<void> {
  const group = [...document.querySelectorAll<HTMLElement>('.cards')].find(({ dataset }) => dataset['key'] === key);
  const shownCount = group === undefined ? 0 : listItems(group).length;
  await ask({ kind: 'inbox', action, key });

  if (group?.isConnected === true && action.startsWith('loadMore')) selectItem(listItems(group)[shownCount]);
  else if (group?.isConnected === true) {
    // The heading stays under the pointer, so that a second click can't mark the next project.
    group.scrollIntoView({ block: 'nearest' });
    group.querySelector('h2')?.focus({ preventScroll: true });
  } else if (document.hasFocus() && document.activeElement === document.body)
    document.querySelector<HTMLElement>('.empty h2, .item .open')?.focus({ preventScroll: true });
}

function isInView(item: HTMLElement): boolean {
  const { top, bottom } = item.getBoundingClientRect();
  return top < innerHeight && bottom > (document.querySelector('.bar')?.clientHeight ?? 0);
}

/** How many cards a key moves by, after it has pressed the current card's button with that shortcut. */
const STEPS: Readonly<Partial<Record<string, number>>> = { j: 1, k: -1, m: 1, r: 0, d: 0, f: 0, a: 0, '.': 0 };

addEventListener('keydown', (event) => {
  const { key } = event;
  const step = STEPS[key];
  const items = listItems();
  if (step === undefined || items.length === 0 || event.ctrlKey || event.metaKey || event.altKey) return;
  // A prompt that opens must not get this key as its first letter.
  event.preventDefault();

  // Without a current card in view, J and K move to the first one there, and the other keys act on it.
  const current = [findCurrentItem()].find((item) => item && isInView(item));
  const item = current ?? items.find(isInView);
  item?.querySelector<HTMLElement>(`button[aria-keyshortcuts="${key}"]`)?.click();
  if (item === undefined || step === 0) return;
  const next = current === undefined && key !== 'm' ? item : items[items.indexOf(item) + step];
  next?.scrollIntoView({ block: 'nearest' });
  next?.querySelector<HTMLElement>('.open')?.focus();
});

addEventListener('focus', restoreFocus);
addEventListener('focusin', ({ target }) => {
  if (target instanceof Element) saveState({ itemKey: target.closest<HTMLElement>('.item')?.dataset['key'] });
});
