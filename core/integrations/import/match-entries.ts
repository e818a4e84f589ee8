/** Matches the drafts from an import to the entries that earlier imports wrote. */

import { groupBy } from '../../base/group-by';
import { removeFormatting } from '../../model/context-files/formatting';
import type { Draft } from '../../model/context-files/model';
import { parseContext } from '../../model/context-files/parse';
import { renderDraft } from '../../model/context-files/render';
import { computeSimilarity } from '../../reading/search/query';
import type { DraftFromSource } from './convert-sources';
import { removeHeadingContext, addLegacyHeading } from './guideline-headings';

export interface SourceDraft {
  readonly source: string;
  readonly draft: Draft;
  /** The content that the parser will read back once the draft has been written. */
  readonly content: string;
  /** The content that 0.5.0 wrote for the same text. */
  readonly previousContent?: string | undefined;
  /** The content that 0.4.0 and earlier wrote for the same text. */
  readonly legacyContent: string;
}

/** Returns the content that the parser will read back once the draft has been written. */
export const predictContent = (draft: Draft): string =>
  parseContext(draft.type, renderDraft(draft)).entries[0]?.content ?? '';

/** Lists the contents that this version and earlier ones write for the same text. */
export function listContentVariants({
  draft,
  previousDraft = draft,
  legacyDraft = draft,
}: Pick<DraftFromSource, 'draft' | 'previousDraft' | 'legacyDraft'>): readonly string[] {
  const content = predictContent(draft);
  return [
    content,
    predictContent(previousDraft),
    predictContent(legacyDraft),
    removeHeadingContext(content),
    addLegacyHeading(content, draft.section),
  ];
}

export interface ExistingEntry {
  readonly id: string | undefined;
  readonly title: string;
  readonly content: string;
  /** The content with and without the text around the entry. See `hasContent`. */
  readonly contents: readonly string[];
  /** The file that the entry was imported from, if any. */
  readonly source: string | undefined;
}

type DraftMatch<E> =
  /** The project already has this text, apart from formatting. */
  | { readonly kind: 'unchanged'; readonly sourceDraft: SourceDraft; readonly entry: E }
  /** The draft to write. It has the ID of the entry that it replaces, or else an unused ID. */
  | { readonly kind: 'write'; readonly sourceDraft: SourceDraft; readonly draft: Draft };

const toExactKey = ({ content }: { readonly content: string }): string => removeFormatting(content);
const toLooseKey = ({ content }: { readonly content: string }): string =>
  removeFormatting(removeHeadingContext(content));

/** The minimum title similarity for a guideline to count as a rewording of one that is gone from the same file. */
const MIN_SIMILARITY = 0.5;
/** Comparing every pair takes quadratic time. A file with this many changes was rewritten, not reworded. */
const MAX_REWORDING_CANDIDATES = 200;

/** A guideline's ID is derived from its text, so a reworded guideline has to be recognized by similarity. */
function pairRewordings<E extends ExistingEntry>(drafts: readonly SourceDraft[], removedEntries: readonly E[]) {
  const entriesByDraft = new Map<SourceDraft, E>();
  if (drafts.length > MAX_REWORDING_CANDIDATES || removedEntries.length > MAX_REWORDING_CANDIDATES)
    return entriesByDraft;
  const scoredPairs = drafts.flatMap((sourceDraft) =>
    removedEntries.map((entry) => ({
      sourceDraft,
      entry,
      score: computeSimilarity(sourceDraft.draft.title, entry.title),
    })),
  );
  const pairedEntries = new Set<E>();
  for (const { sourceDraft, entry, score } of scoredPairs.sort((a, b) => b.score - a.score)) {
    if (score < MIN_SIMILARITY || entriesByDraft.has(sourceDraft) || pairedEntries.has(entry)) continue;
    entriesByDraft.set(sourceDraft, entry);
    pairedEntries.add(entry);
  }
  return entriesByDraft;
}

/**
 * Matches by text first and by ID second. Repeated headings in a source file get numbered IDs, and the numbers shift
 * when another copy of the heading is inserted earlier in the file.
 * @returns one match for each draft, in the same order
 */
export function matchDrafts<E extends ExistingEntry>(
  drafts: readonly SourceDraft[],
  entries: readonly E[],
): readonly DraftMatch<E>[] {
  const matches = new Map<SourceDraft, DraftMatch<E>>();
  const claimedEntries = new Set<E>();
  const listUnmatchedDrafts = (): readonly SourceDraft[] => drafts.filter((sourceDraft) => !matches.has(sourceDraft));
  const keepEntry = (sourceDraft: SourceDraft, entry: E): void => {
    matches.set(sourceDraft, { kind: 'unchanged', sourceDraft, entry });
    claimedEntries.add(entry);
  };
  const replaceEntry = (sourceDraft: SourceDraft, entry: E): void => {
    matches.set(sourceDraft, {
      kind: 'write',
      sourceDraft,
      draft: { ...sourceDraft.draft, id: entry.id ?? sourceDraft.draft.id },
    });
    claimedEntries.add(entry);
  };

  const entriesByText = groupBy(
    entries.flatMap((entry) => [...new Set(entry.contents)].map((content) => ({ entry, content }))),
    toExactKey,
  );
  const findByText = (content: string): readonly E[] | undefined =>
    entriesByText.get(toExactKey({ content }))?.map(({ entry }) => entry);
  for (const sourceDraft of drafts) {
    const { content, previousContent = content, legacyContent, draft } = sourceDraft;
    const sameTextEntries =
      findByText(content) ??
      findByText(previousContent) ??
      findByText(legacyContent) ??
      findByText(addLegacyHeading(legacyContent, draft.section)) ??
      [];
    const entry = sameTextEntries.find(({ id }) => id === sourceDraft.draft.id) ?? sameTextEntries[0];
    if (entry !== undefined) keepEntry(sourceDraft, entry);
  }

  // The same guideline under another heading is a copy, unless the heading of the original was changed.
  const entriesByLooseText = groupBy(entries, toLooseKey);
  for (const sourceDraft of listUnmatchedDrafts()) {
    const [entry] = entriesByLooseText.get(toLooseKey(sourceDraft)) ?? [];
    if (entry === undefined) continue;
    const hasHeadings = removeHeadingContext(entry.content) !== entry.content;
    (hasHeadings && entry.source === sourceDraft.source && !claimedEntries.has(entry) ? replaceEntry : keepEntry)(
      sourceDraft,
      entry,
    );
  }

  const entriesById = new Map(entries.map((entry) => [entry.id, entry]));
  for (const sourceDraft of listUnmatchedDrafts()) {
    const entry = entriesById.get(sourceDraft.draft.id);
    if (entry !== undefined && !claimedEntries.has(entry)) replaceEntry(sourceDraft, entry);
  }

  const removedEntriesBySource = groupBy(
    entries.filter((entry) => !claimedEntries.has(entry)),
    ({ source }) => source,
  );
  const guidelineDrafts = listUnmatchedDrafts().filter(({ draft }) => draft.type === 'convention');
  for (const [source, newDrafts] of groupBy(guidelineDrafts, (sourceDraft) => sourceDraft.source))
    for (const [sourceDraft, entry] of pairRewordings(newDrafts, removedEntriesBySource.get(source) ?? []))
      replaceEntry(sourceDraft, entry);

  const usedIds = new Set(entriesById.keys());
  const firstDraftsByText = new Map<string, Draft>();
  for (const sourceDraft of listUnmatchedDrafts()) {
    let { id } = sourceDraft.draft;
    for (let suffix = 2; entriesById.has(sourceDraft.draft.id) && usedIds.has(id); suffix++)
      id = `${sourceDraft.draft.id}-${suffix}`;
    usedIds.add(id);
    // Writing the first copy's draft again makes it count as a duplicate.
    const draft = firstDraftsByText.get(toLooseKey(sourceDraft)) ?? { ...sourceDraft.draft, id };
    firstDraftsByText.set(toLooseKey(sourceDraft), draft);
    matches.set(sourceDraft, { kind: 'write', sourceDraft, draft: { ...draft } });
  }
  return drafts.flatMap((sourceDraft) => matches.get(sourceDraft) ?? []);
}
