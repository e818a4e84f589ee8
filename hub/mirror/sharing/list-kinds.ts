/**
 * The nodes of a cluster share three lists: mirrors, organizations, and guide holds (reasons to keep a guide from
 * readers). This defines how each list is shared, and how a node's own file is merged into it after an upgrade.
 *
 * In each `merge`, `shared` is the list that the nodes agree on, `file` is what this node's file has, and `before` is
 * this node's own items from when the file last was a copy of the shared list. A mirror's "runner" is the node that
 * runs it.
 */

import { GUIDE_HOLDS } from '../../data-dir/guide-holds';
import { MIRROR_LIST, type StoredMirror } from '../../data-dir/mirror-list';
import { type Organization, ORGANIZATION_LIST } from '../../data-dir/organization-list';
import { addHolds, getHoldKey, type GuideHold } from '../../state/guide-holds';
import { mergeWithheld } from '../../withholding/merge-withheld';
import type { SharedState } from './shared-state';
import type { ListKind } from './stored-list';

/**
 * A dummy item in `templateLines` that makes a rollback to 0.10.0 drop `keptLines`.
 *
 * That version doesn't know `keptLines`, so it would leave them in the shared mirror while they go out of date. It only
 * rewrites a shared mirror if a field that it knows changes. Its first pass removes this item from `templateLines`,
 * which is such a change, and so it writes the mirror again without the fields that it doesn't know.
 */
const KEPT_LINES_DUMMY = 'kept-lines';
/** Makes 0.11.0 drop the added guides in the same way, so that the next upgrade doesn't publish them again. */
const ADDED_GUIDES_DUMMY = 'added-guides';

function toSharedMirror({ position: _position, ...mirror }: StoredMirror): object {
  if (mirror.keptLines === undefined && mirror.addedGuides === undefined) return mirror;
  const lines = (mirror.templateLines ?? []).filter((line) => line !== KEPT_LINES_DUMMY && line !== ADDED_GUIDES_DUMMY);
  if (mirror.addedGuides !== undefined) lines.push(ADDED_GUIDES_DUMMY);
  if (mirror.keptLines !== undefined) lines.push(KEPT_LINES_DUMMY);
  return { ...mirror, templateLines: lines };
}

export function createMirrorKind({ engine, nodeId }: SharedState): ListKind<StoredMirror> {
  /** Whether these settings are those of the project's present mirror. A takeover gives a mirror a new publisher. */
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
    belongsInFile: ({ runner }) => runner === nodeId,
    merge(shared, file) {
      const find = (project: string): StoredMirror | undefined => shared.find((mirror) => mirror.project === project);
      // Take a mirror from the file only if it is current, since a former runner has stale settings. But a restore may
      // have left a paused mirror without its publisher, so that is taken too, unless the shared one is current.
      const shouldTake = (mirror: StoredMirror): boolean =>
        isCurrent(mirror) || (mirror.paused && !isCurrent(find(mirror.project)));
      const ownMirrors = file.filter(shouldTake).map((mirror) => ({ ...mirror, runner: nodeId }));

      const isReplaced = (mirror: StoredMirror): boolean => {
        if (ownMirrors.some(({ project }) => project === mirror.project)) return true;
        return mirror.runner === nodeId && !isCurrent(mirror);
      };
      const { mirrors } = mergeWithheld({ mirrors: shared }, { mirrors: ownMirrors });
      return [...shared.filter((mirror) => !isReplaced(mirror)), ...mirrors];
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
    belongsInFile: ({ runner }) => runner === nodeId,
    merge(shared, file, before) {
      const find = (list: readonly Organization[], url: string): Organization | undefined =>
        list.find((organization) => organization.url === url);
      const isRunHere = ({ url }: Organization): boolean => {
        const runner = find(shared, url)?.runner;
        // If it was shared before, the shared list decides. Another node may have taken it over or removed it since.
        if (find(before, url) !== undefined) return runner === nodeId;
        // With 0.9.0, a node that has lost the mirrors to another one still lists the organization.
        return runner === undefined || listOwnMirrors().some(({ member }) => member?.organization === url);
      };
      const ownOrganizations = file
        .filter(isRunHere)
        .map((organization) => ({ ...organization, runner: nodeId, epoch: find(shared, organization.url)?.epoch }));
      const others = shared.filter(({ url, runner }) => runner !== nodeId && find(ownOrganizations, url) === undefined);
      return [...others, ...ownOrganizations];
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
    belongsInFile: () => true,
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

      // A hide that is gone from the file was undone. That is true only for this node's mirrors, because only the node
      // that ran a mirror could unhide its guides.
      const projects = new Set(listOwnMirrors().map(({ project }) => project));
      const wasUnhidden = (hold: GuideHold): boolean =>
        hold.cause === 'hidden' &&
        projects.has(hold.project) &&
        oldHolds.has(getHoldKey(hold)) &&
        !fileKeys.has(getHoldKey(hold));
      const remaining = shared.filter((hold) => !wasUnhidden(hold));
      return addHolds(remaining, added);
    },
  };
}
