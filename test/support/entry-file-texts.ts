/** Generates `.context` files in which one part often changes the meaning of another. */

import * as fc from 'fast-check';

export const DECISIONS = [
  '## [2026-06-01-120000] June\n\nText.\n\n---',
  '## [2026-02-01] February\n\n<!-- ctx:id=z -->\nSee [spec].\n\n---',
];

const OTHER_BLOCKS = [
  '---',
  '***',
  'A footer.',
  '<!-- ctx:id=a -->',
  '[spec]: https://example.org/spec',
  '[other]: https://example.org/other',
  '```',
  '<!--',
  '-->',
  '<!-- INDEX:START -->',
  '<!-- INDEX:END -->',
  '<<<<<<< ours',
  '=======\n>>>>>>> theirs',
];

const HEADING_BLOCKS = [
  '## [2027-06-01] Next year',
  '## [2026-05-01] Not closed\n\nSee [SPEC].',
  '## [2026-05-02] Underlined\n\nA\n\n---\n\nText\n---',
  '## [2026-05-03] (a day)',
  '## [draft] No date\n\n**Decision**: Yes.',
  '## [draft] No fields',
  '## [2026-05-04] #\n\n### Below a day\n\n---',
  '# [2026-03-01] Level one',
  '### [2026-03-01] Level three',
  '### Context',
  '## 2026-04-01',
  '## Notes',
  '# Decisions',
  '[2026-06-01-120000]: https://example.org/june',
  '<!--\n## [2026-01-01] Commented out\n-->',
  '\u001B[31mRed',
];

const LIST_BLOCKS = [
  '## General',
  '## General',
  '### Tests',
  '## Index',
  '- Use tabs',
  '- [ ] See [spec]',
  '* [x] Done\n  ```',
  '-   [ ] Wide',
  '  1. [ ] Indented',
  '  Indented text',
  '> A quote',
  '-',
  '-\n> A quote below an empty item',
];

const joinBlocks = (blocks: fc.Arbitrary<string>, gaps: readonly string[]): fc.Arbitrary<string> =>
  fc
    .array(fc.tuple(blocks, fc.constantFrom(...gaps)), { minLength: 2, maxLength: 10, size: 'max' })
    .map((parts) => parts.flat().join(''));

export const DECISION_FILES = joinBlocks(
  fc.oneof(fc.constantFrom(...DECISIONS), fc.constantFrom(...HEADING_BLOCKS, ...OTHER_BLOCKS)),
  ['\n\n', '\n\n', '\r\n\r\n', '\n'],
);

export const LIST_FILES = joinBlocks(fc.constantFrom(...LIST_BLOCKS, ...LIST_BLOCKS, ...OTHER_BLOCKS), ['\n\n', '\n']);
