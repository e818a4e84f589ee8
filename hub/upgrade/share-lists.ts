/**
 * Moves a node's mirrors, organizations and guide holds from its files to the shared items, and deletes the files. A node
 * has them if it last ran 0.13.0 or earlier, or was a single hub.
 *
 * The node uses none of its lists until this is done, so it can't publish a guide that is only hidden in a file.
 */

import { HubError } from '../../core/base/errors';
import { nodeDisk } from '../data-dir/disk';
import { removeIfExists } from '../data-dir/durable-file';
import { GUIDE_HOLDS } from '../data-dir/guide-holds';
import { getListPath, type ListFile, readListFile } from '../data-dir/list-file';
import { MIRROR_LIST, pauseMirror, type StoredMirror } from '../data-dir/mirror-list';
import { type Organization, ORGANIZATION_LIST } from '../data-dir/organization-list';
import { retryOnConflict } from '../engine/shared-store';
import { SharedList } from '../mirror/sharing/shared-list';
import type { SharedState } from '../mirror/sharing/shared-state';
import { isListCopy, writeEmptyCopy } from './files/list-copies';
import { dropLostConsent } from './files/organization-guides';
import {
  completeMirrors,
  isCurrentMirror,
  type ListVersions,
  mergeHolds,
  mergeMirrors,
  mergeOrganizations,
} from './merge-lists';

const LISTS = [GUIDE_HOLDS, ORGANIZATION_LIST, MIRROR_LIST] as const;

/** A node that kept copies saved this item with the others. It is left out of the first save after the migration. */
const keptCopies = (state: SharedState): boolean => state.listSaved().has('mode');

const hasFile = async ({ dataDir }: SharedState, name: string): Promise<boolean> =>
  (await nodeDisk.stat(getListPath(dataDir, name))) !== undefined;

/** Whether a list has changes that aren't shared. A node that kept copies deleted the file if it emptied the list. */
async function hasOwnChanges<Item>(state: SharedState, list: ListFile<Item>): Promise<boolean> {
  if (!(await hasFile(state, list.name))) return keptCopies(state);
  return !(await isListCopy(list, nodeDisk, state.dataDir));
}

async function shareList<Item>(
  state: SharedState,
  list: ListFile<Item>,
  merge: (versions: ListVersions<Item>) => readonly Item[],
): Promise<void> {
  if (!(await hasOwnChanges(state, list))) return;
  const file = await readListFile(list, nodeDisk, state.dataDir);
  const sharedList = new SharedList(list, state);
  const before = sharedList.list(state.listSaved().values());
  await sharedList.change((shared) => merge({ shared, file, before }));
}

/** @returns a function that merges the file of mirrors into the shared ones */
async function readMirrorChanges(state: SharedState) {
  const file = await readListFile(MIRROR_LIST, nodeDisk, state.dataDir);
  const isChanged = await hasOwnChanges(state, MIRROR_LIST);

  // If the log lacks a mirror's last pass, it may lack later redactions too.
  const rewound = new Set<string>();
  for (const { publisher, position, paused } of file)
    if (!paused && !(await state.engine.hasCursor(position))) rewound.add(publisher);
  const pauseIfRewound = (mirror: StoredMirror): StoredMirror =>
    rewound.has(mirror.publisher) ? pauseMirror(mirror) : mirror;

  return (shared: readonly StoredMirror[]): readonly StoredMirror[] => {
    if (isChanged) return mergeMirrors(state, shared, file).map(pauseIfRewound);
    return completeMirrors(shared, file).map(pauseIfRewound);
  };
}

/** Doing this twice changes nothing. */
async function shareChanges(state: SharedState): Promise<void> {
  await state.restoreLost();
  const mirrors = new SharedList(MIRROR_LIST, state);
  const applyMirrorChanges = await readMirrorChanges(state);
  const ownMirrors = applyMirrorChanges(mirrors.list()).filter(
    (mirror) => mirror.runner === state.nodeId && isCurrentMirror(state, mirror),
  );

  // The holds come first, because another node may serve a mirror's guides as soon as it has the mirror.
  await shareList(state, GUIDE_HOLDS, (versions) => mergeHolds(ownMirrors, versions));
  await shareList(state, ORGANIZATION_LIST, (versions) => mergeOrganizations(state.nodeId, ownMirrors, versions));
  await mirrors.change(applyMirrorChanges);

  const repair = (organization: Organization): Organization =>
    state.isRunHere(organization)
      ? dropLostConsent(organization, mirrors.list(), state.engine.clients.table)
      : organization;
  await new SharedList(ORGANIZATION_LIST, state).change((organizations) => organizations.map(repair));
}

/** @throws HubError `no_leader` until a majority of the nodes runs this version, or `bad_data` if a file is corrupt */
export async function shareLists(state: SharedState): Promise<void> {
  let isPending = keptCopies(state);
  for (const { name } of LISTS) isPending ||= await hasFile(state, name);
  if (!isPending) return;

  if (state.engine.status().mayBeBehind === true) {
    throw new HubError('no_leader', "This node can't use its mirrors until it has reached a leader.", {
      advice: 'To see why it has none: ctx hub status',
    });
  }
  await retryOnConflict(state.engine, () => shareChanges(state));

  // Until the save, a missing file counts as an emptied list. So a crash must find copies, or no marker.
  for (const list of LISTS) await writeEmptyCopy(list, nodeDisk, state.dataDir);
  await state.save();
  for (const { name } of LISTS) await removeIfExists(nodeDisk, getListPath(state.dataDir, name));
}
