/** Extends a hide to the versions that arrive after it. They are stored, but no reader gets them. */

import { onHubError } from '../../core/base/errors';
import { sha256Hex } from '../../core/machine/files/sha256';
import { entryKey, type StampedEntry } from '../../core/model/entry/entry';
import { parseLineTail } from '../store/log-reader';
import type { HiddenEntries } from './hidden-entries';
import { appendHideMarks, type Hide, toLaterHide } from './hides';
import type { LogEngine } from './log-engine';

type NewVersion = Pick<StampedEntry, 'origin' | 'type' | 'id' | 'supersedes'>;

export const AUTOMATIC_HIDE = { client: 'operator' };

/**
 * Finds the hide that covers a version that the log lacks.
 * @param pendingHides those of the other new versions, by entry key
 */
export async function findCoveringHide(
  engine: LogEngine,
  hiddenEntries: HiddenEntries,
  version: Omit<NewVersion, 'type'>,
  pendingHides?: ReadonlyMap<string, Hide>,
): Promise<Hide | undefined> {
  const { origin } = version;
  const quarantined = await engine.readQuarantined?.();
  // Clients choose the IDs, so they can form a cycle.
  const ids = new Set([version.id]);
  for (const id of ids) {
    const key = entryKey({ origin, id });
    const hide = pendingHides?.get(key) ?? hiddenEntries.hides.get(key);
    if (hide !== undefined) return hide.isHidden ? hide : undefined;

    // Look past erased versions, or a retraction would end the hide.
    let supersedes = id === version.id ? version.supersedes : undefined;
    if (hiddenEntries.isRedacted({ origin, id })) {
      const line = await engine.find({ origin, id });
      supersedes = line && parseLineTail(line).supersedes;
    }
    // So would a repair.
    const lost = quarantined?.get(key)?.[0];
    if (lost !== undefined && (await engine.find(lost)) === undefined) supersedes ??= lost.supersedes;
    if (supersedes !== undefined) ids.add(supersedes);
  }
  return undefined;
}

/**
 * Hides the versions that follow a hidden one. Call this just before proposing them. Their marks then precede them in
 * the log, so that no node serves them, even after a crash.
 * @throws HubError
 */
export async function hideLaterVersions(
  engine: LogEngine,
  hiddenEntries: HiddenEntries,
  versions: readonly NewVersion[],
): Promise<void> {
  if (hiddenEntries.hides.size === 0) return;
  const pendingHides = new Map<string, Hide>();
  // A batch may have a version before the one that it supersedes, so repeat until a round finds nothing.
  for (let count = -1; count < pendingHides.size;) {
    count = pendingHides.size;
    for (const version of versions) {
      const key = entryKey(version);
      if (version.supersedes === undefined || hiddenEntries.hides.has(key) || pendingHides.has(key)) continue;
      const hide = await findCoveringHide(engine, hiddenEntries, version, pendingHides);
      // A version that the log has stays as it is.
      if (hide === undefined || (await engine.find(version)) !== undefined) continue;
      pendingHides.set(key, toLaterHide(version, hide, new Date().toISOString()));
    }
  }

  const targets = [...pendingHides.values()].map((hide) => ({ ...hide, isAwaited: true }));
  await appendHideMarks(engine, targets, AUTOMATIC_HIDE);
}

/**
 * Gives each hidden version that has just arrived a mark with its ID, which readers and mirrors understand.
 * `HiddenEntries` withholds the version until then, so a failure can wait for the next commit.
 */
export async function markArrivedEntries(engine: LogEngine, hiddenEntries: HiddenEntries): Promise<void> {
  for (const hide of hiddenEntries.listArrived()) {
    // Every node does this. With the same ID, the mark is stored once.
    const stamp = { ...AUTOMATIC_HIDE, id: `hidden-${sha256Hex(entryKey(hide)).slice(0, 32)}` };
    await appendHideMarks(engine, [{ ...hide, isAwaited: false }], stamp).catch(onHubError(() => undefined));
  }
}
