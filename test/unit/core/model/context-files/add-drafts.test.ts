import assert from 'node:assert/strict';
import fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import { addDrafts, type AddOutcome, parseText } from '../../../../../core/model/context-files/add-drafts';
import type { Draft } from '../../../../../core/model/context-files/model';
import type { EntryType } from '../../../../../core/model/entry/entry';

const FILES = [
  '',
  '# T\n\n## A\n\n- [ ] a\n\n- [ ] b\n\n### B\n\ntext\n\n---\n\n## Themes\n\n- c',
  '# T\n\n## [2026-06-01] a\n\nx\n\n---\n\n## [2026-02-01] b\n\n## Themes\n',
  '# T\r\n\r\n### B\r\n\r\n* [x] a',
];
const TITLES = ['One', 'Two', 'Three', '```', '<!-- x'];

const drafts = (type: EntryType): fc.Arbitrary<Draft[]> => {
  const named = fc.tuple(fc.nat(TITLES.length - 1), fc.nat(2));
  const section = fc.constantFrom(undefined, 'A', 'a', 'B', 'New', 'General');
  const date = fc.constantFrom('2026-01-01-120000', '2026-06-01-120000', '2027-01-01-120000');
  const fields = type === 'learning' ? { context: 'a b', lesson: 'c d', application: 'e f' } : {};
  const draft = fc.tuple(named, section, date).map(([[title, copy], where, when]) => ({
    type,
    id: `${title}-${copy}`,
    title: TITLES[title] ?? '',
    date: when,
    fields,
    ...(type === 'learning' ? {} : { section: where }),
  }));
  return fc.array(draft, { minLength: 1, maxLength: 8 });
};

const told = (outcome: AddOutcome | undefined): unknown =>
  outcome instanceof HubError ? outcome.code : [outcome?.id, outcome?.added, outcome?.entry.content];

describe('addDrafts', () => {
  for (const type of ['learning', 'convention', 'task'] as const) {
    it(`adding a batch equals adding one at a time: ${type}`, () => {
      fc.assert(
        fc.property(fc.constantFrom(...FILES), drafts(type), (file, given) => {
          const options = { type, getNewFile: () => 'FILE.md', template: '', matchContent: true };
          const add = (text: string, batch: Draft[]) =>
            addDrafts([{ file: 'FILE.md', ...parseText(type, text) }], batch, options);
          const oldestFirst = given.toSorted((a, b) => a.date.localeCompare(b.date));
          const atOnce = add(file, oldestFirst);
          let text = file;
          const outcomes = oldestFirst.map((draft) => {
            const one = add(text, [draft]);
            text = one.changes[0]?.text ?? text;
            return one.outcomes[0];
          });
          assert.equal(atOnce.changes[0]?.text ?? file, text);
          assert.deepEqual(atOnce.outcomes.map(told), outcomes.map(told));
        }),
        { numRuns: 300 },
      );
    });

    it(`finds the same duplicates and conflicts with one file per entry: ${type}`, () => {
      fc.assert(
        fc.property(drafts(type), drafts(type), (first, second) => {
          const outcomesWith = (getNewFile: (draft: Draft) => string) => {
            const options = { type, getNewFile, template: '', matchContent: true };
            const before = addDrafts([], first, options);
            const files = before.changes.map(({ file, text }) => ({ file, ...parseText(type, text) }));
            return [...before.outcomes, ...addDrafts(files, second, options).outcomes].map(told);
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
