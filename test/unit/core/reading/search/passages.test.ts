import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { GuideView } from '../../../../../core/documents/guides/guide';
import { extractSummary } from '../../../../../core/reading/search/excerpts';
import { isGuideHit } from '../../../../../core/reading/search/guide-hits';
import { findGuidePassage } from '../../../../../core/reading/search/guide-passage';
import { recordContent } from '../../../../support/record-content';
import { askTexts, toGuide } from '../../../../support/search-answers';

const toPage = (text: string) => toGuide('page.md', `# Page\n\n${text}`);

function findPassage(page: string | GuideView, query: string, position = 0) {
  const [result] = askTexts(query, [typeof page === 'string' ? toPage(page) : page]).results;
  assert.ok(result !== undefined && isGuideHit(result), 'no result');
  return { ...findGuidePassage(result, position), result };
}
const read = (...args: Parameters<typeof findPassage>): string =>
  findPassage(...args)
    .lines.map(({ text }) => text)
    .join('\n');
const fence = (code: string, language = ''): string => `\`\`\`${language}\n${code}\n\`\`\``;
const paragraphs = (count: number): string => 'Nothing to see here.\n\n'.repeat(count);

describe("a guide's passage", () => {
  for (const [behavior, text, expected] of [
    [
      'has the command above the match',
      `## A\n\nRun:\n\n${fence('redraw NAME')}\n\nNAME is the gallery.\n\n## B\n\nNo.`,
      'Run:\nredraw NAME\nNAME is the gallery.',
    ],
    [
      'keeps the lines of code',
      `The gallery:\n\n${fence('if (a) {\n\tb();\n}')}`,
      'The gallery:\nif (a) {\n    b();\n}',
    ],
    ['keeps indented code', 'The gallery:\n\n    redraw \\\n      --all', 'The gallery:\nredraw \\\n  --all'],
    ['keeps quoted code', `> The gallery:\n> ${fence('a  b').replaceAll('\n', '\n> ')}`, 'The gallery:\na  b'],
    ['keeps code in HTML', 'The gallery:\n\n<pre><code>a &amp;&amp; b\nc</code></pre>', 'The gallery:\na && b\nc'],
    [
      'keeps and numbers lists',
      '1. Open the\n   gallery.\n   * Any\n1. Run:\n\n   ```\n   go\n   ```',
      '1. Open the gallery.\n  - Any\n2. Run:\n  go',
    ],
    ['keeps tables', '| Name | Size |\n|---|---|\n| `a\\|b` | |\n| Gallery | 2 |', 'Name · Size\na|b\nGallery · 2'],
    [
      'has no pipes from rows without a header',
      'Sizes:\n| Gallery | 2 |\n| Shop | | 3 |',
      'Sizes:\nGallery · 2\nShop · - · 3',
    ],
    [
      'has no fence or pipes from Markdown that follows a tag',
      '<div>\nThe gallery:\n```sh\ngo\n```\n| a | b |\n|---|---|\n| 1 | 2 |\n</div>',
      'The gallery:\ngo\na · b\n1 · 2',
    ],
    ['has no fence that is indented too far', 'The gallery:\n\n    ```sh\n    go\n    ```', 'The gallery:\ngo'],
    [
      'goes on into a subsection',
      '## Gallery\n\nIt has steps.\n\n### First\n\nOpen it.',
      'It has steps.\nFirst:\nOpen it.',
    ],
    [
      "drops the period of a subsection's heading",
      '## Gallery\n\nIt has steps.\n\n### Find the key.\n\nOpen it.',
      'It has steps.\nFind the key:\nOpen it.',
    ],
    [
      "drops a link's attributes",
      'Open the [gallery](a.md){:target="_blank" } or [shop](b.md){target=_blank}, with {name: "a"}.',
      'Open the gallery or shop, with {name: "a"}.',
    ],
    ['drops the names of MyST roles', 'The gallery has a {term}`Budget`.', 'The gallery has a Budget.'],
    [
      'has no gaps where a block of HTML has links or emphasis',
      '<ul><li>See the <a href="a">gallery</a>, or type <code>!go</code>.</li></ul>',
      '- See the gallery, or type !go.',
    ],
    [
      'keeps placeholders and code spans',
      'Open <gallery name> with `<img src=a>`.',
      'Open <gallery name> with <img src=a>.',
    ],
  ] as const)
    it(behavior, () => assert.equal(read(text, 'gallery'), expected));

  it("keeps a table's header and a list's introduction for a match far below them", () => {
    assert.match(
      read(`| Name | Size |\n|-|-|\n${'| a | 1 |\n'.repeat(40)}| Gallery | 2 |`, 'gallery'),
      /^Name · Size\n…\n(a · 1\n)+Gallery · 2$/,
    );
    assert.match(
      read(`Never delete:\n\n${'- a\n'.repeat(40)}- the gallery`, 'gallery'),
      /^Never delete:\n[^]*- the gallery$/,
    );
  });

  it('has the rows of a table that the query names, and marks the gaps', () => {
    for (const count of [30, 1_500])
      for (const position of [0, 2, 9]) {
        const others = '| Other | Anything else |\n'.repeat(count / 3);
        const rows = `| Sinatra | Small sites |\n${others}| Rails | Records |\n${others}| Grape | JSON |\n${others}`;
        const page = toPage(`Use Sinatra or Rails.\n\n| Name | Best for |\n|-|-|\n${rows}`);
        for (const query of ['Rails or Sinatra small', 'small records']) {
          const { lines, brief } = findPassage(page, query, position);
          const text = lines.map((line) => line.text).join('\n');
          assert.match(text, /Name · Best for\nSinatra · Small sites\n[^]*Rails · Records\n[^]*…$/);
          assert.match(brief, /Sinatra · Small sites.*Rails · Records.*…$/);
          assert.doesNotMatch(text, /sites\nRails|…\n…/);
        }
      }
  });

  it("doesn't take a comment between highlight tags for a heading", () => {
    const text = 'Free space:\n\n{% highlight sh %}\n# only the gallery\ndu /srv/*/a/*\n{% endhighlight %}';
    assert.equal(read(text, 'gallery'), 'Free space:\n# only the gallery\ndu /srv/*/a/*');
  });

  it('comes from another section if the words are only in markup', () => {
    const text =
      '## A\n\n{% include gallery.html gallery=open %}\n\n[gallery]: open.md\n\n## B\n\nThe gallery is shut.';
    assert.equal(read(text, 'gallery open'), 'The gallery is shut.');
  });

  it('is found by words that are written with character references', () => {
    const page = 'Erst das.\n\n## B\n\nDie Pr&uuml;fung der Ge&shy;r&#228;te: &#x41F;&#x440;&#x438; `&nbsp;`';
    for (const query of ['Geräte', 'prüfung', '"Prüfung der Geräte"', 'Gerätte', 'при', 'nbsp'])
      assert.equal(read(page, query), 'Die Prüfung der Geräte: При &nbsp;', query);
    assert.match(read(`${paragraphs(3_000)}${page}\n\n${paragraphs(3_000)}`, 'Geräte'), /Geräte/);
  });

  it('marks a script that it cuts off', () => {
    assert.match(read(`The gallery:\n\n${fence('step\n'.repeat(40))}`, 'gallery'), /^The gallery:\n(step\n)+…$/);
    assert.match(read(fence(`${'step\n'.repeat(40)}gallery`), 'gallery'), /^…\n(step\n)+gallery$/);
  });

  it('leaves out prose to reach the command below', () => {
    const text = `The gallery is stale.\n\n${paragraphs(20)}Run:\n\n${fence('redraw')}`;
    assert.match(read(text, 'gallery'), /^The gallery is stale\.\n(Nothing.*\n)+…\nRun:\nredraw$/);
    assert.doesNotMatch(read(`## A\n\n${text.replace('Run:', '## B')}`, 'gallery'), /redraw/);
  });

  it("is the page's opening if its title is the question", () => {
    const page = toGuide(
      'a.md',
      '# Our cloud accounts\n\nWe have three.\n\n## Other accounts\n\nThis cloud account is old.',
    );
    assert.match(read(page, 'which cloud accounts do we have'), /^We have three/);
    assert.match(read(page, 'old cloud accounts'), /^This cloud account/);
  });

  it('prefers the command above to the prose around, if the section is long', () => {
    const text = `${paragraphs(20)}Run:\n\n${fence('redraw NAME')}\n\nNAME is the gallery.\n\n${paragraphs(20)}`;
    assert.equal(read(text, 'gallery', 2), 'Run:\nredraw NAME\nNAME is the gallery.');
  });

  for (const markup of [
    '<img align="left" src="a.png" alt="Badge"></img>',
    '<p align="center">\n  <a href="x"><img src="a.png"/></a>\n</p>',
    '[![Build](https://a.example/b.svg)](https://a.example) ![Logo](a.png)',
    '<style>\np { color: red }\n</style>',
    '<script>\nalert(1)\n</script>',
    '<div class="mermaid">\ngraph TD; a-->b\n</div>',
    '{% include note.html %} {{< figure src="a.png" >}}',
    '<Tabs groupId="os"> <Badge/> </Tabs>',
    '[Docs](../README.md) / Page',
    '(docs/page)=',
    fence('sequenceDiagram\n  Till->>Ledger: post', 'mermaid'),
    fence('Till -> Ledger', 'plantuml'),
    fence('@startuml\nTill -> Ledger\n@enduml'),
  ])
    it(`leaves out ${JSON.stringify(markup.slice(0, 24))}`, () => {
      for (const text of [`${markup}\n\nThe gallery is open.`, `The gallery is open.\n\n${markup}`])
        assert.equal(read(text, 'gallery page'), 'The gallery is open.');
    });

  it('has plain words for inline HTML and notes', () => {
    assert.equal(
      read('Press <kbd>Q</kbd>&nbsp;&amp;<br>open the **gallery**.[^1]', 'gallery'),
      'Press Q & open the gallery.',
    );
    assert.equal(
      read('See [the gallery] or [a name].\n\n[The gallery]: a.md', 'gallery'),
      'See the gallery or [a name].',
    );
    assert.equal(read('> [!WARNING]\n> The gallery is shut.', 'gallery'), 'Warning: The gallery is shut.');
    assert.equal(read('!!! note "Hours"\n    The gallery is shut.', 'gallery'), 'Note: Hours: The gallery is shut.');
    assert.deepEqual(findPassage('## <a id="x"></a> Gallery {#art}\n\nOpen.', 'gallery').headings, ['Gallery']);
  });

  it('is a few short lines without control characters, whatever the page', async () => {
    const pieces = [
      'gallery ',
      '\n',
      '\n\n',
      '## ',
      '- ',
      '1. ',
      '  ',
      '\t',
      '> ',
      ':',
      '|',
      '|-|\n',
      '```\n',
      '<pre>',
      '<b>',
      '&#27;',
      '\u001B[2J',
      '. ',
      'x'.repeat(900),
    ];
    const property = fc.property(fc.array(fc.constantFrom(...pieces), { maxLength: 80, size: 'max' }), (parts) => {
      const { lines } = findPassage(`${parts.join('')}\n\ngallery`, 'gallery');
      assert.ok(lines.length <= 12, String(lines.length));
      for (const { text } of lines) assert.match(text, /^\P{Cc}{1,1000}$/u);
    });
    await fc.assert(property, { seed: 3, numRuns: 150 });
  });
});

describe('a large guide', () => {
  const section = (index: number): string =>
    `## Team ${index}\n\n${'It holds the queues of a team. '.repeat(9)}\n\n${fence('# not a heading\nqueue list')}\n\n`;
  const sections = (count: number): string => Array.from({ length: count }, (_, index) => section(index)).join('');
  const answer = 'Each quokka sleeps in Zürich.';
  const pages = {
    sections: `${sections(200)}## Animals\n\n### Night\n\n${answer}\n\n${sections(200)}`,
    'one section': `${paragraphs(3_000)}${answer}\n\n${paragraphs(3_000)}`,
    'one code block': fence(`${'# queue list\n'.repeat(5_500)}${answer}\n${'queue list\n'.repeat(5_500)}`),
    'one line': `${'It holds queues. '.repeat(4_000)}${answer} ${'It holds queues. '.repeat(4_000)}`,
  };

  for (const [shape, text] of Object.entries(pages))
    it(`of ${shape} is read only in part, and still gives its passage and line`, () => {
      const line = `# Page\n\n${text.slice(0, text.indexOf(answer))}`.split('\n').length;
      const page = toPage(text);
      for (const query of ['where does a quokka sleep', 'qoukka', 'quok', '"sleeps in"', 'Zürich']) {
        const passage = findPassage(page, query);
        assert.ok(
          passage.lines.some((shown) => shown.text.includes(answer) && shown.isCode === (shape === 'one code block')),
          query,
        );
        assert.equal(passage.line, line, query);
        assert.ok(passage.result.match.content.length < 30_000 && page.document.length > 120_000, query);
      }
    });

  it('keeps the headings above a match, and is scored by its whole length', () => {
    assert.deepEqual(findPassage(pages.sections, 'quokka').headings, ['Animals', 'Night']);
    const guides = [toGuide('large.md', pages.sections), toGuide('medium.md', `${sections(150)}${answer}`)];
    assert.deepEqual(
      askTexts('quokka', guides, [], { filters: { limit: 2 } }).results.map(({ entry }) => entry.id),
      ['shop/medium.md', 'shop/large.md'],
    );
  });
});

describe("a decision's sentence", () => {
  const summarize = (summary: string, document: string): string =>
    extractSummary(recordContent({ summary, document: `${document}\n\n## Decision\n\n${summary}` }));

  for (const [choice, options] of [
    ['Option 2', '## Options\n\n* Option 1 - A disk\n* Option 2 - Cold storage'],
    ['"Option 2"', '### Option 1: A disk\n\n### **Option 2:** Cold storage'],
    ['option #2', '## Considered Options\n\n1. A disk\n1. Cold storage. It is slow.'],
    ['2', '## Steps\n\n1. Ask\n2. Wait\n\n## Alternatives\n\n### 1. A disk\n\n### 2. Cold storage'],
    ['B', '## Considered Options\n\n- A. A disk\n- B. [Cold storage](#b)'],
    ['Option B', 'Option B costs less.\n\n**Option B: Cold storage**'],
  ] as const)
    it(`names what "Chosen option: ${choice}" is`, () => {
      assert.equal(
        summarize(`Chosen option: ${choice}, because it is cheap.`, options),
        `Chosen option: ${choice} (Cold storage), because it is cheap.`,
      );
    });

  it('stays as it is if it says what was chosen, or the record has no such option', () => {
    for (const summary of [
      'Chosen option: Option 2 - cheap storage.',
      'We chose option 2, cold storage.',
      'We chose option 3.',
      'Chosen option: A queue.',
    ])
      assert.equal(
        summarize(
          summary,
          '## Options\n\n* Option A: A disk\n* Option 2: Cold storage\n\n## Steps\n\n1. a\n2. b\n3. c',
        ),
        summary,
      );
  });
});

describe('the section that a search opens', () => {
  const open = (text: string, query: string) => findPassage(toGuide('ship.md', text), query);
  const SECTIONS =
    '## Deploy\n\nRun the pipeline.\n\n## Checks\n\nWatch it.\n\n## Logs\n\nRead them.\n\n## Alerts\n\nAct.\n\n';

  for (const [behavior, section, query] of [
    ['a heading has a word of the title', '## Rollback\n\nPromote the last build.', 'rollback'],
    ['a longer heading has it', '## Rollback of a release\n\nPromote the last build.', 'how do we rollback?'],
    ['only a sentence has it', '## Undo\n\nPromote the last build for a rollback.', 'rollback'],
    ['the heading has only subsections', '## Rollback\n\n### Steps\n\nPromote the last build.', 'Rollback'],
    ['the heading has only common words', '## What to do\n\nPromote the last build.', 'what to do'],
    [
      'the heading has markup',
      '## 2. The `<env>` [pipeline](a.md)\n\nPromote the last build.',
      '2. the <env> pipeline',
    ],
    [
      'another heading has the same words and more',
      '## Rollback of data\n\nA rollback is slow.\n\n## Rollback\n\nPromote the last build.',
      'rollbacks',
    ],
  ] as const)
    for (const intro of ['', 'This page is for operators.\n\n'])
      it(`if ${behavior}${intro && ', below an introduction'}`, () => {
        const { lines } = open(`# Deploy and rollback\n\n${intro}${SECTIONS}${section}`, query);
        assert.match(lines[0]?.text ?? '', /^Promote/);
      });

  it('is the one with the heading in a page that is too long to read whole', () => {
    const rivals = Array.from({ length: 40 }, (_, n) => `## Rollback ${n}\n\nA rollback.\n\n${paragraphs(50)}`);
    const text = `# Page\n\n${rivals.join('')}## Rollback\n\nPromote it.`;
    assert.equal(open(text, 'rollback').line, text.split('\n').length);
  });

  it('is the heading itself if its section has no sentence', () => {
    const { line, lines } = open('# Page\n\nSee the overview.\n\n## Overview\n\n![](a.png)', 'overview');
    assert.deepEqual([line, lines.map(({ text }) => text)], [5, ['Overview']]);
  });
});

describe('a passage that is too long for its rows', () => {
  const long = `The gallery ${'is drawn again, '.repeat(16)}and then shown.`;

  it('keeps its first sentence whole', () => {
    const { lines, brief } = findPassage(`${long} Another one follows.`, 'gallery', 4);
    assert.deepEqual([lines.map(({ text }) => text), brief], [[long], long]);
  });

  it('is still cut if it never ends', () => {
    assert.match(read(`The gallery ${'goes on '.repeat(500)}`, 'gallery', 4), /^.{100,600} …$/);
  });
});
