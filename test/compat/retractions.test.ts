/** What a released version retracted stays retracted, and the titles that it copied can be found and erased. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { edit } from '../support/git';
import { logFile } from '../support/hub-log';
import { operate } from '../support/people';
import { removeTempDirs } from '../support/processes';
import { logOf } from '../support/projects';
import { Recording } from '../support/recording';
import type { Folder } from '../support/team';

interface Copies {
  readonly copies: readonly { readonly id: string; readonly sequence?: number; readonly place?: unknown }[];
}

const readLog = ({ dataDir }: Recording): string => fs.readFileSync(logFile(dataDir), 'utf8');
const retract = async (folder: Folder, id: string) => (await folder.json<Copies>('retract', id)).copies;

describe('recorded retractions', () => {
  afterEach(removeTempDirs);

  it('keep an edit or a deletion from sharing the text again', async () => {
    const recording = await Recording.unpack('retracted-entry');
    await recording.startHub();
    const billing = recording.openFolder('ada', 'billing');
    edit(recording.openProject('ada', 'billing'), 'CONVENTIONS.md', 'cheap', 'fast');
    await billing.print('share', '--type', 'convention');
    await billing.print('share', '--changed');
    await billing.print('delete', 'zanzibar', '--share', '--yes');
    assert.doesNotMatch(readLog(recording), /Use zanzibar/);
  });

  it('are repeated after a restore, but not a hide that the client has taken for one', async () => {
    const recording = await Recording.unpack('lost-retraction');
    await recording.startHub();
    const { stderr } = await recording.openFolder('bob', 'shop').run('sync');
    assert.match(stderr, /Retracted entry gate again/);
    assert.doesNotMatch(stderr, /Retracted entry door/);
    const listed = await (await recording.join('cy')).print('list');
    assert.match(listed, /About the door/);
    assert.doesNotMatch(listed, /About the gate/);
  });
});

describe('recorded references with a title', () => {
  afterEach(removeTempDirs);

  it('count as no edit, and are listed as copies of that title', async () => {
    const recording = await Recording.unpack('shared-titles');
    const logLength = logOf(recording).length;
    await recording.startHub();
    const shop = recording.openFolder('ada', 'shop');
    assert.doesNotMatch(await shop.print('status'), /Take cash|Cards/);
    await shop.print('share', '--changed');
    assert.equal(logOf(recording).length, logLength);

    const reader = await recording.join('bob');
    assert.match(await reader.print('show', 'shop/cards'), /Replaces\*\*: Take cash \(only\) \(cash\)\n/);
    assert.deepEqual(
      (await retract(shop, 'cash')).map(({ id, place }) => `${id} ${place === undefined ? 'hub' : 'file'}`),
      ['cards file', 'cards hub'],
    );
  });

  it('are listed until they are cleaned', async () => {
    const recording = await Recording.unpack('copied-titles');
    const hub = await recording.startHub();
    const shop = recording.openFolder('ada', 'shop');
    await shop.print('add', 'convention', 'Unrelated rule', '--id', 'unrelated', '--replaces', 'leak', '--share');
    await shop.print('sync');
    assert.match(await shop.print('show', 'leak'), /web switched to a different entry/);

    const copies = await retract(shop, 'leak');
    const leaking = logOf(hub).filter(({ content }) => content.includes('Okapi'));
    assert.equal(leaking.length, 2);
    const sequences = leaking.map(({ sequence }) => sequence);
    assert.deepEqual(
      copies.map(({ id, place, sequence }) => (place === undefined ? sequence : id)),
      ['first', 'unrelated', ...sequences],
    );
    assert.match(
      await shop.print('retract', 'leak'),
      /shop\/first: .*CONVENTIONS\.md:\d+\n[^]*web\/theirs: on the hub/,
    );
    const redact = async (name: string): Promise<unknown> =>
      (await operate<Partial<Copies>>(hub, 'redact', name)).copies?.map(({ sequence }) => sequence);
    assert.deepEqual(await redact('shop/leak'), sequences);

    edit(recording.openProject('ada', 'shop'), 'CONVENTIONS.md', 'by Okapi (leaked) rule', 'by');
    await shop.print('retract', 'first');
    await shop.print('publish', '--id', 'first');
    await redact('web/theirs');
    assert.deepEqual(await redact('shop/leak'), []);
    assert.doesNotMatch(readLog(recording), /Okapi/);
  });
});
