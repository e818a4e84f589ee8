import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { splitGuidelines } from '../../../../../core/integrations/agent/guideline-passages';
import { formatAgentBlock } from '../../../../../core/rules/base/agent-block';
import { scaled } from '../../../../support/scale';

describe('splitGuidelines', () => {
  it('returns paragraphs, list items and table rows with their lines, and skips headings and the ctx block', () => {
    const lines = ['# Git', ...formatAgentBlock(['Ours'], []), 'Sign every', 'commit.', '1. Rebase', '| a |', '| b |'];
    assert.deepEqual(splitGuidelines(lines.join('\r\n')), [
      { line: 5, content: 'Sign every commit.' },
      { line: 7, content: 'Rebase' },
      { line: 8, content: '| a |' },
      { line: 9, content: '| b |' },
    ]);
  });

  it('returns single lines that point to where they start, for any text', async () => {
    const fragment = fc.constantFrom('\n', '\r\n', '- ', '1. ', '#', '```', '|', ' ', '\t', 'word', '漢');
    const property = fc.property(fc.string({ unit: fragment, maxLength: 60 }), (text) => {
      for (const { line, content } of splitGuidelines(text)) {
        const [firstWord = ''] = content.split(/\s/);
        assert.ok(firstWord !== '' && !content.includes('\n') && text.split('\n')[line - 1]?.includes(firstWord));
      }
    });
    await fc.assert(property, { seed: 1, numRuns: scaled(200, 20_000) });
  });
});
