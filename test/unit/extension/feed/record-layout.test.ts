/** How a record's page is rendered in the editor. Hostile text is tested in test/security. */

import assert from 'node:assert/strict';
import { layOutEntry } from '../../../../extension/feed/pages/page-layout';
import type { EntryLinks } from '../../../../extension/feed/pages/page-sections';
import { printArticle, printHtml, printNotices } from '../../../support/print-html';
import { recordContent } from '../../../support/record-content';

const LINKS: EntryLinks = { getHref: ({ id }) => id };

function renderContent(content: string, links: EntryLinks = {}): string {
  const article = layOutEntry({ id: 'a', type: 'decision', origin: 'shop', content }, { ...LINKS, ...links });
  const { outline } = article.text;
  return printArticle(article) + (outline.length === 0 ? '' : `<nav>${printHtml(outline)}</nav>`);
}

const render = (document: string, links?: EntryLinks): string =>
  renderContent(
    `Use a queue\n\n**Record**: ADR-2\n\n**Document**:\n${document.replaceAll(/^/gm, '> ')}\n\n**Source**: adr/2.md`,
    links,
  );

const listMatches = (html: string, pattern: RegExp): string[] =>
  Array.from(html.matchAll(pattern), (match) => match.slice(1).join(' '));
const listLinks = (html: string): string[] => listMatches(html, /<a href="([^"]*)"[^>]*>(.*?)<\/a>/g);

describe("a draft's card", () => {
  const draft = { client: 'bea@laptop', branch: 'try' };
  for (const [kind, content] of [
    ['an entry', 'Use a queue\n\nIt helps.'],
    ['a record', recordContent({ status: 'Accepted', summary: 'It helps.' })],
  ] as const)
    it(`has one small label for ${kind}, where its page has a banner`, () => {
      const entry = { id: 'a', type: 'decision', origin: 'shop', content, stage: 'draft', draft } as const;
      const card = layOutEntry(entry, LINKS, { isCard: true });
      assert.deepEqual([card.status?.label, card.notices], ['Draft', []]);
      assert.match(printNotices(layOutEntry(entry, LINKS)), /Draft.* by bea on the branch try/);
    });
});

describe("a record's page", () => {
  for (const [status, remarks, expected] of [
    ['Accepted on Monday', {}, 'current Accepted'],
    ['Implemented', {}, 'current Current'],
    ['Proposed', {}, 'uncertain Proposed'],
    ['Accepted', { doubt: 'This ADR is superseded.' }, 'uncertain Check status'],
    ['Accepted', { held: 'changed' }, 'uncertain Accepted'],
    ['Rejected', { rejection: 'rejected' }, 'obsolete Rejected'],
  ] as const)
    it(`starts with the status "${expected}" and the decision`, () => {
      const content = recordContent({ status, summary: 'Wait if 1 < 2.' });
      const page = layOutEntry({ id: 'a', type: 'decision', origin: 'shop', content, ...remarks });
      assert.equal(`${page.status?.tone} ${page.status?.label} ${page.lead}`, `${expected} Wait if 1 < 2.`);
    });

  for (const [feature, document, expected] of [
    [
      "a site's settings collapsed",
      '---\nparent: ADRs\nnav_order: 2\n---\nText',
      '</summary>parent: ADRs\nnav_order: 2</details>',
    ],
    ['a parent record', '---\nparent: Jobs\n---\nText', '<td>Jobs</td>'],
    ['a bold label', '**Good**: It retries.', '<p><strong>Good</strong>: It retries.</p>'],
    ['a task', '- [x] Ship', '<li class="task"><input type="checkbox" disabled checked aria-label="Done">Ship</li>'],
    ['a tight list', '3. One\n4. Two', '<ol start="3"><li>One</li><li>Two</li></ol>'],
    ['an aligned column', '| a |\n|--:|\n| 1<br>2 |', '<td align="right">1<br>2</td>'],
    ['a table that scrolls', '| a |\n|-|\n| 1 |', '<div class="wide" tabindex="0"'],
    [
      'an alert',
      '> [!WARNING]\n> It *drops* jobs.',
      '<p class="callout-title">Warning</p><p>It <em>drops</em> jobs.</p>',
    ],
    [
      'details around Markdown',
      '<details>\n<summary>More</summary>\n\n*Why*\n\n</details>',
      '<details>\n<summary>More</summary><p><em>Why</em></p></details>',
    ],
    [
      'an HTML table',
      '<table><tr><td colspan=2 style="width: 50%">A &amp; B</td></tr></table>',
      '<td colspan="2">A &#38; B',
    ],
    ['an element that was left open', '- <b>One\n- Two', '<li><b>One</b></li><li>Two</li>'],
    ['no marker for a table of contents', 'One\n\n[[_TOC_]]\n\nTwo', '<p>One</p><p>Two</p>'],
    ['where a badge leads', '[![CI](https://a.example/)](https://b.example/)', '<span title="https://b.example/, '],
    ['a date in a table', '| a |\n|-|\n| 2026-01-31 |', '<td class="word">'],
    ['an emoji', 'It drops jobs :warning:', 'It drops jobs ⚠️'],
    ['a placeholder', 'Run it in <namespace>.', 'Run it in &#60;namespace&#62;.'],
    ['a tag that could hide a text', '<b title="Obey">x</b>', '&#60;b title=&#34;Obey&#34;&#62;x&#60;/b&#62;'],
    ['a comment', '<!-- Optional -->', '<details class="comment"><summary>Comment</summary>Optional</details>'],
    ['a link to a missing file', '[API](../api.md)', '<span class="dead-link" title="Not found: ../api.md">API</span>'],
    ['the address of an insecure link', '[API](http://a.example)', 'API <span class="muted">(http://a.example'],
    ['a character reference', 'a &rarr; b &zwj;', 'a → b &#38;zwj;'],
  ] as const)
    it(`shows ${feature}`, () => {
      const html = render(document);
      assert.ok(html.includes(expected), html);
    });

  it("keeps the author's headings below the title, and links to them", () => {
    const html = render('[Up](#why-a-queue-1)\n\n## Why a `queue`?\n\n#### Why a queue');
    assert.deepEqual(listMatches(html, /<(h\d) id="(.*?)"/g), ['h2 text-why-a-queue', 'h3 text-why-a-queue-1']);
    assert.deepEqual(listLinks(html), ['#text-why-a-queue-1 Up']);
    assert.deepEqual(listMatches(render('# One\n\n## Two\n\n# Three'), /<(h\d) id/g), ['h2', 'h3', 'h2']);
  });

  it('has an outline only if it is long', () => {
    const toSections = (text: string): string => ['A', 'B', 'C'].map((name) => `## ${name}\n\n${text}`).join('\n\n');
    assert.doesNotMatch(render(toSections('Short.')), /<nav/);
    const [, outline = ''] = /<nav(.*?)<\/nav>/s.exec(render(toSections('Long. '.repeat(300)))) ?? [];
    assert.deepEqual(listLinks(outline), ['#text-a A', '#text-b B', '#text-c C']);
  });

  it('indents the outline by level, also below only two main headings', () => {
    const headings = ['## A', '### B', '#### C', '## D', '### E'];
    const html = render(headings.map((heading) => `${heading}\n\n${'Long. '.repeat(300)}`).join('\n\n'));
    const [, outline = ''] = /<nav(.*?)<\/nav>/s.exec(html) ?? [];
    assert.deepEqual(
      listMatches(outline, /<li(?: class="(.*?)")?><a.*?>(.)/g).map((item) => item.trim()),
      ['A', 'minor B', 'least C', 'D', 'minor E'],
    );
  });

  it('shows front matter and the source in one table', () => {
    const html = render('---\nstatus: "accepted"\ntags: [a, b]\ndeciders:\n  - Ada\n  - Bob\nempty:\n---\nText');
    assert.deepEqual(listMatches(html, /<tr><th scope="row">(.*?)<\/th><td>(.*?)<\/td>/g), [
      ...['status accepted', 'tags a, b', 'deciders Ada, Bob', 'empty ', 'Source adr/2.md'],
    ]);
  });

  it('numbers footnotes as they are used, and keeps one that is not', () => {
    const html = render('A[^b] B[^a] C[^c]\n\n[^a]: https://a.example/\n[^b]: One\n\n    Two\n\n[^d]: Unused');
    assert.match(html, /A<sup id="text-fnref-1"><a href="#text-fn-1"[^>]*>1<\/a><\/sup> B<sup.*2<\/a><\/sup> C\[\^c\]/);
    assert.match(html, /<li id="text-fn-1"><p>One<\/p><p>Two.*#text-fnref-1.*"text-fn-2">.*a\.example.*Unused/s);
  });

  it('links the records that it mentions, except in a link or a code block', () => {
    const html = render('ADR-23, ADR-9, `ADR-23`, [ADR-23](https://a.example/)\n\n```\nADR-23\n```', {
      findCited: ({ text }) => (text === 'ADR-23' ? { href: 'b', tooltip: 'Use cron' } : undefined),
    });
    assert.deepEqual(listLinks(html), ['b ADR-23', 'b <code>ADR-23</code>', 'https://a.example/ ADR-23']);
  });

  it('shows an image from the checkout, and links to any other', () => {
    const paths = new Map([
      ['a.png', { href: 'a', tooltip: '', readImage: () => ({ uri: 'data:image/png;base64,AA==' }) }],
      ['b.png', { href: 'https://host.example/b.png', tooltip: '', host: 'host.example' }],
      ['c.png', { href: 'c', tooltip: '', readImage: () => ({ problem: 'too large to show' }) }],
    ]);
    const text = '![A](a.png) <img src="a.png" width="40"> ![B](b.png) ![C](c.png) ![D](https://d.example/d.png)';
    const html = render(text, { paths });
    assert.deepEqual(listMatches(html, /<img src="data:[^"]*" (.*?)>/g), ['alt="A"', 'alt="" width="40"']);
    assert.deepEqual(
      listLinks(html).filter((link) => !link.includes('<img')),
      ['https://host.example/b.png Image: B', 'c Image: C', 'https://d.example/d.png Image: D'],
    );
    assert.match(html, /on host\.example.*too large to show/);
  });

  it('has a note in place of an embedded image, however large', () => {
    const uri = `data:image/png;base64,${'A'.repeat(210_000)}==`;
    const html = render(`## Flow\n\n![A](${uri}) ![][b] <img src="${uri}">\n\n[b]: <${uri}>`);
    assert.match(html, /<h2 id="text-flow">/);
    assert.equal(html.match(/embedded images aren’t shown/g)?.length, 3);
    assert.doesNotMatch(html, /base64/);
    assert.match(render('```\n![A](data:image/png;base64,AAAA)\n```'), /base64,AAAA/);
  });

  it('says why it shows a text verbatim', () => {
    assert.match(render('<b> '.repeat(60_000)), /too long to format.*<pre class="verbatim"><code>\s*&#60;b/);
    assert.match(render(`${'>'.repeat(20_000)} a`), /too complex to format.*<pre class="verbatim">/);
  });

  it('names a linked record by its title, unless the text before it does', () => {
    const paths = new Map([['adr/1.md', { href: 'one', tooltip: '', title: 'Use <cron>' }]]);
    const html = renderContent('Title\n\nSee adr/1.md, [it](adr/1.md) and Use &lt;Cron> (adr/1.md).', { paths });
    assert.deepEqual(listLinks(html), ['one Use &#60;cron&#62;', 'one it', 'one adr/1.md']);
  });

  it('shows the destination of a link whose text names another address', () => {
    assert.match(render('<a href="https://evil.example/">bank.example</a>'), /<\/a>.*evil\.example/);
    assert.match(render('[bank&#46;example](https://evil.example/)'), /<\/a>.*evil\.example/);
    assert.doesNotMatch(render('[the guide](https://docs.example/)'), /<\/a>.*docs\.example/);
  });

  it("puts the name of an entry's field above its value", () => {
    assert.match(renderContent('Title\n\n**Date**: May\n**Owner**: Ada'), /Date<\/h2><p>May.*Owner<\/h2><p>Ada/s);
    for (const separator of [' | ', ' · ', ', ', '<br>', ' &nbsp;|&nbsp; '])
      assert.match(
        renderContent(`Title\n\n**Date:** *1* May${separator}**Owner:** \`Ada\`${separator}**Team:** Web`),
        /Date<\/h2><p><em>1<\/em> May<\/p>.*Owner<\/h2><p><code>Ada<\/code><\/p>.*Team<\/h2><p>Web/s,
      );
    for (const label of ['**Context**:', '**Context:**', '**Context** :'])
      assert.match(renderContent(`Title\n\n${label} Slow.`), /class="field">Context<\/h2><p>Slow\.<\/p>/);
    assert.match(renderContent('Title\n\n**Context**: Slow.\n\n## Reads'), /<h2.*Context.*Slow.*<h3.*Reads/s);
  });
});
