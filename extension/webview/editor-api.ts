/** What VS Code gives a page's script. */

import type { MessageFromPage, MessageToPage, PageRequest } from './page-messages';

/** What a page keeps while its tab is hidden, because it is loaded again on its return. */
interface PageState {
  /** The request for a place that the reader has scrolled away from, and where to. */
  readonly request?: string;
  readonly top?: number;
  /** Whether the reply box was the last thing that had the focus. */
  readonly isWriting?: boolean;
  readonly cursor?: number;
  /** In What's New, the card that had the focus last, and what the extension needs to restore the page. */
  readonly itemKey?: string | undefined;
  readonly list?: object | undefined;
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

const pending = new Map<number, PromiseWithResolvers<unknown>>();
/** A response may still arrive for the page that was loaded before this one. */
let lastId = Date.now();

/** Resolves once the extension has done what was asked, and rejects with its message for the user. */
export function ask<T = void>(request: PageRequest): Promise<T> {
  const response = Promise.withResolvers();
  pending.set(++lastId, response);
  post({ kind: 'request', id: lastId, request });
  return response.promise as Promise<T>;
}

addEventListener('message', ({ data: message }: MessageEvent<MessageToPage>) => {
  if (message.kind !== 'response') return;
  if (message.problem === undefined) pending.get(message.id)?.resolve(message.value);
  else pending.get(message.id)?.reject(new Error(message.problem));
  pending.delete(message.id);
});
