import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DocumentStore, hasOwnText } from '../../../../extension/share/document-store';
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
        ['New Decision.md', undefined, '# One\n\nMore.\n'],
        ['Edit Decision.md', EDIT.original, EDIT.untouchedText],
      ],
    );
    store.remove(second);
    assert.deepEqual(fs.readdirSync(store.folder), [path.basename(path.dirname(first.file))]);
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
      texts.map((text) => hasOwnText(EDIT, text)),
      [false, false, true],
    );
  });
});
