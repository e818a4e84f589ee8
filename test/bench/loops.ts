/**
 * Closed-loop load generators shared by all contenders. Each generator waits for a response before sending its next
 * request.
 */

import { within } from './children';
import type { Sample } from './rounds';

const SLICE_DEADLINE_MS = 30_000;

/** Publishes one entry; resolves when the server has acknowledged it. */
export type PublishOne = () => Promise<unknown>;

/**
 * Keeps `inFlight` publish requests pending for one time slice. Requests that are still pending when the slice ends are
 * awaited and counted.
 */
export async function publishLoop(publish: PublishOne, inFlight: number, sliceMs: number): Promise<Sample> {
  const began = performance.now();
  const end = began + sliceMs;
  let count = 0;
  const lane = async (): Promise<void> => {
    while (performance.now() < end) {
      await publish();
      count += 1;
    }
  };
  await within('a publishing slice', SLICE_DEADLINE_MS, Promise.all(Array.from({ length: inFlight }, lane)));
  return { count, seconds: (performance.now() - began) / 1000 };
}

const WARM_IN_FLIGHT = 64;
const WARM_MS = 2_000;

/** Warms up a contender before measuring, because users rarely hit a server that has just started. */
export async function warmUp(publish: PublishOne): Promise<void> {
  await publishLoop(publish, WARM_IN_FLIGHT, WARM_MS);
}

/** A server that delivers entries to many listeners. */
export interface FanOut {
  readonly listeners: number;
  /**
   * Sends a burst of entries. Resolves when they are acknowledged, or immediately if the server doesn't send
   * acknowledgments.
   */
  readonly publish: (entries: number) => Promise<unknown>;
  /** Resolves when every listener has received this many entries in total. */
  readonly reached: (entries: number) => Promise<void>;
  /** Returns the CPU seconds that the server has used so far. */
  readonly cpuSeconds: () => number;
}

/**
 * Publishes bursts of `size` entries, waiting for each burst to be fully delivered. Measures deliveries per server CPU
 * second.
 */
export function burstSlices(fanOut: FanOut, size: number): (sliceMs: number) => Promise<Sample> {
  let sent = 0;
  return async (sliceMs) => {
    const end = performance.now() + sliceMs;
    const cpuBefore = fanOut.cpuSeconds();
    const sentBefore = sent;
    do {
      sent += size;
      await within('a burst', SLICE_DEADLINE_MS, Promise.all([fanOut.publish(size), fanOut.reached(sent)]));
    } while (performance.now() < end);
    return { count: (sent - sentBefore) * fanOut.listeners, seconds: fanOut.cpuSeconds() - cpuBefore };
  };
}

/**
 * Keeps `window` entries in flight. An entry is in flight until the slowest listener receives it. Measures entries per
 * wall-clock second.
 */
export function endToEndSlices(fanOut: FanOut, window: number): (sliceMs: number) => Promise<Sample> {
  let sent = 0;
  return async (sliceMs) => {
    const lane = async (): Promise<void> => {
      sent += 1;
      const mine = sent;
      await Promise.all([fanOut.publish(1), fanOut.reached(mine)]);
    };
    return publishLoop(lane, window, sliceMs);
  };
}
