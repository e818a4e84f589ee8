/** Chooses what the prompt hook offers from local entries, rules, guidelines and other projects' entries. */

import path from 'node:path';
import { decodeTextFile } from '../../core/base/decode';
import { HubError } from '../../core/base/errors';
import type { Catalog } from '../../core/client/catalog/catalog';
import { readWorkingTreeFile } from '../../core/client/rules/working-tree';
import { resolveReaderProject } from '../../core/client/setup/reader-project';
import { GUIDELINE_FILES, splitGuidelines } from '../../core/integrations/agent/guideline-passages';
import { formatPractice, isOtherProjectConvention } from '../../core/integrations/agent/practice';
import {
  type PromptCandidate,
  type PromptQuery,
  findRelevantEntries,
  toSubject,
  isOnSubject,
  isOneWordTitle,
} from '../../core/integrations/agent/prompt-matching';
import { isDerivedId } from '../../core/model/context-files/model';
import { entryKey } from '../../core/model/entry/entry';
import { listReplyCount } from '../../core/model/entry/notes';
import { formatNewerVersionTag, type ShareFields } from '../../core/model/entry/share-notes';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { parseRecordContent } from '../../core/model/fields/record-content';
import { type EntryView, isReliable, isInCheckout } from '../../core/reading/view/entry-view';
import { type HookContext, openHookCatalog } from './hook-context';

interface Candidate extends PromptCandidate {
  readonly key: string;
  /** Where the agent can read the full text. */
  readonly location: string;
  readonly title: string;
  /** What a record decides, if its title doesn't say. */
  readonly sentence?: string | undefined;
}

/** About how many local entries, and how many received ones, to consider. */
const MAX_CANDIDATES = 20;
/** The number of sentences that get their own candidates, because the rest of a long prompt can crowd them out. */
const MAX_SEARCHED_SENTENCES = 2;
const MAX_GUIDELINE_BYTES = 256 * 1024;

/**
 * Reads the guidelines in the project's instruction files, such as `AGENTS.md`. They state the project's own position
 * on a subject, even if they were never imported as entries.
 */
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

function describeEntry(entry: EntryView, root: string): Candidate {
  const { id, name = id, type, origin, title, content, file, line, rule, newer_version: newerVersion } = entry;
  if (rule !== undefined)
    return { key: name, location: `${toSingleLine(file)}:${line}  rule`, type, origin, rule, title, content };

  if (entry.isRecord === true)
    return {
      key: id,
      location: [toSingleLine(entry.path ?? ''), entry.label ?? []].flat().join('  '),
      type,
      title,
      content,
    };

  if (origin === undefined)
    return {
      key: id,
      location: `${path.relative(root, file)}:${line}`,
      type,
      title: formatNewerVersionTag(entry) + title,
      content: newerVersion?.content === undefined ? content : `${content}\n\n${newerVersion.content}`,
    };

  const shownName = entry.label === undefined ? (entry.number ?? '') : `${origin}/${entry.label}`;
  const shownOrigin = isOtherProjectConvention(entry) ? formatPractice(origin) : origin;
  const location = `${shownName}  ${type}  ${shownOrigin}`;
  const isImported = [id, entry.supersedes ?? ''].some(isDerivedId);
  return { key: entryKey({ origin, id }), location, type, origin, title, content, isImported };
}

function toCandidate(entry: EntryView, root: string): Candidate {
  const candidate = describeEntry(entry, root);
  return { ...candidate, location: [candidate.location, ...listReplyCount(entry)].join('  ') };
}

/** Finds the entries that clearly match a prompt. Agents may act on a title alone, so only reliable ones are offered. */
async function findMatches(query: PromptQuery, catalog: Catalog): Promise<readonly Candidate[]> {
  const { paths } = catalog;
  const sentences = query.sentences
    .toSorted((a, b) => Number(b.isQuestion) - Number(a.isQuestion))
    .slice(0, MAX_SEARCHED_SENTENCES);
  const { entries, corpusStats } = await catalog.findCandidates(
    [query, ...sentences],
    { limit: MAX_CANDIDATES },
    'in effect',
  );

  const toCandidates = (views: readonly EntryView[]): Candidate[] =>
    views.filter(isReliable).map((entry) => toCandidate(entry, paths.root));
  const received = toCandidates(entries.filter((entry) => !isInCheckout(entry)));
  const localEntries = toCandidates(entries.filter((entry) => isInCheckout(entry) && entry.rule === undefined));
  const rules = toCandidates(entries.filter(({ rule }) => rule !== undefined));
  const guidelines = received.length === 0 ? [] : readGuidelines(paths.root);
  const candidates = [...localEntries, ...rules, ...guidelines, ...received];
  const matches = findRelevantEntries(query, candidates, corpusStats);

  // In a large project, the first search may have missed a local entry on the same subject as a match from another
  // project. So search the local entries for those subjects too, and rank again with what that finds.
  const [subject, ...otherSubjects] = matches
    .filter((match) => received.includes(match))
    .map(({ title }) => toSubject(title));
  if (subject === undefined || corpusStats.omitted?.entries === 0) return matches;

  const subjects = [subject, ...otherSubjects] as const;
  const counterparts = (await catalog.findCandidates(subjects, { project: catalog.project, limit: 0 })).entries
    .filter(isInCheckout)
    .filter(
      ({ id, title }) =>
        subjects.some((other) => isOnSubject(title, other)) && !candidates.some(({ key }) => key === id),
    );
  if (counterparts.length === 0) return matches;
  return findRelevantEntries(query, [...toCandidates(counterparts), ...candidates], corpusStats);
}

export async function findPromptMatches(query: PromptQuery, context: HookContext): Promise<readonly Candidate[]> {
  const catalog = await openHookCatalog(context, await resolveReaderProject(context.paths, context.io.env));
  const matches = await findMatches(query, catalog);
  const toName = ({ key }: Candidate): ShareFields & { readonly id: string } => ({ id: key });
  const addChangedSource = await catalog.checkSources(matches.map(toName));
  return matches.map((match) => ({
    ...match,
    title: formatNewerVersionTag(addChangedSource(toName(match))) + match.title,
    sentence: isOneWordTitle(match.title) ? parseRecordContent(match.content)?.summary : undefined,
  }));
}
