/** Connects the components of a page to the web UI: its addresses, its diagram worker and its session. */

import { signal } from '@preact/signals';
import { type ComponentChildren, h, type JSX, type RenderableProps } from 'preact';
import { useEffect } from 'preact/hooks';
import { type HeadingProps, Host, type LinkProps } from '../../../core/reading/components/page-host';
import { DiagramWorker } from '../../../core/reading/diagrams/diagram-worker';
import { ANCHOR_PREFIX } from '../../../core/reading/page/tree';
import { Link } from '../common/components';
import { CopySectionButton } from '../common/copy-link';
import { SectionLink } from '../common/text-anchors';
import { currentUser, fetchFromHub, hasTabSession, isOffline } from '../state/state';
import type * as TextModule from './entry-text';

/** The URL of the worker's script, from esbuild.mjs. It is downloaded when the first diagram is shown. */
declare const CTX_DIAGRAMS_URL: string;

interface TrustedTypes {
  createPolicy(name: string, rules: { createScriptURL(): string }): { createScriptURL(input: string): string };
}

/** The page's only Trusted Types policy. It ignores its input, so it can't be used to load another script. */
const policy = (globalThis as { trustedTypes?: TrustedTypes }).trustedTypes?.createPolicy('diagram-worker', {
  createScriptURL: () => CTX_DIAGRAMS_URL,
});
const worker = new DiagramWorker(() => new Worker(policy?.createScriptURL('') ?? CTX_DIAGRAMS_URL));

const darkScheme = matchMedia('(prefers-color-scheme: dark)');
const isDarkScheme = signal(darkScheme.matches);
darkScheme.addEventListener('change', ({ matches }) => (isDarkScheme.value = matches));

const textModule = signal<typeof TextModule | undefined>(undefined);

/** @returns undefined until the code that reads Markdown has loaded */
export function useTextModule(): typeof TextModule | undefined {
  useEffect(() => {
    if (textModule.peek() === undefined) void import('./entry-text').then((loaded) => (textModule.value = loaded));
  }, [isOffline.value]);
  return textModule.value;
}

function PageLink({ href, ...props }: LinkProps): JSX.Element {
  if (href.startsWith('#')) return <SectionLink {...props} section={href.slice(`#${ANCHOR_PREFIX}`.length)} />;
  if (href.startsWith('/')) return <Link {...props} href={href} />;
  return <a {...props} href={href} target="_blank" rel="noopener noreferrer" />;
}

function Heading({ tag, children, ...attributes }: HeadingProps): ComponentChildren {
  const heading = h(tag, attributes, children);
  if (attributes.id === undefined || attributes.class === 'field') return heading;
  return (
    <div class="heading">
      {heading}
      <CopySectionButton section={attributes.id.slice(ANCHOR_PREFIX.length)} />
    </div>
  );
}

/** Some tabs sign in with a header instead of a cookie, and a browser can't send that header for an `<img>`. */
const fetchImage = async (src: string, abort: AbortSignal): Promise<Blob> =>
  (await fetchFromHub(src, { signal: abort })).blob();

export function PageHost({ children }: RenderableProps<object>): JSX.Element {
  const diagrams = { worker, isDark: isDarkScheme.value };
  // Reading the user renders this again after a sign-in, which decides the kind of session.
  const needsHeader = currentUser.value && hasTabSession();
  const host = { Link: PageLink, Heading, diagrams, fetchImage: needsHeader ? fetchImage : undefined };
  return <Host.Provider value={host}>{children}</Host.Provider>;
}
