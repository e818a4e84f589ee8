/**
 * Finds the versions that an erasure or a hide has missed, because the log had only later ones. That happens after a
 * repair, and after a restore if a teammate resends first. Only the entrance (`entrance.ts`) uses this module.
 */

import { entryKey, getPersonName } from '../../core/model/entry/entry';
import type { AcceptedEntry } from '../state/commands';
import { parseLineTail } from '../store/log-reader';
import { appendHideMarks, type Hide, type HideTarget } from './hides';
import { AUTOMATIC_HIDE } from './later-versions';
import type { MarkedLog } from './marked-log';

export interface LostVersions {
  /** The versions that an erasure would have erased. */
  readonly erased: Set<AcceptedEntry>;
  /** The versions that a hide would have hidden, each with that hide. */
  readonly hidden: Map<AcceptedEntry, Hide>;
}

/** A retraction erases only its author's versions, and a redaction all of them. */
async function wouldErase({ engine, hiddenEntries }: MarkedLog, laterKey: string, version: AcceptedEntry) {
  const eraser = hiddenEntries.findEraser(laterKey);
  if (eraser === undefined) return false;
  const { origin } = version;
  const line = await engine.find({ origin, id: laterKey.slice(origin.length + 1) });
  const isRetraction = line !== undefined && isSameUser(eraser, parseLineTail(line).client);
  return !isRetraction || isSameUser(eraser, version.client);
}

const isSameUser = (client: string, other: string): boolean => getPersonName(client) === getPersonName(other);

/** @throws HubError if the log can't be read */
export async function findLostVersions(log: MarkedLog, versions: readonly AcceptedEntry[]): Promise<LostVersions> {
  const { engine, hiddenEntries, summary } = log;
  const lostVersions: LostVersions = { erased: new Set(), hidden: new Map() };
  // A new version is written after the last mark, and so it doesn't wait for the summary to read the log.
  const oldVersions = versions.filter((version) => hiddenEntries.isMarkedSince(version.origin, version.timestamp));
  const batch = new Map(oldVersions.map((version) => [entryKey(version), version]));

  for (const [key, version] of batch) {
    // If the log lacks a version, only later ones link to it.
    if (!(await summary.isLinked(key)) || (await engine.find(version)) !== undefined) continue;
    const laterKeys = [...(await summary.findVersions(key))].filter((other) => other !== key);
    const hide = laterKeys.map((laterKey) => hiddenEntries.hides.get(laterKey)).find((other) => other?.isHidden);

    // The batch may also have the versions before this one. The set grows during the loop.
    const missedVersions = new Set([version]);
    for (const missed of missedVersions) {
      for (const laterKey of laterKeys) if (await wouldErase(log, laterKey, missed)) lostVersions.erased.add(missed);
      if (hide !== undefined) lostVersions.hidden.set(missed, hide);
      const previous = batch.get(entryKey({ origin: missed.origin, id: missed.supersedes ?? '' }));
      if (previous !== undefined && (await engine.find(previous)) === undefined) missedVersions.add(previous);
    }
  }
  return lostVersions;
}

/**
 * Hides the admitted versions that a hide has missed. Their marks precede them in the log.
 * @throws HubError
 */
export async function hideLostVersions(
  { engine, hiddenEntries }: MarkedLog,
  admitted: readonly AcceptedEntry[],
  { hidden }: LostVersions,
): Promise<void> {
  if (hidden.size === 0) return;
  const targets: HideTarget[] = [];
  for (const version of admitted) {
    const { origin, type, id, supersedes } = version;
    const hide = hidden.get(version);
    if (hide === undefined || hiddenEntries.hides.has(entryKey(version))) continue;
    targets.push({ ...hide, origin, type, id, supersedes, isAwaited: true });
  }
  await appendHideMarks(engine, targets, AUTOMATIC_HIDE);
}
