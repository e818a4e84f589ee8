/** The MCP tools that search and read entries and guides. */
import type { RequestedGuide } from '../../core/agent/guide-results';
import { orderByPrecedence } from '../../core/agent/precedence';
import type { READ_INPUT, SEARCH_INPUT } from '../../core/agent/tool-definitions';
import { formatFullEntries, formatHitList, formatNothingFound, NO_SUCH_ENTRY } from '../../core/agent/tool-results';
import { HubError, onHubError } from '../../core/base/errors';
import { type Catalog, checkProjectName } from '../../core/client/catalog/catalog';
import { getRequestedVersion } from '../../core/machine/lookup/find-entry';
import { HubGuideSearch } from '../../core/client/catalog/hub-guides';
import { type QueryAccess, readQueryAccess } from '../../core/client/catalog/query-access';
import { resolveTitles } from '../../core/client/catalog/reference-titles';
import { AGENT_POLICY } from '../../core/client/operations/change';
import { isRuleReference } from '../../core/entry/rule-id';
import { parseGuideReference } from '../../core/guides/guide';
import { insertGuideHits, listEntryHits, type MixedHit } from '../../core/search/guide-hits';
import { parseQuery } from '../../core/search/search';
import type { EntryView } from '../../core/view/entry-view';
import type { KnowledgeBase } from './knowledge-base';
import { searchByPath } from './path-search';
import type { ToolArgs } from './register-tool';
import { parseAgentSearch } from '../../core/machine/lookup/agent-search';
import { describeExpiredDrafts } from '../../core/search/expired-drafts';

/** The minimum number of results to fetch, so that a local entry is found even if many others match better. */
const MIN_CANDIDATES = 30;

const readAccess = ({ reader, options }: Catalog): Promise<QueryAccess | undefined> =>
  readQueryAccess(reader, options.env, 'agent-guide-search');

export async function runSearchTool(
  { folder, ...args }: ToolArgs<typeof SEARCH_INPUT>,
  knowledgeBase: KnowledgeBase,
): Promise<string> {
  const { catalog, freshnessNote: syncNote, isOffline } = await knowledgeBase.openWithGuides(folder);
  const search = parseAgentSearch(args);
  const { query, project, limit, isGuidesOnly = false } = search;
  const entryQuery = { ...search, limit: Math.max(limit, MIN_CANDIDATES) };
  const pathResult = isGuidesOnly ? { hits: [], note: '' } : await searchByPath(catalog, query, entryQuery);
  const fileHits = pathResult.hits.slice(0, limit);
  const access = await readAccess(catalog);
  const hubGuides = access && new HubGuideSearch(access, { text: query, isOffline });
  const isNew = ({ entry }: MixedHit<EntryView>): boolean =>
    !fileHits.some((hit) => hit.entry.id === entry.id && hit.entry.origin === entry.origin);
  let expiredCount = 0;
  const ranked = (
    await catalog.searchWithGuides(parseQuery(query), entryQuery, {
      rules: 'in effect',
      hubGuides,
      onExpiredDrafts: (count) => (expiredCount = count),
    })
  ).filter(isNew);
  const freshnessNote = [describeExpiredDrafts(expiredCount), pathResult.note + syncNote, hubGuides?.notice]
    .join(' ')
    .trim();
  const wordLimit = limit - fileHits.length;
  const entryHits = orderByPrecedence(listEntryHits(ranked), wordLimit);
  const hits = [...fileHits, ...insertGuideHits(entryHits, ranked.slice(0, wordLimit))];
  const isReordered = new Set(entryHits.map(({ entry }) => entry.source === 'hub')).size > 1;
  const firstLabel = fileHits.length > 0 ? 'those about this file' : isReordered ? "this project's" : undefined;
  const orderLabel = `${firstLabel === undefined ? '' : `${firstLabel} first, then `}most relevant first`;
  if (hits.length > 0) return `${formatHitList(hits, orderLabel)}\n\n${freshnessNote}`;
  const projectWarning =
    project === undefined || hubGuides?.mayHaveGuides === true ? undefined : await checkProjectName(catalog, project);
  return `${formatNothingFound(projectWarning)} ${freshnessNote}`;
}

export async function runReadTool(
  { ids, folder }: ToolArgs<typeof READ_INPUT>,
  knowledgeBase: KnowledgeBase,
): Promise<string> {
  const { catalog, connectionProblem } = await knowledgeBase.openWithGuides(folder);
  const ruleQuery = { types: ['convention'], kind: 'rule' } as const;
  const rules = ids.some(isRuleReference) ? (await catalog.list(ruleQuery, 'in effect')).entries : [];
  const findRule = (id: string) => rules.find((entry) => entry.rule !== undefined && (entry.name ?? entry.id) === id);
  // The rule in effect takes precedence over its copy on the hub.
  const otherIds = ids.filter((id) => findRule(id) === undefined);
  const results = await catalog.get(otherIds, AGENT_POLICY);
  const entriesByPosition = ids.map((id) => {
    const found = results[otherIds.indexOf(id)];
    return findRule(id) ?? (found && getRequestedVersion(id, found));
  });
  const foundEntries = entriesByPosition.flatMap((entry) => entry ?? []);
  const guides: RequestedGuide[] = [];
  const missingIds: string[] = [];
  const problems: string[] = [];
  for (const id of ids.filter((_, index) => entriesByPosition[index] === undefined)) {
    const guide = await catalog
      .getGuide(id, () => readAccess(catalog))
      .catch(onHubError(({ message }) => void problems.push(message)));
    if (guide === undefined) missingIds.push(id);
    else guides.push({ ...guide, line: parseGuideReference(id).line });
  }
  const [problem] = problems;
  if (missingIds.length === ids.length && problem !== undefined) throw new HubError('bad_data', problem);
  if (missingIds.length === ids.length)
    throw new HubError('bad_data', [NO_SUCH_ENTRY, connectionProblem].join(' ').trimEnd());
  const text = formatFullEntries([...(await resolveTitles(catalog, foundEntries)), ...guides], missingIds);
  return problem === undefined ? text : `${text}\n\n${problem}`;
}
