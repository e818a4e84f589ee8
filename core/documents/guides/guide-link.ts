/** Builds and parses links to a mirrored guide, like those to an entry. The web UI uses this file too. */

import { shellCommand } from '../../base/shell-quote';
import { decodeHref } from '../../model/context-files/site-links';
import { escapeLine } from '../../model/entry/untrusted-text';
import { encodeLinkPart, type LinkedHub, SECTION_PARAM } from '../../model/protocol/entry-link';
import type { GuideReadRequest } from '../../model/protocol/guide-search';
import type { PagePlace } from './guide';

const encodeName = ({ project, path }: GuideReadRequest): string =>
  `${project}/${path.split('/').map(encodeLinkPart).join('/')}`;

/** Returns the path of a guide's page in the web UI. */
export const toGuidePage = (guide: GuideReadRequest): string => `/g/${encodeName(guide)}`;

/**
 * Returns the path of the web UI's page that lists a folder's guides. For the top folder, that is the project's page.
 * @param path the folder in the repository, with or without a trailing slash
 */
export function toFolderPage({ project, path }: GuideReadRequest): string {
  const folder = path.replace(/\/$/, '');
  return folder === '' ? `/projects/${project}` : toGuidePage({ project, path: `${folder}/` });
}

/**
 * Names a place in a guide as `ctx show` takes it: `shop/docs/jobs.md:41` or `shop/docs/jobs.md#Retries`.
 * @param id see `GuideView`
 */
export function toPlaceId(id: string, { line, heading }: PagePlace): string {
  if (heading !== undefined) return escapeLine(`${id}#${heading}`);
  return escapeLine(line === undefined ? id : `${id}:${line}`);
}

export function toPlaceQuery({ line, heading }: PagePlace): string {
  if (heading !== undefined) return `?${SECTION_PARAM}=${encodeLinkPart(heading)}`;
  return line === undefined ? '' : `?line=${line}`;
}

export function buildGuideLink({ hubId, webAddress }: LinkedHub, guide: GuideReadRequest, place: PagePlace): string {
  const query = toPlaceQuery(place);
  if (webAddress !== undefined) return webAddress + toGuidePage(guide) + query;
  return `vscode://ctx-hub.ctx-hub/guide/${encodeURIComponent(hubId)}/${encodeName(guide)}${query}`;
}

/** Builds the text to paste into a chat. See `formatEntryLink`. */
export function formatGuideLink(
  hub: LinkedHub,
  guide: GuideReadRequest & { readonly title: string },
  place: PagePlace = {},
): string {
  const link = buildGuideLink(hub, guide, place);
  const command = shellCommand`ctx show ${toPlaceId(`${guide.project}/${guide.path}`, place)}`;
  return hub.webAddress === undefined ? `${escapeLine(guide.title)}\n${link}\n${command}` : link;
}

export interface ParsedGuideLink extends Partial<LinkedHub>, GuideReadRequest, PagePlace {}

/**
 * Matches `https://hub.example/g/shop/docs/jobs.md?line=41` and the editor's form of it. It captures the hub's ID or
 * its web address, and then the project, the path, the query and the fragment.
 */
const GUIDE_LINK =
  /(?::\/\/ctx-hub\.ctx-hub\/guide\/([\w-]{1,100})|(https:\/\/[^\s/@]{1,300})\/g)\/([\w.-]{1,100})\/([^\s?#<>"|)]{0,2000}\w)(\?[^\s#<>"|)]{0,2000}[\w-])?(?:#([\w%-]{1,400}))?/;

/**
 * Finds a link in pasted text.
 * @returns `undefined` if there is none
 */
export function parseGuideLink(text: string): ParsedGuideLink | undefined {
  const [, hubId, address = '', project, path = '', query, fragment] = GUIDE_LINK.exec(text) ?? [];
  if (project === undefined || (hubId === undefined && !URL.canParse(address))) return undefined;
  const params = new URLSearchParams(query?.replaceAll('&amp;', '&'));
  return {
    ...(hubId === undefined ? { webAddress: new URL(address).origin } : { hubId }),
    project,
    path: decodeHref(path),
    heading: params.get(SECTION_PARAM) ?? (fragment && decodeHref(fragment)),
    line: /^[1-9]\d{0,8}$/.test(params.get('line') ?? '') ? Number(params.get('line')) : undefined,
  };
}
