/** Copies the web address of the open entry, guide or folder, or of one of its sections. */

import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { buildGuideLink, formatGuideLink } from '../../../core/documents/guides/guide-link';
import { formatEntryLink, type LinkedHub } from '../../../core/model/protocol/entry-link';
import * as state from '../state/state';
import { Icon } from './components';
import { sectionHref } from './text-anchors';

/** The most recently clicked copy button, which briefly shows a confirmation. */
export const copiedButtonId = signal('');
const COPIED_MS = 2_000;

const notice = signal<JSX.Element | undefined>(undefined);

/**
 * Copies a text to the clipboard, or shows it for manual copying if the browser refuses.
 * @param caveat a notice to show once the text is copied
 */
export async function copy(buttonId: string, text: string, caveat?: JSX.Element): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    notice.value = (
      <p>
        The browser didn’t allow copying. Copy this yourself: <code>{text}</code>
      </p>
    );
    return;
  }
  notice.value = caveat;
  copiedButtonId.value = buttonId;
  setTimeout(() => (copiedButtonId.value = ''), COPIED_MS);
}

/**
 * Returns the hub's ID and the web address to put in links. The address is undefined if the hub has no public one and
 * this page's own is local, as it is with `ctx open`, because a teammate couldn't open that.
 */
export function getLinkedHub(): LinkedHub {
  const { hub: hubId = '', web_address: webAddress } = state.currentUser.peek() ?? {};
  const isLocal = /^(?:127\.[\d.]+|\[::1\])$|(?:^|\.)localhost$/.test(location.hostname);
  return { hubId, webAddress: webAddress ?? (isLocal ? undefined : location.origin) };
}

/**
 * Returns the link to the open entry, guide or folder.
 * @returns undefined if nothing is open, or for a folder if the hub has no web address, because only a browser can open
 * a folder
 */
function formatLink(hub: LinkedHub, heading: string | undefined): string | undefined {
  const entry = state.selectedEntry.peek();
  const guide = state.guideResponse.peek()?.guide;
  const folder = state.openFolder.peek();
  if (entry) return formatEntryLink(hub, entry.number ?? entry.sequence, entry.title, entry.first_id, heading);
  if (guide) return formatGuideLink(hub, guide, { heading });
  if (folder === undefined || hub.webAddress === undefined) return undefined;
  return buildGuideLink(hub, { project: state.indexedProject.peek() ?? '', path: folder }, {});
}

/**
 * The notice after a local link was copied.
 * @param editorLink an alternative link, which works for a teammate who has joined the hub
 */
const LocalLinkCaveat = ({ editorLink }: { readonly editorLink: string | undefined }): JSX.Element => (
  <p>
    Copied. This link works only on this computer.{' '}
    {editorLink === undefined ? null : (
      <button type="button" class="accent" onClick={() => void copy('editor', editorLink, notice.peek())}>
        {copiedButtonId.value === 'editor' ? 'Copied' : 'Copy one for a teammate’s editor'}
      </button>
    )}
  </p>
);

function copyPlace(buttonId: string, heading: string | undefined): void {
  const hub = getLinkedHub();
  const link = formatLink({ ...hub, webAddress: hub.webAddress ?? location.origin }, heading);
  const caveat = hub.webAddress === undefined ? <LocalLinkCaveat editorLink={formatLink(hub, heading)} /> : undefined;
  if (link !== undefined) void copy(buttonId, link, caveat);
}

/** Copies the link to the open page. Like the address bar, the link names the section that the reader has gone to. */
export const copyLink = (): void => copyPlace('link', state.openSection.peek());

function chooseSection(section: string): void {
  if (section !== state.openSection.peek()) state.navigate(sectionHref(state.openPagePath.peek(), section));
  copyPlace(`#${section}`, section);
}

export const CopyLinkButton = (): JSX.Element => (
  <button type="button" onClick={copyLink} aria-keyshortcuts="c">
    <Icon name="link" />
    <span>{copiedButtonId.value === 'link' ? 'Copied' : 'Copy link'}</span>
  </button>
);

export const CopySectionButton = ({ section }: { readonly section: string }): JSX.Element => (
  <button
    type="button"
    class={copiedButtonId.value === `#${section}` ? 'copied' : undefined}
    aria-label="Link to this section"
    title="Copy a link to this section"
    onClick={() => chooseSection(section)}
  >
    {copiedButtonId.value === `#${section}` ? 'Copied' : <Icon name="link" />}
  </button>
);

const closeNotice = (): void => {
  notice.value = undefined;
};

/** Reports the result of copying. A notice stays until the reader closes it or leaves the page. */
export function CopyStatus(): JSX.Element {
  useEffect(() => closeNotice, []);
  return (
    <div role="status">
      <span class="unseen">{copiedButtonId.value === '' ? '' : 'Copied'}</span>
      {notice.value && (
        <div class="toast">
          {notice.value}
          <button type="button" aria-label="Close" onClick={closeNotice}>
            <Icon name="close" />
          </button>
        </div>
      )}
    </div>
  );
}
