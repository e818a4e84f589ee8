/** Builds and parses links to an entry. They contain no credential. The web UI uses this file too. */

import type { StoredEntry } from '../entry/entry';

/** Makes the web UI go on to the entry's newest version. */
export const LATEST_PARAM = 'latest';

/** The ID of the version that has the link's number. After a restore, another entry may have that number. */
export const ID_PARAM = 'id';

/** A link names its section in the query, which survives a sign-in, unlike a fragment. */
export const SECTION_PARAM = 'section';

/** Percent-encodes text, including the parentheses and quotes at which a chat program would end a link. */
export const encodeLinkPart = (text: string): string =>
  encodeURIComponent(text.toWellFormed()).replaceAll(/[()'!*]/g, (mark) => `%${mark.charCodeAt(0).toString(16)}`);

export const toLatestVersionPath = (sequence: number): string => `/e/${sequence}?${LATEST_PARAM}`;

export interface LinkedHub {
  readonly hubId: string;
  /** The origin of the hub's web UI, if browsers on other machines can open it. */
  readonly webAddress?: string | undefined;
}

/** Builds a link for VS Code. It names the hub by its ID, so it can't lead a reader to an address. */
const buildEditorLink = (hubId: string, sequence: number): string =>
  `vscode://ctx-hub.ctx-hub/entry/${encodeURIComponent(hubId)}/${sequence}`;

const addParam = (link: string, name: string, value: string): string =>
  `${link}${link.includes('?') ? '&' : '?'}${name}=${value}`;

/** @param id see {@link ID_PARAM}. All of an ID's characters are allowed in a query. */
export function buildEntryLink({ hubId, webAddress }: LinkedHub, sequence: number, id?: string): string {
  const link = webAddress === undefined ? buildEditorLink(hubId, sequence) : webAddress + toLatestVersionPath(sequence);
  return id === undefined ? link : addParam(link, ID_PARAM, id);
}

/**
 * Builds the text to paste into a chat. An editor link gets no preview there, and not everyone uses the editor.
 * @param title one line of plain text
 */
export function formatEntryLink(
  hub: LinkedHub,
  sequence: number,
  title: string,
  id?: string,
  heading?: string,
): string {
  const page = buildEntryLink(hub, sequence, id);
  const link = heading === undefined ? page : addParam(page, SECTION_PARAM, encodeLinkPart(heading));
  return hub.webAddress === undefined ? `${title}\n${link}\nctx show ${sequence}` : link;
}

export interface ParsedEntryLink extends Partial<LinkedHub> {
  readonly sequence: number;
  readonly id?: string;
  readonly heading?: string;
}

export const describeRenumberedLink = (sequence: number): string =>
  `This link is for another entry than #${sequence}. The hub has probably been restored, and has renumbered its entries.`;

/** Lists the IDs by which a link may name a version. The one after a hidden first version takes over its links. */
export function listLinkIds({ id, supersedes, first }: Pick<StoredEntry, 'id' | 'supersedes' | 'first'>): string[] {
  return first === undefined || supersedes === undefined ? [id] : [id, supersedes];
}

/**
 * Reads the ID and the section from a pasted link. A chat program may encode the query, and a sentence may end right
 * after it.
 */
function parseLinkQuery(text: string): Pick<ParsedEntryLink, 'id' | 'heading'> {
  const decodedText = text.replaceAll(/%3A/gi, ':').replaceAll(/%3D/gi, '=');
  const [, id] = /\/\d{1,15}\?(?:latest(?:&amp;|&))?id=([\w.:-]{0,199}[\w-])/.exec(decodedText) ?? [];
  const [, heading] = /[?&;]section=([\p{L}\p{N}%_-]{1,400})/u.exec(text) ?? [];
  return { ...(id !== undefined && { id }), ...(heading !== undefined && { heading }) };
}

/**
 * Finds a link in pasted text.
 * @returns `undefined` if there is none
 */
export function parseEntryLink(text: string): ParsedEntryLink | undefined {
  const [, hubId, number] = /:\/\/ctx-hub\.ctx-hub\/entry\/([\w-]{1,100})\/(\d{1,15})\b/.exec(text) ?? [];
  if (hubId !== undefined) return { hubId, sequence: Number(number), ...parseLinkQuery(text) };

  const [, address = '', webNumber] = /(https:\/\/[^\s/@]{1,300})\/e\/(\d{1,15})\b/.exec(text) ?? [];
  if (!URL.canParse(address)) return undefined;
  return { webAddress: new URL(address).origin, sequence: Number(webNumber), ...parseLinkQuery(text) };
}
