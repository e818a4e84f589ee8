/** Conformance cases that check the results of publishing and the state of the log afterward. */

import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import { sha256 } from '../../../../core/machine/files/sha256';
import type { StoredMark, StampedEntry } from '../../../../core/model/entry/entry';
import { computeEmptyLogDigest } from '../../../../core/model/protocol/log-line';
import { admitVersions, storeVersions } from '../../../../hub/engine/entrance';
import { HiddenEntries } from '../../../../hub/engine/hidden-entries';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { LogSummary } from '../../../../hub/engine/log-summary';
import { markEntries, OPERATOR } from '../../../../hub/engine/mark-entries';
import { WithheldBodies } from '../../../../hub/engine/withheld-bodies';
import { ChainChecker } from '../../../../hub/store/integrity/hash-chain';
import { parseMark } from '../../../../hub/store/log-reader';
import { accepted, entry, publish } from '../../../support/entries';
import type { InLab } from './engine-conformance';
import { Recorder } from './recorder';

const PUBLISHERS = 16;
const EACH = 12;

type Told = readonly (readonly [kind: string, sequenceOrCode: number | string])[];

/** Publishes through an entrance that knows no marks, as if they had all been committed after its check. */
async function told(engine: LogEngine, ...entries: readonly StampedEntry[]): Promise<Told> {
  const hiddenEntries = new HiddenEntries();
  const withheldBodies = new WithheldBodies(engine, hiddenEntries);
  const log = { engine, hiddenEntries, summary: new LogSummary(engine), withheldBodies };
  const admission = await admitVersions(log, entries, { stamp: accepted });
  return (await storeVersions(engine, admission)).map((outcome) =>
    outcome.kind === 'refused' ? [outcome.kind, outcome.error.code] : [outcome.kind, outcome.sequence],
  );
}

async function sameIdAgain(opened: LogEngine): Promise<void> {
  const first = entry('e-1', { content: 'The first' });
  assert.deepEqual(await told(opened, first, first), [
    ['stored', 1],
    ['duplicate', 1],
  ]);
  // The second request has a different timestamp, metadata and client, but the hub keeps the original values.
  const again = entry('e-1', { content: 'The first', client: 'bob@server', timestamp: '2027-01-01T00:00:00Z' });
  assert.deepEqual(await told(opened, entry('e-2'), again), [
    ['stored', 2],
    ['duplicate', 1],
  ]);
  for (const other of [{ content: 'The second' }, { type: 'task' }, { supersedes: 'e-9' }] as const) {
    const conflicting = entry('e-1', { content: 'The first', ...other });
    assert.deepEqual(await told(opened, conflicting), [['refused', 'id_conflict']], JSON.stringify(other));
  }
  const result = await opened.propose(publish(entry('e-1', { content: 'The second' })));
  const [refused] = result.kind === 'published' ? result.entries : [];
  assert.ok(refused?.kind === 'refused');
  assert.doesNotMatch(refused.error.message, /The first|alpha|ada/, 'a conflict reveals nothing');
}

async function mark(
  engine: LogEngine,
  kind: StoredMark['kind'],
  ...ids: readonly string[]
): Promise<string | undefined> {
  const { origin, client, timestamp, type } = entry('');
  const about = { kind, origin, type, ids };
  const stamped = { id: `${kind}-${ids.join('-')}`, content: 'Why', origin, client, timestamp, mark: about };
  const result = await engine.propose({ kind: 'mark', mark: stamped });
  return result.kind === 'refused' ? result.error.code : result.kind;
}

export function appendCases(inLab: InLab): void {
  it(
    'keeps the branch of a draft',
    inLab(async (_, opened) => {
      assert.deepEqual(await told(opened, entry('e-1', { meta: { draft: 'try-air' } })), [['stored', 1]]);
      const [line] = await opened.readAfter(0, Infinity);
      assert.match(Buffer.from(line?.bytes ?? []).toString(), /"meta":\{"draft":"try-air"\}/);
    }),
  );

  it(
    'stores a repeated flag only if the entry changed in between',
    inLab(async (_, opened) => {
      const { origin, type } = entry('');
      const flag = async (): Promise<number> => {
        await markEntries(
          opened,
          new HiddenEntries(),
          { mark: 'wrong', reason: 'Why', of: { origin, type, id: 'e-1' } },
          OPERATOR,
        );
        return opened.head().sequence;
      };
      await told(opened, entry('e-1'));
      assert.deepEqual([await flag(), await flag()], [2, 2]);
      await told(opened, entry('e-2', { supersedes: 'e-1' }));
      assert.deepEqual([await flag(), await flag()], [4, 4]);
    }),
  );

  it(
    'blanks a note with its entry or by itself, and keeps the flag of an entry that stays',
    inLab(async (lab, opened) => {
      const { origin, type } = entry('');
      const send = (kind: StoredMark['kind'], id: string, reason = '') =>
        markEntries(opened, new HiddenEntries(), { mark: kind, reason, of: { origin, type, id } }, OPERATOR);
      await told(opened, entry('e-1'), entry('e-2'));
      for (const id of ['e-1', 'e-2']) await send('wrong', id, `Secret "quoted" \u{1F600} on ${id}`);
      assert.equal((await send('redacted', 'e-1')).notes, 1);
      assert.equal((await send('redacted', '#4')).notes, 1);
      const marks = (await opened.marks()).map(parseMark).slice(-2);
      assert.deepEqual(
        marks.map(({ kind, ids, sequences, restates }) => [kind, ids, sequences, restates?.sequence]),
        [
          ['wrong', ['e-2'], [2], 4],
          ['redacted', [], [4], undefined],
        ],
      );
      await opened.close();
      const logs = await lab.logs();
      assert.notEqual(logs.length, 0);
      for (const { lines } of logs) assert.doesNotMatch(lines.map(({ text }) => text).join(), /Secret/);
    }),
  );

  it(
    'blanks redacted content everywhere, immediately and after a restart, and keeps its ID reserved (T16)',
    inLab(async (lab, opened) => {
      const secret = entry('e-2', { content: 'Secret "quoted" \\u{1F600}' });
      await told(opened, entry('e-1'), secret, entry('e-3'));
      assert.equal(await mark(opened, 'redacted', 'e-9'), 'invalid');
      assert.equal(await mark(opened, 'redacted', 'e-2'), 'marked');
      assert.equal(await mark(opened, 'redacted', 'e-2'), 'marked', 'the same mark again is not written twice');
      assert.equal(await mark(opened, 'hidden', 'e-1', 'e-3'), 'marked');
      const texts = async (engine: LogEngine): Promise<string> =>
        (await engine.readAfter(0, Infinity)).map(({ bytes }) => Buffer.from(bytes).toString('utf8')).join('\n');
      assert.doesNotMatch(await texts(opened), /Secret/);
      await opened.close();
      const again = await lab.open();
      assert.doesNotMatch(await texts(again), /Secret/);
      assert.deepEqual(
        (await again.marks()).map(({ sequence }) => sequence),
        [4, 5],
      );
      assert.deepEqual(await told(again, secret, entry('e-4')), [
        ['duplicate', 2],
        ['stored', 6],
      ]);
      await again.close();
      for (const { node, lines } of await lab.logs()) {
        const checker = new ChainChecker({ sequence: 0, digest: computeEmptyLogDigest(again.hubId, sha256) }, []);
        for (const { text } of lines) {
          const bytes = Buffer.from(text);
          assert.equal(typeof checker.check(bytes, 0, bytes.length), 'object', `${node}: ${text}`);
          assert.doesNotMatch(text, /Secret/);
        }
      }
    }),
  );

  it(
    'refuses the edits that an erasure has overtaken, and stores a correction',
    inLab(async (_, opened) => {
      await told(opened, entry('e-1'));
      assert.equal(await mark(opened, 'redacted', 'e-1'), 'marked');
      const edits = [entry('e-2', { supersedes: 'e-1' }), entry('e-3', { supersedes: 'e-2' })];
      const correction = entry('e-4', { supersedes: 'e-1', timestamp: '2099-01-01T00:00:00Z' });
      assert.deepEqual(await told(opened, ...edits, correction), [
        ['refused', 'invalid'],
        ['refused', 'invalid'],
        ['stored', 3],
      ]);
    }),
  );

  it(
    'scopes IDs to a project, so another project can publish the same ID (T14)',
    inLab(async (lab, opened) => {
      const first = entry('e-1');
      const other = entry('e-1', { origin: 'beta', content: 'Of another project' });
      assert.deepEqual(await told(opened, first, other), [
        ['stored', 1],
        ['stored', 2],
      ]);
      await opened.close();
      const again = await lab.open();
      assert.deepEqual(await told(again, other, first), [
        ['duplicate', 2],
        ['duplicate', 1],
      ]);
      await again.close();
    }),
  );

  it(
    'assigns consecutive sequence numbers and returns results in entry order',
    inLab(async (lab, opened) => {
      assert.equal(opened.head().sequence, 0);
      assert.deepEqual(await told(opened, entry('e-1')), [['stored', 1]]);
      assert.deepEqual(await told(opened, entry('e-2'), entry('e-3')), [
        ['stored', 2],
        ['stored', 3],
      ]);
      assert.equal(opened.head().sequence, 3);
      assert.deepEqual([opened.status().role, opened.status().writeFailure], ['leader', undefined]);
      await opened.close();
      for (const { lines } of await lab.logs())
        assert.deepEqual(
          lines.map(({ id }) => id),
          ['e-1', 'e-2', 'e-3'],
        );
    }),
  );

  it(
    'reports a repeated ID as a duplicate or a conflict: in the same command, later, and after a restart',
    inLab(async (lab, opened) => {
      await sameIdAgain(opened);
      await opened.close();
      const again = await lab.open();
      assert.deepEqual(await told(again, entry('e-1', { content: 'The first' })), [['duplicate', 1]]);
      assert.deepEqual(await told(again, entry('e-1', { content: 'Other' })), [['refused', 'id_conflict']]);
      assert.deepEqual(await told(again, entry('e-3')), [['stored', 3]]);
      await again.close();
    }),
  );

  it(
    'rejects only the invalid entry, without using up a sequence number',
    inLab(async (lab, opened) => {
      const answers = await told(
        opened,
        entry('a'),
        entry('b', { content: 'trailing \n' }),
        entry('bad id'),
        entry('c'),
      );
      assert.deepEqual(answers, [
        ['stored', 1],
        ['refused', 'invalid'],
        ['refused', 'invalid'],
        ['stored', 2],
      ]);
      assert.deepEqual(await told(opened, entry('d', { content: '' })), [['refused', 'invalid']]);
      assert.deepEqual(await told(opened, entry('b')), [['stored', 3]], 'a refused id is free');
      await opened.close();
      for (const { lines } of await lab.logs())
        assert.deepEqual(
          lines.map(({ id }) => id),
          ['a', 'c', 'b'],
        );
    }),
  );

  it(
    `stores each ID once and notifies all listeners in the same order when ${PUBLISHERS} publishers race in pairs`,
    inLab(async (lab, opened) => {
      const recorder = new Recorder();
      recorder.listen(opened, 'early');
      const one = async (publisher: number): Promise<void> => {
        for (let i = 0; i < EACH; i++) {
          // Pairs of neighboring publishers use the same IDs. The number of entries per command varies.
          const ids = Array.from({ length: 1 + (i % 3) }, (_, n) => `p-${publisher >> 1}-${i}-${n}`);
          await recorder.publish(opened, `publisher-${publisher}`, ...ids);
        }
      };
      await Promise.all(Array.from({ length: PUBLISHERS }, (_, publisher) => one(publisher)));
      await recorder.replay(opened, 'late', 3000);
      assert.equal(recorder.acknowledged, PUBLISHERS * EACH * 2, 'every publish was acknowledged');
      await opened.close();
      recorder.check(await lab.logs());
    }),
  );

  it(
    'completes up to 1,000 commands from one event loop turn in order',
    inLab(async (lab, opened) => {
      const answers = await Promise.all(Array.from({ length: 1000 }, (_, i) => told(opened, entry(`t-${i}`))));
      assert.deepEqual(
        answers,
        Array.from({ length: 1000 }, (_, i) => [['stored', i + 1]]),
      );
      await opened.close();
      for (const { lines } of await lab.logs()) assert.equal(lines.length, 1000);
    }),
  );

  it(
    'round-trips 1 MiB content and characters that JSON escapes',
    inLab(async (lab, opened) => {
      const contents = ['x'.repeat(1024 * 1024), `a${'\u0001'.repeat(100_000)}b`, 'Quotes " \\ \u{1F600}\n\n\ttab'];
      for (const [i, content] of contents.entries()) {
        assert.deepEqual(await told(opened, entry(`c-${i}`, { content })), [['stored', i + 1]]);
      }
      await opened.close();
      const again = await lab.open();
      for (const [i, content] of contents.entries()) {
        const [line] = await again.readAfter(i, 1);
        const stored = JSON.parse(Buffer.from(line?.bytes ?? []).toString('utf8')) as { content: string };
        assert.ok(stored.content === content, `content ${i}`);
        assert.deepEqual(await told(again, entry(`c-${i}`, { content })), [['duplicate', i + 1]]);
      }
      await again.close();
    }),
  );

  it(
    'chains every line to the previous one, starting from the hub ID, with batches that never overlap',
    inLab(async (lab, opened) => {
      const bursts = [1, 5, 2, 9];
      let next = 0;
      for (const burst of bursts) {
        await Promise.all(
          Array.from({ length: burst }, () => told(opened, entry(`d-${next++}`), entry(`d-${next++}`))),
        );
      }
      const empty = { sequence: 0, digest: computeEmptyLogDigest(opened.hubId, sha256) };
      const { sequence, digest } = opened.head();
      await opened.close();
      for (const { node, lines } of await lab.logs()) {
        const checker = new ChainChecker(empty, []);
        let batch = 0;
        for (const { text, sequence: at } of lines) {
          const bytes = Buffer.from(text);
          assert.equal(typeof checker.check(bytes, 0, bytes.length), 'object', `${node}: line ${at}`);
          const first = parseInt(checker.head.digest, 10);
          assert.ok(first === batch || (first === at && first > batch), `${node}: the batch of line ${at}`);
          batch = first;
        }
        assert.deepEqual(checker.head, { sequence, digest });
      }
    }),
  );

  it(
    'finishes in-flight commands on shutdown, then rejects new ones with going_away and no effect',
    inLab(async (lab, opened) => {
      const recorder = new Recorder();
      const under = Array.from({ length: 20 }, (_, i) => recorder.publish(opened, 'ada@laptop', `s-${i}`));
      const closing = opened.close();
      const refusal = await opened.propose(publish(entry('late'))).catch((error: unknown) => error);
      assert.ok(refusal instanceof HubError);
      assert.deepEqual([refusal.code, refusal.outcome], ['going_away', 'refused']);
      await Promise.all([...under, closing, opened.close()]);
      assert.equal(recorder.acknowledged, 20);
      recorder.check(await lab.logs());
      const again = await lab.open();
      assert.equal(again.head().sequence, 20);
      await again.close();
    }),
  );
}
