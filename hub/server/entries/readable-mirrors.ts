/**
 * Tells a client which projects are mirrored or archived, and which entries their mirrors couldn't publish. It is told
 * only about the projects that it may read, and about its own.
 */

import { entryKey } from '../../../core/model/entry/entry';
import type { HeldFiles } from '../../../core/model/entry/held-files';
import type { MirrorInfo } from '../../../core/model/protocol/mirror';
import { canRead, type ReadFilter } from '../../../core/model/protocol/read-access';
import type { ClientDirectory } from '../../state/client-directory';
import { describeMirror } from '../../state/mirrors';
import type { Authenticator, Identity } from '../common/authenticator';

const getClientProject = (identity: Identity): string | undefined =>
  identity.kind === 'client' ? identity.project : undefined;

const canReadProject = ({ types, origins }: ReadFilter, project: string): boolean =>
  types?.size !== 0 && (origins === undefined || origins.has(project));

export function listReadableArchivedProjects(
  clients: ClientDirectory,
  auth: Authenticator,
  identity: Identity,
): readonly string[] {
  const filter = auth.getReadFilter(identity);
  return clients.listArchivedProjects().filter((project) => canReadProject(filter, project));
}

/** Returns the readable files that mirrors hold back, or undefined if there are none. */
export function findReadableHeldFiles(clients: ClientDirectory, filter: ReadFilter): HeldFiles | undefined {
  const notes = clients.listReaderNotes().filter((note) => canRead(filter, note));
  return notes.length === 0 ? undefined : Object.fromEntries(notes.map((note) => [entryKey(note), note.state]));
}

/** Describes the mirrors that the client may know of, or returns undefined if there are none. */
export function listReadableMirrors(
  clients: ClientDirectory,
  auth: Authenticator,
  identity: Identity,
): readonly MirrorInfo[] | undefined {
  const allMirrors = clients.listMirrors();
  if (allMirrors.length === 0) return undefined;

  const filter = auth.getReadFilter(identity);
  const mirrors: MirrorInfo[] = [];
  for (const record of allMirrors) {
    const mirror = describeMirror(record, Date.now());
    const { project, branch, stale } = mirror;
    if (canReadProject(filter, record.project)) mirrors.push(mirror);
    // A guest or a pending client can publish to a project that it can't read.
    else if (project === getClientProject(identity)) mirrors.push({ project, branch, stale });
  }
  return mirrors.length === 0 ? undefined : mirrors;
}
