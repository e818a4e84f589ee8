/** Describes a guide for its page. This machine keeps no copy of another project's guide, so each page asks the hub. */

import * as vscode from 'vscode';
import { HubError, onHubError } from '../../../core/base/errors';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { findLaterVersion, findSourceUrl, loadCheckoutPages } from '../../../core/client/catalog/guide-pages';
import { listHubGuides, readHubGuide } from '../../../core/client/catalog/hub-guides';
import { loadGuideTargets } from '../../../core/client/catalog/local-paths';
import type { GuideView } from '../../../core/documents/guides/guide';
import { findCitations } from '../../../core/reading/code-links/citations';
import { splitIntoParts } from '../../../core/reading/code-links/mentions';
import { mayHaveImage } from '../../../core/reading/page/list-images';
import type { EntryView } from '../../../core/reading/view/entry-view';
import type { WorkspaceProjects } from '../../project/projects';
import { readAccess } from '../../project/query-access';
import { findReader } from '../entries/entry-reader';
import { GUIDE_PAGE_EDITOR, type GuideAddress, parseGuideUri } from './guide-uri';
import { HubImages } from './hub-images';
import { type OpenPage, type PageLoader, providePages } from './page-editor';
import { layOutGuide } from './page-layout';
import { buildGuideHref, PAGE_COMMANDS, toFileHref } from './page-links';
import { SlowLookup } from './slow-lookup';
import { createMentionFinder, toPathLinks } from './text-links';

export const MISSING_GUIDE_MESSAGE = "This guide doesn't exist, or you don't have access to it.";
const LATER_VERSION_WAIT_MS = 300;
const POLL_MS = 15_000;

/**
 * @returns undefined if it doesn't exist
 * @throws HubError if it can't be read, or the hub may not be asked
 */
export async function readGuide(projects: WorkspaceProjects, { source, project, path, isLocal }: GuideAddress) {
  const reader = await findReader(projects, source);
  if (reader === undefined) return undefined;

  const catalog = reader.openCatalog();
  const access = await readAccess(reader, 'guide-search');
  if (isLocal) {
    const guide = (await catalog.loadGuides())?.find(path);
    return guide && { guide, catalog, access, pages: await loadCheckoutPages(catalog) };
  }

  if (access === undefined) throw new HubError('config', "This folder isn't connected to a hub.");
  if (access.state === 'off' || access.state === 'unanswered')
    throw new HubError('config', "Other projects' guides are turned off.");
  const [guide, pages] = await Promise.all([
    readHubGuide(access, `${project}/${path}`),
    listHubGuides(access, project),
  ]);
  return guide && { guide, catalog, access, pages };
}

async function listCitable(catalog: Catalog, { project, document }: GuideView): Promise<readonly EntryView[]> {
  if (findCitations(splitIntoParts(document)).length === 0) return [];
  const query = { project, types: ['decision'], includesOlder: true } as const;
  // The project reports files that can't be read.
  return (await catalog.list(query).catch(onHubError(() => undefined)))?.entries ?? [];
}

async function loadLinkedGuide(projects: WorkspaceProjects, address: GuideAddress) {
  const found = await readGuide(projects, address);
  if (found === undefined) return undefined;
  const { guide, catalog, pages } = found;
  const { source, project: origin, path, isLocal } = address;
  const page = { source, origin, path, owner: isLocal ? projects.byId(source) : undefined };
  const targets = await loadGuideTargets(catalog.options, guide, pages);
  return { ...found, page, targets, citable: await listCitable(catalog, guide) };
}

function createGuideLoader(projects: WorkspaceProjects, { uri, panel, redraw }: OpenPage): PageLoader {
  const address = parseGuideUri(uri);
  const laterVersion = new SlowLookup<GuideView | undefined>(LATER_VERSION_WAIT_MS, redraw);
  const images = new HubImages(redraw);
  let loaded: Awaited<ReturnType<typeof loadLinkedGuide>>;
  let isStale = true;

  function invalidate(): void {
    isStale = true;
    laterVersion.invalidate();
    images.invalidate();
  }

  // A guide is never in the feed, so nothing says that it has changed.
  const poll = setInterval(() => {
    if (!panel.visible || !vscode.window.state.focused) return;
    invalidate();
    redraw();
  }, POLL_MS);

  return {
    async load(place) {
      if (address === undefined) return MISSING_GUIDE_MESSAGE;
      if (isStale) {
        // The hub's copy is kept while the hub is offline, so that Go Back works.
        const reloading = loadLinkedGuide(projects, address);
        loaded = await (loaded === undefined ? reloading : reloading.catch(onHubError(() => loaded, 'unreachable')));
        isStale = false;
      }
      const found = loaded;
      if (found === undefined) return MISSING_GUIDE_MESSAGE;

      const { guide, pages, access, page, targets, citable } = found;
      const { source, project: origin, path, isLocal } = address;
      const later = await laterVersion.get(() => findLaterVersion(guide, pages, access).catch(() => undefined));
      const line = place?.line;
      const findImage =
        isLocal || !mayHaveImage(guide.document) ? undefined : await images.load(access, { project: origin, path });
      const links = { paths: toPathLinks(targets, page), findCited: createMentionFinder(citable, page), findImage };
      const article = layOutGuide(guide, links, {
        line,
        sourceUrl: findSourceUrl(guide, pages),
        editHref: isLocal ? toFileHref({ source, origin, path, line: line ?? 1 }) : undefined,
        later: later && { guide: later, href: buildGuideHref({ ...address, title: later.title, isLocal: false }) },
      });
      return { article, markdown: guide.document };
    },
    invalidate,
    subscriptions: [new vscode.Disposable(() => clearInterval(poll))],
  };
}

export const provideGuidePages = (projects: WorkspaceProjects, dist: vscode.Uri): vscode.Disposable =>
  providePages({
    editor: GUIDE_PAGE_EDITOR,
    noun: 'guide',
    commands: PAGE_COMMANDS,
    dist,
    createLoader: (page) => createGuideLoader(projects, page),
  });
