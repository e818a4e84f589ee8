/** Two versions of a `.context` file are merged entry by entry, without losing, mixing or duplicating entries. */

import assert from 'node:assert/strict';
import fc from 'fast-check';
import { applySplices, insertEntries, setTaskState } from '../../../../../core/model/context-files/insert';
import { mergeContext, type MergeLines } from '../../../../../core/model/context-files/merge';
import type { EntryInput } from '../../../../../core/model/context-files/model';
import { parseContext } from '../../../../../core/model/context-files/parse';
import { getFileTemplate } from '../../../../../core/model/context-files/render';
import { ENTRY_TYPES, type EntryType } from '../../../../../core/model/entry/entry';

/** Combines two versions of an entry, using Git conflict markers. */
const conflict: MergeLines = (_base, ours, theirs) => ({
  text: `<<<<<<< ours\n${ours}\n=======\n${theirs}\n>>>>>>> theirs`,
  isClean: false,
});

const FIELDS = {
  context: 'The same',
  rationale: 'The same',
  consequence: 'The same',
  lesson: 'The same',
  application: 'x',
};

const inputOf = (type: EntryType, id: string, day: number): EntryInput => ({
  type,
  id,
  title: `Entry ${id}`,
  date: `2026-06-${String(day).padStart(2, '0')}-120000`,
  fields: type === 'decision' || type === 'learning' ? FIELDS : {},
});

const withEntries = (type: EntryType, text: string, inputs: readonly EntryInput[]): string =>
  inputs.reduce((next, input) => applySplices(next, insertEntries(next, type, [input])), text);

const idsIn = (type: EntryType, text: string): string[] => parseContext(type, text).entries.map(({ id }) => id ?? '');

/** Removes an entry, along with the separator or line ending that follows it. */
function without(type: EntryType, text: string, id: string): string {
  const entry = parseContext(type, text).entries.find((candidate) => candidate.id === id);
  if (entry === undefined) return text;
  return text.slice(0, entry.span.start) + text.slice(entry.span.end).replace(/^\s*(?:---\s*)?/, '');
}

const side = fc.record({
  added: fc.array(fc.integer({ min: 1, max: 28 }), { maxLength: 4 }),
  deleted: fc.option(fc.nat(4)),
  edited: fc.option(fc.nat(4)),
});

describe('merging .context files', () => {
  it('preserves entries that either side added or changed, and drops deleted ones', () => {
    fc.assert(
      fc.property(fc.constantFrom(...ENTRY_TYPES), fc.nat(5), side, side, (type, size, one, two) => {
        const old = Array.from({ length: size }, (_, index) => inputOf(type, `old-${index}`, 5 * (index + 1)));
        const base = withEntries(type, getFileTemplate(type), old);
        const change = ({ added, deleted, edited }: typeof one, name: string): string => {
          const inputs = added.map((day, index) => inputOf(type, `${name}-${index}`, day));
          const text = withEntries(type, base, inputs);
          const changed = text.replace(`Entry old-${edited ?? -1}`, `Entry old-${edited ?? -1} by ${name}`);
          return deleted === null || deleted === edited ? changed : without(type, changed, `old-${deleted}`);
        };
        const ours = change(one, 'ours');
        const theirs = change(two, 'theirs');
        const merged = mergeContext(type, { base, ours, theirs }, conflict);
        assert.ok(merged !== undefined);
        const isContested = one.edited !== null && one.edited === two.edited && one.edited < size;
        assert.equal(merged.isClean, !isContested, merged.text);
        if (!merged.isClean) return;
        const gone = new Set(
          [one, two].flatMap((branch, index) => {
            const other = index === 0 ? two : one;
            const isKept =
              branch.deleted === null || branch.deleted === branch.edited || branch.deleted === other.edited;
            return isKept ? [] : [`old-${branch.deleted}`];
          }),
        );
        const wanted = new Set([...idsIn(type, ours), ...idsIn(type, theirs)].filter((id) => !gone.has(id)));
        assert.deepEqual(idsIn(type, merged.text).sort(), [...wanted].sort(), merged.text);
        for (const text of [ours, theirs]) {
          for (const { id = '', content } of parseContext(type, text).entries) {
            const now: string | undefined = parseContext(type, merged.text).entries.find(
              (entry) => entry.id === id,
            )?.content;
            const isChangedByOther = now?.includes(' by ') === true && !content.includes(' by ');
            if (!gone.has(id) && !isChangedByOther) assert.equal(now, content, merged.text);
          }
        }
      }),
      { numRuns: 100 },
    );
  });

  it('merges a task that one side completed and the other reworded', () => {
    const base = withEntries('task', getFileTemplate('task'), [inputOf('task', 'a', 1), inputOf('task', 'b', 2)]);
    const [entry] = parseContext('task', base).entries;
    assert.ok(entry !== undefined);
    const ours = applySplices(base, [setTaskState(base, entry, 'done')]);
    const theirs = base.replace('Entry a', 'Entry a, reworded');
    const merged = mergeContext('task', { base, ours, theirs }, conflict);
    assert.match(merged?.text ?? '', /^- \[x\] Entry a, reworded/m);
    assert.equal(merged?.isClean, true);
  });

  it('leaves conflicting text between entries to Git', () => {
    const base = '# Tasks\n\nOld words\n\n- [ ] One\n';
    const ours = base.replace('Old', 'New');
    const theirs = base.replace('Old', 'Other');
    assert.equal(mergeContext('task', { base, ours, theirs }, conflict), undefined);
  });
});
