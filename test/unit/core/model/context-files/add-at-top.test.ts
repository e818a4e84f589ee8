import assert from 'node:assert/strict';
import fc from 'fast-check';
import { addAtTop } from '../../../../../core/model/context-files/add-at-top';
import { addInputs, parseText } from '../../../../../core/model/context-files/add-inputs';
import type { EntryInput } from '../../../../../core/model/context-files/model';
import { scaled } from '../../../../support/scale';

const FILE = 'DECISIONS.md';
const ENTRIES = ['## [2026-06-01-120000] June\n\nText.', '## [2026-02-01] February\n\n<!-- ctx:id=z -->\nSee [spec].'];
const BLOCKS = [
  ...ENTRIES,
  ...ENTRIES,
  '## [2027-06-01] Next year',
  '## [draft] No date\n\n**Decision**: Yes.',
  '## [draft] No fields',
  '# [2026-03-01] Level one',
  '### [2026-03-01] Level three',
  '## 2026-04-01',
  '## Notes',
  '# Decisions',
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
const BODIES = ['Plain.', 'See [spec].', 'See [other].', 'A.\n\n[spec]: https://example.org/new', 'A.\n\n---\n\nB.'];

const toInput = (date: string, body: string): EntryInput => ({
  type: 'decision',
  id: 'new',
  title: 'The new one',
  date,
  body,
  fields: {},
});

function addToWholeFile(text: string, input: EntryInput) {
  const options = { type: input.type, matchContent: false, getNewFile: () => FILE, template: '' };
  const { changes, outcomes } = addInputs([{ file: FILE, ...parseText(input.type, text) }], [input], options);
  return { change: changes[0], added: outcomes[0] };
}

describe('addAtTop', () => {
  for (const lineEnding of ['\n', '\r\n']) {
    it(`adds the newest entry to an ordinary file, with ${JSON.stringify(lineEnding)}`, () => {
      const text = `\uFEFF# Decisions\n\n${ENTRIES.join('\n\n---\n\n')}\n`.replaceAll('\n', lineEnding);
      const input = toInput('2027-01-01-120000', 'Plain.');
      assert.deepEqual(addAtTop(FILE, text, input), addToWholeFile(text, input));
    });
  }

  it('gives the result of parsing the whole file first, or none', () => {
    const texts = fc.array(fc.constantFrom(...BLOCKS), { minLength: 2, maxLength: 12, size: 'max' });
    const dates = fc.constantFrom('2027-01-01-120000', '2026-06-01-120000', '2026-01-01-120000');
    let resultCount = 0;
    fc.assert(
      fc.property(texts, dates, fc.constantFrom(...BODIES), (blocks, date, body) => {
        const text = blocks.join('\n\n');
        const result = addAtTop(FILE, text, toInput(date, body));
        if (result === undefined) return;
        resultCount++;
        assert.deepEqual(result, addToWholeFile(text, toInput(date, body)));
      }),
      { numRuns: scaled(500, 20_000) },
    );
    assert.ok(resultCount > 10, `only ${resultCount} results`);
  });
});
