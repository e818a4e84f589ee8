/** A guide's title, its passage, and the line that a result points to. */

import assert from 'node:assert/strict';
import fc from 'fast-check';
import { formatFullGuide } from '../../../../core/agent/guide-results';
import { HubError } from '../../../../core/base/errors';
import { toGuideView } from '../../../../core/guides/guide';
import { parseGuide } from '../../../../core/guides/parse-guide';
import { findGuidePassage } from '../../../../core/search/guide-passage';
import { parseQuery, searchInMemory } from '../../../../core/search/search';
import { scaled } from '../../../support/scale';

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
    ];
    for (const [text = '', title] of rows) assert.equal(parse('load_tests/README.md', text).title, title, text);
  });

  it('starts with the description, and ends with the tags', () => {
    for (const frontMatter of [
      '---\ndescription: If it is stolen\ntags: [laptop, "it"]\n---',
      '---\nDescription: >-\n  If it is\n  stolen\nweight: 2\ntags:\n- laptop\n- it\n---',
      "---\ndescription: 'If it\n  is stolen'\ntags: laptop, it\n---",
      '+++\ndescription = "If it is stolen"\ntags = [\n  "laptop",\n  "it",\n]\n+++',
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
    ]) {
      assert.match(parse('a.md', `Before.\n\n${comment}\n\nAfter.`).document, /^Before\.\s+After\.$/, comment);
      const code = `\`\`\`\n${comment}\n\`\`\``;
      assert.equal(parse('a.md', code).document, code);
    }
    for (const text of ['## Setup {#setup}\n\n## Run {#run}', 'Use {{</* note */>}}.', 'From 5%% to 9%%.'])
      assert.equal(parse('a.md', text).document, text);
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

  it('gives any text a one-line title and a line inside its file', () => {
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
        const { line } = findPassage(path, text, 'job');
        assert.ok(line >= 1 && line <= text.split('\n').length, `line ${line}`);
      },
    );
    fc.assert(property, { seed: 1, numRuns: scaled(400, 20_000) });
  });
});
