/** Reads the marks in a hub's log. A "mark" is a line that erases, hides, flags or replies to entries. */

import { isMark, type Mark } from '../../model/entry/entry';
import { decodeMark } from '../../model/entry/mark-form';
import type { HubSession } from './hub-session';
import { readSyncPages } from './sync-pages';

/** Every subscription delivers all readable marks, so this one asks for as few entries as it can. */
export const selectOnlyMarks = (project: string) => ({
  types: ['task' as const],
  origins: project === '' ? undefined : [project],
  versions_and: [],
});

/** Yields each mark with the ID of its line. */
async function* readAllMarks(
  session: Pick<HubSession, 'syncPage'>,
  project: string,
): AsyncGenerator<Mark & { readonly id: string }> {
  for await (const { entries } of readSyncPages(session, selectOnlyMarks(project))) {
    for (const { id, mark } of entries) if (isMark(mark)) yield { ...decodeMark(mark), id };
  }
}

export async function readRetractedIds(
  session: Pick<HubSession, 'syncPage'>,
  project: string,
): Promise<ReadonlySet<string>> {
  const retractedIds = new Set<string>();
  for await (const { kind, origin, ids } of readAllMarks(session, project)) {
    if (kind === 'redacted' && origin === project) for (const id of ids) retractedIds.add(id);
  }
  return retractedIds;
}
