/** A Mermaid diagram in an entry's text. The worker is downloaded when the first diagram is shown. */

import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { DiagramWorker } from '../../../core/reading/diagrams/diagram-worker';
import { showDiagram } from '../../../core/reading/diagrams/show-diagram';

/** The URL of the worker's script, from esbuild.mjs. */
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

export function Diagram({ source, index }: { readonly source: string; readonly index: number }): JSX.Element {
  const container = useRef<HTMLDivElement>(null);
  const isDark = isDarkScheme.value;
  useLayoutEffect(() => {
    const controller = new AbortController();
    if (container.current) void showDiagram(container.current, { source, isDark, index }, worker, controller.signal);
    return () => controller.abort();
  }, [source, isDark, index]);
  return <div key={source} class="diagram" ref={container} />;
}
