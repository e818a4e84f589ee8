/** Builds and parses links to an entry. They contain no credential. The web UI uses this file too. No I/O. */

/** Makes the web UI go on to the entry's newest version. */
export const LATEST_PARAM = 'latest';

export const toLatestVersionPath = (sequence: number): string => `/e/${sequence}?${LATEST_PARAM}`;

export interface LinkedHub {
  readonly hubId: string;
  /** The origin of the hub's web UI, if browsers on other machines can open it. */
  readonly webAddress?: string | undefined;
}

/** Builds a link for VS Code. It names the hub by its ID, so it can't lead a reader to an address. */
const buildEditorLink = (hubId: string, sequence: number): string =>
  `vscode://ctx-hub.ctx-hub/entry/${encodeURIComponent(hubId)}/${sequence}`;

export const buildEntryLink = ({ hubId, webAddress }: LinkedHub, sequence: number): string =>
  webAddress === undefined ? buildEditorLink(hubId, sequence) : webAddress + toLatestVersionPath(sequence);

/**
 * Builds the text to paste into a chat. An editor link gets no preview there, and not everyone uses the editor.
 * @param title one line of plain text
 */
export function formatEntryLink(hub: LinkedHub, sequence: number, title: string): string {
  const link = buildEntryLink(hub, sequence);
  return hub.webAddress === undefined ? `${title}\n${link}\nctx show ${sequence}` : link;
}

export interface ParsedEntryLink extends Partial<LinkedHub> {
  readonly sequence: number;
}

/** Finds a link in pasted text. @returns `undefined` if there is none */
export function parseEntryLink(text: string): ParsedEntryLink | undefined {
  const [, hubId, number] = /:\/\/ctx-hub\.ctx-hub\/entry\/([\w-]{1,100})\/(\d{1,15})\b/.exec(text) ?? [];
  if (hubId !== undefined) return { hubId, sequence: Number(number) };
  const [, address = '', webNumber] = /(https:\/\/[^\s/@]{1,300})\/e\/(\d{1,15})\b/.exec(text) ?? [];
  return URL.canParse(address) ? { webAddress: new URL(address).origin, sequence: Number(webNumber) } : undefined;
}
