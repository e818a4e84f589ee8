/**
 * Corrupts stopped stores, and checks that every change is reported and that corrupt data is never served (P6, P7,
 * FM-23, FM-26, FM-47).
 */

import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { HubError } from '../../../core/base/errors';
import type { LogEngine } from '../../../hub/engine/log-engine';
import { inspectDataDirectory } from '../../../hub/store/integrity/diagnose';
import { scaled } from '../../support/scale';
import { seeded } from '../../support/simulated-disk';
import { firstDifference, mutated, MUTATION_KINDS, type MutationKind } from './mutations';
import {
  checkRepair,
  diskWith,
  FILES,
  FOLDER,
  killedStore,
  linesOf,
  NO_BYTES,
  openOn,
  refusal,
  repairedStore,
  serveOnlyGood,
  stoppedStore,
  textOf,
  type Files,
} from './stopped-stores';

const MAX_MS = 600_000;
/** How often a mutation is also checked with `ctx hub verify`: N means one mutation in N. */
const VERIFY_EVERY = 8;
const OF_BYTES = MUTATION_KINDS.filter((kind) => kind !== 'json' && kind !== 'rechained');

/** Creates a separate random number generator for each mutation, so that any mutation can be reproduced on its own. */
const randomOf = (number: number): (() => number) => seeded(number * 2654435761);

/** Checks that the message gives the location of the first change or, for a truncation, the number of missing bytes. */
function checkNamed(message: string, before: Uint8Array, after: Uint8Array, kind: MutationKind): void {
  const told = /line (\d+) at byte (\d+): \S.*/.exec(message);
  const behind = /entries\.jsonl is behind meta\.json by \d+ entries \((\d+) bytes\)/.exec(message);
  if (told !== null) {
    const { line, offset } = firstDifference(before, after);
    assert.deepEqual([Number(told[1]), Number(told[2])], [line, offset]);
    assert.match(message, /ctx hub repair --quarantine/);
  } else if (behind !== null) assert.equal(Number(behind[1]), before.length - after.length);
  else {
    assert.equal(kind, 'rechained', `no place is named: ${message}`);
    assert.match(message, /different histories/);
  }
}

/** Whether two files are equivalent, ignoring unknown fields, field order, whitespace and a missing checksum. */
function sameMeaning(before: Uint8Array, after: Uint8Array): boolean {
  const [a, b] = [before, after].map((bytes): Record<string, unknown> => {
    try {
      return { ...(JSON.parse(textOf(bytes)) as Record<string, unknown>), checksum: undefined };
    } catch {
      return { text: textOf(bytes).trim() };
    }
  });
  return Object.entries(a ?? {}).every(([key, value]) => isDeepStrictEqual(value, b?.[key]));
}

describe('mutations of cleanly stopped stores', () => {
  let single: Files, small: Files, large: Files, long: Files, repaired: Files;
  before(async () => {
    single = await stoppedStore(1);
    small = await stoppedStore(14);
    large = await stoppedStore(40);
    // This store needs several blocks, because the hub verifies the last block at startup before trusting the
    // checkpoint.
    long = await stoppedStore(200);
    repaired = await repairedStore();
  });

  async function checkFound(files: Files, kind: MutationKind, number: number): Promise<void> {
    const before = files.get(FILES.entries) ?? NO_BYTES;
    const after = mutated(before, kind, randomOf(number));
    const disk = diskWith(new Map([...files, [FILES.entries, after]]));
    const refused = await refusal(disk);
    // Editors remove a file's final newline, so the hub restores it.
    if (Buffer.from(after).equals(before.subarray(0, -1))) {
      assert.deepEqual([refused, textOf(disk.peek(FILES.entries))], [undefined, textOf(before)]);
      return;
    }
    assert.equal(refused?.code, 'bad_data');
    checkNamed(refused.message, before, after, kind);
    assert.ok(Buffer.from(after).equals(disk.peek(FILES.entries) ?? NO_BYTES), 'the file was changed');
    if (number % VERIFY_EVERY === 0)
      assert.notDeepEqual((await inspectDataDirectory({ disk, folder: FOLDER })).problems, []);
  }

  const runs = scaled(150, 11_000);
  for (const kind of MUTATION_KINDS) {
    it(`${runs} × ${kind} in entries.jsonl: refuses to start, reports the location, and changes nothing`, async function () {
      this.timeout(MAX_MS);
      // The `rechained` mutation needs stores in which every line has a predecessor.
      const stores = kind === 'rechained' ? [small, large] : [single, small, large, repaired];
      for (let number = 0; number < runs; number++) {
        try {
          await checkFound(stores[number % stores.length] ?? small, kind, number);
        } catch (error) {
          throw new Error(`${kind} number ${number}: ${String(error)}`, { cause: error });
        }
      }
    });
  }

  const killed = scaled(150, 4_000);
  it(`${killed} × in the log of a killed hub: truncates and saves a torn tail, and rejects other corruption`, async function () {
    this.timeout(MAX_MS);
    const files = await killedStore(12);
    const lines = linesOf(files);
    const kinds = MUTATION_KINDS.filter((kind) => kind !== 'rechained');
    let started = 0;
    for (let number = 0; number < killed; number++) {
      const kind = kinds[number % kinds.length] ?? 'flip';
      const where = `${kind} number ${number}`;
      const before = files.get(FILES.entries) ?? NO_BYTES;
      const after = mutated(before, kind, randomOf(number));
      const disk = diskWith(new Map([...files, [FILES.entries, after]]));
      const refused = await refusal(disk);
      if (refused !== undefined) {
        checkNamed(refused.message, before, after, kind);
        continue;
      }
      started++;
      const kept = linesOf(new Map([[FILES.entries, disk.peek(FILES.entries) ?? NO_BYTES]]));
      assert.deepEqual(kept, lines.slice(0, kept.length), `${where}: a prefix`);
      const cut = after.subarray(disk.peek(FILES.entries)?.length);
      const good = new Set(lines.slice(kept.length + 1));
      assert.ok(
        !textOf(cut)
          .split('\n')
          .some((line) => good.has(line)),
        `${where}: a good later line was cut`,
      );
      const partial = disk.files.find((name) => name.includes('partial-'));
      assert.equal(textOf(partial === undefined ? NO_BYTES : disk.peek(partial)), textOf(cut), `${where}: kept aside`);
    }
    assert.ok(started > killed / 50, `${started} started`);
  });

  const served = scaled(150, 4_000);
  it(`${served} × before a checkpoint: detects it at startup or while running, and never serves a changed line`, async function () {
    this.timeout(MAX_MS);
    const good = new Set(linesOf(long));
    let started = 0;
    for (let number = 0; number < served; number++) {
      const kind = MUTATION_KINDS[number % MUTATION_KINDS.length] ?? 'flip';
      const after = mutated(long.get(FILES.entries) ?? NO_BYTES, kind, randomOf(number));
      let opened: LogEngine;
      try {
        opened = await openOn(diskWith(new Map([...long, [FILES.entries, after]])), [], true);
      } catch (error) {
        assert.ok(error instanceof HubError && error.code === 'bad_data', `${kind} number ${number}: ${String(error)}`);
        continue;
      }
      started++;
      await serveOnlyGood(opened, good, `${kind} number ${number}`);
    }
    assert.ok(started > served / 20, `only ${started} starts believed the checkpoint`);
  });

  const others = scaled(150, 4_000);
  it(`${others} × in meta.json, hub.id, clients.json: fails or warns unless the change is cosmetic`, async function () {
    this.timeout(MAX_MS);
    for (let number = 0; number < others; number++) {
      const name = [FILES.meta, FILES.hubId, FILES.clients][number % 3] ?? '';
      const kind = OF_BYTES[Math.floor(number / 3) % OF_BYTES.length] ?? 'flip';
      const before = small.get(name) ?? NO_BYTES;
      const after = mutated(before, kind, randomOf(number));
      const warnings: string[] = [];
      try {
        await (await openOn(diskWith(new Map([...small, [name, after]])), warnings)).close();
      } catch (error) {
        if (!(error instanceof HubError)) throw error;
        assert.match(error.message, /meta\.json|hub\.id|clients\.json|entries\.jsonl/);
        continue;
      }
      const told = warnings.some((warning) => warning.includes(name));
      assert.ok(told || sameMeaning(before, after), `${name}, ${kind} number ${number}, was accepted without a word`);
    }
  });

  it(`${others} × in entries.index: loses no data, because the file is only a cache`, async function () {
    this.timeout(MAX_MS);
    const before = small.get(FILES.index) ?? NO_BYTES;
    assert.ok(before.length > 0, 'there is a checkpoint');
    for (let number = 0; number < others; number++) {
      const after = mutated(before, OF_BYTES[number % OF_BYTES.length] ?? 'flip', randomOf(number));
      const opened = await openOn(diskWith(new Map([...small, [FILES.index, after]])), [], true);
      assert.deepEqual(
        (await opened.readAfter(0, Infinity)).map(({ bytes }) => textOf(bytes)),
        linesOf(small),
      );
      assert.deepEqual(opened.alerts(), []);
      await opened.close();
    }
  });

  it('repair --quarantine removes a changed line that follows a lost one', async () => {
    const lines = linesOf(small);
    for (let lost = 0; lost < lines.length - 1; lost++) {
      const changedLine = lines[lost + 1]?.replace('Title', 'Other') ?? '';
      const damaged = Buffer.from(`${lines.toSpliced(lost, 2, changedLine).join('\n')}\n`);
      await checkRepair(small, damaged, `without line ${lost + 1}`);
    }
  });

  const repairs = scaled(150, 4_000);
  it(`${repairs} × repair --quarantine: the hub starts, no bytes are dropped, and every gap is recorded`, async function () {
    this.timeout(MAX_MS);
    const kinds = MUTATION_KINDS.filter((kind) => kind !== 'rechained');
    for (let number = 0; number < repairs; number++) {
      const kind = kinds[number % kinds.length] ?? 'flip';
      const files = number % 20 < 10 ? small : large;
      const damaged = mutated(files.get(FILES.entries) ?? NO_BYTES, kind, randomOf(number));
      await checkRepair(files, damaged, `${kind} number ${number}`);
    }
  });
});
