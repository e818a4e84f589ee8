/** Which files are guides, by default and with settings. */
import assert from 'node:assert/strict';
import { fitToLimits } from '../../../../core/guides/budget';
import { findGuides } from '../../../../core/guides/find-guides';
import type { RecordFiles } from '../../../../core/records/record';

const SETTINGS = '.context/project.yml';
const NO_RECORDS: RecordFiles = { taken: [], doubtful: [] };
const split = (text: string): string[] => text.split(/\s+/).filter(Boolean);

function find(paths: readonly string[], settings: string | Buffer = '', records = NO_RECORDS) {
  const read = () => Promise.resolve(new Map([[SETTINGS, () => Buffer.from(settings)]]));
  return findGuides({ paths: [SETTINGS, ...paths], read }, records);
}

const GUIDES = split(`README.md CONTRIBUTING.rst Architecture.adoc .github/CONTRIBUTING.md docs/jobs.md Doc/a/b/c.MD
  documentation/x.markdown guides/x.mdx handbook/x.md runbooks/x.md tech_docs/source/index.html.md developer-guide/x.md
  docs/build/cache.md docs/tests/flaky.md docs/it/laptops.md docs/agents.md docs/releasing.md docs/1-setup/db.md
  docs/email-template.md data/README-export.md
  docs/private-link/setup.md packages/api/README.md services/pay/docs/refunds.md website/docs/intro.md test/README.md`);
const OTHERS =
  split(`CHANGELOG.md LICENSE.md CODE_OF_CONDUCT.md AGENTS.md CLAUDE.md CLAUDE.local.md docs/AGENTS.md TODO.md
  README.zh-CN.md docs/ja/jobs.md docs/i18n/x.md docs/page-template.md docs/templates/x.md docs/2025-01-05-retro.md
  docs/release-notes.html.md docs/.draft.md docs/.notes/x.md docs/private/x.md docs/_Private/x.md docs/hr/x.md
  private-docs/x.md docs/v1.2/x.md docs/2024/x.md website/versioned_docs/a/README.md docs/archive/x.md docs/blog/x.md
  docs/examples/x.md docs/plans/x.md docs/tasks/x.md docs/_build/x.md docs/adr/README.md docs/notes.txt docs/key.asc
  .github/pull_request_template.md .context/DECISIONS.md src/notes.md vendor/x/README.md deps/zlib/README.md
  PRIVATE.md docs/confidential.md docs/legal/terms.md docs/nav.adoc lib/charts-main/README.md data/README-zh.md
  third_party/x/docs/a.md test/cases/one/README.md spec/fixtures/README.md app/views/buyer-guides/x.md`);

describe('finding guides', () => {
  it("takes the team's own pages, and nothing else", async () => {
    assert.deepEqual((await find([...GUIDES, ...OTHERS])).paths.toSorted(), GUIDES.toSorted());
  });

  it('keeps a manual that has only one language', async () => {
    assert.deepEqual((await find(['docs/de/a.md'])).paths, ['docs/de/a.md']);
    assert.deepEqual((await find(['docs/de/a.md', 'docs/en/a.md'])).paths, ['docs/en/a.md']);
  });

  it('never takes a record, and takes a doubtful one only if a setting names it', async () => {
    const paths = ['docs/1.md', 'docs/2.md'];
    const records = { taken: ['docs/1.md'], doubtful: ['docs/2.md'] };
    assert.deepEqual((await find(paths, '', records)).paths, []);
    assert.deepEqual((await find(paths, 'guides: docs', records)).paths, ['docs/2.md']);
  });

  const FILES = ['docs/a.md', 'docs/x/y/b.md', 'notes/c.md', 'notes/private/d.md', 'notes/CHANGELOG.md'];
  const SETTING_ROWS: readonly (readonly [string, readonly (string | Buffer)[]])[] = [
    [
      '',
      [
        'guides: false',
        'Guides: No',
        'guides = OFF',
        'guides: "false"\r\n',
        Buffer.from('\uFEFFguides: false', 'utf16le'),
      ],
    ],
    ['ab', ['guides: true', 'guides: []', 'name: guides']],
    [
      'abc',
      [
        'guides: notes',
        'guides: [notes/**]',
        'guides:\n  - ./Notes/',
        'guides: notes\\*.md',
        'guides: “notes”',
        'guides: docs, notes',
      ],
    ],
    ['abd', ['guides: notes/private']],
    [
      'a',
      [
        'excludeGuides: docs/x',
        'exclude_guides: docs/x/*',
        'exclude-guides: docs/x/**',
        'guides: "!docs/x"',
        'excludeGuides: "**/b.md"',
      ],
    ],
  ];
  for (const [expected, spellings] of SETTING_ROWS)
    it(`reads every spelling of "${String(spellings[0])}"`, async () => {
      for (const settings of spellings) {
        const { paths, errors, notes } = await find(FILES, settings);
        const names = paths
          .map((path) => path.at(-4) ?? '')
          .sort()
          .join('');
        assert.deepEqual([names, ...errors, ...notes], [expected], String(settings));
      }
    });

  it('reports a wrong setting with its line, and keeps the default guides', async () => {
    const settings = [
      'guides:\n  - !docs/x',
      'guides:\n  -\n  - docs',
      'guides:\n  - ""',
      'excludeGuides:\n  - *.md',
      'guides:\n  a: b',
      '\nguides:',
      '\nguide: notes',
      '\nexclude: docs',
      '\nexcludeGuides: true',
      '\nguides: ../other',
      '\nguides: a{b',
      '\nguides: [a',
      'guides: docs\nGuides: notes',
      `\nguides: "${'{a,b}'.repeat(30)}"`,
    ];
    for (const text of settings) {
      const { paths, errors } = await find(FILES, `name: shop\n${text}\n`);
      assert.match(errors.join('\n'), /^\.context\/project\.yml:3: \S.*$/, text);
      assert.equal(paths.length, 2, text);
    }
    assert.match((await find(FILES, '\nguides: ntoes')).notes.join(), /project\.yml:2: "ntoes" matches no file/);
  });

  it('fills the limits with the most important guides, and says what is left out', async () => {
    const { paths } = await find([
      ...Array.from({ length: 2_001 }, (_, index) => `a${index}/README.md`),
      'docs/z.md',
      'z.md',
    ]);
    const byCount = fitToLimits(paths, () => 1);
    assert.deepEqual([byCount.paths.length, ...byCount.paths.slice(0, 2)], [2_000, 'z.md', 'docs/z.md']);
    assert.match(byCount.warning ?? '', /Left out 3 guides.*limit is 2000/);
    const bySize = fitToLimits(paths, (path) => (path === 'z.md' ? 2 ** 30 : 512 * 1024));
    assert.equal(bySize.paths.length, 33);
    assert.match(bySize.warning ?? '', /16 MiB/);
  });
});
