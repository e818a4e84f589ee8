/** Converts a WebSocket close event into an error, and detects when a hub stops responding. */

import type { WebSocket } from 'ws';
import { ERROR_CODE_INFO, HubError, WIRE_CODES, type WireCode } from '../../base/errors';
import { HEARTBEAT_TIMEOUT_MS } from '../../base/limits';
import { escapeLine } from '../../model/entry/untrusted-text';
import { STEP_ADVICE } from './connect';

/**
 * Maps an application-specific WebSocket close code to an error code. If several errors share a close code, the first
 * one in the table is used.
 */
function toWireCode(closeCode: number): WireCode | undefined {
  if (closeCode < 4000) return closeCode === 1001 ? 'going_away' : undefined;
  return WIRE_CODES.find((code) => ERROR_CODE_INFO[code].close === closeCode);
}

/** @param closeCode the WebSocket close code, where 1006 means that the connection dropped without a close frame */
export function createCloseError(address: string, closeCode: number, reason: string): HubError {
  const code = toWireCode(closeCode);
  const reasonSuffix = reason === '' ? '' : `: ${escapeLine(reason)}`;
  if (code === 'unauthenticated') {
    return new HubError(
      code,
      `The hub at ${address} no longer accepts this token${reasonSuffix.replace(/\.$/, '')}. ${STEP_ADVICE.auth}`,
    );
  }
  if (code !== undefined) return new HubError(code, `The hub at ${address} closed the session${reasonSuffix}.`);
  return new HubError('unreachable', `The connection to the hub at ${address} was lost (${closeCode}${reasonSuffix}).`);
}

/** The number of checks per heartbeat interval, which determines how precisely a timeout is detected. */
const CHECKS_PER_INTERVAL = 3;

/**
 * Returns the number of bytes read from the underlying socket. The count shows activity even while a large frame is
 * still arriving.
 */
const getBytesRead = (ws: WebSocket): number =>
  (ws as unknown as { _socket?: { bytesRead: number } | null })._socket?.bytesRead ?? 0;

/**
 * Calls `onSilence` when the hub stops responding.
 * @param intervalMs the hub's ping interval
 * @param isPaused whether this side has paused the socket
 * @returns a function that stops watching
 */
export function watchHubHeartbeat(
  ws: WebSocket,
  intervalMs: number,
  isPaused: () => boolean,
  onSilence: (silentMs: number) => void,
): () => void {
  const timeoutMs = Math.min(2 * intervalMs, HEARTBEAT_TIMEOUT_MS);
  const checkIntervalMs = Math.max(1, Math.floor(timeoutMs / (2 * CHECKS_PER_INTERVAL)));
  let previousBytes = getBytesRead(ws);
  let lastActivityMs = performance.now();
  const timer = setInterval(() => {
    const currentBytes = getBytesRead(ws);
    if (currentBytes !== previousBytes || isPaused()) {
      previousBytes = currentBytes;
      lastActivityMs = performance.now();
      return;
    }
    const silentMs = performance.now() - lastActivityMs;
    // Time out now if the next check would be too late. The extra half interval allows for timer jitter.
    if (silentMs + 1.5 * checkIntervalMs > timeoutMs) onSilence(Math.round(silentMs));
    else if (silentMs >= timeoutMs / 2) ws.ping();
  }, checkIntervalMs).unref();
  return () => clearInterval(timer);
}
