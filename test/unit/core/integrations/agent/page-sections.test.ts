import assert from 'node:assert/strict';
import { formatFullGuide, formatGuideSummary } from '../../../../../core/integrations/agent/guide-results';
import { parseGuideId, parseSectionReference } from '../../../../../core/reading/page/section-reference';
import { isGuideHit } from '../../../../../core/reading/search/guide-hits';
import { askTexts, toGuide } from '../../../../support/search-answers';

const PAGE = `# Jobs

## Staging

### Set up

First.

## Production

Second.

\`\`\`sh
# Staging
\`\`\`

### Set up

Third.

## Größe & v1.2 {#size}

Fourth.
`;

function read(id: string, text = PAGE, maxBytes?: number): string {
  const { name, ...place } = parseGuideId(id);
  return formatFullGuide({ ...toGuide(name, text), ...place }, maxBytes);
}

describe('a section that an agent asks for', () => {
  it('is found by its anchor or its words, and comes with its subsections', () => {
    for (const [headings, words] of [
      [['staging', 'set-up', 'Set up', 'set_up'], 'First'],
      [['production', '# Production'], 'Second Third'],
      [['set-up-1'], 'Third'],
      [['größe--v12', 'gr%C3%B6%C3%9Fe-v12', 'Größe & v1.2', 'size'], 'Fourth'],
      [['jobs'], 'First Second Third Fourth'],
    ] as const)
      for (const heading of headings)
        assert.equal(
          read(`jobs.md#${heading}`)
            .match(/^\w+(?=\.$)|no section/gm)
            ?.join(' '),
          words,
          heading,
        );
  });

  it('is the one with exactly those words, if others differ only in symbols', () => {
    const page = '# Compilers\n\n## C++\n\nFirst.\n\n## C#\n\nSecond.\n\n## C\n\nThird.\n';
    const words = ['C++', 'c#', 'C%23', 'C', 'c'].map(
      (heading) => /^\w+(?=\.$)/m.exec(read(`a.md#${heading}`, page))?.[0],
    );
    // The last one is the first section's anchor.
    assert.deepEqual(words, ['First', 'Second', 'Second', 'Third', 'First']);
  });

  it("is followed by the page's outline, inside the fence", () => {
    assert.match(
      read('jobs.md#size'),
      /Fourth\.\n\n.*:\n#staging\n {2}#set-up\n#production\n {2}#set-up-1\n#größe--v12\n`{4}\n/,
    );
  });

  it('gives way to the whole page if there is no such heading, and says so', () => {
    assert.match(read('jobs.md#zebra'), /First[^]*Fourth[^]*no section "zebra"/);
  });

  it('stays within the size limit, and says where to read on', () => {
    const text = `# Jobs\n\n${'## Part\n\nShort.\n\n'.repeat(500)}## Long\n\n${'A line.\n'.repeat(900)}`;
    const result = read('jobs.md#long', text, 2_000);
    assert.ok(result.length < 2_200);
    const [, next = ''] = /and \d+ more\n[^]*from line 2003\. To read on, end its ID with :(\d+)/.exec(result) ?? [];
    assert.equal(Number(next), 2005 + (result.match(/A line/g)?.length ?? 0));
  });

  it('is the one that a search has offered, also in a very large page that repeats its heading', () => {
    const part = (name: string, text: string): string =>
      `## ${name}\n\n${'Some words. '.repeat(100)}\n\n### Options\n\n${text}\n\n`;
    for (const count of [4, 40]) {
      const parts = part('Other', 'None.').repeat(count);
      const page = `---\ntitle: Jobs\n---\n\n${parts}${part('Quokka', 'A wombat.')}${parts}`;
      for (const [query, id] of [
        ['quokka', /md#quokka$/],
        ['wombat', /md(#options-4|:\d+#options)$/],
      ] as const) {
        const [hit] = askTexts(query, [toGuide('jobs.md', page)]).results;
        const [offered = ''] = hit && isGuideHit(hit) ? formatGuideSummary(hit, 0).split(' ') : [];
        assert.match(offered, id);
        assert.deepEqual(read(offered, page).match(/^(?:A wombat|None)/gm), ['A wombat'], offered);
      }
    }
  });

  it("isn't confused with an entry's number", () => {
    for (const id of ['#12', 'shop#12', 'shop #12', 'Shop/#1', '(shop#1)', 'ADR#41', 'C#'])
      assert.equal(parseSectionReference(id), undefined, id);
    assert.deepEqual(parseSectionReference('#12#context'), { page: '#12', heading: 'context' });
    assert.deepEqual(parseSectionReference('docs/log.md#2024'), { page: 'docs/log.md', heading: '2024' });
    assert.equal(parseSectionReference('shop.example.org#12'), undefined);
  });
});
