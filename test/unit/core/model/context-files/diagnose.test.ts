import assert from 'node:assert/strict';
import { diagnose } from '../../../../../core/model/context-files/diagnose';
import { parseContext } from '../../../../../core/model/context-files/parse';
import type { EntryType } from '../../../../../core/model/entry/entry';
import { fixtures, longLivedFixtures } from '../../../../support/samples';

/** Lists the problems in order, as `code: text at its position`. */
function problems(type: EntryType, text: string): string[] {
  return diagnose(parseContext(type, text), text).map(
    ({ code, span }) => `${code}: ${text.slice(span.start, span.end).split('\n')[0] ?? ''}`,
  );
}

const LEARNING = '## [2026-01-01] Good\n\n**Context**: a fact\n\n**Lesson**: a truth\n\n**Application**: a deed\n';

describe('diagnose', () => {
  it('reports nothing for a valid file, with any line endings', () => {
    assert.deepEqual(problems('learning', `# L\n\n${LEARNING}`), []);
    assert.deepEqual(problems('learning', `\uFEFF# L\n\n${LEARNING}`.replaceAll('\n', '\r\n')), []);
    assert.deepEqual(problems('task', '# T\n\n- [ ] a\n- [ ] b\n'), []);
  });

  it('accepts a title and one sentence, and reports a title alone once', () => {
    for (const text of ['It is cheaper.', '**Rationale**: It is cheaper.', '**Source**: docs/adr/1.md'])
      assert.deepEqual(problems('decision', `## [2026-01-01] T\n\n${text}\n`), []);
    for (const text of ['', '<!-- ctx:id=a -->', '**Status**: Accepted\n\n**Decision**: T'])
      assert.deepEqual(problems('decision', `## [2026-01-01] T\n\n${text}\n`), ['missing-field: T']);
  });

  it('reports empty fields and placeholders with their positions', () => {
    assert.deepEqual(problems('learning', '## [2026-01-01] T\n\n**Context**: TBD\n\n**Application**:\n'), [
      'placeholder: **Context**: TBD',
      'placeholder: **Application**:',
    ]);
    assert.deepEqual(problems('learning', LEARNING.replace('Good', '[What was learned?]')), [
      'placeholder: [What was learned?]',
    ]);
    assert.deepEqual(problems('task', '- [ ] TBD\n'), ['placeholder: TBD']);
    const plural = LEARNING.replace('**Lesson**', '**Lessons**');
    assert.deepEqual(problems('learning', plural), []);
  });

  it('reports headings that look like malformed entries', () => {
    assert.deepEqual(problems('learning', LEARNING.replace('[2026-01-01]', '[2026-02-30]')), [
      'malformed-heading: ## [2026-02-30] Good',
    ]);
    assert.deepEqual(problems('learning', LEARNING.replace('[2026-01-01] ', '')), ['malformed-heading: ## Good']);
    assert.deepEqual(problems('learning', '## [soon] Title\n'), ['malformed-heading: ## [soon] Title']);
    assert.deepEqual(problems('learning', `${LEARNING}\n## Themes\n\n## Group: x\n\ntext\n`), []);
  });

  it('reports text in another format next to valid entries', () => {
    const beside = (text: string): string[] =>
      problems('learning', `${LEARNING}\n${text}\n\n${LEARNING.replace('Good', 'Better')}`);
    assert.deepEqual(beside('## 5 April 2024: Use Redis\n\nIt is fast.'), ['not-read: ## 5 April 2024: Use Redis']);
    assert.deepEqual(beside('## Use Redis\n\n- It is fast.'), ['loose-section: ## Use Redis']);
    assert.deepEqual(
      beside(
        '## 2026\n\nAll of that year.\n\n### [2026-01-02] Third\n\n**Context**: a\n\n**Lesson**: b\n\n**Application**: c',
      ),
      [],
    );
    assert.deepEqual(problems('task', '- [ ] a\n\nTODO: rotate the keys\n'), ['not-read: TODO: rotate the keys']);
  });

  it('reports terminal color codes that hide a heading', () => {
    const coloured = LEARNING.replace('## [2026-01-01] Good', '\u001b[1m## [2026-01-01] Good\u001b[0m');
    assert.deepEqual(problems('learning', coloured), ['not-read: \u001b[']);
  });

  it('reports stray text among conventions and tasks, but not an introduction', () => {
    const convention = (text: string): string[] => problems('convention', `# C\n\n${text}\n`);
    assert.deepEqual(convention('## Style\n\n- a\n\n1. First lint\n2. Then test\n\nDates are ISO.'), [
      'not-read: 1. First lint',
    ]);
    assert.deepEqual(convention('Use UTC.\n\n- a'), ['not-read: Use UTC.']);
    assert.deepEqual(convention('How we write.\n\n## Style\n\nThese hold everywhere:\n\n- a'), []);
    assert.deepEqual(convention('## Imports\n\n| a | b |\n|--|--|\n| c | d |\n\n## Style\n\n- a'), [
      'not-read: | a | b |',
    ]);
    const task = (text: string): string[] => problems('task', `# T\n\n${text}\n`);
    assert.deepEqual(task('- [ ] a\n- b\n- [x] c\n\n## Later\n\n1. d'), ['not-read: - b', 'not-read: 1. d']);
    assert.deepEqual(task('- [ ] a\n\n## Reference\n\n- b\n\n## Now\n\nPhases:\n\n- c'), []);
  });

  it('accepts no-break spaces, and date headings that group entries', () => {
    const plain = '## [2026-01-01] Use UTC\n\n**Context**: a\n\n## 2026-01-02 (Friday)\n\n### Use Go\n\nb\n';
    const read = (text: string): unknown =>
      parseContext('decision', text).entries.map(({ title, date }) => [date, title]);
    assert.deepEqual(read(plain), [
      ['2026-01-01', 'Use UTC'],
      ['2026-01-02', 'Use Go'],
    ]);
    assert.deepEqual(read(plain.replaceAll(/^#.*$/gm, (line) => line.replaceAll(' ', '\u00A0'))), read(plain));
    const tasks = parseContext(
      'task',
      '-\u00A0[\u00A0]\u00A0Rotate\u00A0keys\u00A0<!--\u00A0ctx:id=a\u00A0-->\n',
    ).entries;
    assert.deepEqual(
      tasks.map(({ id, title, state }) => [id, title, state]),
      [['a', 'Rotate keys', 'open']],
    );
  });

  it('reports the second of two indistinguishable entries', () => {
    const id = '<!-- ctx:id=same -->';
    assert.deepEqual(problems('task', `- [ ] a ${id}\n- [ ] b ${id}\n`), [`duplicate-id: b ${id}`]);
    assert.deepEqual(problems('convention', '- a\n- a\n'), ['duplicate-id: a']);
  });

  it('reports unclosed comments and code fences', () => {
    assert.deepEqual(problems('task', '- [ ] a\n\n<!-- open\n- [ ] b\n'), ['unclosed-comment: <!-- open']);
    assert.deepEqual(problems('task', '- [ ] a\n\n```js\n- [ ] b\n'), ['unclosed-fence: ```js']);
  });

  it('finds the known problems in the fixtures', () => {
    const found = fixtures().flatMap(({ name, type, text }) =>
      problems(type, text).map((problem) => `${name} ${problem}`),
    );
    assert.deepEqual(found, [
      'CONVENTIONS.md not-read: Some prose between.',
      'CONVENTIONS.md not-read: 1. numbered items are prose',
      'CONVENTIONS.md not-read: ```',
      'DECISIONS.md not-read: ## [2020-02-02] A heading with a date, still in the comment',
      'DECISIONS.md placeholder: **Consequence**: TBD',
      'TASKS.md not-read: - Note without checkbox',
      'TASKS.md skipped-entry: - [ ] quoted, no task',
      'decisions-archive.md malformed-heading: ## [2025-13-40] A month that does not exist',
    ]);
  });

  it('finds no unclosed block and no malformed heading in long-lived files', () => {
    const files = longLivedFixtures();
    for (const { name, type, text } of files) {
      const codes = new Set(diagnose(parseContext(type, text), text).map(({ code }) => code));
      for (const code of ['unclosed-comment', 'unclosed-fence', 'malformed-heading'] as const) {
        assert.ok(!codes.has(code), `${name}: ${code}`);
      }
    }
  });
});
