/** A hide covers an entry's later versions, and an unhide releases only the newest of them. */

import assert from 'node:assert/strict';
import type { StampedEntry } from '../../../../core/model/entry/entry';
import type { MarkRequest } from '../../../../core/model/protocol/requests';
import { appendMark } from '../../../../hub/engine/erase-notes';
import { HiddenEntries } from '../../../../hub/engine/hidden-entries';
import { hideLaterVersions, markArrivedEntries } from '../../../../hub/engine/later-versions';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { LogSummary } from '../../../../hub/engine/log-summary';
import { markEntries, OPERATOR } from '../../../../hub/engine/mark-entries';
import type { Identity } from '../../../../hub/server/common/authenticator';
import { listHideNotices } from '../../../../hub/server/entries/hide-reports';
import { diskWith, openOn } from '../../../fault-injection/simulation/stopped-stores';
import { entry, publish } from '../../../support/entries';

const DOOR = { origin: 'alpha', id: 'v1' };
const version = (number: number, client = 'ada@laptop'): StampedEntry =>
  entry(`v${number}`, { client, ...(number > 1 && { supersedes: `v${number - 1}` }) });

describe('a hide', () => {
  let engine: LogEngine;
  let hiddenEntries: HiddenEntries;

  const mark = (kind: MarkRequest['mark'], of: MarkRequest['of'] = DOOR, all_versions = false) =>
    markEntries(engine, hiddenEntries, { mark: kind, reason: '', of, all_versions }, OPERATOR);

  async function share(...versions: StampedEntry[]): Promise<void> {
    await hideLaterVersions(engine, hiddenEntries, versions);
    await engine.propose(publish(...versions));
  }

  /** Lists the entries that readers get, which must be the same after a restart. */
  async function listReadable(): Promise<string> {
    const lines = (await engine.readAfter(0, Infinity)).filter(({ type }) => type !== 'mark');
    const [running, restarted] = [hiddenEntries, await HiddenEntries.follow(engine)].map(({ sequences }) =>
      lines.filter(({ sequence }) => !sequences.has(sequence)).map(({ id }) => id),
    );
    assert.deepEqual(restarted, running);
    return running?.join(' ') ?? '';
  }

  beforeEach(async () => {
    engine = await openOn(diskWith(new Map()));
    hiddenEntries = await HiddenEntries.follow(engine);
    await share(version(1), version(2));
  });
  afterEach(() => engine.close());

  it('ends for all versions if none came after it', async () => {
    await mark('hidden');
    assert.equal(await listReadable(), '');
    assert.equal((await mark('shown')).still_hidden, undefined);
    await share(version(3));
    assert.equal(await listReadable(), 'v1 v2 v3');
  });

  it('covers later versions in any order, of which only the newest is released', async () => {
    await mark('hidden');
    await share(version(4), version(3));
    assert.equal(await listReadable(), '');

    for (let count = 0; count < 2; count++) assert.equal((await mark('shown')).still_hidden, 3);
    await share(version(5));
    assert.equal(await listReadable(), 'v4 v5');
    await mark('hidden');
    await mark('shown');
    assert.equal(await listReadable(), 'v4 v5');
    await mark('shown', DOOR, true);
    assert.equal(await listReadable(), 'v1 v2 v4 v3 v5');
  });

  it('covers a version that a node accepted before it had seen the hide', async () => {
    await mark('hidden');
    await engine.propose(publish(version(3), version(4)));
    assert.ok(hiddenEntries.keys.has('alpha/v3') && hiddenEntries.keys.has('alpha/v4'));
    await engine.propose(publish(entry('other')));
    assert.equal(await listReadable(), 'other');
    await markArrivedEntries(engine, hiddenEntries);
    await mark('shown');
    assert.equal(await listReadable(), 'v4 other');
  });

  it('outlasts a retraction, but not an unhide after it', async () => {
    await share(entry('gate'));
    const gate = { origin: 'alpha', id: 'gate' };
    for (const of of [DOOR, gate]) for (const kind of ['hidden', 'redacted'] as const) await mark(kind, of);
    await mark('shown', gate);
    await share(version(3), entry('gate-2', { supersedes: 'gate' }));
    assert.equal(await listReadable(), 'gate-2');
  });

  it("of a user's versions covers a teammate's edits of them", async () => {
    await share(version(3, 'bob@laptop'), version(4));
    await mark('hidden', { person: 'bob' });
    assert.equal(await listReadable(), 'v1 v2');
    await mark('shown', { person: 'bob' });
    assert.equal(await listReadable(), 'v1 v2 v3 v4');
  });

  it('whose mark lacks `parents` leaves the correction that readers got, and covers a new edit', async () => {
    const stored = { kind: 'hidden', origin: 'alpha', type: version(1).type, ids: ['v1', 'v2'] } as const;
    await appendMark(engine, { origin: 'alpha', client: 'operator', content: 'hidden', mark: stored });
    const context = { engine, hiddenEntries, summary: new LogSummary(engine) };
    const ada = { kind: 'client', project: 'alpha', client: 'ada@laptop' } as Identity;
    assert.equal((await listHideNotices(context, ada)).length, 1);
    await engine.propose(publish(version(3)));
    assert.deepEqual(await listHideNotices(context, ada), []);
    await share(version(3), version(4), entry('stale', { supersedes: 'v2' }));
    assert.equal(await listReadable(), 'v3 v4');
  });
});
