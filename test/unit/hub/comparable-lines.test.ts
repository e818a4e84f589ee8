import assert from 'node:assert/strict';
import fc from 'fast-check';
import { listComparableLines, listErasedLines } from '../../../hub/erasure/comparable-lines';

describe('the lines that an erasure remembers', () => {
  it('include code that looks like a heading or a field, and a title that is the whole entry', () => {
    const texts = [
      'Login\n\n```sh\n# log in with falcon meadow\n```',
      'Login\n\n```yaml\nphrase: falcon meadow\n---\n```',
      'Login\n\nsource: postgres://app:falconmeadow@db',
      'The phrase is falcon meadow\n\n**Questions**: How do I open the door?',
    ];
    for (const text of texts) assert.match(listErasedLines(text).join(), /falconmeadow/, text);
  });

  it('leave out headings, short lines and what ctx fills in, and keep the form that hubs have hashed', () => {
    const text =
      'A rather long title\n\n### A rather long heading\n\nDate: 2025-01-05\n\n**About**: `src/jobs/queue.ts`\n\n**Context**: Ünïcode *stays*, 42 times.';
    assert.deepEqual(listErasedLines(text), ['ünïcodestays42times']);
  });

  it('are all found in the same text', () => {
    const line = fc.oneof(
      fc.constantFrom('', '```', '# Some long heading here', '**Status**: Accepted'),
      fc.lorem(),
      fc.string(),
    );
    fc.assert(
      fc.property(fc.array(line), (lines) => {
        const text = `Title\n\n${lines.join('\n')}`;
        return listErasedLines(text).every((erased) => listComparableLines(text).includes(erased));
      }),
    );
  });
});
