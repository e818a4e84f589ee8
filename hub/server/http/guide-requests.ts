/** Answers the requests for guides that programs send with a token (docs/reference/protocol/wire.md#guides). */

import * as z from 'zod';
import { onHubError } from '../../../core/base/errors';
import type { GuideView } from '../../../core/documents/guides/guide';
import { MAX_GUIDES } from '../../../core/documents/guides/limits';
import {
  type GuideListResponse,
  type GuideReadResponse,
  type GuideSearchRequest,
  type GuideSearchResponse,
  MAX_GUIDE_QUERY_LENGTH,
  MAX_GUIDE_RESPONSE_BYTES,
  MAX_GUIDE_RESULTS,
  PATH_HASH_LENGTH,
  type WireGuide,
} from '../../../core/model/protocol/guide-search';
import { parseWithSchema } from '../../../core/model/protocol/schemas';
import {
  formatKeywordsOnly,
  type SimilarEntries,
  STILL_INDEXING_NOTICE,
} from '../../../core/model/protocol/semantic-search';
import type { ReadableGuides } from '../../guides/readable-guides';
import { SIMILAR_FILTER } from './similar-request';

/** Large enough for the hashes of a checkout's guides, and the names of all mirrors. */
export const MAX_GUIDE_REQUEST_BYTES = 128 * 1024;

export const SEARCH_REQUEST = z.object({
  query: z.string().max(MAX_GUIDE_QUERY_LENGTH),
  all_words: z.boolean().optional(),
  limit: z.int().min(1).max(MAX_GUIDE_RESULTS),
  projects: z.array(z.string()).optional(),
  abridge: z.boolean().optional(),
  checkout: z
    .object({ project: z.string(), path_hashes: z.array(z.string().length(PATH_HASH_LENGTH)).max(MAX_GUIDES) })
    .optional(),
  meaning: z.object({ entries: SIMILAR_FILTER.optional() }).optional(),
});
export const READ_REQUEST = z.object({ project: z.string(), path: z.string() });
export const LIST_REQUEST = z.object({ project: z.string().optional() });

const toWireGuide = ({ project, path, title, document, lineMap, facts, similar, changed }: GuideView): WireGuide => ({
  project,
  path,
  title,
  document,
  line_map: lineMap,
  facts,
  similar,
  changed,
});

/** Returns a value's size as JSON, including the comma or line end that follows it. */
const measureJson = (value: object): number => Buffer.byteLength(JSON.stringify(value)) + 1;

function findSimilarEntries(
  readable: ReadableGuides,
  request: GuideSearchRequest,
): Promise<{ readonly similar?: SimilarEntries | undefined; readonly notice: string | undefined }> {
  return readable.findSimilarEntries(request).then(
    (similar) => ({ similar, notice: similar?.indexing === true ? STILL_INDEXING_NOTICE : undefined }),
    onHubError(({ message }) => ({ notice: formatKeywordsOnly(message) })),
  );
}

export async function answerGuideSearch(readable: ReadableGuides, body: unknown): Promise<GuideSearchResponse> {
  const request = parseWithSchema(SEARCH_REQUEST, body, 'invalid', 'Invalid request');
  const [found, entries] = await Promise.all([readable.search(request), findSimilarEntries(readable, request)]);
  const { terms, documentFrequencies: frequencies, entries: total, length, unsearched } = found;

  const meaning = {
    checkout_similar: found.checkoutSimilarities?.map((similar) => similar ?? null),
    similar_entries: entries.similar,
    meaning_notice: entries.notice ?? found.meaningNotice,
  };
  const response = { terms, guides: [], frequencies, total, length, unsearched, ...meaning };
  const candidates = [...found.termCounts].map(([guide, counts]) => ({
    ...toWireGuide(guide),
    counts,
    abridged: guide.abridged,
  }));

  // Add guides until the response is full. Start from its size without guides, with every optional field present.
  let bytes = measureJson({ ...response, related: found.related && [], partial: true });
  const fits = (guide: WireGuide): boolean => {
    bytes += measureJson(guide);
    return bytes <= MAX_GUIDE_RESPONSE_BYTES;
  };
  const guides = candidates.filter(fits);
  const related = found.related?.map(toWireGuide).filter(fits);
  const partial = guides.length < Math.min(candidates.length, request.limit) || found.partial;
  return { ...response, guides, related, partial };
}

export async function answerGuideRead(readable: ReadableGuides, body: unknown): Promise<GuideReadResponse> {
  const { guide, unsearched, isHeld } = await readable.read(
    parseWithSchema(READ_REQUEST, body, 'invalid', 'Invalid request'),
  );
  const wireGuide = guide && { ...toWireGuide(guide), commit: guide.commit, files_url: guide.filesUrl };
  return { guide: wireGuide ?? null, unsearched, held: isHeld || undefined };
}

export async function answerGuideList(readable: ReadableGuides, body: unknown): Promise<GuideListResponse> {
  const { project } = parseWithSchema(LIST_REQUEST, body, 'invalid', 'Invalid request');
  if (project !== undefined) {
    const { guides, filesUrl, unsearched } = await readable.list(project);
    return { counts: [], guides, files_url: filesUrl, unsearched };
  }

  const counts = await readable.count();
  return {
    counts: [...counts].filter(([, count]) => count !== 0).map(([name, count]) => ({ project: name, count })),
    guides: [],
    unsearched: readable.listProjects().filter((name) => !counts.has(name)),
  };
}
