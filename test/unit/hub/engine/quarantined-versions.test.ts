/** An erasure or a hide covers a whole entry, even if a repair has taken one of its versions out of the log. */

import assert from 'node:assert/strict';
import type { MarkRequest } from '../../../../core/model/protocol/requests';
import { hideLaterVersions } from '../../../../hub/engine/later-versions';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { markEntries, OPERATOR } from '../../../../hub/engine/mark-entries';
import { openMarkedLog } from '../../../../hub/engine/marked-log';
import { diskWith, FILES, openOn, quarantine, textOf } from '../../../fault-injection/simulation/stopped-stores';
import { entry, publish } from '../../../support/entries';

const NUMBERS = [1, 2, 3, 4];
const version = (number: number) =>
  entry(`v${number}`, { content: `Door\n\nwalrus-${number}`, ...(number > 1 && { supersedes: `v${number - 1}` }) });

describe('an entry with quarantined versions', () => {
  let engine: LogEngine;
  afterEach(() => engine.close());

  /** Stores four versions, and another entry. Then corrupts and quarantines that entry and the lost versions. */
  async function openRepaired(lost: readonly number[]) {
    const disk = diskWith(new Map());
    engine = await openOn(disk);
    await engine.propose(publish(...NUMBERS.map(version), entry('other', { content: 'Other\n\nnarwhal' })));
    await engine.propose(publish(entry('last')));
    await engine.close();

    let text = textOf(disk.peek(FILES.entries)).replace('narwhal', 'narwhal!');
    for (const number of lost) text = text.replace(`walrus-${number}`, `walrus!${number}`);
    disk.poke(FILES.entries, Buffer.from(text));
    await quarantine(disk);
    assert.equal(textOf(disk.peek(FILES.quarantine)).match(/walrus/g)?.length, lost.length);

    engine = await openOn(disk);
    const { hiddenEntries } = await openMarkedLog(engine);
    const mark = (kind: MarkRequest['mark'], id: string) =>
      markEntries(engine, hiddenEntries, { mark: kind, reason: '', of: { origin: 'alpha', id } }, OPERATOR);
    const listReadable = async (): Promise<string[]> =>
      (await engine.readAfter(0, Infinity))
        .filter(({ type, sequence }) => type !== 'mark' && !hiddenEntries.sequences.has(sequence))
        .map(({ id }) => id);
    return { disk, hiddenEntries, mark, listReadable };
  }

  for (const lost of [[1], [2], [4], [2, 3], [1, 2], [1, 3]]) {
    for (const id of ['v1', lost.includes(4) ? 'v3' : 'v4']) {
      it(`is erased everywhere by ${id}, without version ${lost.join(' and ')}`, async () => {
        const { disk, mark } = await openRepaired(lost);
        await mark('redacted', id);
        assert.deepEqual(
          disk.files.filter((file) => textOf(disk.peek(file)).includes('walrus')),
          [],
        );
        assert.match(textOf(disk.peek(FILES.quarantine)), /narwhal/);
      });

      it(`is hidden by ${id}, with a new edit, without version ${lost.join(' and ')}`, async () => {
        const { hiddenEntries, mark, listReadable } = await openRepaired(lost);
        await mark('hidden', id);
        await hideLaterVersions(engine, hiddenEntries, [version(5)]);
        await engine.propose(publish(version(5)));
        assert.deepEqual(await listReadable(), ['last']);
        await mark('shown', id);
        assert.deepEqual(await listReadable(), ['last', 'v5']);
      });
    }
  }
});
