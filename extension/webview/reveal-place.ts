/**
 * Scrolls a page back to where the reader was, or else to the requested heading, reply or passage. It repeats that on
 * every resize until the reader moves, because a new page has no size at first.
 */

import { findMarked, reveal } from '../../core/reading/components/reveal';
import { getState, saveState } from './editor-api';

let request: string | undefined;
let anchor: string | undefined;
let hasMoved = false;

function save(): void {
  if (hasMoved && request !== undefined && innerHeight > 0) saveState({ request, top: scrollY });
}

/** Leaves the position to the reader from now on. */
export function stopRevealing(): void {
  hasMoved = true;
  save();
}

function scroll(): void {
  if (innerHeight === 0 || hasMoved || request === undefined) return;
  const saved = getState();
  const target = request === '' ? null : (document.getElementById(anchor ?? '') ?? findMarked());
  if (saved.request === request) scrollTo(0, saved.top ?? 0);
  // The focus may be in the feed or in a search, where it must stay.
  else if (target !== null) reveal(target, document.hasFocus());
  else {
    scrollTo(0, 0);
    stopRevealing();
  }
}

/**
 * Call this after each draw.
 * @param newRequest differs for each request, and is empty if there is none
 */
export function revealPlace(newRequest: string, newAnchor?: string): void {
  if (newRequest === request) return;
  const isWithdrawn = request !== undefined && newRequest === '';
  request = newRequest;
  anchor = newAnchor;
  hasMoved = isWithdrawn;
  save();
  scroll();
}

for (const type of ['wheel', 'pointerdown', 'keydown'])
  addEventListener(type, () => request === undefined || stopRevealing(), true);
addEventListener('scroll', save);
addEventListener('focus', scroll);
new ResizeObserver(scroll).observe(document.body);
