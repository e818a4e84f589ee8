/** Gets the guides for a request from the web UI or `/mcp`. */
import { HubError } from '../../core/base/errors';
import { escapeInvisible, toTitleLine } from '../../core/entry/untrusted-text';
import { parseGuideId } from '../../core/agent/guide-results';
import { countWantedCandidates } from '../../core/search/answer';
import { compareStrings } from '../../core/markdown/fields';
import { describeUnsearched, type GuideReadRequest } from '../../core/protocol/guide-search';
import type { GuideDetail, ProjectHome } from '../../core/protocol/web-api';
import type { FoundGuides } from '../guides/guide-index';
import type { ReadableGuides } from '../guides/readable-guides';
import type { GuideLookup } from './entry-index';
import { allowsGuides, type EntryQuery } from '../../core/view/entry-query';

export async function findGuides(
  text: string,
  query: EntryQuery,
  readable: ReadableGuides,
): Promise<FoundGuides | undefined> {
  const { project } = query;
  const limit = countWantedCandidates(query);
  if (text.trim() === '' || !allowsGuides(query)) return undefined;
  return readable.search({
    query: text,
    limit,
    abridge: true,
    projects: project === undefined ? undefined : [project],
  });
}

export async function lookUpGuide(id: string, readable: ReadableGuides): Promise<GuideLookup> {
  const { name, ...place } = parseGuideId(id);
  const [project = '', ...segments] = name.split('/');
  const { guide, unsearched } = await readable.read({ project: project.toLowerCase(), path: segments.join('/') });
  return { guide: guide && { ...guide, ...place }, unsearched };
}

export async function listProjectGuides(
  project: string,
  readable: ReadableGuides,
): Promise<Pick<ProjectHome, 'guides' | 'guide_notice'>> {
  const { guides, unsearched } = await readable.list(project);
  if (guides.length === 0) return { guide_notice: describeUnsearched(unsearched) };
  const links = guides.map(({ path, title }) => ({ project, path, title: toTitleLine(title) }));
  return { guides: links.sort((a, b) => compareStrings(a.path, b.path)) };
}

/** @throws HubError `going_away` if this node doesn't have the project's guides */
export async function findGuideDetail(
  request: GuideReadRequest,
  readable: ReadableGuides,
): Promise<GuideDetail | undefined> {
  const { guides = [], guide_notice } = await listProjectGuides(request.project, readable);
  if (guide_notice !== undefined) throw new HubError('going_away', guide_notice);
  const { guide } = await readable.read(request);
  if (guide === undefined) return undefined;
  const { title, document, lineMap } = guide;
  return { ...request, title: toTitleLine(title), document: escapeInvisible(document), line_map: lineMap, guides };
}
