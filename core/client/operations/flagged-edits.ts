/** Finds the entries that are still flagged after a new version of them was shared. For the CLI and the editor. */

import { getDeclaredStage } from '../../model/entry/status';
import type { FlaggedView } from '../../reading/view/entry-view';
import type { Catalog } from '../catalog/catalog';
import { readVersions } from '../outbox/entry-versions';
import { ensureHubFolder } from '../state/hub-folder';
import type { ShareOutcome } from './queue-and-send';

interface FlaggedEdit {
  readonly entry: FlaggedView;
  /** False while the new version is queued. */
  readonly isSent: boolean;
}

/** @param sync receives the new versions, some of which clear their flag */
export async function findFlaggedEdits(
  catalog: Catalog,
  outcomes: readonly ShareOutcome[],
  sync: () => Promise<unknown>,
): Promise<FlaggedEdit[]> {
  const versions = await readVersions(ensureHubFolder(catalog.paths, catalog.options.env));
  const edits = outcomes.filter(({ id, kind }) => {
    const newest = versions.get(id)?.at(-1);
    const isEdit = newest?.supersedes !== undefined;
    const isStillCurrent = newest?.entry !== undefined && getDeclaredStage(newest.entry) !== 'obsolete';
    return kind !== 'refused' && isEdit && isStillCurrent;
  });
  if (edits.length === 0) return [];

  const outcomesByChain = new Map(edits.map((outcome) => [versions.get(outcome.id), outcome]));
  const loadFlaggedEdits = async (): Promise<FlaggedEdit[]> => {
    const stillFlagged: FlaggedEdit[] = [];
    for (const entry of await catalog.listOpenFlags()) {
      const outcome = outcomesByChain.get(versions.get(entry.id));
      // Any change to a rule clears its flag.
      if (outcome === undefined || entry.kind === 'rule') continue;
      stillFlagged.push({ entry, isSent: outcome.kind === 'shared' });
    }
    return stillFlagged;
  };

  const flaggedEdits = await loadFlaggedEdits();
  if (!flaggedEdits.some(({ isSent }) => isSent)) return flaggedEdits;
  await sync();
  return loadFlaggedEdits();
}
