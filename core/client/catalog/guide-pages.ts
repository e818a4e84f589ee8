/**
 * Loads what is needed to show a guide, besides its text: the project's other pages for its links, its address on the
 * code host, and whether the hub has a later version. Also creates a link to a guide, for sharing.
 */

import { HubError, onHubError } from '../../base/errors';
import { type GuideView, NO_PAGES, type PagePlace, type ProjectPages } from '../../documents/guides/guide';
import { buildGuideLink, formatGuideLink } from '../../documents/guides/guide-link';
import { lacksChange } from '../../machine/git/change-days';
import { findFilesUrl } from '../../machine/git/code-host';
import { toCodeHostUrl } from '../../model/context-files/linked-paths';
import type { Catalog } from './catalog';
import { loadLinkedHub } from './entry-links';
import { listHubGuides, readHubGuide, SIDE_WAIT_MS } from './hub-guides';
import type { QueryAccess } from './query-access';

export async function loadCheckoutPages(catalog: Catalog): Promise<ProjectPages> {
  const checkout = await catalog.loadGuides();
  if (checkout === undefined) return NO_PAGES;
  const { root, names: guides, recordPaths } = checkout;
  return { root, guides, recordPaths, filesUrl: await findFilesUrl(root) };
}

/**
 * Lists a project's guides on the hub. If the hub doesn't respond, there are none, and the page's links lead to the
 * code host.
 */
export async function loadHubPages(
  access: QueryAccess | undefined,
  project: string,
  waitMs = SIDE_WAIT_MS,
): Promise<ProjectPages> {
  return access?.state === 'on' ? listHubGuides(access, project, waitMs) : NO_PAGES;
}

export const findSourceUrl = (
  { path, filesUrl: guideFilesUrl }: GuideView,
  { filesUrl = guideFilesUrl }: ProjectPages,
) => filesUrl && toCodeHostUrl(filesUrl, { path });

/** Drops the path from a code host's URL: "https://host/a/b/blob/main/" -> "https://host/a/b". */
const toRepository = (filesUrl = ''): string => filesUrl.toLowerCase().replace(/\/(?:-\/)?(?:blob|src)\/.*/, '');

/**
 * Finds the mirror's copy of a guide in the checkout. A folder that isn't connected may only have the project's name.
 */
async function readMirroredCopy(guide: GuideView, pages: ProjectPages, access: QueryAccess, waitMs?: number) {
  const isConnected = access.connection.project === guide.project;
  if (!isConnected && pages.filesUrl === undefined) return undefined;
  const copy = await readHubGuide(access, `${guide.project}/${guide.path}`, waitMs);
  return isConnected || toRepository(copy?.filesUrl) === toRepository(pages.filesUrl) ? copy : undefined;
}

/** @returns the hub's version of a checkout's guide, if that has a change that the checkout lacks */
export async function findLaterVersion(
  guide: GuideView,
  pages: ProjectPages,
  access: QueryAccess | undefined,
): Promise<GuideView | undefined> {
  if (pages.root === undefined || access?.state !== 'on') return undefined;
  const copy = await readMirroredCopy(guide, pages, access, SIDE_WAIT_MS).catch(onHubError(() => undefined));
  const { changed: day, commit, content } = copy ?? {};
  if (day === undefined || commit === undefined || content === guide.content) return undefined;
  return (await lacksChange(pages.root, { day, commit })) ? copy : undefined;
}

export interface SharedLink {
  readonly link: string;
  /** What to paste into a chat. */
  readonly text: string;
  /** Why the link leads to the code host. */
  readonly notice?: string;
}

/**
 * Creates a link to the guide on the hub, or else on its code host.
 * @throws HubError `bad_data` if it is on neither
 */
export async function createGuideLink(
  catalog: Catalog,
  guide: GuideView & PagePlace,
  pages: ProjectPages,
  access: QueryAccess | undefined,
): Promise<SharedLink> {
  const mayAsk = access !== undefined && access.state !== 'not_offered';
  let reason = "The hub doesn't publish this guide.";
  const saveReason = onHubError(({ message }) => {
    reason = message;
  });
  const isPublished =
    guide.file === undefined || (mayAsk && (await readMirroredCopy(guide, pages, access).catch(saveReason)));
  if (isPublished) {
    const hub = await loadLinkedHub(catalog.reader, catalog.options.env);
    return { link: buildGuideLink(hub, guide, guide), text: formatGuideLink(hub, guide, guide) };
  }

  if (pages.filesUrl === undefined)
    throw new HubError('bad_data', `${reason} ctx doesn't know its code host either, so it has no link.`, {
      advice: 'An operator can publish guides with: ctx hub mirror <repository> --guides',
    });
  const { path, line, heading } = guide;
  const link =
    heading === undefined
      ? toCodeHostUrl(pages.filesUrl, { path, line })
      : `${toCodeHostUrl(pages.filesUrl, { path })}#${encodeURIComponent(heading)}`;
  return { link, text: link, notice: `${reason} This link leads to the code host.` };
}
