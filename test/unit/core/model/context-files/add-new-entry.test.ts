import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { addInputs, parseText } from '../../../../../core/model/context-files/add-inputs';
import { addNewEntry, type NewEntryAddition } from '../../../../../core/model/context-files/add-new-entry';
import type { EntryInput } from '../../../../../core/model/context-files/model';
import { DECISION_FILES, DECISIONS, LIST_FILES } from '../../../../support/entry-file-texts';
import { scaled } from '../../../../support/scale';

const FILE = 'ENTRIES.md';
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
  return { text: changes[0]?.text, added: outcomes[0] };
}

const summarize = (addition: NewEntryAddition | undefined) => ({ text: addition?.change.text, added: addition?.added });

async function assertSameAsWholeFile(texts: fc.Arbitrary<string>, inputs: fc.Arbitrary<EntryInput>): Promise<void> {
  let resultCount = 0;
  await fc.assert(
    fc.property(texts, inputs, (text, input) => {
      const addition = addNewEntry(FILE, text, input);
      if (addition === undefined) return;
      resultCount++;
      assert.deepEqual(summarize(addition), addToWholeFile(text, input));
    }),
    { numRuns: scaled(500, 20_000) },
  );
  assert.ok(resultCount > 10, `only ${resultCount} results`);
}

describe('addNewEntry', () => {
  for (const lineEnding of ['\n', '\r\n']) {
    it(`adds the newest entry to an ordinary file, with ${JSON.stringify(lineEnding)}`, () => {
      const text = `\uFEFF# Decisions\n\n${DECISIONS.join('\n\n')}\n`.replaceAll('\n', lineEnding);
      const input = toInput('2027-01-01-120000', 'Plain.');
      assert.deepEqual(summarize(addNewEntry(FILE, text, input)), addToWholeFile(text, input));
    });

    it(`adds a convention to an ordinary file, with ${JSON.stringify(lineEnding)}`, () => {
      const text = '# Conventions\n\n## General\n\n- Use tabs\n\n## Tests\n\n- No sleeps\n'.replaceAll(
        '\n',
        lineEnding,
      );
      const input = { ...toInput('2027-01-01-120000', 'Plain.'), type: 'convention' } as const;
      assert.deepEqual(summarize(addNewEntry(FILE, text, input)), addToWholeFile(text, input));
    });
  }

  it('leaves a file to the full check if the entry would separate an empty item from the text that it shows', () => {
    const input = { ...toInput('2027-01-01-120000', ''), type: 'convention' } as const;
    assert.equal(addNewEntry(FILE, '## General\n\n- Use tabs\n-\n> A quote\n', input), undefined);
  });

  it('gives a decision the result of parsing the whole file first, or none', async () => {
    const dates = fc.constantFrom('2027-01-01-120000', '2026-06-01-120000', '2026-01-01-120000');
    const inputs = fc.tuple(dates, fc.constantFrom(...BODIES)).map(([date, body]) => toInput(date, body));
    await assertSameAsWholeFile(DECISION_FILES, inputs);
  });

  it('gives a convention or task the result of parsing the whole file first, or none', async () => {
    const inputs = fc
      .record({
        type: fc.constantFrom('convention' as const, 'task' as const),
        section: fc.constantFrom('General', 'Tests', 'Index'),
        body: fc.constantFrom('', '', ...BODIES),
      })
      .map((parts) => ({ ...toInput('2027-01-01-120000', ''), ...parts }));
    await assertSameAsWholeFile(LIST_FILES, inputs);
  });
});
