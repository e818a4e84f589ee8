import assert from 'node:assert/strict';
import { MAX_CONTENT_BYTES } from '../../../../core/base/limits';
import { Mirror } from '../../../support/mirror-passes';
import { removeTempDirs } from '../../../support/processes';
import { type Files, formatAdr } from '../../../support/upstream';

const CRON = 'docs/adr/0001-cron.md';
const FILES = { [CRON]: formatAdr('Use cron'), 'docs/adr/0002-rest.md': formatAdr('Use REST') };

describe("a pass's notes for readers", () => {
  let mirror: Mirror;
  const listStates = async (files?: Files): Promise<string[]> =>
    (await mirror.pass(files)).readerNotes.map(({ state }) => state);

  beforeEach(async () => {
    mirror = new Mirror(FILES);
    assert.deepEqual(await listStates(), []);
  });
  after(removeTempDirs);

  it("cover a file that can't be read", async () => {
    for (const file of [{ link: '../../README.md' }, formatAdr('Use cron', 'word '.repeat(MAX_CONTENT_BYTES))])
      assert.deepEqual(await listStates({ [CRON]: file }), ['unreadable']);
    assert.deepEqual(await listStates(FILES), []);
  });

  it('cover a withheld edit, until the file has the text that readers have', async () => {
    const { versions } = await mirror.pass({ [CRON]: formatAdr('Use cron', 'Vandelay has asked us for cron.') });
    mirror.withheldIds.push(...versions.map(({ id }) => id));
    assert.deepEqual(await listStates(), ['changed']);
    assert.deepEqual(await listStates(FILES), []);
  });
});
