/** Conformance cases for log readers. The feed relies only on these guarantees. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { sha256 } from '../../../../core/machine/files/sha256';
import { computeEmptyLogDigest } from '../../../../core/model/protocol/log-line';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { findLastBefore } from '../../../../hub/server/entries/line-filter';
import type { LogLine } from '../../../../hub/store/log-reader';
import { entry, publish } from '../../../support/entries';
import { scaled } from '../../../support/scale';
import type { InLab } from './engine-conformance';

const ENTRIES = 150;

async function fill(engine: LogEngine, count: number, from = 0): Promise<void> {
  const commands = Array.from({ length: count }, (_, i) => {
    const id = `r-${from + i}`;
    return publish(entry(id, { content: `Title of ${id}\n\n${'word '.repeat((i * 7) % 90)}end` }));
  });
  await Promise.all(commands.map((command) => engine.propose(command)));
}

const textOf = (lines: readonly LogLine[]): string[] => lines.map(({ bytes }) => Buffer.from(bytes).toString('utf8'));

export function readCases(inLab: InLab): void {
  it(
    'reads at least one whole line after any sequence, in order, up to roughly the requested size',
    inLab(async (_lab, opened) => {
      await fill(opened, ENTRIES);
      const all = await opened.readAfter(0, Infinity);
      assert.deepEqual(
        all.map(({ sequence }) => sequence),
        Array.from({ length: ENTRIES }, (_, i) => i + 1),
      );
      const asked = fc.property(fc.nat(ENTRIES + 5), fc.nat(20_000), async (after, bytes) => {
        const page = await opened.readAfter(after, bytes);
        assert.deepEqual(textOf(page), textOf(all.slice(after, after + page.length)));
        assert.equal(page.length > 0, after < ENTRIES);
        const size = page.reduce((sum, line) => sum + line.bytes.length, 0);
        assert.ok(page.length <= 1 || size <= bytes, `${size} bytes for ${bytes}`);
      });
      await fc.assert(asked, { numRuns: scaled(150, 2000) });
      await opened.close();
    }),
  );

  it(
    'reads scattered lines by sequence number, and skips those that the log lacks',
    inLab(async (_lab, opened) => {
      await fill(opened, ENTRIES);
      const all = await opened.readAfter(0, Infinity);
      for (const sequences of [[], [0, 1, 2, 64, 65, 130, ENTRIES, ENTRIES + 1, 999_999_999_999_999]]) {
        const expected = all.filter(({ sequence }) => sequences.includes(sequence));
        assert.deepEqual(textOf(await opened.readLines(sequences)), textOf(expected));
      }
      await opened.close();
    }),
  );

  it(
    'returns each line with a sequence, type and digest that match its bytes',
    inLab(async (_lab, opened) => {
      const types = ['decision', 'learning', 'convention', 'task'] as const;
      await opened.propose(publish(...types.map((type) => entry(`y-${type}`, { type }))));
      for (const { sequence, type, digest, bytes } of await opened.readAfter(0, Infinity)) {
        const line = JSON.parse(Buffer.from(bytes).toString('utf8')) as Record<string, unknown>;
        assert.deepEqual([line['sequence'], line['type'], line['digest']], [sequence, type, digest]);
      }
      await opened.close();
    }),
  );

  it(
    'recognizes only cursors from its own history',
    inLab(async (lab, opened) => {
      const empty = { sequence: 0, digest: computeEmptyLogDigest(opened.hubId, sha256) };
      assert.deepEqual(opened.head(), empty);
      await fill(opened, 20);
      const lines = await opened.readAfter(0, Infinity);
      await opened.close();
      const again = await lab.open();
      const cursors = [empty, ...lines.map(({ sequence, digest }) => ({ sequence, digest }))];
      for (const cursor of cursors) assert.equal(await again.hasCursor(cursor), true, String(cursor.sequence));
      const foreign = computeEmptyLogDigest('00000000-0000-4000-8000-000000000000', sha256);
      for (const { sequence } of cursors) assert.equal(await again.hasCursor({ sequence, digest: foreign }), false);
      const ahead = { sequence: 21, digest: cursors.at(-1)?.digest ?? '' };
      assert.equal(await again.hasCursor(ahead), false);
      await again.close();
    }),
  );

  it(
    'finds the first entry after a given time',
    inLab(async (_lab, opened) => {
      for (let from = 0; from < 12; from += 3) await fill(opened, 3, from);
      const lines = await opened.readAfter(0, Infinity);
      const times = textOf(lines).map((line) => (JSON.parse(line) as { received_at: string }).received_at);
      for (const time of [...times, '2000-01-01T00:00:00Z', '2999-01-01T00:00:00Z']) {
        const last = times.findLastIndex((receivedAt) => Date.parse(receivedAt) < Date.parse(time));
        assert.equal((await findLastBefore(opened, time))?.digest, lines[last]?.digest, time);
      }
      await opened.close();
    }),
  );

  it(
    'notifies listeners of each commit once, in order and byte for byte, and never of unstored entries',
    inLab(async (_lab, opened) => {
      const heard: LogLine[] = [];
      opened.onCommit((lines) => heard.push(...lines));
      await fill(opened, 40);
      // A duplicate and a conflict.
      await opened.propose(publish(entry('r-3', { content: 'another' }), entry('r-41'), entry('r-41')));
      const log = await opened.readAfter(0, Infinity);
      await opened.close();
      assert.equal(log.length, 41);
      assert.deepEqual(textOf(heard), textOf(log));
      assert.deepEqual(
        heard.map(({ sequence, digest }) => [sequence, digest]),
        log.map(({ sequence, digest }) => [sequence, digest]),
      );
    }),
  );

  it(
    'stops notifying a listener after it unsubscribes',
    inLab(async (_lab, opened) => {
      let heard = 0;
      const stop = opened.onCommit((lines) => (heard += lines.length));
      await fill(opened, 5);
      stop();
      const before = heard;
      await fill(opened, 5, 5);
      await opened.close();
      assert.equal(heard, before);
    }),
  );
}
