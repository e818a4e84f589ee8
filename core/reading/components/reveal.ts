/** Takes the reader to a part of the page. */

/** Finds what the page was opened to show: a reply, or else a question in its text, or else a search's passage. */
export const findMarked = (): HTMLElement | null =>
  document.querySelector('.remark.marked') ?? document.querySelector('article .text :is(.marked, .passage)');

/** @param takesFocus lets Tab continue from there, and a screen reader read from there */
export function reveal(target: HTMLElement | null | undefined, takesFocus = true): void {
  if (!target) return;
  for (const details of document.querySelectorAll('details')) if (details.contains(target)) details.open = true;
  if (takesFocus && !target.matches('a[href]')) target.tabIndex = -1;
  if (takesFocus) target.focus({ preventScroll: true });
  target.scrollIntoView();
}
