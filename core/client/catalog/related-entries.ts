/** Finds what an entry's page shows beyond its text: its chain of replacements, and the mentions in both directions. */

import { compareNaturally } from '../../base/compare-naturally';
import type { EntryReader } from '../../machine/cache-db/entry-reader';
import { parseFileVia } from '../../model/entry/file-via';
import { type ChainLink, listReplacementChain } from '../../model/lifecycle/replacement-chain';
import { findCitations } from '../../reading/code-links/citations';
import { createCandidateTest } from '../../reading/code-links/file-links';
import { createMentionTest, Mentions, splitIntoParts } from '../../reading/code-links/mentions';
import type { EntryView } from '../../reading/view/entry-view';
import type { CatalogSource } from './catalog-source';
import { listEntries } from './list-entries';

export interface RelatedEntries {
  readonly chain: readonly ChainLink[];
  /** The entries that its text mentions. It has at least the records that the text cites. */
  readonly mentioned: readonly EntryView[];
  /** The entries of its project that mention it, apart from those in the chain. Records come first, by number. */
  readonly mentioning: readonly EntryView[];
}

/** Entries without a label come last. */
function compareByLabel(a: EntryView, b: EntryView): number {
  const unlabeledLast = Number(a.label === undefined) - Number(b.label === undefined);
  return unlabeledLast || compareNaturally(a.label ?? '', b.label ?? '');
}

/** `createCandidateTest` also accepts any text that has a given file name. No text has this one. */
const NO_FILE = '\0';

/** Finds the entry's chain of replacements, in the checkout or on the hub, whichever has the longer one. */
function findReplacementChain(entryReader: EntryReader, entry: EntryView, origin: string): readonly ChainLink[] {
  const { id, first_id: firstId = id } = entry;
  // The checkout has the records that were never shared, but its statuses aren't in effect until they are merged.
  const needsMerge = entry.mirrored === true || entry.stage === 'draft' || entry.draft !== undefined;
  const sources = needsMerge ? [entryReader.shared] : [entryReader.inCheckout, entryReader.shared];
  const chains = sources.map(({ lifecycles }) => {
    const lifecycle = lifecycles.find({ origin, id }) ?? lifecycles.find({ origin, id: firstId });
    return lifecycle === undefined ? [] : listReplacementChain(lifecycles, lifecycle);
  });
  return chains.reduce((longest, other) => (other.length > longest.length ? other : longest));
}

export async function loadRelatedEntries(source: CatalogSource, entry: EntryView): Promise<RelatedEntries> {
  const { origin = source.options.project, id, first_id: firstId = id, content } = entry;

  // Load only the entries that may mention this one, or that it may cite.
  const mayMentionEntry = createMentionTest(entry);
  const mayBeCited = createCandidateTest(NO_FILE, findCitations(splitIntoParts(content)));
  const isCandidate = (text: string): boolean => mayMentionEntry(text) || mayBeCited(text);
  const { entries } = await listEntries(source, { project: origin, includesOlder: true, isCandidate });

  const { chain, via } = await source.read({ project: origin }, ({ entryReader }) => ({
    chain: findReplacementChain(entryReader, entry, origin),
    via: entryReader.shared.lifecycles.find({ origin, id: firstId })?.shown.meta?.via,
  }));

  const shownIds = new Set(chain.map((link) => link.id));
  const shownNumbers = new Set(chain.map((link) => link.number));
  const isInChain = (other: EntryView): boolean =>
    shownIds.has(other.id) || (other.number !== undefined && shownNumbers.has(other.number));

  // A shared entry has another ID in its file.
  const self = entries.find((other) => other.id === id || (other.first_id ?? other.id) === firstId) ?? entry;
  const mentions = new Mentions(entries, parseFileVia(via));
  return {
    chain,
    mentioned: mentions.listMentioned({ ...self, origin, content }),
    mentioning: mentions
      .listMentioning(self)
      .entries.filter((other) => !isInChain(other))
      .sort(compareByLabel),
  };
}
