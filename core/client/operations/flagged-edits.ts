/** Finds the entries that are still flagged after a new version of them was shared. For the CLI and the editor. */
import { getEntryStatus } from '../../entry/status';
import type { Env } from '../../machine/files/platform';
import { readVersions } from '../outbox/entry-versions';
import type { ProjectPaths } from '../project/project-directory';
import type { ShareOutcome } from './queue-and-send';
import { loadOpenFlags, type OpenFlag } from '../query/open-flags';
import { ensureHubFolder } from '../state/hub-folder';

interface FlaggedEdit extends OpenFlag {
  /** False while the new version is queued. */
  readonly isSent: boolean;
}

/** @param sync receives the new versions, some of which clear their flag */
export async function findFlaggedEdits(
  paths: ProjectPaths,
  env: Env,
  outcomes: readonly ShareOutcome[],
  sync: () => Promise<unknown>,
): Promise<FlaggedEdit[]> {
  const versions = await readVersions(ensureHubFolder(paths, env));
  const edits = outcomes.filter(({ id, kind }) => {
    const { supersedes, entry } = versions.get(id)?.at(-1) ?? {};
    return kind !== 'refused' && supersedes !== undefined && entry !== undefined && getEntryStatus(entry) !== 'past';
  });
  if (edits.length === 0) return [];
  const outcomesByChain = new Map(edits.map((outcome) => [versions.get(outcome.id), outcome]));
  const loadFlaggedEdits = async (): Promise<FlaggedEdit[]> =>
    (await loadOpenFlags(paths, env)).flatMap((openFlag) => {
      const outcome = outcomesByChain.get(versions.get(openFlag.entry.id));
      // Any change to a rule clears its flag.
      return outcome === undefined || openFlag.kind === 'rule'
        ? []
        : [{ ...openFlag, isSent: outcome.kind === 'shared' }];
    });
  const flaggedEdits = await loadFlaggedEdits();
  if (!flaggedEdits.some(({ isSent }) => isSent)) return flaggedEdits;
  await sync();
  return loadFlaggedEdits();
}
