/** An outcome is added in its file's own style, and nothing else changes. */

import assert from 'node:assert/strict';
import { addOutcome } from '../../../../../core/documents/records/writing/add-outcome';

describe("an ADR's outcome", () => {
  for (const [name, text, addition] of [
    ['sections', '# A\n\n## Context\n\nB\n\n### Detail\n\nC\n', '\n## Outcome\n\nLast.\n'],
    ['deeper sections', '# A\n\n### Context\n\nB\n', '\n### Outcome\n\nLast.\n'],
    ['underlined headings', 'A\n===\n\nContext\n---\n\nB\n', '\nOutcome\n-------\n\nLast.\n'],
    ['Windows line endings', '# A\r\n\r\n## Context\r\n\r\nB\r\n', '\r\n## Outcome\r\n\r\nLast.\r\n'],
    ['no final newline', '# A\n\n## Context\n\nB', '\n\n## Outcome\n\nLast.\n'],
    ['labels', '# A\n\n**Status:** Accepted\n\nB\n\n', '**Outcome:** Last.\n'],
    ['only prose', '# A\n\nB\n', '\nOutcome: Last.\n'],
  ] as const)
    it(`fits a file with ${name}`, () => assert.equal(addOutcome(text, 'Last.'), text + addition));

  it("isn't written where readers would miss it", () => {
    assert.equal(addOutcome('# A\n\n## Context\n\n```\nB\n', 'Last.'), undefined);
    assert.equal(addOutcome('# A\n\n## Context\n\n<!-- B\n', 'Last.'), undefined);
  });
});
