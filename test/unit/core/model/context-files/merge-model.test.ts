/** Compares the merge of random changes on two branches with a model that knows which entry each change was made to. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { renderIdComment } from '../../../../../core/model/context-files/comments';
import { mergeContext, type MergeLines } from '../../../../../core/model/context-files/merge';
import { hasHeadingEntries, parseContext } from '../../../../../core/model/context-files/parse';
import { ENTRY_TYPES, type EntryType } from '../../../../../core/model/entry/entry';
import { scaled } from '../../../../support/scale';

interface Entry {
  readonly name: string;
  readonly hasId: boolean;
  title: string;
  body: string;
}

interface Section {
  readonly name: string;
  title: string;
  entries: Entry[];
}

const ENTRY_CHANGES = ['add', 'retitle', 'edit', 'delete', 'move', 'add section'] as const;
const HEADING_CHANGES = ['rename section', 'remove section', 'remove heading', 'move section'] as const;

interface Change {
  readonly kind: (typeof ENTRY_CHANGES)[number] | (typeof HEADING_CHANGES)[number];
  readonly entry: number;
  readonly section: number;
  readonly position: number;
  readonly hasId: boolean;
}

interface Branch {
  readonly sections: Section[];
  /** The names of the base's entries that were changed in any way. */
  readonly touched: Set<string>;
}

const conflict: MergeLines = (_base, ours, theirs) => ({
  text: `<<<<<<< ours\n${ours}\n=======\n${theirs}\n>>>>>>> theirs`,
  isClean: false,
});

const createEntry = (name: string, hasId: boolean): Entry => ({ name, hasId, title: `About ${name}`, body: 'Why' });

function renderEntry(type: EntryType, { name, hasId, title, body }: Entry): string {
  const id = hasId ? ` ${renderIdComment(name)}` : '';
  if (hasHeadingEntries(type)) return `### [2026-03-01] ${title}${id}\n\n${body}\n\n---\n\n`;
  return `- ${type === 'task' ? '[ ] ' : ''}${title}${id}\n\n  ${body}\n`;
}

function render(type: EntryType, sections: readonly Section[]): string {
  const texts = sections.map(
    ({ title, entries }) => `## ${title}\n\n${entries.map((entry) => renderEntry(type, entry)).join('')}`,
  );
  return `# File\n\n${texts.join('\n')}`;
}

function applyChange({ sections, touched }: Branch, change: Change, newName: string): void {
  const sectionIndex = change.section % sections.length;
  const section = sections[sectionIndex];
  if (section === undefined) return;
  const insert = (entry: Entry): unknown => section.entries.splice(change.position, 0, entry);

  if (change.kind === 'add') insert(createEntry(newName, change.hasId));
  if (change.kind === 'add section')
    sections.splice(change.position, 0, {
      name: newName,
      title: newName,
      entries: [createEntry(newName, change.hasId)],
    });
  if (change.kind === 'rename section') section.title = newName;
  if (change.kind === 'remove section' || change.kind === 'move section') sections.splice(sectionIndex, 1);
  if (change.kind === 'move section') sections.splice(change.position, 0, section);
  if (change.kind === 'remove heading' && sectionIndex > 0) {
    sections[sectionIndex - 1]?.entries.push(...section.entries);
    sections.splice(sectionIndex, 1);
  }

  const entries = sections.flatMap((other) => other.entries);
  const entry = entries[change.entry % entries.length];
  if (entry === undefined || !['retitle', 'edit', 'delete', 'move'].includes(change.kind)) return;
  touched.add(entry.name);
  if (change.kind === 'retitle') entry.title = newName;
  else if (change.kind === 'edit') entry.body = newName;
  else for (const other of sections) other.entries = other.entries.filter((kept) => kept !== entry);
  if (change.kind === 'move') insert(entry);
}

function createBranch(base: Section[], changes: readonly Change[], side: string): Branch {
  const branch = { sections: structuredClone(base), touched: new Set<string>() };
  for (const [index, change] of changes.entries()) applyChange(branch, change, `${side}${index}`);
  return branch;
}

/** Returns the value of the side that changed it. Fails if both did, because the merge must then stop. */
function pick<T>(base: T, ours: T, theirs: T): T {
  if (ours === base || ours === theirs) return theirs;
  assert.equal(theirs, base, 'Both sides made different changes');
  return ours;
}

/** Lists the entries that a clean merge must have, each with its heading. */
function listExpected(versions: readonly [Section[], Section[], Section[]]): string[] {
  const names = new Set(versions.flat().flatMap(({ entries }) => entries.map(({ name }) => name)));
  const expected: string[] = [];
  for (const name of names) {
    const [base, ours, theirs] = versions.map((sections) => {
      const section = sections.find(({ entries }) => entries.some((entry) => entry.name === name));
      const entry = section?.entries.find((candidate) => candidate.name === name);
      return entry && { text: `${entry.title}\n\n${entry.body}`, section: section?.name, heading: section?.title };
    });
    // Deleting an entry is a change of its text, so it contradicts an edit.
    const text = pick(base?.text, ours?.text, theirs?.text);
    if (text === undefined) continue;
    // An entry is under the heading that a side has added or moved it to. Otherwise, it follows a renamed heading.
    const section = pick(base?.section, ours?.section, theirs?.section);
    const filed = section === base?.section ? undefined : [ours, theirs].find((side) => side?.section === section);
    expected.push(`${filed?.heading ?? pick(base?.heading, ours?.heading, theirs?.heading) ?? ''}: ${text}`);
  }
  return expected.sort();
}

function listMerged(type: EntryType, text: string): string[] {
  const { entries, sections } = parseContext(type, text);
  const getHeading = (offset: number): string => sections.findLast(({ span }) => span.start < offset)?.title ?? '';
  return entries.map(({ span, content }) => `${getHeading(span.start)}: ${content}`).sort();
}

const baseFile = fc
  .array(fc.array(fc.boolean(), { maxLength: 4 }), { minLength: 1, maxLength: 3 })
  .map((sections): Section[] =>
    sections.map((entries, index) => ({
      name: `s${index}`,
      title: `Part ${index}`,
      entries: entries.map((hasId, position) => createEntry(`e${index}${position}`, hasId)),
    })),
  );

const changes = (kinds: readonly Change['kind'][]): fc.Arbitrary<Change[]> =>
  fc.array(
    fc.record({
      kind: fc.constantFrom(...kinds),
      entry: fc.nat(11),
      section: fc.nat(5),
      position: fc.nat(4),
      hasId: fc.boolean(),
    }),
    { minLength: 1, maxLength: 3 },
  );

/**
 * Merges random branches in both directions, and checks each clean result against the model.
 * @returns how many merges were clean, and how many stopped
 */
async function checkMerges(kinds: readonly Change['kind'][], mustBeClean: (one: Branch, two: Branch) => boolean) {
  const counts = { clean: 0, stopped: 0 };
  const type = fc.constantFrom(...ENTRY_TYPES);
  const property = fc.property(type, baseFile, changes(kinds), changes(kinds), (entryType, base, first, second) => {
    const one = createBranch(base, first, 'one');
    const two = createBranch(base, second, 'two');
    for (const [ours, theirs] of [
      [one.sections, two.sections],
      [two.sections, one.sections],
    ] as const) {
      const texts = { base: render(entryType, base), ours: render(entryType, ours), theirs: render(entryType, theirs) };
      const merged = mergeContext(entryType, texts, conflict);
      const report = [...Object.values(texts), merged?.text].join('\n________\n');
      if (merged?.isClean === true) {
        counts.clean++;
        assert.doesNotThrow(() => listExpected([base, ours, theirs]), report);
        assert.deepEqual(listMerged(entryType, merged.text), listExpected([base, ours, theirs]), report);
      } else {
        counts.stopped++;
        assert.ok(!mustBeClean(one, two), report);
        if (merged !== undefined) assert.notEqual(parseContext(entryType, merged.text).conflicts.length, 0, report);
      }
    }
  });
  await fc.assert(property, { seed: 161, numRuns: scaled(300, 10_000) });
  return counts;
}

describe('merging random changes', () => {
  it('loses, doubles, revives and misfiles nothing, whichever side is ours', async () => {
    const { clean, stopped } = await checkMerges([...ENTRY_CHANGES, ...HEADING_CHANGES], () => false);
    assert.ok(stopped > 0 && clean > stopped, `${clean} clean, ${stopped} stopped`);
  });

  it('never stops at additions', async () => {
    await checkMerges(['add', 'add section'], () => true);
  });

  it('never stops at changes to different entries', async () => {
    const areApart = (one: Branch, two: Branch): boolean => [...one.touched].every((name) => !two.touched.has(name));
    assert.ok((await checkMerges(ENTRY_CHANGES, areApart)).stopped > 0);
  });
});
