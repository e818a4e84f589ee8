/** Handwritten text in a `.context` file is either parsed as an entry or reported with a suggested fix. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { diagnose } from '../../../../../core/model/context-files/diagnose';
import { parseContext } from '../../../../../core/model/context-files/parse';
import type { EntryType } from '../../../../../core/model/entry/entry';

/** Sample text for each entry type. `§` is a placeholder for a unique word. */
const TEXTS: Readonly<Record<EntryType, readonly string[]>> = {
  decision: [
    '## [2024-03-04] §\n\n§',
    '## §\n\n§',
    '### §\n\n- §\n- §',
    '## 2024-03-04\n\n### §\n\n§',
    '## §\n\n1. §',
    '---',
  ],
  learning: [
    '## [2024-03-04] §\n\n**Lesson**: §',
    '## §\n\n```\n§\n```',
    '## 5 May 2024 §\n\n> a\n\n§',
    '## §\n\n**Lesson**: §',
  ],
  convention: [
    '- §\n  §',
    '1. §\n2. §',
    '§ says §.',
    '| § | § |\n|--|--|\n| § | § |',
    '```\n§\n```',
    '* §\n\n  §',
    '## Style',
  ],
  task: ['- [ ] § #§\n- §', '- [x] §', '1. §', '* §\n  * §', '- [] §', '## Later'],
};

describe('a .context file written by hand', () => {
  for (const [type, texts] of Object.entries(TEXTS) as [EntryType, readonly string[]][]) {
    it(`never has a ${type} silently ignored`, async () => {
      await fc.assert(
        fc.property(fc.array(fc.constantFrom(...texts), { minLength: 1, maxLength: 8 }), (blocks) => {
          let count = 0;
          const text = `# Title\n\n## Section\n\n${blocks.join('\n\n')}\n`.replaceAll('§', () => `word${count++}q`);
          const document = parseContext(type, text);
          const named = diagnose(document, text).map(({ span, code }) => {
            // A problem reported on a heading applies to that heading's whole section.
            const nextHeading = code === 'loose-section' ? /\n#{1,2} / : /\n#/;
            const end = text.startsWith('#', span.start) ? text.slice(span.end).search(nextHeading) : 0;
            return text.slice(span.start, end === -1 ? undefined : span.end + end);
          });
          const kept = JSON.stringify([document.entries, named]);
          const lost = (text.match(/word\d+q/g) ?? []).filter((word) => !kept.includes(word));
          assert.deepEqual(lost, [], `${text}\n${kept}`);
        }),
        { numRuns: 300 },
      );
    });
  }
});
