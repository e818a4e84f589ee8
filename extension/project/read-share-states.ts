/** Reads the share state of the entries in a project's files. Does not import `vscode`. */

import { Catalog } from '../../core/client/catalog/catalog';
import { viewOutbox } from '../../core/client/outbox/outbox-view';
import { describePrivate, isExposed, isPrivate, type ProjectItem } from '../../core/client/share-states/project-item';
import { readProjectName } from '../../core/client/state/connection-file';
import type { HubFolder } from '../../core/client/state/hub-folder';
import { sha256Hex } from '../../core/machine/files/sha256';
import { getFirstNumber } from '../../core/model/entry/shared-versions';
import { describeRecord } from '../../core/reading/view/entry-view';
import type { SavedShare, SavedShares } from '../language/share-states';

export interface Shares {
  readonly pending: number;
  /** Leaves out the entries that are only local, unless they are private. */
  readonly states: SavedShares;
  /** Maps the ID of each version to the ID that its entry has in the files. */
  readonly fileIds: ReadonlyMap<string, string>;
}

export const NO_SHARES: Shares = { pending: 0, states: {}, fileIds: new Map() };

function describeVersions(versions: ProjectItem['versions']): Pick<SavedShare, 'newest' | 'number'> {
  const newest = versions.at(-1);
  if (newest === undefined) return {};
  const { id, sequence, entry } = newest;
  return {
    newest: { id, sequence, sentAt: entry?.timestamp, draft: entry?.meta?.draft },
    number: getFirstNumber(versions),
  };
}

function toSavedShare(item: ProjectItem): SavedShare {
  const { type, state, content = '', versions, newerVersion, rejection } = item;
  const { content: _content, ...version } = newerVersion ?? { id: '' };
  return {
    type,
    state,
    sha256: sha256Hex(content),
    ...describeVersions(versions),
    label:
      versions.length === 0 || item.hasAmbiguousLabel === true ? undefined : describeRecord({ type, content })?.label,
    newerVersion: newerVersion && version,
    rejection,
    ...(isPrivate(item) && { privacy: { isExposed: isExposed(item), explanation: describePrivate(item) } }),
  };
}

export const toSavedShares = (items: readonly ProjectItem[]): SavedShares =>
  Object.fromEntries(
    items
      .filter((item) => (item.state !== 'local' || isPrivate(item)) && item.content !== undefined)
      .map((item) => [item.id, toSavedShare(item)]),
  );

export async function readShares(folder: HubFolder): Promise<Shares> {
  const { project: paths, env } = folder;
  const catalog = new Catalog({ paths, env, project: await readProjectName(paths, env, () => undefined) });
  const { settledEntries, items } = await catalog.listShareStates();

  const states = { ...toSavedShares(items) };
  for (const { id, type, sha256, label, versions } of settledEntries)
    states[id] = { type, state: 'shared', sha256, label, ...describeVersions(versions) };

  const fileItems = [...settledEntries, ...items.filter(({ content }) => content !== undefined)];
  const fileIds = fileItems.flatMap((item) => [item, ...item.versions].map(({ id }) => [id, item.id] as const));
  return { pending: await viewOutbox(folder).count(), states, fileIds: new Map(fileIds) };
}
