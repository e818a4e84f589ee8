/** What every hook works with. */

import type { ProgramIo } from '../../core/base/program-io';
import { Catalog } from '../../core/client/catalog/catalog';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { getFoundRecords } from '../../core/client/records/find-project';
import { readProjectName } from '../../core/client/state/connection-file';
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

/** @param reader the project whose cache is read */
export async function openHookCatalog({ paths, io: { env }, warn }: HookContext, reader = paths): Promise<Catalog> {
  return new Catalog({
    paths,
    records: getFoundRecords(paths),
    reader,
    env,
    project: await readProjectName(paths, env, warn),
    onWarning: warn,
  });
}
