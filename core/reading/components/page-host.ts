/** What the editor and the web UI do in their own ways. The components know nothing else about their host. */

import { type ComponentChildren, type ComponentType, createContext, h } from 'preact';
import type { DiagramWorker } from '../diagrams/diagram-worker';

export interface LinkProps {
  readonly href: string;
  readonly class?: string;
  readonly tabIndex?: number;
  readonly children?: ComponentChildren;
}

export interface HeadingProps {
  readonly tag: string;
  readonly id?: string;
  readonly class?: string;
  readonly children?: ComponentChildren;
}

export interface PageHost {
  readonly Link: ComponentType<LinkProps>;
  readonly Heading?: ComponentType<HeadingProps>;
  /** Without a worker, a diagram is shown as its source. */
  readonly diagrams?: { readonly worker: DiagramWorker; readonly isDark: boolean } | undefined;
  /** Set if the browser can't load an image by its address. */
  readonly fetchImage?: ((src: string, signal: AbortSignal) => Promise<Blob>) | undefined;
}

export const Host = createContext<PageHost>({ Link: (props) => h('a', { ...props }) });
