import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { parse } from 'yaml';
import { editStatus, omitStatus, removeSupersedes } from '../../../../../core/documents/records/writing/edit-status';
import { nameRecord } from '../../../../../core/documents/records/writing/file-name';
import { outlineRecord } from '../../../../../core/documents/records/writing/outline';
import { type NewRecord, renderRecord } from '../../../../../core/documents/records/writing/template';

const LINK = '[Queue](0008-queue.md)';
const supersede = (text: string): string | undefined =>
  editStatus(text, { kind: 'superseded', successor: { markdown: LINK, plain: 'ADR-0008' } }, [outlineRecord(text)]);
const REST = '\n\n## Context\n\nStatus: Accepted\n\n### Status\n\nRejected';

describe("changing a record's status", () => {
  const STYLES = [
    ['# T\n\n## Status\n\n@\n\nAmended by [2](0002-a.md)', 'Accepted', `Superseded by ${LINK}`],
    ['# T\n\n## Status\n<!-- Proposed -->\n@', '✅ Accepted on 2024-01-05', `Superseded by ${LINK}`],
    ['# T\n\n## Status\n\n**@**. Applies to jobs only.', 'Accepted', `Superseded by ${LINK}`],
    ['T\n=\n\nStatus\n---\n\n@', 'ACCEPTED', `SUPERSEDED BY ${LINK}`],
    ['# T\n\n## Status: @', 'Accepted', `Superseded by ${LINK}`],
    ['# T\n\n* Status: @ <!-- optional -->', 'accepted', `superseded by ${LINK}`],
    ['# T\n\n**Status:**\u00A0@ · **Date:** 2024-01-05  ', 'Accepted', `Superseded by ${LINK}`],
    ['# T\n\n**Status:** @  **Date:** 2024-01-05', 'Accepted', `Superseded by ${LINK}`],
    ['# T\n\n**Status: @**', 'Accepted', `Superseded by ${LINK}`],
    ['# T\n\n**Statut :** @', 'Accepté', `Remplacé par ${LINK}`],
    ['# T\n\n| Key | Value |\n|-|-|\n| Status | @ |', 'Approved', `Superseded by ${LINK}`],
    ['| Status | Date |\n|-|-|\n| @ | 2024-01-05 |', 'Accepted', `Superseded by ${LINK}`],
    ['---\nstatus: "@" # ours\n---\n# T', 'accepted', 'superseded by ADR-0008'],
    ['---\nparent: ADRs@\n---\n# T', '', '\nstatus: superseded by ADR-0008'],
    [
      '---\nstatus: @',
      'Accepted\n---\n# T\n## Status\nAccepted',
      `Superseded\n---\n# T\n## Status\nSuperseded by ${LINK}`,
    ],
  ] as const;
  for (const [layout, from, to] of STYLES)
    it(`changes only the status in ${JSON.stringify(layout)}`, () => {
      const [before = '', after = ''] = [from, to].map((status) => layout.replace('@', status) + REST);
      const onWindows = (text: string): string => `\uFEFF${text.replaceAll('\n', '\r\n')}`;
      assert.equal(supersede(before), after);
      assert.equal(supersede(onWindows(before)), onWindows(after));
      assert.equal(omitStatus(before), omitStatus(after));
    });

  it("doesn't repeat the period after a reason", () => {
    for (const rest of ['.', '. Applies to jobs only.'])
      assert.equal(
        editStatus(`# T\n\nStatus: Accepted${rest}`, { kind: 'deprecated', reason: 'Too slow.' }, []),
        `# T\n\nStatus: Deprecated: Too slow${rest}`,
      );
  });

  const ADDITIONS = [
    ['# T@', '\n\nStatus: Deprecated'],
    ['T\n=@\nWe met.', '\n\nStatus: Deprecated\n'],
    ['# T@\n\n**Date:** 2024-01-05', '\n\n**Status:** Deprecated'],
    ['# T\n\n@* Date: 2024-01-05', '* Status: Deprecated\n'],
    ['# T@\n\n```\nStatus: Accepted\n```', '\n\nStatus: Deprecated'],
    ['# T\n\n## Status@\n\n<!-- Choose one -->', '\n\nDeprecated'],
    ['@We met.', 'Status: Deprecated\n\n'],
  ];
  for (const [layout = '', addition = ''] of ADDITIONS)
    it(`adds only a status line to ${JSON.stringify(layout)}`, () => {
      for (const convert of [String, (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`]) {
        const [before = '', after = ''] = ['', addition].map((text) => convert(layout.replace('@', text) + REST));
        assert.equal(editStatus(before, { kind: 'deprecated' }, []), after);
      }
    });

  const UNCLEAR = [
    '+++\ntitle = "T"\n+++',
    '# T\n\n## Status\n\n### In May\n\nAccepted',
    '# T\n\n## Status\n\nPartially superseded by [ADR\n9](0009-a.md)',
    '# T\n\n## Status\n\nWe talked this over, and most of us liked it.',
    '# T\n\n## Status\n\n- Proposed in May\n- Accepted in June',
    '# T\n\n## Status\n\n- [ ] Proposed\n- [x] Accepted',
    '# T\n\n| Date | Status |\n|-|-|\n| May | Proposed |\n| June | Accepted |',
    '---\nstatus:\n  - accepted\n---\n# T',
  ];
  for (const text of UNCLEAR)
    it(`leaves ${JSON.stringify(text)} alone`, () => assert.equal(supersede(text + REST), undefined));

  it('removes only the line that supersedes the restored record', () => {
    const remove = (lines: string): string =>
      removeSupersedes(`# T\n\n${lines}`, { markdown: '[A](1-a.md)', plain: 'ADR-1' }).slice('# T\n\n'.length);
    assert.equal(remove('Supersedes: ADR-12\nSupersedes: ADR-1'), 'Supersedes: ADR-12');
    for (const line of ['Supersedes ADR-1 and ADR-2', 'Supersedes [A](1-a.md); [B](2-b.md)'])
      assert.equal(remove(line), line);
  });
});

describe('naming a record', () => {
  const NAMES = [
    ['0009-a-b.md', '0010-use-a-queue.md'],
    ['ADR-099_A_b.markdown', 'ADR-100_Use_a_queue.markdown'],
    ['ADR-PAY-9.md', 'ADR-PAY-10.md'],
    ['7 - a b.md', '8 - use a queue.md'],
    ['20240105-a.md', '20260301-use-a-queue.md'],
    ['2024-01-05_a-b/README.md', '2026-03-01_use-a-queue/README.md'],
    ['20240311091500_a_b.md', '20260301140509_use_a_queue.md'],
    ['2024-03-11-0915-a.md', '2026-03-01-1405-use-a-queue.md'],
    ['20240311T091500-a.md', '20260301T140509-use-a-queue.md'],
    ['2024-03-11-12-factors.md', '2026-03-01-use-a-queue.md'],
    ['003-a.rst', '004-use-a-queue.md'],
    ['kep-7-a.md', 'kep-8-use-a-queue.md'],
    ['Decision-7-a.md', 'Decision-8-use-a-queue.md'],
    ['[ADR-001] a b.md', '[ADR-002] use a queue.md'],
    ['adr.001.a.md', 'adr.002.use-a-queue.md'],
    ['2024-01-a.md', '2026-03-use-a-queue.md'],
    ['2024.01.05-a.md', '2026.03.01-use-a-queue.md'],
    ['240105-a.md', '260301-use-a-queue.md'],
    ['25-01-2024-a.md', '01-03-2026-use-a-queue.md'],
    ['01-25-2024-a.md', '03-01-2026-use-a-queue.md'],
    ['2024-007-a.md', '2026-001-use-a-queue.md'],
    ['ADR-2026-007-a.md', 'ADR-2026-008-use-a-queue.md'],
    ['2024-a.md', '2025-use-a-queue.md'],
    ['nr.-007-cron.md', 'nr.-008-use-a-queue.md'],
    ['2fa-login.md', 'use-a-queue.md'],
    ['use-s3.md', 'use-a-queue.md'],
  ] as const;
  for (const [neighbor, name] of NAMES)
    it(`follows ${neighbor}`, () =>
      assert.equal(
        nameRecord('Use a queue', '2026-03-01-140509', [neighbor], [neighbor, '9999-template.md']).name,
        name,
      ));

  it("doesn't take the year of a note or a subfolder, or a parked draft, for the highest number", () => {
    const taken = ['0007-a.md', '2024-roadmap.md', '2024-03-notes.md', '2025/notes.md', '0099-draft.md'];
    assert.equal(nameRecord('B', '2026-03-01', ['0007-a.md'], taken).name, '0008-b.md');
  });
});

describe('writing a record', () => {
  const RECORD: NewRecord = {
    title: 'Use a queue',
    digits: '0008',
    day: '2026-03-01',
    author: 'ada',
    about: [],
    replaces: [],
    fields: {},
    body: 'Cron overlaps.',
  };
  const NEIGHBOR =
    '---\ntitle: Cron\nnav_order: 7\nparent: ADRs\ntags:\n  - cron\n---\n# ADR-007: Cron\n\n- Status: approved\n- Deciders: bob\n- Ticket: 12\n\nCron is fine.\n\n## Context\n\nOld.\n\n## Crontab syntax\n\n## Decision\n\nOld.\n';
  const follow = (text: string, record = RECORD): string =>
    renderRecord(record, undefined, [{ ...outlineRecord(text), digits: '0007' }]);

  it("takes a neighbor's form and line ends, and none of its facts", () => {
    const expected =
      '---\ntitle: Use a queue\nnav_order: 8\nparent: ADRs\n---\n\n# ADR-008: Use a queue\n\n- Status: approved\n- Deciders: ada\n\n## Context\n\nCron overlaps.\n\n## Decision\n\nUse a queue.\n';
    assert.equal(follow(NEIGHBOR), expected);
    assert.equal(follow(NEIGHBOR.replaceAll('\n', '\r\n')), expected.replaceAll('\n', '\r\n'));
  });

  it("keeps a template's sections, and its guidance only as comments in an unfinished record", () => {
    const template =
      '# ADR-NNN: {title}\n\nStatus: {a | b}\n\n## Decision\n\nSay what.\n\n## Security\n\nList risks.\n\n## Links <!-- optional -->\n';
    assert.equal(
      renderRecord(RECORD, template, []),
      '# ADR-008: Use a queue\n\nStatus: Accepted\n\n## Decision\n\nUse a queue.\n\nCron overlaps.\n\n## Security\n',
    );
    assert.match(renderRecord({ ...RECORD, body: '' }, template, []), /## Security\n\n<!-- List risks. -->/);
  });

  const toNeighbors = (...texts: string[]) => texts.map((text) => ({ ...outlineRecord(text), digits: '0007' }));
  const HEADINGS = [
    ['## Context', '## Decisions'],
    ['### 1. Background', '### 2. Proposed solution'],
    ['# I. Context', '# II. Decision (required)'],
    ['## Record\n\n### Issue', '### Decision'],
    ['## Bakgrund', '## Beslut'],
    ['## Cefndir', '## Penderfyniad'],
  ] as const;
  for (const [context, decision] of HEADINGS)
    it(`writes under ${JSON.stringify(context)} and "${decision}"`, () => {
      const model = `# T\n\nStatus: Accepted\n\n${context}\n\nWhy.\n\n${decision}\n\nWhat.\n`;
      const expected = model.replace('T', 'Use a queue').replace('Why', 'Cron overlaps').replace('What', 'Use a queue');
      assert.equal(renderRecord(RECORD, model, []), expected);
      assert.equal(renderRecord(RECORD, undefined, toNeighbors(model, model, model)), expected);
    });

  const SHARED_LINES = [
    [
      '**Status:** Accepted | **Date:** 2024-01-0@ | **Review:** 2028-02-0@',
      '**Status:** Accepted | **Date:** 2026-03-01 | **Review:**',
    ],
    [
      '- Date: 2024-01-0@ · Team: T@ · Status: Accepted · Owner: Eve',
      '- Date: 2026-03-01 · Team: · Status: Accepted · Owner: ada',
    ],
    ['**Supersedes:** ADR-@, **Status: Accepted**, **Date:** 2024-01-0@', '**Status: Accepted**, **Date:** 2026-03-01'],
  ] as const;
  for (const [line, expected] of SHARED_LINES)
    it(`fills in each field of ${JSON.stringify(line)}`, () => {
      const texts = ['3', '2', '1'].map(
        (digit) => `# T\n\n${line.replaceAll('@', digit)}\n\n## Context\n\n## Decision\n`,
      );
      assert.equal(renderRecord(RECORD, undefined, toNeighbors(...texts)).split('\n')[2], expected);
    });

  it('puts what a record applies to below a line of several fields', () => {
    const text = '# T\n\n- **Date:** 2024-01-05 | **Status:** Accepted | **Owner:** Eve\n\n## Decision\n';
    const lines = renderRecord({ ...RECORD, about: ['a.ts'] }, undefined, toNeighbors(text, text, text)).split('\n');
    assert.deepEqual(lines.slice(2, 4), [
      '- **Date:** 2026-03-01 | **Status:** Accepted | **Owner:** ada',
      '- **Applies to:** `a.ts`',
    ]);
  });

  it('leaves out what most neighbors leave out', () => {
    const usual = '# T\n\n## Context\n\n## Decision\n\n## Risks\n';
    const full = `${usual}\n## Consequences\n`;
    for (const template of [full, undefined])
      assert.equal(
        renderRecord(RECORD, template, toNeighbors(full, usual, usual)),
        '# Use a queue\n\n## Context\n\nCron overlaps.\n\n## Decision\n\nUse a queue.\n\n## Risks\n',
      );
  });

  it('states the decision before its consequences, even without a section for it', () => {
    assert.match(follow('# T\n\nWe do.\n\n## Consequences'), /Use a queue\.\n\nCron overlaps\.\n\n## Consequences\n$/);
    assert.match(follow('# T\n\n## Context\n\n## Consequences'), /## Decision\n\nUse a queue\.\n\n## Consequences\n$/);
  });

  it("uses the team's status and its mark for no value", () => {
    const text = '# Use a queue\n\n- Supersedes: -\n\n## Status\n\n**Decided**\n';
    assert.equal(renderRecord({ ...RECORD, body: '' }, undefined, toNeighbors(text, text, text)), text);
  });

  it("puts the team's head above a document that has only sections", () => {
    const body = '## Why now\n\nIt is slow.\n\n## Plan\n\nQueue them.';
    assert.equal(
      renderRecord({ ...RECORD, body, isDocument: true }, undefined, []),
      `# 8. Use a queue\n\nDate: 2026-03-01\n\n## Status\n\nAccepted\n\n${body}\n`,
    );
  });

  it('keeps the lists in front matter', () => {
    const template = '---\nstatus: x\nareas:\n  - a\ntags: [b]\nauthors:\n- c\nsupersedes: []\n---\n# T\n## Decision';
    const text = renderRecord({ ...RECORD, replaces: [{ markdown: LINK, plain: 'ADR-7' }] }, template, []);
    assert.deepEqual(parse(text.split('---')[1] ?? ''), {
      status: 'Accepted',
      areas: [],
      tags: [],
      authors: ['ada'],
      supersedes: ['ADR-7'],
    });
  });

  const DAYS = [
    ['12 June 2024', '1 March 2026'],
    ['Jan 5th, 2024', 'Mar 1st, 2026'],
    ['25/01/2024', '01/03/2026'],
    ['05/01/2024', '2026-03-01'],
  ] as const;
  for (const [example, day] of DAYS)
    it(`writes ${day} after ${example}`, () =>
      assert.ok(follow(`# T\n\nDate: ${example}\n\n## Decision`).includes(`Date: ${day}\n`)));

  const mix = (...parts: string[]) =>
    fc.array(fc.constantFrom(...parts), { minLength: 1, maxLength: 30 }).map((texts) => texts.join(''));

  it('keeps any title as text, in front matter and in the file name', async () => {
    const titles = mix('a', '1', 'null', ': x', ' #', '"', "'", '../', '\\', '$&', '[', '<!--', '決', '---', '|');
    const check = (title: string): void => {
      const text = follow(NEIGHBOR, { ...RECORD, title });
      assert.deepEqual(parse(text.split(/^---$/m)[1] ?? ''), { title, nav_order: 8, parent: 'ADRs' });
      assert.deepEqual(
        outlineRecord(text).sections.map(({ name }) => name),
        ['Context', 'Decision'],
      );
      assert.match(nameRecord(title, RECORD.day, [], []).name, /^0001-[\p{L}\d-]{1,60}\.md$/u);
    };
    await fc.assert(fc.property(titles, check), { seed: 1, numRuns: 300 });
  });

  it("keeps the user's text with any model, and any record's other text with a new status", async () => {
    const texts = mix(
      '\n',
      '\n\n',
      '---\n',
      '# T\n',
      '## Status\n',
      '## Context\n',
      'Status: ',
      'Accepted',
      '|',
      '|-|-|\n',
      '```',
      '<!--',
      '-->',
      '**',
      '- ',
      '\n\nOur own words stay here.\n\n',
    );
    const check = (text: string): void => {
      assert.match(renderRecord(RECORD, text, []), /^Cron overlaps\.$/m);
      assert.doesNotMatch(follow(text), /own words/);
      assert.equal(
        (supersede(text) ?? text).split('Our own words stay here.').length,
        text.split('Our own words stay here.').length,
      );
    };
    await fc.assert(fc.property(texts, check), { seed: 1, numRuns: 1_000 });
  });
});
