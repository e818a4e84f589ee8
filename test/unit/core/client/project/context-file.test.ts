import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import {
  addEntry,
  updateContextFiles,
  createContextFiles,
  readContextFile,
} from '../../../../../core/client/project/context-file';
import { enableOneFilePerEntry } from '../../../../../core/client/project/entry-files';
import { projectPaths, type ProjectPaths } from '../../../../../core/client/project/project-directory';
import { cleanInput, getParsedTitle } from '../../../../../core/model/context-files/entry-input';
import type { EntryInput } from '../../../../../core/model/context-files/model';
import type { EntryType } from '../../../../../core/model/entry/entry';
import { removeTempDirs, tempDir } from '../../../../support/processes';
import { scaled } from '../../../../support/scale';

let next = 0;
function input(type: EntryType, more: Partial<EntryInput> = {}): EntryInput {
  const fields = type === 'learning' ? { context: 'a b', lesson: 'c d', application: 'e f' } : {};
  return { type, id: `id-${next++}`, title: 'A title', date: '2026-06-01-120000', fields, ...more };
}

function project(): ProjectPaths {
  const paths = projectPaths(tempDir());
  fs.mkdirSync(paths.contextDir);
  return paths;
}

/** Checks that the call rejects with the code, and that the folder is unchanged, byte for byte. */
async function refusesUntouched(paths: ProjectPaths, entry: EntryInput, code: string, message: RegExp): Promise<void> {
  const file = paths.files[entry.type];
  const before = fs.lstatSync(file).isFile() ? fs.readFileSync(file) : undefined;
  await assert.rejects(addEntry(paths, entry), (error: unknown) => {
    assert.ok(error instanceof HubError, String(error));
    assert.equal(error.code, code, error.message);
    assert.match(error.message, message);
    assert.ok(error.message.includes(path.basename(file)), error.message);
    return true;
  });
  if (before !== undefined) assert.deepEqual(fs.readFileSync(file), before);
  assert.deepEqual(fs.readdirSync(paths.contextDir).sort(), [path.basename(file), 'hub']);
}

describe('context file', () => {
  after(removeTempDirs);

  it('is found among the files of other entries when its entry is added again, under any kind of ID', async () => {
    for (const id of ['0190f3c2-7b1e-7c3a-9d4f-2a6b8c0d1e2f', 'handwritten-id']) {
      const paths = project();
      await enableOneFilePerEntry(paths);
      await addEntry(paths, input('decision'));
      const first = await addEntry(paths, input('decision', { id }));
      assert.equal(path.dirname(first.file), paths.entryFolders.decision);

      const renamed = path.join(paths.entryFolders.decision, 'renamed.md');
      fs.renameSync(first.file, renamed);
      const again = await addEntry(paths, input('decision', { id }));
      assert.deepEqual([again.added, again.file], [false, renamed]);
      await assert.rejects(addEntry(paths, input('decision', { id, title: 'Another title' })), HubError);
      assert.equal(fs.readdirSync(paths.entryFolders.decision).length, 2);
    }
  });

  it('gets an entry with a generated ID once, above the others, although it is not parsed first', async () => {
    const paths = project();
    for (const title of ['First', 'Second']) await addEntry(paths, input('decision', { title }));
    const entry = input('decision', { id: '0190f3c2-7b1e-7c3a-9d4f-2a6b8c0d1e2f', date: '2026-07-01-120000' });

    const first = await addEntry(paths, entry);
    const again = await addEntry(paths, entry);
    assert.deepEqual([first.added, again.added, again.line], [true, false, first.line]);
    const titles = (await readContextFile(first.file, 'decision'))?.document.entries.map(({ title }) => title);
    assert.deepEqual(titles, ['A title', 'Second', 'First']);
  });

  it("is read before it is written, even if it has lost its entry's ID", async () => {
    const paths = project();
    await enableOneFilePerEntry(paths);
    const entry = input('decision', { id: '0190f3c2-7b1e-7c3a-9d4f-2a6b8c0d1e2f' });
    const { file } = await addEntry(paths, entry);
    fs.writeFileSync(file, '## [2026-06-01-120000] Written by hand\n');

    await addEntry(paths, entry);
    const titles = (await readContextFile(file, 'decision'))?.document.entries.map(({ title }) => title);
    assert.deepEqual(titles?.toSorted(), ['A title', 'Written by hand']);
  });

  it('is created from its template with the first entry, whose location is returned', async () => {
    const paths = project();
    const added = await addEntry(paths, input('learning', { id: 'l1' }));
    const text = fs.readFileSync(paths.files.learning, 'utf8');
    assert.ok(text.startsWith('# Learnings\n\n<!--'));
    assert.equal(added.added, true);
    assert.equal(added.file, paths.files.learning);
    assert.equal(text.split('\n')[added.line - 1], '## [2026-06-01-120000] A title');
    assert.equal((await readContextFile(paths.files.learning, 'learning'))?.document.entries[0]?.id, 'l1');
    assert.equal(await readContextFile(paths.files.decision, 'decision'), undefined);
  });

  it('reports the correct line with CRLF and CR line endings', async () => {
    for (const eol of ['\r\n', '\r', '\n']) {
      const paths = project();
      fs.writeFileSync(paths.files.task, ['# T', '', '## A', '', '- [ ] x', '', ''].join(eol));
      const { line } = await addEntry(paths, input('task', { section: 'A' }));
      assert.equal(line, 6, JSON.stringify(eol));
    }
  });

  it('adds an entry only once, and rejects different content with the same ID', async () => {
    const paths = project();
    const entry = input('task', { id: 'same', section: 'S' });
    const first = await addEntry(paths, entry);
    const text = fs.readFileSync(paths.files.task);
    const again = await addEntry(paths, { ...entry, date: '2027-01-01-000000' });
    assert.deepEqual({ ...again, entry: undefined }, { ...first, entry: undefined, added: false });
    assert.deepEqual(fs.readFileSync(paths.files.task), text);
    await assert.rejects(addEntry(paths, { ...entry, title: 'Other' }), {
      code: 'id_conflict',
      message: /TASKS\.md:\d+/,
    });
    assert.deepEqual(fs.readFileSync(paths.files.task), text);
  });

  it('is rejected and left unchanged if it is not UTF-8', async () => {
    for (const bytes of [
      [0x23, 0x20, 0x54, 0xe9, 0x0a],
      [0xff, 0xfe, 0x23, 0x00],
      [0xed, 0xa0, 0x80],
      [0xc0, 0xaf],
    ]) {
      const paths = project();
      fs.writeFileSync(paths.files.task, Buffer.from(bytes));
      await refusesUntouched(paths, input('task'), 'bad_data', /not UTF-8.*nothing was changed/);
      await assert.rejects(readContextFile(paths.files.task, 'task'), { code: 'bad_data' });
    }
  });

  it('is rejected if it is a folder or read-only', async () => {
    const folder = project();
    fs.mkdirSync(folder.files.task);
    await refusesUntouched(folder, input('task'), 'cannot_create', /it is a folder/);
    const readOnly = project();
    fs.writeFileSync(readOnly.files.task, '# T\n', { mode: 0o444 });
    await refusesUntouched(readOnly, input('task'), 'cannot_create', /read-only/);
  });

  it('is rejected if it is a symlink (needs POSIX symlinks)', async function () {
    if (process.platform === 'win32') this.skip();
    const link = project();
    const target = path.join(tempDir(), 'target');
    fs.writeFileSync(target, '# T\n');
    fs.symlinkSync(target, link.files.task);
    await refusesUntouched(link, input('task'), 'cannot_create', /symbolic link/);
    assert.equal(fs.readFileSync(target, 'utf8'), '# T\n');
  });

  it('is rejected with a line number if it has an unclosed comment', async () => {
    const paths = project();
    fs.writeFileSync(paths.files.learning, '# L\n\n<!-- open\n');
    await refusesUntouched(paths, input('learning'), 'bad_data', /Line 3 has an unclosed HTML comment/);
  });

  it("rejects an entry that exceeds the hub's size limit or would be parsed as file structure", async () => {
    const paths = project();
    fs.writeFileSync(paths.files.task, '# T\n');
    const title = 'Large';
    const rest = 1024 * 1024 - `${title}\n\n`.length;
    const tooLarge = addEntry(paths, input('task', { title, body: 'x'.repeat(rest + 1) }));
    await assert.rejects(tooLarge, { code: 'too_large', message: /1048576/ });
    assert.equal(fs.readFileSync(paths.files.task, 'utf8'), '# T\n');
    await addEntry(paths, input('task', { title, body: 'x'.repeat(rest) }));
    await assert.rejects(addEntry(paths, input('convention', { title: '```' })), { code: 'invalid' });
  });

  it('keeps a byte order mark', async () => {
    const paths = project();
    fs.writeFileSync(paths.files.task, '\uFEFF# T\n');
    await addEntry(paths, input('task'));
    assert.equal(fs.readFileSync(paths.files.task, 'utf8').lastIndexOf('\uFEFF'), 0);
  });

  it('either gains one entry with the exact title or stays unchanged, for any title', async () => {
    const piece = fc.constantFrom(
      'a',
      ' ',
      '#',
      '-',
      '*',
      '+',
      '1.',
      '`',
      '```',
      '<',
      '<!--',
      '-->',
      '[',
      ']',
      ':',
      '>',
      '[x]',
      '=',
      '|',
    );
    const titles = fc.array(piece, { minLength: 1, maxLength: 6 }).map((parts) => parts.join(''));
    await fc.assert(
      fc.property(titles, fc.constantFrom<EntryType>('convention', 'task', 'decision'), async (title, type) => {
        const paths = project();
        const fields = type === 'decision' ? { context: 'a b', rationale: 'c d', consequence: 'e f' } : {};
        const known = await addEntry(paths, input(type, { title: 'Known before', fields }));
        const before = fs.readFileSync(known.file, 'utf8');
        const cleaned = cleanInput(input(type, { title, fields }));
        const added = await addEntry(paths, cleaned).catch((error: unknown) => {
          assert.ok(error instanceof HubError && error.code === 'invalid', String(error));
        });
        const entries =
          (await readContextFile(paths.files[type], type))?.document.entries.map((entry) => entry.title) ?? [];
        if (added === undefined) assert.equal(fs.readFileSync(known.file, 'utf8'), before);
        else assert.deepEqual(entries.sort(), ['Known before', getParsedTitle(cleaned)].sort());
      }),
      { numRuns: scaled(50, 150) },
    );
  });

  it('handles a signal that arrives while preparing the new text before writing it', async () => {
    const paths = project();
    const stop = new AbortController();
    const changed = updateContextFiles(paths, 'task', { signal: stop.signal }, () => {
      setImmediate(() => stop.abort());
      return { changes: [{ file: paths.files.task, text: 'new' }], result: undefined };
    });
    await assert.rejects(changed, { name: 'AbortError' });
    assert.deepEqual([fs.existsSync(paths.files.task), fs.existsSync(paths.filesLock)], [false, false]);
  });

  it('preserves changes that an editor saves concurrently', async () => {
    const paths = project();
    await addEntry(paths, input('task', { title: 'First' }));
    // Simulate an editor that saves continuously while entries are added, but stops before the retries run out.
    const mostSaves = 40;
    let saves = 0;
    const stop = new AbortController();
    const editor = (async () => {
      while (!stop.signal.aborted && saves < mostSaves) {
        const text = fs.readFileSync(paths.files.task, 'utf8');
        fs.writeFileSync(paths.files.task, `${text}\n<!-- save ${saves++} -->\n`);
        await new Promise((resolve) => setTimeout(resolve, 3));
      }
    })();
    for (let n = 0; n < 30; n++) {
      try {
        await addEntry(paths, input('task', { title: `Task ${n} of many` }));
      } catch (error) {
        assert.ok(error instanceof HubError && error.code === 'locked', String(error));
      }
    }
    stop.abort();
    await editor;
    await addEntry(paths, input('task', { title: 'The last of them' }));
    const text = fs.readFileSync(paths.files.task, 'utf8');
    const seen = [...text.matchAll(/<!-- save (\d+) -->/g)].map((match) => Number(match[1]));
    assert.ok(saves > 0);
    assert.deepEqual(seen, [...Array(saves).keys()], 'every save is there');
  });

  it('leaves the files of an existing project alone', async () => {
    const paths = projectPaths(tempDir());
    assert.equal((await createContextFiles(paths)).length, 4);
    fs.writeFileSync(paths.files.task, 'mine');
    fs.rmSync(paths.files.learning);
    assert.deepEqual(await createContextFiles(paths), [paths.files.learning]);
    assert.equal(fs.readFileSync(paths.files.task, 'utf8'), 'mine');
  });
});
