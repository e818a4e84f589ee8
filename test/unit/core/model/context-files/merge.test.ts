/** Two versions of a `.context` file are merged entry by entry, without losing, mixing or duplicating entries. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { format } from 'prettier';
import { applySplices, insertEntries, setTaskState } from '../../../../../core/model/context-files/insert';
import { mergeContext, type MergeLines, type MergeResult } from '../../../../../core/model/context-files/merge';
import type { EntryInput } from '../../../../../core/model/context-files/model';
import { hasHeadingEntries, parseContext } from '../../../../../core/model/context-files/parse';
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
  it('keeps additions, edits and deletions, and stops if both sides changed one entry', async () => {
    await fc.assert(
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
        const contests = ({ edited }: typeof one, other: typeof one): boolean =>
          edited !== null && edited < size && (edited === other.edited || edited === other.deleted);
        const isContested = contests(one, two) || contests(two, one);
        assert.equal(merged.isClean, !isContested, merged.text);
        if (!merged.isClean) return;
        const gone = new Set(
          [one, two].flatMap(({ deleted, edited }) => (deleted === edited ? [] : [`old-${deleted ?? -1}`])),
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

  /** Merges conventions, and checks that the other direction is just as clean. */
  function mergeConventions(base: string, ours: string, theirs: string): MergeResult | undefined {
    const merged = mergeContext('convention', { base, ours, theirs }, conflict);
    assert.equal(mergeContext('convention', { base, ours: theirs, theirs: ours }, conflict)?.isClean, merged?.isClean);
    return merged;
  }
  const markers = (ours: string, theirs: string): string => `<<<<<<< ours\n${ours}=======\n${theirs}>>>>>>> theirs\n`;
  const LIVE = '# Conventions\n\nIntro\n\n## Live\n\n- Back up\n- Page someone\n';
  const FILE = `${LIVE}\n## Sandbox\n\n- Fake names\n- No mail\n`;

  for (const [name, ours, theirs, expected] of [
    [
      'an edit and a deletion',
      FILE.replace('Back up\n', 'Back up\n  daily\n'),
      FILE.replace('- Back up\n', ''),
      FILE.replace('- Back up\n', markers('- Back up\n  daily\n', '')),
    ],
    [
      'two rewordings of an entry without an ID',
      FILE.replace('Back up', 'Make copies'),
      FILE.replace('Back up', 'Back up daily'),
      FILE.replace('- Back up\n', markers('- Make copies\n', '- Back up daily\n')),
    ],
    [
      'an addition under a removed heading',
      LIVE,
      `${FILE}- Wipe\n`,
      `${LIVE}\n${markers('', '## Sandbox\n\n- Wipe\n')}`,
    ],
    [
      'an addition under a renamed heading',
      FILE.replace('Sandbox', 'Staging'),
      `${FILE}- Wipe\n`,
      FILE.replace('Sandbox', 'Staging') + markers('', '- Wipe\n'),
    ],
    [
      'two names for one heading',
      FILE.replace('Sandbox', 'Staging'),
      FILE.replace('Sandbox', 'Demo'),
      FILE.replace('## Sandbox\n', markers('## Staging\n', '## Demo\n')),
    ],
    [
      'two rewordings of the text between entries',
      FILE.replace('Intro', 'Hello'),
      FILE.replace('Intro', 'Welcome'),
      FILE.replace('Intro\n', markers('Hello\n', 'Welcome\n')),
    ],
  ] as const) {
    it(`puts markers around just ${name}`, () => {
      const merged = mergeConventions(FILE, ours, theirs);
      assert.deepEqual([merged?.text, merged?.isClean], [expected, false]);
    });
  }

  const addIndex = (rows: string): string => FILE.replace('Intro', `<!-- INDEX:START -->\n${rows}<!-- INDEX:END -->`);
  const SWAPPED = FILE.replace('- Back up\n- Page someone\n', '- Page someone\n- Back up\n');
  for (const [name, ours, theirs, expected] of [
    ['a new order and an addition', SWAPPED, `${FILE}- Wipe\n`, `${SWAPPED}- Wipe\n`],
    ['a new order and a rewording', SWAPPED, FILE.replace('someone', 'Ada'), SWAPPED.replace('someone', 'Ada')],
    [
      'a renamed heading and a deletion under it',
      FILE.replace('Sandbox', 'Staging'),
      FILE.replace('- No mail\n', ''),
      FILE.replace('Sandbox', 'Staging').replace('- No mail\n', ''),
    ],
    [
      'a new section and an addition above it',
      `${FILE}\n## Demo\n\n- Smile\n`,
      `${FILE}- Wipe\n`,
      `${FILE}- Wipe\n\n## Demo\n\n- Smile\n`,
    ],
    [
      'additions to the same new section',
      `${FILE}\n## Demo\n\n- Smile\n`,
      `${FILE}\n## Demo\n\n- Wave\n`,
      `${FILE}\n## Demo\n\n- Smile\n- Wave\n`,
    ],
    ['the same rewording on both sides', ...Array<string>(3).fill(FILE.replace('Back up', 'Copy'))],
    [
      'CRLF, a BOM and an addition',
      `\uFEFF${FILE.replaceAll('\n', '\r\n')}`,
      `${FILE}- Wipe\n`,
      `\uFEFF${FILE}- Wipe\n`.replaceAll('\n', '\r\n'),
    ],
  ] as const) {
    it(`keeps ${name}`, () => {
      const merged = mergeConventions(FILE, ours, theirs);
      assert.deepEqual([merged?.text, merged?.isClean], [expected, true]);
    });
  }

  const reformat = (text: string): Promise<string> => format(text, { parser: 'markdown', proseWrap: 'always' });
  const LONG_TEXT = 'Keep the *nightly* copy of the database in another region, and restore it once in every month';

  it('deletes an entry that the other side has only reformatted', async () => {
    for (const type of ENTRY_TYPES) {
      const bullet = type === 'task' ? '* [ ]' : '*';
      const renderEntry = (name: string): string =>
        hasHeadingEntries(type)
          ? `## [2026-03-01] About *${name}*\n${LONG_TEXT}\n\n---\n\n`
          : `${bullet} ${name}: ${LONG_TEXT}\n`;
      const render = (names: readonly string[]): string => `# File\n\n${names.map(renderEntry).join('')}`;
      const base = render(['one', 'two', 'three']);
      const deleted = render(['one', 'three']);
      const formatted = await reformat(base);
      const expected = await reformat(deleted);
      for (const sides of [
        { ours: formatted, theirs: deleted },
        { ours: deleted, theirs: formatted },
      ]) {
        const merged = mergeContext(type, { base, ...sides }, conflict);
        assert.deepEqual([merged?.text, merged?.isClean], [expected, true]);
      }
    }
  });

  it('puts the markers around the right entry if a formatter has changed hundreds without an ID', async () => {
    const items = Array.from({ length: 250 }, (_, index) => `- Step ${index}: ${LONG_TEXT}\n`);
    const base = `# File\n\n## Steps\n\n${items.join('')}`;
    const merged = mergeConventions(base, await reformat(base), base.replace('Step 240:', 'Step 240: Never'));
    const [, inConflict = ''] = /^<{7}(.*)^>{7}/ms.exec(merged?.text ?? '') ?? [];
    assert.deepEqual(inConflict.match(/Step \d+/g), ['Step 240', 'Step 240']);
  });

  it('adds an entry under a heading that the other side has only reformatted', async () => {
    const base = FILE.replace('Sandbox', '*Sandbox*');
    const formatted = await reformat(base);
    const merged = mergeConventions(base, formatted, `${base}- Wipe\n`);
    assert.deepEqual([merged?.text, merged?.isClean], [`${formatted}- Wipe\n`, true]);
  });

  it('keeps the rows that both sides add to an index', () => {
    const merged = mergeConventions(addIndex('| a |\n'), addIndex('| a |\n| b |\n'), addIndex('| a |\n| c |\n'));
    assert.equal(merged?.text, addIndex('| a |\n| b |\n| c |\n'));
  });

  it('tells apart the copies of an entry that several sections have', () => {
    const base = FILE.replace('No mail', 'Back up');
    const merged = mergeConventions(base, base.replace('- Back up\n', ''), base.replace(/up\n$/, 'up weekly\n'));
    assert.equal(merged?.text, FILE.replace('- Back up\n', '').replace('No mail', 'Back up weekly'));
  });

  it("doesn't give a new entry's link the other side's target", () => {
    const addLink = (name: string): string => `${FILE}- Read [${name}][spec]\n\n[spec]: https://example.org/${name}\n`;
    assert.equal(mergeConventions(FILE, addLink('one'), addLink('two')), undefined);
  });
});
