/** A start reads the audit log only from the last start that succeeded. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { readRecentHistory } from '../../../../hub/store/replay/audit-history';
import { removeTempDirs, tempDir } from '../../../support/processes';

const snapshot = (id: string, hub = 'ours') => ({ event: 'access_state', hub, previous: '', id });
const mark = (id: string) => ({ event: 'mark_state', id });
const START = { event: 'hub_start' };
/** Longer than a chunk of the backward search. */
const NOISE = { event: 'refused', why: 'é'.repeat(100_000) };

async function readIds(...contents: readonly (readonly object[])[]): Promise<string> {
  const folder = tempDir();
  const files = contents.map((lines, index) => {
    const file = path.join(folder, String(index));
    fs.writeFileSync(file, lines.map((line) => `${JSON.stringify({ at: '2020', ...line })}\n`).join(''));
    return file;
  });
  const { lines, corruptLines } = await readRecentHistory(files, 'ours');
  assert.deepEqual(corruptLines, []);
  return lines.map(({ id }) => id).join(' ');
}

describe("the audit log since a hub's last start", () => {
  const earlierRun = [snapshot('a'), mark('b'), START, NOISE];
  after(removeTempDirs);

  it('begins with the whole snapshot of that start', async () => {
    assert.equal(await readIds([...earlierRun, snapshot('c'), snapshot('d'), START, NOISE, mark('e')]), 'c d e');
  });

  it('reaches into rotated files only as far as that start', async () => {
    assert.equal(await readIds(earlierRun, [mark('c'), snapshot('d')], [START, mark('e')], []), 'd e');
  });

  it("doesn't count a start that failed, or another hub's", async () => {
    assert.equal(await readIds([...earlierRun, snapshot('c')]), 'a b c');
    assert.equal(await readIds([...earlierRun, snapshot('c', 'theirs'), START]), 'a b c');
  });

  it('is everything if the start was rotated away', async () => {
    assert.equal(await readIds([mark('a')], [mark('b')]), 'a b');
  });
});
