import assert from 'node:assert/strict';
import { parseImportFile } from '../../../../../core/integrations/import/parse-file';
import { getDeclaredStage } from '../../../../../core/model/entry/status';

const readRecords = (file: string, text: string) => parseImportFile(`docs/adr/${file}`, `# Use UTC\n\n${text}`).entries;

describe('a decision record', () => {
  it('has the same properties however the rows of its table are written', () => {
    const rows = ['Date | 2024-04-11', 'Status | Accepted', 'Superseded by | N/A'];
    for (const [start, end] of [
      ['| ', ' |'],
      ['| ', ''],
      ['', ' |'],
      ['', ''],
      ['  |', '| extra |'],
    ]) {
      for (const otherRow of ['', '| Issue # | 12 |\n', '| Team | a \\| b\n', '| Deciders ||\n']) {
        const table = `| | |\n${start}--- | ---\n${rows.map((row) => `${start}${row}${end}\n${otherRow}`).join('')}`;
        const { date, fields } = readRecords('0001-utc.md', `${table}\n## Context\n\nClocks.`)[0] ?? assert.fail(table);
        assert.deepEqual(
          [date?.day, fields['status'], fields['superseded by']],
          ['2024-04-11', 'Accepted', 'N/A'],
          table,
        );
      }
    }
  });

  it('has the status from a property table of any shape', () => {
    for (const text of [
      '| Field | Value | Notes |\n|-|-|-|\n| Date | 2024-04-11 | |\n| Status | @ | Too slow |',
      '| Date | 2024-04-11 | **Status** | @ |\n|-|-|-|-|\n| Owner | Ada | Team | Web |\n| Area | Time | | |',
      '> | | |\n> |-|-|\n> | Date | 2024-04-11 |\n> | Status | @ |',
      '> | Status | Date |\n> |-|-|\n> | @ | 2024-04-11 |',
      '> Date: 2024-04-11\n> Status: @',
      '| Status | @ |\n|-|-|\n| Owner | Ada |',
      '## Metadata\n\n| | |\n|-|-|\n| Status | @ |',
    ]) {
      const readStatus = (status: string) =>
        readRecords('0001-utc.md', `${text.replace('@', status)}\n\n## Context\n\nClocks.`)[0]?.fields['status'];
      assert.deepEqual(['Rejected', 'Proposed'].map(readStatus), ['Rejected', 'Proposed'], text);
    }
  });

  it("doesn't take the status of something else for its own", () => {
    for (const text of [
      '## Options\n\n| | Moment | Luxon |\n|-|-|-|\n| Status | Deprecated | Stable |',
      '| | Moment | Luxon |\n|-|-|-|\n| Size | 70 | 20 |\n| Status | Deprecated | Active |',
      '| Record | Status | Superseded by |\n|-|-|-|\n| 3 | Accepted | |\n| 4 | Rejected | |',
      '```\n> Status: Rejected\n```',
      '## Job status\n\nCancelled',
    ])
      assert.equal(
        readRecords('0001-utc.md', `${text}\n\n## Context\n\nClocks.`)[0]?.fields['status'],
        undefined,
        text,
      );
  });

  it('stays current if a table in its status section names no successor', () => {
    const readStatus = (cell: string) =>
      getDeclaredStage({ content: `A\n\n**Status**:\n| Status | Accepted |\n|-|-|\n| Superseded by |${cell}` });
    assert.deepEqual([' N/A |', ' |', ' none', ' ADR-7'].map(readStatus), [
      'current',
      'current',
      'current',
      'obsolete',
    ]);
  });

  it('keeps both sections that map to one field', () => {
    for (const names of ['Context Problem Decision', 'Context Decision Background', 'Decision Solution Rationale']) {
      const text = names.replaceAll(/(\w+) ?/g, '## $1\n\nAbout $1.\n\n');
      for (const file of ['adr-0001.md', '0001-utc.md', 'utc.md']) {
        const entries = readRecords(file, text);
        assert.deepEqual(
          entries.map(({ title }) => title),
          ['Use UTC'],
          `${file}: ${names}`,
        );
        for (const name of names.split(' ')) assert.ok(JSON.stringify(entries).includes(`About ${name}.`));
      }
    }
  });
});
