/**
 * Keeps retracted text from being shared under a project's new name. The text is still in the project's files or their
 * history, where it would look like an entry that was never shared. So each retracted ID is taken in the new project by
 * a placeholder, which is retracted too. That way every clone and CI job learns of it, whatever its version of ctx.
 *
 * `registration.ts` calls this when a folder connects under another project name.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { HubError } from '../../base/errors';
import { sha256Hex } from '../../machine/files/sha256';
import { isDerivedId, isRevisionId } from '../../model/context-files/model';
import { isAdoptionEntry } from '../../model/entry/adoption-id';
import { type EntryType, isMark } from '../../model/entry/entry';
import { getRuleEntryId } from '../../model/entry/rule-id';
import type { Salts } from '../../model/entry/salts';
import { PLACEHOLDER_TEXT } from '../../model/entry/shared-versions';
import { fromWireError } from '../../model/protocol/responses';
import { getTextForms, listForms } from '../../stored-forms/shares/legacy-text';
import { listPossibleIds } from '../outbox/build-version';
import type { VersionIndex } from '../outbox/entry-versions';
import { createPlaceholder } from '../outbox/retraction-placeholder';
import { wasRetracted, createWithheldRecord, type SharedRecord } from '../outbox/share-ledger';
import { getLocalId, readLocalEntries } from '../project/local-entries';
import type { ProjectPaths } from '../project/project-directory';
import type { HubSession } from '../transport/hub-session';
import { readSyncPages } from '../transport/sync-pages';

export interface ProjectIds {
  /** The IDs of the readable entries, and of the versions that they supersede. */
  readonly readableIds: ReadonlySet<string>;
  readonly retractedTypes: ReadonlyMap<string, EntryType>;
  readonly readableHashes: ReadonlySet<string>;
  /** The types of the entries of which only an edit was retracted. */
  readonly retractedEditTypes: ReadonlySet<EntryType>;
}

export async function readProjectIds(session: HubSession, project: string): Promise<ProjectIds> {
  const readableIds = new Set<string>();
  const retractedTypes = new Map<string, EntryType>();
  const readableHashes = new Set<string>();
  const retractedEditTypes = new Set<EntryType>();
  for await (const { entries } of readSyncPages(session, { origins: [project] })) {
    // Whatever the filter, the hub also sends other projects' marks, and the entries of the token's own project.
    for (const { id, origin, supersedes = id, content, mark } of entries) {
      if (isMark(mark)) {
        // A mark is a log line about other entries. Only this project's redactions matter here.
        const ids = mark.kind === 'redacted' && mark.origin === project ? mark.ids : [];
        for (const retractedId of ids) retractedTypes.set(retractedId, mark.type);
        if (ids.length > 0 && ids.every(isRevisionId)) retractedEditTypes.add(mark.type);
      } else if (origin === project && content.trim() !== '' && content !== PLACEHOLDER_TEXT) {
        readableIds.add(id).add(supersedes);
        readableHashes.add(sha256Hex(content));
      }
    }
  }
  return { readableIds, retractedTypes, readableHashes, retractedEditTypes };
}

interface FormerProject extends ProjectIds {
  readonly name: string;
  /** What this folder knows about the former project's entries. Empty in a fresh clone. */
  readonly versions: VersionIndex;
  /** Undefined in a fresh clone. */
  readonly salts: Salts | undefined;
}

/** Lists the retracted entries by the ID that they would be shared with in the new project. */
async function listRetractedRecords(paths: ProjectPaths, former: FormerProject, project: string) {
  const records = new Map<string, SharedRecord>();
  const addRecord = (id: string, type: EntryType, formerId = id): void => {
    // Only a machine that had the text knows its hash, which tells the retracted text from a rewritten one.
    const { sha256: hash = '' } = former.versions.get(formerId)?.findLast(({ redacted }) => redacted === true) ?? {};
    records.set(id, { ...createWithheldRecord(id), type, sha256: hash });
  };

  // Most IDs stay the same in the new project. Derived IDs depend on its name, so those are found through the files.
  for (const [id, type] of former.retractedTypes) {
    if (!isDerivedId(id) && !isRevisionId(id) && !isAdoptionEntry({ id })) addRecord(getRuleEntryId(id) ?? id, type);
  }

  for (const { entry, id } of await readLocalEntries(paths, former.name)) {
    const { type } = entry;
    const forms = listForms(getTextForms(entry));
    const isRetractedText = (content: string): boolean =>
      listPossibleIds({ id, type, content }, id, former.salts ?? []).some((editId) =>
        former.retractedTypes.has(editId),
      ) || wasRetracted(former.versions.get(id) ?? [], sha256Hex(content));
    const isRetracted = former.retractedTypes.has(id) || forms.some(isRetractedText);
    // Without the former project's salt, any edit that readers don't have may be the retracted one.
    const isEdit = former.readableIds.has(id) && !forms.some((text) => former.readableHashes.has(sha256Hex(text)));
    const mayBeRetracted = former.salts === undefined && isEdit && former.retractedEditTypes.has(type);
    if (isRetracted || mayBeRetracted) addRecord(getLocalId(entry, project), type, id);
  }
  return [...records.values()];
}

const MAX_RATE_LIMIT_PAUSES = 10;

async function waitOutRateLimit<T>(request: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  for (let pauseCount = 0; ; pauseCount++) {
    try {
      return await request();
    } catch (error) {
      const isRateLimit = error instanceof HubError && error.code === 'rate_limited';
      if (!isRateLimit || pauseCount === MAX_RATE_LIMIT_PAUSES) throw error;
      await delay(error.retryAfterMs ?? 1_000, undefined, { signal });
    }
  }
}

/**
 * Retracts in the new project what was retracted in the former one. It is safe to repeat after a failure.
 * @param session a session of the new project
 * @returns records for the new project's ledger
 */
export async function carryRetractions(
  session: HubSession,
  paths: ProjectPaths,
  former: FormerProject,
  project: string,
  signal: AbortSignal | undefined,
): Promise<readonly SharedRecord[]> {
  const allRecords = await listRetractedRecords(paths, former, project);
  if (allRecords.length === 0) return [];

  const { readableIds, retractedTypes } = await readProjectIds(session, project);
  // The new project may be an existing one, whose entries must stay as they are.
  const records = allRecords.filter(({ id }) => !readableIds.has(id));
  // A user with the role `reader` can't publish a placeholder, but can't share the text either.
  const { identity } = session.hello;
  if (identity.kind === 'client' && identity.role === 'reader') return records;

  for (const { id, type } of records.filter((record) => !retractedTypes.has(record.id))) {
    await waitOutRateLimit(async () => {
      const [result] = await session.publish([createPlaceholder(id, type)]);
      if (result !== undefined && 'error' in result) {
        // A hidden entry has the ID, which protects it just as well.
        if (result.error.code === 'id_conflict') return;
        throw fromWireError(result.error);
      }
      await session.mark({ mark: 'redacted', reason: '', of: { origin: project, id } });
    }, signal);
  }
  return records;
}
