/** How each list is shared, and how a node's file is merged into it after an upgrade. */

import { GUIDE_HOLDS } from '../../data-dir/guide-holds';
import { MIRROR_LIST, type StoredMirror } from '../../data-dir/mirror-list';
import { type Organization, ORGANIZATION_LIST } from '../../data-dir/organization-list';
import { addHolds, getHoldKey, type GuideHold } from '../../state/guide-holds';
import type { SharedState } from './shared-state';
import type { ListKind } from './stored-list';

/**
 * A dummy item in `templateLines` that makes a rollback to 0.10.0 drop `keptLines`, which that version wouldn't keep up
 * to date. It rewrites a shared mirror only if a field that it knows changes. Its first pass removes this item, and so
 * rewrites the mirror without the fields that it doesn't know.
 */
const KEPT_LINES_MARK = 'kept-lines';
/** Makes 0.11.0 drop the added guides in the same way, so that the next upgrade doesn't publish them again. */
const ADDED_GUIDES_MARK = 'added-guides';

function toSharedMirror({ position: _position, ...mirror }: StoredMirror): object {
  if (mirror.keptLines === undefined && mirror.addedGuides === undefined) return mirror;
  const lines = (mirror.templateLines ?? []).filter((line) => line !== KEPT_LINES_MARK && line !== ADDED_GUIDES_MARK);
  if (mirror.addedGuides !== undefined) lines.push(ADDED_GUIDES_MARK);
  if (mirror.keptLines !== undefined) lines.push(KEPT_LINES_MARK);
  return { ...mirror, templateLines: lines };
}

export function createMirrorKind({ engine, nodeId }: SharedState): ListKind<StoredMirror> {
  const isCurrent = (mirror: StoredMirror | undefined): boolean =>
    mirror !== undefined && engine.clients.findMirror(mirror.project)?.id === mirror.publisher;
  return {
    file: MIRROR_LIST,
    toShared: toSharedMirror,
    fromShared: (value, previous) => ({
      // Version 0.10.0 doesn't share the commit.
      guideCommit: previous?.guideCommit,
      ...value,
      position: previous?.position ?? engine.head(),
    }),
    isOwn: ({ runner }) => runner === nodeId,
    merge(shared, file) {
      const find = (project: string): StoredMirror | undefined => shared.find((mirror) => mirror.project === project);
      // A former runner has stale settings. A restore may have left a paused mirror without its publisher.
      const own = file
        .filter((mirror) => isCurrent(mirror) || (mirror.paused && !isCurrent(find(mirror.project))))
        .map((mirror) => ({ ...mirror, runner: nodeId }));
      const isReplaced = (mirror: StoredMirror): boolean =>
        own.some(({ project }) => project === mirror.project) || (mirror.runner === nodeId && !isCurrent(mirror));
      return [...shared.filter((mirror) => !isReplaced(mirror)), ...own];
    },
  };
}

/** @param listOwnMirrors lists the mirrors that this node runs */
export function createOrganizationKind(
  { nodeId }: SharedState,
  listOwnMirrors: () => readonly StoredMirror[],
): ListKind<Organization> {
  return {
    file: ORGANIZATION_LIST,
    toShared: (organization) => organization,
    fromShared: (value) => value,
    isOwn: ({ runner }) => runner === nodeId,
    merge(shared, file, before) {
      const find = (list: readonly Organization[], url: string): Organization | undefined =>
        list.find((organization) => organization.url === url);
      const isOwn = ({ url }: Organization): boolean => {
        const runner = find(shared, url)?.runner;
        // Another node has taken it over, or removed it, since this node last heard of it.
        if (find(before, url) !== undefined) return runner === nodeId;
        // With 0.9.0, a node that has lost the mirrors to another one still lists the organization.
        return runner === undefined || listOwnMirrors().some(({ member }) => member?.organization === url);
      };
      const own = file
        .filter(isOwn)
        .map((organization) => ({ ...organization, runner: nodeId, epoch: find(shared, organization.url)?.epoch }));
      return [...shared.filter(({ url, runner }) => runner !== nodeId && find(own, url) === undefined), ...own];
    },
  };
}

/**
 * Every node's file has all holds.
 * @param listOwnMirrors lists the mirrors that this node runs
 */
export function createHoldKind(listOwnMirrors: () => readonly StoredMirror[]): ListKind<GuideHold> {
  return {
    file: GUIDE_HOLDS,
    toShared: (hold) => hold,
    fromShared: (value) => value,
    isOwn: () => true,
    merge(shared, file, before) {
      const oldHolds = new Map(before.map((hold) => [getHoldKey(hold), hold]));
      const sharedKeys = new Set(shared.map(getHoldKey));
      const fileKeys = new Set(file.map(getHoldKey));

      const added = file.filter((hold) => {
        const old = oldHolds.get(getHoldKey(hold));
        // Version 0.9.0 drops a hold's details, so only a new time means a new redaction.
        if (hold.at !== undefined) return hold.at !== old?.at;
        return old === undefined && !sharedKeys.has(getHoldKey(hold));
      });

      // Only the node that ran a mirror could unhide its guides.
      const projects = new Set(listOwnMirrors().map(({ project }) => project));
      const wasUnhidden = (hold: GuideHold): boolean =>
        hold.cause === 'hidden' &&
        projects.has(hold.project) &&
        oldHolds.has(getHoldKey(hold)) &&
        !fileKeys.has(getHoldKey(hold));
      return addHolds(
        shared.filter((hold) => !wasUnhidden(hold)),
        added,
      );
    },
  };
}
