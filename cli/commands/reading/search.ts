/** `ctx search`: searches local and received entries, and guides. */

import type { Command } from 'commander';
import { HubError } from '../../../core/base/errors';
import { checkProjectName } from '../../../core/client/catalog/catalog';
import { HubGuideSearch } from '../../../core/client/catalog/hub-guides';
import { requireSearchScope } from '../../../core/client/setup/reader-project';
import { ENTRY_KINDS } from '../../../core/model/entry/entry-kind';
import { describeCorrections } from '../../../core/model/entry/search-corrections';
import { describeExcludingFilters } from '../../../core/reading/search/excluding-filters';
import { describeExpiredDrafts } from '../../../core/reading/search/expired-drafts';
import { parseAllWordsQuery, parseQuery } from '../../../core/reading/search/search';
import { describeWeakMatch } from '../../../core/reading/search/weak-match';
import { allowsGuides } from '../../../core/reading/view/entry-query';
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
} from '../../common/entry-options';
import { createOncePrinter, createProgressPrinter, openCatalog } from '../../common/open-catalog';
import { addCommand, formatJsonOutput, pluralize, sanitizeLine } from '../../common/output';
import { requestQueryAccess } from '../../common/query-consent';
import { isBackingOff, syncBeforeRead, warnIfNeverConnected } from '../../common/sync-before-read';
import { getTerminalStyle, wrapParts } from '../../common/terminal-style';
import type { CommandContext } from '../common/command-context';
import { SUMMARIES } from '../common/summaries';
import { syncAndFindSimilar } from './search-by-meaning';
import { toSearchJson } from './search-json';
import { formatResults } from './search-text';

interface SearchOptions extends BrowseOptions, FilterOptions {
  readonly type?: string;
  readonly allWords?: boolean;
}

/** Programs get a longer list than people. */
const JSON_LIMIT = 20;

async function runSearch(text: string, options: SearchOptions, context: CommandContext): Promise<void> {
  const { io } = context;
  if (text.trim() === '') throw new HubError('usage', 'Search for at least one word.');
  const type = options.type === undefined ? undefined : parseResultKind(options.type);
  const isGuidesOnly = type === 'guide';
  const kind = isGuidesOnly ? undefined : type;
  if (text.trim() === '*' && isGuidesOnly)
    throw new HubError('usage', 'Search guides for at least one word. To count them by folder, run "ctx doctor".');
  if (text.trim() === '*') return (await import('./list-and-show')).runList(kind, options, context);

  const rankedLimit = options.json === true ? JSON_LIMIT : undefined;
  const defaultLimit = options.allWords === true ? Infinity : rankedLimit;
  const { limit = defaultLimit, ...filters } = parseEntryQuery(kind, options);
  const query = { ...filters, kind: toKindFilter(kind, options), limit, isGuidesOnly, includesRecords: true };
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
  const catalog = await openCatalog(paths, io, {
    reader,
    needsLineNumbers: options.json === true,
    onWarning,
    onProgress: createProgressPrinter(io),
  });

  const words = options.allWords === true ? parseAllWordsQuery(text) : parseQuery(text);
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
  const answer = await catalog.answer(words, query, { rules, hubGuides, meaning: similar && { text, similar } });

  const meaningNotice = hubGuides === undefined ? notice : hubGuides.getSemanticNotice(notice);
  if (meaningNotice !== undefined) io.stderr(`ctx: warning: ${meaningNotice}\n`);
  if (hubGuides?.notice !== undefined) onWarning(hubGuides.notice);
  if (noProjectError !== undefined && (await catalog.countGuides()) === 0) throw noProjectError;

  const { results, notices } = answer;
  const wantsOnlyOthers = source === 'hub' || projectFilter !== undefined;
  if (source !== 'local' && projectFilter !== catalog.project && (results.length === 0 || wantsOnlyOthers))
    await warnIfNeverConnected(paths, io);
  const projectWarning =
    results.length === 0 && projectFilter !== undefined && hubGuides?.mayHaveGuides !== true
      ? await checkProjectName(catalog, projectFilter)
      : undefined;
  if (projectWarning !== undefined) onWarning(projectWarning);

  if (options.json === true) {
    const searchKeywords = () =>
      catalog.answer({ ...words, words: [] }, query, { rules, hubGuides, isKeywordsOnly: true });
    io.stdout(formatJsonOutput('entries', await toSearchJson(answer, searchKeywords)));
    return;
  }

  const texts = await formatResults(catalog, results, query, io);
  for (const note of [describeWeakMatch(notices.missingWords), describeCorrections([notices])])
    if (note) io.stderr(`${wrapParts([[sanitizeLine(note)]], getTerminalStyle(io)).join('\n')}\n`);
  io.stdout(texts.join(''));

  const projectSuffix = projectFilter === undefined ? '' : ` in the project "${sanitizeLine(projectFilter)}"`;
  const reason = describeExcludingFilters(notices.excludingFilters) ?? 'Try synonyms or technology names.';
  const advice = projectWarning === undefined ? ` ${reason}` : '';
  if (results.length === 0) io.stderr(`Nothing found${projectSuffix}.${advice}\n`);
  else if (answer.hasMore || texts.length < results.length)
    io.stderr(
      `${io.stdoutIsTty ? '\n' : ''}Showing the top ${pluralize(texts.length, 'result')}. Raise --limit to see more.\n`,
    );
  const expiredNote = describeExpiredDrafts(notices.expiredDrafts);
  if (expiredNote !== undefined) io.stderr(`${expiredNote} To search all drafts, add --status draft.\n`);
  if (results.length === 0 && hint !== undefined) io.stderr(`${hint}\n`);
}

const HELP = `
Searches entries, ADRs and guides, such as READMEs and docs/.

A result matches if it contains any of the words, so adding synonyms and
technology names helps. Very common words are ignored. A word that matches
nothing is completed or respelled.

An exact title, an ID or a number such as ADR-12 comes first. Results show what
was decided and the best passage. Text in "double quotes" must match exactly.

If the hub offers semantic search, results include entries and guides that use
other words. See "ctx connection semantic-search --help". For other projects'
guides, see "ctx connection guide-search --help".

Examples:
  $ ctx search how do we store dates and time zones
  $ ctx search 'retry "rate limit" backoff' --type learning --since 90d`;

export function addTo(program: Command, context: CommandContext): void {
  const command = addSourceOptions(addCommand(program, 'search', SUMMARIES.search, HELP));
  addFilterOptions(
    addStageOptions(command),
    'Maximum number of results (default: 20; without --json, only the best five or fewer; unlimited with --all-words)',
  )
    .argument('<words...>', 'Words or a question to search for')
    .option('--type <type>', `Only this type: ${ENTRY_KINDS.join(', ')}, guide`)
    .option('--all-words', 'Only entries that contain every search word, even as part of a longer word')
    .action((words: string[], options: SearchOptions) => runSearch(words.join(' '), options, context));
}
