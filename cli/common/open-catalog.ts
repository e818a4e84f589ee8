/** Opens the catalog for a command. */
import type { ProgramIo } from '../../core/base/program-io';
import { Catalog } from '../../core/client/catalog/catalog';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { readProjectName } from '../../core/client/state/connection-file';
import { createNoticePrinter } from './output';
import { getFoundRecords } from '../../core/client/records/find-project';

interface OpenOptions extends Pick<Catalog['options'], 'needsLineNumbers'> {
  /** The project whose cache is read, after a sync. By default, it is the project itself, as of its last sync. */
  readonly reader?: ProjectPaths;
}

export async function openCatalog(
  paths: ProjectPaths,
  io: Pick<ProgramIo, 'cwd' | 'env' | 'stderr'>,
  options: OpenOptions = {},
): Promise<Catalog> {
  const [{ cwd, env }, onWarning] = [io, createNoticePrinter(io)];
  return new Catalog({
    paths,
    records: getFoundRecords(paths),
    project: await readProjectName(paths, env, onWarning),
    cwd,
    env,
    onWarning,
    ...options,
  });
}
