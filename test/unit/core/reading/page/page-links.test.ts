/** Where the links in a guide or a record lead, from its file to its page. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { formatGuideLink, parseGuideLink } from '../../../../../core/documents/guides/guide-link';
import { parseGuide } from '../../../../../core/documents/guides/parse-guide';
import { describeGuideText, resolvePathTargets } from '../../../../../core/machine/cache-db/path-targets';
import { buildPage } from '../../../../../core/reading/page/build-page';
import { printHtml } from '../../../../support/print-html';

const HOST = 'https://github.com/acme/shop/blob/main/';

const FILES: Record<string, string> = {
  'README.md': '',
  'CONTRIBUTING.md': '',
  'docs/index.md': '',
  'docs/contributing.md': '',
  'docs/setup.md': '',
  'docs/ops/README.md': '',
  'docs/ops/setup.md': '',
  'docs/ops/On call.md': '',
  'docs/ops/02-deploy.mdx': '',
  'docs/ops/logs.html.md.erb': '',
  'docs/ops/alerts/_index.md': '',
  'docs/_notes/disks.md': '',
  'docs/moved.md': 'permalink: /help/first-day/\nredirect_from:\n  - /old/start',
  'docs/ops/long-name.md': 'slug: short',
  'docs/x.md': 'title: Paging people',
  'docs/norms/reviews.md': '',
  'docs/norms/1-Team life/lunch.md': '',
};
const guides = Object.entries(FILES).map(
  ([path, fields]) => parseGuide(path, Buffer.from(`---\n${fields || 'layout: page'}\n---\nText`)) ?? assert.fail(),
);

function render(document: string, path = 'docs/ops/On call.md'): string {
  const targets = resolvePathTargets(undefined, describeGuideText('shop', { path, document }), {
    guides,
    filesUrl: HOST,
  });
  const paths = new Map(
    [...targets].flatMap(([text, { guide, guideFolder, heading, url }]) => {
      const href = guide ? guide.path + (heading ? `#${heading}` : '') : (guideFolder ?? url);
      return href === undefined ? [] : [[text, { href, tooltip: '' }] as const];
    }),
  );
  return printHtml(buildPage({ form: 'document', text: document }, { paths }).body, ({ code }) => code);
}

const follow = (markdown: string, from?: string): string | undefined =>
  /href="([^"]*)"/.exec(render(markdown, from))?.[1];

describe("a page's links", () => {
  const cases: (readonly [markdown: string, target: string | undefined, from?: string])[] = [
    ['[a](setup.md)', 'docs/ops/setup.md'],
    ['[a](../setup.md#tools)', 'docs/setup.md#tools'],
    ['[a](../setup/)', 'docs/ops/setup.md'],
    ['[a](../../setup/#tools)', 'docs/setup.md#tools'],
    ['[a](../setup)', 'docs/setup.md'],
    ['[a](../setup/)', 'docs/setup.md', 'docs/ops/README.md'],
    ['[a](setup.html?tab=1)', 'docs/ops/setup.md'],
    ['[a](SETUP.MD)', 'docs/ops/setup.md'],
    ['[a](..\\setup.md)', 'docs/setup.md'],
    ['[a](./)', 'docs/ops/README.md', 'docs/ops/README.md'],
    ['[a](ops/index.html)', 'docs/ops/README.md', 'docs/setup.md'],
    ['[a](logs.html)', 'docs/ops/logs.html.md.erb'],
    ['[a](deploy)', 'docs/ops/02-deploy.mdx'],
    ['[a](alerts/)', 'docs/ops/alerts/_index.md'],
    ['[a](short)', 'docs/ops/long-name.md'],
    ['[a](On%20call.md)', 'docs/ops/On call.md', 'docs/ops/setup.md'],
    ['[a](ops/setup)', 'docs/ops/setup.md'],
    ['[a](/docs/setup)', 'docs/setup.md'],
    ['[a](/setup)', 'docs/setup.md'],
    ['[a](/ops/setup.md)', 'docs/ops/setup.md'],
    ['[a](/contributing/)', 'docs/contributing.md'],
    ['[a](/CONTRIBUTING.md)', 'CONTRIBUTING.md'],
    ['[a](/)', 'docs/index.md'],
    ['[a](/handbook/ops/on-call/)', 'docs/ops/On call.md'],
    ['[a](/notes/disks/)', 'docs/_notes/disks.md'],
    ['[a](/help/first-day)', 'docs/moved.md'],
    ['[a](/old/start/)', 'docs/moved.md'],
    ['[a](../../ops/setup/)', 'docs/ops/setup.md', 'docs/moved.md'],
    ['[a](/ops/logs.html)', 'docs/ops/logs.html.md.erb', 'README.md'],
    ['[a][b]\n\n[b]: /docs/setup', 'docs/setup.md'],
    ['<a href="../../setup/">a</a>', 'docs/setup.md'],
    ['[[Setup]]', 'docs/ops/setup.md'],
    ['[[Setup]]', 'docs/setup.md', 'README.md'],
    ['[[ops/on-call#Night shifts|a]]', 'docs/ops/On call.md#Night shifts'],
    ['| A |\n| - |\n| [[Disks\\|a]] |', 'docs/_notes/disks.md'],
    ['[[Paging people]]', 'docs/x.md'],
    ['[a]({% link _notes/disks.md %})', 'docs/_notes/disks.md'],
    ['[a]({% page "/setup/#tools" %})', 'docs/setup.md#tools'],
    ['[a]({{ site.baseurl }}/setup/)', 'docs/setup.md'],
    ["[a]({{ '/setup/' | relative_url }}#tools)", 'docs/setup.md#tools'],
    ['[a]({{< relref "./setup.md" >}})', 'docs/ops/setup.md'],
    ['{doc}`/setup`', 'docs/setup.md'],
    ['{doc}`a <../setup>`', 'docs/setup.md'],
    ['[a](/norms)', 'docs/norms/'],
    ['[a](../norms/)', 'docs/norms/'],
    ['[a](docs/norms)', 'docs/norms/', 'README.md'],
    ['[a](./)', 'docs/ops/README.md'],
    ['[a](./#pay)', 'docs/ops/On call.md#pay'],
    ['[a](./)', 'docs/norms/', 'docs/norms/reviews.md'],
    ['[a](/Norms/team-life/#food)', 'docs/norms/1-Team life/'],
    ['[a](../../src/)', `${HOST}src`],
    ['[a](../norms.md)', `${HOST}docs/norms.md`],
    // A page that isn't published must not be taken for a namesake that is.
    ['[a](contributing.md)', `${HOST}docs/ops/contributing.md`],
    ['[a](/hr/setup.md)', `${HOST}hr/setup.md`],
    ['[a](../../src/app.ts#L4)', `${HOST}src/app.ts#L4`],
    ['[a](secret.md#keys)', `${HOST}docs/ops/secret.md#keys`],
    ['![a](setup.png)', `${HOST}docs/ops/setup.png`],
    ['[a](//evil.example/setup.md)', undefined],
    ['[a](javascript:setup)', undefined],
    ['[[Nothing]] and `[[Setup]]`', undefined],
  ];
  for (const [markdown, target, from] of cases)
    it(`${JSON.stringify(markdown)}${from ? ` in ${from}` : ''} leads to ${target ?? 'no page'}`, () =>
      assert.equal(follow(markdown, from), target));

  it("follows Sphinx's links from the root of a site, but not those to another site", () => {
    const followRst = (text: string): string | undefined =>
      follow(parseGuide('docs/ops/a.rst', Buffer.from(text))?.document ?? '', 'docs/ops/a.rst');
    assert.equal(followRst('See :doc:`/setup`.'), 'docs/setup.md');
    assert.equal(followRst('See :doc:`the logs </ops/logs>`.'), 'docs/ops/logs.html.md.erb');
    assert.equal(followRst('See :doc:`python:setup`.'), undefined);
  });

  it('keeps what only looks like a link as it is written', () => {
    for (const text of [
      'if [[ -f x ]]',
      '`[a]({% link x.md %})`',
      '```\n[a]({% link x.md %})\n```',
      '[a]({% link x.md | run this %})',
    ])
      assert.ok(render(text).includes(text.replaceAll(/`+\n?|\n/g, '')), render(text));
  });

  it('resolves every link of a long index', () => {
    const links = Array.from({ length: 600 }, (_, index) => `- [a](setup.md#step-${index})`);
    assert.equal(render(links.join('\n')).match(/href="docs\/ops\/setup\.md#/g)?.length, 600);
  });

  it("gives a heading the anchor that its author has set, and doesn't show that", () =>
    assert.equal(render('## Retries {#again}'), '<h2 id="text-retries"><span id="text-again"></span>Retries</h2>'));

  it('leads only to a known page or into the repository, whatever the link is', async () => {
    const parts = [
      '..',
      '.',
      '/',
      '/',
      '%',
      '%2e',
      '%2F',
      '#',
      '?',
      '\\',
      'docs',
      'setup',
      '.md',
      ':',
      '{{ ',
      '[[',
      ']]',
      '\ud800',
      ' ',
    ];
    const hrefs = fc.array(fc.constantFrom(...parts), { maxLength: 12 }).map((items) => items.join(''));
    const isSafe = (href: string): boolean =>
      [`[a](<${href}>)`, `[[${href}]]`].every((markdown) => {
        const target = follow(markdown) ?? '#';
        const [file = ''] = target.split('#');
        return Object.keys(FILES).some((known) => known.startsWith(file)) || new URL(target).href.startsWith(HOST);
      });
    await fc.assert(fc.property(hrefs, isSafe), { seed: 1, numRuns: 500 });
  });
});

describe('a link to a guide', () => {
  const guide = { project: 'shop', path: "docs/Ada's (new) a#b?%.md", title: 'Notes' };
  for (const hub of [{ hubId: 'h1' }, { hubId: 'h1', webAddress: 'https://hub.example' }])
    for (const place of [{}, { line: 41 }, { heading: 'größe-1' }])
      it(`is found again in a sentence: ${JSON.stringify({ ...hub, ...place })}`, () => {
        const link = /\w+:\/\/\S+/.exec(formatGuideLink(hub, guide, place))?.[0];
        const { project, path, line, heading } = parseGuideLink(`See (${link}).`) ?? assert.fail();
        const expected = { project: 'shop', path: guide.path, line: undefined, heading: undefined, ...place };
        assert.deepEqual({ project, path, line, heading }, expected);
      });
});
