/**
 * A node logs enough detail about rejected connections for an operator to take action, but limits the volume of these
 * messages.
 */

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { RejectionLog } from '../../../../hub/monitoring/logger';

const MINUTE_MS = 60_000;

describe('rejected peers and requests', () => {
  let said: string[];
  let refusals: RejectionLog;

  beforeEach(() => {
    said = [];
    mock.timers.enable({ apis: ['setInterval'] });
    refusals = new RejectionLog(({ from, reason: why, count: times }) => said.push(`${from} ${why} ${times}`));
  });
  afterEach(() => {
    refusals.close();
    mock.timers.reset();
  });

  it('are logged immediately for each address and reason, then once a minute with a count', () => {
    for (let dial = 0; dial < 240; dial++) refusals.record('10.0.0.9', 'wrong secret');
    refusals.record('10.0.0.8', 'wrong secret');
    refusals.record('10.0.0.9', 'too long');
    assert.deepEqual(said.splice(0), ['10.0.0.9 wrong secret 1', '10.0.0.8 wrong secret 1', '10.0.0.9 too long 1']);
    mock.timers.tick(MINUTE_MS);
    assert.deepEqual(said.splice(0), ['10.0.0.9 wrong secret 239']);
    refusals.record('10.0.0.9', 'wrong secret');
    refusals.record('10.0.0.8', 'wrong secret');
    assert.deepEqual(said.splice(0), ['10.0.0.8 wrong secret 1'], 'one that had gone is new');
    refusals.close();
    assert.deepEqual(said, ['10.0.0.9 wrong secret 1'], 'nothing is left unsaid');
  });

  it('use bounded log space and memory for any number of addresses', () => {
    for (let host = 0; host < 5_000; host++) refusals.record(`fd00::${host.toString(16)}`, 'not understood');
    assert.equal(said.length, 65);
    assert.equal(said.at(-1), 'other addresses not understood 1');
    mock.timers.tick(MINUTE_MS);
    assert.equal(said.at(-1), 'other addresses not understood 4935');
    mock.timers.tick(MINUTE_MS);
    refusals.record('10.0.0.9', 'not understood');
    assert.equal(said.at(-1), '10.0.0.9 not understood 1');
  });
});
