/** A log, together with what its marks withhold and how its versions are linked. */

import { HiddenEntries } from './hidden-entries';
import type { LogEngine } from './log-engine';
import { LogSummary } from './log-summary';

export interface MarkedLog {
  readonly engine: LogEngine;
  readonly hiddenEntries: HiddenEntries;
  readonly summary: LogSummary;
}

/** For work on a stopped hub. A running hub has all three in its context. */
export async function openMarkedLog(engine: LogEngine): Promise<MarkedLog> {
  return { engine, hiddenEntries: await HiddenEntries.follow(engine), summary: new LogSummary(engine) };
}
