/**
 * Finds the tables and diagrams that don't fit into the text's column, so that the style sheet can give them more room.
 */

import { useLayoutEffect } from 'preact/hooks';
import type { PageNode } from '../page/tree';

/** A block keeps its mark, because with more room it would seem to fit. */
function markIfCutOff(block: Element): void {
  const { scrollWidth, clientWidth } = block.querySelector('.diagram-frame') ?? block;
  if (scrollWidth > clientWidth) block.classList.add('spread');
}

export function useWideBlocks(body: PageNode): void {
  useLayoutEffect(() => {
    const blocks = [...document.querySelectorAll('.record > :is(.wide, .diagram)')];
    const markBlocks = (): void => blocks.forEach(markIfCutOff);
    markBlocks();

    // A diagram is drawn later. Resizing it inside the callback would be reported as an error.
    let frame = 0;
    const observer = new ResizeObserver(() => (frame = requestAnimationFrame(markBlocks)));
    for (const block of blocks) observer.observe(block);

    return () => {
      observer.disconnect();
      cancelAnimationFrame(frame);
      // The next page may reuse these elements.
      for (const block of blocks) block.classList.remove('spread');
    };
  }, [body]);
}
