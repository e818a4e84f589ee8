import assert from 'node:assert/strict';
import { parseText } from '../../../../../core/model/context-files/add-inputs';
import { removeEntry } from '../../../../../core/model/context-files/remove-entry';
import type { EntryType } from '../../../../../core/model/entry/entry';
import { fixtures, longLivedFixtures } from '../../../../support/samples';

const [A, B, X] = ['A', 'B', 'X'].map((title) => `## [2026-01-01] ${title}\n\nBecause.`);

/** In each row, the entry with the title X is removed. */
const ROWS: readonly (readonly [EntryType, before: string, after: string])[] = [
  ['decision', `# D\n\n${X}\n\n---\n\n${A}\n`, `# D\n\n${A}\n`],
  ['decision', `# D\n\n${A}\n\n---\n\n${X}\n\n---\n\n${B}\n`, `# D\n\n${A}\n\n---\n\n${B}\n`],
  ['decision', `# D\n\n${A}\n\n---\n\n${X}\n`, `# D\n\n${A}\n`],
  ['decision', `# D\n\n${A}\n\n${X}\n\n${B}`, `# D\n\n${A}\n\n${B}`],
  ['decision', `# D\n\n${X}\n`, '# D\n'],
  ['decision', `---\nowner: ada\n---\n\n${X}\n`, '---\nowner: ada\n---\n'],
  ['decision', `\uFEFF${X}\n\n---\n\n${A}\n`, `\uFEFF${A}\n`],
  ['decision', `${X}\n`, ''],
  ['convention', '## S\n\n- X\n- a\n', '## S\n\n- a\n'],
  ['convention', '## S\n\n- a\n- X\n\n  More.\n  - nested\n- b\n', '## S\n\n- a\n- b\n'],
  ['convention', '## S\n\n- a\n- X\n\n## T\n\n- b\n', '## S\n\n- a\n\n## T\n\n- b\n'],
  ['convention', '## S\n\n- X\n\n## T\n\n- b\n', '## S\n\n## T\n\n- b\n'],
  ['task', '- [ ] a\n- [x] X #priority:high', '- [ ] a'],
];

describe('removeEntry', () => {
  it('closes the gap and keeps all other text, with any line endings', () => {
    for (const [type, before, after] of ROWS) {
      for (const lineEnding of ['\n', '\r\n']) {
        const source = parseText(type, before.replaceAll('\n', lineEnding));
        const entry = source.document.entries.find(({ title }) => title === 'X');
        assert.ok(entry, before);
        assert.equal(removeEntry(source, entry), after.replaceAll('\n', lineEnding));
      }
    }
  });

  it('removes only the entry, blank lines and a separator from hand-written files', () => {
    const listLines = (text: string): string[] => text.split(/[\r\n]+/).filter((line) => !/^[-\s]*$/.test(line));
    for (const { type, text } of [...fixtures(), ...longLivedFixtures()]) {
      const source = parseText(type, text);
      for (const entry of [...source.document.entries.slice(0, 3), ...source.document.entries.slice(-2)]) {
        const otherText = text.slice(0, entry.span.start) + text.slice(entry.span.end);
        assert.deepEqual(listLines(removeEntry(source, entry)), listLines(otherText));
      }
    }
  });
});
