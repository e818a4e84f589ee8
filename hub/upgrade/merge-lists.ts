/**
 * Merges a node's own list of mirrors, organizations or guide holds into the list that the nodes share. `file` is what
 * the node's file has, and `before` is what was shared when that file last was a copy.
 */

import type { StoredMirror } from '../data-dir/mirror-list';
import type { Organization } from '../data-dir/organization-list';
import type { SharedState } from '../mirror/sharing/shared-state';
import { addHolds, getHoldKey, type GuideHold } from '../state/guide-holds';
import { mergeWithheld } from '../withholding/merge-withheld';

export type MergingNode = Pick<SharedState, 'engine' | 'nodeId'>;

export interface ListVersions<Item> {
  readonly shared: readonly Item[];
  readonly file: readonly Item[];
  readonly before: readonly Item[];
}

/** Whether these settings are those of the project's present mirror. A takeover gives a mirror a new publisher. */
export const isCurrentMirror = ({ engine }: MergingNode, mirror: StoredMirror | undefined): boolean =>
  mirror !== undefined && engine.clients.findMirror(mirror.project)?.id === mirror.publisher;

export function mergeMirrors(
  node: MergingNode,
  shared: readonly StoredMirror[],
  file: readonly StoredMirror[],
): readonly StoredMirror[] {
  const find = (project: string): StoredMirror | undefined => shared.find((mirror) => mirror.project === project);
  // Take a mirror from the file only if it is current, since a former runner has stale settings. But a restore may
  // have left a paused mirror without its publisher, so that is taken too, unless the shared one is current.
  const shouldTake = (mirror: StoredMirror): boolean =>
    isCurrentMirror(node, mirror) || (mirror.paused && !isCurrentMirror(node, find(mirror.project)));
  const ownMirrors = file.filter(shouldTake).map((mirror) => ({ ...mirror, runner: node.nodeId }));

  const isReplaced = (mirror: StoredMirror): boolean => {
    if (ownMirrors.some(({ project }) => project === mirror.project)) return true;
    return mirror.runner === node.nodeId && !isCurrentMirror(node, mirror);
  };
  const { mirrors } = mergeWithheld({ mirrors: shared }, { mirrors: ownMirrors });
  return [...shared.filter((mirror) => !isReplaced(mirror)), ...mirrors];
}

/** Adds `guideCommit` from the runner's copies, because 0.10.0 didn't share it. */
export function completeMirrors(
  shared: readonly StoredMirror[],
  copies: readonly StoredMirror[],
): readonly StoredMirror[] {
  return shared.map((mirror) => {
    const copy = copies.find(({ publisher }) => publisher === mirror.publisher);
    if (copy === undefined || mirror.guideCommit !== undefined) return mirror;
    return { ...mirror, guideCommit: copy.guideCommit };
  });
}

export function mergeOrganizations(
  nodeId: string | undefined,
  ownMirrors: readonly StoredMirror[],
  { shared, file, before }: ListVersions<Organization>,
): readonly Organization[] {
  const find = (list: readonly Organization[], url: string): Organization | undefined =>
    list.find((organization) => organization.url === url);
  const isRunHere = ({ url }: Organization): boolean => {
    const runner = find(shared, url)?.runner;
    // If it was shared before, the shared list decides. Another node may have taken it over or removed it since.
    if (find(before, url)?.runner === nodeId) return runner === nodeId;
    // With 0.9.0, a node that has lost the mirrors to another one still lists the organization.
    return runner === undefined || ownMirrors.some(({ member }) => member?.organization === url);
  };
  const ownOrganizations = file
    .filter(isRunHere)
    .map((organization) => ({ ...organization, runner: nodeId, epoch: find(shared, organization.url)?.epoch }));
  const others = shared.filter(({ url, runner }) => runner !== nodeId && find(ownOrganizations, url) === undefined);
  return [...others, ...ownOrganizations];
}

export function mergeHolds(
  ownMirrors: readonly StoredMirror[],
  { shared, file, before }: ListVersions<GuideHold>,
): readonly GuideHold[] {
  const oldHolds = new Map(before.map((hold) => [getHoldKey(hold), hold]));
  const sharedKeys = new Set(shared.map(getHoldKey));
  const fileKeys = new Set(file.map(getHoldKey));

  const added = file.filter((hold) => {
    const old = oldHolds.get(getHoldKey(hold));
    // Version 0.9.0 drops a hold's details, so only a new time means a new redaction.
    if (hold.at !== undefined) return hold.at !== old?.at;
    return old === undefined && !sharedKeys.has(getHoldKey(hold));
  });

  // A hide that is gone from the file was undone. That is true only for this node's mirrors, because only the node
  // that ran a mirror could unhide its guides.
  const projects = new Set(ownMirrors.map(({ project }) => project));
  const wasUnhidden = (hold: GuideHold): boolean =>
    hold.cause === 'hidden' &&
    projects.has(hold.project) &&
    oldHolds.has(getHoldKey(hold)) &&
    !fileKeys.has(getHoldKey(hold));
  const remaining = shared.filter((hold) => !wasUnhidden(hold));
  return addHolds(remaining, added);
}
