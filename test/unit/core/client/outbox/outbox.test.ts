import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import { Outbox } from '../../../../../core/client/outbox/outbox';
import { readLedger } from '../../../../../core/client/outbox/share-ledger';
import { readConnection } from '../../../../../core/client/state/connection-file';
import type { PublishedEntry } from '../../../../../core/model/entry/entry';
import { removeTempDirs } from '../../../../support/processes';
import { makeProject, type TestProject } from '../../../../support/test-project';

const entry = (id: string, content = `Title ${id}`): PublishedEntry => ({
  id,
  type: 'decision',
  content,
  timestamp: '2026-01-01T00:00:00Z',
});
const shared = (
  published: PublishedEntry,
  sequence = 1,
): { entry: PublishedEntry; sequence: number; duplicate: boolean } => ({
  entry: published,
  sequence,
  duplicate: false,
});

describe('outbox', () => {
  let project: TestProject;
  let outbox: Outbox;
  beforeEach(() => {
    project = makeProject();
    outbox = new Outbox(project.folder);
  });
  after(removeTempDirs);

  it('enforces its size limit, adds batches atomically, and accepts entries again when there is room', async () => {
    const small = new Outbox(project.folder, { maxEntries: 3, maxBytes: 10_000 });
    await small.add([entry('a'), entry('b')]);
    const full = (error: unknown): boolean => error instanceof HubError && error.code === 'cannot_create';
    await assert.rejects(small.add([entry('c'), entry('d')]), full);
    assert.equal(await small.count(), 2);
    await small.add([entry('a')]);
    await small.add([entry('c')]);
    await assert.rejects(small.add([entry('d')]), full);
    await small.applyBatchOutcome({ sharedResults: [shared(entry('a'))], rejectedResults: [] });
    await small.add([entry('d')]);
    assert.deepEqual(
      (await small.listPending()).map(({ id }) => id),
      ['b', 'c', 'd'],
    );
    const narrow = new Outbox(project.folder, { maxEntries: 100, maxBytes: 2_000 });
    await assert.rejects(narrow.add([entry('large', 'x'.repeat(2_000))]), full);
    await assert.rejects(narrow.add([entry('large in UTF-8', 'ख'.repeat(700))]), full);
    assert.equal(await narrow.count(), 3);
  });

  it('compacts a ledger with many redundant records without changing its meaning', async () => {
    const ids = Array.from({ length: 20 }, (_, i) => `e-${i}`);
    for (let round = 0; round < 40; round++) {
      await outbox.applyBatchOutcome({
        sharedResults: ids.map((id, i) => shared(entry(id), i + 1)),
        rejectedResults: [],
      });
    }
    const lines = (): number => fs.readFileSync(project.folder.ledger.file, 'utf8').split('\n').length - 1;
    assert.equal(lines(), 800);
    const before = [...(await readLedger(project.folder)).values()];
    await outbox.compact();
    assert.equal(lines(), 20);
    assert.deepEqual([...(await readLedger(project.folder)).values()], before);
    await outbox.compact();
    assert.equal(lines(), 20);
  });

  it('stores entries in order, visible to every process', async () => {
    await outbox.add([entry('a'), entry('b')]);
    await new Outbox(project.folder).add([entry('c')]);
    assert.deepEqual(await outbox.listPending(), [entry('a'), entry('b'), entry('c')]);
    assert.equal(await outbox.count(), 3);
  });

  it('queues an ID once: an identical entry is ignored, and newer text replaces it', async () => {
    await outbox.add([entry('a'), entry('b')]);
    await outbox.add([entry('a')]);
    await outbox.add([entry('a', 'newer')]);
    assert.deepEqual(await outbox.listPending(), [entry('a', 'newer'), entry('b')]);
  });

  it('moves settled entries to the ledger or the rejected list, unless they were replaced in the meantime', async () => {
    await outbox.add([entry('a'), entry('b'), entry('c'), entry('d')]);
    await outbox.add([entry('c', 'newer')]);
    const error = new HubError('id_conflict', 'other content');
    await outbox.applyBatchOutcome({
      sharedResults: [shared(entry('a'), 7), shared(entry('c'), 8)],
      rejectedResults: [{ entry: entry('b'), error }],
    });
    assert.deepEqual(await outbox.listPending(), [entry('c', 'newer'), entry('d')]);
    const ledger = await readLedger(project.folder);
    assert.deepEqual([ledger.get('a')?.sequence, ledger.get('a')?.entry], [7, entry('a')]);
    const [rejected] = await outbox.listRejected();
    assert.deepEqual(
      [rejected?.entry, rejected?.error.code, rejected?.error.message],
      [entry('b'), 'id_conflict', 'other content'],
    );
  });

  it('removes a retried entry from the rejected list, permanently once it is shared', async () => {
    const error = new HubError('invalid', 'no');
    await outbox.add([entry('a')]);
    await outbox.applyBatchOutcome({ sharedResults: [], rejectedResults: [{ entry: entry('a'), error }] });
    await outbox.add([entry('a')]);
    assert.deepEqual(await outbox.listRejected(), []);
    await outbox.applyBatchOutcome({ sharedResults: [shared(entry('a'))], rejectedResults: [] });
    assert.deepEqual(await outbox.listRejected(), []);
    assert.equal(await outbox.count(), 0);
  });

  it('loses no confirmed data when the tail is torn at any byte', async () => {
    await outbox.add([entry('a')]);
    const before = fs.readFileSync(project.folder.outbox.file);
    await outbox.add([entry('b', 'x'.repeat(200))]);
    const after = fs.readFileSync(project.folder.outbox.file);
    for (let length = before.length; length < after.length; length += 13) {
      fs.writeFileSync(project.folder.outbox.file, after.subarray(0, length));
      const next = new Outbox(project.folder);
      assert.deepEqual(await next.listPending(), [entry('a')]);
      await next.add([entry('c')]);
      assert.deepEqual(await next.listPending(), [entry('a'), entry('c')]);
      fs.writeFileSync(project.folder.outbox.file, before);
    }
  });

  it('ignores, quarantines and reports once any lines that ctx did not write for this user and folder', async () => {
    const said: string[] = [];
    const theirs = makeProject().folder;
    await new Outbox(theirs).add([entry('x')]);
    const told = new Outbox(project.folder, { onNotice: (message) => said.push(message) });
    await told.add([entry('a'), entry('b')]);
    const strange = ['somebody wrote this', JSON.stringify(entry('y'))];
    strange.push(fs.readFileSync(theirs.outbox.file, 'utf8').trimEnd());
    fs.appendFileSync(project.folder.outbox.file, strange.map((line) => `${line}\n`).join(''));
    assert.deepEqual(await told.listPending(), [entry('a'), entry('b')]);
    assert.deepEqual(await told.listUnverifiedLines(), strange);
    await told.applyBatchOutcome({ sharedResults: [shared(entry('a'))], rejectedResults: [] });
    await told.applyBatchOutcome({ sharedResults: [shared(entry('b'), 2)], rejectedResults: [] });
    assert.deepEqual([await told.listPending(), await told.listUnverifiedLines()], [[], []]);
    const aside = path.join(project.folder.quarantineDir, 'outbox.jsonl');
    assert.deepEqual(fs.readFileSync(aside, 'utf8').trimEnd().split('\n'), strange);
    assert.equal(said.length, 1);
    assert.match(said[0] ?? '', /3 lines/);
  });

  it('restores pending and rejected entries that Git deleted, but not shared or forgotten ones', async () => {
    await project.connect();
    await outbox.add([entry('a'), entry('b'), entry('c'), entry('d', 'a secret')]);
    const error = new HubError('invalid', 'no');
    await outbox.applyBatchOutcome({
      sharedResults: [shared(entry('a'))],
      rejectedResults: [{ entry: entry('b'), error }],
    });
    await outbox.eraseText(['d']);
    for (let round = 0; round < 2; round++) {
      fs.rmSync(project.paths.hubDir, { recursive: true });
      assert.equal((await readConnection(project.paths, project.env))?.project, 'alpha');
      assert.deepEqual(await outbox.listPending(), [entry('c')]);
      assert.deepEqual([...(await readLedger(project.folder)).keys()], ['a']);
      assert.deepEqual(
        (await outbox.listRejected()).map((rejection) => rejection.entry.id),
        ['b'],
      );
    }
    const kept = fs.readdirSync(project.folder.backupDir).map((name) => path.join(project.folder.backupDir, name));
    assert.ok(kept.every((file) => !fs.readFileSync(file, 'utf8').includes('a secret')));
  });

  it('treats a new folder at the same path as a different project', async () => {
    await project.connect();
    fs.renameSync(project.dir, `${project.dir}-moved`);
    fs.mkdirSync(project.paths.contextDir, { recursive: true });
    assert.equal(await readConnection(project.paths, project.env), undefined);
  });

  it('refill requeues every entry that this machine sent, once and unchanged', async () => {
    await outbox.add([entry('a'), entry('b'), entry('c')]);
    await outbox.applyBatchOutcome({
      sharedResults: [shared(entry('a'), 1), shared(entry('b'), 2)],
      rejectedResults: [],
    });
    const seen = {
      ...entry('z'),
      origin: 'alpha',
      client: 'bob@desk',
      received_at: '2026-01-01T00:00:00Z',
      sequence: 3,
      digest: '',
    };
    await outbox.recordSeen([seen, { ...seen, ...entry('a'), sequence: 1 }]);
    assert.equal(await outbox.refillFromLedger(), 2);
    assert.deepEqual(new Set((await outbox.listPending()).map(({ id }) => id)), new Set(['a', 'b', 'c']));
    assert.equal(await outbox.refillFromLedger(), 0);
    assert.equal(await outbox.count(), 3);
  });

  it('loses and duplicates nothing when several instances add and settle entries concurrently', async () => {
    const boxes = Array.from({ length: 4 }, () => new Outbox(project.folder));
    await Promise.all(boxes.map((box, i) => box.add(Array.from({ length: 10 }, (_, n) => entry(`${i}-${n}`)))));
    const gone = Array.from({ length: 4 }, (_, i) => entry(`${i}-3`));
    await Promise.all(
      boxes.map((box, i) =>
        box.applyBatchOutcome({ sharedResults: [shared(gone[i] ?? entry('x'))], rejectedResults: [] }),
      ),
    );
    const left = (await outbox.listPending()).map(({ id }) => id);
    assert.equal(left.length, 36);
    assert.equal(new Set(left).size, 36);
    assert.equal((await readLedger(project.folder)).size, 4);
  });

  it('behaves like a map for any sequence of adds and settlements', async () => {
    const acts = fc.array(
      fc.record({ add: fc.boolean(), id: fc.constantFrom('a', 'b', 'c', 'd'), text: fc.constantFrom('1', '2') }),
      {
        maxLength: 30,
      },
    );
    await fc.assert(
      fc.property(acts, async (list) => {
        const its = makeProject();
        const box = new Outbox(its.folder);
        const model = new Map<string, PublishedEntry>();
        for (const { add, id, text } of list) {
          const published = entry(id, text);
          if (add) {
            model.set(id, published);
            await box.add([published]);
          } else {
            if (model.get(id)?.content === text) model.delete(id);
            await box.applyBatchOutcome({ sharedResults: [shared(published)], rejectedResults: [] });
          }
        }
        assert.deepEqual(await new Outbox(its.folder).listPending(), [...model.values()]);
        assert.deepEqual(await box.listPending(), [...model.values()]);
      }),
      { numRuns: 25 },
    );
  });
});
