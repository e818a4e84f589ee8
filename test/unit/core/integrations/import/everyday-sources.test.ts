/** Tests importing records and rules whose titles, headings, locations or front matter are irregular. */

import assert from 'node:assert/strict';
import { classifyFieldName } from '../../../../../core/documents/records/formats/field-names';
import type { ParsedEntry } from '../../../../../core/documents/records/formats/parsed-entries';
import { isDefaultLocation } from '../../../../../core/integrations/import/default-locations';
import { parseImportFile } from '../../../../../core/integrations/import/parse-file';
import { getDeclaredStage } from '../../../../../core/model/entry/status';

const SECTIONS = '## Context\n\nLogins were lost.\n\n## Decision\n\nUse it.\n';

function parseOne(text: string, file = 'docs/adr/adr-001.md'): ParsedEntry {
  const [entry, ...others] = parseImportFile(file, text).entries;
  assert.ok(entry !== undefined && others.length === 0, text);
  return entry;
}

describe('headings in two languages', () => {
  it('are recognized in either order and with any separator', () => {
    const names = ['背景 (Context)', '背景（Context）', 'Context / 背景', '背景 Context', 'Kontext - Context'];
    names.push('1. Контекст (Context)', '배경 | Context', 'Bakgrund (Context)', 'Bối cảnh / Context');
    for (const name of names) assert.equal(classifyFieldName(name), 'context', name);
  });

  it('are not confused with remarks or titles', () => {
    const names = ['Decision (revised)', 'Use Redis (Proposal)', 'Decision: Redis', 'State 管理', 'Risks / Rationale'];
    for (const name of names) assert.equal(classifyFieldName(name), undefined, name);
    assert.equal(parseOne(`# 状態管理 (State)\n\n${SECTIONS}`).title, '状態管理 (State)');
  });

  it('become fields and dates', () => {
    const labels = '- 日付 (Date): 2024-03-04\n- ステータス (Status): 承認';
    const { date, fields } = parseOne(`# R\n\n${labels}\n\n## 決定 (Decision)\n\na\n\n## 影響 (Consequences)\n\nb`);
    assert.deepEqual([date?.day, fields], ['2024-03-04', { status: '承認', decision: 'a', consequence: 'b' }]);
  });
});

describe('Russian and Korean records', () => {
  it('have fields and a date', () => {
    for (const [day, status, context, decision] of ['Дата Статус Контекст Решение', '날짜 상태 배경 결정'].map(
      (names) => names.split(' '),
    )) {
      const { date, fields } = parseOne(
        `# R\n\n${day}: 2024-03-04\n\n## ${status}\n\nS\n\n## ${context}\n\na\n\n## ${decision}\n\nb`,
      );
      assert.deepEqual([date?.day, fields], ['2024-03-04', { status: 'S', context: 'a', decision: 'b' }]);
    }
  });

  it('have a status', () => {
    const statuses = {
      obsolete: ['Отклонено', 'Заменён на ADR-12', 'Устаревшее', 'Не принято', 'Принято → отменено', '폐기됨'],
      proposed: ['Черновик', 'На рассмотрении', '제안됨'],
      current: ['Принято', 'Отклонённые запросы повторяем', '승인됨'],
    };
    for (const [expected, texts] of Object.entries(statuses))
      for (const text of texts) assert.equal(getDeclaredStage({ content: `R\n\n**Status**: ${text}` }), expected, text);
  });
});

describe("a record's title", () => {
  it('loses a bold record number, but not an issue number', () => {
    for (const heading of ['**ADR-27** – Use Redis', '**ADR-27:** Use Redis', '[ADR-27] Use Redis'])
      assert.equal(parseOne(`# ${heading}\n\n${SECTIONS}`).title, 'Use Redis', heading);
    assert.equal(parseOne(`---\ntitle: Revert PR #31 for now\n---\n${SECTIONS}`).title, 'Revert PR #31 for now');
    assert.equal(parseOne(`---\ntitle: Use Redis # keep it short\n---\n${SECTIONS}`).title, 'Use Redis');
  });

  it('comes from the front matter if the first heading is a section', () => {
    for (const first of ['## Date\n\n2024-03-04', '# Date\n\n2024-03-04\n\n# Status\n\nOpen', '## Deciders\n\nOps', ''])
      for (const title of ['ADR-001: Use Redis', '"Use Redis"'])
        assert.equal(parseOne(`---\ntitle: ${title}\n---\n\n${first}\n\n${SECTIONS}`).title, 'Use Redis', first);
  });

  it('may be a section of its own, or a second-level heading', () => {
    assert.equal(parseOne(`## Title\n\nUse Redis\n\n${SECTIONS}`).title, 'Use Redis');
    assert.equal(parseOne(`---\ntitle: ADR 1\n---\n## Use Redis\n\n${SECTIONS}`).title, 'Use Redis');
  });
});

describe('front matter that is not strict YAML', () => {
  it("keeps a rule's globs", () => {
    const forms = {
      '{web,admin}/**/*.tsx': '`{web,admin}/**/*.tsx`',
      '\n  - **/*.ts\n  - *.js': '`**/*.ts`, `*.js`',
      '\n\t- *.ts': '`*.ts`',
      '[**/*.ts, *.js]': '`**/*.ts`, `*.js`',
      '"*.ts", "*.js"': '`*.ts`, `*.js`',
    };
    for (const [globs, expected] of Object.entries(forms)) {
      const text = `---\ndescription: [Forms] "a": b\nglobs: ${globs}\n---\n\n- Every field has a label.\n`;
      assert.equal(parseOne(text, '.cursor/rules/a.mdc').body, `Applies to: ${expected}`);
    }
  });

  it("keeps a record's title and fields", () => {
    const { title, fields } = parseOne(`---\ntitle: [API] Use: Redis\nDecision status: accepted\n---\n${SECTIONS}`);
    assert.deepEqual([title, fields['status']], ['[API] Use: Redis', 'Accepted']);
    assert.equal(parseOne(`---\na: &a [*a]\n---\n# Loop\n\n${SECTIONS}`).title, 'Loop');
  });

  it('is rejected if it is nested too deeply', () => {
    const indented = Array.from({ length: 400 }, (_, depth) => `\n${' '.repeat(depth + 1)}a:`).join('');
    for (const value of [...['[', '{a: ', '- ', '? ', 'a: '].map((level) => level.repeat(5_000)), indented])
      assert.throws(() => parseOne(`---\na: ${value}\n---\n# Deep\n\n${SECTIONS}`), /nested too deeply/);
  });
});

describe('the default import locations', () => {
  it('include subfolders and the sources of generated files, but not test data', () => {
    const own = ['docs/adrs/deprecated/0001-a.md', 'docs/decisions/2024/build/a.md', 'adr/0001-a/README.md'];
    own.push('.ruler/database.md', '.ruler/AGENTS.md', '.cursor/rules/build/a.mdc', 'tests/AGENTS.md');
    const others = ['integration-tests/a/docs/adr/0001-a.md', 'examples/a/adr/0001-a.md', 'docs/adr/_templates/a.md'];
    others.push('src/__fixtures__/AGENTS.md', '.ruler/ruler.toml', '.ruler/skills/a/SKILL.md', 'vendor/a/adr/1.md');
    others.push('Shop.Tests/docs/adr/0001-a.md', 'cli-tests/adr/0001-a.md', 'spec/dummy/docs/adr/0001-a.md');
    assert.deepEqual([...own, ...others].filter(isDefaultLocation), own);
  });

  it('may contain templates, which are skipped', () => {
    for (const name of ['adr000-template.md', 'ADR-XXXX-template.md', 'NNNN-template.md'])
      assert.deepEqual(parseImportFile(`docs/adr/${name}`, `# Our form\n\n${SECTIONS}`).entries, [], name);
  });

  it('give a record the status that its folder names', () => {
    assert.equal(parseOne(`# A\n\n${SECTIONS}`, 'adr/deprecated/0001-a.md').fields['status'], 'Deprecated');
  });
});
