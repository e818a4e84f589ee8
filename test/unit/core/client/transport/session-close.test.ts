import assert from 'node:assert/strict';
import { mock } from 'node:test';
import type { WebSocket } from 'ws';
import { watchHubHeartbeat } from '../../../../../core/client/transport/session-close';

const SECOND = 1_000;

describe('heartbeat timeout for a hub that pings every 15 s', () => {
  let now: number;
  let reported: number | undefined;
  let end: () => void;
  const socket = { bytesRead: 1 };

  beforeEach(() => {
    now = 0;
    reported = undefined;
    mock.timers.enable({ apis: ['setInterval'] });
    mock.method(performance, 'now', () => now);
    const ws = { _socket: socket, ping: () => undefined } as unknown as WebSocket;
    end = watchHubHeartbeat(
      ws,
      15 * SECOND,
      () => false,
      () => (reported ??= now),
    );
  });
  afterEach(() => {
    end();
    mock.timers.reset();
    mock.restoreAll();
  });

  /**
   * Advances the clock by 5 s.
   * @param late how late the check runs
   */
  function check(late: number): void {
    now = Math.floor(now / (5 * SECOND) + 1) * 5 * SECOND + late;
    mock.timers.tick(5 * SECOND);
  }

  it('closes a silent session within 30 s, even if the timer is imprecise', () => {
    socket.bytesRead++;
    check(9);
    for (let at = 0; at < 6; at++) check(2);
    assert.ok(reported !== undefined && reported <= 30 * SECOND + 9, `after ${reported} ms`);
  });

  it('keeps a session open if it receives data every 15 s', () => {
    for (let at = 0; at < 30; at++) {
      if (at % 3 === 0) socket.bytesRead++;
      check(at % 2);
    }
    assert.equal(reported, undefined);
  });
});
