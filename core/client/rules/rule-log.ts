/** Reads shared rules directly from the hub, regardless of the project's subscription or cache. */

import { HubError } from '../../base/errors';
import { ENTRY_TYPES, type StoredEntry } from '../../model/entry/entry';
import { isRuleVersion } from '../../model/entry/rule-id';
import { canRead, toReadFilter } from '../../model/protocol/read-access';
import { applyMarks } from '../../model/sync/entry-flags';
import { classifyIncoming, type SequencedMark } from '../../model/sync/validate-incoming';
import { isReviewedVersion, type ProjectRuleLog } from '../../rules/following/hub-rules';
import type { HubSession } from '../transport/hub-session';
import { readSyncPages } from '../transport/sync-pages';

export interface ProjectLog extends ProjectRuleLog {
  /** The readable versions of the project's adoption entries, oldest first. */
  readonly adoptions: readonly StoredEntry[];
}

/**
 * Checks that the token may read the project. The hub silently omits entries that a token can't read, so without this
 * check the project would appear to have no rules.
 */
function assertReadable({ hello: { access, identity } }: HubSession, project: string): void {
  const filter = toReadFilter(access, identity.kind === 'client' ? identity.project : undefined);
  if (canRead(filter, { type: 'convention', origin: project })) return;
  const advice = 'Ask the hub operator for access. In CI, use a read-only token, not a repository token.';
  throw new HubError('forbidden', `Your token can't read the conventions of ${project}.`, { advice });
}

/** Replays the marks in order. A hidden version can be shown again, but a retraction is final. */
function findWithheldVersions(marks: readonly SequencedMark[]): ProjectRuleLog['withheldVersions'] {
  const withheldVersions = new Map<string, 'retracted' | 'hidden'>();
  for (const { kind, ids } of marks) {
    for (const id of ids) {
      if (withheldVersions.get(id) === 'retracted') continue;
      if (kind === 'shown') withheldVersions.delete(id);
      else if (kind === 'hidden') withheldVersions.set(id, 'hidden');
      else if (kind === 'redacted') withheldVersions.set(id, 'retracted');
    }
  }
  return withheldVersions;
}

/** Reads which of a project's versions the hub withholds, of any type. */
export async function readWithheldVersions(
  session: HubSession,
  project: string,
): Promise<ProjectRuleLog['withheldVersions']> {
  const origins = [project];
  const marks: SequencedMark[] = [];
  for await (const page of readSyncPages(session, { origins })) {
    const batch = classifyIncoming(page.entries, { origin: '', types: ENTRY_TYPES, origins });
    marks.push(...batch.marks.filter(({ origin }) => origin === project));
  }
  return findWithheldVersions(marks);
}

/**
 * @param project the project to read. If omitted, reads every project that has shared a rule.
 * @throws HubError `forbidden`
 */
export async function readRuleLogs(session: HubSession, project?: string): Promise<ProjectLog[]> {
  if (project !== undefined) assertReadable(session, project);
  const filter = project === undefined ? { types: ['convention' as const] } : { origins: [project] };

  const versions: StoredEntry[] = [];
  const adoptions: StoredEntry[] = [];
  const marks: SequencedMark[] = [];
  const projectsWithToken = new Set<string>();
  for await (const page of readSyncPages(session, filter)) {
    const batch = classifyIncoming(page.entries, { origin: '', types: ENTRY_TYPES, origins: filter.origins });
    for (const entry of [...batch.receivedEntries, ...batch.adoptions]) {
      if (isReviewedVersion(entry)) projectsWithToken.add(entry.origin);
      if (isRuleVersion(entry)) versions.push(entry);
    }
    // Only a project's own adoption entries are needed, and there may be many of other projects.
    if (project !== undefined) adoptions.push(...batch.adoptions);
    for (const mark of batch.marks) if (mark.type === 'convention') marks.push(mark);
  }

  const versionsByProject = Map.groupBy(versions, ({ origin }) => origin);
  const marksByProject = Map.groupBy(marks, ({ origin }) => origin);
  return (project === undefined ? [...versionsByProject.keys()].sort() : [project]).map((name) => {
    const withheldVersions = findWithheldVersions(marksByProject.get(name) ?? []);
    return {
      project: name,
      // The mark that hides or retracts a version can arrive on a later page than the version itself.
      versions: (versionsByProject.get(name) ?? []).filter(({ id }) => !withheldVersions.has(id)),
      adoptions: adoptions.filter(({ id }) => !withheldVersions.has(id)),
      withheldVersions,
      flags: applyMarks({}, marksByProject.get(name) ?? []),
      hasRepositoryToken: projectsWithToken.has(name),
    };
  });
}

export async function readRuleLog(session: HubSession, project: string): Promise<ProjectLog> {
  const [log] = await readRuleLogs(session, project);
  if (log === undefined) throw new Error('a named project always has a log');
  return log;
}
