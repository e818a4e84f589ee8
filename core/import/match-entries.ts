/** Matches the drafts from an import to the entries that earlier imports wrote. No I/O. */
import { groupBy } from '../base/group-by';
import { removeFormatting } from '../markdown/formatting';
import type { Draft } from '../markdown/model';
import { computeSimilarity } from '../search/query';
import { withoutHeadings, withRepeatedHeading } from './guideline-headings';

export interface SourceDraft {
  readonly source: string;
  readonly draft: Draft;
  /** The content that the parser will read back once the draft has been written. */
  readonly content: string;
}

export interface ExistingEntry {
  readonly id: string | undefined;
  readonly title: string;
  readonly content: string;
  /** The file that the entry was imported from, if any. */
  readonly source: string | undefined;
}

type DraftMatch<E> =
  /** The project already has this text, apart from formatting. */
  | { readonly kind: 'unchanged'; readonly wanted: SourceDraft; readonly entry: E }
  /** The draft to write. It has the ID of the entry that it replaces, or else an unused ID. */
  | { readonly kind: 'write'; readonly wanted: SourceDraft; readonly draft: Draft };

const exactKey = ({ content }: { readonly content: string }): string => removeFormatting(content);
const looseKey = ({ content }: { readonly content: string }): string => removeFormatting(withoutHeadings(content));

/** The minimum title similarity for a guideline to count as a rewording of one that is gone from the same file. */
const MIN_SIMILARITY = 0.5;
/** Comparing every pair takes quadratic time. A file with this many changes was rewritten, not reworded. */
const MAX_REWORDED = 200;

/** A guideline's ID is derived from its text, so a reworded guideline has to be recognized by similarity. */
function pairRewordings<E extends ExistingEntry>(drafts: readonly SourceDraft[], gone: readonly E[]) {
  const pairs = new Map<SourceDraft, E>();
  if (drafts.length > MAX_REWORDED || gone.length > MAX_REWORDED) return pairs;
  const scored = drafts.flatMap((wanted) =>
    gone.map((entry) => ({ wanted, entry, score: computeSimilarity(wanted.draft.title, entry.title) })),
  );
  const used = new Set<E>();
  for (const { wanted, entry, score } of scored.sort((a, b) => b.score - a.score)) {
    if (score < MIN_SIMILARITY || pairs.has(wanted) || used.has(entry)) continue;
    pairs.set(wanted, entry);
    used.add(entry);
  }
  return pairs;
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
  const claimed = new Set<E>();
  const unmatched = (): readonly SourceDraft[] => drafts.filter((wanted) => !matches.has(wanted));
  const keep = (wanted: SourceDraft, entry: E): void => {
    matches.set(wanted, { kind: 'unchanged', wanted, entry });
    claimed.add(entry);
  };
  const replace = (wanted: SourceDraft, entry: E): void => {
    matches.set(wanted, { kind: 'write', wanted, draft: { ...wanted.draft, id: entry.id ?? wanted.draft.id } });
    claimed.add(entry);
  };

  const byText = groupBy(entries, exactKey);
  for (const wanted of drafts) {
    const legacyContent = withRepeatedHeading(wanted.content, wanted.draft.section);
    const same = byText.get(exactKey(wanted)) ?? byText.get(exactKey({ content: legacyContent })) ?? [];
    const entry = same.find(({ id }) => id === wanted.draft.id) ?? same[0];
    if (entry !== undefined) keep(wanted, entry);
  }

  // The same guideline under another heading is a copy, unless the heading of the original was changed.
  const byLooseText = groupBy(entries, looseKey);
  for (const wanted of unmatched()) {
    const [entry] = byLooseText.get(looseKey(wanted)) ?? [];
    if (entry === undefined) continue;
    const hasHeadings = withoutHeadings(entry.content) !== entry.content;
    (hasHeadings && entry.source === wanted.source && !claimed.has(entry) ? replace : keep)(wanted, entry);
  }

  const byId = new Map(entries.map((entry) => [entry.id, entry]));
  for (const wanted of unmatched()) {
    const entry = byId.get(wanted.draft.id);
    if (entry !== undefined && !claimed.has(entry)) replace(wanted, entry);
  }

  const goneBySource = groupBy(
    entries.filter((entry) => !claimed.has(entry)),
    ({ source }) => source,
  );
  const guidelines = unmatched().filter(({ draft }) => draft.type === 'convention');
  for (const [source, added] of groupBy(guidelines, (wanted) => wanted.source))
    for (const [wanted, entry] of pairRewordings(added, goneBySource.get(source) ?? [])) replace(wanted, entry);

  const ids = new Set(byId.keys());
  const firstCopies = new Map<string, Draft>();
  for (const wanted of unmatched()) {
    let { id } = wanted.draft;
    for (let number = 2; byId.has(wanted.draft.id) && ids.has(id); number++) id = `${wanted.draft.id}-${number}`;
    ids.add(id);
    // Writing the first copy's draft again makes it count as a duplicate.
    const draft = firstCopies.get(looseKey(wanted)) ?? { ...wanted.draft, id };
    firstCopies.set(looseKey(wanted), draft);
    matches.set(wanted, { kind: 'write', wanted, draft: { ...draft } });
  }
  return drafts.flatMap((wanted) => matches.get(wanted) ?? []);
}
