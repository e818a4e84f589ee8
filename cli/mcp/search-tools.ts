/** The MCP tools that search and read entries and guides. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../core/base/errors';
import { type Catalog, checkProjectName } from '../../core/client/catalog/catalog';
import { findFileEntries } from '../../core/client/catalog/code-links';
import { HubGuideSearch } from '../../core/client/catalog/hub-guides';
import { type QueryAccess, readQueryAccess } from '../../core/client/catalog/query-access';
import { AGENT_POLICY } from '../../core/client/operations/change';
import { readCodeText } from '../../core/client/project/code-file';
import type { RequestedGuide } from '../../core/integrations/agent/guide-results';
import type { READ_INPUT, SEARCH_INPUT } from '../../core/integrations/agent/tool-definitions';
import {
  formatFullEntries,
  formatNothingFound,
  formatSearchAnswer,
  NO_SUCH_ENTRY,
} from '../../core/integrations/agent/tool-results';
import { parseAgentSearch } from '../../core/machine/lookup/agent-search';
import { getRequestedVersion } from '../../core/machine/lookup/find-entry';
import { isRuleReference } from '../../core/model/entry/rule-id';
import { describeLinks } from '../../core/reading/code-links/link-text';
import { parseGuideId, parseSectionReference } from '../../core/reading/page/section-reference';
import { SHORT_ANSWER_RESULTS } from '../../core/reading/search/answer';
import { extractSummary } from '../../core/reading/search/excerpts';
import { describeExcludingFilters } from '../../core/reading/search/excluding-filters';
import { describeExpiredDrafts } from '../../core/reading/search/expired-drafts';
import { listEntryHits, type MixedHit } from '../../core/reading/search/guide-hits';
import { parseQuery } from '../../core/reading/search/search';
import { type EntryQuery, createEntryTest } from '../../core/reading/view/entry-query';
import type { EntryView } from '../../core/reading/view/entry-view';
import { resolveCodeLocation } from '../common/code-location';
import type { KnowledgeBase } from './knowledge-base';
import type { ToolArgs } from './register-tool';

/**
 * The default number of results when the query is a file's path. It is higher than for a text search, because all of
 * these entries apply to the file.
 */
const MAX_FILE_HITS = 8;

const readAccess = ({ reader, options }: Catalog): Promise<QueryAccess | undefined> =>
  readQueryAccess(reader, options.env, 'agent-guide-search');

/** Matches text in double quotes or backticks, such as `"src/app.ts"`, and captures the quote and the text. */
const QUOTED_TEXT = /^(["`])(.*)\1$/;

const NO_RESULT = { hits: [], notice: '' };

/**
 * Gives an agent the answer of `ctx why` when its query is a file's path.
 * @returns no hits unless the query names a file or folder of this project, and a notice if it couldn't be read
 */
async function searchByPath(catalog: Catalog, text: string, query: EntryQuery) {
  const { paths, env } = catalog.options;
  // A single word such as "docs" is a topic, even if a folder has that name.
  const looksLikePath = /[./\\]/.test(text) && !text.includes('\0');
  if (!looksLikePath) return NO_RESULT;

  try {
    const location = await resolveCodeLocation(text.replace(QUOTED_TEXT, '$2'), [paths.root], env);
    if (location.paths.root !== fs.realpathSync.native(paths.root)) return NO_RESULT;

    const { file, lines: range } = location;
    const { lines, problem } = readCodeText(path.join(paths.root, file));
    const { linked } = await findFileEntries(catalog, { file, lines }, range);
    const isMatch = createEntryTest(query, catalog.project);
    const hits = linked
      .filter(({ entry }) => isMatch(entry))
      .map(({ entry, links }) => ({ entry, line: `(${describeLinks(links)}) ${extractSummary(entry.content)}` }));
    return { hits, notice: problem === undefined ? '' : `The file ${problem}, so it wasn't searched for citations. ` };
  } catch (error) {
    if (error instanceof HubError && error.code === 'usage') return NO_RESULT;
    throw error;
  }
}

export async function runSearchTool(
  { folder, ...args }: ToolArgs<typeof SEARCH_INPUT>,
  knowledgeBase: KnowledgeBase,
): Promise<string> {
  const { catalog, freshnessNotice, isOffline } = await knowledgeBase.openWithGuides(folder);
  const { query, ...filters } = parseAgentSearch(args);
  const { project, limit, isGuidesOnly = false } = filters;

  // If the query is a path, the entries that apply to that file come first.
  const pathResult = isGuidesOnly ? NO_RESULT : await searchByPath(catalog, query, filters);
  const fileHits = pathResult.hits.slice(0, limit ?? MAX_FILE_HITS);

  // Fill the remaining room with the results of a text search.
  const access = await readAccess(catalog);
  const hubGuides = access && new HubGuideSearch(access, { text: query, isOffline });
  const answer = await catalog.answer(parseQuery(query), filters, {
    rules: 'in effect',
    hubGuides,
    order: 'precedence',
  });
  const isNew = ({ entry }: MixedHit<EntryView>): boolean =>
    !fileHits.some((hit) => hit.entry.id === entry.id && hit.entry.origin === entry.origin);
  const room = Math.max(0, (limit ?? SHORT_ANSWER_RESULTS) - fileHits.length);
  const results = fileHits.length === 0 ? answer.results : answer.results.filter(isNew).slice(0, room);

  const closingNotices = [
    describeExpiredDrafts(answer.notices.expiredDrafts),
    pathResult.notice + freshnessNotice,
    hubGuides?.getSemanticNotice(),
  ];
  const footer = closingNotices.filter(Boolean).join(' ');
  // This notice goes first, because an agent may stop reading at the first result and must know that the best one may
  // be missing.
  const gapNotice = hubGuides?.notice === undefined ? '' : `${hubGuides.notice}\n\n`;
  if (fileHits.length + results.length === 0) {
    const mayBeUnknownProject = project !== undefined && hubGuides?.mayHaveGuides !== true;
    const projectWarning = mayBeUnknownProject ? await checkProjectName(catalog, project) : undefined;
    const reason = projectWarning ?? describeExcludingFilters(answer.notices.excludingFilters);
    return `${gapNotice}${formatNothingFound(reason)} ${footer}`;
  }

  const shortIds = await catalog.findShortIds(
    [...fileHits, ...listEntryHits<EntryView>(results)].map(({ entry }) => entry),
  );
  const hasMore = answer.hasMore || pathResult.hits.length > fileHits.length;
  const resultText = formatSearchAnswer({ ...answer, results, hasMore }, { shortIds, fileHits });
  return `${gapNotice}${resultText}\n\n${footer}`;
}

/** @returns for each ID, its entry, with the heading that the ID asks for */
async function findEntries(catalog: Catalog, ids: readonly string[]) {
  const ruleQuery = { types: ['convention'], kind: 'rule' } as const;
  const rules = ids.some(isRuleReference) ? (await catalog.list(ruleQuery, 'in effect')).entries : [];
  const findRule = (id: string) => rules.find((entry) => entry.rule !== undefined && (entry.name ?? entry.id) === id);
  const references = ids.map((id) => parseSectionReference(id) ?? { page: id, heading: undefined });

  // The rule in effect takes precedence over its copy on the hub, so look up only the other names.
  const names = references.map(({ page }) => page).filter((name) => findRule(name) === undefined);
  const results = await catalog.get(names, AGENT_POLICY);
  return references.map(({ page, heading }) => {
    const result = results[names.indexOf(page)];
    const entry = findRule(page) ?? (result && getRequestedVersion(page, result));
    return entry && { ...entry, heading };
  });
}

export async function runReadTool(
  { ids, folder }: ToolArgs<typeof READ_INPUT>,
  knowledgeBase: KnowledgeBase,
): Promise<string> {
  const { catalog, connectionProblem } = await knowledgeBase.openWithGuides(folder);
  const entriesByPosition = await findEntries(catalog, ids);
  const foundEntries = entriesByPosition.filter((entry) => entry !== undefined);

  // An ID that isn't an entry's may be a guide's.
  const guides: RequestedGuide[] = [];
  const missingIds: string[] = [];
  const problems: string[] = [];
  for (const id of ids.filter((_, index) => entriesByPosition[index] === undefined)) {
    const { name, ...place } = parseGuideId(id);
    const guide = await catalog
      .getGuide(name, () => readAccess(catalog))
      .catch(onHubError(({ message }) => void problems.push(message)));
    if (guide === undefined) missingIds.push(id);
    else guides.push({ ...guide, ...place });
  }

  const [problem] = problems;
  if (missingIds.length === ids.length) {
    throw new HubError('bad_data', problem ?? [NO_SUCH_ENTRY, connectionProblem].join(' ').trimEnd());
  }
  const entries = [];
  for (const entry of await catalog.resolveTitles(foundEntries))
    entries.push({ ...entry, replies: (await catalog.loadConversation(entry)).replies });
  const text = formatFullEntries([...entries, ...guides], missingIds);
  return problem === undefined ? text : `${text}\n\n${problem}`;
}
