/** `ctx status` in a repository that isn't connected, for a user who reads a hub. */

import { onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { findRepository } from '../../../core/client/records/find-project';
import { isReadOnlyProject, resolveReaderProject } from '../../../core/client/setup/reader-project';
import { userHome } from '../../../core/machine/files/platform';
import { describeMirrorState } from '../../../core/model/entry/mirror-notes';
import type { MirrorInfo } from '../../../core/model/protocol/mirror';
import { fetchMirrors, selectCloneMirrors } from '../../common/hub-mirrors';
import { sanitizeLine } from '../../common/output';

function describeMirror(mirror: MirrorInfo): string {
  const subject = mirror.folder ? `The folder ${sanitizeLine(mirror.folder)}` : 'This repository';
  return `${subject} is the project ${mirror.project}, ${describeMirrorState(mirror)}.`;
}

/** @returns a line for each of the repository's mirrors, or undefined in a connected project or outside a repository */
export async function describeClone(paths: ProjectPaths, io: ProgramIo): Promise<readonly string[] | undefined> {
  const readerPaths = await resolveReaderProject(paths, io.env);
  const repository = isReadOnlyProject(readerPaths, io.env) ? findRepository(io.cwd, userHome(io.env)) : undefined;
  if (repository === undefined) return undefined;
  // The rest of the status reports a hub that doesn't respond.
  const mirrors = await fetchMirrors(readerPaths, io.env, io.signal).catch(onHubError(() => []));
  return (await selectCloneMirrors(repository.root, mirrors)).map(describeMirror);
}
