/** What VS Code gives a page's script. */

import type { MessageFromPage } from './page-messages';

/** What a page keeps while its tab is hidden, because it is loaded again on its return. */
interface PageState {
  /** The request for a place that the reader has scrolled away from, and where to. */
  readonly request?: string;
  readonly top?: number;
  /** Whether the reply box was the last thing that had the focus. */
  readonly isWriting?: boolean;
  readonly selection?: readonly [start: number, end: number];
}

declare function acquireVsCodeApi(): {
  postMessage(message: MessageFromPage): void;
  getState(): PageState | undefined;
  setState(state: PageState): void;
};

const editor = acquireVsCodeApi();

export const post = (message: MessageFromPage): void => editor.postMessage(message);
export const getState = (): PageState => editor.getState() ?? {};
export const saveState = (change: PageState): void => editor.setState({ ...getState(), ...change });
