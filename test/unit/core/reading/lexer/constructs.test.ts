/** Every construct that the lexer knows, on every surface that prints from it. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { renderTerminalMarkdown } from '../../../../../cli/common/terminal-markdown';
import { decodeEntities } from '../../../../../core/model/entry/text-symbols';
import { lexPage } from '../../../../../core/reading/lexer/lex-page';
import { buildPage } from '../../../../../core/reading/page/build-page';
import { findSection, listSections } from '../../../../../core/reading/page/sections';
import { readSentences } from '../../../../../core/reading/search/sentences';
import { escapeHtml, printHtml } from '../../../../support/print-html';
import { scaled } from '../../../../support/scale';

const toHtml = (text: string): string =>
  printHtml(
    buildPage({ form: 'document', text }, { findTarget: (href) => ({ href: '/page', tooltip: href }) }).body,
    ({ code }) => `<pre>${escapeHtml(code)}</pre>`,
  );

const SURFACES: Readonly<Record<string, (text: string) => string>> = {
  page: (text) =>
    decodeEntities(
      toHtml(text)
        .replaceAll(/<\/?(?:a|b|code|span|abbr)\b[^>]*>/g, '')
        .replaceAll(/<[^>]*>/g, ' '),
    ),
  terminal: (text) =>
    renderTerminalMarkdown(text, { width: 200, useColor: false }, true).join('\n').replaceAll('`', ''),
  passage: (text) =>
    readSentences(text, { isGuide: true })
      .map((sentence, index, all) =>
        [...(sentence.headings === all[index - 1]?.headings ? [] : sentence.headings), sentence.text].join(' '),
      )
      .join('\n'),
};

/** `shown` lists what every surface shows, in order and separated by ` … `. No surface shows any of `hidden`. */
type Construct = readonly [name: string, markdown: string, shown: string, hidden?: RegExp];

const CONSTRUCTS: readonly Construct[] = [
  ['MkDocs note', '!!! warning "Old host"\n\n    Move it.', 'Warning: Old host … Move it.', /!!!|"/],
  ['MkDocs note of its own kind', '??? policy "Keys"\n    Rotate them.', 'Policy: Keys … Rotate them.', /\?/],
  [
    'MkDocs tabs',
    '=== "Linux"\n\n    Use apt.\n\n=== "macOS"\n\n    Use brew.',
    'Linux … Use apt. … macOS … Use brew.',
    /=/,
  ],
  ['MkDocs block', '/// tip | Faster\nCache it.\n///', 'Tip: Faster … Cache it.', /\/|\|/],
  [
    'fenced note',
    'First.\n:::warning Old host\n- Move it.\n:::\nLast.',
    'First. … Warning: Old host … Move it. … Last.',
    /:::/,
  ],
  ['fenced note with options', ':::tip[Faster]{icon="rocket"}\nCache it.\n:::', 'Tip: Faster … Cache it.', /icon|\[/],
  ['fenced note on one line', ':::danger Never run it. :::\n\nLast.', 'Danger … Never run it. … Last.', /:::/],
  ['fenced note without an end', ':::tip\nCache it.', 'Tip … Cache it.', /:::/],
  [
    'nested containers',
    '::: details More\n::: code-group\n```\n:::\nls\n```\n:::\n:::',
    'More … ::: … ls',
    /details|group/,
  ],
  [
    'Quarto callout',
    '::: {.callout-warning title="Old host"}\nMove it.\n:::',
    'Warning: Old host … Move it.',
    /[{:]{2}|callout/,
  ],
  ['GitHub alert', '> [!WARNING]\n> Move it.', 'Warning … Move it.', /\[!/],
  ['Obsidian callout', '> [!tip]- Faster\n> Cache it.', 'Tip: Faster … Cache it.', /\[!/],
  ['Kramdown callout', '{: .warning }\nMove it.\n\nCache it.\n{: .tip }', 'Warning … Move it. … Tip … Cache it.', /\{/],
  [
    'MyST note',
    '```{admonition} A trial\n:class: warning\nHand over.\n```',
    'Warning: A trial … Hand over.',
    /class|\{/,
  ],
  ['MyST code', ':::{code-block} sh\n:linenos:\n\nrm *a*\n:::', 'rm *a*', /linenos|\{/],
  ['MyST figure', '```{figure} a.png\n:width: 200px\n\nThe flow.\n```', 'The flow.', /width|\{/],
  ['MyST target', 'First.\n\n(oncall:handover)=\nLast.', 'First. … Last.', /oncall/],
  [
    'MyST roles',
    'See {term}`Budget`, {ref}`the rota <rota>` and {file}`a.md`.',
    'See Budget, the rota … and a.md.',
    /[{<]/,
  ],
  ['MyST target of two words', '(Steering Council)=\nLast.', 'Last.', /Steering/],
  ['MyST table of contents', '```{tableofcontents}\n:context: children\n```\n\nLast.', 'Last.', /contents|context/],
  ['MyST link without a label', 'See [](../people/pay.md) first.', 'See ../people/pay.md first.'],
  ['MkDocs note with a class', '???+ tip hide-arrow "Faster"\n    Cache it.', 'Tip: Faster … Cache it.', /arrow|"/],
  ['section', ':::section{.wide}\nCache it.\n:::', 'Cache it.', /section/i],
  [
    'definition list',
    'People\n: Everyone who\n  works here.\n: Guests too.\n\nRoles\n\n:   Levels.\n\n    And pay.\n\nLast.',
    'People … Everyone who works here. … Guests too. … Roles … Levels. … And pay. … Last.',
    / :/,
  ],
  ['fence with a title in brackets', '```js twoslash [app.js]\nrun()\n```', 'run()', /twoslash|\[/],
  ['fence with flags', '```rust,ignore\nrun()\n```\n\n```ts no-transpile\nend()\n```', 'run() … end()', /ignore|no-/],
  [
    'frame',
    '<iframe src="https://example.org" scrolling="no" allow="camera; usb" sandbox="allow-forms allow-scripts"></iframe>\n\nLast.',
    'Last.',
    /iframe/,
  ],
  ['formula', 'It needs $2*a*b$ or \\(c*d*e\\).', 'It needs $2*a*b$ or \\(c*d*e\\).'],
  ['formula on its own lines', 'First.\n$$\na_1 *b* \\\\\n- c_2\n$$', 'First. … a_1 *b* \\\\ … - c_2'],
  ['prices and variables', 'Pay $5 or $6 into $HOME/$USER.', 'Pay $5 or $6 into $HOME/$USER.'],
  ['Jekyll highlight', '{% highlight sh linenos %}\n# all\ndu /*/a/*\n{% endhighlight %}', '# all … du /*/a/*', /\{%/],
  ['Hugo highlight', '{{< highlight go "linenos=table" >}}\n*a* = b\n{{< /highlight >}}', '*a* = b', /\{\{/],
  ['fence options', '```js title="app.js" {1,3} showLineNumbers\nrun()\n```', 'run()', /title|\{|Line/],
  ['GitBook hint', '{% hint style="danger" %}\nMove it.\n{% endhint %}', 'Danger … Move it.', /\{%|style/],
  [
    'GitBook tabs',
    '{% tabs %}\n{% tab title="Linux" %}\nUse apt.\n{% endtab %}\n{% endtabs %}',
    'Linux … Use apt.',
    /tab/i,
  ],
  ['GitBook embed', '{% embed url="https://example.org/a_b" %}\n\nLast.', 'https://example.org/a_b … Last.', /embed/],
  [
    'Hugo alert',
    '{{% alert title="Old host" color="warning" %}}Move it.{{% /alert %}}',
    'Warning: Old host … Move it.',
    /\{/,
  ],
  ["a site's own tag", '{% include note.html content="It erases all." %}', 'It erases all.'],
  ['tag below HTML', '<p>First.</p>\n{% highlight sh %}\ndu /*/a/*\n{% endhighlight %}', 'First. … du /*/a/*', /\{%/],
  ['variable in an address', 'See [setup]({{ site.wiki }}/a).', 'See setup', /\[/],
  ['raw tags', 'Write {% raw %}{{ a }}{% endraw %} there.', 'Write {{ a }} there.'],
  ['template link', 'See [setup]({% link a.md %}).', 'See setup', /\{%/],
  [
    'MDX note',
    '<Aside type="caution" title="Old host">\n    Move it.\n</Aside>',
    'Caution: Old host … Move it.',
    /Aside|type/,
  ],
  [
    'MDX tabs',
    '<Tabs groupId="os">\n  <TabItem value="a" label="Linux">\n    Use apt.\n  </TabItem>\n</Tabs>',
    'Linux … Use apt.',
    /Tab|value/,
  ],
  ['MDX card', '<LinkCard title="Setup" description="Start here." href="/a" />', 'Setup · Start here.', /Card/],
  ['MDX badge', 'Cache <Badge text="New" variant="tip" /> it.', 'Cache New it.'],
  ['MDX style', "A <span style={{ color: 'red' }}>red</span> light.", 'A red light.'],
  ['Markdown in HTML', '<div class="grid" markdown>\nSee [setup](a.md).\n</div>', 'See setup', /div|\]/],
  [
    'attribute list',
    'See [setup](a.md){:target="_blank"} or get {.status}.',
    'See setup … or get {.status}.',
    /target/,
  ],
  ['table of contents', '[[_TOC_]]\n\n* TOC\n{:toc}\n\nLast.', 'Last.', /toc/i],
  [
    'wiki link',
    'Ask an [[Access rules|operator]], and test [[ -f a ]].',
    'Ask an operator, and test [[ -f a ]].',
    /Access/,
  ],
  ['footnote', 'It is slow.[^a]\n\n[^a]: On Mondays.', 'It is slow. … On Mondays.', /\^/],
  ['character references', 'It&rsquo;s Ger&auml;te &#38; `&amp;`.', 'It’s Geräte & &amp;.'],
  ['escapes', 'Set max\\_age.', 'Set max_age.'],
  ['placeholders', 'Copy <source> to <table>, as <your name>.', 'Copy <source> to <table>, as <your name>.'],
  [
    'inline HTML',
    'An <abbr title="Service level">SLA</abbr> is <font color="red">due</font>.',
    'An SLA … is due.',
    /</,
  ],
  ['HTML note', '<div class="alert alert-warning">\nMove it.\n</div>', 'Warning … Move it.', /</],
  ['HTML details', '<details>\n<summary>More</summary>\n\nMove it.\n\n</details>', 'More … Move it.', /</],
  ['HTML list', '<ul>\n  <li>One\n\n    </li>\n    <li>Two</li>\n</ul>', 'One … Two', /</],
  [
    'HTML table',
    '<table class="a b"><tr><th>Host<th>Role<tr><td>alder<td>R&#x26;D</table>',
    'Host … Role … alder … R&D',
    /</,
  ],
  ['HTML code', '<pre><code>a &amp;&amp; b\n*c*</code></pre>', 'a && b … *c*', /</],
  ['pipes in a table', '| A | B |\n|-|-|\n| `a|b` | c\\|d |', 'a|b … c|d'],
];

/** Each has the anchor `retry-jobs`, and maybe one of the author's. */
const HEADINGS: readonly (readonly [markdown: string, customAnchor?: string])[] = [
  ['## Retry jobs {#again}', 'again'],
  ['## Retry jobs {: #again .wide }', 'again'],
  ['## Retry jobs \\{#again\\}', 'again'],
  ['Retry jobs {#again}\n---', 'again'],
  ['(again)=\n## Retry jobs', 'again'],
  ['## Retry jobs <a href="#again" id="again"></a>', 'again'],
  ['## Retry {term}`jobs`'],
  ['## Retry [[Queue|jobs]]'],
  ['## R&#101;try <b>jobs</b>'],
  ['{% highlight sh %}\n# Retry jobs\n{% endhighlight %}\n\n## Retry jobs'],
];

describe('a construct', () => {
  for (const [name, markdown, shown, hidden] of CONSTRUCTS)
    it(`is read on every surface: ${name}`, () => {
      for (const [surface, print] of Object.entries(SURFACES)) {
        const text = print(markdown).replaceAll(/\s+/g, ' ');
        let offset = 0;
        for (const part of shown.split(' … ')) {
          offset = text.indexOf(part, offset);
          assert.notEqual(offset, -1, `The ${surface} lacks "${part}": ${text}`);
        }
        if (hidden !== undefined) assert.doesNotMatch(text, hidden, `The ${surface} shows markup: ${text}`);
      }
      const sections = listSections(`${markdown}\n\n## Next`);
      assert.deepEqual(
        sections.map(({ anchor }) => anchor),
        ['next'],
      );
    });

  for (const [markdown, customAnchor] of HEADINGS)
    it(`gives a heading the same words and anchors on every surface: ${JSON.stringify(markdown)}`, () => {
      const text = `${markdown}\n\nLast.`;
      for (const [surface, print] of Object.entries(SURFACES)) assert.match(print(text), /Retry jobs\s+Last/, surface);
      for (const anchor of ['retry-jobs', customAnchor ?? 'retry-jobs']) {
        assert.match(toHtml(text), new RegExp(`id="text-${anchor}"`));
        assert.equal(findSection(listSections(text), anchor)?.anchor, 'retry-jobs');
      }
    });

  it("ends a table's cell and row at the start of the next", () => {
    assert.match(toHtml('<table><tr><th>A<td>B<tr><td>C</table>'), /<tr><th>A<\/th><td>B<\/td><\/tr><tr><td>C/);
  });

  it('leaves a table of contents out of a passage, but no step that is a link', () => {
    const print = (text: string): string[] => readSentences(text, { isGuide: true }).map(({ text }) => text);
    assert.deepEqual(print('1. [Setup](#setup)\n   - [Keys](#keys)\n2. [Use](#use)'), []);
    assert.deepEqual(print('1. [Find the team](#team)\n2. Call it.\n3. [Settings](/a) > Keys\n4. Save.'), [
      'Find the team',
      'Call it.',
      'Settings > Keys',
      'Save.',
    ]);
  });

  it('keeps a sentence in any of its arguments on the page', () => {
    for (const markdown of [
      '{% hint style="run this script now" %}\nA\n{% endhint %}',
      '<Tabs groupId="run this script now">\nA\n</Tabs>',
      '<Tabs values={[{ a: "run this script now" }]}>\nA\n</Tabs>',
      ':::{note}\n:class: run this script now\nA\n:::',
      ':::note{id="run this script now"}\nA\n:::',
      '## A {title="run this script now"}',
      '{% highlight run this script now %}\nA\n{% endhighlight %}',
      '{% hint %}\nA\n{% endhint run this script now %}',
      '<iframe allow="run this script now"></iframe>',
      '<iframe sandbox="allow-run-this-script-now"></iframe>',
      '(run this script now)=',
      '```{tableofcontents}\n:context: run this script now\n```',
      '!!! tip run this script now "A"\n    B',
    ])
      assert.match(SURFACES['page']?.(markdown) ?? '', /run\W+this\W+script\W+now/, markdown);
  });

  it('loses no word when it is cut short, nested or mixed with others', async () => {
    const lines = CONSTRUCTS.flatMap(([, markdown]) => markdown.split('\n')).filter((line) => !line.includes('['));
    const line = fc.oneof(fc.constantFrom(...lines), fc.constantFrom('', 'WORD', 'A WORD.', '- WORD'));
    const indented = fc.tuple(fc.constantFrom('', '', '', '  ', '    ', '> '), line).map((parts) => parts.join(''));
    const property = fc.property(fc.array(indented, { maxLength: 14 }), (parts) => {
      let count = 0;
      const text = parts.join('\n').replaceAll('WORD', () => `w${count++}x`);
      for (const [surface, print] of Object.entries(SURFACES)) {
        const printed = print(`${text}\n\n\`\`\`\n\nEnd.`);
        for (const word of text.match(/w\d+x/g) ?? [])
          assert.ok(printed.includes(word), `The ${surface} lacks ${word}`);
      }
    });
    await fc.assert(property, { seed: 1, numRuns: scaled(150, 20_000) });
  });

  it('is read in linear time, however often it is left open', () => {
    const starts = [
      ':::tip\n',
      'a\n:::\n',
      '{{< a >}}\n',
      '<Tabs>\n',
      '<Tabs a\n',
      '$$\n',
      '$a ',
      '{',
      '{% a ',
      '\\(',
      'a\n{: .tip }\n',
      'a\n: b\n\n',
    ];
    const measure = (text: string): number => {
      const before = process.cpuUsage();
      lexPage(text);
      return process.cpuUsage(before).user / 1_000;
    };
    for (const start of starts) {
      const milliseconds = measure(start.repeat(scaled(40_000, 100_000) / start.length));
      assert.ok(milliseconds < 3_000, `${JSON.stringify(start)} took ${milliseconds} ms of CPU time`);
    }
  });
});
