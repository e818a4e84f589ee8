/**
 * Discarded entries stay in raft/discarded.jsonl until the node has caught up, no matter what state the files are in
 * after a crash (FM-32).
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { mock } from 'node:test';
import { encodeBatch } from '../../../../hub/cluster/command-batch';
import { pendingPath, RejectedEntries, rejectedPath, SETTLE_MS } from '../../../../hub/cluster/discarded-entries';
import type { RaftEntry } from '../../../../hub/cluster/raft/message';
import { entry as stampedEntry, publish } from '../../../support/entries';
import { removeTempDirs, tempDir } from '../../../support/processes';

const AT = new Date('2026-01-02T03:04:05.000Z');
const HALF = '{"id":"torn","type":"learn';

const entry = (...ids: string[]): RaftEntry => {
  const entries = ids.map((id) => stampedEntry(id, { content: `Title of ${id}` }));
  const data = encodeBatch({ receivedAt: AT.toISOString(), commands: [publish(...entries)] });
  return { kind: 'data', term: 2, index: 7, data };
};

describe('entries that a node discards', () => {
  let folder: string;
  let committed: string[];
  let warned: string[];
  let caughtUp: () => Promise<boolean>;

  beforeEach(() => {
    folder = tempDir('ctx-rejected');
    fs.mkdirSync(path.join(folder, 'raft'));
    committed = [];
    warned = [];
    caughtUp = () => Promise.resolve(true);
    mock.timers.enable({ apis: ['setTimeout'] });
  });
  afterEach(() => mock.timers.reset());
  after(removeTempDirs);

  function open(): RejectedEntries {
    const opened = new RejectedEntries(
      folder,
      (ids) => Promise.resolve(new Set(ids.filter((id) => committed.includes(id.replace(/.*\//, ''))))),
      (message) => void warned.push(message),
      (error) => assert.fail(String(error)),
    );
    opened.start(() => caughtUp());
    return opened;
  }
  /** Advances past the decision delay and waits until the decision has been applied. */
  async function judged(rejected: RejectedEntries): Promise<void> {
    mock.timers.tick(SETTLE_MS);
    await rejected.close();
  }
  const idsIn = (file: string): readonly string[] =>
    fs
      .readFileSync(file, 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => (JSON.parse(line) as { id: string }).id);

  it('are recorded as rejected once each, unless they were committed after all', async () => {
    const rejected = open();
    await rejected.save([entry('one', 'two')], AT);
    await rejected.save([entry('two', 'three')], AT);
    assert.deepEqual(idsIn(pendingPath(folder)), ['one', 'two', 'two', 'three']);
    committed = ['one'];
    await judged(rejected);
    assert.deepEqual(idsIn(rejectedPath(folder)), ['two', 'three']);
    assert.ok(!fs.existsSync(pendingPath(folder)));
    assert.match(warned.join('\n'), /^Saved 2 entries that were never committed .*ctx hub rejected$/);
  });

  it('are stored intact after a crash left a partial line in the pending file', async () => {
    fs.writeFileSync(pendingPath(folder), HALF);
    const rejected = open();
    await rejected.save([entry('one')], AT);
    await judged(rejected);
    assert.deepEqual(idsIn(rejectedPath(folder)), ['one']);
  });

  it('are recorded intact after a crash left a partial line in the rejected file', async () => {
    const before = open();
    await before.save([entry('one')], AT);
    await judged(before);
    const rejected = open();
    await rejected.save([entry('two')], AT);
    fs.appendFileSync(rejectedPath(folder), fs.readFileSync(pendingPath(folder)).subarray(0, 20));
    await judged(rejected);
    assert.deepEqual(idsIn(rejectedPath(folder)), ['one', 'two']);
    assert.ok(!fs.existsSync(pendingPath(folder)));
  });

  it('stay pending if more are added while the node confirms that it has caught up', async () => {
    let answer: ((isCaughtUp: boolean) => void) | undefined;
    caughtUp = () => new Promise((resolve) => (answer = resolve));
    const rejected = open();
    await rejected.save([entry('one')], AT);
    mock.timers.tick(SETTLE_MS);
    while (answer === undefined) await new Promise((resolve) => setImmediate(resolve));
    await rejected.save([entry('two')], AT);
    answer(true);
    await rejected.close();
    assert.deepEqual(idsIn(pendingPath(folder)), ['one', 'two']);
    assert.ok(!fs.existsSync(rejectedPath(folder)));
  });

  it('are resolved only after the node has caught up', async () => {
    caughtUp = () => Promise.resolve(false);
    const rejected = open();
    await rejected.save([entry('one')], AT);
    await judged(rejected);
    assert.deepEqual(idsIn(pendingPath(folder)), ['one']);
    caughtUp = () => Promise.resolve(true);
    const later = open();
    await judged(later);
    assert.deepEqual(idsIn(rejectedPath(folder)), ['one']);
  });
});
