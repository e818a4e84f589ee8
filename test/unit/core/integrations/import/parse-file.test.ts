import assert from 'node:assert/strict';
import { HubError } from '../../../../../core/base/errors';
import type { ParsedEntry } from '../../../../../core/documents/records/formats/parsed-entries';
import { isDefaultLocation } from '../../../../../core/integrations/import/default-locations';
import { parseImportFile } from '../../../../../core/integrations/import/parse-file';
import { AGENT_BLOCK_BEGIN, formatAgentBlock, RULE_INDEX_MARKER } from '../../../../../core/rules/base/agent-block';

function only(file: string, lines: readonly string[]): ParsedEntry {
  const { entries } = parseImportFile(file, lines.join('\n'));
  assert.equal(entries.length, 1, JSON.stringify(entries));
  const [entry] = entries;
  assert.ok(entry !== undefined);
  return entry;
}

describe("ctx's own block in an instruction file", () => {
  const block = formatAgentBlock(
    ['Search before a design choice.'],
    [RULE_INDEX_MARKER, '', 'For every change:', '', '- Add a test for every bug fix', ''],
  );
  const own = ['## Testing', '', '- Never mock the database.', ''];

  it('is neither imported nor reported, wherever it is', () => {
    for (const file of ['AGENTS.md', 'CLAUDE.md', '.ruler/ctx.md']) {
      const parse = (...lines: string[]): unknown => parseImportFile(file, lines.join('\r\n'));
      assert.deepEqual(parse(...own, ...block), parse(...own));
      assert.deepEqual(parse(...block, '', ...own), parse(...own));
      assert.deepEqual(parse(...block), parse(''));
    }
  });

  it("doesn't hide the guidelines after a marker that is never closed", () => {
    assert.equal(only('AGENTS.md', [AGENT_BLOCK_BEGIN, '', ...own]).title, 'Never mock the database.');
  });
});

describe('the default import locations', () => {
  it("include other tools' rules, but not ctx's own", () => {
    const own = ['.context/rules/sql.md', 'api/.context/rules/db/sql.mdc', '.context/followed/agents.md'];
    assert.deepEqual([...own, '.claude/rules/sql.md'].filter(isDefaultLocation), ['.claude/rules/sql.md']);
  });
});

describe('a decision record', () => {
  it('in adr-tools format is imported with its date, status and three sections', () => {
    const { title, date, fields, body } = only('doc/adr/0012-store-times-in-utc.md', [
      ...['# 12. Store times in UTC', '', 'Date: 2021-03-04', '', '## Status', '', 'Accepted', ''],
      ...['Superseded by [14. Use epochs](0014-use-epochs.md)', '', '## Context', '', 'Two services disagreed.', ''],
      ...['## Decision', '', 'We will store UTC.', '', '## Consequences', '', '- Local time is for display.'],
    ]);
    assert.deepEqual([title, date?.day, body], ['Store times in UTC', '2021-03-04', undefined]);
    assert.deepEqual(fields, {
      status: 'Accepted\n\nSuperseded by [14. Use epochs](0014-use-epochs.md)',
      context: 'Two services disagreed.',
      decision: 'We will store UTC.',
      consequence: '- Local time is for display.',
    });
  });

  it('in MADR 4 format is imported with front matter, rationale, nested consequences and extra sections', () => {
    const { title, date, fields } = only('docs/decisions/0003-cache.md', [
      ...[
        '---',
        'status: "superseded by ADR-0009"',
        'date: 2024-05-06',
        'decision-makers: [Ada, Bob]',
        'nav_order: 3',
        '---',
      ],
      ...['# Cache in Redis', '', '## Context and Problem Statement', '', 'Pages are slow.', '', '<!-- optional -->'],
      ...['## Decision Drivers', '', '* Time', '', '## Considered Options', '', '* Redis', '* Memory', ''],
      ...['## Decision Outcome', '', 'Chosen option: "Redis", because we run it already.', '', '### Consequences', ''],
      ...['* Good, because fast', '', '### Confirmation', '', 'A test.', '', '## Pros and Cons of the Options', ''],
      ...['### Redis', '', '* Good, because known'],
    ]);
    assert.deepEqual([title, date?.day], ['Cache in Redis', '2024-05-06']);
    assert.deepEqual(fields, {
      status: 'Superseded by ADR-0009',
      'decision-makers': 'Ada, Bob',
      context: 'Pages are slow.',
      'Decision Drivers': '* Time',
      'Considered Options': '* Redis\n* Memory',
      decision: 'Chosen option: "Redis"',
      rationale: 'Because we run it already.',
      consequence: '* Good, because fast',
      confirmation: 'A test.',
      'Pros and Cons of the Options': '### Redis\n\n* Good, because known',
    });
  });

  it('in MADR 2 format is imported with its metadata list and positive and negative consequences', () => {
    const { fields, date } = only('docs/adr/0001-x.md', [
      ...['# Use X', '', '* Status: accepted', '* Deciders: Ada', '* Date: 2019-01-02', '', 'Technical Story: #12', ''],
      ...[
        '## Decision Outcome',
        '',
        'X.',
        '',
        '### Positive Consequences',
        '',
        '* fast',
        '',
        '### Negative Consequences',
        '',
        '* dear',
      ],
    ]);
    assert.equal(date?.day, '2019-01-02');
    assert.deepEqual(fields, {
      status: 'Accepted',
      deciders: 'Ada',
      'Technical Story': '#12',
      decision: 'X.',
      consequence: '### Positive Consequences\n\n* fast\n\n### Negative Consequences\n\n* dear',
    });
  });

  it('is recognized in other layouts', () => {
    const underlined = only('adr/use-y.md', ['ADR-0007: Use Y', '=======', '', 'Context', '-------', '', 'Why not.']);
    assert.deepEqual([underlined.title, underlined.fields], ['Use Y', { context: 'Why not.' }]);
    const top = only('adr/2023-02-01-use-z.md', [
      '# Status',
      'Accepted',
      '# Context:',
      'Because.',
      '## Detail',
      'More.',
    ]);
    assert.deepEqual([top.title, top.date?.day], ['Use z', '2023-02-01']);
    assert.deepEqual(top.fields, { status: 'Accepted', context: 'Because.', detail: 'More.' });
    const free = only('adr/0009-free.md', [
      '# Free form',
      '',
      'Just text.',
      '',
      '## A heading with (signs) in it',
      '',
      'And more.',
    ]);
    assert.deepEqual(
      [free.body, free.fields],
      ['Just text.', { notes: '### A heading with (signs) in it\n\nAnd more.' }],
    );
    const table = only('adr/0010-t.md', [
      '# T',
      '',
      '| Status | Draft |',
      '|---|---|',
      '| Date | 2020-02-03 |',
      '',
      '## Context',
      'c',
    ]);
    assert.deepEqual([table.date?.day, table.fields['status']], ['2020-02-03', 'Draft']);
  });

  it('is not a README or a template, and invalid front matter is reported', () => {
    assert.deepEqual(parseImportFile('docs/adr/README.md', '# Decisions\n\nSee [1](0001.md).').entries, []);
    assert.deepEqual(parseImportFile('docs/adr/adr-template.md', '# {title}\n\n## Context\n\n{why}').entries, []);
    assert.throws(
      () => parseImportFile('docs/adr/0001-x.md', '---\nstatus: [a\n---\n# X\n\n## Context\n\nc'),
      (error: unknown) =>
        error instanceof HubError && error.code === 'bad_data' && error.message.includes('not valid YAML'),
    );
  });
});

describe('an instructions file', () => {
  it('yields an entry for each list item, and one for each longer section', () => {
    const { entries, skippedTexts: left } = parseImportFile(
      'AGENTS.md',
      [
        ...[
          '# Agents',
          '',
          'Read this.',
          '',
          '## Style',
          '',
          '- Two spaces',
          '- Names say units',
          '  - such as `ms`',
          '',
        ],
        ...['## Tests', '', 'Run them:', '', '- unit', '', '### Slow ones', '', '1. first', '2. second', ''],
        ...['<!-- a note -->', '', '@other.md'],
      ].join('\r\n'),
    );
    assert.deepEqual(
      entries.map(({ type, title, body, section }) => [type, title, body, section]),
      [
        ['convention', 'Two spaces', undefined, 'Style'],
        ['convention', 'Names say units', '- such as `ms`', 'Style'],
        ['convention', 'Tests: Run them', 'Run them:\n\n- unit', undefined],
        ['convention', 'Slow ones', '1. first\n2. second', 'Tests'],
      ],
    );
    assert.deepEqual(
      left.map(({ description: what, text }) => `${what}: ${text}`),
      [
        'the reference to other.md: @other.md',
        'the text above the first section: Read this.',
        'comments: <!-- a note -->',
      ],
    );
  });
});

describe('a theme file', () => {
  it('keeps dates and IDs, and takes its entry type from its folder', () => {
    const text =
      '# Hooks\n\n## [2026-01-02-030405] Hooks run twice <!-- ctx:id=abc -->\n\n**Context**: c\n\n**Lesson**: l\n';
    const entry = only('.context/learnings/hooks.md', [text]);
    assert.deepEqual(
      [entry.type, entry.id, entry.date?.day, entry.title],
      ['learning', 'abc', '2026-01-02-030405', 'Hooks run twice'],
    );
    assert.equal(entry.body, '**Context**: c\n\n**Lesson**: l');
    assert.equal(only('.context/decisions/machine-learning.md', [text]).type, 'decision');
    assert.equal(only('.context/decisions/hooks.md', [text]).type, 'decision');
    assert.equal(
      only('.context/conventions/names.md', ['# Names', '', '## Files', '', '- kebab-case']).section,
      'Files',
    );
  });
});
