/** Gets the guides for a request from the web UI or `/mcp`. */

import { HubError, onHubError } from '../../core/base/errors';
import { type GuideView, type ProjectPages, NO_PAGES } from '../../core/documents/guides/guide';
import { withOverdue } from '../../core/documents/guides/guide-facts';
import { findWrapper, listFoldersAbove } from '../../core/documents/guides/guide-folders';
import { compareStrings } from '../../core/model/context-files/fields';
import { toCodeHostUrl } from '../../core/model/context-files/linked-paths';
import { escapeInvisible, toTitleLine } from '../../core/model/entry/untrusted-text';
import { describeUnsearched, type GuideReadRequest } from '../../core/model/protocol/guide-search';
import {
  type EntryList,
  type GuideDetail,
  type GuideLink,
  type GuideRow,
  MAX_SEARCH_RESULTS,
  type ProjectHome,
  type TextTargets,
  type WebQuery,
} from '../../core/model/protocol/web-api';
import { parseGuideId } from '../../core/reading/page/section-reference';
import { countWantedCandidates } from '../../core/reading/search/answer';
import type { Meaning } from '../../core/reading/search/meaning';
import { allowsGuides, type EntryQuery } from '../../core/reading/view/entry-query';
import type { FoundGuides } from '../guides/guide-index';
import type { ReadableGuides } from '../guides/readable-guides';
import type { GuideLookup } from './entry-index';
import { countGuides } from './guide-rows';
import { OVERVIEW_ROWS } from './index-queries';
import { toEntryQuery, withAnyKind, withAnyProject } from './web-query';

export async function findGuides(
  text: string,
  query: EntryQuery,
  readable: ReadableGuides,
  meaning?: Meaning,
): Promise<FoundGuides | undefined> {
  const { project } = query;
  const limit = countWantedCandidates(query);
  if (text.trim() === '' || !allowsGuides(query)) return undefined;
  return readable.search({
    query: text,
    limit,
    abridge: true,
    meaning: meaning && {},
    projects: project === undefined ? undefined : [project],
  });
}

export async function lookUpGuide(id: string, readable: ReadableGuides): Promise<GuideLookup> {
  const { name, ...place } = parseGuideId(id);
  const [project = '', ...segments] = name.split('/');
  const { guide, ...coverage } = await readable.read({ project: project.toLowerCase(), path: segments.join('/') });
  return { guide: guide && { ...guide, ...place }, ...coverage };
}

type GuideFields = Pick<EntryList, 'guides' | 'guide_total' | 'guide_all' | 'guide_projects' | 'guide_notice'>;

async function listRecentGuides({ project, after }: WebQuery, readable: ReadableGuides): Promise<EntryList['guides']> {
  const guides = await readable.listRecent(project, after + OVERVIEW_ROWS);
  return guides.slice(after).map(({ title, ...guide }, index) => ({
    ...withOverdue(guide, new Date()),
    position: after + index + 1,
    line: 0,
    title: [toTitleLine(title)],
    passage: [''],
  }));
}

/**
 * Adds the guide fields that the search itself doesn't yield: the total count, the counts for projects other than the
 * selected one, and the list of recent guides if there is no search text.
 */
export async function describeListGuides(
  query: WebQuery,
  list: GuideFields,
  readable: ReadableGuides,
): Promise<GuideFields> {
  const { q, project } = query;
  const countsByProject = await readable.count();
  const isSelected = (name: string): boolean => project === undefined || name === project;
  const missing = readable.listProjects().filter((name) => isSelected(name) && !countsByProject.has(name));
  const gaps = query.guides === 'only' ? { guide_notice: describeUnsearched(missing) } : {};
  const counts = [...countsByProject].filter(([, count]) => count > 0);
  if (counts.length === 0) return gaps;

  const sum = (rows: typeof counts): number => rows.reduce((total, [, count]) => total + count, 0);
  const all = { ...gaps, guide_all: sum(counts) };
  const filters = withAnyKind(toEntryQuery(query));
  if (!allowsGuides(filters)) return all;

  if (q.trim() === '') {
    const guides = query.guides === 'only' ? await listRecentGuides(query, readable) : undefined;
    const total = sum(counts.filter(([name]) => isSelected(name)));
    return { ...all, guides, guide_total: total, guide_projects: counts };
  }

  if (project === undefined) return all;
  const found = await findGuides(q, { ...withAnyProject(filters), limit: MAX_SEARCH_RESULTS }, readable);
  const others = countGuides(found).guide_projects?.filter(([name]) => name !== project) ?? [];
  return { ...all, guide_projects: [...(list.guide_projects ?? []), ...others] };
}

/** Adds each guide's place in its project's tree. */
export async function addFolders(rows: readonly GuideRow[], readable: ReadableGuides): Promise<GuideRow[]> {
  const readTree = async (project: string) => {
    // Without the list, a result still has the folders in its own path.
    const { guides } = await readable.list(project).catch(onHubError(() => NO_PAGES));
    return [project, { guides, wrapper: findWrapper(guides) }] as const;
  };
  const projects = new Set(rows.map(({ project }) => project));
  const trees = new Map(await Promise.all(Array.from(projects, readTree)));
  return rows.map((row) => {
    const { guides = [], wrapper } = trees.get(row.project) ?? {};
    return { ...row, folders: listFoldersAbove(row.path, guides, wrapper) };
  });
}

const toGuideLinks = (project: string, { guides }: ProjectPages): GuideLink[] =>
  guides
    .map(({ path, title, deprecated }) => ({ project, path, title: toTitleLine(title), deprecated }))
    .sort((a, b) => compareStrings(a.path, b.path));

export async function listProjectGuides(
  project: string,
  readable: ReadableGuides,
): Promise<Pick<ProjectHome, 'guides' | 'guide_notice'>> {
  // A project's page still shows its entries if its guides can't be listed.
  const list = await readable.list(project).catch(onHubError(() => ({ ...NO_PAGES, unsearched: [project] })));
  return list.guides.length === 0
    ? { guide_notice: describeUnsearched(list.unsearched) }
    : { guides: toGuideLinks(project, list) };
}

/**
 * @returns `held` if the guide awaits an operator
 * @throws HubError `going_away` if this node doesn't have the project's guides
 */
export async function findGuideDetail(
  { project, path, hasList }: GuideReadRequest & { readonly hasList: boolean },
  readable: ReadableGuides,
  findTargets: (guide: GuideView, pages: ProjectPages) => Promise<TextTargets>,
): Promise<GuideDetail | 'held' | undefined> {
  const { guide, unsearched, isHeld } = await readable.read({ project, path });
  const notice = describeUnsearched(unsearched);
  if (notice !== undefined) throw new HubError('going_away', notice);
  if (guide === undefined) return isHeld ? 'held' : undefined;

  const { title, lineMap, changed, facts, filesUrl } = guide;
  const document = escapeInvisible(guide.document);
  const pages = await readable.list(project);
  const targets = await findTargets({ ...guide, document }, pages);
  // The index of entries may have taken a while, and an operator may have redacted the guide since.
  if ((await readable.read({ project, path })).guide === undefined) return undefined;

  return {
    project,
    path,
    title: toTitleLine(title),
    document,
    line_map: lineMap,
    changed,
    facts,
    folders: listFoldersAbove(path, pages.guides),
    source_url: filesUrl && toCodeHostUrl(filesUrl, { path }),
    ...targets,
    guides: hasList ? toGuideLinks(project, pages) : undefined,
  };
}
