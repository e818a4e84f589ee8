/** What every hook works with. */
import type { ProgramIo } from '../../core/base/program-io';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { type ProjectEntry, queryEntries } from '../../core/client/query/load-entries';
import type { EntryType } from '../../core/entry/entry';
import { isLeftBehind } from '../../core/entry/share-notes';
import { getStage } from '../../core/entry/stage';
import type { HookInput } from './hook-input';
import type { ConversationState } from './hook-state';

export interface HookContext {
  readonly input: HookInput;
  readonly paths: ProjectPaths;
  readonly io: ProgramIo;
  /** Changes are saved when the hook returns. */
  readonly state: ConversationState;
  /** Reports a problem to the user. The model never sees it. */
  readonly warn: (error: unknown) => void;
}

/**
 * Loads the local entries that are current, not flagged, and not retired by a teammate. Agents may act on an entry after reading only its title, so
 * questionable entries are omitted.
 */
export async function loadCurrentEntries(
  { paths, io }: HookContext,
  types: readonly EntryType[],
  project: string,
): Promise<ProjectEntry[]> {
  const scope = {
    types,
    project,
    env: io.env,
    includesArchived: false,
    needsLineNumbers: false,
    onWarning: () => undefined,
  };
  const { localEntries } = await queryEntries(paths, scope, () => []);
  return localEntries.filter(
    (entry) => entry.flag === undefined && getStage(entry) === 'current' && !isLeftBehind(entry),
  );
}
