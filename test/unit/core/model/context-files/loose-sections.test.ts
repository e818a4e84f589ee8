import assert from 'node:assert/strict';
import { parseText } from '../../../../../core/model/context-files/add-inputs';
import { diagnose } from '../../../../../core/model/context-files/diagnose';
import { applySplice } from '../../../../../core/model/context-files/insert';
import { joinSections } from '../../../../../core/model/context-files/join-sections';
import { type EntryTail, findEntryTails } from '../../../../../core/model/context-files/loose-sections';

const ENTRY = '## [2026-01-02] Queue emails\n\nCheckout waited.\n\n';
const NEXT = '## [2026-01-01] Use UTC\n\nIt has no summer time.\n';
const UNDATED_ENTRY = '## Queue emails\n\n<!-- ctx:id=queue -->\n\n**Context**: Slow.\n\n';
const FILE = `# Decisions\n\n${ENTRY}`;

function listTails(text: string): EntryTail[] {
  const { document, outline } = parseText('decision', text);
  return [...findEntryTails(document, text, outline).values()];
}

const listTitles = (text: string): string[] =>
  listTails(text).flatMap(({ sections }) => sections.map(({ title }) => title));

const listContents = (text: string): string[] =>
  parseText('decision', text).document.entries.map(({ content }) => content);

describe('the sections that follow an entry', () => {
  const cases: readonly (readonly [name: string, before: string, sections: string, joined: string, after: string])[] = [
    ['at the end of the file', FILE, '## Rollout\n\nStaging.', '### Rollout\n\nStaging.', '\n'],
    ['above a separator', FILE, '## Notes\n\nStaging.', '### Notes\n\nStaging.', `\n\n---\n\n${NEXT}`],
    ['above a dated heading', FILE, '## [Maybe] Later\nStaging.', '### [Maybe] Later\nStaging.', `\n${NEXT}`],
    ['directly above a separator', FILE, '## A\n\nText', '### A\n\nText', '\n---\n## Template\n\nCopy this.\n'],
    ['above a footer', FILE, '## A\n\nText.', '### A\n\nText.', '\n\n---\n\nBy the team.\n\n## Links\n\nNone.\n'],
    ['in a row', FILE, '## A\n\n### B\n\nx\n\n## C\n\ny', '### A\n\n#### B\n\nx\n\n### C\n\ny', `\n\n${NEXT}`],
    ['of level 1', FILE, '# A\n\nx\n\n## B\n\ny', '### A\n\nx\n\n#### B\n\ny', `\n\n---\n\n${NEXT}`],
    ['with code', FILE, '## A\n\n```sh\n# x\n---\n```', '### A\n\n```sh\n# x\n---\n```', `\n\n${NEXT}`],
    ['with a rule', FILE, '## A\n\nx\n\n---\n\ny\n\n## B\n\nz', '### A\n\nx\n\n---\n\ny\n\n### B\n\nz', `\n\n${NEXT}`],
    ["in an entry's own file", `\uFEFF${ENTRY}`, '## Rollout\n\nStaging.', '### Rollout\n\nStaging.', '\n'],
    ['below an undated entry with an ID', UNDATED_ENTRY, '## A\n\nx', '### A\n\nx', '\n'],
    ['if a heading resembles a date', FILE, '## 2027-28 plan\n\nx', '### 2027-28 plan\n\nx', '\n'],
    ['below a level 1 entry', ENTRY.slice(1), '# Rollout\n\nStaging.', '## Rollout\n\nStaging.', '\n'],
    ['below a level 3 entry', `## Mail\n\n#${ENTRY}`, '## A\n\nx', '#### A\n\nx', `\n\n---\n\n#${NEXT}`],
  ];
  for (const [name, before, sections, joined, after] of cases)
    it(`are reported and joined ${name}, with either line ending, and no other byte changes`, () => {
      for (const lineEnding of ['\n', '\r\n']) {
        const build = (middle: string): string => (before + middle + after).replaceAll('\n', lineEnding);
        const text = build(sections);
        const [tail, ...otherTails] = listTails(text);
        assert.ok(tail !== undefined && otherTails.length === 0);
        const problems = diagnose(parseText('decision', text).document, text);
        assert.equal(problems.filter(({ code }) => code === 'loose-section').length, tail.sections.length);
        const newText = applySplice(text, joinSections(text, tail));
        assert.equal(newText, build(joined));
        const [content = '', ...otherContents] = listContents(newText);
        assert.ok(content.includes(joined), content);
        assert.deepEqual(otherContents, listContents(text).slice(1));
      }
    });

  it("include one that was typed above the entry's own fields, which the parser takes for an entry", () => {
    for (const [head, rest] of [
      [FILE, 'In steps.\n\n### First\n\nStaging.\n\n**Status**: Accepted'],
      [FILE, 'Staging.\n\n**Status**: Accepted\n\n**Context**: Slow.'],
      [`${FILE}**Context**: Slow.\n\n`, 'Staging.\n\n**Rationale**: Fast.\n\n## Risks\n\n**Consequence**: Delay.'],
    ]) {
      const text = `${head}## Rollout\n\n${rest}\n\n---\n\n${NEXT}`;
      const [tail] = listTails(text);
      assert.equal(tail?.sections[0]?.entries.length, 1);
      const codes = diagnose(parseText('decision', text).document, text).map(({ code }) => code);
      assert.deepEqual([...new Set(codes)], ['loose-section']);
      const [content = '', ...otherContents] = listContents(applySplice(text, joinSections(text, tail)));
      assert.ok(content.endsWith(`### Rollout\n\n${rest?.replace('## ', '### ')}`), content);
      assert.deepEqual(otherContents, listContents(NEXT));
    }
  });

  for (const [name, text] of [
    ['it repeats a field', `${FILE}**Context**: Slow.\n\n## Use UTC\n\nText.\n\n**Context**: Summer time.\n`],
    ['it starts with a date', `${FILE}## 5 April 2024: Use UTC\n\nText.\n`],
    ['a separator comes first', `${FILE}---\n\n<!-- a comment -->\n\n## Notes\n\nText.\n`],
    ['it has no text', `${FILE}## Older\n\n${NEXT}`],
    ['it groups entries', `${FILE}# Archive\n\nOld ones.\n\n${NEXT}`],
    ['it has nested entries', `${FILE}## Mail\n\nAbout mail.\n\n---\n\n#${NEXT}`],
    ['it has an ID', `${FILE}## Use UTC\n\n<!-- ctx:id=utc -->\n\nText.\n`],
    ["it has an entry's fields", `${FILE}## Use UTC\n\n**Context**: Summer time.\n`],
    ['it is an index', `${FILE}## Themes\n\n- Mail\n`],
    ['another tool manages it', `${FILE}<!-- LIST:START -->\n## List\n\nText.\n<!-- LIST:END -->\n`],
    ['the entries are undated', '## Queue emails\n\n**Context**: Slow.\n\n## Use UTC\n\nNo summer time.\n'],
  ] as const)
    it(`leave out a section if ${name}`, () => assert.deepEqual(listTitles(text), []));
});
