/** Sorts a project's shared entries into the groups of the Projects view. Does not import `vscode`. */
import { groupBy } from '../../core/base/group-by';
import type { ProjectCache } from '../../core/client/cache/project-cache';
import { ENTRY_KINDS, type EntryKind, getEntryKind } from '../../core/entry/entry-kind';
import { type Stage, STAGES_BY_STATUS } from '../../core/entry/stage';
import { type EntrySummary, selectEntrySummaries } from '../../core/machine/cache-db/project-totals';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import type { Sqlite } from '../../core/machine/database/sqlite';
import type { Versions } from '../../core/review/lifecycle';
import { readStep } from '../project/read-cache';

/** Current entries are grouped by their kind, and all others by their stage. */
export type Category = EntryKind | Exclude<Stage, 'current'>;

const CATEGORIES: readonly Category[] = [...ENTRY_KINDS, 'proposed', 'draft', 'obsolete'];
const ENTRIES_PER_STEP = 250;

const getLastSequence = (versions: Versions): number => versions.at(-1)?.sequence ?? 0;

/** Only the entries whose status doesn't tell their stage are parsed. */
function categorize(sql: Sqlite, summaries: readonly EntrySummary[], claimedSequences: ReadonlySet<number>) {
  const source = new CachedVersions(sql);
  const unclear = summaries.filter(({ status, sequence }) => status === null || claimedSequences.has(sequence));
  const lifecycles = new Map(
    source
      .loadBySequence(unclear.map(({ sequence }) => sequence))
      .map((versions) => [getLastSequence(versions), source.lifecycles.describe(versions)]),
  );
  return summaries.map((summary) => {
    const { fields, versions } = lifecycles.get(summary.sequence) ?? {};
    const stage = fields?.stage ?? STAGES_BY_STATUS[summary.status ?? 'holds'];
    return { ...summary, category: stage === 'current' ? getEntryKind(versions?.at(-1) ?? summary) : stage };
  });
}

/** @returns the sequence numbers in each category that has any, starting with the entry that was written last */
export async function loadProjectContents(
  cache: ProjectCache,
  origin: string,
): Promise<(readonly [Category, readonly number[]])[]> {
  const claimedSequences = new Set(
    await readStep(cache, (sql) => new CachedVersions(sql).listClaimed([origin]).map(getLastSequence)),
  );
  const entries: ReturnType<typeof categorize> = [];
  for (let isDone = false; !isDone;) {
    const batch = await readStep(cache, (sql) => {
      const summaries = selectEntrySummaries(sql, origin, entries.at(-1)?.sequence ?? 0, ENTRIES_PER_STEP);
      return categorize(sql, summaries, claimedSequences);
    });
    entries.push(...(batch ?? []));
    isDone = batch?.length !== ENTRIES_PER_STEP;
  }
  entries.sort((a, b) => Number(a.written < b.written) - Number(a.written > b.written) || b.sequence - a.sequence);
  const groups = groupBy(entries, ({ category }) => category);
  return CATEGORIES.flatMap((category) => {
    const sequences = groups.get(category)?.map(({ sequence }) => sequence);
    return sequences === undefined ? [] : [[category, sequences] as const];
  });
}
