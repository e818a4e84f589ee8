/**
 * Links to a section of a record or a guide. The URL names the section in its query, because a query survives a sign-in
 * and a fragment doesn't.
 */

import type { JSX, RenderableProps } from 'preact';
import { useEffect } from 'preact/hooks';
import { SECTION_PARAM } from '../../../core/model/protocol/entry-link';
import { findMarked, reveal } from '../../../core/reading/components/reveal';
import { toAnchorId } from '../../../core/reading/page/tree';
import { isReturning } from '../state/place';
import { isPageOpen, navigate, openPagePath, openSection, pageHref } from '../state/state';

/** Decodes percent escapes. Unlike `decodeURIComponent`, this accepts a stray percent sign. */
const decodeFragment = (fragment: string): string => new URLSearchParams(`s=${fragment}`).get('s') ?? '';

export function sectionHref(page: string, section: string): string {
  const url = new URL(pageHref(page), location.href);
  if (section !== '') url.searchParams.set(SECTION_PARAM, section);
  return url.pathname + url.search;
}

/** Moves a fragment such as `#rollback` into the query, and scrolls to that section if the page is loaded. */
export function openFragment(fragment: string): void {
  const url = new URL(location.pathname + location.search, location.origin);
  if (isPageOpen.peek()) url.searchParams.set(SECTION_PARAM, decodeFragment(fragment));
  navigate(url.href, true);
  scrollToSection();
}

/** A search's passage leaves the focus where it is, because the user may still be typing. */
function scrollToMarked(): void {
  const target = findMarked();
  const { top = 0, height = 0 } = target?.getBoundingClientRect() ?? {};
  if (target?.matches('.marked') === true && isPageOpen.peek()) reveal(target);
  else if (height === 0 || top < 0 || top > innerHeight * 0.6) reveal(target, false);
}

/**
 * Keeps only letters and digits, to compare anchors loosely. Site generators differ in the punctuation that they keep,
 * and a wiki link has the heading's words.
 */
const toLetters = (id: string): string => id.replaceAll(/[^\p{L}\p{N}]/gu, '');

const findAnchor = (id: string): HTMLElement | undefined =>
  document.getElementById(id) ??
  [...document.querySelectorAll<HTMLElement>('.text [id]')].find((other) => toLetters(other.id) === toLetters(id));

function scrollToSection(): void {
  if (isReturning() || document.activeElement instanceof HTMLTextAreaElement) return;
  const section = openSection.peek();
  if (section === undefined) return scrollToMarked();
  // The hub doesn't send the title as a heading, so a link to it has no anchor.
  reveal(findAnchor(toAnchorId(section)) ?? document.getElementById('title'));
}

/**
 * Scrolls to the URL's section, or else to what is marked.
 * @param causes repeats that when one of these changes
 */
export function useSectionScrolling(causes: readonly unknown[]): void {
  // On a phone, the first result is laid out unseen, and can scroll only once it is opened.
  useEffect(scrollToSection, [...causes, openSection.value, isPageOpen.value]);
}

/** A link within the open page. */
export function SectionLink({ section, ...props }: RenderableProps<{ readonly section: string }>): JSX.Element {
  const href = sectionHref(openPagePath.value, decodeFragment(section) || 'top');
  const onClick = (event: MouseEvent): void => {
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    navigate(href);
    scrollToSection();
  };
  return <a {...props} href={href} onClick={onClick} />;
}
