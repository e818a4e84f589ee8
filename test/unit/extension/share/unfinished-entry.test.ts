import assert from 'node:assert/strict';
import { parseContext } from '../../../../core/markdown/parse';
import { findGap, isDraft } from '../../../../extension/share/unfinished-entry';

describe('an unfinished entry', () => {
  const CASES: readonly (readonly [title: string, text: string, selected: string | undefined, isDraft: boolean])[] = [
    ['a title and a sentence', 'Use UTC\n\nClocks disagreed.', undefined, false],
    ['a sentence and a prompt', 'Use UTC\n\n**Context**: Clocks\n\n**Rationale**: [Why?]', undefined, true],
    ['no title', '[What was decided?]\n\n**Context**: Clocks', '[What was decided?]', true],
    ['only prompts', 'Use UTC\n\n**Status**: Accepted\n\n**Context**: [Why?]\n\n**Rationale**: [How?]', '[Why?]', true],
    ['only a title', 'Use UTC', '', true],
    ['a typed placeholder', 'Use UTC\r\n\r\n**Context**: Clocks\r\n\r\n**Consequences**: tbd', 'tbd', true],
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
  for (const [title, entryText, selected, expectedDraft] of CASES) {
    it(`has ${title}`, () => {
      const text = `# Decisions\n\n## [2026-01-02-090000] ${entryText}\n`;
      const [entry] = parseContext('decision', text).entries;
      assert.ok(entry);
      const span = findGap(entry)?.span;
      assert.equal(span && text.slice(span.start, span.end), selected);
      assert.equal(isDraft(entry), expectedDraft);
    });
  }
});
