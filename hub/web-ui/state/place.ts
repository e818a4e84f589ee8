/**
 * Restores the reader's place, which is how far each pane was scrolled, on Back, Forward and reload. A browser does
 * that only for the window's own scrolling. The place is saved in the history entry. While the page loads again, which
 * is called "returning", each change to the DOM scrolls the panes toward it.
 */

const PANES = ['.list', '.entry', '.wide-screen'];
/** How long after the last scroll event to save the place. Safari limits how often a page may change its history. */
const SAVE_DELAY_MS = 350;
/** How long to keep returning after the place is reached, because a diagram above it may still be loading. */
const SETTLE_MS = 1_000;

/** The positions to return to, while their page is loading. */
let wantedTops: readonly number[] | undefined;
let timer: ReturnType<typeof setTimeout> | undefined;

const listPanes = (): (Element | null)[] => PANES.map((selector) => document.querySelector(selector));

export const isReturning = (): boolean => wantedTops !== undefined;

export function stopReturning(): void {
  wantedTops = undefined;
}

export function savePlace(): void {
  clearTimeout(timer);
  history.replaceState(wantedTops ?? listPanes().map((pane) => pane?.scrollTop ?? 0), '');
}

function scrollToPlace(): void {
  if (wantedTops === undefined) return;
  clearTimeout(timer);
  const distances = listPanes().map((pane, index) => {
    const top = wantedTops?.[index] ?? 0;
    pane?.scrollTo(0, top);
    return Math.abs(top - (pane?.scrollTop ?? 0));
  });
  if (distances.every((distance) => distance < 1)) timer = setTimeout(stopReturning, SETTLE_MS);
}

export function startReturning(): void {
  clearTimeout(timer);
  wantedTops = Array.isArray(history.state) ? (history.state as number[]) : undefined;
  scrollToPlace();
}

function onScroll(): void {
  if (isReturning()) return;
  clearTimeout(timer);
  timer = setTimeout(savePlace, SAVE_DELAY_MS);
}

addEventListener('scroll', onScroll, true);
addEventListener('popstate', startReturning);
for (const type of ['wheel', 'pointerdown', 'keydown']) addEventListener(type, stopReturning, true);
new MutationObserver(scrollToPlace).observe(document.body, { childList: true, subtree: true });
startReturning();
