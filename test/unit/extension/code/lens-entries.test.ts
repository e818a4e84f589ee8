import assert from 'node:assert/strict';
import type { FileLink } from '../../../../core/reading/code-links/file-links';
import type { EntryView } from '../../../../core/reading/view/entry-view';
import { groupLensEntries } from '../../../../extension/code/lens-entries';

const entries = new Map<string, EntryView>();

function link(title: string, kind: FileLink['kind'], line?: number, isAmbiguous = false): FileLink {
  const entry = entries.get(title) ?? ({ title } as EntryView);
  entries.set(title, entry);
  return { entry, kind, text: title, lines: line === undefined ? undefined : { start: line, end: line }, isAmbiguous };
}

const listLenses = (file: string, ...links: readonly FileLink[]): string[] =>
  [...groupLensEntries(file, links)].map(([line, views]) => `${line}: ${views.map(({ title }) => title).join()}`);

describe("a file's lenses", () => {
  const cited = [link('Once', 'citation', 2), link('Twice', 'citation', 5), link('Twice', 'citation', 9)];

  it('lead with the record that the file cites most', () => {
    const others = [link('Named', 'text'), link('About', 'file'), link('Lines', 'lines', 7)];
    assert.deepEqual(listLenses('pool.ts', ...others, ...cited), ['1: Twice,About,Once,Named', '7: Lines']);
  });

  it("leave out what doesn't apply yet", () => {
    const proposal = { ...link('Idea', 'file'), pending: 'entry' } as const;
    const draftEdit = { ...link('Edit', 'lines', 7), pending: 'draft edit' } as const;
    assert.deepEqual(listLenses('pool.ts', proposal, draftEdit, link('About', 'file')), ['1: About']);
  });

  it('leave out an ambiguous citation, and the citations in a document', () => {
    assert.deepEqual(listLenses('pool.ts', link('Maybe', 'citation', 3, true), link('About', 'file')), ['1: About']);
    assert.deepEqual(listLenses('README.md', ...cited), []);
  });
});
