/** Tests importing the formats that teams use in practice. */

import assert from 'node:assert/strict';
import { isDefaultLocation } from '../../../../../core/integrations/import/default-locations';
import { parseImportFile } from '../../../../../core/integrations/import/parse-file';
import { findDate } from '../../../../../core/model/context-files/dates';

const read = (file: string, ...lines: string[]): ReturnType<typeof parseImportFile> =>
  parseImportFile(file, lines.join('\n'));

/** Formats each entry as `day title | field: text | …`. */
const lines = (found: ReturnType<typeof parseImportFile>): string[] =>
  found.entries.map(({ date, title, section, fields, body }) =>
    [
      [date?.day, section && `${section} /`, title].filter(Boolean).join(' '),
      ...Object.entries(fields).map(([name, text]) => `${name}: ${text}`),
      ...(body === undefined ? [] : [body]),
    ].join(' | '),
  );

describe('a date', () => {
  const days: Readonly<Record<string, string>> = {
    '2024-3-4': '2024-03-04',
    'on 2024/03/04 at noon': '2024-03-04',
    '26/03/2018': '2018-03-26',
    '03/26/2018': '2018-03-26',
    '4.3.2024': '2024-03-04',
    '4. März 2024': '2024-03-04',
    'March 4th, 2024': '2024-03-04',
    '19-Jun-2024': '2024-06-19',
    '1er août 2023': '2023-08-01',
    '4 de marzo de 2024': '2024-03-04',
    '4 marca 2024': '2024-03-04',
    '2024年3月4日': '2024-03-04',
    '20240304-title': '2024-03-04',
    'Januar 2026': '2026-01-01',
    "12 Feb '21": '2021-02-12',
    'Tuesday, 5th of May 2020': '2020-05-05',
  };
  for (const [text, day] of Object.entries(days)) {
    it(`"${text}" is ${day}`, () => assert.equal(findDate(text)?.day, day));
  }
  it('may be ambiguous or invalid', () => {
    assert.deepEqual(findDate('05/02/2018'), { day: '2018-02-05', alternativeDay: '2018-05-02', text: '05/02/2018' });
    assert.deepEqual(
      [findDate('30/02/2018'), findDate('version 1.2.2024.5'), findDate('')],
      [undefined, undefined, undefined],
    );
  });
});

describe('one file with many decisions', () => {
  it('is split at labeled headings', () => {
    const found = read(
      'DECISIONS.md',
      ...[
        '# Decisions',
        '',
        '## D-001 — Sessions in Redis',
        '',
        '**Date:** 2024-03-04',
        '**Decision:** Redis.',
        '**Why:** Lost.',
        '',
      ],
      ...['## D-002 — Cents', '', '- **Date**: 5 March 2024', '- **Decision**: Integers.', '  - always'],
    );
    assert.deepEqual(lines(found), [
      '2024-03-04 Sessions in Redis | decision: Redis. | rationale: Lost.',
      '2024-03-05 Cents | decision: Integers.\n- always',
    ]);
  });

  it('is read from a table, unless the table is an index', () => {
    const table = [
      '| Date | Decision | Rationale |',
      '|---|---|---|',
      '| 2024-03-04 | Use [pino](https://x.org) | a \\| b |',
      '| 2024-03-05 | Use tabs | c |',
    ];
    assert.deepEqual(lines(read('docs/decisions.md', '# Log', '', ...table)), [
      '2024-03-04 Use pino | rationale: a | b | Use [pino](https://x.org)',
      '2024-03-05 Use tabs | rationale: c',
    ]);
    const index = ['| Date | Record | Status |', '|---|---|---|', '| 2024-03-04 | [Use pino](0001-pino.md) | ok |'];
    assert.deepEqual(lines(read('docs/decisions.md', '# Log', '', ...index)), []);
    assert.deepEqual(lines(read('docs/adr/README.md', '# Log', '', '- [2024-03-04 Pino](0001-pino.md)')), []);
  });

  it('is read from chapter 9 of a German arc42 document', () => {
    const found = read(
      'docs/09_architecture_decisions.md',
      ...[
        '# 9. Architekturentscheidungen',
        '',
        '## 9.1 Redis',
        '',
        '**Entscheidung:** Ja.',
        '**Begründung:** Schnell.',
        '',
      ],
      ...['## 9.2 Cent', '', '### Problem', 'Rundung.', '', '### Entscheidung', 'Ganze Zahlen.'],
    );
    assert.deepEqual(lines(found), [
      'Redis | decision: Ja. | rationale: Schnell.',
      'Cent | context: Rundung. | decision: Ganze Zahlen.',
    ]);
  });

  it('is read from a chapter of a longer document', () => {
    const found = read(
      'docs/arc42.md',
      ...['# Shop', '', '# 8. Concepts', '', 'Logs in JSON.', '', '# 9. Architecture decisions', ''],
      ...[
        '## 9.1 Use of CQRS',
        '',
        'Reads differ.',
        '',
        '## 9.2 No shared database',
        '',
        'Own data.',
        '',
        '# 10. Risks',
      ],
    );
    assert.deepEqual(lines(found), ['Use of CQRS | Reads differ.', 'No shared database | Own data.']);
    assert.match(found.skippedTexts.map(({ text }) => text).join('\n'), /Logs in JSON[^]*10\. Risks/);
  });

  it('is read from labeled and unlabeled headings grouped by year', () => {
    const found = read(
      'docs/decisions.md',
      ...['# Decisions', '', '## 2024', '', '### 2024-02-01: Use pnpm', '', 'Faster.', ''],
      ...['## 2023', '', '### 2023-09-09: Use Kamal', '', '**Why:** cheap', '', '### No Heroku', '', 'Dear.'],
    );
    assert.deepEqual(lines(found), [
      '2024-02-01 Use pnpm | Faster.',
      '2023-09-09 Use Kamal | rationale: cheap',
      'No Heroku | Dear.',
    ]);
  });

  it('is split at repeating section headings', () => {
    const one = (what: string): string[] => ['## Decision', '', `* ${what}.`, '', '## Rationale', '', '* Because.', ''];
    const found = read('memory-bank/decisionLog.md', '# Decision Log', '', ...one('Use SQLite'), ...one('Use tabs'));
    assert.deepEqual(
      lines(found).map((line) => line.split(' | ')[0]),
      ['Use SQLite', 'Use tabs'],
    );
  });
});

describe('a log with dated lines', () => {
  it('yields one decision per line, list item or paragraph', () => {
    const roo = read(
      'memory-bank/decisionLog.md',
      ...[
        '# Decision Log',
        '',
        'This file records decisions.',
        '2025-05-01 09:00:00 - Log of updates made.',
        '',
        '*',
        '',
      ],
      ...['## Decision', '', '*', '', '## Rationale', '', '*', '', '## Implementation Details', '', '*', ''],
      '[2025-05-02 09:12] - Use SQLite. It needs no server.',
      '[2025-05-03 14:05:11] - **Retry** three times',
      '- not for writes',
    );
    assert.deepEqual(lines(roo), [
      '2025-05-02 Use SQLite | decision: Use SQLite. It needs no server.',
      '2025-05-03 Retry | decision: **Retry** three times\n- not for writes',
    ]);
    const plain = read('DECISIONS.md', '2025-05-02: Use uv.', '', 'It is fast.', '', '2025-05-03 – Log in JSON');
    assert.deepEqual(lines(plain), ['2025-05-02 Use uv | decision: Use uv.\n\nIt is fast.', '2025-05-03 Log in JSON']);
    assert.deepEqual(lines(read('DECISIONS.md', '# Log', '', '- 2025-05-02 Use uv', '- Use tabs')), [
      '2025-05-02 Use uv',
      'Use tabs',
    ]);
  });

  it('may have fields for each decision', () => {
    const one = (day: string, what: string): string[] => [
      ...['---', '### Decision', `[2025-08-${day} 10:49:40] - ${what}.`, '', '**Rationale:**', 'Because.', ''],
      ...['**Implications/Details:**', '- some', ''],
    ];
    assert.deepEqual(
      lines(read('memory-bank/decisionLog.md', '# Decision Log', '', ...one('30', 'a'), ...one('31', 'b'))),
      [
        '2025-08-30 a | rationale: Because. | consequence: ### Implications/Details\n\n- some',
        '2025-08-31 b | rationale: Because. | consequence: ### Implications/Details\n\n- some',
      ],
    );
  });

  it('is not split if the dates belong to a single decision', () => {
    const record = [
      '# Use Go',
      '',
      '## Status',
      '',
      '- 2024-03-04: accepted',
      '- 2025-03-04: replaced',
      '',
      '## Context',
      '',
      'x',
    ];
    assert.equal(read('docs/decisions/use-go.md', ...record).entries.length, 1);
  });
});

describe('formats of other tools', () => {
  it('Notion: an ID after each name, and labels below the title', () => {
    const file = 'Decisions 0a1b2c3d4e5f60718293a4b5c6d7e8f9/Use Redis 9f8e7d6c5b4a39281706f5e4d3c2b1a0.md';
    assert.deepEqual(
      lines(read(file, '# Use Redis', '', 'Status: Accepted', 'Date: March 4, 2024', '', '## Why', '', 'x')),
      ['2024-03-04 Use Redis | status: Accepted | rationale: x'],
    );
  });

  it('Obsidian: properties, no title, and wiki links', () => {
    const note = [
      '---',
      'status: accepted',
      'created: 2024-06-11',
      '---',
      'owner:: [[Ada]]',
      '',
      '## Decision',
      '',
      '[[Postgres]]',
    ];
    assert.deepEqual(lines(read('docs/Decisions/0003 Use Postgres.md', ...note)), [
      '2024-06-11 Use Postgres | status: Accepted | owner: [[Ada]] | decision: [[Postgres]]',
    ]);
  });

  it('an RFC folder: the first section is not the title', () => {
    const rfc = [
      '- Feature Name: flags',
      '- Start Date: 2024-03-18',
      '',
      '# Summary',
      '',
      'a',
      '',
      '# Motivation',
      '',
      'b',
    ];
    assert.deepEqual(lines(read('rfcs/0001-feature-flags.md', ...rfc)), ['2024-03-18 flags | summary: a | context: b']);
    assert.ok(isDefaultLocation('rfcs/0001-feature-flags.md') && !isDefaultLocation('rfcs/README.md'));
  });

  it('plain lines used as section headings', () => {
    const one = (number: number, what: string): string[] => [
      ...[`# ADR-00${number}`, '', 'Title', '', what, '', 'Status', '', 'Accepted', '', 'Reason', '', '- Fast', ''],
    ];
    assert.deepEqual(lines(read('DECISIONS.md', ...one(1, 'Use Vite'), ...one(2, 'Use Express'))), [
      'Use Vite | status: Accepted | rationale: - Fast',
      'Use Express | status: Accepted | rationale: - Fast',
    ]);
  });

  it('other languages: the same section names repeat under each decision', () => {
    const one = (what: string): string[] => [
      `## Решение: ${what}`,
      '',
      '### Обоснование',
      '',
      'а',
      '',
      '### Детали',
      '',
      'б',
      '',
    ];
    assert.equal(
      read('memory-bank/decisionLog.md', '# Decision Log', '', ...one('раз'), ...one('два')).entries.length,
      2,
    );
  });
});

describe('conventional locations', () => {
  it('are recognized by folder and file names', () => {
    const known = [
      'adr-007-use-go.md',
      'doc/arch/ADR-12.md',
      'docs/arc42.md',
      'docs/adr/0001-x.rst',
      '.clinerules',
      'web/CLAUDE.md',
    ];
    const others = ['README.md', 'docs/quadr-1.md', 'src/adr-1.ts', 'node_modules/a/docs/adr/0001-x.md'];
    assert.deepEqual([...known, ...others].filter(isDefaultLocation), known);
  });
});

describe('a decision record', () => {
  it('may have sections in other languages and other markup', () => {
    const french = [
      '# 1. Redis',
      '',
      '## Statut',
      '',
      'Accepté',
      '',
      '## Contexte et énoncé du problème',
      '',
      'a',
      '',
      '## Décision',
      '',
      'b',
    ];
    assert.deepEqual(lines(read('adr/shop-redis.md', ...french)), [
      'Redis | status: Accepté | context: a | decision: b',
    ]);
    const rst = ['Redis', '=====', '', 'Status', '------', '', 'Accepted', '', 'Decision', '--------', '', 'b'];
    assert.deepEqual(lines(read('adr/0001-redis.rst', ...rst)), ['Redis | status: Accepted | decision: b']);
    const adoc = ['= Redis', ':status: Accepted', '', '== Decision', '', '----', '== no heading', '----'];
    assert.deepEqual(lines(read('adr/0001-redis.adoc', ...adoc)), [
      'Redis | status: Accepted | decision: ```\n== no heading\n```',
    ]);
  });

  it('has the number stripped from its title, and may use full-width colons in labels', () => {
    const title = (text: string): string | undefined =>
      read('adr/0001-x.md', `# ${text}`, '## Decision', 'y').entries[0]?.title;
    for (const label of ['Besluit 2:', 'ADR 7 :', 'TEP-0001:', 'Entscheidung 5 –', 'Décision n° 3 :', '決定 4:'])
      assert.equal(title(`${label} Redis`), 'Redis', label);
    assert.deepEqual(['UTF-8: everywhere', 'Decision making'].map(title), ['UTF-8: everywhere', 'Decision making']);
    const chinese = read('adr/0001-x.md', '# 1. Redis', '', '日期\uFF1A2022-6-1', '', '## 决策', 'y');
    assert.deepEqual(lines(chinese), ['2022-06-01 Redis | decision: y']);
    const japanese = read('adr/0001-x.md', '# 1. Redis', '', '日付: 2023年4月5日', '', '## 決定', 'y');
    assert.deepEqual(lines(japanese), ['2023-04-05 Redis | decision: y']);
  });

  it('may have its title only in front matter, as may a template', () => {
    const record = (title: string): string[] =>
      lines(read('docs/adr/adr-038.md', '---', 'id: 038', `title: ${title}`, '---', '', '## Decision', 'y'));
    assert.match(record('ADR-038: Rodauth Gating')[0] ?? '', /^Rodauth Gating \|/);
    assert.deepEqual(record('ADR-000: [Short Title]'), []);
  });

  it('takes its date from a line below the title, but not from a sentence', () => {
    const day = (text: string): string | undefined =>
      read('adr/0001-x.adoc', '= X', text, '', '== Decision', 'y').entries[0]?.date?.day;
    assert.equal(day('Jane Doe <jane@example.org>\n2021-07-08'), '2021-07-08');
    assert.equal(day('_Accepted on 20 Oct 2020 by the platform team_'), '2020-10-20');
    assert.equal(day('Since the outage of 2019-01-01 we have had two regions, which cost a lot.'), undefined);
  });

  it('takes its date from front matter, a status history, or the folder name', () => {
    const day = (file: string, ...text: string[]): string | undefined => read(file, ...text).entries[0]?.date?.day;
    assert.equal(
      day('teps/0001-x.md', '---', "creation-date: '2020-10-20'", 'last-updated: 2021-01-01', '---', '# X'),
      '2020-10-20',
    );
    assert.equal(
      day('adr/0001-x.md', '# X', '## Status', '- 2024-03-04: Accepted', '- 2025-06-01: Superseded'),
      '2024-03-04',
    );
    assert.equal(day('adr/2022-09-01-x/README.md', '# X', '## Decision', 'y'), '2022-09-01');
  });

  it('may be a single sentence, and keeps text above its title', () => {
    const sentence = 'In the context of logins, facing lost sessions, we decided for Redis, to achieve one place.';
    const [entry] = read('adr/0001-x.md', '*Replaced.*', '', '# X', '', '## Y-statement', '', sentence).entries;
    assert.deepEqual([entry?.fields['decision'], entry?.body], [sentence, '*Replaced.*']);
  });
});

describe('rules for agents', () => {
  it('are read with no headings, top-level headings, or repeated headings', () => {
    assert.deepEqual(lines(read('.cursorrules', '- a', '- b')), ['a', 'b']);
    assert.deepEqual(lines(read('.cursorrules', 'Naming', '- a', '', 'Tests:', '- b')), ['Naming / a', 'Tests / b']);
    assert.deepEqual(lines(read('CLAUDE.md', '# Commands', '- a', '# Style', '- b')), ['Commands / a', 'Style / b']);
    const twice = read(
      'AGENTS.md',
      '# A',
      '## Web',
      '### Style',
      '- a',
      '## Hub',
      '### Style',
      '- a',
      '## Index',
      '- b',
    );
    assert.deepEqual(lines(twice), ['Style / a', 'Hub: Style / a', 'Index rules / b']);
    assert.equal(new Set(twice.entries.map(({ key }) => key)).size, 3);
  });

  it('may be short paragraphs or lines, while longer text is not split', () => {
    assert.deepEqual(lines(read('CONVENTIONS.md', '# Conventions', '', 'Use four spaces.', '', 'Names say\nunits.')), [
      'Conventions / Use four spaces.',
      'Conventions / Names say units.',
    ]);
    assert.deepEqual(lines(read('.cursorrules', 'Use type hints.', 'Never use any.')), [
      'Use type hints.',
      'Never use any.',
    ]);
    assert.deepEqual(lines(read('AGENTS.md', '# A', '## Cache', 'For a minute:', '', '    ttl: 60')), [
      'Cache: For a minute | For a minute:\n\n    ttl: 60',
    ]);
  });

  it('are separate from an adjacent paragraph, and keep their lead-in text', () => {
    const style = ['We care for readable code.', '', '- Use four spaces', '- Names say units', '  - such as `ms`'];
    assert.deepEqual(lines(read('AGENTS.md', '# A', '## Style', ...style, '## Tests', '- Run them')), [
      'Style: We care for readable code.',
      'Style / Use four spaces',
      'Style / Names say units | - such as `ms`',
      'Tests / Run them',
    ]);
    const led = ['**Never:**', '* [ ] commit a secret', '', 'Follow these rules, too:', '', '* Ask when in doubt'];
    const found = read('CLAUDE.md', '# C', '## Safety', ...led, '', 'Thank you.', '## More', '- Be brief');
    assert.deepEqual(lines(found), [
      'Safety: Thank you.',
      'Safety / Never: commit a secret',
      'Safety / Ask when in doubt',
      'More / Be brief',
    ]);
    assert.deepEqual(found.skippedTexts, [
      { description: 'the introduction to a list', text: 'Follow these rules, too:' },
    ]);
    const steps = ['Be careful.', '', '- Ask in doubt', '', 'To release:', '', '1. tag', '2. push'];
    assert.deepEqual(lines(read('AGENTS.md', '# A', '## Work', ...steps, '## Tests', '- Run them')), [
      'Work: Be careful. | To release:\n\n1. tag\n2. push',
      'Work / Ask in doubt',
      'Tests / Run them',
    ]);
    const top = read('AGENTS.md', '# A', 'Read this.', '', '- Use four spaces', '## Tests', '- Run them');
    assert.deepEqual(lines(top), ['A / Use four spaces', 'Tests / Run them']);
    assert.deepEqual(top.skippedTexts, [{ description: 'the text above the first section', text: 'Read this.' }]);
  });

  it('keep their file scope from Cursor and Copilot front matter', () => {
    const cursor = read(
      '.cursor/rules/ts.mdc',
      '---',
      'globs: *.ts,*.{js,jsx}',
      'alwaysApply: false',
      '---',
      '## Types',
      '- a',
    );
    assert.deepEqual(lines(cursor), ['Types / a | Applies to: `*.ts`, `*.{js,jsx}`']);
    const copilot = read(
      '.github/instructions/py.instructions.md',
      '---',
      'applyTo: "**/*.py"',
      '---',
      '# Python',
      '- a',
    );
    assert.deepEqual(lines(copilot), ['Python / a | Applies to: `**/*.py`']);
    assert.deepEqual(lines(read('hub/AGENTS.md', '# Hub', '- a')), ['Hub / a | Applies to: `hub/**`']);
  });

  it('preserve code verbatim', () => {
    const code = ['Put `<!-- a -->`:', '', '```html', '<!-- b -->', '# c', '@d.md', '```'];
    assert.deepEqual(lines(read('AGENTS.md', '# A', '## Marks', ...code)), [
      `Marks: Put \`<!-- a -->\` | ${code.join('\n')}`,
    ]);
  });
});
