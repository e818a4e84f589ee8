/** Opens the catalog for a command. */

import type { ProgramIo } from '../../core/base/program-io';
import { Catalog, type ProgressListener } from '../../core/client/catalog/catalog';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { getFoundRecords } from '../../core/client/records/find-project';
import { readProjectName } from '../../core/client/state/connection-file';
import { createNoticePrinter, pluralize } from './output';

interface OpenOptions extends Pick<Catalog['options'], 'needsLineNumbers' | 'onProgress' | 'onWarning'> {
  /** The project whose cache is read, after a sync. By default, it is the project itself, as of its last sync. */
  readonly reader?: ProjectPaths;
}

/** A terminal gets a counter that disappears, and a log gets one line. */
export const createProgressPrinter =
  ({ stderr, stderrIsTty }: ProgramIo): ProgressListener =>
  (done, total) => {
    if (stderrIsTty) stderr(done === total ? '\r\u001B[K' : `\rIndexing guides: ${done} of ${total}`);
    else if (done === 0) stderr(`Indexing ${pluralize(total, 'guide')}. The next search will be faster.\n`);
  };

/**
 * Creates a function that prints each distinct warning once. Finding a project and reading it can report the same one.
 */
export function createOncePrinter(io: ProgramIo): (message: string) => void {
  const printed = new Set<string>();
  return (message) => {
    if (!printed.has(message)) createNoticePrinter(io)(message);
    printed.add(message);
  };
}

export async function openCatalog(
  paths: ProjectPaths,
  io: Pick<ProgramIo, 'cwd' | 'env' | 'stderr' | 'askGit'>,
  options: OpenOptions = {},
): Promise<Catalog> {
  const { cwd, env, askGit } = io;
  const onWarning = createNoticePrinter(io);
  return new Catalog({
    paths,
    records: getFoundRecords(paths),
    project: await readProjectName(paths, env, onWarning),
    cwd,
    env,
    askGit,
    onWarning,
    ...options,
  });
}
