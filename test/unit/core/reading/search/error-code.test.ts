import assert from 'node:assert/strict';
import { isGuideHit } from '../../../../../core/reading/search/guide-hits';
import { askTexts, toGuide } from '../../../../support/search-answers';

const INVOICES = '## Invoices\n\nThis service lists each exported invoice, with the time of the export.';
const OTHERS = [
  ...Array.from({ length: 6 }, (_, index) => toGuide(`service-${index}.md`, `# Service\n\n${INVOICES}`)),
  ...Array.from({ length: 26 }, (_, index) => toGuide(`team-${index}.md`, '# Team\n\nThe team meets on Mondays.')),
];

/** @returns the place of the first page among the results that are shown, from 1, or else 0 */
function findPlace(code: string, ...sections: string[]): number {
  const pages = sections.map((text, index) => toGuide(`proxy-${index}.md`, `# Proxy\n\n${text}\n\nEmpty its spool.`));
  const { results } = askTexts(`${code} when exporting a long invoice`, [...pages, ...OTHERS]);
  const relevances = results.map(({ relevance }) => relevance);
  assert.deepEqual(
    relevances,
    relevances.toSorted((a, b) => b - a),
  );
  return 1 + results.findIndex((result) => isGuideHit(result) && result.entry.path === 'proxy-0.md');
}

describe('an error code in a question', () => {
  it('brings the only page that has it in a heading into the first three results', () => {
    assert.equal(findPlace('507', '## The proxy answers "507 Insufficient Storage"'), 3);
    for (const code of ['E1042', 'ora-00942'])
      assert.match(String(findPlace(code, `## The proxy answers ${code.toUpperCase()} to everyone`)), /^[123]$/, code);
  });

  it('raises no page for another number, a mention in the text, or a code that several pages have', () => {
    assert.equal(findPlace('207', '## The proxy serves 207 hosts'), 0);
    assert.equal(findPlace('507', '## The proxy serves 5070 hosts\n\nIt answers 507.'), 0);
    assert.equal(findPlace('507', '## The proxy answers 507', '## The cache answers 507'), 0);
  });
});
