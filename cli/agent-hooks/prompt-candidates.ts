/** Collects what the prompt hook may offer: local entries, rules, guidelines and other projects' entries. */
import path from 'node:path';
import { GUIDELINE_FILES, splitGuidelines } from '../../core/agent/guideline-passages';
import { formatPractice, isOtherProjectConvention } from '../../core/agent/precedence';
import type { PromptCandidate, PromptQuery } from '../../core/agent/prompt-matching';
import { HubError } from '../../core/base/errors';
import { readProjectCache } from '../../core/client/cache/project-cache';
import { resolveReaderProject } from '../../core/client/query/reader-project';
import { loadRuleEntries } from '../../core/client/query/rule-entries';
import { readWorkingTreeFile } from '../../core/client/rules/working-tree';
import { readProjectName } from '../../core/client/state/connection-file';
import { ENTRY_TYPES, entryKey, getTitle } from '../../core/entry/entry';
import { formatNewerVersionTag } from '../../core/entry/share-notes';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import { toSingleLine } from '../../core/entry/untrusted-text';
import { selectFlags } from '../../core/machine/cache-db/flag-queries';
import { selectSearchCandidates } from '../../core/machine/cache-db/queries';
import { isDerivedId } from '../../core/markdown/model';
import { decodeTextFile } from '../../core/rules/base/decode';
import { type CorpusStats, EMPTY_CORPUS_STATS, type Query } from '../../core/search/search';
import { type HookContext, loadCurrentEntries } from './hook-context';

interface Candidate extends PromptCandidate {
  readonly key: string;
  /** Where the agent can read the full text. */
  readonly location: string;
  readonly title: string;
}

/** The maximum number of received entries to consider. There are usually few local entries, so they aren't limited. */
const MAX_CACHED_CANDIDATES = 20;
/** The number of sentences that get their own candidates, because the rest of a long prompt can crowd them out. */
const MAX_SEARCHED_SENTENCES = 2;
const MAX_GUIDELINE_BYTES = 256 * 1024;

/** Reads the project's instruction files, which count as its own word on a subject even if they weren't imported. */
function readGuidelines(root: string): Candidate[] {
  return GUIDELINE_FILES.flatMap((file) => {
    try {
      const bytes = readWorkingTreeFile(root, file, MAX_GUIDELINE_BYTES)?.bytes;
      return splitGuidelines((bytes && decodeTextFile(bytes)) ?? '').map(({ line, content }): Candidate => {
        const location = `${file}:${line}`;
        return { key: location, location, type: 'convention', title: content, content, isGuideline: true };
      });
    } catch (error) {
      if (error instanceof HubError) return [];
      throw error;
    }
  });
}

/** Returns only entries that are current and not flagged, along with the term frequencies of all received entries. */
export async function findPromptCandidates(
  query: PromptQuery,
  context: HookContext,
): Promise<{ readonly entries: readonly Candidate[]; readonly corpusStats: CorpusStats }> {
  const { paths, io, warn } = context;
  const project = await readProjectName(paths, io.env, warn);
  const currentEntries = await loadCurrentEntries(context, ENTRY_TYPES, project);
  const localCandidates = currentEntries.flatMap((entry) => {
    const { id: key, type, file, line, state = 'open', newer_version: newerVersion } = entry;
    const title = formatNewerVersionTag(entry) + entry.title;
    const content = newerVersion?.content === undefined ? entry.content : `${entry.content}\n\n${newerVersion.content}`;
    return state === 'open'
      ? [{ key, type, title, content, location: `${path.relative(paths.root, file)}:${line}` }]
      : [];
  });
  const { entries: ruleEntries, isCopy: isRuleCopy } = await loadRuleEntries(paths.root, project);
  const rules = ruleEntries.map((entry) => ({
    ...entry,
    key: entry.name ?? entry.id,
    location: `${toSingleLine(entry.file)}:${entry.line}  rule`,
  }));
  const cacheResult = await readProjectCache(await resolveReaderProject(paths, io.env), io.env, warn, (sql, view) => {
    const select = (passage: Query) => selectSearchCandidates(sql, passage, { limit: MAX_CACHED_CANDIDATES }, view);
    const { candidates, corpusStats } = select(query);
    const sentenceCandidates = query.sentences
      .toSorted((a, b) => Number(b.isQuestion) - Number(a.isQuestion))
      .slice(0, MAX_SEARCHED_SENTENCES)
      .flatMap((sentence) => select(sentence).candidates);
    const source = new CachedVersions(sql);
    const flags = selectFlags(sql);
    const entries = source.addDraftEdits([...candidates, ...sentenceCandidates]).flatMap((match) => {
      const { entry, newestId } = match;
      const { origin, type } = entry;
      const { stage, number = entry.sequence, content = entry.content } = source.describe(match);
      const key = entryKey(entry);
      const isCurrent = newestId === undefined && stage === 'current';
      if (!isCurrent || flags[key] !== undefined || isRuleCopy(entry)) return [];
      const location = `${number}  ${type}  ${isOtherProjectConvention(entry) ? formatPractice(origin) : origin}`;
      const isImported = [entry.id, entry.supersedes ?? ''].some(isDerivedId);
      return [{ key, location, type, origin, title: getTitle(content), content, isImported }];
    });
    return { entries, corpusStats };
  });
  const sharedCandidates = cacheResult?.entries ?? [];
  const guidelines = sharedCandidates.length === 0 ? [] : readGuidelines(paths.root);
  return {
    entries: [...localCandidates, ...rules, ...guidelines, ...sharedCandidates],
    corpusStats: cacheResult?.corpusStats ?? EMPTY_CORPUS_STATS,
  };
}
