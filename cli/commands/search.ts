/** `ctx search`: searches local and received entries, and guides. */
import type { Command } from 'commander';
import { requireSearchScope } from '../../core/client/setup/reader-project';
import { entryKey } from '../../core/entry/entry';
import { ENTRY_KINDS } from '../../core/entry/entry-kind';
import { HubError } from '../../core/base/errors';
import { describeCorrections, listCorrections } from '../../core/entry/search-corrections';
import { type Hit, parseAllWordsQuery, parseQuery } from '../../core/search/search';
import {
  addFilterOptions,
  addSourceOptions,
  addStageOptions,
  type BrowseOptions,
  type FilterOptions,
  parseResultKind,
  toKindFilter,
  parseEntryQuery,
  toRuleMode,
} from '../common/entry-options';
import { formatEntryRows } from '../common/entry-output';
import { getTerminalStyle, wrapParts } from '../common/terminal-style';
import { isBackingOff, syncBeforeRead, warnIfNeverConnected } from '../common/sync-before-read';
import { addCommand, formatJsonOutput, pluralize, sanitizeLine } from '../common/output';
import type { CommandContext } from './command-context';
import { syncAndFindSimilar } from './search-by-meaning';
import { SUMMARIES } from './summaries';
import { checkProjectName } from '../../core/client/catalog/catalog';
import { toEntryJson } from '../../core/view/entry-json';
import type { EntryView } from '../../core/view/entry-view';
import { createOncePrinter, createProgressPrinter, openCatalog } from '../common/open-catalog';
import { findBestLine } from '../../core/search/snippet';
import { describeWeakMatch, findMissingWords } from '../../core/search/weak-match';
import { formatResults } from './search-text';
import { isGuideHit, listEntryHits, type MixedHit } from '../../core/search/guide-hits';
import { findGuidePassage } from '../../core/search/guide-passage';
import { allowsGuides } from '../../core/view/entry-query';
import { HubGuideSearch } from '../../core/client/catalog/hub-guides';
import { requestQueryAccess } from '../common/query-consent';
import { describeExpiredDrafts } from '../../core/search/expired-drafts';

interface SearchOptions extends BrowseOptions, FilterOptions {
  readonly type?: string;
  readonly allWords?: boolean;
}

/** The default number of results. Refining the query works better than reading a longer list. */
const DEFAULT_LIMIT = 20;

const isKeywordMatch = ({ via }: Hit<EntryView>): boolean => via === undefined;

/** Returns the keyword matches whose places other results took. A program that reads only `entries` still needs them. */
function findDisplacedHits(hits: readonly Hit<EntryView>[], keywordHits: readonly Hit<EntryView>[]) {
  const getKey = ({ entry: { origin = '', id } }: Hit<EntryView>): string => entryKey({ origin, id });
  const shownKeys = new Set(hits.map(getKey));
  const displacedCount = hits.length - hits.filter(isKeywordMatch).length;
  return keywordHits.filter((hit) => !shownKeys.has(getKey(hit))).slice(0, displacedCount);
}

function toGuidesJson(shownHits: readonly MixedHit<EntryView>[]) {
  return shownHits.flatMap((hit, index) => {
    if (!isGuideHit(hit)) return [];
    const { project, path, title } = hit.entry;
    const { line, passage } = findGuidePassage(hit, index);
    return { project, path, title, line, passage, position: index + 1 };
  });
}

/**
 * Keeps `entries` to the keyword matches and their scores, which is what released versions put there.
 * @param shownHits the list that people see
 */
function toSearchJson(hits: readonly Hit<EntryView>[], shownHits: readonly MixedHit<EntryView>[]) {
  const toJson = (hit: Hit<EntryView>, score: number) => ({
    ...toEntryJson(hit.entry),
    score: Number(score.toFixed(3)),
    match: findBestLine(hit),
  });
  const entries = hits.filter(isKeywordMatch).map((hit) => toJson(hit, hit.keywordScore ?? hit.score));
  if (hits.some(({ keywordScore }) => keywordScore !== undefined)) entries.sort((a, b) => b.score - a.score);
  const missingWords = findMissingWords(shownHits);
  return {
    entries,
    related: hits.filter(({ via }) => via !== undefined).map((hit) => ({ ...toJson(hit, hit.score), via: hit.via })),
    order: hits.map(({ entry }) => entry.name ?? entry.id),
    guides: toGuidesJson(shownHits),
    corrections: listCorrections([...shownHits, ...hits]),
    ...(missingWords && { weak: true, missing_words: missingWords }),
  };
}

async function runSearch(text: string, options: SearchOptions, context: CommandContext): Promise<void> {
  const { io } = context;
  if (text.trim() === '') throw new HubError('usage', 'Search for at least one word.');
  const type = options.type === undefined ? undefined : parseResultKind(options.type);
  const isGuidesOnly = type === 'guide';
  const kind = isGuidesOnly ? undefined : type;
  if (text.trim() === '*' && isGuidesOnly)
    throw new HubError('usage', 'Search guides for at least one word. To count them by folder, run "ctx doctor".');
  if (text.trim() === '*') return (await import('./list-and-show')).runList(kind, options, context);
  const defaultLimit = options.allWords === true ? Infinity : DEFAULT_LIMIT;
  const { limit = defaultLimit, ...filters } = parseEntryQuery(kind, options);
  // Fetch one extra result to find out whether there are more.
  const query = { ...filters, kind: toKindFilter(kind, options), limit: limit + 1, isGuidesOnly };
  const { project: projectFilter, source } = query;
  const onWarning = createOncePrinter(io);
  if (isGuidesOnly && !allowsGuides(query))
    onWarning('Guides have no date, status or author, so none meets this filter.');
  const { paths, noProjectError } = await requireSearchScope(io.cwd, io.env, onWarning);
  const sync = async () => (source === 'local' ? paths : syncBeforeRead(paths, io));
  const [reader, { similar, notice, hint }] =
    source !== 'local' && options.allWords !== true && !isGuidesOnly
      ? await syncAndFindSimilar(paths, { text, query, flags: options }, io, sync)
      : [await sync(), {}];
  if (notice !== undefined) io.stderr(`ctx: warning: ${notice}\n`);
  const catalog = await openCatalog(paths, io, {
    reader,
    needsLineNumbers: options.json === true,
    onWarning,
    onProgress: createProgressPrinter(io),
  });
  if (noProjectError !== undefined && (await catalog.countGuides()) === 0) throw noProjectError;
  const words = (options.allWords === true ? parseAllWordsQuery : parseQuery)(text);
  const rules = toRuleMode(query);
  const access =
    source !== 'local' && allowsGuides(query)
      ? await requestQueryAccess(reader, 'guide-search', options, io)
      : undefined;
  const hubGuides =
    access &&
    new HubGuideSearch(access, {
      text,
      isAllWords: options.allWords,
      isOffline: isBackingOff(io.env, access.connection),
    });
  let expiredCount = 0;
  const allHits = await catalog.searchWithGuides(words, query, {
    rules,
    hubGuides,
    meaning: similar && { text, similar },
    onExpiredDrafts: (count) => (expiredCount = count),
  });
  if (hubGuides?.notice !== undefined) onWarning(hubGuides.notice);
  const hits = allHits.slice(0, limit);
  const wantsOnlyOthers = source === 'hub' || projectFilter !== undefined;
  if (source !== 'local' && projectFilter !== catalog.project && (hits.length === 0 || wantsOnlyOthers))
    await warnIfNeverConnected(paths, io);
  const projectWarning =
    hits.length === 0 && projectFilter !== undefined && hubGuides?.mayHaveGuides !== true
      ? await checkProjectName(catalog, projectFilter)
      : undefined;
  if (projectWarning !== undefined) onWarning(projectWarning);
  if (options.json === true) {
    const entryHits = listEntryHits(allHits).slice(0, limit);
    const hasDisplaced = listEntryHits(allHits).length > limit && !entryHits.every(isKeywordMatch);
    const keywordHits = hasDisplaced
      ? await catalog.searchWithGuides({ ...words, words: [] }, query, { rules, hubGuides })
      : [];
    const displacedHits = findDisplacedHits(entryHits, listEntryHits(keywordHits));
    const fields = toSearchJson([...entryHits, ...displacedHits], hits);
    io.stdout(formatJsonOutput('entries', { ...fields, ...(expiredCount > 0 && { expired_drafts: expiredCount }) }));
    return;
  }
  const hitEntries = listEntryHits(hits).map(({ entry }) => entry);
  const lines = await formatEntryRows(catalog, hitEntries, query, io);
  const fitsScreen = io.stdoutIsTty && options.limit === undefined && options.allWords !== true;
  const results = formatResults(
    hits,
    lines,
    getTerminalStyle(io),
    fitsScreen && io.stdoutRows !== 0 ? io.stdoutRows : undefined,
  );
  for (const note of [describeWeakMatch(hits), describeCorrections(hits)])
    if (note) io.stderr(`${wrapParts([[sanitizeLine(note)]], getTerminalStyle(io)).join('\n')}\n`);
  io.stdout(results.join(''));
  const projectSuffix = projectFilter === undefined ? '' : ` in the project "${sanitizeLine(projectFilter)}"`;
  const advice = projectWarning === undefined ? ' Try synonyms or technology names.' : '';
  if (hits.length === 0) io.stderr(`Nothing found${projectSuffix}.${advice}\n`);
  else if (allHits.length > results.length)
    io.stderr(`Showing the top ${pluralize(results.length, 'result')}. Raise --limit to see more.\n`);
  const expiredNote = describeExpiredDrafts(expiredCount);
  if (expiredNote !== undefined) io.stderr(`${expiredNote} To search all drafts, add --status draft.\n`);
  if (hits.length === 0 && hint !== undefined) io.stderr(`${hint}\n`);
}

const HELP = `
Searches entries, decision records and guides, such as READMEs and docs/.

A result matches if it contains any of the words, so adding synonyms and
technology names helps. Very common words are ignored. A word that matches
nothing is completed or respelled.

An exact title or a number such as ADR-12 comes first. Results show what was
decided and the best passage. Text in "double quotes" must match exactly.

If the hub offers semantic search, results include related entries that use
other words. See "ctx connection semantic-search --help". For other projects'
guides, see "ctx connection guide-search --help".

Examples:
  $ ctx search how do we store dates and time zones
  $ ctx search 'retry "rate limit" backoff' --type learning --since 90d`;

export function addTo(program: Command, context: CommandContext): void {
  const command = addSourceOptions(addCommand(program, 'search', SUMMARIES.search, HELP));
  addFilterOptions(
    addStageOptions(command),
    'Maximum number of results (default: 20; one screen in a terminal; unlimited with --all-words)',
  )
    .argument('<words...>', 'Words or a question to search for')
    .option('--type <type>', `Only this type: ${ENTRY_KINDS.join(', ')}, guide`)
    .option('--all-words', 'Only entries that contain every search word, even as part of a longer word')
    .action((words: string[], options: SearchOptions) => runSearch(words.join(' '), options, context));
}
