/**
 * `ctx import` never drops text silently: every word ends up either in an entry or in a passage that is reported as
 * skipped.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { parseImportFile } from '../../../../../core/integrations/import/parse-file';

const FILES = [
  ...['docs/adr/0007-x.md', 'docs/DECISIONS.md', 'AGENTS.md', '.cursor/rules/x.mdc', 'docs/adr/0008-x.rst'],
  ...['memory-bank/decisionLog.md', 'notes.md', 'rfcs/0001-x/README.md', 'CONVENTIONS.md', 'old/learnings/x.md'],
];

/** Markdown building blocks. `§` is a placeholder for a unique word. */
const BLOCKS = [
  ...['§ says §.', '§ says §.\n§ too.', '- § §\n- §', '1. §\n2. §', '- §\n  - § §\n\n  §', '> § §'],
  ...['```js\n// § <!-- § -->\n# §\n```', '    § §', 'Use `<!-- § -->` and §.', '<!-- § -->', '@docs/§.md', '---'],
  ...['Status: §', '**Date:** 2024-03-04 §', '- **Decision**: § §\n- **Why**: §', '**§**: §', 'Date: 05/02/2018'],
  ...[
    '| Date | Decision | Rationale |\n|---|---|---|\n| 2024-01-02 | § | § |\n| § | | § |',
    '| § | § |\n|--|--|\n| § | § |',
  ],
  ...['[2025-05-02 09:12] - § §\n[2025-05-02 09:13:01] - § §\n- §', '2025-05-02: § §.\n\n§ §', '§ §\n2025-05-02 - §'],
  ...['- [ ] 2025-05-02 § §\n- §\n  §', '*', 'Status\n\n§\n\nDecision\n\n§\n\nReason\n\n§'],
  ...['- 2024-03-04: § §. §', '- [§](0001-x.md)', '* **§** §', 'Chosen option: "§", because §'],
];
const HEADINGS = [
  'Status',
  'Context',
  'Kontext',
  'Decision',
  '決定',
  'Consequences',
  'Positive Consequences',
  'Changelog',
];

const block = fc.constantFrom(...BLOCKS);
const heading = fc
  .tuple(
    fc.integer({ min: 1, max: 4 }),
    fc.oneof(fc.constantFrom(...HEADINGS), fc.constantFrom('§', 'D-001 — §', '§ (2024-05-06)')),
  )
  .map(([level, title]) => `${'#'.repeat(level)} ${title}`);
const front = fc.constantFrom('', '', '---\ntitle: "§: §"\nglobs: *.ts,*.§\ndate: 2024-01-02\n---\n\n');

describe('importing any text', () => {
  it('puts each word in an entry or reports it in a note', async () => {
    const parts = fc.array(fc.oneof(block, heading), { minLength: 1, maxLength: 14 });
    await fc.assert(
      fc.property(fc.constantFrom(...FILES), front, parts, (file, above, blocks) => {
        // `---` on the first line starts front matter, which is rejected unless it is valid YAML.
        fc.pre(above !== '' || blocks[0] !== '---');
        let count = 0;
        const text = `${above}${blocks.join('\n\n')}\n`.replaceAll('§', () => `word${count++}q`);
        const { entries, skippedTexts: left } = parseImportFile(file, text);
        // If there are no entries, a single note covers the whole file.
        if (entries.length === 0) return;
        const kept = JSON.stringify([entries, left]).toLowerCase();
        // Ignore headings, which may serve only to group other sections.
        const said = text.replaceAll(/^#+ .*$/gm, '');
        const lost = (said.match(/word\d+q/g) ?? []).filter((word) => !kept.includes(word));
        assert.deepEqual(lost, [], `${file}\n${text}\n${kept}`);
      }),
      { numRuns: 1_000 },
    );
  });
});
