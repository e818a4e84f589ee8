/** What the pages of entries and guides have in common: the bar above them, the focus on their title, and their source. */

import { useSignal } from '@preact/signals';
import type { ComponentChildren, JSX, RenderableProps } from 'preact';
import { useEffect } from 'preact/hooks';
import * as state from '../state/state';
import { Icon, Link } from './components';
import { CopyStatus } from './copy-link';

interface PaneProps {
  readonly label: string;
  readonly actions: ComponentChildren;
}

/** The pane of the open page. Callers give each page its own `key`, so that a new page starts scrolled to the top. */
export function PagePane({ label, actions, children }: RenderableProps<PaneProps>): JSX.Element {
  const isFocusDue = state.isPageFocusDue.value;
  useEffect(() => {
    if (!isFocusDue || !state.isPageOpen.peek()) return;
    state.isPageFocusDue.value = false;
    // A section that the URL names takes the focus instead, and so does a question.
    if (document.querySelector('article :focus') === null)
      document.getElementById('title')?.focus({ preventScroll: true });
  }, [isFocusDue]);

  return (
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
}

/** Shows the Markdown that agents read. It has more than the page shows, such as where each link leads. */
export function MarkdownSource({ text }: { readonly text: string }): JSX.Element {
  const isOpen = useSignal(false);
  return (
    <details class="source" onToggle={({ currentTarget }) => (isOpen.value = currentTarget.open)}>
      <summary>Markdown source</summary>
      {isOpen.value ? <pre>{text}</pre> : null}
    </details>
  );
}
