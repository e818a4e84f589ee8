/** Runs a search over texts in memory, from its candidates to its answer. */

import { getAt } from '../../core/base/get-at';
import { type GuideView, toGuideView } from '../../core/documents/guides/guide';
import { parseGuide } from '../../core/documents/guides/parse-guide';
import { type Answerable, answerSearch, NO_ENTRIES, type SearchRequest } from '../../core/reading/search/answer';
import { selectGuideCandidates } from '../../core/reading/search/guide-candidates';
import type { Meaning } from '../../core/reading/search/meaning';
import { parseQuery } from '../../core/reading/search/query';
import { countEntryTerms, findPostings, TermTableBuilder } from '../../core/reading/search/term-table';

export function toGuide(path: string, text: string): GuideView {
  const guide = parseGuide(path, Buffer.from(text));
  if (guide === undefined) throw new Error(`${path} is empty`);
  return toGuideView(guide, 'shop');
}

export const toLearning = (id: string, content: string, fields: Partial<Answerable> = {}): Answerable => ({
  id,
  type: 'learning',
  kind: 'learning',
  origin: 'shop',
  content,
  ...fields,
});

export function askTexts(
  text: string,
  guides: readonly GuideView[],
  entries: readonly Answerable[] = [],
  request: Partial<SearchRequest> = {},
  meaning?: Meaning,
) {
  const builder = new TermTableBuilder();
  for (const guide of guides) builder.addRow(countEntryTerms(guide));
  const table = builder.build();
  const query = parseQuery(text);
  const selection = selectGuideCandidates(
    {
      lengths: guides.map(({ content }) => content.length),
      findPostings: (groupCount, classify) => findPostings(table, [...guides.keys()], groupCount, classify),
      load: (position) => getAt(guides, position),
      getName: (position) => getAt(guides, position),
    },
    query,
    30,
  );
  const related = guides.filter((guide) => guide.similar !== undefined && !selection.termCounts.has(guide));
  return answerSearch(
    { query, filters: {}, project: 'web', ...request },
    { ...NO_ENTRIES, entries, guides: [{ ...selection, related }], meaning },
  );
}
