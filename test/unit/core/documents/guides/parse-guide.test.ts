/** A guide's title, its passage, and the line that a result points to. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import { toGuideView } from '../../../../../core/documents/guides/guide';
import { describeFacts, withOverdue } from '../../../../../core/documents/guides/guide-facts';
import { parseGuide } from '../../../../../core/documents/guides/parse-guide';
import { formatFullGuide } from '../../../../../core/integrations/agent/guide-results';
import type { GuideFacts } from '../../../../../core/model/protocol/guide-search';
import { findGuidePassage } from '../../../../../core/reading/search/guide-passage';
import { parseQuery, searchInMemory } from '../../../../../core/reading/search/search';
import { scaled } from '../../../../support/scale';

const parse = (path: string, text: string | Buffer) =>
  toGuideView(parseGuide(path, Buffer.from(text)) ?? assert.fail(path), 'shop');

function findPassage(path: string, text: string | Buffer, query = 'failed job parked') {
  const [hit] = searchInMemory(parseQuery(query), [parse(path, text)]);
  const { brief: passage, line } = findGuidePassage(hit ?? assert.fail('no result'), 0);
  return { passage, line };
}

const ANSWER = 'A failed job is parked.';
const PAGES = {
  'plain.md': `# Jobs\n\n- [Failed job parked](#retries)\n\n## Retries\n\nWorkers share\none queue.\n${ANSWER}\n`,
  'site.md': `---\ntitle: "Jobs"\nweight: 2\n---\n\n<!--\nA failed job was parked by hand.\n-->\nIntro.\n\n<!-- a\nb -->\n## Retries\n\n${ANSWER}\n`,
  'page.mdx': `import Tabs from 'tabs';\n\n# Jobs\n\n{/* a\nb */}\n\n## Retries\n\n${ANSWER}\n`,
  'page.rst': `.. _jobs:\n\n====\nJobs\n====\n\n.. note::\n\n   Read this.\n\nRetries\n-------\n\n${ANSWER}\n`,
  'page.adoc': `= Jobs\n:toc:\n\n// hidden\n[source,sh]\n----\nrun\n----\n\n== Retries\n\n${ANSWER}\n`,
  'long.md': `# Jobs\n\n${'## Queue\n\nEach job waits its turn here.\n\n'.repeat(2_000)}## Retries\n\n${ANSWER}\n`,
};

describe('reading a guide', () => {
  for (const [path, text] of Object.entries(PAGES))
    it(`points to the answer's line in ${path}, however it was saved`, () => {
      const expected = { passage: `Retries: ${ANSWER}`, line: text.split('\n').indexOf(ANSWER) + 1 };
      const utf16 = () => Buffer.from(`\uFEFF${text}`, 'utf16le');
      for (const bytes of [
        text,
        `\uFEFF${text.replaceAll('\n', '\r\n')}`,
        text.replaceAll('\n', '\r'),
        utf16(),
        utf16().swap16(),
      ]) {
        assert.equal(parse(path, bytes).title, 'Jobs');
        assert.deepEqual(findPassage(path, bytes), expected);
      }
    });

  it('includes the command that a passage introduces', () => {
    const pages = {
      'a.md': ':::tip\nTo see a failed job:\n:::\n\n```sh\nqueue list\n```',
      'a.rst': 'To see a failed job:\n\n.. prompt:: bash\n\n   queue list\n',
    };
    for (const [path, text] of Object.entries(pages))
      assert.match(findPassage(path, text).passage, /^(?:Tip: )?To see a failed job: queue list$/);
  });

  it('reads a huge section, table or heading only a few times to find its passage', () => {
    for (const start of [
      'Each job waits.\n\n'.repeat(9_000),
      '| job | waits |\n'.repeat(9_000),
      `## ${'job '.repeat(30_000)}\n${'A job waits. '.repeat(200)}`,
    ]) {
      const text = `${start}\n\n${ANSWER}`;
      const hit = searchInMemory(parseQuery('failed job parked'), [parse('a.md', text)])[0] ?? assert.fail('no result');
      let scanned = 0;
      const findTerms = (part: string) => {
        scanned += part.length;
        return hit.match.findTerms(part);
      };
      assert.equal(findGuidePassage({ ...hit, match: { ...hit.match, findTerms } }, 0).line, text.split('\n').length);
      assert.ok(scanned < 2 * text.length, `${scanned} of ${text.length}`);
    }
  });

  it('finds the title that a reader sees, or else uses the name', () => {
    const rows = [
      ['[![CI](a.svg)](b)\n\n# **Shop** `api` [![x](y)](z) {#top}\n\nText.', 'Shop api'],
      ['<h1 align="center">\n<img src="a.png"> Shop\n</h1>\n\n# Install', 'Shop'],
      ["+++\ntitle = 'Shop'\n+++\nText.", 'Shop'],
      ['# Shop · [![x](y)](z)', 'Shop'],
      ['Shop\n====\n\nText.', 'Shop'],
      ['## Shop\n\n### Install', 'Shop'],
      ['## Install\n\n## Run', 'Load tests'],
      ['```sh\n# comment\n```', 'Load tests'],
      ['---\ntitle: null\n---\n# Shop', 'Shop'],
      ['---\ntitle: ~\n---\n# Shop', 'Shop'],
      ['---\ntitle: ""\n---\n# Shop', 'Shop'],
      ['---\ntitle: >-\n  Shop\n  api\n---\nText.', 'Shop api'],
      ['---\ntitle:\n  Shop\n  api\n---\nText.', 'Shop api'],
      ['---\nname: &name "Caf\\u00e9"\ntitle: *name\n---\nText.', 'Café'],
      ['+++\ntitle  = ' + '"'.repeat(3) + '\nShop' + '"'.repeat(3) + '\n+++\nText.', 'Shop'],
      ['---\ntitle: Fix #31 first\n---\nText.', 'Fix #31 first'],
      ['---\ntitle: 1.10\n---\nText.', '1.10'],
      ['---\ntitle: Shop: api\n---\nText.', 'Shop: api'],
      ['# Return `{:error, reason}` or {:ok} {: .wide #top}', 'Return {:error, reason} or {:ok}'],
      ['# Use `{{ page.name }}`, `<%= a %>` and `m[i][j]` { #use }', 'Use {{ page.name }}, <%= a %> and m[i][j]'],
      ['# Blocks such as {#if} and {{ .Values }}', 'Blocks such as {#if} and {{ .Values }}'],
      ['# Shop {{< badge >}}', 'Shop'],
      ['# Caf&eacute; `&#x20;`&#x20;', 'Café &#x20;'],
      ['# {{ title }}\n\nText.', 'Load tests'],
    ];
    for (const [text = '', title] of rows) assert.equal(parse('load_tests/README.md', text).title, title, text);
  });

  it('starts with the description, and ends with the tags', () => {
    for (const frontMatter of [
      '---\ndescription: If it is stolen\ntags: [laptop, "it"]\n---',
      '---\nDescription: >-\n  If it is\n  stolen\nweight: 2\ntags:\n- laptop\n- it\n---',
      "---\ndescription: 'If it\n  is stolen'\ntags: laptop, it\n---",
      '+++\ndescription = "If it is stolen"\ntags = [\n  "laptop",\n  "it",\n]\n+++',
      '---\ndescription:\n  If it is\n  stolen\ntags:\n  [laptop,\n   it]\n---',
      '---\n{ description: If it is stolen, tags: [laptop, it] }\n---',
      '{ "description": "If it is stolen", "tags": ["laptop", "it"] }',
    ]) {
      const { document } = parse('a.md', `${frontMatter}\n# Equipment\n\nCall us.`);
      assert.equal(document, 'If it is stolen\n\nCall us.\n\nTags: laptop, it', frontMatter);
    }
    assert.equal(parse('a.md', '---\ndescription: Call us.\n---\nCall us. Soon.').document, 'Call us. Soon.');
    assert.equal(parse('a.md', '---\ndescription: Call the desk.\n---\nCall the Desk.').document, 'Call the Desk.');
    assert.equal(parse('a.md', '---\ndescription: "# <b>"\n---\n').document, '\\# \\<b>');
  });

  it("has none of a site generator's comments, unless they are in code", () => {
    for (const comment of [
      '{% comment %}\nInitech\n{%- endcomment -%}',
      '{% # Initech %}',
      '{{/* Initech */}}',
      '{{- /* Initech */ -}}',
      '{{< comment >}}Initech{{< /comment >}}',
      '{# Initech #}',
      '{/* Initech */}',
      '{::comment}\nInitech\n{:/comment}',
      '%%\nInitech\n%%',
      '% Initech',
      '% Initech\n% of Initech',
      '%%Initech%%',
      '%%time to leave Initech%%',
      '%%TODO: Initech\n\nInitech %%',
      '%% Initech runs %%time\n\nInitech %%',
    ]) {
      assert.match(parse('a.md', `Before.\n\n${comment}\n\nAfter.`).document, /^Before\.\s+After\.$/, comment);
      const code = `\`\`\`\n${comment}\n\`\`\``;
      assert.equal(parse('a.md', code).document, code);
    }
    for (const text of ['## Setup {#setup}\n\n## Run {#run}', 'Use {{</* note */>}}.', 'From 5%% to 9%%.'])
      assert.equal(parse('a.md', text).document, text);
  });

  it('has no comment that stands next to a word or a stray percent sign', () => {
    for (const [text = '', kept] of [
      ['%% Initech %%Ask first.', 'Ask first.'],
      ['%%\nInitech\n%%Ask first. %% Initech %%', 'Ask first.'],
      ['%%机密 %%先问。', '先问。'],
      ['%%TODO (Initech)%%ask first.', 'ask first.'],
      ['%%Initech %%\n\nPrint 100%% of it.', 'Print 100%% of it.'],
      ['%%Initech\nagain %%\n\nPrint "%d%%" or a%%20b.', 'Print "%d%%" or a%%20b.'],
      ['%%debug this with\nInitech\n%%\n\nAsk first.', 'Ask first.'],
      ['[rota]: /rota\n% Initech', '[rota]: /rota'],
      ['$$\nx\n$$\n% Initech', '$$\nx\n$$'],
    ])
      assert.equal(parse('a.md', text).document, kept);
  });

  it("has no sentence of a helper that is turned off, and no string that is Ruby's data", () => {
    const helper = `<%= warning_text('Initech') %>`;
    for (const code of [
      `<%# ${helper} %>`,
      `<% # ${helper}`,
      `<% if false %>\n${helper}\n<% end %>`,
      `<%- unless true -%><% teams.each do |team| %><% if team %><% else %><% end %><% end %>${helper}<% end %>`,
      `<%\n=begin\n%>\n<% end %>${helper}\n<%\n=end\n%>`,
      `<%= 'Initech'.crypt('salt') %>`,
      `<%= 'Initech' == buyer ? sold : open %>`,
    ]) {
      const { document } = parse('a.html.md.erb', `Before.\n\n${code}\n\n<%= 'Ask first.' %>`);
      assert.doesNotMatch(document, /Initech/, code);
      assert.match(document, /Ask first\.$/, code);
    }
    const text = `<% if false %>${helper}<% else %><%= 'Ask first.'.upcase %><% end %>`;
    assert.equal(parse('a.html.md.erb', text).document, 'Ask first.…');
  });

  it('keeps the prose that only looks like a comment', () => {
    for (const text of [
      'Start with %%time here. Never in production.\n\n## Output\n\nUse %%capture there.',
      'Use %%custom (or %%other).',
      'Run for %%i in (*.log) do echo %%i now.',
      'Start with %%time here.\n\nThe markers are `%%`, and print 100%% of it.',
      'The disk is at 90\n% and still growing.',
      '- The disk is at 90\n% and still growing.',
      '<pre>\n% make\n\n% make install\n</pre>',
      '% used | Action\n--- | ---\n90 | Page us',
    ])
      assert.equal(parse('a.md', text).document, text);
    for (const [text = '', kept] of [
      ['Use %%time here.\n\nKeep. %% Initech %%', 'Use %%time here.\n\nKeep.'],
      ['Use %%mine here. %% Initech %% And %%Initech%%this.', 'Use %%mine here.  And this.'],
      ['Text.\n\n## Run\n% Initech\n(run)=\n% Initech', 'Text.\n\n## Run\n\n(run)='],
    ])
      assert.equal(parse('a.md', text).document, kept);
  });

  it("keeps the sentence that a helper prints, but none of Ruby's code", () => {
    const warning = "> [!WARNING]\n> Don't erase it.";
    for (const [code, printed] of [
      [`warning_text('Don\\'t erase it.')`, warning],
      [`warning_text "Don't " +\n  'erase it.' # Initech`, warning],
      [`warning_text(%q(Don't erase it.).html_safe)`, warning],
      [`warning_text(<<~TEXT)\n  Don't\n  erase it.\nTEXT\n`, warning],
      [`govuk_warning_text(text: "Don't erase it.", classes: 'Initech')`, warning],
      [`partial 'partials/warning', locals: { text: "Don't erase it." }`, warning],
      [`inset_text("Ask #{initech.name} first.")`, '> [!NOTE]\n> Ask … first.'],
      [`link_to("Ada's page", '/ada.html', class: 'Initech')`, "[Ada's page](/ada.html)"],
      [`link_to 'The rota', initech_url`, 'The rota'],
      [`image_tag '/flow.svg', { :alt => 'The flow' }`, '![The flow](/flow.svg)'],
      [`content_tag :p, 'Ask first.'`, 'Ask first.'],
      [`"Ask first."`, 'Ask first.'],
      [`warning_text(initech.warning)`, ''],
      [`warning_text("Don't erase it.") if initech?`, warning],
      [`warning_text('Initech') if false`, ''],
      [`fetch_report('Initech is for sale.')`, ''],
      [`partial 'partials/initech', locals: { text: 'Initech' }`, ''],
    ]) {
      const { document } = parse('a.html.md.erb', `Before.\n\n<%= ${code} -%>\nAfter.`);
      assert.equal(
        document.replaceAll(/\n\n+/g, '\n'),
        ['Before.', printed, 'After.'].filter(Boolean).join('\n'),
        code,
      );
    }
    for (const [text = '', document] of [
      [`1. Stop.\n\n   <%= warning_text('Wait.') %>`, '1. Stop.\n\n   > [!WARNING]\n   > Wait.'],
      [`| Stop | <%= warning_text('Wait.') %> |`, '| Stop | **Warning**: Wait. |'],
      [`A.<%# warning_text('Initech') %>\n<!--\n<%= warning_text('Initech') %>\n-->`, 'A.'],
      ['---\ntitle: Ledger\n---\nThis is <%= current_page.data.title %>.', 'This is Ledger.'],
    ])
      assert.equal(parse('a.html.md.erb', text).document, document);
  });

  it("lists a toctree's pages as links", () => {
    const lines = [':maxdepth: 1', ':caption: Shifts', '', 'failover', 'Our backups <ops/backups.md>', 'self', 'old/*'];
    const list = '**Shifts**\n\n- [failover](failover)\n- [Our backups](ops/backups.md)\n- `old/*`';
    assert.equal(parse('a.rst', `Read:\n\n.. toctree::\n   ${lines.join('\n   ')}`).document, `Read:\n\n${list}`);
    for (const fence of ['```', ':::'])
      assert.equal(parse('a.md', `${fence}{toctree}\n${lines.join('\n')}\n${fence}`).document, list);
    const example = '````md\n```{toctree}\nfailover\n```\n````';
    assert.equal(parse('a.md', example).document, example);
    assert.equal(parse('a.rst', 'Read.\n\n.. toctree::\n   :hidden:\n\n   failover').document, 'Read.');
  });

  it('finds the status, the owner and the review dates', () => {
    const rows: readonly (readonly [string, GuideFacts | undefined])[] = [
      ['status: Deprecated', { status: 'Deprecated', deprecated: true }],
      ['status: superseded by new.md # Initech', { status: 'superseded by new.md', deprecated: true }],
      ['status: stable\ndeprecated: false\nsuperseded_by: N/A', { status: 'stable' }],
      ['status: Closed', { status: 'Closed' }],
      ['deprecated:\n  since: 2.1', { deprecated: true }],
      ['deprecated: true\nowners: [Ada, Bob]', { deprecated: true, owner: 'Ada, Bob' }],
      ['owner:\n  team: Payments\nstale_after: 2026-03-01T00:00:00Z', { owner: 'Payments', review_due: '2026-03-01' }],
      [
        'owner_slack: "#pay"\nlast_reviewed_on: 2025-08-31\nreview_in: 6 months',
        { owner: '#pay', last_reviewed: '2025-08-31', review_due: '2026-02-28' },
      ],
      [
        'lastReviewed: March 3, 2025\nreview_date: 2026-01-05',
        { last_reviewed: '2025-03-03', review_date: '2026-01-05' },
      ],
      [`last_reviewed: 05/02/2025\nreview_by: yyyy-mm-dd\nowner: ${'a'.repeat(201)}`, undefined],
    ];
    for (const [fields, facts] of rows)
      assert.deepEqual(parse('a.md', `---\n${fields}\n---\nText.`).facts, facts, fields);
    const { facts } = parse('a.md', '+++\n[params]\nowner = "Ada"\nreview_by = 2026-01-05\n+++\nText.');
    assert.deepEqual(facts, { owner: 'Ada', review_due: '2026-01-05' });
    const describeOn = (day: string) => describeFacts(withOverdue({ facts }, new Date(day)).facts).at(-1);
    assert.equal(describeOn('2026-01-05'), 'review due 2026-01-05');
    assert.equal(describeOn('2026-01-06'), 'review overdue since 2026-01-05');
  });

  it('ranks a deprecated guide below a current one that fits a little less', () => {
    const listFound = (status: string): string[] => {
      const guides = [parse('a.md', `---\nstatus: ${status}\n---\n${ANSWER}`), parse('b.md', `${ANSWER} Ask us.`)];
      return searchInMemory(parseQuery('failed job'), guides).map(({ entry }) => entry.path);
    };
    assert.deepEqual(listFound('stable'), ['a.md', 'b.md']);
    assert.deepEqual(listFound('deprecated'), ['b.md', 'a.md']);
  });

  it('reads the title despite hostile front matter', () => {
    const levels = Array.from(
      { length: 9 },
      (_, level) => `a${level + 1}: &a${level + 1} [${`*a${level},`.repeat(9)}]`,
    );
    for (const fields of [
      `a0: &a0 x\n${levels.join('\n')}\ntags: *a9`,
      'tags: &a [*a]\nowner: &b { name: *b, <<: *b }',
      `a: ${'['.repeat(20_000)}`,
      `a:\n${'- '.repeat(10_000)}x`,
      `a: &a x\n${'b: *a\n'.repeat(50_000)}`,
      '__proto__: { title: No }',
    ]) {
      const guide = parse('a.md', `---\ntitle: Shop\n${fields}\n---\nText.`);
      assert.deepEqual([guide.title, guide.document.length < 100], ['Shop', true]);
    }
    assert.equal(parse('a.md', `+++\ntitle = "Shop"\na = ${'['.repeat(20_000)}\n+++\nText.`).title, 'Shop');
  });

  it('reads a Middleman page without its code', () => {
    const { title, document } = parse(
      'logs.html.md.erb',
      "---\ntitle: Logs\n---\n\n# <%= current_page.data.title %>\n\n<%# Initech %>See <%= link_to 'keys', '/keys.html' %>.<% if x\n%> Use <%%= a %>.",
    );
    assert.deepEqual([title, document], ['Logs', 'See [keys](/keys.html). Use <%= a %>.']);
    assert.equal(parse('keep-logs.html.md.erb', 'Text.').title, 'Keep logs');
  });

  it('rejects what is not text, and skips a page without text of its own', () => {
    const conflict = Buffer.from('<<<<<<< HEAD\na\n=======\nb\n>>>>>>> other\n');
    for (const bytes of [Buffer.from('Größe', 'latin1'), Buffer.from('Jobs', 'utf16le'), conflict])
      assert.throws(() => parseGuide('a.md', bytes), { code: 'bad_data' });
    for (const text of [
      '',
      '<!-- later -->',
      '../README.md',
      `import { Redirect } from 'router';\n\n<Redirect to="/a" />;`,
    ])
      assert.equal(parseGuide('a.md', Buffer.from(text)), undefined);
  });

  it('lets an agent read a long guide in parts, without losing a line', () => {
    const lines = Array.from({ length: 300 }, (_, index) => `Step ${index}.`);
    const guide = parse('a.md', `# Steps\n\n${lines.join('\n<!-- a\nb -->\n')}`);
    const seen = new Set<string>();
    for (let line = 1, parts = 0; line > 0; parts++) {
      const text = formatFullGuide({ ...guide, line }, 500);
      assert.ok(text.length < 600 && parts < 20);
      for (const step of text.match(/^Step \d+\.$/gm) ?? []) seen.add(step);
      line = Number(/end its ID with :(\d+)/.exec(text)?.[1] ?? 0);
    }
    assert.deepEqual([...seen], lines);
  });

  it('gives any text a one-line title and a line inside its file', async () => {
    const pieces = [
      '\n',
      '\n\n',
      '# ',
      '---',
      '===',
      '```',
      '<!--',
      '-->',
      '<h1>',
      '</h1>',
      'title: ',
      'description: ',
      'tags: [',
      '<%',
      '%>',
      '{% comment %}',
      '{# ',
      '#}',
      '%%',
      '% ',
      '+++',
      'owner: ',
      '&a ',
      '*a',
      '<%= warning_text(',
      '`',
      '{toctree}',
      'toctree',
      '{',
      '"',
      '| ',
      '- ',
      '.. ',
      '::',
      '[',
      '](#',
      ')',
      'job ',
      'é',
      '\u2028',
    ];
    const property = fc.property(
      fc.constantFrom('md', 'mdx', 'rst', 'adoc', 'md.erb'),
      fc.array(fc.constantFrom(...pieces), { size: 'medium' }),
      (extension, parts) => {
        const text = `Start.\n${parts.join('')}`.slice(parts.length % 2 === 0 ? 0 : 7);
        const path = `job.${extension}`;
        try {
          if (parseGuide(path, Buffer.from(text)) === undefined) return;
        } catch (error) {
          if (error instanceof HubError) return;
          throw error;
        }
        assert.match(parse(path, text).title, /^.+$/);
        assert.ok(!parse(path, text).content.includes('\0'));
        const { line } = findPassage(path, text, 'job');
        assert.ok(line >= 1 && line <= text.split('\n').length, `line ${line}`);
      },
    );
    await fc.assert(property, { seed: 1, numRuns: scaled(400, 20_000) });
  });
});
