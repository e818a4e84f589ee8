/** A long page's outline, which marks the section that is being read. Without room beside the text, it is a menu. */

import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { PageNode } from '../page/tree';
import { Printed } from './printed';

/** A section is being read once its heading is this close to the top of the window. */
const READING_LINE_PX = 150;

const findHeading = (link: HTMLAnchorElement): HTMLElement | null =>
  document.getElementById(link.dataset['anchor'] ?? '');

/** Returns where a link's heading is in the window, or Infinity if it is missing or in a collapsed block. */
function getHeadingTop(link: HTMLAnchorElement): number {
  const heading = findHeading(link);
  return heading?.closest('details:not([open])') === null ? heading.getBoundingClientRect().top : Infinity;
}

function findCurrentLink(links: readonly HTMLAnchorElement[], pane: Element): HTMLAnchorElement | undefined {
  const isAtEnd = pane.scrollTop > 0 && pane.scrollTop + pane.clientHeight >= pane.scrollHeight - 1;
  if (!isAtEnd) return links.findLast((link) => getHeadingTop(link) < READING_LINE_PX);
  // At the end of the page, the last sections may be too short to reach the reading line. Prefer the section that the
  // reader has gone to, if it is in view.
  return links.find((link) => findHeading(link) === document.activeElement && getHeadingTop(link) > 0) ?? links.at(-1);
}

/** The "On this page" list. */
export function Outline({ items }: { readonly items: PageNode }): JSX.Element {
  const list = useRef<HTMLUListElement>(null);
  const toggle = useRef<HTMLButtonElement>(null);
  const [isOpen, setOpen] = useState(false);
  const [currentTitle, setCurrentTitle] = useState('');

  useEffect(() => {
    const menu = list.current;
    if (menu === null) return undefined;

    const markPlace = (event?: Event): void => {
      const pane = event?.target instanceof Element ? event.target : document.documentElement;
      const links = [...menu.querySelectorAll('a')];
      const current = findCurrentLink(links, pane);
      if (pane === menu || !pane.contains(menu) || current?.ariaCurrent === 'location') return;
      for (const link of links) link.ariaCurrent = link === current ? 'location' : null;
      setCurrentTitle(current?.textContent ?? '');
      menu.scrollTop = (current?.offsetTop ?? 0) - menu.clientHeight / 2;
    };
    const closeIfOutside = ({ target }: Event): void => {
      if (menu.parentElement?.contains(target as Node) !== true) setOpen(false);
    };

    markPlace();
    const listeners = new AbortController();
    const { signal } = listeners;
    addEventListener('scroll', markPlace, { signal, capture: true });
    for (const type of ['pointerdown', 'focusin']) addEventListener(type, closeIfOutside, { signal });
    return () => listeners.abort();
  }, [items]);

  const closeOnEscape = (event: KeyboardEvent): void => {
    if (event.key !== 'Escape' || !isOpen) return;
    // Without this, Escape would also leave the page.
    event.stopPropagation();
    setOpen(false);
    toggle.current?.focus();
  };

  return (
    <nav class="outline" aria-label="Outline" onKeyDown={closeOnEscape}>
      <div>
        <p>On this page</p>
        <button type="button" ref={toggle} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          On this page <bdi>{currentTitle}</bdi>
        </button>
        <ul ref={list} onClickCapture={() => setOpen(false)}>
          <Printed node={items} />
        </ul>
      </div>
    </nav>
  );
}
