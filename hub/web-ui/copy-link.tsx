/** Copies a link to the open entry or guide, or to one of its sections. */

import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { formatGuideLink } from '../../core/guides/guide-link';
import { formatEntryLink, type LinkedHub } from '../../core/protocol/entry-link';
import { Icon } from './components';
import * as state from './state';

/** The most recently clicked copy button, which briefly shows a confirmation. */
export const copiedButtonId = signal('');
const COPIED_MS = 2_000;

export async function copy(buttonId: string, text: string): Promise<void> {
  await navigator.clipboard.writeText(text);
  copiedButtonId.value = buttonId;
  setTimeout(() => (copiedButtonId.value = ''), COPIED_MS);
}

/** This page's own address is of no use to a teammate if it is local, as it is behind the relay of `ctx open`. */
export function getLinkedHub(): LinkedHub {
  const { hub: hubId = '', web_address: webAddress } = state.currentUser.peek() ?? {};
  const isPublic = location.protocol === 'https:' && !/^(?:127\.|\[::1\])|(?:^|\.)localhost$/.test(location.hostname);
  return { hubId, webAddress: webAddress ?? (isPublic ? location.origin : undefined) };
}

function copyPlace(buttonId: string, heading: string | undefined): void {
  const entry = state.selectedEntry.peek();
  const guide = state.guideResponse.peek()?.guide;
  const hub = getLinkedHub();
  if (entry)
    void copy(buttonId, formatEntryLink(hub, entry.number ?? entry.sequence, entry.title, entry.first_id, heading));
  else if (guide) void copy(buttonId, formatGuideLink(hub, guide, { heading }));
}

/** Like the address bar, the link names the section that the reader has gone to. */
export const copyLink = (): void => copyPlace('link', state.openSection.peek());

export const CopyLinkButton = (): JSX.Element => (
  <button type="button" onClick={copyLink} aria-keyshortcuts="c">
    <Icon name="link" />
    <span>{copiedButtonId.value === 'link' ? 'Copied' : 'Copy link'}</span>
  </button>
);

export const CopySectionButton = ({ section }: { readonly section: string }): JSX.Element => (
  <button
    type="button"
    aria-label="Link to this section"
    title="Copy a link to this section"
    onClick={() => copyPlace(`#${section}`, section)}
  >
    {copiedButtonId.value === `#${section}` ? 'Copied' : <Icon name="link" />}
  </button>
);
