/** A long page's outline, which marks the section that is being read. Without room beside the text, it is a menu. */

import { useSignal } from '@preact/signals';
import type { JSX, RenderableProps } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { SECTION_PARAM } from '../../../core/model/protocol/entry-link';
import { toAnchorId } from '../../../core/reading/page/tree';
import { openSection } from '../state/state';

/** A section is being read once its heading is this close to the top of the window. */
const READING_LINE_PX = 150;

const getSection = (link: HTMLAnchorElement): string => new URL(link.href).searchParams.get(SECTION_PARAM) ?? '';

/** Returns where a link's heading is in the window, or Infinity if it is missing or in a collapsed block. */
function getHeadingTop(link: HTMLAnchorElement): number {
  const heading = document.getElementById(toAnchorId(getSection(link)));
  return heading?.closest('details:not([open])') === null ? heading.getBoundingClientRect().top : Infinity;
}

function findCurrentLink(links: readonly HTMLAnchorElement[], pane: Element): HTMLAnchorElement | undefined {
  const isAtEnd = pane.scrollTop > 0 && pane.scrollTop + pane.clientHeight >= pane.scrollHeight - 1;
  if (!isAtEnd) return links.findLast((link) => getHeadingTop(link) < READING_LINE_PX);
  // At the end of the page, the last sections may be too short to reach the reading line. Prefer the section that the
  // reader has clicked, if it is in view.
  const chosen = links.find((link) => getSection(link) === openSection.peek() && getHeadingTop(link) > 0);
  return chosen ?? links.at(-1);
}

/**
 * The "On this page" list.
 * @param children list items with links to sections
 */
export function Outline({ children }: RenderableProps<object>): JSX.Element {
  const list = useRef<HTMLUListElement>(null);
  const toggle = useRef<HTMLButtonElement>(null);
  const isOpen = useSignal(false);
  const currentTitle = useSignal('');

  useEffect(() => {
    const items = list.current;
    const pane = items?.closest('.entry');
    if (!items || !pane) return undefined;

    const markPlace = (): void => {
      const links = [...items.querySelectorAll('a')];
      const current = findCurrentLink(links, pane);
      if (current?.ariaCurrent === 'location') return;
      for (const link of links) link.ariaCurrent = link === current ? 'location' : null;
      currentTitle.value = current?.textContent ?? '';
      items.scrollTop = (current?.offsetTop ?? 0) - items.clientHeight / 2;
    };
    const closeIfOutside = ({ target }: Event): void => {
      if (items.parentElement?.contains(target as Node) !== true) isOpen.value = false;
    };

    markPlace();
    const listeners = new AbortController();
    const { signal } = listeners;
    pane.addEventListener('scroll', markPlace, { signal });
    for (const type of ['pointerdown', 'focusin']) addEventListener(type, closeIfOutside, { signal });
    return () => listeners.abort();
  }, [children]);

  const closeOnEscape = (event: KeyboardEvent): void => {
    if (event.key !== 'Escape' || !isOpen.value) return;
    // Without this, Escape would also leave the page.
    event.stopPropagation();
    isOpen.value = false;
    toggle.current?.focus();
  };

  return (
    <nav class="outline" aria-label="Outline" onKeyDown={closeOnEscape}>
      <div>
        <p>On this page</p>
        <button type="button" ref={toggle} aria-expanded={isOpen.value} onClick={() => (isOpen.value = !isOpen.value)}>
          On this page <bdi>{currentTitle}</bdi>
        </button>
        <ul ref={list} onClick={() => (isOpen.value = false)}>
          {children}
        </ul>
      </div>
    </nav>
  );
}
