/** A log, together with what its marks withhold and how its versions are linked. */

import { linkVersions } from '../store/quarantined-versions';
import { HiddenEntries } from './hidden-entries';
import { markArrivedEntries } from './later-versions';
import type { LogEngine } from './log-engine';
import { LogSummary } from './log-summary';
import { WithheldBodies } from './withheld-bodies';

export interface MarkedLog {
  readonly engine: LogEngine;
  readonly hiddenEntries: HiddenEntries;
  readonly summary: LogSummary;
}

/** All that the entrance needs to check a version. */
export interface GuardedLog extends MarkedLog {
  readonly withheldBodies: WithheldBodies;
}

/** For work on a stopped hub. A running hub has all of this in its context. */
export async function openMarkedLog(engine: LogEngine): Promise<GuardedLog> {
  const hiddenEntries = await HiddenEntries.follow(engine);
  // The next start looks for unmarked versions only at the end of the log.
  await markArrivedEntries(engine, hiddenEntries);
  const withheldBodies = new WithheldBodies(engine, hiddenEntries);
  return { engine, hiddenEntries, summary: new LogSummary(engine), withheldBodies };
}

/** Links the versions that the log may have lost to their neighbors, by entry key. Hides and the quarantine name them. */
export async function linkLostVersions(log: MarkedLog): Promise<ReadonlyMap<string, readonly string[]>> {
  const quarantined = await log.engine.readQuarantined?.();
  const lostVersions = [...(quarantined?.values() ?? [])].flat();
  return linkVersions([...log.hiddenEntries.hides.values(), ...lostVersions]);
}
