import assert from 'node:assert/strict';
import { applySplices } from '../../../../core/model/context-files/insert';
import { parseContext } from '../../../../core/model/context-files/parse';
import { describeGapInFile, isUnfinished, removeUnfilledFields } from '../../../../extension/share/unfinished-entry';

const CONTEXT = '[Why? One sentence is enough]';
const RATIONALE = '[Why this option? Optional]';

describe('an unfinished entry', () => {
  const CASES: readonly (readonly [title: string, text: string, gap: string | undefined, isUnfinished: boolean])[] = [
    ['a title and a sentence', 'Use UTC\n\nClocks disagreed.', undefined, false],
    ['a sentence and a prompt', `Use UTC\n\n**Context**: Clocks\n\n**Rationale**: ${RATIONALE}`, undefined, true],
    [
      'typed brackets',
      'Use UTC\n\n**Context**: Clocks\n\n**Rationale**: [RFC 3339]',
      'Fill in or delete the Rationale field.',
      true,
    ],
    ['no title', '[What was decided?]\n\n**Context**: Clocks', 'Give this decision a title.', true],
    [
      'only prompts',
      `Use UTC\n\n**Status**: Accepted\n\n**Context**: ${CONTEXT}\n\n**Rationale**: ${RATIONALE}`,
      'Add one sentence that explains it.',
      true,
    ],
    ['only a title', 'Use UTC', 'Add one sentence that explains it.', true],
    [
      'a typed placeholder',
      'Use UTC\r\n\r\n**Context**: Clocks\r\n\r\n**Consequences**: tbd',
      'Fill in or delete the Consequences field.',
      true,
    ],
    [
      'short values elsewhere',
      'Use UTC\n\n**Status**: Pending\n\n**Context**: Clocks\n\n**Cost**: None',
      undefined,
      false,
    ],
    [
      'an imported placeholder',
      'Use UTC\n\n**Context**: Clocks\n\n**Rationale**: N/A\n\n**Source**: 1.md',
      undefined,
      false,
    ],
  ];
  for (const [title, entryText, gap, expectedUnfinished] of CASES) {
    it(`has ${title}`, () => {
      const text = `# Decisions\n\n## [2026-01-02-090000] ${entryText}\n`;
      const [entry] = parseContext('decision', text).entries;
      assert.ok(entry);
      assert.equal(describeGapInFile(entry), gap);
      assert.equal(isUnfinished(entry), expectedUnfinished);
    });
  }
});

describe('removeUnfilledFields', () => {
  const HEAD = '## [2026-01-01] Use UTC\n\nClocks disagreed.';
  function remove(fields: string): string {
    const text = `${HEAD}\n\n${fields}\n`;
    const splices = parseContext('decision', text).entries.flatMap((entry) => removeUnfilledFields(text, entry));
    return applySplices(text, splices).slice(HEAD.length).trim();
  }

  it("removes the template's empty fields and prompts", () => {
    const questions = '**Questions**: [What question does this entry answer?]';
    const fields = `**Context**: ${CONTEXT}\n\n**Decision**: None\n\n**Consequences**:\n\n${questions}`;
    assert.equal(remove(fields), '**Decision**: None');
  });

  it("keeps an empty label above the author's own labels", () => {
    const fields = '**Consequences**:\n\n**Good**: fast\n\n**Bad**: expensive';
    assert.equal(remove(fields), fields);
  });

  it('removes a prompt, but not the text below it', () => {
    assert.equal(remove(`**Rationale**: ${RATIONALE}\r\n\r\n- RFC 3339`), '**Rationale**:\r\n\r\n- RFC 3339');
  });

  it('keeps everything that the user typed', () => {
    for (const fields of [
      '**Ports**: [80, 443]',
      '**Rationale**: [RFC 3339]',
      '**Context**: [Why not local time? Ask Ada]',
      '**Options**:\n\n**Local time**: Changes twice a year',
    ])
      assert.equal(remove(fields), fields);
  });
});
