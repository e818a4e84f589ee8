/**
 * Links to a section of a record or a guide. The URL names the section in its query, because a query survives a sign-in
 * and a fragment doesn't.
 */

import type { JSX, RenderableProps } from 'preact';
import { useEffect } from 'preact/hooks';
import { SECTION_PARAM } from '../../../core/model/protocol/entry-link';
import { toAnchorId } from '../../../core/reading/page/tree';
import { isReturning } from '../state/place';
import { isPageOpen, navigate, openSection, pageHref } from '../state/state';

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

function expandAround(target: Element): void {
  for (let details = target.closest('details'); details; details = details.parentElement?.closest('details') ?? null)
    details.open = true;
}

/** Scrolls to the passage that a search has found. The focus stays put, because the user may still be typing. */
function scrollToPassage(): void {
  const passage = document.querySelector('.record .passage');
  if (passage === null) return;
  expandAround(passage);
  const { top } = passage.getBoundingClientRect();
  if (top < 0 || top > innerHeight * 0.6) passage.scrollIntoView();
}

/**
 * Keeps only letters and digits, to compare anchors loosely. Site generators differ in the punctuation that they keep,
 * and a wiki link has the heading's words.
 */
const toLetters = (id: string): string => id.replaceAll(/[^\p{L}\p{N}]/gu, '');

const findAnchor = (id: string): HTMLElement | undefined =>
  document.getElementById(id) ??
  [...document.querySelectorAll<HTMLElement>('.record [id]')].find((other) => toLetters(other.id) === toLetters(id));

function scrollToSection(): void {
  if (isReturning()) return;
  const section = openSection.peek();
  if (section === undefined) return scrollToPassage();
  // The hub doesn't send the title as a heading, so a link to it has no anchor.
  const target = findAnchor(toAnchorId(section)) ?? document.getElementById('title');
  if (target === null) return;
  expandAround(target);
  if (!target.matches('a[href]')) target.tabIndex = -1;
  target.focus({ preventScroll: true });
  target.scrollIntoView();
}

/** Scrolls to the URL's section or passage when the text appears, and when a link names another. */
export function useSectionScrolling(page: string, passageLine: number | undefined): void {
  // On a phone, the first result is laid out unseen, and can scroll only once it is opened.
  useEffect(scrollToSection, [page, passageLine, openSection.value, isPageOpen.value]);
}

interface SectionLinkProps {
  readonly page: string;
  readonly section: string;
}

/** A link within the open record. */
export function SectionLink({ page, section, ...props }: RenderableProps<SectionLinkProps>): JSX.Element {
  const href = sectionHref(page, decodeFragment(section) || 'top');
  const onClick = (event: MouseEvent): void => {
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    navigate(href);
    scrollToSection();
  };
  return <a {...props} href={href} onClick={onClick} />;
}
