import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import { addInputs, type AddOutcome, parseText } from '../../../../../core/model/context-files/add-inputs';
import type { EntryInput } from '../../../../../core/model/context-files/model';
import type { EntryType } from '../../../../../core/model/entry/entry';

const FILES = [
  '',
  '# T\n\n## A\n\n- [ ] a\n\n- [ ] b\n\n### B\n\ntext\n\n---\n\n## Themes\n\n- c',
  '# T\n\n## [2026-06-01] a\n\nx\n\n---\n\n## [2026-02-01] b\n\n## Themes\n',
  '# T\r\n\r\n### B\r\n\r\n* [x] a',
];
const TITLES = ['One', 'Two', 'Three', '```', '<!-- x'];

const inputs = (type: EntryType): fc.Arbitrary<EntryInput[]> => {
  const named = fc.tuple(fc.nat(TITLES.length - 1), fc.nat(2));
  const section = fc.constantFrom(undefined, 'A', 'a', 'B', 'New', 'General');
  const date = fc.constantFrom('2026-01-01-120000', '2026-06-01-120000', '2027-01-01-120000');
  const fields = type === 'learning' ? { context: 'a b', lesson: 'c d', application: 'e f' } : {};
  const input = fc.tuple(named, section, date).map(([[title, copy], where, when]) => ({
    type,
    id: `${title}-${copy}`,
    title: TITLES[title] ?? '',
    date: when,
    fields,
    ...(type === 'learning' ? {} : { section: where }),
  }));
  return fc.array(input, { minLength: 1, maxLength: 8 });
};

const told = (outcome: AddOutcome | undefined): unknown =>
  outcome instanceof HubError ? outcome.code : [outcome?.id, outcome?.added, outcome?.entry.content];

describe('addInputs', () => {
  for (const type of ['learning', 'convention', 'task'] as const) {
    it(`adding a batch equals adding one at a time: ${type}`, async () => {
      await fc.assert(
        fc.property(fc.constantFrom(...FILES), inputs(type), (file, given) => {
          const options = { type, getNewFile: () => 'FILE.md', template: '', matchContent: true };
          const add = (text: string, batch: EntryInput[]) =>
            addInputs([{ file: 'FILE.md', ...parseText(type, text) }], batch, options);
          const oldestFirst = given.toSorted((a, b) => a.date.localeCompare(b.date));
          const atOnce = add(file, oldestFirst);
          let text = file;
          const outcomes = oldestFirst.map((input) => {
            const one = add(text, [input]);
            text = one.changes[0]?.text ?? text;
            return one.outcomes[0];
          });
          assert.equal(atOnce.changes[0]?.text ?? file, text);
          assert.deepEqual(atOnce.outcomes.map(told), outcomes.map(told));
        }),
        { numRuns: 300 },
      );
    });

    it(`finds the same duplicates and conflicts with one file per entry: ${type}`, async () => {
      await fc.assert(
        fc.property(inputs(type), inputs(type), (first, second) => {
          const outcomesWith = (getNewFile: (input: EntryInput) => string) => {
            const options = { type, getNewFile, template: '', matchContent: true };
            const before = addInputs([], first, options);
            const files = before.changes.map(({ file, text }) => ({ file, ...parseText(type, text) }));
            return [...before.outcomes, ...addInputs(files, second, options).outcomes].map(told);
          };
          assert.deepEqual(
            outcomesWith(({ id, date }) => `${date}-${id}.md`),
            outcomesWith(() => 'FILE.md'),
          );
        }),
        { numRuns: 100 },
      );
    });
  }
});

describe('addInputs, in a list that ends in a merge conflict', () => {
  const CONFLICTS = {
    'both sides added an item': '<<<<<<< HEAD\n- [ ] Ours\n=======\n- [ ] Theirs\n>>>>>>> topic',
    'one side deleted the item': '<<<<<<< HEAD\n- [ ] Ours\n=======\n>>>>>>> topic',
    'the base is shown': '<<<<<<< HEAD\n- [ ] Ours\n||||||| base\n- [ ] Base\n=======\n- [ ] Theirs\n>>>>>>> topic',
  };
  const surroundings = ['', '- [ ] Older\n', '- [ ] Older\n\n'].flatMap((above) =>
    ['', '\n', '\n\n### Later\n\n- [ ] Last\n'].map((below) => ({ above, below })),
  );

  for (const type of ['convention', 'task'] as const) {
    for (const [name, conflict] of Object.entries(CONFLICTS)) {
      it(`adds a ${type} below the markers if ${name}`, () => {
        const input = { type, id: 'new', title: 'Newest', date: '2026-06-01-120000', fields: {} };
        const options = { type, getNewFile: () => 'FILE.md', template: '', matchContent: false };
        for (const lineEnding of ['\n', '\r\n']) {
          for (const { above, below } of surroundings) {
            const text = `# T\n\n### General\n\n${above}${conflict}${below}`.replaceAll('\n', lineEnding);
            const { changes, outcomes } = addInputs([{ file: 'FILE.md', ...parseText(type, text) }], [input], options);
            const [outcome] = outcomes;
            assert.ok(outcome !== undefined && !(outcome instanceof HubError), JSON.stringify(text));
            assert.deepEqual([outcome.added, outcome.entry.title], [true, 'Newest']);
            assert.equal(changes[0]?.text.replace(/(?<=>>>>>>> topic)\s+- .*Newest.*/, ''), text);
          }
        }
      });
    }
  }

  it('names the conflict if the place below it is in another section', () => {
    const text = '### General\n\n- a\n<<<<<<< HEAD\n\n### Ours\n\n- b\n=======\n\n### Theirs\n\n- c\n>>>>>>> topic\n';
    const type = 'convention';
    const options = { type, getNewFile: () => 'FILE.md', template: '', matchContent: false } as const;
    for (const section of ['General', 'Ours']) {
      const input = { type, id: 'new', title: 'Newest', date: '2026-06-01-120000', fields: {}, section } as const;
      const { changes, outcomes } = addInputs([{ file: 'FILE.md', ...parseText(type, text) }], [input], options);
      assert.deepEqual(changes, []);
      assert.ok(outcomes[0] instanceof HubError);
      assert.match(outcomes[0].message, /FILE\.md: Line 4 starts an unresolved merge conflict/);
    }
  });
});

describe('an addition that would change another entry', () => {
  function describeRefusal(text: string, body: string): string {
    const file = 'DECISIONS.md';
    const input = { type: 'decision', id: 'new', title: 'New', date: '2027-01-01-120000', body, fields: {} } as const;
    const options = { type: input.type, matchContent: false, getNewFile: () => file, template: '' };
    const { changes, outcomes } = addInputs([{ file, ...parseText(input.type, text) }], [input], options);
    assert.deepEqual(changes, []);
    const [outcome] = outcomes;
    assert.ok(outcome instanceof HubError);
    return outcome.message;
  }

  it('is refused if it defines a link that the other entry uses', () => {
    const refusal = describeRefusal('## [2026-01-01] Old\n\nSee [spec].\n', 'Why.\n\n[spec]: https://example.org');
    assert.match(refusal, /change the decision "Old".*Choose another label/);
  });

  it('is refused if it would split an entry that takes up the whole file', () => {
    const refusal = describeRefusal('# Decisions\n\nStatus: accepted\n\n## ADR-001: Bash\n\nUse Bash.\n', 'Why.');
    assert.match(refusal, /change the decision "Decisions".*would go inside it.*## \[YYYY-MM-DD\] Title/);
  });
});
