/** Tests how the entries that `ctx import` writes appear in the importing project and in other projects. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { createFolderItems, type ImportResult } from '../../../../extension/commands/import/import-items';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, newProject, succeeded } from '../../../support/projects';

const record = (title: string, ...parts: readonly string[]): string =>
  [`# ${title}`, 'Date: 2024-03-04', '## Status', 'Accepted', ...parts].join('\n\n');
const NYGARD = ['## Context', 'Two regions.', '## Decision', 'We do.', '## Consequences', 'Work.'];

describe('the output of ctx import', () => {
  let project: CliProject;

  const put = (name: string, text: string): void => {
    const file = path.join(project.dir, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, text);
  };
  const contents = async (type: string): Promise<string[]> => {
    const { stdout } = succeeded(await project.ctx(['list', type, '--json']));
    return (JSON.parse(stdout) as { entries: { content: string }[] }).entries.map(({ content }) => content);
  };

  beforeEach(async () => {
    project = await newProject('alpha');
  });
  after(removeTempDirs);

  it('has one convention with a meaningful title for each list item and short paragraph', async () => {
    const sections = {
      Testing: 'Run the unit tests before each commit,\nand the slow ones before a release.\n\n---',
      Architecture: 'Routes are thin.\n\nServices know nothing\nabout HTTP.',
      Gotchas: '1. Prices are in cents.\n2. Times are in UTC:\n   - also in logs\n3) Ids are text.',
      Style: 'We like it plain.\n\nKeep in mind these principles:\n\n1. Names say units.\n2. No abbreviations.',
      Release: '1. Set the version\n2. Push the tag',
      Logging: `Log in JSON. ${'Nobody reads long lines. '.repeat(15)}`,
      Database:
        'Write migrations by hand.\n\n```sh\nmake migration\n```\n\n- Never edit an old one\n- Test the way back',
    };
    put('AGENTS.md', ['# A', ...Object.entries(sections).map(([name, text]) => `## ${name}\n\n${text}`)].join('\n\n'));
    succeeded(await project.ctx(['import', 'AGENTS.md']));
    assert.deepEqual((await contents('convention')).toSorted(), [
      'Database: Write migrations by hand.\n\n```sh\nmake migration\n```',
      'Ids are text.',
      'Keep in mind these principles: Names say units.',
      'Keep in mind these principles: No abbreviations.',
      `Logging: Log in JSON\n\nLog in JSON. ${'Nobody reads long lines. '.repeat(15)}`.trim(),
      'Never edit an old one',
      'Prices are in cents.',
      'Release\n\n1. Set the version\n2. Push the tag',
      'Routes are thin.',
      'Services know nothing about HTTP.',
      'Style: We like it plain.',
      'Test the way back',
      'Testing: Run the unit tests before each commit, and the slow ones before a release.',
      'Times are in UTC:\n\n- also in logs',
    ]);
  });

  it("gives the editor's list the warnings about each folder", async () => {
    put('docs/adr/0001-regions.md', record('1. Use two regions', ...NYGARD).replace('2024-03-04', '03/04/2024'));
    const { stdout } = succeeded(await project.ctx(['import', 'docs/adr', '--dry-run', '--json']));
    const [item] = createFolderItems(JSON.parse(stdout) as ImportResult, false);
    assert.match(item?.detail ?? '', /^docs\/adr\/0001-regions\.md: "03\/04\/2024" could be/);
  });

  it('replaces links that would break with repository paths', async () => {
    const text = [
      '[Tabs](0002-tabs.md): see [3. Use CockroachDB](0003-use-cockroachdb.md#context), [the plan][plan] and [a page](https://example.org/a.md).',
      '![map](img/map%20two.png "A map")',
      'Write `[a](b.md)`, or [b.md](../b.md), [here](#decision) and [all](/docs/).',
      '```\n[c](c.md)\n```',
    ];
    put(
      'docs/adr/0002-regions.md',
      `${record('Regions', '## Context', ...text, '## Decision', 'x')}\n\n[plan]: ../plan.md\n`,
    );
    put('web/AGENTS.md', '# A\n\n## Style\n\n- Follow [the guide](style.md)\n');
    succeeded(await project.ctx(['import', 'docs/adr', 'web/AGENTS.md']));
    const [decision = ''] = await contents('decision');
    const expected = [
      'Tabs (docs/adr/0002-tabs.md): see 3. Use CockroachDB (docs/adr/0003-use-cockroachdb.md), the plan (docs/plan.md) and [a page](https://example.org/a.md).',
      'map (docs/adr/img/map two.png)',
      'Write `[a](b.md)`, or docs/b.md, here and all (docs/).',
      '```\n[c](c.md)\n```',
    ];
    assert.ok(decision.includes(`**Context**: ${expected.join('\n\n')}\n\n**Decision**: x\n\n**Source**`), decision);
    assert.match((await contents('convention'))[0] ?? '', /^Follow the guide \(web\/style\.md\)\n/);
  });

  it('keeps the names of custom fields', async () => {
    const parts = [
      '## Kontext',
      'a',
      '## Betrachtete Optionen',
      'b',
      '## Risks & Costs',
      'c',
      '## decision DRIVERS',
      'd',
    ];
    put('docs/adr/0001-x.md', record('X', ...parts));
    succeeded(await project.ctx(['import', 'docs/adr']));
    assert.match(
      project.read('DECISIONS.md'),
      /\*\*Context\*\*: a\n\n\*\*Betrachtete Optionen\*\*: b\n\n\*\*Risks & Costs\*\*: c\n\n\*\*Decision DRIVERS\*\*: d\n/,
    );
  });

  it('distinguishes a decision with a heading from the dated decisions below it', async () => {
    const below = [['- 2025-07-01: Releases happen on Tuesdays'], ['2025-07-01 - Releases happen on Tuesdays']];
    below.push(['* 2025-07-01 Releases happen on Tuesdays', '* 2025-07-02 Use pnpm. It is fast.']);
    for (const [at, items] of below.entries()) {
      const name = `log${at}/DECISIONS.md`;
      const after = ['## 2025-08-01: Use Go', '', '**Why:** Quick.', ''];
      put(
        name,
        ['# Decisions', '', '## 2025-06-01: Drop Kafka', '', 'It is dear.', '', ...items, '', ...after].join('\n'),
      );
      succeeded(await project.ctx(['import', name]));
      const text = project.read('DECISIONS.md');
      assert.match(
        text,
        /## \[2025-06-01\] Drop Kafka\n\n<!--.*-->\n\nIt is dear\.\n\n\*\*Status\*\*: Accepted\n\n\*\*Source/,
      );
      assert.match(text, /## \[2025-07-01\] Releases happen on Tuesdays\n\n<!--.*-->\n\n\*\*Status/);
      assert.match(text, /## \[2025-08-01\] Use Go\n/);
      assert.equal(/## \[2025-07-02\] Use pnpm\n\n<!--.*-->\n\nUse pnpm\. It is fast\./.test(text), items.length === 2);
      fs.rmSync(project.file('DECISIONS.md'));
    }
  });

  it('passes ctx doctor if the source record is complete', async () => {
    put('docs/adr/0001-x.md', record('X', ...NYGARD));
    succeeded(await project.ctx(['import', 'docs/adr']));
    assert.doesNotMatch((await project.ctx(['doctor'])).stdout, /has only a title/);
    fs.appendFileSync(project.file('DECISIONS.md'), '\n## [2025-01-01] By hand\n');
    assert.match((await project.ctx(['doctor'])).stdout, /This decision has only a title/);
  });

  it('is not reported again unless it still needs review', async () => {
    put('docs/adr/README.md', '# Decisions\n\n- [X](0001-x.md)\n');
    put('docs/adr/0001-x.md', record('X', ...NYGARD));
    put('AGENTS.md', '# A\n\nThis is for agents.\n\n## Style\n\n- Four spaces\n');
    const first = succeeded(await project.ctx(['import', '--yes'])).stdout;
    assert.match(first, /Needs review:\n {2}AGENTS\.md: Not imported: the text above the first section/);
    assert.doesNotMatch(first, /README/);
    const [, id = ''] = /ctx:id=(\S+)/.exec(project.read('DECISIONS.md')) ?? [];
    const fields = ['--context', 'a new need', '--rationale', 'it fits', '--consequence', 'some work'];
    succeeded(await project.ctx(['add', 'decision', 'Do Y', ...fields, '--replaces', id]));
    assert.match(project.read('DECISIONS.md'), /\*\*Status\*\*: Superseded/);
    assert.doesNotMatch(succeeded(await project.ctx(['import'])).stdout, /Needs review/);
    put('docs/adr/0001-x.md', record('X', ...NYGARD, 'More work.'));
    assert.match(
      succeeded(await project.ctx(['import'])).stdout,
      /Needs review:\n {2}docs\/adr\/0001-x\.md: Already imported/,
    );
  });
});
