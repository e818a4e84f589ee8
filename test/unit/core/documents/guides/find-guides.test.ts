/** Which files are guides, by default and with settings. */

import assert from 'node:assert/strict';
import { findGuides, listPages } from '../../../../../core/documents/guides/find-guides';
import {
  countByFolder,
  countOmissions,
  formatFolderCounts,
  formatOmissions,
} from '../../../../../core/documents/guides/page-summary';

const SETTINGS = '.context/project.yml';
const split = (text: string): string[] => text.split(/\s+/).filter(Boolean);
const repeat = (count: number, name: (index: number) => string): string[] =>
  Array.from({ length: count }, (_, index) => name(index));

const getSampleText = (path: string): string => (/\/(?:de|ja|zh)\//.test(path) ? 'Das ist ein Text.' : 'Text.');

interface Options {
  readonly records?: readonly string[];
  readonly isMirror?: boolean;
  readonly getText?: (path: string) => string | Buffer;
  readonly getSize?: (path: string) => number;
}

async function find(paths: readonly string[], settings: string | Buffer = '', options: Options = {}) {
  const { records = [], isMirror = false, getText = getSampleText, getSize = () => 1 } = options;
  const read = (files: readonly string[]) =>
    Promise.resolve(
      new Map(files.map((file) => [file, () => Buffer.from(file === SETTINGS ? settings : getText(file))])),
    );
  const pages = await listPages({ paths: [SETTINGS, ...paths], read }, records);
  const publishing = isMirror ? { findHoldReason: () => undefined } : undefined;
  const found = await findGuides(
    { ...pages, settings: { ...pages.settings, publishing } },
    { read, readSizes: () => Promise.resolve(getSize) },
  );
  const reasons = Object.fromEntries([...found.leftOut].map(([path, { leftOut }]) => [path, leftOut]));
  return { ...found, reasons, errors: pages.errors };
}

const byPath = (groups: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(groups).flatMap(([reason, paths]) => split(paths).map((path) => [path, reason])));

const GUIDES = split(`README.md CONTRIBUTING.rst Architecture.adoc .github/CONTRIBUTING.md docs/jobs.md Doc/a/b/c.MD
  documentation/x.markdown guides/x.mdx tech_docs/source/index.html.md source/logs.html.md.erb src/notes.md
  alerts/billing/QueueStalled.md onboarding/first-week.md content/teams/pay/index.md hiring/process.md
  docs/build/cache.md docs/tests/flaky.md docs/it/laptops.md docs/agents.md docs/releasing.md docs/1-setup/db.md
  docs/email-template.md data/README-export.md docs/private-link/setup.md packages/api/README.md test/README.md
  test/load/README.md app/views/cart/README.md docs/adr/README.md docs/incidents/2025-03-14-disk.md docs/2024/outage.md
  docs/tasks/restore.md docs/releases/checklist.md docs/translations/adding-a-language.md docs/examples/retry.md
  docs/meetings/standups.md docs/blog/how-to-write.md docs/planning/estimates.md docs/legacy/importer.md
  docs/api/v2/auth.md docs/protocol/v1/frames.md docs/course/1.1.md docs/course/1.2.md company/history.md
  policies/code-of-conduct.md engineering/reviews.md engineering/pairing.md engineering/tests/flaky.md
  _posts/2025-01-05-outage-report.md`);
const OTHERS = byPath({
  changelog: `CHANGELOG.md History.markdown lib/NEWS.rst docs/release-notes.html.md docs/releases/1.2.md changelog.d/a.md
    docs/notes/v1.0.md docs/notes/v1.1.md`,
  notice: 'LICENSE.md CODE_OF_CONDUCT.md docs/license.md',
  agents: 'AGENTS.md CLAUDE.md docs/AGENTS.md skills/pdf/forms.md',
  private: 'CLAUDE.local.md docs/private/x.md docs/_Private/x.md docs/hr/x.md private-docs/x.md PRIVATE.md',
  plan: 'TODO.md docs/plans/x.md tasks/checkout.md guides/tasks/task-1.md guides/tasks/task-2.md',
  translation: 'README.zh-CN.md docs/ja/jobs.md website/i18n/fr/intro.md',
  template: 'docs/page-template.md docs/templates/x.md archetypes/default.md _includes/footer.md',
  hidden: 'docs/.draft.md docs/.notes/x.md .github/pull_request_template.md',
  old_version: 'docs/v1.2/jobs.md docs/api/v1/login.md website/versioned_docs/a/README.md versioned_docs_archived/a.md',
  archive: 'docs/archive/x.md docs/Old/x.md legacy/README.md',
  draft: 'docs/drafts/x.md',
  post: 'blog/launch.md guides/news/2025-01-05-launch.md _posts/2025-01-06-party.md',
  meeting: 'guides/meetings/2025-01-05.md docs/meeting-notes/kickoff.md',
  generated: 'docs/_build/x.md',
  third_party: 'vendor/x/README.md deps/zlib/README.md lib/charts-main/README.md third_party/x/docs/a.md',
  sample: 'test/cases/one/README.md test/input.md spec/fixtures/README.md examples/shop/README.md',
  product: 'app/views/buyer-guides/x.md dist/x.md docs/key.asc',
});

describe('finding guides', () => {
  it('takes every page, unless it has a reason to leave it out', async () => {
    const { paths, reasons } = await find([...GUIDES, ...Object.keys(OTHERS), 'docs/notes.txt', '.context/TASKS.md']);
    assert.deepEqual(reasons, OTHERS);
    assert.deepEqual(paths.toSorted(), GUIDES.toSorted());
  });

  it("doesn't take a topic for the kind of a page, but publishes such a page only if a glob names it", async () => {
    const topics = split(`docs/request-id.md docs/benefits_uk.md docs/leave/it/README.md docs/message-archive/search.md
      billing/plans/enterprise.md docs/mail/templates/syntax.md app/public/docs/howto/stuck.md static/manual/a.md`);
    const originals = split('docs/request.md docs/benefits.md docs/leave/README.md docs/setup.md');
    const others = byPath({
      translation: 'docs/setup-de.md docs/setup.fr.md',
      archive: 'docs/2019-archive/x.md docs/wiki-archive/x.md docs/mail-archive/2020-01-05.md',
      product: 'app/public/terms.md dist/docs/x.md public/fonts/docs/x.md',
      plan: 'plans/x.md api/docs/plans/x.md docs/agent/plans/2025-01-05-x.md',
      template:
        'app/mail/templates/welcome.md docs/mail/page-templates/x.md docs/source/templates/x.md docs/design/templates/brief-template.md',
    });
    const pages = [...topics, ...originals, ...Object.keys(others)];
    const getText = (path: string) => (path.endsWith('-de.md') ? 'Das ist die Anleitung.' : 'This is the page.');
    assert.deepEqual((await find(pages, '', { getText })).reasons, others);
    assert.deepEqual((await find(pages, '', { getText, isMirror: true })).paths.toSorted(), originals.toSorted());
    assert.ok(
      (await find(pages, 'guides: docs/request-id.md', { isMirror: true })).paths.includes('docs/request-id.md'),
    );
  });

  it('keeps a manual that has only one language', async () => {
    assert.deepEqual((await find(['docs/de/a.md'])).paths, ['docs/de/a.md']);
    assert.deepEqual((await find(['docs/de/a.md', 'docs/en/a.md'])).paths, ['docs/en/a.md']);
  });

  it('leaves out a translation that also has many pages of its own', async () => {
    const originals = repeat(10, (index) => `docs/p${index}.md`);
    const ownPages = repeat(12, (index) => `docs/zh/api/p${index}.md`);
    const translated = originals.map((page) => page.replace('docs/', 'docs/zh/'));
    assert.deepEqual((await find([...originals, ...translated, ...ownPages])).paths.toSorted(), originals);
  });

  it('never takes a record', async () => {
    const { paths } = await find(['docs/1.md', 'docs/2.md'], 'guides: docs', { records: ['docs/1.md'] });
    assert.deepEqual(paths, ['docs/2.md']);
  });

  it("leaves out a folder of generated pages or a site's data, but not a few such pages", async () => {
    const rows = {
      generated: [
        '<!-- Do not edit this file. -->\n# Cart',
        `# Cart\n\n${'Text. '.repeat(200)}\nAuto generated by a tool`,
      ],
      data: [`---\n${repeat(8, (index) => `field${index}: a value`).join('\n')}\n---\nA shop.`],
    };
    const files = [...repeat(10, (index) => `docs/api/p${index}.md`), 'docs/api/README.md', 'docs/commands.md'];
    for (const [reason, texts] of Object.entries(rows))
      for (const text of texts) {
        const { paths, reasons } = await find(files, '', { getText: () => text });
        assert.deepEqual(paths.toSorted(), files.slice(-2), text);
        assert.equal(reasons['docs/api/p0.md'], reason);
        assert.equal((await find(files, 'guides: docs/api', { getText: () => text })).paths.length, 12);
      }
  });

  it('publishes no sensitive page, unless a setting spells out its folder', async () => {
    const sensitive = byPath({
      legal: 'docs/legal/terms.md contracts/initech.md',
      people: 'hiring/process.md research/interviews/lee.md team/performance-reviews/lee.md team/1-on-1s/lee.md',
      meeting: 'docs/meetings/kickoff.md docs/team-meeting-notes.md',
      plan: 'docs/planning/layoffs.md roadmap/next.md',
      dated: 'notes/20250105.md journal/2025/january.md updates/2025-Q1.md updates/March_2025.md',
    });
    const reports: Record<string, string> = {
      'incident_retros/2025-01-05.md': 'Text.',
      'reports/2025-01-05-disk.md': '# Full disk\n\n## Timeline\n\n## Root cause\n',
      'reports/2025-01-06-dns.md': '---\ntitle: Post-mortem of a DNS change\n---\nText.',
      'contracts/README.md': 'Text.',
    };
    const files = [...Object.keys(sensitive), ...Object.keys(reports)];
    const options = { isMirror: true, getText: (path: string) => reports[path] ?? 'Text.' };
    assert.deepEqual((await find(files)).reasons, {});
    for (const settings of ['', 'guides: "**"'])
      assert.deepEqual((await find(files, settings, options)).reasons, sensitive);
    const { paths } = await find(Object.keys(sensitive), 'guides: [hiring, docs/legal/terms.md, notes]', options);
    assert.deepEqual(paths.toSorted(), ['docs/legal/terms.md', 'hiring/process.md', 'notes/20250105.md']);
  });

  it('publishes no page that is marked as a draft or as private, however that is written', async () => {
    const marks = split('draft private hidden unlisted').map((name) => `---\n${name}: true\n---\nText.`);
    const spellings = [
      '---\ntitle: A: b\npublished: false\n---\nText.',
      '\uFEFF---\r\nDraft: "True" # until May\r\n---\r\nText.',
      '<!-- License -->\n\n---\n  draft : yes\n...\nText.',
      '+++\ndraft = true\n+++\nText.',
      '---\nstatus: Draft\n---\nText.',
      '---\nvisibility: private\n---\nText.',
      '{\n  "draft": true\n}\nText.',
      ...[
        'draft: true #until Friday',
        'draft   :\ttrue',
        'draft:\n  # why\n  true',
        'draft: !!bool "true"',
        'draft: &flag y',
        'flag: &flag true\ndraft: *flag',
        'base: &base\n  draft: true\n<<: *base',
        '{ title: Pay, draft: true }',
        '{\n  "title": "Pay",\n  "published": false\n}',
        '? draft\n: true',
        '"dr\\x61ft": true',
        'status: |\n  draft',
        'status: [reviewed, draft]',
        'title:\n  "[Draft] Pay"',
        'title: "Pay\ndraft: false\n  rules"\nDraft: true\ndraft: false',
        // YAML takes these for strings.
        'Draft: true\ndraft: false',
        'draft:true',
        'Draft: yes',
        'published: no',
        'draft = true',
        // The parser rejects these, or isn't asked.
        'title: A: b\ndraft: true #until Friday',
        '  title: A: b\n  draft:\n    !!bool true',
        `data: ${'['.repeat(5_000)}\ndraft:  true#`,
        `text: ${'a '.repeat(50_000)}\ndraft  : true`,
      ].map((fields) => `---\n${fields}\n---\nText.`),
      ...[
        'draft  = true',
        "'draft'\t=\ttrue#why",
        "notes = '''\n[a]\n'''\nstatus = '''\ndraft'''",
        'a = \ndraft  = true',
      ].map((fields) => `+++\n${fields}\n+++\nText.`),
      '--- # settings\ndraft: true\n--- # end\nText.',
      '---toml\ndraft = true\n---\nText.',
      '---json\n{"draft": true}\n---\nText.',
      '{ "title": "}",\n  "draft": true }\nText.',
      'title: Pay\npublished: false\n---\nText.',
      ';;;\n"published": false\n;;;\nText.',
      Buffer.from('\uFEFF---\ndraft: true\n---\nText.', 'utf16le'),
    ];
    const others = [
      '---\ndraft: false\npublished: 2025-01-05\n---\nText.',
      '---\nstatus: reviewed after the second draft\nvisibility: internal\n---\nText.',
      '---\nsidebar:\n  hidden: true\n---\nText.',
      '+++\ntitle = "A"\n[menu]\nhidden = true\n+++\nText.',
      '---\ntitle: A: b\nsidebar:\n  hidden: true\nstatus: draft of the law\n---\nText.',
      '---\nexample: |\n  draft: true\n# draft: true\n---\nText.',
      '# Drafts\n\n```\n---\ndraft: true\n---\n```',
    ];
    const isTaken = async (text: string | Buffer, isMirror = true): Promise<boolean> =>
      (await find(['a.md'], 'guides: a.md', { isMirror, getText: () => text })).paths.length > 0;
    for (const text of [...marks, ...spellings])
      assert.deepEqual([await isTaken(text), await isTaken(text, false)], [false, true], String(text));
    for (const text of others) assert.ok(await isTaken(text), text);
  });

  it('publishes no page whose title or name marks it as a draft, but those about drafts', async () => {
    const isTaken = async (file: string, text: string): Promise<boolean> =>
      (await find([file], '', { isMirror: true, getText: () => text })).paths.length > 0;
    const toPages = (title: string): string[] => [
      `# ${title}\n\nText.`,
      `${title}\n======\n\nText.`,
      `---\ntitle: "${title}"\n---\nText.`,
    ];
    const titles =
      '[DRAFT] Pay|Draft: Pay|(draft) Pay|**Draft** – Pay|DRAFT Pay rules|Pay (Draft)|Pay - draft|Pay DRAFT';
    for (const text of titles.split('|').flatMap(toPages)) assert.ok(!(await isTaken('docs/a.md', text)), text);
    const topics = 'Drafting a contract|Draft pull requests|Draft.js|Draft-07 schemas|Save a draft|DRAFT PULL REQUESTS';
    for (const text of [...topics.split('|').flatMap(toPages), '# Pay\n\n## Draft: terms', '```\n# Draft: a\n```'])
      assert.ok(await isTaken('docs/a.md', text), text);
    for (const name of split('pay-DRAFT pay_draft pay.draft DRAFT-pay [Draft]pay DRAFT'))
      assert.ok(!(await isTaken(`docs/${name}.md`, 'Text.')), name);
    for (const name of split('drafting draft-pull-requests save-a-draft save-as-draft overdraft'))
      assert.ok(await isTaken(`docs/${name}.md`, 'Text.'), name);
  });

  it('sums up the largest groups', async () => {
    const { paths, leftOut } = await find([
      ...repeat(30, (index) => `content/${index < 20 ? 'teams' : 'pay'}/p${index}.md`),
      ...split('README.md hr/a.md hr/b.md hr/c.md drafts/a.md tmp/b.md'),
    ]);
    assert.equal(
      formatFolderCounts(countByFolder(paths), 2),
      '31 guides: 20 in content/teams, 10 in content/pay, 1 elsewhere',
    );
    assert.equal(formatOmissions(countOmissions(leftOut.values())), '3 in hr (private), 2 in drafts and tmp (draft)');
  });

  const FILES = ['docs/a.md', 'docs/x/y/b.md', 'attic/c.md', 'attic/private/d.md', 'attic/CHANGELOG.md'];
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
        'guides: attic',
        'guides: [attic/**]',
        'guides:\n  - ./Attic/',
        'guides: attic\\*.md',
        'guides: “attic”',
        'guides: docs, attic',
      ],
    ],
    ['abd', ['guides: attic/private']],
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

  it('fills the limits from every folder in turn, and says what is left out', async () => {
    const written = [...repeat(300, (index) => `docs/ops/p${index}.md`), 'z/runbook.md', 'z.md'];
    const files = [...repeat(3_000, (index) => `docs/api/c${index}/index.md`), ...written];
    const byCount = await find(files);
    assert.deepEqual([byCount.paths.length, byCount.paths[0]], [2_000, 'z.md']);
    assert.ok(written.every((path) => byCount.paths.includes(path)));
    assert.match(byCount.notes.join(), /Left out 1302 guides, mostly in docs.api, because the limit is 2000/);
    const bySize = await find(files, '', { getSize: (path) => (path === 'z.md' ? 2 ** 30 : 512 * 1024) });
    assert.equal(bySize.paths.length, 33);
    assert.match(bySize.notes.join(), /16 MiB/);
  });
});
