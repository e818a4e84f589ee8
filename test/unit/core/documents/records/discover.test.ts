/** Which folders and files hold decision records. */

import assert from 'node:assert/strict';
import type { CachedFile } from '../../../../../core/documents/records/file-reader';
import { adr, readFiles } from '../../../../support/record-trees';

const ADR = adr('Use a queue');
const RFC = '# Gift cards\n\n## Summary\n\nSell them.\n\n## Motivation\n\nPeople ask.\n';
const PROSE = '# Printers\n\nWe have two:\n\n- Desk printers\n- Hall printers\n';
const LOG =
  '# Decisions\n\n## D-01: Use UTC\n\n**Status**: Accepted\n\n**Decision**: Store UTC.\n\n## D-02: Use cents\n\n**Status**: Rejected\n\n**Decision**: Store cents.\n';

const find = async (...args: Parameters<typeof readFiles>): Promise<readonly string[]> =>
  (await readFiles(...args)).records.map(({ path }) => path);

describe('discovering decision records', () => {
  for (const [text, ...paths] of [
    [ADR, '.adr/0001-a.md', 'api/.decisions/b.md', 'Docs/ArchitectureDecisionLog/0001-a.md', 'hr/docs/adr/0001-a.md'],
    [ADR, 'platform/0001-a.md', 'adr-001-a.md', 'decision_records/api/API-001-a.md'],
    [
      ADR,
      'adr/2023/0001-a.md',
      'adr/tests/0002-b.md',
      'adr/0003-c/README.md',
      'adr/queue/index.md',
      'adr/01-infra/0004-d.md',
    ],
    [ADR, 'adr/0007-email-template.md', 'adr/0008-templates.md', 'adr/0009-code-review.md', 'adr/0010-index.md'],
    [ADR, 'adr/research/0001-a.md', 'adr/reviews/0002-b.md'],
    [PROSE, 'adr/adr-002-printers.md', 'adr/0003-design-decisions.md'],
    [RFC, 'rfcs/0001-a/README.md', 'keps/sig-node/12-b/README.md', 'docs/proposals-done/202106-c.md'],
    [RFC, 'text/0001-a.md', 'text/0002-b.md', 'accepted/0003-c.md', 'withdrawn/0004-d.md'],
    [`${RFC}\n## Status\n\nApproved\n`, '20220714-a.md', '20220831-b.md', '20231212-c.md'],
    [`${RFC}\n## Status\n\nApproved\n`, '0001-a.md', '0002-b.md', '0003-c.md'],
    [LOG, 'adr/storage.md'],
  ] as const)
    it(`finds one record in each of ${paths.join(', ')}`, async () => {
      assert.deepEqual(await find(Object.fromEntries(paths.map((path) => [path, text]))), paths.toSorted());
    });

  for (const path of [
    'test/.decisions/0001-a.md',
    '.context/decisions/a.md',
    '.decisions/CLAUDE.md',
    'plugin/skills/adr/SKILL.md',
    '.claude/commands/adr/write.md',
    'node_modules/x/adr/0001-a.md',
    'notes/20260819-some-decisions.md',
    'assets/use-decision-records.md',
  ])
    it(`leaves out ${path}`, async () => assert.deepEqual(await find({ [path]: ADR }), []));

  for (const [name, text] of Object.entries({
    'README.md': ADR,
    'template.md': ADR,
    'DRXXX-decision-template.md': ADR,
    '0000-adr-template.md': ADR,
    'new.md': adr('ADR-NNN: Title'),
    '0001-review.md': PROSE,
    '0001-a.de.md': ADR,
    '0001-a/costs.md': ADR,
    'reviews/ADR-0001-verdict.md': ADR,
    'printers.md': PROSE,
    '0003-empty.md': '\n',
    '0003-page.rst': '.. include:: ../a.rst\n',
    '0003-c.docx': '',
    'decision-log.md': '# Log\n\n- [A](0001-a.md)\n- [B](0002-b.md)\n\n## Help\n\nAsk us.\n',
  }))
    it(`says why ${name} isn't a record`, async () => {
      const { records, skipped } = await readFiles({
        'adr/0001-a.md': ADR,
        'adr/0002-b.md': ADR,
        [`adr/${name}`]: text,
      });
      assert.equal(records.length, 2);
      assert.deepEqual(
        skipped.map(({ path, isError }) => [path, isError]),
        [[`adr/${name}`, false]],
      );
    });

  for (const folder of [
    'hr/hiring-decisions',
    'legal/decisions',
    'hr/docs/decisions',
    'Confidential/2024/decisions',
    'notes/reviews',
    'site/i18n/de/adr',
  ])
    it(`names ${folder} as doubtful, and reads it on request`, async () => {
      const files = { [`${folder}/0001-a.md`]: ADR, 'adr/0001-a.md': ADR };
      assert.deepEqual(
        (await readFiles(files)).doubtful.map(({ path }) => path),
        [folder],
      );
      assert.deepEqual(await find(files), ['adr/0001-a.md']);
      assert.deepEqual(await find(files, { folders: [`./${folder}/`] }), [`${folder}/0001-a.md`]);
    });

  for (const [setting, text] of [
    ...['why', './why/\n', '\uFEFF.\\why \r\n', 'old/../why'].map((line) => ['api/.adr-dir', line] as const),
    ['.context/project.yml', 'records:\n  - api/why\ndecisions: .context\n'],
    ['.context/project.yml', 'decisions: api/why\n'],
    ['.log4brains.yml', 'project:\n  packages:\n    - name: api\n      adrFolder: ./api/why # ours\n'],
    ['api/catalog-info.yaml', 'metadata:\n  annotations:\n    backstage.io/adr-location: "why"\n'],
  ] as const)
    it(`follows ${JSON.stringify(text)} in ${setting}`, async () => {
      assert.deepEqual(await find({ [setting]: text, 'api/why/a.md': PROSE, 'api/whynot/a.md': PROSE }), [
        'api/why/a.md',
      ]);
    });

  it("takes only the records if a setting names the project's root", async () => {
    const files = {
      '.adr-dir': '.',
      '0001-a.md': PROSE,
      'INSTALL.md': PROSE,
      'blog/2024-01-01-news.md': PROSE,
      'test/adr/0002-a.md': ADR,
    };
    assert.deepEqual(await find(files), ['0001-a.md']);
  });

  it('reports a setting that leads out of the project, and files that it cannot read', async () => {
    const files = {
      '.adr-dir': '../other',
      'adr/0001-a.md': Buffer.from([0xe4, 0x20]),
      'adr/0002-b.md': '<<<<<<< a\n=======\n>>>>>>> b\n',
    };
    const { skipped } = await readFiles({ ...files, 'tests/init/.adr-dir': 'gone' });
    assert.deepEqual(
      skipped.filter(({ isError }) => isError).map(({ path }) => path),
      Object.keys(files),
    );
  });

  it('splits a log', async () => {
    const { records } = await readFiles({ 'DECISIONS.md': LOG });
    assert.deepEqual(
      records.map(({ key, label, title, status }) => [key, label, title, status]),
      [
        ['D-01', 'D-1', 'Use UTC', 'Accepted'],
        ['D-02', 'D-2', 'Use cents', 'Rejected'],
      ],
    );
    assert.equal(records[0]?.document, '**Status**: Accepted\n\n**Decision**: Store UTC.');
  });

  const EXPLANATIONS = {
    'a reading list':
      '# ADRs\n\nRead:\n\n- [A primer](https://example.org/a)\n\nA record says:\n\n1. What was known.\n\n1. When to think again.',
    questions:
      '# Decisions\n\n## What is an ADR?\n\nA short note.\n\n## When to write one\n\nEarly.\n\n## Tools\n\nAny editor.',
    'the sections of a record':
      '# Decision records\n\nAn ADR has these.\n\n## Context\n\nThe forces at play.\n\n## Decision\n\nOur response to them.',
  };
  for (const [name, text] of Object.entries(EXPLANATIONS))
    it(`finds no decisions in a page that explains records with ${name}, unless a setting names it`, async () => {
      for (const path of ['architecture-decision-records.md', 'docs/adr/decision-records.md']) {
        assert.deepEqual(await find({ [path]: text, 'docs/adr/0001-a.md': ADR }), ['docs/adr/0001-a.md'], path);
        assert.ok((await find({ [path]: text }, { folders: [path] })).includes(path));
      }
    });

  it('splits a log without dates, although it speaks of records', async () => {
    for (const decisions of [
      '- Store times in UTC.\n- Store cents.',
      '## Why Postgres\n\nWe know it.\n\n## Why cents\n\nFloats drift.',
      '## How we store money\n\nIn cents.\n\n## Where sessions live\n\nIn Redis.',
      '## Write ADRs\n\nWe will write an ADR for each choice.\n\n## Use cents\n\nFloats drift.',
      '## 2024-03-04: How we deploy\n\nDaily.\n\n## 2024-03-05: Who reviews\n\nAnyone.',
    ]) {
      const text = `# Decision records\n\nEach ADR is short.\n\n${decisions}`;
      assert.equal((await find({ 'decision-records.md': text })).length, 2, decisions);
    }
  });

  it('uses cached facts until a path that they depend on appears', async () => {
    const files = { 'adr/0001-a.md': `${ADR}\n## Files\n\n- Makefile\n` };
    const filled = new Map<string, CachedFile>();
    const first = await readFiles(files, { cache: filled });
    const cache = new Map(JSON.parse(JSON.stringify([...filled])) as [string, CachedFile][]);
    assert.deepEqual(await readFiles({ 'adr/0001-a.md': 'not read' }, { cache }), first);
    assert.deepEqual((await readFiles({ ...files, Makefile: '' }, { cache })).records[0]?.about, ['Makefile']);
  });
});
