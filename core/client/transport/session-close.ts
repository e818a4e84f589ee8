/** Why a session with a hub has ended, from everything that is known when its socket closes. */
import type { WebSocket } from 'ws';
import { ERROR_CODE_INFO, HubError, WIRE_CODES, type WireCode } from '../../base/errors';
import { escapeLine } from '../../entry/untrusted-text';
import { HEARTBEAT_TIMEOUT_MS } from '../../base/limits';

/** Private close codes identify our error codes; where several share one, the first in the table counts. */
function codeOfClose(close: number): WireCode | undefined {
  if (close < 4000) return close === 1001 ? 'going_away' : undefined;
  return WIRE_CODES.find((code) => ERROR_CODE_INFO[code].close === close);
}

/** @param close the WebSocket close code; 1006 = the connection broke without a close frame */
export function createCloseError(address: string, close: number, reason: string): HubError {
  const code = codeOfClose(close);
  const said = reason === '' ? '' : `: ${escapeLine(reason)}`;
  if (code === 'unauthenticated') {
    const next = 'Register again: ctx connection register.';
    return new HubError(code, `The hub at ${address} no longer accepts this token${said}. ${next}`);
  }
  if (code !== undefined) return new HubError(code, `The hub at ${address} ended the session${said}.`);
  return new HubError('unreachable', `The connection to the hub at ${address} broke (${close}${said}).`);
}

/** Checks per heartbeat interval. They determine how precisely silence is measured. */
const CHECKS = 3;

/** A sign of life: bytes read from the underlying socket, which also increase in the middle of a large frame. */
const bytesRead = (ws: WebSocket): number =>
  (ws as unknown as { _socket?: { bytesRead: number } | null })._socket?.bytesRead ?? 0;

/** @param intervalMs how often the hub pings @param isHeld whether this side caused the silence @returns ends it */
export function watchHubHeartbeat(
  ws: WebSocket,
  intervalMs: number,
  isHeld: () => boolean,
  onSilence: (silentMs: number) => void,
): () => void {
  const limitMs = Math.min(2 * intervalMs, HEARTBEAT_TIMEOUT_MS);
  const checkMs = Math.max(1, Math.floor(limitMs / (2 * CHECKS)));
  let seen = bytesRead(ws);
  let heardAt = performance.now();
  const timer = setInterval(() => {
    const now = bytesRead(ws);
    if (now !== seen || isHeld()) {
      seen = now;
      heardAt = performance.now();
      return;
    }
    const silentMs = performance.now() - heardAt;
    // The next check would come too late. Timers are not exact, so half an interval decides which check this is.
    if (silentMs + 1.5 * checkMs > limitMs) onSilence(Math.round(silentMs));
    else if (silentMs >= limitMs / 2) ws.ping();
  }, checkMs).unref();
  return () => clearInterval(timer);
}
