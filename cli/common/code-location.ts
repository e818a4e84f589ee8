/** Finds the project and the file that a path on the command line, or in an agent's query, means. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { findReadableProject } from '../../core/client/records/find-project';
import { withFileErrors } from '../../core/machine/files/file-errors';
import type { Env } from '../../core/machine/files/platform';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { splitLineSuffix } from '../../core/model/context-files/about-paths';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import type { LineRange } from '../../core/reading/code-links/follow-lines';

export interface CodeLocation {
  /** The nearest project around the file. */
  readonly paths: ProjectPaths;
  /** Relative to that project, with forward slashes. */
  readonly file: string;
  readonly lines: LineRange | undefined;
}

/**
 * Resolves a path as people type or paste it, such as `src\pool.ts:12`.
 * @param folders where a relative path may start, in the order to try them
 * @throws HubError `usage` if the file doesn't exist, or isn't inside a project
 */
export async function resolveCodeLocation(
  text: string,
  folders: readonly string[],
  env: Env,
  onWarning?: (message: string) => void,
): Promise<CodeLocation> {
  const typed = text.trim();
  // Try the text as it is first, because a file's name may end in what looks like a line number.
  const spellings = [{ path: typed, lines: undefined }, splitLineSuffix(typed.replace(/:$/, '').replaceAll('\\', '/'))];
  const found = folders
    .flatMap((folder) => spellings.map(({ path: name, lines }) => ({ file: path.resolve(folder, name), lines })))
    .find(({ file }) => typed !== '' && fs.existsSync(file));
  if (found === undefined) throw new HubError('usage', `There is no file "${toSingleLine(typed, 200)}".`);

  const realFile = withFileErrors('read', found.file, () => fs.realpathSync.native(found.file));
  const realFolder = fs.statSync(realFile).isDirectory() ? realFile : path.dirname(realFile);
  const paths = await findReadableProject(realFolder, env, onWarning);
  if (paths === undefined)
    throw new HubError('usage', `"${toSingleLine(typed, 200)}" isn't inside a project.`, {
      advice: 'Name a file in a project that has ADRs or a .context folder, or run "ctx init" there.',
    });
  if (paths.root === realFile)
    throw new HubError('usage', `"${toSingleLine(typed, 200)}" is the root of a project.`, {
      advice: 'Name a file or folder in it, or run "ctx list" to see all entries.',
    });

  return { paths, file: toRelativePath(paths.root, realFile), lines: found.lines };
}
