import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DocumentStore, hasUserText } from '../../../../extension/share/document-store';
import { removeTempDirs, tempDir } from '../../../support/processes';

const NEW = { root: '/shop', type: 'decision', untouchedText: '' } as const;
const EDIT = { ...NEW, untouchedText: '# Use UTC\n\nClocks differ.\n', original: { id: 'utc', text: '## Use UTC' } };

describe("the store of entries' documents", () => {
  after(removeTempDirs);
  const createStore = () => new DocumentStore(path.join(tempDir(), 'documents'));

  it('gives another window each document with its purpose and its latest text, oldest first', async () => {
    const store = createStore();
    assert.deepEqual(await store.list(), []);
    const first = await store.create(NEW, '# One\n');
    const second = await store.create(EDIT, EDIT.untouchedText);
    fs.writeFileSync(first.file, '# One\n\nMore.\n');
    const documents = await new DocumentStore(store.folder).list();
    assert.deepEqual(
      documents.map(({ file, original, text }) => [path.basename(file), original, text]),
      [
        ['New - One.md', undefined, '# One\n\nMore.\n'],
        ['Edit - Use UTC.md', EDIT.original, EDIT.untouchedText],
      ],
    );
    store.remove(second);
    assert.deepEqual(fs.readdirSync(store.folder), [path.basename(path.dirname(first.file))]);
  });

  it('names a document after its title, in a way that every file system accepts', async () => {
    const store = createStore();
    const names = {
      '# \n': 'New Decision.md',
      '# ../../Use `a/b`: "why?"\n': 'New - .. .. Use a b why.md',
      '# ???\n': 'New Decision.md',
      [`# ${'語'.repeat(300)}\n`]: `New - ${'語'.repeat(39)}….md`,
    };
    for (const [text, name] of Object.entries(names))
      assert.equal(path.basename((await store.create(NEW, text)).file), name);
    assert.equal((await store.list()).length, 4);
  });

  it("doesn't take a copy in a repository for a document, which Share would publish without asking", async () => {
    const store = createStore();
    const { file } = await store.create(NEW, '# One\n');
    const copy = path.join(tempDir(), 'documents', 'copy');
    fs.cpSync(path.dirname(file), copy, { recursive: true });
    assert.equal((await store.find(file))?.root, NEW.root);
    assert.equal(await store.find(path.join(copy, path.basename(file))), undefined);
  });

  it('lists its documents despite stray files, and leaves those of a later version alone', async () => {
    const store = createStore();
    const later = await store.create(NEW, '# Later\n');
    fs.writeFileSync(path.join(path.dirname(later.file), 'entry.json'), JSON.stringify({ ...NEW, format: 2 }));
    fs.writeFileSync(path.join(store.folder, '.DS_Store'), '');
    const { file } = await store.create(NEW, '# One\n');
    assert.deepEqual(
      (await store.list()).map((document) => document.file),
      [file],
    );
  });

  it("tells the user's text from an untouched or emptied document, with either line end", () => {
    const texts = [EDIT.untouchedText.replaceAll('\n', '\r\n'), ' \n', `${EDIT.untouchedText}More.`];
    assert.deepEqual(
      texts.map((text) => hasUserText(EDIT, text)),
      [false, false, true],
    );
  });
});
