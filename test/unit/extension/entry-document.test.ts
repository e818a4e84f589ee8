/** How an entry reads in the editor. That nothing in it acts is checked in test/security. */
import assert from 'node:assert/strict';
import { entryDocument } from '../../../extension/feed/entry-document';

const documentOf = (...paragraphs: readonly string[]): string =>
  entryDocument({
    ...{ id: 'a', type: 'decision', origin: 'warehouse', client: 'ida@laptop', sequence: 7, digest: '7.x' },
    ...{ timestamp: '2025-12-22T11:00:00Z', received_at: '2026-01-01T10:00:00.000Z' },
    content: ['Keys are ULIDs', ...paragraphs].join('\n\n'),
  });

describe("an entry's document", () => {
  it('names project, person and day above the title, and the machine only at its end', () => {
    const lines = documentOf().trimEnd().split('\n');
    assert.equal(lines[0], 'Decision of **warehouse** · ida · 22 December 2025');
    assert.equal(lines[2], '# Keys are ULIDs');
    assert.match(lines.at(-1) ?? '', /^\*From another project.* No\. 7, shared by ida@laptop on 1 January 2026\.$/);
  });

  it('has the name of a field above its text', () => {
    const document = documentOf('**Context**: - Keys `collided`', '**Decision**:\n- One', '**Only** some: bold');
    assert.match(
      document,
      /^\*\*Context\*\*\\\n\\- Keys `collided`\n\n\*\*Decision\*\*\n\n- One\n\n\*\*Only\*\* some: bold$/m,
    );
  });
});
