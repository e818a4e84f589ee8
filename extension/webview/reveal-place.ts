/**
 * Scrolls a page back to where the reader was, or else to the requested heading or passage. It repeats that on every
 * resize until the reader moves, because a new page has no size at first.
 */

import { getState, saveState } from './editor-api';

let request: string | undefined;
let hasMoved = false;

function save(): void {
  if (hasMoved && innerHeight > 0) saveState({ request: request ?? '', top: scrollY });
}

/** Leaves the position to the reader from now on. */
export function stopRevealing(): void {
  hasMoved = true;
  save();
}

function findTarget(): Element {
  const anchor = document.getElementById('place')?.dataset['anchor'] ?? '';
  return document.getElementById(anchor) ?? document.querySelector('.passage') ?? document.body;
}

function scroll(): void {
  if (innerHeight === 0 || hasMoved) return;
  const saved = getState();
  if (saved.request === request) scrollTo(0, saved.top ?? 0);
  else if (request !== '') findTarget().scrollIntoView();
}

/** Call this after each draw. */
export function revealPlace(): void {
  const newRequest = document.getElementById('place')?.dataset['request'] ?? '';
  if (newRequest === request) return;
  const isWithdrawn = request !== undefined && newRequest === '';
  request = newRequest;
  if (isWithdrawn) return stopRevealing();

  hasMoved = false;
  const target = findTarget();
  for (const details of document.querySelectorAll('details')) if (details.contains(target)) details.open = true;
  scroll();
}

for (const type of ['wheel', 'pointerdown', 'keydown']) addEventListener(type, stopRevealing, true);
addEventListener('scroll', save);
new ResizeObserver(scroll).observe(document.body);
