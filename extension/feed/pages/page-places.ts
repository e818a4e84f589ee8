/**
 * Stores the line, heading or note at which a link or a search wants a page to open. That isn't part of the page's URI,
 * because VS Code would then open another tab for each position.
 */

import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';
import type { ConversationPlace } from './load-conversation';

export interface RequestedPlace extends ConversationPlace {
  /** Differs for each request, because the reader may have scrolled away since the last. */
  readonly request: string;
}

const places = new Map<string, RequestedPlace>();
const changeEmitter = new vscode.EventEmitter<string>();

/** Fires with a page's URI as text. */
export const onDidChangePlace = changeEmitter.event;

export const getPlace = (uri: vscode.Uri): RequestedPlace | undefined => places.get(uri.toString());

/** Call this before opening the page. Without a place, an open page stays where it is. */
export function setPlace(
  uri: vscode.Uri,
  { line, heading, showsAllNotes, noteSequence, askedName }: ConversationPlace,
): void {
  const key = uri.toString();
  const place = { line, heading, showsAllNotes, noteSequence, askedName };
  if (Object.values(place).some((value) => value !== undefined)) places.set(key, { ...place, request: randomUUID() });
  else if (!places.delete(key)) return;
  changeEmitter.fire(key);
}

/** Keeps a newer request, because a page's tab may close while the page is opening again. */
export function forgetPlace(uri: vscode.Uri, place: RequestedPlace | undefined): void {
  if (getPlace(uri) === place) places.delete(uri.toString());
}
