/**
 * The browser script of the What's New page. It draws the blocks of HTML that the extension sends, keeps the keyboard
 * focus in place, and reports the buttons that the user selects. It finds elements by tag and class. That is safe,
 * because an entry's untrusted text is rendered without buttons or classes of its own.
 */
export const WHATS_NEW_SCRIPT = `
const editor = acquireVsCodeApi();
const page = document.querySelector('.whats-new');
const shownBlocks = new WeakMap();
const getKey = (element) => shownBlocks.get(element).key;
const saveState = (change) => editor.setState({ ...editor.getState(), ...change });
const listControls = (element) => [...element.querySelectorAll('a, button, [tabindex]')];
let isFirstDraw = true;
/** Where the focus goes once the selected button has done its work. */
let findNextFocus;

/** The page loads again after the user has opened an entry, and then continues at that entry. */
function findLastItem() {
  const focusedItem = document.activeElement?.closest('.item');
  if (focusedItem) return focusedItem;
  const { itemKey } = editor.getState() ?? {};
  return [...page.querySelectorAll('.item')].find((item) => getKey(item) === itemKey);
}

function restoreFocus() {
  if (!document.hasFocus() || document.activeElement !== document.body) return;
  findLastItem()?.querySelector('.open').focus({ preventScroll: true });
}

function startAtFirstItem() {
  const item = page.querySelector('.item');
  saveState({ itemKey: item === null ? undefined : getKey(item) });
  if (document.hasFocus()) item?.querySelector('.open').focus({ preventScroll: true });
}

page.addEventListener('focusin', ({ target }) => {
  const item = target.closest('.item');
  saveState({ itemKey: item === null ? undefined : getKey(item) });
});
addEventListener('focus', restoreFocus);

/** Replaces an element's content. If one of its controls had the focus, the matching new control gets it. */
function setHtml(element, html) {
  const focused = document.activeElement;
  const index = listControls(element).indexOf(focused);
  element.innerHTML = html;
  if (index === -1) return;
  const { action, command } = focused.dataset;
  const controls = listControls(element);
  const isSameButton = ({ dataset }) => dataset.action === action && dataset.command === command;
  const target = action === undefined ? controls[index] : controls.find(isSameButton);
  (target ?? controls[0])?.focus({ preventScroll: true });
}

/** Makes the parent's children match the blocks. It reuses the element with the same key, if there is one. */
function draw(parent, blocks) {
  const keys = new Set(blocks.map(({ key }) => key));
  for (const element of [...parent.children]) if (!keys.has(getKey(element))) element.remove();
  const elements = new Map([...parent.children].map((element) => [getKey(element), element]));
  let next = parent.firstElementChild;
  for (const block of blocks) {
    const element = elements.get(block.key) ?? document.createElement('div');
    if (element === next) next = element.nextElementSibling;
    else parent.insertBefore(element, next);
    element.className = block.className;
    if (block.children !== undefined) draw(element, block.children);
    else if (block.html !== shownBlocks.get(element)?.html) setHtml(element, block.html);
    shownBlocks.set(element, block);
  }
}

/** Draws the page. If that removes the focused card, the next card gets the focus, or else the previous one. */
function drawAndKeepFocus(blocks) {
  const items = [...page.querySelectorAll('.item')];
  const lastItem = findLastItem();
  draw(page, blocks);
  if (lastItem === undefined || lastItem.isConnected) return;
  const index = items.indexOf(lastItem);
  const neighbor = [...items.slice(index), ...items.slice(0, index).reverse()].find((item) => item.isConnected);
  saveState({ itemKey: neighbor && getKey(neighbor) });
  restoreFocus();
}

addEventListener('message', ({ data: { blocks, state, isNewList, isFromButton } }) => {
  if (blocks === undefined) return;
  drawAndKeepFocus(blocks);
  if (isNewList) scrollTo(0, 0);
  else if (isFirstDraw) scrollTo(0, editor.getState()?.scrollY ?? 0);
  if (isFromButton) {
    const nextFocus = findNextFocus?.() ?? page.querySelector('.empty h2, .item .open');
    nextFocus?.focus({ preventScroll: true });
  }
  if (isNewList) startAtFirstItem();
  else if (isFirstDraw) restoreFocus();
  isFirstDraw = false;
  saveState({ list: state, scrollY });
  requestAnimationFrame(() => editor.postMessage({ action: 'drawn' }));
});
addEventListener('scroll', () => {
  if (!isFirstDraw) saveState({ scrollY });
});

/** Returns a function that finds the element to focus after the button's action has redrawn the page. */
function prepareFocus(action, block) {
  const section = block.parentElement;
  if (action === 'loadMore' || action === 'loadMoreForYou') {
    const count = section.querySelectorAll('.item').length;
    return () => section.querySelectorAll('.item')[count]?.querySelector('.open');
  }
  if (action === 'markEntryRead') return () => findLastItem()?.querySelector('.open');
  if (!block.matches('.heading')) return undefined;
  return () => {
    if (!section.isConnected) return undefined;
    // The heading stays under the pointer, so that a second click can't mark the next project.
    section.scrollIntoView({ block: 'nearest' });
    return section.querySelector('h2');
  };
}

page.addEventListener('click', (event) => {
  const button = event.target.closest('button');
  if (button !== null) {
    const block = button.closest('.item') ?? button.parentElement;
    findNextFocus = prepareFocus(button.dataset.action, block);
    editor.postMessage({ ...button.dataset, key: getKey(block) });
  }
  const anchor = event.target.closest('.item a[href^="#"]');
  if (anchor === null) return;
  // Several entries can have the same anchor, such as that of a footnote.
  event.preventDefault();
  event.stopPropagation();
  const id = anchor.getAttribute('href').slice(1);
  [...anchor.closest('.item').querySelectorAll('[id]')].find((element) => element.id === id)?.scrollIntoView();
});

addEventListener('keydown', (event) => {
  const { key, ctrlKey, metaKey, altKey } = event;
  // How many cards each key moves by. A key with 0 clicks one of the current card's buttons.
  const step = { j: 1, k: -1, m: 1, r: 0, d: 0, f: 0, a: 0, '.': 0 }[key];
  if (step === undefined || ctrlKey || metaKey || altKey) return;
  const items = [...page.querySelectorAll('.item')];
  const top = page.querySelector('.bar').getBoundingClientRect().bottom;
  const isInView = (item) => item.getBoundingClientRect().bottom > top && item.getBoundingClientRect().top < innerHeight;
  const lastItem = findLastItem();
  const focusedItem = lastItem !== undefined && isInView(lastItem) ? lastItem : undefined;
  // Without a current card, J and K move to the first one in view, and the other keys act on it.
  const current = focusedItem ?? (key === 'j' || key === 'k' ? undefined : items.find(isInView));
  if (step === 0 && current !== undefined) {
    // The prompt that opens must not get this key as its first letter.
    event.preventDefault();
    return current.querySelector('button[aria-keyshortcuts="' + key + '"]')?.click();
  }
  if (key === 'm' && current?.matches('.unread')) current.querySelector('.mark').click();
  const item = current === undefined ? items.find(isInView) : items[items.indexOf(current) + step];
  item?.scrollIntoView({ block: 'nearest' });
  item?.querySelector('.open').focus();
});

editor.postMessage({ action: 'ready' });`;
