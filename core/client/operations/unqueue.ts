/**
 * Drops queued text that the user has edited or deleted with ctx. The sender holds text that was changed in another
 * way (see `changed-since-queued.ts`).
 */

import { withLock } from '../../machine/files/file-lock';
import { sha256Hex } from '../../machine/files/sha256';
import type { PublishedEntry } from '../../model/entry/entry';
import { getDeclaredStage, isSuperseded } from '../../model/entry/status';
import { removeField, setField } from '../../model/fields/edit';
import { isSupersededBy } from '../../model/lifecycle/references';
import { buildVersion } from '../outbox/build-version';
import { type EntryVersion, readVersions, type VersionIndex } from '../outbox/entry-versions';
import { Outbox } from '../outbox/outbox';
import { readSalts } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { findPreviousStatus } from './superseded-entries';

/** Runs `task` while nothing can be sent, unless there is nothing to send anyway. */
async function withUnsent<T>(
  folder: HubFolder,
  task: (outbox: Outbox, unsentEntries: readonly PublishedEntry[], versions: VersionIndex) => Promise<T>,
): Promise<T | undefined> {
  const outbox = new Outbox(folder);
  if ((await outbox.count()) === 0) return undefined;
  return withLock(folder.sendLock, { resourceName: 'the outbox' }, async () =>
    task(outbox, await outbox.listUnsent(), await readVersions(folder)),
  );
}

/** Selects the entries that are versions of one entry. All IDs of an entry map to the same array in the index. */
const selectVersionsOf = (id: string, entries: readonly PublishedEntry[], versions: VersionIndex): PublishedEntry[] =>
  entries.filter((entry) => versions.get(entry.id) === versions.get(id));

export async function unqueueVersions(folder: HubFolder, ids: readonly string[]): Promise<void> {
  await withUnsent(folder, (outbox, unsentEntries) =>
    outbox.unqueue(unsentEntries.filter(({ id }) => ids.includes(id))),
  );
  await new Outbox(folder).forgetRejected(ids);
}

/** Removes every version of an entry from the rejected list, and returns how many there were. */
export async function dropRejected(folder: HubFolder, id: string): Promise<number> {
  const outbox = new Outbox(folder);
  const versionIds = new Set([id, ...((await readVersions(folder)).get(id) ?? []).map((version) => version.id)]);
  const ids = (await outbox.listRejected())
    .filter(({ entry }) => versionIds.has(entry.id) || versionIds.has(entry.supersedes ?? entry.id))
    .map(({ entry }) => entry.id);
  await outbox.forgetRejected(ids);
  return ids.length;
}

/**
 * Drops the queued versions of an entry or rule.
 * @returns whether there were any
 */
export async function unqueueItem(folder: HubFolder, id: string): Promise<boolean> {
  const wasQueued = await withUnsent(folder, async (outbox, unsentEntries, versions) => {
    const entries = selectVersionsOf(id, unsentEntries, versions);
    await outbox.unqueue(entries);
    return entries.length > 0;
  });
  return wasQueued === true;
}

/** Drops the queued versions of a deleted entry or rule, and the retirements of the entries that it replaced. */
export async function unqueueDeleted(folder: HubFolder, id: string): Promise<void> {
  await withUnsent(folder, async (outbox, unsentEntries, versions) => {
    const chain = versions.get(id) ?? [];
    const entries = selectVersionsOf(id, unsentEntries, versions);
    const newestEntry = entries.at(-1);
    // Readers who have the entry must still learn that it was retired.
    const isNeeded =
      entries.length < chain.length && newestEntry !== undefined && getDeclaredStage(newestEntry) === 'obsolete';
    if (!isNeeded) await outbox.unqueue(entries);

    // If it was replaced in turn, the entries before it stay obsolete.
    if (isSuperseded(newestEntry?.content ?? '')) return;
    const ids = [id, ...chain.map((version) => version.id)];
    const retirements = unsentEntries.filter(({ content }) => isSupersededBy(content, ids));
    for (const retirement of retirements) await undoRetirement(outbox, retirement, versions.get(retirement.id) ?? []);
  });
}

/** Gives a queued retirement its entry's previous status, or drops it if it then changes nothing. */
async function undoRetirement(
  outbox: Outbox,
  retirement: PublishedEntry,
  versions: readonly EntryVersion[],
): Promise<void> {
  const { id, type, supersedes, meta } = retirement;
  const status = await findPreviousStatus(outbox.folder, type, versions);
  const bareContent = removeField(retirement.content, 'status');
  const content = setField(retirement.content, 'status', status);
  const baseHash = versions.find((version) => version.id === supersedes)?.sha256;
  if ([content, bareContent].some((text) => sha256Hex(text) === baseHash)) {
    await outbox.unqueue([retirement]);
    return;
  }

  // The retirement may have taken the place of other queued text, which is still to be sent.
  const version = buildVersion({ id, type, content, versions }, await readSalts(outbox.folder), new Date());
  const restored = meta === undefined ? version : { meta, ...version };
  const source = retirement.queued_from;
  await outbox.add([source === undefined ? restored : { ...restored, queued_from: source }]);
}
