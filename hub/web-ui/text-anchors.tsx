/** Links to a place in a record or a guide. The URL names the place in its query, which survives a sign-in, unlike a fragment. */
import type { JSX, RenderableProps } from 'preact';
import { useEffect } from 'preact/hooks';
import { toAnchorId } from '../../core/page/tree';
import { isPageOpen, navigate, pageHref } from './state';

const SECTION_PARAM = 'section';

/** Unlike `decodeURIComponent`, this accepts a stray percent sign. */
const decodeFragment = (fragment: string): string => new URLSearchParams(`s=${fragment}`).get('s') ?? '';

/** @param section a link's fragment, without the `#` */
export function sectionHref(page: string, section: string): string {
  const url = new URL(pageHref(page), location.href);
  if (section !== '') url.searchParams.set(SECTION_PARAM, decodeFragment(section));
  return url.pathname + url.search;
}

/** Moves the place that a fragment such as `#rollback` names into the query, and scrolls there if the page is loaded. */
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

/** Leaves the focus where it is, because the user may still be typing the search. */
function scrollToPassage(): void {
  const passage = document.querySelector('.record .passage');
  if (passage === null) return;
  expandAround(passage);
  const { top } = passage.getBoundingClientRect();
  if (top < 0 || top > innerHeight * 0.6) passage.scrollIntoView();
}

function scrollToSection(): void {
  const section = new URLSearchParams(location.search).get(SECTION_PARAM);
  if (section === null) return scrollToPassage();
  // The hub doesn't send the title as a heading, so a link to it has no anchor.
  const target = document.getElementById(toAnchorId(section)) ?? document.getElementById('title');
  if (target === null) return;
  expandAround(target);
  if (!target.matches('a[href]')) target.tabIndex = -1;
  target.focus({ preventScroll: true });
  target.scrollIntoView();
}

const getPane = (): Element | null => document.querySelector('.entry');

/** Scrolls to the URL's section when the record appears, and back to the reader's place on Back. */
export function useSectionScrolling(page: string, passageLine: number | undefined): void {
  useEffect(() => {
    // The pane scrolls to its top in an effect that runs after this one.
    const frame = requestAnimationFrame(scrollToSection);
    const onPopState = ({ state }: PopStateEvent): void =>
      typeof state === 'number' ? getPane()?.scrollTo(0, state) : scrollToSection();
    addEventListener('popstate', onPopState);
    return () => {
      cancelAnimationFrame(frame);
      removeEventListener('popstate', onPopState);
    };
  }, [page, passageLine]);
}

interface SectionLinkProps {
  readonly page: string;
  readonly section: string;
}

/** A link within the open record. */
export function SectionLink({ page, section, ...props }: RenderableProps<SectionLinkProps>): JSX.Element {
  const href = sectionHref(page, section || 'top');
  const onClick = (event: MouseEvent): void => {
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    history.replaceState(getPane()?.scrollTop, '');
    navigate(href);
    scrollToSection();
  };
  return <a {...props} href={href} onClick={onClick} />;
}
