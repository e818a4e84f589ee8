/** What the pages of entries and guides have in common: the bar above them, and the title that takes the focus. */

import type { ComponentChildren, JSX, RenderableProps } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import * as state from '../state/state';
import { Icon, Link } from './components';
import { CopyStatus } from './copy-link';

interface PaneProps {
  readonly label: string;
  readonly actions: ComponentChildren;
}

/** The pane of the open page. Callers give each page its own `key`, so that a new page starts scrolled to the top. */
export const PagePane = ({ label, actions, children }: RenderableProps<PaneProps>): JSX.Element => (
  <section class="entry" aria-label={label}>
    <header>
      <Link href={state.backHref()} class="back">
        <Icon name="back" />
        <span class="unseen">Back to the list</span>
      </Link>
      {actions}
      <CopyStatus />
    </header>
    {children}
  </section>
);

export function PageTitle({ children }: RenderableProps<object>): JSX.Element {
  const title = useRef<HTMLHeadingElement>(null);
  const isFocusDue = state.isPageFocusDue.value;
  useEffect(() => {
    if (!isFocusDue || !state.isPageOpen.peek()) return;
    state.isPageFocusDue.value = false;
    // If the URL names a section, that takes the focus instead.
    if (state.openSection.peek() === undefined) title.current?.focus({ preventScroll: true });
  }, [isFocusDue]);
  return (
    <h1 id="title" tabIndex={-1} ref={title}>
      <bdi>{children}</bdi>
    </h1>
  );
}
