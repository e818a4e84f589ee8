import assert from 'node:assert/strict';
import { parseText } from '../../../../../core/model/context-files/add-inputs';
import { findHiddenTextProblems } from '../../../../../core/model/context-files/diagnose';
import { removeEntry } from '../../../../../core/model/context-files/remove-entry';
import type { EntryType } from '../../../../../core/model/entry/entry';

function listProblems(type: EntryType, text: string): string[] {
  const { document, outline } = parseText(type, text);
  return findHiddenTextProblems(document, text, outline).map(
    ({ span, message }) => `${text.slice(span.start, span.end)}: ${message}`,
  );
}

const FIRST = '# Learnings\n\n## [2026-02-01] First\n\n**Lesson**: It is read.\n\n';
const HIDDEN = '## [2026-01-09] Hidden\n\n**Lesson**: It is complete.\n';
const TASKS = '# Tasks\n\n### Now\n\n- [ ] First\n\n';
const CONVENTIONS = '# Conventions\n\n## Naming\n\n- First\n\n';

const inRegion = (text: string, name = 'INDEX'): string => `<!-- ${name}:START -->\n\n${text}\n<!-- ${name}:END -->\n`;
const withPrefix = (prefix: string): string => HIDDEN.replaceAll(/^(?=.|\n)/gm, prefix);

describe('an entry that the parser skips', () => {
  it('is reported if it is in UTF-16, as ">>" appends it in Windows PowerShell', () => {
    for (const start of [FIRST, ''])
      assert.match(listProblems('learning', start + Buffer.from(HIDDEN, 'utf16le').toString()).join('\n'), /UTF-16/);
    assert.deepEqual(listProblems('learning', `${FIRST}Names end with \0.\n`), []);
  });

  const skipped: Readonly<Record<string, readonly [EntryType, string, RegExp]>> = {
    'in an index': ['learning', inRegion(HIDDEN), /below "<!-- INDEX:START -->"/],
    "in another tool's region": ['decision', FIRST + inRegion(HIDDEN, 'toc'), /toc:START/],
    'in an index, without a date': ['learning', inRegion(HIDDEN.replace('[2026-01-09] ', '')), /INDEX/],
    'in HTML': ['learning', `# L\n\n<details>\n${HIDDEN}\n</details>\n`, /inside HTML/],
    'in a quote': ['learning', `# L\n\n${withPrefix('> ')}`, /Start its line with "## "/],
    indented: ['learning', `# L\n\n${withPrefix('    ')}`, /Start its line/],
    'in a fence around the file': ['learning', `\`\`\`markdown\n# L\n\n${HIDDEN}\`\`\`\n`, /code block/],
    'without a space': ['learning', FIRST + HIDDEN.replace('## ', '##'), /part of the one above/],
    'too deep': ['learning', `${FIRST}---\n\n#${HIDDEN}`, /part of the one above/],
    'a task in an index': ['task', TASKS + inRegion('- [ ] Hidden'), /INDEX/],
    'a task under Themes': ['task', `${TASKS}## Themes\n\n- [ ] Hidden\n`, /table of contents/],
    'a task in HTML': ['task', `${TASKS}<details>\n- [x] Hidden\n</details>\n`, /inside HTML/],
    'a task in a quote': ['task', `${TASKS}> - [ ] Hidden\n`, /Start its line with "- "/],
    'a task below a plain item': ['task', `${TASKS}### Notes\n\n- Ideas\n  - [ ] Hidden\n`, /Start its line/],
    'a convention in an index': ['convention', CONVENTIONS + inRegion('- Hidden is a rule'), /INDEX/],
    'a convention under Index': ['convention', `${CONVENTIONS}## Index\n\n- Hidden is a rule\n`, /table of contents/],
  };
  for (const [name, [type, text, advice]] of Object.entries(skipped)) {
    it(`is reported: ${name}`, () => {
      for (const variant of [text, text.replaceAll('\n', '\r\n')]) {
        const problems = listProblems(type, variant).filter((problem) => problem.includes('Hidden'));
        assert.equal(problems.length, 1, problems.join('\n'));
        assert.match(problems.join(), advice);
      }
    });
  }

  it("isn't confused with an index, an example, a quote or a subsection", () => {
    for (const [type, text] of [
      ['learning', FIRST + inRegion('| 2026-02-01 | First |\n\n### [2026-02-01] First\n')],
      ['learning', `# L\n\n\`\`\`\n${HIDDEN}\`\`\`\n\n${FIRST}`],
      ['learning', `# L\n\n## Format\n\n${withPrefix('    ')}\n${FIRST}`],
      ['learning', FIRST + withPrefix('> ')],
      ['learning', `${FIRST}#${HIDDEN}`],
      ['task', `${TASKS}  - [ ] A step\n\n<!--\n- [ ] An example\n-->\n${inRegion('- [ ] First')}`],
      ['convention', `${CONVENTIONS}## Index\n\n- Naming\n- Tests → [tests](conventions/tests.md)\n`],
      ['convention', CONVENTIONS + inRegion('- Run the tool first', 'tool')],
    ] as const)
      assert.deepEqual(listProblems(type, text), [], text);
  });

  it("isn't deleted with the entry above it", () => {
    const remove = (text: string): string => {
      const source = parseText('learning', text);
      const [entry] = source.document.entries;
      assert.ok(entry);
      return removeEntry(source, entry);
    };
    assert.throws(() => remove(`${FIRST}---\n\n#${HIDDEN}`), /would also remove the one in line 9/);
    assert.ok(remove(FIRST + inRegion(HIDDEN)).includes(inRegion(HIDDEN)));
  });
});
